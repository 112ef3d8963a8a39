/* The order of a fuzz campaign's tasks. Its scenarios take turns, so that a campaign which ends early has run each.
 *
 * A round has the sampled trials of --exhaust, then the scenarios with the tag "short", then the others. Beside a fuzzer,
 * the trials come last. A turn is one boot's seeds.
 * From the second round on, a short scenario has several turns at once, to get its share of the time.
 *
 * The law of a scenario with a first pass: each of the pass's cases that a range of seeds contains has a turn before any has
 * a second, wherever the range begins. The scenario finishes that pass in the second round. If the pass is its whole
 * period, each round has one pass.
 *
 * A seed alone decides its case, so a short range may lack the pass. The campaign then adds seeds of the next one, until it
 * has as many cases as a range of the same length from seed 1: 777..780 also runs 801..804, and runs those first. */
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

/* Returns how many seeds, from `*first` on, the unit's range lacks of its first pass. A single seed lacks none. */
uint64_t campaign_turns_missing_seeds(const struct campaign_unit *unit, uint64_t *first);
/* Adds them to a fuzz campaign with one range of seeds. Call it before campaign_plan_add_retries. */
void campaign_turns_complete_passes(struct campaign_plan *plan, const struct campaign_plan_options *options);

/* plan.c: how many tasks of this shard a unit has. An endless one has more than any campaign can run. */
uint64_t campaign_unit_task_count(const struct campaign_plan *plan, const struct campaign_unit *unit);
bool campaign_scenario_has_tag(const struct script_scenario *scenario, const char *tag);

#endif
