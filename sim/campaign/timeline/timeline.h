/* The timeline that explains a run. This sink keeps the candidate events during a rerun: the effects of the script,
 * operations on the finding's keys, leases and entries, leader changes, votes and faults. assembly.c then shows them
 * under the script's statements, or lets causes.c select the most relevant ones. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_TIMELINE_H
#define SIM_CAMPAIGN_TIMELINE_TIMELINE_H

#include "sim/campaign/names.h"
#include "sim/campaign/statistics/tally.h"
#include "sim/campaign/timeline/subject.h"

enum { CAMPAIGN_STORY_ROWS = 10, CAMPAIGN_LOG_ROWS = 8, CAMPAIGN_SUSPECT_ROWS = 6 };

/* Why an event was kept. */
enum campaign_reason {
    CAMPAIGN_OF_OBJECT, /* Concerns the same key, lease, entry or revision. */
    CAMPAIGN_OF_CLIENT, /* Another call by the same client. */
    CAMPAIGN_OF_LEADER,
    CAMPAIGN_OF_VOTE,
    CAMPAIGN_OF_FAULT,
    CAMPAIGN_OF_NOTE,
    CAMPAIGN_OF_JUDGE, /* The checker observes this kind of event. */
    CAMPAIGN_OF_FAILED_CALL,
    CAMPAIGN_OF_OPERATION, /* On a server: maintenance, a membership change or a snapshot transfer. */
    CAMPAIGN_OF_SCRIPT     /* Only for the script's view, or for an assertion. */
};

/* When a fault was in effect; see moments.h. */
enum campaign_bearing { CAMPAIGN_OUTSIDE_WITNESS, CAMPAIGN_WITHIN_WITNESS, CAMPAIGN_AT_WITNESS };

struct campaign_kept {
    struct sim_event event; /* Without its text. */
    enum campaign_reason reason;
    uint32_t more; /* Further links that changed at the same time. */
    char *text;
    uint32_t suspicion;      /* Bits of enum campaign_suspicion. */
    char *trigger;           /* The injection point of a triggered fault, or NULL, */
    uint32_t trigger_member; /* and who passed it. */
    const struct sim_fault_span
        *period;      /* Of the fault that it announces, in the run's account; may be NULL. */
    bool is_landmark; /* It is evidence, however much has happened since. */
    enum campaign_bearing bearing;
    struct sim_cause cause;
    uint64_t sent_ns;               /* The start of a call; */
    uint64_t shape, content, found; /* see script/items.h. */
};

struct campaign_story {
    struct sim_sink sink; /* Attach it to the run. */
    struct campaign_names names;
    struct campaign_subject subject;
    enum check_judge judge;
    bool has_object;            /* The violation names keys, leases or entries. */
    uint32_t groups;            /* The event groups that the checker observes. */
    uint64_t until_ns;          /* Later events are ignored. */
    struct campaign_kept *kept; /* In order of time. */
    size_t kept_count;
    struct campaign_kept *open; /* Calls in flight. */
    size_t open_count;
    /* The last message of a named client, and the last that a named member received; unset without text. */
    struct campaign_kept heard;
    struct campaign_kept received;
    struct campaign_standing *standing;
    uint64_t voted[SIM_MEMBERS_MAX + 1];     /* The last term in which each member voted. */
    uint64_t reached[CAMPAIGN_SUBJECTS_MAX]; /* Per entry, the bit set of members that committed it. */
    /* For a server that exited: its last log lines, or those around its first fatal error. */
    struct campaign_event log[CAMPAIGN_LOG_ROWS];
    size_t log_count;
    size_t fatal_count; /* Of those, the lines from the fatal error on. */
    bool has_log;       /* The members are server processes. */
    struct campaign_commits *commits;
    /* Borrowed from the run's outcome. Set it before campaign_story_take; see account.h. */
    const struct script_account *account;
    struct campaign_calls *calls;
    struct campaign_service_names *services; /* NULL without a Compose file. */
    struct campaign_witness *witness;
    void *trail;           /* A struct sim_trail, or NULL without a finding. */
    uint64_t event_count;  /* As many as the run's trace has. */
    bool has_lost_effects; /* The script had more than can be kept. */
    bool has_held;
    struct campaign_own_events *own_events;
};

/* `failure` is borrowed for the call. */
void campaign_story_init(struct campaign_story *timeline, const struct campaign_failure *failure);
void campaign_story_release(struct campaign_story *timeline);
/* The rows, oldest first, for campaign_events_free. The timeline takes no more events afterwards. */
struct campaign_event *campaign_story_take(struct campaign_story *timeline, size_t *count);

/* cited_restart.c: keeps in a timeline the restart on which a cause rests, however much has happened
 * since. */
/* Makes landmarks of the member's end and start. Call it after the run. */
void campaign_mark_cited_restart(struct campaign_story *timeline);

#endif
