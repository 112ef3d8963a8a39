/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/subject.h"

#include "core/raft/types.h"
#include "sim/campaign/names.h"
#include "sim/check/finding/prose.h"
#include "sim/world/options.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void add(struct campaign_numbers *numbers, uint64_t number)
{
    if (numbers->count < CAMPAIGN_SUBJECTS_MAX && !campaign_subject_has(numbers, number)) {
        numbers->items[numbers->count++] = number;
    }
}

bool campaign_subject_has(const struct campaign_numbers *numbers, uint64_t number)
{
    for (uint32_t i = 0; i < numbers->count; i++) {
        if (numbers->items[i] == number) {
            return true;
        }
    }
    return false;
}

void campaign_subject_add_machine(struct campaign_subject *subject, uint64_t number)
{
    if (number != 0) {
        add(&subject->machines, number);
    }
}

static void add_key(struct campaign_subject *subject, struct base_bytes key)
{
    if (key.size > 0 && key.size < CAMPAIGN_SUBJECT_TEXT && key.data[0] != 0 &&
        subject->key_count < CAMPAIGN_SUBJECTS_MAX) {
        char *copy = subject->keys[subject->key_count++];
        memcpy(copy, key.data, key.size);
        copy[key.size] = '\0';
    }
}

static void add_operand(struct campaign_subject *subject, const struct check_operand *operand)
{
    struct campaign_numbers *const lists[CHECK_OPERAND_KIND_COUNT] = {
        [CHECK_OPERAND_MACHINE] = &subject->machines,
        [CHECK_OPERAND_LEASE] = &subject->leases,
        [CHECK_OPERAND_INDEX] = &subject->entries,
        [CHECK_OPERAND_REVISION] = &subject->revisions,
        [CHECK_OPERAND_TERM] = &subject->terms};
    if (lists[operand->kind]) {
        add(lists[operand->kind], (uint64_t)operand->number);
    } else if (operand->kind == CHECK_OPERAND_KEY || operand->kind == CHECK_OPERAND_VALUE) {
        add_key(subject, operand->bytes);
    }
}

static void add_mention(void *subject, struct check_mention mention)
{
    if (mention.kind == CHECK_OPERAND_MACHINE) {
        mention.number = campaign_machine_number(mention.letter, mention.number);
    }
    add_operand(subject, &(struct check_operand){.kind = mention.kind,
                                                 .number = (int64_t)mention.number,
                                                 .bytes = mention.key});
}

void campaign_subject_read(struct campaign_subject *subject, const char *sentence)
{
    check_prose_mentions(sentence, add_mention, subject);
}

void campaign_subject_add_finding(struct campaign_subject *subject, const struct check_finding *finding)
{
    if (finding->rule) {
        campaign_subject_add_machine(subject, finding->machine);
    }
    for (uint32_t slot = 0; slot < finding->operand_count; slot++) {
        const struct check_operand *operand = &finding->operands[slot];
        if (operand->number != 0 || operand->bytes.size > 0) {
            add_operand(subject, operand);
        }
    }
    /* Only a server's or a scenario's own words can tell what its assertion concerns. */
    bool is_expectation = finding->checker == CHECK_EXPECT;
    if (finding->rule && is_expectation) {
        campaign_subject_read(subject, finding->rule);
    }
    if (finding->message) {
        campaign_subject_read(subject, finding->message);
    }
    if (finding->detail && (!finding->rule || is_expectation)) {
        campaign_subject_read(subject, finding->detail);
    }
}

bool campaign_subject_is_asked(const struct campaign_subject *subject, const struct wire_request *request)
{
    if (campaign_subject_has(&subject->leases, (uint64_t)request->lease) ||
        campaign_subject_has(&subject->leases, (uint64_t)request->op.lease)) {
        return request->lease != 0 || request->op.lease != 0;
    }
    for (uint32_t i = 0; i < subject->key_count; i++) {
        if (base_bytes_equal(request->op.key, base_bytes_of(subject->keys[i]))) {
            return true;
        }
    }
    return false;
}

bool campaign_subject_is_said(const struct campaign_subject *subject, const char *words)
{
    char name[CAMPAIGN_SUBJECT_TEXT + 8];
    for (uint32_t i = 0; i < subject->key_count; i++) {
        (void)snprintf(name, sizeof name, "\"%s", subject->keys[i]);
        const char *at = strstr(words, name);
        /* The keys of a lock's waiters have its name as a prefix. */
        if (at && (at[strlen(name)] == '"' || at[strlen(name)] == '/')) {
            return true;
        }
    }
    for (uint32_t i = 0; i < subject->leases.count; i++) {
        (void)snprintf(name, sizeof name, "lease %" PRIx64, subject->leases.items[i]);
        if (strstr(words, name)) {
            return true;
        }
    }
    return false;
}

bool campaign_subject_is_of(const struct campaign_subject *subject, const struct sim_event *event)
{
    const uint64_t *fields = event->fields;
    if (event->kind == SIM_EVENT_RENEW || event->kind == SIM_EVENT_EXPIRE ||
        event->kind == SIM_EVENT_REVOCATION) {
        return campaign_subject_has(&subject->leases, fields[0]);
    }
    if (event->kind == SIM_EVENT_APPEND || event->kind == SIM_EVENT_TRUNCATE ||
        event->kind == SIM_EVENT_COMMIT || event->kind == SIM_EVENT_SNAPSHOT) {
        return campaign_subject_has(&subject->entries, fields[0]);
    }
    if (event->kind == SIM_EVENT_APPLY) {
        return campaign_subject_has(&subject->entries, fields[0]) ||
               campaign_subject_has(&subject->revisions, fields[3]);
    }
    if (event->kind == SIM_EVENT_ROLE) {
        return fields[0] != RAFT_FOLLOWER && campaign_subject_has(&subject->terms, fields[1]);
    }
    if (event->kind == SIM_EVENT_VOTE) {
        return campaign_subject_has(&subject->terms, fields[0]) && fields[1] != 0;
    }
    return false;
}
