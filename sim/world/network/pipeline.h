/* With `tcp`: the slow path on which a member reaches its peers for a while after a power loss, as in etcd. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_NETWORK_PIPELINE_H
#define SIM_WORLD_NETWORK_PIPELINE_H

#include "sim/world/inside.h"

/* Call these just before a machine loses power, and just before it starts. */
void sim_pipeline_note_power_loss(const struct sim_machine *machine);
void sim_pipeline_note_power(const struct sim_machine *machine);
/* Delays `left_ns` if the frame must wait in a pipeline. Returns false if that drops it. */
bool sim_pipeline_depart(struct sim_world *world, struct sim_link *link, const struct sim_frame *frame,
                         uint64_t *left_ns);
/* The latest time at which a stream replaces a pipeline that has a backlog; 0 if none has. */
uint64_t sim_pipeline_latest_ns(const struct sim_world *world);

#endif
