/* Decides whether a run of another script has the same failure. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_EXPLAIN_SHRINK_IDENTITY_H
#define SIM_EXPLAIN_SHRINK_IDENTITY_H

#include "sim/check/signature.h"
#include "sim/script/script.h"

/* If a catalogue has identified the original, the run must have the same entry, whatever its symptom. Otherwise it must
 * have the same signature. */
bool campaign_is_same_failure(const struct check_finding *original, const struct script_outcome *outcome);
/* Returns the rule of Raft that has certainly caused the finding, or NULL. */
const char *campaign_certain_cause(const struct check_finding *finding);

#endif
