/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/protobuf.h"

#include "core/raft/id_set.h"

static void *allocate(void *arena, size_t size)
{
    return base_arena_alloc(arena, size > 0 ? size : 1);
}

static void keep(void *arena, void *block)
{
    (void)arena;
    (void)block;
}

void *etcd_unpack(struct base_arena *arena, const ProtobufCMessageDescriptor *type, struct base_bytes bytes)
{
    ProtobufCAllocator allocator = {.alloc = allocate, .free = keep, .allocator_data = arena};
    return protobuf_c_message_unpack(type, &allocator, bytes.size, bytes.data);
}

ProtobufCBinaryData etcd_pack(struct base_arena *arena, const ProtobufCMessage *message)
{
    uint8_t *data = allocate(arena, protobuf_c_message_get_packed_size(message));
    return (ProtobufCBinaryData){.len = protobuf_c_message_pack(message, data), .data = data};
}

static void take_ids(const uint64_t *ids, size_t count, struct raft_id_set *out)
{
    for (size_t i = 0; i < count; i++) {
        if (ids[i] != RAFT_NONE && ids[i] < RAFT_APPLY_THREAD) {
            (void)raft_id_set_add(out, ids[i]);
        }
    }
}

void etcd_take_configuration(const Pb__ConfState *state, struct raft_conf_state *out)
{
    if (state) {
        take_ids(state->voters, state->n_voters, &out->voters);
        take_ids(state->learners, state->n_learners, &out->learners);
    }
}

void *etcd_array(struct base_arena *arena, size_t count, size_t size)
{
    return memset(allocate(arena, count * size), 0, count * size);
}
