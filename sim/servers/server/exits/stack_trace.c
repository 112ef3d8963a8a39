/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/server/exits/stack_trace.h"

#include "sim/base/affixes.h"

#include <stdio.h>
#include <string.h>

/* A dying program prints its message and its traces within this time. */
#define REPORT_NS UINT64_C(100000000)

#define HEX_DIGITS "0123456789abcdefABCDEF"

enum { ADDRESS_DIGITS_MIN = 4, BARE_ADDRESS_DIGITS = 16, FATAL_PREFIX_RANK = SIM_LINE_FATAL + 1 };

static bool starts_with_address(const char *text)
{
    const char *digits = sim_after_prefix(text, "0x");
    if (digits) {
        return strspn(digits, HEX_DIGITS) >= ADDRESS_DIGITS_MIN;
    }
    return strspn(text, HEX_DIGITS) == BARE_ADDRESS_DIGITS;
}

/* "    @ 0x42aaa4  f", "#3 0x42aaa4 in f", " 3# 0x42aaa4", " 3: 0x42aaa4 f", or "./server(f+0x12) [0x42aaa4]". */
static bool is_native_frame(const char *line)
{
    const char *bracket = strrchr(line, '[');
    if (bracket && starts_with_address(bracket + 1) && sim_ends_with(line, "]")) {
        return true;
    }

    const char *mark = line + strspn(line, " ");
    size_t size = strspn(mark, "@#:0123456789");
    bool has_mark = mark[size] == ' ' && strcspn(mark, "@#:") < size;
    return has_mark && starts_with_address(mark + size + strspn(mark + size, " "));
}

/* A message may end by announcing its trace, so a heading is also short. */
static bool is_trace_heading(const char *line)
{
    enum { HEADING_BYTES_MAX = 40 };
    if (sim_after_prefix(line, "*** Aborted at ") || sim_after_prefix(line, "PC: @")) {
        return true;
    }
    bool names_trace =
        strcasestr(line, "stack trace") || strcasestr(line, "stacktrace") || strcasestr(line, "backtrace");
    return names_trace && (strlen(line) <= HEADING_BYTES_MAX || sim_after_prefix(line, "*** SIG"));
}

static bool is_of_same_report(uint64_t earlier_ns, uint64_t now_ns)
{
    return now_ns - earlier_ns <= REPORT_NS;
}

/* A report may have several traces, as of an access and of the allocation. The first has its message. */
static void see_native_frame(struct server_stack_trace *trace, uint64_t now_ns)
{
    bool is_continued = trace->message.text[0] != '\0' && is_of_same_report(trace->frame_ns, now_ns);
    if (!is_continued || trace->candidate.rank > trace->message.rank) {
        trace->message = trace->candidate;
        if (!is_of_same_report(trace->candidate.seen_ns, now_ns)) {
            trace->message.text[0] = '\0';
        }
    }
    trace->frame_ns = now_ns;
}

void server_stack_trace_see(struct server_stack_trace *trace, const char *line, enum sim_severity severity,
                            uint64_t now_ns)
{
    if (is_native_frame(line)) {
        see_native_frame(trace, now_ns);
        return;
    }

    int rank = (int)severity;
    if (sim_line_has_fatal_prefix((const uint8_t *)line, strlen(line))) {
        rank = FATAL_PREFIX_RANK;
    }
    struct server_trace_line *candidate = &trace->candidate;
    bool is_outranked = rank < candidate->rank && is_of_same_report(candidate->seen_ns, now_ns);
    const char *text = line + strspn(line, " ");
    if (is_outranked || text[0] == '\0' || is_trace_heading(text)) {
        return;
    }

    candidate->seen_ns = now_ns;
    candidate->rank = rank;
    (void)snprintf(candidate->text, sizeof candidate->text, "%s", text);
}

const char *server_stack_trace_message(const struct server_stack_trace *trace, bool is_fault, uint64_t now_ns)
{
    bool is_recent = trace->message.text[0] != '\0' && now_ns - trace->frame_ns <= SIM_ERROR_RECENT_NS;
    if (!is_recent || (is_fault && trace->message.rank < SIM_LINE_FATAL)) {
        return NULL;
    }
    return trace->message.text;
}
