/* Passes other clients' gRPC calls to the checkers, as if the built-in client had made them.
 *
 * A write that the checkers do not know of would make a later, correct read look wrong. So a request that can
 * change what they check takes one of two paths. If it can be decoded, it enters the history. Otherwise `allow`
 * tells the checkers what it may have changed, as narrowly as its method permits, and names the call as evidence
 * for the report.
 *
 * A request whose reply is missing or cannot be decoded stays open in the history, with an unknown outcome. A
 * stream of renewals has several open requests, and a reply belongs to the oldest one for its lease. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/observer.h"

#include "sim/base/memory.h"
#include "sim/check/client/other_clients.h"
#include "sim/check/signature.h"
#include "sim/servers/etcd/codec.h"
#include "sim/servers/etcd/protobuf.h"
#include "sim/servers/etcd/rules.h"
#include "sim/servers/server/protocols/grpc.h"
#include "sim/world/activity/activity.h"
#include "sim/world/ending/evidence/served.h"
#include "sim/world/trace/listener.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

static struct sim_world *world_of(const struct etcd_observed_call *call)
{
    return call->observer->member->world;
}

/* "KV/Put", or "an unknown method". */
static const char *name_of(const struct etcd_method *method)
{
    const char *name = strchr(method->name, '.') + 1;
    return *name != '\0' ? name : "an unknown method";
}

struct etcd_observed_request *etcd_observed_send(struct etcd_observed_call *call,
                                                 struct wire_request *request)
{
    struct etcd_observer *observer = call->observer;
    struct sim_world *world = world_of(call);
    if (observer->client == 0) {
        observer->client = check_observed_client(world->check, observer->flow->other->name);
    }
    request->id = ++((struct server_run *)world->target_state)->observed_count;
    request->watch = request->kind == WIRE_WATCH_CREATE ? request->id : request->watch;
    request->member.peer_url = etcd_peer_urls(world, request->member.peer_url, false, &observer->arena);
    const struct sim_machine *machine = observer->flow->other->node->machine;
    call->latest = (struct sim_served_call){.access = sim_access_of(request), .sent_ns = world->now_ns};
    if (machine->role == SIM_ROLE_APPLICATION &&
        observer->flow->other->pid == observer->flow->other->node->pid) {
        call->latest.client = machine->number;
    }
    sim_served_sent(world, call->latest.client, call->latest.access);
    sim_activity_sent(world, observer->client, request);
    server_saw_request(observer->flow->other->node, request);
    if (world->recorder.listener) {
        world->recorder.listener->observed(world->recorder.listener->context, request);
    }
    if (world->recorder.observed) {
        world->recorder.observed(world->recorder.observed_context, world->now_ns, request);
    }
    check_program_requests(world->check, machine->number, request);
    check_client_sent(world->check, world->now_ns, observer->client, observer->member->machine->number,
                      observer->flow->connection,
                      &(struct wire_message){.kind = WIRE_REQUEST, .request = *request});
    call->requests = sim_grow(call->requests, &call->capacity, call->count + 1, sizeof *call->requests);
    call->requests[call->count] =
        (struct etcd_observed_request){.id = request->id, .subject = request->lease};
    return &call->requests[call->count++];
}

static void count_request(const struct etcd_observed_call *call, enum sim_request_outcome outcome)
{
    if (call->latest.access != SIM_ACCESS_NONE) {
        sim_activity_request(world_of(call),
                             (struct sim_request_sample){.sent_ns = call->latest.sent_ns,
                                                         .is_write = call->latest.access == SIM_ACCESS_WRITE,
                                                         .outcome = outcome});
    }
}

void etcd_observed_reply(const struct etcd_observed_call *call, uint64_t id, struct wire_response *response)
{
    struct etcd_observer *observer = call->observer;
    struct sim_world *world = world_of(call);
    response->id = id;
    etcd_plain_urls(world, response, &observer->arena);
    sim_served_returned(world, call->latest, response);
    count_request(call, sim_request_outcome_of(response->status == BASE_OK,
                                               check_outcome_is_unknown(response->status)));
    sim_activity_received(world, observer->client, response);
    server_saw_reply(observer->flow->other->node, response);
    check_client_received(world->check, world->now_ns, observer->client,
                          &(struct wire_message){.kind = WIRE_RESPONSE, .response = *response});
}

void etcd_observed_remove(struct etcd_observed_call *call, uint32_t slot)
{
    memmove(&call->requests[slot], &call->requests[slot + 1],
            (--call->count - slot) * sizeof *call->requests);
}

void etcd_observed_skip(const struct etcd_observed_call *call)
{
    enum wire_request_kind kind = call->method->kind;
    check_limit(world_of(call)->check, CHECK_LIMIT_EVIDENCE,
                kind == WIRE_WATCH_CREATE ? CHECK_BIT(WATCH) : CHECK_BIT(HISTORY),
                "a call of %s by %s could not be decoded, and its reply is unchecked", name_of(call->method),
                call->observer->flow->other->program);
}

/* "NAME/LEASE", or without a lease "NAME/". */
static struct base_bytes queue_key(struct base_arena *arena, const Pb__Queue *queue)
{
    char suffix[sizeof "/-8000000000000000"] = "/";
    if (queue->lease > 0) {
        (void)snprintf(suffix, sizeof suffix, "/%" PRIx64, (uint64_t)queue->lease);
    } else if (queue->lease < 0) { /* As Go prints it. */
        (void)snprintf(suffix, sizeof suffix, "/-%" PRIx64, -(uint64_t)queue->lease);
    }
    uint8_t *key = etcd_array(arena, queue->name.len + sizeof suffix, 1);
    if (queue->name.len > 0) {
        memcpy(key, queue->name.data, queue->name.len);
    }
    memcpy(key + queue->name.len, suffix, sizeof suffix);
    return (struct base_bytes){key, queue->name.len + strlen(suffix)};
}

static bool decode_service(enum etcd_effect effect, struct base_bytes bytes, struct base_arena *arena,
                           struct check_service_call *out)
{
    *out = (struct check_service_call){.kind = CHECK_SERVICE_RELEASE};
    if (effect == ETCD_PROCLAIMS || effect == ETCD_RESIGNS) {
        const Pb__PlaceRequest *request = etcd_unpack(arena, &pb__place_request__descriptor, bytes);
        if (request && request->place) {
            out->kind = effect == ETCD_PROCLAIMS ? CHECK_SERVICE_PROCLAIM : CHECK_SERVICE_RELEASE;
            out->key = etcd_bytes(request->place->key);
            out->value = etcd_bytes(request->value);
            out->lease = request->place->lease;
            out->created = request->place->created;
        }
        return request != NULL;
    }
    const Pb__Queue *request = etcd_unpack(arena, &pb__queue__descriptor, bytes);
    if (request && effect == ETCD_UNLOCKS) {
        out->key = etcd_bytes(request->name);
    } else if (request) {
        out->kind = CHECK_SERVICE_ACQUIRE;
        out->key = queue_key(arena, request);
        out->value = etcd_bytes(request->value);
        out->lease = request->lease;
    }
    return request != NULL;
}

/* The checkers model the lock and election services. But a call without a lease makes the service grant one, which
 * they do not see. The allowance then covers the whole queue, since the lease's id is part of the key. */
static bool follow_service(struct etcd_observed_call *call, struct base_bytes bytes)
{
    struct etcd_observer *observer = call->observer;
    struct sim_world *world = world_of(call);
    struct check_service_call service;
    if (!decode_service(call->method->effect, bytes, &observer->arena, &service)) {
        return false;
    }
    if (service.lease != 0 || call->method->effect == ETCD_UNLOCKS) {
        const struct kv_op put = {.kind = KV_PUT, .key = service.key, .lease = service.lease};
        check_program_requests(world->check, observer->flow->other->node->machine->number,
                               &(struct wire_request){.kind = WIRE_KV, .op = put});
        service.client = check_observed_client(world->check, observer->flow->other->name);
        service.member = observer->member->machine->number;
        call->service_call = check_service_called(world->check, world->now_ns, &service);
    } else if (service.key.size > 0) {
        check_unobserved_prefix(world->check, world->now_ns, service.key);
        check_limit(
            world->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(LOCK),
            "a call named no lease, so the rule against two holders is waived for \"%.*s\" from then on",
            (int)service.key.size, (const char *)service.key.data);
    } else {
        check_unobserved_lease(world->check, world->now_ns, 0);
    }
    return true;
}

/* `bytes` is the reply, or NULL if the call failed. */
static void end_service(struct etcd_observed_call *call, const struct base_bytes *bytes)
{
    if (call->service_call != 0) {
        const Pb__Reply *reply =
            bytes ? etcd_unpack(&call->observer->arena, &pb__reply__descriptor, *bytes) : NULL;
        struct wire_response header = {0};
        if (reply && reply->header) {
            header.cluster_id = reply->header->cluster;
            header.revision = reply->header->revision;
        }
        check_service_returned(world_of(call)->check, world_of(call)->now_ns, call->service_call,
                               bytes ? &header : NULL);
        call->service_call = 0;
    }
}

/* The request is not checked, so the checkers must allow for what it can change. */
static void allow(struct etcd_observed_call *call, struct base_bytes bytes, bool is_compressed)
{
    struct server_other *other = call->observer->flow->other;
    struct check *check = world_of(call)->check;
    uint64_t now_ns = world_of(call)->now_ns;
    enum etcd_effect effect = call->method->effect;
    char deed[100];
    char evidence[160];
    (void)snprintf(deed, sizeof deed, "called %s%s", name_of(call->method),
                   is_compressed                                   ? " with compression"
                   : call->method->kind != WIRE_REQUEST_KIND_COUNT ? " in a form that is not decoded"
                                                                   : "");
    (void)snprintf(evidence, sizeof evidence, "%s %s", other->program, deed);
    check_unobserved_because(check, evidence);
    if (effect == ETCD_READS) {
        etcd_observed_skip(call);
    } else if (effect == ETCD_COMPACTS) {
        check_unobserved_compactions(check, now_ns);
    } else if (effect == ETCD_CHANGES_MEMBERS) {
        check_unobserved_membership(check, now_ns);
    } else if (effect == ETCD_CHANGES_USERS) {
        check_unobserved_permissions(check, now_ns);
    } else if (effect == ETCD_WRITES && !other->has_keys) {
        check_unobserved_prefix(check, now_ns, (struct base_bytes){0});
    } else if (effect == ETCD_WRITES || effect == ETCD_CHANGES_ANYTHING || is_compressed ||
               !follow_service(call, bytes)) {
        server_other_unobserved(other, deed);
    }
}

static void note_alarm(const struct etcd_observed_call *call, struct base_bytes bytes)
{
    enum { ACTIVATE = 1 };
    const Pb__Scalars *request = etcd_unpack(&call->observer->arena, &pb__scalars__descriptor, bytes);
    if (request && request->first == ACTIVATE) {
        char text[128];
        (void)snprintf(text, sizeof text, "a client raises an alarm of type %" PRIu64 " for member %" PRIx64,
                       request->third, request->second);
        sim_emit_text(world_of(call), SIM_EVENT_NOTE, call->observer->member->machine->number, NULL,
                      base_bytes_of(text));
    }
}

static void on_request(struct etcd_observed_call *call, struct base_bytes bytes, bool is_compressed)
{
    if (call->method->effect == ETCD_CHANGES_ALARMS) {
        if (!is_compressed) {
            note_alarm(call, bytes);
        }
        return;
    }
    if (call->method->effect == ETCD_TRANSFERS) {
        check_observed_transfer(world_of(call)->check, world_of(call)->now_ns);
        etcd_rules_see_transfer(call->observer->member);
        return;
    }

    struct wire_request request;
    bool is_decoded =
        !is_compressed && etcd_decode_request(call->method, bytes, &call->observer->arena, &request);
    if (call->method->kind == WIRE_WATCH_CREATE) {
        etcd_observed_watch_request(call, is_decoded ? &request : NULL);
    } else if (is_decoded) {
        (void)etcd_observed_send(call, &request);
    } else {
        allow(call, bytes, is_compressed);
    }
}

static void on_reply(struct etcd_observed_call *call, struct base_bytes bytes, bool is_compressed)
{
    const struct etcd_method *method = call->method;
    struct wire_response response;
    end_service(call, is_compressed ? &(struct base_bytes){0} : &bytes);
    if (call->count == 0) {
        return;
    }
    if (method->kind == WIRE_WATCH_CREATE) {
        etcd_observed_watch_reply(call, is_compressed ? NULL : &bytes);
        return;
    }
    if (is_compressed || !etcd_decode(method->kind, (enum kv_op_kind)method->variant, bytes,
                                      &call->observer->arena, &response)) {
        etcd_observed_skip(call);
        call->count = 0;
        return;
    }
    for (uint32_t slot = 0; slot < call->count; slot++) {
        if (method->kind != WIRE_LEASE_KEEPALIVE || call->requests[slot].subject == response.lease) {
            etcd_observed_reply(call, call->requests[slot].id, &response);
            etcd_observed_remove(call, slot);
            return;
        }
    }
}

static void on_message(void *context, bool is_request, struct base_bytes bytes, bool is_compressed)
{
    struct etcd_observed_call *call = context;
    base_arena_reset(&call->observer->arena);
    (is_request ? on_request : on_reply)(call, bytes, is_compressed);
}

static void *on_begun(void *context, const char *path)
{
    const struct etcd_method *method = etcd_method_of(path);
    if (!method) {
        etcd_observer_saw_http(context, base_bytes_of(path));
    }
    if (!method || method->effect == ETCD_IGNORED) {
        return NULL;
    }
    struct etcd_observed_call *call = sim_allocate(sizeof *call);
    *call = (struct etcd_observed_call){.observer = context,
                                        .method = method,
                                        .fragments.allocator = &sim_memory};
    return call;
}

static void on_throttled(void *context)
{
    const struct etcd_observed_call *call = context;
    for (uint32_t slot = 0; call->method->kind == WIRE_WATCH_CREATE && slot < call->count; slot++) {
        check_watch_throttled(world_of(call)->check, call->observer->client, call->requests[slot].id);
    }
}

/* The error that ends a stream of renewals need not belong to any of them. */
static void on_ended(void *context, int code, const char *text)
{
    struct etcd_observed_call *call = context;
    enum wire_request_kind kind = call->method->kind;
    if (kind == WIRE_WATCH_CREATE) {
        etcd_observed_watches_end(call);
    } else if (call->count == 1 && kind != WIRE_LEASE_KEEPALIVE && code > GRPC_OK) {
        etcd_observed_reply(call, call->requests[0].id,
                            &(struct wire_response){.status = etcd_status(code, text)});
    } else if (call->count > 0) { /* The program gave up, or lost its connection. */
        count_request(call, SIM_REQUEST_UNKNOWN);
    }
    end_service(call, NULL);
    base_buffer_release(&call->fragments);
    free(call->requests);
    free(call);
}

struct grpc_tap_events etcd_observed_events(struct etcd_observer *observer)
{
    return (struct grpc_tap_events){observer, on_begun, on_message, on_throttled, on_ended, NULL};
}
