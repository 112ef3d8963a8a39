/* A transaction takes two requests, as in etcd's STM client. The first reads all its lists at one revision. The
 * second writes the longer lists if no guarded one has changed since. "serializable" guards every key, and
 * "snapshot isolation" only those that it writes. List K is the JSON array at the key "list/K". */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/target/guarded.h"

#include "sim/world/client/operation.h"
#include "sim/world/inside.h"

#include <assert.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

#define PREFIX "list/"
#define PREFIX_END "list0"

enum { KEYS_MAX = 64 };

/* It lives in the clients' heap, which ends with the run. */
struct transaction {
    struct sim_machine *client;
    uint32_t member; /* 0: any. */
    uint64_t call;
    char *arguments;
    char *result;
    struct wire_message *commit;
    size_t commit_size;
};

struct list {
    char key[32];
    int64_t revision;
    json_t *elements;
    bool is_written;
};

struct lists {
    struct list at[KEYS_MAX];
    uint32_t count;
};

static const struct base_allocator *heap_of(const struct sim_machine *client)
{
    return sim_heap_allocator(client->world->client_heap);
}

static char *copy_text(const struct sim_machine *client, struct base_bytes text)
{
    return memcpy(base_zalloc(heap_of(client), text.size + 1), text.data, text.size);
}

static struct list *list_of(struct lists *lists, const json_t *op)
{
    char key[sizeof lists->at[0].key];
    (void)snprintf(key, sizeof key, PREFIX "%lld", json_integer_value(json_array_get(op, 1)));
    for (uint32_t i = 0; i < lists->count; i++) {
        if (strcmp(lists->at[i].key, key) == 0) {
            return &lists->at[i];
        }
    }
    assert(lists->count < KEYS_MAX);
    lists->at[lists->count] = (struct list){0};
    memcpy(lists->at[lists->count].key, key, sizeof key);
    return &lists->at[lists->count++];
}

static void request(struct transaction *transaction, const struct wire_request *request, sim_call_done done)
{
    struct sim_world *world = transaction->client->world;
    uint32_t client = transaction->client->number;
    if (transaction->member == 0) {
        (void)sim_client_call(world, client, request, done, transaction);
    } else if (sim_client_call_at(world, client, transaction->member, request, done, transaction) == 0) {
        done(transaction, &(struct wire_response){.status = BASE_UNAVAILABLE}, false);
        sim_completions_run(world);
    }
}

static void finish(struct transaction *transaction, const struct wire_response *last, enum base_status status,
                   bool is_unknown)
{
    const struct base_allocator *heap = heap_of(transaction->client);
    struct wire_response response = {.status = status, .member_id = last->member_id};
    if (status == BASE_OK) {
        response.data = base_bytes_of(transaction->result);
    }
    sim_operation_complete(transaction->client, transaction->call, &response, is_unknown);
    if (transaction->result) {
        base_free(heap, transaction->result, strlen(transaction->result) + 1);
    }
    if (transaction->commit) {
        base_free(heap, transaction->commit, transaction->commit_size);
    }
    base_free(heap, transaction->arguments, strlen(transaction->arguments) + 1);
    base_free(heap, transaction, sizeof *transaction);
}

static void on_committed(void *context, const struct wire_response *response, bool is_unknown)
{
    bool has_conflict = response->status == BASE_OK && !response->result.succeeded;
    finish(context, response, has_conflict ? BASE_ABORTED : response->status, is_unknown);
}

static void commit(void *context)
{
    struct transaction *transaction = context;
    request(transaction, &transaction->commit->request, on_committed);
}

static void load(struct list *list, const struct kv_result *result)
{
    for (uint32_t i = 0; i < result->record_count; i++) {
        const struct kv_record *record = &result->records[i];
        if (base_bytes_equal(record->key, base_bytes_of(list->key))) {
            list->revision = record->mod_revision;
            list->elements = json_loadb((const char *)record->value.data, record->value.size, 0, NULL);
            if (!json_is_array(list->elements)) {
                json_decref(list->elements);
                list->elements = json_pack("[s]", "not a list");
            }
        }
    }
    for (uint32_t i = 0; i < result->result_count && !list->elements; i++) {
        load(list, &result->results[i]);
    }
}

/* Fills in the reads of `ops`, and appends to the lists. */
static void apply(json_t *ops, const struct kv_result *snapshot, struct lists *lists)
{
    for (size_t i = 0; i < json_array_size(ops); i++) {
        json_t *op = json_array_get(ops, i);
        struct list *list = list_of(lists, op);
        if (!list->elements) {
            load(list, snapshot);
            list->elements = list->elements ? list->elements : json_array();
        }
        if (json_is_integer(json_array_get(op, 2))) {
            list->is_written = true;
            (void)json_array_append(list->elements, json_array_get(op, 2));
        } else {
            (void)json_array_set_new(op, 2, json_copy(list->elements));
        }
    }
}

/* Leaves `commit` NULL if there is nothing to write. */
static void prepare_commit(struct transaction *transaction, const struct lists *lists, bool guards_reads)
{
    struct kv_compare guards[KEYS_MAX];
    struct kv_op puts[KEYS_MAX];
    char *texts[KEYS_MAX];
    struct kv_txn txn = {.compares = guards, .success = puts};
    for (const struct list *list = lists->at; list < lists->at + lists->count; list++) {
        struct base_bytes key = base_bytes_of(list->key);
        if (list->is_written || guards_reads) {
            guards[txn.compare_count++] =
                (struct kv_compare){.key = key, .target = KV_COMPARE_MOD, .number = list->revision};
        }
        if (list->is_written) {
            texts[txn.success_count] = json_dumps(list->elements, JSON_COMPACT);
            puts[txn.success_count] =
                (struct kv_op){.kind = KV_PUT, .key = key, .value = base_bytes_of(texts[txn.success_count])};
            txn.success_count++;
        }
    }
    if (txn.success_count > 0) {
        const struct wire_message message = {.kind = WIRE_REQUEST,
                                             .request = {.kind = WIRE_KV,
                                                         .op = {.kind = KV_TXN, .txn = &txn}}};
        transaction->commit_size = wire_flat_size(&message);
        transaction->commit =
            wire_flatten(&message, base_alloc(heap_of(transaction->client), transaction->commit_size));
    }
    for (uint32_t i = 0; i < txn.success_count; i++) {
        free(texts[i]);
    }
}

static void on_read(void *context, const struct wire_response *response, bool is_unknown)
{
    struct transaction *transaction = context;
    struct sim_world *world = transaction->client->world;
    if (response->status != BASE_OK || is_unknown) {
        finish(transaction, response, response->status, false); /* It has written nothing. */
        return;
    }
    struct lists lists = {.count = 0};
    json_t *arguments = json_loads(transaction->arguments, 0, NULL);
    const json_t *options = json_array_get(arguments, 1);
    const json_t *pauses = json_object_get(options, "pauses");
    const char *isolation = json_string_value(json_object_get(options, "isolation"));
    apply(json_array_get(arguments, 0), &response->result, &lists);
    prepare_commit(transaction, &lists, !isolation || strcmp(isolation, "serializable") == 0);
    char *result = json_dumps(json_array_get(arguments, 0), JSON_COMPACT);
    transaction->result = copy_text(transaction->client, base_bytes_of(result));
    free(result);
    uint64_t pause_ns = 0;
    for (size_t i = 0; i < json_array_size(pauses); i++) {
        pause_ns += (uint64_t)(json_number_value(json_array_get(pauses, i)) * 1e9);
    }
    json_decref(arguments);
    for (uint32_t i = 0; i < lists.count; i++) {
        json_decref(lists.at[i].elements);
    }
    if (transaction->commit) {
        (void)sim_world_at(world, world->now_ns + pause_ns, commit, transaction);
    } else {
        finish(transaction, response, BASE_OK, false);
    }
}

bool sim_guarded_perform(struct sim_machine *client, uint32_t member, uint64_t call,
                         const struct wire_operation *operation)
{
    if (!base_bytes_equal(operation->function, base_bytes_of("txn"))) {
        return false;
    }
    struct transaction *transaction = base_alloc(heap_of(client), sizeof *transaction);
    *transaction = (struct transaction){.client = client,
                                        .member = member,
                                        .call = call,
                                        .arguments = copy_text(client, operation->arguments)};
    struct lists lists = {.count = 0};
    struct kv_op gets[KEYS_MAX];
    json_t *arguments = json_loads(transaction->arguments, 0, NULL);
    for (size_t i = 0; i < json_array_size(json_array_get(arguments, 0)); i++) {
        const struct list *list = list_of(&lists, json_array_get(json_array_get(arguments, 0), i));
        gets[list - lists.at] = (struct kv_op){.kind = KV_RANGE, .key = base_bytes_of(list->key)};
    }
    const struct kv_txn txn = {.success_count = lists.count, .success = gets};
    struct wire_request read = {.kind = WIRE_KV, .op = {.kind = KV_TXN, .txn = &txn}};
    if (json_is_true(json_object_get(json_array_get(arguments, 1), "final"))) {
        /* This reads the member's own copy, and learners serve it too. */
        read.op = (struct kv_op){.kind = KV_RANGE,
                                 .flags = KV_SERIALIZABLE,
                                 .key = base_bytes_of(PREFIX),
                                 .range_end = base_bytes_of(PREFIX_END)};
    }
    json_decref(arguments);
    request(transaction, &read, on_read);
    return true;
}
