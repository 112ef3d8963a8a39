/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/modes/objectives.h"

#include "sim/campaign/statistics/expect.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

struct campaign_amount campaign_two_digits(double value)
{
    struct campaign_amount amount;
    (void)snprintf(amount.text, sizeof amount.text, "%.2g", value);
    (void)snprintf(amount.text, sizeof amount.text, "%.9g",
                   strtod(amount.text, NULL)); /* Without an exponent. */
    return amount;
}

struct campaign_amount campaign_per_day(double rate)
{
    struct campaign_amount amount;
    (void)snprintf(amount.text, sizeof amount.text, "%.20s a day", campaign_two_digits(rate).text);
    return amount;
}

struct campaign_amount campaign_duration(double seconds)
{
    struct campaign_amount amount;
    bool is_short = seconds < 0.9995;
    (void)snprintf(amount.text, sizeof amount.text, "%.3g %s", is_short ? 1000 * seconds : seconds,
                   is_short ? "ms" : "s");
    return amount;
}

static struct campaign_amount in_a_run(double count)
{
    struct campaign_amount amount;
    (void)snprintf(amount.text, sizeof amount.text, "%.0f in a run", count);
    return amount;
}

const struct campaign_objective campaign_objectives[CAMPAIGN_OBJECTIVE_COUNT] = {
    [CAMPAIGN_OBJECTIVE_ELECTION_RATE] = {"needless_elections_per_day", "quiet_elections_per_day",
                                          "needless elections", campaign_per_day, CAMPAIGN_COLUMN_COUNT},
    [CAMPAIGN_OBJECTIVE_ELECTIONS] = {"needless_elections", NULL, "needless elections", in_a_run,
                                      CAMPAIGN_COLUMN_COUNT},
    [CAMPAIGN_OBJECTIVE_WRITE_GAP] = {"write_gap", "repaired_write_gap", "writes stop for", campaign_seconds,
                                      CAMPAIGN_COLUMN_GAP},
    [CAMPAIGN_OBJECTIVE_READ_GAP] = {"read_gap", "repaired_read_gap", "reads stop for", campaign_seconds,
                                     CAMPAIGN_COLUMN_COUNT},
    [CAMPAIGN_OBJECTIVE_RECOVERY] = {"recovery_time", NULL, "all members back after", campaign_seconds,
                                     CAMPAIGN_COLUMN_RECOVERY},
    [CAMPAIGN_OBJECTIVE_LATENCY] = {"write_latency", NULL, "p99 of writes", campaign_duration,
                                    CAMPAIGN_COLUMN_COUNT},
    [CAMPAIGN_OBJECTIVE_CONTROLLERS] = {"controllers_lost_share", NULL, "controllers that gave up",
                                        campaign_percent, CAMPAIGN_COLUMN_CONTROLLERS},
};

const struct script_expect *campaign_objective_bound(const struct campaign_tally *tally,
                                                     const struct campaign_objective *objective)
{
    const struct script_expect *tightest = NULL;
    for (uint32_t i = 0; i < tally->scenario->expect_count; i++) {
        const struct script_expect *bound = &tally->scenario->expects[i];
        bool has_metric = strcmp(bound->of, objective->name) == 0 ||
                          (objective->other_metric && strcmp(bound->of, objective->other_metric) == 0);
        bool is_limit = has_metric && strcmp(bound->stat, "max") == 0 && !isnan(bound->max);
        if (is_limit && (!tightest || bound->max < tightest->max)) {
            tightest = bound;
        }
    }
    return tightest;
}

bool campaign_objective_is_missed(const struct campaign_tally *tally,
                                  const struct campaign_objective *objective)
{
    const struct script_expect *bound = campaign_objective_bound(tally, objective);
    return bound && campaign_expect_found(tally, bound) > bound->max;
}
