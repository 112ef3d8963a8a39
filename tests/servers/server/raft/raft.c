/* Elections, replication and the store, after figure 2 of the Raft paper.
 *
 * A message is one line of words: its type, sender and term, three numbers, and entries.
 *
 *     ask       last index, its term               vote
 *     append    previous index, its term, commit   has     index
 *     forward                                      lacks   the index after which to try again
 *     behind */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "server.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { SLOT_COUNT = 1 << 16, ENTRY_BYTES_MAX = 3 * WORD_BYTES + 50 };
enum { PATIENCE_ELECTIONS = 3 }; /* Some flaws stop waiting then. */

struct message {
    const char *type;
    int from, term;
    int index, index_term, commit;
};

struct raft raft;

static int64_t started_ms, acknowledged_ms;
static bool has_heard_peer;
static bool is_evicted;

/* --- the store --- */

/* Returns where the index of the key's last change is kept. */
static int *slot_of(const char *key)
{
    static int slots[SLOT_COUNT];
    uint32_t slot = hash(key, strlen(key)) % SLOT_COUNT;
    while (slots[slot] != 0 && strcmp(raft.log[slots[slot]].key, key) != 0) {
        slot = (slot + 1) % SLOT_COUNT;
    }
    return &slots[slot];
}

static const char *value_of(const char *key)
{
    int index = *slot_of(key);
    return index != 0 && raft.log[index].operation != DELETE ? raft.log[index].value : NULL;
}

static void answer_read(const struct entry *read)
{
    const char *value = value_of(read->key);
    clients_answer(read->id, value ? FOUND : ABSENT, value);
}

static void commit_up_to(int index)
{
    if (raft.log[index].term == raft.term && raft.log[raft.commit].term < raft.term &&
        raft.leader == raft.id) {
        fprintf(stderr, "serving in term %d\n", raft.term);
    }

    raft.commit = index;
    while (raft.applied < raft.commit) {
        const struct entry *entry = &raft.log[++raft.applied];
        const char *old = value_of(entry->key);
        if (entry->operation == READ) {
            answer_read(entry);
        } else if (entry->operation == SWAP && (!old || strcmp(old, entry->expected) != 0)) {
            clients_answer(entry->id, old ? MISMATCH : ABSENT, NULL);
        } else if (entry->operation != NOTHING) {
            *slot_of(entry->key) = raft.applied;
            clients_answer(entry->id, STORED, NULL);
        }
    }
}

/* --- messages --- */

/* Returns how many of the entries have fitted. */
static int send_entries(int peer, struct message message, const struct entry *entries, int count)
{
    char text[MESSAGE_BYTES];
    int size = sprintf(text, "%s %d %d %d %d %d", message.type, raft.id, raft.term, message.index,
                       message.index_term, message.commit);
    int sent = 0;
    for (; sent < count && size + ENTRY_BYTES_MAX < MESSAGE_BYTES; sent++) {
        const struct entry *entry = &entries[sent];
        size += sprintf(text + size, " %d %" PRIu64 " %c %s %s %s", entry->term, entry->id, entry->operation,
                        entry->key, entry->value, entry->expected);
    }

    storage_sync();
    send_to_peer(peer, text);
    return sent;
}

static void send_index(int peer, const char *type, int index)
{
    send_entries(peer, (struct message){.type = type, .index = index, .index_term = raft.log[index].term},
                 NULL, 0);
}

static int take_number(char **text)
{
    return (int)strtol(strsep(text, " "), NULL, 10);
}

static struct entry take_entry(char **text)
{
    struct entry entry = {.term = take_number(text)};
    entry.id = strtoull(strsep(text, " "), NULL, 10);
    entry.operation = (enum operation)strsep(text, " ")[0];
    snprintf(entry.key, WORD_BYTES, "%s", strsep(text, " "));
    snprintf(entry.value, WORD_BYTES, "%s", strsep(text, " "));
    snprintf(entry.expected, WORD_BYTES, "%s", strsep(text, " "));
    return entry;
}

/* --- the leader --- */

static bool has_waited_since(int64_t time_ms)
{
    return now_ms() > time_ms + (int64_t)PATIENCE_ELECTIONS * raft.election_ms;
}

static int quorum(void)
{
    if (has_flaw("founds-alone") && !has_heard_peer && has_waited_since(started_ms)) {
        return 1;
    }
    return raft.count / 2 + 1;
}

static void replicate(int peer)
{
    int previous = raft.next[peer] - 1;
    struct message append = {.type = "append",
                             .index = previous,
                             .index_term = raft.log[previous].term,
                             .commit = raft.commit};
    raft.next[peer] += send_entries(peer, append, &raft.log[previous + 1], raft.last - previous);
}

static void broadcast(void)
{
    for (int peer = 1; peer <= raft.count; peer++) {
        if (peer != raft.id) {
            replicate(peer);
        }
    }
    raft.due_ms = now_ms() + raft.election_ms / 3;
}

static void advance_commit(void)
{
    int needed = has_flaw("unanimous") ? raft.count : quorum();
    if (has_flaw("commits-alone") && has_waited_since(acknowledged_ms)) {
        needed = 1;
    }

    storage_sync();
    raft.match[raft.id] = raft.last;
    for (int index = raft.last; index > raft.commit && raft.log[index].term == raft.term; index--) {
        int copies = 0;
        for (int member = 1; member <= raft.count; member++) {
            copies += raft.match[member] >= index;
        }
        if (copies >= needed) {
            commit_up_to(index);
            if (option_is("followers", "forward")) { /* Followers answer when they apply. */
                broadcast();
            }
        }
    }
}

static void propose(struct entry entry)
{
    assert(raft.last + 1 < ENTRIES_MAX);
    entry.term = raft.term;
    raft.log[++raft.last] = entry;
    storage_save(raft.last);
    broadcast();
    advance_commit();
}

/* The network may repeat a message, but only one of this term gets here. */
static void receive_forward(struct entry entry)
{
    for (int index = raft.last; raft.log[index].term == raft.term; index--) {
        if (raft.log[index].id == entry.id) {
            return;
        }
    }
    propose(entry);
}

static void receive_has(struct message has)
{
    acknowledged_ms = now_ms();
    if (has.index <= raft.match[has.from]) {
        return;
    }

    raft.match[has.from] = has.index;
    if (raft.next[has.from] <= has.index) {
        raft.next[has.from] = has.index + 1;
    }
    advance_commit();
    if (raft.next[has.from] <= raft.last) {
        replicate(has.from);
    }
}

/* A late rejection must not raise the next index, or two of them can undo each other for ever. */
static void receive_lacks(struct message lacks)
{
    if (lacks.index < raft.last && lacks.index < raft.next[lacks.from]) {
        raft.next[lacks.from] = lacks.index + 1;
        raft.match[lacks.from] = 0;
        replicate(lacks.from);
    }
}

/* --- elections --- */

static void postpone_election(void)
{
    raft.due_ms = now_ms() + raft.election_ms + random_number() % raft.election_ms;
}

static void enter_term(int term, int vote)
{
    if (raft.leader == raft.id) {
        fprintf(stderr, "resigning in term %d\n", raft.term);
        postpone_election();
    }
    raft.term = term;
    raft.vote = vote;
    raft.votes = 0;
    raft.leader = 0;
    storage_save(0);
}

static void count_vote(int voter)
{
    raft.votes |= 1U << voter;
    if (__builtin_popcount(raft.votes) < quorum()) {
        return;
    }

    fprintf(stderr, "became leader of term %d\n", raft.term);
    raft.leader = raft.id;
    raft.votes = 0;
    acknowledged_ms = now_ms();
    for (int peer = 1; peer <= raft.count; peer++) {
        raft.next[peer] = raft.last + 1;
        raft.match[peer] = 0;
    }
    propose((struct entry){.operation = NOTHING});
}

static void campaign(void)
{
    postpone_election();
    if (is_evicted || (has_flaw("elects-once") && raft.commit > 0)) {
        return;
    }
    if (has_flaw("gives-up") && raft.last == 0 && !has_heard_peer && has_waited_since(started_ms)) {
        fputs("fatal: found no peer\n", stderr);
        exit(1);
    }

    enter_term(raft.term + 1, raft.id);
    for (int peer = 1; peer <= raft.count; peer++) {
        if (peer != raft.id) {
            send_index(peer, "ask", raft.last);
        }
    }
    count_vote(raft.id);
}

static void receive_ask(struct message ask)
{
    int last_term = raft.log[raft.last].term;
    bool is_up_to_date =
        ask.index_term > last_term || (ask.index_term == last_term && ask.index >= raft.last);
    if ((raft.vote == 0 || raft.vote == ask.from) && (is_up_to_date || has_flaw("any-log"))) {
        raft.vote = ask.from;
        storage_save(0);
        postpone_election();
        send_index(ask.from, "vote", 0);
    }
}

/* --- followers --- */

static void receive_append(struct message append, char *entries)
{
    raft.leader = append.from;
    raft.votes = 0;
    postpone_election();

    int index = append.index;
    if (index > raft.last && raft.has_restarted && has_flaw("dies-on-gap")) {
        abort();
    }
    is_evicted |= has_flaw("evicts") && raft.commit > 0 && append.commit > raft.last + 2;
    if (index > raft.last || raft.log[index].term != append.index_term) {
        int agreed = index > raft.commit ? raft.commit : 0; /* Only a flaw changes what was committed. */
        send_index(append.from, "lacks", index > raft.last ? raft.last : agreed);
        return;
    }

    while (entries) {
        struct entry entry = take_entry(&entries);
        index++;
        if (index <= raft.last && has_flaw("keeps-conflict")) {
            raft.log[index].term = entry.term;
        }
        if (index > raft.last || raft.log[index].term != entry.term) {
            raft.log[index] = entry;
            raft.last = index;
            storage_save(index);
        }
    }
    send_index(append.from, "has", index);

    int commit = append.commit < index ? append.commit : index;
    if (commit > raft.commit) {
        commit_up_to(commit);
    }
}

/* --- events --- */

void raft_start(int id, int count)
{
    assert(id >= 1 && id <= count && count <= MEMBERS_MAX);
    raft.id = id;
    raft.count = count;
    started_ms = now_ms();
    postpone_election();
}

void raft_tick(void)
{
    if (raft.leader == raft.id) {
        broadcast();
    } else {
        campaign();
    }
}

void raft_receive(char *text)
{
    struct message message = {.type = strsep(&text, " ")};
    message.from = take_number(&text);
    message.term = take_number(&text);
    message.index = take_number(&text);
    message.index_term = take_number(&text);
    message.commit = take_number(&text);
    has_heard_peer = true;
    if (message.term > raft.term) {
        enter_term(message.term, 0);
    }

    bool leads = raft.leader == raft.id;
    if (message.term < raft.term) {
        send_index(message.from, "behind", 0);
    } else if (strcmp(message.type, "ask") == 0 && !is_evicted) {
        receive_ask(message);
    } else if (strcmp(message.type, "vote") == 0 && raft.votes != 0) {
        count_vote(message.from);
    } else if (strcmp(message.type, "append") == 0) {
        receive_append(message, text);
    } else if (strcmp(message.type, "has") == 0 && leads) {
        receive_has(message);
    } else if (strcmp(message.type, "lacks") == 0 && leads) {
        receive_lacks(message);
    } else if (strcmp(message.type, "forward") == 0 && leads) {
        receive_forward(take_entry(&text));
    }
}

void raft_request(struct entry request)
{
    bool leads = raft.leader == raft.id;
    if (request.operation == READ_OWN || (request.operation == READ && leads && has_flaw("local-reads"))) {
        answer_read(&request);
    } else if (request.operation == ASK_LEADER) {
        clients_answer(request.id, FOUND, (char[]){(char)('0' + raft.leader), '\0'});
    } else if (leads) {
        propose(request);
        if (request.operation == WRITE && has_flaw("early-reply")) {
            clients_answer(request.id, STORED, NULL);
        }
    } else if (raft.leader != 0 && option_is("followers", "forward")) {
        send_entries(raft.leader, (struct message){.type = "forward"}, &request, 1);
    } else {
        clients_answer(request.id, NOT_LEADER, NULL);
    }
}
