/* Translation between the built-in client's messages and etcd's gRPC API. Results live in the arena. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_CODEC_H
#define SIM_SERVERS_ETCD_CODEC_H

#include "core/wire/wire.h"

/* request.c. Returns the method's path, or NULL if etcd has no such request. */
const char *etcd_encode(const struct wire_request *request, struct base_arena *arena, struct base_bytes *out);
/* etcd clears one alarm per call. `alarm` is an element of a decoded alarm list. */
const char *etcd_encode_disarm(const struct wire_member *alarm, struct base_arena *arena,
                               struct base_bytes *out);

/* reply.c. Returns false for a malformed reply. A status reply carries the commit index in
 * `result.count` and the database's size in `hash`. */
bool etcd_decode(enum wire_request_kind kind, enum kv_op_kind operation, struct base_bytes bytes,
                 struct base_arena *arena, struct wire_response *out);
/* Gives WIRE_RESPONSE when the watch is created or refused, and WIRE_WATCH for a batch. */
bool etcd_decode_watch(struct base_bytes bytes, struct base_arena *arena, struct wire_message *out);
/* An error that is not known to be free of effects becomes one whose outcome is unknown. */
enum base_status etcd_status(int grpc_code, const char *text);

#endif
