/* Decides --max-regression: which metrics are significantly worse than in an earlier campaign. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_STATISTICS_REGRESSION_H
#define SIM_CAMPAIGN_STATISTICS_REGRESSION_H

#include "sim/campaign/campaign.h"

enum campaign_change_result {
    CAMPAIGN_CHANGE_WITHIN,        /* Better, or worse by no more than the limit. */
    CAMPAIGN_CHANGE_INSIGNIFICANT, /* Beyond the limit, but chance can explain it. */
    CAMPAIGN_CHANGE_REGRESSED,
    CAMPAIGN_CHANGE_MOVED,     /* Beyond the limit, but nothing says which way is better. */
    CAMPAIGN_CHANGE_FEW_RUNS,  /* No values could be significant with so few runs. */
    CAMPAIGN_CHANGE_UNDECIDED, /* Likewise, but the metric is beyond the limit. */
    CAMPAIGN_CHANGE_ONE_SIDED  /* Only one of the campaigns has the metric. */
};

/* One metric of one scenario. Its pointers are borrowed from the campaigns. */
struct campaign_change {
    const struct script_scenario *scenario;
    const char *metric;
    struct campaign_run_means runs_before;
    struct campaign_run_means runs_now;
    enum campaign_change_result result;
    bool is_mean; /* Otherwise these two are medians. */
    double before;
    double now;
    double p_value; /* Corrected for the number of metrics; 1 unless the change is beyond the limit. */
    struct campaign_declaration declared;
    size_t
        expected_runs; /* If the metric has vanished from the runs that should have it, their number; else 0. */
    enum campaign_direction direction;
    uint64_t seed_first, seed_last; /* The sample's seeds; a night compares each sample by itself. */
    bool has_other_seeds;           /* The baseline's runs are of other seeds than the sample's. */
};

struct campaign_changes {
    double limit_percent;
    struct campaign_change *items;
    size_t count;
    size_t compared_count;
    size_t regressed_count;
    size_t undecided_count;
    size_t runs_needed; /* So many on each side suffice for all metrics. */
};

/* Compares the scenarios that ran in `now`. */
struct campaign_changes *campaign_changes_new(const struct campaign *before, const struct campaign *now,
                                              double limit_percent);
void campaign_changes_free(struct campaign_changes *changes);
/* Returns NULL if the campaign has each metric of its baseline. */
const struct campaign_change *campaign_first_vanished(const struct campaign_changes *changes);

#endif
