/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/faults/fuzzer.h"

#include "sim/script/arguments.h"
#include "sim/script/inventory/tried.h"
#include "sim/script/modules.h"
#include "sim/script/run/inputs.h"
#include "sim/script/run/run.h"
#include "sim/script/scenario.h"
#include "sim/script/state.h"
#include "sim/script/value.h"

static const char call[] = "fuzzer \"name\" {…}";

/* native.wrong(value, place, expected) */
static int wrong(lua_State *lua)
{
    script_argument_error(lua, 1, lua_tostring(lua, 2), lua_tostring(lua, 3));
}

/* native.assertion_count(): how many assertions the run has evaluated. */
static int get_assertion_count(lua_State *lua)
{
    lua_pushinteger(lua, (lua_Integer)script_run_check(lua, call)->expects);
    return 1;
}

/* native.count_invariant(name, has_checked) */
static int count_invariant(lua_State *lua)
{
    script_input_count(script_run_check(lua, call), CHECK_EVIDENCE_USED_INVARIANT, lua_tostring(lua, 1),
                       lua_toboolean(lua, 2) != 0);
    return 0;
}

/* native.skip_invariant(name, capability) */
static int skip_invariant(lua_State *lua)
{
    check_skipped(sim_world_check(script_run_check(lua, call)->world), CHECK_EVIDENCE_SKIPPED_INVARIANT,
                  lua_tostring(lua, 1), lua_tostring(lua, 2));
    return 0;
}

/* native.announce_fault(kind): other seeds may draw it. */
static int announce_fault(lua_State *lua)
{
    inventory_count(script_run_check(lua, call)->world, lua_tostring(lua, 1), false);
    return 0;
}

/* native.scenario_field(n): the name of a scenario's nth field, or nil. */
static int get_scenario_field(lua_State *lua)
{
    lua_pushstring(lua, script_scenario_field((size_t)lua_tointeger(lua, 1) - 1));
    return 1;
}

/* The name is the upvalue. */
static int declare(lua_State *lua)
{
    static const luaL_Reg native[] = {{"announce_fault", announce_fault},
                                      {"assertion_count", get_assertion_count},
                                      {"count_invariant", count_invariant},
                                      {"scenario_field", get_scenario_field},
                                      {"skip_invariant", skip_invariant},
                                      {"wrong", wrong},
                                      {NULL, NULL}};
    if (!lua_istable(lua, 1)) {
        script_argument_error(lua, 1, call, "a table");
    }

    lua_newtable(lua);
    luaL_setfuncs(lua, native, 0);
    script_module_open(lua, "faults.fuzzer");
    lua_pushvalue(lua, lua_upvalueindex(1));
    lua_pushvalue(lua, 1);
    lua_call(lua, 2, 0);
    return 0;
}

int script_call_fuzzer(lua_State *lua)
{
    if (!script_state_of(lua)->reading) {
        script_error(lua, "fuzzer: must be declared at the top level of a file, not inside run");
    }

    (void)script_check_text(lua, 1, call);
    lua_settop(lua, 1);
    lua_pushcclosure(lua, declare, 1);
    return 1;
}
