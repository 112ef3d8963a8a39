/* A client connection to etcd. Every request is one gRPC stream, except streamed renewals and watches.
 *
 *   begin_call --> transmit --> stream open --> on_call_finished --> finish: one reply, and the call is freed
 *                   |   ^                              |
 *                   v   +------- token refused --------+
 *            waits for a login, until etcd_session_resume transmits or fails it
 *
 * The checkers assume that a request takes effect at most once. A call is therefore sent again only after etcd has
 * refused its token, which means that it had no effect. All other retries are left to the client. Closing the
 * session frees the open calls without a reply.
 *
 * The session's arena is reset for each message in either direction, so a call copies what it must keep. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/session.h"

#include "sim/base/memory.h"
#include "sim/servers/etcd/codec.h"
#include "sim/servers/etcd/protobuf.h"
#include "sim/servers/etcd/rules.h"

#include <stdio.h>
#include <stdlib.h>

struct etcd_call {
    struct etcd_receiver receiver;
    struct etcd_call *next, **previous;
    struct grpc_stream *stream; /* NULL while it waits for a login. */
    const char *path;
    struct base_buffer message;
    bool needs_leader;
    uint32_t token_number;
    uint32_t token_count;
    uint64_t id;
    enum wire_request_kind kind;
    enum kv_op_kind operation;
    enum { DISARM_NONE, DISARM_LISTING, DISARM_CLEARING } disarm;
    bool has_reply;
    struct base_buffer reply; /* The message, or a backup's bytes so far. */
    uint32_t empty_piece_count;
};

void etcd_session_deliver(const struct etcd_session *session, const struct wire_message *message)
{
    session->base.deliver(session->base.context, message);
}

void etcd_session_reply(const struct etcd_session *session, uint64_t id, const struct wire_response *response)
{
    struct wire_message message = {.kind = WIRE_RESPONSE,
                                   .cluster_id = response->cluster_id,
                                   .from = response->member_id,
                                   .response = *response};
    message.response.id = id;
    etcd_session_deliver(session, &message);
}

static void free_call(struct etcd_call *call)
{
    *call->previous = call->next;
    if (call->next) {
        call->next->previous = call->previous;
    }
    base_buffer_release(&call->message);
    base_buffer_release(&call->reply);
    free(call);
}

static void finish(struct etcd_call *call, const struct wire_response *response)
{
    etcd_session_reply(call->receiver.session, call->id, response);
    free_call(call);
}

static void fail(struct etcd_call *call, enum base_status status)
{
    finish(call, &(struct wire_response){.status = status});
}

/* etcd's proxy cancels a stream of renewals when the client closes its side. As clientv3's KeepAliveOnce does, a single
 * renewal there leaves the stream open until the reply. */
static bool stays_open(const struct etcd_call *call)
{
    return call->kind == WIRE_LEASE_KEEPALIVE && call->receiver.session->base.port != 0;
}

static void transmit(struct etcd_call *call)
{
    struct etcd_session *session = call->receiver.session;
    struct grpc_request request = {.path = call->path,
                                   .flag = call->needs_leader ? "hasleader" : NULL,
                                   .is_streaming = stays_open(call),
                                   .timeout_ns = session->base.timeout_ns,
                                   .message = base_buffer_view(&call->message),
                                   .call = call};
    call->stream = NULL;
    call->has_reply = false;
    call->empty_piece_count = 0;
    base_buffer_reset(&call->reply);
    if (!call->path) {
        fail(call, BASE_INVALID);
    } else if (etcd_login_authorize(session, &request, &call->token_number)) {
        call->stream = grpc_stream_open(session->channel, &request);
        if (!call->stream) {
            fail(call, BASE_NOT_SENT);
        }
    }
}

static void open_stream(struct etcd_call *call, const char *path, struct base_bytes message,
                        bool needs_leader)
{
    call->path = path;
    call->needs_leader = needs_leader;
    base_buffer_reset(&call->message);
    server_buffer_add(&call->message, message);
    transmit(call);
}

static void invoke(struct etcd_call *call, const struct wire_request *request)
{
    struct etcd_session *session = call->receiver.session;
    struct wire_request own = *request;
    struct base_bytes message;
    own.member.peer_url = etcd_peer_urls(session->member->world, own.member.peer_url, true, &session->arena);
    const char *path = etcd_encode(&own, &session->arena, &message);
    open_stream(call, path, message, request->require_leader);
}

/* `previous` points at the newer call's `next`, or at the head of the list. */
static struct etcd_call *newer_call(const struct etcd_session *session, const struct etcd_call *call)
{
    return call->previous == &session->calls
               ? NULL
               : (struct etcd_call *)(void *)((char *)call->previous - offsetof(struct etcd_call, next));
}

void etcd_session_resume(struct etcd_session *session, enum base_status status)
{
    struct etcd_call *call = session->calls;
    while (call && call->next) {
        call = call->next;
    }
    while (call) { /* Oldest first. */
        struct etcd_call *newer = newer_call(session, call);
        if (!call->stream && status == BASE_OK) {
            transmit(call);
        } else if (!call->stream) {
            fail(call, status);
        }
        call = newer;
    }
    etcd_renewals_resume(session, status);
    etcd_watches_resume(session, status);
}

/* A refused token means that the request had no effect. */
static bool needs_new_token(struct etcd_call *call, enum base_status status)
{
    return status == BASE_AUTH_TOKEN && etcd_login_refused(call->receiver.session, call->token_number) &&
           ++call->token_count < ETCD_TOKENS_MAX;
}

/* If its database file ends early, etcd sends empty pieces for ever. That costs CPU time, but hardly any simulated time,
 * so the call's timeout would take hours to arrive. */
enum { EMPTY_PIECES_MAX = 100 };

static void on_call_message(struct etcd_receiver *receiver, struct base_bytes bytes)
{
    struct etcd_call *call = (struct etcd_call *)receiver;
    struct base_arena *arena = &call->receiver.session->arena;
    struct wire_response piece;
    call->has_reply = true;
    if (call->kind != WIRE_BACKUP) {
        server_buffer_add(&call->reply, bytes);
    } else if (etcd_decode(WIRE_BACKUP, KV_RANGE, bytes, arena, &piece)) {
        server_buffer_add(&call->reply, piece.data); /* The backup's checksum exposes a skipped piece. */
        call->empty_piece_count += piece.data.size == 0;
    }
    if (call->empty_piece_count == EMPTY_PIECES_MAX) {
        grpc_stream_cancel(call->stream);
        receiver->finished(receiver, GRPC_UNAVAILABLE, "");
    } else if (stays_open(call)) {
        grpc_stream_cancel(call->stream);
        receiver->finished(receiver, GRPC_OK, "");
    }
}

/* Alternates between listing the alarms and clearing the first, until none is left. */
static void continue_disarm(struct etcd_call *call, const struct wire_response *response)
{
    if (call->disarm == DISARM_CLEARING) {
        call->disarm = DISARM_LISTING;
        invoke(call, &(struct wire_request){.kind = WIRE_ALARM});
    } else if (response->member_count > 0) {
        struct base_bytes message;
        const char *path =
            etcd_encode_disarm(&response->members[0], &call->receiver.session->arena, &message);
        call->disarm = DISARM_CLEARING;
        open_stream(call, path, message, false);
    } else {
        finish(call, response);
    }
}

static void halt_if_newer(const struct etcd_call *call, const char *what)
{
    char reason[160];
    (void)snprintf(reason, sizeof reason, "%s %s", what, call->path);
    (void)etcd_halt_if_newer(call->receiver.session->member, reason);
}

static void on_call_finished(struct etcd_receiver *receiver, int code, const char *text)
{
    struct etcd_call *call = (struct etcd_call *)receiver;
    struct base_bytes bytes = base_buffer_view(&call->reply);
    struct wire_response response = {.data = bytes};
    if (code == GRPC_UNIMPLEMENTED) {
        halt_if_newer(call, "it does not implement");
    }
    if (code == GRPC_REFUSED) {
        fail(call, BASE_NOT_SENT);
    } else if (needs_new_token(call, etcd_status(code, text))) {
        transmit(call);
    } else if (code != GRPC_OK || !call->has_reply) {
        fail(call, etcd_status(code, text));
    } else if (call->kind != WIRE_BACKUP &&
               !etcd_decode(call->kind, call->operation, bytes, &receiver->session->arena, &response)) {
        halt_if_newer(call, "the driver cannot decode the reply to");
        fail(call, BASE_UNAVAILABLE);
    } else if (call->disarm != DISARM_NONE) {
        continue_disarm(call, &response);
    } else {
        struct base_arena *arena = &receiver->session->arena;
        etcd_plain_urls(receiver->session->member->world, &response, arena);
        if (call->kind != WIRE_BACKUP) { /* Decoding has copied it. */
            base_buffer_release(&call->reply);
        }
        finish(call, &response);
        if (bytes.size > 1 << 20) { /* The final reads would leave two copies of the store for each member. */
            base_arena_release(arena);
        }
    }
}

static void on_message(void *context, struct base_bytes bytes)
{
    struct etcd_receiver *receiver = context;
    base_arena_reset(&receiver->session->arena);
    receiver->message(receiver, bytes);
}

static void on_finished(void *context, int code, const char *text)
{
    struct etcd_receiver *receiver = context;
    receiver->finished(receiver, code, text);
}

static void on_ready(void *context)
{
    struct etcd_session *session = context;
    uint64_t ping_timeout_ns = session->base.node->machine->as_client.ping_timeout_ns;
    /* With keepalive, gRPC applies the timeout of a ping to all unacknowledged data. */
    if (!etcd_is_monitor(session) && ping_timeout_ns != UINT64_MAX) {
        grpc_channel_set_timeout(session->channel, ping_timeout_ns);
    }
    etcd_login_connected(session);
}

static void on_pong(void *context)
{
    etcd_session_deliver(context, &(struct wire_message){.kind = WIRE_PONG});
}

static void on_draining(void *context, bool has_too_many_pings)
{
    if (has_too_many_pings) {
        etcd_session_deliver(context, &(struct wire_message){.kind = WIRE_REFUSAL,
                                                             .refusal.status = BASE_TOO_MANY_REQUESTS});
    }
    etcd_session_deliver(context, &(struct wire_message){.kind = WIRE_GOODBYE});
}

static void on_lost(void *context, const char *cause)
{
    struct etcd_session *session = context;
    char line[SERVER_LINE_MAX];
    char text[SERVER_LINE_MAX];
    if (strncmp(cause, "TLS: ", strlen("TLS: ")) == 0) {
        (void)snprintf(line, sizeof line, "connection to %s: %s", session->member->machine->name, cause);
        server_node_log(session->base.node, base_bytes_of(line), text);
        etcd_check_foreign_tls(session, cause);
    }
    sim_world_cancel(session->member->world, session->login.timer);
    session->login.timer = 0;
    etcd_session_deliver(session, NULL);
}

struct server_session *etcd_session_open(const struct server_session *settings)
{
    struct etcd_session *session = sim_allocate(sizeof *session);
    struct grpc_events events = {.context = session,
                                 .ready = on_ready,
                                 .pong = on_pong,
                                 .message = on_message,
                                 .finished = on_finished,
                                 .lost = on_lost};
    session->base = *settings;
    if (!etcd_is_monitor(session)) { /* The monitor must not delay a member's stop. */
        events.draining = on_draining;
    }
    base_arena_init(&session->arena, &sim_memory);
    struct sim_world *world = settings->node->world;
    session->member = etcd_is_monitor(session)
                          ? settings->node
                          : server_node_of(world->machines[server_machine_at(world, settings->address)]);
    uint16_t port = 0;
    const struct tls_options security = etcd_session_security(session, &port);
    /* A service need not listen on loopback. */
    uint32_t address = session->member->container ? session->member->address : settings->address;
    session->channel = grpc_channel_new(settings->node, address, port, &security, &events);
    return &session->base;
}

static void begin_call(struct etcd_session *session, const struct wire_request *request)
{
    struct etcd_call *call = sim_allocate(sizeof *call);
    bool disarms = request->kind == WIRE_ALARM && request->alarm == WIRE_ALARM_CLEAR;
    *call = (struct etcd_call){.next = session->calls,
                               .previous = &session->calls,
                               .receiver = {on_call_message, on_call_finished, session},
                               .id = request->id,
                               .kind = request->kind,
                               .operation = request->op.kind,
                               .disarm = disarms ? DISARM_LISTING : DISARM_NONE,
                               .message.allocator = &sim_memory,
                               .reply.allocator = &sim_memory};
    if (call->next) {
        call->next->previous = &call->next;
    }
    session->calls = call;
    invoke(call, request);
}

void etcd_session_send(struct server_session *base, const struct wire_message *message)
{
    if (message->kind == WIRE_REQUEST && message->request.kind == WIRE_MOVE_LEADER) {
        etcd_rules_see_transfer(base->node);
    }
    struct etcd_session *session = (struct etcd_session *)base;
    const struct wire_request *request = &message->request;
    base_arena_reset(&session->arena);
    if (message->kind == WIRE_PING && base->node->machine->as_client.has_fast_pings) {
        grpc_channel_probe(session->channel);
    } else if (message->kind == WIRE_PING) {
        grpc_channel_ping(session->channel);
    } else if (request->kind == WIRE_WATCH_CREATE || request->kind == WIRE_WATCH_CANCEL ||
               request->kind == WIRE_WATCH_PROGRESS) {
        etcd_watches_send(session, request);
    } else if (request->is_streamed) {
        etcd_renewals_send(session, request);
    } else {
        begin_call(session, request);
    }
    grpc_channel_flush(session->channel);
}

void etcd_session_pause(struct server_session *base, bool is_paused)
{
    grpc_channel_pause(((struct etcd_session *)base)->channel, is_paused);
}

void etcd_session_close(struct server_session *base)
{
    struct etcd_session *session = (struct etcd_session *)base;
    sim_world_cancel(session->base.node->world, session->login.timer);
    grpc_channel_free(session->channel);
    free(session->renewals.pending);
    etcd_watches_release(session);
    for (struct etcd_call *call = session->calls, *next = NULL; call; call = next) {
        next = call->next;
        free_call(call);
    }
    base_arena_release(&session->arena);
    free(session);
}
