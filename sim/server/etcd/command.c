/* Builds the command lines of etcd and its tools. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/server/etcd/etcd.h"

#include "sim/target/member_config.h"

#include <inttypes.h>
#include <stdio.h>

#define BACKUP_PATH "/tmp/restore.db"

/* The flags that the server and `snapshot restore` share. */
static void add_identity(struct server_arguments *out, const struct member_config *config)
{
    struct base_buffer peers = {.allocator = &server_memory};
    for (uint32_t i = 0; i < config->peer_count; i++) {
        for (const char *url = config->peers[i].url; *url != '\0'; url += strspn(url, ",")) {
            size_t length = strcspn(url, ",");
            server_buffer_add(&peers, base_bytes_of(peers.size > 0 ? "," : ""));
            server_buffer_add(&peers, base_bytes_of(config->peers[i].name));
            base_put_u8(&peers, '=');
            server_buffer_add(&peers, (struct base_bytes){(const uint8_t *)url, length});
            url += length;
        }
    }
    base_put_u8(&peers, '\0');
    server_arguments_add(out, "--name=%s", config->name);
    server_arguments_add(out, "--data-dir=" ETCD_DATA_DIRECTORY);
    server_arguments_add(out, "--initial-advertise-peer-urls=%s", config->url);
    server_arguments_add(out, "--initial-cluster=%s", (const char *)peers.data);
    server_arguments_add(out, "--initial-cluster-token=%s", config->token);
    base_buffer_release(&peers);
}

/* Go's own resolver reads only the simulated /etc/hosts, whatever the host's C library is. */
static void use_go_resolver(struct server_command *command)
{
    server_arguments_add(&command->environment, "GODEBUG=netdns=go");
}

static void restore_command(struct server_node *node, const struct member_config *config,
                            struct server_command *command)
{
    const struct server_binary *utility = etcd_tool_named(node, "etcdutl");
    command->binary = utility ? utility : etcd_tool_named(node, "etcdctl");
    if (!command->binary) {
        sim_world_halt(
            node->world, SIM_HALT_USAGE,
            "c:restore: found neither etcdutl nor etcdctl. Name one: --server-binary etcdctl=PATH");
        return;
    }
    if (!utility && (config->bump_revision > 0 || config->mark_compacted)) {
        sim_world_halt(node->world, SIM_HALT_INAPPLICABLE,
                       "needs etcdutl for bump_revision and mark_compacted");
    }
    (void)linux_kernel_write_file(node->kernel, BACKUP_PATH, config->backup);
    server_arguments_add(&command->arguments, "%s", command->binary->name);
    (void)server_arguments_split(&command->arguments, "snapshot restore " BACKUP_PATH);
    add_identity(&command->arguments, config);
    if (config->bump_revision > 0) {
        server_arguments_add(&command->arguments, "--bump-revision=%" PRIu64, config->bump_revision);
    }
    if (config->mark_compacted) {
        server_arguments_add(&command->arguments, "--mark-compacted");
    }
    etcd_tool(node, command);
}

static void client_url(const struct sim_world *world, uint32_t member, char out[40])
{
    char peer[32];
    sim_member_url(world, member, peer);
    (void)snprintf(out, 40, "%.*s:%d", (int)(strrchr(peer, ':') - peer), peer, ETCD_CLIENT_PORT);
}

void etcd_command(struct server_node *node, struct server_command *before, struct server_command *server)
{
    struct server_arguments *arguments = &server->arguments;
    struct sim_member_config told;
    char url[40];
    sim_member_config_init(&told, node->machine);
    client_url(node->world, node->machine->number, url);
    if (told.config.discovery) {
        sim_world_halt(node->world, SIM_HALT_INAPPLICABLE,
                       "needs the discovery service, which %s does not offer", node->server->name);
    }
    if (node->machine->as_member.restore) {
        restore_command(node, &told.config, before);
    }
    server_arguments_add(arguments, "etcd");
    add_identity(arguments, &told.config);
    server_arguments_add(arguments, "--initial-cluster-state=%s",
                         told.config.state ? told.config.state : "new");
    server_arguments_add(arguments, "--listen-peer-urls=http://0.0.0.0:%d", ETCD_PEER_PORT);
    server_arguments_add(arguments, "--listen-client-urls=http://0.0.0.0:%d", ETCD_CLIENT_PORT);
    server_arguments_add(arguments, "--advertise-client-urls=%s", url);
    if (told.config.force_new_cluster) {
        server_arguments_add(arguments, "--force-new-cluster");
    }
    etcd_add_options(node, server);
    use_go_resolver(server);
}

void etcd_endpoint(struct sim_world *world, uint32_t member, char out[64])
{
    client_url(world, member, out);
}

void etcd_tool(struct server_node *node, struct server_command *command)
{
    char endpoints[SIM_MEMBERS_MAX * 40] = "";
    size_t used = 0;
    use_go_resolver(command);
    if (command->binary->is_tool) {
        command->binary = etcd_tool_named(node, command->binary->name);
    }
    /* On a member's machine etcdctl's default, the local member, applies. It rejects the variable
     * together with the flag. */
    bool has_endpoints = sim_is_member(node->machine);
    for (uint32_t i = 0; i < command->arguments.count; i++) {
        has_endpoints |= strstr(command->arguments.items[i], "--endpoints") != NULL;
    }
    uint64_t members = has_endpoints ? 0 : sim_members_open(node->world);
    for (uint32_t number = 1; number <= node->world->member_count; number++) {
        char url[40];
        if ((members >> (number - 1) & 1) != 0) {
            client_url(node->world, number, url);
            used +=
                (size_t)snprintf(endpoints + used, sizeof endpoints - used, "%s%s", used > 0 ? "," : "", url);
        }
    }
    if (used > 0) {
        server_arguments_add(&command->environment, "ETCDCTL_ENDPOINTS=%s", endpoints);
    }
}
