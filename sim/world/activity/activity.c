/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/activity/activity.h"

#include "sim/base/memory.h"
#include "sim/world/activity/state.h"

#include <assert.h>
#include <stdlib.h>

enum { HOLDER_SPANS_MAX = 4096 }; /* The lock check merges steps, and stays below this. */

const char *const sim_holder_state_names[SIM_HOLDER_STATE_COUNT + 1] = {"holds", "works", "stale", NULL};

struct sim_activity *sim_activity_new(void)
{
    return sim_allocate(sizeof(struct sim_activity));
}

void sim_activity_free(struct sim_activity *activity)
{
    free(activity->requests.slots);
    free(activity->holders);
    free(activity->members.ended);
    for (uint32_t slot = 0; slot < SIM_ACTIVITY_LEASES; slot++) {
        if (activity->leases.slots[slot]) {
            free(activity->leases.slots[slot]);
        }
    }
    free(activity);
}

void sim_activity_write_gap(struct sim_world *world, uint64_t from_ns, uint64_t to_ns)
{
    world->activity->has_write_gap = true;
    world->activity->write_gap_from_ns = from_ns;
    world->activity->write_gap_to_ns = to_ns;
}

void sim_activity_holder(struct sim_world *world, struct sim_holder_span span)
{
    struct sim_activity *activity = world->activity;
    assert(span.from_ns <= span.to_ns);
    if (!activity->holders) {
        activity->holders = sim_allocate(HOLDER_SPANS_MAX * sizeof span);
    }
    if (activity->holder_count < HOLDER_SPANS_MAX) {
        activity->holders[activity->holder_count++] = span;
    }
}

void sim_activity_begin_recording(struct sim_world *world)
{
    if (!world->activity->is_recording) {
        world->activity->is_recording = true;
        world->activity->recording_ns = world->now_ns;
    }
}
