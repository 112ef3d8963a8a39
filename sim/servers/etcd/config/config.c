/* Each setting that etcd reads has one of three fates.
 *
 * - It is replaced if it ties etcd to its host, or to the way in which the driver observes it.
 * - It becomes the default of a cluster option if there is one, so that checkers and scenarios know its value.
 * - Otherwise it is passed on.
 *
 * Settings differ between versions, so the binary itself decides which it reads and what is valid (probe.h).
 *
 * A member's command is built from flags in any case. If the user gave a YAML file, the driver's flags are then written
 * into a copy of it, since etcd has other defaults with a file than without. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/etcd/config/config.h"

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/check/evidence.h"
#include "sim/servers/etcd/config/document.h"
#include "sim/servers/etcd/config/file.h"
#include "sim/servers/etcd/config/probe.h"
#include "sim/servers/etcd/config/settings.h"
#include "sim/servers/etcd/etcd.h"
#include "sim/servers/server/host/identity.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define MEMBER_FILE "/etc/etcd/etcd.conf.yml"

enum fate { UNSET, FOREIGN, IGNORED, REPLACED, OPTION, FLAG };

struct etcd_config {
    struct etcd_file file;
    enum fate fates[ETCD_SETTINGS_MAX];
    json_t *options;
    char *options_text;
};

static bool check_is_member(struct etcd_file *file)
{
    static const char *const off[] = {"", "off", "false", NULL};
    const struct etcd_setting *other_file = etcd_file_find(file, "config-file");
    const struct etcd_setting *proxy = etcd_file_find(file, "proxy");
    if (other_file->value[0] != '\0' && !file->document) {
        return etcd_file_fail(file, other_file->line,
                              "config-file: etcd then ignores all other settings; pass that file instead");
    }
    if (!etcd_name_matches(proxy->value, off)) {
        return etcd_file_fail(file, proxy->line,
                              "proxy: found the file of a proxy, expected that of a member");
    }
    return true;
}

static bool check_is_known(struct etcd_file *file)
{
    for (uint32_t i = 0; file->has_late_variable && i < file->count; i++) {
        const struct etcd_setting *setting = &file->settings[i];
        bool is_harmless = etcd_meaning_of(setting->name) == ETCD_HARMLESS;
        if (etcd_config_is_simulated(setting) && !is_harmless && strstr(setting->value, "${")) {
            return etcd_file_fail(file, setting->line,
                                  "%s: its value is known only on the member's host; write that value here",
                                  setting->name);
        }
    }
    return true;
}

bool etcd_config_read_member(struct etcd_file *file, const char *path)
{
    return etcd_file_read(file, path) && check_is_member(file) && check_is_known(file);
}

/* etcd skips a variable or a key of YAML that it does not know, but not a flag. */
bool etcd_config_check_flags(struct etcd_file *file, bool has_binary)
{
    for (const struct etcd_setting *setting = file->settings; setting < file->settings + file->count;
         setting++) {
        bool is_flag = (setting->is_flag || setting->has_separate_value) && !setting->is_optional;
        if (is_flag && !has_binary && etcd_meaning_of(setting->name) == ETCD_UNKNOWN) {
            return etcd_file_fail(file, setting->line,
                                  "etcd exits, since no version from 3.4 to 3.7 has the flag --%s",
                                  setting->name);
        }
        bool is_template = strpbrk(setting->value, "$%{<#`") != NULL;
        if (!is_template && etcd_expected_value(setting)) {
            return etcd_file_fail(file, setting->line, "%s: etcd takes only %s", setting->name,
                                  etcd_expected_value(setting));
        }
    }
    return true;
}

/* Any YAML parses as etcd's own file, so a file of another program would pass for one with etcd's defaults. */
static bool refuse_unused(struct etcd_file *file, const char *reader)
{
    assert(file->count > 0);
    return etcd_file_fail(
        file, file->settings[0].line,
        "found no setting that %s; expected the configuration of etcd, k3s, RKE2, kubeadm, Talos or "
        "kubespray",
        reader);
}

/* --- fates --- */

static bool is_for_tls(const char *name)
{
    return etcd_meaning_of(name) == ETCD_FOR_TLS;
}

static bool is_replaced(const struct etcd_setting *setting)
{
    return etcd_meaning_of(setting->name) == ETCD_REPLACED || is_for_tls(setting->name);
}

/* The addresses of such a file are known only on its own host. */
static bool is_incomplete(const struct etcd_file *file, const struct etcd_setting *setting)
{
    return (file->distribution || file->has_late_variable) && is_replaced(setting);
}

/* Each question about a key starts etcd, so those that would be replaced anyway are not asked. */
static bool is_ignored(const struct server_binary *binary, const struct etcd_setting *setting)
{
    if (setting->is_ignored || setting->is_foreign || setting->value[0] == '\0') {
        return setting->is_ignored;
    }
    if (setting->is_key && is_replaced(setting)) {
        return is_for_tls(setting->name) && !setting->section;
    }
    return etcd_probe_ignores(binary, setting);
}

static enum fate decide(const struct server_binary *binary, struct etcd_setting *setting, json_t *options)
{
    setting->is_ignored = is_ignored(binary, setting);
    if (setting->is_foreign) {
        return FOREIGN;
    }
    if (setting->is_ignored) {
        return IGNORED;
    }
    if (setting->value[0] == '\0') {
        return UNSET;
    }
    if (is_replaced(setting)) {
        return REPLACED;
    }
    return etcd_option_from_flag(binary, setting->name, setting->value, options) ? OPTION : FLAG;
}

static bool has_gate(const struct etcd_file *file, const char *flag)
{
    char gate[ETCD_NAME_MAX];
    (void)snprintf(gate, sizeof gate, "%s=true", etcd_gate_of(flag));
    return strstr(etcd_file_find(file, "feature-gates")->value, gate) != NULL;
}

static void add_gates(const struct etcd_file *file, json_t *options)
{
    if (has_gate(file, "initial-corrupt-check")) {
        (void)json_object_set(options, "initial_corrupt_check", json_true());
    }
    if (has_gate(file, "enable-lease-checkpoint")) {
        (void)json_object_set(options, "lease_checkpoint", json_true());
    }
}

static void decide_all(struct etcd_config *config, const struct server_binary *binary)
{
    static const struct {
        const char *flag;
        const char *part;
        const char *option;
    } switches[] = {{"listen-client-urls", "https://", "client_tls"},
                    {"listen-peer-urls", "https://", "peer_tls"}};
    /* A file that is silent about elections means etcd's defaults, not Faultline's or a fuzzer's. */
    config->options = json_pack("{s:f, s:f, s:b}", "heartbeat", 0.1, "election", 1.0, "pre_vote",
                                etcd_version(binary) >= ETCD_VERSION(3, 5, 0));
    for (uint32_t i = 0; i < config->file.count; i++) {
        struct etcd_setting *setting = &config->file.settings[i];
        config->fates[i] = decide(binary, setting, config->options);
        setting->is_incomplete = config->fates[i] == REPLACED && is_incomplete(&config->file, setting);
    }
    add_gates(&config->file, config->options);
    if (config->file.distribution) { /* They all use mutual TLS. */
        (void)json_object_set(config->options, "client_tls", json_true());
        (void)json_object_set(config->options, "peer_tls", json_true());
    }
    for (size_t i = 0; i < sizeof switches / sizeof switches[0]; i++) {
        if (strstr(etcd_file_find(&config->file, switches[i].flag)->value, switches[i].part)) {
            (void)json_object_set(config->options, switches[i].option, json_true());
        }
    }
}

bool etcd_config_try(const struct server_binary *binary, struct etcd_file *file)
{
    for (struct etcd_setting *setting = file->settings; setting < file->settings + file->count; setting++) {
        setting->is_ignored = is_ignored(binary, setting);
        setting->is_incomplete = is_incomplete(file, setting);
    }
    return etcd_probe_start(binary, file);
}

bool etcd_config_is_simulated(const struct etcd_setting *setting)
{
    return !setting->is_foreign && !setting->is_ignored && setting->value[0] != '\0' && !is_replaced(setting);
}

uint32_t etcd_config_count_simulated(const char *path)
{
    struct etcd_file *file = sim_allocate(sizeof *file);
    bool is_read = etcd_config_read_member(file, path);
    uint32_t count = 0;
    for (uint32_t i = 0; is_read && i < file->count; i++) {
        const struct etcd_setting *setting = &file->settings[i];
        count +=
            etcd_config_is_simulated(setting) && !setting->is_default && strcmp(setting->value, "false") != 0;
    }

    etcd_file_release(file);
    free(file);
    return count;
}

/* Leaves what all members' files have in common. */
static void remove_replaced(struct etcd_file *file)
{
    for (uint32_t i = 0; file->document && i < file->count; i++) {
        if (is_replaced(&file->settings[i])) {
            etcd_document_remove(file->document, &file->settings[i]);
        }
    }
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
    if (config->file.document) {
        char *text = etcd_document_write(config->file.document);
        base_sha256_put(&sha, base_bytes_of(text));
        free(text);
    }
    server_identity_add(&server->binaries, "configuration", "config", &sha);
}

uint32_t etcd_count_listed(const char *list)
{
    json_t *names = json_object();
    while (*(list += strspn(list, ", \n")) != '\0') {
        size_t size = strcspn(list, "=,");
        if (list[size] == '=') {
            (void)json_object_setn_nocheck(names, list, size, json_true());
        }
        list += strcspn(list, ",");
    }
    uint32_t count = (uint32_t)json_object_size(names);
    json_decref(names);
    return count;
}

static bool load(struct etcd_config *config, const struct server *server)
{
    if (!etcd_config_read_member(&config->file, server->options.config)) {
        return false;
    }
    decide_all(config, server->binaries.initial);
    if (!etcd_probe_start(server->binaries.initial, &config->file)) {
        return false;
    }

    for (uint32_t i = 0; i < config->file.count; i++) {
        if (config->fates[i] != FOREIGN && config->fates[i] != IGNORED) {
            return true;
        }
    }
    return refuse_unused(&config->file, "etcd reads");
}

static void describe_error(const struct etcd_file *file, const char *path, char error[SERVER_ERROR_MAX])
{
    char line[16] = "";
    if (file->error_line > 0) {
        (void)snprintf(line, sizeof line, ":%u", file->error_line);
    }
    (void)snprintf(error, SERVER_ERROR_MAX, "--server-config: %.300s%s: %s", path, line, file->error);
}

static void note_hazard(struct server *server, const struct etcd_file *file, const char *name)
{
    static_assert(sizeof server->hazard == ETCD_HAZARD_TEXT_MAX);
    if (!server->target.hazard && etcd_next_hazard(file, name, &(uint32_t){0}, server->hazard)) {
        server->target.hazard = server->hazard;
    }
}

/* etcd itself reports any mistake in these arguments, at its start. */
static void note_hazard_of_arguments(struct server *server)
{
    struct etcd_file *file = sim_allocate(sizeof *file);
    (void)etcd_file_add_command_line(file, 0, server->options.arguments);
    note_hazard(server, file, "--server-args");
    free(file);
}

bool etcd_config_open(struct server *server, char error[SERVER_ERROR_MAX])
{
    if (server->driver == &etcd_driver) {
        note_hazard_of_arguments(server);
    }
    if (!server->options.config) {
        return true;
    }
    if (server->driver != &etcd_driver) {
        (void)snprintf(error, SERVER_ERROR_MAX,
                       "--server-config: %.300s: only --server etcd takes a configuration file",
                       server->options.config);
        return false;
    }

    struct etcd_config *config = sim_allocate(sizeof *config);
    server->driver_state = config;
    if (!load(config, server)) {
        describe_error(&config->file, server->options.config, error);
        return false;
    }
    server->target.configured_members =
        etcd_count_listed(etcd_file_find(&config->file, "initial-cluster")->value);
    note_hazard(server, &config->file, server->options.config);
    remove_replaced(&config->file);
    config->options_text = json_dumps(config->options, JSON_SORT_KEYS);
    server->target.cluster_defaults = config->options_text;
    add_identity(config, server);
    return true;
}

void etcd_config_close(struct server *server)
{
    struct etcd_config *config = server->driver_state;
    if (config) {
        etcd_file_release(&config->file);
        json_decref(config->options);
        free(config->options_text);
        free(config);
    }
}

/* --- for a core, which has no binary to ask --- */

static void list_setting(char *list, size_t size, const struct etcd_setting *setting)
{
    if (!setting->is_default) {
        bool is_unknown_key = setting->section && etcd_meaning_of(setting->name) == ETCD_UNKNOWN;
        sim_text_append_item(list, size, ", ", "%s (line %u)", is_unknown_key ? setting->key : setting->name,
                             setting->line);
    }
}

static const char *value_in_any_version(const struct etcd_file *file, const char *name)
{
    char experimental[ETCD_NAME_MAX];
    (void)snprintf(experimental, sizeof experimental, "experimental-%s", name);
    const char *value = etcd_file_find(file, name)->value;
    return value[0] != '\0' ? value : etcd_file_find(file, experimental)->value;
}

/* A retention without a unit is in hours, or in revisions. */
static void add_compaction(const struct etcd_file *file, json_t *options)
{
    const char *retention = etcd_file_find(file, "auto-compaction-retention")->value;
    char *end = NULL;
    long long number = strtoll(retention, &end, 10);
    double period_s = *end == '\0' ? (double)number * 3600 : etcd_read_duration_ns(retention) / 1e9;
    bool is_by_revision = strcmp(etcd_file_find(file, "auto-compaction-mode")->value, "revision") == 0;
    if (is_by_revision && number > 0) {
        (void)json_object_set_new(options, "compact_revisions", json_integer(number));
    } else if (period_s > 0) {
        (void)json_object_set_new(options, "compact_period", json_real(period_s));
    }
}

static void add_hash_check(const struct etcd_file *file, json_t *options)
{
    static const char flag[] = "compact-hash-check-enabled";
    double period_s = etcd_read_duration_ns(value_in_any_version(file, "compact-hash-check-time")) / 1e9;
    if (has_gate(file, flag) || strspn(value_in_any_version(file, flag), "1tT") > 0) {
        (void)json_object_set_new(options, "compact_hash_check", json_real(period_s > 0 ? period_s : 60));
    }
}

/* Returns whether the setting is known to be one of etcd's. */
static bool take_for_core(const struct etcd_setting *setting, json_t *options, struct etcd_core_config *out)
{
    static const struct server_binary any_version;
    const enum etcd_meaning meaning = etcd_meaning_of(setting->name);
    if (setting->is_foreign || setting->value[0] == '\0' || is_replaced(setting)) {
        return is_replaced(setting);
    }
    if (meaning == ETCD_UNKNOWN || setting->is_ignored) {
        list_setting(out->unknown, sizeof out->unknown, setting);
        return false;
    }

    if (meaning == ETCD_MODELLED && !etcd_expected_value(setting)) {
        (void)etcd_option_from_flag(&any_version, setting->name, setting->value, options);
    }
    return true;
}

static bool configure_core(struct etcd_file *file, struct etcd_core_config *out)
{
    *out = (struct etcd_core_config){.members =
                                         etcd_count_listed(etcd_file_find(file, "initial-cluster")->value)};
    json_t *options = json_pack("{s:f, s:f}", "heartbeat", 0.1, "election", 1.0);
    bool is_etcds = !file->document; /* The other formats name etcd, so their silence means its defaults. */
    for (uint32_t i = 0; i < file->count; i++) {
        is_etcds |= take_for_core(&file->settings[i], options, out);
    }
    add_gates(file, options);
    add_compaction(file, options);
    add_hash_check(file, options);
    if (!etcd_next_hazard(file, file->path, &(uint32_t){0}, out->hazard)) {
        out->hazard[0] = '\0';
    }
    (void)json_dumpb(options, out->options, sizeof out->options - 1, JSON_SORT_KEYS);
    json_decref(options);
    return is_etcds || refuse_unused(file, "etcd 3.4 to 3.7 reads");
}

bool etcd_configure_core(const char *path, struct etcd_core_config *out, char error[SERVER_ERROR_MAX])
{
    struct etcd_file *file = sim_allocate(sizeof *file);
    bool is_read = etcd_config_read_member(file, path) && configure_core(file, out);
    if (!is_read) {
        describe_error(file, path, error);
    } else if (!etcd_config_check_flags(file, false)) {
        describe_error(file, path, out->refusal);
        (void)snprintf(out->options, sizeof out->options, "{}"); /* The rest need not fit together. */
    }

    etcd_file_release(file);
    free(file);
    return is_read;
}

/* --- a member's start --- */

static void note(const struct server_node *node, const char *verb, const char *names)
{
    check_limit(node->world->check, CHECK_LIMIT_NOTE, CHECK_ALL, "--server-config: %s %s", verb, names);
}

static void note_names(const struct server_node *node, const char *verb, enum fate fate, const char *names)
{
    if (fate == REPLACED || fate == FOREIGN) {
        check_skipped(node->world->check, CHECK_EVIDENCE_SKIPPED_SETTINGS, names, verb);
    } else {
        note(node, verb, names);
    }
}

/* Leaves out the values, which may be secret. */
static void note_settings(const struct server_node *node, const char *verb, enum fate first, enum fate last)
{
    const struct etcd_config *config = node->server->driver_state;
    char names[CHECK_LIMIT_TEXT_MAX - 40];
    struct sim_text text = sim_text_in(names, sizeof names);
    for (uint32_t i = 0; i < config->file.count; i++) {
        const struct etcd_setting *setting = &config->file.settings[i];
        if (config->fates[i] < first || config->fates[i] > last) {
            continue;
        }
        const char *name = setting->section ? setting->name : setting->key;
        if (text.length + strlen(name) + sizeof ",  (line 4194304)" > sizeof names) {
            note_names(node, verb, first, names);
            text = sim_text_in(names, sizeof names);
        }
        sim_text_add(&text, "%s%s", text.length > 0 ? ", " : "", name);
        if (setting->is_default) {
            sim_text_add(&text, " (default)");
        } else if (first == OPTION || first == IGNORED) {
            sim_text_add(&text, " (line %u)", setting->line);
        }
    }
    if (text.length > 0) {
        note_names(node, verb, first, names);
    }
}

/* The file's mode would change the unit of the scenario's retention. */
static bool is_overridden_flag(const struct sim_cluster_options *own, const struct etcd_setting *setting)
{
    static const char *const compaction[] = {"auto-compaction-*", NULL};
    return (own->compact_period_ns > 0 || own->compact_revisions > 0) &&
           etcd_name_matches(setting->name, compaction);
}

void etcd_config_apply(const struct server_node *node, struct server_command *command)
{
    const struct etcd_config *config = node->server->driver_state;
    const struct sim_cluster_options *own = &node->machine->options;
    if (!config) {
        return;
    }
    if (config->file.distribution) {
        note(node, "took the defaults of", config->file.distribution);
    }
    note_settings(node, "applied", OPTION, FLAG);
    note_settings(node, "not applied, because etcd ignores", IGNORED, IGNORED);
    note_settings(node, "replaced", REPLACED, REPLACED);
    note_settings(node, "did not simulate", FOREIGN, FOREIGN);
    size_t slot = 0;
    for (const char *flag; (flag = etcd_next_changed_flag(own, config->options, &slot));) {
        note_names(node, "the scenario overrode", REPLACED, flag);
    }
    for (uint32_t i = 0; i < config->file.count; i++) {
        const struct etcd_setting *setting = &config->file.settings[i];
        if (config->fates[i] != FLAG) {
            continue;
        }
        if (is_overridden_flag(own, setting)) {
            note_names(node, "the scenario overrode", REPLACED, setting->name);
        } else if (setting->is_for_any_version) {
            (void)etcd_add_spelled_flag(command, setting->name, setting->value);
        } else {
            server_arguments_add(&command->arguments, "--%s=%s", setting->name, setting->value);
        }
    }
}

static bool is_overridden_option(const struct server_node *node, const struct etcd_setting *setting)
{
    size_t prefix_size =
        strncmp(setting->name, "experimental-", strlen("experimental-")) == 0 ? strlen("experimental-") : 0;
    const struct etcd_config *config = node->server->driver_state;
    const json_t *options = config->options;
    size_t slot = 0;
    for (const char *flag; (flag = etcd_next_changed_flag(&node->machine->options, options, &slot));) {
        if (strcmp(flag, setting->name + prefix_size) == 0) {
            return true;
        }
    }
    return false;
}

/* Did etcd_config_apply add this flag? The file has the setting already, as the user wrote it. */
static bool is_from_file(const struct server_node *node, const char *word)
{
    const struct etcd_config *config = node->server->driver_state;
    for (uint32_t i = 0; i < config->file.count; i++) {
        const struct etcd_setting *setting = &config->file.settings[i];
        char flag[ETCD_NAME_MAX + ETCD_VALUE_MAX + 4];
        (void)snprintf(flag, sizeof flag, "--%s=%s", setting->name, setting->value);
        if (config->fates[i] == FLAG && strcmp(flag, word) == 0 &&
            !is_overridden_flag(&node->machine->options, setting)) {
            return true;
        }
    }
    return false;
}

void etcd_config_write_file(const struct server_node *node, struct server_command *command)
{
    const struct etcd_config *config = node->server->driver_state;
    const struct sim_cluster_options *own = &node->machine->options;
    if (!config || !config->file.document) {
        return;
    }
    /* With a file, etcd would ignore these flags, and not all of them have a key. */
    if (node->server->options.arguments[0] != '\0' || own->arguments[0] != '\0' ||
        etcd_has_flag(command, "--discovery-token")) {
        note(node, "passed the settings as flags,", "because a member has further arguments");
        return;
    }
    json_t *document = json_deep_copy(config->file.document);
    for (uint32_t i = 0; i < config->file.count; i++) {
        const struct etcd_setting *setting = &config->file.settings[i];
        if (is_overridden_flag(own, setting) || is_overridden_option(node, setting)) {
            etcd_document_remove(document, setting);
        }
    }
    if (own->compact_period_ns > 0) { /* That is the flag's default, but not the key's. */
        etcd_document_set_flag(document, "--auto-compaction-mode=periodic");
    }
    for (uint32_t i = 1; i < command->arguments.count; i++) {
        if (!is_from_file(node, command->arguments.items[i])) {
            etcd_document_set_flag(document, command->arguments.items[i]);
        }
    }
    char *text = etcd_document_write(document);
    (void)linux_kernel_write_file(node->kernel, MEMBER_FILE, base_bytes_of(text));
    free(text);
    json_decref(document);
    server_arguments_release(&command->arguments);
    (void)server_arguments_split(&command->arguments, "etcd --config-file=" MEMBER_FILE);
}
