/* Decides from a run's record whether a fault excuses members that fail the audit. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_AUDIT_EXCUSE_H
#define SIM_SCRIPT_AUDIT_EXCUSE_H

#include "sim/world/faults/spans.h"

struct script_excuse_facts {
    const struct sim_fault_span *spans;
    uint32_t span_count;
    uint64_t election_ns; /* The longest timeout. */
    bool has_much_data;
    /* Returns the 99th percentile of a link's present latency. The link from 0 to 0 is the whole network. */
    uint64_t (*latency_ns)(void *network, uint32_t from, uint32_t to);
    void *network;
};

/* Returns the span that ends last among those that have impaired `members` after `since_ns`, or NULL. */
const struct sim_fault_span *script_excuse_find(const struct script_excuse_facts *facts, uint64_t members,
                                                uint64_t since_ns);

#endif
