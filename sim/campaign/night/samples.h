/* The samples of a scenario that repeats remembered runs: its fresh seeds, and each remembered sample.
 *
 * A statistic over all runs together would be wrong both ways. Good fresh seeds would dilute a sample that still breaks a
 * bound, and remembered runs, which were chosen because they failed, would distort the fresh ones. So each sample has a
 * tally of its own beside the scenario's. A demand still gets one verdict: that of the first sample that fails it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_NIGHT_SAMPLES_H
#define SIM_CAMPAIGN_NIGHT_SAMPLES_H

#include "sim/campaign/night/retries.h"
#include "sim/campaign/statistics/tally.h"

/* Call before the tally's first run. Copies `retries`, which may be NULL. */
void campaign_samples_begin(struct campaign_tally *tally, const struct campaign_retries *retries);
/* These three do nothing for a tally without remembered runs. */
void campaign_samples_add(struct campaign_tally *tally, uint64_t seed, const struct campaign_result *result);
void campaign_samples_close(struct campaign_tally *tally);
void campaign_samples_release(struct campaign_tally *tally);

/* The remembered runs that have failed with an accepted finding. */
const uint64_t *campaign_samples_accepted(const struct campaign_tally *tally, size_t *count);
/* Returns NULL if the scenario repeats no run. */
const struct campaign_retries *campaign_retries_of(const struct campaign_tally *tally);
/* Iterates over the samples that have a run, from `*slot` = 0, and returns NULL at the end. The fresh seeds come last.
 * A tally without remembered runs is its own only sample. */
const struct campaign_tally *campaign_next_sample(const struct campaign_tally *tally, size_t *slot);

/* The runs whose statistic decides this bound of the tally. */
const struct campaign_tally *campaign_sample_of_bound(const struct campaign_tally *tally,
                                                      const struct script_expect *row);
/* The first sample whose bounds cover too little of it, or else the tally itself. */
const struct campaign_tally *campaign_sample_of_shortfalls(const struct campaign_tally *tally);
/* Whether the sample fails a bound that none of its runs breaks alone. */
bool campaign_sample_fails_as_whole(const struct campaign_tally *sample);

#endif
