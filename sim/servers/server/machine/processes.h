/* The single processes of a machine: the server target's side of sim/world/programs/processes.h. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_MACHINE_PROCESSES_H
#define SIM_SERVERS_SERVER_MACHINE_PROCESSES_H

#include "sim/servers/server/state.h"
#include "sim/world/programs/processes.h"

/* One command of a member: its server, or a sidecar. */
struct server_process {
    uint64_t signals; /* Bits of those that the scenario has sent to it or to a descendant. */
    bool may_exit;
    bool is_down;                  /* It has ended as the scenario wanted, and the others run on. */
    struct server_command command; /* Only Lua drivers start more than one, so only theirs are kept. */
    struct server_arguments directory;
};

extern const struct sim_process_host server_process_host;

/* NULL unless `pid` is the member's server or a sidecar. */
struct server_process *server_process_of(struct server_node *node, int pid);
/* Has the scenario touched any of the member's processes? */
bool server_processes_are_touched(const struct server_node *node);
bool server_is_first_process_down(const struct server_node *node);
/* Keeps a copy of the command that is about to start; `slot` is 0 for the server. */
void server_process_keep(struct server_node *node, uint32_t slot, const struct server_command *command);
/* Does any command of the member run, besides this one? */
bool server_has_other_process(struct server_node *node, int pid);
void server_processes_free(struct server_node *node);

/* The node in whose kernel an application's processes run. */
struct server_node *server_host_of(const struct server_node *node);
/* The application on the host's machine that has spawned `pid`; otherwise the host. */
struct server_node *server_owner_of(struct server_node *host, int pid);

/* resources.c: sim_process_host.count. */
bool server_count_resource(struct sim_machine *machine, enum sim_resource resource, uint64_t *count);

#endif
