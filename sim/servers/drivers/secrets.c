/* Values that a driver takes from the environment, and that no output may show. See sim/base/environment.h. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/lua_driver.h"

#include "sim/base/environment.h"

#include <stdlib.h>

enum { SECRET_BYTES_MIN = 6 }; /* A program prints shorter texts by chance. */

int driver_secret(lua_State *lua)
{
    struct driver_file *file = driver_context(lua);
    const char *name = luaL_checkstring(lua, 1);
    const char *value = getenv(name);
    if (!value) {
        script_error(lua, "secret: the environment variable %.60s is not set", name);
    }
    if (strlen(value) < SECRET_BYTES_MIN) {
        script_error(lua, "secret: %.60s has %zu bytes, expected at least %d, so that it can be masked", name,
                     strlen(value), SECRET_BYTES_MIN);
    }

    sim_environment_add(name, base_bytes_of(value));
    file->table.has_secrets = true;
    if (!file->server->binaries
             .initial) { /* The driver is being opened, and the value is part of its identity. */
        base_sha256_put(&file->sha, (struct base_bytes){(const uint8_t *)value, strlen(value) + 1});
    }
    (void)lua_pushstring(lua, value);
    return 1;
}

int driver_hide(lua_State *lua)
{
    const struct driver_file *file = driver_context(lua);
    struct base_bytes text = driver_bytes(lua, 1);
    char *hidden = file->table.has_secrets ? sim_environment_hide(&text, SIM_HIDE_LONG) : NULL;
    if (hidden) {
        driver_push_bytes(lua, text);
        free(hidden);
    } else {
        lua_settop(lua, 1);
    }
    return 1;
}
