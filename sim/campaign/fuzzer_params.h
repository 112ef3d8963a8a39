/* Refuses a --param that the shipped fuzzers do not know, before the first run. A run reads only the parameters that its
 * draws lead to, so the runs could show that mistake only at the end of a long campaign. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_FUZZER_PARAMS_H
#define SIM_CAMPAIGN_FUZZER_PARAMS_H

#include "sim/campaign/plan.h"

/* Returns false with a sentence. A plan with a file of the user's always passes, since its Lua may compute names. */
bool campaign_fuzzer_params_exist(const struct campaign_plan *plan,
                                  const struct campaign_plan_options *options, char error[SCRIPT_TEXT_MAX]);

#endif
