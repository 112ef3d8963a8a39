/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/readable.h"

#include "sim/base/compare.h"
#include "sim/base/private_values.h"
#include "sim/script/object.h"
#include "sim/script/sandbox/sandbox.h"
#include "sim/world/options.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* A table that refers to itself ends at DEPTH_MAX, and a wide one when VALUES_MAX values have been printed. */
enum { DEPTH_MAX = 4, VALUES_MAX = 200, STRING_BYTES_MAX = 200 };

struct printer {
    lua_State *lua;
    int depth;
    int values_left;
};

static void push_value(struct printer *printer, int index);

static void push_quoted(lua_State *lua, int index, size_t size_max)
{
    size_t size = 0;
    const char *text = lua_tolstring(lua, index, &size);
    if (sim_value_is_private((struct base_bytes){(const uint8_t *)text, size})) {
        lua_pushliteral(lua, SIM_PRIVATE_TEXT);
        return;
    }

    size_t shown = size < size_max ? size : size_max;
    while (shown < size && shown > 0 && ((unsigned char)text[shown] & 0xc0) == 0x80) {
        shown--;
    }

    luaL_Buffer buffer;
    luaL_buffinit(lua, &buffer);
    luaL_addchar(&buffer, '"');
    for (size_t at = 0; at < shown; at++) {
        unsigned char byte = (unsigned char)text[at];
        char escape[8] = {(char)byte};
        if (byte == '"' || byte == '\\') {
            (void)snprintf(escape, sizeof escape, "\\%c", byte);
        } else if (byte == '\n') {
            (void)snprintf(escape, sizeof escape, "\\n");
        } else if (byte < ' ' || byte == 0x7f) {
            (void)snprintf(escape, sizeof escape, "\\x%02x", byte);
        }
        luaL_addstring(&buffer, escape);
    }
    luaL_addstring(&buffer, shown < size ? "…\"" : "\"");
    luaL_pushresult(&buffer);
}

static bool is_name(lua_State *lua, int index)
{
    size_t size = 0;
    const char *text = lua_type(lua, index) == LUA_TSTRING ? lua_tolstring(lua, index, &size) : "";
    for (size_t at = 0; at < size; at++) {
        if (!isalnum((unsigned char)text[at]) && text[at] != '_') {
            return false;
        }
    }
    return size > 0 && !isdigit((unsigned char)text[0]);
}

/* The key and the value are on top of the stack. Each field gets the same share of values, so that their order does not
 * matter. */
static void push_field(const struct printer *outer, int share)
{
    struct printer printer = {outer->lua, outer->depth, share};
    lua_State *lua = printer.lua;
    int key = lua_absindex(lua, -2);
    if (is_name(lua, key)) {
        (void)lua_pushfstring(lua, "%s = ", lua_tostring(lua, key));
    } else {
        lua_pushliteral(lua, "[");
        push_value(&printer, key);
        lua_pushliteral(lua, "] = ");
        lua_concat(lua, 3);
    }
    push_value(&printer, key + 1);
    lua_concat(lua, 2);
}

static bool is_in_list(lua_State *lua, int key, lua_Integer length)
{
    return lua_isinteger(lua, key) && lua_tointeger(lua, key) >= 1 && lua_tointeger(lua, key) <= length;
}

static int count_fields(lua_State *lua, int table, lua_Integer length)
{
    int count = 0;
    for (lua_pushnil(lua); lua_next(lua, table) != 0; lua_pop(lua, 1)) {
        count += !is_in_list(lua, -2, length);
    }
    return count;
}

/* Appends to the text on top of the stack. */
static void add_fields(struct printer *printer, int table, lua_Integer length)
{
    lua_State *lua = printer->lua;
    int count = count_fields(lua, table, length);
    const char *separator = length > 0 ? ", " : "";
    if (count > printer->values_left) {
        (void)lua_pushfstring(lua, "%s… %d fields", separator, count);
        lua_concat(lua, 2);
        return;
    }

    const char *fields[VALUES_MAX];
    int text = lua_gettop(lua);
    int slot = 0;
    lua_createtable(lua, count, 0); /* The table keeps the texts alive. */
    for (lua_pushnil(lua); lua_next(lua, table) != 0; lua_pop(lua, 1)) {
        if (!is_in_list(lua, -2, length) && slot < count) {
            push_field(printer, printer->values_left / count);
            fields[slot++] = lua_tostring(lua, -1);
            lua_rawseti(lua, text + 1, slot);
        }
    }
    qsort((void *)fields, (size_t)slot, sizeof fields[0], sim_compare_texts);

    for (int next = 0; next < slot; next++) {
        lua_pushvalue(lua, text);
        (void)lua_pushfstring(lua, "%s%s", next > 0 ? ", " : separator, fields[next]);
        lua_concat(lua, 2);
        lua_replace(lua, text);
    }
    lua_settop(lua, text);
    printer->values_left -= count;
}

static void push_table(struct printer *printer, int table)
{
    lua_State *lua = printer->lua;
    if (printer->depth == DEPTH_MAX) {
        lua_pushliteral(lua, "{…}");
        return;
    }

    lua_Integer length = 0; /* Up to the first hole, since Lua's own length depends on the table's history. */
    while (lua_rawgeti(lua, table, length + 1) != LUA_TNIL) {
        lua_pop(lua, 1);
        length++;
    }
    lua_pop(lua, 1);

    printer->depth++;
    lua_pushliteral(lua, "{");
    for (lua_Integer slot = 1; slot <= length; slot++) {
        (void)lua_pushstring(lua, slot > 1 ? ", " : "");
        if (printer->values_left <= 0) {
            (void)lua_pushfstring(lua, "… %I more", length - slot + 1);
            lua_concat(lua, 3);
            break;
        }
        (void)lua_rawgeti(lua, table, slot);
        push_value(printer, lua_gettop(lua));
        lua_remove(lua, -2);
        lua_concat(lua, 3);
    }

    printer->values_left = printer->values_left > 0 ? printer->values_left : 0;
    add_fields(printer, table, length);
    lua_pushliteral(lua, "}");
    lua_concat(lua, 2);
    printer->depth--;
}

static void push_value(struct printer *printer, int index)
{
    lua_State *lua = printer->lua;
    luaL_checkstack(lua, LUA_MINSTACK, "a value to print");
    printer->values_left--;

    const struct script_numbered *client = script_object_at(lua, index, &script_client_class);
    bool has_own_text = luaL_getmetafield(lua, index, "__tostring") != LUA_TNIL;
    lua_pop(lua, has_own_text ? 1 : 0);
    if (client) { /* As a timeline names it. */
        (void)lua_pushfstring(lua, "c%d", (int)sim_client_number((uint32_t)client->number));
    } else if (lua_type(lua, index) == LUA_TSTRING) {
        push_quoted(lua, index, printer->depth > 0 ? STRING_BYTES_MAX : SIZE_MAX);
    } else if (lua_istable(lua, index) && !has_own_text) {
        push_table(printer, index);
    } else {
        script_push_tostring(lua, index);
    }
}

void script_push_readable(lua_State *lua, int index, bool quotes_string)
{
    if (lua_type(lua, index) == LUA_TSTRING && !quotes_string) {
        lua_pushvalue(lua, index);
        return;
    }

    struct printer printer = {.lua = lua, .values_left = VALUES_MAX};
    push_value(&printer, lua_absindex(lua, index));
}
