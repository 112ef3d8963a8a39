/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/evidence/left_out.h"

#include "sim/check/limits.h"
#include "sim/world/ending/evidence/exits.h"
#include "sim/world/ending/evidence/state.h"

/* A member with a wrong token has an id that the cluster does not list, although nothing has removed it. */
static bool has_never_joined(const struct sim_machine *machine)
{
    const struct sim_world *world = machine->world;
    uint64_t cluster_id = machine->as_member.cluster_id;
    return cluster_id != 0 && world->led_count > 0 && cluster_id != world->led[world->led_count - 1] &&
           sim_member_is_current(world, machine->number);
}

static bool is_missed(const struct sim_machine *machine)
{
    struct ending_fate fate = served_observe_fate(machine);
    return ending_is_missed(&fate, sim_member_has_left(machine) && !has_never_joined(machine));
}

void sim_note_members_left_out(struct sim_world *world, uint64_t examined)
{
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *machine = world->machines[number];
        if (!(examined >> (number - 1) & 1) && is_missed(machine)) {
            check_limit_on(world->check, machine->name, CHECK_LIMIT_EVIDENCE,
                           CHECK_BIT(DURABILITY) | CHECK_BIT(STORE),
                           "the final reads left out a member that was %s",
                           machine->is_alive ? "not in a serving cluster" : "down");
        }
    }
}
