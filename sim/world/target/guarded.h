/* List-append transactions on etcd's API, for the targets that have it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_TARGET_GUARDED_H
#define SIM_WORLD_TARGET_GUARDED_H

#include "sim/world/target/target.h"

/* For sim_target.rules. */
#define SIM_GUARDED_RULES                                                                                    \
    "{\"isolation\":{\"serializable\":\"strict-serializable\","                                              \
    "\"snapshot isolation\":\"strong-snapshot-isolation\"}}"

/* For sim_target.perform. */
bool sim_guarded_perform(struct sim_machine *client, uint32_t member, uint64_t call,
                         const struct wire_operation *operation);

#endif
