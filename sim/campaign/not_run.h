/* The scenarios of a campaign that did not run, and why. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_NOT_RUN_H
#define SIM_CAMPAIGN_NOT_RUN_H

#include "sim/campaign/print.h"

/* Returns NULL if the scenario has run. */
const char *campaign_why_not_run(const struct campaign_tally *tally);
/* Names them under their reasons, except those to which the printer has given a row. `printer` may be NULL. */
void campaign_not_run_print(FILE *out, const struct campaign *campaign,
                            const struct campaign_printer *printer);

#endif
