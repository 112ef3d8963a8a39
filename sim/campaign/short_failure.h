/* One failure in the console's default layout: what broke, its timeline and the next commands, on one screen. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_SHORT_FAILURE_H
#define SIM_CAMPAIGN_SHORT_FAILURE_H

#include "sim/campaign/print.h"

void campaign_short_print_failure(const struct campaign_printer *printer,
                                  const struct campaign_plan_options *plan,
                                  const struct campaign_tally *tally, const struct campaign_failure *failure);

#endif
