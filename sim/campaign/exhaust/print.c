/* The texts of a map, which the console and the reports share. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/exhaust/map.h"

#include "sim/campaign/findings.h"
#include "sim/campaign/print.h"
#include "sim/campaign/text_stream.h"

#include <inttypes.h>
#include <stdlib.h>

const char *exhaust_status_word(enum exhaust_status status)
{
    static const char *const words[EXHAUST_STATUS_COUNT] = {"unaffected",
                                                            "survived",
                                                            "left",
                                                            "ended with a copy unread",
                                                            "cut the script short",
                                                            "needed a wipe",
                                                            "known",
                                                            "not judged",
                                                            "failed"};
    return words[status];
}

static void print_step(FILE *out, const struct sim_step *step)
{
    if (!step) {
        fputs("the start", out);
    } else if (step->kind == SIM_STEP_END) {
        fprintf(out, "%s:%" PRIu32 " the end of the explored part", step->machine, step->number);
    } else {
        fprintf(out, "%s:%" PRIu32 " %s %s%s%s", step->machine, step->number, step->call, step->subject,
                step->caller[0] != '\0' ? " in " : "", step->caller);
    }
}

char *exhaust_step_text(const struct sim_step *step)
{
    struct campaign_text_stream text;
    print_step(campaign_text_open(&text), step);
    return campaign_text_close(&text);
}

static void print_counts(FILE *out, const struct exhaust_counts *counts, const char *noun)
{
    fprintf(out, "%" PRIu64 " of %" PRIu64 " %s survived", counts->by_status[EXHAUST_SURVIVED], counts->total,
            noun);
    for (enum exhaust_status status = EXHAUST_FAILED; status > EXHAUST_LEFT; status--) {
        if (counts->by_status[status] > 0) {
            fprintf(out, ", %" PRIu64 " %s", counts->by_status[status], exhaust_status_word(status));
        }
    }
    fprintf(out, " (%" PRIu64 " tried, %" PRIu64 " merged, %" PRIu64 " left)\n", counts->tried,
            counts->merged, counts->by_status[EXHAUST_LEFT]);
}

char *exhaust_summary_text(const struct exhaust_map *map)
{
    struct campaign_text_stream text;
    FILE *out = campaign_text_open(&text);
    if (map->levels[0].total > 0) {
        print_counts(out, &map->levels[0], "steps");
    }
    if (map->levels[1].total > 0) {
        print_counts(out, &map->levels[1], "steps of recoveries");
    }
    if (map->unexplored_count > 0) {
        fprintf(out, "%" PRIu32 " %s not explored: the run has no step, or does not hold without a fault\n",
                map->unexplored_count, map->unexplored_count == 1 ? "seed was" : "seeds were");
    }
    return campaign_text_close(&text);
}

char *exhaust_window_text(const struct exhaust_map *map, const struct exhaust_window *window)
{
    struct campaign_text_stream text;
    FILE *out = campaign_text_open(&text);
    bool kills = sim_step_fault_kills(window->kind);
    fprintf(out, "%s: %s", exhaust_status_word(window->result.status), sim_step_fault_name(window->kind));
    if (window->kind != SIM_STEP_BLACKOUT) {
        fprintf(out, " of %s", window->to->machine);
    }
    fprintf(out, " at %" PRIu32 " step%s of %s\n", window->step_count, window->step_count == 1 ? "" : "s",
            exhaust_run_name(map->tally->scenario, map->plan->listings[window->listing].source + 1).text);
    fputs(kills ? "  after  " : "  at     ", out);
    print_step(out, window->from);
    if (window->from != window->to) {
        fputs(kills ? "\n  before " : "\n  up to  ", out);
        print_step(out, window->to);
    }
    fputc('\n', out);
    if (window->result.finding > 0) {
        fprintf(out, "  %s\n", map->tally->findings[window->result.finding - 1].signature);
    }
    return campaign_text_close(&text);
}

static void print_lines(FILE *out, const char *indent, char *take_text)
{
    for (const char *line = take_text; *line != '\0'; line += strcspn(line, "\n") + 1) {
        fprintf(out, "%s%.*s\n", indent, (int)strcspn(line, "\n"), line);
    }
    free(take_text);
}

/* "all" asks only for the faults that apply. */
static void print_idle_faults(FILE *out, const char *indent, const char *asked,
                              const struct exhaust_plan *plan)
{
    struct exhaust_request request;
    if (!asked || !exhaust_request_parse(&request, asked) || request.is_all) {
        return;
    }
    for (uint32_t i = 0; i < plan->trial_count; i++) {
        request.faults &= plan->trials[i].level > 0 ? ~(UINT32_C(1) << plan->trials[i].kind) : UINT32_MAX;
    }
    for (enum sim_step_fault kind = 0; kind < SIM_STEP_FAULT_COUNT; kind++) {
        if (request.faults >> kind & 1) {
            fprintf(out, "%s%s was not tried: it applies to none of this scenario's steps\n", indent,
                    sim_step_fault_name(kind));
        }
    }
}

void exhaust_print_sample(FILE *out, const char *indent, const struct campaign_tally *tally)
{
    struct exhaust_map map;
    exhaust_map_init(&map, tally);
    const struct exhaust_counts *steps = &map.levels[0];
    if (steps->total == 0) {
        print_lines(out, indent, exhaust_summary_text(&map));
    } else {
        fprintf(out,
                "%seach run crashes a member at one of %" PRIu64
                " steps, such as a write; a step has several runs\n",
                indent, steps->total);
    }
    exhaust_map_release(&map);
}

void exhaust_print(FILE *out, const char *indent, const struct campaign_plan_options *options,
                   const struct campaign_tally *tally, size_t window_count_max)
{
    struct exhaust_map map;
    exhaust_map_init(&map, tally);
    print_lines(out, indent, exhaust_summary_text(&map));
    print_idle_faults(out, indent, options->exhaust, map.plan);
    for (size_t i = 0; i < map.window_count && i < window_count_max; i++) {
        print_lines(out, indent, exhaust_window_text(&map, &map.windows[i]));
        fprintf(out, "%s  ", indent);
        campaign_print_replay(out, options, tally->scenario, map.windows[i].run);
        fputc('\n', out);
    }
    if (map.window_count > window_count_max) {
        fprintf(out, "%sand %zu more windows, which -v and the JSON report list\n", indent,
                map.window_count - window_count_max);
    }
    exhaust_map_release(&map);
}
