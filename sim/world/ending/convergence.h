/* Observes the clusters of a healed world for rules/convergence.h, sends the final write, and compares the stores. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_CONVERGENCE_H
#define SIM_WORLD_ENDING_CONVERGENCE_H

#include "sim/world/ending/rules/convergence.h"
#include "sim/world/world.h"

/* The result is valid until the world's next step. */
void sim_clusters_view(struct sim_world *world, struct ending_clusters *out);
/* Whether a peer's link to the member is busy. */
bool sim_member_is_receiving(const struct sim_world *world, uint32_t member);

/* Whether the next request is the first attempt, at the write or at the change of membership that may follow it. */
bool sim_final_write_is_first(struct sim_world *world);
bool sim_final_write_has_begun(const struct sim_world *world);
void sim_final_write_send(struct sim_world *world, const struct ending_cluster *view);

bool sim_cluster_must_elect(const struct sim_world *world, const struct ending_cluster *view);

/* Whether a checker relies on the final reads. */
bool sim_needs_final_reads(const struct sim_world *world);
/* Shows the final stores to the checkers, and ends the checks. */
void sim_clusters_compare(struct sim_world *world, const struct ending_clusters *clusters);
/* The key of Faultline's own requests. */
struct base_bytes sim_probe_key(const struct sim_world *world);

#endif
