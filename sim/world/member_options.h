/* Bounds that follow from the members' current options. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_MEMBER_OPTIONS_H
#define SIM_WORLD_MEMBER_OPTIONS_H

#include "sim/world/world.h"

/* What the checkers need to know about a member with the options `own`. */
struct check_options sim_check_options(const struct sim_world *world, const struct sim_cluster_options *own);
/* The longest election timeout of the cluster or any member. */
uint64_t sim_longest_election_ns(const struct sim_world *world);
/* How long a scenario waits by default: 30 such timeouts, or longer while members bootstrap. */
uint64_t sim_default_wait_ns(const struct sim_world *world);
/* How long the built-in core can take to serve with a new voter that its quorum needs; 0 unless it waits as etcd does.
 * The second is 0 too unless a member is joining. */
uint64_t sim_join_wait_ns(const struct sim_world *world);
uint64_t sim_pending_join_ns(const struct sim_world *world);
/* The most CPU time that one request takes on its path through the cluster. */
uint64_t sim_request_cpu_ns(const struct sim_world *world);

#endif
