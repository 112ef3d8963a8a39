/* Reads `sites` and `network.rtt`, of a scenario or a description. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CLUSTER_SITES_H
#define SIM_SCRIPT_CLUSTER_SITES_H

#include "sim/script/value.h"

/* Each reads the value on top of the stack, which may be nil. */

/* Returns the number of members in all sites. */
uint32_t script_sites_read(lua_State *lua, const struct script_path *path, struct sim_site_options *out);
/* The value is the table `network`. The sites and the latency must have been read. */
void script_rtt_read(lua_State *lua, const struct script_path *path, struct sim_options *out);
/* The value is the name of a site. Returns its number from 1, or 0 for nil. */
uint32_t script_site_read(lua_State *lua, const struct script_path *path,
                          const struct sim_site_options *sites);

#endif
