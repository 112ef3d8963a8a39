/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/evidence/intent.h"

#include "sim/world/ending/evidence/state.h"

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

void sim_intent_declare(struct sim_world *world, uint32_t intents, bool is_strict)
{
    assert(intents >> SIM_INTENT_COUNT == 0);
    world->served->intents = intents;
    world->served->is_strict = is_strict;
}

bool sim_intends(const struct sim_world *world, enum sim_intent intent)
{
    return (world->served->intents >> intent & 1) != 0;
}

bool sim_intent_is_inferred(const struct sim_world *world)
{
    return !world->served->is_strict;
}
