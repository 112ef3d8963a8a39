/* Streams saved logs into one list of events, in the order of their times.
 *
 * A file may have the lines of several members, and a member may have several files. Memory is bounded: a message that
 * repeats is one event, and beyond CLUSTER_EVENTS_MAX the older half is dropped. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_CLUSTER_LOGS_H
#define SIM_SERVERS_CLUSTER_LOGS_H

#include "sim/base/text.h"
#include "sim/servers/cluster/log_census.h"
#include "sim/servers/cluster/log_event.h"
#include "sim/servers/cluster/slow_requests.h"

#include <jansson.h>

enum {
    CLUSTER_EVENTS_MAX = 100000,
    CLUSTER_NODES_MAX = 64,
    CLUSTER_VOTERS_MAX = 16,
    CLUSTER_NO_NODE = CLUSTER_NODES_MAX
};

/* An excerpt is chosen for its trouble, so rates count a shorter log as this long. */
#define CLUSTER_LOG_SPAN_MIN_S 600.0

#define CLUSTER_PROBE_LAG_US (35 * CLUSTER_LOG_SECOND) /* The slower prober asks every 30 s. */

struct cluster_voters {
    uint64_t ids[CLUSTER_VOTERS_MAX];
    uint32_t count; /* 0 if no line lists them. */
};

/* A member that has written a log, or that one names. Sets of nodes are bits. */
struct cluster_node {
    uint64_t id;        /* 0 if its lines do not show it. */
    uint64_t former_id; /* Before it was wiped and added again. */
    char name[CLUSTER_SOURCE_MAX];
    const char *file; /* NULL if it has no log. */
    int64_t first_us;
    int64_t last_us;
    int64_t covered_us;   /* Without the gaps between its files. */
    int64_t worked_us;    /* Of its last line that shows work, or 0. */
    int64_t timed_out_us; /* Of its last request that timed out, unless work follows in that file; or 0. */
    char host[CLUSTER_SOURCE_MAX]; /* As a journal names it, or "". */
    bool is_unjudged;              /* Its latest file was not understood. */
    struct cluster_voters voters;  /* As it last listed them. */
    struct cluster_last_lines last;
    struct cluster_slow_requests slow;
};

struct cluster_logged {
    struct cluster_log_event event;
    int64_t time_us;
    int64_t until_us; /* Of its last repetition. */
    const char *file;
    uint32_t line;
    uint32_t order;
    uint32_t count; /* Of its lines, with the repetitions. */
    uint8_t node;   /* That wrote it. */
    uint8_t peer;   /* CLUSTER_NO_NODE if the event has none. */
    uint8_t former_leader;
    bool has_year;
    char quote[CLUSTER_QUOTE_MAX];
};

/* Zero-initialise. */
struct cluster_logs {
    struct cluster_node nodes[CLUSTER_NODES_MAX];
    uint32_t node_count;
    struct cluster_logged *events;
    uint32_t event_count;
    uint32_t voter_count; /* 0 if the logs do not show it. */
    double election_s;    /* Likewise. */
    int64_t horizon_us;   /* Events up to this time were dropped; 0 if none were. */
    bool has_history;     /* Some line shows that the cluster has had a leader. */
    bool shows_alarms;    /* An alarm in force would show, or a write has succeeded. */
    uint64_t compacted;   /* The revision of the compaction that was read last. */
    struct cluster_log_writers *writers;
};

static inline uint64_t cluster_node_bit(uint32_t node)
{
    return node < CLUSTER_NODES_MAX ? UINT64_C(1) << node : 0;
}

/* `name` is how reports call the file, and is borrowed. Returns NULL, or what is wrong with the file. */
const char *cluster_logs_read(struct cluster_logs *logs, const char *path, const char *name,
                              json_t *evidence);
/* log_nodes.c: call after the last file. Adds the settings, slow syncs, slow requests and warnings to the evidence. */
void cluster_logs_finish(struct cluster_logs *logs, json_t *evidence);
void cluster_logs_release(struct cluster_logs *logs);

/* A silent peer is missed after 5 to 10 s, so this long without trouble ends an incident. */
int64_t cluster_logs_calm_us(const struct cluster_logs *logs);
void cluster_logs_add_names(struct sim_text *text, const struct cluster_logs *logs, uint64_t nodes);
/* Adds a space, and the line with its place. `logged` may be NULL. */
void cluster_logs_add_quote(struct sim_text *text, const struct cluster_logged *logged);
void cluster_logs_add_error(struct sim_text *text, const struct cluster_logs *logs,
                            const struct cluster_logged *error);

/* incidents.c: adds the incidents, and the count of leader changes. */
void cluster_logs_explain(const struct cluster_logs *logs, json_t *evidence);
/* problems.c: adds what is still wrong when the logs end, and what they leave in doubt. */
enum cluster_founding cluster_logs_find_problems(const struct cluster_logs *logs, json_t *evidence);

#endif
