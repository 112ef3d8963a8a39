/* The most that a member can have: the entries that have reached it, whether or not it accepted them, and those of the
 * terms that it has led. They are kept as a few ranges of indexes for each term, which merge if there are too many. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/raft/observed/shown/state.h"

static void add_range(struct shown_peer *peer, struct shown_range range)
{
    for (uint32_t slot = 0; slot < peer->offer_count;) {
        struct shown_range old = peer->offers[slot];
        if (old.first <= range.first && range.last <= old.last) {
            return;
        }

        bool touches = range.first - 1 <= old.last && old.first - 1 <= range.last;
        if (touches || (slot + 1 == SHOWN_RANGES_MAX)) {
            range = (struct shown_range){rules_min(range.first, old.first), rules_max(range.last, old.last)};
            peer->offers[slot] = peer->offers[--peer->offer_count];
            slot = 0;
        } else {
            slot++;
        }
    }
    assert(peer->offer_count < SHOWN_RANGES_MAX);
    peer->offers[peer->offer_count++] = range;
}

/* No message has shown where the term's entries begin, so those of any earlier term may precede them. */
static void offer_earlier_terms(struct check_rules *rules, const struct rules_member *member,
                                raft_term number, struct shown_range range)
{
    for (struct rules_term *term = member->cluster->terms; term; term = term->next) {
        if (term->number < number) {
            add_range(shown_peer(rules, term, member->number), range);
        }
    }
}

void shown_offer(struct check_rules *rules, const struct rules_member *member, struct rules_place log,
                 raft_index from)
{
    while (log.index > from && log.term > member->cluster->founding_term) {
        struct rules_term *term = rules_term(rules, member->cluster, log.term);
        raft_index first = rules_max(from + 1, term->first_index);
        if (first <= log.index) {
            add_range(shown_peer(rules, term, member->number), (struct shown_range){first, log.index});
        }
        if (term->first_index == 0) {
            offer_earlier_terms(rules, member, log.term, (struct shown_range){from + 1, log.index});
        }
        if (!term->previous) {
            return;
        }
        log = (struct rules_place){rules_min(log.index, term->first_index - 1), term->previous->number};
    }
}

/* The last index of the run of offers that has `index`, or the index before if there is none. */
static raft_index end_of_offers(struct check_rules *rules, const struct rules_member *member,
                                struct rules_term *term, raft_index index)
{
    /* Without a start, the term's entries may have come in a snapshot. Without a leader, they may be the member's own. */
    bool is_in_doubt = term->leader == RAFT_NONE ||
                       (term->first_index == 0 && shown_member(rules, member->number)->has_snapshot);
    if (term->leader == member->number || is_in_doubt) {
        return UINT64_MAX;
    }

    const struct shown_peer *peer = shown_peer(rules, term, member->number);
    for (uint32_t slot = 0; slot < peer->offer_count; slot++) {
        if (peer->offers[slot].first <= index && index <= peer->offers[slot].last) {
            return peer->offers[slot].last;
        }
    }
    return index - 1;
}

bool shown_may_have(struct check_rules *rules, const struct rules_member *member, struct rules_place entry)
{
    struct rules_cluster *cluster = member->cluster;
    bool is_given = !cluster->shown->has_leader || entry.term <= cluster->founding_term || entry.index == 0;
    if (is_given || cluster->shown->logs_doubt) {
        return true;
    }
    return end_of_offers(rules, member, rules_term(rules, cluster, entry.term), entry.index) >= entry.index;
}

raft_index shown_most_acknowledged(struct check_rules *rules, const struct rules_member *member,
                                   struct rules_term *term)
{
    raft_index known = rules_peer(rules, term, member->number)->stored;
    raft_index most = shown_peer(rules, term, member->number)->reach;
    if (member->cluster->shown->logs_doubt) {
        return most;
    }

    /* The log cannot go on after an entry that is missing. */
    raft_index end = most;
    struct rules_term *part = rules_find_term(member->cluster, rules_leader_log(term).term);
    for (; part && part->first_index != 0 && end > known; part = part->previous) {
        raft_index first = rules_max(part->first_index, known + 1);
        if (first <= end && end_of_offers(rules, member, part, first) < end) {
            most = end_of_offers(rules, member, part, first);
        }
        end = rules_min(end, part->first_index - 1);
    }
    return most;
}
