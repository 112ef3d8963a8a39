/* A server target whose machines are native (sim/servers/linux/native): what it refuses, and what its verdicts cover. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_MACHINE_NATIVE_H
#define SIM_SERVERS_SERVER_MACHINE_NATIVE_H

#include "sim/servers/server/server.h"

struct linux_native_run;

/* Makes a copy of a server's target run natively. The process continues in its own namespaces: see linux_native_enter. */
bool server_make_native(struct sim_target *copy, char error[SERVER_ERROR_MAX]);

/* These three do nothing for a simulated run. */
void server_native_begin_run(struct sim_world *world);
void server_native_conclude(struct sim_world *world);
void server_native_end_run(struct sim_world *world);
/* NULL for a simulated run. */
struct linux_native_run *server_native_run(const struct sim_world *world);

#endif
