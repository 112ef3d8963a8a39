/* The inside of a client connection to etcd, shared by session.c, login.c, renewals.c and watches.c. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_SESSION_H
#define SIM_SERVERS_ETCD_SESSION_H

#include "sim/servers/etcd/etcd.h"
#include "sim/servers/server/protocols/grpc.h"

enum { ETCD_TOKENS_MAX = 3 }; /* Tried for one request. */

/* Starts the `call` of every gRPC stream. */
struct etcd_receiver {
    void (*message)(struct etcd_receiver *receiver, struct base_bytes bytes);
    void (*finished)(struct etcd_receiver *receiver, int code, const char *text);
    struct etcd_session *session;
};

struct etcd_login {
    struct etcd_receiver receiver;
    struct grpc_stream *stream; /* Of a client's login that awaits its reply, or NULL. */
    uint64_t sent_ns;
    bool is_in_flight;
    uint32_t step; /* Of enabling authentication. */
    uint64_t timer;
};

struct etcd_renewal {
    uint64_t id;
    int64_t lease;
};

struct etcd_renewals {
    struct etcd_receiver receiver;
    struct grpc_stream *stream; /* NULL until it is needed, and while a login is awaited. */
    uint32_t token_number;
    struct etcd_renewal *pending; /* Oldest first, which is the order of the replies. */
    uint32_t count, capacity;
    uint64_t last_id;
};

struct etcd_watches {
    struct etcd_receiver receiver;
    struct grpc_stream *stream; /* NULL without watches, and while a login is awaited. */
    uint32_t token_number;
    uint32_t token_count;
    bool has_served;          /* The server has accepted the stream's token. */
    struct etcd_watch *items; /* In the order of their creation. */
    uint32_t count, capacity;
};

struct etcd_session {
    struct server_session base;
    struct server_node *member;
    struct grpc_channel *channel;
    struct etcd_call *calls;
    struct etcd_login login;
    struct etcd_renewals renewals;
    struct etcd_watches watches[2]; /* By whether they require a leader. */
    struct base_arena arena;
};

/* session.c */
void etcd_session_deliver(const struct etcd_session *session, const struct wire_message *message);
void etcd_session_reply(const struct etcd_session *session, uint64_t id,
                        const struct wire_response *response);
/* A login has ended. What waited for it is sent, or fails with this status. */
void etcd_session_resume(struct etcd_session *session, enum base_status status);

/* login.c */
void etcd_login_connected(struct etcd_session *session);
/* Returns false if the client must log in first, and then calls etcd_session_resume later. Otherwise
 * it sets the request's token, and the number that etcd_login_refused needs. */
bool etcd_login_authorize(struct etcd_session *session, struct grpc_request *request, uint32_t *token_number);
/* The server did not accept this token. Returns whether another login can help. */
bool etcd_login_refused(struct etcd_session *session, uint32_t token_number);

/* renewals.c */
void etcd_renewals_send(struct etcd_session *session, const struct wire_request *request);
void etcd_renewals_resume(struct etcd_session *session, enum base_status status);

/* watches.c: takes creations, cancellations and requests for progress. */
void etcd_watches_send(struct etcd_session *session, const struct wire_request *request);
void etcd_watches_resume(struct etcd_session *session, enum base_status status);
void etcd_watches_release(struct etcd_session *session);

/* security.c: how to connect to the session's member. */
struct tls_options etcd_session_security(const struct etcd_session *session, uint16_t *port);
/* Halts the run if the cause is TLS that the scenario's own flags have set up. */
void etcd_check_foreign_tls(const struct etcd_session *session, const char *cause);

static inline bool etcd_is_monitor(const struct etcd_session *session)
{
    return session->base.address == SERVER_LOOPBACK;
}

#endif
