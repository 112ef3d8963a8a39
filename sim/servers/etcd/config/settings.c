/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/config/settings.h"

#include "sim/base/affixes.h"
#include "sim/base/duration.h"
#include "sim/base/text.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>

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

static const struct row {
    const char *pattern;
    enum etcd_meaning meaning;
    bool (*is_hazardous)(const char *value);
    const char *effect;
} rows[] = {
#define REPLACED(name) {name, ETCD_REPLACED, NULL, NULL},
#define FOR_TLS(name) {name, ETCD_FOR_TLS, NULL, NULL}, {"peer-" name, ETCD_FOR_TLS, NULL, NULL},
#define MODELLED(name) {name, ETCD_MODELLED, NULL, NULL},
#define HARMLESS(name, reason) {name, ETCD_HARMLESS, NULL, NULL},
#define HAZARD(name, is_hazardous, effect) {name, ETCD_HAZARD, is_hazardous, effect},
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
