/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/bindings/unique_value.h"

#include "sim/script/run/run.h"
#include "sim/world/client/values.h"
#include "sim/world/target/target.h"

static int push_value(lua_State *lua, enum sim_value_range range)
{
    struct sim_world *world = script_run_check(lua, "unique_value(usual)")->world;
    if (lua_isnoneornil(lua, 1) || sim_target_can(sim_world_options(world)->target, SIM_CAN_PROCESSES)) {
        (void)lua_pushfstring(lua, "%d", (int)sim_unique_value(world, range));
    } else {
        lua_settop(lua, 1);
    }
    return 1;
}

int script_call_unique_value(lua_State *lua)
{
    return push_value(lua, SIM_VALUES_OF_SCRIPT);
}

int script_call_built_in_value(lua_State *lua)
{
    return push_value(lua, SIM_VALUES_OF_BUILT_IN_CALLS);
}
