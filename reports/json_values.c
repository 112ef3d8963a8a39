/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/json_values.h"

#include "reports/text.h"

#include <stdlib.h>

json_t *report_json_text(const char *text)
{
    char *clean = report_text_clean(text);
    json_t *string = json_string(clean);
    free(clean);
    return string;
}

json_t *report_json_events(const struct campaign_event *events, size_t count)
{
    json_t *all = json_array();
    for (size_t i = 0; i < count; i++) {
        json_array_append_new(all, json_pack("{sI so so}", "time_ns", (json_int_t)events[i].time_ns, "member",
                                             report_json_text(events[i].member), "what",
                                             report_json_text(events[i].text)));
    }
    return all;
}
