/* Recognises a snapshot by what it says and when it is sent, since a first boot is usually too short to have one. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/raft/observed/shown/state.h"

static bool has_term_elsewhere(const int64_t *numbers, uint32_t count, uint32_t slot, raft_term term)
{
    for (uint32_t other = 0; other < count; other++) {
        if (other != slot && other != slot + 1 && (raft_term)numbers[other] == term) {
            return true;
        }
    }
    return false;
}

bool check_shown_is_snapshot(struct check_rules *rules, struct check_sighting *message,
                             const int64_t *numbers, uint32_t number_count)
{
    const struct rules_member *member = shown_started_member(rules, message->from);
    struct rules_term *term = shown_led_term(rules, member);
    if (!term) {
        return false;
    }

    /* The index and the term of the last entry are neighbours, in either order. */
    struct rules_place found = {0};
    for (uint32_t slot = 0; slot + 1 < number_count; slot++) {
        for (uint32_t order = 0; order < 2 && has_term_elsewhere(numbers, number_count, slot, term->number);
             order++) {
            struct rules_place entry = {(raft_index)numbers[slot + order] +
                                            (raft_index)rules->shown->options.index_shift,
                                        (raft_term)numbers[slot + 1 - order]};
            bool is_needed = entry.index > rules_peer(rules, term, message->to)->match;
            if (is_needed && entry.index > found.index &&
                entry.index <= member->cluster->shown->highest_index &&
                rules_has(member->cluster, rules_leader_log(term), entry) &&
                rules_may_be_committed(member->cluster, entry, UINT64_MAX)) {
                found = entry;
            }
        }
    }

    if (found.index > 0) {
        message->term = term->number;
        message->last = found;
    }
    return found.index > 0;
}
