/* Finds the message before a native stack trace, such as glog, backtrace_symbols or a sanitizer prints. Such a trace has no
 * fixed first line, and its own lines are only addresses. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_EXITS_STACK_TRACE_H
#define SIM_SERVERS_SERVER_EXITS_STACK_TRACE_H

#include "sim/base/error_line.h"

enum { SERVER_TRACE_LINE_BYTES = 2048 };

struct server_trace_line {
    uint64_t seen_ns;
    int rank; /* Higher for a graver line. */
    char text[SERVER_TRACE_LINE_BYTES];
};

/* All zero for a new process. */
struct server_stack_trace {
    struct server_trace_line candidate; /* The gravest of the latest lines. */
    struct server_trace_line message;   /* The candidate when the latest trace began. */
    uint64_t frame_ns;                  /* When the latest frame was printed. */
};

/* Takes the next line, with its sim_line_severity. */
void server_stack_trace_see(struct server_stack_trace *trace, const char *line, enum sim_severity severity,
                            uint64_t now_ns);
/* The message of a trace that explains an exit at this time, or NULL. After a fault such as SIGSEGV, the line before
 * the trace is unrelated, unless it is fatal. */
const char *server_stack_trace_message(const struct server_stack_trace *trace, bool is_fault,
                                       uint64_t now_ns);

#endif
