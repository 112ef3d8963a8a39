/* The lock sites of the server's Go binaries, for struct sim_process_host. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVER_HOST_LOCK_SITES_H
#define SIM_SERVER_HOST_LOCK_SITES_H

#include "sim/world/programs/processes.h"

struct server;

bool server_lock_sites_poll(struct sim_machine *machine, sim_lock_site_visitor visit, void *context);
const char *server_lock_site_hold(struct sim_machine *machine, const char *name, uint64_t hold_ns,
                                  uint32_t times);
void server_lock_sites_free(struct server *server);

#endif
