/* Reads the configuration of a Kubernetes distribution that starts etcd itself.
 *
 * Each one gives etcd some settings of its own, and has a place for the user's further arguments. A few settings may have
 * keys of their own. Arguments override those keys, and keys override the defaults.
 *
 * These files also hold tokens and private keys. So only the places in the table are read, and no error quotes a value.
 * README.md names the source of each row. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/servers/etcd/config/distribution.h"

#include <assert.h>
#include <ctype.h>
#include <glob.h>
#include <stdio.h>
#include <string.h>

#define EXPERIMENTAL "experimental-"

struct own_setting {
    const char *flag;  /* Without "experimental-", which depends on the version of etcd. */
    const char *value; /* NULL for etcd's default. */
    const char *key;   /* That replaces the value, or NULL. */
};

/* A sign that this file does not configure a member. */
struct exclusion {
    const char *path;
    const char *value; /* NULL for any. */
    const char *cause;
};

/* Paths are keys with dots between them. Each list ends with an empty item. */
static const struct distribution {
    const char *name;
    const char *kind; /* Of its document; "" if that has none. */
    const char
        *marks[32]; /* Any of these paths identifies it, as does one of `arguments`, or a setting's key. */
    const char *arguments[3];
    const char *variables; /* The one of `arguments` that has only variables, or NULL. */
    /* Where the arguments of the API server, the controller manager and the scheduler are. */
    const char *components[1 + ETCD_CONTROLLER_COUNT];
    bool is_stacked;
    bool appends;    /* KEY+ appends to KEY, and the files of PATH.d follow the file itself. */
    bool uses_flags; /* etcd refuses an unknown flag, but skips an unknown key or variable. */
    struct own_setting settings[12];
    struct exclusion exclusions[3];
} distributions[] = {
    {.name = "k3s or RKE2",
     .kind = "",
     .marks = {"cluster-init",
               "server",
               "token",
               "token-file",
               "tls-san",
               "write-kubeconfig-mode",
               "cni",
               "kube-apiserver-arg",
               "etcd-expose-metrics",
               "etcd-snapshot-schedule-cron",
               "etcd-snapshot-retention",
               "datastore-endpoint",
               "disable-etcd",
               "node-name",
               "node-ip",
               "node-taint",
               "node-label",
               "disable",
               "profile",
               "cluster-cidr",
               "service-cidr",
               "agent-token",
               "kubelet-arg",
               "kube-controller-manager-arg",
               "kube-scheduler-arg",
               "flannel-backend",
               "etcd-arg+"},
     .arguments = {"etcd-arg"},
     .components = {"kube-apiserver-arg", "kube-controller-manager-arg", "kube-scheduler-arg"},
     .is_stacked = true,
     .appends = true,
     .settings = {{"heartbeat-interval", "500", NULL},
                  {"election-timeout", "5000", NULL},
                  {"snapshot-count", "10000", NULL},
                  {"initial-corrupt-check", "true", NULL},
                  {"watch-progress-notify-interval", "5s", NULL},
                  {"force-new-cluster", NULL, "cluster-reset"}},
     .exclusions = {{"datastore-endpoint", NULL, "the datastore is external"},
                    {"disable-etcd", "true", "this node runs no etcd"}}},
    {.name = "kubeadm",
     .kind = "ClusterConfiguration",
     .marks = {"kind"},
     .arguments = {"etcd.local.extraArgs", "etcd.local.extraEnvs"},
     .variables = "etcd.local.extraEnvs",
     .components = {"apiServer.extraArgs", "controllerManager.extraArgs", "scheduler.extraArgs"},
     .is_stacked = true,
     .uses_flags = true,
     .settings = {{"snapshot-count", "10000", NULL},
                  {"initial-corrupt-check", "true", NULL},
                  {"watch-progress-notify-interval", "5s", NULL}},
     .exclusions = {{"etcd.external", NULL, "etcd is external"}}},
    {.name = "Talos",
     .kind = "",
     .marks = {"machine.type", "cluster.etcd", "cluster.controlPlane"},
     .arguments = {"cluster.etcd.extraArgs"},
     .components = {"cluster.apiServer.extraArgs", "cluster.controllerManager.extraArgs",
                    "cluster.scheduler.extraArgs"},
     .is_stacked = true,
     .uses_flags = true,
     .settings = {{"initial-corrupt-check", "true", NULL},
                  {"compact-hash-check-enabled", "true", NULL},
                  {"watch-progress-notify-interval", "5s", NULL}},
     .exclusions = {{"machine.type", "worker", "a worker runs no etcd"}}},
    {.name = "kubespray",
     .kind = "",
     .marks = {"etcd_deployment_type", "etcd_data_dir"},
     .arguments = {"etcd_extra_vars"},
     .components = {"kube_kubeadm_apiserver_extra_args", "kube_kubeadm_controller_extra_args",
                    "kube_kubeadm_scheduler_extra_args"},
     .settings = {{"heartbeat-interval", "250", "etcd_heartbeat_interval"},
                  {"election-timeout", "5000", "etcd_election_timeout"},
                  {"snapshot-count", "100000", "etcd_snapshot_count"},
                  {"auto-compaction-retention", "8", "etcd_compaction_retention"},
                  {"quota-backend-bytes", NULL, "etcd_quota_backend_bytes"},
                  {"max-request-bytes", NULL, "etcd_max_request_bytes"},
                  {"max-snapshots", NULL, "etcd_max_snapshots"},
                  {"max-wals", NULL, "etcd_max_wals"},
                  {"metrics", NULL, "etcd_metrics"},
                  {"initial-corrupt-check", "true", "etcd_experimental_initial_corrupt_check"},
                  {"watch-progress-notify-interval", "5s",
                   "etcd_experimental_watch_progress_notify_interval"}}},
};

/* Returns NULL if there is no such entry, or it is null. */
static const struct yaml_item *entry_at(const struct yaml_node *map, const char *path)
{
    char key[ETCD_NAME_MAX];
    size_t size = strcspn(path, ".");
    assert(size < sizeof key);
    (void)snprintf(key, sizeof key, "%.*s", (int)size, path);
    if (path[size] == '.') {
        return entry_at(yaml_get(map, key), path + size + 1);
    }
    return yaml_entry(map, key);
}

/* --- recognising --- */

static bool has_any(const struct yaml_node *top, const char *const *paths)
{
    while (*paths && !entry_at(top, *paths)) {
        paths++;
    }
    return *paths != NULL;
}

static bool is_of(const struct distribution *distribution, const struct yaml_node *top)
{
    /* etcd skips keys that it does not know, so its own file may have one of the marks. */
    static const char *const of_etcd[] = {"name", "initial-cluster", "listen-client-urls", NULL};
    if (strcmp(yaml_text_of(yaml_get(top, "kind")), distribution->kind) != 0 || has_any(top, of_etcd)) {
        return false;
    }

    for (const struct own_setting *own = distribution->settings; own->flag; own++) {
        if (own->key && entry_at(top, own->key)) {
            return true;
        }
    }
    return has_any(top, distribution->marks) || has_any(top, distribution->arguments);
}

/* Returns NULL if the document is none of theirs. */
static const struct distribution *distribution_of(const struct yaml_node *top)
{
    for (size_t i = 0; i < sizeof distributions / sizeof distributions[0]; i++) {
        if (is_of(&distributions[i], top)) {
            return &distributions[i];
        }
    }
    return NULL;
}

bool etcd_is_distribution(const struct yaml_node *top)
{
    return distribution_of(top) != NULL;
}

/* --- the user's arguments --- */

struct reading {
    struct etcd_file *file;
    const struct distribution *distribution;
    const char *path; /* Of the present entry, for errors. */
    bool
        writes_environment; /* kubespray puts the arguments into an environment file, unless kubeadm starts etcd. */
};

/* Ansible and similar tools compute some values before etcd sees them. */
static bool check_value(const struct reading *reading, uint32_t line, const struct yaml_node *value)
{
    bool is_encrypted = value && value->tag && strcmp(value->tag, "!vault") == 0;
    if (!value || !value->text || is_encrypted || strstr(value->text, "{{")) {
        return etcd_file_fail(reading->file, line, "%s: expected a plain value, and no template",
                              reading->path);
    }
    return true;
}

/* `name` is that of a flag, or in upper case that of a variable. It has `size` bytes. */
static bool add_argument(const struct reading *reading, uint32_t line, const char *name, size_t size,
                         const char *value)
{
    char own[ETCD_NAME_MAX];
    size_t dash_count = strspn(name, "-");
    bool is_name = dash_count < size && size < sizeof own && strspn(name, ETCD_NAME_LETTERS "-.") >= size;
    if (!is_name) {
        return etcd_file_fail(reading->file, line, "%s: expected the name of a setting of etcd",
                              reading->path);
    }
    (void)snprintf(own, sizeof own, "%.*s", (int)(size - dash_count), name + dash_count);
    const char *variables = reading->distribution->variables;
    bool is_variable = variables && strcmp(reading->path, variables) == 0;
    if (isupper((unsigned char)own[0]) || is_variable) {
        return etcd_file_add_variable(reading->file, line, own, value);
    }
    if (reading->writes_environment) {
        struct etcd_setting *ignored = etcd_file_add_key(reading->file, line, reading->path, own, own, value);
        if (ignored) {
            ignored->is_ignored = true;
        }
        return ignored != NULL;
    }

    struct etcd_setting *setting = etcd_file_add_flag(reading->file, line, own, value);
    if (setting) {
        setting->is_optional = !reading->distribution->uses_flags;
    }
    return setting != NULL;
}

/* "NAME=VALUE", as k3s has them. It drops a word without a value, which is never what its author meant. */
static bool read_word(const struct reading *reading, uint32_t line, const struct yaml_node *word)
{
    if (!check_value(reading, line, word)) {
        return false;
    }
    const char *equals = strchr(word->text, '=');
    if (!equals) {
        return etcd_file_fail(reading->file, line, "%s: expected NAME=VALUE", reading->path);
    }
    return add_argument(reading, line, word->text, (size_t)(equals - word->text), equals + 1);
}

/* Talos repeats the flag for each item of a list. */
static bool read_pair(const struct reading *reading, uint32_t line, const char *name,
                      const struct yaml_node *value)
{
    if (!value || value->kind != YAML_LIST) {
        return check_value(reading, line, value) &&
               add_argument(reading, line, name, strlen(name), yaml_text_of(value));
    }

    bool is_good = true;
    for (const struct yaml_item *item = value->items; is_good && item; item = item->next) {
        is_good = read_pair(reading, item->line, name, item->value);
    }
    return is_good;
}

/* One word, a map, or a list of words or of maps with `name` and `value`. */
static bool read_arguments(const struct reading *reading, const struct yaml_item *entry)
{
    const struct yaml_node *all = entry->value;
    if (all->text) {
        return read_word(reading, entry->line, all);
    }

    bool is_good = true;
    for (const struct yaml_item *item = all->items; is_good && item; item = item->next) {
        const struct yaml_node *name = yaml_get(item->value, "name");
        if (all->kind == YAML_MAP) {
            is_good = read_pair(reading, item->line, item->key, item->value);
        } else if (name && yaml_get(item->value, "valueFrom")) {
            is_good = etcd_file_add_foreign(reading->file, item->line, "valueFrom");
        } else if (name) {
            is_good = read_pair(reading, item->line, yaml_text_of(name), yaml_get(item->value, "value"));
        } else {
            is_good = read_word(reading, item->line, item->value);
        }
    }
    return is_good;
}

static bool is_key_of(const struct yaml_item *entry, const char *key, const char *suffix)
{
    return strncmp(entry->key, key, strlen(key)) == 0 && strcmp(entry->key + strlen(key), suffix) == 0;
}

/* The entries at this path that count, one after the other: pass NULL for the first. With k3s, those are the last KEY and
 * each KEY+ after it. */
static const struct yaml_item *next_entry(const struct distribution *distribution,
                                          const struct yaml_node *top, const char *path,
                                          const struct yaml_item *previous)
{
    if (!distribution->appends) {
        return previous ? NULL : entry_at(top, path);
    }
    if (!previous && entry_at(top, path)) {
        return entry_at(top, path);
    }

    const struct yaml_item *entry = previous ? previous->next : top->items;
    while (entry && !(is_key_of(entry, path, "+") && entry->value->kind != YAML_NULL)) {
        entry = entry->next;
    }
    return entry;
}

/* --- the arguments of Kubernetes's components --- */

static void take_argument(struct etcd_argument *out, const char *flag, const struct yaml_item *item,
                          bool is_map)
{
    const struct yaml_node *name = yaml_get(item->value, "name");
    const char *word = is_map ? item->key : yaml_text_of(name ? name : item->value);
    word += strspn(word, "-");
    size_t size = strlen(flag);
    if (strncmp(word, flag, size) != 0 || word[size] != (is_map || name ? '\0' : '=')) {
        return;
    }

    const char *value = is_map ? yaml_text_of(item->value)
                        : name ? yaml_text_of(yaml_get(item->value, "value"))
                               : word + size + 1;
    (void)snprintf(out->value, sizeof out->value, "%s", value);
    out->line = item->line;
}

static void find_argument(const struct reading *reading, const struct yaml_node *top, size_t component,
                          const char *flag, struct etcd_argument *out)
{
    const struct distribution *distribution = reading->distribution;
    const char *path = distribution->components[component];
    for (const struct yaml_item *entry = NULL; (entry = next_entry(distribution, top, path, entry));) {
        if (entry->value->text) {
            take_argument(out, flag, entry, false);
        }
        for (const struct yaml_item *item = entry->value->items; item; item = item->next) {
            take_argument(out, flag, item, entry->value->kind == YAML_MAP);
        }
    }
}

static void read_components(const struct reading *reading, const struct yaml_node *top)
{
    struct etcd_kubernetes *out = &reading->file->kubernetes;
    out->is_stacked = reading->distribution->is_stacked;
    find_argument(reading, top, 0, "etcd-servers", &out->etcd_servers);
    for (size_t i = 0; i < ETCD_CONTROLLER_COUNT; i++) {
        find_argument(reading, top, 1 + i, "leader-elect-renew-deadline", &out->renew_deadline[i]);
        find_argument(reading, top, 1 + i, "leader-elect-retry-period", &out->retry_period[i]);
    }
}

/* --- its own settings --- */

/* Whether the user's arguments have it, in the spelling of any version. */
static bool is_overridden(const struct etcd_file *file, const char *flag)
{
    char experimental[ETCD_NAME_MAX];
    (void)snprintf(experimental, sizeof experimental, EXPERIMENTAL "%s", flag);
    const char *gate = etcd_gate_of(flag);
    return etcd_file_find(file, flag)->line != 0 || etcd_file_find(file, experimental)->line != 0 ||
           (gate && strstr(etcd_file_find(file, "feature-gates")->value, gate));
}

static bool add_own(struct reading *reading, const struct yaml_node *top, const struct own_setting *own)
{
    const struct yaml_item *entry = own->key ? entry_at(top, own->key) : NULL;
    const struct etcd_setting *given = etcd_file_find(reading->file, own->flag);
    if (reading->distribution->variables && given->is_variable) {
        return etcd_file_fail(
            reading->file, given->line,
            "%s: %s passes this flag too, and etcd refuses both a flag and its variable; use extraArgs",
            own->flag, reading->distribution->name);
    }
    if (is_overridden(reading->file, own->flag) || (!entry && !own->value)) {
        return true;
    }

    uint32_t line = top->line;
    const char *value = own->value;
    if (entry) {
        reading->path = own->key;
        if (!check_value(reading, entry->line, entry->value)) {
            return false;
        }
        line = entry->line;
        value = entry->value->text;
    }

    struct etcd_setting *setting = etcd_file_add_flag(reading->file, line, own->flag, value);
    if (setting) {
        setting->is_for_any_version = true;
        setting->is_default = !entry;
    }
    return setting != NULL;
}

/* --- a document --- */

static bool check_runs_etcd(const struct reading *reading, const struct yaml_node *top)
{
    for (const struct exclusion *sign = reading->distribution->exclusions; sign->path; sign++) {
        const struct yaml_item *entry = entry_at(top, sign->path);
        if (entry && (!sign->value || strcmp(yaml_text_of(entry->value), sign->value) == 0)) {
            return etcd_file_fail(reading->file, entry->line, "%s: %s; pass the configuration of a member",
                                  sign->path, sign->cause);
        }
    }
    return true;
}

static bool has_setting(const char *path)
{
    FILE *in = fopen(path, "r");
    char line[1024];
    bool is_found = false;
    while (in && !is_found && fgets(line, sizeof line, in)) {
        is_found =
            line[strspn(line, " ")] != '#' && (strstr(line, "etcd-arg") || strstr(line, "leader-elect-re"));
    }
    if (in) {
        (void)fclose(in);
    }
    return is_found;
}

/* Each setting has a line of one file, and a replay names only that file. */
static bool check_drop_ins(struct etcd_file *file)
{
    char pattern[4096];
    size_t used = 0;
    for (const char *at = file->path; at && *at != '\0' && used + 32 < sizeof pattern; at++) {
        used += (size_t)snprintf(pattern + used, 3, "%s%c", strchr("*?[\\", *at) ? "\\" : "", *at);
    }
    (void)snprintf(pattern + used, sizeof pattern - used, ".d/*.y*ml");

    glob_t found = {0};
    bool is_complete = true;
    bool has_any = file->path && glob(pattern, 0, NULL, &found) == 0;
    for (size_t i = 0; has_any && is_complete && i < found.gl_pathc; i++) {
        is_complete =
            !has_setting(found.gl_pathv[i]) ||
            etcd_file_fail(file, 0,
                           "%.150s has further settings; pass one file with all, as from: awk 1 %.150s "
                           "%.150s.d/*.y*ml | grep -v '^---'",
                           found.gl_pathv[i], file->path, file->path);
    }
    globfree(&found);
    return is_complete;
}

bool etcd_distribution_read(struct etcd_file *file, const struct yaml_node *top)
{
    const struct distribution *distribution = distribution_of(top);
    assert(distribution);
    bool is_kubespray = strcmp(distribution->name, "kubespray") == 0;
    bool has_kubeadm = strcmp(yaml_text_of(yaml_get(top, "etcd_deployment_type")), "kubeadm") == 0;
    struct reading reading = {.file = file,
                              .distribution = distribution,
                              .writes_environment = is_kubespray && !has_kubeadm};
    file->distribution = distribution->name;
    bool is_good = check_runs_etcd(&reading, top) && (!distribution->appends || check_drop_ins(file));
    read_components(&reading, top);

    for (const char *const *path = distribution->arguments; is_good && *path; path++) {
        reading.path = *path;
        for (const struct yaml_item *entry = NULL;
             is_good && (entry = next_entry(distribution, top, *path, entry));) {
            is_good = read_arguments(&reading, entry);
        }
    }
    for (const struct own_setting *own = distribution->settings; is_good && own->flag; own++) {
        is_good = add_own(&reading, top, own);
    }
    return is_good;
}
