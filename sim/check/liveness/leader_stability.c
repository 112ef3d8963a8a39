/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/liveness/leader_stability.h"

#include "sim/check/quorums.h"
#include "sim/check/state.h"

#include <inttypes.h>

void check_leading_heard(uint64_t now, struct check_member *member, const struct raft_message *message)
{
    if (member->role == RAFT_LEADER && message->term == member->led_term) {
        /* Ids may collide. That undercounts responses, and so cannot cause a false alarm. */
        member->answered[message->from % RAFT_MEMBERS_MAX] =
            (struct check_answered){.id = message->from, .time_ns = now};
    }
}

void check_leading_joined(uint64_t now, struct check_member *member)
{
    const struct raft_conf_state *before = &member->standing.before;
    const struct raft_id_set *sets[2] = {&member->standing.state.voters, &member->standing.state.learners};
    for (uint32_t i = 0; i < 2 && before->voters.count > 0; i++) {
        for (uint32_t slot = 0; slot < sets[i]->count; slot++) {
            raft_id id = sets[i]->ids[slot];
            if (!check_is_configured(before, id)) {
                member->answered[id % RAFT_MEMBERS_MAX] = (struct check_answered){.id = id, .time_ns = now};
            }
        }
    }
}

/* Whether the leader is a voter of this half, and with those that have responded since `since_ns` a quorum of it. */
static bool is_backed_by(const struct check_member *member, const struct check_electorate *half,
                         uint64_t since_ns)
{
    struct check_poll poll = {0};
    bool is_voter = false;
    for (uint32_t slot = 0; slot < half->count; slot++) {
        raft_id id = half->voters[slot]->id;
        const struct check_answered *answered = &member->answered[id % RAFT_MEMBERS_MAX];
        bool is_leader = half->voters[slot] == member->identity;
        bool has_answered = answered->id == id && answered->time_ns >= since_ns && answered->time_ns > 0;
        is_voter |= is_leader;
        check_poll_add(&poll, id, is_leader || has_answered);
    }
    return is_voter && check_is_quorum(member->cluster->quorums, CHECK_TO_SERVE, poll);
}

bool check_leading_is_backed(const struct check_member *member, uint64_t since_ns)
{
    bool is_backed = false;
    for (uint32_t slot = 0; slot < 2 && member->role == RAFT_LEADER; slot++) {
        const struct check_electorate *half = &member->halves[slot];
        if (half->count == 0) {
            continue; /* The configuration is not joint, or is unknown. */
        }
        if (!is_backed_by(member, half, since_ns)) {
            return false;
        }
        is_backed = true;
    }
    return is_backed;
}

void check_leading_role(struct check *check, uint64_t now, const struct check_member *member,
                        enum raft_role role, raft_term term)
{
    uint64_t patience_ns = check_options_of(check, member)->election_ns / 2;
    if (role != RAFT_LEADER && term == member->led_term && now >= patience_ns &&
        check_leading_is_backed(member, now - patience_ns)) {
        check_found(check, member->cluster, CHECK_STEADY, now, member->number,
                    "unstable leadership: m%" PRIu32 " stepped down in term %" PRIu64
                    ", although a quorum responded within the last %s",
                    member->number, term, check_seconds(check, patience_ns));
    }
}
