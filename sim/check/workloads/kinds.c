/* The functions of each workload, and how their JSON becomes the steps of a history.
 *
 *   function  value                                     result
 *   txn       [["append", K, V], ["r", K, null], ...]   the same, with a list for each null
 *   send      [K, V]                                    the offset, or null
 *   read-log  [K, FROM]                                 [[OFFSET, V], ...]
 *   add       [K, V]
 *   read-set  [K]                                       [V, ...]
 *   enqueue   [K, V]
 *   dequeue   [K]                                       V, or null
 *
 * Scenarios and drivers have checked these shapes. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/workloads/state.h"

#include <inttypes.h>
#include <stdlib.h>

const struct workload_kind check_workload_kinds[CHECK_WORKLOAD_COUNT] = {
    [CHECK_LISTS] = {"transactions", CHECK_TXN_LIST_APPEND, CHECK_ISOLATION, "txn", "txn", 64},
    [CHECK_LOGS] = {"log", CHECK_TXN_LOG, CHECK_LOG, "send", "read-log", 1},
    [CHECK_SETS] = {"set", CHECK_TXN_SET, CHECK_LOG, "add", "read-set", 1},
    [CHECK_QUEUES] = {"queue", CHECK_TXN_QUEUE, CHECK_LOG, "enqueue", "dequeue", 1},
};

static int64_t integer_at(const json_t *array, size_t slot)
{
    return json_integer_value(json_array_get(array, slot));
}

/* Clients write only integers, so anything else becomes a value that nobody wrote. */
static int64_t element_of(struct check_txns *txns, const json_t *element)
{
    if (json_is_integer(element) && json_integer_value(element) >= CHECK_TXN_NUMBER_MIN) {
        return json_integer_value(element);
    }
    char *text = json_dumps(element, JSON_COMPACT | JSON_ENCODE_ANY);
    int64_t symbol = check_txns_symbol(txns, base_bytes_of(text ? text : "nil"));
    free(text);
    return symbol;
}

static struct workload_steps new_steps(size_t count, struct base_arena *arena)
{
    size_t size = (count + 1) * sizeof(struct check_step);
    return (struct workload_steps){memset(base_arena_alloc(arena, size), 0, size), (uint32_t)count};
}

static void set_values(struct check_txns *txns, struct check_step *step, const json_t *list, bool has_offsets,
                       struct base_arena *arena)
{
    size_t count = json_array_size(list);
    int64_t *values = base_arena_alloc(arena, (2 * count + 1) * sizeof *values);
    for (size_t i = 0; i < count; i++) {
        const json_t *item = json_array_get(list, i);
        values[i] = element_of(txns, has_offsets ? json_array_get(item, 1) : item);
        values[count + i] = integer_at(item, 0);
    }
    step->values = values;
    step->offsets = has_offsets ? values + count : NULL;
    step->count = (uint32_t)count;
}

static struct workload_steps decode_txn(struct check_txns *txns, const json_t *value, const json_t *result,
                                        struct base_arena *arena)
{
    struct workload_steps steps = new_steps(json_array_size(value), arena);
    for (uint32_t i = 0; i < steps.count; i++) {
        const json_t *op = json_array_get(value, i);
        struct check_step *step = &steps.at[i];
        step->kind = json_is_integer(json_array_get(op, 2)) ? CHECK_STEP_APPEND : CHECK_STEP_READ;
        step->key = integer_at(op, 1);
        step->value = integer_at(op, 2);
        if (result && step->kind == CHECK_STEP_READ) {
            set_values(txns, step, json_array_get(json_array_get(result, i), 2), false, arena);
        }
    }
    return steps;
}

static struct workload_steps decode_write(struct check_txns *txns, const json_t *value, const json_t *result,
                                          struct base_arena *arena)
{
    struct workload_steps steps = new_steps(1, arena);
    (void)txns;
    steps.at[0] = (struct check_step){.kind = CHECK_STEP_APPEND,
                                      .key = integer_at(value, 0),
                                      .value = integer_at(value, 1),
                                      .has_offset = json_is_integer(result),
                                      .offset = json_integer_value(result)};
    return steps;
}

static struct workload_steps decode_read(struct check_txns *txns, const json_t *value, const json_t *result,
                                         struct base_arena *arena)
{
    struct workload_steps steps = new_steps(1, arena);
    bool is_log = json_array_size(value) == 2;
    steps.at[0] = (struct check_step){.kind = CHECK_STEP_READ,
                                      .key = integer_at(value, 0),
                                      .has_offset = integer_at(value, 1) > 0,
                                      .offset = integer_at(value, 1)};
    if (result) {
        set_values(txns, steps.at, result, is_log, arena);
    }
    return steps;
}

static struct workload_steps decode_dequeue(struct check_txns *txns, const json_t *value,
                                            const json_t *result, struct base_arena *arena)
{
    struct workload_steps steps = new_steps(1, arena);
    int64_t *taken = base_arena_alloc(arena, sizeof *taken);
    bool has_message = result && !json_is_null(result);
    *taken = has_message ? element_of(txns, result) : 0;
    steps.at[0] = (struct check_step){.kind = CHECK_STEP_POLL,
                                      .key = integer_at(value, 0),
                                      .values = taken,
                                      .count = has_message};
    return steps;
}

const struct workload_function *check_workload_function(struct base_bytes name)
{
    static const struct workload_function functions[] = {
        {"txn", CHECK_LISTS, decode_txn},          {"send", CHECK_LOGS, decode_write},
        {"read-log", CHECK_LOGS, decode_read},     {"add", CHECK_SETS, decode_write},
        {"read-set", CHECK_SETS, decode_read},     {"enqueue", CHECK_QUEUES, decode_write},
        {"dequeue", CHECK_QUEUES, decode_dequeue},
    };
    for (size_t i = 0; i < sizeof functions / sizeof functions[0]; i++) {
        if (base_bytes_equal(name, base_bytes_of(functions[i].name))) {
            return &functions[i];
        }
    }
    return NULL;
}

json_t *check_workload_read_value(enum check_workload workload, const int64_t *keys, uint32_t count)
{
    if (workload != CHECK_LISTS) {
        return json_pack(workload == CHECK_LOGS ? "[I,i]" : "[I]", (json_int_t)keys[0], 0);
    }
    json_t *value = json_array();
    for (uint32_t i = 0; i < count; i++) {
        (void)json_array_append_new(value, json_pack("[s,I,n]", "r", (json_int_t)keys[i]));
    }
    return value;
}

void check_workload_write_arguments(enum check_workload workload, int64_t key, int64_t value, char *out,
                                    size_t size)
{
    (void)snprintf(out, size,
                   workload == CHECK_LISTS ? "[[[\"append\",%" PRId64 ",%" PRId64 "]],{}]"
                                           : "[[%" PRId64 ",%" PRId64 "],{}]",
                   key, value);
}
