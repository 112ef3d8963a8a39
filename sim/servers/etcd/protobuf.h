/* protobuf-c with an arena for its memory. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_PROTOBUF_H
#define SIM_SERVERS_ETCD_PROTOBUF_H

#include "core/base/arena.h"
#include "core/raft/types.h"

#include <messages.pb-c.h>

/* Returns NULL if the bytes are malformed. */
void *etcd_unpack(struct base_arena *arena, const ProtobufCMessageDescriptor *type, struct base_bytes bytes);
ProtobufCBinaryData etcd_pack(struct base_arena *arena, const ProtobufCMessage *message);
/* Zeroed. */
void *etcd_array(struct base_arena *arena, size_t count, size_t size);
/* Adds to `out`. `state` may be NULL. */
void etcd_take_configuration(const Pb__ConfState *state, struct raft_conf_state *out);

static inline struct base_bytes etcd_bytes(ProtobufCBinaryData data)
{
    return (struct base_bytes){.data = data.data, .size = data.len};
}

static inline ProtobufCBinaryData etcd_binary(struct base_bytes bytes)
{
    /* protobuf-c copies from the pointer even when the field is empty. */
    return (ProtobufCBinaryData){.len = bytes.size,
                                 .data =
                                     (uint8_t *)(bytes.size > 0 ? (uintptr_t)bytes.data : (uintptr_t) "")};
}

#endif
