/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/log_tail.h"

#include "sim/base/encoding.h"
#include "sim/base/error_line.h"
#include "sim/base/memory.h"
#include "sim/world/options.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    LINE_COUNT = 40,
    FATAL_LINE_COUNT = 16,
    BEFORE_FATAL_COUNT = 4,
    SHARED_LINE_COUNT = 10,
    MACHINES_MAX = 8,
    TEXT_BYTES = 400,
    PREFIX_BYTES = 48
};

struct line {
    uint64_t time_ns;
    size_t size;
    uint8_t text[TEXT_BYTES];
};

/* A crash report can have hundreds of lines after its error, so the lines around that are kept apart. */
struct log {
    struct line lines[LINE_COUNT]; /* A ring. */
    uint64_t count;
    struct line fatal[FATAL_LINE_COUNT]; /* Copies of the lines from `fatal_first` on. */
    uint64_t fatal_first;
    uint64_t fatal_ns;
    bool has_fatal;
};

struct script_log_tail {
    struct sim_sink sink;
    struct log *logs[SIM_NUMBER_MAX + 1];
};

static void take(void *context, const struct sim_event *event)
{
    struct script_log_tail *tail = context;
    if (event->kind == SIM_EVENT_RESTART && tail->logs[event->machine]) {
        tail->logs[event->machine]->has_fatal = false; /* The error was the previous process's. */
    }
    if (event->kind != SIM_EVENT_LOG) {
        return;
    }
    struct log **slot = &tail->logs[event->machine];
    struct log *log = *slot = *slot ? *slot : sim_allocate(sizeof *log);
    struct line *line = &log->lines[log->count % LINE_COUNT];
    line->time_ns = event->time_ns;
    line->size = event->text.size;
    if (line->size > TEXT_BYTES) {
        line->size = sim_encoding_character_start(event->text.data, TEXT_BYTES);
    }
    memcpy(line->text, event->text.data, line->size);
    bool is_command = line->size >= 2 && memcmp(line->text, "$ ", 2) == 0;
    log->has_fatal &= event->time_ns - log->fatal_ns <= SIM_ERROR_RECENT_NS;
    if (!log->has_fatal && !is_command && sim_line_is_fatal(event->text.data, event->text.size)) {
        log->has_fatal = true;
        log->fatal_ns = event->time_ns;
        log->fatal_first = log->count > BEFORE_FATAL_COUNT ? log->count - BEFORE_FATAL_COUNT : 0;
        for (uint64_t i = log->fatal_first; i < log->count; i++) {
            log->fatal[i - log->fatal_first] = log->lines[i % LINE_COUNT];
        }
    }
    if (log->has_fatal && log->count - log->fatal_first < FATAL_LINE_COUNT) {
        log->fatal[log->count - log->fatal_first] = *line;
    }
    log->count++;
}

struct script_log_tail *script_log_tail_new(struct sim_recorder *recorder)
{
    struct script_log_tail *tail = sim_allocate(sizeof *tail);
    tail->sink = (struct sim_sink){.context = tail, .event = take};
    sim_recorder_add(recorder, &tail->sink);
    return tail;
}

void script_log_tail_free(struct script_log_tail *tail)
{
    if (!tail) {
        return;
    }
    struct sim_sink **link = &tail->sink.recorder->sinks;
    while (*link && *link != &tail->sink) {
        link = &(*link)->next;
    }
    *link = *link ? tail->sink.next : NULL;
    for (uint32_t machine = 0; machine <= SIM_NUMBER_MAX; machine++) {
        free(tail->logs[machine]);
    }
    free(tail);
}

static size_t print_line(const struct line *line, uint32_t machine, char *out)
{
    size_t used = (size_t)snprintf(out, PREFIX_BYTES, "%c%u %" PRIu64 ".%03" PRIu64 "s ",
                                   sim_machine_letter(machine), sim_client_number(machine),
                                   line->time_ns / 1000000000, line->time_ns / 1000000 % 1000);
    memcpy(out + used, line->text, line->size);
    used += line->size;
    out[used] = '\n';
    return used + 1;
}

static size_t print_last(const struct log *log, uint32_t machine, uint64_t count, char *out)
{
    size_t used = 0;
    for (uint64_t i = log->count > count ? log->count - count : 0; i < log->count; i++) {
        used += print_line(&log->lines[i % LINE_COUNT], machine, out + used);
    }
    return used;
}

static size_t print_own(const struct log *log, uint32_t machine, char *out)
{
    if (!log->has_fatal || log->count - log->fatal_first <= LINE_COUNT) {
        return print_last(log, machine, LINE_COUNT, out);
    }
    size_t used = 0;
    for (uint32_t i = 0; i < FATAL_LINE_COUNT; i++) {
        used += print_line(&log->fatal[i], machine, out + used);
    }
    used += (size_t)snprintf(out + used, TEXT_BYTES, "… lines left out: %" PRIu64 "\n",
                             log->count - log->fatal_first - LINE_COUNT);
    return used + print_last(log, machine, LINE_COUNT - FATAL_LINE_COUNT, out + used);
}

char *script_log_tail_text(const struct script_log_tail *tail, uint32_t machine)
{
    static_assert(MACHINES_MAX * SHARED_LINE_COUNT > LINE_COUNT, "the text has room for either form");
    if (!tail) {
        return NULL;
    }
    char *text = sim_allocate(MACHINES_MAX * SHARED_LINE_COUNT * (PREFIX_BYTES + TEXT_BYTES) + 1);
    bool has_own = machine <= SIM_NUMBER_MAX && tail->logs[machine];
    size_t used = has_own ? print_own(tail->logs[machine], machine, text) : 0;
    for (uint32_t other = 1, count = 0; !has_own && other <= SIM_NUMBER_MAX && count < MACHINES_MAX;
         other++) {
        if (tail->logs[other]) {
            used += print_last(tail->logs[other], other, SHARED_LINE_COUNT, text + used);
            count++;
        }
    }
    if (used == 0) {
        free(text);
        return NULL;
    }
    return sim_resize(text, used + 1);
}
