/* The goroutines and threads that wait on a machine now, so that a scenario can release them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_HOST_ACTIVE_HOLDS_H
#define SIM_SERVERS_SERVER_HOST_ACTIVE_HOLDS_H

#include <stdbool.h>
#include <stdint.h>

struct server_node;
struct sim_machine;

/* Both pointers belong to a binary's symbols, or to the process's call sites. */
struct server_active_hold {
    const void *description; /* By which the kernel knows the site or function. */
    const char *name;
    bool is_function;
    bool is_go;
    uint64_t from_ns, until_ns;
};

/* Call when a hold begins. Sets its times. */
void server_active_hold_add(struct server_node *node, struct server_active_hold hold, uint64_t hold_ns);
/* For struct sim_process_host. */
uint32_t server_active_holds_release(struct sim_machine *machine, const char *name);
/* Call when the machine's processes have ended, and with them their holds. */
void server_active_holds_end(struct server_node *node);
void server_active_holds_free(struct server_node *node);

#endif
