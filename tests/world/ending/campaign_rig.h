/* A campaign of three scenarios, whose runs a law invents. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_WORLD_ENDING_CAMPAIGN_RIG_H
#define TESTS_WORLD_ENDING_CAMPAIGN_RIG_H

#include "sim/campaign/campaign.h"
#include "sim/campaign/evidence.h"

enum { RIG_COUNT = 3 };

struct rig {
    struct campaign campaign;
    struct campaign_options options;
    struct campaign_tally tallies[RIG_COUNT];
    struct script_scenario scenarios[RIG_COUNT]; /* "a", "b" and "c" of one file, with one seed each. */
};

extern struct rig rig;

/* Like law_next, and empties the campaign. */
bool rig_next(void);
/* Counts a run of that tally, under the verdict that `counter` is for. */
void rig_count(struct campaign_tally *tally, uint64_t *counter);
void rig_add_evidence(struct campaign_tally *tally, struct check_evidence evidence);
/* Says that runs are missing, for at most two reasons. */
void rig_add_gap(void);

#endif
