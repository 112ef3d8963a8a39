/* Lists what a run is still waiting for. The messages of unfinished runs have the list. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_RUN_WAITING_H
#define SIM_SCRIPT_RUN_WAITING_H

#include "sim/script/run/run.h"

enum { SCRIPT_WAITING_BYTES = 512 };

/* Writes the scenario's place, `why`, and the call in which each task waits. Known findings match this text. */
void script_waiting_describe_tasks(const struct script_run *run, const char *why,
                                   char text[SCRIPT_WAITING_BYTES]);
/* The same, followed by what the clients have open. */
void script_waiting_describe(const struct script_run *run, const char *why, char text[SCRIPT_WAITING_BYTES]);

#endif
