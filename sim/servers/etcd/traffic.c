/* Turns decoded peer traffic into events, injection points, checker input and members' status.
 *
 * Each end of a peer connection has a tap, which decrypts and decodes both directions. So a message is seen twice:
 * when its sender writes it to the socket, and when it reaches the receiver's machine.
 *
 * Only what a member sends proves its state. A delivered message may still be dropped or ignored, so the commit index
 * in it counts only once the member replies. etcd also queues messages, so a sent one can describe an earlier state.
 *
 * Traffic that a tap cannot read never passes as checked: the checkers that need it are marked as blind. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/etcd.h"

#include "sim/base/memory.h"
#include "sim/servers/etcd/protobuf.h"
#include "sim/servers/etcd/rafthttp.h"
#include "sim/servers/etcd/rules.h"
#include "sim/servers/server/members/members.h"
#include "sim/world/ending/ending.h"

#include <stdlib.h>

/* This member's end of a peer connection. */
struct etcd_tap {
    struct etcd_tap *next;
    struct server_node *node;
    uint64_t connection;
    uint32_t peer;
    struct rafthttp *decoder;
    struct tls_tap *decrypter; /* NULL without cluster.peer_tls. */
    bool is_grpc;
};

static bool is_from_leader(const struct raft_message *message)
{
    return message->type == RAFT_MSG_APP || message->type == RAFT_MSG_HEARTBEAT ||
           message->type == RAFT_MSG_SNAP;
}

/* The bytes are already in a socket, so both points pass at the same moment. */
static void record(const struct etcd_tap *tap, enum sim_point_verb verb, const struct raft_message *message)
{
    struct sim_machine *machine = tap->node->machine;
    struct sim_point point = {.when = SIM_POINT_BEFORE,
                              .verb = verb,
                              .kinds = sim_point_message(WIRE_RAFT, message->type),
                              .machine = machine->number,
                              .peer = tap->peer,
                              .term = message->term,
                              .index = message->index};
    if (verb == SIM_VERB_SEND) {
        sim_ending_see_message(machine->world, machine->number, tap->peer, message);
    }
    machine->world->recorder.message = message;
    sim_emit(machine->world, verb == SIM_VERB_SEND ? SIM_EVENT_SEND : SIM_EVENT_RECEIVE, machine->number,
             (uint64_t[]){tap->peer, message->type, message->term, message->index, message->commit});
    (void)sim_machine_pass(machine, &point);
    point.when = SIM_POINT_AFTER;
    (void)sim_machine_pass(machine, &point);
}

/* A request id starts with the low 16 bits of its proposer's member id. */
static void record_revocation(struct server_node *node, const struct raft_entry *entry)
{
    enum { REVOCATION_BYTES_MAX = 64, PROPOSER_SHIFT = 48 };
    if (entry->type != RAFT_ENTRY_NORMAL || entry->size == 0 || entry->size > REVOCATION_BYTES_MAX) {
        return;
    }
    struct base_arena arena;
    base_arena_init(&arena, &sim_memory);
    const Pb__Proposal *proposal =
        etcd_unpack(&arena, &pb__proposal__descriptor, (struct base_bytes){entry->data, entry->size});
    if (proposal && proposal->revoke && proposal->header &&
        proposal->header->id >> PROPOSER_SHIFT == (node->machine->as_member.member_id & 0xffff)) {
        const struct raft_status_report *raft = &node->status.raft;
        sim_emit(node->world, SIM_EVENT_REVOCATION, node->machine->number,
                 (uint64_t[]){proposal->revoke->id, raft->role, raft->hard_state.term});
    }
    base_arena_release(&arena);
}

/* Queued messages leave late, so the log is the better source for roles where it reports them. */
static void infer_role(struct server_node *node, const struct raft_message *message)
{
    const struct raft_status_report *raft = &node->status.raft;
    bool may_infer = !((const struct etcd_member *)node->driver_state)->log.reports_roles;
    bool is_new_term = message->term > raft->hard_state.term;
    if (message->type == RAFT_MSG_HEARTBEAT_RESP && (may_infer || raft->role == RAFT_FOLLOWER)) {
        server_saw_role(node, RAFT_FOLLOWER, message->term, message->to);
    } else if (may_infer && is_from_leader(message) && (is_new_term || raft->role == RAFT_CANDIDATE)) {
        server_saw_role(node, RAFT_LEADER, message->term, message->from);
    } else if (may_infer && is_new_term && message->type == RAFT_MSG_PRE_VOTE) {
        server_saw_role(node, RAFT_PRE_CANDIDATE, message->term - 1, RAFT_NONE);
    } else if (may_infer && is_new_term && message->type != RAFT_MSG_PRE_VOTE_RESP) {
        server_saw_role(node, message->type == RAFT_MSG_VOTE ? RAFT_CANDIDATE : RAFT_FOLLOWER, message->term,
                        RAFT_NONE);
    }
}

/* Returns whether the entry extends or replaces the log as last seen. */
static bool see_last_entry(struct server_node *node, raft_index index, raft_term term)
{
    struct raft_status_report *raft = &node->status.raft;
    bool is_new = index > raft->last_index || term > raft->last_term;
    if (is_new) {
        node->world->cost.entries += index > raft->last_index ? index - raft->last_index : 1;
        node->world->has_changed = true;
        raft->last_index = index > raft->hard_state.commit ? index : raft->hard_state.commit;
        raft->last_term = term > raft->last_term ? term : raft->last_term;
    }
    return is_new;
}

/* Returns whether the leader of `term` sends the entry for the first time. etcd 3.7 sends each batch of messages in
 * reverse order, so such an entry need not be the last. */
static bool see_sent_entry(struct server_node *node, const struct raft_entry *entry, raft_term term)
{
    bool was_skipped =
        entry->term == term && entry->index < node->term_count && node->terms[entry->index] != term;
    server_saw_entry(node, entry->index, entry->term);
    return see_last_entry(node, entry->index, entry->term) || was_skipped;
}

/* A follower never states its commit index. Its reply shows that it has adopted the leader's. */
static raft_index implied_commit(const struct server_node *node, const struct raft_message *message)
{
    const struct etcd_heard *heard = &((const struct etcd_member *)node->driver_state)->heard;
    if (message->type == RAFT_MSG_APP_RESP && !message->reject) {
        return message->index < heard->append_commit ? message->index : heard->append_commit;
    }
    if (message->type == RAFT_MSG_HEARTBEAT_RESP) {
        return heard->heartbeat_commit;
    }
    return is_from_leader(message) ? message->commit : 0;
}

static void infer_log(struct server_node *node, const struct raft_message *message)
{
    /* A message that left late describes entries which a later leader may have replaced. */
    if (message->term != 0 && message->term < node->status.raft.last_term) {
        return;
    }
    for (uint32_t i = 0; i < message->entry_count; i++) {
        const struct raft_entry *entry = &message->entries[i];
        if (message->type == RAFT_MSG_PROP ||
            (message->type == RAFT_MSG_APP && see_sent_entry(node, entry, message->term))) {
            record_revocation(node, entry);
        }
    }
    if (message->type == RAFT_MSG_APP_RESP && !message->reject) {
        (void)see_last_entry(node, message->index,
                             message->index < node->term_count ? node->terms[message->index] : 0);
    }
    raft_index commit = implied_commit(node, message);
    if (commit > node->status.raft.hard_state.commit) {
        etcd_refresh(node);
        server_saw_commit(node, commit);
    }
}

/* The rules need both ends of each connection, and a proxy may use any port on its other side. */
static bool is_between_members(const struct etcd_tap *tap)
{
    if (tap->peer > tap->node->world->member_count) {
        check_rules_blind(etcd_rules(tap->node), "peer traffic passed through another program");
        return false;
    }
    return true;
}

static void on_sent(void *context, uint64_t cluster_id, const struct raft_message *message)
{
    const struct etcd_tap *tap = context;
    struct server_node *node = tap->node;
    /* Forwarded messages, which have no term or request a transfer, keep another sender's id. */
    if (message->term != 0 && message->type != RAFT_MSG_TRANSFER_LEADER) {
        server_saw_identity(node, cluster_id, message->from);
    }
    infer_role(node, message);
    if (message->type == RAFT_MSG_VOTE || (message->type == RAFT_MSG_VOTE_RESP && !message->reject)) {
        server_saw_vote(node, message->term, message->type == RAFT_MSG_VOTE ? message->from : message->to);
    }
    infer_log(node, message);
    if (sim_is_cut(node->world, node->machine->number, tap->peer)) {
        const struct wire_message wire = {.kind = WIRE_RAFT, .raft = *message};
        node->world->coverage.frames[SIM_FRAME_SEVER][sim_coverage_message(&wire)]++;
    }
    record(tap, SIM_VERB_SEND, message);
    check_peer_message(node->world->check, node->world->now_ns, node->machine->number, cluster_id, message);
    if (is_between_members(tap)) {
        etcd_rules_sent(node, message);
    }
}

static void on_delivered(void *context, uint64_t cluster_id, const struct raft_message *message)
{
    const struct etcd_tap *tap = context;
    struct server_node *node = tap->node;
    struct etcd_heard *heard = &((struct etcd_member *)node->driver_state)->heard;
    const struct wire_message wire = {.kind = WIRE_RAFT, .raft = *message};
    bool is_current = cluster_id == node->machine->as_member.cluster_id &&
                      message->to == node->machine->as_member.member_id &&
                      message->term >= node->status.raft.hard_state.term;
    if (is_current && message->type == RAFT_MSG_HEARTBEAT) {
        heard->heartbeat_commit = message->commit;
    } else if (is_current && message->type == RAFT_MSG_APP) {
        heard->append_commit = message->commit;
        for (uint32_t i = 0; i < message->entry_count; i++) {
            server_saw_entry(node, message->entries[i].index, message->entries[i].term);
        }
    }
    enum sim_station sender = sim_station_of(node->world->machines[tap->peer]);
    node->world->coverage.passed[sim_coverage_message(&wire)][sender][sim_station_of(node->machine)]++;
    if (is_between_members(tap)) {
        check_rules_delivered(etcd_rules(node), node->machine->number, tap->peer, cluster_id, message);
    }
    record(tap, SIM_VERB_RECEIVE, message);
}

static void free_tap(struct etcd_tap **at)
{
    struct etcd_tap *tap = *at;
    *at = tap->next;
    rafthttp_free(tap->decoder);
    tls_tap_free(tap->decrypter);
    free(tap);
}

static void decode(struct etcd_tap *tap, const struct linux_tap *event)
{
    struct base_buffer plain = {.allocator = &sim_memory};
    bool is_sent = event->kind == LINUX_TAP_SENT;
    bool is_request = is_sent == event->is_initiator;
    bool is_decrypted = tap->decrypter && tls_tap_feed(tap->decrypter, is_request, event->bytes, &plain);
    if ((tap->decrypter && !is_decrypted) ||
        !rafthttp_feed(tap->decoder, is_request, is_decrypted ? base_buffer_view(&plain) : event->bytes,
                       is_sent ? on_sent : on_delivered, tap)) {
        check_blind(tap->node->world->check,
                    CHECK_BIT(ELECTION) | CHECK_BIT(VOTE) | CHECK_BIT(LOG_MATCHING) | CHECK_BIT(COMPLETENESS),
                    "peer traffic was encrypted or unreadable");
        check_rules_blind(etcd_rules(tap->node), "peer traffic was encrypted or unreadable");
        /* No commit index will announce a change, so any traffic prompts a poll now and then. */
        const struct etcd_member *member = tap->node->driver_state;
        if (tap->node->world->now_ns - member->monitor.polled_ns >= SERVER_SECOND / 2 &&
            !member->monitor.is_stale) {
            etcd_refresh(tap->node);
        }
    }
    base_buffer_release(&plain);
}

/* The end that has accepted the connection, if that is a member's. */
static const struct server_node *acceptor_of(const struct server_node *node, const struct linux_tap *event)
{
    if (!event->is_initiator) {
        return node;
    }
    uint32_t peer = server_machine_at(node->world, event->peer_address);
    return peer != 0 && peer <= node->world->member_count ? node->world->machines[peer]->target_state : NULL;
}

/* Whether a member opens what may be a Raft stream: in the clear, or with a TLS handshake to another member. */
static bool may_open_stream(const struct server_node *node, const struct server_node *acceptor,
                            const struct linux_tap *event)
{
    static const char request[] = "GET /raft/stream/";
    if (event->kind != LINUX_TAP_SENT || !event->is_initiator || event->pid != node->pid ||
        event->bytes.size < sizeof request) {
        return false;
    }
    bool is_handshake = memcmp(event->bytes.data, "\x16\x03\x01", 3) == 0;
    return memcmp(event->bytes.data, request, sizeof request - 1) == 0 ||
           (is_handshake && acceptor && acceptor != node && event->peer_port != ETCD_CLIENT_PORT);
}

/* Entry scripts point etcdctl at the peer port. Raft itself uses only HTTP/1.1. */
static bool starts_grpc(struct base_bytes bytes)
{
    static const char preface[] = "PRI * HTTP/2.0";
    return bytes.size >= sizeof preface - 1 && memcmp(bytes.data, preface, sizeof preface - 1) == 0;
}

void etcd_traffic(struct server_node *node, const struct linux_tap *event)
{
    struct etcd_tap **at = &((struct etcd_member *)node->driver_state)->taps;
    const struct server_node *acceptor = acceptor_of(node, event);
    const struct server_settings *settings = server_settings_of(acceptor);
    if ((event->is_initiator ? event->peer_port : event->port) != etcd_peer_port(acceptor)) {
        if (may_open_stream(node, acceptor, event)) {
            check_rules_blind(etcd_rules(node), "peer traffic used another port");
        }
        etcd_find_gateway(node, event);
        return;
    }
    while (*at && (*at)->connection != event->connection) {
        at = &(*at)->next;
    }
    if (event->kind == LINUX_TAP_CLOSED) {
        if (*at) {
            free_tap(at);
        }
        return;
    }
    uint32_t peer = server_machine_at(node->world, event->peer_address);
    /* A wrong DNS answer can connect a member to itself, and one tap cannot follow both ends. */
    if (!*at && peer != 0 && peer != node->machine->number) {
        *at = sim_allocate(sizeof **at);
        **at = (struct etcd_tap){.node = node,
                                 .connection = event->connection,
                                 .peer = peer,
                                 .is_grpc = starts_grpc(event->bytes),
                                 .decoder = rafthttp_new()};
        if (sim_has_peer_tls(&node->world->options.cluster) || (settings && settings->has_peer_tls)) {
            (*at)->decrypter =
                tls_tap_new(&((struct etcd_member *)node->driver_state)->draws, event->is_initiator);
        }
    }
    if (*at && !(*at)->is_grpc && node->pid != 0) {
        decode(*at, event);
    }
}

void etcd_random(struct server_node *node, struct base_bytes bytes)
{
    tls_draws_add(&((struct etcd_member *)node->driver_state)->draws, bytes);
}

void etcd_taps_free(struct server_node *node)
{
    struct etcd_member *member = node->driver_state;
    while (member->taps) {
        free_tap(&member->taps);
    }
}
