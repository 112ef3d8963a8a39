/* Which machines reach a service, and under which names and addresses. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVER_SERVICES_NETWORKS_H
#define SIM_SERVER_SERVICES_NETWORKS_H

#include "sim/servers/server/state.h"

/* Steps through the machines that are services, whether members or applications. Start with NULL. */
const struct sim_machine *server_next_service(const struct sim_world *world, const struct sim_machine *last);
bool server_can_reach(const struct sim_machine *from, const struct sim_machine *to);
/* The address of the service on `machine`, if `asker` knows it by this name; or 0. */
uint32_t server_service_look_up(const struct sim_machine *asker, const struct sim_machine *machine,
                                const char *name);
/* On any of its networks. False unless the machine is a service. */
bool server_service_has_address(const struct sim_machine *machine, uint32_t address);
/* Like server_address, but outside the subnets of the Compose file. Its last 16 bits are still the machine's number. */
uint32_t server_free_address(const struct sim_world *world, uint32_t machine, uint32_t move_count);

#endif
