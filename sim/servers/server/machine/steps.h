/* The server target's side of sim/world/steps/steps.h. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_MACHINE_STEPS_H
#define SIM_SERVERS_SERVER_MACHINE_STEPS_H

#include "sim/servers/server/state.h"
#include "sim/world/steps/steps.h"

extern const struct sim_step_host server_step_host;

/* Reports what a machine writes to a TCP connection. */
void server_steps_tap(struct server_node *node, const struct linux_tap *event);

#endif
