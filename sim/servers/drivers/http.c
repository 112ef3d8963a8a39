/* The parser of HTTP responses, for network.lua. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/fields.h"
#include "sim/servers/drivers/lua_driver.h"

#include "sim/servers/server/protocols/http_parser.h"

#define PARSER_TYPE "http parser"

static int release(lua_State *lua)
{
    server_http_release(lua_touserdata(lua, 1));
    return 0;
}

int driver_http_parser(lua_State *lua)
{
    enum server_http_input input =
        lua_toboolean(lua, 1) ? SERVER_HTTP_RESPONSES_TO_HEAD : SERVER_HTTP_RESPONSES;
    server_http_init(lua_newuserdatauv(lua, sizeof(struct server_http_parser), 0), input);
    if (luaL_newmetatable(lua, PARSER_TYPE)) {
        script_state_set_finalizer(lua, release);
    }
    lua_setmetatable(lua, -2);
    return 1;
}

static void push_head(lua_State *lua, const struct server_http_parser *parser)
{
    struct base_bytes name;
    struct base_bytes value;
    lua_newtable(lua);
    script_field_integer(lua, "status", parser->status);
    lua_newtable(lua);
    for (struct base_bytes rest = base_buffer_view(&parser->headers);
         server_http_take_header(&rest, &name, &value);) {
        driver_push_bytes(lua, name);
        driver_push_bytes(lua, value);
        lua_rawset(lua, -3);
    }
    lua_setfield(lua, -2, "headers");
}

int driver_http_feed(lua_State *lua)
{
    struct server_http_parser *parser = luaL_checkudata(lua, 1, PARSER_TYPE);
    struct base_bytes rest = driver_bytes(lua, 2);
    bool has_ended = lua_toboolean(lua, 3);
    enum server_http_event event;
    luaL_Buffer body;
    luaL_buffinit(lua, &body);
    do {
        struct base_bytes piece = {0};
        event = server_http_next(parser, &rest, &piece);
        luaL_addlstring(&body, (const char *)piece.data, piece.size);
    } while (event == SERVER_HTTP_HEAD || event == SERVER_HTTP_BODY);
    luaL_pushresult(&body);
    if (event == SERVER_HTTP_MALFORMED) {
        lua_pushnil(lua);
        driver_push_bytes(lua, base_buffer_view(&parser->line));
        (void)lua_pushstring(lua, parser->expected);
        return 4;
    }
    if (event == SERVER_HTTP_END || (has_ended && server_http_ends_with_stream(parser))) {
        push_head(lua, parser);
        return 2;
    }
    return 1;
}
