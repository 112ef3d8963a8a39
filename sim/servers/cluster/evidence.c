/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/cluster/evidence.h"

#include "sim/base/memory.h"
#include "sim/base/utf8.h"
#include "sim/servers/cluster/differences.h"
#include "sim/servers/cluster/founders.h"
#include "sim/servers/cluster/logs.h"
#include "sim/servers/etcd/config/config.h"
#include "sim/servers/etcd/config/file.h"
#include "sim/servers/etcd/etcd.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { LINE_MAX_BYTES = 2000 };

/* A user's text may have any bytes. */
static json_t *printable(const char *text)
{
    char clean[2 * LINE_MAX_BYTES];
    (void)check_utf8_print(clean, sizeof clean, (const unsigned char *)text, strlen(text));
    return json_string_nocheck(clean);
}

void cluster_evidence_append(json_t *evidence, const char *list, json_t *item)
{
    if (!json_object_get(evidence, list)) {
        (void)json_object_set_new(evidence, list, json_array());
    }
    (void)json_array_append_new(json_object_get(evidence, list), item);
}

void cluster_evidence_add_line(json_t *evidence, const char *list, const char *format, ...)
{
    char text[LINE_MAX_BYTES];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    cluster_evidence_append(evidence, list, printable(text));
}

json_t *cluster_evidence_add_fact(json_t *evidence, const char *key, json_t *value, const char *kind,
                                  const char *file, uint32_t line)
{
    json_t *fact =
        json_pack("{s:s, s:o, s:s, s:o}", "key", key, "value", value, "kind", kind, "file", printable(file));
    if (line > 0) {
        (void)json_object_set_new(fact, "line", json_integer(line));
    }
    cluster_evidence_append(evidence, "facts", fact);
    return fact;
}

void cluster_evidence_add_problem(json_t *evidence, bool is_bootstrap, const char *text,
                                  enum cluster_topic topic)
{
    static const char *const topics[CLUSTER_TOPIC_COUNT] = {"member",      "setting", "address",
                                                            "certificate", "damage",  "quota",
                                                            "corruption",  "split",   "hazard"};
    cluster_evidence_append(evidence, "problems",
                            json_pack("{s:o, s:s, s:b}", "text", printable(text), "topic", topics[topic],
                                      "is_bootstrap", is_bootstrap));
}

/* --- what a configuration states --- */

static void mark_distribution(json_t *fact, const struct etcd_file *file)
{
    if (file->distribution) {
        (void)json_object_set_new(fact, "distribution", json_string(file->distribution));
    }
}

/* `is_applied`: the file takes effect as --server-config. */
static void add_timeout(json_t *evidence, const struct etcd_file *file, const char *name, const char *key,
                        bool is_applied)
{
    bool is_heartbeat = strcmp(key, "heartbeat") == 0;
    const struct etcd_setting *setting =
        etcd_file_find(file, is_heartbeat ? "heartbeat-interval" : "election-timeout");
    double milliseconds = strtod(setting->value, NULL);
    bool is_given = milliseconds > 0 && milliseconds < 1e9;
    if (!is_given && !is_applied) {
        return;
    }

    bool is_stated = is_given && !setting->is_default;
    json_t *fact =
        cluster_evidence_add_fact(evidence, key, json_real(cluster_timeout_ms(file, is_heartbeat) / 1000),
                                  is_stated ? "stated" : "assumed", name, is_stated ? setting->line : 0);
    (void)json_object_set_new(fact, "is_applied", json_boolean(is_applied));
    if (is_given) {
        mark_distribution(fact, file);
    }
}

/* Without a list or discovery, etcd founds a cluster of one. A file may be an excerpt, unless it has a listener,
 * and either a name or the command line. */
static bool founds_lone_member(const struct etcd_file *file)
{
    if (etcd_file_find(file, "initial-cluster")->value[0] != '\0' || cluster_uses_discovery(file)) {
        return false;
    }

    const struct etcd_setting *listener = etcd_file_find(file, "listen-client-urls");
    bool is_command = listener->is_flag || listener->has_separate_value;
    bool is_whole = !file->distribution && listener->value[0] != '\0' &&
                    (is_command || etcd_file_find(file, "name")->value[0] != '\0');
    return is_whole && strcmp(etcd_file_find(file, "initial-cluster-state")->value, "existing") != 0;
}

/* The list of a member that has joined has only those that existed then, and kubeadm's first lists only itself. */
static void add_size(json_t *evidence, const struct etcd_file *file, const char *name, bool is_only_file)
{
    const struct etcd_setting *list = etcd_file_find(file, "initial-cluster");
    uint32_t count = etcd_count_listed(list->value);
    bool has_joined = strcmp(etcd_file_find(file, "initial-cluster-state")->value, "existing") == 0;
    if (count > 0) {
        json_t *fact =
            cluster_evidence_add_fact(evidence, "members", json_integer(count), "stated", name, list->line);
        (void)json_object_set_new(fact, "is_partial",
                                  json_boolean(has_joined || file->kubernetes.is_stacked));
    } else if (is_only_file && founds_lone_member(file)) {
        json_t *fact = cluster_evidence_add_fact(evidence, "members", json_integer(1), "stated", name,
                                                 etcd_file_find(file, "listen-client-urls")->line);
        (void)json_object_set_new(fact, "is_partial", json_false());
    }

    const struct etcd_setting *quota = etcd_file_find(file, "quota-backend-bytes");
    long long quota_bytes = strtoll(quota->value, NULL, 10);
    if (quota_bytes > 0 && quota->value[strspn(quota->value, "0123456789")] == '\0') {
        (void)cluster_evidence_add_fact(evidence, "quota", json_integer(quota_bytes), "stated", name,
                                        quota->line);
    }
}

/* The table counts a loss of either the controller manager or the scheduler, so the less patient one decides. */
static void add_deadline(json_t *evidence, const struct etcd_argument pair[ETCD_CONTROLLER_COUNT],
                         const char *name, const char *key)
{
    double seconds[ETCD_CONTROLLER_COUNT] = {cluster_log_duration(pair[0].value),
                                             cluster_log_duration(pair[1].value)};
    size_t slot = seconds[0] == 0 || (seconds[1] > 0 && seconds[1] < seconds[0]);
    bool is_deadline = strcmp(key, "renew_deadline") == 0;
    if (seconds[slot] == 0) {
        return;
    }

    if (is_deadline && seconds[1 - slot] == 0 && seconds[slot] > 10) {
        cluster_evidence_add_line(evidence, "notes",
                                  "warning: %s:%u lengthens the renew deadline, but the %s still has 10 s",
                                  name, pair[slot].line, slot == 0 ? "scheduler" : "controller manager");
    } else {
        (void)cluster_evidence_add_fact(evidence, key, json_real(seconds[slot]), "stated", name,
                                        pair[slot].line);
    }
}

static void add_kubernetes(json_t *evidence, const struct etcd_file *file, const char *name)
{
    const struct etcd_kubernetes *kubernetes = &file->kubernetes;
    const struct etcd_argument *servers = &kubernetes->etcd_servers;
    if (servers->line > 0) {
        bool is_local = !strchr(servers->value, ',') &&
                        (strstr(servers->value, "//127.0.0.1") || strstr(servers->value, "//localhost"));
        (void)cluster_evidence_add_fact(evidence, "endpoints", json_string(is_local ? "local" : "all"),
                                        "stated", name, servers->line);
    } else if (kubernetes->is_stacked || file->distribution) {
        json_t *fact = cluster_evidence_add_fact(evidence, "endpoints",
                                                 json_string(kubernetes->is_stacked ? "local" : "all"),
                                                 "assumed", name, 0);
        (void)json_object_set_new(fact, "distribution",
                                  json_string(file->distribution ? file->distribution : "kubeadm"));
    }
    add_deadline(evidence, kubernetes->renew_deadline, name, "renew_deadline");
    add_deadline(evidence, kubernetes->retry_period, name, "retry_period");
}

static void add_hazards(json_t *evidence, const struct etcd_file *file, const char *name)
{
    char clause[ETCD_HAZARD_TEXT_MAX];
    for (uint32_t slot = 0; etcd_next_hazard(file, name, &slot, clause);) {
        char sentence[ETCD_HAZARD_TEXT_MAX + 1];
        (void)snprintf(sentence, sizeof sentence, "%s.", clause);
        cluster_evidence_add_problem(evidence, false, sentence, CLUSTER_TOPIC_HAZARD);
    }
}

/* --- the whole --- */

static const char *last_part(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash ? slash + 1 : path;
}

/* Members often have files of one name, in different folders. Returns a name that lives as long as the evidence. */
static const char *add_name(json_t *evidence, const char *const *paths, uint32_t count, uint32_t slot)
{
    bool is_unique = true;
    for (uint32_t i = 0; i < count; i++) {
        is_unique &= i == slot || strcmp(last_part(paths[i]), last_part(paths[slot])) != 0;
    }
    json_t *name = printable(is_unique ? last_part(paths[slot]) : paths[slot]);
    cluster_evidence_append(evidence, "files", name);
    return json_string_value(name);
}

/* No run could have such timeouts. A malformed one is diagnosed with the bootstrap. */
static bool check_timeouts(struct etcd_file *file)
{
    if (!etcd_config_check_flags(file, true)) {
        return true;
    }

    double heartbeat_ms = cluster_timeout_ms(file, true);
    double election_ms = cluster_timeout_ms(file, false);
    uint32_t line = etcd_file_find(file, "election-timeout")->line;
    return (5 * heartbeat_ms <= election_ms && election_ms <= 50000) ||
           etcd_file_fail(file, line > 0 ? line : etcd_file_find(file, "heartbeat-interval")->line,
                          "etcd would refuse to start: found an election timeout of %g ms with a heartbeat "
                          "of %g ms, expected at least 5 heartbeats and at most 50 s",
                          election_ms, heartbeat_ms);
}

static void add_configurations(json_t *evidence, struct etcd_file *const *files, const char *const *names,
                               uint32_t count, const struct server_binary *binary,
                               enum cluster_founding founding)
{
    struct etcd_founders *founders = sim_allocate(sizeof *founders);
    founders->founding = founding;
    founders->has_binary = binary != NULL;
    cluster_differences_note(files, names, count, evidence);
    for (uint32_t i = 0; i < count; i++) {
        add_timeout(evidence, files[i], names[i], "heartbeat", i == 0);
        add_timeout(evidence, files[i], names[i], "election", i == 0);
        add_size(evidence, files[i], names[i], count == 1);
        add_kubernetes(evidence, files[i], names[i]);
        add_hazards(evidence, files[i], names[i]);
        cluster_founders_add(founders, files[i], names[i], i > 0 ? binary : NULL,
                             evidence); /* --server-config has tried the first. */
    }
    cluster_founders_check(founders, binary, evidence);
    free(founders);
}

static bool read_configurations(json_t *evidence, const struct cluster_operator_files *paths,
                                const struct server_binary *binary, enum cluster_founding founding,
                                char error[CLUSTER_EVIDENCE_ERROR_MAX])
{
    struct etcd_file *files[CLUSTER_OPERATOR_FILES_MAX] = {NULL};
    const char *names[CLUSTER_OPERATOR_FILES_MAX] = {NULL};
    uint32_t count = 0;
    bool is_read = true;
    for (; is_read && count < paths->configuration_count; count++) {
        const char *path = paths->configurations[count];
        struct etcd_file *file = files[count] = sim_allocate(sizeof *file);
        names[count] = add_name(evidence, paths->configurations, paths->configuration_count, count);
        is_read = etcd_config_read_member(file, path) &&
                  ((paths->configuration_count == 1 && paths->may_replace_timeouts) || check_timeouts(file));
        if (!is_read) {
            (void)snprintf(error, CLUSTER_EVIDENCE_ERROR_MAX, "%.300s:%u: %s", path,
                           file->error_line > 0 ? file->error_line : 1, file->error);
        }
    }

    if (is_read) {
        add_configurations(evidence, files, names, count, binary, founding);
    }
    for (uint32_t i = 0; i < count; i++) {
        etcd_file_release(files[i]);
        free(files[i]);
    }
    return is_read;
}

static bool read_logs(json_t *evidence, const struct cluster_operator_files *files,
                      enum cluster_founding *founding, char error[CLUSTER_EVIDENCE_ERROR_MAX])
{
    struct cluster_logs logs = {0};
    const char *problem = NULL;
    for (uint32_t i = 0; !problem && i < files->log_count; i++) {
        problem = cluster_logs_read(&logs, files->logs[i],
                                    add_name(evidence, files->logs, files->log_count, i), evidence);
        if (problem) {
            (void)snprintf(error, CLUSTER_EVIDENCE_ERROR_MAX, "%.300s: %s", files->logs[i], problem);
        }
    }

    if (!problem && files->log_count > 0) {
        cluster_logs_finish(&logs, evidence);
        cluster_logs_explain(&logs, evidence);
        *founding = cluster_logs_find_problems(&logs, evidence);
    }
    cluster_logs_release(&logs);
    return !problem;
}

json_t *cluster_evidence_read(const struct cluster_operator_files *files, const struct sim_target *server,
                              char error[CLUSTER_EVIDENCE_ERROR_MAX])
{
    const struct server *own = server ? server->context : NULL;
    const struct server_binary *binary = own && own->driver == &etcd_driver ? own->binaries.initial : NULL;
    json_t *evidence = json_object();
    enum cluster_founding founding = CLUSTER_FOUNDING_UNKNOWN;
    if (!read_logs(evidence, files, &founding, error) ||
        !read_configurations(evidence, files, binary, founding, error)) {
        json_decref(evidence);
        return NULL;
    }
    return evidence;
}
