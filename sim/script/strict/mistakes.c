/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/mistakes.h"

#include "sim/script/file.h"
#include "sim/script/run/run.h"
#include "sim/world/target/target.h"

#include <stdarg.h>
#include <stdio.h>

bool script_is_strict(const struct script_state *state)
{
    if (sim_target_or_default(state->sources->target)->choices.is_strict) {
        return true;
    }
    if (state->run) {
        return state->run->scenario->is_strict;
    }
    const struct script_reading *reading = state->reading;
    return reading && !reading->adding && script_get(reading->file, reading->wanted)->is_strict;
}

void script_mistake(lua_State *lua, const char *format, ...)
{
    const struct script_state *state = script_state_of(lua);
    if ((!state->run && !state->reading) || !script_is_strict(state)) {
        return;
    }

    char text[400];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);

    if (state->run && state->run->session) { /* A prompt catches the error, and lets its user try again. */
        script_error(lua, "%s", text);
    }
    script_doom(lua, SCRIPT_WRONG, "%s", text);
}

bool script_has_deadline(lua_State *lua, int index)
{
    if (!lua_istable(lua, index)) {
        return false;
    }
    bool is_given = lua_getfield(lua, index, "within") != LUA_TNIL;
    lua_pop(lua, 1);
    return is_given;
}
