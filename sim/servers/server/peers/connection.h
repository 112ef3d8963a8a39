/* Decodes the messages of one TCP connection or datagram between two members. The first bytes decide the framing:
 *
 *     HTTP/2's preface                      gRPC, with Protocol Buffers
 *     CONNECT, or gob's type "Request"      Go's net/rpc
 *     a request line of HTTP/1              bodies of JSON or text
 *     a length of 4 or 8 bytes, then text   JSON or text after each length
 *     a small number, then a map            the calls of hashicorp/raft, in MessagePack
 *     a map or an array of MessagePack      values of MessagePack
 *     other text                            JSON values and lines
 *
 * A message is reported with the first byte after which its receiver could act on it, such as JSON's closing bracket. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_PEERS_CONNECTION_H
#define SIM_SERVERS_SERVER_PEERS_CONNECTION_H

#include "sim/servers/server/peers/value.h"

enum server_framing {
    SERVER_FRAMING_UNKNOWN,
    SERVER_FRAMING_LINES,
    SERVER_FRAMING_LENGTHS,
    SERVER_FRAMING_HTTP,
    SERVER_FRAMING_NET_RPC,
    SERVER_FRAMING_GRPC,
    SERVER_FRAMING_MSGPACK,
    SERVER_FRAMING_MSGPACK_CALLS,
    SERVER_FRAMING_DATAGRAMS,
    SERVER_FRAMING_MAELSTROM
};

/* Plain text does not say how it is divided, so the learner of a protocol tries several ways. */
struct server_text_style {
    const char *separators; /* Between words; static. */
    bool ends_with_write;   /* A message needs no newline. */
    bool is_wrapped;        /* The line is the longest string of an object of JSON. */
};

/* Everything in it is borrowed for the callback. */
struct server_decoded {
    enum server_framing framing;
    bool is_from_initiator;
    uint64_t end;                    /* The offset after its last byte, in its direction. */
    bool is_reply;                   /* Only a framing with calls knows that. */
    uint64_t call;                   /* Equal in a request and its replies; 0 without calls. */
    const char *route;               /* The call's path or method; "" without one. */
    const struct server_value *body; /* NULL for bytes that cannot be read. */
};

/* Shared by all connections of a run. */
struct server_decoding {
    struct server_text_style style;
    struct server_values values;
    void *context;
    void (*message)(void *context, const struct server_decoded *message);
};

struct server_peer_connection;

struct server_peer_connection *server_peer_connection_new(struct server_decoding *decoding);
void server_peer_connection_free(struct server_peer_connection *connection);
/* Takes one write. After malformed bytes, each later write is reported as a message without a body. */
void server_peer_connection_feed(struct server_peer_connection *connection, bool is_from_initiator,
                                 struct base_bytes bytes);

/* Each reports exactly one message. */
void server_decode_datagram(struct server_decoding *decoding, struct base_bytes bytes);
void server_decode_maelstrom(struct server_decoding *decoding, struct base_bytes line);

#endif
