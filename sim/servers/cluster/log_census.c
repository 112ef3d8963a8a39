/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/cluster/log_census.h"

#include "sim/base/affixes.h"
#include "sim/servers/cluster/log_event.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

enum {
    LISTED_WARNINGS = 5,
    UNKNOWN_AT_END_MAX = 2, /* A pasted log may end with a cut line and a prompt. */
    TEXT_MAX = 1500
};

void cluster_last_lines_push(struct cluster_last_lines *last, const struct cluster_quote *quote)
{
    struct cluster_quote *newest = &last->items[CLUSTER_LAST_LINES - 1];
    if (strcmp(newest->text, quote->text) != 0) {
        memmove(last->items, last->items + 1, (CLUSTER_LAST_LINES - 1) * sizeof *last->items);
    }
    *newest = *quote;
}

void cluster_last_lines_print(struct sim_text *text, const struct cluster_last_lines *last)
{
    for (const struct cluster_quote *quote = last->items; quote < last->items + CLUSTER_LAST_LINES; quote++) {
        if (quote->file) {
            sim_text_add(text, " %s:%u: \"%s\"", quote->file, quote->line, quote->text);
        }
    }
}

/* In a full table, a new wording replaces the rarest. A count can then be too low, but never too high. */
static void count_warning(struct cluster_census *census, uint64_t shape, const struct cluster_quote *quote)
{
    struct cluster_warning *rarest = census->warnings;
    for (struct cluster_warning *warning = census->warnings;
         warning < census->warnings + CLUSTER_WARNINGS_MAX; warning++) {
        if (warning->count > 0 && warning->shape == shape) {
            warning->count++;
            return;
        }
        if (warning->count < rarest->count) {
            rarest = warning;
        }
    }
    *rarest = (struct cluster_warning){shape, 1, *quote};
}

static void count_line(struct cluster_file_census *file, const struct cluster_log_entry *entry)
{
    if (entry->is_foreign) {
        file->counts.foreign++;
        file->has_client |= entry->is_json;
    } else if (entry->is_etcds || entry->is_fatal || file->is_in_trace) {
        file->counts.understood++;
        file->server_count += entry->is_etcds && entry->has_time;
        file->raft_count += entry->is_rafts;
        file->unknown_at_end = 0;
        file->has_lost_line = false;
    } else {
        file->counts.unknown++;
        file->unknown_at_end++;
        file->has_lost_line |= strstr(entry->message, " etcd[") != NULL;
    }
}

const struct cluster_quote *cluster_census_add_line(struct cluster_census *census,
                                                    const struct cluster_log_entry *entry, uint32_t line,
                                                    bool is_known)
{
    struct cluster_file_census *file = &census->file;
    const char *message = entry->message + strspn(entry->message, " \t");
    bool is_remark = entry->is_bare && (message[0] == '#' || sim_starts_with(message, "-- "));
    if (message[0] == '\0' || is_remark) {
        return NULL;
    }

    file->is_in_trace &= entry->is_bare && !entry->is_foreign && !is_known;
    count_line(file, entry);
    if (file->is_in_trace) {
        return NULL;
    }
    file->is_in_trace = entry->is_fatal && !entry->is_foreign;
    file->has_exit |= entry->is_fatal;

    struct cluster_quote quote = {.file = file->name, .line = line};
    cluster_log_quote(entry, quote.text, sizeof quote.text);
    cluster_last_lines_push(&file->last, &quote);
    if (entry->is_warning || entry->is_error) {
        count_warning(census, cluster_log_shape(entry), &quote);
    }
    return &file->last.items[CLUSTER_LAST_LINES - 1];
}

/* Returns NULL, or why the file cannot be judged. */
static const char *find_gap(const struct cluster_file_census *file)
{
    const struct cluster_line_counts *counts = &file->counts;
    if (file->server_count == 0) {
        return "none is from a running etcd server";
    }

    /* In a journal of etcd 3.4, only Raft's lines can be recognised without their prefix. */
    if (file->raft_count == file->server_count && counts->unknown + counts->foreign > 0) {
        return "only Raft's; save a journal with journalctl -o short-iso";
    }
    if (counts->unknown > counts->understood + counts->foreign) {
        return "that is too few";
    }
    if (file->unknown_at_end > UNKNOWN_AT_END_MAX || file->has_lost_line) {
        return "not the last ones";
    }
    return NULL;
}

static uint64_t sum_of(const struct cluster_line_counts *counts)
{
    return counts->understood + counts->foreign + counts->unknown;
}

bool cluster_census_end_file(struct cluster_census *census, json_t *evidence)
{
    const struct cluster_file_census *file = &census->file;
    assert(file->server_count <= file->counts.understood);
    census->counts.understood += file->counts.understood;
    census->counts.foreign += file->counts.foreign;
    census->counts.unknown += file->counts.unknown;

    const char *gap = find_gap(file);
    if (gap) {
        char buffer[TEXT_MAX];
        struct sim_text last = sim_text_in(buffer, sizeof buffer);
        cluster_last_lines_print(&last, &file->last);
        cluster_evidence_add_line(evidence, "doubts",
                                  "%s: %" PRIu64 " of %" PRIu64
                                  " lines were understood, and %s. Last lines:%s",
                                  file->name, file->counts.understood, sum_of(&file->counts), gap, buffer);
    }
    return !gap;
}

void cluster_census_finish(struct cluster_census *census, json_t *evidence)
{
    const struct cluster_line_counts *counts = &census->counts;
    (void)json_object_set_new(evidence, "lines",
                              json_pack("{s:I, s:I, s:I}", "all", (json_int_t)sum_of(counts), "understood",
                                        (json_int_t)counts->understood, "foreign",
                                        (json_int_t)counts->foreign));

    for (uint32_t listed = 0; listed < LISTED_WARNINGS; listed++) {
        struct cluster_warning *commonest = census->warnings;
        for (uint32_t i = 1; i < CLUSTER_WARNINGS_MAX; i++) {
            if (census->warnings[i].count > commonest->count) {
                commonest = &census->warnings[i];
            }
        }
        if (commonest->count == 0) {
            return;
        }

        const struct cluster_quote *first = &commonest->first;
        cluster_evidence_append(evidence, "warnings",
                                json_pack("{s:I, s:o, s:I, s:s}", "count", (json_int_t)commonest->count,
                                          "file", json_string_nocheck(first->file), "line",
                                          (json_int_t)first->line, "text", first->text));
        commonest->count = 0;
    }
}
