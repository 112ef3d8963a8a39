/* Where the machines stand. The distance between two sites adds to the latency of their links, and is no fault. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_NETWORK_SITES_H
#define SIM_WORLD_NETWORK_SITES_H

#include "sim/world/inside.h"

/* The one-way delay beyond the link's own latency. */
static inline uint64_t sim_distance_ns(const struct sim_machine *from, const struct sim_machine *to)
{
    return from->world->options.sites.distance_ns[from->site][to->site];
}

/* NULL if the cluster has no sites. */
const char *sim_site_name(const struct sim_world *world, uint32_t machine);
/* The site, from 1, whose faults hit this machine. 0 for the checkers' own client, and for an application on another
 * machine, which shares that one's links. */
uint32_t sim_site_of(const struct sim_world *world, sim_machine_number machine);
/* The site's next machine after this one, from 0; 0 after the last. */
sim_machine_number sim_site_next(const struct sim_world *world, uint32_t site, sim_machine_number after);
/* Cuts all links between the site and the other machines, and keeps earlier cuts. `outsider` counts as another machine,
 * and may be 0. */
void sim_site_isolate(struct sim_world *world, uint32_t site, sim_machine_number outsider);
/* Chooses the site of a new machine. */
void sim_site_assign(struct sim_machine *machine);
/* Moves a new client to the site of its options, or else beside its only endpoint. */
void sim_site_assign_client(struct sim_machine *client, const struct sim_client_options *options);

#endif
