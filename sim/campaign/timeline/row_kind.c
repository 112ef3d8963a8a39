/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/row_kind.h"

#include "core/raft/types.h"
#include "sim/base/affixes.h"
#include "sim/world/faults/record.h"

#include <string.h>

enum campaign_row_kind campaign_row_kind_of_event(const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_ROLE && event->fields[0] == RAFT_LEADER) {
        return CAMPAIGN_ROW_LEADER;
    }
    return sim_fault_follows(event->kind) ? CAMPAIGN_ROW_FAULT : CAMPAIGN_ROW_EVENT;
}

/* Those files exist, so these words must stay. */
static enum campaign_row_kind kind_of_stored(const struct campaign_event *row)
{
    static const char *const faults[] = {"crashes",    "power off", "paused",    "stopped",
                                         "disk ",      "cut ",      "hold ",     "bits rot",
                                         "wall clock", "refuses",   "all links", "link "};
    for (size_t i = 0; i < sizeof faults / sizeof faults[0]; i++) {
        if (sim_starts_with(row->text, faults[i])) {
            return CAMPAIGN_ROW_FAULT;
        }
    }
    if (sim_starts_with(row->text, "fsync") && strstr(row->text, "failed")) {
        return CAMPAIGN_ROW_FAULT;
    }
    if (row->machine == 0 && (sim_starts_with(row->text, "now ") || sim_starts_with(row->text, "also: "))) {
        return CAMPAIGN_ROW_STATE;
    }
    return sim_starts_with(row->text, "leads") ? CAMPAIGN_ROW_LEADER : CAMPAIGN_ROW_EVENT;
}

const char *campaign_row_name(const struct campaign_event *row)
{
    return row->name[0] != '\0' ? row->name : row->member;
}

bool campaign_row_is_event(const struct campaign_event *row)
{
    enum campaign_row_kind kind = campaign_row_kind_of(row);
    return kind != CAMPAIGN_ROW_STATE && kind != CAMPAIGN_ROW_STATEMENT && kind != CAMPAIGN_ROW_REASON;
}

enum campaign_row_kind campaign_row_kind_of(const struct campaign_event *row)
{
    return row->kind != CAMPAIGN_ROW_UNTYPED ? row->kind : kind_of_stored(row);
}
