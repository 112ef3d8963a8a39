/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/consistency.h"

enum { HAS_SERIALIZABLE = 1, HAS_OTHER = 2 };

static unsigned operations_in(const struct kv_op *op)
{
    if (op->kind == KV_RANGE && (op->flags & KV_SERIALIZABLE)) {
        return HAS_SERIALIZABLE;
    }
    if (op->kind != KV_TXN || !op->txn) {
        return HAS_OTHER;
    }

    unsigned found = 0;
    for (uint32_t slot = 0; slot < op->txn->success_count; slot++) {
        found |= operations_in(&op->txn->success[slot]);
    }
    for (uint32_t slot = 0; slot < op->txn->failure_count; slot++) {
        found |= operations_in(&op->txn->failure[slot]);
    }
    return found;
}

bool check_is_serializable(const struct kv_op *op)
{
    return operations_in(op) == HAS_SERIALIZABLE;
}

bool check_only_compares(const struct kv_op *op)
{
    return operations_in(op) == 0;
}
