/* The coroutines of a run, as its loop sees them. run.h declares what bindings call to spawn one, or to wait. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_RUN_TASKS_H
#define SIM_SCRIPT_RUN_TASKS_H

#include "sim/script/run/outcome.h"

/* Runs everything that can happen at this instant. Returns false if the run is over. */
bool script_tasks_resume(struct script_run *run, struct script_stop *stop);
/* Whether a violation ends the run. */
bool script_run_is_violated(const struct script_run *run);

/* As script_fail, for a wait that this member has not met. The finding names it. */
_Noreturn void script_fail_for_member(lua_State *lua, sim_machine_number member, const char *text);
/* Like script_push_failure, for an error that no server has caused. */
int script_push_error(lua_State *lua, const char *code, bool is_unknown);

/* The task is never resumed. Unlike a cancelled one, it counts as unfinished, and its handle stays open. */
void script_task_abandon(struct script_run *run, struct script_task *task);
void script_task_cancel(struct script_run *run, struct script_task *task);
/* The script proper is over, so its background tasks end. */
void script_tasks_note_return(struct script_run *run);
/* Call it when no task is left. Returns false if a result that nobody has read is a mistake in a strict scenario. */
bool script_tasks_accept_unread(const struct script_run *run, struct script_stop *stop);

/* Records `why`, and where each task still waits, as a violation. */
void script_tasks_report_hang(struct script_run *run, const char *why);
void script_tasks_release(struct script_run *run);
/* Whether `run` has returned, and only its other tasks delay the final checks. */
bool script_tasks_outlive_run(const struct script_run *run);

#endif
