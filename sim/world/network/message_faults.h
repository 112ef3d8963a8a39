/* Faults of single Raft messages between the members of a core. Each acts on a message when its sender hands it to the
 * network, so messages that are already in flight are not affected. These faults draw no random number. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_NETWORK_MESSAGE_FAULTS_H
#define SIM_WORLD_NETWORK_MESSAGE_FAULTS_H

#include "core/raft/types.h"
#include "sim/world/faults/table.h"

struct sim_frame;
struct sim_message_fault;
struct sim_world;

enum { SIM_MESSAGE_FAULT_TEXT_MAX = 200 };

struct sim_sent_message {
    uint32_t from, to;
    uint64_t
        type; /* An enum raft_message_type, or SIM_UNKNOWN_MESSAGE. Each piece of a snapshot is a MsgSnap. */
    const struct raft_message *fields; /* NULL if they do not have etcd's meaning. */
};

/* Sets are bits, and UINT64_MAX matches all. */
struct sim_message_rule {
    enum sim_fault_kind
        kind; /* DROP, MESSAGE_HOLD, DUPLICATE, or CAMPAIGN with its one member as the sender. */
    uint64_t senders, receivers, types;
    uint64_t times; /* It acts on at most this many messages; 0 is no limit. */
    bool (*accepts)(void *context, const struct sim_sent_message *message); /* May be NULL. */
    void *context;
};

/* "drop of MsgApp from m1 to m2 m3" */
void sim_message_rule_describe(const struct sim_message_rule *rule, char out[SIM_MESSAGE_FAULT_TEXT_MAX]);
/* The world owns the result until the run ends. */
struct sim_message_fault *sim_message_fault_begin(struct sim_world *world,
                                                  const struct sim_message_rule *rule);
/* Sends the held messages on, in order. Does nothing if the fault has ended. */
void sim_message_fault_end(struct sim_world *world, struct sim_message_fault *fault);
/* The messages that it has acted on; for CAMPAIGN, its member's requests for votes. */
uint64_t sim_message_fault_count(const struct sim_message_fault *fault);

/* --- between this module and the network --- */

/* Returns true if a fault has taken the frame over. The oldest fault that matches does, and the newer
 * ones then see the copy that a DUPLICATE makes. */
bool sim_message_faults_take(struct sim_world *world, struct sim_frame *frame, uint64_t latency_ns,
                             uint64_t draw);
void sim_message_faults_heal(struct sim_world *world);
void sim_message_faults_free(struct sim_world *world);

/* network.c: puts a frame that has been sent on its link, or loses it. */
void sim_network_route(struct sim_world *world, struct sim_frame *frame, uint64_t latency_ns, uint64_t draw);
void sim_network_lose(struct sim_world *world, struct sim_frame *frame);

#endif
