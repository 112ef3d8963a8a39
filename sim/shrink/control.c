/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/shrink/control.h"

enum { SINGLE_CAUSES_MAX = 32 };

static bool make_control(void *context, size_t number, struct campaign_schedule *out, uint64_t *seed)
{
    (void)number;
    (void)seed;
    campaign_schedule_copy(out, context);
    for (size_t slot = out->act_count; slot-- > 0;) {
        if (out->acts[slot].is_cause) {
            campaign_schedule_cut(out, slot, 1);
        }
    }
    return true;
}

bool campaign_control_is_required(const struct campaign_schedule *schedule)
{
    for (size_t slot = 0; slot < schedule->act_count; slot++) {
        if (schedule->acts[slot].is_demand && schedule->acts[slot].waits) {
            return true;
        }
    }
    return false;
}

bool campaign_control_holds(struct campaign_trials *trials, const struct campaign_schedule *schedule)
{
    bool has_cause = false;
    for (size_t slot = 0; slot < schedule->act_count; slot++) {
        has_cause |= schedule->acts[slot].is_cause;
    }
    if (!has_cause) {
        return false;
    }
    /* A trial that was lost, or not started for lack of time, shows nothing. */
    uint64_t judged_count = trials->run_count - trials->lost_count;
    size_t failed_count = campaign_trial_count(trials, 1, make_control, (void *)(uintptr_t)schedule, true);
    return failed_count == 0 && trials->run_count - trials->lost_count > judged_count;
}

/* Tries all faults; then those that other tasks injected, such as a nemesis; then single ones, the latest first. */
bool campaign_control_find(struct campaign_trials *trials, struct campaign_schedule *schedule)
{
    struct campaign_act *acts = schedule->acts;
    for (int spares_own = 0; spares_own < 2; spares_own++) {
        for (size_t slot = 0; slot < schedule->act_count; slot++) {
            acts[slot].is_cause = acts[slot].is_fault && !(spares_own && acts[slot].is_own);
        }
        if (campaign_control_holds(trials, schedule)) {
            return true;
        }
    }
    for (size_t slot = 0; slot < schedule->act_count; slot++) {
        acts[slot].is_cause = false;
    }
    for (size_t slot = schedule->act_count, tried = 0; slot-- > 0 && tried < SINGLE_CAUSES_MAX;) {
        acts[slot].is_cause = acts[slot].is_fault;
        tried += acts[slot].is_fault;
        if (campaign_control_holds(trials, schedule)) {
            return true;
        }
        acts[slot].is_cause = false;
    }
    return false;
}
