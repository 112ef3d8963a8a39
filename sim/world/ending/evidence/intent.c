/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/evidence/intent.h"

#include "sim/check/limits.h"
#include "sim/world/ending/evidence/state.h"
#include "sim/world/plant/plant.h"
#include "sim/world/steps/steps.h"

#include <assert.h>

const char *const sim_intent_names[SIM_INTENT_COUNT + 1] = {
    [SIM_INTENT_NO_QUORUM] = "no_quorum",
    [SIM_INTENT_REFUSED_START] = "refused_start",
    [SIM_INTENT_SEVERAL_CLUSTERS] = "several_clusters",
    [SIM_INTENT_FAILED_REQUESTS] = "failed_requests",
    [SIM_INTENT_IDLE_FAULT] = "idle_fault",
    [SIM_INTENT_IDLE_TRIGGER] = "idle_trigger",
    [SIM_INTENT_SKIPPED_ASSERTION] = "skipped_assertion",
    [SIM_INTENT_IGNORED_OPTION] = "ignored_option",
    [SIM_INTENT_EXPIRED_WAIT] = "expired_wait",
};

void sim_intent_declare(struct sim_world *world, uint32_t intents, bool is_fuzzer)
{
    assert(intents >> SIM_INTENT_COUNT == 0);
    world->served->intents = intents;
    world->served->is_fuzzer = is_fuzzer;
}

void sim_intent_widen(struct sim_world *world, uint32_t intents, bool exceeds_tolerance, bool is_lossy)
{
    assert(intents >> SIM_INTENT_COUNT == 0);
    world->served->intents |= intents;
    world->options.tolerance_exceeded |= exceeds_tolerance;
    world->options.tolerance_lossy |= is_lossy;
    check_widen_tolerance(world->check, exceeds_tolerance, is_lossy);
    if (world->plant && (exceeds_tolerance || is_lossy)) {
        plant_waive(world->plant);
    }
}

bool sim_is_fuzzer(const struct sim_world *world)
{
    return world->served->is_fuzzer;
}

struct ending_scenario served_observe_scenario(const struct sim_world *world)
{
    return (struct ending_scenario){.intents = world->served->intents,
                                    .is_fuzzer = world->served->is_fuzzer,
                                    .exceeds_tolerance = world->options.tolerance_exceeded,
                                    .is_lossy = world->options.tolerance_lossy,
                                    .is_trial = sim_steps_have_fault(world)};
}

bool sim_intends(const struct sim_world *world, enum sim_intent intent)
{
    return ending_intends(served_observe_scenario(world), intent);
}
