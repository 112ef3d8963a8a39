/* Recognises the one transaction that a register has. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_CLIENT_SWAP_H
#define SIM_CHECK_CLIENT_SWAP_H

#include "core/wire/wire.h"

/* Whether it asks that one key has a certain value or, with any other target, that it is absent. */
static inline bool check_compare_is_plain(const struct kv_compare *compare)
{
    bool wants_absence = compare->target != KV_COMPARE_LEASE && compare->number == 0;
    return compare->relation == KV_EQUAL && compare->range_end.size == 0 &&
           (compare->target == KV_COMPARE_VALUE || wants_absence);
}

/* Whether it is a compare-and-swap: one plain comparison, and one put of the same key. */
static inline bool check_op_is_swap(const struct kv_op *op)
{
    const struct kv_txn *txn = op->txn;
    if (op->kind != KV_TXN || txn->compare_count != 1 || txn->success_count != 1 || txn->failure_count != 0) {
        return false;
    }
    const struct kv_op *put = txn->success;
    return check_compare_is_plain(txn->compares) && put->kind == KV_PUT && put->flags == 0 &&
           put->lease == 0 && base_bytes_equal(txn->compares->key, put->key);
}

#endif
