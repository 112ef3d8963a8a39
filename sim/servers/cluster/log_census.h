/* What can be said of a log without knowing its messages: how much of it was understood, its commonest warnings, and its
 * last lines. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_CLUSTER_LOG_CENSUS_H
#define SIM_SERVERS_CLUSTER_LOG_CENSUS_H

#include "sim/base/text.h"
#include "sim/servers/cluster/log_entry.h"

#include <jansson.h>

enum { CLUSTER_QUOTE_MAX = 200, CLUSTER_LAST_LINES = 2, CLUSTER_WARNINGS_MAX = 128 };

struct cluster_quote {
    const char *file; /* NULL if there is no such line. */
    uint32_t line;
    char text[CLUSTER_QUOTE_MAX];
};

/* The last distinct lines, with the newest at the end. */
struct cluster_last_lines {
    struct cluster_quote items[CLUSTER_LAST_LINES];
};

/* Blank lines and a journal's own remarks do not count. */
struct cluster_line_counts {
    uint64_t understood;
    uint64_t foreign;
    uint64_t unknown;
};

struct cluster_file_census {
    const char *name;
    struct cluster_line_counts counts;
    uint64_t server_count; /* The understood lines, without what Go prints at an exit. */
    uint64_t raft_count;
    uint64_t unknown_at_end; /* Since the last understood line. */
    bool has_lost_line;      /* A journal names etcd as the writer of one of those. */
    bool has_client;
    bool has_exit;
    bool is_in_trace; /* The stacks or the usage that follow a fatal line. */
    struct cluster_last_lines last;
};

struct cluster_warning {
    uint64_t shape;
    uint64_t count;
    struct cluster_quote first;
};

/* Zero-initialise. */
struct cluster_census {
    struct cluster_file_census file; /* The one being read. */
    struct cluster_line_counts counts;
    struct cluster_warning warnings[CLUSTER_WARNINGS_MAX];
};

void cluster_last_lines_push(struct cluster_last_lines *last, const struct cluster_quote *quote);
/* Adds each after a space, with its place. */
void cluster_last_lines_print(struct sim_text *text, const struct cluster_last_lines *last);

/* `is_known`: log_event.c knows the message. Returns the line's quote until the next call, or NULL if the line is blank or
 * part of a trace. */
const struct cluster_quote *cluster_census_add_line(struct cluster_census *census,
                                                    const struct cluster_log_entry *entry, uint32_t line,
                                                    bool is_known);
/* Returns whether the file was understood well enough to be judged. If not, adds a doubt. */
bool cluster_census_end_file(struct cluster_census *census, json_t *evidence);
/* Adds the counts of all files, and their commonest warnings. */
void cluster_census_finish(struct cluster_census *census, json_t *evidence);

#endif
