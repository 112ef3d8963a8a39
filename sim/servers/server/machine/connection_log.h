/* Keeps the record of sim/world/programs/connection_log.h. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_MACHINE_CONNECTION_LOG_H
#define SIM_SERVERS_SERVER_MACHINE_CONNECTION_LOG_H

#include "sim/servers/server/state.h"
#include "sim/world/programs/connection_log.h"

/* Both ignore a machine that no check runs. */
void server_connection_log_see_stream(struct server_node *node, const struct linux_tap *event);
void server_connection_log_see_datagram(struct server_node *node, const struct linux_tap *event);

/* Valid until the simulation goes on. */
const struct sim_connection_log *server_connection_log_of(const struct sim_machine *machine);
void server_connection_log_free(struct server_node *node);

#endif
