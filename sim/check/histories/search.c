/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/search.h"

#include "core/base/hash.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum {
    EVENT_STEPS = 1 << 12,   /* Steps per event that do not count as effort. */
    DEEP_EVENT_STEPS = 64,   /* The same in the depth-first search. */
    WINDOW_EVENTS = 1 << 7,  /* The size of a window checked in isolation. */
    WINDOW_CONFIGS = 1 << 11 /* The limit on configurations in such a window. */
};
#define WINDOW_STEPS (UINT64_C(1) << 21)
#define MEMORY_WORDS (UINT64_C(1) << 27) /* The limit for the memo and for the stack. */

/* A row's header holds the register's value, the next event (depth first only), and whether that value is
 * still unobserved. */
#define UNSEEN (UINT64_C(1) << 63)
enum { AT_SHIFT = 32 };

static uint32_t state_of(const uint64_t *row)
{
    return (uint32_t)row[0];
}

static uint32_t at_of(const uint64_t *row)
{
    return (uint32_t)(row[0] >> AT_SHIFT) & INT32_MAX;
}

static bool has(const uint64_t *mask, uint32_t slot)
{
    return mask[slot / 64] >> slot % 64 & 1;
}

static void put(uint64_t *mask, uint32_t slot)
{
    mask[slot / 64] |= UINT64_C(1) << slot % 64;
}

static void drop(uint64_t *mask, uint32_t slot)
{
    mask[slot / 64] &= ~(UINT64_C(1) << slot % 64);
}

/* After the header come the mask of applied operations, the mask of covered ones, and the use counts of
 * open ones. */
static uint64_t *used_of(uint64_t *row)
{
    return row + 1;
}

static uint64_t *covered_of(const struct check_search *search, uint64_t *row)
{
    return row + 1 + search->mask_size;
}

static uint32_t uses_of(const struct check_search *search, const uint64_t *row, uint32_t kind)
{
    return (uint32_t)(row[search->now.shape.fixed + kind / 2] >> kind % 2 * 32);
}

/* --- memory --- */

void check_search_init(struct check_search *search, struct check_values *values, bool is_absent_empty)
{
    *search = (struct check_search){.values = values, .is_absent_empty = is_absent_empty};
}

void check_search_release(struct check_search *search)
{
    free(search->pending);
    free(search->readers);
    free(search->writers);
    free(search->swappers);
    free(search->opens);
    check_table_release(&search->open_table);
    check_configs_release(&search->now);
    check_configs_release(&search->next);
    check_configs_release(&search->seen);
    free(search->row);
    free(search->from);
    free(search->stack);
    *search = (struct check_search){0};
}

static void grow_masks(struct check_search *search)
{
    uint32_t old = search->mask_room;
    search->mask_room = old ? old * 2 : 1;
    search->pending = check_resize(search->pending, (size_t)search->mask_room * 64, sizeof *search->pending);
    uint64_t **masks[] = {&search->readers, &search->writers, &search->swappers};
    for (uint32_t i = 0; i < 3; i++) {
        *masks[i] = check_resize(*masks[i], search->mask_room, sizeof **masks[i]);
        memset(*masks[i] + old, 0, (search->mask_room - old) * sizeof **masks[i]);
    }
}

/* --- moving through the events --- */

static bool is_reader(const struct check_act *act)
{
    return act->action == CHECK_READ || (act->action == CHECK_CAS && act->is_refused);
}

static uint64_t *mask_of(struct check_search *search, const struct check_act *act)
{
    return is_reader(act) ? search->readers : act->action == CHECK_CAS ? search->swappers : search->writers;
}

static void enter(struct check_search *search, uint32_t number)
{
    const struct check_act *act = &search->acts[number];
    search->pending[act->slot] = number;
    put(mask_of(search, act), act->slot);
    search->under_way++;
}

static void leave(struct check_search *search, uint32_t number)
{
    const struct check_act *act = &search->acts[number];
    drop(mask_of(search, act), act->slot);
    search->under_way--;
}

static void go_forward(struct check_search *search)
{
    const struct check_act_event *event = &search->events[search->at++];
    if (event->is_return) {
        leave(search, event->act);
    } else if (search->acts[event->act].returned != CHECK_NEVER) {
        enter(search, event->act);
    } else {
        search->opens[search->acts[event->act].slot].available++;
        search->open++;
    }
}

static void go_back(struct check_search *search)
{
    const struct check_act_event *event = &search->events[--search->at];
    if (event->is_return) {
        enter(search, event->act);
    } else if (search->acts[event->act].returned != CHECK_NEVER) {
        leave(search, event->act);
    } else {
        search->opens[search->acts[event->act].slot].available--;
        search->open--;
    }
}

static void go_to(struct check_search *search, uint32_t at)
{
    while (search->at < at) {
        go_forward(search);
    }
    while (search->at > at) {
        go_back(search);
    }
}

/* Identical open operations share a kind. */
static uint32_t kind_of(struct check_search *search, uint32_t number)
{
    const struct check_act *act = &search->acts[number];
    uint64_t key = base_hash_u64(base_hash_u64(act->action + 1, (uint64_t)act->from << 32), act->value);
    uint32_t kind = check_table_find(&search->open_table, key);
    if (kind != CHECK_TABLE_NONE) {
        return kind;
    }
    search->opens =
        check_reserve(search->opens, &search->open_room, search->open_count + 1, sizeof search->opens[0]);
    check_table_add(&search->open_table, key, search->open_count);
    search->opens[search->open_count] = (struct check_open){.act = number};
    return search->open_count++;
}

static uint32_t free_slot(struct check_search *search)
{
    for (uint32_t word = 0;; word++) {
        if (word == search->mask_room) {
            grow_masks(search);
        }
        uint64_t busy = search->readers[word] | search->writers[word] | search->swappers[word];
        if (~busy != 0) {
            return word * 64 + (uint32_t)__builtin_ctzll(~busy);
        }
    }
}

void check_search_load(struct check_search *search, struct check_act *acts,
                       const struct check_act_event *events, uint32_t count)
{
    assert(search->under_way == 0 && count <= INT32_MAX);
    search->acts = acts;
    search->events = events;
    search->event_count = count;
    search->at = 0;
    search->open = 0;
    search->open_count = 0;
    check_table_reset(&search->open_table);
    search->mask_size = 1;
    if (search->mask_room == 0) {
        grow_masks(search);
    }
    for (uint32_t at = 0; at < count; at++) {
        struct check_act *act = &acts[events[at].act];
        if (events[at].is_return) {
            leave(search, events[at].act);
        } else if (act->returned == CHECK_NEVER) {
            act->slot = kind_of(search, events[at].act);
        } else {
            act->slot = free_slot(search);
            enter(search, events[at].act);
            search->mask_size = act->slot / 64 >= search->mask_size ? act->slot / 64 + 1 : search->mask_size;
        }
    }
    assert(search->under_way == 0);
    struct check_shape shape = {.fixed = 1 + 2 * search->mask_size};
    shape.width = shape.fixed + (search->open_count + 1) / 2;
    if (!search->row || shape.width != search->now.shape.width) {
        search->row = check_resize(search->row, shape.width, sizeof search->row[0]);
        search->from = check_resize(search->from, shape.width, sizeof search->from[0]);
    }
    check_configs_reset(&search->now, shape);
    check_configs_reset(&search->next, shape);
    check_configs_reset(&search->seen, shape);
}

/* --- taking effect --- */

static bool reads_as(const struct check_search *search, uint32_t state, uint32_t value)
{
    return state == value ||
           (search->is_absent_empty && state == CHECK_VALUE_NONE && value == CHECK_VALUE_EMPTY);
}

/* Applies an operation to `state`. Returns false if its reply contradicts that state. */
static bool take_effect(struct check_search *search, const struct check_act *act, uint32_t *state)
{
    bool is_any = *state == CHECK_VALUE_ANY;
    switch ((enum check_action)act->action) {
    case CHECK_READ:
        if (is_any && !(search->is_absent_empty && act->value == CHECK_VALUE_EMPTY)) {
            *state = act->value;
        }
        return is_any || reads_as(search, *state, act->value);
    case CHECK_WRITE:
        *state = act->value;
        return true;
    case CHECK_CAS:
        if (act->is_refused) {
            return is_any || *state != act->from;
        }
        if (!is_any && !reads_as(search, *state, act->from)) {
            return false;
        }
        *state = act->value;
        return true;
    case CHECK_APPEND:
        *state = check_values_append(search->values, *state, act->value);
        return true;
    }
    return false;
}

/* Applies matching read-only operations at once, which excludes no linearization. */
static bool settle_readers(struct check_search *search, uint64_t *row)
{
    bool is_any = state_of(row) == CHECK_VALUE_ANY;
    bool is_seen = false;
    for (uint32_t word = 0; word < search->mask_size && !is_any; word++) {
        uint64_t left = search->readers[word] & ~used_of(row)[word] & ~covered_of(search, row)[word];
        for (; left != 0; left &= left - 1) {
            uint32_t slot = word * 64 + (uint32_t)__builtin_ctzll(left);
            uint32_t state = state_of(row);
            if (take_effect(search, &search->acts[search->pending[slot]], &state)) {
                put(used_of(row), slot);
                is_seen = true;
            }
        }
    }
    return is_seen;
}

/* Builds in `search->row` the successor of `from`. Returns false if it is impossible or redundant. A write
 * covers all pending writes, since they may have happened just before it, so an unobserved value is never
 * worth overwriting. The returning operation is not covered: it can equally come last. */
static bool apply(struct check_search *search, const uint64_t *from, const struct check_act *act)
{
    search->steps += 1 + search->now.shape.width / 8;
    uint32_t state = state_of(from);
    bool is_write = act->action == CHECK_WRITE;
    if ((is_write && (from[0] & UNSEEN)) || !take_effect(search, act, &state)) {
        return false;
    }
    uint64_t *row = search->row;
    memcpy(row, from, search->now.shape.width * sizeof *row);
    row[0] = (row[0] & ~(UNSEEN | UINT32_MAX)) | state;
    for (uint32_t word = 0; word < search->mask_size && is_write; word++) {
        covered_of(search, row)[word] |= search->writers[word] & ~used_of(row)[word];
    }
    drop(covered_of(search, row), search->wanted);
    bool is_open = act->returned == CHECK_NEVER;
    if (is_open) {
        row[search->now.shape.fixed + act->slot / 2] += UINT64_C(1) << act->slot % 2 * 32;
    } else {
        put(used_of(row), act->slot);
        drop(covered_of(search, row), act->slot);
    }
    bool is_needed = !is_open && (is_reader(act) || act->action == CHECK_CAS);
    if (!settle_readers(search, row) && !is_needed) {
        row[0] |= UNSEEN;
    }
    return true;
}

/* Passes each successor of `from` to `take`, the most promising last. */
static void each_successor(struct check_search *search, const uint64_t *from,
                           void (*take)(struct check_search *search, uint32_t wanted), uint32_t wanted)
{
    search->wanted = wanted;
    for (uint32_t kind = 0; kind < search->open_count; kind++) {
        if (uses_of(search, from, kind) < search->opens[kind].available &&
            apply(search, from, &search->acts[search->opens[kind].act])) {
            take(search, wanted);
        }
    }
    bool is_any = state_of(from) == CHECK_VALUE_ANY;
    for (uint32_t word = 0; word < search->mask_size; word++) {
        uint64_t readers = is_any ? search->readers[word] & ~from[1 + search->mask_size + word] : 0;
        uint64_t left = (search->writers[word] | search->swappers[word] | readers) & ~from[1 + word];
        for (; left != 0; left &= left - 1) {
            uint32_t slot = word * 64 + (uint32_t)__builtin_ctzll(left);
            if (slot != wanted && apply(search, from, &search->acts[search->pending[slot]])) {
                take(search, wanted);
            }
        }
    }
    if (apply(search, from, &search->acts[search->pending[wanted]])) {
        take(search, wanted);
    }
}

/* --- breadth first --- */

static void swap_sets(struct check_search *search)
{
    struct check_configs now = search->now;
    search->now = search->next;
    search->next = now;
    check_configs_reset(&search->next, search->now.shape);
}

/* Clears the bits of an operation that has returned. */
static void forget(struct check_search *search, uint64_t *row, uint32_t slot)
{
    drop(used_of(row), slot);
    drop(covered_of(search, row), slot);
    row[0] &= ~UNSEEN;
}

static void take_broad(struct check_search *search, uint32_t wanted)
{
    if (has(used_of(search->row), wanted)) {
        forget(search, search->row, wanted);
        (void)check_configs_add(&search->next, search->row);
    } else {
        (void)check_configs_add(&search->seen, search->row);
    }
}

/* The operation in `wanted` returns, so it must have taken effect. Returns false, without advancing, if
 * there are too many configurations. */
static bool end_call(struct check_search *search, uint32_t wanted, uint32_t configs_max)
{
    size_t size = search->now.shape.width * sizeof search->row[0];
    check_configs_reset(&search->seen, search->now.shape);
    for (uint32_t place = 0; place < search->now.count; place++) {
        memcpy(search->row, check_configs_row(&search->now, place), size);
        if (!has(used_of(search->row), wanted)) {
            (void)check_configs_add(&search->seen, search->row);
        }
        if (has(used_of(search->row), wanted) || has(covered_of(search, search->row), wanted)) {
            forget(search, search->row, wanted);
            (void)check_configs_add(&search->next, search->row);
        }
    }
    for (uint32_t place = 0; place < search->seen.count; place++) {
        memcpy(search->from, check_configs_row(&search->seen, place), size);
        each_successor(search, search->from, take_broad, wanted);
        if (search->seen.count > configs_max || search->next.count > configs_max) {
            check_configs_reset(&search->next, search->now.shape);
            return false;
        }
    }
    go_forward(search);
    swap_sets(search);
    return true;
}

static void begin_call(struct check_search *search)
{
    const struct check_act *act = &search->acts[search->events[search->at].act];
    go_forward(search);
    if (!is_reader(act)) {
        return;
    }
    for (uint32_t place = 0; place < search->now.count; place++) {
        memcpy(search->row, check_configs_row(&search->now, place),
               search->now.shape.width * sizeof search->row[0]);
        (void)settle_readers(search, search->row);
        (void)check_configs_add(&search->next, search->row);
    }
    swap_sets(search);
}

/* The fast path for an operation that overlaps no other, as most do with many keys. Returns false if it
 * does not apply. */
static bool call_alone(struct check_search *search)
{
    const struct check_act_event *events = search->events + search->at;
    if (search->under_way != 0 || search->now.count != 1 || search->at + 1 >= search->event_count ||
        !events[1].is_return || events[0].act != events[1].act) {
        return false;
    }
    const struct check_act *act = &search->acts[events[0].act];
    uint64_t head = check_configs_row(&search->now, 0)[0];
    uint32_t state = (uint32_t)head;
    if ((search->open > 0 && act->action == CHECK_APPEND) || !take_effect(search, act, &state)) {
        return false;
    }
    if (state != (uint32_t)head) {
        memcpy(search->row, check_configs_row(&search->now, 0),
               search->now.shape.width * sizeof search->row[0]);
        search->row[0] = state;
        check_configs_reset(&search->now, search->now.shape);
        (void)check_configs_add(&search->now, search->row);
    }
    search->at += 2;
    return true;
}

/* Advances to `to`, or to the event that no configuration passes (now.count is then 0). Returns false if
 * it reached a limit. Each event that it passes allows `event_steps` more steps. */
static bool walk(struct check_search *search, uint32_t to, uint32_t configs_max, uint64_t steps_max,
                 uint64_t event_steps)
{
    uint64_t steps = search->steps;
    while (search->at < to) {
        if (call_alone(search)) {
            continue;
        }
        const struct check_act_event *event = &search->events[search->at];
        if (!event->is_return) {
            begin_call(search);
        } else if (search->steps - steps > steps_max + search->at * event_steps ||
                   !end_call(search, search->acts[event->act].slot, configs_max)) {
            return false;
        } else if (search->now.count == 0) {
            go_back(search);
            return true;
        }
    }
    return true;
}

/* Starts from one configuration with value `state`, in which each pending operation may or may not have
 * taken effect. */
static void start(struct check_search *search, uint32_t at, uint32_t state)
{
    go_to(search, at);
    check_configs_reset(&search->now, search->now.shape);
    check_configs_reset(&search->next, search->now.shape);
    memset(search->row, 0, search->now.shape.width * sizeof search->row[0]);
    search->row[0] = state;
    for (uint32_t word = 0; word < search->mask_size; word++) {
        covered_of(search, search->row)[word] =
            search->readers[word] | search->writers[word] | search->swappers[word];
    }
    (void)check_configs_add(&search->now, search->row);
}

/* --- depth first --- */

static void push(struct check_search *search, const uint64_t *row)
{
    size_t width = search->now.shape.width;
    search->stack = check_reserve(search->stack, &search->stack_room,
                                  (uint32_t)((search->stack_count + 1) * width), sizeof search->stack[0]);
    memcpy(search->stack + search->stack_count++ * width, row, width * sizeof *row);
}

static void take_deep(struct check_search *search, uint32_t wanted)
{
    (void)wanted;
    push(search, search->row);
}

/* The returning operation must take effect unless it is covered. The covered case is tried first, because
 * it leaves the register unchanged. */
static void choose(struct check_search *search, const uint64_t *row, uint32_t wanted)
{
    each_successor(search, row, take_deep, wanted);
    memcpy(search->row, row, search->now.shape.width * sizeof *row);
    if (has(covered_of(search, search->row), wanted)) {
        drop(covered_of(search, search->row), wanted);
        put(used_of(search->row), wanted);
        push(search, search->row);
    }
}

/* Advances a configuration to its next choice. */
static void advance(struct check_search *search, uint64_t *row)
{
    for (; search->at < search->event_count; go_forward(search)) {
        const struct check_act_event *event = &search->events[search->at];
        const struct check_act *act = &search->acts[event->act];
        if (event->is_return) {
            if (!has(used_of(row), act->slot)) {
                return;
            }
            forget(search, row, act->slot);
        } else if (act->returned != CHECK_NEVER && is_reader(act)) {
            uint32_t state = state_of(row);
            if (state != CHECK_VALUE_ANY && take_effect(search, act, &state)) {
                put(used_of(row), act->slot);
            }
        }
    }
}

/* Continues depth first from the configurations in `now`. */
static enum check_linear_verdict search_depth_first(struct check_search *search, uint64_t effort,
                                                    uint32_t *stop)
{
    uint64_t steps_max = search->steps + effort;
    size_t width = search->now.shape.width;
    uint32_t begin = search->at;
    uint64_t *row = search->from;
    enum check_linear_verdict verdict = CHECK_NOT_LINEARIZABLE;
    check_configs_reset(&search->seen, search->now.shape);
    search->stack_count = 0;
    for (uint32_t place = search->now.count; place > 0; place--) {
        memcpy(row, check_configs_row(&search->now, place - 1), width * sizeof *row);
        row[0] = (uint64_t)begin << AT_SHIFT | state_of(row);
        push(search, row);
    }
    *stop = begin;
    while (search->stack_count > 0 && verdict == CHECK_NOT_LINEARIZABLE) {
        memcpy(row, search->stack + --search->stack_count * width, width * sizeof *row);
        go_to(search, at_of(row));
        advance(search, row);
        if (search->at == search->event_count) {
            verdict = CHECK_LINEARIZABLE;
            break;
        }
        *stop = search->at > *stop ? search->at : *stop;
        row[0] = (row[0] & (UNSEEN | UINT32_MAX)) | (uint64_t)search->at << AT_SHIFT;
        if (check_configs_add(&search->seen, row)) {
            choose(search, row, search->acts[search->events[search->at].act].slot);
        }
        if (search->steps > steps_max || (uint64_t)search->seen.count * width > MEMORY_WORDS ||
            (uint64_t)search->stack_count * width > MEMORY_WORDS) {
            verdict = CHECK_NOT_JUDGED;
        }
    }
    return verdict;
}

/* --- windows in isolation --- */

/* Whether [from, stop] is not linearizable from any state. */
static bool is_impossible(struct check_search *search, uint32_t from, uint32_t stop)
{
    start(search, from, CHECK_VALUE_ANY);
    return walk(search, stop + 1, WINDOW_CONFIGS, WINDOW_STEPS, 0) && search->now.count == 0 &&
           search->at == stop;
}

/* A history that is too large to search may still contain a window that is not linearizable. */
static bool find_impossible(struct check_search *search, uint64_t effort, uint32_t *stop)
{
    uint64_t steps_max = search->steps + effort;
    for (uint32_t from = 0; from < search->event_count && search->steps < steps_max;
         from += WINDOW_EVENTS / 2) {
        uint32_t left = search->event_count - from;
        start(search, from, CHECK_VALUE_ANY);
        if (walk(search, from + (left < WINDOW_EVENTS ? left : WINDOW_EVENTS), WINDOW_CONFIGS,
                 WINDOW_STEPS / 8, 0) &&
            search->now.count == 0) {
            *stop = search->at;
            return true;
        }
    }
    return false;
}

uint32_t check_search_narrow(struct check_search *search, uint32_t stop)
{
    uint32_t width = 1;
    while (width < stop && !is_impossible(search, stop - width, stop)) {
        width *= 2;
    }
    uint32_t low = width < stop ? stop - width : 0; /* The whole prefix is known to fail. */
    uint32_t high = stop;
    while (low + 1 < high) {
        uint32_t middle = low + (high - low) / 2;
        if (is_impossible(search, middle, stop)) {
            low = middle;
        } else {
            high = middle;
        }
    }
    go_to(search, 0);
    return low;
}

uint64_t check_search_effort_left(const struct check_search *search, uint64_t effort)
{
    return effort > search->effort_spent ? effort - search->effort_spent : 0;
}

/* Counts as effort the steps since `steps_before`, except for the first `free_steps`. */
static void spend(struct check_search *search, uint64_t steps_before, uint64_t free_steps)
{
    uint64_t steps = search->steps - steps_before;
    search->effort_spent += steps > free_steps ? steps - free_steps : 0;
}

/* The breadth-first search has stopped at a limit. The search's effort may grow to `effort_max`. */
static enum check_linear_verdict continue_narrowly(struct check_search *search, uint64_t effort_max,
                                                   uint32_t *stop)
{
    uint64_t steps = search->steps;
    uint64_t usual = (uint64_t)search->event_count * DEEP_EVENT_STEPS;
    uint64_t effort = check_search_effort_left(search, effort_max);
    enum check_linear_verdict verdict = search_depth_first(search, effort - effort / 3 + usual, stop);
    if (verdict == CHECK_NOT_JUDGED && find_impossible(search, effort / 3 + 1, stop)) {
        verdict = CHECK_NOT_LINEARIZABLE;
    }
    spend(search, steps, usual);
    return verdict;
}

enum check_linear_verdict check_search_run(struct check_search *search, uint32_t initial, uint64_t effort,
                                           uint32_t *stop)
{
    /* A higher effort allows a wider breadth-first search. */
    uint64_t broad_effort = effort / 2;
    uint32_t configs_max = 1;
    while ((uint64_t)configs_max * 64 < broad_effort && configs_max < 1 << 18) {
        configs_max *= 2;
    }
    uint64_t effort_max = search->effort_spent + effort;
    uint64_t steps = search->steps;
    start(search, 0, initial);
    bool is_complete = walk(search, search->event_count, configs_max, broad_effort, EVENT_STEPS);
    spend(search, steps, (uint64_t)search->at * EVENT_STEPS);

    enum check_linear_verdict verdict = CHECK_LINEARIZABLE;
    if (!is_complete) {
        verdict = continue_narrowly(search, effort_max, stop);
    } else if (search->now.count == 0) {
        verdict = CHECK_NOT_LINEARIZABLE;
        *stop = search->at;
    }
    go_to(search, 0);
    return verdict;
}
