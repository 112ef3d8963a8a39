/* The claims table for a server: its verdicts and figures beside the built-in model's. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_CLAIMS_TABLE_H
#define SIM_CMD_CLAIMS_TABLE_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

/* Runs the campaign's scenarios and seeds on the model. Returns false, with nothing to release, if the two
 * cannot be compared. `model` borrows `options`. */
bool cmd_run_model(const struct campaign *server, struct campaign_options *options, struct campaign *model);
void cmd_print_claims_beside_model(const struct campaign *model, const struct campaign *server, FILE *out);

#endif
