/* Builds the command lines of etcd and its tools. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/etcd.h"

#include "sim/servers/etcd/config/config.h"
#include "sim/servers/etcd/discovery.h"
#include "sim/servers/server/containers/services.h"
#include "sim/servers/server/members/members.h"
#include "sim/world/target/member_config.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define BACKUP_PATH "/tmp/restore.db"

/* The flags that the server and `snapshot restore` share. */
static void add_identity(const struct sim_world *world, struct server_arguments *out,
                         const struct member_config *config)
{
    struct base_arena arena;
    struct base_buffer peers = {.allocator = &sim_memory};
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
    base_arena_init(&arena, &sim_memory);
    struct base_bytes own = etcd_peer_urls(world, base_bytes_of(config->url), true, &arena);
    base_put_u8(&peers, '\0');
    struct base_bytes all = etcd_peer_urls(world, base_buffer_view(&peers), true, &arena);
    server_arguments_add(out, "--name=%s", config->name);
    server_arguments_add(out, "--data-dir=" ETCD_DATA_DIRECTORY);
    server_arguments_add(out, "--initial-advertise-peer-urls=%.*s", (int)own.size, (const char *)own.data);
    server_arguments_add(out, "--initial-cluster=%s", (const char *)all.data);
    server_arguments_add(out, "--initial-cluster-token=%s", config->token);
    base_buffer_release(&peers);
    base_arena_release(&arena);
}

/* Go's own resolver reads only the simulated /etc/hosts, whatever the host's C library is. The taps can follow
 * only a key exchange without a post-quantum part, which the server decides. Go 1.23 has another name for that
 * setting, and Go 1.27 refuses to start with it. */
static void configure_go(const struct server_node *node, struct server_command *command, bool is_server)
{
    const struct sim_cluster_options *cluster = &node->world->options.cluster;
    bool has_tls = is_server && (sim_has_peer_tls(cluster) || sim_has_client_tls(cluster) || cluster->auth);
    server_arguments_add(&command->environment, "GODEBUG=netdns=go%s",
                         !has_tls                          ? ""
                         : command->binary->go_minor == 23 ? ",tlskyber=0"
                                                           : ",tlsmlkem=0");
}

static bool has_data_directory(const struct server_node *node)
{
    uint8_t *bytes = NULL;
    size_t size = 0;
    int error = linux_kernel_read_file(node->kernel, ETCD_DATA_DIRECTORY, &bytes, &size);
    free(bytes);
    return error == 0 || error == EISDIR;
}

/* c:restore itself refuses a damaged backup, and makes up the names and addresses. */
static void expect_refusals(struct server_node *node, const struct member_config *config)
{
    bool bumps = config->bump_revision > 0;
    const char *too_old = "the scenario used an option that the restore tool does not have";
    const struct {
        bool is_caused;
        struct server_refusal refusal;
    } cases[] = {
        {bumps != config->mark_compacted,
         {"Error: --mark-compacted required",
          "the restore tool refused only one of bump_revision and mark_compacted"}},
        {bumps, {"Error: unknown flag: --bump-revision", too_old}},
        {config->mark_compacted, {"Error: unknown flag: --mark-compacted", too_old}},
        {has_data_directory(node),
         {"Error: data-dir", "the restore tool refused a data directory that existed"}},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        if (cases[i].is_caused) {
            server_exits_expect_refusal(node, cases[i].refusal);
        }
    }
}

/* The etcdctl of 3.4 leaves the old members in the database, from which etcd 3.6 reads them. That of 3.6 cannot restore. */
static bool can_restore_with_etcdctl(const struct server_binary *server, const struct server_binary *etcdctl)
{
    uint32_t version = etcd_version(etcdctl);
    bool is_unknown = version == 0;
    bool is_3_5 = version >= ETCD_VERSION(3, 5, 0) && version < ETCD_VERSION(3, 6, 0);
    return etcd_version(server) < ETCD_VERSION(3, 6, 0) || is_3_5 || is_unknown;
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
    } else if (!utility && !can_restore_with_etcdctl(etcd_binary_of(node), command->binary)) {
        sim_world_halt(node->world, SIM_HALT_USAGE,
                       "c:restore: found only etcdctl %s, which cannot restore for etcd %s. "
                       "Put its etcdutl beside it, or name that: --server-binary etcdutl=PATH",
                       command->binary->version, etcd_binary_of(node)->version);
    }
    expect_refusals(node, config);
    ((struct etcd_member *)node->driver_state)->restored_ns = node->world->now_ns;
    (void)linux_kernel_write_file(node->kernel, BACKUP_PATH, config->backup);
    server_arguments_add(&command->arguments, "%s", command->binary->name);
    (void)server_arguments_split(&command->arguments, "snapshot restore " BACKUP_PATH);
    add_identity(node->world, &command->arguments, config);
    if (config->bump_revision > 0) {
        server_arguments_add(&command->arguments, "--bump-revision=%" PRIu64, config->bump_revision);
    }
    if (config->mark_compacted) {
        server_arguments_add(&command->arguments, "--mark-compacted");
    }
    etcd_tool(node, command);
}

static void client_url(const struct sim_world *world, uint32_t member, char out[64])
{
    const struct server_settings *settings = server_settings_of(world->machines[member]->target_state);
    if (settings) {
        (void)snprintf(out, 64, "http%s://%.48s:%u", settings->has_client_tls ? "s" : "",
                       server_service_name(server_service_of(world->machines[member]), 0),
                       settings->client_port);
        return;
    }
    char host[SERVER_HOST_MAX];
    server_host_name(world->machines[member], host);
    (void)snprintf(out, 64, "http%s://%s:%d", sim_has_client_tls(&world->options.cluster) ? "s" : "", host,
                   ETCD_CLIENT_PORT);
}

void etcd_command(struct server_node *node, struct server_command *before, struct server_command *server)
{
    struct server_arguments *arguments = &server->arguments;
    struct sim_member_config told;
    char url[64];
    sim_member_config_init(&told, node->machine);
    client_url(node->world, node->machine->number, url);
    if (node->machine->as_member.restore) {
        restore_command(node, &told.config, before);
    }
    server_arguments_add(arguments, "etcd");
    add_identity(node->world, arguments, &told.config);
    etcd_add_discovery(node, arguments);
    server_arguments_add(arguments, "--initial-cluster-state=%s",
                         told.config.state ? told.config.state : "new");
    etcd_add_security(node, server);
    server_arguments_add(arguments, "--advertise-client-urls=%s", url);
    if (told.config.force_new_cluster) {
        server_arguments_add(arguments, "--force-new-cluster");
    }
    etcd_config_apply(node, server);
    etcd_add_options(node, server);
    configure_go(node, server, true);
}

void etcd_endpoint(struct sim_world *world, uint32_t member, char out[64])
{
    client_url(world, member, out);
}

void etcd_tool(struct server_node *node, struct server_command *command)
{
    char endpoints[SIM_MEMBERS_MAX * 64] = "";
    size_t used = 0;
    configure_go(node, command, false);
    if (command->binary->is_tool) {
        command->binary = etcd_tool_named(node, command->binary->name);
    }
    etcd_add_tool_security(node, command);
    /* On a member's machine etcdctl's default, the local member, applies. It rejects the variable
     * together with the flag. */
    bool has_endpoints = sim_is_member(node->machine);
    for (uint32_t i = 0; i < command->arguments.count; i++) {
        const char *word = command->arguments.items[i];
        has_endpoints |= strstr(word, "--endpoints") || strstr(word, "--discovery-srv");
    }
    uint64_t members = has_endpoints ? 0 : sim_members_open(node->world);
    for (uint32_t number = 1; number <= node->world->member_count; number++) {
        char url[64];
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
