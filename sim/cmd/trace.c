/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/world/trace/trace.h"
#include "sim/base/memory.h"
#include "sim/base/nearest.h"
#include "sim/campaign/names.h"
#include "sim/campaign/text.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/file.h"
#include "sim/world/trace/format.h"

#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

enum { FILTER_MAX = 64 };

/* The event filter from the command line. */
struct filter {
    struct sim_trace_selection selection;
    uint32_t machines[FILTER_MAX];
    const char *kinds[FILTER_MAX];
};

/* An open trace file. */
struct file {
    const char *path;
    uint8_t *data;
    struct sim_trace *trace;
    char *line; /* A buffer for an event's text. */
    size_t line_size;
};

static bool set_member(void *target, const char *value)
{
    struct filter *filter = target;
    uint64_t number = 0;
    bool is_world = strcmp(value, "world") == 0;
    bool is_member =
        value[0] == 'm' && campaign_text_u64(value + 1, &number) && number >= 1 && number <= SIM_MEMBERS_MAX;
    bool is_client =
        value[0] == 'c' && campaign_text_u64(value + 1, &number) && number >= 1 && number <= SIM_MACHINES_MAX;
    bool is_app =
        value[0] == 'a' && campaign_text_u64(value + 1, &number) && number >= 1 && number <= SIM_APPS_MAX;
    if (!(is_world || is_member || is_client || is_app) || filter->selection.machine_count == FILTER_MAX) {
        return false;
    }
    number += is_client ? SIM_MEMBERS_MAX : is_app ? SIM_MACHINES_MAX : 0;
    filter->machines[filter->selection.machine_count++] = (uint32_t)number;
    return true;
}

static bool set_kind(void *target, const char *value)
{
    struct filter *filter = target;
    if (value[0] == '\0' || filter->selection.kind_count == FILTER_MAX) {
        return false;
    }
    filter->kinds[filter->selection.kind_count++] = value;
    return true;
}

/* --- one file --- */

static void file_close(struct file *file)
{
    sim_trace_close(file->trace);
    free(file->data);
    free(file->line);
}

/* Prints the error and returns false on failure. */
static bool file_open(struct file *file, const char *path)
{
    char error[200];
    size_t size = 0;
    *file = (struct file){.path = path, .data = cmd_file_read(path, trace_magic, &size)};
    if (!file->data) {
        fprintf(stderr, "faultline trace: %s: cannot be read\n", path);
        return false;
    }
    file->trace = sim_trace_open((struct base_bytes){file->data, size}, error, sizeof error);
    if (!file->trace) {
        fprintf(stderr, "faultline trace: %s: %s\n", path, error);
        return false;
    }
    sim_trace_verify(file->trace);
    return true;
}

/* Reads to the end. Prints an error and returns false if the trace is damaged or truncated. */
static bool file_finish(const struct file *file)
{
    struct sim_event event;
    while (sim_trace_next(file->trace, &event)) {
    }
    const char *error = sim_trace_error(file->trace);
    if (error) {
        fprintf(stderr, "faultline trace: %s: %s\n", file->path, error);
    }
    return !error;
}

/* Escapes control characters, to keep the header on one line. */
static void print_text(const char *text)
{
    for (; *text != '\0'; text++) {
        uint8_t byte = (uint8_t)*text;
        if (byte < ' ' || byte == 0x7f) {
            printf("\\x%02x", byte);
        } else {
            (void)putchar(byte);
        }
    }
}

/* Prints "name=value" lines as a list. */
static void print_parameters(const char *lines)
{
    while (*lines != '\0') {
        size_t size = strcspn(lines, "\n");
        char *line = sim_allocate(size + 1);
        memcpy(line, lines, size);
        printf(", ");
        print_text(line);
        free(line);
        lines += size + (lines[size] == '\n');
    }
}

static void print_head(const struct file *file)
{
    const struct sim_trace_header *header = sim_trace_header(file->trace);
    printf("scenario \"");
    print_text(header->scenario);
    printf("\", seed %" PRIu64, header->seed);
    print_parameters(header->parameters);
    printf("\n");
}

static void print_event(struct file *file, const struct sim_event *event, const char *mark)
{
    char member[CAMPAIGN_NAME_MAX];
    campaign_names_machine(event->machine, member);
    size_t size = sim_trace_print(file->trace, event, file->line, file->line_size);
    if (size >= file->line_size) {
        file->line_size = size + 1;
        file->line = sim_resize(file->line, file->line_size);
        (void)sim_trace_print(file->trace, event, file->line, file->line_size);
    }
    printf("%-2s%5" PRIu64 ".%09" PRIu64 "s  %-7s  %-14s  %s\n", mark, event->time_ns / 1000000000,
           event->time_ns % 1000000000, member, sim_trace_info(file->trace, event->kind)->text, file->line);
}

static void print_columns(void)
{
    printf("  %16s  %-7s  %-14s  %s\n", "time", "member", "kind", "what");
}

/* Prints the event count and digest, and the number shown if a filter hid some. */
static void print_sum(const struct file *file, uint64_t shown)
{
    char digest[33];
    struct sim_recorder recorder = {.count = sim_trace_count(file->trace)};
    sim_trace_digest(file->trace, recorder.digest);
    sim_recorder_digest(&recorder, digest);
    if (shown < recorder.count) {
        printf("%" PRIu64 " of ", shown);
    }
    printf("%" PRIu64 " events, digest %s\n", recorder.count, digest);
}

static int print_trace(struct file *file)
{
    struct sim_event event;
    uint64_t shown = 0;
    print_head(file);
    print_columns();
    while (!ferror(stdout) && sim_trace_next(file->trace, &event)) {
        print_event(file, &event, "");
        shown++;
    }
    if (ferror(stdout)) {
        return CMD_UNJUDGED; /* main reports the error. */
    }
    if (!file_finish(file)) {
        return CMD_WRONG;
    }
    print_sum(file, shown);
    return CMD_HELD;
}

/* --- two files --- */

static void print_side(struct file *file, const struct sim_event *event, const char *mark)
{
    if (event->number > 0) {
        print_event(file, event, mark);
    } else {
        printf("%-2s%16s  %-7s  (end of trace)\n", mark, "", "");
    }
}

static void print_divergence(struct file files[2], const struct sim_trace_difference *difference)
{
    uint64_t first = difference->event[0].number;
    uint64_t second = difference->event[1].number;
    printf("the traces diverge at event %" PRIu64, first > 0 ? first : second);
    if (first > 0 && second > 0 && first != second) {
        printf(" of the first and %" PRIu64 " of the second", second);
    }
    if (first == 0 || second == 0) {
        printf(": the %s has ended\n", first == 0 ? "first" : "second");
    } else {
        printf(", field %s\n", difference->field);
    }
    print_columns();
    print_side(&files[0], &difference->event[0], "<");
    print_side(&files[1], &difference->event[1], ">");
}

static int compare(struct file files[2])
{
    struct sim_trace_difference difference;
    for (int i = 0; i < 2; i++) {
        printf("%s ", i == 0 ? "<" : ">");
        print_text(files[i].path);
        printf(": ");
        print_head(&files[i]);
    }
    bool has_diverged = sim_trace_diff(files[0].trace, files[1].trace, &difference);
    bool is_cut = sim_trace_error(files[0].trace) || sim_trace_error(files[1].trace);
    if (has_diverged && !is_cut) {
        print_divergence(files, &difference);
    }
    bool is_first_intact = file_finish(&files[0]);
    bool is_second_intact = file_finish(&files[1]);
    if (!is_first_intact || !is_second_intact) {
        return CMD_WRONG;
    }
    uint64_t first = sim_trace_count(files[0].trace);
    if (!has_diverged && (difference.number < first || difference.number < sim_trace_count(files[1].trace))) {
        printf("the %" PRIu64 " selected events are identical\n", difference.number);
    } else if (!has_diverged) {
        printf("the traces are identical: ");
        print_sum(&files[0], first);
    }
    return has_diverged ? CMD_VIOLATED : CMD_HELD;
}

/* --- the command line --- */

/* Also accepts the files' own kinds, because another version may have written them. */
static bool knows_kind(const struct file *files, uint32_t file_count, const char *name)
{
    const struct sim_event_info *info;
    for (uint32_t i = 0; i < file_count; i++) {
        for (uint32_t kind = 0; (info = sim_trace_info(files[i].trace, kind)) != NULL; kind++) {
            if (sim_trace_kind_is(info, name)) {
                return true;
            }
        }
    }
    for (uint32_t kind = 0; kind < SIM_EVENT_COUNT; kind++) {
        if (sim_trace_kind_is(sim_event_info((enum sim_event_kind)kind), name)) {
            return true;
        }
    }
    return false;
}

static bool check_kinds(const struct filter *filter, const struct file *files, uint32_t file_count)
{
    for (uint32_t i = 0; i < filter->selection.kind_count; i++) {
        if (knows_kind(files, file_count, filter->kinds[i])) {
            continue;
        }
        const char *names[SIM_EVENT_COUNT];
        for (uint32_t kind = 0; kind < SIM_EVENT_COUNT; kind++) {
            names[kind] = sim_event_info((enum sim_event_kind)kind)->text;
        }
        const char *nearest = sim_nearest(filter->kinds[i], names, SIM_EVENT_COUNT);
        fprintf(stderr, "faultline trace: --kind: found \"%s\", expected %s%s\n", filter->kinds[i],
                nearest ? nearest : "a kind listed by faultline help trace", nearest ? "?" : "");
        return false;
    }
    return true;
}

static int read_files(struct filter *filter, const char *const *paths, uint32_t count)
{
    struct file files[2] = {0};
    bool is_good = true;
    for (uint32_t i = 0; i < count; i++) {
        is_good = file_open(&files[i], paths[i]) && is_good;
    }
    is_good = is_good && check_kinds(filter, files, count);
    for (uint32_t i = 0; i < count && is_good; i++) {
        sim_trace_select(files[i].trace, &filter->selection);
    }
    int status = CMD_WRONG;
    if (is_good) {
        status = count == 1 ? print_trace(&files[0]) : compare(files);
    }
    file_close(&files[0]);
    file_close(&files[1]);
    return status;
}

void cmd_trace_notes(FILE *out)
{
    fprintf(out,
            "Prints a trace written by faultline replay --trace FILE. Given two traces, prints the first\n"
            "selected event at which they diverge.\n"
            "Exit status: 0 printed or identical; 1 they diverge; 2 invalid file or command line;\n"
            "3 the output could not be written.\n"
            "Event kinds (join two words with a hyphen, as in power-off):");
    size_t width = 80;
    for (uint32_t kind = 0; kind < SIM_EVENT_COUNT; kind++) {
        const char *text = sim_event_info((enum sim_event_kind)kind)->text;
        const char *comma = kind + 1 < SIM_EVENT_COUNT ? "," : "";
        width += strlen(text) + 2;
        if (width > 80) {
            fprintf(out, "\n ");
            width = strlen(text) + 2;
        }
        fprintf(out, " %s%s", text, comma);
    }
    fprintf(out, "\n");
}

int cmd_trace(struct cmd_line *line)
{
    struct filter filter = {0};
    filter.selection.machines = filter.machines;
    filter.selection.kinds = filter.kinds;
    filter.selection.from_ns = campaign_command_duration(&line->command, OPTION_FROM, 0);
    filter.selection.until_ns = campaign_command_duration(&line->command, OPTION_UNTIL, 0);
    static const struct cmd_setter setters[] = {{OPTION_MEMBER, set_member}, {OPTION_KIND, set_kind}, {0}};
    (void)signal(SIGPIPE, SIG_IGN); /* A closed pipe shows as a write error. */
    int status = CMD_WRONG;
    if (!cmd_apply(&line->command, setters, &filter)) {
        status = CMD_WRONG;
    } else if (line->word_count < 1 || line->word_count > 2) {
        fprintf(stderr, "faultline trace: found %" PRIu32 " files, expected one to print or two to compare\n",
                line->word_count);
    } else if (filter.selection.until_ns > 0 && filter.selection.from_ns > filter.selection.until_ns) {
        fprintf(stderr, "faultline trace: --from must not be later than --until\n");
    } else {
        status = read_files(&filter, line->words, line->word_count);
    }
    /* Status 1 promises that the divergence was printed. */
    return fflush(stdout) != 0 || ferror(stdout) ? CMD_UNJUDGED : status;
}
