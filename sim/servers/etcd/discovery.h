/* How members find each other without a static list: through another etcd, or through SRV records. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_DISCOVERY_H
#define SIM_SERVERS_ETCD_DISCOVERY_H

#include "sim/servers/server/state.h"

/* The `discovery` of struct server_driver. */
uint32_t etcd_discovery_service(const struct sim_world *world, struct base_arena *arena,
                                struct sim_app_options *out);
/* Adds the flags for what c:bootstrap has told this member, if any. */
void etcd_add_discovery(const struct server_node *node, struct server_arguments *out);

#endif
