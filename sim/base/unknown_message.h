/* A message of an external core whose label names no type. It travels as an append, so that injection points match
 * it, but its events do not claim that it is one. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_UNKNOWN_MESSAGE_H
#define SIM_BASE_UNKNOWN_MESSAGE_H

#include "core/raft/types.h"

enum {
    SIM_UNKNOWN_MESSAGE_HINT = 1, /* Its reject_hint, which no append has. This leaves its encoded size as it is. */
    SIM_UNKNOWN_MESSAGE = RAFT_MSG_COUNT /* Its type in events. */
};

static inline uint64_t sim_event_message_type(const struct raft_message *message)
{
    if (message->type == RAFT_MSG_APP && message->reject_hint == SIM_UNKNOWN_MESSAGE_HINT) {
        return SIM_UNKNOWN_MESSAGE;
    }
    return message->type;
}

#endif
