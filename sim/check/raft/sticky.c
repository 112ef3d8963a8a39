/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/raft/sticky.h"

#include "sim/check/state.h"

#include <inttypes.h>

/* A member's first election timeout may be shortened (etcd: advanceTicks). It has passed after this time,
 * unless the member was paused. */
#define START_NS UINT64_C(10000000000)

/* Members ignore messages from a removed leader. */
static bool is_voter(const struct check_member *member, raft_id id)
{
    for (uint32_t half = 0; half < 2; half++) {
        for (uint32_t slot = 0; slot < member->halves[half].count; slot++) {
            if (member->halves[half].voters[slot]->id == id) {
                return true;
            }
        }
    }
    return false;
}

bool check_sticky_is_bound(const struct check *check, uint64_t now, const struct check_member *member)
{
    uint64_t window_ns = check_options_of(check, member)->election_ns / 2;
    const struct check_heard *heard = &member->heard;
    bool hears = heard->leader_ns != 0 && heard->term == member->term && now - heard->leader_ns < window_ns;
    return check_options_of(check, member)->is_sticky &&
           (hears || (now >= window_ns && check_leading_is_backed(member, now - window_ns)));
}

void check_sticky_received(uint64_t now, struct check_member *member, const struct raft_message *message)
{
    enum raft_message_type type = message->type;
    if (type == RAFT_MSG_SNAP) {
        return; /* Raft receives the message only after the snapshot's data has arrived. */
    }
    if (type == RAFT_MSG_APP || type == RAFT_MSG_HEARTBEAT) {
        if (message->term >= member->term && is_voter(member, message->from)) {
            member->heard = (struct check_heard){.leader_ns = now,
                                                 .term = message->term,
                                                 .is_settled = now >= member->started_ns + START_NS &&
                                                               !member->is_hindered};
        }
    } else if (type == RAFT_MSG_TIMEOUT_NOW) {
        raft_term next = message->term + 1;
        member->identity->handed[next % CHECK_VOTES_KEPT] = next;
    } else if (type != RAFT_MSG_VOTE && type != RAFT_MSG_PRE_VOTE && message->term > member->term) {
        member->heard.leader_ns = 0; /* A later term has begun, and its leader is unknown. */
        member->heard.told_term = message->term;
    }
}

void check_sticky_voted(struct check *check, uint64_t now, struct check_member *member, raft_term term,
                        raft_id vote)
{
    struct check_heard *heard = &member->heard;
    if (vote != RAFT_NONE && vote != member->identity->id) {
        heard->voted_ns = now;
    }
    if (vote == RAFT_NONE && member->role == RAFT_LEADER && heard->told_term < term &&
        check_sticky_is_bound(check, now, member)) {
        heard->leader_ns = now; /* A leader with a quorum must ignore vote requests too. */
        heard->term = member->led_term;
        heard->next_term = 0;
    }
    if (!check_options_of(check, member)->is_sticky || heard->leader_ns == 0 || term <= heard->term) {
        return;
    }
    if (vote == RAFT_NONE) {
        if (heard->next_term == 0) {
            heard->next_term = term;
            heard->next_ns = now;
        }
        return;
    }
    bool is_at_once = heard->next_term == term && heard->next_ns == now;
    if (!is_at_once || check_identity_of(member->cluster, vote)->handed[term % CHECK_VOTES_KEPT] == term) {
        return;
    }
    check_arm(check, CHECK_STICKY);
    uint64_t silence_ns = now - heard->leader_ns;
    if (silence_ns < check_options_of(check, member)->election_ns / 2) {
        check_found(check, member->cluster, CHECK_STICKY, now, member->number,
                    "disruptive vote: m%" PRIu32 " voted for %s in term %" PRIu64
                    ", although it heard from the leader of term %" PRIu64
                    " only %.1f ms earlier (election timeout %.0f ms)",
                    member->number, check_name_of(check, member->cluster, vote), term, heard->term,
                    (double)silence_ns / 1e6, (double)check_options_of(check, member)->election_ns / 1e6);
    }
}

void check_sticky_stands(struct check *check, uint64_t now, const struct check_member *member, raft_term term)
{
    const struct check_heard *heard = &member->heard;
    uint64_t since_ns = heard->voted_ns > heard->leader_ns ? heard->voted_ns : heard->leader_ns;
    /* The timeout may expire at the instant that a message arrives. On a slow CPU, a queued heartbeat is
     * followed at once by all the ticks that accumulated behind it. */
    if (member->role != RAFT_FOLLOWER || since_ns == 0 || since_ns == now ||
        !check_options_of(check, member)->is_patient || !heard->is_settled || member->is_hindered ||
        member->identity->handed[term % CHECK_VOTES_KEPT] == term) {
        return;
    }
    check_arm(check, CHECK_STICKY);
    if (now - since_ns < check_options_of(check, member)->election_ns / 2) {
        check_found(check, member->cluster, CHECK_STICKY, now, member->number,
                    "premature election: m%" PRIu32 " campaigned in term %" PRIu64
                    ", although it %s only %.1f ms earlier (election timeout %.0f ms)",
                    member->number, term,
                    heard->voted_ns > heard->leader_ns ? "granted a vote" : "heard from its leader",
                    (double)(now - since_ns) / 1e6,
                    (double)check_options_of(check, member)->election_ns / 1e6);
    }
}
