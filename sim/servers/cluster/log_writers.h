/* A *writer* is a stretch of one file that one member has written. Lines with different prefixes have different writers,
 * and so do logs that were joined, where the time jumps back. logs.c fills the writers, and log_nodes.c merges those of one
 * member into a node. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_CLUSTER_LOG_WRITERS_H
#define SIM_SERVERS_CLUSTER_LOG_WRITERS_H

#include "sim/servers/cluster/logs.h"

enum { WRITERS_MAX = 250, LOOK_BACK = 64 /* Events among which a repetition or a copy is sought. */ };

enum setting { HEARTBEAT, ELECTION, QUOTA, LISTED, VOTERS, ASKED, STACKED, DEADLINE, SETTING_COUNT };

/* The latest value of a setting. */
struct sighting {
    double value; /* 0 if there is none. */
    int64_t time_us;
    const char *file;
    uint32_t line;
};

struct writer {
    struct cluster_node node;
    char source[CLUSTER_SOURCE_MAX];
    char program[CLUSTER_SOURCE_MAX]; /* Under which a journal has etcd's lines, or "". */
    bool has_time;
    bool has_json;
    bool has_year;
    bool is_closed;
    bool is_starting;
    bool is_leaderless;
    int64_t elected_us; /* When it last learned of a new leader. */
    int64_t led_us;     /* When it last found a leader, after it had none. */
    int64_t year_offset_us;
    uint32_t asked_count; /* For their votes, in its present campaign. */
    struct sighting settings[SETTING_COUNT];
};

struct cluster_log_writers {
    struct writer items[WRITERS_MAX];
    uint32_t count;
    uint32_t order;
    const char *file; /* The one being read. */
    uint32_t line;
    int64_t second;         /* Of its last line of etcd, or 0. */
    uint64_t forward_count; /* Of the steps from one second to another. */
    uint64_t backward_count;
    bool is_full;
    struct cluster_census census;
};

void cluster_logs_sort(struct cluster_logs *logs);

#endif
