/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/internal_error.h"

#include "sim/script/state.h"

int script_internal_assert(lua_State *lua)
{
    const char *invariant = luaL_checkstring(lua, 2);
    if (!lua_toboolean(lua, 1)) {
        script_doom(lua, SCRIPT_UNJUDGED, SCRIPT_INTERNAL_ERROR "expected that %s", invariant);
    }
    return 0;
}
