/* The members, clients, keys, leases, entries, revisions and terms that a finding concerns. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_SUBJECT_H
#define SIM_CAMPAIGN_TIMELINE_SUBJECT_H

#include "core/wire/wire.h"
#include "sim/world/trace/record.h"

enum { CAMPAIGN_SUBJECTS_MAX = 8, CAMPAIGN_SUBJECT_TEXT = 64 };

struct campaign_numbers {
    uint64_t items[CAMPAIGN_SUBJECTS_MAX];
    uint32_t count;
};

/* Empty when zero-initialised. */
struct campaign_subject {
    struct campaign_numbers machines; /* Members and clients. */
    struct campaign_numbers leases;
    struct campaign_numbers entries; /* Log indexes. */
    struct campaign_numbers revisions;
    struct campaign_numbers terms;
    char keys[CAMPAIGN_SUBJECTS_MAX][CAMPAIGN_SUBJECT_TEXT]; /* All quoted strings. */
    uint32_t key_count;
};

struct check_finding;

void campaign_subject_add_finding(struct campaign_subject *subject, const struct check_finding *finding);
/* For a violation without a record. */
void campaign_subject_read(struct campaign_subject *subject, const char *sentence);
/* Ignores 0. */
void campaign_subject_add_machine(struct campaign_subject *subject, uint64_t number);
bool campaign_subject_has(const struct campaign_numbers *numbers, uint64_t number);
/* Does the event concern the subject? Client calls are matched separately, by key or lease. */
bool campaign_subject_is_of(const struct campaign_subject *subject, const struct sim_event *event);
/* Does the text name one of the subject's keys or leases? */
bool campaign_subject_is_said(const struct campaign_subject *subject, const char *words);
bool campaign_subject_is_asked(const struct campaign_subject *subject, const struct wire_request *request);

#endif
