/* The sites that are injection points of `at`. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_HOST_SITE_POINTS_H
#define SIM_SERVERS_SERVER_HOST_SITE_POINTS_H

#include "sim/servers/linux/lock_sites.h"

struct server_node;
struct sim_point_match;
struct sim_world;

/* Halts the run if no member can ever have a site of that name. */
void server_site_point_check(struct sim_world *world, const struct sim_point_match *match);
/* The same for a name that m:release has found no hold for, unless it is a function's. */
void server_site_release_check(struct sim_world *world, const char *name);
/* For struct sim_process_host. */
void server_site_point_watch(struct sim_world *world, const struct sim_point_match *match, uint64_t members,
                             bool is_on);

/* Has the run had any such point? */
bool server_site_points_exist(const struct sim_world *world);
bool server_site_is_point(const struct server_node *node, const char *site, bool is_after);
/* Call before newly loaded code runs. */
void server_site_points_load(struct server_node *node, const struct linux_code *code);
/* For struct linux_site_host, whose context is the node. */
bool server_site_point_reached(void *context, const void *description, bool is_after, uint64_t *hold_ns);

void server_site_points_end_run(struct sim_world *world);

#endif
