/* A gRPC client connection over simulated TCP, on libnghttp2. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_PROTOCOLS_GRPC_H
#define SIM_SERVERS_SERVER_PROTOCOLS_GRPC_H

#include "sim/servers/server/tls/stream.h"

struct grpc_channel;
struct grpc_stream;

enum grpc_code {
    GRPC_REFUSED = -3,   /* The server has not processed the stream, so any call may be sent again. */
    GRPC_MALFORMED = -2, /* These two are no statuses, and only end a call with `reply_bytes_max`. */
    GRPC_NO_STATUS = -1,
    GRPC_OK = 0,
    GRPC_CANCELLED = 1,
    GRPC_UNKNOWN = 2,
    GRPC_INVALID_ARGUMENT = 3,
    GRPC_DEADLINE_EXCEEDED = 4,
    GRPC_PERMISSION_DENIED = 7,
    GRPC_UNIMPLEMENTED = 12,
    GRPC_INTERNAL = 13,
    GRPC_UNAVAILABLE = 14,
    GRPC_UNAUTHENTICATED = 16
};

enum { GRPC_METADATA_MAX = 16 };

/* Callbacks may open, write to and cancel streams, but not free the channel. */
struct grpc_events {
    void *context;
    void (*ready)(void *context);
    void (*pong)(void *context);
    /* The server has sent GOAWAY. Open streams go on until the channel is freed. If this is NULL, the channel is
     * instead lost as soon as no unary call waits for its reply. */
    void (*draining)(void *context, bool has_too_many_pings);
    void (*message)(void *call, struct base_bytes bytes);
    /* The stream is freed afterwards. */
    void (*finished)(void *call, int code, const char *text);
    /* The last callback: open streams do not finish. `cause` is as in tls_events. */
    void (*lost)(void *context, const char *cause);
};

struct grpc_request {
    const char *path;
    const char *flag;    /* A metadata key that is sent with the value "true", or NULL. */
    const char *token;   /* Sent under the key "token", or NULL. */
    uint64_t timeout_ns; /* 0: none. */
    bool is_streaming;   /* More messages may follow the first. */
    struct base_bytes message;
    const char *metadata[GRPC_METADATA_MAX][2]; /* Further keys and values, up to the first NULL. */
    size_t
        reply_bytes_max; /* Unless it is 0, a success must have one uncompressed message of at most this size. */
    void *call;          /* Passed to the callbacks. */
};

struct grpc_channel *grpc_channel_new(struct server_node *node, uint32_t address, uint16_t port,
                                      const struct tls_options *security, const struct grpc_events *events);
void grpc_channel_free(struct grpc_channel *channel);
/* Sends what the functions below have queued. Not needed in a callback. */
void grpc_channel_flush(struct grpc_channel *channel);
void grpc_channel_pause(struct grpc_channel *channel, bool is_paused);
/* A server limits how often it accepts a ping. A probe is answered in the same way, at any interval. */
void grpc_channel_ping(struct grpc_channel *channel);
void grpc_channel_probe(struct grpc_channel *channel);
/* As linux_connection_set_timeout. Only for a channel that is not lost. */
void grpc_channel_set_timeout(const struct grpc_channel *channel, uint64_t timeout_ns);

/* Returns NULL if the connection takes no more streams. */
struct grpc_stream *grpc_stream_open(struct grpc_channel *channel, const struct grpc_request *request);
void grpc_stream_write(struct grpc_stream *stream, struct base_bytes message);
/* No callback follows, and the stream must not be used again. */
void grpc_stream_cancel(struct grpc_stream *stream);

#endif
