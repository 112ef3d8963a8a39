/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/audit/excuse.h"

static bool can_impair(const struct sim_fault_span *span, uint64_t members)
{
    /* A cluster must work despite these. The audit makes some of the requests itself. */
    static const bool is_harmless[SIM_KIND_COUNT] = {
        [SIM_KIND_SKEW] = true,          [SIM_KIND_LOCK_HOLD] = true,   [SIM_KIND_MEMBERSHIP] = true,
        [SIM_KIND_UPDATE_MEMBER] = true, [SIM_KIND_MOVE_LEADER] = true, [SIM_KIND_DEFRAG] = true,
        [SIM_KIND_COMPACT] = true};
    bool hits_sender = sim_machine_set_count(&span->machines) == 0 || (span->machines.members & members) != 0;
    bool hits_receiver = sim_machine_set_count(&span->peers) == 0 || (span->peers.members & members) != 0;
    return !is_harmless[span->kind] && hits_sender && hits_receiver;
}

static bool is_fast_link(const struct script_excuse_facts *facts, uint32_t from, uint32_t to)
{
    enum { DELAYS_PER_ELECTION = 16 };
    return facts->latency_ns(facts->network, from, to) <= facts->election_ns / DELAYS_PER_ELECTION;
}

/* The record takes any latency above the scenario's for a fault. One that is far below the election timeout excuses no
 * member, unless much data must move. Only a delay that is still in force has a known size. */
static bool is_short_delay(const struct script_excuse_facts *facts, const struct sim_fault_span *span)
{
    if (span->to_ns != UINT64_MAX || facts->has_much_data) {
        return false;
    }
    if (span->kind != SIM_KIND_LATE) {
        return span->kind == SIM_KIND_STORM && is_fast_link(facts, 0, 0);
    }

    for (uint32_t from = 0; (from = sim_machine_set_next(&span->machines, from)) != 0;) {
        for (uint32_t to = 0; (to = sim_machine_set_next(&span->peers, to)) != 0;) {
            if (from != to && !is_fast_link(facts, from, to)) {
                return false;
            }
        }
    }
    return true;
}

const struct sim_fault_span *script_excuse_find(const struct script_excuse_facts *facts, uint64_t members,
                                                uint64_t since_ns)
{
    const struct sim_fault_span *last = NULL;
    for (uint32_t slot = 0; slot < facts->span_count; slot++) {
        const struct sim_fault_span *span = &facts->spans[slot];
        if (span->to_ns > since_ns && can_impair(span, members) && !is_short_delay(facts, span)) {
            last = span;
            since_ns = span->to_ns;
        }
    }
    return last;
}
