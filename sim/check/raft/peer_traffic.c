/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/raft/peer_traffic.h"

#include "core/base/hash.h"
#include "sim/check/finding/finding.h"
#include "sim/check/generations.h"
#include "sim/check/state.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { FACTS_MAX = 1 << 18, NAME_BYTES = 32 };

enum subject { LEADER_OF_TERM, VOTE_IN_TERM, ENTRY_DATA, PREVIOUS_TERM, SCOPE_OF_TERM };

struct fact {
    uint64_t key;
    uint64_t value;
    uint32_t sender;
};

/* The last entry of its own term that a leader has announced as committed. */
struct commit {
    uint64_t scope;
    raft_term term;
    raft_index index;
};

struct check_peers {
    struct check_table table; /* Key to slot in `facts`. */
    struct fact *facts;       /* A ring of the newest FACTS_MAX. */
    uint32_t capacity;
    uint64_t count;
    raft_id ids[RAFT_MEMBERS_MAX + 1];
    struct commit commits[RAFT_MEMBERS_MAX + 1];
};

struct sending {
    struct check *check;
    uint64_t now;
    uint32_t member;
    uint64_t scope; /* Facts of different scopes are unrelated. */
    const struct raft_message *message;
};

struct check_peers *check_peers_new(void)
{
    return base_zalloc(&sim_memory, sizeof(struct check_peers));
}

void check_peers_free(struct check_peers *peers)
{
    if (peers) {
        check_table_release(&peers->table);
        free(peers->facts);
        free(peers);
    }
}

static uint64_t key_of(const struct sending *sending, enum subject subject, raft_term term, uint64_t detail)
{
    return base_hash_u64(base_hash_u64(base_hash_u64(sending->scope, subject), term), detail);
}

/* Records a fact. Returns the earlier one that it contradicts, or NULL. */
static const struct fact *record(const struct sending *sending, enum subject subject, raft_term term,
                                 uint64_t detail, uint64_t value)
{
    struct check_peers *peers = sending->check->peers;
    uint64_t key = key_of(sending, subject, term, detail);
    uint32_t slot = check_table_find(&peers->table, key);
    if (slot != CHECK_TABLE_NONE) {
        return peers->facts[slot].value != value ? &peers->facts[slot] : NULL;
    }
    slot = (uint32_t)(peers->count % FACTS_MAX);
    if (peers->count++ >= FACTS_MAX) {
        check_table_remove(&peers->table, peers->facts[slot].key);
    } else if (slot == peers->capacity) {
        peers->capacity = check_grown(peers->capacity, slot + 1);
        peers->facts = check_resize(peers->facts, peers->capacity, sizeof *peers->facts);
    }
    peers->facts[slot] = (struct fact){.key = key, .value = value, .sender = sending->member};
    check_table_add(&peers->table, key, slot);
    return NULL;
}

static const char *name_of(const struct check_peers *peers, raft_id id, char out[NAME_BYTES])
{
    (void)snprintf(out, NAME_BYTES, "member %" PRIx64, id);
    for (uint32_t member = 1; member <= RAFT_MEMBERS_MAX; member++) {
        if (peers->ids[member] == id) {
            (void)snprintf(out, NAME_BYTES, "m%" PRIu32, member);
        }
    }
    return out;
}

static struct check_finding *finding_of(const struct sending *sending, enum check_judge checker,
                                        const char *rule, uint32_t other_member, raft_term term)
{
    struct check_finding *finding = check_finding_new(checker, sending->now, sending->member, rule);
    check_finding_number(finding, "member", CHECK_OPERAND_MACHINE, sending->member);
    check_finding_number(finding, "other_member", CHECK_OPERAND_MACHINE, other_member);
    check_finding_number(finding, "term", CHECK_OPERAND_TERM, (int64_t)term);
    return finding;
}

static void voted(const struct sending *sending, raft_id candidate)
{
    struct check *check = sending->check;
    const struct raft_message *message = sending->message;
    const struct fact *other = record(sending, VOTE_IN_TERM, message->term, message->from, candidate);
    check_arm(check, CHECK_VOTE);
    if (other) {
        char names[2][NAME_BYTES];
        struct check_finding *finding = finding_of(sending, CHECK_VOTE, "double vote", 0, message->term);
        check_finding_number(finding, "candidate", CHECK_OPERAND_ID, (int64_t)candidate);
        check_finding_number(finding, "other_candidate", CHECK_OPERAND_ID, (int64_t)other->value);
        check_finding_describe(finding, "m%" PRIu32 " voted for both %s and %s in term %" PRIu64,
                               sending->member, name_of(check->peers, other->value, names[0]),
                               name_of(check->peers, candidate, names[1]), message->term);
        check_report(check, finding);
    }
}

static void led(const struct sending *sending)
{
    const struct raft_message *message = sending->message;
    const struct fact *other = record(sending, LEADER_OF_TERM, message->term, 0, message->from);
    check_arm(sending->check, CHECK_ELECTION);
    if (other) {
        struct check_finding *finding =
            finding_of(sending, CHECK_ELECTION, "two leaders", other->sender, message->term);
        check_finding_describe(finding,
                               "m%" PRIu32 " and m%" PRIu32 " both sent messages as leader of term %" PRIu64,
                               other->sender, sending->member, message->term);
        check_report(sending->check, finding);
    }
    voted(sending, message->from);
}

/* Equal data and an equal previous term at each entry give equal prefixes, by induction. */
static void replicated(const struct sending *sending)
{
    struct check *check = sending->check;
    const struct raft_message *message = sending->message;
    for (uint32_t slot = 0; slot < message->entry_count; slot++) {
        const struct raft_entry *entry = &message->entries[slot];
        raft_term previous = slot > 0 ? message->entries[slot - 1].term : message->log_term;
        uint64_t digest = base_hash_bytes(base_hash_u64(0, entry->type),
                                          (struct base_bytes){.data = entry->data, .size = entry->size});
        check_arm(check, CHECK_LOG_MATCHING);
        const struct fact *other = record(sending, ENTRY_DATA, entry->term, entry->index, digest);
        if (other) {
            struct check_finding *finding =
                finding_of(sending, CHECK_LOG_MATCHING, "logs differ", other->sender, entry->term);
            check_finding_number(finding, "index", CHECK_OPERAND_INDEX, (int64_t)entry->index);
            check_finding_describe(finding,
                                   "m%" PRIu32 " sent entry %" PRIu64 " of term %" PRIu64
                                   " with digest %016" PRIx64 ", but m%" PRIu32
                                   " sent it with digest %016" PRIx64,
                                   sending->member, entry->index, entry->term, digest, other->sender,
                                   other->value);
            check_report(check, finding);
        }
        other = record(sending, PREVIOUS_TERM, entry->term, entry->index, previous);
        if (other) {
            struct check_finding *finding =
                finding_of(sending, CHECK_LOG_MATCHING, "logs differ", other->sender, entry->term);
            check_finding_number(finding, "index", CHECK_OPERAND_INDEX, (int64_t)entry->index);
            check_finding_describe(finding,
                                   "entry %" PRIu64 " of term %" PRIu64 " follows term %" PRIu64
                                   " on m%" PRIu32 ", but term %" PRIu64 " on m%" PRIu32,
                                   entry->index, entry->term, previous, sending->member, other->value,
                                   other->sender);
            check_report(check, finding);
        }
    }
}

/* The leader's entry at `index` has `term`. Terms never decrease along a log, so the leader lacks a committed
 * entry if it has an older term at or after that entry's index, or a newer term at or before it. */
static void compare_with_commits(const struct sending *sending, raft_index index, raft_term term)
{
    for (uint32_t member = 1; member <= RAFT_MEMBERS_MAX; member++) {
        const struct commit *commit = &sending->check->peers->commits[member];
        if (commit->scope != sending->scope || commit->term >= sending->message->term) {
            continue;
        }
        check_arm(sending->check, CHECK_COMPLETENESS);
        if ((index >= commit->index && term < commit->term) ||
            (index <= commit->index && term > commit->term)) {
            struct check_finding *finding =
                finding_of(sending, CHECK_COMPLETENESS, "leader lacks a committed entry", member,
                           sending->message->term);
            check_finding_number(finding, "index", CHECK_OPERAND_INDEX, (int64_t)commit->index);
            check_finding_number(finding, "other_term", CHECK_OPERAND_TERM, (int64_t)commit->term);
            check_finding_number(finding, "leader_index", CHECK_OPERAND_INDEX, (int64_t)index);
            check_finding_describe(finding,
                                   "m%" PRIu32 " committed entry %" PRIu64 " in term %" PRIu64
                                   ", but m%" PRIu32 " leads term %" PRIu64 " with entry %" PRIu64
                                   " of term %" PRIu64,
                                   member, commit->index, commit->term, sending->member,
                                   sending->message->term, index, term);
            check_report(sending->check, finding);
        }
    }
}

static void committed(const struct sending *sending, uint64_t cluster_id)
{
    struct check_peers *peers = sending->check->peers;
    const struct raft_message *message = sending->message;
    struct commit *last = &peers->commits[sending->member];
    /* A leader that was elected before a wipe may count acknowledgements of the lost disk. */
    struct sending across_wipes = *sending;
    across_wipes.scope = base_hash_u64(cluster_id, sending->check->generations->of[sending->member]);
    if (record(&across_wipes, SCOPE_OF_TERM, message->term, 0, sending->scope)) {
        return;
    }
    bool is_later = last->scope != sending->scope || message->term > last->term ||
                    (message->term == last->term && message->commit > last->index);
    uint64_t own_entry = key_of(sending, ENTRY_DATA, message->term, message->commit);
    if (is_later && check_table_find(&peers->table, own_entry) != CHECK_TABLE_NONE) {
        *last = (struct commit){.scope = sending->scope, .term = message->term, .index = message->commit};
    }
}

void check_peer_message(struct check *check, uint64_t now, uint32_t member, uint64_t cluster_id,
                        const struct raft_message *message)
{
    assert(member >= 1 && member <= RAFT_MEMBERS_MAX);
    const struct check_generations *generations = check->generations;
    /* Term 0 marks forwarded requests and the keepalives of a link. */
    if (!check->peers || message->term == 0 || generations->of[member] < generations->intact_from) {
        return;
    }
    /* Raft's invariants assume that disks persist, so a wipe starts a new scope. */
    uint64_t scope = base_hash_u64(base_hash_u64(0, cluster_id),
                                   (uint64_t)generations->of[member] << 32 | generations->wipes);
    const struct sending sending = {check, now, member, scope, message};
    enum raft_message_type type = message->type;
    if (type == RAFT_MSG_VOTE || (type == RAFT_MSG_VOTE_RESP && !message->reject)) {
        check->peers->ids[member] = message->from;
        voted(&sending, type == RAFT_MSG_VOTE ? message->from : message->to);
    } else if (type == RAFT_MSG_APP || type == RAFT_MSG_HEARTBEAT || type == RAFT_MSG_SNAP) {
        check->peers->ids[member] = message->from;
        led(&sending);
        replicated(&sending);
        committed(&sending, cluster_id);
    }
    if (type == RAFT_MSG_APP) {
        compare_with_commits(&sending, message->index, message->log_term);
        for (uint32_t slot = 0; slot < message->entry_count; slot++) {
            compare_with_commits(&sending, message->entries[slot].index, message->entries[slot].term);
        }
    }
}
