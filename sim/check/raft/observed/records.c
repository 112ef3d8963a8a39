/* Follows a member's write-ahead log. It saves in batches: a snapshot's place, entries, the hard state, and a sync.
 *
 * An entry replaces the one at its index and all after it. A snapshot replaces a log that lacks its entry, but only
 * once the hard state commits it, since recovery ignores it until then. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/raft/observed/state.h"

/* Entries that exist when a leader applies a change are in the batch that it is saving, or in the next. */
enum { BATCHES_IN_FLIGHT = 2 };

static bool is_inherited(const struct rules_member *member, raft_term term)
{
    return member->cluster->is_forced && term <= member->cluster->inherited_term;
}

static void install_snapshot(struct check_rules *rules, struct rules_member *member,
                             struct rules_place snapshot)
{
    const struct rules_cluster *cluster = member->cluster;
    struct rules_place log = member->written.last;
    if (!rules_lacks(cluster, log, snapshot)) {
        return;
    }
    rules_reach(rules, RULES_SNAPSHOT_OVER_CONFLICT, rules_lacks(cluster, snapshot, log));
    rules_reach(rules, RULES_SNAPSHOT_WITH_CHANGE,
                rules_configuration_of(cluster, log) != rules_configuration_of(cluster, snapshot));
    member->written.last = snapshot;
}

/* etcd saves a batch's entries before its snapshot if it has committed them already. But the snapshot may have gone to
 * another member: a deposed leader and its followers still extend their own log at that index. */
static void install_preceding_snapshot(struct check_rules *rules, struct rules_member *member,
                                       struct rules_place entry)
{
    raft_index index = entry.index - 1;
    bool extends_log = rules_entry_at(member->cluster, member->written.last, index).term == entry.term;
    uint32_t term = rules_recall(rules, member->cluster, RULES_SNAPSHOT_TERM, index);
    if (member->snapshot.index == index) {
        install_snapshot(rules, member, member->snapshot);
    } else if (term != CHECK_TABLE_NONE && term <= entry.term && !extends_log) {
        install_snapshot(rules, member, (struct rules_place){index, term});
    }
}

static void check_append_position(struct check_rules *rules, struct rules_member *member,
                                  struct rules_place entry)
{
    const struct rules_cluster *cluster = member->cluster;
    struct rules_place log = member->written.last;
    if (rules_lacks(cluster, log, rules_entry_at(cluster, entry, entry.index - 1))) {
        rules_report(rules, member, CHECK_LOG_MATCHING, "entry without its predecessor", entry,
                     "saved entry %" PRIu64 " of term %" PRIu64 " in a log that ends with entry %" PRIu64
                     " of term %" PRIu64 " and lacks the one before",
                     entry.index, entry.term, log.index, log.term);
    }
    if (entry.index > log.index) {
        return;
    }
    if (member->replaced_index == 0) {
        member->replaced_index = entry.index;
    }
    bool is_different = rules_lacks(cluster, log, entry);
    rules_reach(rules, RULES_TRUNCATED, is_different);
    if (is_different && entry.index <= member->written.state.commit) {
        rules_report(rules, member, CHECK_COMMIT, "committed entry overwritten", entry,
                     "had committed entry %" PRIu64 ", but replaced entry %" PRIu64
                     " with one of term %" PRIu64,
                     member->written.state.commit, entry.index, entry.term);
    }
}

void check_rules_entry(struct check_rules *rules, uint32_t number, const struct raft_entry *entry)
{
    struct rules_member *member = rules_member(rules, number);
    if (!member || entry->index == 0) {
        return;
    }
    struct rules_cluster *cluster = member->cluster;
    struct rules_place place = {entry->index, entry->term};
    if (!is_inherited(member, entry->term)) {
        install_preceding_snapshot(rules, member, place);
        /* Only its leader can save an entry of a term that no message has shown. */
        if (entry->term > RULES_FOUNDING_TERM && !member->is_recovering) {
            rules_see_leader(rules, member, rules_term(rules, cluster, entry->term));
        }
        rules_learn_entry(rules, member, entry,
                          rules_entry_at(cluster, member->written.last, entry->index - 1).term);
        check_append_position(rules, member, place);
    }
    member->written.last = place;
    member->highest_index = rules_max(member->highest_index, entry->index);
    member->resurrectable_after = 0;
}

bool rules_check_term_and_vote(struct check_rules *rules, const struct rules_member *member,
                               struct raft_hard_state before, struct raft_hard_state state)
{
    struct rules_place place = {state.commit, state.term};
    bool has_older_term = state.term < before.term;
    bool has_other_vote = state.term == before.term && before.vote != RAFT_NONE && state.vote != before.vote;
    if (has_older_term && rules->shown) {
        shown_explain_term(rules, member);
    } else if (has_older_term) {
        rules_report(rules, member, CHECK_VOTE, "term decreased", place,
                     "saved term %" PRIu64 " after term %" PRIu64, state.term, before.term);
    } else if (has_other_vote && rules->shown) {
        shown_explain_second_vote(rules, member, state.term);
    } else if (has_other_vote) {
        rules_report(rules, member, CHECK_VOTE, "vote forgotten", place,
                     "had voted for member %" PRIx64 " in term %" PRIu64 ", but saved the vote %" PRIx64,
                     before.vote, state.term, state.vote);
    }
    return !has_older_term && !has_other_vote;
}

static void check_commit_index(struct check_rules *rules, const struct rules_member *member,
                               struct raft_hard_state state)
{
    const struct raft_hard_state *before = &member->written.state;
    struct rules_place place = {state.commit, state.term};
    if (state.commit < before->commit) {
        rules_report(rules, member, CHECK_COMMIT, "commit index decreased", place,
                     "saved the commit index %" PRIu64 " after %" PRIu64, state.commit, before->commit);
    } else if (state.commit > member->written.last.index) {
        rules_report(rules, member, CHECK_COMMIT, "commit index beyond the log", place,
                     "saved the commit index %" PRIu64 " when its WAL ended with entry %" PRIu64,
                     state.commit, member->written.last.index);
    }
}

static void check_hard_state(struct check_rules *rules, const struct rules_member *member,
                             struct raft_hard_state state)
{
    if (rules_check_term_and_vote(rules, member, member->written.state, state)) {
        check_commit_index(rules, member, state);
    }
    rules_check_commit(rules, member, rules_max(state.term, member->written.last.term),
                       rules_entry_at(member->cluster, member->written.last, state.commit));
}

void check_rules_hard_state(struct check_rules *rules, uint32_t number, struct raft_hard_state state)
{
    struct rules_member *member = rules_member(rules, number);
    if (!member) {
        return;
    }
    if (member->snapshot.index > member->written.state.commit && member->snapshot.index <= state.commit) {
        install_snapshot(rules, member, member->snapshot);
    }
    if (!member->is_recovering && !is_inherited(member, state.term)) {
        check_hard_state(rules, member, state);
    }
    member->written.state = state;
}

void check_rules_snapshot(struct check_rules *rules, uint32_t number, const struct raft_snapshot *snapshot,
                          bool has_configuration)
{
    struct rules_member *member = rules_member(rules, number);
    if (!member) {
        return;
    }
    /* One of its own, at a committed entry, may be saved while a newer one from the leader is being installed. */
    if (snapshot->index > member->written.state.commit || snapshot->index > member->snapshot.index) {
        member->snapshot = (struct rules_place){snapshot->index, snapshot->term};
    }
    if (has_configuration && !member->is_recovering) {
        rules_check_snapshot(rules, member, snapshot);
    }
}

/* Whether `image` lacks a term, a vote or entries of `other`. */
static bool is_behind(const struct rules_image *image, const struct rules_image *other)
{
    bool lacks_vote = other->state.vote != RAFT_NONE && image->state.vote != other->state.vote;
    return image->state.term < other->state.term || (image->state.term == other->state.term && lacks_vote) ||
           (image->last.index < other->last.index && image->last.term <= other->last.term);
}

void check_rules_recovered(struct check_rules *rules, uint32_t number, bool has_read_corruption)
{
    struct rules_member *member = rules_member(rules, number);
    if (!member) {
        return;
    }
    struct rules_cluster *cluster = member->cluster;
    const struct rules_image *found = &member->written;
    struct rules_image *synced = &member->identity->synced;
    if (cluster->inherited_term == UINT64_MAX) {
        cluster->inherited_term = found->state.term;
        cluster->is_forced = found->last.index > 0; /* Without data, the flag has no effect. */
        if (cluster->is_forced) {
            rules_force_configuration(rules, member);
        }
    } else if (is_behind(found, synced)) {
        cluster->excuse = "a member came back without data that it had synced";
    } else if (is_behind(synced, found)) {
        rules_reach(rules, RULES_UNSYNCED_RECOVERY, true);
        member->identity->has_unsynced = true;
    }
    if (has_read_corruption) {
        cluster->excuse = "a member started from corrupted files";
    }
    *synced = *found;
    member->syncing = *found;
    member->replaced_index = 0;
    member->is_recovering = false;
    member->recovered_vote_term = found->state.vote != RAFT_NONE ? found->state.term : 0;
    /* A reader that skips the records up to the snapshot misses the truncation that they caused. */
    if (member->snapshot.index == found->last.index && member->highest_index > found->last.index) {
        member->resurrectable_after = found->last.index;
    }
}

void rules_rely(struct check_rules *rules, const struct rules_member *member, raft_term term, raft_id vote,
                struct rules_place entry)
{
    const struct rules_image *durable = &member->identity->durable;
    if (!member->identity->has_unsynced || durable->state.term > term) {
        return;
    }

    const char *record = NULL;
    if (vote != RAFT_NONE && (durable->state.term < term || durable->state.vote != vote)) {
        record = "a vote";
    } else if (durable->state.term < term) {
        record = "a term";
    } else if (entry.index > 0 && rules_lacks(member->cluster, durable->last, entry)) {
        record = "an entry";
    }
    if (record) {
        rules_report(rules, member, CHECK_PERSISTED, "recovered record not synced",
                     (struct rules_place){entry.index, term},
                     "acknowledged %s that its former process had written, but that no process has synced",
                     record);
    }
}

void check_rules_written_back(struct check_rules *rules, uint32_t number)
{
    struct rules_member *member = rules_member(rules, number);
    if (member && member->identity->has_unsynced) {
        member->identity->durable = member->identity->synced;
        member->identity->has_unsynced = false;
    }
}

static void advance_floor(const struct rules_member *leader, struct rules_term *term)
{
    const struct rules_configuration *applied =
        rules_configuration_of(leader->cluster,
                               rules_entry_at(leader->cluster, leader->written.last, leader->applied));
    if (term->next_floor.index == 0 && applied && applied->place.index > term->floor) {
        term->next_floor.index = applied->place.index;
    }
    if (term->next_floor.index != 0 && ++term->next_floor.batch_count == BATCHES_IN_FLIGHT) {
        term->next_floor.from_index = leader->written.last.index + 1;
    }
}

/* A leader counts itself without a message. */
static void count_leader(struct check_rules *rules, const struct rules_member *member)
{
    struct rules_term *term = rules_term(rules, member->cluster, member->syncing.last.term);
    if (term->leader == member->identity->id) {
        struct rules_peer *own = rules_peer(rules, term, term->leader);
        own->stored = rules_max(own->stored, member->syncing.last.index);
        if (member->syncing.state.term == term->number) {
            rules_check_commit(rules, member, term->number,
                               rules_entry_at(member->cluster, member->syncing.last,
                                              member->syncing.state.commit));
        }
    }
}

void check_rules_sync_begun(struct check_rules *rules, uint32_t number)
{
    struct rules_member *member = rules_member(rules, number);
    if (!member) {
        return;
    }
    struct rules_term *term = rules_term(rules, member->cluster, member->written.state.term);
    if (term->leader == member->identity->id && member->syncing.state.term == term->number) {
        check_examined(rules->check, CHECK_APPEND_ONLY);
        if (member->replaced_index != 0) {
            rules_report(rules, member, CHECK_APPEND_ONLY, "leader overwrote an entry",
                         (struct rules_place){member->replaced_index, term->number},
                         "leads term %" PRIu64 " and replaced its entries from %" PRIu64 " on", term->number,
                         member->replaced_index);
        }
        if (member->written.last.index > member->syncing.last.index) {
            advance_floor(member, term);
        }
    }
    member->replaced_index = 0;
    member->syncing = member->written;
    member->identity->durable = member->written;
}

void check_rules_synced(struct check_rules *rules, uint32_t number)
{
    struct rules_member *member = rules_member(rules, number);
    if (member) {
        member->identity->synced = member->syncing;
        member->identity->has_unsynced = false;
        count_leader(rules, member);
    }
}

bool check_rules_last_entry(struct check_rules *rules, uint32_t member, raft_term *term, raft_index *index)
{
    const struct rules_member *process = rules_member(rules, member);
    if (!process || rules->blindness) {
        return false;
    }

    *term = process->written.last.term;
    *index = process->written.last.index;
    return true;
}
