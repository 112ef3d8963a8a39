/* The script's view of a run: each statement that did something, followed by its effects. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_SCRIPT_VIEW_H
#define SIM_CAMPAIGN_TIMELINE_SCRIPT_VIEW_H

#include "sim/campaign/timeline/script/items.h"

/* With more rows, the view folds its loops throughout, and then gives way to the selected timeline. */
enum { CAMPAIGN_VIEW_ROWS_USUAL = 80, CAMPAIGN_VIEW_ROWS_MAX = 160 };

struct campaign_view_range {
    const struct campaign_service_names *services; /* For the comments of statements; may be NULL. */
    const struct script_client_names *clients;     /* Likewise. */
    uint32_t first_step;                           /* The slot of the first step that is shown. */
    uint64_t until_ns;
    bool shows_final_checks; /* Otherwise they have one row. */
    size_t rows_max;
};

/* Returns NULL if the view would have too many rows. Otherwise the rows are for campaign_events_free. */
struct campaign_event *campaign_view_rows(struct campaign_items *items, const struct script_lines *lines,
                                          struct campaign_view_range range, size_t *count);

#endif
