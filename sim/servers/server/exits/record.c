/* Describes an exit. Its message is, in this order of preference:
 *
 * 1. the report of the language's runtime, with its top frame;
 * 2. the fatal message that the driver has found;
 * 3. the status or signal, with a recent fatal line, the message of a stack trace, or the gravest recent line;
 * 4. the status or signal, with the last line.
 *
 * Events and exemptions get a summary. A finding gets the whole message, because two failures may differ only at its
 * end, and --known must tell them apart. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/servers/server/state.h"

#include "sim/check/finding/finding.h"
#include "sim/check/signature.h"

#include <assert.h>
#include <signal.h>
#include <stdio.h>

enum { BRIEF_LINE_BYTES = 200 };

bool server_is_crash_signal(int signal)
{
    return signal == SIGSEGV || signal == SIGBUS || signal == SIGILL || signal == SIGFPE ||
           signal == SIGABRT || signal == SIGTRAP || signal == SIGSYS;
}

/* Goes back to the first byte of a UTF-8 character. */
static int start_of_character(const char *text, int at)
{
    for (int step = 0; step < 3 && ((unsigned char)text[at] & 0xc0) == 0x80; step++) {
        at--;
    }
    return at;
}

/* A server often wraps an error in others, so the reason stands at the end. */
static void abridge(struct server_exit_words *words, const char *label, const char *text, int bytes_max)
{
    int size = (int)strlen(text);
    if (size <= bytes_max) {
        size = snprintf(words->abridged, sizeof words->abridged, "%s%s", label, text);
    } else {
        int tail_bytes = bytes_max / 3;
        int head_bytes = bytes_max - tail_bytes - (int)strlen("…");
        size = snprintf(words->abridged, sizeof words->abridged, "%s%.*s…%s", label,
                        start_of_character(text, head_bytes), text,
                        text + start_of_character(text, size - tail_bytes + 3));
    }
    assert(size < (int)sizeof words->abridged);
}

void server_exit_words_set(struct server_exit_words *words, const char *label, const char *text,
                           int brief_bytes)
{
    abridge(words, label, text, brief_bytes);

    int size = snprintf(words->brief, sizeof words->brief, "%s%.*s", label, brief_bytes, text);
    assert(size < (int)sizeof words->brief);
    size = snprintf(words->whole, sizeof words->whole, "%s%s", label, text);
    assert(size < (int)sizeof words->whole);
}

static void describe_status(const struct server_exit *exit, const char *line, struct server_exit_words *out)
{
    char label[40];
    const char *joint = line[0] != '\0' ? CHECK_CRASH_AFTER : "";
    if (exit->signal != 0) {
        (void)snprintf(label, sizeof label, "signal %d%s", exit->signal, joint);
    } else {
        (void)snprintf(label, sizeof label, "exit status %d%s", exit->status, joint);
    }
    server_exit_words_set(out, label, line, BRIEF_LINE_BYTES);
}

void server_exit_take_status(struct server_exit *exit, const char *last_line)
{
    describe_status(exit, last_line, &exit->words);
    exit->has_only_status = true;
}

void server_exit_take_crash(struct server_exit *exit)
{
    const struct server_node *node = exit->node;
    struct server_crash *crash = exit->crash;
    uint64_t now_ns = node->world->now_ns;
    assert(exit->words.brief[0] != '\0');
    exit->has_message |= crash->is_final;
    if (exit->signal != 0 && exit->signal != SIGTERM) {
        bool has_place = exit->pid == node->evidence.fatal_pid;
        server_crash_signal(crash, exit->signal, has_place ? node->evidence.fatal_place : "", now_ns);
    }
    exit->is_crash = server_crash_is_recent(crash, now_ns) || (exit->signal != 0 && !exit->is_clean);
    exit->is_bad_access = server_crash_is_recent(crash, now_ns) && crash->is_bad_access;
    exit->has_message |= exit->is_bad_access;
    (void)server_crash_text(crash, exit->words.brief, now_ns, exit->text, sizeof exit->text);
}

/* Returns NULL unless a stack trace says more than the gravest recent line. */
static const char *message_of_trace(const struct server_exit *exit, uint64_t now_ns)
{
    const struct server_crash *crash = exit->crash;
    bool has_fatal_line = server_crash_has_error(crash, true, now_ns);
    bool was_survived =
        exit->node->machine->is_leaving && crash->trace.frame_ns < exit->node->evidence.stop_ns;
    bool is_error_later = exit->signal == 0 && server_crash_has_error(crash, false, now_ns) &&
                          crash->error.seen_ns > crash->trace.frame_ns;
    if (has_fatal_line || was_survived || is_error_later) {
        return NULL;
    }
    return server_stack_trace_message(&crash->trace, crash->is_bad_access, now_ns);
}

static const char *choose_message(const struct server_exit *exit, struct check_finding *finding)
{
    const struct server_crash *crash = exit->crash;
    bool has_report = server_crash_is_recent(crash, finding->time_ns);
    bool lacks_message = has_report ? crash->is_only_signal : exit->has_only_status;
    bool is_error_last = strstr(exit->words.whole, crash->error.whole) != NULL;
    bool was_survived =
        exit->node->machine->is_leaving && crash->error.seen_ns < exit->node->evidence.stop_ns;
    const char *traced = message_of_trace(exit, finding->time_ns);
    if (lacks_message && !exit->child && traced) {
        struct server_exit_words words;
        describe_status(exit, traced, &words);
        return check_finding_text(finding, "%s", words.whole);
    }
    if (lacks_message && !exit->child && !is_error_last && !was_survived &&
        server_crash_has_error(crash, exit->signal != 0, finding->time_ns)) {
        struct server_exit_words words;
        describe_status(exit, crash->error.whole, &words);
        return check_finding_text(finding, "%s", words.whole);
    }
    if (has_report && !server_crash_is_repeated_by(crash, exit->words.brief)) {
        return check_finding_text(finding, "%s", crash->whole_message);
    }
    return check_finding_text(finding, "%s", exit->words.whole);
}

struct check_finding *server_exit_finding(const struct server_exit *exit)
{
    const struct sim_machine *machine = exit->node->machine;
    const struct server_crash *crash = exit->crash;
    uint64_t now_ns = machine->world->now_ns;
    struct check_finding *finding =
        check_finding_new(CHECK_ASSERTION, now_ns, machine->number, "exited unexpectedly");
    finding->subject = check_finding_text(finding, "%s", machine->name);
    finding->message = choose_message(exit, finding);
    if (server_crash_is_recent(crash, now_ns) && crash->frame[0] != '\0') {
        finding->frame = check_finding_text(finding, "%s", crash->frame);
    }
    if (server_crash_is_recent(crash, now_ns) && crash->last_frame[0] != '\0') {
        check_finding_note(finding, "raised again at %s", crash->last_frame);
    }
    if (strcmp(finding->message, exit->words.whole) != 0) {
        check_finding_note(finding, "it ended with %s", exit->words.brief);
    }
    if (exit->child) {
        finding->message =
            check_finding_text(finding, "child process %.40s: %s", exit->child, finding->message);
    }
    if (exit->signal != 0) {
        check_finding_number(finding, "signal", CHECK_OPERAND_NUMBER, exit->signal);
    } else {
        check_finding_number(finding, "status", CHECK_OPERAND_NUMBER, exit->status);
    }
    return finding;
}
