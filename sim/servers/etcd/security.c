/* TLS and authentication: the flags of members and tools, and how sessions connect. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/session.h"

#include "sim/servers/etcd/protobuf.h"
#include "sim/servers/server/members/members.h"
#include "sim/servers/server/tls/certificates.h"
#include "sim/servers/server/tls/entropy.h"
#include "sim/world/disk/chosen_files.h"
#include "sim/world/ending/give_up.h"

#include <inttypes.h>
#include <stdio.h>

#define TOKEN_KEY_PATH "/etc/tls/jwt.key"

/* A login needs a quorum and adds a log entry, so monitors identify themselves by a certificate. If
 * clients do not use TLS, that needs a listener of its own. */
enum { MONITOR_PORT = 2381 };

static const struct sim_cluster_options *cluster_of(const struct server_node *node)
{
    return &node->world->options.cluster;
}

static void add_certificate(struct server_arguments *out, const char *prefix)
{
    server_arguments_add(out, "--%scert-file=" TLS_CERTIFICATE_PATH, prefix);
    server_arguments_add(out, "--%skey-file=" TLS_KEY_PATH, prefix);
    server_arguments_add(out, "--%strusted-ca-file=" TLS_AUTHORITY_PATH, prefix);
    server_arguments_add(out, "--%sclient-cert-auth", prefix);
}

static void add_tokens(const struct server_node *node, struct server_arguments *out)
{
    uint64_t ttl_s = (cluster_of(node)->auth_ttl_ns + SERVER_SECOND - 1) / SERVER_SECOND;
    uint8_t key[TLS_SECRET_BYTES];
    server_arguments_add(out, "--bcrypt-cost=4"); /* The default costs 60 CPU-ms per login. */
    if (cluster_of(node)->auth_jwt) {
        tls_derive((uint64_t[]){node->world->seed, UINT64_MAX, 0, 0}, key);
        (void)linux_kernel_write_file(node->kernel, TOKEN_KEY_PATH, (struct base_bytes){key, sizeof key});
        server_arguments_add(out,
                             "--auth-token=jwt,priv-key=" TOKEN_KEY_PATH ",sign-method=HS256,ttl=%" PRIu64
                             "s",
                             ttl_s);
    } else {
        server_arguments_add(out, "--auth-token-ttl=%" PRIu64, ttl_s);
    }
}

void etcd_add_security(struct server_node *node, struct server_command *command)
{
    const struct sim_cluster_options *cluster = cluster_of(node);
    struct etcd_member *member = node->driver_state;
    struct server_arguments *out = &command->arguments;
    char monitor[40] = "";
    if (cluster->auth && !sim_has_client_tls(cluster)) {
        (void)snprintf(monitor, sizeof monitor, ",https://127.0.0.1:%d", MONITOR_PORT);
    }
    server_arguments_add(out, "--listen-peer-urls=http%s://0.0.0.0:%d", sim_has_peer_tls(cluster) ? "s" : "",
                         ETCD_PEER_PORT);
    server_arguments_add(out, "--listen-client-urls=http%s://0.0.0.0:%d%s",
                         sim_has_client_tls(cluster) ? "s" : "", ETCD_CLIENT_PORT, monitor);
    if (sim_has_peer_tls(cluster)) {
        add_certificate(out, "peer-");
    }
    if (sim_has_client_tls(cluster) || cluster->auth) {
        add_certificate(out, "");
    }
    if (cluster->auth) {
        add_tokens(node, out);
        member->awaits_auth |= sim_disk_name_at(node->machine->disk, 0) == NULL;
    }
}

bool etcd_has_flag(const struct server_command *command, const char *flag)
{
    for (uint32_t i = 0; i < command->arguments.count; i++) {
        const char *word = command->arguments.items[i];
        if (strncmp(word, flag, strlen(flag)) == 0 && strchr("=", word[strlen(flag)])) {
            return true;
        }
    }
    return false;
}

void etcd_add_tool_security(const struct server_node *node, struct server_command *command)
{
    static const char *const files[][3] = {{"--cacert", "ETCDCTL_CACERT", TLS_AUTHORITY_PATH},
                                           {"--cert", "ETCDCTL_CERT", TLS_CERTIFICATE_PATH},
                                           {"--key", "ETCDCTL_KEY", TLS_KEY_PATH}};
    /* etcdctl rejects a variable together with its flag. */
    for (size_t i = 0; sim_has_client_tls(cluster_of(node)) && i < sizeof files / sizeof files[0]; i++) {
        if (!etcd_has_flag(command, files[i][0])) {
            server_arguments_add(&command->environment, "%s=%s", files[i][1], files[i][2]);
        }
    }
    if (cluster_of(node)->auth && !etcd_has_flag(command, "--user") &&
        !etcd_has_flag(command, "--password")) {
        server_arguments_add(&command->environment, "ETCDCTL_USER=" SIM_ROOT_USER ":" SIM_ROOT_PASSWORD);
    }
}

/* Do the user's own flags put TLS on the client port? The last --listen-client-urls counts. */
static bool has_foreign_tls(const struct server_node *member)
{
    struct server_arguments words = {0};
    bool is_secure = false;
    (void)server_arguments_split(&words, member->server->options.arguments);
    (void)server_arguments_split(&words, member->machine->options.arguments);
    bool is_next = false;
    for (uint32_t i = 0; i < words.count; i++) {
        const char *flag = strstr(words.items[i], "-listen-client-urls");
        const char *urls = is_next ? words.items[i] : flag;
        is_next = flag && !strchr(flag, '=');
        if (urls) {
            is_secure = false;
        }
        while (urls && (urls = strstr(urls, "https://")) != NULL) {
            urls += strcspn(urls, ",");
            is_secure |= strncmp(urls - strlen(":2379"), ":2379", strlen(":2379")) == 0;
        }
    }
    server_arguments_release(&words);
    return is_secure && !sim_has_client_tls(cluster_of(member));
}

struct tls_options etcd_session_security(const struct etcd_session *session, uint16_t *port)
{
    const struct sim_cluster_options *cluster = cluster_of(session->member);
    struct tls_options options = {.is_on = sim_has_client_tls(cluster), .offers_http2 = true};
    const struct server_settings *settings = server_settings_of(session->member);
    if (settings && session->base.port == 0) {
        *port = settings->client_port;
        options.is_on = settings->has_client_tls;
        return options;
    }
    *port = session->base.port != 0 ? session->base.port : ETCD_CLIENT_PORT;
    if (*port != ETCD_CLIENT_PORT) {
        options.is_on = false;
    } else if (has_foreign_tls(session->member)) {
        options.is_on = true;
    } else if (etcd_is_monitor(session)) {
        *port = cluster->auth && !options.is_on ? MONITOR_PORT : *port;
        options.is_on |= cluster->auth;
    } else {
        server_host_name(session->member->machine, options.host);
    }
    options.user = etcd_is_monitor(session) ? SIM_ROOT_USER : NULL;
    return options;
}

void etcd_check_foreign_tls(const struct etcd_session *session, const char *cause)
{
    if (strncmp(cause, "TLS: ", strlen("TLS: ")) == 0 && session->member->container &&
        session->member->served_hash == 0) {
        sim_world_halt(
            session->member->world, SIM_HALT_INPUT,
            "%s refuses Faultline's client (%s); give a member x-faultline: {client: {cert: PATH, key: "
            "PATH}}, with paths in its container",
            session->member->machine->name, cause);
    } else if (strncmp(cause, "TLS: ", strlen("TLS: ")) == 0 && has_foreign_tls(session->member)) {
        sim_note_giving_up(session->member->world, CHECK_EVIDENCE_GAVE_UP_ACCESS);
        sim_world_halt(session->member->world, SIM_HALT_UNJUDGED,
                       "%s refuses the built-in client (%s); set cluster = { client_tls = true } instead of "
                       "etcd's own flags",
                       session->member->machine->name, cause);
    }
}

struct base_bytes etcd_peer_urls(const struct sim_world *world, struct base_bytes urls, bool is_for_etcd,
                                 struct base_arena *arena)
{
    const struct base_bytes from = base_bytes_of(is_for_etcd ? "http://" : "https://");
    const struct base_bytes to = base_bytes_of(is_for_etcd ? "https://" : "http://");
    if (!sim_has_peer_tls(&world->options.cluster) || urls.size == 0) {
        return urls;
    }
    uint8_t *out = etcd_array(arena, 2 * urls.size, 1);
    size_t size = 0;
    for (size_t at = 0; at < urls.size;) {
        bool is_scheme = urls.size - at >= from.size && memcmp(urls.data + at, from.data, from.size) == 0;
        memcpy(out + size, is_scheme ? to.data : urls.data + at, is_scheme ? to.size : 1);
        size += is_scheme ? to.size : 1;
        at += is_scheme ? from.size : 1;
    }
    return (struct base_bytes){out, size};
}

void etcd_plain_urls(const struct sim_world *world, struct wire_response *response, struct base_arena *arena)
{
    struct wire_member *members = etcd_array(arena, response->member_count, sizeof *members);
    for (uint32_t i = 0; i < response->member_count; i++) {
        members[i] = response->members[i];
        members[i].peer_url = etcd_peer_urls(world, members[i].peer_url, false, arena);
    }
    response->members = members;
}
