/* Recognises a snapshot by what it says and when it is sent, since a first boot is usually too short to have one. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/raft/observed/shown/state.h"

static bool has_term_elsewhere(const struct check_shown_numbers *numbers, uint32_t first, uint32_t second,
                               raft_term term)
{
    for (uint32_t slot = 0; slot < numbers->count; slot++) {
        if (slot != first && slot != second && (raft_term)numbers->items[slot] == term) {
            return true;
        }
    }
    return false;
}

/* A member that has lost its log, or compacted beyond the leader's, gets a snapshot of what it had acknowledged. */
static bool may_end_snapshot(struct check_rules *rules, struct rules_term *term,
                             const struct check_sighting *message, struct rules_place entry)
{
    const struct rules_cluster *cluster = shown_started_member(rules, message->from)->cluster;
    const struct shown_member *receiver = rules->shown->members[message->to];
    bool is_needed = entry.index > rules_peer(rules, term, message->to)->match ||
                     (receiver && receiver->status.latest.outcome == CHECK_SHOWN_REFUSED);
    /* The leader's log has every committed entry, also where its messages have left a gap. */
    bool is_in_log =
        rules_has(cluster, rules_leader_log(term), entry) || rules_has(cluster, cluster->committed, entry);
    return is_needed && entry.index <= cluster->shown->highest_index && is_in_log &&
           rules_may_be_committed(cluster, entry, UINT64_MAX);
}

bool check_shown_is_snapshot(struct check_rules *rules, struct check_shown_message *message,
                             const struct check_shown_numbers *numbers)
{
    struct rules_term *term = shown_led_term(rules, shown_started_member(rules, message->own.from));
    if (!term || numbers->count == 0) {
        return false;
    }

    /* The last entry's index and term are usually neighbours. Other pairs count only in a large message. */
    struct rules_place found = {0};
    for (uint32_t pair = 0; pair < numbers->count * numbers->count; pair++) {
        uint32_t first = pair / numbers->count;
        uint32_t second = pair % numbers->count;
        bool are_neighbours = first == second + 1 || second == first + 1;
        struct rules_place entry = {(raft_index)numbers->items[first] +
                                        (raft_index)rules->shown->options.index_shift,
                                    (raft_term)numbers->items[second]};
        if (entry.index > found.index && (are_neighbours || (first != second && message->is_bulky)) &&
            has_term_elsewhere(numbers, first, second, term->number) &&
            may_end_snapshot(rules, term, &message->own, entry)) {
            found = entry;
        }
    }

    if (found.index > 0) {
        message->own.term = term->number;
        message->own.last = found;
    }
    return found.index > 0;
}
