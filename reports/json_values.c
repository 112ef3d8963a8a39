/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/json_values.h"

#include "reports/text.h"
#include "sim/campaign/timeline/client_names.h"
#include "sim/campaign/timeline/why.h"

#include <stdlib.h>

json_t *report_json_take(char *clean)
{
    json_t *string = json_string(clean);
    free(clean);
    return string;
}

json_t *report_json_text(const char *text)
{
    return report_json_take(report_text_clean(text));
}

json_t *report_json_sentence(const struct campaign_failure *failure)
{
    char *named = campaign_client_names_in_finding(failure, failure->sentence);
    json_t *string = report_json_text(named);
    free(named);
    return string;
}

json_t *report_json_events(const struct campaign_event *events, size_t count)
{
    json_t *all = json_array();
    for (const struct campaign_event *row = events; row < events + count; row++) {
        if (row->kind == CAMPAIGN_ROW_STATEMENT || row->kind == CAMPAIGN_ROW_REASON) {
            continue;
        }

        json_t *one = json_pack("{sI so so}", "time_ns", (json_int_t)row->time_ns, "member",
                                report_json_text(row->member), "what", report_json_text(row->text));
        if (row->line != 0) {
            json_object_set_new(one, "line", json_integer(row->line));
        }
        if (row->name[0] != '\0') {
            json_object_set_new(one, "name", report_json_text(row->name));
        }
        json_array_append_new(all, one);
    }
    return all;
}

json_t *report_json_reasons(const struct campaign_event *events, size_t count)
{
    json_t *all = json_array();
    for (size_t slot = campaign_why_start(events, count); slot < count; slot++) {
        const struct campaign_event *row = &events[slot];
        json_t *one = json_pack("{so si}", "text", report_json_text(row->text), "depth", (int)row->depth);
        if (row->line != 0) {
            json_object_set_new(one, "line", json_integer(row->line));
        }
        json_array_append_new(all, one);
    }
    return all;
}

json_t *report_json_statements(const struct campaign_event *events, size_t count)
{
    json_t *all = json_array();
    json_int_t event_count = 0;
    for (const struct campaign_event *row = events; row < events + count; row++) {
        if (row->kind != CAMPAIGN_ROW_STATEMENT) {
            event_count++;
            continue;
        }
        json_array_append_new(all, json_pack("{sI sI so si sb sI}", "time_ns", (json_int_t)row->time_ns,
                                             "line", (json_int_t)row->line, "text",
                                             report_json_text(row->text), "depth", (int)row->depth, "failing",
                                             row->is_marked, "events_before", event_count));
    }
    return all;
}
