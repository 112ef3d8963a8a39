/* Which fault has cut, held or slowed each link, so that one fault can end while the others stay.
 *
 * An owner is the number of one c:inject, or the turns. The scenario's direct calls have the owner 0. A link stays cut
 * or held until its last owner ends. Settings are layers: the scenario's at the bottom, and each owner's on top in the order
 * of injection. A link without settings of the scenario's follows the network, also under an owner's layer. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_FAULTS_LINK_OWNERS_H
#define SIM_WORLD_FAULTS_LINK_OWNERS_H

#include "sim/world/options.h"

struct sim_world;

#define SIM_LINK_OWNER_TURNS UINT32_MAX

/* What an owner can claim of a link. These are bits. */
enum sim_link_aspect {
    SIM_LINK_CUT = 1,
    SIM_LINK_HOLD = 2,
    SIM_LINK_LATENCY = 4,
    SIM_LINK_LOSS = 8,
    SIM_LINK_REORDER = 16,
    SIM_LINK_SETTINGS = SIM_LINK_LATENCY | SIM_LINK_LOSS | SIM_LINK_REORDER
};

struct sim_link_owners {
    uint32_t current;              /* The owner of the faults that are injected now. */
    struct sim_link_claim *claims; /* Oldest first. */
    uint32_t claim_count, claim_capacity;
    struct sim_link_base *bases;
    uint32_t base_count, base_capacity;
};

void sim_link_owners_release(struct sim_link_owners *owners);
/* Later faults of links belong to `owner`. Returns the previous one. */
uint32_t sim_link_owner_switch(struct sim_world *world, uint32_t owner);
/* Ends what the current owner has done. For the owner 0, it ends the cuts and holds of all owners. */
void sim_link_owner_heal(struct sim_world *world);

/* The current owner has cut or held the link. */
void sim_link_claim(struct sim_world *world, uint32_t from, uint32_t to, enum sim_link_aspect aspect);
/* Does the current owner hold the link? */
bool sim_link_owner_holds(const struct sim_world *world, uint32_t from, uint32_t to);
/* Ends the current owner's hold of the link, if it has one. */
void sim_link_owner_release(struct sim_world *world, uint32_t from, uint32_t to);
/* The link's cut or hold has ended for all owners. */
void sim_link_drop_claims(struct sim_world *world, uint32_t from, uint32_t to, enum sim_link_aspect aspect);

/* In these two, `from` and `to` are both 0 for the whole network. */

/* The settings without any owner's layer. */
void sim_link_base_options(struct sim_world *world, uint32_t from, uint32_t to, struct sim_link_options *out);
/* Adds these `aspects` of the options as a layer of the current owner. The owner 0 replaces the base instead. */
void sim_link_configure(struct sim_world *world, uint32_t from, uint32_t to,
                        const struct sim_link_options *options, uint32_t aspects);

/* Is a c:inject in progress? */
bool sim_link_has_owner(const struct sim_world *world);
/* Adds the current owner's layer to every link of one machine, in one direction: `to` is 0 for all that `from` sends,
 * and `from` is 0 for all that `to` receives. The layer also covers the links to machines that are created later. */
void sim_link_configure_machine(struct sim_world *world, uint32_t from, uint32_t to,
                                const struct sim_link_options *options, uint32_t aspects);
void sim_link_cover_new_machine(struct sim_world *world, uint32_t machine);

#endif
