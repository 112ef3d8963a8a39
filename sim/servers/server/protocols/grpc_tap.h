/* Follows the gRPC calls of an HTTP/2 connection between two programs, without taking part in it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_PROTOCOLS_GRPC_TAP_H
#define SIM_SERVERS_SERVER_PROTOCOLS_GRPC_TAP_H

#include "core/base/bytes.h"

#define GRPC_TAP_PREFACE "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"

enum { GRPC_TAP_NO_STATUS = -1 };

struct grpc_tap;

/* Arguments are borrowed for the call. No callback may call the tap. */
struct grpc_tap_events {
    void *context;
    /* Returns what the other callbacks get as `call`, or NULL to skip the stream. */
    void *(*begun)(void *context, const char *path);
    void (*message)(void *call, bool is_request, struct base_bytes bytes, bool is_compressed);
    /* The server has used up a flow-control window, so it may be holding replies back. */
    void (*throttled)(void *call);
    /* The call's last callback. The code is GRPC_TAP_NO_STATUS after a reset, or when the tap is freed. */
    void (*ended)(void *call, int code, const char *text);
    /* May be NULL. Precedes the callbacks for each frame, with the size of the whole frame. */
    void (*frame)(void *context, bool is_request, size_t size);
};

struct grpc_tap *grpc_tap_new(const struct grpc_tap_events *events);
/* Accepts NULL. */
void grpc_tap_free(struct grpc_tap *tap);
/* Takes the next bytes of one direction. Returns false from the first malformed frame on. */
bool grpc_tap_feed(struct grpc_tap *tap, bool is_request, struct base_bytes bytes);

#endif
