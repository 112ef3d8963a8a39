/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/object.h"

#include "sim/base/nearest.h"
#include "sim/script/bindings/leader_search.h"
#include "sim/script/condition.h"
#include "sim/script/fields.h"
#include "sim/script/lines/log.h"
#include "sim/script/needs.h"
#include "sim/script/script.h"
#include "sim/script/strict/mistakes.h"
#include "sim/script/text.h"
#include "sim/script/value.h"

#include <assert.h>

enum { NAMES_MAX = 64 };

/* What the reference lists, for some methods are the prelude's. */
static size_t list_names(const struct script_class *class, const char *names[NAMES_MAX])
{
    uint32_t line_count = 0;
    const struct script_api_line *lines = script_api(&line_count);
    size_t count = 0;
    for (uint32_t i = 0; i < line_count; i++) {
        if (strstr(lines[i].of, class->name)) {
            assert(count < NAMES_MAX);
            names[count++] = lines[i].name;
        }
    }
    return count;
}

static bool is_among(const char *name, const char *const *names, size_t count)
{
    size_t i = 0;
    while (i < count && strcmp(names[i], name) != 0) {
        i++;
    }
    return i < count;
}

/* What others call the same. */
static const char *translate(const char *name)
{
    static const struct {
        const char *name;
        const char *own;
    } words[] = {{"kill", "crash"},      {"shutdown", "stop"},  {"terminate", "stop"},
                 {"reboot", "restart"},  {"freeze", "pause"},   {"suspend", "pause"},
                 {"unpause", "resume"},  {"write", "put"},      {"set", "put"},
                 {"read", "get"},        {"remove", "delete"},  {"cas", "txn"},
                 {"transaction", "txn"}, {"state", "role"},     {"nodes", "members"},
                 {"split", "partition"}, {"campaign", "elect"}, {"transfer_leadership", "move_leader"}};
    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
        if (strcmp(words[i].name, name) == 0) {
            return words[i].own;
        }
    }
    return name;
}

/* The name as it is written where it belongs, NULL when nothing has it. */
static const char *written_elsewhere(const char *name)
{
    uint32_t count = 0;
    const struct script_api_line *lines = script_api(&count);
    for (uint32_t i = 0; i < count; i++) {
        if (strcmp(lines[i].name, name) == 0) {
            return lines[i].written;
        }
    }
    return NULL;
}

_Noreturn void script_class_refuse(lua_State *lua, const struct script_class *class, const char *name)
{
    const char *names[NAMES_MAX] = {NULL};
    size_t count = list_names(class, names);
    const char *own = translate(name);
    const char *nearest = is_among(own, names, count) ? own : NULL;
    const char *elsewhere = nearest ? NULL : written_elsewhere(own);
    const char *article = class == &script_app_class ? "an" : "a";
    if (script_may_be_caught(lua)) { /* That would hide it. */
        const char *meant = nearest ? nearest : sim_nearest(name, names, count);
        if (meant) {
            script_mistake(lua, "unknown field \"%.60s\" of %s %s, did you mean \"%s\"?", name, article,
                           class->name, meant);
        }
        script_mistake(lua, "unknown field \"%.60s\" of %s %s", name, article, class->name);
    }
    if (strcmp(name, "campaign") == 0 && class != &script_client_class) {
        elsewhere = "c:inject(\"campaign\", {on = m}), or c:move_leader(m)";
    }
    if (strcmp(name, "slow_disk") == 0) {
        elsewhere = "m:disk{sync = d}";
    }
    if (strcmp(name, "keep_alive") == 0 && class == &script_lease_class) {
        elsewhere = "lease:auto(true), which keeps renewing, or lease:keepalive(), which renews once";
    }
    if (class == &script_client_class && (strcmp(name, "crash") == 0 || strcmp(name, "power_off") == 0)) {
        elsewhere = "c:isolate(client), which silences the client as a crash would";
    }
    if (class == &script_member_class && strncmp(name, "copy", strlen("copy")) == 0) {
        elsewhere = "m:image(), which copies the data directory for m:restart{image=}";
    }
    if (elsewhere) {
        script_error(lua, "unknown field \"%.60s\" of %s %s, did you mean %s?", name, article, class->name,
                     elsewhere);
    }
    nearest = nearest ? nearest : sim_nearest(name, names, count);
    if (nearest) {
        script_error(lua, "unknown field \"%.60s\" of %s %s, did you mean \"%s\"?", name, article, class->name,
                     nearest);
    }
    char known[700];
    size_t used = 0;
    known[0] = '\0';
    for (size_t i = 0; i < count && used + 40 < sizeof known; i++) {
        size_t size = strlen(names[i]);
        memcpy(known + used, i > 0 ? ", " : "", i > 0 ? 2 : 0);
        used += i > 0 ? 2 : 0;
        memcpy(known + used, names[i], size + 1);
        used += size;
    }
    script_error(lua, "unknown field \"%.60s\" of %s %s, expected one of: %s", name, article, class->name,
                 known);
}

static const struct script_class *class_of(lua_State *lua)
{
    return lua_touserdata(lua, lua_upvalueindex(1));
}

static int look_up(lua_State *lua, int status, lua_KContext context)
{
    (void)status;
    (void)context;
    const struct script_class *class = class_of(lua);
    const void *object = lua_touserdata(lua, 1);
    lua_pushvalue(lua, 2);
    int type = lua_rawget(lua, lua_upvalueindex(2));
    if (type == LUA_TNIL && class == &script_member_class && lua_type(lua, 2) == LUA_TSTRING &&
        strcmp(lua_tostring(lua, 2), "start") == 0) {
        (void)lua_getfield(lua, 1, "restart");
        return 1;
    }
    if (type != LUA_TNIL && !sim_target_can(script_target(lua), SIM_CAN_MODEL)) {
        script_need_method(lua, class->name, lua_tostring(lua, 2));
    }
    const struct script_run *run = script_state_of(lua)->run;
    if (type != LUA_TNIL && run && run->lines) {
        script_line_log_access(run->lines, class, object, lua_tostring(lua, 2));
    }
    if (type == LUA_TFUNCTION) {
        return 1;
    }
    if (type == LUA_TNUMBER) {
        class->get(lua, object, (size_t)lua_tointeger(lua, -1));
        return 1;
    }
    if (class->get_slot && lua_type(lua, 2) == LUA_TNUMBER) {
        class->get_slot(lua, object, 2);
        return 1;
    }
    if (lua_type(lua, 2) != LUA_TSTRING) {
        char found[96];
        script_describe(lua, 2, found);
        script_error(lua, "found %s as the name of a field of a %s", found, class->name);
    }
    script_class_refuse(lua, class, lua_tostring(lua, 2));
}

/* The search goes through c:leader(), so that a tape records it. */
static int on_index(lua_State *lua)
{
    if (script_target(lua)->hooks && lua_type(lua, 2) == LUA_TSTRING && script_leader_is_needed(lua, lua_tostring(lua, 2))) {
        (void)script_class_method(lua, &script_cluster_class, "leader");
        (void)script_object_new(lua, &script_cluster_class, 1);
        lua_callk(lua, 1, 0, 0, look_up);
    }
    return look_up(lua, LUA_OK, 0);
}

static int on_newindex(lua_State *lua)
{
    char found[96];
    script_describe(lua, 2, found);
    script_error(lua, "cannot assign to %s of a %s: its fields are read-only", found, class_of(lua)->name);
}

static int on_tostring(lua_State *lua)
{
    const struct script_class *class = class_of(lua);
    char text[64];
    class->print(lua_touserdata(lua, 1), text);
    (void)lua_pushstring(lua, text);
    return 1;
}

static int on_len(lua_State *lua)
{
    const struct script_class *class = class_of(lua);
    lua_pushinteger(lua, class->count(lua, lua_touserdata(lua, 1)));
    return 1;
}

static void add_metamethod(lua_State *lua, const struct script_class *class, const char *name,
                           lua_CFunction call)
{
    lua_pushlightuserdata(lua, (void *)(uintptr_t) class);
    lua_pushvalue(lua, -2); /* The names. */
    lua_pushcclosure(lua, call, 2);
    lua_setfield(lua, -3, name);
}

void script_class_open(lua_State *lua, const struct script_class *class)
{
    (void)luaL_newmetatable(lua, class->name); /* Sets __name. */
    lua_newtable(lua);
    luaL_setfuncs(lua, class->methods, 0);
    for (size_t i = 0; i < class->field_count; i++) {
        script_field_integer(lua, class->fields[i], (lua_Integer)i);
    }
    add_metamethod(lua, class, "__index", on_index);
    add_metamethod(lua, class, "__newindex", on_newindex);
    add_metamethod(lua, class, "__tostring", on_tostring);
    if (class->count) {
        add_metamethod(lua, class, "__len", on_len);
    }
    lua_rawsetp(lua, LUA_REGISTRYINDEX, class);
    script_field_flag(lua, "__metatable", 0);
    lua_pop(lua, 1);
}

void script_class_add(lua_State *lua, const struct script_class *class, const char *name)
{
    (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, class);
    lua_pushvalue(lua, -2);
    lua_setfield(lua, -2, name);
    lua_pop(lua, 2);
}

bool script_class_method(lua_State *lua, const struct script_class *class, const char *name)
{
    (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, class);
    int type = lua_getfield(lua, -1, name);
    lua_remove(lua, -2);
    if (type != LUA_TFUNCTION) {
        lua_pop(lua, 1);
    }
    return type == LUA_TFUNCTION;
}

void *script_object_new(lua_State *lua, const struct script_class *class, size_t size)
{
    void *object = lua_newuserdatauv(lua, size, 1);
    memset(object, 0, size);
    luaL_setmetatable(lua, class->name);
    return object;
}

void *script_object_at(lua_State *lua, int index, const struct script_class *class)
{
    return luaL_testudata(lua, index, class->name);
}

void *script_object_self(lua_State *lua, const struct script_class *class, const char *method)
{
    void *object = script_object_at(lua, 1, class);
    if (!object) {
        char found[96];
        script_describe(lua, 1, found);
        script_error(lua, "%s: found %s, expected a %s: write it with a colon, as in x:%s(…)", method, found,
                     class->name, method);
    }
    return object;
}

bool script_object_order(lua_State *lua, int index, int *rank, uint64_t *number)
{
    static const struct script_class *const classes[] = {&script_member_class, &script_client_class,
                                                         &script_lease_class, &script_app_class};
    for (int i = 0; i < 4; i++) {
        const struct script_numbered *object = script_object_at(lua, index, classes[i]);
        if (object) {
            *rank = i;
            *number = object->number;
            return true;
        }
    }
    return false;
}
