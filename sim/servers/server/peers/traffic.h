/* Turns the bytes that members write to each other into messages, and tells when each message arrives.
 *
 * The input is plain data, so that a recorded boot can be decoded again in another style. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_PEERS_TRAFFIC_H
#define SIM_SERVERS_SERVER_PEERS_TRAFFIC_H

#include "sim/servers/server/peers/connection.h"

enum server_carrier { SERVER_BY_TCP, SERVER_BY_UDP, SERVER_BY_MAELSTROM };

enum server_piece_kind {
    SERVER_PIECE_SENT,
    SERVER_PIECE_ARRIVED, /* For TCP, only the size counts. */
    SERVER_PIECE_CLOSED   /* One end of a connection is gone. */
};

/* Something that has happened between two members. */
struct server_piece {
    enum server_piece_kind kind;
    enum server_carrier carrier;
    uint32_t from;
    uint32_t to;
    uint64_t serial;     /* The number of a datagram or a line; equal at both ends. */
    uint64_t connection; /* This and the next two are 0 without TCP. */
    bool is_from_initiator;
    uint16_t port;   /* On which the connection was accepted. */
    bool is_foreign; /* Another program than the server has opened the connection, so all of it is ignored. */
    struct base_bytes bytes;
};

struct server_peer_message {
    struct server_decoded decoded;
    uint32_t from;
    uint32_t to;
    uint16_t port;
    uint64_t connection;
    uint64_t channel; /* Equal for the messages of one call, or else of one connection. */
};

/* Each message has a *note*: zeroed memory that the listener fills when the message is sent, and gets back when it
 * arrives. A datagram may arrive several times. */
struct server_traffic_listener {
    void *context;
    size_t note_size;
    void (*sent)(void *context, const struct server_peer_message *message, void *note);
    /* `note` is NULL for a datagram that was sent too long ago. */
    void (*arrived)(void *context, const void *note);
    void (*closed)(void *context, const struct server_piece *piece); /* Both ends are gone. May be NULL. */
};

struct server_traffic;

struct server_traffic *server_traffic_new(struct server_text_style style,
                                          const struct server_traffic_listener *listener);
/* Accepts NULL. */
void server_traffic_free(struct server_traffic *traffic);
void server_traffic_see(struct server_traffic *traffic, const struct server_piece *piece);

#endif
