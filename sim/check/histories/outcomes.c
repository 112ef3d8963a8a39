/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/outcomes.h"

#include <stdlib.h>
#include <string.h>

enum { ROUNDS_MAX = 16 }; /* One resolution may enable another, but such chains are short. */

void check_outcomes_release(struct check_outcomes *outcomes)
{
    free(outcomes->sightings);
    *outcomes = (struct check_outcomes){0};
}

static struct check_sighting *sighting_of(struct check_outcomes *outcomes, uint32_t value)
{
    struct check_sighting *sighting = &outcomes->sightings[value];
    if (sighting->round != outcomes->round) {
        *sighting = (struct check_sighting){.round = outcomes->round, .first = CHECK_NEVER};
    }
    return sighting;
}

static void see(struct check_outcomes *outcomes, uint32_t value, uint32_t when)
{
    struct check_sighting *sighting = sighting_of(outcomes, value);
    sighting->first = when < sighting->first ? when : sighting->first;
    sighting->last = when > sighting->last ? when : sighting->last;
    if (value == CHECK_VALUE_EMPTY) {
        see(outcomes, CHECK_VALUE_NONE, when); /* An absent key may read as empty. */
    }
}

static void count_in(struct check_outcomes *outcomes, const struct check_act *act)
{
    bool is_open = act->returned == CHECK_NEVER;
    if (act->is_refused) {
        sighting_of(outcomes, act->from)->is_refused = true;
        if (act->returned > outcomes->last_refusal) {
            outcomes->last_refusal = act->returned;
        }
        return;
    }
    if (act->action != CHECK_READ) {
        sighting_of(outcomes, act->value)->makers++;
    } else if (!is_open) {
        see(outcomes, act->value, act->returned);
    }
    if (act->action == CHECK_CAS && is_open) {
        sighting_of(outcomes, act->from)->expecting++;
    } else if (act->action == CHECK_CAS) {
        see(outcomes, act->from, act->returned);
    }
}

/* Tries to resolve an open operation. Returns whether it did. */
static bool settle(struct check_outcomes *outcomes, struct check_act *act)
{
    struct check_sighting *made = sighting_of(outcomes, act->value);
    bool is_swap = act->action == CHECK_CAS;
    bool is_idle = is_swap && act->from == act->value;
    if (is_idle ||
        (made->expecting == 0 && made->last < act->invoked && outcomes->last_refusal < act->invoked)) {
        act->is_left_out = true;
        made->makers--;
    } else if (made->makers == 1 && made->first != CHECK_NEVER && made->first > act->invoked &&
               act->value > CHECK_VALUE_ANY) {
        act->returned = made->first;
        act->is_settled = true;
    } else {
        return false;
    }
    if (is_swap) {
        sighting_of(outcomes, act->from)->expecting--;
    }
    if (is_swap && !act->is_left_out) {
        see(outcomes, act->from, act->returned);
    }
    return true;
}

static void merge_unobserved(struct check_outcomes *outcomes, struct check_act *acts, uint32_t count)
{
    uint32_t common = CHECK_VALUE_NONE;
    for (struct check_act *act = acts; act < acts + count; act++) {
        if (act->returned != CHECK_NEVER || act->is_left_out || act->value <= CHECK_VALUE_ANY) {
            continue;
        }
        const struct check_sighting *made = sighting_of(outcomes, act->value);
        if (made->first == CHECK_NEVER && made->expecting == 0 && !made->is_refused) {
            if (common == CHECK_VALUE_NONE) {
                common = act->value;
            }
            act->value = common;
        }
    }
}

void check_outcomes_settle(struct check_outcomes *outcomes, uint32_t value_count, struct check_act *acts,
                           uint32_t count, uint32_t initial)
{
    bool has_open = false;
    bool is_plain = true; /* Appends do not identify a value. */
    for (uint32_t i = 0; i < count; i++) {
        bool is_open = acts[i].returned == CHECK_NEVER;
        bool is_idle = acts[i].is_refused && acts[i].from == CHECK_VALUE_ANY; /* It did nothing. */
        acts[i].is_left_out = is_idle || (is_open && acts[i].action == CHECK_READ);
        has_open |= is_open;
        is_plain &= acts[i].action != CHECK_APPEND;
    }
    if (!has_open || !is_plain) {
        return;
    }
    if (outcomes->capacity < value_count) {
        uint32_t capacity = check_grown(outcomes->capacity, value_count);
        outcomes->sightings = check_resize(outcomes->sightings, capacity, sizeof outcomes->sightings[0]);
        memset(outcomes->sightings + outcomes->capacity, 0,
               (capacity - outcomes->capacity) * sizeof outcomes->sightings[0]);
        outcomes->capacity = capacity;
    }
    outcomes->round++;
    outcomes->last_refusal = 0;
    sighting_of(outcomes, initial)->makers++;
    for (uint32_t i = 0; i < count; i++) {
        if (!acts[i].is_left_out) {
            count_in(outcomes, &acts[i]);
        }
    }
    bool is_new = true;
    for (uint32_t round = 0; round < ROUNDS_MAX && is_new; round++) {
        is_new = false;
        for (uint32_t i = 0; i < count; i++) {
            if (acts[i].returned == CHECK_NEVER && !acts[i].is_left_out) {
                is_new |= settle(outcomes, &acts[i]);
            }
        }
    }
    merge_unobserved(outcomes, acts, count);
}

/* --- contradictions --- */

/* Among completed operations, the two last invoked that left different values. */
struct left {
    uint32_t began[2]; /* The position of the invocation + 1; 0 if none. */
    uint32_t value[2];
};

static void leave(struct left *left, const struct check_act *act)
{
    uint32_t began = act->invoked + 1;
    if (left->began[0] > 0 && act->value == left->value[0]) {
        left->began[0] = began > left->began[0] ? began : left->began[0];
    } else if (began > left->began[0]) {
        *left = (struct left){{began, left->began[0]}, {act->value, left->value[0]}};
    } else if (began > left->began[1]) {
        left->began[1] = began;
        left->value[1] = act->value;
    }
}

enum { AT_FIRST = 1, BEHIND = 2 }; /* The latest possible write: 0 never, else its position + BEHIND. */

static uint32_t later(uint32_t made, const struct check_act *act)
{
    uint32_t until = act->returned >= CHECK_NEVER - BEHIND ? CHECK_NEVER : act->returned + BEHIND;
    return until > made ? until : made;
}

/* Whether another value came between the last possible write of `value` and the call. */
static bool is_contradicted(const struct left *before, uint32_t made, uint32_t value)
{
    uint32_t began = before->began[before->value[0] == value && before->began[0] > 0];
    return made == 0 || (made != CHECK_NEVER && made - AT_FIRST < began);
}

uint32_t check_outcomes_contradicted(uint32_t value_count, const struct check_act *acts, uint32_t first,
                                     uint32_t count, const struct check_act_event *events,
                                     uint32_t event_count, uint32_t initial)
{
    for (uint32_t i = first; i < first + count; i++) {
        if (acts[i].action == CHECK_APPEND) {
            return event_count; /* Appends create values that no operation names. */
        }
    }
    uint32_t *made = check_resize(NULL, value_count, sizeof *made);
    struct left *before = check_resize(NULL, count, sizeof *before); /* At each invocation. */
    struct left left = {.began = {0}};
    uint32_t found = event_count;
    memset(made, 0, value_count * sizeof *made);
    made[initial] = AT_FIRST;
    for (uint32_t i = 0; i < event_count && found == event_count; i++) {
        const struct check_act *act = &acts[events[i].act];
        uint32_t observed = act->action == CHECK_CAS ? act->from : act->value;
        if (act->is_refused) {
            continue;
        }
        if (!events[i].is_return) {
            before[events[i].act - first] = left;
            made[act->value] = act->action == CHECK_READ ? made[act->value] : later(made[act->value], act);
            continue;
        }
        if (act->action != CHECK_WRITE && observed > CHECK_VALUE_ANY && !act->is_settled &&
            is_contradicted(&before[events[i].act - first], made[observed], observed)) {
            found = i;
        }
        leave(&left, act);
    }
    free(before);
    free(made);
    return found;
}
