/* The finding of an outcome. A run that is not judged may have one for which Faultline cannot vouch. Its sentence is
 * also appended to the run's error, so that every report shows it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_UNCONFIRMED_H
#define SIM_SCRIPT_UNCONFIRMED_H

#include "sim/check/finding/prose.h"
#include "sim/script/script.h"

/* A copy of the outcome's finding, or one that is read from its texts if it has none, as in an older results file. NULL
 * if the run had no violation. */
struct check_finding *script_outcome_finding(const struct script_outcome *outcome);
/* The outcome must be violated. */
void script_outcome_signature(const struct script_outcome *outcome, char out[CHECK_SIGNATURE_MAX]);

/* Shortens the reason if both do not fit. */
void script_unconfirmed_add(struct script_outcome *outcome, const struct check_violation *violation);
/* The size of the reason that precedes the finding in the error. `finding` may be NULL. */
size_t script_unconfirmed_reason_size(const char *error, const struct check_finding *finding);

#endif
