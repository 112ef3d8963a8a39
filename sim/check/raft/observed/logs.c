/* The tree of all logs of a cluster. Each term branches off where its leader's log ended at the election:
 *
 *     index    1  2  3  4  5  6  7
 *     term     1--1--2--2--2             the log (5, 2)
 *                     \-3--3--3--3       the log (7, 3), whose entry 3 has term 2 */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/raft/observed/state.h"

struct rules_term *rules_find_term(const struct rules_cluster *cluster, raft_term number)
{
    if (number > cluster->highest_term) {
        return NULL;
    }

    struct rules_term *term = cluster->terms;
    while (term && term->number != number) {
        term = term->next;
    }
    return term;
}

struct rules_term *rules_term(struct check_rules *rules, struct rules_cluster *cluster, raft_term number)
{
    struct rules_term *term = rules_find_term(cluster, number);
    if (!term) {
        term = rules_allocate(rules, sizeof *term);
        *term = (struct rules_term){.next = cluster->terms, .number = number};
        cluster->terms = term;
        cluster->highest_term = rules_max(cluster->highest_term, number);
    }
    return term;
}

struct rules_peer *rules_peer(struct check_rules *rules, struct rules_term *term, raft_id id)
{
    struct rules_peer **link = &term->peers;
    while (*link && (*link)->id != id) {
        link = &(*link)->next;
    }
    if (!*link) {
        *link = rules_allocate(rules, sizeof **link);
        (*link)->id = id;
    }
    return *link;
}

struct rules_place rules_entry_at(const struct rules_cluster *cluster, struct rules_place log,
                                  raft_index index)
{
    const struct rules_term *term = index <= log.index ? rules_find_term(cluster, log.term) : NULL;
    while (term && term->first_index > index) {
        term = term->previous;
    }
    bool is_known = term && term->first_index != 0;
    return (struct rules_place){index, is_known ? term->number : RULES_UNKNOWN_TERM};
}

struct rules_place rules_log_of(raft_term term)
{
    return (struct rules_place){UINT64_MAX, term};
}

struct rules_place rules_leader_log(const struct rules_term *term)
{
    if (term->first_index == 0) {
        return term->known;
    }
    return rules_log_of(term->number);
}

struct rules_place rules_common_prefix(const struct rules_cluster *cluster, struct rules_place a,
                                       struct rules_place b)
{
    while (a.term != b.term) {
        struct rules_place *later = &a;
        if (b.term > a.term) {
            later = &b;
        }
        const struct rules_term *term = rules_find_term(cluster, later->term);
        if (!term || !term->previous) {
            return (struct rules_place){0};
        }
        *later = (struct rules_place){term->first_index - 1, term->previous->number};
    }

    if (b.index < a.index) {
        return b;
    }
    return a;
}

bool rules_has(const struct rules_cluster *cluster, struct rules_place log, struct rules_place entry)
{
    return entry.term != RULES_UNKNOWN_TERM && rules_entry_at(cluster, log, entry.index).term == entry.term;
}

bool rules_lacks(const struct rules_cluster *cluster, struct rules_place log, struct rules_place entry)
{
    raft_term found = rules_entry_at(cluster, log, entry.index).term;
    bool are_known = found != RULES_UNKNOWN_TERM && entry.term != RULES_UNKNOWN_TERM;
    return entry.index > log.index || (are_known && found != entry.term);
}

bool rules_is_ahead(struct rules_place log, struct rules_place other)
{
    return log.term > other.term || (log.term == other.term && log.index > other.index);
}

void rules_learn_entry(struct check_rules *rules, struct rules_member *member, const struct raft_entry *entry,
                       raft_term previous_term)
{
    struct rules_cluster *cluster = member->cluster;
    if (entry->term <= cluster->inherited_term) {
        return;
    }
    struct rules_term *term = rules_term(rules, cluster, entry->term);
    if (term->first_index == 0 && previous_term < entry->term) {
        term->first_index = entry->index;
        term->previous = rules_find_term(cluster, previous_term);
        if (entry->term == cluster->founding_term) {
            term->first_index = 1;
        } else if (member->is_recovering) {
            cluster->excuse = "a member started from a log that its cluster had not written in this run";
        }
    }
    if (entry->type != RAFT_ENTRY_NORMAL && term->first_index != 0) {
        rules_learn_change(rules, member, entry);
    }
}
