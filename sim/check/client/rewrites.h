/* Transactions that both put and delete one key. etcd rejects most of them, but overlooks deletes that are
 * open-ended or nested, and then applies the writes in order under one revision. A key's versions hold only
 * its state at the end of that revision. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_CLIENT_REWRITES_H
#define SIM_CHECK_CLIENT_REWRITES_H

#include "sim/check/client/state.h"

/* The puts and deletes in the branches that a request took, in order. */
struct seen_sequence {
    CHECK_LIST(const struct kv_op *) writes;
    uint32_t done; /* How many precede the operation that is being checked. */
};

/* `result` has the request's shape. */
void check_sequence_add(struct seen_sequence *sequence, const struct kv_op *op,
                        const struct kv_result *result);
/* The slot of the last write that is done and covers the key, or UINT32_MAX. */
uint32_t check_sequence_last(const struct seen_sequence *sequence, const struct seen_key *key);
/* Whether a later write undoes what the one in `slot` does to the key. */
bool check_sequence_undoes(const struct seen_sequence *sequence, uint32_t slot, const struct seen_key *key);
/* Whether a write of this kind that covers the key is done. */
bool check_sequence_did(const struct seen_sequence *sequence, enum kv_op_kind kind,
                        const struct seen_key *key);

/* Sets `is_rewrite` in the intents of a new write. */
void check_rewrites_mark(struct seen_write *write);

#endif
