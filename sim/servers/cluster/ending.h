/* What holds for each member when the logs end.
 *
 * A member counts as serving only if a line shows that since its last start, stop or exit. So a member that fails with an
 * unknown message cannot pass. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_CLUSTER_ENDING_H
#define SIM_SERVERS_CLUSTER_ENDING_H

#include "sim/servers/cluster/logs.h"

enum cluster_standing {
    CLUSTER_UNSEEN, /* The member has no log that was understood. */
    CLUSTER_RETIRED,
    CLUSTER_SERVING,
    CLUSTER_LEADERLESS,
    CLUSTER_DOWN, /* The member has stopped or exited, or its start came to nothing. */
    CLUSTER_UNPROVEN,
    CLUSTER_STANDING_COUNT
};

/* What one member's log shows at its end. Each event is NULL if there is none, or if it is over. */
struct cluster_member_end {
    bool is_starting;
    bool is_stopping;
    bool is_new; /* Its last start found no write-ahead log. */
    bool has_folder;
    const struct cluster_logged
        *new_log;        /* It has begun one beside its old database, and may now skip writes as applied. */
    bool is_fresh;       /* Its cluster has never had a leader. */
    bool had_leader;     /* It has found a leader since its last start. */
    int64_t led_us;      /* When it last found a leader. */
    int64_t rejoined_us; /* The same, after a longer time without one than an election takes. */
    const struct cluster_logged *error;
    const struct cluster_logged *start;     /* The last one. */
    const struct cluster_logged *published; /* Since that start. */
    const struct cluster_logged
        *setback; /* The last error, exit or vain wait for a quorum since both of those. */
    const struct cluster_logged *exit;
    const struct cluster_logged *mismatch;
    const struct cluster_logged *leaderless; /* The first sign of that. */
    const struct cluster_logged *refusal;    /* The last request that failed for lack of a leader. */
    const struct cluster_logged *wait;       /* For a quorum, after its start. */
    const struct cluster_logged *rejection;  /* The last of a series, whose gaps are at most RETRY_GAP_US. */
    int64_t rejected_since_us;
    int64_t rejection_gap_us; /* The longest in that series. */
    uint64_t rejection_count;
    const struct cluster_logged *missed[CLUSTER_NODES_MAX]; /* The last failure to reach each peer. */
    int64_t found_us[CLUSTER_NODES_MAX];
    uint64_t
        removed_ids[CLUSTER_NODES_MAX]; /* A peer that was replaced has two ids, and keeps the new one. */
    uint64_t inactive;                  /* etcd logs the return of these peers. */
};

struct cluster_alarm_end {
    const struct cluster_logged *last;       /* NULL if the alarm is over. */
    const struct cluster_logged *compaction; /* The first one since. */
    bool is_announced;
};

struct cluster_ending {
    const struct cluster_logs *logs;
    int64_t calm_us;
    int64_t last_us; /* The end of the latest log. */
    struct cluster_member_end states[CLUSTER_NODES_MAX];
    int64_t seen_us[CLUSTER_NODES_MAX];       /* When any log last showed the member's return. */
    int64_t removed_us[CLUSTER_NODES_MAX];    /* When another member first logged its removal, or 0. */
    int64_t data_since_us[CLUSTER_NODES_MAX]; /* When the member first worked with its present data, or 0. */
    const struct cluster_logged *founding;    /* The last election that a member without data has won. */
    struct cluster_alarm_end alarms[CLUSTER_ALARM_COUNT];
    const struct cluster_logged *election; /* The last one. */
};

/* Borrows the logs. Release the result with free(). */
struct cluster_ending *cluster_ending_new(const struct cluster_logs *logs);
/* Whether a request has timed out after the last proof that the member serves. */
bool cluster_ending_has_timeouts(const struct cluster_ending *ending, uint32_t node);
enum cluster_standing cluster_ending_standing(const struct cluster_ending *ending, uint32_t node);

/* Each returns the line that proves such trouble at the end, or NULL. A miss is a failure to reach the peer. */
const struct cluster_logged *cluster_ending_miss(const struct cluster_ending *ending, uint32_t node,
                                                 uint32_t peer);
const struct cluster_logged *cluster_ending_lack_of_leader(const struct cluster_ending *ending,
                                                           uint32_t node);
const struct cluster_logged *cluster_ending_certificate(const struct cluster_ending *ending, uint32_t node);
const struct cluster_logged *cluster_ending_mismatch(const struct cluster_ending *ending, uint32_t node);

#endif
