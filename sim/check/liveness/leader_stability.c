/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/liveness/leader_stability.h"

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

static bool is_member(const struct raft_conf_state *state, raft_id id)
{
    return check_is_listed(&state->voters, id) || check_is_listed(&state->learners, id) ||
           check_is_listed(&state->voters_outgoing, id);
}

void check_leading_joined(uint64_t now, struct check_member *member)
{
    const struct raft_conf_state *before = &member->standing.before;
    const struct raft_id_set *sets[2] = {&member->standing.state.voters, &member->standing.state.learners};
    for (uint32_t i = 0; i < 2 && before->voters.count > 0; i++) {
        for (uint32_t slot = 0; slot < sets[i]->count; slot++) {
            raft_id id = sets[i]->ids[slot];
            if (!is_member(before, id)) {
                member->answered[id % RAFT_MEMBERS_MAX] = (struct check_answered){.id = id, .time_ns = now};
            }
        }
    }
}

/* Counts the voters of one half of the configuration that responded since `since_ns`, including the
 * leader. Returns 0 if the leader is not a voter. */
static uint32_t count_answered(const struct check_member *member, const struct check_electorate *half,
                               uint64_t since_ns)
{
    uint32_t count = 0;
    bool is_voter = false;
    for (uint32_t slot = 0; slot < half->count; slot++) {
        raft_id id = half->voters[slot]->id;
        const struct check_answered *answered = &member->answered[id % RAFT_MEMBERS_MAX];
        is_voter |= half->voters[slot] == member->identity;
        count += half->voters[slot] == member->identity ||
                 (answered->id == id && answered->time_ns >= since_ns && answered->time_ns > 0);
    }
    return is_voter ? count : 0;
}

bool check_leading_is_backed(const struct check_member *member, uint64_t since_ns)
{
    uint32_t count = 0;
    for (uint32_t slot = 0; slot < 2 && member->role == RAFT_LEADER; slot++) {
        const struct check_electorate *half = &member->halves[slot];
        if (half->count == 0) {
            continue; /* The configuration is not joint, or is unknown. */
        }
        count = count_answered(member, half, since_ns);
        if (count < half->count / 2 + 1) {
            return false;
        }
    }
    return count > 0;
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
