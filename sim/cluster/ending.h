/* What holds for each member when the logs end.
 *
 * A member counts as serving only if a line shows that since its last start, stop or exit. So a member that fails with an
 * unknown message cannot pass. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CLUSTER_ENDING_H
#define SIM_CLUSTER_ENDING_H

#include "sim/cluster/logs.h"

enum etcd_standing {
    ETCD_UNSEEN, /* The member has no log that was understood. */
    ETCD_RETIRED,
    ETCD_SERVING,
    ETCD_LEADERLESS,
    ETCD_DOWN, /* The member has stopped or exited, or its start came to nothing. */
    ETCD_UNPROVEN,
    ETCD_STANDING_COUNT
};

/* What one member's log shows at its end. Each event is NULL if there is none, or if it is over. */
struct etcd_member_end {
    bool is_starting;
    bool is_stopping;
    bool is_new; /* Its last start found no write-ahead log. */
    bool has_folder;
    const struct etcd_logged
        *new_log;        /* It has begun one beside its old database, and may now skip writes as applied. */
    bool is_fresh;       /* Its cluster has never had a leader. */
    bool had_leader;     /* It has found a leader since its last start. */
    int64_t led_us;      /* When it last found a leader. */
    int64_t rejoined_us; /* The same, after a longer time without one than an election takes. */
    const struct etcd_logged *error;
    const struct etcd_logged *start;     /* The last one. */
    const struct etcd_logged *published; /* Since that start. */
    const struct etcd_logged
        *setback; /* The last error, exit or vain wait for a quorum since both of those. */
    const struct etcd_logged *exit;
    const struct etcd_logged *mismatch;
    const struct etcd_logged *leaderless; /* The first sign of that. */
    const struct etcd_logged *refusal;    /* The last request that failed for lack of a leader. */
    const struct etcd_logged *wait;       /* For a quorum, after its start. */
    const struct etcd_logged *rejection;  /* The last of a series, whose gaps are at most RETRY_GAP_US. */
    int64_t rejected_since_us;
    int64_t rejection_gap_us; /* The longest in that series. */
    uint64_t rejection_count;
    const struct etcd_logged *missed[ETCD_NODES_MAX]; /* The last failure to reach each peer. */
    int64_t found_us[ETCD_NODES_MAX];
    uint64_t removed_ids[ETCD_NODES_MAX]; /* A peer that was replaced has two ids, and keeps the new one. */
    uint64_t inactive;                    /* etcd logs the return of these peers. */
};

struct etcd_alarm_end {
    const struct etcd_logged *last;       /* NULL if the alarm is over. */
    const struct etcd_logged *compaction; /* The first one since. */
    bool is_announced;
};

struct etcd_ending {
    const struct etcd_logs *logs;
    int64_t calm_us;
    int64_t last_us; /* The end of the latest log. */
    struct etcd_member_end states[ETCD_NODES_MAX];
    int64_t seen_us[ETCD_NODES_MAX];       /* When any log last showed the member's return. */
    int64_t removed_us[ETCD_NODES_MAX];    /* When another member first logged its removal, or 0. */
    int64_t data_since_us[ETCD_NODES_MAX]; /* When the member first worked with its present data, or 0. */
    const struct etcd_logged *founding;    /* The last election that a member without data has won. */
    struct etcd_alarm_end alarms[ETCD_ALARM_COUNT];
    const struct etcd_logged *election; /* The last one. */
};

/* Borrows the logs. Release the result with free(). */
struct etcd_ending *etcd_ending_new(const struct etcd_logs *logs);
/* Whether a request has timed out after the last proof that the member serves. */
bool etcd_ending_has_timeouts(const struct etcd_ending *ending, uint32_t node);
enum etcd_standing etcd_ending_standing(const struct etcd_ending *ending, uint32_t node);

/* Each returns the line that proves such trouble at the end, or NULL. A miss is a failure to reach the peer. */
const struct etcd_logged *etcd_ending_miss(const struct etcd_ending *ending, uint32_t node, uint32_t peer);
const struct etcd_logged *etcd_ending_lack_of_leader(const struct etcd_ending *ending, uint32_t node);
const struct etcd_logged *etcd_ending_certificate(const struct etcd_ending *ending, uint32_t node);
const struct etcd_logged *etcd_ending_mismatch(const struct etcd_ending *ending, uint32_t node);

#endif
