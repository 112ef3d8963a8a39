/* The probe keeps the file's own name, member list and listeners, so that etcd checks them against each other. It only
 * stands in for the user's host:
 *
 *     its addresses and DNS names    other addresses, equal where the originals are
 *     its folders and log files      a temporary folder, and standard error
 *     a certificate with its key     auto-tls
 *     a running cluster, discovery   a new cluster */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/etcd/config/probe.h"

#include "sim/base/memory.h"
#include "sim/servers/etcd/config/config.h"
#include "sim/servers/etcd/config/document.h"
#include "sim/servers/server/state.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { HOST_MAX = 256, URLS_MAX = 4 * ETCD_VALUE_MAX, CAUSE_MAX = 400 };

struct probe {
    const struct etcd_file *file;
    uint32_t skipped_first; /* The settings in [skipped_first, skipped_end) are left out. */
    uint32_t skipped_end;
    struct server_command command;
    json_t *document; /* NULL if the settings are flags. */
    json_t *hosts;    /* From a host to the number of its stand-in. */
};

static bool is_skipped(const struct probe *probe, const struct etcd_setting *setting)
{
    const struct etcd_setting *all = probe->file->settings;
    return setting->is_incomplete ||
           (setting >= all + probe->skipped_first && setting < all + probe->skipped_end);
}

/* Returns NULL if the setting is absent or empty. */
static const char *value_of(const struct probe *probe, const char *name)
{
    const struct etcd_setting *setting = etcd_file_find(probe->file, name);
    return setting->value[0] != '\0' && !is_skipped(probe, setting) ? setting->value : NULL;
}

/* --- addresses --- */

/* Copies the host of the first HTTP URL, and returns where it starts. Returns NULL if there is none. */
static const char *find_host(const char *urls, char host[HOST_MAX])
{
    const char *at = urls ? strstr(urls, "http") : NULL;
    while (at && strncmp(at, "http://", strlen("http://")) != 0 &&
           strncmp(at, "https://", strlen("https://")) != 0) {
        at = strstr(at + 1, "http");
    }
    if (!at) {
        return NULL;
    }
    at = strchr(at, '/') + 2;
    size_t size = strcspn(at, at[0] == '[' ? "]" : ":,/");
    (void)snprintf(host, HOST_MAX, "%.*s", (int)(size + (at[size] == ']')), at);
    return at;
}

static bool is_address(const char *host)
{
    struct in_addr address;
    return host[0] == '[' || inet_pton(AF_INET, host, &address) == 1;
}

static bool is_everywhere(const char *host)
{
    return host[0] == '\0' || strcmp(host, "localhost") == 0 || strcmp(host, "0.0.0.0") == 0 ||
           strcmp(host, "127.0.0.1") == 0;
}

static json_int_t number_of(struct probe *probe, const char *host)
{
    if (!json_object_get(probe->hosts, host)) {
        (void)json_object_set_new_nocheck(probe->hosts, host,
                                          json_integer((json_int_t)json_object_size(probe->hosts) % 250 + 1));
    }
    return json_integer_value(json_object_get(probe->hosts, host));
}

/* etcd compares its own entry in the member list with its advertised URL after resolving both. Only the user's DNS
 * knows whether a name and another host are the same, so they count as the same. */
static void join_own_hosts(struct probe *probe)
{
    char own[ETCD_VALUE_MAX + 2];
    char members[ETCD_VALUE_MAX + 1];
    char listed[HOST_MAX];
    char advertised[HOST_MAX];
    const char *name = value_of(probe, "name");
    const char *list = value_of(probe, "initial-cluster");
    (void)snprintf(own, sizeof own, ",%s=", name ? name : "default");
    (void)snprintf(members, sizeof members, ",%s", list ? list : "");
    if (find_host(strstr(members, own), listed) &&
        find_host(value_of(probe, "initial-advertise-peer-urls"), advertised) && !is_everywhere(listed) &&
        !is_everywhere(advertised) && !(is_address(listed) && is_address(advertised))) {
        (void)json_object_set_new_nocheck(probe->hosts, advertised, json_integer(number_of(probe, listed)));
    }
}

/* A listener needs a local address, and etcd refuses a name there. A peer's name must resolve. */
static void replace_hosts(struct probe *probe, const char *urls, bool is_listener, char out[URLS_MAX])
{
    char host[HOST_MAX];
    size_t used = 0;
    for (const char *at; used < URLS_MAX - ETCD_VALUE_MAX - HOST_MAX && (at = find_host(urls, host));
         urls = at + strlen(host)) {
        used += (size_t)sprintf(out + used, "%.*s", (int)(at - urls), urls);
        if (is_everywhere(host) || (is_listener && !is_address(host))) {
            used += (size_t)sprintf(out + used, "%s", host);
        } else {
            used += (size_t)sprintf(out + used, "%s.%d", is_listener ? "127.0.2" : "192.0.2",
                                    (int)number_of(probe, host));
        }
    }
    (void)snprintf(out + used, URLS_MAX - used, "%s", urls);
}

/* --- settings --- */

static void add_flag(struct probe *probe, const char *name, const char *value)
{
    char flag[ETCD_NAME_MAX + URLS_MAX + 4];
    (void)snprintf(flag, sizeof flag, "--%s=%s", name, value);
    if (probe->document) {
        etcd_document_set_flag(probe->document, flag);
    } else {
        server_arguments_add(&probe->command.arguments, "%s", flag);
    }
}

static bool has_key_pair(const struct probe *probe, const char *name)
{
    bool is_peer = strncmp(name, "peer-", strlen("peer-")) == 0;
    return value_of(probe, is_peer ? "peer-cert-file" : "cert-file") &&
           value_of(probe, is_peer ? "peer-key-file" : "key-file");
}

/* etcd refuses discovery together with a member list. */
static bool uses_discovery(const struct probe *probe)
{
    return !value_of(probe, "initial-cluster") &&
           (value_of(probe, "discovery") || value_of(probe, "discovery-srv") ||
            value_of(probe, "discovery-token") || value_of(probe, "discovery-config"));
}

/* "default" is valid only on its own, on any host. */
static bool logs_elsewhere(const struct probe *probe)
{
    static const char *const streams[] = {"default", "default,*", "*,default", "stderr", "stdout", NULL};
    const char *outputs = value_of(probe, "log-outputs");
    return outputs && !etcd_name_matches(outputs, streams) &&
           (!probe->document || etcd_file_find(probe->file, "log-outputs")->is_list);
}

/* A value of the wrong type is never dropped, since etcd refuses it on any host. */
static bool is_dropped(const struct probe *probe, const struct etcd_setting *setting)
{
    static const char *const paths[] = {"data-dir",  "wal-dir",           "*trusted-ca-file",
                                        "*crl-file", "*client-cert-file", "*client-key-file",
                                        NULL};
    static const char *const key_pair[] = {"*cert-file", "*key-file", NULL};
    static const char *const logging[] = {"log-outputs", "enable-log-rotation", NULL};
    const char *name = setting->name;
    if (etcd_name_matches(name, logging)) {
        return logs_elsewhere(probe) && setting->is_text == !probe->document;
    }
    if (strncmp(name, "discovery", strlen("discovery")) == 0) {
        return uses_discovery(probe) && strcmp(name, "discovery-fallback") != 0;
    }
    return setting->is_text &&
           (etcd_name_matches(name, paths) ||
            (etcd_name_matches(name, key_pair) && has_key_pair(probe, name)) ||
            (strcmp(name, "auth-token") == 0 && strncmp(setting->value, "jwt,", strlen("jwt,")) == 0) ||
            (strcmp(name, "initial-cluster-state") == 0 && strcmp(setting->value, "existing") == 0));
}

static void add_setting(struct probe *probe, const struct etcd_setting *setting)
{
    static const char *const with_urls[] = {"listen-*-urls", "initial-advertise-peer-urls", "initial-cluster",
                                            NULL};
    char value[URLS_MAX];
    bool has_urls = setting->is_text && etcd_name_matches(setting->name, with_urls);
    if (has_urls) {
        replace_hosts(probe, setting->value, strncmp(setting->name, "listen-", strlen("listen-")) == 0,
                      value);
    } else {
        (void)snprintf(value, sizeof value, "%s", setting->value);
    }
    if (probe->document) {
        if (has_urls) {
            etcd_document_replace(probe->document, setting, value);
        }
    } else if (setting->is_for_any_version) {
        (void)etcd_add_spelled_flag(&probe->command, setting->name, value);
    } else if (setting->has_separate_value) {
        server_arguments_add(&probe->command.arguments, "--%s", setting->name);
        server_arguments_add(&probe->command.arguments, "%s", value);
    } else if (value[0] != '\0' || setting->is_flag) {
        add_flag(probe, setting->name, value);
    }
}

static void add_stand_ins(struct probe *probe)
{
    if (!json_object_get(probe->document, "data-dir") || !value_of(probe, "data-dir")) {
        add_flag(probe, "data-dir", "/tmp/probe");
    }
    if (has_key_pair(probe, "")) {
        add_flag(probe, "auto-tls", "true");
    }
    if (has_key_pair(probe, "peer-")) {
        add_flag(probe, "peer-auto-tls", "true");
    }
    if (uses_discovery(probe) && !value_of(probe, "name")) {
        add_flag(probe, "name", "probe"); /* etcd derives the member list only for a name that was set. */
    }
}

/* --- starting etcd --- */

/* Returns etcd's output, for free(), if it exits. Otherwise NULL. Releases the command. */
static char *start(struct server_command *command, json_t *document)
{
    char *text = document ? etcd_document_write(document) : NULL;
    if (document) {
        server_arguments_add(&command->arguments, "--config-file=/dev/stdin");
    }
    server_arguments_add(&command->environment, "GODEBUG=netdns=go");
    command->directory = "/tmp";
    char *output = server_probe_refusal(command, base_bytes_of(text ? text : ""));
    server_command_release(command);
    free(text);
    return output;
}

/* Go's flag package prints the cause before the usage; etcd logs it last. Leaves out the time, in place. */
static const char *find_cause(char *output)
{
    static const char *const starts[] = {"\"error\":", "\"msg\":", " | "};
    char *cause = NULL;
    char *rest = NULL;
    for (char *line = strtok_r(output, "\n", &rest); line && strncmp(line, "Usage", strlen("Usage")) != 0;
         line = strtok_r(NULL, "\n", &rest)) {
        bool is_advice = strstr(line, "\"msg\":\"forgot to set") ||
                         strstr(line, "| etcdmain: forgot to set") || strstr(line, "discovery flag") ||
                         strstr(line, "--discovery is not set") ||
                         strstr(line, "When listening on specific address");
        cause = is_advice ? cause : line;
        if (strncmp(line, "panic:", strlen("panic:")) == 0) {
            break;
        }
    }
    if (!cause) {
        return "it exits without a message";
    }

    json_t *entry = json_loads(cause, 0, NULL);
    const char *said =
        json_string_value(json_object_get(entry, json_object_get(entry, "error") ? "error" : "msg"));
    if (said) { /* It is shorter than its line. */
        (void)memmove(output, said, strlen(said) + 1);
        json_decref(entry);
        return output;
    }
    json_decref(entry);
    char *trace = strstr(cause, ",\"stacktrace\"");
    if (trace) {
        *trace = '\0';
    }
    for (size_t i = 0; i < sizeof starts / sizeof starts[0]; i++) {
        if (strstr(cause, starts[i])) {
            return strstr(cause, starts[i]) + strlen(starts[i]);
        }
    }
    return cause;
}

/* `cause` is empty if etcd starts. */
static void try_settings(const struct server_binary *binary, const struct etcd_file *file,
                         uint32_t skipped_first, uint32_t skipped_end, char cause[CAUSE_MAX])
{
    struct probe probe = {.file = file,
                          .skipped_first = skipped_first,
                          .skipped_end = skipped_end,
                          .command = {.binary = binary},
                          .document = json_deep_copy(file->document),
                          .hosts = json_object()};
    server_arguments_add(&probe.command.arguments, "etcd");
    join_own_hosts(&probe);
    for (uint32_t i = 0; i < file->count; i++) {
        const struct etcd_setting *setting = &file->settings[i];
        bool is_read = !setting->is_foreign && !setting->is_ignored;
        if (is_skipped(&probe, setting) || (is_read && is_dropped(&probe, setting))) {
            if (probe.document) {
                etcd_document_remove(probe.document, setting);
            }
        } else if (is_read) {
            add_setting(&probe, setting);
        }
    }
    add_stand_ins(&probe);
    char *output = start(&probe.command, probe.document);
    (void)snprintf(cause, CAUSE_MAX, "%s", output ? find_cause(output) : "");
    free(output);
    json_decref(probe.document);
    json_decref(probe.hosts);
}

/* Finds the last setting without which the error changes: first among those that the error names, and then by dropping
 * settings from the end. From the front, one that needs a later one would be blamed. Dropping one may cause an
 * error that hides the first, so the search goes on until etcd starts. */
static const struct etcd_setting *find_culprit(const struct server_binary *binary,
                                               const struct etcd_file *file, const char *cause)
{
    char without[CAUSE_MAX];
    const struct etcd_setting *culprit = NULL;
    for (int pass = 0; pass < 2; pass++) {
        for (uint32_t slot = file->count; slot-- > 0;) {
            const struct etcd_setting *setting = &file->settings[slot];
            if (setting->is_foreign || setting->is_ignored || (pass == 0 && !strstr(cause, setting->key))) {
                continue;
            }
            try_settings(binary, file, slot, pass == 0 ? slot + 1 : file->count, without);
            if (strcmp(cause, without) == 0) {
                culprit = NULL;
            } else if (!culprit) {
                culprit = setting;
            }
            if (culprit && (pass == 0 || without[0] == '\0')) {
                return culprit;
            }
        }
    }
    return culprit;
}

bool etcd_probe_start(const struct server_binary *binary, struct etcd_file *file)
{
    char cause[CAUSE_MAX];
    try_settings(binary, file, 0, 0, cause);
    if (cause[0] == '\0') {
        return true;
    }
    const struct etcd_setting *culprit = find_culprit(binary, file, cause);
    if (!culprit) {
        return etcd_file_fail(file, 0, "etcd does not start even without these settings: %s", cause);
    }
    return etcd_file_fail(file, culprit->line, "%s: etcd %s refuses it: %s", culprit->key, binary->version,
                          cause);
}

/* No field can hold a list of lists, so the decoder complains exactly if the key is one. The bad state ends etcd
 * early otherwise. */
static bool knows_key(const struct server_binary *binary, const struct etcd_setting *setting)
{
    json_t *document = json_pack("{s:[[s]]}", setting->key, "0");
    if (setting->section) {
        document = json_pack("{s:o}", setting->section, document);
    }
    etcd_document_set_flag(document, "--initial-cluster-state=none");
    struct server_command command = {.binary = binary};
    server_arguments_add(&command.arguments, "etcd");
    char *output = start(&command, document);
    bool is_known = output && strstr(output, "cannot unmarshal");
    free(output);
    json_decref(document);
    return is_known;
}

/* The usage text omits some flags. */
static bool knows_flag(const struct server_binary *binary, const char *name)
{
    char flag[ETCD_NAME_MAX + 8];
    (void)snprintf(flag, sizeof flag, "\n  --%s ", name);
    if (binary->help && strstr(binary->help, flag)) {
        return true;
    }
    struct server_command command = {.binary = binary};
    server_arguments_add(&command.arguments, "etcd");
    server_arguments_add(&command.arguments, "--version");
    server_arguments_add(&command.arguments, "--%s=1", name);
    char *output = start(&command, NULL);
    bool is_known = !output || !strstr(output, "flag provided but not defined");
    free(output);
    return is_known;
}

bool etcd_probe_ignores(const struct server_binary *binary, const struct etcd_setting *setting)
{
    if (setting->is_key) {
        return !knows_key(binary, setting);
    }
    if (setting->is_for_any_version) {
        struct server_command command = {.binary = binary};
        bool is_known = etcd_add_spelled_flag(&command, setting->name, setting->value);
        server_command_release(&command);
        return !is_known;
    }
    return (setting->is_variable || setting->is_optional) && !knows_flag(binary, setting->name);
}
