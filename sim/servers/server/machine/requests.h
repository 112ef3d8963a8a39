/* The server target's side of sim/world/programs/request_point.h. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_MACHINE_REQUESTS_H
#define SIM_SERVERS_SERVER_MACHINE_REQUESTS_H

#include "sim/servers/server/state.h"

/* Whether the bytes are whole HTTP/2 frames, none of which carries data or ends a stream. gRPC clients send more of
 * these than requests. */
bool server_is_http2_control(struct base_bytes bytes);
/* Notes what the current system call sends, in a stream or a datagram. */
void server_requests_tap(struct server_node *node, const struct linux_tap *event);
/* Passes the point if this call has just sent a request. */
void server_requests_pass(struct server_node *node, const struct linux_call *call);

#endif
