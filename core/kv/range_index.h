/* An interval tree of key ranges: finds those that contain a key without visiting the others. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_KV_RANGE_INDEX_H
#define CORE_KV_RANGE_INDEX_H

#include "core/base/bytes.h"

struct kv_range_node;

struct kv_range_index {
    const struct base_allocator *allocator;
    struct kv_range_node *root;
};

/* `begin` and `end` are as in struct kv_op, and are borrowed until removal. `id` must be new. */
void kv_range_index_add(struct kv_range_index *index, uint64_t id, struct base_bytes begin,
                        struct base_bytes end);
/* The range must be present. An empty index holds no memory. */
void kv_range_index_remove(struct kv_range_index *index, uint64_t id, struct base_bytes begin);
/* Calls `visit`, which must not change the index, for each range that contains `key`. */
void kv_range_index_find(const struct kv_range_index *index, struct base_bytes key,
                         void (*visit)(void *context, uint64_t id), void *context);

#endif
