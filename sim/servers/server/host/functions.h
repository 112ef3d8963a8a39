/* The functions of the server's binaries, for coverage and as injection points. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_HOST_FUNCTIONS_H
#define SIM_SERVERS_SERVER_HOST_FUNCTIONS_H

#include "sim/servers/symbols/symbols.h"
#include "sim/world/target/target.h"

struct server;
struct server_node;

/* One binary that members may run. */
struct server_code {
    const char *name;
    const struct symbols *symbols;
    /* By function. NULL until server_cover; then shared with the processes that are forked later. */
    const uint8_t *reached;
};

/* Reads its symbols on first use. Returns false after the last binary. */
bool server_code_at(const struct sim_target *target, uint32_t slot, struct server_code *out);
/* From now on runs record which functions members reach. That changes no run. */
void server_cover(const struct sim_target *target);

/* --- for the server target itself --- */

/* Halts the run if no binary has the function, or it cannot be watched. */
void server_functions_watch(struct sim_world *world, const struct sim_point_match *match);
/* Applies coverage and the run's watched functions to a member's kernel. */
void server_functions_attach(struct server_node *node);
void server_functions_begin_run(struct server *server);
void server_functions_free(struct server *server);

#endif
