/* The console's default layout, which aims at 10 lines for a pass and 24 for one failure.
 *
 * Its first line says what was tested and how, and its last gives the verdict. A failure ends with at most four commands,
 * which call it `last`. Of the rest of the layout of -v, it keeps warnings, and exemptions that weakened a check.
 *
 * print.c lays out both. This module decides what the short one omits, and prints the lines that only it has. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_SHORT_LAYOUT_H
#define SIM_CAMPAIGN_SHORT_LAYOUT_H

#include "sim/campaign/next_steps.h"
#include "sim/campaign/print.h"

/* Call it before any scenario is printed. */
void campaign_short_print_subject(struct campaign_printer *printer,
                                  const struct campaign_plan_options *options,
                                  const struct campaign_plan *plan);
/* Does the summary, or the answer about a described cluster, say all that there is to say about this scenario? */
bool campaign_short_omits(const struct campaign_printer *printer, const struct campaign *campaign,
                          const struct campaign_tally *tally);
/* Has an earlier scenario shown a failure with the same signature? */
bool campaign_short_is_repeated(const struct campaign *campaign, const struct campaign_tally *tally,
                                const struct campaign_failure *failure);
/* A shipped scenario's path without the folder of the installation. Commands accept that. */
const char *campaign_short_path(const char *path);
/* What precedes the summary line. */
void campaign_short_print_remarks(const struct campaign_printer *printer, const struct campaign *campaign);

/* For both layouts. */

/* print.c: the summary line alone. */
void campaign_print_sum_line(FILE *out, const struct campaign *campaign);
/* Prints a line if the scenarios held although no run had a fault. */
void campaign_print_lack_of_faults(FILE *out, const struct campaign *campaign);

/* The table of a lock check has each row's verdict, so only a new failure is shown before it. */
bool campaign_short_is_left_to_table(const struct campaign *campaign, const struct campaign_tally *tally);

#endif
