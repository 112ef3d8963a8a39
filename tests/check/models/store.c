/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/check/models/store.h"

#include "sim/base/memory.h"
#include "sim/base/random.h"

#include <stdlib.h>
#include <string.h>

/* As in Elle's generator, a few keys are active, and each retires after WRITES appends. */
enum { CLIENTS = 10, ACTIVE = 10, WRITES = 32, STEPS = 4, LENGTH = WRITES + 2, ACCOUNTS = 5, REPLICAS = 3 };

struct key {
    int64_t values[LENGTH];
    uint32_t commits[LENGTH]; /* When each was committed. */
    uint32_t count;
    uint32_t issued;
    bool is_seen;          /* Somebody has read its last value. */
    uint32_t head;         /* Of a queue. */
    uint32_t settled;      /* The length at the last acknowledged write, */
    uint32_t settled_tick; /* and when that was. */
    uint32_t positions[CLIENTS];
};

struct client {
    struct check_step steps[STEPS];
    int64_t values[STEPS][LENGTH + STEPS];
    int64_t offsets[STEPS][LENGTH];
    uint32_t count;
    uint32_t done; /* Steps executed; count + 1 once it has ended in the store. */
    uint32_t slot;
    uint32_t began;
    int64_t session;
    enum check_txn_outcome outcome;
    bool is_busy;
    bool is_doomed;
};

struct store {
    const struct store_options *options;
    struct check_txns *txns;
    struct sim_random random;
    struct key *keys;
    uint32_t key_count;
    uint32_t key_capacity;
    uint32_t active[ACTIVE];
    struct client clients[CLIENTS];
    int64_t balances[ACCOUNTS];
    uint32_t tick;
    bool has_struck;
};

static uint32_t below(struct store *store, uint32_t bound)
{
    return (uint32_t)sim_random_below(&store->random, bound);
}

static uint32_t add_key(struct store *store)
{
    store->keys = sim_grow(store->keys, &store->key_capacity, store->key_count + 1, sizeof *store->keys);
    store->keys[store->key_count] = (struct key){0};
    return store->key_count++;
}

static bool strikes(struct store *store, const struct client *client, enum store_bug bug)
{
    bool is_due = store->options->bug == bug && !store->has_struck && client->outcome == CHECK_TXN_OK &&
                  client->count == 1 && check_txns_count(store->txns) > store->options->count / 2;
    store->has_struck |= is_due;
    return is_due;
}

static void plan_step(struct store *store, struct check_step *step)
{
    enum check_txn_model model = store->options->model;
    uint32_t *active = &store->active[below(store, store->options->is_contended ? 2 : ACTIVE)];
    *step =
        (struct check_step){.kind = below(store, 2) ? CHECK_STEP_APPEND : CHECK_STEP_READ, .key = *active};
    if (model == CHECK_TXN_BANK) {
        step->key = step->kind == CHECK_STEP_APPEND ? below(store, ACCOUNTS) : 0;
        step->has_offset = step->kind == CHECK_STEP_APPEND;
        step->offset = below(store, ACCOUNTS);
        step->value = 1 + below(store, 5);
    } else if (step->kind == CHECK_STEP_APPEND) {
        step->value = ++store->keys[*active].issued;
        *active = step->value == WRITES ? add_key(store) : *active;
        step->value -= model == CHECK_TXN_COUNTER && store->options->bug == STORE_CORRECT ? WRITES / 2 : 0;
    } else if (model == CHECK_TXN_QUEUE || (model == CHECK_TXN_LOG && below(store, 2))) {
        step->kind = CHECK_STEP_POLL;
    }
}

static void invoke(struct store *store, struct client *client)
{
    bool is_unknown = below(store, 100) < store->options->unknown_percent;
    client->is_doomed = below(store, is_unknown ? 2 : 20) == 0;
    client->outcome = is_unknown ? CHECK_TXN_UNKNOWN : client->is_doomed ? CHECK_TXN_FAILED : CHECK_TXN_OK;
    client->count = store->options->model == CHECK_TXN_LIST_APPEND ? 1 + below(store, STEPS) : 1;
    client->done = 0;
    client->began = store->tick;
    client->is_busy = true;
    for (uint32_t i = 0; i < client->count; i++) {
        plan_step(store, &client->steps[i]);
    }
    if (client->steps[0].kind == CHECK_STEP_POLL && store->options->bug != STORE_CORRECT && is_unknown) {
        client->outcome = CHECK_TXN_FAILED; /* An unknown dequeue would excuse the bug. */
        client->is_doomed = true;
    }
    struct check_txn_start start = {.id = check_txns_count(store->txns),
                                    .session = client->session,
                                    .time_ns = store->tick * UINT64_C(137911)};
    client->slot = check_txns_invoke(store->txns, &start, client->steps, client->count);
    if (client->outcome == CHECK_TXN_UNKNOWN) { /* The client gives up at once; the store goes on. */
        check_txns_complete(store->txns, client->slot, CHECK_TXN_UNKNOWN, start.time_ns, NULL, 0);
        client->session += below(store, 2) ? CLIENTS : 0;
    }
}

static void read_key(struct store *store, struct client *client, uint32_t slot, uint32_t snapshot)
{
    struct check_step *step = &client->steps[slot];
    struct key *key = &store->keys[step->key];
    int64_t *values = client->values[slot];
    key->is_seen = true;
    step->values = values;
    for (step->count = 0; step->count < key->count && key->commits[step->count] <= snapshot; step->count++) {
        values[step->count] = key->values[step->count];
    }
    if (key->settled > 0 && key->settled_tick < client->began && strikes(store, client, STORE_LAGS)) {
        step->count = store->options->model == CHECK_TXN_COUNTER ? 0 : key->settled - 1;
    }
    for (uint32_t i = 0; i < slot; i++) {
        if (client->steps[i].kind == CHECK_STEP_APPEND && client->steps[i].key == step->key) {
            values[step->count++] = client->steps[i].value;
        }
    }
    if (store->options->model == CHECK_TXN_COUNTER) {
        values[0] = step->count > 0 ? values[0] : 0;
        for (; step->count > 1; step->count--) {
            values[0] += values[step->count - 1];
        }
        step->count = 1;
    }
}

static void poll_key(struct store *store, struct client *client, uint32_t limit)
{
    struct check_step *step = &client->steps[0];
    struct key *key = &store->keys[step->key];
    bool is_log = store->options->model == CHECK_TXN_LOG;
    uint32_t *position = is_log ? &key->positions[client - store->clients] : &key->head;
    step->values = client->values[0];
    key->is_seen = true;
    step->offsets = is_log ? client->offsets[0] : NULL;
    for (step->count = 0; step->count < limit && *position < key->count; step->count++) {
        client->offsets[0][step->count] = *position;
        client->values[0][step->count] = key->values[(*position)++];
    }
}

static void write_key(struct store *store, struct client *client, struct check_step *step)
{
    struct key *key = &store->keys[step->key];
    step->has_offset = store->options->model == CHECK_TXN_LOG && store->options->bug != STORE_SWAPS;
    step->offset = key->count;
    uint32_t copies = strikes(store, client, STORE_LOSES)        ? 0
                      : strikes(store, client, STORE_DUPLICATES) ? 2
                                                                 : 1;
    for (; copies > 0; copies--) {
        key->commits[key->count] = store->tick;
        key->values[key->count++] = step->value;
    }
    /* Concurrent dequeues would hide a swap, so it waits for one that only the drain will see. */
    bool is_safe =
        store->options->model != CHECK_TXN_QUEUE || (step->value == WRITES && key->count > key->head + 4);
    if (is_safe && !key->is_seen && key->settled > 0 && key->settled + 1 == key->count &&
        key->settled_tick < client->began && strikes(store, client, STORE_SWAPS)) {
        key->values[key->count - 1] = key->values[key->count - 2];
        key->values[key->count - 2] = step->value;
    }
    key->is_seen = false;
}

static void transfer(struct store *store, struct client *client)
{
    struct check_step *step = &client->steps[0];
    if (step->kind == CHECK_STEP_READ) {
        step->values = memcpy(client->values[0], store->balances, sizeof store->balances);
        step->count = ACCOUNTS;
    } else if (store->balances[step->key] >= step->value) {
        store->balances[step->key] -= step->value;
        store->balances[step->offset] += strikes(store, client, STORE_LOSES) ? 0 : step->value;
    } else if (client->outcome == CHECK_TXN_OK) {
        client->outcome = CHECK_TXN_FAILED;
    }
}

static void commit(struct store *store, struct client *client)
{
    for (uint32_t i = 0; i < client->count && store->options->isolation != STORE_STRICT; i++) {
        /* The first committer wins. Read committed needs that only where a read showed the own append. */
        const struct key *key = &store->keys[client->steps[i].key];
        bool is_exposed = store->options->isolation == STORE_SNAPSHOT;
        for (uint32_t k = i + 1; k < client->count; k++) {
            is_exposed |=
                client->steps[k].kind == CHECK_STEP_READ && client->steps[k].key == client->steps[i].key;
        }
        client->is_doomed |= client->steps[i].kind == CHECK_STEP_APPEND && is_exposed && key->count > 0 &&
                             key->commits[key->count - 1] > client->began;
    }
    if (client->is_doomed) {
        client->outcome = client->outcome == CHECK_TXN_OK ? CHECK_TXN_FAILED : client->outcome;
        return;
    }
    if (store->options->model == CHECK_TXN_BANK) {
        transfer(store, client);
        return;
    }
    for (uint32_t i = 0; i < client->count && store->options->isolation == STORE_STRICT; i++) {
        if (client->steps[i].kind == CHECK_STEP_READ) {
            read_key(store, client, i, store->tick);
        } else if (client->steps[i].kind == CHECK_STEP_POLL) {
            poll_key(store, client, store->options->model == CHECK_TXN_LOG ? 3 : 1);
        }
    }
    for (uint32_t i = 0; i < client->count; i++) {
        if (client->steps[i].kind == CHECK_STEP_APPEND) {
            write_key(store, client, &client->steps[i]);
        }
    }
}

static void acknowledge(struct store *store, struct client *client)
{
    struct key *key = &store->keys[client->steps[0].key];
    bool is_write = client->steps[0].kind == CHECK_STEP_APPEND;
    if (is_write && strikes(store, client, STORE_DENIES)) {
        client->outcome = CHECK_TXN_FAILED;
    }
    if (is_write && client->outcome == CHECK_TXN_OK && store->options->model != CHECK_TXN_BANK) {
        key->settled = (uint32_t)client->steps[0].offset + 1;
        key->settled_tick = store->tick;
    }
    if (client->outcome != CHECK_TXN_UNKNOWN) {
        check_txns_complete(store->txns, client->slot, client->outcome, store->tick * UINT64_C(137911),
                            client->outcome == CHECK_TXN_OK ? client->steps : NULL, client->count);
    }
    client->is_busy = false;
}

static void advance(struct store *store, struct client *client)
{
    enum store_isolation isolation = store->options->isolation;
    if (client->done > client->count) {
        acknowledge(store, client);
    } else if (client->done == client->count) {
        commit(store, client);
    } else if (client->steps[client->done].kind == CHECK_STEP_READ && isolation != STORE_STRICT) {
        read_key(store, client, client->done, isolation == STORE_SNAPSHOT ? client->began : store->tick);
    }
    client->done++;
}

static void read_finally(struct store *store, uint32_t key, uint32_t replica)
{
    static const char *const members[REPLICAS] = {"m1", "m2", "m3"};
    bool is_queue = store->options->model == CHECK_TXN_QUEUE;
    struct client *client = &store->clients[0];
    struct check_step *step = &client->steps[0];
    *client = (struct client){.count = 1, .outcome = CHECK_TXN_OK, .began = ++store->tick};
    *step = (struct check_step){.kind = is_queue ? CHECK_STEP_POLL : CHECK_STEP_READ, .key = key};
    struct check_txn_start start = {.id = check_txns_count(store->txns),
                                    .session = -1,
                                    .client = "the \"last\" client",
                                    .member = members[replica],
                                    .time_ns = store->tick * UINT64_C(137911),
                                    .is_final = true};
    uint32_t slot = check_txns_invoke(store->txns, &start, step, 1);
    if (is_queue) {
        poll_key(store, client, LENGTH);
    } else {
        read_key(store, client, 0, store->tick);
    }
    step->count -= replica == 1 && step->count > 0 && strikes(store, client, STORE_DIVERGES);
    check_txns_complete(store->txns, slot, CHECK_TXN_OK, start.time_ns, step, 1);
}

struct check_txns *store_run(const struct store_options *options, bool *has_struck)
{
    struct store *store = sim_allocate(sizeof *store);
    struct check_txns *txns = store->txns = check_txns_new(options->model);
    store->options = options;
    sim_random_init(&store->random, options->seed, 0, 0, SIM_FOR_SCRIPT);
    for (uint32_t i = 0; i < ACTIVE; i++) {
        store->active[i] = add_key(store);
    }
    for (uint32_t i = 0; i < CLIENTS; i++) {
        store->clients[i].session = i;
        store->balances[i % ACCOUNTS] = 20;
    }
    for (uint32_t busy = 0; busy > 0 || check_txns_count(txns) < options->count;) {
        struct client *client = &store->clients[below(store, CLIENTS)];
        store->tick++;
        busy -= client->is_busy;
        if (client->is_busy && (client->outcome != CHECK_TXN_UNKNOWN || below(store, 4) == 0)) {
            advance(store, client);
        } else if (!client->is_busy && check_txns_count(txns) < options->count) {
            invoke(store, client);
        }
        busy += client->is_busy;
    }
    bool has_keys = options->has_final_reads && options->model != CHECK_TXN_BANK;
    for (uint32_t i = 0; has_keys && i < store->key_count * REPLICAS; i++) {
        read_finally(store, i / REPLICAS, i % REPLICAS);
    }
    *has_struck = store->has_struck;
    free(store->keys);
    free(store);
    return txns;
}
