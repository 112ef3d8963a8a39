/* Other clients' requests, as a member receives them and replies, for observer.c, observed_calls.c and
 * observed_watches.c. A reply counts from when the member writes it, whether or not it arrives. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_OBSERVER_H
#define SIM_SERVERS_ETCD_OBSERVER_H

#include "sim/servers/etcd/etcd.h"
#include "sim/servers/etcd/request_decoder.h"
#include "sim/servers/server/others.h"
#include "sim/servers/server/protocols/grpc_tap.h"
#include "sim/world/ending/evidence/served.h"

/* One connection. */
struct etcd_observer {
    struct server_node *member;
    struct server_flow *flow;
    uint32_t client; /* For the checkers; 0 until it is needed. */
    enum { ETCD_UNDECIDED, ETCD_HTTP_1, ETCD_HTTP_2, ETCD_UNREADABLE } protocol;
    size_t preface_size;       /* While undecided: how much of HTTP/2's has arrived. */
    const char *deed;          /* Why it is unreadable. */
    struct tls_tap *decrypter; /* NULL in plain text. */
    struct grpc_tap *calls;
    struct base_buffer recent; /* The last bytes of HTTP that is not gRPC. */
    struct base_arena arena;   /* Reset for each message. */
};

/* A request that awaits its reply, or a watch. */
struct etcd_observed_request {
    uint64_t id;             /* For the checkers. 0: they do not know it, or no longer. */
    int64_t subject;         /* The lease of a renewal; the server's id of a confirmed watch. */
    bool is_confirmed;       /* A watch. */
    uint32_t progress_count; /* That the stream had requested before the watch. */
};

/* One gRPC stream. */
struct etcd_observed_call {
    struct etcd_observer *observer;
    const struct etcd_method *method;
    struct etcd_observed_request *requests; /* Oldest first. */
    uint32_t count, capacity;
    struct sim_served_call latest; /* All requests of a stream have the same method. */
    uint64_t service_call; /* The checkers' number of an open call of the lock or election service, or 0. */
    uint32_t progress_requested, progress_answered;
    struct base_buffer fragments;
    bool is_lost; /* A watch stream that cannot be followed any more. */
};

/* observer.c: the connection carries HTTP that is not gRPC, which the JSON gateway may serve. */
void etcd_observer_saw_http(struct etcd_observer *observer, struct base_bytes request);

/* observed_calls.c */
struct grpc_tap_events etcd_observed_events(struct etcd_observer *observer);
/* Tells the checkers, and appends the request to the call's. */
struct etcd_observed_request *etcd_observed_send(struct etcd_observed_call *call,
                                                 struct wire_request *request);
void etcd_observed_reply(const struct etcd_observed_call *call, uint64_t id, struct wire_response *response);
void etcd_observed_remove(struct etcd_observed_call *call, uint32_t slot);
/* Reports that a request or reply of the call goes unchecked. */
void etcd_observed_skip(const struct etcd_observed_call *call);

/* observed_watches.c. `request` and `bytes` are NULL if they cannot be decoded. */
void etcd_observed_watch_request(struct etcd_observed_call *call, struct wire_request *request);
void etcd_observed_watch_reply(struct etcd_observed_call *call, const struct base_bytes *bytes);
void etcd_observed_watches_end(struct etcd_observed_call *call);

#endif
