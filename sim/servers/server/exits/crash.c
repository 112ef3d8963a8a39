/* A state machine over a process's output, which sees each line once, before anyone knows whether the process will
 * exit. The first line of a runtime's report calls `begin`, and continue_report or see_java reads the rest.
 *
 * Servers also log exceptions that they survive, so there are two kinds of report. A final one, such as a Go panic
 * with its goroutines or a failed assert, means that the runtime ends the process. It is never replaced and never
 * expires. Any other is provisional: a later report may replace it, and it explains an exit only for
 * SIM_ERROR_RECENT_NS and LATER_LINES_MAX further lines.
 *
 * Independently, `error` keeps the gravest recent line, for a process that exits without any report. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/servers/server/exits/crash.h"

#include "sim/base/affixes.h"
#include "sim/base/text.h"
#include "sim/check/signature.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>

enum { LATER_LINES_MAX = 20 };

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.$"

static const char *after(const char *text, const char *marker)
{
    const char *at = text ? strstr(text, marker) : NULL;
    return at ? at + strlen(marker) : NULL;
}

static bool starts_with_any(const char *text, const char *const *prefixes)
{
    while (*prefixes && !sim_after_prefix(text, *prefixes)) {
        prefixes++;
    }
    return *prefixes != NULL;
}

static void set_message(struct server_crash *crash, const char *prefix, const char *text, size_t size)
{
    (void)snprintf(crash->message, sizeof crash->message, "%s%.*s", prefix, (int)size, text);
    (void)snprintf(crash->whole_message, sizeof crash->whole_message, "%s%.*s", prefix, (int)size, text);
    crash->is_bad_access =
        strstr(crash->message, "nil pointer dereference") || strstr(crash->message, "NullPointerException") ||
        strstr(crash->message, "unexpected fault address") || strstr(crash->message, "SIGSEGV");
}

/* Keeps the end, which names the function or the line. */
static void set_frame(struct server_crash *crash, const char *text, size_t size)
{
    size_t skipped = size >= sizeof crash->frame ? size - sizeof crash->frame + 1 : 0;
    (void)snprintf(crash->frame, sizeof crash->frame, "%.*s", (int)(size - skipped), text + skipped);
}

static void begin(struct server_crash *crash, enum server_crash_state state, bool is_final, uint64_t now_ns)
{
    *crash = (struct server_crash){.state = state,
                                   .is_final = is_final,
                                   .seen_ns = now_ns,
                                   .error = crash->error,
                                   .trace = crash->trace};
}

/* "go.etcd.io/etcd/server/v3/lease.(*lessor).Renew(0xc0, {0x1, 0x2})". The runtime and loggers only raise
 * the panic, so the frame that matters is their caller. */
static void see_go_frame(struct server_crash *crash, const char *line)
{
    static const char *const raisers[] = {"panic(",
                                          "runtime.",
                                          "runtime/",
                                          "internal/",
                                          "log.",
                                          "go.uber.org/zap",
                                          "github.com/coreos/pkg/capnslog",
                                          "k8s.io/klog",
                                          NULL};
    const char *arguments = strrchr(line, '(');
    if (line[0] == ' ' || !arguments || starts_with_any(line, raisers) || strstr(line, "Logger).Panic")) {
        return;
    }
    const char *name = line;
    for (const char *at = line; at < arguments && *at != '[' && *at != '('; at++) {
        name = *at == '/' ? at + 1 : name;
    }
    set_frame(crash, name, (size_t)(arguments - name));
    crash->state = SERVER_CRASH_COMPLETE;
}

/* Since Rust 1.73 the place comes first and the message on the next line; before, it was
 * "'MESSAGE', PLACE". The column is dropped. */
static void see_rust_panic(struct server_crash *crash, const char *rest, uint64_t now_ns)
{
    const char *quote = rest[0] == '\'' ? strrchr(rest, '\'') : NULL;
    const char *place = quote && quote > rest ? sim_after_prefix(quote, "', ") : NULL;
    begin(crash, rest[0] == '\'' ? SERVER_CRASH_COMPLETE : SERVER_CRASH_RUST_MESSAGE, false, now_ns);
    if (rest[0] == '\'') {
        set_message(crash, "panic: ", rest + 1, place ? (size_t)(quote - rest - 1) : strlen(rest + 1));
    } else {
        set_message(crash, "panic", "", 0);
        place = rest;
    }
    if (place) {
        size_t size = strcspn(place, ":");
        set_frame(crash, place, size + (place[size] == ':' ? 1 + strcspn(place + size + 1, ":") : 0));
    }
}

/* `  File "/app/worker.py", line 12, in main`, innermost last, and then the exception. */
static void see_python(struct server_crash *crash, const char *line)
{
    const char *path = sim_after_prefix(line, "  File \"");
    const char *number = after(path, "\", line ");
    if (number) {
        const char *name = path;
        char frame[2 * sizeof crash->frame];
        for (const char *at = path; *at != '"'; at++) {
            name = *at == '/' ? at + 1 : name;
        }
        (void)snprintf(frame, sizeof frame, "%.*s:%.*s", (int)strcspn(name, "\""), name,
                       (int)strcspn(number, ","), number);
        set_frame(crash, frame, strlen(frame));
    } else if (line[0] != ' ') {
        set_message(crash, "", line, strlen(line));
        crash->state = SERVER_CRASH_COMPLETE;
    }
}

/* The exception that a Java stack trace would start with, or NULL. */
static const char *java_exception(const char *line)
{
    const char *name = sim_after_prefix(line, "Exception in thread \"") ? after(line, "\" ") : NULL;
    name = name ? name : sim_after_prefix(line, "Caused by: ");
    name = name ? name : line;
    size_t size = strspn(name, NAME_CHARACTERS);
    return size > 0 && (name[size] == ':' || name[size] == '\0') ? name : NULL;
}

/* The first frame outside the JDK, of the last cause. */
static bool see_java(struct server_crash *crash, const char *line, uint64_t now_ns)
{
    static const char *const libraries[] = {"java.", "javax.", "jdk.", "sun.", NULL};
    const char *frame = line[0] == ' ' ? sim_after_prefix(line + strspn(line, " "), "at ") : NULL;
    if (frame && crash->exception[0] != '\0') {
        char exception[sizeof crash->exception];
        memcpy(exception, crash->exception, sizeof exception);
        begin(crash, SERVER_CRASH_JAVA_FRAMES, false, now_ns);
        set_message(crash, "", exception, strlen(exception));
    }
    if (frame && crash->state == SERVER_CRASH_JAVA_FRAMES && !starts_with_any(frame, libraries)) {
        set_frame(crash, frame, strlen(frame));
        crash->state = SERVER_CRASH_COMPLETE;
    }
    const char *exception = java_exception(line);
    (void)snprintf(crash->exception, sizeof crash->exception, "%s", exception ? exception : "");
    return frame != NULL;
}

/* glibc's assert, libstdc++'s terminate and HotSpot's error report. Returns whether the line was one. */
static bool see_native(struct server_crash *crash, const char *line, uint64_t now_ns)
{
    const char *assertion = strstr(line, ": Assertion `");
    const char *thrown = sim_after_prefix(line, "terminate called after throwing an instance of ");
    const char *what = sim_after_prefix(line, "  what():  ");
    if (assertion) {
        const char *place = after(line, ": ");
        begin(crash, SERVER_CRASH_COMPLETE, true, now_ns);
        set_message(crash, "", assertion + 2, strlen(assertion + 2));
        set_frame(crash, place, place < assertion ? (size_t)(assertion - place) : 0);
    } else if (thrown) {
        begin(crash, SERVER_CRASH_COMPLETE, false, now_ns);
        set_message(crash, "uncaught ", thrown, strlen(thrown));
    } else if (what && sim_after_prefix(crash->message, "uncaught ")) {
        sim_text_append(crash->message, sizeof crash->message, ": %s", what);
        sim_text_append(crash->whole_message, sizeof crash->whole_message, ": %s", what);
    } else if (sim_after_prefix(line, "#  SIG")) {
        begin(crash, SERVER_CRASH_COMPLETE, false, now_ns);
        set_message(crash, "fatal error in the JVM: ", line + 3, strcspn(line + 3, " "));
    } else if (sim_after_prefix(line, "# Problematic frame:") && crash->message[0] != '\0') {
        crash->state = SERVER_CRASH_JVM_FRAME;
    } else {
        return false;
    }
    return true;
}

/* The top frame of a panic that was raised again is only the handler. The first panic's frames lie below it. */
static void pass_recovery(struct server_crash *crash, const char *line)
{
    if (sim_after_prefix(line, "goroutine ")) {
        crash->recovery_count = 0;
    } else if (crash->recovery_count > 0 && sim_after_prefix(line, "panic(")) {
        crash->recovery_count--;
        if (crash->last_frame[0] == '\0') {
            memcpy(crash->last_frame, crash->frame, sizeof crash->frame);
        }
        crash->state = SERVER_CRASH_GO_FRAMES;
    }
}

static bool continue_report(struct server_crash *crash, const char *line)
{
    switch (crash->state) {
    case SERVER_CRASH_GO_HEADER:
        crash->recovery_count += sim_after_prefix(line, " panic: ") != NULL;
        crash->state = sim_after_prefix(line, "goroutine ") ? SERVER_CRASH_GO_FRAMES : crash->state;
        crash->is_final = crash->state == SERVER_CRASH_GO_FRAMES;
        return crash->is_final || (sim_after_prefix(line, "fatal error: ") && crash->is_bad_access);
    case SERVER_CRASH_GO_FRAMES:
        see_go_frame(crash, line);
        return true;
    case SERVER_CRASH_RUST_MESSAGE:
        set_message(crash, "panic: ", line, strlen(line));
        crash->state = SERVER_CRASH_COMPLETE;
        return true;
    case SERVER_CRASH_PYTHON_FRAMES:
        see_python(crash, line);
        return true;
    case SERVER_CRASH_JVM_FRAME:
        line += strspn(line, "# ");
        set_frame(crash, line, strlen(line));
        crash->state = SERVER_CRASH_COMPLETE;
        crash->is_final = true;
        return true;
    case SERVER_CRASH_NONE:
    case SERVER_CRASH_JAVA_FRAMES:
        break;
    case SERVER_CRASH_COMPLETE:
        pass_recovery(crash, line);
        break;
    }
    return crash->is_final;
}

/* A short quotation, or one in a structured line, may be the message itself. What follows it stays. */
static void drop_long_quotation(char *line, size_t start)
{
    enum { DATA_BYTES_MIN = 128 };
    const char *content = line + start + 1;
    size_t size = strcspn(content, "\"");
    if (line[0] != '{' && size >= DATA_BYTES_MIN) {
        const char *rest = content + size + (content[size] == '"');
        memmove(line + start - 1, rest, strlen(rest) + 1);
    }
}

/* Of fatal lines the first is the cause; of others the last. */
static void see_error(struct server_error_line *error, const char *line, enum sim_severity severity,
                      uint64_t now_ns)
{
    bool is_graver =
        severity > error->severity || (severity == error->severity && severity != SIM_LINE_FATAL);
    if (severity != SIM_LINE_PLAIN && (is_graver || now_ns - error->seen_ns > SIM_ERROR_RECENT_NS)) {
        *error = (struct server_error_line){.severity = severity, .seen_ns = now_ns};
        (void)snprintf(error->text, sizeof error->text, "%s", line + strspn(line, " "));
        (void)snprintf(error->whole, sizeof error->whole, "%s", line + strspn(line, " "));
        /* A quotation that does not fit is data, which would give every run its own signature. */
        char *quote = strrchr(error->text, '"');
        if (quote && quote > error->text && quote[-1] == ' ' && strlen(line) >= sizeof error->text) {
            quote[-1] = '\0';
            drop_long_quotation(error->whole, (size_t)(quote - error->text));
        }
    }
}

void server_crash_see(struct server_crash *crash, const char *line, uint64_t now_ns)
{
    static const char *const go_starts[] = {"panic: ", "fatal error: ", "unexpected fault address", NULL};
    enum sim_severity severity = sim_line_severity((const uint8_t *)line, strlen(line));
    see_error(&crash->error, line, severity, now_ns);
    server_stack_trace_see(&crash->trace, line, severity, now_ns);
    if (continue_report(crash, line) || see_native(crash, line, now_ns)) {
        return;
    }
    const char *rust = sim_after_prefix(line, "thread '") ? after(line, " panicked at ") : NULL;
    if (starts_with_any(line, go_starts)) {
        begin(crash, SERVER_CRASH_GO_HEADER, false, now_ns);
        set_message(crash, "", line, strlen(line));
        crash->recovery_count = strstr(line, " [recovered, repanicked]") != NULL;
    } else if (rust) {
        /* Other threads often panic in turn, on a poisoned lock or a closed channel. */
        if (!sim_after_prefix(crash->message, "panic") || !server_crash_is_recent(crash, now_ns)) {
            see_rust_panic(crash, rust, now_ns);
        }
    } else if (sim_after_prefix(line, "Traceback (most recent call last):")) {
        begin(crash, SERVER_CRASH_PYTHON_FRAMES, false, now_ns);
    } else if (!see_java(crash, line, now_ns) && line[0] != ' ' && line[0] != '#') {
        crash->later_line_count++;
    }
}

bool server_crash_is_recent(const struct server_crash *crash, uint64_t now_ns)
{
    return crash->message[0] != '\0' && (crash->is_final || (now_ns - crash->seen_ns <= SIM_ERROR_RECENT_NS &&
                                                             crash->later_line_count <= LATER_LINES_MAX));
}

void server_crash_signal(struct server_crash *crash, int signal, const char *frame, uint64_t now_ns)
{
    bool is_fault = signal == SIGSEGV || signal == SIGBUS || signal == SIGILL || signal == SIGFPE;
    /* A runtime that has explained itself ends by abort(), whose caller says nothing new. */
    if (!server_crash_is_recent(crash, now_ns) || (is_fault && !crash->is_final)) {
        begin(crash, SERVER_CRASH_COMPLETE, true, now_ns);
        (void)snprintf(crash->message, sizeof crash->message, "signal %d", signal);
        memcpy(crash->whole_message, crash->message, sizeof crash->message);
        crash->is_only_signal = true;
        crash->is_bad_access = is_fault;
    }
    if (crash->frame[0] == '\0') {
        set_frame(crash, frame, strlen(frame));
    }
}

bool server_crash_is_repeated_by(const struct server_crash *crash, const char *exit)
{
    const char *text = sim_after_prefix(crash->message, "panic: ");
    const char *found = sim_after_prefix(exit, "fatal: ");
    return (sim_after_prefix(exit, crash->message) && !crash->is_only_signal) ||
           (text && found && sim_after_prefix(found, text));
}

/* A signal's frame already tells crashes apart, and an error that the server survived would split them. */
bool server_crash_has_error(const struct server_crash *crash, bool is_signal, uint64_t now_ns)
{
    return crash->error.severity >= (is_signal ? SIM_LINE_FATAL : SIM_LINE_FAILURE) &&
           now_ns - crash->error.seen_ns <= SIM_ERROR_RECENT_NS;
}

const char *server_crash_text(const struct server_crash *crash, const char *exit, uint64_t now_ns, char *out,
                              size_t size)
{
    bool has_frame = crash->frame[0] != '\0';
    if (!server_crash_is_recent(crash, now_ns)) {
        (void)snprintf(out, size, "%s", exit);
        return out;
    }
    bool is_same = server_crash_is_repeated_by(crash, exit);
    bool has_note = !is_same && strcmp(exit, crash->message) != 0;
    (void)snprintf(out, size, "%s%s%s%s%s%s%s%s", is_same ? exit : crash->message,
                   has_frame ? CHECK_CRASH_FRAME : "", crash->frame, has_frame ? "]" : "",
                   crash->last_frame[0] != '\0' ? CHECK_CRASH_HANDLER : "", crash->last_frame,
                   has_note ? CHECK_CRASH_EXIT : "", has_note ? exit : "");
    return out;
}
