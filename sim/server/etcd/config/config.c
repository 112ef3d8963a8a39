/* Each setting of the file has one of three fates.
 *
 * - It is replaced if it ties etcd to its host, or to the way in which the driver observes it.
 * - It becomes the default of a cluster option if there is one, so that checkers and scenarios know its value.
 * - Otherwise it is passed on as a flag.
 *
 * Flags and their values differ between versions, so the binary itself decides what is valid, in a trial start. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/server/etcd/config/config.h"

#include "sim/base/memory.h"
#include "sim/server/etcd/config/file.h"
#include "sim/server/etcd/etcd.h"
#include "sim/server/host/identity.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum fate { UNSET, FOREIGN, REPLACED, OPTION, FLAG };

struct etcd_config {
    struct etcd_file file;
    enum fate fates[ETCD_SETTINGS_MAX];
    json_t *options;
    char *options_text;
};

/* clang-format off */
static const char *const replaced[] = {
    "name", "data-dir", "wal-dir", "listen-peer-urls", "listen-client-urls", "listen-client-http-urls",
    "listen-metrics-urls", "advertise-client-urls", "initial-advertise-peer-urls", "initial-cluster",
    "initial-cluster-state", "initial-cluster-token", "discovery", "discovery-*", "proxy", "proxy-*",
    "host-whitelist", "cipher-suites", "tls-min-version", "tls-max-version", "self-signed-cert-validity",
    "auth-token", "auth-token-ttl", "bcrypt-cost", "logger", "debug", "log-level", "log-format", "log-output",
    "log-outputs", "log-package-levels", "enable-log-rotation", "log-rotation-config-json",
    "*distributed-tracing*", NULL};
/* Also with the prefix "peer-". */
static const char *const replaced_for_tls[] = {
    "cert-file", "key-file", "client-cert-file", "client-key-file", "trusted-ca-file", "client-cert-auth",
    "auto-tls", "crl-file", "client-crl-file", "*allowed-cn", "*allowed-hostname", NULL};
/* clang-format on */

static bool read_file(struct etcd_file *file, const char *path)
{
    struct stat facts;
    if (stat(path, &facts) == 0 && (!S_ISREG(facts.st_mode) || facts.st_size > ETCD_FILE_BYTES_MAX)) {
        return etcd_file_fail(file, 0, "expected a regular file of at most %d KiB",
                              ETCD_FILE_BYTES_MAX >> 10);
    }
    FILE *in = fopen(path, "rb");
    if (!in) {
        return etcd_file_fail(file, 0, "%s", strerror(errno));
    }
    char *text = sim_allocate(ETCD_FILE_BYTES_MAX + 1);
    size_t size = fread(text, 1, ETCD_FILE_BYTES_MAX, in);
    bool is_good = false;
    if (ferror(in)) {
        (void)etcd_file_fail(file, 0, "%s", strerror(errno));
    } else if (strlen(text) != size) {
        (void)etcd_file_fail(file, 1, "found a zero byte, as in UTF-16; save the file as UTF-8");
    } else {
        is_good = etcd_file_parse(file, text);
    }
    (void)fclose(in);
    free(text);
    return is_good;
}

/* An absent setting has an empty value and line 0. */
static const struct etcd_setting *setting_named(const struct etcd_file *file, const char *name)
{
    static const struct etcd_setting absent;
    for (uint32_t i = 0; i < file->count; i++) {
        if (strcmp(file->settings[i].name, name) == 0) {
            return &file->settings[i];
        }
    }
    return &absent;
}

static bool check_is_member(struct etcd_file *file)
{
    static const char *const off[] = {"", "off", "false", NULL};
    const struct etcd_setting *other_file = setting_named(file, "config-file");
    const struct etcd_setting *proxy = setting_named(file, "proxy");
    if (other_file->value[0] != '\0') {
        return etcd_file_fail(file, other_file->line,
                              "config-file: etcd then ignores all other settings; pass that file instead");
    }
    if (!etcd_name_matches(proxy->value, off)) {
        return etcd_file_fail(file, proxy->line,
                              "proxy: found the file of a proxy, expected that of a member");
    }
    return true;
}

/* --- fates --- */

static enum fate decide(const struct server_binary *binary, const struct etcd_setting *setting,
                        json_t *options)
{
    const char *name = setting->name;
    size_t prefix_size = strncmp(name, "peer-", strlen("peer-")) == 0 ? strlen("peer-") : 0;
    if (setting->is_foreign) {
        return FOREIGN;
    }
    if (setting->value[0] == '\0') {
        return UNSET;
    }
    if (etcd_name_matches(name, replaced) || etcd_name_matches(name + prefix_size, replaced_for_tls)) {
        return REPLACED;
    }
    return etcd_option_from_flag(binary, name, setting->value, options) ? OPTION : FLAG;
}

static void decide_all(struct etcd_config *config, const struct server_binary *binary)
{
    static const struct {
        const char *flag;
        const char *part;
        const char *option;
    } switches[] = {{"listen-client-urls", "https://", "client_tls"},
                    {"listen-peer-urls", "https://", "peer_tls"},
                    {"feature-gates", "InitialCorruptCheck=true", "initial_corrupt_check"},
                    {"feature-gates", "LeaseCheckpoint=true", "lease_checkpoint"}};
    /* A file that is silent about elections means etcd's defaults, not Faultline's or a fuzzer's. */
    config->options = json_pack("{s:f, s:f, s:b}", "heartbeat", 0.1, "election", 1.0, "pre_vote",
                                etcd_version(binary) >= ETCD_VERSION(3, 5, 0));
    for (uint32_t i = 0; i < config->file.count; i++) {
        config->fates[i] = decide(binary, &config->file.settings[i], config->options);
    }
    for (size_t i = 0; i < sizeof switches / sizeof switches[0]; i++) {
        if (strstr(setting_named(&config->file, switches[i].flag)->value, switches[i].part)) {
            (void)json_object_set(config->options, switches[i].option, json_true());
        }
    }
}

/* --- the trial start --- */

/* Some replaced settings do not depend on the host, so etcd can still check their values. */
static bool is_tried(const struct etcd_config *config, uint32_t slot)
{
    static const char *const portable[] = {"log-level", "log-format", "logger", "tls-*-version", NULL};
    enum fate fate = config->fates[slot];
    return fate == OPTION || fate == FLAG ||
           (fate == REPLACED && etcd_name_matches(config->file.settings[slot].name, portable));
}

/* Returns etcd's output, for free(), if it does not start with the first `count` settings. Otherwise NULL. */
static char *try_start(const struct etcd_config *config, const struct server_binary *binary, uint32_t count)
{
    struct server_command command = {.binary = binary};
    (void)server_arguments_split(&command.arguments, "etcd --data-dir=/tmp/trial");
    server_arguments_add(&command.environment, "GODEBUG=netdns=go");
    for (uint32_t i = 0; i < count; i++) {
        const struct etcd_setting *setting = &config->file.settings[i];
        if (is_tried(config, i) && setting->has_separate_value) {
            server_arguments_add(&command.arguments, "--%s", setting->name);
            server_arguments_add(&command.arguments, "%s", setting->value);
        } else if (is_tried(config, i)) {
            server_arguments_add(&command.arguments, "--%s=%s", setting->name, setting->value);
        }
    }
    char *output = server_probe_refusal(&command);
    server_command_release(&command);
    return output;
}

/* Chooses the line to quote, in place. Go's flag package prints the cause before the usage; etcd logs it last. */
static const char *quote_cause(char *output)
{
    const char *cause = "";
    char *rest = NULL;
    for (char *line = strtok_r(output, "\n", &rest); line && strncmp(line, "Usage", strlen("Usage")) != 0;
         line = strtok_r(NULL, "\n", &rest)) {
        cause = line;
        if (strncmp(line, "panic:", strlen("panic:")) == 0) {
            break;
        }
    }
    const char *field = strstr(cause, "\"error\":");
    return field ? field : cause;
}

/* Drops settings from the end until etcd starts. From the front, one that needs a later one would be blamed. */
static bool check_by_starting(struct etcd_config *config, const struct server_binary *binary)
{
    struct etcd_file *file = &config->file;
    char *output = try_start(config, binary, file->count);
    if (!output) {
        return true;
    }
    for (uint32_t count = file->count; output && count-- > 0;) {
        const struct etcd_setting *setting = &file->settings[count];
        if (is_tried(config, count)) {
            (void)etcd_file_fail(file, setting->line, "%s: etcd %s refuses it: %.300s", setting->name,
                                 binary->version, quote_cause(output));
            free(output);
            output = try_start(config, binary, count);
        }
    }
    if (output) {
        (void)etcd_file_fail(file, 0, "etcd does not start even without these settings: %.300s",
                             quote_cause(output));
    }
    free(output);
    return false;
}

/* Comments and replaced settings do not change a run, so they do not count. */
static void add_identity(const struct etcd_config *config, struct server *server)
{
    struct base_sha256 sha;
    base_sha256_init(&sha);
    base_sha256_put(&sha, base_bytes_of(config->options_text));
    for (uint32_t i = 0; i < config->file.count; i++) {
        const struct etcd_setting *setting = &config->file.settings[i];
        if (config->fates[i] == FLAG) {
            base_sha256_put(&sha,
                            (struct base_bytes){(const uint8_t *)setting->name, strlen(setting->name) + 1});
            base_sha256_put(&sha,
                            (struct base_bytes){(const uint8_t *)setting->value, strlen(setting->value) + 1});
        }
    }
    server_identity_add(&server->binaries, "configuration", "config", &sha);
}

static bool load(struct etcd_config *config, const struct server *server)
{
    if (server->driver != &etcd_driver) {
        return etcd_file_fail(&config->file, 0, "only --server etcd takes a configuration file");
    }
    if (!read_file(&config->file, server->options.config) || !check_is_member(&config->file)) {
        return false;
    }
    decide_all(config, server->binaries.initial);
    return check_by_starting(config, server->binaries.initial);
}

bool etcd_config_open(struct server *server, char error[SERVER_ERROR_MAX])
{
    if (!server->options.config) {
        return true;
    }
    struct etcd_config *config = sim_allocate(sizeof *config);
    server->config = config;
    if (!load(config, server)) {
        char line[16] = "";
        if (config->file.error_line > 0) {
            (void)snprintf(line, sizeof line, ":%u", config->file.error_line);
        }
        (void)snprintf(error, SERVER_ERROR_MAX, "--server-config: %.300s%s: %s", server->options.config, line,
                       config->file.error);
        return false;
    }
    config->options_text = json_dumps(config->options, JSON_SORT_KEYS);
    server->target.cluster_defaults = config->options_text;
    add_identity(config, server);
    return true;
}

void etcd_config_close(struct server *server)
{
    if (server->config) {
        json_decref(server->config->options);
        free(server->config->options_text);
        free(server->config);
    }
}

/* --- a member's start --- */

static void note(const struct server_node *node, const char *verb, const char *names)
{
    check_limit(node->world->check, CHECK_LIMIT_NOTE, CHECK_ALL, "--server-config: %s %s", verb, names);
}

/* Leaves out the values, which may be secret. */
static void note_settings(const struct server_node *node, const char *verb, enum fate first, enum fate last)
{
    const struct etcd_config *config = node->server->config;
    char names[CHECK_LIMIT_TEXT_MAX - 40];
    size_t used = 0;
    for (uint32_t i = 0; i < config->file.count; i++) {
        const struct etcd_setting *setting = &config->file.settings[i];
        if (config->fates[i] < first || config->fates[i] > last) {
            continue;
        }
        if (used + strlen(setting->name) + sizeof ",  (line 65536)" > sizeof names) {
            note(node, verb, names);
            used = 0;
        }
        used +=
            (size_t)snprintf(names + used, sizeof names - used, "%s%s", used > 0 ? ", " : "", setting->name);
        if (first == OPTION) {
            used += (size_t)snprintf(names + used, sizeof names - used, " (line %u)", setting->line);
        }
    }
    if (used > 0) {
        note(node, verb, names);
    }
}

void etcd_config_apply(const struct server_node *node, struct server_command *command)
{
    static const char *const compaction[] = {"auto-compaction-*", NULL};
    const struct etcd_config *config = node->server->config;
    const struct sim_cluster_options *own = &node->machine->options;
    if (!config) {
        return;
    }
    note_settings(node, "applied", OPTION, FLAG);
    note_settings(node, "replaced", REPLACED, REPLACED);
    note_settings(node, "did not simulate", FOREIGN, FOREIGN);
    size_t slot = 0;
    for (const char *flag; (flag = etcd_next_changed_flag(own, config->options, &slot));) {
        note(node, "the scenario overrode", flag);
    }
    for (uint32_t i = 0; i < config->file.count; i++) {
        const struct etcd_setting *setting = &config->file.settings[i];
        if (config->fates[i] != FLAG) {
            continue;
        }
        /* The file's mode would change the unit of the scenario's retention. */
        if ((own->compact_period_ns > 0 || own->compact_revisions > 0) &&
            etcd_name_matches(setting->name, compaction)) {
            note(node, "the scenario overrode", setting->name);
        } else {
            server_arguments_add(&command->arguments, "--%s=%s", setting->name, setting->value);
        }
    }
}
