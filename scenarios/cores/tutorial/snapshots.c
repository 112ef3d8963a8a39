/* Raft, stage 4 of 4: snapshots. Compaction bounds the log. SPDX-License-Identifier: Apache-2.0
 *
 * "§" is a section of the Raft paper: Ongaro and Ousterhout, In Search of an Understandable
 * Consensus Algorithm, extended version, 2014. */
#include <faultline/core.h>
#include <stdlib.h>
#include <string.h>

enum { MEMBERS_MAX = 64 };
enum kind { COMMAND, NOOP }; /* A client command, or a new leader's first entry. */
enum type { VOTE, VOTE_RESULT, APPEND, APPEND_RESULT, SNAPSHOT };
static const char *const labels[] = {"vote", "vote_result", "append", "append_result", "snapshot"};

/* Sent as raw bytes, since all members run the same program. Entry or snapshot data may follow. */
struct message {
    uint64_t type, term, yes, commit;
    uint64_t index, index_term;      /* Vote: last entry. Append: previous entry. Result: match index. */
    uint64_t entry_term, entry_kind; /* The attached entry; term 0 if there is none. */
};

struct slot {
    struct fl_entry entry;
    uint64_t request; /* The request waiting for this entry, or 0. */
};

struct node {
    struct fl_host host;
    struct fl_done tick;
    uint64_t id, peers[MEMBERS_MAX], heartbeat, election, snapshot_entries;
    size_t peer_count;

    /* Persistent state (§5, figure 2). */
    uint64_t term, vote;
    struct fl_snapshot snapshot;
    struct slot *log; /* Position 0 is the last compacted entry. */
    size_t count;

    /* Volatile state. */
    enum fl_role role;
    uint64_t leader, deadline, commit, applied;
    bool votes[MEMBERS_MAX];
    uint64_t next[MEMBERS_MAX], match[MEMBERS_MAX]; /* Per peer; used by the leader. */
    bool in_flight[MEMBERS_MAX];                    /* At most one entry per peer is in flight. */
};

static struct fl_bytes copy(struct fl_bytes bytes)
{
    void *data = malloc(bytes.size + 1);
    if (bytes.size > 0)
        memcpy(data, bytes.data, bytes.size);
    return (struct fl_bytes){data, bytes.size};
}

/* ---- The log. */

static struct slot *at(const struct node *node, uint64_t index)
{
    return &node->log[index - node->log[0].entry.index];
}

static const struct fl_entry *last(const struct node *node)
{
    return &node->log[node->count - 1].entry;
}

static bool has(const struct node *node, uint64_t index, uint64_t term)
{
    return index >= node->log[0].entry.index && index <= last(node)->index &&
           at(node, index)->entry.term == term;
}

static void push(struct node *node, struct fl_entry entry)
{
    if ((node->count & (node->count - 1)) == 0) /* The capacity doubles at each power of two. */
        node->log = realloc(node->log, (2 * node->count + 1) * sizeof *node->log);
    entry.bytes = copy(entry.bytes);
    node->log[node->count++] = (struct slot){entry, 0};
}

static void cut(struct node *node, size_t from, size_t count)
{
    for (size_t i = from; i < from + count; i++)
        free((void *)node->log[i].entry.bytes.data);
    memmove(&node->log[from], &node->log[from + count], (node->count - from - count) * sizeof *node->log);
    node->count -= count;
}

/* Durable on return. */
static void append(struct node *node, struct fl_entry entry)
{
    push(node, entry);
    node->host.append(node->host.context, &entry, 1, NULL);
}

/* ---- Messages. */

static void send(struct node *node, size_t peer, struct message message, struct fl_bytes payload)
{
    if (node->peers[peer] == node->id)
        return;
    message.term = node->term;
    size_t size = sizeof message + payload.size;
    char *bytes = malloc(size);
    memcpy(bytes, &message, sizeof message);
    if (payload.size > 0)
        memcpy(bytes + sizeof message, payload.data, payload.size);
    node->host.send(node->host.context, node->peers[peer], (struct fl_bytes){bytes, size},
                    labels[message.type], node->term, message.index, NULL);
    free(bytes);
}

/* ---- Elections (§5.2). */

static void postpone_election(struct node *node)
{
    node->deadline = node->host.now(node->host.context) + node->election +
                     node->host.random(node->host.context) % node->election;
}

static void persist_vote(struct node *node, uint64_t term, uint64_t vote)
{
    node->term = term;
    node->vote = vote;
    node->host.set_vote(node->host.context, term, vote, 0, NULL);
}

/* Steps down on seeing a higher term. */
static void follow(struct node *node, uint64_t term)
{
    persist_vote(node, term, 0);
    node->role = FL_FOLLOWER;
    node->leader = 0;
    for (size_t i = 0; i < node->count; i++) {
        if (node->log[i].request != 0)
            node->host.answer(node->host.context, node->log[i].request, FL_LOST);
        node->log[i].request = 0;
    }
}

static void lead(struct node *node);

static void count_votes(struct node *node)
{
    size_t votes = 0;
    for (size_t i = 0; i < node->peer_count; i++)
        votes += node->votes[i];
    if (2 * votes > node->peer_count)
        lead(node);
}

static void campaign(struct node *node)
{
    persist_vote(node, node->term + 1, node->id);
    node->role = FL_CANDIDATE;
    node->leader = 0;
    postpone_election(node);
    for (size_t i = 0; i < node->peer_count; i++) {
        node->votes[i] = node->peers[i] == node->id;
        send(node, i,
             (struct message){.type = VOTE, .index = last(node)->index, .index_term = last(node)->term},
             (struct fl_bytes){0});
    }
    count_votes(node);
}

static void on_vote(struct node *node, size_t peer, const struct message *message)
{
    const struct fl_entry *mine = last(node);
    bool up_to_date = message->index_term > mine->term ||
                      (message->index_term == mine->term && message->index >= mine->index); /* §5.4.1 */
    bool free_to_vote = node->vote == 0 || node->vote == node->peers[peer];
    bool granted = message->term == node->term && free_to_vote && up_to_date;
    if (granted) {
        persist_vote(node, node->term, node->peers[peer]);
        postpone_election(node);
    }
    send(node, peer, (struct message){.type = VOTE_RESULT, .yes = granted}, (struct fl_bytes){0});
}

static void on_vote_result(struct node *node, size_t peer, const struct message *message)
{
    if (node->role != FL_CANDIDATE || message->term < node->term || !message->yes)
        return;
    node->votes[peer] = true;
    count_votes(node);
}

/* ---- Replication (§5.3). */

static void apply(struct node *node);

static int ascending(const void *a, const void *b)
{
    uint64_t left = *(const uint64_t *)a, right = *(const uint64_t *)b;
    return left < right ? -1 : left > right;
}

/* Commit the highest entry on a majority, if it is from the current term (§5.4.2). */
static void advance(struct node *node)
{
    uint64_t held[MEMBERS_MAX];
    for (size_t i = 0; i < node->peer_count; i++)
        held[i] = node->peers[i] == node->id ? last(node)->index : node->match[i];
    qsort(held, node->peer_count, sizeof *held, ascending);
    uint64_t index = held[(node->peer_count - 1) / 2];
    if (index > node->commit && at(node, index)->entry.term == node->term) {
        node->commit = index;
        apply(node);
    }
}

/* Send the next entry, or a heartbeat if there is none. */
static void send_next(struct node *node, size_t peer)
{
    uint64_t before = node->next[peer] - 1;
    node->in_flight[peer] = before < last(node)->index;
    if (before < node->log[0].entry.index) { /* The next entry is compacted (§7). */
        struct message message = {.type = SNAPSHOT,
                                  .index = node->snapshot.index,
                                  .index_term = node->snapshot.term};
        send(node, peer, message, node->snapshot.state);
        return;
    }
    struct message message = {.type = APPEND,
                              .index = before,
                              .index_term = at(node, before)->entry.term,
                              .commit = node->commit};
    struct fl_bytes bytes = {0};
    if (before < last(node)->index) {
        const struct fl_entry *entry = &at(node, before + 1)->entry;
        message.entry_term = entry->term;
        message.entry_kind = entry->kind;
        bytes = entry->bytes;
    }
    send(node, peer, message, bytes);
}

static void replicate(struct node *node)
{
    for (size_t i = 0; i < node->peer_count; i++) {
        if (!node->in_flight[i])
            send_next(node, i);
    }
    advance(node);
}

static void extend(struct node *node, enum kind kind, uint64_t request, struct fl_bytes bytes)
{
    append(node, (struct fl_entry){last(node)->index + 1, node->term, kind, bytes});
    at(node, last(node)->index)->request = request;
    replicate(node);
}

static void lead(struct node *node)
{
    node->role = FL_LEADER;
    node->leader = node->id;
    for (size_t i = 0; i < node->peer_count; i++) {
        node->next[i] = last(node)->index + 1;
        node->match[i] = 0;
        node->in_flight[i] = false;
    }
    extend(node, NOOP, 0, (struct fl_bytes){0}); /* Committing it also commits earlier entries (§8). */
}

static void answer_leader(struct node *node, size_t peer, bool yes, uint64_t match)
{
    send(node, peer, (struct message){.type = APPEND_RESULT, .yes = yes, .index = match},
         (struct fl_bytes){0});
}

/* Returns false if the sender is a deposed leader. */
static bool hear_leader(struct node *node, size_t peer, const struct message *message)
{
    if (message->term < node->term) {
        answer_leader(node, peer, false, 0);
        return false;
    }
    node->role = FL_FOLLOWER;
    node->leader = node->peers[peer];
    postpone_election(node);
    return true;
}

static void on_append(struct node *node, size_t peer, const struct message *message, struct fl_bytes bytes)
{
    uint64_t head = node->log[0].entry.index, end = last(node)->index, match = message->index;
    if (!hear_leader(node, peer, message))
        return;
    /* Compacted entries are committed, so they match. */
    if (match >= head && !has(node, match, message->index_term)) {
        answer_leader(node, peer, false, end < match ? end : match - 1);
        return;
    }
    if (message->entry_term != 0) {
        match++; /* Later entries have not been compared. */
        if (match > head && !has(node, match, message->entry_term)) {
            if (match <= end) { /* Conflicting entries of a deposed leader. */
                node->host.truncate(node->host.context, match, NULL);
                cut(node, match - head, end + 1 - match);
            }
            append(node, (struct fl_entry){match, message->entry_term, (uint32_t)message->entry_kind, bytes});
        }
    }
    uint64_t commit = message->commit < match ? message->commit : match;
    if (commit > node->commit) {
        node->commit = commit;
        apply(node);
    }
    answer_leader(node, peer, true, match);
}

static void on_append_result(struct node *node, size_t peer, const struct message *message)
{
    if (node->role != FL_LEADER || message->term < node->term)
        return;
    if (message->yes && message->index > node->match[peer])
        node->match[peer] = message->index;
    uint64_t next = (message->yes ? node->match[peer] : message->index) + 1;
    if (next == node->next[peer])
        return; /* Responding to a duplicate would start a second stream of messages with each retry. */
    node->next[peer] = next;
    node->in_flight[peer] = false;
    if (node->next[peer] <= last(node)->index)
        send_next(node, peer);
    advance(node);
}

/* ---- Snapshots (§7). */

static void keep(struct node *node, const struct fl_snapshot *snapshot, uint64_t first_kept)
{
    free((void *)node->snapshot.state.data);
    node->snapshot = *snapshot;
    node->snapshot.state = copy(snapshot->state);
    node->host.save(node->host.context, &node->snapshot, first_kept, NULL);
}

static void compact(struct node *node)
{
    struct fl_entry head = at(node, node->applied)->entry;
    struct fl_snapshot snapshot = {.index = head.index, .term = head.term};
    snapshot.state = node->host.take(node->host.context);
    keep(node, &snapshot, head.index + 1);
    cut(node, 0, head.index - node->log[0].entry.index);
}

static void on_snapshot(struct node *node, size_t peer, const struct message *message, struct fl_bytes state)
{
    struct fl_snapshot snapshot = {.index = message->index, .term = message->index_term, .state = state};
    if (!hear_leader(node, peer, message))
        return;
    if (snapshot.index > node->commit && !has(node, snapshot.index, snapshot.term)) {
        keep(node, &snapshot, UINT64_MAX);
        node->host.restore(node->host.context, &snapshot);
        cut(node, 1, node->count - 1);
        node->log[0].entry.index = snapshot.index;
        node->log[0].entry.term = snapshot.term;
        node->commit = node->applied = snapshot.index;
    }
    answer_leader(node, peer, true, snapshot.index);
}

static void apply(struct node *node)
{
    while (node->applied < node->commit) {
        struct slot *slot = at(node, ++node->applied);
        if (slot->entry.kind == COMMAND)
            node->host.apply(node->host.context, &slot->entry);
        if (slot->request != 0)
            node->host.answer(node->host.context, slot->request, FL_OK);
        slot->request = 0;
    }
    if (node->applied - node->log[0].entry.index >= node->snapshot_entries)
        compact(node);
}

/* ---- Callbacks. */

static void on_tick(struct fl_done *done, enum fl_status status)
{
    struct node *node = (struct node *)((char *)done - offsetof(struct node, tick));
    (void)status;
    node->host.after(node->host.context, node->heartbeat, &node->tick);
    if (node->role == FL_LEADER) {
        memset(node->in_flight, 0, sizeof node->in_flight); /* Retry unanswered messages. */
        replicate(node);
    } else if (node->host.now(node->host.context) >= node->deadline)
        campaign(node);
}

static void *start(const struct fl_host *host, const struct fl_start *start)
{
    struct node *node = calloc(1, sizeof *node);
    node->host = *host;
    node->tick.call = on_tick;
    node->id = start->id;
    node->peer_count = start->peer_count;
    memcpy(node->peers, start->peers, start->peer_count * sizeof *start->peers);
    node->heartbeat = start->heartbeat_ns;
    node->election = start->election_ns;
    node->snapshot_entries = start->snapshot_entries;
    node->term = start->term;
    node->vote = start->vote;
    if (start->snapshot != NULL) {
        node->snapshot = *start->snapshot;
        node->snapshot.state = copy(start->snapshot->state);
        node->commit = node->applied = node->snapshot.index;
        host->restore(host->context, start->snapshot);
    }
    push(node, (struct fl_entry){.index = node->snapshot.index, .term = node->snapshot.term});
    for (size_t i = 0; i < start->entry_count; i++)
        push(node, start->entries[i]);
    postpone_election(node);
    host->after(host->context, host->random(host->context) % node->heartbeat, &node->tick);
    return node;
}

static void receive(void *context, uint64_t from, struct fl_bytes bytes)
{
    struct node *node = context;
    const struct message *message = bytes.data;
    struct fl_bytes payload = {message + 1, bytes.size - sizeof *message};
    size_t peer = 0;
    while (peer < node->peer_count && node->peers[peer] != from)
        peer++;
    if (peer == node->peer_count)
        return;
    if (message->term > node->term)
        follow(node, message->term);
    switch ((enum type)message->type) {
    case VOTE:
        on_vote(node, peer, message);
        break;
    case VOTE_RESULT:
        on_vote_result(node, peer, message);
        break;
    case APPEND:
        on_append(node, peer, message, payload);
        break;
    case APPEND_RESULT:
        on_append_result(node, peer, message);
        break;
    case SNAPSHOT:
        on_snapshot(node, peer, message, payload);
        break;
    }
}

static void propose(void *context, uint64_t request, struct fl_bytes command)
{
    struct node *node = context;
    if (node->role == FL_LEADER)
        extend(node, COMMAND, request, command);
    else
        node->host.answer(node->host.context, request, FL_REFUSED);
}

static void state(const void *context, struct fl_state *state)
{
    const struct node *node = context;
    *state = (struct fl_state){.role = node->role,
                               .term = node->term,
                               .vote = node->vote,
                               .leader = node->leader,
                               .last = last(node)->index,
                               .stored = last(node)->index,
                               .commit = node->commit,
                               .applied = node->applied};
}

const struct fl_core faultline_core = {.version = FL_CORE_VERSION,
                                       .name = "tutorial, stage 4",
                                       .start = start,
                                       .receive = receive,
                                       .propose = propose,
                                       .state = state};
