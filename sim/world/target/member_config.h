/* What a member is told when it starts: its name, its peers and its options. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_TARGET_MEMBER_CONFIG_H
#define SIM_WORLD_TARGET_MEMBER_CONFIG_H

#include "sim/world/inside.h"

/* A member's configuration, with the storage that it points to. */
struct sim_member_config {
    struct member_config config;
    struct member_peer peers[SIM_MEMBERS_MAX];
    char urls[SIM_MEMBERS_MAX][32];
    char names[SIM_MEMBERS_MAX][16];
    char own_url[32];
};

void sim_member_config_init(struct sim_member_config *out, const struct sim_machine *machine);

#endif
