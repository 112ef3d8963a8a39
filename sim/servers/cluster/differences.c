/* Values may be secret, so a note has only the places. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/cluster/differences.h"

#include "sim/base/text.h"
#include "sim/servers/cluster/evidence.h"
#include "sim/servers/etcd/config/config.h"

#include <stdlib.h>
#include <string.h>

enum { PLACES_MAX = 600 };

double cluster_timeout_ms(const struct etcd_file *file, bool is_heartbeat)
{
    double milliseconds =
        strtod(etcd_file_find(file, is_heartbeat ? "heartbeat-interval" : "election-timeout")->value, NULL);
    double usual = is_heartbeat ? 100 : 1000;
    return milliseconds > 0 && milliseconds < 1e9 ? milliseconds : usual;
}

static const char *value_in(const struct etcd_file *file, const char *name)
{
    const char *value = etcd_file_find(file, name)->value;
    if (value[0] != '\0') {
        return value;
    }
    if (strcmp(name, "heartbeat-interval") == 0) {
        return "100";
    }
    return strcmp(name, "election-timeout") == 0 ? "1000" : "";
}

static void add_place(struct sim_text *text, const struct etcd_file *file, const char *file_name,
                      const char *name)
{
    const struct etcd_setting *setting = etcd_file_find(file, name);
    sim_text_add(text, "%s%s", text->length > 0 ? ", " : "", file_name);
    if (setting->value[0] != '\0' && !setting->is_default) {
        sim_text_add(text, ":%u", setting->line);
    } else {
        sim_text_add(text, " (not set)");
    }
}

static void note_setting(struct etcd_file *const *files, const char *const *names, uint32_t count,
                         const char *name, json_t *evidence)
{
    static const char *const combined[] = {"heartbeat-interval", "election-timeout", "quota-backend-bytes",
                                           NULL};
    char same_buffer[PLACES_MAX];
    char other_buffer[PLACES_MAX];
    struct sim_text same = sim_text_in(same_buffer, sizeof same_buffer);
    struct sim_text other = sim_text_in(other_buffer, sizeof other_buffer);
    for (uint32_t i = 0; i < count; i++) {
        bool is_same = strcmp(value_in(files[i], name), value_in(files[0], name)) == 0;
        add_place(is_same ? &same : &other, files[i], names[i], name);
    }

    if (other.length > 0) {
        bool is_combined = etcd_name_matches(name, combined); /* combine.lua may prefer another source. */
        cluster_evidence_add_line(evidence, "notes",
                                  "conflict: %s differs between %s and %s; all simulated members have %s%s",
                                  name, same_buffer, other_buffer,
                                  is_combined ? "the value above" : "that of ", is_combined ? "" : names[0]);
    }
}

/* etcd demands five heartbeats in an election timeout, but can check only its own file. */
static void note_slow_heartbeat(struct etcd_file *const *files, const char *const *names, uint32_t count,
                                json_t *evidence)
{
    uint32_t slowest = 0;
    uint32_t hastiest = 0;
    for (uint32_t i = 1; i < count; i++) {
        slowest = cluster_timeout_ms(files[i], true) > cluster_timeout_ms(files[slowest], true) ? i : slowest;
        hastiest =
            cluster_timeout_ms(files[i], false) < cluster_timeout_ms(files[hastiest], false) ? i : hastiest;
    }

    double heartbeat_ms = cluster_timeout_ms(files[slowest], true);
    double election_ms = cluster_timeout_ms(files[hastiest], false);
    if (slowest != hastiest && 5 * heartbeat_ms > election_ms) {
        cluster_evidence_add_line(evidence, "notes",
                                  "warning: the member of %s sends a heartbeat every %g ms, but that of %s "
                                  "waits only %g ms",
                                  names[slowest], heartbeat_ms, names[hastiest], election_ms);
    }
}

void cluster_differences_note(struct etcd_file *const *files, const char *const *names, uint32_t count,
                              json_t *evidence)
{
    json_t *noted = json_object();
    for (uint32_t i = 0; i < count; i++) {
        for (const struct etcd_setting *setting = files[i]->settings;
             setting < files[i]->settings + files[i]->count; setting++) {
            if (etcd_config_is_simulated(setting) && !json_object_get(noted, setting->name)) {
                (void)json_object_set_nocheck(noted, setting->name, json_true());
                note_setting(files, names, count, setting->name, evidence);
            }
        }
    }
    json_decref(noted);

    if (count > 1) {
        note_slow_heartbeat(files, names, count, evidence);
    }
}
