/* What weakened the checkers or excused an exit, grouped over runs, in the form that all reports share. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_LIMITS_H
#define SIM_CAMPAIGN_LIMITS_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

void campaign_limits_add(struct campaign_tally *tally, uint64_t seed, const struct script_outcome *outcome);
/* For a known finding. If `merge` or `report` accepts it only afterwards, the run has not continued past it. */
void campaign_limits_add_stop(struct campaign_tally *tally, uint64_t seed,
                              const struct script_outcome *outcome);
/* The limits of all these scenarios, for free(): excused exits first. */
struct campaign_limit *campaign_limits(const struct campaign_tally *tallies, size_t tally_count,
                                       size_t *count);
uint64_t campaign_excused_exits(const struct campaign_tally *tally);
/* "evidence", "excused exit" or "known finding". */
const char *campaign_limit_kind(enum check_limit_kind kind);
/* "lease, history exempted: TEXT (3 runs; first: seed 7)". Returns `out`. */
const char *campaign_limit_text(const struct campaign_limit *limit, char out[SCRIPT_TEXT_MAX]);
/* A line for each limit of these scenarios. */
void campaign_limits_print(FILE *out, const struct campaign_tally *tallies, size_t tally_count);
/* The same, but notes stand apart from the exemptions, and those on faults without effect can be left out. */
void campaign_limits_print_short(FILE *out, const struct campaign_tally *tallies, size_t tally_count,
                                 bool with_idle_faults);
/* "examined: history 310 replies; lease nothing; ...", for each checker that ran. Returns `out`. */
const char *campaign_examined_text(const struct campaign_tally *tally, char *out, size_t size);

/* If the limit is the note of a missing sync, returns its text without the callers; otherwise NULL. */
const char *campaign_missing_sync_of(const struct campaign_tally *tallies, size_t tally_count,
                                     const struct campaign_limit *limit);

#endif
