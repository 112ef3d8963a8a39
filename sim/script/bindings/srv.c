/* SRV records (RFC 2782), as c:dns and c:bootstrap publish them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/bindings/server_boot.h"

#include "sim/script/bindings/cluster.h"
#include "sim/script/needs.h"
#include "sim/world/bootstrap.h"
#include "sim/world/deployment.h"
#include "sim/world/native.h"

#include <ctype.h>
#include <stdlib.h>

/* The name server has no TCP. A question and a record each take this much besides the text of their name. */
enum { REPLY_BYTES_MAX = 512, QUESTION_BYTES = 18, RECORD_BYTES = 20 };

/* Returns a copy without a final dot. */
static const char *keep_name(lua_State *lua, struct script_run *run, const char *text, size_t size,
                             const char *call)
{
    if (size > 0 && text[size - 1] == '.') {
        size--;
    }
    char *name = memcpy(base_arena_alloc(run->arena, size + 1), text, size);
    name[size] = '\0';
    bool is_valid = size > 0 && size <= SIM_SRV_NAME_MAX && name[0] != '.' && name[size - 1] != '.';
    for (size_t i = 0; i < size; i++) {
        is_valid &= isalnum((unsigned char)name[i]) || strchr("-_.", name[i]);
    }
    if (!is_valid || strstr(name, "..")) {
        script_error(lua, "%s: found \"%.100s\", expected a domain name of at most %d bytes", call, name,
                     SIM_SRV_NAME_MAX);
    }
    return name;
}

static struct sim_srv_set *new_set(lua_State *lua, struct script_run *run, const char *name, const char *call)
{
    (void)sim_use_simulation(run->world, "SRV records", "");
    struct sim_srv_set *set = base_arena_alloc(run->arena, sizeof *set);
    *set = (struct sim_srv_set){.name = keep_name(lua, run, name, strlen(name), call)};
    return set;
}

/* Pops "HOST:PORT". */
static void add_record(lua_State *lua, struct script_run *run, struct sim_srv_set *set, const char *call)
{
    const char *text = lua_type(lua, -1) == LUA_TSTRING ? lua_tostring(lua, -1) : "";
    const char *colon = strchr(text, ':');
    char *end = NULL;
    unsigned long port = colon ? strtoul(colon + 1, &end, 10) : 0;
    if (port == 0 || port > UINT16_MAX || *end != '\0') {
        script_argument_error(lua, lua_gettop(lua), call, "a host and a port, such as \"m1:2380\"");
    }
    const char *host = keep_name(lua, run, text, (size_t)(colon - text), call);
    size_t reply_bytes = QUESTION_BYTES + strlen(set->name) + RECORD_BYTES + strlen(host);
    for (uint32_t i = 0; i < set->count; i++) {
        reply_bytes += RECORD_BYTES + strlen(set->hosts[i]);
    }
    if (set->count == SIM_SRV_RECORDS_MAX || reply_bytes > REPLY_BYTES_MAX) {
        script_error(lua, "%s: found too many records, expected at most %d in a reply of %d bytes", call,
                     SIM_SRV_RECORDS_MAX, REPLY_BYTES_MAX);
    }
    set->hosts[set->count] = host;
    set->ports[set->count++] = (uint16_t)port;
    lua_pop(lua, 1);
}

void script_srv_set(lua_State *lua, struct script_run *run)
{
    static const char call[] = "c:dns(name, {srv=})";
    static const struct script_key keys[] = {{"srv", SCRIPT_TABLE, 0, 0, 0, NULL}};
    script_need(lua, SIM_CAN_PROCESSES);
    struct sim_srv_set *set = new_set(lua, run, script_check_text(lua, 2, call), call);
    if (set->name[0] != '_') {
        script_argument_error(lua, 2, call, "a name such as \"_etcd-server._tcp.example.test\"");
    }
    script_read_table(lua, 3, &(struct script_path){.call = "c:dns"}, keys, 1, set);
    (void)lua_getfield(lua, 3, "srv");
    lua_Integer count = 0;
    for (lua_pushnil(lua); lua_next(lua, -2) != 0; lua_pop(lua, 1)) {
        count++; /* Keys outside the list then show as missing records. */
    }
    for (lua_Integer i = 1; i <= count; i++) {
        (void)lua_rawgeti(lua, -1, i);
        add_record(lua, run, set, call);
    }
    sim_srv_publish(run->world, set);
}

void script_srv_publish_voters(lua_State *lua, struct script_run *run, const char *domain)
{
    static const char call[] = "c:bootstrap: srv";
    const struct sim_cluster_options *cluster = &sim_world_options(run->world)->cluster;
    const struct {
        const char *name;
        int port;
    } services[] = {{sim_has_peer_tls(cluster) ? "_etcd-server-ssl" : "_etcd-server", 2380},
                    {sim_has_client_tls(cluster) ? "_etcd-client-ssl" : "_etcd-client", 2379}};
    domain = keep_name(lua, run, domain, strlen(domain), call);
    for (size_t i = 0; i < sizeof services / sizeof services[0]; i++) {
        struct sim_srv_set *set =
            new_set(lua, run, lua_pushfstring(lua, "%s._tcp.%s", services[i].name, domain), call);
        lua_pop(lua, 1);
        if (sim_srv_find(run->world, set->name)) {
            continue;
        }
        for (int member = 1; member <= (int)cluster->members; member++) {
            (void)lua_pushfstring(lua, "m%d:%d", member, services[i].port);
            add_record(lua, run, set, call);
        }
        sim_srv_publish(run->world, set);
    }
}
