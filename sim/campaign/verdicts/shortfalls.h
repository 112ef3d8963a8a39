/* A check that a user demands must cover what it claims. Each such check says here how much it has covered of how much was
 * demanded. A shortfall leaves the scenario not judged:
 *
 *     check               covered                              of
 *     a bound             runs with a value of its metric      the runs that held
 *                         durations that are not negative      the values, if the bound has only a maximum
 *     --checks NAME       runs in which it examined anything   all runs; one is enough
 *     --max-regression    metrics that the campaign still has  the metrics of the baseline
 *
 * A run whose script chose not to record a value gives only a note.
 * An input that no run has used at all is the subject of inputs.h. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_VERDICTS_SHORTFALLS_H
#define SIM_CAMPAIGN_VERDICTS_SHORTFALLS_H

#include "sim/campaign/verdicts/reasons.h"

struct campaign_shortfall {
    enum campaign_reason_kind kind;
    char check[160]; /* As the user has demanded it. */
    uint64_t covered, demanded;
    bool decides; /* The shortfall gives "not judged", and not only a warning. */
    char sentence[SCRIPT_TEXT_MAX];
};

/* The result borrows the shortfall's texts. */
struct campaign_verdict_reason campaign_shortfall_reason(const struct campaign_shortfall *shortfall);

void campaign_add_bound_shortfalls(struct campaign_reasons *list, const struct campaign_tally *tally);
/* Iterates from `*slot` = 0. */
bool campaign_next_checker_shortfall(const struct campaign_tally *tallies, size_t tally_count, size_t *slot,
                                     struct campaign_shortfall *out);
bool campaign_regression_shortfall(const struct campaign_changes *changes, struct campaign_shortfall *out);

#endif
