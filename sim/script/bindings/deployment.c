/* Faults of names and certificates. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/deployment.h"

#include "sim/script/bindings/client.h"
#include "sim/script/bindings/cluster.h"
#include "sim/script/bindings/server_boot.h"
#include "sim/script/needs.h"

#include <arpa/inet.h>

static struct sim_name_fault read_name_fault(lua_State *lua, int index, const char *call)
{
    static const struct script_key keys[] = {
        {"latency", SCRIPT_NS, offsetof(struct sim_name_fault, latency_ns), 0, 0, NULL},
        {"silent", SCRIPT_BOOL, offsetof(struct sim_name_fault, is_silent), 0, 0, NULL},
        {"fails", SCRIPT_BOOL, offsetof(struct sim_name_fault, fails), 0, 0, NULL},
        {"address", SCRIPT_ANY, 0, 0, 0, NULL},
    };
    struct sim_name_fault fault = {0};
    struct in_addr literal = {0};
    script_read_table(lua, index, &(struct script_path){.call = call}, keys, sizeof keys / sizeof keys[0],
                      &fault);
    int type = lua_getfield(lua, index, "address");
    if (type == LUA_TSTRING) {
        if (inet_pton(AF_INET, lua_tostring(lua, -1), &literal) != 1 || literal.s_addr == 0) {
            script_error(lua, "%s: address: found \"%s\", expected a machine or an IPv4 address", call,
                         lua_tostring(lua, -1));
        }
        fault.address = ntohl(literal.s_addr);
    } else if (type != LUA_TNIL) {
        fault.machine = script_check_machine(lua, lua_gettop(lua), call);
    }
    if (fault.is_silent + (fault.fails || type != LUA_TNIL || fault.latency_ns != 0) > 1 ||
        (fault.fails && type != LUA_TNIL)) {
        script_error(
            lua,
            "%s: found options that exclude each other, expected silent alone, or one of fails and address",
            call);
    }
    return fault;
}

int script_cluster_dns(lua_State *lua)
{
    static const char call[] = "c:dns(m, how)";
    struct script_run *run = script_cluster_self(lua, "dns");
    if (lua_istable(lua, 3) && lua_getfield(lua, 3, "srv") != LUA_TNIL) {
        script_srv_set(lua, run);
        return 0;
    }
    bool is_for_all =
        lua_gettop(lua) == 2 && (lua_istable(lua, 2) || (lua_isboolean(lua, 2) && lua_toboolean(lua, 2)));
    sim_machine_number member = is_for_all ? 0 : script_check_member(lua, 2, call);
    int index = is_for_all ? 2 : 3;
    script_need(lua, SIM_CAN_PROCESSES);
    if (!lua_isboolean(lua, index) && !lua_istable(lua, index)) {
        script_argument_error(lua, index, call,
                              "true, false or a table: {latency=, silent=, fails=, address=}");
    }
    struct sim_name_fault fault =
        lua_istable(lua, index) ? read_name_fault(lua, index, call) : (struct sim_name_fault){0};
    if (member != 0) {
        sim_member_resolve(run->world, member, lua_toboolean(lua, index));
    }
    sim_name_server_fail(run->world, member, &fault);
    return 0;
}

enum { NAME_BYTES_MAX = sizeof((struct sim_certificate *)NULL)->name - 1 };

struct reading {
    char name[NAME_BYTES_MAX + 1];
    int64_t start_ns;
    int64_t expiry_ns;
    bool is_trusted;
};

void script_certificate(lua_State *lua, sim_machine_number machine, const char *call)
{
    static const struct script_key keys[] = {
        {"starts", SCRIPT_SIGNED_NS, offsetof(struct reading, start_ns), 0, 0, NULL},
        {"expires", SCRIPT_SIGNED_NS, offsetof(struct reading, expiry_ns), 0, 0, NULL},
        {"trusted", SCRIPT_BOOL, offsetof(struct reading, is_trusted), 0, 0, NULL},
        {"name", SCRIPT_NAME, offsetof(struct reading, name), 0, NAME_BYTES_MAX, NULL},
    };
    struct sim_world *world = script_run_check(lua, call)->world;
    const struct sim_cluster_options *cluster = &sim_world_options(world)->cluster;
    const struct script_path path = {.call = call};
    struct reading reading = {.start_ns = INT64_MIN, .expiry_ns = INT64_MIN, .is_trusted = true};
    lua_settop(lua, 2);
    script_read_table(lua, 2, &path, keys, sizeof keys / sizeof keys[0], &reading);
    script_need(lua, SIM_CAN_TLS);
    if (!sim_has_client_tls(cluster) && !sim_has_peer_tls(cluster)) {
        script_error(lua, "%s: found a cluster without TLS, expected cluster = { tls = true }", call);
    }
    int64_t now_ns = (int64_t)sim_world_now(world);
    struct sim_certificate certificate = {.has_start = reading.start_ns != INT64_MIN,
                                          .has_expiry = reading.expiry_ns != INT64_MIN,
                                          .is_untrusted = !reading.is_trusted,
                                          .start_ns = now_ns + reading.start_ns,
                                          .expiry_ns = now_ns + reading.expiry_ns};
    for (size_t i = 0; reading.name[i] != '\0'; i++) {
        if (reading.name[i] < ' ' || reading.name[i] > '~') {
            script_error(lua, "%s: name: found other characters, expected printable ASCII", call);
        }
        certificate.name[i] = reading.name[i];
    }
    sim_machine_certify(world, machine, &certificate);
}

int script_client_certificate(lua_State *lua)
{
    script_certificate(lua, script_client_self(lua, "certificate"), "cli:certificate");
    return 0;
}
