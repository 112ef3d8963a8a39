/* Keeps what each member of a driver last listed as the voters. The scenario's own changes still decide what is demanded
 * of a cluster, so a server cannot escape a check by dropping a member. The lists explain why it then fails. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/lua_driver.h"

#include "sim/base/text.h"

#include <assert.h>

/* A founder may serve long before it votes. Once every list that is known has it, it is never awaited again. */
static void establish_founders(struct driver_run *run, uint32_t cluster)
{
    uint64_t in_all_lists = UINT64_MAX;
    for (uint32_t number = 1; number <= run->world->member_count; number++) {
        const struct driver_membership *member = &run->members[number];
        if (member->cluster == cluster && member->listing.voters != 0 &&
            run->world->machines[number]->is_alive) {
            in_all_lists &= member->listing.voters;
        }
    }

    for (uint32_t number = 1; number <= run->world->member_count; number++) {
        if (run->members[number].cluster == cluster && (in_all_lists & driver_bit(number))) {
            run->members[number].is_established = true;
        }
    }
}

uint64_t driver_awaited_founders(struct sim_world *world)
{
    const struct driver_run *run = driver_run_of(world);
    uint64_t awaited = 0;
    for (uint32_t number = 1; number <= world->member_count && !run->waives_founders; number++) {
        const struct sim_machine *machine = world->machines[number];
        bool is_voter = (driver_cluster_of(run, number)->voters & driver_bit(number)) != 0 &&
                        world->target->removal(machine) == SIM_NOT_REMOVED;
        if (machine->is_alive && is_voter && !run->members[number].is_established) {
            awaited |= driver_bit(number);
        }
    }
    return awaited & ~world->target->internal_members;
}

int driver_awaits_founders(lua_State *lua)
{
    lua_pushboolean(lua, driver_awaited_founders(((struct driver_run *)driver_context(lua))->world) != 0);
    return 1;
}

int driver_waive_founders(lua_State *lua)
{
    ((struct driver_run *)driver_context(lua))->waives_founders = true;
    return 0;
}

int driver_report_voters(lua_State *lua)
{
    struct driver_run *run = driver_context(lua);
    uint32_t number = run->current->node->machine->number;
    struct driver_listing *listing = &run->members[number].listing;
    listing->voters = (uint64_t)luaL_checkinteger(lua, 1);
    listing->ever |= listing->voters;
    assert(listing->voters != 0);
    establish_founders(run, run->members[number].cluster);

    if (driver_listed_voters(run->world, number).dropped != 0) {
        check_limit(run->world->check, CHECK_LIMIT_NOTE, 0, "the server removed a voter by itself");
    }
    return 0;
}

/* A member that is behind may lack a newcomer. So it has dropped only a voter that it had listed before. */
struct sim_listed_voters driver_listed_voters(struct sim_world *world, sim_machine_number member)
{
    const struct driver_run *run = driver_run_of(world);
    const struct driver_listing *listing = &run->members[member].listing;
    if (listing->voters == 0 || !world->machines[member]->is_alive) {
        return (struct sim_listed_voters){0};
    }

    uint64_t dropped = listing->ever & ~listing->voters & driver_cluster_of(run, member)->voters;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *machine = world->machines[number];
        if ((dropped & driver_bit(number)) && world->target->removal(machine) != SIM_NOT_REMOVED) {
            dropped &= ~driver_bit(number);
        }
    }
    return (struct sim_listed_voters){.voters = listing->voters, .dropped = dropped};
}

/* Until it has replayed its log, a member may list an older configuration. */
void driver_voters_restart(struct driver_run *run, uint32_t member)
{
    struct driver_listing *listing = &run->members[member].listing;
    *listing = (struct driver_listing){.ever = listing->ever & ~listing->voters};
}

void driver_voters_forget(struct driver_run *run, uint32_t changed)
{
    for (uint32_t member = 1; member <= run->world->member_count; member++) {
        run->members[member].listing.ever &= ~driver_bit(changed);
    }
}

static void put_members(struct sim_text *text, uint64_t members)
{
    for (uint64_t rest = members; rest != 0; rest &= rest - 1) {
        sim_text_add(text, " m%d", __builtin_ctzll(rest) + 1);
    }
}

void driver_put_voters(struct sim_text *text, struct sim_listed_voters listed)
{
    sim_text_add(text, "lists the voters");
    put_members(text, listed.voters);
    if (listed.dropped != 0) {
        sim_text_add(text, ", although nobody removed");
        put_members(text, listed.dropped);
    }
}
