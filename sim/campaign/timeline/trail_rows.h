/* The timeline rows of a trail: see sim/world/trace/trail.h. Each function accepts a NULL trail. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_TRAIL_ROWS_H
#define SIM_CAMPAIGN_TIMELINE_TRAIL_ROWS_H

#include "sim/campaign/statistics/tally.h"
#include "sim/world/trace/trail.h"

enum {
    CAMPAIGN_WRITE_ROWS = 24,
    CAMPAIGN_TRAIL_ROWS =
        CAMPAIGN_WRITE_ROWS + SIM_TRAIL_LINES_MAX + SIM_TRAIL_MESSAGES_MAX + SIM_TRAIL_STATEMENTS_MAX
};

struct campaign_moments;

/* Copies the finding. Returns NULL if that is NULL. */
struct sim_trail *campaign_trail_new(const struct check_finding *finding);
void campaign_trail_free(struct sim_trail *trail);

bool campaign_trail_has_facts(const struct sim_trail *trail);
/* Does it show how a copy or a message was lost? */
bool campaign_trail_has_loss(const struct sim_trail *trail);
/* Adds when a copy or a message was lost. */
void campaign_trail_add_moments(const struct sim_trail *trail, struct campaign_moments *moments);
/* Puts at most CAMPAIGN_TRAIL_ROWS rows between the `count` given ones. Returns the new count. */
size_t campaign_trail_merge(const struct sim_trail *trail, struct campaign_event *rows, size_t count);

#endif
