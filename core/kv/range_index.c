/* A treap ordered by (begin, id). Priorities are hashes of ids, so its shape is deterministic. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/kv/range_index.h"

#include "core/base/hash.h"
#include "core/kv/store.h"

#include <assert.h>

struct kv_range_node {
    struct kv_range_node *children[2];
    uint64_t id;
    uint64_t priority;
    struct base_bytes begin, end;
    struct base_bytes limit; /* No range of this subtree contains a greater key; empty: unlimited. */
};

static bool is_within(struct base_bytes key, struct base_bytes limit)
{
    return limit.size == 0 || (key.size > 0 && base_bytes_compare(key, limit) <= 0);
}

static struct kv_range_node *update_limit(struct kv_range_node *node)
{
    node->limit = node->end.size == 0 ? node->begin : node->end;
    if (kv_is_open_ended(node->end)) {
        node->limit.size = 0;
    }
    for (int side = 0; side < 2; side++) {
        if (node->children[side] && !is_within(node->children[side]->limit, node->limit)) {
            node->limit = node->children[side]->limit;
        }
    }
    return node;
}

static int side_of(const struct kv_range_node *node, uint64_t id, struct base_bytes begin)
{
    int order = base_bytes_compare(begin, node->begin);
    return order != 0 ? order > 0 : id > node->id;
}

static struct kv_range_node *insert(struct kv_range_node *root, struct kv_range_node *node)
{
    if (!root) {
        return update_limit(node);
    }
    int side = side_of(root, node->id, node->begin);
    struct kv_range_node *child = insert(root->children[side], node);
    if (child->priority <= root->priority) {
        root->children[side] = child;
        return update_limit(root);
    }
    root->children[side] = child->children[!side];
    child->children[!side] = update_limit(root);
    return update_limit(child);
}

void kv_range_index_add(struct kv_range_index *index, uint64_t id, struct base_bytes begin,
                        struct base_bytes end)
{
    assert(begin.size > 0);
    struct kv_range_node *node = base_alloc(index->allocator, sizeof *node);
    uint64_t priority = base_hash_u64(base_hash_u64(1, id), id);
    *node = (struct kv_range_node){.id = id, .priority = priority, .begin = begin, .end = end};
    index->root = insert(index->root, node);
}

static struct kv_range_node *join(struct kv_range_node *left, struct kv_range_node *right)
{
    if (!left || !right) {
        return left ? left : right;
    }
    if (left->priority > right->priority) {
        left->children[1] = join(left->children[1], right);
        return update_limit(left);
    }
    right->children[0] = join(left, right->children[0]);
    return update_limit(right);
}

static struct kv_range_node *erase(const struct base_allocator *allocator, struct kv_range_node *root,
                                   uint64_t id, struct base_bytes begin)
{
    assert(root);
    if (root->id == id) {
        struct kv_range_node *rest = join(root->children[0], root->children[1]);
        base_free(allocator, root, sizeof *root);
        return rest;
    }
    int side = side_of(root, id, begin);
    root->children[side] = erase(allocator, root->children[side], id, begin);
    return update_limit(root);
}

void kv_range_index_remove(struct kv_range_index *index, uint64_t id, struct base_bytes begin)
{
    index->root = erase(index->allocator, index->root, id, begin);
}

static void search(const struct kv_range_node *node, struct base_bytes key,
                   void (*visit)(void *context, uint64_t id), void *context)
{
    for (; node && is_within(key, node->limit); node = node->children[1]) {
        search(node->children[0], key, visit, context);
        if (base_bytes_compare(key, node->begin) < 0) {
            return;
        }
        if (kv_in_range(key, node->begin, node->end)) {
            visit(context, node->id);
        }
    }
}

void kv_range_index_find(const struct kv_range_index *index, struct base_bytes key,
                         void (*visit)(void *context, uint64_t id), void *context)
{
    search(index->root, key, visit, context);
}
