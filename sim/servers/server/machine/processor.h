/* How fast a machine computes, and what a report must say about that estimate. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_MACHINE_PROCESSOR_H
#define SIM_SERVERS_SERVER_MACHINE_PROCESSOR_H

#include "sim/servers/server/state.h"

/* For linux_behaviour: from the scenario's `cpu`, the container's limit and m:slow. */
uint64_t server_work_thousandths(const struct server_node *node);
/* For linux_host. */
uint64_t server_find_go_function(void *context, const char *host_path, const char *name);
void server_go_functions_free(struct server *server);

/* Call after the machine has run. */
void server_processor_sample(struct server_node *node);
void server_processor_conclude(struct sim_world *world);

#endif
