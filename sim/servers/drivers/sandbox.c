/* A driver's Lua state. It is a scenario's sandbox, with the same limits and error messages. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/lua_driver.h"

#include "sim/base/nearest.h"
#include "sim/script/bindings/base64.h"
#include "sim/script/internal_error.h"
#include "sim/script/json.h"
#include "sim/script/modules.h"
#include "sim/script/value.h"

enum { NAMES_MAX = 128, DATA_DEPTH_MAX = 3 };

struct loading {
    struct driver_file *file;
    const char *user;
    const luaL_Reg *natives;
    void *context;
};

void *driver_context(lua_State *lua)
{
    return lua_touserdata(lua, lua_upvalueindex(1));
}

struct base_bytes driver_bytes(lua_State *lua, int index)
{
    size_t size = 0;
    const char *text = luaL_optlstring(lua, index, "", &size);
    return (struct base_bytes){(const uint8_t *)text, size};
}

void driver_push_bytes(lua_State *lua, struct base_bytes bytes)
{
    (void)lua_pushlstring(lua, (const char *)bytes.data, bytes.size);
}

static void read_words(lua_State *lua, int index, const char *key, struct server_arguments *out)
{
    (void)lua_getfield(lua, index, key);
    for (lua_Integer i = 1; lua_rawgeti(lua, -1, i) != LUA_TNIL; i++) {
        server_arguments_add(out, "%s", lua_tostring(lua, -1));
        lua_pop(lua, 1);
    }
    lua_pop(lua, 2);
}

void driver_read_command(lua_State *lua, int index, const struct driver_file *file,
                         struct server_command *out)
{
    read_words(lua, index, "arguments", &out->arguments);
    read_words(lua, index, "environment", &out->environment);
    (void)lua_getfield(lua, index, "directory");
    out->directory = lua_tostring(lua, -1);
    out->binary = server_binary_named(&file->server->binaries, out->arguments.items[0]);
}

/* A message handler: adds the driver's file and line. */
static int locate_error(lua_State *lua)
{
    char text[SCRIPT_TEXT_MAX];
    script_error_text(lua, NULL, text);
    (void)lua_pushstring(lua, text);
    return 1;
}

/* native.place(function) returns "FILE:LINE", or false for a function that is not from a file of the driver. */
static int place(lua_State *lua)
{
    lua_Debug record;
    (void)lua_getinfo(lua, ">S", &record);
    if (record.source[0] != '@') {
        lua_pushboolean(lua, false);
        return 1;
    }
    (void)lua_pushfstring(lua, "%s:%d", record.source + 1, record.linedefined);
    return 1;
}

/* native.arity(function) is huge if the function takes any number of arguments. */
static int arity(lua_State *lua)
{
    lua_Debug record;
    (void)lua_getinfo(lua, ">u", &record);
    lua_pushinteger(lua, record.isvararg ? LUA_MAXINTEGER : record.nparams);
    return 1;
}

static int describe(lua_State *lua)
{
    char text[96];
    script_describe(lua, 1, text);
    (void)lua_pushstring(lua, text);
    return 1;
}

/* native.nearest(word, names) */
static int nearest(lua_State *lua)
{
    const char *names[NAMES_MAX];
    size_t count = 0;
    while (count < NAMES_MAX && lua_rawgeti(lua, 2, (lua_Integer)count + 1) == LUA_TSTRING) {
        names[count++] = lua_tostring(lua, -1);
        lua_pop(lua, 1);
    }
    (void)lua_pushstring(lua, sim_nearest(luaL_checkstring(lua, 1), names, count));
    return 1;
}

/* Pushes the result of a module. `require` is the stack index of that function. */
static void push_module(lua_State *lua, int require, const char *name)
{
    lua_pushvalue(lua, require);
    (void)lua_pushstring(lua, name);
    lua_call(lua, 1, 1);
}

static void share_first_boot(lua_State *lua, int shared, const struct driver_first_boot *first_boot)
{
    lua_pushboolean(lua, first_boot->is_running || first_boot->is_repeated);
    lua_setfield(lua, shared, "is_first_boot");
    if (first_boot->first_victim != 0) {
        lua_pushinteger(lua, first_boot->first_victim);
        lua_setfield(lua, shared, "first_victim");
    }
    if (first_boot->learned.count > 0) {
        lua_pushcfunction(lua, script_json_decode);
        (void)lua_pushstring(lua, first_boot->learned.items[0]);
        lua_call(lua, 1, 1);
        lua_setfield(lua, shared, "learned");
    }
}

static int sha256(lua_State *lua)
{
    struct base_sha256 sha;
    uint8_t digest[BASE_SHA256_SIZE];
    base_sha256_init(&sha);
    base_sha256_put(&sha, driver_bytes(lua, 1));
    base_sha256_end(&sha, digest);
    driver_push_bytes(lua, (struct base_bytes){digest, sizeof digest});
    return 1;
}

/* Whether the value on top of the stack has no code, and at most `depth` levels of tables. */
static bool is_plain_data(lua_State *lua, int depth)
{
    if (!lua_istable(lua, -1)) {
        return lua_isstring(lua, -1) || lua_isboolean(lua, -1);
    }
    if (depth == 0) {
        return false;
    }

    int top = lua_gettop(lua);
    bool is_plain = lua_getmetatable(lua, top) == 0;
    lua_pushnil(lua);
    while (is_plain && lua_next(lua, top) != 0) {
        is_plain = is_plain_data(lua, depth - 1);
        lua_pop(lua, 1);
    }
    lua_settop(lua, top);
    return is_plain;
}

static int load(lua_State *lua)
{
    static const luaL_Reg common[] = {{"assert", script_internal_assert},
                                      {"locate_error", locate_error},
                                      {"place", place},
                                      {"arity", arity},
                                      {"describe", describe},
                                      {"nearest", nearest},
                                      {"json_encode", script_json_encode},
                                      {"sha256", sha256},
                                      {"base64_encode", script_base64_encode},
                                      {"base64_decode", script_base64_decode},
                                      {"http_parser", driver_http_parser},
                                      {"http_feed", driver_http_feed},
                                      {"json_decode", script_json_decode},
                                      {NULL, NULL}};
    static const luaL_Reg of_file[] = {{"secret", driver_secret}, {"hide", driver_hide}, {NULL, NULL}};
    const struct loading *loading = lua_touserdata(lua, 1);
    struct script_source *source = &loading->file->sources.items[0];

    /* native.shared has the driver's file and table, and the state that several modules use. */
    lua_newtable(lua);
    int shared = lua_gettop(lua);
    (void)lua_pushstring(lua, source->path);
    lua_setfield(lua, shared, "path");
    driver_push_bytes(lua, base_buffer_view(&source->text));
    lua_setfield(lua, shared, "text");
    share_first_boot(lua, shared, &loading->file->first_boot);

    luaL_newlib(lua, common);
    lua_pushlightuserdata(lua, loading->file);
    luaL_setfuncs(lua, of_file, 1);
    lua_pushlightuserdata(lua, loading->context);
    luaL_setfuncs(lua, loading->natives, 1);
    lua_pushvalue(lua, shared);
    lua_setfield(lua, -2, "shared");
    script_module_push_require(lua);
    int require = lua_gettop(lua);

    /* These load while the scenario's globals are still there. */
    push_module(lua, require, "drivers.operations");
    push_module(lua, require, "drivers.program");
    push_module(lua, require, "drivers.globals");

    script_source_load(lua, source);
    lua_call(lua, 0, 1);
    if (is_plain_data(lua, DATA_DEPTH_MAX)) {
        /* Only our own modules run from here on. The hook that finds endless loops slows each of their instructions. */
        lua_sethook(lua, NULL, 0, 0);
    }
    lua_setfield(lua, shared, "driver");
    push_module(lua, require, loading->user);
    return 1;
}

bool driver_call(struct script_state *state, lua_CFunction function, void *argument,
                 char error[SCRIPT_TEXT_MAX])
{
    lua_State *lua = state->lua;
    script_state_begin_step(state);
    script_state_collect(state); /* Otherwise only the count hook would. */
    lua_pushcfunction(lua, locate_error);
    lua_pushcfunction(lua, function);
    lua_pushlightuserdata(lua, argument);
    bool is_good = lua_pcall(lua, 1, 1, -3) == LUA_OK;
    lua_remove(lua, -2);
    if (!is_good) {
        (void)snprintf(error, SCRIPT_TEXT_MAX, "%s", lua_tostring(lua, -1));
    }
    return is_good;
}

struct script_state *driver_state_new(struct driver_file *file, uint64_t seed, const char *user,
                                      const luaL_Reg *natives, void *context, char error[SCRIPT_TEXT_MAX])
{
    struct loading loading = {file, user, natives, context};
    struct script_state *state = script_state_new(&file->sources, NULL, 0, seed);
    sim_random_init(&state->random, seed, 1, 0, SIM_FOR_SCRIPT); /* Not the scenario's stream. */
    if (!driver_call(state, load, &loading, error)) {
        script_state_free(state);
        return NULL;
    }
    return state;
}
