/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/exhaust/map.h"

#include "sim/campaign/exhaust/task.h"
#include "sim/campaign/memory.h"
#include "sim/check/evidence.h"

#include <stdlib.h>

bool exhaust_is_all_cut_short(const struct campaign_tally *tally)
{
    uint32_t count = 0;
    for (uint32_t i = 0; tally->trials && i < tally->scenario->exhaust->trial_count; i++) {
        count += tally->trials[i].status == EXHAUST_CUT_SHORT;
    }
    if (count == 0) { /* The usual case needs no map. */
        return false;
    }
    struct exhaust_map map;
    exhaust_map_init(&map, tally);
    bool is_all = map.levels[0].by_status[EXHAUST_CUT_SHORT] == map.levels[0].total;
    exhaust_map_release(&map);
    return is_all;
}

void exhaust_note_result(struct campaign_tally *tally, uint64_t run, struct exhaust_result result)
{
    if (!exhaust_trial_of(tally->scenario, run)) {
        return;
    }
    if (!tally->trials) {
        tally->trials = sim_allocate(tally->scenario->exhaust->trial_count * sizeof result);
    }
    tally->trials[run - 1] = result;
}

enum exhaust_status exhaust_status_if_held(const struct script_outcome *outcome)
{
    if (check_evidence_is_in(outcome->limits, outcome->limit_count, CHECK_EVIDENCE_TRIAL_NEEDED_WIPE, NULL)) {
        return EXHAUST_NEEDS_WIPE;
    }
    if (check_evidence_is_in(outcome->limits, outcome->limit_count, CHECK_EVIDENCE_TRIAL_ENDED_EARLY, NULL)) {
        return EXHAUST_CUT_SHORT;
    }
    if (check_evidence_is_in(outcome->limits, outcome->limit_count, CHECK_EVIDENCE_UNREAD_COPY, NULL)) {
        return EXHAUST_UNREAD;
    }
    return EXHAUST_SURVIVED;
}

static struct exhaust_result result_of(const struct exhaust_map *map, uint32_t slot)
{
    const struct exhaust_result *results = map->tally->trials;
    if (!results || results[slot].status == EXHAUST_UNAFFECTED) {
        return (struct exhaust_result){.status = EXHAUST_LEFT};
    }
    return results[slot];
}

/* --- steps --- */

static void mark_steps(struct exhaust_map *map, const struct exhaust_trial *trial, enum exhaust_status status)
{
    const struct sim_step *steps = map->plan->listings[trial->listing].steps;
    struct exhaust_cell *cells = map->cells[trial->listing];
    cells[trial->step].was_tried |= status != EXHAUST_LEFT;
    for (uint32_t slot = trial->first; slot <= trial->last; slot++) {
        if (status > cells[slot].status &&
            exhaust_is_same_track(trial->kind, &steps[trial->step], &steps[slot])) {
            cells[slot].status = status;
        }
    }
}

static void count_steps(struct exhaust_map *map, uint32_t slot)
{
    const struct exhaust_listing *listing = &map->plan->listings[slot];
    bool is_recovery = map->plan->trials[listing->source].level > 0;
    struct exhaust_counts *counts = &map->levels[is_recovery];
    map->unexplored_count += !is_recovery && !listing->has_trials;
    for (uint32_t i = 0; i < listing->step_count; i++) {
        const struct exhaust_cell *cell = &map->cells[slot][i];
        if (cell->status == EXHAUST_UNAFFECTED) {
            continue;
        }
        counts->total++;
        counts->by_status[cell->status]++;
        if (cell->status != EXHAUST_LEFT) {
            counts->tried += cell->was_tried;
            counts->merged += !cell->was_tried;
        }
    }
}

/* --- windows; until they are joined, `from` is the first step that a trial stands for --- */

static const struct sim_step *previous_step(const struct exhaust_map *map,
                                            const struct exhaust_window *window)
{
    const struct sim_step *first = map->plan->listings[window->listing].steps;
    for (const struct sim_step *step = window->from; step > first; step--) {
        if (exhaust_is_same_track(window->kind, window->from, step - 1)) {
            return step - 1;
        }
    }
    return NULL;
}

static int compare_numbers(uint64_t a, uint64_t b)
{
    return (a > b) - (a < b);
}

/* 0 for windows that may be joined. The worst come first. */
static int compare_tracks(const struct exhaust_window *a, const struct exhaust_window *b)
{
    const int orders[] = {compare_numbers(b->result.status, a->result.status),
                          compare_numbers(a->listing, b->listing),
                          compare_numbers(a->kind, b->kind),
                          compare_numbers(b->to->is_member, a->to->is_member),
                          a->kind == SIM_STEP_BLACKOUT ? 0 : strcmp(a->to->machine, b->to->machine),
                          compare_numbers(a->result.finding, b->result.finding)};
    for (size_t i = 0; i < sizeof orders / sizeof orders[0]; i++) {
        if (orders[i] != 0) {
            return orders[i];
        }
    }
    return 0;
}

static int compare_windows(const void *left, const void *right)
{
    const struct exhaust_window *a = left;
    const struct exhaust_window *b = right;
    if (compare_tracks(a, b) != 0) {
        return compare_tracks(a, b);
    }
    if (a->from != b->from) {
        return a->from < b->from ? -1 : 1;
    }
    return compare_numbers(a->run, b->run);
}

static void join_windows(struct exhaust_map *map)
{
    size_t count = 0;
    for (size_t i = 0; i < map->window_count; i++) {
        const struct exhaust_window window = map->windows[i];
        const struct sim_step *previous = previous_step(map, &window);
        struct exhaust_window *last = count > 0 ? &map->windows[count - 1] : NULL;
        if (!last || compare_tracks(last, &window) != 0 || (previous && previous > last->to)) {
            map->windows[count++] = window;
        } else if (window.to > last->to) {
            last->to = window.to;
        }
    }
    map->window_count = count;
}

static void finish_window(const struct exhaust_map *map, struct exhaust_window *window)
{
    for (const struct sim_step *step = window->from; step <= window->to; step++) {
        window->step_count += exhaust_is_same_track(window->kind, window->to, step);
    }
    if (sim_step_fault_kills(window->kind)) {
        window->from = previous_step(map, window);
    }
}

static void add_trial(struct exhaust_map *map, uint32_t slot)
{
    const struct exhaust_trial *trial = &map->plan->trials[slot];
    const struct exhaust_listing *listing = &map->plan->listings[trial->listing];
    struct exhaust_result result = result_of(map, slot);
    struct exhaust_result source = result_of(map, listing->source);
    mark_steps(map, trial, result.status);
    /* A second fault that changes nothing about the failure of the first is no window of its own. */
    bool is_inherited =
        trial->level > 1 && source.status == result.status && source.finding == result.finding;
    if (result.status > EXHAUST_LEFT && !is_inherited) {
        map->windows = campaign_grow(map->windows, map->window_count, sizeof *map->windows);
        map->windows[map->window_count++] = (struct exhaust_window){.listing = trial->listing,
                                                                    .kind = trial->kind,
                                                                    .result = result,
                                                                    .from = &listing->steps[trial->first],
                                                                    .to = &listing->steps[trial->last],
                                                                    .run = slot + 1};
    }
}

void exhaust_map_init(struct exhaust_map *map, const struct campaign_tally *tally)
{
    const struct exhaust_plan *plan = tally->scenario->exhaust;
    *map = (struct exhaust_map){.tally = tally, .plan = plan};
    map->cells = sim_allocate(plan->listing_count * sizeof(struct exhaust_cell *));
    for (uint32_t i = 0; i < plan->listing_count; i++) {
        map->cells[i] = sim_allocate(plan->listings[i].step_count * sizeof(struct exhaust_cell));
    }
    for (uint32_t slot = 0; slot < plan->trial_count; slot++) {
        if (plan->trials[slot].level > 0) {
            add_trial(map, slot);
        }
    }
    for (uint32_t i = 0; i < plan->listing_count; i++) {
        count_steps(map, i);
    }
    if (map->window_count > 0) {
        qsort(map->windows, map->window_count, sizeof *map->windows, compare_windows);
    }
    join_windows(map);
    for (size_t i = 0; i < map->window_count; i++) {
        finish_window(map, &map->windows[i]);
    }
}

void exhaust_map_release(struct exhaust_map *map)
{
    for (uint32_t i = 0; i < map->plan->listing_count; i++) {
        free(map->cells[i]);
    }
    free(map->cells);
    free(map->windows);
}
