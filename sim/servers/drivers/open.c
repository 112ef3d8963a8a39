/* Opens a driver file: declaration.lua checks its fields and passes them to the natives here. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/lua_driver.h"

#include "core/base/hash.h"
#include "sim/base/memory.h"
#include "sim/check/client/other_clients.h"
#include "sim/script/bindings/operation.h"
#include "sim/script/needs.h"
#include "sim/servers/drivers/raft/observer.h"
#include "sim/servers/server/host/identity.h"
#include "sim/servers/server/host/inputs.h"
#include "sim/servers/server/members/members.h"

#include <assert.h>
#include <stdlib.h>

/* native.begin(name, the server's program, image or nil, where that is declared, a recogniser, whether clients are
 * programs) returns the names from --server-binary, and whether the driver's programs come from a service's image. */
static int begin(lua_State *lua)
{
    struct driver_file *file = driver_context(lua);
    struct server *server = file->server;
    char error[SERVER_ERROR_MAX];
    (void)snprintf(file->name, sizeof file->name, "%s", luaL_checkstring(lua, 1));
    (void)snprintf(file->program, sizeof file->program, "%s", luaL_checkstring(lua, 2));
    server->binaries.runs_scripts = true;
    driver_find_members(lua, 5);
    if (server->members && !lua_toboolean(lua, 6)) { /* A server's image lacks what client programs need. */
        if (!server_members_use_image(server, error)) {
            script_error(lua, "%s", error);
        }
        lua_newtable(lua);
        lua_pushboolean(lua, true);
        return 2;
    }
    if (!server->binaries.image && lua_isstring(lua, 3) &&
        !driver_open_image(file, lua_tostring(lua, 3), error)) {
        (void)lua_pushfstring(lua, "%s: %s", luaL_checkstring(lua, 4), error);
        return lua_error(lua);
    }
    if (!server->binaries.image) {
        driver_mount_system(file);
    }
    lua_newtable(lua);
    for (uint32_t i = 0; i < server->options.binary_count; i++) {
        if (!server_binaries_add_option(&server->binaries, &file->table, server->options.binaries[i],
                                        error)) {
            script_error(lua, "%.*s", (int)strcspn(error, "\n"), error);
        }
        (void)lua_pushstring(lua, server->binaries.items[i].name);
        lua_rawseti(lua, -2, (lua_Integer)i + 1);
    }
    return 1;
}

/* native.declare(the name of a checker, of a guarantee about syncs, or of a capability) */
static int declare(lua_State *lua)
{
    struct driver_file *file = driver_context(lua);
    const char *name = luaL_checkstring(lua, 1);
    for (int i = 0; i < CHECK_COUNT; i++) {
        file->table.guarantees |= (uint64_t)(strcmp(check_info((enum check_judge)i)->name, name) == 0) << i;
    }
    file->table.syncs_writes |= strcmp(name, "synced_writes") == 0;
    file->table.syncs_renames |= strcmp(name, "synced_renames") == 0;
    if (file->table.syncs_writes || file->table.syncs_renames) {
        file->table.guarantees |= CHECK_BIT(PERSISTED);
        file->table.observations |= CHECK_SEES_SYNCS;
    }
    for (int i = 0; script_offers[i]; i++) {
        file->table.capabilities |= (uint64_t)(strcmp(script_offers[i], name) == 0) << i;
    }
    return 0;
}

/* native.set_rules(JSON), as sim_target.rules */
static int set_rules(lua_State *lua)
{
    struct driver_file *file = driver_context(lua);
    server_arguments_add(&file->rules, "%s", luaL_checkstring(lua, 1));
    file->server->target.rules = file->rules.items[0];
    return 0;
}

/* native.claims() returns the ids of etcd's claims. */
static int list_claims(lua_State *lua)
{
    static const char *const ids[] = {
#define CLAIM(id, ...) id,
#include "sim/campaign/claims.def"
    };
    lua_newtable(lua);
    for (size_t i = 0; i < sizeof ids / sizeof ids[0]; i++) {
        (void)lua_pushstring(lua, ids[i]);
        lua_rawseti(lua, -2, (lua_Integer)i + 1);
    }
    return 1;
}

/* native.set_hooks(claims, add_before_start, stop_before_remove, modes as a set) */
static int set_hooks(lua_State *lua)
{
    struct driver_file *file = driver_context(lua);
    for (lua_Integer i = 1; lua_rawgeti(lua, 1, i) == LUA_TSTRING; i++) {
        server_arguments_add(&file->claims, "%s", lua_tostring(lua, -1));
        lua_pop(lua, 1);
    }
    file->hooks.claims = (const char *const *)file->claims.items;
    file->hooks.claim_count = file->claims.count;
    file->hooks.adds_before_start = lua_toboolean(lua, 2);
    file->hooks.stops_before_remove = lua_toboolean(lua, 3);
    file->hooks.has_own_copies = lua_toboolean(lua, 5);
    file->hooks.has_sticky_leases = lua_toboolean(lua, 7);
    file->hooks.ttl_factor = luaL_checknumber(lua, 8);
    file->hooks.has_leave = lua_toboolean(lua, 9);
    file->hooks.fixed_ttl_s = (uint32_t)lua_tointeger(lua, 10);
    if (lua_toboolean(lua, 6)) {
        file->hooks.listed_voters = driver_listed_voters;
        file->hooks.awaited_founders = driver_awaited_founders;
    }
    if (lua_getfield(lua, 4, "bootstrap") !=
        LUA_TNIL) { /* native.declare would enable the checker of that name. */
        file->table.capabilities |= SIM_CAN(BOOTSTRAP);
    }
    if (file->table.capabilities &
        SIM_CAN(STATUS)) { /* Polled terms stand in for those in peers' messages. */
        file->table.observations |= CHECK_SEES_PEER_TRAFFIC;
    }
    return 0;
}

/* native.set_roles(names, whether each serves clients). The last one is also that of all further members. */
static int set_roles(lua_State *lua)
{
    struct driver_file *file = driver_context(lua);
    lua_Integer count = (lua_Integer)lua_rawlen(lua, 1);
    for (lua_Integer id = 1; id <= SIM_MEMBERS_MAX; id++) {
        (void)lua_rawgeti(lua, 1, id < count ? id : count);
        (void)lua_rawgeti(lua, 2, id < count ? id : count);
        server_arguments_add(&file->roles, "%s", lua_tostring(lua, -2));
        file->server->target.internal_members |= (uint64_t)!lua_toboolean(lua, -1) << (id - 1);
        lua_pop(lua, 2);
    }
    file->server->target.roles = (const char *const *)file->roles.items;
    return 0;
}

static int add_optional_call(lua_State *lua)
{
    const struct driver_file *file = driver_context(lua);
    server_arguments_add(&file->server->optional_calls, "%s", luaL_checkstring(lua, 1));
    return 0;
}

/* native.declare_quorums(declaration, its place): returns the highest member that the rules in force name, or 0. */
static int declare_quorums(lua_State *lua)
{
    struct driver_file *file = driver_context(lua);
    const char *declaration = luaL_checkstring(lua, 1);
    struct check_quorums *quorums = NULL;
    char error[CHECK_QUORUMS_MESSAGE_MAX];
    if (!check_quorums_parse(declaration, &quorums, error)) {
        (void)lua_pushfstring(lua, "%s: %s", luaL_checkstring(lua, 2), error);
        return lua_error(lua);
    }

    if (file->server->options.quorums) {
        free(quorums);
        declaration = file->server->options.quorums;
        (void)check_quorums_parse(declaration, &quorums, error);
    }
    (void)snprintf(file->quorums, sizeof file->quorums, "%s", declaration);
    file->server->target.quorums = file->quorums;

    uint32_t last_named = check_quorums_last_named(quorums);
    free(quorums);
    lua_pushinteger(lua, last_named);
    return 1;
}

/* native.add_exit_message(enum sim_damage_kind, message) */
static int add_exit_message(lua_State *lua)
{
    struct driver_file *file = driver_context(lua);
    lua_Integer kind = luaL_checkinteger(lua, 1);
    assert(kind >= 0 && kind < SIM_DAMAGE_KIND_COUNT);
    server_arguments_add(&file->exit_messages[kind], "%s", luaL_checkstring(lua, 2));
    file->table.exits.after[kind] = (const char *const *)file->exit_messages[kind].items;
    return 0;
}

/* native.set_final_states(that of members, that of client programs) */
static int set_final_states(lua_State *lua)
{
    static const char *const names[] = {SIM_FINAL_STATE_NAMES, NULL};
    struct driver_file *file = driver_context(lua);
    file->table.exits.final = (enum sim_final_state)luaL_checkoption(lua, 1, NULL, names);
    file->table.client_final = (enum sim_final_state)luaL_checkoption(lua, 2, NULL, names);
    return 0;
}

/* native.set_places(of exits, of ready, of status or leader, or "" without both) */
static int set_places(lua_State *lua)
{
    struct driver_file *file = driver_context(lua);
    for (int index = 1; index <= DRIVER_PLACE_COUNT; index++) {
        server_arguments_add(&file->places, "%s", luaL_checkstring(lua, index));
    }
    file->table.exits_place = file->places.items[DRIVER_PLACE_EXITS];
    return 0;
}

static int add_stop_status(lua_State *lua)
{
    struct driver_file *file = driver_context(lua);
    lua_Integer status = luaL_checkinteger(lua, 1);
    assert(status >= 0 && status <= SIM_EXIT_STATUS_MAX);
    file->table.exits.is_stop_status[status] = true;
    return 0;
}

/* native.place_programs() returns why one of them cannot be loaded, or nothing. */
static int place_programs(lua_State *lua)
{
    struct driver_file *file = driver_context(lua);
    char error[SERVER_ERROR_MAX];
    driver_place_programs(file);
    for (uint32_t i = 0; i < file->server->binaries.count; i++) {
        if (!server_probe_check(&file->server->binaries.items[i], error)) {
            (void)lua_pushstring(lua, error);
            return 1;
        }
    }
    return 0;
}

/* native.host_path(a program's name) returns nil unless that program has been added. */
static int host_path(lua_State *lua)
{
    const struct driver_file *file = driver_context(lua);
    const struct server_binary *binary =
        server_binary_named(&file->server->binaries, luaL_checkstring(lua, 1));
    (void)lua_pushstring(lua, binary ? binary->host_path : NULL);
    return 1;
}

/* native.has_services() returns whether a Compose file or manifest starts the members. */
static int has_services(lua_State *lua)
{
    lua_pushboolean(lua, ((const struct driver_file *)driver_context(lua))->server->members != NULL);
    return 1;
}

/* native.probe(command) returns the program's output. */
static int probe(lua_State *lua)
{
    const struct driver_file *file = driver_context(lua);
    struct server_command command = {0};
    driver_read_command(lua, 1, file, &command);
    driver_add_environment(file, &command);
    char *text = server_probe_command(&command);
    server_command_release(&command);
    (void)lua_pushstring(lua, text);
    free(text);
    return 1;
}

/* native.finish(version, members, election timeout, ordered names) */
static int finish(lua_State *lua)
{
    struct driver_file *file = driver_context(lua);
    struct server *server = file->server;
    struct server_binaries *binaries = &server->binaries;
    const struct server_binary *initial = server_binary_named(binaries, file->program);
    const char *version = luaL_checkstring(lua, 1);
    char hashes[2][2 * BASE_SHA256_SIZE + 1] = {"", ""};
    server->target.default_members = (uint32_t)luaL_checkinteger(lua, 2);
    server->target.default_election_ns = (uint64_t)(luaL_checknumber(lua, 3) * 1e9 + 0.5);
    file->hooks.has_ordered_names = lua_toboolean(lua, 4) != 0;
    file->hooks.lease_grace_ns = (uint64_t)(luaL_checknumber(lua, 5) * 1e9 + 0.5);
    uint64_t source_hash = 0;
    for (uint32_t i = 0; i < file->sources.count; i++) {
        source_hash = base_hash_bytes(source_hash, base_buffer_view(&file->sources.items[i].text));
        base_sha256_put(&file->sha, base_buffer_view(&file->sources.items[i].text));
    }
    server_inputs_set_fact(binaries->inputs, "the driver", source_hash);
    server_hash_end(&file->sha, hashes[1]);
    (void)server_hash_file(initial->host_path, hashes[0]);
    binaries->initial = initial;
    (void)snprintf(server->name, sizeof server->name, "%s%s%.40s", file->name, version[0] ? " " : "",
                   version);
    version = version[0] ? version : "unknown";
    (void)snprintf(binaries->identity, sizeof binaries->identity, "%s %.40s sha256:%s, driver sha256:%s",
                   file->name, version, hashes[0], hashes[1]);
    (void)snprintf(binaries->build, sizeof binaries->build, "%.40s+%.12s", version, hashes[1]);
    return 0;
}

static void free_file(struct server *server)
{
    struct driver_file *file = server->driver_state;
    script_sources_release(&file->sources);
    server_arguments_release(&file->search_path);
    server_arguments_release(&file->rules);
    server_arguments_release(&file->claims);
    server_arguments_release(&file->places);
    server_arguments_release(&file->roles);
    server_arguments_release(&file->first_boot.learned);
    server_arguments_release(&file->first_boot.result);
    server_arguments_release(&file->first_boot.report);
    for (int kind = 0; kind < SIM_DAMAGE_KIND_COUNT; kind++) {
        server_arguments_release(&file->exit_messages[kind]);
    }
    free(file->raft.dialect);
    free(file);
}

bool driver_open_file(struct server *server, char error[SERVER_ERROR_MAX])
{
    static const luaL_Reg natives[] = {{"begin", begin},
                                       {"declare", declare},
                                       {"read_lines", driver_read_lines},
                                       {"set_rules", set_rules},
                                       {"set_hooks", set_hooks},
                                       {"claims", list_claims},
                                       {"set_roles", set_roles},
                                       {"level", script_check_level},
                                       {"add_mount", driver_add_mount},
                                       {"add_program", driver_add_program},
                                       {"add_optional_call", add_optional_call},
                                       {"add_exit_message", add_exit_message},
                                       {"declare_quorums", declare_quorums},
                                       {"set_final_states", set_final_states},
                                       {"add_stop_status", add_stop_status},
                                       {"set_places", set_places},
                                       {"place_programs", place_programs},
                                       {"probe", probe},
                                       {"add_code", driver_add_code},
                                       {"is_file", driver_is_file},
                                       {"host_path", host_path},
                                       {"plan_first_boot", driver_plan_first_boot},
                                       {"use_messages", driver_use_messages},
                                       {"declare_raft", driver_declare_raft},
                                       {"has_services", has_services},
                                       {"finish", finish},
                                       {NULL, NULL}};
    static const char *const no_tools[] = {NULL};
    struct driver_file *file = sim_allocate(sizeof *file);
    file->server = server;
    file->table = (struct server_driver){.name = file->name,
                                         .program = file->program,
                                         .tools = no_tools,
                                         .snapshot_directory = "",
                                         .capabilities = SIM_CAN(ROLE) | SIM_CAN(CONFIGURATION),
                                         .observations = CHECK_SEES_BLACK_BOX,
                                         .guarantees = CHECK_BIT(EXPECT),
                                         .free = free_file};
    driver_bind(file);
    base_sha256_init(&file->sha);
    server->driver = &file->table;
    server->driver_state = file;
    server->target.driver_sources = &file->sources;
    if (!script_source_add(&file->sources, server->options.name, NULL, error)) {
        return false;
    }
    script_require_ahead(&file->sources);
    struct script_state *state = driver_state_new(file, 0, "drivers.declaration", natives, file, error);
    bool is_open = state != NULL;
    script_state_free(state);
    return is_open;
}
