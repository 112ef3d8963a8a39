/* A client connection to etcd. Every request, watch and lease renewal is one gRPC stream. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/server/etcd/etcd.h"

#include "sim/base/memory.h"
#include "sim/server/etcd/codec.h"
#include "sim/server/grpc.h"

#include <stdlib.h>

struct call {
    struct call *next, **previous;
    struct session *session;
    struct grpc_stream *stream;
    uint64_t id;
    enum wire_request_kind kind;
    enum kv_op_kind operation;
    uint64_t watch;
    enum { DISARM_NONE, DISARM_LISTING, DISARM_CLEARING } disarm;
    bool has_reply;
    struct base_buffer reply; /* The message, or a backup's bytes so far. */
};

struct session {
    struct server_session base;
    struct grpc_channel *channel;
    struct call *calls;
    struct base_arena arena;
};

static void deliver(const struct session *session, const struct wire_message *message)
{
    session->base.deliver(session->base.context, message);
}

static void free_call(struct call *call)
{
    *call->previous = call->next;
    if (call->next) {
        call->next->previous = call->previous;
    }
    base_buffer_release(&call->reply);
    free(call);
}

static void finish(struct call *call, const struct wire_response *response)
{
    struct wire_message message = {.kind = WIRE_RESPONSE,
                                   .cluster_id = response->cluster_id,
                                   .from = response->member_id,
                                   .response = *response};
    message.response.id = call->id;
    deliver(call->session, &message);
    free_call(call);
}

static void fail(struct call *call, enum base_status status)
{
    finish(call, &(struct wire_response){.status = status});
}

static void open_stream(struct call *call, const char *path, struct base_bytes message, bool needs_leader)
{
    bool is_watch = call->kind == WIRE_WATCH_CREATE;
    const struct grpc_request request = {.path = path,
                                         .flag = needs_leader ? "hasleader" : NULL,
                                         .timeout_ns = is_watch ? 0 : call->session->base.timeout_ns,
                                         .is_streaming = is_watch,
                                         .message = message,
                                         .call = call};
    call->has_reply = false;
    base_buffer_reset(&call->reply);
    call->stream = path ? grpc_stream_open(call->session->channel, &request) : NULL;
    if (!call->stream) {
        fail(call, path ? BASE_UNAVAILABLE : BASE_INVALID);
    }
}

static void invoke(struct call *call, const struct wire_request *request)
{
    struct base_bytes message;
    const char *path = etcd_encode(request, &call->session->arena, &message);
    open_stream(call, path, message, request->require_leader);
}

static void on_watch_message(struct call *call, struct base_bytes bytes)
{
    struct wire_message message;
    if (!etcd_decode_watch(bytes, &call->session->arena, &message)) {
        message = (struct wire_message){.kind = WIRE_RESPONSE, .response.status = BASE_UNAVAILABLE};
    }
    bool is_batch = message.kind == WIRE_WATCH;
    if (is_batch) {
        message.watch.watch = call->watch;
    } else {
        message.response.id = call->id;
    }
    deliver(call->session, &message);
    if (is_batch ? message.watch.compact_revision != 0 : message.response.status != BASE_OK) {
        grpc_stream_cancel(call->stream);
        free_call(call);
    }
}

static void on_message(void *context, struct base_bytes bytes)
{
    struct call *call = context;
    struct base_arena *arena = &call->session->arena;
    struct wire_response piece;
    base_arena_reset(arena);
    call->has_reply = true;
    if (call->kind == WIRE_WATCH_CREATE) {
        on_watch_message(call, bytes);
    } else if (call->kind != WIRE_BACKUP) {
        server_buffer_add(&call->reply, bytes);
    } else if (etcd_decode(WIRE_BACKUP, KV_RANGE, bytes, arena, &piece)) {
        server_buffer_add(&call->reply, piece.data); /* The backup's checksum exposes a skipped piece. */
    }
}

/* Alternates between listing the alarms and clearing the first, until none is left. */
static void continue_disarm(struct call *call, const struct wire_response *response)
{
    if (call->disarm == DISARM_CLEARING) {
        call->disarm = DISARM_LISTING;
        invoke(call, &(struct wire_request){.kind = WIRE_ALARM});
    } else if (response->member_count > 0) {
        struct base_bytes message;
        const char *path = etcd_encode_disarm(&response->members[0], &call->session->arena, &message);
        call->disarm = DISARM_CLEARING;
        open_stream(call, path, message, false);
    } else {
        finish(call, response);
    }
}

static void on_finished(void *context, int code, const char *text)
{
    struct call *call = context;
    struct base_bytes bytes = base_buffer_view(&call->reply);
    struct wire_response response = {.data = bytes};
    if (code != GRPC_OK || !call->has_reply || call->kind == WIRE_WATCH_CREATE) {
        fail(call, etcd_status(code, text));
    } else if (call->kind != WIRE_BACKUP &&
               !etcd_decode(call->kind, call->operation, bytes, &call->session->arena, &response)) {
        fail(call, BASE_UNAVAILABLE);
    } else if (call->disarm != DISARM_NONE) {
        continue_disarm(call, &response);
    } else {
        finish(call, &response);
    }
}

static void on_ready(void *context)
{
    deliver(context, &(struct wire_message){.kind = WIRE_WELCOME});
}

static void on_pong(void *context)
{
    deliver(context, &(struct wire_message){.kind = WIRE_PONG});
}

static void on_lost(void *context)
{
    deliver(context, NULL);
}

struct server_session *etcd_session_open(const struct server_session *settings)
{
    struct session *session = sim_allocate(sizeof *session);
    const struct grpc_events events = {session, on_ready, on_pong, on_message, on_finished, on_lost};
    session->base = *settings;
    base_arena_init(&session->arena, &server_memory);
    session->channel = grpc_channel_new(settings->kernel, settings->address, ETCD_CLIENT_PORT, &events);
    return &session->base;
}

static void control_watch(struct session *session, const struct wire_request *request)
{
    struct call *call = session->calls;
    while (call && !(call->kind == WIRE_WATCH_CREATE && call->watch == request->watch)) {
        call = call->next;
    }
    if (call && request->kind == WIRE_WATCH_CANCEL) {
        grpc_stream_cancel(call->stream);
        free_call(call);
    } else if (call) {
        struct base_bytes message;
        (void)etcd_encode(request, &session->arena, &message);
        grpc_stream_write(call->stream, message);
    }
}

static void begin_call(struct session *session, const struct wire_request *request)
{
    struct call *call = sim_allocate(sizeof *call);
    bool disarms = request->kind == WIRE_ALARM && request->alarm == WIRE_ALARM_CLEAR;
    *call = (struct call){.next = session->calls,
                          .previous = &session->calls,
                          .session = session,
                          .id = request->id,
                          .kind = request->kind,
                          .operation = request->op.kind,
                          .watch = request->watch,
                          .disarm = disarms ? DISARM_LISTING : DISARM_NONE,
                          .reply.allocator = &server_memory};
    if (call->next) {
        call->next->previous = &call->next;
    }
    session->calls = call;
    invoke(call, request);
}

void etcd_session_send(struct server_session *base, const struct wire_message *message)
{
    struct session *session = (struct session *)base;
    const struct wire_request *request = &message->request;
    base_arena_reset(&session->arena);
    if (message->kind == WIRE_PING) {
        grpc_channel_ping(session->channel);
    } else if (request->kind == WIRE_WATCH_CANCEL || request->kind == WIRE_WATCH_PROGRESS) {
        control_watch(session, request);
    } else {
        begin_call(session, request);
    }
    grpc_channel_flush(session->channel);
}

void etcd_session_pause(struct server_session *base, bool is_paused)
{
    grpc_channel_pause(((struct session *)base)->channel, is_paused);
}

void etcd_session_close(struct server_session *base)
{
    struct session *session = (struct session *)base;
    grpc_channel_free(session->channel);
    for (struct call *call = session->calls, *next = NULL; call; call = next) {
        next = call->next;
        free_call(call);
    }
    base_arena_release(&session->arena);
    free(session);
}
