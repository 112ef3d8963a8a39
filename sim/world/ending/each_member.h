/* After healing, each member must serve, and not only the cluster as a whole. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_EACH_MEMBER_H
#define SIM_WORLD_ENDING_EACH_MEMBER_H

#include "sim/world/ending/convergence.h"

/* A write through one member of etcd can cure another that refuses all writes, so the first final write never fails over.
 * The seed chooses its voter, among those that the scenario has seen fail if there are any. Returns 0 if any member will do. */
uint32_t sim_choose_first_writer(const struct sim_world *world, const struct ending_cluster *view);
/* Reports each member that is still starting, although its cluster has converged. */
void sim_report_unfinished_starts(struct sim_world *world, const struct ending_clusters *clusters);

#endif
