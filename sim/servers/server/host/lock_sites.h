/* Holds of threads and goroutines at the sites of sites.h, for struct sim_process_host. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_HOST_LOCK_SITES_H
#define SIM_SERVERS_SERVER_HOST_LOCK_SITES_H

#include "sim/world/programs/processes.h"

struct server;

bool server_lock_sites_poll(struct sim_machine *machine, sim_lock_site_visitor visit, void *context);
const char *server_lock_site_hold(struct sim_machine *machine, const char *name, uint64_t hold_ns,
                                  uint32_t times);
void server_lock_sites_free(struct server *server);

struct server_node;

void server_holds_add(struct sim_machine *machine, const struct sim_lock_hold *wanted);
/* Gives a new kernel the machine's lasting holds, and the run's injection points at sites. */
void server_holds_attach(struct server_node *node);
/* Call after that, when those points have changed. */
void server_holds_update_call_points(struct server_node *node);
/* Halts the run if no program had a site that a hold names. */
void server_holds_conclude(struct sim_world *world);
void server_holds_free(struct server_node *node);

#endif
