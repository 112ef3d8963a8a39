/* How a finding came to be, in a few lines. While the run goes on, all that may have to do
 * with it is kept; in the end the way leads back from the broken promise: to what was done
 * to the same keys, leases and entries; to who led then, by whose votes, and why the leader
 * before did not go on; to the faults that were in force. causes.c walks it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_TIMELINE_H
#define SIM_CAMPAIGN_TIMELINE_TIMELINE_H

#include "sim/campaign/names.h"
#include "sim/campaign/statistics/tally.h"
#include "sim/campaign/timeline/subject.h"

enum { CAMPAIGN_STORY_ROWS = 10 };

/* Why an event was kept. */
enum campaign_reason {
    CAMPAIGN_OF_OBJECT, /* It is about the same key, lease, entry or revision. */
    CAMPAIGN_OF_CLIENT, /* A call of the same client, about something else. */
    CAMPAIGN_OF_LEADER,
    CAMPAIGN_OF_VOTE,
    CAMPAIGN_OF_FAULT,
    CAMPAIGN_OF_NOTE,
    CAMPAIGN_OF_JUDGE, /* The judge goes by such events. */
    CAMPAIGN_OF_FAILED_CALL
};

struct campaign_kept {
    struct sim_event event; /* Without its text. */
    enum campaign_reason reason;
    uint32_t more; /* Links that changed at the same time, beyond those named. */
    char *text;
};

struct campaign_story {
    struct sim_sink sink; /* Give this to the run. */
    struct campaign_names names;
    struct campaign_subject subject;
    enum check_judge judge;
    bool has_object;            /* It is about certain keys, leases or entries. */
    uint32_t groups;            /* Of events that the judge goes by, enum campaign_group. */
    uint64_t until_ns;          /* What comes later is not part of it. */
    struct campaign_kept *kept; /* In order of time. */
    size_t kept_count;
    struct campaign_kept *open; /* Calls under way. */
    size_t open_count;
    /* What a client that it is about last asked or was told; what a member last received. No text: nothing. */
    struct campaign_kept heard;
    struct campaign_kept received;
    struct campaign_standing *standing;
    uint64_t voted[SIM_MEMBERS_MAX + 1];     /* The last term in which a member had a vote. */
    uint64_t reached[CAMPAIGN_SUBJECTS_MAX]; /* Members, as bits, that have committed this entry. */
};

/* `failure` is borrowed for the call. */
void campaign_story_init(struct campaign_story *story, const struct campaign_failure *failure);
void campaign_story_release(struct campaign_story *story);
/* At most CAMPAIGN_STORY_ROWS rows, oldest first, for campaign_events_free. */
struct campaign_event *campaign_story_take(struct campaign_story *story, size_t *count);

#endif
