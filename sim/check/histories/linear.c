/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/linear.h"

#include "sim/check/histories/outcomes.h"
#include "sim/check/histories/search.h"
#include "sim/check/histories/zones.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#define EFFORT_FIRST (UINT64_C(1) << 20) /* Steps for each key before any gets more. */
enum {
    EFFORT_GROWS = 8,
    NO_ACT = INT32_MAX /* At a place in the order where nothing counts. */
};

/* A recording's calls and events by key, each in order: those of a key lie together,
 * which is what the search's time hangs on. */
struct sorted {
    struct check_act *acts;
    uint32_t *first; /* Those of a key are first[key] .. first[key + 1], */
    struct check_act_event *events;
    uint32_t *begins; /* and its events begins[key] .. begins[key + 1]. */
};

/* An open call that must have taken effect when another returned. */
struct deadline {
    uint32_t place;
    uint32_t act;
};

/* counts[key + 1] things of each key; to the places at which each key's begin. */
static void sum_up(uint32_t *counts, uint32_t key_count)
{
    for (uint32_t key = 0; key < key_count; key++) {
        counts[key + 1] += counts[key];
    }
}

static uint32_t *zeroes(size_t count)
{
    uint32_t *all = check_resize(NULL, count, sizeof *all);
    memset(all, 0, count * sizeof *all);
    return all;
}

static void sort_acts(struct sorted *sorted, const struct check_recording *recording)
{
    sorted->first = zeroes(recording->key_count + 2);
    for (uint32_t i = 0; i < recording->count; i++) {
        sorted->first[recording->operations[i].key + 1]++;
    }
    sum_up(sorted->first, recording->key_count);
    uint32_t *next = check_resize(NULL, recording->key_count + 1, sizeof *next);
    memcpy(next, sorted->first, (recording->key_count + 1) * sizeof *next);
    for (uint32_t i = 0; i < recording->count; i++) {
        const struct check_operation *operation = &recording->operations[i];
        sorted->acts[next[operation->key]++] = (struct check_act){.action = (uint8_t)operation->action,
                                                                  .is_refused = operation->is_refused,
                                                                  .from = operation->from,
                                                                  .value = operation->value,
                                                                  .invoked = operation->invoked,
                                                                  .returned = operation->returned,
                                                                  .slot = operation->key};
    }
    free(next);
}

static int compare_deadlines(const void *a, const void *b)
{
    const struct deadline *left = a;
    const struct deadline *right = b;
    if (left->place != right->place) {
        return left->place < right->place ? -1 : 1;
    }
    return left->act < right->act ? -1 : left->act > right->act;
}

/* What the others' answers tell of open calls; those that were given an end by that. */
static struct deadline *settle_outcomes(const struct sorted *sorted, const struct check_recording *recording,
                                        uint32_t *count)
{
    struct check_outcomes outcomes = {0};
    struct deadline *deadlines = NULL;
    uint32_t capacity = 0;
    *count = 0;
    for (uint32_t key = 0; key < recording->key_count; key++) {
        uint32_t from = sorted->first[key];
        uint32_t to = sorted->first[key + 1];
        check_outcomes_settle(&outcomes, recording->values.count, sorted->acts + from, to - from,
                              recording->initial);
        for (uint32_t act = from; act < to; act++) {
            if (!sorted->acts[act].is_settled) {
                continue;
            }
            deadlines = check_reserve(deadlines, &capacity, *count + 1, sizeof *deadlines);
            deadlines[(*count)++] = (struct deadline){sorted->acts[act].returned, act};
        }
    }
    check_outcomes_release(&outcomes);
    if (*count > 0) {
        qsort(deadlines, *count, sizeof *deadlines, compare_deadlines);
    }
    return deadlines;
}

/* All events in their order; what is left out has none: act is NO_ACT. */
static struct check_act_event *all_events(const struct sorted *sorted,
                                          const struct check_recording *recording)
{
    struct check_act_event *events = check_resize(NULL, recording->event_count + 1, sizeof *events);
    memset(events, 0xff, recording->event_count * sizeof *events);
    for (uint32_t i = 0; i < recording->count; i++) {
        const struct check_act *act = &sorted->acts[i];
        if (act->is_left_out) {
            continue;
        }
        events[act->invoked] = (struct check_act_event){.act = i & NO_ACT};
        if (act->returned != CHECK_NEVER && !act->is_settled) {
            events[act->returned] = (struct check_act_event){.act = i & NO_ACT, .is_return = true};
        }
    }
    return events;
}

static void sort_events(struct sorted *sorted, const struct check_recording *recording,
                        const struct deadline *deadlines, uint32_t deadline_count)
{
    struct check_act_event *all = all_events(sorted, recording);
    sorted->begins = zeroes(recording->key_count + 2);
    for (uint32_t i = 0; i < recording->count; i++) {
        const struct check_act *act = &sorted->acts[i];
        sorted->begins[act->slot + 1] += act->is_left_out ? 0 : act->returned == CHECK_NEVER ? 1 : 2;
    }
    sum_up(sorted->begins, recording->key_count);
    uint32_t *next = check_resize(NULL, recording->key_count + 1, sizeof *next);
    memcpy(next, sorted->begins, (recording->key_count + 1) * sizeof *next);
    const struct deadline *deadline = deadlines;
    for (uint32_t at = 0; at < recording->event_count; at++) {
        if (all[at].act != NO_ACT) {
            sorted->events[next[sorted->acts[all[at].act].slot]++] = all[at];
        }
        for (; deadline_count > 0 && deadline->place == at; deadline++, deadline_count--) {
            sorted->events[next[sorted->acts[deadline->act].slot]++] =
                (struct check_act_event){.act = deadline->act & NO_ACT, .is_return = true};
        }
    }
    free(next);
    free(all);
}

static struct sorted sort_by_key(const struct check_recording *recording)
{
    struct sorted sorted = {
        .acts = check_resize(NULL, recording->count + 1, sizeof *sorted.acts),
    };
    sort_acts(&sorted, recording);
    uint32_t deadline_count = 0;
    struct deadline *deadlines = settle_outcomes(&sorted, recording, &deadline_count);
    sorted.events =
        check_resize(NULL, (size_t)recording->event_count + deadline_count + 1, sizeof *sorted.events);
    sort_events(&sorted, recording, deadlines, deadline_count);
    free(deadlines);
    return sorted;
}

static void sorted_release(struct sorted *sorted)
{
    free(sorted->acts);
    free(sorted->first);
    free(sorted->events);
    free(sorted->begins);
}

/* The operation that was answered at `place`: an open one ends where another told of it. */
static uint32_t answer_at(const struct check_recording *recording, uint32_t place, uint32_t operation)
{
    for (uint32_t i = 0; i < recording->count && recording->operations[operation].returned != place; i++) {
        operation = recording->operations[i].returned == place ? i : operation;
    }
    return operation;
}

static uint32_t place_of(const struct sorted *sorted, const struct check_act_event *event)
{
    const struct check_act *act = &sorted->acts[event->act];
    return event->is_return ? act->returned : act->invoked;
}

/* An act's place in the recording. */
static uint32_t origin_of(const struct sorted *sorted, const struct check_recording *recording, uint32_t key,
                          uint32_t act)
{
    uint32_t before = act - sorted->first[key];
    uint32_t at = 0;
    while (recording->operations[at].key != key || before-- > 0) {
        at++;
    }
    return at;
}

/* One key; `result` is filled when it is not linearizable. */
static enum check_linear_verdict judge_key(struct check_search *search, const struct sorted *sorted,
                                           const struct check_recording *recording, uint32_t key,
                                           uint64_t effort, bool uses_zones, struct check_linear_result *result)
{
    const struct check_act_event *events = sorted->events + sorted->begins[key];
    uint32_t event_count = sorted->begins[key + 1] - sorted->begins[key];
    uint32_t stop = 0;
    enum check_linear_verdict verdict = CHECK_NOT_JUDGED;
    if (uses_zones) {
        verdict = check_zones_decide(recording, sorted->acts, events, event_count, &stop);
    }
    if (verdict == CHECK_LINEARIZABLE) {
        return verdict;
    }

    check_search_load(search, sorted->acts, events, event_count);
    if (verdict == CHECK_NOT_JUDGED) {
        verdict = check_search_run(search, recording->initial, effort, &stop);
    }
    if (verdict != CHECK_LINEARIZABLE) {
        result->key = key;
        uint32_t origin = origin_of(sorted, recording, key, events[stop].act);
        result->culprit = answer_at(recording, place_of(sorted, &events[stop]), origin);
        result->window = place_of(sorted, &events[stop]);
    }
    if (verdict == CHECK_NOT_LINEARIZABLE) {
        result->window = place_of(sorted, &events[check_search_narrow(search, stop)]);
    }
    return verdict;
}

/* What the first look at a key left open may need no search. */
static bool is_contradicted(const struct sorted *sorted, const struct check_recording *recording,
                            uint32_t key, struct check_linear_result *result)
{
    const struct check_act_event *events = sorted->events + sorted->begins[key];
    uint32_t event_count = sorted->begins[key + 1] - sorted->begins[key];
    uint32_t first = sorted->first[key];
    uint32_t found =
        check_outcomes_contradicted(recording->values.count, sorted->acts, first,
                                    sorted->first[key + 1] - first, events, event_count, recording->initial);
    if (found < event_count) {
        uint32_t place = place_of(sorted, &events[found]);
        *result = (struct check_linear_result){CHECK_NOT_LINEARIZABLE, key,
                                               origin_of(sorted, recording, key, events[found].act), place};
    }
    return found < event_count;
}

/* Keys that are hard wait until all others are judged: one of them may tell. */
struct check_linear_result check_linear_by(struct check_recording *recording, uint64_t effort,
                                           enum check_linear_method method)
{
    struct check_linear_result result = {.verdict = CHECK_LINEARIZABLE};
    struct sorted sorted = sort_by_key(recording);
    struct check_search search;
    uint32_t *left = check_resize(NULL, recording->key_count + 1, sizeof *left);
    uint32_t left_count = recording->key_count;
    for (uint32_t key = 0; key < left_count; key++) {
        left[key] = key;
    }
    check_search_init(&search, &recording->values, recording->is_absent_empty);
    uint64_t each = EFFORT_FIRST;
    for (bool is_first = true, is_last = false;; is_first = false) {
        uint32_t kept = 0;
        bool uses_zones = is_first && method == CHECK_BY_ZONES_FIRST;
        for (uint32_t i = 0; i < left_count && result.verdict != CHECK_NOT_LINEARIZABLE; i++) {
            uint64_t share = check_search_effort_left(&search, effort);
            share = each < share ? each : share;
            enum check_linear_verdict verdict =
                judge_key(&search, &sorted, recording, left[i], share, uses_zones, &result);
            if (verdict == CHECK_NOT_JUDGED && is_first &&
                is_contradicted(&sorted, recording, left[i], &result)) {
                break;
            }
            if (verdict == CHECK_NOT_JUDGED) {
                left[kept++] = left[i];
            } else if (verdict == CHECK_NOT_LINEARIZABLE) {
                result.verdict = verdict;
            }
        }
        left_count = kept;
        if (result.verdict == CHECK_NOT_LINEARIZABLE || left_count == 0) {
            break;
        }
        uint64_t fair_share = check_search_effort_left(&search, effort) / left_count;
        if (is_last || fair_share <= each) { /* A round with less would get no further. */
            result.verdict = CHECK_NOT_JUDGED;
            break;
        }
        is_last = fair_share < 3 * each * EFFORT_GROWS; /* Too little would remain for a larger round. */
        each = is_last ? fair_share : each * EFFORT_GROWS;
    }
    if (result.verdict == CHECK_LINEARIZABLE) {
        result = (struct check_linear_result){.verdict = CHECK_LINEARIZABLE};
    }
    check_search_release(&search);
    free(left);
    sorted_release(&sorted);
    return result;
}

struct check_linear_result check_linear_within(struct check_recording *recording, uint64_t effort)
{
    return check_linear_by(recording, effort, CHECK_BY_ZONES_FIRST);
}

struct check_linear_result check_linear(struct check_recording *recording)
{
    return check_linear_within(recording, CHECK_EFFORT);
}
