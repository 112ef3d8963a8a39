/* Extracts the message and the top frame of a crash from a process's output. It knows the runtimes of Go,
 * Rust, Java, Python, C and C++. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_EXITS_CRASH_H
#define SIM_SERVERS_SERVER_EXITS_CRASH_H

#include "sim/base/error_line.h"
#include "sim/servers/server/exits/stack_trace.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { SERVER_LINE_MAX = 2048 }; /* Longer log lines are cut. */

enum server_crash_state {
    SERVER_CRASH_NONE,
    SERVER_CRASH_GO_HEADER, /* Before "goroutine 1 [running]:". */
    SERVER_CRASH_GO_FRAMES,
    SERVER_CRASH_RUST_MESSAGE, /* It is the next line. */
    SERVER_CRASH_JAVA_FRAMES,
    SERVER_CRASH_PYTHON_FRAMES,
    SERVER_CRASH_JVM_FRAME, /* The line after "Problematic frame". */
    SERVER_CRASH_COMPLETE
};

/* All zero for a new process. */
struct server_crash {
    enum server_crash_state state;
    bool is_final;       /* The runtime ends the process; a logged exception may be harmless. */
    bool is_bad_access;  /* A null pointer or the like, rather than a check that the program made. */
    bool is_only_signal; /* No runtime has reported anything. */
    uint64_t seen_ns;    /* When the report began. */
    int author_pid;      /* The process that began it, which server_exits_see_line sets; 0 until then. */
    uint32_t later_line_count;
    char message[176]; /* The start of `whole_message`. */
    char whole_message[SERVER_LINE_MAX];
    char frame[104];
    char exception[SERVER_LINE_MAX]; /* The previous line, if it may start a Java stack trace. */
    uint32_t recovery_count; /* Panics that a Go program has recovered and raised again, still to pass. */
    char last_frame[104];    /* The handler that raised the last of them, or "". */
    struct server_error_line {
        enum sim_severity severity;
        uint64_t seen_ns;
        char text[200]; /* The start of `whole`. */
        char whole[SERVER_LINE_MAX];
    } error;                         /* The gravest recent line. It outlasts the reports above. */
    struct server_stack_trace trace; /* So does this. */
};

/* Takes the next line, in which control characters have become spaces. */
void server_crash_see(struct server_crash *crash, const char *line, uint64_t now_ns);
/* The process has died of `signal`, in `frame`, which may be "". */
void server_crash_signal(struct server_crash *crash, int signal, const char *frame, uint64_t now_ns);
/* Whether what was seen explains an exit at this time. */
bool server_crash_is_recent(const struct server_crash *crash, uint64_t now_ns);
/* Whether a driver has found the same message, of which it may have kept more. */
bool server_crash_is_repeated_by(const struct server_crash *crash, const char *exit);
/* Whether `error` is grave and recent enough to be the cause of an exit that has no message of its own. */
bool server_crash_has_error(const struct server_crash *crash, bool is_signal, uint64_t now_ns);
/* Writes "MESSAGE [at FRAME]" and a note with `exit`, in the form of sim/check/signature.h. Without a recent
 * crash, it writes `exit`. Returns `out`. */
const char *server_crash_text(const struct server_crash *crash, const char *exit, uint64_t now_ns, char *out,
                              size_t size);

#endif
