/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/steps.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#define NO_REGISTERS "list-append transactions; read-write registers are not supported"

enum verb {
    VERB_READ,
    VERB_APPEND,
    VERB_TXN,
    VERB_WRITE,
    VERB_ADD,
    VERB_SEND,
    VERB_POLL,
    VERB_ASSIGN,
    VERB_SUBSCRIBE,
    VERB_SEEK,
    VERB_CRASH,
    VERB_DEBUG,
    VERB_ENQUEUE,
    VERB_DEQUEUE,
    VERB_BATCH,
    VERB_DRAIN,
    VERB_TRANSFER,
    VERB_OTHER,
};

static enum verb verb_of(struct base_bytes text)
{
    static const struct {
        const char *name;
        enum verb verb;
    } verbs[] = {
        {"r", VERB_READ},          {"append", VERB_APPEND},     {"txn", VERB_TXN},
        {"read", VERB_READ},       {"add", VERB_ADD},           {"send", VERB_SEND},
        {"poll", VERB_POLL},       {"w", VERB_WRITE},           {"write", VERB_WRITE},
        {"final-read", VERB_READ}, {"assign", VERB_ASSIGN},     {"subscribe", VERB_SUBSCRIBE},
        {"seek", VERB_SEEK},       {"crash", VERB_CRASH},       {"debug-topic-partitions", VERB_DEBUG},
        {"enqueue", VERB_ENQUEUE}, {"dequeue", VERB_DEQUEUE},   {"dequeue-batch", VERB_BATCH},
        {"drain", VERB_DRAIN},     {"transfer", VERB_TRANSFER}, {"broadcast", VERB_ADD}};
    size_t skip = text.size > 0 && text.data[0] == ':'; /* A keyword as a JSON string. */
    for (size_t i = 0; i < sizeof verbs / sizeof verbs[0]; i++) {
        const char *name = verbs[i].name;
        size_t at = skip;
        while (at < text.size && *name != '\0' &&
               (text.data[at] == '_' ? '-' : text.data[at] | 0x20) == *name) {
            at++;
            name++;
        }
        if (at == text.size && *name == '\0') {
            return verbs[i].verb;
        }
    }
    return VERB_OTHER;
}

static bool is_list(const struct check_datum *datum)
{
    return datum && datum->kind == CHECK_DATUM_LIST;
}

static bool is_pair(const struct check_datum *datum)
{
    return is_list(datum) && datum->count == 2;
}

static bool is_nil(const struct check_datum *datum)
{
    return !datum || datum->kind == CHECK_DATUM_NIL;
}

static const struct check_datum *datum_at(const struct check_data *data, uint32_t slot)
{
    return slot == CHECK_DATUM_NONE ? NULL : &data->all[slot];
}

static const struct check_datum *first_of(const struct check_steps *steps, const struct check_datum *list)
{
    return list ? datum_at(steps->data, list->first) : NULL;
}

static const struct check_datum *next_of(const struct check_steps *steps, const struct check_datum *datum)
{
    return datum ? datum_at(steps->data, datum->next) : NULL;
}

static bool refuse(struct check_steps *steps, const struct check_datum *found, const char *expected)
{
    steps->data->line = found ? found->line : steps->event->line;
    return check_data_refuse(steps->data, found ? found->text : base_bytes_of("no value"), expected);
}

void check_steps_release(struct check_steps *steps)
{
    free(steps->all);
    free(steps->numbers);
    check_value_buffer_release(&steps->buffer);
}

bool check_steps_integer(struct base_bytes text, int64_t *value)
{
    bool is_negative = text.size > 1 && text.data[0] == '-';
    size_t at = is_negative || (text.size > 1 && text.data[0] == '+');
    if (text.size == 0 || text.size - at > 19) {
        return false;
    }
    uint64_t size = 0;
    for (; at < text.size; at++) {
        unsigned digit = text.data[at] - (unsigned)'0';
        if (digit > 9) {
            return false;
        }
        size = size * 10 + digit;
    }
    if (size > (uint64_t)(is_negative ? -CHECK_TXN_NUMBER_MIN : INT64_MAX)) {
        return false;
    }
    *value = is_negative ? -(int64_t)size : (int64_t)size;
    return true;
}

int64_t check_steps_number(struct check_steps *steps, const struct check_data *data,
                           const struct check_datum *datum)
{
    assert(datum);
    int64_t value;
    if (datum->kind == CHECK_DATUM_NUMBER && check_steps_integer(datum->text, &value)) {
        return value;
    }
    if (datum->kind == CHECK_DATUM_NIL) {
        return check_txns_symbol(steps->txns, base_bytes_of("nil"));
    }
    struct base_bytes text = check_value_identity(&steps->buffer, data, datum);
    if (datum->kind != CHECK_DATUM_TEXT && datum->kind != CHECK_DATUM_WORD) {
        return check_txns_symbol(steps->txns, text);
    }
    uint8_t *marked = check_resize(NULL, text.size + 2, 1);
    marked[0] = datum->kind == CHECK_DATUM_TEXT ? '"' : ':';
    memcpy(marked + 1, text.data, text.size);
    marked[text.size + 1] = '"';
    value = check_txns_symbol(steps->txns, (struct base_bytes){marked, text.size + 1 + (marked[0] == '"')});
    free(marked);
    return value;
}

/* JSON turns the keys of maps into strings. */
static int64_t name_of(struct check_steps *steps, const struct check_datum *datum)
{
    int64_t value;
    return datum->kind == CHECK_DATUM_TEXT && check_steps_integer(datum->text, &value)
               ? value
               : check_steps_number(steps, steps->data, datum);
}

static bool read_integer(struct check_steps *steps, const struct check_datum *datum, int64_t *value)
{
    return (!is_nil(datum) && check_steps_integer(datum->text, value)) ||
           refuse(steps, datum, "a 64-bit integer");
}

static bool read_offset(struct check_steps *steps, const struct check_datum *datum, int64_t *offset)
{
    return (!is_nil(datum) && check_steps_integer(datum->text, offset) && *offset >= 0 &&
            *offset <= INT64_MAX / 2) ||
           refuse(steps, datum, "an offset from 0 to 2^62 - 1");
}

static struct check_step *add_step(struct check_steps *steps, enum check_step_kind kind, int64_t key)
{
    steps->all = check_reserve(steps->all, &steps->capacity, steps->count + 1, sizeof *steps->all);
    steps->all[steps->count] = (struct check_step){.kind = kind, .key = key};
    return &steps->all[steps->count++];
}

static void add_keyless(struct check_steps *steps, enum check_step_kind kind)
{
    steps->has_placeholder = true;
    (void)add_step(steps, kind, check_txns_symbol(steps->txns, base_bytes_of("nothing")));
}

/* There is room for as many numbers as the event has data, so pointers stay valid. */
static int64_t *take_numbers(struct check_steps *steps, uint32_t count)
{
    steps->number_count += count;
    return steps->numbers + steps->number_count - count;
}

static void set_one(struct check_steps *steps, struct check_step *step, int64_t value)
{
    int64_t *values = take_numbers(steps, 1);
    values[0] = value;
    step->values = values;
    step->count = 1;
}

static bool read_values(struct check_steps *steps, struct check_step *step, const struct check_datum *list)
{
    if (!is_list(list)) {
        return is_nil(list) ||
               refuse(steps, list, steps->model == CHECK_TXN_LIST_APPEND ? NO_REGISTERS : "a list of values");
    }
    int64_t *values = take_numbers(steps, list->count);
    step->values = values;
    for (const struct check_datum *datum = first_of(steps, list); datum; datum = next_of(steps, datum)) {
        values[step->count++] = check_steps_number(steps, steps->data, datum);
    }
    return true;
}

static bool read_value(struct check_steps *steps, int64_t key, const struct check_datum *value)
{
    struct check_step *step = add_step(steps, CHECK_STEP_APPEND, key);
    if (steps->model == CHECK_TXN_COUNTER) {
        return read_integer(steps, value, &step->value);
    }
    if (is_nil(value)) {
        return refuse(steps, value, "a value to write");
    }
    step->value = check_steps_number(steps, steps->data, value);
    return true;
}

/* --- logs --- */

static bool read_messages(struct check_steps *steps, struct check_step *step, const struct check_datum *list)
{
    if (!is_list(list)) {
        return is_nil(list) || refuse(steps, list, "a list of [OFFSET VALUE]");
    }
    for (const struct check_datum *pair = first_of(steps, list); pair; pair = next_of(steps, pair)) {
        if (!is_pair(pair)) {
            return refuse(steps, pair, "[OFFSET VALUE]");
        }
    }
    int64_t *values = take_numbers(steps, list->count);
    int64_t *offsets = take_numbers(steps, list->count);
    step->values = values;
    step->offsets = offsets;
    for (const struct check_datum *pair = first_of(steps, list); pair; pair = next_of(steps, pair)) {
        if (!read_offset(steps, first_of(steps, pair), &offsets[step->count])) {
            return false;
        }
        values[step->count++] = check_steps_number(steps, steps->data, next_of(steps, first_of(steps, pair)));
    }
    return true;
}

static bool read_send(struct check_steps *steps, int64_t key, const struct check_datum *value)
{
    if (!is_pair(value) || steps->event->type == CHECK_EVENT_INVOKE) {
        return read_value(steps, key, value);
    }
    const struct check_datum *offset = first_of(steps, value);
    if (!read_value(steps, key, next_of(steps, offset))) {
        return false;
    }
    struct check_step *step = &steps->all[steps->count - 1];
    step->has_offset = !is_nil(offset);
    return is_nil(offset) || read_offset(steps, offset, &step->offset);
}

static bool has_field(const struct check_steps *steps, const char *name)
{
    const struct check_datum *field = check_event_field(steps->data, steps->data->all, name);
    return check_event_is(field, "true") || (is_list(field) && field->count > 0);
}

static bool read_poll(struct check_steps *steps, const struct check_datum *map)
{
    if (is_nil(map)) {
        if (steps->event->type == CHECK_EVENT_INFO) {
            add_keyless(steps, CHECK_STEP_POLL); /* It may have moved the consumer anywhere. */
        }
        return true;
    }
    if (map->kind != CHECK_DATUM_MAP) {
        return refuse(steps, map, "a map from keys to lists of [OFFSET VALUE]");
    }
    bool is_rebalanced = has_field(steps, "rebalance-log");
    for (const struct check_datum *key = first_of(steps, map); key;
         key = next_of(steps, next_of(steps, key))) {
        int64_t name = name_of(steps, key);
        if (is_rebalanced) {
            (void)add_step(steps, CHECK_STEP_SEEK, name);
        }
        if (!read_messages(steps, add_step(steps, CHECK_STEP_POLL, name), next_of(steps, key))) {
            return false;
        }
    }
    return true;
}

static bool read_assignment(struct check_steps *steps, enum verb verb, const struct check_datum *keys)
{
    enum check_step_kind kind = verb == VERB_SUBSCRIBE ? CHECK_STEP_SUBSCRIBE : CHECK_STEP_ASSIGN;
    if (verb == VERB_CRASH || is_nil(keys) || (is_list(keys) && keys->count == 0)) {
        add_keyless(steps, kind);
        return true;
    }
    bool is_rewound = has_field(steps, "seek-to-beginning?");
    for (const struct check_datum *key = first_of(steps, keys); key; key = next_of(steps, key)) {
        (void)add_step(steps, kind, name_of(steps, key));
        if (is_rewound) {
            (void)add_step(steps, CHECK_STEP_SEEK, name_of(steps, key));
        }
    }
    return is_list(keys) || refuse(steps, keys, "a list of keys");
}

static bool read_log_step(struct check_steps *steps, const struct check_datum *row)
{
    const struct check_datum *name = is_list(row) ? first_of(steps, row) : NULL;
    const struct check_datum *key = next_of(steps, name);
    const struct check_datum *value = next_of(steps, key);
    enum verb verb = name ? verb_of(name->text) : VERB_OTHER;
    if (verb == VERB_POLL && !value) {
        return read_poll(steps, key);
    }
    if (verb == VERB_SEND && key && row->count == 3) {
        return read_send(steps, name_of(steps, key), value);
    }
    if (verb == VERB_READ && key && row->count == 4) {
        struct check_step *step = add_step(steps, CHECK_STEP_READ, name_of(steps, key));
        const struct check_datum *list = next_of(steps, value);
        step->has_offset = true;
        return read_offset(steps, value, &step->offset) &&
               (is_pair(first_of(steps, list)) ? read_messages : read_values)(steps, step, list);
    }
    if (verb >= VERB_ASSIGN && verb <= VERB_SEEK && key && !value) {
        (void)add_step(steps,
                       verb == VERB_SEEK     ? CHECK_STEP_SEEK
                       : verb == VERB_ASSIGN ? CHECK_STEP_ASSIGN
                                             : CHECK_STEP_SUBSCRIBE,
                       name_of(steps, key));
        return true;
    }
    return refuse(steps, row, "[:send KEY VALUE], [:poll MESSAGES] or [:read KEY FROM MESSAGES]");
}

/* --- the other models --- */

static bool read_transfer(struct check_steps *steps, const struct check_datum *map)
{
    const struct check_datum *from = check_event_field(steps->data, map, "from");
    const struct check_datum *to = check_event_field(steps->data, map, "to");
    const struct check_datum *amount = check_event_field(steps->data, map, "amount");
    if (!from || !to || !amount) {
        return refuse(steps, map, "a transfer with from, to and amount");
    }
    struct check_step *step = add_step(steps, CHECK_STEP_APPEND, name_of(steps, from));
    step->has_offset = true;
    step->offset = name_of(steps, to);
    return read_integer(steps, amount, &step->value);
}

static bool read_balances(struct check_steps *steps, struct check_step *step, const struct check_datum *map)
{
    if (!map || (map->kind != CHECK_DATUM_MAP && !is_list(map))) {
        return refuse(steps, map, "a map from accounts to balances");
    }
    uint32_t count = is_list(map) ? map->count : map->count / 2;
    int64_t *balances = take_numbers(steps, count);
    int64_t *accounts = is_list(map) ? NULL : take_numbers(steps, count);
    step->values = balances;
    step->offsets = accounts;
    for (const struct check_datum *datum = first_of(steps, map); datum; datum = next_of(steps, datum)) {
        if (accounts) {
            accounts[step->count] = name_of(steps, datum);
            datum = next_of(steps, datum);
        }
        if (datum && datum->kind == CHECK_DATUM_NIL) { /* The database's fault, not the file's. */
            balances[step->count] = check_steps_number(steps, steps->data, datum);
        } else if (!read_integer(steps, datum, &balances[step->count])) {
            return false;
        }
        step->count++;
    }
    return true;
}

static bool read_result(struct check_steps *steps, enum verb verb, int64_t key,
                        const struct check_datum *result)
{
    struct check_step *step = add_step(steps, verb == VERB_READ ? CHECK_STEP_READ : CHECK_STEP_POLL, key);
    int64_t count = 0; /* Of a counter that does not exist yet. */
    steps->is_drain |= verb == VERB_DRAIN;
    if (steps->event->type != CHECK_EVENT_OK) {
        return true;
    }
    if (steps->model == CHECK_TXN_BANK) {
        return read_balances(steps, step, result);
    }
    if (steps->model == CHECK_TXN_COUNTER) {
        bool is_read = is_nil(result) || read_integer(steps, result, &count);
        set_one(steps, step, count);
        return is_read;
    }
    if (verb == VERB_DEQUEUE && !is_nil(result)) {
        set_one(steps, step, check_steps_number(steps, steps->data, result));
        return true;
    }
    return read_values(steps, step, result);
}

static bool is_reading(enum check_txn_model model, enum verb verb)
{
    return model == CHECK_TXN_QUEUE ? verb >= VERB_DEQUEUE && verb <= VERB_DRAIN : verb == VERB_READ;
}

static bool is_writing(enum check_txn_model model, enum verb verb)
{
    static const enum verb verbs[] = {[CHECK_TXN_LIST_APPEND] = VERB_APPEND,
                                      [CHECK_TXN_LOG] = VERB_SEND,
                                      [CHECK_TXN_SET] = VERB_ADD,
                                      [CHECK_TXN_QUEUE] = VERB_ENQUEUE,
                                      [CHECK_TXN_COUNTER] = VERB_ADD,
                                      [CHECK_TXN_BANK] = VERB_TRANSFER};
    return verb == verbs[model];
}

static const char *expected_of(enum check_txn_model model)
{
    static const char *const texts[] = {[CHECK_TXN_LIST_APPEND] =
                                            "a list of [:append KEY VALUE] and [:r KEY LIST]",
                                        [CHECK_TXN_LOG] = "a list of sends and polls, or assign or subscribe",
                                        [CHECK_TXN_SET] = "add or read",
                                        [CHECK_TXN_QUEUE] = "enqueue, dequeue or drain",
                                        [CHECK_TXN_COUNTER] = "add or read",
                                        [CHECK_TXN_BANK] = "transfer or read"};
    return texts[model];
}

static bool read_operation(struct check_steps *steps, enum verb verb, int64_t key,
                           const struct check_datum *value)
{
    return is_reading(steps->model, verb) ? read_result(steps, verb, key, value)
           : verb == VERB_TRANSFER        ? read_transfer(steps, value)
                                          : read_value(steps, key, value);
}

static bool read_row(struct check_steps *steps, const struct check_datum *row)
{
    const struct check_datum *name = is_list(row) ? first_of(steps, row) : NULL;
    const struct check_datum *key = next_of(steps, name);
    enum verb verb = name ? verb_of(name->text) : VERB_OTHER;
    if (!key || row->count > 3 || !(is_reading(steps->model, verb) || is_writing(steps->model, verb))) {
        return refuse(steps, row, verb == VERB_WRITE ? NO_REGISTERS : expected_of(steps->model));
    }
    return read_operation(steps, verb, check_steps_number(steps, steps->data, key), next_of(steps, key));
}

static bool read_rows(struct check_steps *steps, const struct check_datum *rows)
{
    if (!is_list(rows)) {
        return refuse(steps, rows, expected_of(steps->model));
    }
    for (const struct check_datum *row = first_of(steps, rows); row; row = next_of(steps, row)) {
        if (!(steps->model == CHECK_TXN_LOG ? read_log_step(steps, row) : read_row(steps, row))) {
            return false;
        }
    }
    return true;
}

bool check_steps_read(struct check_steps *steps, struct check_data *data, const struct check_event *event)
{
    steps->data = data;
    steps->event = event;
    steps->count = steps->number_count = 0;
    steps->is_drain = false;
    steps->numbers =
        check_reserve(steps->numbers, &steps->number_capacity, data->count + 1, sizeof *steps->numbers);
    if (steps->model == CHECK_TXN_LIST_APPEND) {
        return read_rows(steps, is_list(event->result) ? event->result : event->value);
    }
    enum verb verb = verb_of(event->function);
    if (steps->model == CHECK_TXN_LOG &&
        (verb == VERB_ASSIGN || verb == VERB_SUBSCRIBE || verb == VERB_CRASH)) {
        return read_assignment(steps, verb, event->value);
    }
    if (steps->model == CHECK_TXN_LOG || verb == VERB_TXN) {
        return verb == VERB_DEBUG || read_rows(steps, is_list(event->result) ? event->result : event->value);
    }
    if (!is_reading(steps->model, verb) && !is_writing(steps->model, verb)) {
        data->line = event->line;
        return check_data_refuse(data, event->function, expected_of(steps->model));
    }
    const struct check_datum *key = steps->model == CHECK_TXN_BANK ? NULL : event->key;
    const struct check_datum *value =
        event->result && is_reading(steps->model, verb) ? event->result : event->value;
    if (steps->is_tupled) {
        if (!is_pair(value)) {
            return refuse(steps, value, "[KEY VALUE], as in the first read");
        }
        key = first_of(steps, value);
        value = next_of(steps, key);
    }
    return read_operation(steps, verb, key ? check_steps_number(steps, data, key) : 0, value);
}

bool check_steps_is_read(const struct check_event *event)
{
    enum verb verb = verb_of(event->function);
    return verb == VERB_READ || is_reading(CHECK_TXN_QUEUE, verb);
}

const char *check_steps_advice(const struct check_data *data, const struct check_event *event,
                               bool is_function_unknown)
{
    const struct check_datum *row = is_list(event->value) ? check_datum_part(data, event->value, 0) : NULL;
    const struct check_datum *name = is_list(row) && row->count >= 2 ? check_datum_part(data, row, 0) : NULL;
    enum verb step = name ? verb_of(name->text) : VERB_OTHER;
    enum verb verb = verb_of(event->function);
    /* A register may hold any value, but the invocation of its read has none. */
    if (step <= VERB_WRITE &&
        (is_function_unknown || (verb == VERB_READ && event->type == CHECK_EVENT_INVOKE))) {
        return step == VERB_WRITE
                   ? "operations on registers; transactions of read-write registers are not supported"
                   : "operations on registers, or --model list-append for transactions";
    }
    if (!is_function_unknown || verb == VERB_OTHER || verb == VERB_READ || verb == VERB_APPEND ||
        verb == VERB_WRITE) {
        return NULL;
    }
    return verb == VERB_TXN        ? "operations on registers, or --model list-append or kafka"
           : verb == VERB_ADD      ? "operations on registers, or --model set or counter"
           : verb == VERB_TRANSFER ? "operations on registers, or --model bank"
           : verb >= VERB_ENQUEUE  ? "operations on registers, or --model queue"
                                   : "operations on registers, or --model kafka";
}
