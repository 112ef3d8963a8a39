/* The object through which a script awaits or cancels a task. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_HANDLE_H
#define SIM_SCRIPT_HANDLE_H

#include "sim/script/run/run.h"

/* Pushes the handle of a task that has just been spawned. */
void script_handle_push(lua_State *lua, struct script_task *task);
/* `handle` is an object of script_handle_class. The number outlasts the task. */
uint64_t script_handle_task_number(const void *handle);
/* The task has returned or was cancelled. Its handle, if it has one, takes the results from its stack. */
void script_handle_finish(struct script_run *run, struct script_task *task, bool is_cancelled);
/* The task has returned a lone `false`, which is a mistake unless the script reads it. Call it before the above. */
void script_handle_note_false(struct script_run *run, const struct script_task *task);
/* Returns NULL if the script has read all those results, and otherwise the place that spawned such a task. */
const struct script_place *script_handle_unread_false(const struct script_run *run);

#endif
