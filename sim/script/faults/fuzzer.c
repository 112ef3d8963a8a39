/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/faults/fuzzer.h"

#include "sim/script/arguments.h"
#include "sim/script/modules.h"
#include "sim/script/state.h"
#include "sim/script/value.h"

static const char call[] = "fuzzer \"name\" {…}";

/* native.wrong(value, place, expected) */
static int wrong(lua_State *lua)
{
    script_argument_error(lua, 1, lua_tostring(lua, 2), lua_tostring(lua, 3));
}

/* The name is the upvalue. */
static int declare(lua_State *lua)
{
    if (!lua_istable(lua, 1)) {
        script_argument_error(lua, 1, call, "a table");
    }

    lua_newtable(lua);
    lua_pushcfunction(lua, wrong);
    lua_setfield(lua, -2, "wrong");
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
