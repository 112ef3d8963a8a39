/* Load: what many clients would do, from one stream of draws. An open load offers
 * request i at start + i / rate, whatever became of those before it; a closed one
 * has each client ask again as soon as it was answered. What goes on over more than
 * one request (leases, watches, locks) is the client's session. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/wal/text.h"

#include "sim/base/memory.h"
#include "sim/world/client/latencies.h"
#include "sim/world/client/load.h"
#include "sim/world/client/session.h"
#include "sim/world/client/values.h"
#include "sim/world/inside.h"
#include "sim/world/programs/pods.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

__extension__ typedef unsigned __int128 load_wide;

enum { VALUE_BYTES_MAX = 1 << 20 };
enum { OVERDUE_NS = 1000000000 };
enum { ZIPF_RANKS = 65536, ZIPF_ROWS = ZIPF_RANKS + 16, LOCKS_MAX = 4, KEYS_A_LOCK = 25 };

/* A request under way. */
struct load_call {
    struct load_call *next; /* Free list, or all of them. */
    struct load_call *all;
    struct sim_load *load;
    uint64_t began_ns;
    uint32_t slot; /* Of the client. */
    bool awaits_reply; /* It is in flight, and waits neither for a lock nor for an event. */
};

struct sim_load {
    struct sim_load *next;
    uint32_t number; /* From 0, in the order of their starts. */
    struct sim_world *world;
    struct sim_load_options options;
    struct sim_random random;
    struct sim_load_counts counts;
    struct sim_latencies latencies;
    uint32_t *clients;
    struct sim_session **sessions; /* By client; NULL where none was needed. */
    uint64_t *zipf;                /* Sums of weights up to each row; NULL unless asked for. */
    uint32_t zipf_rows;
    uint32_t weight_sum;
    uint64_t began_ns;
    uint64_t next_number; /* Of the next request, from 0. */
    uint64_t timer;
    uint32_t under_way;
    bool is_stopped;
    uint64_t value_number;
    struct load_call *free_calls;
    struct load_call *all_calls;
    uint8_t *value;
};

static struct load_call *call_take(struct sim_load *load)
{
    struct load_call *call = load->free_calls;
    if (call) {
        load->free_calls = call->next;
        return call;
    }
    call = sim_allocate(sizeof *call);
    call->load = load;
    call->all = load->all_calls;
    load->all_calls = call;
    return call;
}

/* The first rank (from 0) of a row: one each, then blocks of doubling size. */
static uint32_t zipf_first(uint32_t row)
{
    return row < ZIPF_RANKS ? row : UINT32_C(65536) << (row - ZIPF_RANKS);
}

/* Rank r, from 1, has the weight 2^32 / r. */
static void zipf_make(struct sim_load *load)
{
    uint32_t keys = load->options.keys;
    uint64_t sum = 0;
    load->zipf = sim_allocate((keys < ZIPF_RANKS ? keys : ZIPF_ROWS) * sizeof *load->zipf);
    for (uint32_t row = 0; row < ZIPF_ROWS && zipf_first(row) < keys; row++) {
        uint32_t end = zipf_first(row + 1) < keys ? zipf_first(row + 1) : keys;
        for (uint32_t rank = zipf_first(row); rank < end; rank++) {
            sum += (UINT64_C(1) << 32) / (rank + 1);
        }
        load->zipf[load->zipf_rows++] = sum;
    }
}

/* The first row whose sum is above the draw's share of all; within a block, evenly. */
static uint32_t zipf_pick(const struct sim_load *load, uint64_t draw, uint64_t other)
{
    uint64_t share = (uint64_t)(((load_wide)draw * load->zipf[load->zipf_rows - 1]) >> 64);
    uint32_t low = 0;
    uint32_t high = load->zipf_rows - 1;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (load->zipf[middle] <= share) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    uint32_t first = zipf_first(low);
    uint32_t end = zipf_first(low + 1) < load->options.keys ? zipf_first(low + 1) : load->options.keys;
    return first + (uint32_t)(((load_wide)other * (end - first)) >> 64);
}

/* Which key: uniform; nine requests in ten go to one key in ten (hot); or by the
 * harmonic law (zipf). */
static uint32_t pick_key(struct sim_load *load)
{
    uint32_t keys = load->options.keys;
    uint64_t draw = sim_random_u64(&load->random);
    uint64_t other = sim_random_u64(&load->random);
    uint32_t uniform = (uint32_t)(((load_wide)draw * keys) >> 64);
    switch (load->options.pick) {
    case SIM_PICK_UNIFORM:
        break;
    case SIM_PICK_HOT: {
        uint32_t hot = keys / 10 == 0 ? 1 : keys / 10;
        bool is_hot = (other & 0xffff) < 58982; /* 90 % of 65,536 */
        return is_hot ? (uint32_t)(((load_wide)draw * hot) >> 64) : uniform;
    }
    case SIM_PICK_ZIPF:
        return zipf_pick(load, draw, other);
    }
    return uniform;
}

static enum sim_load_kind pick_kind(struct sim_load *load)
{
    uint64_t draw = sim_random_below(&load->random, load->weight_sum);
    uint32_t kind = 0;
    while (draw >= load->options.mix[kind]) {
        draw -= load->options.mix[kind];
        kind++;
    }
    return (enum sim_load_kind)kind;
}

/* Every value is unlike every other: a judge can tell whose it reads. */
static struct base_bytes next_value(struct sim_load *load)
{
    uint32_t size = load->options.value_bytes;
    struct wal_text number; /* For every request: snprintf takes ten times as long. */
    wal_text_reset(&number);
    if (size >= SIM_VALUE_DIGITS && sim_world_can(load->world, SIM_CAN_PROCESSES)) {
        wal_text_put_decimal(&number, sim_unique_value(load->world, SIM_VALUES_OF_LOADS));
    } else {
        wal_text_put_decimal(&number, ++load->value_number);
    }
    memset(load->value, '.', size);
    memcpy(load->value, number.bytes, number.size < size ? number.size : size);
    return (struct base_bytes){.data = load->value, .size = size};
}

static void issue(struct sim_load *load, uint32_t slot);

static void on_step(void *context, enum sim_outcome outcome, bool is_call)
{
    struct load_call *call = context;
    struct sim_load *load = call->load;
    uint64_t waited_ns = load->world->now_ns - call->began_ns;
    load->under_way--;
    call->awaits_reply = false;
    call->next = load->free_calls;
    load->free_calls = call;
    uint64_t timeout_ns = sim_client_timeout(load->world, load->clients[call->slot]);
    if (outcome != SIM_OUTCOME_OK) {
        sim_latencies_add_failure(&load->latencies, waited_ns, timeout_ns);
    } else if (is_call) {
        sim_latencies_add_success(&load->latencies, waited_ns);
    }
    if (load->options.on_latency) {
        struct sim_load_sample sample = {.latency_ns = waited_ns, .count = 1, .is_timed = !load->world->is_healed};
        if (outcome != SIM_OUTCOME_OK) {
            sample.latency_ns = sample.timeout_ns = timeout_ns;
        }
        load->options.on_latency(load->options.context, sample);
    }

    switch (outcome) {
    case SIM_OUTCOME_OK:
        load->counts.ok++;
        break;
    case SIM_OUTCOME_UNKNOWN:
        load->counts.unknown++;
        break;
    case SIM_OUTCOME_FAILED:
        load->counts.failed++;
        break;
    }
    if (load->options.rate_millihertz == 0 && !load->is_stopped) {
        issue(load, call->slot);
    }
}

static void on_done(void *context, const struct wire_response *response, bool is_unknown)
{
    enum sim_outcome outcome = SIM_OUTCOME_OK;
    if (response->status != BASE_OK) {
        outcome = is_unknown ? SIM_OUTCOME_UNKNOWN : SIM_OUTCOME_FAILED;
    }
    on_step(context, outcome, true);
}

static void fill(struct sim_load *load, enum sim_load_kind kind, const char *key, struct kv_txn *txn,
                 struct kv_op branch[2], struct kv_compare *compare, struct wire_request *request)
{
    struct kv_op *op = &request->op;
    request->kind = WIRE_KV;
    op->key = base_bytes_of(key);
    switch (kind) {
    case SIM_LOAD_PUT:
        op->kind = KV_PUT;
        op->value = next_value(load);
        break;
    case SIM_LOAD_GET:
        op->kind = KV_RANGE;
        op->flags = load->options.is_serializable ? KV_SERIALIZABLE : 0;
        break;
    case SIM_LOAD_RANGE:
        op->kind = KV_RANGE;
        op->flags = load->options.is_serializable ? KV_SERIALIZABLE : 0;
        op->range_end = base_bytes_of("l");
        op->limit = 10;
        break;
    case SIM_LOAD_DELETE:
        op->kind = KV_DELETE_RANGE;
        break;
    case SIM_LOAD_TXN:
        /* Put where the key is there, read where it is not. */
        *compare = (struct kv_compare){.key = op->key,
                                       .target = KV_COMPARE_VERSION,
                                       .relation = KV_GREATER,
                                       .number = 0};
        branch[0] = (struct kv_op){.kind = KV_PUT, .key = op->key, .value = next_value(load)};
        branch[1] = (struct kv_op){.kind = KV_RANGE, .key = op->key};
        *txn = (struct kv_txn){.compare_count = 1,
                               .success_count = 1,
                               .failure_count = 1,
                               .compares = compare,
                               .success = &branch[0],
                               .failure = &branch[1]};
        op->kind = KV_TXN;
        op->txn = txn;
        op->key = (struct base_bytes){0};
        break;
    case SIM_LOAD_WATCH:
    case SIM_LOAD_LEASE:
    case SIM_LOAD_LOCK:
    case SIM_LOAD_KINDS:
        assert(false && "a request of its own");
    }
}

void sim_load_tell(const struct sim_load_listener *listener, struct sim_world *world, struct sim_load_event event)
{
    if (listener->on_event) {
        event.time_ns = world->now_ns;
        listener->on_event(listener->context, &event);
    }
}

static void request(struct sim_load *load, uint32_t slot, enum sim_load_kind kind, const char *key,
                    struct load_call *call)
{
    struct kv_txn txn;
    struct kv_op branch[2];
    struct kv_compare compare;
    struct wire_request request = {0};
    fill(load, kind, key, &txn, branch, &compare, &request);
    sim_load_tell(&load->options.listener, load->world,
                  (struct sim_load_event){SIM_LOAD_REQUESTS, .client = load->clients[slot], .request = &request});
    (void)sim_client_call(load->world, load->clients[slot], &request, on_done, call);
}

static struct sim_session *session_of(struct sim_load *load, uint32_t slot)
{
    if (!load->sessions[slot]) {
        load->sessions[slot] = sim_session_new(load->world, load->clients[slot], load->world->seed);
        sim_session_listen(load->sessions[slot], &load->options.listener);
    }
    return load->sessions[slot];
}

/* One lock for so many keys, and few enough that clients meet. */
static uint32_t lock_count(const struct sim_load *load)
{
    uint32_t count = load->options.keys / KEYS_A_LOCK;
    return count == 0 ? 1 : count < LOCKS_MAX ? count : LOCKS_MAX;
}

static void issue(struct sim_load *load, uint32_t slot)
{
    struct wal_text text;
    enum sim_load_kind kind = pick_kind(load);
    uint32_t number = pick_key(load);
    struct load_call *call = call_take(load);
    call->began_ns = load->world->now_ns;
    call->slot = slot;
    call->awaits_reply = kind != SIM_LOAD_LOCK && kind != SIM_LOAD_WATCH;
    load->counts.offered++;
    load->under_way++;
    wal_text_reset(&text);
    wal_text_put(&text, "k");
    wal_text_put_decimal(&text, number);
    switch (kind) {
    case SIM_LOAD_WATCH:
        sim_session_watch(session_of(load, slot), base_bytes_of(text.bytes), on_step, call);
        break;
    case SIM_LOAD_LEASE:
        sim_session_lease(session_of(load, slot), base_bytes_of(text.bytes), next_value(load), on_step, call);
        break;
    case SIM_LOAD_LOCK:
        wal_text_reset(&text);
        wal_text_put(&text, "lock");
        wal_text_put_decimal(&text, number % lock_count(load));
        sim_session_lock(session_of(load, slot), base_bytes_of(text.bytes), next_value(load), on_step, call);
        break;
    case SIM_LOAD_PUT:
    case SIM_LOAD_GET:
    case SIM_LOAD_RANGE:
    case SIM_LOAD_DELETE:
    case SIM_LOAD_TXN:
    case SIM_LOAD_KINDS:
        request(load, slot, kind, text.bytes, call);
        break;
    }
}

/* Request i is offered at start + i / rate, rounded down to the ns. */
static uint64_t instant_of(const struct sim_load *load, uint64_t number)
{
    load_wide since = (load_wide)number * UINT64_C(1000000000000) / load->options.rate_millihertz;
    return load->began_ns + (uint64_t)since;
}

static void on_timer(void *context)
{
    struct sim_load *load = context;
    if (load->is_stopped) {
        return;
    }
    uint32_t slot = (uint32_t)(load->next_number % load->options.clients);
    load->next_number++;
    load->timer = sim_world_at(load->world, instant_of(load, load->next_number), on_timer, load);
    issue(load, slot);
}

static void clients_make(struct sim_load *load)
{
    struct sim_world *world = load->world;
    load->clients = sim_allocate(load->options.clients * sizeof *load->clients);
    load->sessions = sim_allocate(load->options.clients * sizeof(struct sim_session *));
    for (uint32_t i = 0; i < load->options.clients; i++) {
        struct sim_client_options client = load->options.client;
        if (load->options.is_pinned) {
            uint32_t count = client.endpoint_count == 0 ? world->member_count : client.endpoint_count;
            uint32_t pinned = client.endpoint_count == 0 ? i % count + 1 : client.endpoints[i % count];
            client.endpoint_count = 1;
            client.endpoints[0] = pinned;
        }
        load->clients[i] = sim_application_client_new(world, &client);
        sim_load_tell(&load->options.listener, world,
                      (struct sim_load_event){SIM_LOAD_NEW_CLIENT, .client = load->clients[i],
                                              .endpoint = client.endpoint_count == 1 ? client.endpoints[0] : 0});
    }
}

struct sim_load *sim_load_start(struct sim_world *world, const struct sim_load_options *options)
{
    struct sim_load *load = sim_allocate(sizeof *load);
    load->world = world;
    load->options = *options;
    load->latencies.counts_unsent = options->rate_millihertz == 0 && !options->is_raw;
    assert(options->clients > 0 && options->keys > 0 && options->value_bytes <= VALUE_BYTES_MAX);
    for (uint32_t kind = 0; kind < SIM_LOAD_KINDS; kind++) {
        load->weight_sum += options->mix[kind];
    }
    if (load->weight_sum == 0) {
        load->options.mix[SIM_LOAD_PUT] = 1;
        load->options.mix[SIM_LOAD_GET] = 1;
        load->weight_sum = 2;
    }
    load->value = sim_allocate(options->value_bytes + 1);
    if (options->pick == SIM_PICK_ZIPF) {
        zipf_make(load);
    }
    load->number = world->loads ? world->loads->number + 1 : 0;
    sim_random_init(&load->random, world->seed, 0, load->number, SIM_FOR_LOAD);
    load->next = world->loads;
    world->loads = load;
    clients_make(load);
    load->began_ns = world->now_ns;
    if (options->rate_millihertz > 0) {
        load->timer = sim_world_at(world, world->now_ns, on_timer, load);
        return load;
    }
    for (uint32_t slot = 0; slot < options->clients; slot++) {
        issue(load, slot);
    }
    return load;
}

const uint32_t *sim_load_clients(const struct sim_load *load, uint32_t *count)
{
    *count = load->options.clients;
    return load->clients;
}

void sim_load_stop(struct sim_load *load)
{
    if (!load->is_stopped) {
        load->is_stopped = true;
        sim_world_cancel(load->world, load->timer);
    }
}

bool sim_load_is_idle(const struct sim_load *load)
{
    return load->is_stopped && load->under_way == 0;
}

/* A healthy cluster has requests in flight too, so they count as unanswered only once one of them is overdue. */
void sim_load_counts(const struct sim_load *load, struct sim_load_counts *out)
{
    uint64_t unanswered = 0;
    bool is_overdue = false;
    for (const struct load_call *call = load->all_calls; call; call = call->all) {
        unanswered += call->awaits_reply;
        is_overdue |= call->awaits_reply && load->world->now_ns - call->began_ns >= OVERDUE_NS;
    }

    *out = load->counts;
    out->unknown += is_overdue ? unanswered : 0;
    out->pending = out->offered - out->ok - out->failed - out->unknown;
    assert(out->pending <= load->under_way);
}

/* The wait of a request in flight is only a lower bound, so it may raise the quantile but not lower it. */
uint64_t sim_load_latency(struct sim_load *load, uint32_t quantile_ppm)
{
    uint64_t completed_ns = sim_latencies_quantile(&load->latencies, quantile_ppm);
    struct sim_latencies all = load->latencies;
    for (const struct load_call *call = load->all_calls; call; call = call->all) {
        uint64_t waited_ns = load->world->now_ns - call->began_ns;
        if (call->awaits_reply && waited_ns > completed_ns) {
            sim_latencies_add_success(&all, waited_ns);
        }
    }

    uint64_t latency_ns = sim_latencies_quantile(&all, quantile_ppm);
    return latency_ns > completed_ns ? latency_ns : completed_ns;
}

static void report_unserved(void *context, uint64_t latency_ns, uint64_t count)
{
    const struct sim_load *load = context;
    const struct sim_load_sample sample = {.latency_ns = latency_ns,
                                           .count = count,
                                           .timeout_ns = sim_client_timeout(load->world, load->clients[0])};
    load->options.on_latency(load->options.context, sample);
}

void sim_loads_report_rest(struct sim_world *world)
{
    for (struct sim_load *load = world->loads; load; load = load->next) {
        if (!load->options.on_latency) {
            continue;
        }

        struct sim_latencies all = load->latencies;
        for (const struct load_call *call = load->all_calls; call; call = call->all) {
            uint64_t waited_ns = world->now_ns - call->began_ns;
            if (call->awaits_reply && waited_ns >= OVERDUE_NS) {
                sim_latencies_add_success(&all, waited_ns);
                report_unserved(load, waited_ns, 1);
            }
        }
        sim_latencies_visit_unsent(&all, report_unserved, load);
        load->options.on_latency = NULL;
    }
}

void sim_loads_stop_all(struct sim_world *world)
{
    for (struct sim_load *load = world->loads; load; load = load->next) {
        sim_load_stop(load);
    }
}

bool sim_loads_are_idle(const struct sim_world *world)
{
    for (const struct sim_load *load = world->loads; load; load = load->next) {
        if (!sim_load_is_idle(load)) {
            return false;
        }
    }
    return true;
}

bool sim_loads_await_replies(const struct sim_world *world)
{
    for (const struct sim_load *load = world->loads; load; load = load->next) {
        for (const struct load_call *call = load->all_calls; call; call = call->all) {
            if (call->awaits_reply) {
                return true;
            }
        }
    }
    return false;
}

bool sim_loads_counts(const struct sim_world *world, uint32_t slot, struct sim_load_counts *out)
{
    for (const struct sim_load *load = world->loads; load; load = load->next) {
        if (slot-- == 0) {
            sim_load_counts(load, out);
            return true;
        }
    }
    return false;
}

void sim_loads_drop(struct sim_world *world)
{
    while (world->loads) {
        struct sim_load *load = world->loads;
        world->loads = load->next;
        while (load->all_calls) {
            struct load_call *call = load->all_calls;
            load->all_calls = call->all;
            free(call);
        }
        for (uint32_t i = 0; i < load->options.clients; i++) {
            if (load->sessions[i]) {
                sim_session_free(load->sessions[i]);
            }
        }
        free(load->sessions);
        free(load->zipf);
        free(load->clients);
        free(load->value);
        free(load);
    }
}
