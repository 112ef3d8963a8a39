/* The coroutines of a run, as its loop sees them. run.h declares what bindings call to spawn one, or to wait. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_RUN_TASKS_H
#define SIM_SCRIPT_RUN_TASKS_H

#include "sim/script/run/outcome.h"

/* Runs everything that can happen at this instant. Returns false if the run is over. */
bool script_tasks_resume(struct script_run *run, struct script_stop *stop);
/* Whether a violation ends the run. */
bool script_run_is_violated(const struct script_run *run);

/* Writes `why`, and where each task still waits. */
void script_tasks_describe(const struct script_run *run, const char *why, char text[512]);
/* Records that as a violation. */
void script_tasks_report_hang(struct script_run *run, const char *why);
void script_tasks_release(struct script_run *run);

#endif
