/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/internal_error.h"

#include "sim/script/state.h"

#include <stdio.h>
#include <string.h>

void script_internal_error_notice(struct script_state *state, const char *text)
{
    static const char folder[] =
        "sim/script/lock_check/"; /* Lua begins the text with the error's position. */
    if (state->is_doomed || !state->run || strncmp(text, folder, strlen(folder)) != 0) {
        return;
    }

    (void)snprintf(state->doom_text, sizeof state->doom_text, SCRIPT_INTERNAL_ERROR "%s", text);
    state->doom_place_size = 0;
    state->is_doomed = true;
    state->doom = SCRIPT_UNJUDGED;
}

int script_internal_assert(lua_State *lua)
{
    const char *invariant = luaL_checkstring(lua, 2);
    if (!lua_toboolean(lua, 1)) {
        script_doom(lua, SCRIPT_UNJUDGED, SCRIPT_INTERNAL_ERROR "expected that %s", invariant);
    }
    return 0;
}
