/* What version a binary is, and which tools belong to it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/etcd.h"

#include <stdio.h>
#include <stdlib.h>

static bool read_version(struct server_binary *binary, const char *text, const char *marker)
{
    const char *version = strstr(text, marker);
    if (!version) {
        return false;
    }

    version += strlen(marker);
    (void)snprintf(binary->version, sizeof binary->version, "%.*s", (int)strcspn(version, " \n"), version);
    return true;
}

/* A tool's version costs a start, and matters only if etcdctl has to restore for etcd 3.6 or later. */
static void inspect_tool(struct server_binary *tool)
{
    const struct server_binaries *binaries = tool->owner;
    bool has_new_server = false;
    for (uint32_t slot = 0; slot < binaries->count; slot++) {
        has_new_server |= etcd_version(&binaries->items[slot]) >= ETCD_VERSION(3, 6, 0);
    }

    if (has_new_server && !server_binary_named(binaries, "etcdutl")) {
        char *text = server_probe(tool, "version");
        (void)read_version(tool, text, "etcdctl version: ");
        free(text);
    }
}

void etcd_inspect(struct server_binary *binary)
{
    if (binary->is_tool) {
        inspect_tool(binary);
        return;
    }

    static const char go_marker[] = "Go Version: go1.";
    char *text = server_probe(binary, "--version");
    if (read_version(binary, text, "etcd Version: ")) {
        binary->help = server_probe(binary, "--help");
    }
    const char *go = strstr(text, go_marker);
    binary->go_minor = go ? (uint32_t)strtoul(go + strlen(go_marker), NULL, 10) : 0;
    free(text);
}

uint32_t etcd_version(const struct server_binary *binary)
{
    const char *text = binary->version;
    uint32_t version = 0;
    for (int part = 0; part < 3; part++) {
        char *end = NULL;
        unsigned long number = strtoul(text, &end, 10);
        version = version * 1000 + (uint32_t)(number < 999 ? number : 999);
        text = end + (*end == '.');
    }
    return version;
}

const struct server_binary *etcd_binary_of(const struct server_node *node)
{
    const struct server_binaries *binaries = &node->server->binaries;
    const struct server_binary *named = server_binary_named(binaries, node->machine->options.binary);
    return named ? named : binaries->initial;
}

bool etcd_halt_if_newer(const struct server_node *node, const char *reason)
{
    const struct server_binary *binary = etcd_binary_of(node);
    bool is_newer = etcd_version(binary) >= ETCD_VERSION(3, 8, 0);
    if (is_newer) {
        sim_world_halt(node->world, SIM_HALT_UNJUDGED,
                       "etcd %s is newer than the driver, which knows 3.4 to 3.7: %s", binary->version,
                       reason);
    }
    return is_newer;
}

/* Only the newest tools have every command that a mixed cluster needs, such as `downgrade`. */
static const struct server_binary *newest_in_use(struct sim_world *world)
{
    const struct server_binary *newest = etcd_binary_of(server_node_of(world->machines[1]));
    for (uint32_t number = 2; number <= world->member_count; number++) {
        const struct server_binary *binary = etcd_binary_of(server_node_of(world->machines[number]));
        newest = etcd_version(binary) > etcd_version(newest) ? binary : newest;
    }
    return newest;
}

const struct server_binary *etcd_tool_named(const struct server_node *node, const char *name)
{
    const struct server_binaries *binaries = &node->server->binaries;
    const struct server_binary *server =
        sim_is_member(node->machine) ? etcd_binary_of(node) : newest_in_use(node->world);
    char versioned[2 * sizeof server->name];
    (void)snprintf(versioned, sizeof versioned, "%s@%s", name, server->name);
    const struct server_binary *own = server_binary_named(binaries, versioned);
    return own ? own : server_binary_named(binaries, name);
}
