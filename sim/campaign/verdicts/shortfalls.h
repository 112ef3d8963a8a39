/* A check that a user demands must cover what it claims. Each such check says here how much it has covered of how much was
 * demanded, and campaign_shortfall_decides alone says what follows:
 *
 *     check               covered                              of
 *     a bound             runs with a value of its metric      the runs that held
 *                         requests with a latency              the requests of a load that records it
 *                         durations that are not negative      the values, if the bound has only a maximum
 *     --checks NAME       runs in which it examined anything   all runs; one is enough
 *     --max-regression    metrics that the campaign still has  the metrics of the baseline
 *
 * An input that no run has used at all is the subject of inputs.h. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_VERDICTS_SHORTFALLS_H
#define SIM_CAMPAIGN_VERDICTS_SHORTFALLS_H

#include "sim/campaign/verdicts/reasons.h"

struct campaign_shortfall {
    enum campaign_reason_kind kind;
    char check[160]; /* As the user has demanded it. */
    uint64_t covered, demanded;
    bool is_strict; /* Of a strict scenario. */
    bool is_gate;   /* Of an option that serves only to fail a campaign. */
    char sentence[SCRIPT_TEXT_MAX];
};

/* Whether the result is "not judged". Otherwise the shortfall is a warning. */
bool campaign_shortfall_decides(const struct campaign_shortfall *shortfall);

/* The result borrows the shortfall's texts. */
struct campaign_reason campaign_shortfall_reason(const struct campaign_shortfall *shortfall);

/* These iterate over the shortfalls; `*slot` starts at 0. The second has those that belong to no single scenario. */
bool campaign_next_shortfall(const struct campaign_tally *tally, size_t *slot,
                             struct campaign_shortfall *out);
bool campaign_next_checker_shortfall(const struct campaign_tally *tallies, size_t tally_count, size_t *slot,
                                     struct campaign_shortfall *out);
bool campaign_regression_shortfall(const struct campaign_changes *changes, struct campaign_shortfall *out);
/* The exit status of --max-regression: 1 with a regression, 3 with a shortfall, and otherwise 0. Accepts NULL. */
int campaign_changes_status(const struct campaign_changes *changes);

/* The first shortfall that leaves the scenario not judged. */
bool campaign_deciding_shortfall(const struct campaign_tally *tally, struct campaign_shortfall *out);

#endif
