/* The service is a cluster of one, on the members' binary but without their options. etcd 3.6 introduced the v3
 * discovery protocol and can no longer serve the v2 API, so the binary decides the protocol.
 * sim/script/bootstrap.lua creates tokens under the same keys. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/discovery.h"

#include "core/base/arena.h"
#include "sim/servers/etcd/etcd.h"
#include "sim/world/programs/application.h"

static const struct server_binary *binary_of_service(const struct sim_world *world)
{
    const struct server_binaries *binaries = &((const struct server *)world->target->context)->binaries;
    const struct server_binary *named = server_binary_named(binaries, world->options.cluster.binary);
    return named ? named : binaries->initial;
}

static bool uses_v3(const struct sim_world *world)
{
    return etcd_version(binary_of_service(world)) >= ETCD_VERSION(3, 6, 0);
}

uint32_t etcd_discovery_service(const struct sim_world *world, struct base_arena *arena,
                                struct sim_app_options *out)
{
    static const char *const none[] = {NULL};
    const char *const arguments[] = {binary_of_service(world)->name,
                                     ("--data-dir=" ETCD_DATA_DIRECTORY),
                                     "--listen-client-urls=http://0.0.0.0:2379",
                                     ("--advertise-client-urls=" SIM_REGISTRY_URL),
                                     uses_v3(world) ? NULL : "--enable-v2",
                                     NULL};
    void *kept = memcpy(base_arena_alloc(arena, sizeof arguments), arguments, sizeof arguments);
    *out = (struct sim_app_options){.arguments = kept, .environment = none, .optional_calls = none};
    return uses_v3(world) ? 3 : 2;
}

void etcd_add_discovery(const struct server_node *node, struct server_arguments *out)
{
    const struct sim_boot *boot = &node->machine->as_member.boot;
    if (boot->srv) {
        server_arguments_add(out, "--discovery-srv=%s", boot->srv);
    }
    if (!boot->discovery) {
        return;
    }
    /* After an upgrade or a downgrade, a member has data and needs no discovery, but would reject unknown flags. */
    bool knows_v3 = etcd_version(etcd_binary_of(node)) >= ETCD_VERSION(3, 6, 0);
    if (knows_v3 != uses_v3(node->world) && node->served_hash == 0) {
        sim_world_halt(node->world, SIM_HALT_INAPPLICABLE,
                       "needs one discovery protocol, but %s runs etcd %s and the service runs %s",
                       node->machine->name, etcd_binary_of(node)->version,
                       binary_of_service(node->world)->version);
    }
    if (knows_v3) {
        server_arguments_add(out, "--discovery-token=%s", boot->discovery);
        server_arguments_add(out, "--discovery-endpoints=" SIM_REGISTRY_URL);
    } else {
        server_arguments_add(out, "--discovery=" SIM_REGISTRY_URL "/v2/keys/_etcd/registry/%s",
                             boot->discovery);
        server_arguments_add(out, "--discovery-fallback=exit"); /* Or a surplus member becomes a v2 proxy. */
    }
}
