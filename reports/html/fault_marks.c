/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/html/html.h"

#include "sim/campaign/timeline/row_kind.h"

json_t *report_fault_marks(const char *activity)
{
    json_t *document = activity ? json_loads(activity, 0, NULL) : NULL;
    json_t *marks = json_object_get(document, "fault_events");
    marks = json_is_array(marks) ? json_incref(marks) : json_null();
    json_decref(document);
    return marks;
}

const char *report_fault_marks_class(const json_t *marks, const struct campaign_event *row)
{
    enum campaign_row_kind kind = campaign_row_kind_of(row);
    if (kind == CAMPAIGN_ROW_LEADER) {
        return "leader";
    }
    if (!json_is_array(marks)) {
        return kind == CAMPAIGN_ROW_FAULT ? "fault" : "mark";
    }
    bool is_event = campaign_row_is_event(row);
    for (size_t i = 0; is_event && i < json_array_size(marks); i++) {
        if ((uint64_t)json_integer_value(json_array_get(marks, i)) == row->number) {
            return "fault";
        }
    }
    return "mark";
}
