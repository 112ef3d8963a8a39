/* Multi-Paxos, as an example of a core that is not Raft. SPDX-License-Identifier: Apache-2.0
 *
 * Every member is proposer, acceptor and learner. A proposer runs phase 1 once for all slots, then
 * phase 2 per command. Slots are chosen in any order and applied in order. */
#include <faultline/core.h>
#include <stdlib.h>
#include <string.h>

enum type { PREPARE, PROMISE, ACCEPT, ACCEPTED, REJECT, HEARTBEAT, FETCH, CHOSEN, SNAPSHOT };
static const char *const labels[] = {"prepare",   "promise", "accept", "accepted", "reject",
                                     "heartbeat", "fetch",   "chosen", "snapshot"};

enum { WINDOW = 32 }; /* Slots per retransmission or catch-up request. */

/* Sent as raw bytes, followed by `size` bytes of value. A PROMISE's value is a list of ACCEPT messages. */
struct message {
    uint64_t type, ballot, slot, size;
};

struct slot {
    uint64_t ballot;          /* Acceptor, durable: the highest accepted ballot, or 0, */
    struct fl_bytes accepted; /* and its value. An empty value is a no-op. */
    uint64_t seen_ballot;     /* Proposer: the highest ballot reported in phase 1, */
    struct fl_bytes proposal; /* the value for phase 2, */
    uint64_t acks;            /* one bit per acceptor, */
    uint64_t sent_ns;
    uint64_t request; /* and the waiting request, or 0. */
    bool is_chosen;   /* Learner. */
    struct fl_bytes chosen;
};

struct node {
    struct fl_done tick; /* First, so that its address is the node's. */
    struct fl_host host;
    uint64_t id, members, heartbeat, election, snapshot_entries; /* Ids are 1 to `members`. */
    struct slot *slots;
    uint64_t capacity;
    uint64_t promised, compacted; /* Acceptor, durable. */
    enum fl_role role;            /* Proposer. */
    uint64_t ballot, promises, last_slot, leader, deadline;
    uint64_t applied, fetch_ns; /* Learner. */
};

static void handle(struct node *node, uint64_t from, struct message message, struct fl_bytes value);

static const struct fl_bytes no_value;

/* ---- Helpers. */

static uint64_t now(const struct node *node)
{
    return node->host.now(node->host.context);
}

static void extend(struct fl_bytes *bytes, const void *data, size_t size)
{
    char *grown = realloc((void *)bytes->data, bytes->size + size + 1);
    if (grown == NULL)
        abort();
    if (size > 0)
        memcpy(grown + bytes->size, data, size);
    *bytes = (struct fl_bytes){grown, bytes->size + size};
}

static void assign(struct fl_bytes *to, struct fl_bytes from)
{
    to->size = 0;
    extend(to, from.data, from.size);
}

static struct slot *at(struct node *node, uint64_t slot)
{
    if (slot >= node->capacity) {
        uint64_t capacity = 2 * slot + 1;
        node->slots = realloc(node->slots, capacity * sizeof *node->slots);
        memset(node->slots + node->capacity, 0, (capacity - node->capacity) * sizeof *node->slots);
        node->capacity = capacity;
    }
    return &node->slots[slot];
}

/* Adds a member to a set, and returns whether the set is a majority. */
static bool reaches_quorum(const struct node *node, uint64_t *set, uint64_t id)
{
    *set |= UINT64_C(1) << (id - 1);
    return 2 * (uint64_t)__builtin_popcountll(*set) > node->members;
}

static void encode(struct fl_bytes *out, enum type type, uint64_t ballot, uint64_t slot,
                   struct fl_bytes value)
{
    extend(out, &(struct message){type, ballot, slot, value.size}, sizeof(struct message));
    extend(out, value.data, value.size);
}

/* Takes the first message off `in`, and returns its value. */
static struct fl_bytes decode(struct fl_bytes *in, struct message *message)
{
    memcpy(message, in->data, sizeof *message);
    const char *value = (const char *)in->data + sizeof *message;
    *in = (struct fl_bytes){value + message->size, in->size - sizeof *message - message->size};
    return (struct fl_bytes){value, message->size};
}

static void send(struct node *node, uint64_t to, enum type type, uint64_t ballot, uint64_t slot,
                 struct fl_bytes value)
{
    if (to == node->id) {
        handle(node, to, (struct message){type, ballot, slot, value.size}, value);
        return;
    }
    struct fl_bytes bytes = {0};
    encode(&bytes, type, ballot, slot, value);
    node->host.send(node->host.context, to, bytes, labels[type], ballot, slot, NULL);
    free((void *)bytes.data);
}

/* The local copy goes first, so that a ballot is durable before any peer sees it. */
static void broadcast(struct node *node, enum type type, uint64_t slot, struct fl_bytes value)
{
    for (uint64_t i = 0; i < node->members; i++)
        send(node, (node->id - 1 + i) % node->members + 1, type, node->ballot, slot, value);
}

/* ---- Proposer. */

static void postpone_election(struct node *node)
{
    node->deadline = now(node) + node->election + node->host.random(node->host.context) % node->election;
}

static void step_down(struct node *node)
{
    for (uint64_t i = 1; i <= node->last_slot; i++) {
        struct slot *slot = at(node, i);
        if (slot->request != 0)
            node->host.answer(node->host.context, slot->request, FL_LOST);
        slot->request = slot->seen_ballot = slot->acks = slot->proposal.size = 0;
    }
    node->role = FL_FOLLOWER;
    node->ballot = node->promises = node->last_slot = node->leader = 0;
}

static void campaign(struct node *node)
{
    step_down(node);
    node->role = FL_CANDIDATE;
    node->ballot =
        (node->promised / node->members + 1) * node->members + node->id - 1; /* Unique to this member. */
    broadcast(node, PREPARE, node->applied, no_value);
}

static void offer(struct node *node, uint64_t slot)
{
    at(node, slot)->sent_ns = now(node);
    broadcast(node, ACCEPT, slot, at(node, slot)->proposal);
}

static void on_promise(struct node *node, uint64_t from, struct fl_bytes list)
{
    while (list.size > 0) {
        struct message vote;
        struct fl_bytes value = decode(&list, &vote);
        struct slot *slot = at(node, vote.slot);
        if (vote.ballot > slot->seen_ballot) { /* Only the highest ballot's value can have been chosen. */
            slot->seen_ballot = vote.ballot;
            assign(&slot->proposal, value);
        }
        if (vote.slot > node->last_slot)
            node->last_slot = vote.slot;
    }
    if (!reaches_quorum(node, &node->promises, from))
        return;
    node->role = FL_LEADER;
    node->leader = node->id;
    if (node->last_slot < node->applied)
        node->last_slot = node->applied;
    for (uint64_t slot = node->applied + 1; slot <= node->last_slot; slot++)
        offer(node, slot); /* Gaps become no-ops. */
}

static void on_accepted(struct node *node, uint64_t from, uint64_t index)
{
    struct slot *slot = at(node, index);
    if (reaches_quorum(node, &slot->acks, from) && !slot->is_chosen)
        broadcast(node, CHOSEN, index, slot->proposal);
}

/* ---- Learner. */

static struct fl_snapshot take_snapshot(struct node *node)
{
    return (struct fl_snapshot){.index = node->applied, .state = node->host.take(node->host.context)};
}

static void compact(struct node *node)
{
    struct fl_snapshot snapshot = take_snapshot(node);
    node->host.save(node->host.context, &snapshot, node->applied + 1, NULL);
    node->compacted = node->applied;
}

static void apply_chosen(struct node *node)
{
    while (at(node, node->applied + 1)->is_chosen) {
        struct slot *slot = at(node, ++node->applied);
        if (slot->chosen.size > 0)
            node->host.apply(node->host.context,
                             &(struct fl_entry){.index = node->applied, .bytes = slot->chosen});
        if (slot->request != 0) {
            bool is_ours = slot->chosen.size == slot->proposal.size &&
                           memcmp(slot->chosen.data, slot->proposal.data, slot->chosen.size) == 0;
            node->host.answer(node->host.context, slot->request, is_ours ? FL_OK : FL_LOST);
            slot->request = 0;
        }
    }
    if (node->applied - node->compacted >= node->snapshot_entries)
        compact(node);
}

static void on_chosen(struct node *node, uint64_t index, struct fl_bytes value)
{
    if (node->role == FL_LEADER && index > node->last_slot)
        step_down(node); /* A higher ballot chose it. */
    at(node, index)->is_chosen = true;
    assign(&at(node, index)->chosen, value);
    apply_chosen(node);
}

static void on_fetch(struct node *node, uint64_t from, uint64_t applied)
{
    if (applied < node->compacted || applied + WINDOW < node->applied) {
        send(node, from, SNAPSHOT, 0, node->applied, take_snapshot(node).state);
        return;
    }
    for (uint64_t slot = applied + 1; slot <= node->applied; slot++)
        send(node, from, CHOSEN, 0, slot, at(node, slot)->chosen);
}

static void on_snapshot(struct node *node, uint64_t index, struct fl_bytes state)
{
    if (index <= node->applied)
        return;
    if (node->role != FL_FOLLOWER)
        step_down(node);
    node->host.restore(node->host.context, &(struct fl_snapshot){.index = index, .state = state});
    node->applied = index;
    compact(node);
    apply_chosen(node);
}

/* ---- Acceptor. Its writes block, so they are durable before its replies leave. */

static void raise_promise(struct node *node, uint64_t ballot)
{
    if (ballot <= node->promised)
        return;
    node->promised = ballot;
    node->host.set_vote(node->host.context, ballot, 0, 0, NULL);
    if (ballot != node->ballot)
        step_down(node);
}

static void on_prepare(struct node *node, uint64_t from, struct message message)
{
    if (message.slot < node->compacted) { /* The values that the proposer needs are gone. */
        on_fetch(node, from, message.slot);
        return;
    }
    raise_promise(node, message.ballot);
    postpone_election(node);
    struct fl_bytes list = {0};
    for (uint64_t slot = message.slot + 1; slot < node->capacity; slot++) {
        if (at(node, slot)->ballot != 0)
            encode(&list, ACCEPT, at(node, slot)->ballot, slot, at(node, slot)->accepted);
    }
    send(node, from, PROMISE, message.ballot, 0, list);
    free((void *)list.data);
}

static void follow(struct node *node, uint64_t leader, uint64_t ballot)
{
    raise_promise(node, ballot); /* This acceptor may have missed phase 1. */
    node->leader = leader;
    postpone_election(node);
}

static void on_accept(struct node *node, uint64_t from, struct message message, struct fl_bytes value)
{
    follow(node, from, message.ballot);
    struct slot *slot = at(node, message.slot);
    if (slot->ballot != message.ballot) {
        slot->ballot = message.ballot;
        assign(&slot->accepted, value);
        struct fl_entry record = {.index = message.slot, .term = message.ballot, .bytes = value};
        node->host.append(node->host.context, &record, 1, NULL);
    }
    send(node, from, ACCEPTED, message.ballot, message.slot, no_value);
}

static void on_heartbeat(struct node *node, uint64_t from, struct message message)
{
    follow(node, from, message.ballot);
    if (message.slot > node->applied && now(node) >= node->fetch_ns) {
        node->fetch_ns = now(node) + node->election / 2;
        send(node, from, FETCH, 0, node->applied, no_value);
    }
}

/* ---- Callbacks. */

static void handle(struct node *node, uint64_t from, struct message message, struct fl_bytes value)
{
    bool is_request = message.type == PREPARE || message.type == ACCEPT || message.type == HEARTBEAT;
    if (is_request && message.ballot < node->promised) {
        send(node, from, REJECT, node->promised, 0, no_value);
        return;
    }
    switch ((enum type)message.type) {
    case PREPARE:
        on_prepare(node, from, message);
        break;
    case PROMISE:
        if (node->role == FL_CANDIDATE && message.ballot == node->ballot)
            on_promise(node, from, value);
        break;
    case ACCEPT:
        on_accept(node, from, message, value);
        break;
    case ACCEPTED:
        if (node->role == FL_LEADER && message.ballot == node->ballot)
            on_accepted(node, from, message.slot);
        break;
    case REJECT:
        raise_promise(node, message.ballot);
        break;
    case HEARTBEAT:
        on_heartbeat(node, from, message);
        break;
    case FETCH:
        on_fetch(node, from, message.slot);
        break;
    case CHOSEN:
        on_chosen(node, message.slot, value);
        break;
    case SNAPSHOT:
        on_snapshot(node, message.slot, value);
        break;
    }
}

static void on_tick(struct fl_done *done, enum fl_status status)
{
    struct node *node = (struct node *)done;
    (void)status;
    node->host.after(node->host.context, node->heartbeat, done);
    if (node->role != FL_LEADER) {
        if (now(node) >= node->deadline)
            campaign(node);
        return;
    }
    broadcast(node, HEARTBEAT, node->applied, no_value);
    for (uint64_t i = node->applied + 1; i <= node->last_slot && i <= node->applied + WINDOW; i++) {
        if (!at(node, i)->is_chosen && now(node) - at(node, i)->sent_ns > node->election / 2)
            offer(node, i);
    }
}

static void *start(const struct fl_host *host, const struct fl_start *start)
{
    struct node *node = malloc(sizeof *node);
    *node = (struct node){.tick = {on_tick},
                          .host = *host,
                          .id = start->id,
                          .members = start->peer_count,
                          .heartbeat = start->heartbeat_ns,
                          .election = start->election_ns,
                          .snapshot_entries = start->snapshot_entries,
                          .promised = start->term};
    if (start->snapshot != NULL) {
        host->restore(host->context, start->snapshot);
        node->applied = node->compacted = start->snapshot->index;
    }
    for (size_t i = 0; i < start->entry_count; i++) {
        struct slot *slot = at(node, start->entries[i].index);
        slot->ballot = start->entries[i].term;
        assign(&slot->accepted, start->entries[i].bytes);
    }
    postpone_election(node);
    host->after(host->context, host->random(host->context) % node->heartbeat, &node->tick);
    return node;
}

static void receive(void *node, uint64_t from, struct fl_bytes bytes)
{
    struct message message;
    struct fl_bytes value = decode(&bytes, &message);
    handle(node, from, message, value);
}

static void propose(void *context, uint64_t request, struct fl_bytes command)
{
    struct node *node = context;
    if (node->role != FL_LEADER) {
        node->host.answer(node->host.context, request, FL_REFUSED);
        return;
    }
    struct slot *slot = at(node, ++node->last_slot);
    slot->request = request;
    assign(&slot->proposal, command);
    offer(node, node->last_slot);
}

static void state(const void *context, struct fl_state *state)
{
    const struct node *node = context;
    state->role = node->role;
    state->leader = node->leader;
}

const struct fl_core faultline_core = {.version = FL_CORE_VERSION,
                                       .name = "Multi-Paxos",
                                       .start = start,
                                       .receive = receive,
                                       .propose = propose,
                                       .state = state,
                                       .flags = FL_NOT_RAFT | FL_UNORDERED};
