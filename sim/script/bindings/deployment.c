/* Faults of names and certificates. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/deployment.h"

#include "sim/script/bindings/client.h"
#include "sim/script/bindings/cluster.h"
#include "sim/script/needs.h"

int script_cluster_dns(lua_State *lua)
{
    static const char call[] = "c:dns(m, resolves)";
    struct script_run *run = script_cluster_self(lua, "dns");
    sim_machine_number member = script_check_member(lua, 2, call);
    script_need(lua, SIM_CAN_PROCESSES);
    if (!lua_isboolean(lua, 3)) {
        script_argument_error(lua, 3, call, "true or false");
    }
    sim_member_resolve(run->world, member, lua_toboolean(lua, 3));
    return 0;
}

struct reading {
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
    sim_machine_certify(world, machine,
                        &(struct sim_certificate){.has_start = reading.start_ns != INT64_MIN,
                                                  .has_expiry = reading.expiry_ns != INT64_MIN,
                                                  .is_untrusted = !reading.is_trusted,
                                                  .start_ns = now_ns + reading.start_ns,
                                                  .expiry_ns = now_ns + reading.expiry_ns});
}

int script_client_certificate(lua_State *lua)
{
    script_certificate(lua, script_client_self(lua, "certificate"), "cli:certificate");
    return 0;
}
