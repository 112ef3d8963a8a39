/* Raft, stage 1 of 4: elections. At most one leader is elected per term.
 * SPDX-License-Identifier: Apache-2.0
 *
 * "§" is a section of the Raft paper: Ongaro and Ousterhout, In Search of an Understandable
 * Consensus Algorithm, extended version, 2014. */
#include <faultline/core.h>
#include <stdlib.h>
#include <string.h>

enum { MEMBERS_MAX = 64 };
enum type { VOTE, VOTE_RESULT, HEARTBEAT };
static const char *const labels[] = {"vote", "vote_result", "heartbeat"};

/* Sent as raw bytes, since all members run the same program. */
struct message {
    uint64_t type, term, yes;
};

struct node {
    struct fl_host host;
    struct fl_done tick;
    uint64_t id, peers[MEMBERS_MAX], heartbeat, election;
    size_t peer_count;

    uint64_t term, vote;
    enum fl_role role;
    uint64_t leader, deadline;
    bool votes[MEMBERS_MAX];
};

static void send(struct node *node, size_t peer, struct message message)
{
    if (node->peers[peer] == node->id)
        return;
    message.term = node->term;
    node->host.send(node->host.context, node->peers[peer], (struct fl_bytes){&message, sizeof message},
                    labels[message.type], node->term, 0, NULL);
}

/* ---- Elections (§5.2). */

static void postpone_election(struct node *node)
{
    node->deadline = node->host.now(node->host.context) + node->election +
                     node->host.random(node->host.context) % node->election;
}

/* Steps down on seeing a higher term. */
static void follow(struct node *node, uint64_t term)
{
    node->term = term;
    node->vote = 0;
    node->role = FL_FOLLOWER;
    node->leader = 0;
}

static void send_heartbeats(struct node *node)
{
    for (size_t i = 0; i < node->peer_count; i++)
        send(node, i, (struct message){.type = HEARTBEAT});
}

static void lead(struct node *node)
{
    node->role = FL_LEADER;
    node->leader = node->id;
    send_heartbeats(node);
}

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
    node->term++;
    node->vote = node->id;
    node->role = FL_CANDIDATE;
    node->leader = 0;
    postpone_election(node);
    for (size_t i = 0; i < node->peer_count; i++) {
        node->votes[i] = node->peers[i] == node->id;
        send(node, i, (struct message){.type = VOTE});
    }
    count_votes(node);
}

static void on_vote(struct node *node, size_t peer, const struct message *message)
{
    bool free_to_vote = node->vote == 0 || node->vote == node->peers[peer];
    bool granted = message->term == node->term && free_to_vote;
    if (granted) {
        node->vote = node->peers[peer];
        postpone_election(node);
    }
    send(node, peer, (struct message){.type = VOTE_RESULT, .yes = granted});
}

static void on_vote_result(struct node *node, size_t peer, const struct message *message)
{
    if (node->role != FL_CANDIDATE || message->term < node->term || !message->yes)
        return;
    node->votes[peer] = true;
    count_votes(node);
}

static void on_heartbeat(struct node *node, size_t peer, const struct message *message)
{
    if (message->term < node->term) /* The sender is deposed, and will hear from the new leader. */
        return;
    node->role = FL_FOLLOWER;
    node->leader = node->peers[peer];
    postpone_election(node);
}

/* ---- Callbacks. */

static void on_tick(struct fl_done *done, enum fl_status status)
{
    struct node *node = (struct node *)((char *)done - offsetof(struct node, tick));
    (void)status;
    node->host.after(node->host.context, node->heartbeat, &node->tick);
    if (node->role == FL_LEADER) {
        send_heartbeats(node);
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
    postpone_election(node);
    host->after(host->context, host->random(host->context) % node->heartbeat, &node->tick);
    return node;
}

static void receive(void *context, uint64_t from, struct fl_bytes bytes)
{
    struct node *node = context;
    const struct message *message = bytes.data;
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
    case HEARTBEAT:
        on_heartbeat(node, peer, message);
        break;
    }
}

static void propose(void *context, uint64_t request, struct fl_bytes command)
{
    struct node *node = context;
    (void)command;
    node->host.answer(node->host.context, request, FL_REFUSED);
}

static void state(const void *context, struct fl_state *state)
{
    const struct node *node = context;
    *state = (struct fl_state){.role = node->role,
                               .term = node->term,
                               .vote = node->vote,
                               .leader = node->leader,
                               .last = UINT64_MAX,
                               .stored = UINT64_MAX,
                               .commit = UINT64_MAX,
                               .applied = UINT64_MAX}; /* There is no log yet. */
}

const struct fl_core faultline_core = {.version = FL_CORE_VERSION,
                                       .name = "tutorial, stage 1",
                                       .start = start,
                                       .receive = receive,
                                       .propose = propose,
                                       .state = state};
