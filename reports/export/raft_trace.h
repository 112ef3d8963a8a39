/* The lines of a trace for etcd's TLA+ specification, collected in memory and written as NDJSON. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_EXPORT_RAFT_TRACE_H
#define REPORTS_EXPORT_RAFT_TRACE_H

#include "core/raft/raft.h"

#include <stdio.h>

/* Nodes are numbered from 1. A set of nodes is a bit mask. */
enum { REPORT_RAFT_NODES = 64 };

struct report_raft_state {
    uint64_t term;
    uint64_t commit;
    uint64_t log;
    uint64_t voters;
    uint64_t learners;
    uint32_t vote;
    enum raft_role role;
};

struct report_raft_message {
    enum raft_message_type type;
    uint32_t from; /* 0: no message. */
    uint32_t to;
    bool reject;
    uint64_t term;
    uint64_t entries;
    uint64_t log_term;
    uint64_t index;
    uint64_t commit;
    uint64_t reject_hint;
};

struct report_raft_line {
    const char *name;
    const char *action; /* Of a ChangeConf, applied to the node `subject`. */
    uint32_t subject;
    uint32_t node;
    struct report_raft_state state;
    struct report_raft_message message;
    uint64_t time_ns;
    size_t position; /* Lines are written in order of (position, slot). */
    size_t slot;
};

struct report_raft_trace {
    struct report_raft_line *lines; /* For free(). */
    size_t count;
};

/* Adds a line after those at `line.position`, or at the end if that is `trace->count`. */
void report_raft_trace_add(struct report_raft_trace *trace, struct report_raft_line line);
/* The event name for a message, or NULL if the specification has no such message. */
const char *report_raft_message_event(enum raft_message_type type, bool is_sent);
/* Sorts and writes the lines. `warning`, unless NULL, becomes a last line that validation ignores. */
void report_raft_trace_write(struct report_raft_trace *trace, const char *warning, FILE *out);

#endif
