/* A run that is not judged may have had a violation for which Faultline cannot vouch. The violation becomes
 * the end of the run's error text, so every report and results file has it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_UNCONFIRMED_H
#define SIM_SCRIPT_UNCONFIRMED_H

#include "sim/script/script.h"

/* Follows the reason and "; ", and precedes "CHECKER: SENTENCE". */
#define SCRIPT_UNCONFIRMED "unconfirmed failure: "

struct script_unconfirmed {
    size_t reason_size; /* Of the text before it. */
    enum check_judge checker;
    const char *sentence; /* Points into the error text. */
};

/* Shortens the reason if both do not fit. */
void script_unconfirmed_add(struct script_outcome *outcome, const struct check_violation *violation);
/* Returns false if the text has none. `out` may be NULL. */
bool script_unconfirmed_find(const char *error, struct script_unconfirmed *out);

#endif
