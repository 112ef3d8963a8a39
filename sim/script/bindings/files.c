/* read_file, list_files and stat_file of members and applications. Unlike c:exec, they start no process and take no
 * time, so the run and its checkers stay as they are. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/bindings/files.h"

#include "sim/script/fields.h"
#include "sim/script/needs.h"

#include <errno.h>
#include <string.h>

static const char *check_path(lua_State *lua, const char *call)
{
    script_need(lua, SIM_CAN_PROCESSES);
    struct base_bytes path = script_check_bytes(lua, 2, call);
    if (path.size == 0 || path.data[0] != '/' || memchr(path.data, '\0', path.size)) {
        script_argument_error(lua, 2, call, "an absolute path, such as \"/data\"");
    }
    return (const char *)path.data;
}

static int push_buffer(lua_State *lua)
{
    const struct base_buffer *buffer = lua_touserdata(lua, 1);
    (void)lua_pushlstring(lua, buffer->size > 0 ? (const char *)buffer->data : "", buffer->size);
    return 1;
}

/* Releases the buffer, also if Lua runs out of memory. */
static int push_result(lua_State *lua, const char *call, int error, struct base_buffer *buffer)
{
    lua_pushcfunction(lua, push_buffer);
    lua_pushlightuserdata(lua, buffer);
    int status = lua_pcall(lua, 1, 1, 0);
    base_buffer_release(buffer);
    if (status != LUA_OK) {
        return lua_error(lua);
    }
    if (error == EFBIG) {
        script_error(lua, "%s: found a file of more than %d MiB, which is the limit; use replay --copy", call,
                     SIM_READ_BYTES_MAX >> 20);
    }
    if (error == 0) {
        return 1;
    }
    lua_pushnil(lua);
    (void)lua_pushstring(lua, error == ENOENT    ? "not found"
                              : error == EISDIR  ? "is a directory"
                              : error == ENOTDIR ? "not a directory"
                              : error == EACCES  ? "belongs to the host"
                                                 : "not a regular file");
    return 2;
}

int script_read_file(lua_State *lua, sim_machine_number machine, const char *call)
{
    const char *path = check_path(lua, call);
    struct base_buffer bytes = {.allocator = &sim_memory};
    int error = script_target(lua)->read_file(script_run_check(lua, call)->world, machine, path, &bytes);
    return push_result(lua, call, error, &bytes);
}

int script_list_files(lua_State *lua, sim_machine_number machine, const char *call)
{
    const char *path = check_path(lua, call);
    struct base_buffer names = {.allocator = &sim_memory};
    int error = script_target(lua)->list_files(script_run_check(lua, call)->world, machine, path, &names);
    if (push_result(lua, call, error, &names) != 1) {
        return 2;
    }
    size_t size = 0;
    const char *all = lua_tolstring(lua, -1, &size);
    lua_newtable(lua);
    lua_Integer count = 0;
    for (const char *name = all; name < all + size; name += strlen(name) + 1) {
        (void)lua_pushstring(lua, name);
        lua_rawseti(lua, -2, ++count);
    }
    return 1;
}

int script_stat_file(lua_State *lua, sim_machine_number machine, const char *call)
{
    const char *path = check_path(lua, call);
    uint64_t size = 0;
    uint64_t inode = 0;
    int error =
        script_target(lua)->stat_file(script_run_check(lua, call)->world, machine, path, &size, &inode);
    if (error != 0) {
        return push_result(lua, call, error, &(struct base_buffer){.allocator = &sim_memory});
    }

    lua_newtable(lua);
    script_field_integer(lua, "size", (lua_Integer)size);
    script_field_integer(lua, "inode", (lua_Integer)inode);
    return 1;
}
