/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/audit/turn.h"

#include "sim/script/arguments.h"
#include "sim/script/bindings/cluster.h"
#include "sim/script/needs.h"
#include "sim/world/faults/turns.h"
#include "sim/world/native.h"
#include "sim/world/target/hooks.h"

static const char call[] = "c:turn";

struct options {
    struct sim_turn turn;
    uint64_t wait_ns;
    const char *read;
    bool is_idle;
    uint64_t watch_ns;
    const char *context;
};

static struct sim_world *world_of(lua_State *lua)
{
    return script_run_check(lua, call)->world;
}

/* native.begin_turn(c, members, options) returns the members as objects, in their order. */
static int begin_turn(lua_State *lua)
{
    static const char *const steps[] = {[SIM_TURN_SYNC] = "sync", [SIM_TURN_SEND] = "send", NULL};
    static const struct script_key keys[] = {
        {"steps", SCRIPT_U32, offsetof(struct options, turn.step_count), 0, 0, NULL},
        {"step", SCRIPT_CHOICE, offsetof(struct options, turn.step), 0, 0, steps},
        {"hold_reply", SCRIPT_BOOL, offsetof(struct options, turn.holds_reply), 0, 0, NULL},
        {"pause", SCRIPT_BOOL, offsetof(struct options, turn.pauses_others), 0, 0, NULL},
        {"lose", SCRIPT_BOOL, offsetof(struct options, turn.loses_messages), 0, 0, NULL},
        {"slow", SCRIPT_BOOL, offsetof(struct options, turn.slows_pivot), 0, 0, NULL},
        {"wait", SCRIPT_NS, offsetof(struct options, wait_ns), 0, 0, NULL},
        {"read", SCRIPT_TEXT, offsetof(struct options, read), 0, 0, NULL},
        {"idle", SCRIPT_BOOL, offsetof(struct options, is_idle), 0, 0, NULL},
        {"watch", SCRIPT_NS, offsetof(struct options, watch_ns), 0, 0, NULL},
        {"context", SCRIPT_TEXT, offsetof(struct options, context), 0, 0, NULL}};
    struct options options = {0};
    (void)script_cluster_self(lua, "turn");
    script_need(lua, SIM_CAN_PROCESSES);
    script_need(lua, SIM_CAN_REGISTERS);
    if (!sim_use_simulation(world_of(lua), "", call)) {
        script_doom(lua, SCRIPT_INAPPLICABLE, "needs the simulation");
    }
    if (!lua_isyieldable(lua)) {
        script_error(lua, "%s: cannot be called in a callback; call it from run or a spawned function", call);
    }
    if (!lua_istable(lua, 2) || lua_rawlen(lua, 2) == 0) {
        script_argument_error(lua, 2, call, "a list of members, whose last is the pivot");
    }
    script_read_table(lua, 3, &(struct script_path){.call = call}, keys, sizeof keys / sizeof keys[0],
                      &options);
    if (options.is_idle && !options.read) {
        script_error(lua, "%s: found idle without read, expected the key to read", call);
    }
    options.turn.members = script_check_members(lua, 2, call);
    if ((lua_Unsigned)__builtin_popcountll(options.turn.members) != lua_rawlen(lua, 2)) {
        script_error(lua, "%s: found the same member twice", call);
    }

    lua_newtable(lua);
    for (lua_Integer place = 1; place <= (lua_Integer)lua_rawlen(lua, 2); place++) {
        (void)lua_rawgeti(lua, 2, place);
        options.turn.pivot = script_check_member(lua, -1, call);
        lua_pop(lua, 1);
        script_push_member(lua, options.turn.pivot);
        lua_rawseti(lua, -2, place);
    }
    sim_turn_begin(world_of(lua), &options.turn, options.wait_ns == 0);
    return 1;
}

static int admit_pivot(lua_State *lua)
{
    sim_turn_admit_pivot(world_of(lua));
    return 0;
}

static int restore_clock(lua_State *lua)
{
    sim_turn_restore_clock(world_of(lua));
    return 0;
}

static int cut_short(lua_State *lua)
{
    sim_turn_cut_short(world_of(lua));
    return 0;
}

static int end_wait(lua_State *lua, int status, lua_KContext context)
{
    (void)status;
    /* The step that ends this wait may also have fired a callback, which has not caused the script's next fault. */
    sim_world_recorder(world_of(lua))->triggering.time_ns = UINT64_MAX;
    lua_pushboolean(lua, !((const struct script_wait *)context)->is_late);
    return 1;
}

static int wait_within(lua_State *lua, struct script_wait *wait)
{
    return script_wait(lua, wait, sim_world_now(world_of(lua)) + script_check_ns(lua, 1, call), end_wait);
}

static bool has_reached_step(struct script_run *run, struct script_wait *wait)
{
    (void)wait;
    return sim_turn_has_reached_step(run->world);
}

/* native.await_last_step(within) returns whether the pivot has taken it. */
static int await_last_step(lua_State *lua)
{
    struct script_wait *wait = script_wait_begin(lua, call);
    wait->is_true = has_reached_step;
    return wait_within(lua, wait);
}

static bool has_synced(struct script_run *run, struct script_wait *wait)
{
    return sim_turn_activity(run->world, wait->members, SIM_TURN_SYNC) > wait->number;
}

static bool has_sent(struct script_run *run, struct script_wait *wait)
{
    return sim_turn_activity(run->world, wait->members, SIM_TURN_SEND) > wait->number;
}

/* native.await_activity(within, members, whether sends count instead of syncs) returns whether there was any. */
static int await_activity(lua_State *lua)
{
    struct script_wait *wait = script_wait_begin(lua, call);
    enum sim_turn_step kind = SIM_TURN_SYNC;
    wait->is_true = has_synced;
    if (lua_toboolean(lua, 3)) {
        kind = SIM_TURN_SEND;
        wait->is_true = has_sent;
    }
    wait->members = script_check_members(lua, 2, call);
    wait->number = sim_turn_activity(world_of(lua), wait->members, kind);
    return wait_within(lua, wait);
}

/* native.forbid_retries(client) */
static int forbid_retries(lua_State *lua)
{
    const struct sim_hooks *hooks = script_target(lua)->hooks;
    if (hooks) {
        hooks->forbid_retries(world_of(lua), script_check_machine(lua, 1, call));
    }
    return 0;
}

/* native.refuse_minority() */
static int refuse_minority(lua_State *lua)
{
    script_error(lua, "%s: found no quorum, so these members cannot serve; add members, or the option steps",
                 call);
}

const luaL_Reg script_turn_natives[] = {{"admit_pivot", admit_pivot},
                                        {"await_activity", await_activity},
                                        {"await_last_step", await_last_step},
                                        {"begin_turn", begin_turn},
                                        {"cut_short", cut_short},
                                        {"forbid_retries", forbid_retries},
                                        {"refuse_minority", refuse_minority},
                                        {"restore_clock", restore_clock},
                                        {NULL, NULL}};
