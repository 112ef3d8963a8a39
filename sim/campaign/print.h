/* What a campaign says on its way: a line for each scenario, the failures, the
 * figures, and at the end the sum of it all. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_PRINT_H
#define SIM_CAMPAIGN_PRINT_H

#include "sim/campaign/campaign.h"
#include "sim/campaign/verdicts/verdict.h"

#include <stdio.h>

enum campaign_volume { CAMPAIGN_QUIET, CAMPAIGN_NORMAL, CAMPAIGN_LOUD };

struct campaign_printer {
    FILE *out;
    enum campaign_volume volume;
    bool has_colour;
    bool with_claims;
    bool with_demands; /* Those that are met, too. */
    char file[FILENAME_MAX]; /* The file named last. A copy, because a printer can outlive the plan. */
    bool is_explaining; /* Omit the pointer to `explain`. */
    bool is_brief; /* Print only failures in full: see brief.h. */
    const struct campaign_failure *last; /* The failure that `last` stands for, or NULL. */
    bool is_replaying; /* Omit the pointer to `replay`. */
    bool has_drawn; /* Omit the pointer to --html. */
};

/* The console has two layouts: that of -v, and the default one of short_layout.h. */
static inline bool campaign_is_loud(const struct campaign_printer *printer)
{
    return printer->volume == CAMPAIGN_LOUD;
}
/* The log of a CI job is read on another machine, where `last` means nothing. */
bool campaign_is_in_ci(void);
/* Colour is for terminals, and for those who have not said NO_COLOR. */
bool campaign_wants_colour(FILE *out);
/* The word in its colour, indented and padded. */
void campaign_print_verdict(const struct campaign_printer *printer, enum campaign_verdict verdict);
/* The same, with the word padded to `columns`. */
void campaign_print_verdict_in(const struct campaign_printer *printer, enum campaign_verdict verdict, int columns);
/* Whether campaign_print_scenario shows the scenario in this layout. */
bool campaign_has_row(const struct campaign_printer *printer, const struct campaign *campaign,
                      const struct campaign_tally *tally);
void campaign_print_scenario(struct campaign_printer *printer, const struct campaign *campaign,
                             const struct campaign_tally *tally);
void campaign_print_sum(struct campaign_printer *printer, const struct campaign *campaign);
/* Each claim of the scenarios': the verdict over all that carry it, the figures that
 * matter, and where reality is subtler than what is claimed. */
void campaign_print_claims(const struct campaign_printer *printer, const struct campaign *campaign);
/* One failure in full, with the command that replays it. */
void campaign_print_failure(const struct campaign_printer *printer, const struct campaign_plan_options *plan,
                            const struct campaign_tally *tally, const struct campaign_failure *failure);
/* A word as a shell reads it back. */
void campaign_print_quoted(FILE *out, const char *text);
/* " --core FILE" and what belongs to it, as a shell reads it; nothing for the built-in one. */
void campaign_print_core(FILE *out, const struct campaign_plan_options *plan);
/* The command that replays a seed, without a newline. */
void campaign_print_replay(FILE *out, const struct campaign_plan_options *plan,
                           const struct script_scenario *scenario, uint64_t seed);
/* "held", "violated", "wrong", "not judged", "shown" … */
const char *campaign_verdict_text(const struct campaign_tally *tally);

#endif
