/* Translates a scenario's cluster options into command lines for etcd and its tools. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/server/etcd/etcd.h"

#include "sim/target/member_config.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define BACKUP_PATH "/tmp/restore.db"

enum flag_type { FLAG_BOOL, FLAG_U32, FLAG_U64, FLAG_MS, FLAG_DURATION };

#define OPTION(name, field, type, flag, always)                                                              \
    {                                                                                                        \
        name, offsetof(struct sim_cluster_options, field), flag, type, always                                \
    }

/* An option that differs from its default and has no flag in this version of etcd makes the
 * scenario inapplicable. `is_always_passed` marks defaults that differ between versions. */
static const struct option {
    const char *name;
    size_t offset;
    const char *flag;
    enum flag_type type;
    bool is_always_passed;
} options[] = {
    OPTION("heartbeat", heartbeat_ns, FLAG_MS, "heartbeat-interval", false),
    OPTION("election", election_ns, FLAG_MS, "election-timeout", false),
    OPTION("pre_vote", pre_vote, FLAG_BOOL, "pre-vote", true),
    OPTION("snapshot_entries", snapshot_entries, FLAG_U64, "snapshot-count", true),
    OPTION("catchup_entries", catchup_entries, FLAG_U64, "snapshot-catchup-entries", false),
    OPTION("max_request", max_request_bytes, FLAG_U64, "max-request-bytes", false),
    OPTION("commit_interval", commit_interval_ns, FLAG_DURATION, "backend-batch-interval", false),
    OPTION("max_learners", learners_max, FLAG_U32, "max-learners", false),
    OPTION("quota", quota_bytes, FLAG_U64, "quota-backend-bytes", false),
    OPTION("corrupt_check", corrupt_check_ns, FLAG_DURATION, "corrupt-check-time", false),
    OPTION("initial_corrupt_check", initial_corrupt_check, FLAG_BOOL, "initial-corrupt-check", false),
    OPTION("compact_hash_check", compact_check_ns, FLAG_DURATION, "compact-hash-check-time", false),
    OPTION("compact_period", compact_period_ns, FLAG_DURATION, "auto-compaction-retention", false),
    OPTION("compact_revisions", compact_revisions, FLAG_U64, "auto-compaction-retention", false),
    OPTION("progress_notify", progress_notify_ns, FLAG_DURATION, "watch-progress-notify-interval", false),
    OPTION("lease_checkpoint", lease_checkpoint, FLAG_BOOL, "enable-lease-checkpoint", false),
    OPTION("strict_reconfig", strict_reconfig, FLAG_BOOL, "strict-reconfig-check", false),
    OPTION("tick", tick_ns, FLAG_U64, NULL, false),
    OPTION("election_spread", election_spread_ns, FLAG_U64, NULL, false),
    OPTION("candidate_timeout", candidate_timeout.a_ns, FLAG_U64, NULL, false),
    OPTION("backoff", backoff, FLAG_U32, NULL, false),
    OPTION("vote_resets", vote_resets_granted, FLAG_BOOL, NULL, false),
    OPTION("check_quorum", check_quorum, FLAG_BOOL, NULL, false),
    OPTION("max_inflight", max_inflight, FLAG_U32, NULL, false),
    OPTION("max_message", max_message_bytes, FLAG_U64, NULL, false),
    OPTION("segment", segment_bytes, FLAG_U64, NULL, false),
    OPTION("preallocate", allocate_bytes, FLAG_U64, NULL, false),
    OPTION("async_storage", async_storage, FLAG_BOOL, NULL, false),
    OPTION("lease_fencing", lease_fencing, FLAG_BOOL, NULL, false),
    OPTION("read", read_lease, FLAG_BOOL, NULL, false),
};

void etcd_inspect(struct server_binary *binary)
{
    static const char marker[] = "etcd Version: ";
    char *text = server_probe(binary, "--version");
    const char *version = strstr(text, marker);
    if (version) {
        version += strlen(marker);
        (void)snprintf(binary->version, sizeof binary->version, "%.*s", (int)strcspn(version, " \n"),
                       version);
        binary->help = server_probe(binary, "--help");
    }
    free(text);
}

/* Flags lose their "experimental-" prefix over the versions. Returns NULL if there is no such flag. */
static const char *prefix_of(const struct server_binary *binary, const char *flag)
{
    static const char *const prefixes[] = {"--", "--experimental-"};
    for (size_t i = 0; flag && i < 2; i++) {
        char text[96];
        (void)snprintf(text, sizeof text, "%s%s ", prefixes[i], flag);
        if (!binary->help || strstr(binary->help, text)) {
            return prefixes[i];
        }
    }
    return NULL;
}

static uint64_t value_of(const struct sim_cluster_options *cluster, const struct option *option)
{
    const void *field = (const char *)cluster + option->offset;
    if (option->type == FLAG_BOOL) {
        return *(const bool *)field;
    }
    return option->type == FLAG_U32 ? *(const uint32_t *)field : *(const uint64_t *)field;
}

static void add_flag(struct server_arguments *out, const char *prefix, const struct option *option,
                     uint64_t value)
{
    if (option->type == FLAG_BOOL) {
        server_arguments_add(out, "%s%s=%s", prefix, option->flag, value ? "true" : "false");
    } else {
        server_arguments_add(out, "%s%s=%" PRIu64 "%s", prefix, option->flag,
                             option->type == FLAG_MS ? value / SERVER_MS : value,
                             option->type == FLAG_DURATION ? "ns" : "");
    }
}

static void add_options(struct server_node *node, struct server_command *command)
{
    const struct sim_cluster_options *own = &node->machine->options;
    struct sim_options defaults;
    sim_options_init(&defaults);
    defaults.cluster.tick_ns = own->heartbeat_ns;
    defaults.cluster.election_spread_ns = own->election_ns;
    for (size_t i = 0; i < sizeof options / sizeof options[0]; i++) {
        const struct option *option = &options[i];
        uint64_t value = value_of(own, option);
        bool is_default = value == value_of(&defaults.cluster, option);
        if (is_default && !option->is_always_passed) {
            continue;
        }
        const char *prefix = prefix_of(command->binary, option->flag);
        if (prefix && (option->type != FLAG_MS || value % SERVER_MS == 0)) {
            add_flag(&command->arguments, prefix, option, value);
        } else if (!option->is_always_passed) {
            sim_world_halt(node->world, SIM_HALT_INAPPLICABLE,
                           "needs a value of cluster.%s that no flag of etcd %s can set", option->name,
                           command->binary->version);
        }
    }
    if (own->compact_revisions > 0) {
        server_arguments_add(&command->arguments, "--auto-compaction-mode=revision");
    }
    if (own->compact_check_ns > 0) {
        server_arguments_add(&command->arguments, "--experimental-compact-hash-check-enabled");
    }
}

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
    const struct server_binaries *binaries = &node->server->binaries;
    const struct server_binary *utility = server_binary_named(binaries, "etcdutl");
    command->binary = utility ? utility : server_binary_named(binaries, "etcdctl");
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
    add_options(node, server);
    use_go_resolver(server);
}

void etcd_tool(struct server_node *node, struct server_command *command)
{
    char endpoints[SIM_MEMBERS_MAX * 40] = "";
    size_t used = 0;
    use_go_resolver(command);
    server_arguments_add(&command->environment, "ETCDCTL_API=3");
    /* On a member's machine etcdctl's default, the local member, applies. It rejects the variable
     * together with the flag. */
    bool has_endpoints = sim_is_member(node->machine);
    for (uint32_t i = 0; i < command->arguments.count; i++) {
        has_endpoints |= strncmp(command->arguments.items[i], "--endpoints", strlen("--endpoints")) == 0;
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
