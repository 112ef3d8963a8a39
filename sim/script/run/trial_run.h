/* The script's side of a trial of --exhaust (sim/world/steps/README.md). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_RUN_TRIAL_RUN_H
#define SIM_SCRIPT_RUN_TRIAL_RUN_H

#include "sim/script/run/run.h"

/* Call once the world exists. It does nothing unless the options or the target name a trial. */
void script_trial_begin(struct script_run *run, const struct sim_target *target);
/* The script has failed. If the trial's fault came first, this ends the script and returns true. */
bool script_trial_end_script(struct script_run *run);
/* Ends the script likewise after a failure that --known accepts, so that the final checks still run. */
void script_end_after_known(struct script_run *run);

#endif
