/* The kind of a timeline's row. Reports decide by it, and never by a row's text. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_ROW_KIND_H
#define SIM_CAMPAIGN_TIMELINE_ROW_KIND_H

#include "sim/campaign/statistics/tally.h"
#include "sim/world/trace/record.h"

enum campaign_row_kind campaign_row_kind_of_event(const struct sim_event *event);
/* Never CAMPAIGN_ROW_UNTYPED. A row from a results file has only its text, and this alone reads it. */
enum campaign_row_kind campaign_row_kind_of(const struct campaign_event *row);
bool campaign_row_is_event(const struct campaign_event *row);
/* What people call the row's machine. */
const char *campaign_row_name(const struct campaign_event *row);

#endif
