/* Release 8b632b0 selected one external core for the whole process. Programs that still do so set
 * the default target here. Faultline itself passes a target in the simulation's options. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/script/needs.h"
#include "sim/target/target.h"
#include "sim/world/inside.h"

/* Earlier selections stay allocated, because a world may still refer to their targets. */
struct selection {
    struct selection *earlier;
    struct guest_core *core;
    const struct sim_target *target;
};
static struct selection *selected;

const struct sim_target *sim_target_or_default(const struct sim_target *target)
{
    return target ? target : selected ? selected->target : &sim_target_builtin;
}

void sim_core_use(struct guest_core *core)
{
    struct selection *selection = sim_allocate(sizeof *selection);
    *selection = (struct selection){selected, core, core ? sim_target_guest(core) : &sim_target_builtin};
    selected = selection;
}

struct guest_core *sim_core(void)
{
    return selected ? selected->core : NULL;
}

bool script_is_offered(size_t offer)
{
    return sim_target_can(sim_target_or_default(NULL), (enum sim_capability)offer);
}

bool sim_core_can_change(void)
{
    return script_is_offered(SIM_CAN_CHANGE);
}

bool sim_core_can_transfer(void)
{
    return script_is_offered(SIM_CAN_TRANSFER);
}

void sim_core_repeat(bool is_again)
{
    sim_target_repeat(NULL, is_again);
}

/* Creating or resetting a world prepares its target for the seed, so nothing is left to do. */
void sim_guests_reset(uint64_t seed)
{
    (void)seed;
}
