/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/config/settings.h"

#include "sim/base/affixes.h"
#include "sim/base/duration.h"
#include "sim/base/text.h"

#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* As Go reads a Boolean. */
static bool is_on(const char *value)
{
    return value[0] == '1' || value[0] == 't' || value[0] == 'T';
}

/* HTTP/2 recommends at least 100, and 0 means no limit. */
static bool allows_few_streams(const char *value)
{
    unsigned long count = strtoul(value, NULL, 10);
    return count > 0 && count < 100;
}

/* etcd raises a shorter one to its default. */
static bool exceeds_peer_timeout(const char *value)
{
    uint64_t timeout_ns = 0;
    return sim_duration_parse(value, SIM_DURATION_GO, &timeout_ns) && timeout_ns > UINT64_C(5000000000);
}

enum type { TEXT, SWITCH, SIGNED, UNSIGNED, MILLISECONDS, DURATION, MODE, RETENTION, TLS_VERSION, LOG_LEVEL };

static const struct row {
    const char *pattern;
    enum type type;
    enum etcd_meaning meaning;
    bool (*is_hazardous)(const char *value);
    const char *effect;
} rows[] = {
#define REPLACED(name, type) {name, type, ETCD_REPLACED, NULL, NULL},
#define FOR_TLS(name, type)                                                                                  \
    {name, type, ETCD_FOR_TLS, NULL, NULL}, {"peer-" name, type, ETCD_FOR_TLS, NULL, NULL},
#define MODELLED(name, type) {name, type, ETCD_MODELLED, NULL, NULL},
#define HARMLESS(name, type, reason) {name, type, ETCD_HARMLESS, NULL, NULL},
#define HAZARD(name, type, is_hazardous, effect) {name, type, ETCD_HAZARD, is_hazardous, effect},
#include "sim/servers/etcd/config/settings.def"
};

static const struct row *row_of(const char *name)
{
    static const struct row unknown = {.meaning = ETCD_UNKNOWN};
    const char *plain = sim_after_prefix(name, "experimental-");
    for (const struct row *row = rows; row < rows + sizeof rows / sizeof rows[0]; row++) {
        if (fnmatch(row->pattern, plain ? plain : name, 0) == 0) {
            return row;
        }
    }
    return &unknown;
}

enum etcd_meaning etcd_meaning_of(const char *name)
{
    return row_of(name)->meaning;
}

/* --- values --- */

static bool is_go_duration(const char *text)
{
    text += text[0] == '+' || text[0] == '-';
    return strcmp(text, "0") == 0 || sim_duration_parse(text, SIM_DURATION_GO, &(uint64_t){0});
}

/* Go's decoder takes no string of YAML for a number or a Boolean, whatever it spells. */
static bool is_yaml_string(const struct etcd_setting *setting)
{
    return setting->is_key && (setting->is_text || setting->is_list);
}

static bool is_whole_number(const struct etcd_setting *setting, long long least)
{
    char *end = NULL;
    long long number = strtoll(setting->value, &end, 0);
    return *end == '\0' && number >= least && !is_yaml_string(setting);
}

/* k3s turns its optional arguments into YAML, and takes these two words in any case. */
static bool is_switch(const struct etcd_setting *setting)
{
    static const char *const of_go[] = {"[01tTfF]", "[tT]rue", "TRUE", "[fF]alse", "FALSE", NULL};
    if (setting->is_key || setting->is_optional) {
        bool is_word = strcasecmp(setting->value, "true") == 0 || strcasecmp(setting->value, "false") == 0;
        return is_word && !is_yaml_string(setting);
    }
    return etcd_name_matches(setting->value, of_go) && !setting->has_separate_value;
}

/* YAML has durations only as numbers of nanoseconds (etcd's issue 20342), to which document.c has added the unit. k3s
 * converts a duration with a unit. */
static bool is_duration(const struct etcd_setting *setting)
{
    bool is_yaml = setting->is_key || setting->is_optional;
    bool has_unit = is_go_duration(setting->value) && !is_yaml_string(setting);
    return has_unit || (is_yaml && is_whole_number(setting, LLONG_MIN));
}

/* etcd's logging library takes them in any case. */
static bool is_log_level(const char *value)
{
    static const char *const levels[] = {"debug", "info", "warn", "error", "dpanic", "panic", "fatal"};
    bool is_found = false;
    for (size_t i = 0; i < sizeof levels / sizeof levels[0]; i++) {
        is_found |= strcasecmp(value, levels[i]) == 0;
    }
    return is_found;
}

static bool has_type(const struct etcd_setting *setting, enum type type)
{
    static const char *const modes[] = {"periodic", "revision", NULL};
    static const char *const versions[] = {"TLS1.[23]", NULL};
    switch (type) {
    case SWITCH:
        return is_switch(setting);
    case SIGNED:
        return is_whole_number(setting, LLONG_MIN);
    case UNSIGNED:
        return is_whole_number(setting, 0);
    case MILLISECONDS:
        return is_whole_number(setting, 1);
    case DURATION:
        return is_duration(setting);
    case MODE:
        return etcd_name_matches(setting->value, modes);
    case TLS_VERSION:
        return etcd_name_matches(setting->value, versions);
    case LOG_LEVEL:
        return is_log_level(setting->value);
    case RETENTION:
        return setting->value[strspn(setting->value, "0123456789")] == '\0' || is_go_duration(setting->value);
    case TEXT:
        break;
    }
    return true;
}

const char *etcd_expected_value(const struct etcd_setting *setting)
{
    static const char *const descriptions[] = {
        [SWITCH] = "=true or =false",
        [SIGNED] = "a whole number",
        [UNSIGNED] = "a whole number from 0",
        [MILLISECONDS] = "a whole number of milliseconds",
        [DURATION] = "a duration in h, m, s or ms",
        [MODE] = "periodic or revision",
        [TLS_VERSION] = "TLS1.2 or TLS1.3",
        [LOG_LEVEL] = "debug, info, warn, error, panic or fatal",
        [RETENTION] = "a whole number, or a duration in h, m or s",
    };
    const struct row *row = row_of(setting->name);
    bool is_outside_its_section = row->meaning == ETCD_FOR_TLS && setting->is_key && !setting->section;
    bool is_skipped = setting->is_foreign || setting->is_ignored || is_outside_its_section;
    if (is_skipped || setting->value[0] == '\0' || has_type(setting, row->type)) {
        return NULL;
    }

    if (setting->is_key && row->type == SWITCH) {
        return "true or false, without quotes";
    }
    if (setting->is_key && row->type == DURATION) {
        return "a whole number of nanoseconds in a YAML file, such as 5000000000 for 5 s";
    }
    bool takes_number = row->type == SIGNED || row->type == UNSIGNED || row->type == MILLISECONDS;
    if (takes_number && is_yaml_string(setting)) {
        return "a whole number, without quotes or a unit";
    }
    return descriptions[row->type];
}

/* --- hazards --- */

const char *etcd_hazard_of(const char *name, const char *value)
{
    const struct row *row = row_of(name);
    return row->is_hazardous && row->is_hazardous(value) ? row->effect : NULL;
}

bool etcd_next_hazard(const struct etcd_file *file, const char *name, uint32_t *slot,
                      char out[ETCD_HAZARD_TEXT_MAX])
{
    while (*slot < file->count) {
        const struct etcd_setting *setting = &file->settings[(*slot)++];
        const char *effect = etcd_hazard_of(setting->name, setting->value);
        if (effect && !setting->is_foreign && !setting->is_ignored) {
            struct sim_text text = sim_text_in(out, ETCD_HAZARD_TEXT_MAX);
            sim_text_add(&text, "%.80s", name);
            if (setting->line > 0) {
                sim_text_add(&text, ":%u", setting->line);
            }
            sim_text_add(&text, ": with %.40s, %s", setting->name, effect);
            return true;
        }
    }
    return false;
}
