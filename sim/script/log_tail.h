/* Keeps the end of each machine's log, for the result of a run that fails. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_LOG_TAIL_H
#define SIM_SCRIPT_LOG_TAIL_H

#include "sim/world/trace/record.h"

struct script_log_tail;

/* Listens to the recorder from now on. */
struct script_log_tail *script_log_tail_new(struct sim_recorder *recorder);
/* Stops listening. NULL is ignored. */
void script_log_tail_free(struct script_log_tail *tail);
/* Lines of the form "m1 2.500s TEXT", for free(): those of `machine`, or if it has none, fewer of each
 * machine. NULL if there are none, or `tail` is NULL. */
char *script_log_tail_text(const struct script_log_tail *tail, uint32_t machine);

#endif
