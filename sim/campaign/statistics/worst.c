/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/statistics/worst.h"

#include "sim/base/memory.h"
#include "sim/base/nearest.h"
#include "sim/campaign/statistics/expect.h"
#include "sim/script/bounds.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

bool campaign_bound_binds(const struct campaign_tally *tally, const struct script_expect *row)
{
    return !tally->is_shard && script_bound_binds(tally->scenario, row);
}

void campaign_worst_add(struct campaign_tally *tally, uint64_t seed, const struct script_outcome *outcome)
{
    for (uint32_t slot = 0; slot < tally->scenario->expect_count; slot++) {
        const struct script_expect *row = &tally->scenario->expects[slot];
        double value = script_bound_value(row, outcome->metrics, outcome->metric_count);
        if (!script_bound_fits_one_run(row) || !script_bound_is_broken(row, value)) {
            continue;
        }

        if (!tally->worst) {
            tally->worst = sim_allocate(tally->scenario->expect_count * sizeof tally->worst[0]);
        }
        double low;
        double high;
        script_bound_limits(row, &low, &high);
        double excess = fmax(low - value, value - high);
        if (excess > tally->worst[slot].value) {
            tally->worst[slot] = (struct campaign_point){.seed = seed, .value = excess};
        }
    }
}

const struct campaign_point *campaign_worst_of(const struct campaign_tally *tally,
                                               const struct script_expect *row)
{
    for (uint32_t slot = 0; tally->worst && slot < tally->scenario->expect_count; slot++) {
        if (&tally->scenario->expects[slot] == row && tally->worst[slot].value > 0) {
            return &tally->worst[slot];
        }
    }
    return NULL;
}

static bool is_decided_by_one_run(const struct script_expect *row)
{
    bool is_extreme =
        strcmp(row->stat, "max") == 0 || strcmp(row->stat, "min") == 0 || strcmp(row->stat, "count") == 0;
    return is_extreme && script_bound_fits_one_run(row);
}

bool campaign_run_breaks_bound(const struct script_scenario *scenario, const struct script_outcome *outcome)
{
    for (uint32_t slot = 0; slot < scenario->expect_count; slot++) {
        const struct script_expect *row = &scenario->expects[slot];
        if (is_decided_by_one_run(row) &&
            script_bound_is_broken(row, script_bound_value(row, outcome->metrics, outcome->metric_count))) {
            return true;
        }
    }
    return false;
}

bool campaign_is_broken_by_run(const struct campaign_tally *tally, const struct script_expect *row)
{
    return is_decided_by_one_run(row) && campaign_worst_of(tally, row) != NULL;
}

const char *campaign_nearest_metric(const struct campaign_tally *tally, const char *name)
{
    const char **names = sim_allocate((tally->metric_count + 1) * sizeof *names);
    for (size_t i = 0; i < tally->metric_count; i++) {
        names[i] = tally->metrics[i].name;
    }
    const char *nearest = sim_nearest(name, names, tally->metric_count);
    free(names);
    return nearest;
}

const struct campaign_point *campaign_worst_miss(const struct campaign_tally *tally)
{
    for (uint32_t i = 0; i < tally->scenario->expect_count; i++) {
        const struct script_expect *row = &tally->scenario->expects[i];
        const struct campaign_point *worst = campaign_worst_of(tally, row);
        if (worst && campaign_expect_state(tally, row) == CAMPAIGN_UNMET) {
            return worst;
        }
    }
    return NULL;
}
