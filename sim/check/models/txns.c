/* Stores a history in flat arrays that refer to each other by slot, because growing an array moves it.
 *
 * `events` lists invocations and completions in real-time order. A transaction's `invoked` and `completed` are
 * positions in that list, so "A ended before B began" is a comparison of two integers.
 *
 * The results of reads are in `pool`. Most reads of a list are prefixes of each other, and storing each would take
 * quadratic space. So a key keeps its longest read there, with spare capacity, and a read that is a prefix of it
 * or extends it shares those values (pool_share). A stored value never changes. Of two nonempty results that start
 * at the same slot, one is therefore a prefix of the other. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/models/inside.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

uint32_t *check_numbers_new(size_t count, int fill)
{
    return memset(check_resize(NULL, count + 1, sizeof(uint32_t)), fill, (count + 1) * sizeof(uint32_t));
}

struct check_txns *check_txns_new(enum check_txn_model model)
{
    struct check_txns *txns = check_resize(NULL, 1, sizeof *txns);
    *txns = (struct check_txns){.model = model};
    txns->pool = check_reserve(NULL, &txns->pool_capacity, 1, sizeof *txns->pool);
    txns->all = check_reserve(NULL, &txns->capacity, 1, sizeof *txns->all);
    return txns;
}

void check_txns_free(struct check_txns *txns)
{
    if (!txns) {
        return;
    }
    for (uint32_t i = 0; i < txns->symbol_count; i++) {
        free(txns->symbols[i]);
    }
    check_table_release(&txns->key_slots);
    check_table_release(&txns->session_slots);
    check_table_release(&txns->symbol_slots);
    free(txns->symbols);
    free(txns->pool);
    free(txns->events);
    free(txns->sessions);
    free(txns->keys);
    free(txns->steps);
    free(txns->all);
    free(txns);
}

static uint32_t symbol_slot(struct check_txns *txns, struct base_bytes text)
{
    const uint8_t *nul = text.size > 0 ? memchr(text.data, 0, text.size) : NULL;
    text.size = nul ? (size_t)(nul - text.data) : text.size;
    uint64_t hash = UINT64_C(0xcbf29ce484222325); /* FNV-1a; a collision takes the next number. */
    for (size_t i = 0; i < text.size; i++) {
        hash = (hash ^ text.data[i]) * UINT64_C(0x100000001b3);
    }
    for (uint32_t slot; (slot = check_table_find(&txns->symbol_slots, hash)) != CHECK_TABLE_NONE; hash++) {
        if (base_bytes_equal(base_bytes_of(txns->symbols[slot]), text)) {
            return slot;
        }
    }
    char *copy = check_resize(NULL, text.size + 1, 1);
    if (text.size > 0) {
        memcpy(copy, text.data, text.size);
    }
    copy[text.size] = '\0';
    txns->symbols = check_reserve(txns->symbols, &txns->symbol_capacity, txns->symbol_count + 1, sizeof copy);
    txns->symbols[txns->symbol_count] = copy;
    check_table_add(&txns->symbol_slots, hash, txns->symbol_count);
    return txns->symbol_count++;
}

int64_t check_txns_symbol(struct check_txns *txns, struct base_bytes text)
{
    return INT64_MIN + symbol_slot(txns, text);
}

const char *check_txns_symbol_text(const struct check_txns *txns, int64_t value)
{
    return value < INT64_MIN + txns->symbol_count ? txns->symbols[value - INT64_MIN] : NULL;
}

static uint32_t name_slot(struct check_txns *txns, const char *name)
{
    return name ? symbol_slot(txns, base_bytes_of(name)) : CHECK_TXN_NONE;
}

static uint32_t key_slot(struct check_txns *txns, int64_t name)
{
    uint32_t slot = check_table_find(&txns->key_slots, (uint64_t)name);
    if (slot == CHECK_TABLE_NONE) {
        slot = txns->key_count++;
        txns->keys = check_reserve(txns->keys, &txns->key_capacity, txns->key_count, sizeof *txns->keys);
        txns->keys[slot] = (struct check_txn_key){.name = name};
        check_table_add(&txns->key_slots, (uint64_t)name, slot);
    }
    return slot;
}

static uint32_t session_slot(struct check_txns *txns, int64_t name)
{
    uint32_t slot = check_table_find(&txns->session_slots, (uint64_t)name);
    if (slot == CHECK_TABLE_NONE) {
        slot = txns->session_count++;
        txns->sessions = check_reserve(txns->sessions, &txns->session_capacity, txns->session_count,
                                       sizeof *txns->sessions);
        txns->sessions[slot] = name;
        check_table_add(&txns->session_slots, (uint64_t)name, slot);
    }
    return slot;
}

static uint32_t pool_add(struct check_txns *txns, const int64_t *values, uint32_t count, uint64_t room)
{
    uint32_t first = txns->pool_count;
    txns->pool = check_reserve(txns->pool, &txns->pool_capacity, first + room, sizeof *txns->pool);
    memcpy(txns->pool + first, values, count * sizeof *values);
    txns->pool_count += (uint32_t)room;
    return first;
}

static uint32_t pool_share(struct check_txns *txns, struct check_txn_key *key, const int64_t *values,
                           uint32_t count)
{
    uint32_t common = count < key->count ? count : key->count;
    bool is_compatible = memcmp(txns->pool + key->first, values, common * sizeof *values) == 0;
    if (!is_compatible && count <= key->count) {
        return pool_add(txns, values, count, count);
    }
    if (!is_compatible || count > key->capacity) {
        key->capacity = is_compatible ? 2 * count + 2 : count;
        key->first = pool_add(txns, values, count, key->capacity);
    } else if (count > common) {
        memcpy(txns->pool + key->first + common, values + common, (count - common) * sizeof *values);
    }
    key->count = count > key->count ? count : key->count;
    return key->first;
}

static void store_result(struct check_txns *txns, struct check_txn_step *step, const struct check_step *given)
{
    step->has_result = true;
    step->count = given->count;
    if (given->count > 0 && given->offsets) {
        step->has_offsets = true;
        step->first = pool_add(txns, given->values, given->count, given->count);
        (void)pool_add(txns, given->offsets, given->count, given->count);
    } else if (given->count > 0) {
        step->first = pool_share(txns, &txns->keys[step->key], given->values, given->count);
    }
}

static void store_steps(struct check_txns *txns, uint32_t slot, const struct check_step *steps,
                        uint32_t count)
{
    struct check_txn *txn = &txns->all[slot];
    bool is_replacing = count <= txn->step_count;
    if (!is_replacing) {
        txn->first_step = txns->step_count;
        txns->steps = check_reserve(txns->steps, &txns->step_capacity, (uint64_t)txns->step_count + count,
                                    sizeof *txns->steps);
        txns->step_count += count;
    }
    txn->step_count = count;
    for (uint32_t i = 0; i < count; i++) {
        const struct check_step *given = &steps[i];
        struct check_txn_step *step = &txns->steps[txn->first_step + i];
        bool is_same_key = is_replacing && txns->keys[step->key].name == given->key;
        *step = (struct check_txn_step){.offset = given->offset,
                                        .txn = slot,
                                        .key = is_same_key ? step->key : key_slot(txns, given->key),
                                        .kind = (uint8_t)given->kind,
                                        .has_offset = given->has_offset};
        if (given->kind == CHECK_STEP_APPEND) {
            step->value = given->value;
        } else if (txn->completed != CHECK_TXN_NONE &&
                   ((given->kind == CHECK_STEP_READ && txn->outcome == CHECK_TXN_OK) ||
                    (given->kind == CHECK_STEP_POLL && (txn->outcome == CHECK_TXN_OK || given->count > 0)))) {
            store_result(txns, step, given);
        }
    }
}

static uint32_t add_event(struct check_txns *txns, uint32_t slot)
{
    txns->events = check_reserve(txns->events, &txns->event_capacity, txns->event_count + 1, sizeof slot);
    txns->events[txns->event_count] = slot;
    return txns->event_count++;
}

uint32_t check_txns_invoke(struct check_txns *txns, const struct check_txn_start *start,
                           const struct check_step *steps, uint32_t count)
{
    uint32_t slot = txns->count++;
    uint32_t session = session_slot(txns, start->session);
    uint32_t client = name_slot(txns, start->client);
    txns->all = check_reserve(txns->all, &txns->capacity, txns->count, sizeof *txns->all);
    txns->all[slot] = (struct check_txn){.id = start->id,
                                         .invoked_ns = start->time_ns,
                                         .invoked = add_event(txns, slot),
                                         .completed = CHECK_TXN_NONE,
                                         .session = session,
                                         .client = client,
                                         .member = name_slot(txns, start->member),
                                         .is_final = start->is_final};
    store_steps(txns, slot, steps, count);
    return slot;
}

void check_txns_complete(struct check_txns *txns, uint32_t slot, enum check_txn_outcome outcome,
                         uint64_t time_ns, const struct check_step *steps, uint32_t count)
{
    assert(slot < txns->count);
    struct check_txn *txn = &txns->all[slot];
    assert(txn->completed == CHECK_TXN_NONE);
    txn->completed = add_event(txns, slot);
    txn->completed_ns = time_ns;
    txn->outcome = outcome;
    if (steps) {
        store_steps(txns, slot, steps, count);
    }
}

void check_txns_set_member(struct check_txns *txns, uint32_t slot, const char *member)
{
    assert(slot < txns->count);
    txns->all[slot].member = name_slot(txns, member);
}

uint32_t check_txns_count(const struct check_txns *txns)
{
    return txns->count;
}

bool check_txns_is_full(const struct check_txns *txns)
{
    return txns->count >= 100000000 || txns->step_count >= 100000000 || txns->pool_count >= 1000000000;
}

void check_txns_finish(struct check_txns *txns)
{
    uint32_t *is_done = check_numbers_new(txns->key_count, 0);
    for (uint32_t slot = txns->count; slot-- > 0;) {
        struct check_txn *txn = &txns->all[slot];
        for (uint32_t i = txn->first_step; i < txn->first_step + txn->step_count; i++) {
            const struct check_txn_step *step = &txns->steps[i];
            if (step->kind == CHECK_STEP_READ && step->has_result && !is_done[step->key]) {
                txn->is_final = true;
                is_done[step->key] = true;
            }
        }
    }
    free(is_done);
}

void check_txns_reorder(struct check_txns *txns, const uint32_t *events, uint32_t count)
{
    assert(count == txns->event_count);
    struct check_txn *all = check_resize(NULL, txns->capacity, sizeof *all);
    uint32_t *slots = check_numbers_new(txns->count, CHECK_FILL_NONE);
    for (uint32_t event = 0, next = 0; event < count; event++) {
        uint32_t *slot = &slots[events[event]];
        if (*slot == CHECK_TXN_NONE) {
            *slot = next++;
            all[*slot] = txns->all[events[event]];
            all[*slot].invoked = event;
            for (uint32_t i = 0; i < all[*slot].step_count; i++) {
                txns->steps[all[*slot].first_step + i].txn = *slot;
            }
        } else {
            assert(all[*slot].completed != CHECK_TXN_NONE);
            all[*slot].completed = event;
        }
        txns->events[event] = *slot;
    }
    free(slots);
    free(txns->all);
    txns->all = all;
}
