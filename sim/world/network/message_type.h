/* The type that events give a message between members. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_NETWORK_MESSAGE_TYPE_H
#define SIM_WORLD_NETWORK_MESSAGE_TYPE_H

#include "sim/world/guest/label.h"
#include "sim/world/trace/event_text.h"

static inline uint64_t sim_event_message_type(const struct raft_message *message)
{
    if (message->type == RAFT_MSG_APP && message->reject_hint == GUEST_UNKNOWN_LABEL_HINT) {
        return SIM_UNKNOWN_MESSAGE;
    }
    return message->type;
}

#endif
