/* Finds the inputs that no run has used. A scenario with such an input has not tested what it was asked to. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_VERDICTS_INPUTS_H
#define SIM_CAMPAIGN_VERDICTS_INPUTS_H

#include "sim/campaign/campaign.h"
#include "sim/campaign/evidence.h"

/* Whether this evidence of `tally`, which is one of `tallies`, counts 0 in all runs of its scope. */
bool campaign_is_unused(const struct campaign_tally *tallies, size_t tally_count,
                        const struct campaign_tally *tally, const struct check_evidence *evidence);
/* The same, unless an earlier tally has left the same thing unused; for lists without repetitions. */
bool campaign_is_first_unused(const struct campaign_tally *tallies, size_t tally_count,
                              const struct campaign_tally *tally, const struct check_evidence *evidence);
/* The gravest input that no run has used so far, or NULL; also NULL after a script error. The result is borrowed from the tallies. */
const struct check_evidence *campaign_unused_input(const struct campaign_tally *tallies, size_t tally_count);
/* For a scenario whose runs have all ended: could its inputs still change its verdict? */
bool campaign_inputs_are_open(const struct campaign *campaign, const struct campaign_tally *tally);
/* Sets `unused` in the tallies, once all runs are in them. */
void campaign_inputs_conclude(struct campaign *campaign);

/* Is the command line wrong? Otherwise, more seeds may use the input. */
bool campaign_input_is_mistake(const struct check_evidence *input);
/* Says that the input was not used, and what to do. Returns `out`. */
const char *campaign_input_text(const struct check_evidence *input, char out[SCRIPT_TEXT_MAX]);

#endif
