/* The run's side of a prompt. Each function does nothing for a run without one. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_PROMPT_SESSION_H
#define SIM_SCRIPT_PROMPT_SESSION_H

#include "sim/script/run/outcome.h"

/* The scenario's `run` function is on top of the stack. */
void script_session_begin(lua_State *lua, struct script_run *run);
/* Is this the task that runs typed statements? */
bool script_session_has_task(const struct script_run *run, const struct script_task *task);
/* The script has no task left. Returns true if the prompt goes on, in place of the final healing. */
bool script_session_delays_healing(struct script_run *run);
/* The run has stopped. Returns true if the prompt goes on, and has cleared `stop`. */
bool script_session_resumes(struct script_run *run, struct script_stop *stop);
void script_session_end(struct script_run *run);

#endif
