/* Turns: for a while, only some members of a server's cluster are connected, and all other links between members are
 * held. The *pivot* joins them last, since its vote makes their quorum.
 *
 * A *step* of a member is its first sync, or its first send to a peer, after it has received something from a peer. A
 * step thus marks a vote or an append of any protocol. A turn can end at a step of the pivot, which then receives
 * nothing more.
 *
 * Only the pivot's clock is ever slow. That is safe for leases, because no other quorum exists meanwhile.
 *
 * The record of faults has each link, pause and clock, for those who look for causes. Reports show the turn instead. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_FAULTS_TURNS_H
#define SIM_WORLD_FAULTS_TURNS_H

#include "sim/world/faults/spans.h"

enum sim_turn_step { SIM_TURN_SYNC, SIM_TURN_SEND, SIM_TURN_STEP_KINDS };

struct sim_turn {
    uint64_t members; /* As bits, with the pivot. */
    uint32_t pivot;
    uint32_t step;       /* enum sim_turn_step */
    uint32_t step_count; /* 0: no step ends the turn. */
    bool holds_reply;    /* What the pivot sends is held too, from its last step on. */
    bool pauses_others;
    bool loses_messages; /* A link that opens drops what it has held, and its connections are reset. */
    bool slows_pivot;
};

/* While a turn injects a fault, this is the recorder's `triggering.point`. */
extern const char sim_turn_trigger[];

/* Replaces the last turn. Without `with_pivot`, sim_turn_admit_pivot must follow. */
void sim_turn_begin(struct sim_world *world, const struct sim_turn *turn, bool with_pivot);
void sim_turn_admit_pivot(struct sim_world *world);
void sim_turn_restore_clock(struct sim_world *world);
/* Cuts the pivot off as its last step would, unless that has come. */
void sim_turn_cut_short(struct sim_world *world);
bool sim_turn_has_reached_step(const struct sim_world *world);
/* Counts all syncs or sends of these members since the first turn, whether they were steps or not. */
uint64_t sim_turn_activity(const struct sim_world *world, uint64_t members, enum sim_turn_step kind);

/* A pause or a drift that begins later replaces that of a turn, which then leaves it alone. */
void sim_turn_see_pause(struct sim_world *world, uint32_t machine);
void sim_turn_see_drift(struct sim_world *world, uint32_t machine);

/* A server's host reports these for members, before the sync or the send takes effect. */
void sim_turn_see_sync(struct sim_world *world, uint32_t member);
void sim_turn_see_transfer(struct sim_world *world, uint32_t machine, uint32_t peer, bool is_sent);

/* Writes a span for each turn that injected a fault, and returns their number. With NULL, returns an upper bound. */
uint32_t sim_turn_spans(const struct sim_world *world, struct sim_fault_span *out);

struct sim_turns;
void sim_turns_free(struct sim_turns *turns);

#endif
