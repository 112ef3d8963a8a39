/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/bindings/stopping.h"

#include "sim/script/bindings/cluster.h"
#include "sim/world/faults/record.h"
#include "sim/world/programs/pods.h"
#include "sim/world/roster.h"

#include <assert.h>

#define PATIENCE_MIN_NS                                                                                      \
    UINT64_C(90000000000) /* A real program's shutdown does not scale with the election timeout. */

static bool has_stopped(struct script_run *run, struct script_wait *wait)
{
    return !sim_fault_is_stopping(run->world, (sim_machine_number)wait->number);
}

static int call_again(lua_State *lua, int status, lua_KContext context)
{
    const struct script_wait *wait = (const struct script_wait *)context;
    (void)status;
    if (wait->is_late) {
        script_fail(lua, "%s: waited %g s for %c%u to stop", wait->what, (double)wait->within_ns / 1e9,
                    sim_machine_letter(wait->number), (unsigned)sim_client_number((uint32_t)wait->number));
    }

    lua_Debug frame;
    (void)lua_getstack(lua, 0, &frame);
    (void)lua_getinfo(lua, "f", &frame);
    lua_CFunction binding = lua_tocfunction(lua, -1);
    lua_pop(lua, 1);
    return binding(lua);
}

static void await(lua_State *lua, sim_machine_number machine, const char *call,
                  bool (*is_over)(struct script_run *, struct script_wait *))
{
    struct script_run *run = script_run_check(lua, call);
    bool is_left_to_kubelet = sim_is_pod(run->world, machine);
    if (is_over(run, &(struct script_wait){.number = machine}) || is_left_to_kubelet) {
        return;
    }

    struct script_wait *wait = script_wait_begin(lua, call);
    wait->is_true = is_over;
    wait->number = machine;
    wait->within_ns = script_cluster_within(run);
    if (wait->within_ns < PATIENCE_MIN_NS) {
        wait->within_ns = PATIENCE_MIN_NS;
    }
    (void)script_wait(lua, wait, sim_world_now(run->world) + wait->within_ns, call_again);
}

void script_await_stop(lua_State *lua, sim_machine_number machine, const char *call)
{
    await(lua, machine, call, has_stopped);
}

void script_await_stops(lua_State *lua, const char *call)
{
    uint32_t count = sim_member_count(script_run_check(lua, call)->world);
    for (sim_machine_number member = 1; member <= count; member++) {
        script_await_stop(lua, member, call);
    }
}

/* --- removed members --- */

/* Each member's key in the registry, for the incarnation that was removed. */
static const char removal_keys[SIM_MEMBERS_MAX + 1];

int script_expect_exit(lua_State *lua)
{
    const char *call = "c:remove_member";
    sim_machine_number member = script_check_member(lua, 1, call);
    lua_pushinteger(lua, sim_fault_incarnation(script_run_check(lua, call)->world, member));
    lua_rawsetp(lua, LUA_REGISTRYINDEX, &removal_keys[member]);
    return 0;
}

/* Each member's key in the registry, for the id of the cluster that it has left. */
static const char departure_keys[SIM_MEMBERS_MAX + 1];

int script_note_change(lua_State *lua)
{
    const char *call = "a membership change";
    struct sim_member_view view;
    sim_machine_number member = script_check_member(lua, 1, call);
    sim_member_view(script_run_check(lua, call)->world, member, false, &view);
    if (lua_toboolean(lua, 2)) {
        lua_pushinteger(lua, (lua_Integer)view.cluster_id);
    } else {
        lua_pushnil(lua);
    }
    lua_rawsetp(lua, LUA_REGISTRYINDEX, &departure_keys[member]);
    return 0;
}

/* The built-in core does not report removals, and a member that is down never learns of its own. */
bool script_member_is_removed(lua_State *lua, sim_machine_number member)
{
    struct sim_world *world = script_run_check(lua, "c:members")->world;
    if (sim_has_seen_removal(world, member)) {
        return true;
    }

    bool has_left = lua_rawgetp(lua, LUA_REGISTRYINDEX, &departure_keys[member]) == LUA_TNUMBER;
    if (has_left) { /* A restore or a bootstrap may have given it another cluster. */
        struct sim_member_view view;
        sim_member_view(world, member, false, &view);
        has_left = view.cluster_id == 0 || view.cluster_id == (uint64_t)lua_tointeger(lua, -1);
    }
    lua_pop(lua, 1);
    return has_left;
}

static bool has_exited(struct script_run *run, struct script_wait *wait)
{
    struct sim_member_view view;
    sim_member_view(run->world, (sim_machine_number)wait->number, false, &view);
    return !view.alive;
}

void script_await_exit(lua_State *lua, sim_machine_number member, const char *call)
{
    assert(member <= SIM_MEMBERS_MAX);
    uint32_t incarnation = sim_fault_incarnation(script_run_check(lua, call)->world, member);
    bool is_removed = lua_rawgetp(lua, LUA_REGISTRYINDEX, &removal_keys[member]) == LUA_TNUMBER &&
                      lua_tointeger(lua, -1) == incarnation;
    lua_pop(lua, 1);

    await(lua, member, call, is_removed ? has_exited : has_stopped);
}
