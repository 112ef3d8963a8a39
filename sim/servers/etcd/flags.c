/* Translates cluster options into the flags and feature gates of one version of etcd, and back. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/etcd.h"

#include "sim/base/duration.h"
#include "sim/servers/etcd/config/config.h"
#include "sim/servers/etcd/config/file.h"
#include "sim/world/option_support.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { SPELLING_MAX = 96 };

enum flag_type { FLAG_BOOL, FLAG_NEGATED, FLAG_U32, FLAG_U64, FLAG_MS, FLAG_DURATION };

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
    OPTION("first_timeout", has_full_first_timeout, FLAG_NEGATED, "initial-election-tick-advance", false),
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
    OPTION("compaction_batch", compaction_batch, FLAG_U32, "compaction-batch-limit", false),
    OPTION("progress_notify", progress_notify_ns, FLAG_DURATION, "watch-progress-notify-interval", false),
    OPTION("lease_checkpoint", lease_checkpoint, FLAG_BOOL, "enable-lease-checkpoint", false),
    OPTION("strict_reconfig", strict_reconfig, FLAG_BOOL, "strict-reconfig-check", false),
};

/* 3.6 replaced these switches by feature gates, and 3.7 dropped the flags. */
static const struct {
    const char *flag;
    const char *gate;
} gates[] = {
    {"initial-corrupt-check", "InitialCorruptCheck"},
    {"enable-lease-checkpoint", "LeaseCheckpoint"},
    {"compact-hash-check-enabled", "CompactHashCheck"},
};

const char *etcd_gate_of(const char *flag)
{
    for (size_t i = 0; i < sizeof gates / sizeof gates[0]; i++) {
        if (strcmp(gates[i].flag, flag) == 0) {
            return gates[i].gate;
        }
    }
    return NULL;
}

/* Does a line of the usage text start with this word? Descriptions also mention flags that are gone. */
static bool is_listed(const struct server_binary *binary, const char *word)
{
    for (const char *at = binary->help; (at = strstr(at, word)) != NULL; at++) {
        const char *start = at;
        while (start > binary->help && (start[-1] == ' ' || start[-1] == '\t')) {
            start--;
        }
        if ((start == binary->help || start[-1] == '\n') && strchr(" =\n", at[strlen(word)])) {
            return true;
        }
    }
    return false;
}

/* Writes what precedes the value: the flag, its feature gate or its experimental form. */
static bool spell(const struct server_binary *binary, const char *flag, char out[SPELLING_MAX])
{
    (void)snprintf(out, SPELLING_MAX, "--%s", flag);
    if (!binary->help || is_listed(binary, out)) {
        return true;
    }
    const char *gate = etcd_gate_of(flag);
    if (gate && is_listed(binary, gate)) {
        (void)snprintf(out, SPELLING_MAX, "--feature-gates=%s", gate);
        return true;
    }
    (void)snprintf(out, SPELLING_MAX, "--experimental-%s", flag);
    uint32_t version = etcd_version(binary);
    bool is_unlisted = strcmp(flag, "snapshot-catchup-entries") == 0 && version >= ETCD_VERSION(3, 5, 14) &&
                       version < ETCD_VERSION(3, 6, 0);
    return is_unlisted || is_listed(binary, out);
}

bool etcd_add_spelled_flag(struct server_command *command, const char *flag, const char *text)
{
    char spelling[SPELLING_MAX];
    if (!spell(command->binary, flag, spelling)) {
        return false;
    }
    server_arguments_add(&command->arguments, "%s=%s", spelling, text);
    return true;
}

static uint64_t value_of(const struct sim_cluster_options *cluster, const struct option *option)
{
    const void *field = (const char *)cluster + option->offset;
    if (option->type == FLAG_BOOL || option->type == FLAG_NEGATED) {
        return *(const bool *)field;
    }
    return option->type == FLAG_U32 ? *(const uint32_t *)field : *(const uint64_t *)field;
}

/* Returns false if this version has no such flag, or the flag cannot take the value. */
static bool add_flag(struct server_command *command, const char *flag, enum flag_type type, uint64_t value)
{
    char spelling[SPELLING_MAX];
    if (!spell(command->binary, flag, spelling) || (type == FLAG_MS && value % SERVER_MS != 0)) {
        return false;
    }
    if (type == FLAG_BOOL) {
        server_arguments_add(&command->arguments, "%s=%s", spelling, value ? "true" : "false");
    } else if (type == FLAG_NEGATED) {
        server_arguments_add(&command->arguments, "%s=%s", spelling, value ? "false" : "true");
    } else {
        server_arguments_add(&command->arguments, "%s=%" PRIu64 "%s", spelling,
                             type == FLAG_MS ? value / SERVER_MS : value, type == FLAG_DURATION ? "ns" : "");
    }
    return true;
}

static void refuse(const struct server_node *node, const struct option *option)
{
    const struct server_binary *binary = etcd_binary_of(node);
    char text[SPELLING_MAX];
    bool is_gone = option->flag && !spell(binary, option->flag, text);
    (void)snprintf(text, sizeof text, "it has no known flag for cluster.%s", option->name);
    if (!is_gone || !etcd_halt_if_newer(node, text)) {
        sim_world_halt(node->world, SIM_HALT_INAPPLICABLE,
                       "needs a value of cluster.%s that no flag of etcd %s can set", option->name,
                       binary->version);
    }
}

void etcd_add_options(const struct server_node *node, struct server_command *command)
{
    const struct sim_cluster_options *own = &node->machine->options;
    struct sim_options defaults;
    sim_options_init(&defaults);
    for (size_t i = 0; i < sizeof options / sizeof options[0]; i++) {
        const struct option *option = &options[i];
        uint64_t value = value_of(own, option);
        if (option->is_always_passed) {
            (void)add_flag(command, option->flag, option->type, value);
        } else if (value != value_of(&defaults.cluster, option) &&
                   !add_flag(command, option->flag, option->type, value)) {
            refuse(node, option);
        }
    }
    for (const struct sim_option *row = sim_option_table; row->name; row++) {
        if (row->on[SIM_ON_ETCD] == SIM_OPTION_REFUSES &&
            sim_option_member_setting(row, own, node->world->target) != 0) {
            refuse(node, &(struct option){.name = row->name});
        }
    }
    if (own->compact_revisions > 0) {
        server_arguments_add(&command->arguments, "--auto-compaction-mode=revision");
    }
    if (own->compact_check_ns > 0) {
        (void)add_flag(command, "compact-hash-check-enabled", FLAG_BOOL, true);
    }
}

/* Follows Go's flag package: one or two dashes, an optional Boolean, and the last occurrence counts. */
bool etcd_forces_new_cluster(const char *arguments)
{
    static const char name[] = "force-new-cluster";
    struct server_arguments words = {0};
    bool is_set = false;
    (void)server_arguments_split(&words, arguments);
    for (uint32_t i = 0; i < words.count; i++) {
        size_t dashes = strspn(words.items[i], "-");
        if (dashes == 0 || strncmp(words.items[i] + dashes, name, strlen(name)) != 0) {
            continue;
        }
        const char *rest = words.items[i] + dashes + strlen(name);
        if (rest[0] == '\0') {
            is_set = true;
        } else if (rest[0] == '=') {
            is_set = strspn(rest + 1, "1tT") > 0;
        }
    }
    server_arguments_release(&words);
    return is_set;
}

/* --- from flags to options. etcd validates the text, so these only have to read a valid one. --- */

/* Follows Go's flag package: one or two dashes, and the last occurrence counts. */
const char *etcd_flag_value(const struct server_command *command, const char *name, const char *fallback)
{
    const struct server_arguments *arguments = &command->arguments;
    const char *value = fallback;
    size_t size = strlen(name);
    for (uint32_t i = 1; i < arguments->count; i++) {
        const char *word = arguments->items[i] + strspn(arguments->items[i], "-");
        if (strncmp(word, name, size) == 0 && word[size] == '=') {
            value = word + size + 1;
        } else if (strcmp(word, name) == 0 && i + 1 < arguments->count) {
            value = arguments->items[i + 1];
        }
    }
    return value;
}

double etcd_read_duration_ns(const char *text)
{
    uint64_t duration_ns = 0;
    (void)sim_duration_parse(text + (text[0] == '+'), SIM_DURATION_GO, &duration_ns);
    return (double)duration_ns;
}

/* 0 is left out, because it usually means etcd's default. */
static bool is_in_range(const struct option *option, double value)
{
    static const struct {
        const char *name;
        double most;
    } limits[] = {
#define LIMIT_OF(most) _Generic((most), char * : 0, const char * : 0, default : (most))
#define MEMBER_OPTION(name, type, field, value, least, most, text) {#name, (double)LIMIT_OF(most)},
#include "sim/world/options.def"
#undef LIMIT_OF
    };
    double most = 365 * 86400e9; /* For durations, which have no limit of their own. */
    for (size_t i = 0; i < sizeof limits / sizeof limits[0]; i++) {
        if (limits[i].most > 0 && strcmp(limits[i].name, option->name) == 0) {
            most = limits[i].most;
        }
    }
    return value >= 1 && value <= most;
}

static json_t *to_json(const struct option *option, uint64_t value)
{
    if (option->type == FLAG_BOOL) {
        return json_boolean(value);
    }
    if (option->type == FLAG_NEGATED) {
        assert(strcmp(option->name, "first_timeout") == 0);
        return json_string(value ? "full" : "shortened");
    }
    bool is_time = option->type == FLAG_MS || option->type == FLAG_DURATION;
    return is_time ? json_real((double)value / 1e9) : json_integer((json_int_t)value);
}

/* Returns NULL if the option cannot take the value. */
static json_t *read_value(const struct option *option, const char *text)
{
    if (option->type == FLAG_BOOL || option->type == FLAG_NEGATED) {
        return to_json(option, (strspn(text, "1tT") > 0) == (option->type == FLAG_BOOL));
    }
    double value = 0;
    if (option->type == FLAG_DURATION) {
        value = etcd_read_duration_ns(text);
    } else {
        char *end = NULL;
        value = (double)strtoll(text, &end, 0) * (option->type == FLAG_MS ? 1e6 : 1);
        if (*end != '\0') {
            return NULL;
        }
    }
    return is_in_range(option, value) ? to_json(option, (uint64_t)value) : NULL;
}

bool etcd_option_from_flag(const struct server_binary *binary, const char *flag, const char *text,
                           json_t *values)
{
    char spelling[SPELLING_MAX];
    if (strncmp(flag, "experimental-", strlen("experimental-")) == 0) {
        flag += strlen("experimental-");
    }
    /* The meaning of these two depends on a second flag. */
    if (strcmp(flag, "auto-compaction-retention") == 0 || strcmp(flag, "compact-hash-check-time") == 0) {
        return false;
    }
    for (size_t i = 0; i < sizeof options / sizeof options[0]; i++) {
        if (strcmp(options[i].flag, flag) == 0 && spell(binary, flag, spelling)) {
            return json_object_set_new(values, options[i].name, read_value(&options[i], text)) == 0;
        }
    }
    return false;
}

/* etcd drops the rest of an election timeout that is no multiple of the heartbeat, and so has the cluster's option. */
static bool is_rounded_election(const struct sim_cluster_options *cluster, const struct option *option,
                                const json_t *wanted)
{
    uint64_t wanted_ns = (uint64_t)(json_number_value(wanted) * 1e9 + 0.5);
    return strcmp(option->name, "election") == 0 &&
           wanted_ns - wanted_ns % cluster->heartbeat_ns == cluster->election_ns;
}

const char *etcd_next_changed_flag(const struct sim_cluster_options *cluster, const json_t *values,
                                   size_t *slot)
{
    while (*slot < sizeof options / sizeof options[0]) {
        const struct option *option = &options[(*slot)++];
        const json_t *wanted = json_object_get(values, option->name);
        json_t *actual = to_json(option, value_of(cluster, option));
        bool is_changed =
            wanted && !json_equal(wanted, actual) && !is_rounded_election(cluster, option, wanted);
        json_decref(actual);
        if (is_changed) {
            return option->flag;
        }
    }
    return NULL;
}
