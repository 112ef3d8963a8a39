/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/db/db_state.h"

#include "reports/db/db_read.h"
#include "reports/json_values.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/names.h"
#include "sim/script/lines/lines.h"

#include <stdio.h>

char *report_db_diagnosis_encode(const struct campaign_failure *failure)
{
    json_t *why = report_json_reasons(failure->events, failure->event_count);
    json_t *names = json_object();
    for (size_t place = 0; place < failure->event_count; place++) {
        const struct campaign_event *row = &failure->events[place];
        if (row->name[0] != '\0') {
            json_object_set_new(names, row->member, report_json_text(row->name));
        }
    }

    bool is_empty = json_array_size(why) == 0 && json_object_size(names) == 0;
    json_t *all = json_pack("{so so}", "why", why, "names", names);
    char *text = is_empty ? NULL : json_dumps(all, JSON_COMPACT);
    json_decref(all);
    return text;
}

static void restore_names(const json_t *names, struct campaign_failure *failure)
{
    for (size_t place = 0; place < failure->event_count; place++) {
        struct campaign_event *row = &failure->events[place];
        const char *name = json_string_value(json_object_get(names, row->member));
        if (name) {
            (void)snprintf(row->name, sizeof row->name, "%s", name);
        }
    }
}

static void restore_reason(const json_t *reason, struct campaign_failure *failure)
{
    const char *text = json_string_value(json_object_get(reason, "text"));
    if (!text) {
        return;
    }

    uint64_t depth = (uint64_t)json_integer_value(json_object_get(reason, "depth"));
    struct campaign_event row = {.time_ns = failure->time_ns,
                                 .number = failure->events[failure->event_count - 1].number,
                                 .text = sim_copy_text(text),
                                 .kind = CAMPAIGN_ROW_REASON,
                                 .line = (uint32_t)json_integer_value(json_object_get(reason, "line")),
                                 .depth = (uint8_t)(depth % SCRIPT_CALLERS_MAX)};
    campaign_names_machine(0, row.member);
    failure->events = campaign_grow(failure->events, failure->event_count, sizeof row);
    failure->events[failure->event_count++] = row;
}

static void restore_diagnosis(sqlite3 *handle, sqlite3_int64 scenario, struct campaign_failure *failure)
{
    sqlite3_stmt *row = report_db_query(handle, "SELECT json FROM diagnosis WHERE scenario = ? AND seed = ?",
                                        scenario, failure->seed);
    json_t *all = NULL;
    if (failure->event_count > 0 && report_db_next(row) && sqlite3_column_type(row, 0) == SQLITE_TEXT) {
        all = json_loads((const char *)sqlite3_column_text(row, 0), 0, NULL);
    }
    (void)sqlite3_finalize(row);

    restore_names(json_object_get(all, "names"), failure);
    const json_t *why = json_object_get(all, "why");
    for (size_t slot = 0; slot < json_array_size(why); slot++) {
        restore_reason(json_array_get(why, slot), failure);
    }
    json_decref(all);
}

void report_db_diagnosis_load(sqlite3 *handle, struct campaign_tally *tally)
{
    for (size_t slot = 0; slot < tally->failure_count; slot++) {
        restore_diagnosis(handle, tally->scenario->number, &tally->failures[slot]);
    }
}
