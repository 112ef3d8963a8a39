/* Lets a script ask leader_evidence.lua for a search. That module says in advance when one is due, so asking has no
 * effect on a run before then. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/lua_driver.h"

#include "sim/world/ending/ending.h"
#include "sim/world/faults/hindrance.h"
#include "sim/world/quorums.h"

static struct driver_scope *scope_of_member(const struct sim_world *world, uint32_t member)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    if (!machine->is_alive) {
        return NULL;
    }
    return driver_scope_of(server_node_of(machine));
}

bool driver_search_leader(struct sim_world *world, enum sim_leader_search request)
{
    struct driver_search *search = &driver_run_of(world)->search;
    bool is_due = search->is_planned && world->now_ns >= search->due_ns;
    search->is_watched |= request == SIM_SEARCH_ALWAYS;

    for (uint32_t member = 1; is_due && request == SIM_SEARCH_NOW && member <= world->member_count;
         member++) {
        struct driver_scope *scope = scope_of_member(world, member);
        if (scope) {
            driver_post(scope, "search", 0, (struct base_bytes){0});
            search->is_planned = false;
            search->settled_ns = world->now_ns + 1;
            return true;
        }
    }
    return world->now_ns < search->settled_ns || (is_due && request == SIM_SEARCH_IS_DUE);
}

static uint64_t time_at(lua_State *lua, int index)
{
    static const double never = 1e9;
    double seconds = luaL_checknumber(lua, index);
    if (seconds >= never) {
        return UINT64_MAX;
    }
    return (uint64_t)(seconds * 1e9);
}

static void notice_change(void *context)
{
    ((struct sim_world *)context)->has_changed = true;
}

int driver_plan_search(lua_State *lua)
{
    enum { ROUNDING_NS = 1000 }; /* Lua must find the search due as well. */
    struct driver_run *run = driver_context(lua);
    uint64_t due_ns = time_at(lua, 1);
    uint64_t settled_ns = time_at(lua, 2);
    if (settled_ns > run->world->now_ns && settled_ns != run->search.settled_ns) {
        (void)sim_world_at(run->world, settled_ns, notice_change, run->world);
    }

    run->search.is_planned = due_ns != UINT64_MAX;
    run->search.due_ns = due_ns + ROUNDING_NS;
    run->search.settled_ns = settled_ns;
    run->world->has_changed = true; /* A script that still waits asks again. */
    return 0;
}

int driver_post_probe(lua_State *lua)
{
    const struct driver_run *run = driver_context(lua);
    struct driver_scope *scope = scope_of_member(run->world, (uint32_t)luaL_checkinteger(lua, 1));
    if (scope) {
        driver_post(scope, "probe", 0, (struct base_bytes){0});
    }
    return 0;
}

int driver_describe_search(lua_State *lua)
{
    const struct driver_run *run = driver_context(lua);
    lua_pushinteger(lua, (lua_Integer)sim_fault_total(run->world));
    lua_pushboolean(lua, sim_ending_has_healed(run->world));
    lua_pushboolean(lua, run->search.is_watched);
    return 3;
}

/* A long delay or some loss lets heartbeats through, and a slow member still answers. */
static bool can_send(struct sim_world *world, uint32_t from, uint32_t to)
{
    const struct sim_hindrance_query pause = {.scope = sim_scope_of_machine(from),
                                              .resources = SIM_HINDERS_CPU,
                                              .least = SIM_DEGREE_BLOCKS,
                                              .since_ns = world->now_ns};
    const struct sim_hindrance_query cut = {.scope = sim_scope_of_link(world, from, to),
                                            .resources = SIM_HINDERS_DELIVERY,
                                            .least = SIM_DEGREE_DEGRADES,
                                            .since_ns = world->now_ns};
    return sim_machine_at(world, from)->is_alive && !sim_fault_hindering(world, pause) &&
           !sim_fault_hindering(world, cut);
}

int driver_reaches_quorum(lua_State *lua)
{
    const struct driver_run *run = driver_context(lua);
    uint32_t member = (uint32_t)luaL_checkinteger(lua, 1);
    uint64_t voters = driver_cluster_of(run, member)->voters;
    uint64_t reached = driver_bit(member);
    for (uint32_t peer = 1; peer <= run->world->member_count; peer++) {
        bool is_other_voter = peer != member && (voters & driver_bit(peer));
        if (is_other_voter && can_send(run->world, member, peer) && can_send(run->world, peer, member)) {
            reached |= driver_bit(peer);
        }
    }

    /* The member counts even if it is no voter. */
    struct check_poll poll = check_poll_of(voters | driver_bit(member), reached);
    poll.voter_count = (uint32_t)__builtin_popcountll(voters);
    lua_pushboolean(lua, check_is_quorum(sim_quorums(run->world), CHECK_TO_FENCE, poll));
    return 1;
}
