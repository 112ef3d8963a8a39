/* Finds few steps that still show a difference, by leaving out ever smaller groups of the others. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_COMPARISON_SHORTEN_H
#define SIM_SCRIPT_COMPARISON_SHORTEN_H

#include "sim/script/comparison/answers.h"
#include "sim/script/comparison/difference.h"

/* `steps` ends with the difference's step, which stays. Returns a new reference. */
json_t *script_shorten(struct script_session *session, const struct script_difference *difference,
                       json_t *steps);

#endif
