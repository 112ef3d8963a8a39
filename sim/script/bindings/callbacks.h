/* What the callbacks of `at` and `when` share with the predicates of c:inject. point.c has the code. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_BINDINGS_CALLBACKS_H
#define SIM_SCRIPT_BINDINGS_CALLBACKS_H

#include "sim/script/run/run.h"

/* Calls `body` with the light userdata `occasion`, in the middle of an event. An error ends the run after that event. */
void script_run_callback(struct script_run *run, lua_CFunction body, void *occasion);

#endif
