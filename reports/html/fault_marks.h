/* Which events of a run are drawn as faults. The run's spans decide that, so the campaign's timeline and the run page
 * agree. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_HTML_FAULT_MARKS_H
#define REPORTS_HTML_FAULT_MARKS_H

#include "sim/campaign/statistics/tally.h"

#include <jansson.h>

/* The events' numbers, from a run's encoded activity; for json_decref. JSON null if it has none, as in the results of
 * earlier releases. */
json_t *report_fault_marks(const char *activity);
/* "fault", "leader" or "mark", for a row of a failure's timeline. */
const char *report_fault_marks_class(const json_t *marks, const struct campaign_event *row);

#endif
