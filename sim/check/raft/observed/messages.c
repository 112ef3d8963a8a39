/* What each message claims, and what its arrival entitles the receiver to. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/raft/observed/state.h"

#include "sim/check/generations.h"
#include "sim/check/state.h"

static void check_pending_changes(struct check_rules *rules, const struct rules_member *member,
                                  struct rules_place change, raft_index commit)
{
    const struct rules_configuration *own = rules_configuration_of(member->cluster, change);
    if (own && own->previous && own->previous->place.index > commit) {
        rules_report(rules, member, CHECK_CONFIGURATION, "two pending changes", change,
                     "sent a membership change as entry %" PRIu64
                     " before it had committed the one in entry %" PRIu64,
                     change.index, own->previous->place.index);
    }
}

static void check_leader_has(struct check_rules *rules, const struct rules_member *member, raft_term term,
                             struct rules_place entry)
{
    if (!rules_lacks(member->cluster, rules_log_of(term), entry)) {
        return;
    }

    if (rules->shown) {
        shown_explain_changed_log(rules, member, entry);
    } else {
        rules_report(rules, member, CHECK_APPEND_ONLY, "leader's log changed", entry,
                     "leads term %" PRIu64 " and sent entry %" PRIu64 " with term %" PRIu64
                     ", which had term %" PRIu64 " in its log",
                     term, entry.index, entry.term,
                     rules_entry_at(member->cluster, rules_log_of(term), entry.index).term);
    }
}

static void see_append(struct check_rules *rules, struct rules_member *member,
                       const struct raft_message *message)
{
    struct rules_place place = {message->index, message->log_term};
    check_examined(rules->check, CHECK_APPEND_ONLY);
    check_leader_has(rules, member, message->term, place);
    for (uint32_t slot = 0; slot < message->entry_count; slot++) {
        const struct raft_entry *entry = &message->entries[slot];
        rules_learn_entry(rules, member, entry, place.term);
        place = (struct rules_place){entry->index, entry->term};
        check_leader_has(rules, member, message->term, place);
        if (entry->type != RAFT_ENTRY_NORMAL && entry->term == message->term) {
            check_pending_changes(rules, member, place, message->commit);
        }
    }
}

void rules_see_leader_message(struct check_rules *rules, struct rules_member *member,
                              const struct raft_message *message)
{
    struct rules_cluster *cluster = member->cluster;
    struct rules_term *term = rules_term(rules, cluster, message->term);
    raft_index commit = message->commit;
    rules_see_leader(rules, member, term);
    if (message->type == RAFT_MSG_APP) {
        see_append(rules, member, message);
    } else if (message->type == RAFT_MSG_READ_INDEX_RESP) {
        commit = message->index;
    } else {
        /* A follower adopts a heartbeat's commit index without comparing logs. */
        raft_index match = rules_peer(rules, term, message->to)->match;
        if (commit > match) {
            rules_report(rules, member, CHECK_COMMIT, "heartbeat commits unmatched entries",
                         (struct rules_place){commit, message->term},
                         "told member %" PRIx64 " to commit entry %" PRIu64
                         ", which has acknowledged only %" PRIu64 " in term %" PRIu64,
                         message->to, commit, match, message->term);
        }
    }
    rules_check_commit(rules, member, message->term, rules_entry_at(cluster, rules_leader_log(term), commit));
}

static void see_snapshot(struct check_rules *rules, struct rules_member *member,
                         const struct raft_snapshot *snapshot)
{
    rules_remember(rules, member->cluster, RULES_SNAPSHOT_TERM, snapshot->index, snapshot->term);
    rules_check_snapshot(rules, member, snapshot);
    struct rules_place place = {snapshot->index, snapshot->term};
    if (place.term > member->cluster->inherited_term &&
        !rules_may_be_committed(member->cluster, place, UINT64_MAX)) {
        rules_report(rules, member, CHECK_COMMIT, "snapshot of an uncommitted entry", place,
                     "sent a snapshot at entry %" PRIu64 " of term %" PRIu64, place.index, place.term);
    }
}

static void check_follower(struct check_rules *rules, const struct rules_member *member,
                           const struct raft_message *response)
{
    struct rules_place place = {0, response->term};
    raft_term synced_term = member->identity->synced.state.term;
    rules_rely(rules, member, response->term, RAFT_NONE, (struct rules_place){0});
    if (synced_term < response->term) {
        rules_report(rules, member, CHECK_PERSISTED, "term not synced", place,
                     "answered the leader of term %" PRIu64 ", but its synced WAL has term %" PRIu64,
                     response->term, synced_term);
    }
    if (rules_term(rules, member->cluster, response->term)->leader != response->to) {
        rules_report(rules, member, CHECK_VOTE, "deposed leader followed", place,
                     "is in term %" PRIu64 ", but accepted a message of member %" PRIx64
                     ", which does not lead that term",
                     response->term, response->to);
    }
}

static void see_acknowledgement(struct check_rules *rules, struct rules_member *member,
                                const struct raft_message *response)
{
    struct rules_cluster *cluster = member->cluster;
    struct rules_identity *identity = member->identity;
    struct rules_peer *peer = rules_peer(rules, rules_term(rules, cluster, response->term), identity->id);
    struct rules_place entry = rules_entry_at(cluster, rules_log_of(response->term), response->index);
    struct rules_place synced = identity->synced.last;
    if (identity->acknowledged == 0) {
        rules_confirm_addition(member, response->term);
    }
    identity->acknowledged = rules_max(identity->acknowledged, response->index);
    check_examined(rules->check, CHECK_PERSISTED);
    /* A later leader may have replaced the entry while the response was queued. A snapshot of a later term is not in
     * this leader's log, but is committed. */
    bool is_superseded = rules_max(identity->synced.state.term, synced.term) > response->term;
    bool is_stored = is_superseded || !rules_lacks(cluster, synced, entry);
    if (is_stored || rules->check->options.is_lossy) {
        peer->stored = rules_max(peer->stored, response->index);
    }
    if (is_stored) {
        rules_rely(rules, member, response->term, RAFT_NONE, entry);
        return;
    }
    struct rules_place place = {response->index, response->term};
    bool is_unsynced = response->index > synced.index || !rules_lacks(cluster, member->written.last, entry);
    if (is_unsynced) {
        rules_report(rules, member, CHECK_PERSISTED, "entry not synced", place,
                     "acknowledged entry %" PRIu64 " in term %" PRIu64
                     ", but its synced WAL ends with entry %" PRIu64 " of term %" PRIu64,
                     entry.index, response->term, synced.index, synced.term);
    } else {
        rules_report(rules, member, CHECK_LOG_MATCHING, "conflicting entry acknowledged", place,
                     "acknowledged entry %" PRIu64 " of term %" PRIu64
                     ", but its synced WAL has term %" PRIu64 " there",
                     entry.index, entry.term, rules_entry_at(cluster, synced, entry.index).term);
    }
}

/* The receiver would otherwise have an entry of a term that it has not reached. */
void rules_check_content_term(struct check_rules *rules, const struct rules_member *member,
                              const struct raft_message *message)
{
    const char *rule = "entry of a later term";
    struct rules_place last = {0};
    if (message->type == RAFT_MSG_SNAP) {
        rule = "snapshot of a later term";
        last = (struct rules_place){message->snapshot->index, message->snapshot->term};
    } else if (message->type == RAFT_MSG_APP && message->entry_count > 0) {
        const struct raft_entry *entry = &message->entries[message->entry_count - 1];
        last = (struct rules_place){entry->index, entry->term};
    }

    if (last.term > message->term && rules->shown) {
        shown_explain_later_term(rules, member, last);
    } else if (last.term > message->term) {
        rules_report(rules, member, CHECK_LOG_MATCHING, rule, (struct rules_place){last.index, message->term},
                     "sent entry %" PRIu64 " of term %" PRIu64 " in a message of term %" PRIu64, last.index,
                     last.term, message->term);
    }
}

void check_rules_sent(struct check_rules *rules, uint32_t number, const struct raft_message *message)
{
    struct rules_member *member = rules_member(rules, number);
    rules->moment++;
    if (!member) {
        check_rules_blind(rules, "a member's WAL was not found or was unreadable");
        return;
    }
    switch ((int)message->type) {
    case RAFT_MSG_PRE_VOTE:
    case RAFT_MSG_VOTE:
        rules_see_campaign(rules, member, message);
        break;
    case RAFT_MSG_VOTE_RESP:
        if (!message->reject) {
            rules_see_vote(rules, member, message);
        }
        break;
    case RAFT_MSG_APP:
    case RAFT_MSG_HEARTBEAT:
    case RAFT_MSG_READ_INDEX_RESP:
        rules_see_leader_message(rules, member, message);
        break;
    case RAFT_MSG_SNAP:
        see_snapshot(rules, member, message->snapshot);
        break;
    case RAFT_MSG_APP_RESP:
        if (!message->reject &&
            message->index > 0) { /* Index 0 only tells a deposed leader of the new term. */
            see_acknowledgement(rules, member, message);
            check_follower(rules, member, message);
        }
        break;
    case RAFT_MSG_HEARTBEAT_RESP:
        check_follower(rules, member, message);
        break;
    case RAFT_MSG_TIMEOUT_NOW:
        check_rules_timer_restarted(rules, number);
        break;
    default:
        break;
    }
    rules_check_content_term(rules, member, message);
    rules_read_sent(rules, member, message);
}

static void see_response(struct check_rules *rules, const struct rules_member *member,
                         const struct raft_message *response)
{
    struct rules_cluster *cluster = member->cluster;
    struct rules_term *term = rules_term(rules, cluster, response->term);
    struct rules_peer *peer = rules_peer(rules, term, response->from);
    if (term->leader != member->identity->id) {
        return;
    }
    peer->heard_tick = term->tick_count;
    if (response->type == RAFT_MSG_APP_RESP && !response->reject) {
        peer->match = rules_max(peer->match, response->index);
        if (response->index > cluster->committed.index && response->index < term->first_index) {
            rules_reach(rules, RULES_OLD_ENTRY_ON_QUORUM,
                        rules_count_stored(cluster, term, response->index).is_quorum);
        }
    }
}

static void count_request_states(struct check_rules *rules, const struct rules_member *member,
                                 const struct raft_message *request)
{
    const struct rules_image *own = &member->written;
    if (request->term < own->state.term) {
        return;
    }
    bool is_stale = rules_is_ahead(own->last, (struct rules_place){request->index, request->log_term});
    rules_reach(rules, RULES_STALE_CANDIDATE, is_stale);
    rules_reach(rules, RULES_LONGER_STALE_CANDIDATE, is_stale && request->index >= own->last.index);
    rules_reach(rules, RULES_ASKED_AFTER_RESTART,
                request->type == RAFT_MSG_VOTE && request->term == member->recovered_vote_term &&
                    request->from != own->state.vote);
}

void check_rules_delivered(struct check_rules *rules, uint32_t number, uint32_t sender, uint64_t cluster_id,
                           const struct raft_message *message)
{
    struct rules_member *member = rules_member(rules, number);
    rules->moment++;
    if (!member || member->cluster->id != cluster_id) {
        return;
    }
    struct rules_cluster *cluster = member->cluster;
    assert(sender <= RAFT_MEMBERS_MAX);
    if (rules->check->generations->of[sender] != cluster->generation) {
        cluster->excuse = "members from before and after a restore or forced restart exchanged messages";
    }
    switch ((int)message->type) {
    case RAFT_MSG_PRE_VOTE:
    case RAFT_MSG_VOTE:
        count_request_states(rules, member, message);
        break;
    case RAFT_MSG_VOTE_RESP:
        if (!message->reject) {
            rules_peer(rules, rules_term(rules, cluster, message->term), message->from)->vote =
                member->identity->id;
        }
        break;
    case RAFT_MSG_APP_RESP:
    case RAFT_MSG_HEARTBEAT_RESP:
        see_response(rules, member, message);
        break;
    case RAFT_MSG_TRANSFER_LEADER:
        check_rules_timer_restarted(rules, number);
        break;
    case RAFT_MSG_PROP:
        if (message->entry_count > 0 && message->entries[0].type != RAFT_ENTRY_NORMAL) {
            const struct rules_configuration *last = rules_configuration_of(cluster, member->written.last);
            rules_reach(rules, RULES_OVERLAPPING_CHANGE,
                        last && last->place.index > cluster->committed.index);
        }
        break;
    default:
        break;
    }
    rules_read_delivered(rules, member, message);
}
