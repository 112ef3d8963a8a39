/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/streak.h"

#include "sim/world/ending/rules/member_set.h"

#include <assert.h>

enum { STREAK_UNITS = 30, WAIT_UNITS = 2, FAILURES_MIN = 3 };

static void postpone(uint64_t *time_ns, uint64_t earliest_ns)
{
    if (*time_ns < earliest_ns) {
        *time_ns = earliest_ns;
    }
}

void ending_fault_free_add(struct ending_fault_free *fault_free, uint64_t to_ns, uint64_t effect_end_ns,
                           uint64_t now_ns)
{
    if (to_ns > now_ns) {
        *fault_free = (struct ending_fault_free){UINT64_MAX, UINT64_MAX};
        return;
    }

    assert(effect_end_ns >= to_ns);
    postpone(&fault_free->since_ns, to_ns);
    postpone(&fault_free->connected_ns, effect_end_ns);
}

bool ending_must_serve(struct ending_access_path path)
{
    assert(path.leader != 0);
    bool do_all_run = (uint32_t)__builtin_popcountll(path.running_voters) >= path.voter_count;
    bool may_redirect = !path.does_each_forward && !(path.endpoints & ending_bit(path.leader));
    return do_all_run && (path.endpoints & ~path.running_voters) == 0 && !may_redirect;
}

/* These errors come from a member, and say nothing about the request. */
static bool is_refusal(enum base_status status)
{
    return status == BASE_TOO_MANY_REQUESTS || status == BASE_NO_LEADER || status == BASE_NOT_LEADER ||
           status == BASE_LEADER_CHANGED || status == BASE_PROPOSAL_DROPPED || status == BASE_STOPPED ||
           status == BASE_TIMEOUT_LEADER_FAIL || status == BASE_TIMEOUT_CONNECTION_LOST;
}

/* A client that was never served may have a wrong address or certificate, and one with a short deadline proves nothing. */
bool ending_streak_counts(struct ending_failed_call call, uint64_t now_ns)
{
    bool has_waited = now_ns - call.began_ns >= WAIT_UNITS * call.unit_ns;
    bool is_unanswered = call.status == BASE_UNAVAILABLE || (call.status == BASE_TIMEOUT && has_waited);
    return is_refusal(call.status) || (call.was_client_served && is_unanswered);
}

bool ending_streak_extend(struct ending_streak *streak, struct ending_failed_call call, raft_term term,
                          struct ending_fault_free fault_free, uint64_t now_ns)
{
    assert(fault_free.since_ns <= fault_free.connected_ns);
    bool needs_connections = call.status != BASE_TOO_MANY_REQUESTS;
    uint64_t healthy_ns = needs_connections ? fault_free.connected_ns : fault_free.since_ns;
    if (term == 0 || healthy_ns > call.began_ns) {
        streak->count = 0;
        return false;
    }

    if (streak->count == 0 || streak->term != term || fault_free.since_ns > streak->since_ns) {
        *streak = (struct ending_streak){.since_ns = call.began_ns,
                                         .term = term,
                                         .has_succeeded = streak->has_succeeded};
    }
    streak->count++;

    uint64_t limit_ns = STREAK_UNITS * call.unit_ns + call.data_allowance_ns;
    bool is_repeated = streak->count >= FAILURES_MIN && now_ns - streak->since_ns >= limit_ns;
    bool is_valid = streak->has_succeeded || !call.has_opaque_errors;
    return is_valid && (is_repeated || now_ns - call.began_ns >= limit_ns);
}
