/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/check/reference/orders.h"

#include "sim/base/random.h"

#include <assert.h>
#include <criterion/criterion.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { REACH_MAX = 4 };

static struct sim_random dice;
static bool is_describing;

uint32_t below(uint32_t bound)
{
    return (uint32_t)sim_random_below(&dice, bound);
}

struct schedule schedule_draw(uint32_t count)
{
    assert(count <= SPANS_MAX);
    struct schedule schedule = {.count = count, .end = (count + 2 * REACH_MAX) * 2 * SPANS_MAX};
    uint32_t reach = 1 + below(REACH_MAX);
    for (uint32_t slot = 0; slot < count; slot++) {
        struct span *span = &schedule.at[slot];
        uint32_t fate = below(14);
        span->invoked = (REACH_MAX + slot - below(reach)) * 2 * SPANS_MAX + slot;
        span->returned = (REACH_MAX + slot + below(reach)) * 2 * SPANS_MAX + SPANS_MAX + slot;
        span->has_effect = fate >= 2;
        span->outcome = CHECK_TXN_OK;
        if (fate == 0) {
            span->outcome = CHECK_TXN_FAILED;
        } else if (fate <= 3) {
            span->outcome = CHECK_TXN_UNKNOWN;
            span->returned = span->invoked + SPANS_MAX; /* Often before its effect. */
        }
    }
    return schedule;
}

void schedule_append(struct schedule *schedule)
{
    assert(schedule->count < SPANS_MAX);
    uint32_t invoked = schedule->end + schedule->count;
    schedule->at[schedule->count++] = (struct span){invoked, invoked + SPANS_MAX, CHECK_TXN_OK, true};
    schedule->end += 2 * SPANS_MAX;
}

uint32_t schedule_effect_time(uint32_t slot)
{
    return (REACH_MAX + slot) * 2 * SPANS_MAX + SPANS_MAX;
}

uint32_t schedule_slot_at(const struct schedule *schedule, uint32_t time)
{
    uint32_t slot = time % SPANS_MAX;
    if (slot < schedule->count &&
        (schedule->at[slot].invoked == time || schedule->at[slot].returned == time)) {
        return slot;
    }
    return schedule->count;
}

static bool can_finish(const struct schedule *schedule, const struct sequential_model *model,
                       const void *state, uint32_t placed)
{
    uint32_t deadline = UINT32_MAX; /* The first reply of the acknowledged operations that remain. */
    for (uint32_t slot = 0; slot < schedule->count; slot++) {
        const struct span *span = &schedule->at[slot];
        if (!(placed >> slot & 1) && span->outcome == CHECK_TXN_OK && span->returned < deadline) {
            deadline = span->returned;
        }
    }
    if (deadline == UINT32_MAX && (!model->may_end || model->may_end(state))) {
        return true;
    }
    for (uint32_t slot = 0; slot < schedule->count; slot++) {
        const struct span *span = &schedule->at[slot];
        if (placed >> slot & 1 || span->outcome == CHECK_TXN_FAILED || span->invoked > deadline) {
            continue;
        }
        for (uint32_t choice = 0; choice == 0 || choice < model->choices; choice++) {
            void *next = malloc(model->state_bytes);
            assert(next);
            memcpy(next, state, model->state_bytes);
            bool is_found =
                model->apply(next, slot, choice) && can_finish(schedule, model, next, placed | 1U << slot);
            free(next);
            if (is_found) {
                return true;
            }
        }
    }
    return false;
}

bool schedule_has_order(const struct schedule *schedule, const struct sequential_model *model)
{
    void *initial = calloc(1, model->state_bytes);
    assert(initial);
    bool is_found = can_finish(schedule, model, initial, 0);
    free(initial);
    return is_found;
}

void describe(const char *format, ...)
{
    if (is_describing) {
        va_list arguments;
        va_start(arguments, format);
        (void)vfprintf(stderr, format, arguments);
        va_end(arguments);
    }
}

static struct comparison run_seed(uint32_t seed, struct comparison (*run)(bool is_damaged))
{
    sim_random_init(&dice, seed, 0, 0, SIM_FOR_SCRIPT);
    return run(seed % 4 != 0);
}

void compare_seeds_incomplete(uint32_t count, struct comparison (*run)(bool is_damaged),
                              uint32_t missed_per_mille)
{
    const char *deep = getenv("FAULTLINE_DEEP");
    uint32_t invalid = 0;
    uint32_t missed = 0;
    uint32_t false_alarms = 0;
    if (deep && deep[0] == '1') {
        count *= 50;
    }
    for (uint32_t seed = 1; seed <= count; seed++) {
        struct comparison result = run_seed(seed, run);
        if (!result.is_valid && seed % 4 == 0) {
            cr_assert_fail("seed %u: the reference rejects a correct history", seed);
        }
        invalid += !result.is_valid;
        uint32_t *errors = result.is_valid ? &false_alarms : &missed;
        if (result.is_valid != result.is_accepted && ++*errors <= 3 &&
            (result.is_valid || missed_per_mille == 0)) {
            is_describing = true;
            describe("seed %u: %s\n", seed, result.is_valid ? "false alarm" : "missed violation");
            (void)run_seed(seed, run);
            is_describing = false;
        }
    }
    cr_log_info("missed %u of %u violations", missed, invalid);
    cr_assert(false_alarms == 0 && missed * 1000 <= invalid * missed_per_mille,
              "%u false alarms; missed %u of %u violations", false_alarms, missed, invalid);
    cr_assert_gt(invalid, count / 20, "only %u of %u histories are invalid", invalid, count);
}

void compare_seeds(uint32_t count, struct comparison (*run)(bool is_damaged))
{
    compare_seeds_incomplete(count, run, 0);
}
