/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/check/finding/rig/values.h"

#include "sim/check/check.h"

#include <assert.h>
#include <ctype.h>
#include <string.h>

static const char storage[] = "rig storage"; /* A list in the registry. */

void rig_values_release(lua_State *lua)
{
    lua_newtable(lua);
    lua_setfield(lua, LUA_REGISTRYINDEX, storage);
}

static void *allocate(lua_State *lua, size_t size)
{
    (void)luaL_getsubtable(lua, LUA_REGISTRYINDEX, storage);
    void *memory = memset(lua_newuserdatauv(lua, size, 0), 0, size);
    lua_rawseti(lua, -2, luaL_len(lua, -2) + 1);
    lua_pop(lua, 1);
    return memory;
}

static uint64_t constant_of(lua_State *lua, const char *prefix, const char *word, size_t size)
{
    char name[80];
    (void)snprintf(name, sizeof name, "%s%.*s", prefix, (int)size, word);
    for (char *at = name; *at != '\0'; at++) {
        *at = (char)toupper((unsigned char)*at);
    }

    for (const struct rig_constant *constant = rig_constants; constant->name; constant++) {
        if (strcmp(constant->name, name) == 0) {
            return constant->value;
        }
    }
    return (uint64_t)luaL_error(lua, "layouts.c lacks the constant %s", name);
}

uint64_t rig_number(lua_State *lua, int index, const char *prefix)
{
    if (lua_isboolean(lua, index)) {
        return (uint64_t)lua_toboolean(lua, index);
    }
    if (lua_type(lua, index) != LUA_TSTRING) {
        return (uint64_t)luaL_optinteger(lua, index, 0);
    }

    uint64_t number = 0;
    for (const char *word = lua_tostring(lua, index); *word != '\0'; word += strspn(word, " ")) {
        number |= constant_of(lua, prefix, word, strcspn(word, " "));
        word += strcspn(word, " ");
    }
    return number;
}

struct base_bytes rig_bytes(lua_State *lua, int index)
{
    size_t size = 0;
    const char *text = luaL_optlstring(lua, index, "", &size);
    return (struct base_bytes){memcpy(allocate(lua, size + 1), text, size), size};
}

static const struct rig_layout *layout_of(const char *type)
{
    const struct rig_layout *layout = rig_layouts;
    while (strcmp(layout->name, type) != 0) {
        layout++;
        assert(layout->name);
    }
    return layout;
}

static void store_number(void *out, size_t size, uint64_t number)
{
    if (size == sizeof(uint64_t)) {
        *(uint64_t *)out = number;
    } else if (size == sizeof(uint32_t)) {
        *(uint32_t *)out = (uint32_t)number;
    } else {
        assert(size == sizeof(bool));
        *(bool *)out = number != 0;
    }
}

static void store_pointer(void *out, const void *pointer)
{
    memcpy(out, &pointer, sizeof pointer);
}

static void store_struct(lua_State *lua, int index, const char *type, char *out);

static void store_field(lua_State *lua, int index, const struct rig_field *field, char *parent)
{
    void *out = parent + field->offset;
    size_t length = lua_rawlen(lua, index);

    switch (field->form) {
    case RIG_NUMBER:
        store_number(out, field->size, rig_number(lua, index, field->type));
        break;
    case RIG_BYTES:
        *(struct base_bytes *)out = rig_bytes(lua, index);
        break;
    case RIG_TEXT:
    case RIG_DATA:
        store_pointer(out, rig_bytes(lua, index).data);
        break;
    case RIG_IDS:
        assert(length * sizeof(uint64_t) <= field->size);
        memcpy(out, rig_list(lua, index, "number"), length * sizeof(uint64_t));
        break;
    case RIG_STRUCT:
        store_struct(lua, index, field->type, out);
        break;
    case RIG_POINTER:
        store_pointer(out, rig_struct(lua, index, field->type));
        break;
    case RIG_LIST:
        store_pointer(out, rig_list(lua, index, field->type));
        break;
    }

    if (field->form == RIG_IDS || field->form == RIG_LIST || field->form == RIG_DATA) {
        store_number(parent + field->count_offset, sizeof(uint32_t), length);
    }
}

static void store_struct(lua_State *lua, int index, const char *type, char *out)
{
    const struct rig_field *fields = layout_of(type)->fields;
    luaL_checkstack(lua, LUA_MINSTACK, type);
    if (fields->name[0] == '\0') { /* The type is a single value. */
        store_field(lua, index, fields, out);
        return;
    }

    luaL_checktype(lua, index, LUA_TTABLE);
    for (lua_pushnil(lua); lua_next(lua, index); lua_pop(lua, 1)) {
        const struct rig_field *field = fields;
        while (field->name && strcmp(field->name, luaL_checkstring(lua, -2)) != 0) {
            field++;
        }

        if (!field->name) {
            (void)luaL_error(lua, "layouts.c lacks the field %s of struct %s", lua_tostring(lua, -2), type);
        } else if (lua_toboolean(lua, -1)) {
            store_field(lua, lua_gettop(lua), field, out);
        }
    }
}

void *rig_struct(lua_State *lua, int index, const char *type)
{
    if (!lua_toboolean(lua, index)) {
        return NULL;
    }

    char *out = allocate(lua, layout_of(type)->size);
    store_struct(lua, index, type, out);
    return out;
}

void *rig_list(lua_State *lua, int index, const char *type)
{
    luaL_checktype(lua, index, LUA_TTABLE);
    size_t size = layout_of(type)->size;
    size_t count = lua_rawlen(lua, index);

    char *out = allocate(lua, count * size);
    for (size_t slot = 0; slot < count; slot++) {
        (void)lua_rawgeti(lua, index, (lua_Integer)slot + 1);
        store_struct(lua, lua_gettop(lua), type, out + slot * size);
        lua_pop(lua, 1);
    }
    return out;
}
