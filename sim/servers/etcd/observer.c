/* Finds out what another client speaks to a member. gRPC is decoded, also under TLS. The JSON gateway turns each
 * request into gRPC on a connection from the member to itself, so that connection is decoded instead. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/observer.h"

#include "sim/base/affixes.h"
#include "sim/base/memory.h"
#include "sim/check/client/other_clients.h"

#include <stdio.h>
#include <stdlib.h>

enum { TLS_HANDSHAKE = 22 };

static struct etcd_member *member_of(const struct etcd_observer *observer)
{
    return observer->member->driver_state;
}

void etcd_observer_saw_http(struct etcd_observer *observer, struct base_bytes request)
{
    static const char members[] = "/v2/members"; /* The rest of that API has a store of its own. */
    struct sim_world *world = observer->member->world;
    struct base_buffer *recent = &observer->recent;
    member_of(observer)->has_http_client = true;
    server_buffer_add(recent, request);
    for (size_t at = 0; at + strlen(members) <= recent->size; at++) {
        if (memcmp(recent->data + at, members, strlen(members)) == 0) {
            char evidence[100];
            (void)snprintf(evidence, sizeof evidence, "%s used %s", observer->flow->other->program, members);
            check_unobserved_because(world->check, evidence);
            check_unobserved_membership(world->check, world->now_ns);
        }
    }
    server_buffer_drop(recent, recent->size >= strlen(members) ? recent->size - strlen(members) + 1 : 0);
}

/* Returns false if the client's bytes may do what the checkers cannot follow. */
static bool read_plain(struct etcd_observer *observer, const struct linux_tap *event, struct base_bytes bytes)
{
    bool is_request = event->kind == LINUX_TAP_DELIVERED;
    if (bytes.size == 0) {
        return true;
    }
    if (event->port ==
        etcd_peer_port(observer->member)) { /* Anything else could be a Raft message or a renewal. */
        return !is_request ||
               (sim_bytes_have_at(bytes, 0, "GET ") && !sim_bytes_have_at(bytes, 0, "GET /raft/stream"));
    }
    if (observer->protocol == ETCD_UNDECIDED) {
        for (size_t i = 0; is_request && i < bytes.size && observer->protocol == ETCD_UNDECIDED; i++) {
            if (bytes.data[i] != (uint8_t)GRPC_TAP_PREFACE[observer->preface_size++]) {
                observer->protocol = ETCD_HTTP_1;
            } else if (observer->preface_size == strlen(GRPC_TAP_PREFACE)) {
                observer->protocol = ETCD_HTTP_2;
            }
        }
    }
    if (observer->protocol == ETCD_HTTP_1 && is_request) {
        etcd_observer_saw_http(observer, bytes);
    }
    return observer->protocol == ETCD_HTTP_1 || grpc_tap_feed(observer->calls, is_request, bytes);
}

static struct etcd_observer *observer_new(struct server_node *node, struct server_flow *flow,
                                          uint8_t first_byte)
{
    struct etcd_observer *observer = sim_allocate(sizeof *observer);
    *observer = (struct etcd_observer){.member = node, .flow = flow, .recent.allocator = &sim_memory};
    const struct grpc_tap_events events = etcd_observed_events(observer);
    observer->calls = grpc_tap_new(&events);
    base_arena_init(&observer->arena, &sim_memory);
    if (first_byte == TLS_HANDSHAKE) {
        observer->decrypter = tls_tap_new(&member_of(observer)->draws, false);
    }
    return observer;
}

static void give_up(struct etcd_observer *observer, const char *deed)
{
    observer->protocol = ETCD_UNREADABLE;
    observer->deed = deed;
    grpc_tap_free(observer->calls);
    observer->calls = NULL;
}

void etcd_observe(struct server_node *node, struct server_flow *flow, const struct linux_tap *event)
{
    bool is_request = event->kind == LINUX_TAP_DELIVERED;
    if (!flow->is_initiator) { /* Of all that etcd connects to, only a peer can change the store. */
        if (is_request && event->peer_port == ETCD_PEER_PORT) {
            server_other_unobserved(flow->other, "answered a member as its peer");
        }
        return;
    }
    if (!flow->driver_state) {
        flow->driver_state = observer_new(node, flow, event->bytes.data[0]);
    }
    struct etcd_observer *observer = flow->driver_state;
    struct base_buffer plain = {.allocator = &sim_memory};
    bool is_readable = observer->protocol != ETCD_UNREADABLE;
    if (is_readable && observer->decrypter &&
        !tls_tap_feed(observer->decrypter, is_request, event->bytes, &plain)) {
        give_up(observer, "used TLS other than a full handshake of version 1.3 with X25519, P-256 or P-384");
    } else if (is_readable &&
               !read_plain(observer, event, observer->decrypter ? base_buffer_view(&plain) : event->bytes)) {
        give_up(observer, event->port == etcd_peer_port(observer->member) ? "wrote to a member's peer port"
                                                                          : "sent malformed HTTP/2");
    }
    base_buffer_release(&plain);
    /* The gateway connects when the member starts, but is idle until it has a client. */
    bool is_idle = flow->other->is_servers_own && !member_of(observer)->has_http_client;
    if (observer->protocol == ETCD_UNREADABLE && !is_idle) {
        server_other_unobserved(flow->other, observer->deed);
    }
}

void etcd_forget_flow(struct server_flow *flow)
{
    struct etcd_observer *observer = flow->driver_state;
    grpc_tap_free(observer->calls);
    tls_tap_free(observer->decrypter);
    base_buffer_release(&observer->recent);
    base_arena_release(&observer->arena);
    free(observer);
}

void etcd_find_gateway(struct server_node *node, const struct linux_tap *event)
{
    struct etcd_member *member = node->driver_state;
    /* In a container, the entry script's own requests look the same, and may go to any member. */
    bool is_for_member = node->container || server_is_local(node, event->peer_address);
    if (event->kind == LINUX_TAP_SENT && event->is_initiator && is_for_member && event->pid != 0 &&
        event->pid == node->pid) {
        if (!member->gateway) {
            member->gateway = server_other_new(node, "the JSON gateway");
            member->gateway->is_servers_own = true;
            member->gateway->is_running = false; /* Each request that cannot be decoded stands alone. */
        }
        server_other_add_connection(member->gateway, event);
    }
}

/* These rewrite a stopped member's database, and the checkers hold them to keeping its contents. */
bool etcd_keeps_data(const struct server_command *command)
{
    return command->binary->is_tool &&
           (etcd_has_flag(command, "defrag") || etcd_has_flag(command, "hashkv") ||
            etcd_has_flag(command, "migrate"));
}
