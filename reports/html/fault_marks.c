/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/html/fault_marks.h"

#include "reports/html/svg.h"

#include <string.h>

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
    const char *by_text = report_svg_class(row->text);
    if (!json_is_array(marks)) {
        return by_text;
    }
    /* The closing row on the cluster's state repeats the number of the row before. */
    bool is_event = strncmp(row->text, "now ", 4) != 0;
    for (size_t i = 0; is_event && i < json_array_size(marks); i++) {
        if ((uint64_t)json_integer_value(json_array_get(marks, i)) == row->number) {
            return "fault";
        }
    }
    return strcmp(by_text, "leader") == 0 ? by_text : "mark";
}
