/* The watches on one of another client's streams. etcd confirms them in the order of their requests, and names
 * them by its own ids from then on. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/observer.h"

#include "sim/check/client/other_clients.h"
#include "sim/servers/etcd/codec.h"
#include "sim/servers/etcd/protobuf.h"

enum { EVERY_WATCH = -1 };

/* After a cancellation, etcd may send events without their previous values, and progress without the events. */
static void stop_checking(const struct etcd_observed_call *call, struct etcd_observed_request *watch)
{
    if (watch->id != 0) {
        check_watch_closed(call->observer->member->world->check, call->observer->client, watch->id);
        watch->id = 0;
    }
}

void etcd_observed_watches_end(struct etcd_observed_call *call)
{
    for (uint32_t slot = 0; slot < call->count; slot++) {
        stop_checking(call, &call->requests[slot]);
    }
    call->count = 0;
}

static void lose(struct etcd_observed_call *call)
{
    etcd_observed_skip(call);
    etcd_observed_watches_end(call);
    call->is_lost = true;
}

/* The first watch that is not confirmed, or the confirmed one with this id. `count` if there is none. */
static uint32_t find(const struct etcd_observed_call *call, bool is_confirmed, int64_t id)
{
    uint32_t slot = 0;
    while (slot < call->count && (call->requests[slot].is_confirmed != is_confirmed ||
                                  (is_confirmed && call->requests[slot].subject != id))) {
        slot++;
    }
    return slot;
}

void etcd_observed_watch_request(struct etcd_observed_call *call, struct wire_request *request)
{
    if (call->is_lost || !request) {
        lose(call);
    } else if (request->kind == WIRE_WATCH_CREATE) {
        struct etcd_observed_request *watch = etcd_observed_send(call, request);
        watch->progress_count = call->progress_requested;
        if (request->revision <
            0) { /* The API promises it no events. The stream's other watches stay checked. */
            stop_checking(call, watch);
        }
    } else if (request->kind == WIRE_WATCH_PROGRESS) {
        call->progress_requested++;
        for (uint32_t slot = 0; slot < call->count; slot++) {
            check_watch_progress_requested(call->observer->member->world->check, call->observer->client,
                                           call->requests[slot].id);
        }
    } else {
        /* A client that chooses or predicts ids can cancel a watch before its confirmation. */
        uint32_t found = find(call, true, (int64_t)request->watch);
        for (uint32_t slot = 0; slot < call->count; slot++) {
            if (found < call->count ? slot == found : !call->requests[slot].is_confirmed) {
                stop_checking(call, &call->requests[slot]);
            }
        }
    }
}

static void confirm(struct etcd_observed_call *call, int64_t id, struct wire_response *response)
{
    uint32_t slot = find(call, false, 0);
    if (slot == call->count) {
        return;
    }
    struct etcd_observed_request *watch = &call->requests[slot];
    if (watch->id != 0) {
        etcd_observed_reply(call, watch->id, response);
    }
    watch->is_confirmed = true;
    watch->subject = id;
    if (response->status != BASE_OK) {
        const struct sim_world *world = call->observer->member->world;
        check_watch_refused(world->check, world->now_ns, call->observer->client, watch->id);
        stop_checking(call, watch);
        etcd_observed_remove(call, slot);
    }
}

static void deliver(const struct etcd_observed_call *call, const struct etcd_observed_request *watch,
                    const struct wire_watch *batch)
{
    const struct sim_world *world = call->observer->member->world;
    if (watch->id != 0) {
        check_watches_batch(world->check, world->now_ns, call->observer->client, watch->id, batch);
    }
}

/* The reply to a request for progress says nothing about watches that were created after that request. */
static void broadcast(struct etcd_observed_call *call, const struct wire_watch *batch)
{
    call->progress_answered++;
    for (uint32_t slot = 0; slot < call->count; slot++) {
        if (call->requests[slot].is_confirmed &&
            call->requests[slot].progress_count < call->progress_answered) {
            deliver(call, &call->requests[slot], batch);
        }
    }
}

void etcd_observed_watch_reply(struct etcd_observed_call *call, const struct base_bytes *bytes)
{
    struct base_arena *arena = &call->observer->arena;
    const Pb__WatchReply *reply = bytes ? etcd_unpack(arena, &pb__watch_reply__descriptor, *bytes) : NULL;
    struct wire_message message;
    if (!reply) {
        lose(call);
        return;
    }
    /* Fragments follow each other, and concatenating protobuf messages concatenates their events. */
    server_buffer_add(&call->fragments, *bytes);
    if (reply->fragment) {
        return;
    }
    bool is_decoded = etcd_decode_watch(base_buffer_view(&call->fragments), arena, &message);
    uint32_t slot = find(call, true, reply->id);
    base_buffer_reset(&call->fragments);
    if (!is_decoded) {
        lose(call);
    } else if (reply->created) {
        confirm(call, reply->id, &message.response);
    } else if (message.kind == WIRE_WATCH && reply->id == EVERY_WATCH) {
        broadcast(call, &message.watch);
    } else if (slot < call->count) {
        if (message.kind == WIRE_WATCH) {
            deliver(call, &call->requests[slot], &message.watch);
        }
        if (reply->canceled) {
            stop_checking(call, &call->requests[slot]);
            etcd_observed_remove(call, slot);
        }
    }
}
