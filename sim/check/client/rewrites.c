/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/rewrites.h"

#include <assert.h>

static bool covers(const struct kv_op *write, const struct seen_key *key)
{
    return check_range_has(write->key, write->range_end, key->name);
}

void check_sequence_add(struct seen_sequence *sequence, const struct kv_op *op,
                        const struct kv_result *result)
{
    if (op->kind == KV_PUT || op->kind == KV_DELETE_RANGE) {
        *CHECK_PUSH(sequence->writes) = op;
    }
    for (uint32_t slot = 0; op->kind == KV_TXN && slot < result->result_count; slot++) {
        check_sequence_add(sequence, result->succeeded ? &op->txn->success[slot] : &op->txn->failure[slot],
                           &result->results[slot]);
    }
}

uint32_t check_sequence_last(const struct seen_sequence *sequence, const struct seen_key *key)
{
    assert(sequence->done <= sequence->writes.count);
    for (uint32_t slot = sequence->done; slot-- > 0;) {
        if (covers(sequence->writes.at[slot], key)) {
            return slot;
        }
    }
    return UINT32_MAX;
}

bool check_sequence_undoes(const struct seen_sequence *sequence, uint32_t slot, const struct seen_key *key)
{
    assert(slot < sequence->writes.count);
    bool is_put = sequence->writes.at[slot]->kind == KV_PUT;
    for (uint32_t later = slot + 1; later < sequence->writes.count; later++) {
        if ((is_put || sequence->writes.at[later]->kind == KV_PUT) &&
            covers(sequence->writes.at[later], key)) {
            return true;
        }
    }
    return false;
}

bool check_sequence_did(const struct seen_sequence *sequence, enum kv_op_kind kind,
                        const struct seen_key *key)
{
    for (uint32_t slot = 0; slot < sequence->done; slot++) {
        if (sequence->writes.at[slot]->kind == kind && covers(sequence->writes.at[slot], key)) {
            return true;
        }
    }
    return false;
}

void check_rewrites_mark(struct seen_write *write)
{
    for (uint32_t slot = 0; slot < write->intents.count; slot++) {
        const struct seen_intent *removal = &write->intents.at[slot];
        struct base_bytes end = removal->range_end ? removal->range_end->name : (struct base_bytes){0};
        for (uint32_t other = 0; removal->is_delete && other < write->intents.count; other++) {
            struct seen_intent *put = &write->intents.at[other];
            put->is_rewrite |= !put->is_delete && check_range_has(removal->key->name, end, put->key->name);
        }
    }
}
