/* A TCP connection of the simulator's own clients, in plain text or under TLS. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_TLS_STREAM_H
#define SIM_SERVERS_SERVER_TLS_STREAM_H

#include "sim/servers/server/state.h"

struct tls_stream;

struct tls_options {
    bool is_on;
    char host[SERVER_HOST_MAX]; /* The name that the server must prove; empty accepts any certificate. */
    const char *user;           /* See tls_identify. Static. */
    bool offers_http2;
    bool is_anonymous; /* It presents no certificate. */
};

/* The callbacks may send and close. */
struct tls_events {
    void *context;
    void (*connected)(void *context); /* After the handshake, if there is one. */
    void (*data)(void *context, struct base_bytes bytes);
    /* `cause` is "" at the end of the stream, and starts with "TLS: " if that layer failed. The stream is
     * freed when this returns. */
    void (*closed)(void *context, const char *cause);
};

/* The node supplies the certificate, and the wall clock against which the server's is checked. */
struct tls_stream *tls_connect(struct server_node *node, uint32_t address, uint16_t port,
                               const struct tls_options *options, const struct tls_events *events);
/* Switches an established plain connection to TLS. `connected` is called again. */
void tls_start(struct tls_stream *stream, const struct tls_options *options);
/* Queues any amount, also before `connected`. */
void tls_send(struct tls_stream *stream, struct base_bytes bytes);
/* As linux_connection_set_timeout. */
void tls_set_timeout(const struct tls_stream *stream, uint64_t timeout_ns);
/* No callback follows. */
void tls_close(struct tls_stream *stream);

#endif
