/* The order of a fuzz campaign's tasks. Its scenarios take turns, so that a campaign which ends early has run each.
 *
 * A round has the sampled trials of --exhaust, then the scenarios with the tag "short", then the others. Beside a fuzzer,
 * the trials come last. A turn is one boot's seeds.
 * From the second round on, a short scenario has several turns at once, to get its share of the time.
 *
 * The law of a scenario with a first pass: each of the pass's cases that a range of seeds contains has a turn before any has
 * a second, wherever the range begins. The scenario finishes that pass in the second round. If the pass is its whole
 * period, each round has one pass. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TURNS_H
#define SIM_CAMPAIGN_TURNS_H

#include "sim/campaign/plan.h"

/* The `nth` task of a unit in this shard, from 0, in the order of their seeds. */
struct campaign_place {
    size_t unit;
    uint64_t nth;
};

struct campaign_place campaign_turns_place(const struct campaign_plan *plan, uint64_t task);
uint64_t campaign_turns_task(const struct campaign_plan *plan, struct campaign_place place);

/* plan.c: how many tasks of this shard a unit has. An endless one has more than any campaign can run. */
uint64_t campaign_unit_task_count(const struct campaign_plan *plan, const struct campaign_unit *unit);
bool campaign_scenario_has_tag(const struct script_scenario *scenario, const char *tag);

#endif
