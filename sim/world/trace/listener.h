/* The listener hears what a diagnosis needs and no event holds. Only a run of a script with a sink has one, so other runs
 * pay for one comparison. Nothing that it hears affects the digest. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_TRACE_LISTENER_H
#define SIM_WORLD_TRACE_LISTENER_H

#include "sim/world/trace/record.h"

struct sim_listener {
    void *context;
    /* Gets each detail that a sink has asked for. */
    void (*detail)(void *context, const struct sim_event *event);
    /* A client sends a message to this member, or receives one from it. */
    void (*attempt)(void *context, const struct sim_attempt *attempt, uint32_t member);
    /* A real program has sent this request, which was seen on the wire. */
    void (*observed)(void *context, const struct wire_request *request);
    uint32_t (*line)(void *context);
};

/* The line of the script that is being executed. It is 0 while the script waits, in a fuzzer, and without a listener. */
static inline uint32_t sim_listener_line(const struct sim_recorder *recorder)
{
    if (!recorder->listener) {
        return 0;
    }
    return recorder->listener->line(recorder->listener->context);
}

#endif
