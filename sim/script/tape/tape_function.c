/* Recovers a callback's source text and upvalues, so that a shrunk scenario can carry it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/tape/tape_function.h"

#include "sim/script/diagnostics/source.h"
#include "sim/script/fields.h"

/* From the "(" of the outermost function that spans these lines to its "end". */
static struct base_bytes find_body(struct base_bytes text, uint32_t first_line, uint32_t last_line)
{
    struct script_scanner scanner;
    script_scanner_init(&scanner, text);
    for (struct script_token token; (token = script_scan(&scanner)).kind != SCRIPT_TOKEN_END;) {
        if (token.line != first_line || !script_token_is(&token, "function")) {
            continue;
        }
        struct script_scanner inner = scanner;
        size_t start = 0;
        for (int depth = 1; depth > 0 && token.kind != SCRIPT_TOKEN_END;
             depth += script_token_nests(&token)) {
            token = script_scan(&inner);
            start = start == 0 && script_token_is(&token, "(") ? token.start : start;
        }
        if (token.line == last_line && token.kind != SCRIPT_TOKEN_END) {
            return (struct base_bytes){text.data + start, token.end - start};
        }
    }
    return (struct base_bytes){0};
}

static void push_upvalues(lua_State *lua, int function)
{
    lua_newtable(lua);
    const char *name;
    for (int i = 1; (name = lua_getupvalue(lua, function, i)) != NULL; i++) {
        lua_createtable(lua, 0, 3);
        lua_insert(lua, -2);
        lua_setfield(lua, -2, "value");
        script_field_text(lua, "name", name);
        lua_pushlightuserdata(lua, lua_upvalueid(lua, function, i));
        lua_setfield(lua, -2, "id");
        lua_rawseti(lua, -2, i);
    }
}

int script_tape_function(lua_State *lua)
{
    lua_Debug record;
    luaL_checktype(lua, 1, LUA_TFUNCTION);
    lua_pushvalue(lua, 1);
    (void)lua_getinfo(lua, ">S", &record);
    const struct script_source *source = script_source_named(script_state_of(lua)->sources, record.source);
    struct base_bytes body = {0};
    if (source) {
        body = find_body(base_buffer_view(&source->text), (uint32_t)record.linedefined,
                         (uint32_t)record.lastlinedefined);
    }
    if (body.size == 0) {
        return 0;
    }
    lua_pushliteral(lua, "function");
    (void)lua_pushlstring(lua, (const char *)body.data, body.size);
    lua_concat(lua, 2);
    push_upvalues(lua, 1);
    return 2;
}
