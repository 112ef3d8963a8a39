/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/evidence/left_out.h"

#include "sim/check/client/other_clients.h"
#include "sim/check/limits.h"
#include "sim/world/ending/evidence/state.h"

static bool is_missed(struct sim_world *world, const struct sim_machine *machine)
{
    struct ending_fate fate = served_observe_fate(machine);
    bool is_replaced = !sim_member_is_current(world, machine->number) ||
                       check_generations_has_left(world->check, machine->number);
    return ending_is_missed(&fate, is_replaced);
}

void sim_note_members_left_out(struct sim_world *world, uint64_t examined)
{
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *machine = world->machines[number];
        if (!(examined >> (number - 1) & 1) && is_missed(world, machine)) {
            check_limit_on(world->check, machine->name, CHECK_LIMIT_EVIDENCE,
                           CHECK_BIT(DURABILITY) | CHECK_BIT(STORE),
                           "the final reads left out a member that was %s",
                           machine->is_alive ? "not in a serving cluster" : "down");
        }
    }
}
