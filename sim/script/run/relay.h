/* Lets a sink see a run once although the run starts again: what it has been told is skipped. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_RUN_RELAY_H
#define SIM_SCRIPT_RUN_RELAY_H

#include "sim/world/trace/details.h"
#include "sim/world/trace/record.h"

struct script_relay {
    struct sim_sink sink; /* To add to the recorder. */
    struct sim_sink *to;
    const bool *is_void; /* While set, events are dropped, because the next attempt will not repeat them. */
    uint64_t seen_count; /* In this attempt. */
    uint64_t told_count;
    bool wants_details; /* `to` has asked for them, with this trail. */
    struct sim_trail *trail;
};

/* `to` and `is_void` are borrowed. */
void script_relay_init(struct script_relay *relay, struct sim_sink *to, const bool *is_void);

#endif
