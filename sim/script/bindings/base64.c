/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/bindings/base64.h"

#include "sim/base/base64.h"

#include <lauxlib.h>

static struct base_bytes first_argument(lua_State *lua)
{
    struct base_bytes bytes;
    bytes.data = (const uint8_t *)luaL_checklstring(lua, 1, &bytes.size);
    return bytes;
}

int script_base64_encode(lua_State *lua)
{
    struct base_bytes bytes = first_argument(lua);
    luaL_Buffer text;
    sim_base64_encode(bytes, luaL_buffinitsize(lua, &text, SIM_BASE64_SIZE(bytes.size)));
    luaL_pushresultsize(&text, SIM_BASE64_SIZE(bytes.size));
    return 1;
}

int script_base64_decode(lua_State *lua)
{
    struct base_bytes text = first_argument(lua);
    luaL_Buffer bytes;
    size_t size = sim_base64_decode(text, (uint8_t *)luaL_buffinitsize(lua, &bytes, text.size));
    if (size == SIZE_MAX) {
        return 0;
    }
    luaL_pushresultsize(&bytes, size);
    return 1;
}
