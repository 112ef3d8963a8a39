/* The evidence of each scenario's runs. A count is decoded once, when the first run that has it joins the tally. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_EVIDENCE_H
#define SIM_CAMPAIGN_EVIDENCE_H

#include "sim/campaign/statistics/tally.h"
#include "sim/check/evidence.h"

struct campaign_evidence {
    struct check_evidence sum; /* Over all runs. */
    char *texts;               /* The memory of its texts. */
    uint64_t runs;
    uint64_t first_seed;
    char *name; /* As results files store it. */
};

void campaign_evidence_add(struct campaign_tally *tally, uint64_t seed, const struct check_limit *stored);
/* Records which of its own inputs counts against the scenario, or NULL for none. */
void campaign_evidence_set_unused(struct campaign_tally *tally, const struct check_evidence *input);
void campaign_evidence_release(struct campaign_tally *tally);

/* Moves `*at`, which starts as NULL, to the tally's next evidence of that kind. Returns false at the end. */
bool campaign_evidence_next(const struct campaign_tally *tally, enum check_evidence_kind kind,
                            const struct check_evidence **at);
/* The tally's evidence of that kind with the texts of `like`, or NULL. */
const struct check_evidence *campaign_evidence_find(const struct campaign_tally *tally,
                                                    enum check_evidence_kind kind,
                                                    const struct check_evidence *like);
/* The number of runs that had that evidence. */
uint64_t campaign_evidence_runs(const struct campaign_tally *tally, enum check_evidence_kind kind,
                                const struct check_evidence *like);
/* The number of runs that set any trigger at a variant's place; 0 for other evidence. */
uint64_t campaign_evidence_runs_at_place(const struct campaign_tally *tally,
                                         const struct check_evidence *variant);
/* The sum of the counts. `is_known`, which may be NULL, says whether any run had such evidence. */
uint64_t campaign_count_of(const struct campaign_tally *tallies, size_t tally_count,
                           enum check_evidence_kind kind, const char *subject, bool *is_known);
/* Whether the script has chosen in every run not to record the metric, and the runs are fewer than the scenario's own
 * number of seeds. The missing value is then no mistake. */
bool campaign_metric_needs_more_seeds(const struct campaign_tally *tally, const char *metric);

#endif
