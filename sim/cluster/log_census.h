/* What can be said of a log without knowing its messages: how much of it was understood, its commonest warnings, and its
 * last lines. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CLUSTER_LOG_CENSUS_H
#define SIM_CLUSTER_LOG_CENSUS_H

#include "sim/base/text.h"
#include "sim/cluster/log_entry.h"

#include <jansson.h>

enum { ETCD_QUOTE_MAX = 200, ETCD_LAST_LINES = 2, ETCD_WARNINGS_MAX = 128 };

struct etcd_quote {
    const char *file; /* NULL if there is no such line. */
    uint32_t line;
    char text[ETCD_QUOTE_MAX];
};

/* The last distinct lines, with the newest at the end. */
struct etcd_last_lines {
    struct etcd_quote items[ETCD_LAST_LINES];
};

/* Blank lines and a journal's own remarks do not count. */
struct etcd_line_counts {
    uint64_t understood;
    uint64_t foreign;
    uint64_t unknown;
};

struct etcd_file_census {
    const char *name;
    struct etcd_line_counts counts;
    uint64_t server_count; /* The understood lines, without what Go prints at an exit. */
    uint64_t raft_count;
    uint64_t unknown_at_end; /* Since the last understood line. */
    bool has_lost_line;      /* A journal names etcd as the writer of one of those. */
    bool has_client;
    bool has_exit;
    bool is_in_trace; /* The stacks or the usage that follow a fatal line. */
    struct etcd_last_lines last;
};

struct etcd_warning {
    uint64_t shape;
    uint64_t count;
    struct etcd_quote first;
};

/* Zero-initialise. */
struct etcd_census {
    struct etcd_file_census file; /* The one being read. */
    struct etcd_line_counts counts;
    struct etcd_warning warnings[ETCD_WARNINGS_MAX];
};

void etcd_last_lines_push(struct etcd_last_lines *last, const struct etcd_quote *quote);
/* Adds each after a space, with its place. */
void etcd_last_lines_print(struct sim_text *text, const struct etcd_last_lines *last);

/* `is_known`: log_event.c knows the message. Returns the line's quote until the next call, or NULL if the line is blank or
 * part of a trace. */
const struct etcd_quote *etcd_census_add_line(struct etcd_census *census, const struct etcd_log_entry *entry,
                                              uint32_t line, bool is_known);
/* Returns whether the file was understood well enough to be judged. If not, adds a doubt. */
bool etcd_census_end_file(struct etcd_census *census, json_t *evidence);
/* Adds the counts of all files, and their commonest warnings. */
void etcd_census_finish(struct etcd_census *census, json_t *evidence);

#endif
