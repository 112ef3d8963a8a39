/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/data.h"

void script_data_read(lua_State *lua, const struct script_path *path, struct sim_options *out)
{
    static const struct script_key size = {.name = "data", .type = SCRIPT_BYTES, .max = UINT64_C(1) << 40};
    if (!lua_isnil(lua, -1)) {
        script_read_value(lua, -1, path, &size, &out->data.size_bytes);
    }
}
