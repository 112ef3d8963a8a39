/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/raft/election.h"

#include "sim/check/quorums.h"
#include "sim/check/state.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

void check_election_release(struct check_election *election)
{
    free(election->reigns);
    *election = (struct check_election){0};
}

void check_election_reset(struct check_election *election)
{
    election->count = 0;
}

/* How many of `half` have voted for `member` in its term. Who has promised much later
 * terms since is not remembered for this one, and may have. */
static struct check_poll poll_votes(const struct check_electorate *half, const struct check_member *member)
{
    struct check_poll poll = {0};
    for (uint32_t slot = 0; slot < half->count; slot++) {
        const struct check_vote_record *record = &half->voters[slot]->votes[member->term % CHECK_VOTES_KEPT];
        bool has_voted = half->voters[slot] == member->identity || record->term > member->term ||
                         (record->term == member->term && record->vote == member->identity->id);
        check_poll_add(&poll, half->voters[slot]->id, has_voted);
    }
    return poll;
}

/* Sizes mean nothing until the voters are known, so each election checks the declaration. */
static void check_declaration(struct check *check, uint64_t now, const struct check_member *member)
{
    for (uint32_t slot = 0; slot < 2 && check->quorums; slot++) {
        char flaw[CHECK_QUORUMS_MESSAGE_MAX];
        if (check_quorums_find_flaw(check->quorums, poll_votes(&member->halves[slot], member), flaw)) {
            check_found(check, member->cluster, CHECK_COMMIT, now, member->number, "unsafe quorums: %s", flaw);
        }
    }
}

/* §5.2, §6: who leads has the votes of a majority of each half. Where nobody's votes
 * were told, nothing is known. */
static void judge_majority(struct check *check, uint64_t now, struct check_member *member)
{
    for (uint32_t slot = 0; slot < 2 && check->has_votes; slot++) {
        const struct check_electorate *half = &member->halves[slot];
        struct check_poll poll = poll_votes(half, member);
        if (half->count > 0 && !check_is_quorum(check->quorums, CHECK_TO_ELECT, poll)) {
            char note[CHECK_QUORUMS_MESSAGE_MAX];
            check_found(check, member->cluster, CHECK_ELECTION, now, member->number,
                        "elected without a quorum: m%" PRIu32 " became leader of term %" PRIu64
                        " with the %svotes of %" PRIu32 " of %" PRIu32 " voters%s",
                        member->number, member->term,
                        !check_observes(check, CHECK_SEES_MESSAGES) ? "durable " : "", poll.count, half->count,
                        check_quorums_note(check->quorums, poll, note));
        }
    }
}

void check_election_won(struct check *check, uint64_t now, struct check_member *member)
{
    struct check_election *election = &member->cluster->election;
    uint32_t slot = election->count;
    while (slot > 0 && election->reigns[slot - 1].term > member->term) {
        slot--;
    }
    check_arm(check, CHECK_ELECTION);
    if (slot > 0 && election->reigns[slot - 1].term == member->term) {
        const struct check_reign *reign = &election->reigns[slot - 1];
        if (reign->leader != member->identity) {
            check_found(check, member->cluster, CHECK_ELECTION, now, member->number,
                        "two leaders: m%" PRIu32 " became leader of term %" PRIu64
                        ", but %s has led term %" PRIu64 " since %s",
                        member->number, member->term, check_name(check, reign->leader), member->term,
                        check_seconds(check, reign->since_ns));
        }
        return;
    }
    check_declaration(check, now, member);
    judge_majority(check, now, member);
    election->reigns =
        check_reserve(election->reigns, &election->capacity, election->count + 1, sizeof election->reigns[0]);
    memmove(&election->reigns[slot + 1], &election->reigns[slot],
            (election->count - slot) * sizeof election->reigns[0]);
    election->reigns[slot] =
        (struct check_reign){.term = member->term, .leader = member->identity, .since_ns = now};
    election->count++;
}

void check_election_moved(struct check *check, uint64_t now, uint32_t client, struct check_cluster *cluster,
                          raft_id heir, uint64_t asked_ns)
{
    const struct check_election *election = &cluster->election;
    const struct check_identity *identity = check_identity_of(cluster, heir);
    bool has_led = identity->machine != 0 && check_member(check, identity->machine)->role == RAFT_LEADER;
    for (uint32_t slot = election->count; slot > 0 && !has_led; slot--) {
        const struct check_reign *reign = &election->reigns[slot - 1];
        has_led = reign->leader == identity;
        if (reign->since_ns < asked_ns) {
            break; /* That one led when it was asked. */
        }
    }
    check_arm(check, CHECK_ELECTION);
    if (!has_led && election->count > 0) {
        check_found(
            check, cluster, CHECK_ELECTION, now, client,
            "leadership not transferred: client %" PRIu32
            "'s transfer to %s was acknowledged, but that member has not led in the %s since the request",
            check_client_number(client), check_name_of(check, cluster, heir),
            check_seconds(check, now - asked_ns));
    }
}

void check_vote_term(struct check *check, uint64_t now, struct check_member *member, raft_term term)
{
    if (term < member->term) {
        check_found(check, member->cluster, CHECK_VOTE, now, member->number,
                    "term decreased: m%" PRIu32 " went back to term %" PRIu64 " from term %" PRIu64,
                    member->number, term, member->term);
    }
    member->term = term;
}

void check_vote_cast(struct check *check, uint64_t now, struct check_member *member, raft_term term,
                     raft_id vote)
{
    check_vote_term(check, now, member, term);
    if (vote == RAFT_NONE) {
        return;
    }
    check_arm(check, CHECK_VOTE);
    if (member->voted_term == term && member->voted != RAFT_NONE && member->voted != vote) {
        check_found(check, member->cluster, CHECK_VOTE, now, member->number,
                    "double vote: m%" PRIu32 " voted for %s in term %" PRIu64
                    ", but had already voted for %s",
                    member->number, check_name_of(check, member->cluster, vote), term,
                    check_name_of(check, member->cluster, member->voted));
    }
    if (member->voted_term != term || member->voted != vote) {
        member->voted_log = member->log;
    }
    member->voted_term = term;
    member->voted = vote;
}

static uint32_t weak_slot(const struct check_weak *weak, raft_id id, raft_term term)
{
    uint32_t slot = 0;
    while (slot < CHECK_WEAK && (weak->asked[slot].from != id || weak->asked[slot].term != term)) {
        slot++;
    }
    return slot;
}

void check_pre_vote_asked(const struct check *check, uint64_t now, struct check_member *member,
                          const struct raft_message *message)
{
    if (message->term < member->term) {
        return; /* It is refused: a grant that is still to come answers an earlier question. */
    }
    struct check_weak *weak = &member->weak;
    const struct check_tip *log = &member->log;
    bool is_behind =
        member->is_log_known && (message->log_term < log->term ||
                                 (message->log_term == log->term && message->index < log->index));
    /* Whom it has voted for in this term it may say yes to again, though that one leads by now. */
    bool is_bound = message->term > member->term && check_sticky_is_bound(check, now, member);
    uint32_t slot = weak_slot(weak, message->from, message->term);
    if (slot == CHECK_WEAK) {
        slot = weak->next++ % CHECK_WEAK;
        weak->asked[slot].from = message->from;
        weak->asked[slot].term = message->term;
        weak->asked[slot].is_weak = is_behind;
        weak->asked[slot].is_bound = is_bound;
    }
    weak->asked[slot].is_weak &= is_behind; /* An answer does not say which question it is for. */
    weak->asked[slot].is_bound &= is_bound;
}

void check_pre_vote_granted(struct check *check, uint64_t now, const struct check_member *member,
                            const struct raft_message *message)
{
    uint32_t slot = weak_slot(&member->weak, message->to, message->term);
    if (slot < CHECK_WEAK && member->weak.asked[slot].is_bound) {
        check_found(check, member->cluster, CHECK_STICKY, now, member->number,
                    "disruptive pre-vote: m%" PRIu32 " granted %s a pre-vote for term %" PRIu64
                    ", although it %s",
                    member->number, check_name_of(check, member->cluster, message->to), message->term,
                    member->role == RAFT_LEADER ? "was leader and in contact with a quorum"
                                                : "had just heard from its leader");
    }
    if (slot < CHECK_WEAK && member->weak.asked[slot].is_weak) {
        check_found(check, member->cluster, CHECK_VOTE, now, member->number,
                    "pre-vote for a stale log: m%" PRIu32 " granted %s a pre-vote for term %" PRIu64
                    ", but the candidate's log is behind its own, which ends at entry %" PRIu64
                    " of term %" PRIu64,
                    member->number, check_name_of(check, member->cluster, message->to), message->term,
                    member->log.index, member->log.term);
    }
}

/* Returns the member's slot, or else that of the oldest grant, which may be an unused one. */
static uint32_t slot_of_backer(const struct check_backing *backing, raft_id id)
{
    uint32_t oldest = 0;
    for (uint32_t slot = 0; slot < RAFT_MEMBERS_MAX; slot++) {
        if (backing->by[slot] == id) {
            return slot;
        }
        if (backing->terms[slot] < backing->terms[oldest]) {
            oldest = slot;
        }
    }
    return oldest;
}

void check_backing_heard(struct check_member *member, const struct raft_message *message)
{
    struct check_backing *backing = &member->backing;
    if (message->type == RAFT_MSG_TIMEOUT_NOW) {
        backing->handed = message->term + 1;
    } else if (message->type == RAFT_MSG_PRE_VOTE_RESP && !message->reject) {
        uint32_t slot = slot_of_backer(backing, message->from);
        if (backing->by[slot] != message->from || backing->terms[slot] < message->term) {
            backing->by[slot] = message->from;
            backing->terms[slot] = message->term;
        }
    }
}

static struct check_poll poll_backing(const struct check_electorate *half, const struct check_member *member)
{
    const struct check_backing *backing = &member->backing;
    struct check_poll poll = {0};
    for (uint32_t slot = 0; slot < half->count; slot++) {
        raft_id id = half->voters[slot]->id;
        bool is_there = id == member->identity->id;
        for (uint32_t by = 0; by < RAFT_MEMBERS_MAX && !is_there; by++) {
            is_there = backing->by[by] == id && backing->terms[by] >= member->term;
        }
        check_poll_add(&poll, id, is_there);
    }
    return poll;
}

void check_backing_needed(struct check *check, uint64_t now, const struct check_member *member)
{
    if (!member->backing.is_needed || member->backing.handed == member->term) {
        return;
    }
    for (uint32_t slot = 0; slot < 2; slot++) {
        const struct check_electorate *half = &member->halves[slot];
        struct check_poll poll = poll_backing(half, member);
        if (half->count > 0 && !check_is_quorum(check->quorums, CHECK_TO_ELECT, poll)) {
            char note[CHECK_QUORUMS_MESSAGE_MAX];
            check_found(check, member->cluster, CHECK_VOTE, now, member->number,
                        "campaign without pre-votes: m%" PRIu32 " started an election in term %" PRIu64
                        " with pre-votes from %" PRIu32 " of %" PRIu32 " voters, expected a majority%s",
                        member->number, member->term, poll.count, half->count,
                        check_quorums_note(check->quorums, poll, note));
        }
    }
}

void check_vote_asked(struct check *check, uint64_t now, struct check_member *member,
                      const struct raft_message *message)
{
    /* Its own vote came first, and its log may have grown while the request waited. */
    const struct check_tip log = member->voted_log;
    if (message->term != member->voted_term || member->voted != member->identity->id ||
        log.index == UINT64_MAX || !member->is_log_known) {
        return;
    }
    check_arm(check, CHECK_VOTE);
    if (message->index != log.index || message->log_term != log.term) {
        check_found(check, member->cluster, CHECK_VOTE, now, member->number,
                    "wrong vote request: m%" PRIu32 " claimed that its log ends at entry %" PRIu64
                    " of term %" PRIu64 ", but it ends at entry %" PRIu64 " of term %" PRIu64,
                    member->number, message->index, message->log_term, log.index, log.term);
    }
}

void check_vote_promised(struct check *check, uint64_t now, struct check_member *member, raft_term term,
                         raft_id vote)
{
    assert(vote != RAFT_NONE);
    struct check_identity *identity = member->identity;
    check->has_votes |= vote != identity->id;
    struct check_vote_record *record = &identity->votes[term % CHECK_VOTES_KEPT];
    check_arm(check, CHECK_VOTE);
    bool has_voted = record->vote != RAFT_NONE; /* An empty record has term 0 too. */
    if (has_voted && record->term == term && record->vote != vote) {
        check_found(check, member->cluster, CHECK_VOTE, now, member->number,
                    "double vote: m%" PRIu32 " gave its vote of term %" PRIu64
                    " to %s, but had given it to %s",
                    member->number, term, check_name_of(check, member->cluster, vote),
                    check_name_of(check, member->cluster, record->vote));
    } else if (!has_voted || record->term < term) {
        *record = (struct check_vote_record){.term = term, .vote = vote};
    }
    if (identity->promised_term < term) {
        identity->promised_term = term;
    }
}

void check_vote_restarted(struct check *check, uint64_t now, struct check_member *member,
                          const struct raft_hard_state *state)
{
    /* An entry on the disk tells of its term as well as a hard state does. */
    raft_term durable = member->disk_term;
    if (durable < member->disk.term) {
        durable = member->disk.term;
    }
    raft_term promised = member->identity->promised_term;
    check_arm(check, CHECK_VOTE);
    if (check->has_disk && state->term < durable) {
        check_found(check, member->cluster, CHECK_VOTE, now, member->number,
                    "term lost: m%" PRIu32 " restarted in term %" PRIu64 ", but term %" PRIu64
                    " was durable on its disk",
                    member->number, state->term, durable);
    } else if (state->term < promised) {
        check_found(check, member->cluster, CHECK_VOTE, now, member->number,
                    "term lost: m%" PRIu32 " restarted in term %" PRIu64
                    ", but had voted or acknowledged entries in term %" PRIu64,
                    member->number, state->term, promised);
    } else if (state->term == member->disk_term && member->disk_vote != RAFT_NONE &&
               state->vote != member->disk_vote) {
        check_found(check, member->cluster, CHECK_VOTE, now, member->number,
                    "vote lost: m%" PRIu32 " restarted in term %" PRIu64
                    " with a vote for %s, but a vote for %s was durable",
                    member->number, state->term, check_name_of(check, member->cluster, state->vote),
                    check_name_of(check, member->cluster, member->disk_vote));
    }
    if (member->is_power_lost) {
        member->disk_term = state->term; /* Whatever is there after that is on the medium. */
        member->disk_vote = state->vote;
    }
    member->term = state->term;
    member->voted_term = state->term;
    member->voted = state->vote;
    member->voted_log.index = UINT64_MAX;
}
