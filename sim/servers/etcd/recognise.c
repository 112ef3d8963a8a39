/* Reads the settings of an etcd process that a service executes.
 *
 * As in etcd, a configuration file replaces all flags and variables. Otherwise the last flag counts, and then the
 * variable. A value that etcd would reject is taken for the default, since the member then reports it by exiting. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/etcd.h"

#include "sim/servers/server/members/members.h"
#include "sim/servers/yaml/tree.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { USUAL_ELECTION_MS = 1000, USUAL_HEARTBEAT_MS = 100, SHORT_ELECTION_MS = 250, LONGEST_MS = 50000 };

struct source {
    const struct linux_execution *execution;
    bool has_file;
    struct yaml_tree tree;
    const struct yaml_node *file; /* NULL if it is empty. */
};

/* Returns what follows "-NAME" or "--NAME" in the word, or NULL if it is not that flag. */
static const char *after_flag(const char *word, const char *name)
{
    size_t dashes = strspn(word, "-");
    if (dashes == 0 || strncmp(word + dashes, name, strlen(name)) != 0) {
        return NULL;
    }
    const char *rest = word + dashes + strlen(name);
    return *rest == '\0' || *rest == '=' ? rest : NULL;
}

static const char *flag_value(const struct linux_execution *execution, const char *name, bool is_switch)
{
    const char *value = NULL;
    for (const char *const *word = execution->arguments + 1; *word; word++) {
        const char *rest = after_flag(*word, name);
        if (rest && *rest == '=') {
            value = rest + 1;
        } else if (rest) {
            value = is_switch ? "true" : word[1];
        }
    }
    return value;
}

static void name_variable(const char *flag, char *out, size_t capacity)
{
    (void)snprintf(out, capacity, "ETCD_%s", flag);
    for (char *at = out; *at != '\0'; at++) {
        *at = (char)(*at == '-' ? '_' : toupper((unsigned char)*at));
    }
}

static const char *variable_value(const struct linux_execution *execution, const char *name)
{
    char variable[80];
    name_variable(name, variable, sizeof variable);
    size_t size = strlen(variable);
    for (const char *const *setting = execution->environment; *setting; setting++) {
        if (strncmp(*setting, variable, size) == 0 && (*setting)[size] == '=') {
            return *setting + size + 1;
        }
    }
    return NULL;
}

static const char *find_value(struct source *source, const char *name, bool is_switch)
{
    if (source->has_file) {
        const struct yaml_node *node = yaml_get(source->file, name);
        return node ? yaml_text_of(node) : NULL;
    }
    const char *value = flag_value(source->execution, name, is_switch);
    return value ? value : variable_value(source->execution, name);
}

static const char *text_of(struct source *source, const char *name, const char *usual)
{
    const char *value = find_value(source, name, false);
    return value && value[0] != '\0' ? value : usual;
}

static bool is_on(struct source *source, const char *name, bool usual)
{
    const char *value = find_value(source, name, true);
    if (!value || value[0] == '\0') {
        return usual;
    }
    return strchr("1tTyY", value[0]) || strcmp(value, "on") == 0;
}

static uint64_t number_of(struct source *source, const char *name, uint64_t usual, uint64_t most)
{
    uint64_t number = strtoull(text_of(source, name, ""), NULL, 0);
    return number > 0 && number <= most ? number : usual;
}

__attribute__((format(printf, 4, 5))) static void
set_hazard(const struct source *source, const char *name, struct server_hazard *out, const char *format, ...)
{
    va_list list;
    va_start(list, format);
    (void)vsnprintf(out->text, sizeof out->text, format, list);
    va_end(list);
    if (source->has_file) {
        name = "config-file";
    }
    out->key = NULL;
    out->setting[0] = '\0';
    if (flag_value(source->execution, name, true)) {
        out->key = "command";
        (void)snprintf(out->setting, sizeof out->setting, "%s", name);
    } else if (variable_value(source->execution, name)) {
        out->key = "environment";
        name_variable(name, out->setting, sizeof out->setting);
    }
}

/* Takes the first URL that other machines can reach. Returns false if there is none. */
static bool read_listener(const char *urls, uint16_t *port, bool *has_tls)
{
    for (const char *at = urls; *at != '\0'; at += strspn(at, ", ")) {
        char url[300];
        (void)snprintf(url, sizeof url, "%.*s", (int)strcspn(at, ","), at);
        at += strcspn(at, ",");
        const char *colon = strrchr(url, ':');
        bool is_local = strstr(url, "//localhost:") || strstr(url, "//127.") || strstr(url, "//[::1]");
        if (colon && strncmp(url, "http", strlen("http")) == 0 && !is_local) {
            *port = (uint16_t)strtoul(colon + 1, NULL, 10);
            *has_tls = strncmp(url, "https:", strlen("https:")) == 0;
            return true;
        }
    }
    return false;
}

static void read_listeners(struct source *source, struct server_settings *out)
{
    struct server_hazard *hazard = &out->hazards[SERVER_AFTER_START];
    bool has_peers = strchr(text_of(source, "initial-cluster", ""), ',') != NULL;
    const char *advertised = text_of(source, "advertise-client-urls", NULL);
    uint16_t port = 0;
    bool has_tls = false;
    if (advertised && hazard->text[0] == '\0' && !read_listener(advertised, &port, &has_tls)) {
        set_hazard(source, "advertise-client-urls", hazard,
                   "its advertise-client-urls is only local, which misleads clients that discover endpoints");
    }
    if (advertised && strlen(advertised) < sizeof out->client_urls) {
        struct server_hazard place = {0};
        set_hazard(source, "advertise-client-urls", &place, "%s", "");
        memcpy(out->client_urls_setting, place.setting, sizeof place.setting);
        memcpy(out->client_urls, advertised, strlen(advertised) + 1);
    }
    (void)read_listener(text_of(source, "listen-metrics-urls", ""), &out->metrics_port, &has_tls);
    out->client_port = ETCD_CLIENT_PORT;
    out->peer_port = ETCD_PEER_PORT;
    if (!read_listener(text_of(source, "listen-peer-urls", ""), &out->peer_port, &out->has_peer_tls) &&
        has_peers) {
        set_hazard(source, "listen-peer-urls", hazard,
                   "its listen-peer-urls has no address that peers can reach");
    }
    if (!read_listener(text_of(source, "listen-client-urls", ""), &out->client_port, &out->has_client_tls)) {
        set_hazard(source, "listen-client-urls", hazard,
                   "its listen-client-urls has no address that other machines can reach");
    }
}

static void read_stores(struct source *source, struct server_settings *out)
{
    char usual[200];
    (void)snprintf(usual, sizeof usual, "%.190s.etcd", text_of(source, "name", "default"));
    const char *data = text_of(source, "data-dir", usual);
    const char *log = text_of(source, "wal-dir", NULL);
    out->stores[0] = (struct server_store){.part = "member/snap"};
    if (!log) {
        out->stores[1] = (struct server_store){.part = "member/wal"};
    }
    server_execution_path(source->execution, data, out->stores[0].folder);
    server_execution_path(source->execution, log ? log : data, out->stores[1].folder);
}

static void read_options(struct source *source, struct server_settings *out)
{
    struct sim_cluster_options *options = &out->options;
    options->election_ns = number_of(source, "election-timeout", USUAL_ELECTION_MS, LONGEST_MS) * SERVER_MS;
    options->heartbeat_ns =
        number_of(source, "heartbeat-interval", USUAL_HEARTBEAT_MS, LONGEST_MS) * SERVER_MS;
    options->snapshot_entries = number_of(source, "snapshot-count", options->snapshot_entries, UINT32_MAX);
    options->quota_bytes = number_of(source, "quota-backend-bytes", options->quota_bytes, INT64_MAX);
    options->max_request_bytes =
        number_of(source, "max-request-bytes", options->max_request_bytes, INT32_MAX);
    options->lease_checkpoint = is_on(source, "experimental-enable-lease-checkpoint", false) ||
                                strstr(text_of(source, "feature-gates", ""), "LeaseCheckpoint=true");
    options->has_full_first_timeout = !is_on(source, "initial-election-tick-advance", true);
    options->pre_vote = is_on(source, "pre-vote", true);
    out->has_default_pre_vote = !find_value(source, "pre-vote", true);
    out->compacts_itself = strcmp(text_of(source, "auto-compaction-retention", "0"), "0") != 0;
}

static void read_hazards(struct source *source, struct server_settings *out)
{
    struct server_hazard *hazards = out->hazards;
    const char *peers = text_of(source, "initial-cluster", NULL);
    if (out->options.election_ns < SHORT_ELECTION_MS * SERVER_MS) {
        set_hazard(source, "election-timeout", &hazards[SERVER_AFTER_START],
                   "its election timeout is only %" PRIu64 " ms, so a delay that long can depose the leader",
                   out->options.election_ns / SERVER_MS);
    }
    if (is_on(source, "force-new-cluster", false)) {
        set_hazard(source, "force-new-cluster", &hazards[SERVER_AFTER_RESTART],
                   "it restarted with --force-new-cluster, which drops all other members");
    }
    if (is_on(source, "unsafe-no-fsync", false)) {
        set_hazard(source, "unsafe-no-fsync", &hazards[SERVER_AFTER_POWER_LOSS],
                   "it runs with --unsafe-no-fsync, so a power loss can undo acknowledged writes; remove "
                   "that setting");
    }
    if (peers) {
        set_hazard(source, "initial-cluster", &hazards[SERVER_AFTER_SPLIT],
                   "it founded another cluster, so its --initial-cluster or --initial-cluster-token differs");
    } else {
        set_hazard(source, "initial-cluster", &hazards[SERVER_AFTER_SPLIT],
                   "it has no --initial-cluster, and founded a cluster of its own");
    }
}

/* "etcd", or with a version, as in "etcd-3.5" and "etcd-v3.5.16". */
static bool has_server_name(const char *path)
{
    const char *slash = strrchr(path, '/');
    const char *name = slash ? slash + 1 : path;
    size_t size = strlen("etcd");
    return strncmp(name, "etcd", size) == 0 && name[size + strspn(name + size, "-_v.0123456789")] == '\0';
}

static bool is_server(const struct linux_execution *execution)
{
    const char *subcommand = execution->arguments[1]; /* Such as grpc-proxy and gateway. */
    if (!has_server_name(execution->program) && !has_server_name(execution->arguments[0])) {
        return false;
    }
    return (!subcommand || subcommand[0] == '-') && !flag_value(execution, "version", true) &&
           !flag_value(execution, "help", true) && !flag_value(execution, "h", true);
}

static void open_file(const struct server_node *node, struct source *source)
{
    const char *name = text_of(source, "config-file", NULL);
    char path[SERVER_FOLDER_MAX];
    if (!name) {
        return;
    }
    server_execution_path(source->execution, name, path);
    char *text = server_inspect_text(node, path);
    const struct yaml_node *documents =
        text ? yaml_tree_parse(&source->tree, YAML_OF_ETCD, text, strlen(text), 1) : NULL;
    source->has_file = documents != NULL;
    source->file = documents && documents->items ? documents->items->value : NULL;
    free(text);
}

bool etcd_recognise(void *context, struct server_node *node, const struct linux_execution *execution,
                    struct server_settings *out)
{
    struct source source = {.execution = execution};
    (void)context;
    if (!is_server(execution)) {
        return false;
    }
    open_file(node, &source);
    read_options(&source, out);
    read_stores(&source, out);
    read_hazards(&source, out);
    read_listeners(&source, out);
    const char *proxy = text_of(&source, "proxy", "off");
    bool is_proxy = strcmp(proxy, "on") == 0 || strcmp(proxy, "readonly") == 0;
    yaml_tree_release(&source.tree);
    return !is_proxy;
}

void etcd_apply_version_defaults(const struct server *server)
{
    for (uint32_t i = 0; server->members && i < server->members->count; i++) {
        struct server_settings *settings = &server->members->found[i].settings;
        if (settings->has_default_pre_vote) {
            settings->options.pre_vote = etcd_version(server->binaries.initial) >= ETCD_VERSION(3, 5, 0);
        }
    }
}

uint16_t etcd_peer_port(const struct server_node *node)
{
    const struct server_settings *settings = server_settings_of(node);
    return settings ? settings->peer_port : ETCD_PEER_PORT;
}
