/* A client's watches on one connection, as in clientv3/watch.go. They share a stream, or two if only some require
 * a leader. It keeps the token with which it was opened, lasts until its last watch ends, and has one creation
 * in flight at a time. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/session.h"

#include "sim/base/memory.h"
#include "sim/servers/etcd/codec.h"
#include "sim/servers/etcd/protobuf.h"

#include <stdlib.h>

enum { EVERY_WATCH = -1 };

struct etcd_watch {
    uint64_t request; /* The id of its creation. */
    uint64_t watch;   /* The client's id, */
    int64_t id;       /* and the server's, once it is live. */
    enum { WAITING, CREATING, CANCELLED_WHILE_CREATING, LIVE } state;
    bool wants_progress; /* It has asked for it, so it gets the replies that name no watch. */
    const char *path;
    struct base_buffer creation;
};

static void remove_watch(struct etcd_watches *watches, uint32_t slot)
{
    base_buffer_release(&watches->items[slot].creation);
    memmove(&watches->items[slot], &watches->items[slot + 1],
            (--watches->count - slot) * sizeof *watches->items);
}

static void fail_all(struct etcd_watches *watches, enum base_status status)
{
    while (watches->count > 0) {
        etcd_session_reply(watches->receiver.session, watches->items[0].request,
                           &(struct wire_response){.status = status});
        remove_watch(watches, 0);
    }
    watches->token_count = 0;
}

static void close_stream(struct etcd_watches *watches)
{
    if (watches->stream) {
        grpc_stream_cancel(watches->stream);
        watches->stream = NULL;
    }
}

/* Watches are created in order, so this is the one in flight, or the next. `count` if all are live. */
static uint32_t first_unconfirmed(const struct etcd_watches *watches)
{
    uint32_t slot = 0;
    while (slot < watches->count && watches->items[slot].state == LIVE) {
        slot++;
    }
    return slot;
}

static void proceed(struct etcd_watches *watches)
{
    struct etcd_session *session = watches->receiver.session;
    uint32_t slot = first_unconfirmed(watches);
    if (watches->count == 1 && watches->items[0].state == CANCELLED_WHILE_CREATING) {
        remove_watch(watches, 0);
    }
    if (watches->count == 0) {
        close_stream(watches);
        watches->token_count = 0;
    }
    if (slot >= watches->count || watches->items[slot].state != WAITING) {
        return;
    }
    struct etcd_watch *watch = &watches->items[slot];
    struct grpc_request request = {.path = watch->path,
                                   .flag = watches == &session->watches[true] ? "hasleader" : NULL,
                                   .is_streaming = true,
                                   .message = base_buffer_view(&watch->creation),
                                   .call = &watches->receiver};
    if (watches->stream) {
        watch->state = CREATING;
        grpc_stream_write(watches->stream, request.message);
    } else if (etcd_login_authorize(session, &request, &watches->token_number)) {
        watch->state = CREATING;
        watches->has_served = false;
        watches->stream = grpc_stream_open(session->channel, &request);
        if (!watches->stream) {
            fail_all(watches, BASE_UNAVAILABLE);
        }
    }
}

/* A new stream whose token is refused is opened again after a login. Older versions deny the watch in that case. */
static bool retry_with_new_token(struct etcd_watches *watches, enum base_status status)
{
    bool may_be_token =
        status == BASE_AUTH_TOKEN || (status == BASE_PERMISSION_DENIED && watches->token_count == 0);
    if (watches->has_served || watches->count == 0 || !may_be_token ||
        !etcd_login_refused(watches->receiver.session, watches->token_number) ||
        ++watches->token_count >= ETCD_TOKENS_MAX) {
        return false;
    }
    close_stream(watches);
    if (watches->items[0].state == CANCELLED_WHILE_CREATING) {
        remove_watch(watches, 0);
    } else {
        watches->items[0].state = WAITING;
    }
    proceed(watches);
    return true;
}

static void cancel_live(struct etcd_watches *watches, uint32_t slot)
{
    Pb__Watch message = PB__WATCH__INIT;
    Pb__Scalars id = PB__SCALARS__INIT;
    id.first = (uint64_t)watches->items[slot].id;
    message.cancel = &id;
    remove_watch(watches, slot);
    if (watches->count > 0) {
        grpc_stream_write(watches->stream,
                          etcd_bytes(etcd_pack(&watches->receiver.session->arena, &message.base)));
    }
}

static void on_created(struct etcd_watches *watches, int64_t id, const struct wire_response *response)
{
    uint32_t slot = first_unconfirmed(watches);
    if (slot == watches->count || retry_with_new_token(watches, response->status)) {
        return;
    }
    struct etcd_watch *watch = &watches->items[slot];
    bool is_wanted = watch->state == CREATING;
    watch->id = id;
    watch->state = LIVE;
    watches->has_served |= response->status == BASE_OK;
    if (is_wanted) {
        etcd_session_reply(watches->receiver.session, watch->request, response);
    }
    if (response->status != BASE_OK) {
        remove_watch(watches, slot);
    } else if (!is_wanted) {
        cancel_live(watches, slot);
    }
    proceed(watches);
}

static void on_message(struct etcd_receiver *receiver, struct base_bytes bytes)
{
    struct etcd_watches *watches = (struct etcd_watches *)receiver;
    struct base_arena *arena = &receiver->session->arena;
    const Pb__WatchReply *reply = etcd_unpack(arena, &pb__watch_reply__descriptor, bytes);
    struct wire_message message;
    if (!reply || !etcd_decode_watch(bytes, arena, &message)) {
        close_stream(watches);
        fail_all(watches, BASE_UNAVAILABLE);
        return;
    }
    if (reply->created) {
        on_created(watches, reply->id, &message.response);
        return;
    }
    for (uint32_t slot = first_unconfirmed(watches); slot-- > 0;) {
        struct etcd_watch *watch = &watches->items[slot];
        bool is_answer = reply->id == EVERY_WATCH && watch->wants_progress && message.kind == WIRE_WATCH;
        if (watch->id != reply->id && !is_answer) {
            continue;
        }
        *(message.kind == WIRE_WATCH ? &message.watch.watch : &message.response.id) =
            message.kind == WIRE_WATCH ? watch->watch : watch->request;
        etcd_session_deliver(receiver->session, &message);
        if (reply->canceled) {
            remove_watch(watches, slot);
        }
    }
    proceed(watches);
}

static void on_finished(struct etcd_receiver *receiver, int code, const char *text)
{
    struct etcd_watches *watches = (struct etcd_watches *)receiver;
    watches->stream = NULL;
    if (code == GRPC_UNIMPLEMENTED) {
        (void)etcd_halt_if_newer(receiver->session->member, "it does not implement watches");
    }
    if (!retry_with_new_token(watches, etcd_status(code, text))) {
        fail_all(watches, etcd_status(code, text));
    }
}

static void create(struct etcd_session *session, const struct wire_request *request)
{
    struct etcd_watches *watches = &session->watches[request->require_leader];
    struct etcd_watch watch = {.request = request->id,
                               .watch = request->watch,
                               .creation.allocator = &sim_memory};
    struct base_bytes message;
    watch.path = etcd_encode(request, &session->arena, &message);
    server_buffer_add(&watch.creation, message);
    watches->receiver = (struct etcd_receiver){on_message, on_finished, session};
    watches->items = sim_grow(watches->items, &watches->capacity, watches->count + 1, sizeof *watches->items);
    watches->items[watches->count++] = watch;
    proceed(watches);
}

static void control(struct etcd_watches *watches, uint32_t slot, const struct wire_request *request)
{
    struct etcd_watch *watch = &watches->items[slot];
    struct base_bytes message;
    if (request->kind == WIRE_WATCH_PROGRESS && watch->state == LIVE) {
        (void)etcd_encode(request, &watches->receiver.session->arena, &message);
        watch->wants_progress = true;
        grpc_stream_write(watches->stream, message);
    } else if (request->kind == WIRE_WATCH_PROGRESS) {
        return;
    } else if (watch->state == LIVE) {
        cancel_live(watches, slot);
    } else if (watch->state == WAITING) {
        remove_watch(watches, slot);
    } else {
        watch->state = CANCELLED_WHILE_CREATING;
    }
    proceed(watches);
}

void etcd_watches_send(struct etcd_session *session, const struct wire_request *request)
{
    if (request->kind == WIRE_WATCH_CREATE) {
        create(session, request);
        return;
    }
    for (int side = 0; side < 2; side++) {
        for (uint32_t slot = 0; slot < session->watches[side].count; slot++) {
            if (session->watches[side].items[slot].watch == request->watch) {
                control(&session->watches[side], slot, request);
                return;
            }
        }
    }
}

void etcd_watches_resume(struct etcd_session *session, enum base_status status)
{
    for (int side = 0; side < 2; side++) {
        struct etcd_watches *watches = &session->watches[side];
        if (!watches->stream && watches->count > 0 && status == BASE_OK) {
            proceed(watches);
        } else if (!watches->stream) {
            fail_all(watches, status);
        }
    }
}

void etcd_watches_release(struct etcd_session *session)
{
    for (int side = 0; side < 2; side++) {
        while (session->watches[side].count > 0) {
            remove_watch(&session->watches[side], 0);
        }
        free(session->watches[side].items);
    }
}
