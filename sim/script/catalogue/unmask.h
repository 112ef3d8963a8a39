/* Keeps a known finding from hiding a rule that the same run has broken; see sim/check/deferred.h. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CATALOGUE_UNMASK_H
#define SIM_SCRIPT_CATALOGUE_UNMASK_H

#include "sim/script/catalogue/observations.h"
#include "sim/script/run/run.h"

/* If --known accepts the outcome's identified finding, replaces that with the first broken rule that it does not
 * accept. `evidence` is NULL without a catalogue. */
void script_unmask(const struct script_run *run, const struct script_evidence *evidence,
                   struct script_outcome *outcome);

#endif
