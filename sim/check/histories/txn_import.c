/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/txn_import.h"

#include "core/base/hash.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NONE CHECK_TABLE_NONE

enum { OPEN_MAX = 1000, NAME_SIZE = 128 };

/* The fields of an event that only transactions have. */
struct extras {
    const struct check_datum *process;
    const struct check_datum *id;
    const struct check_datum *client;
    const struct check_datum *node;
    const struct check_datum *final;
};

void check_txn_import_init(struct check_txn_import *import, enum check_txn_model model, uint32_t text_count)
{
    *import = (struct check_txn_import){.txns = check_txns_new(model), .text_count = text_count, .index = -1};
    import->steps = (struct check_steps){.txns = import->txns, .model = model};
    import->needs_invocations =
        model == CHECK_TXN_LOG || model == CHECK_TXN_SET || model == CHECK_TXN_COUNTER;
}

void check_txn_import_release(struct check_txn_import *import)
{
    check_txns_free(import->txns);
    check_steps_release(&import->steps);
    check_table_release(&import->open);
    check_order_release(&import->order);
    free(import->origins);
}

static bool is_named(const struct check_datum *name, const char *text)
{
    return name->text.size == strlen(text) && memcmp(name->text.data, text, strlen(text)) == 0;
}

static struct extras find_extras(const struct check_events *events)
{
    const struct check_datum *all = events->data.all;
    struct extras extras = {0};
    bool is_map = !events->is_log && all->kind == CHECK_DATUM_MAP;
    for (uint32_t at = is_map ? all->first : CHECK_DATUM_NONE; at != CHECK_DATUM_NONE;
         at = all[all[at].next].next) {
        const struct check_datum *value = &all[all[at].next];
        extras.process = is_named(&all[at], "process") ? value : extras.process;
        extras.id = is_named(&all[at], "txn-id") ? value : extras.id;
        extras.client = is_named(&all[at], "client-name") ? value : extras.client;
        extras.node = is_named(&all[at], "node") ? value : extras.node;
        extras.final = is_named(&all[at], "final?") ? value : extras.final;
    }
    return extras;
}

static bool refuse(struct check_data *data, const struct check_event *event, const char *found,
                   const char *expected)
{
    data->line = event->line;
    return check_data_refuse(data, base_bytes_of(found), expected);
}

static const char *copy_name(struct check_txn_import *import, const struct check_datum *datum, char *name)
{
    if (!datum || datum->kind == CHECK_DATUM_NIL) {
        return NULL;
    }
    struct base_bytes text = check_value_text(&import->steps.buffer, datum);
    (void)snprintf(name, NAME_SIZE, "%.*s", (int)(text.size < NAME_SIZE ? text.size : NAME_SIZE), text.data);
    return name;
}

/* Each file numbers its own processes. */
static int64_t session_of(struct check_txn_import *import, const struct check_event *event)
{
    int64_t session;
    if (import->text_count == 1 && check_steps_integer(event->process, &session)) {
        return session;
    }
    struct base_bytes process = event->process.size > 0 ? event->process : base_bytes_of("?");
    char *name = check_resize(NULL, process.size + NAME_SIZE, 1);
    memcpy(name, process.data, process.size);
    name[process.size] = '\0';
    if (!event->process.data) { /* Nothing says that two such operations share a session. */
        (void)snprintf(name, NAME_SIZE, "of event %" PRIu32, import->event_count);
    } else if (import->text_count > 1) {
        (void)snprintf(name + process.size, NAME_SIZE, " of file %" PRIu32, import->text + 1);
    }
    session = check_txns_symbol(import->txns, base_bytes_of(name));
    free(name);
    return session;
}

static uint64_t open_key(const struct check_event *event, const struct extras *extras, uint32_t text)
{
    uint64_t key = base_hash_bytes(text, event->process);
    return extras->id ? base_hash_bytes(key, extras->id->text) : key;
}

/* The same for an invocation and its completion. */
static uint64_t digest_of(const struct check_steps *steps)
{
    uint64_t digest = 0;
    for (const struct check_step *step = steps->all; steps->count > 0 && step != steps->all + steps->count;
         step++) {
        if (step->kind <= CHECK_STEP_READ) {
            digest = base_hash_i64(base_hash_i64(digest + step->kind, step->key), step->value);
        }
    }
    return digest;
}

static void note_time(struct check_txn_import *import, struct check_moment time, uint32_t slot,
                      bool is_return)
{
    struct check_order *order = &import->order;
    import->goes_back |=
        order->count > 0 && check_moment_compare(time, order->instants[order->count - 1].time) < 0;
    check_order_add(order, time, slot, is_return);
}

static uint32_t invoke(struct check_txn_import *import, const struct check_event *event,
                       const struct extras *extras)
{
    char client[NAME_SIZE];
    char node[NAME_SIZE];
    int64_t id = event->index >= 0 && import->text_count == 1 ? event->index : import->event_count;
    if (extras->id) {
        (void)check_steps_integer(extras->id->text, &id);
    }
    struct check_txn_start start = {.id = (uint64_t)id,
                                    .session = session_of(import, event),
                                    .client = copy_name(import, extras->client, client),
                                    .member = copy_name(import, extras->node, node),
                                    .time_ns = (uint64_t)event->time.whole,
                                    .is_final = import->steps.is_drain};
    /* Jepsen also marks the last polls of a log, which are not whole reads. */
    for (uint32_t i = 0; i < import->steps.count && check_event_is(extras->final, "true"); i++) {
        start.is_final |= import->steps.all[i].kind == CHECK_STEP_READ;
    }
    import->is_open_ended |= start.is_final || (extras->id && extras->final);
    uint32_t slot = check_txns_invoke(import->txns, &start, import->steps.all, import->steps.count);
    import->origins =
        check_reserve(import->origins, &import->origin_capacity, slot + 1, sizeof *import->origins);
    import->origins[slot] = (struct check_origin){.text = import->text,
                                                  .line = event->line,
                                                  .next = NONE,
                                                  .digest = digest_of(&import->steps)};
    note_time(import, event->time, slot, false);
    return slot;
}

static void complete(struct check_txn_import *import, const struct check_event *event,
                     const struct extras *extras, uint32_t slot, bool has_steps)
{
    static const struct check_step none;
    char node[NAME_SIZE];
    struct check_moment time =
        event->is_whole && event->type != CHECK_EVENT_INFO ? event->ended : event->time;
    enum check_txn_outcome outcome = event->type == CHECK_EVENT_OK     ? CHECK_TXN_OK
                                     : event->type == CHECK_EVENT_FAIL ? CHECK_TXN_FAILED
                                                                       : CHECK_TXN_UNKNOWN;
    const struct check_step *steps = import->steps.count > 0 ? import->steps.all : &none;
    check_txns_complete(import->txns, slot, outcome, (uint64_t)time.whole, has_steps ? steps : NULL,
                        import->steps.count);
    if (copy_name(import, extras->node, node)) {
        check_txns_set_member(import->txns, slot, node);
    }
    import->origins[slot].end_line = import->origins[slot].text == import->text ? event->line : 0;
    note_time(import, time, slot, true);
}

static bool take_invocation(struct check_txn_import *import, struct check_data *data,
                            const struct check_event *event, const struct extras *extras)
{
    uint64_t key = open_key(event, extras, import->text);
    uint32_t previous = check_table_find(&import->open, key);
    uint32_t count = 0;
    for (uint32_t slot = previous; slot != NONE; slot = import->origins[slot].next) {
        count++;
    }
    if (count == OPEN_MAX) {
        return refuse(data, event, "invoke", "at most 1000 open operations of one process");
    }
    if (!check_steps_read(&import->steps, data, event)) {
        return false;
    }
    uint32_t slot = invoke(import, event, extras);
    import->origins[slot].next = previous;
    if (previous != NONE) {
        check_table_remove(&import->open, key);
    }
    check_table_add(&import->open, key, slot);
    return true;
}

/* Of several open transactions, a completion ends the oldest that asked for the same. */
static uint32_t take_open(struct check_txn_import *import, uint64_t key, bool has_steps)
{
    uint32_t head = check_table_find(&import->open, key);
    check_table_remove(&import->open, key);
    if (import->origins[head].next == NONE) {
        return head;
    }
    uint64_t digest = digest_of(&import->steps);
    uint32_t *found = NULL;
    for (uint32_t *link = &head; *link != NONE && has_steps; link = &import->origins[*link].next) {
        found = import->origins[*link].digest == digest ? link : found;
    }
    uint32_t slot = found ? *found : NONE;
    if (found) {
        *found = import->origins[slot].next;
    }
    check_table_add(&import->open, key, head);
    return slot;
}

static bool take_completion(struct check_txn_import *import, struct check_data *data,
                            const struct check_event *event, const struct extras *extras)
{
    enum check_txn_model model = import->steps.model;
    bool is_read = check_steps_read(&import->steps, data, event);
    bool is_ok = event->type == CHECK_EVENT_OK;
    /* Other completions may hold an acknowledgement or an error in place of the operation. */
    bool has_results =
        is_ok && (model <= CHECK_TXN_LOG || check_steps_is_read(event) || import->steps.count > 1);
    if (has_results && !is_read) {
        return false;
    }
    for (uint32_t text = import->text + 1; text-- > 0;) { /* Logs are rotated. */
        uint64_t key = open_key(event, extras, text);
        if (check_table_find(&import->open, key) != NONE) {
            uint32_t slot = take_open(import, key, is_read);
            if (slot == NONE) {
                return refuse(data, event, "a completion",
                              "one that matches an open operation of its process");
            }
            bool is_same = is_read && digest_of(&import->steps) == import->origins[slot].digest;
            complete(import, event, extras, slot,
                     has_results || (is_same && (is_ok || model == CHECK_TXN_LOG)));
            return true;
        }
    }
    if (!is_read) {
        return event->type == CHECK_EVENT_INFO; /* A remark of the test. */
    }
    bool is_enqueue = model == CHECK_TXN_QUEUE && !check_steps_is_read(event);
    if (event->type != CHECK_EVENT_FAIL && (import->needs_invocations || is_enqueue)) {
        return refuse(data, event, is_ok ? "ok" : "info",
                      "an earlier invoke by this process, because the check uses real-time order");
    }
    complete(import, event, extras, invoke(import, event, extras), true);
    return true;
}

static bool take_event(struct check_txn_import *import, struct check_events *events,
                       struct check_event *event)
{
    struct check_data *data = &events->data;
    struct extras extras = find_extras(events);
    if (extras.process && !event->is_nemesis) { /* It outranks its synonyms. */
        event->process = extras.process->text;
    }
    if (event->is_nemesis || (!event->process.data && !event->is_whole)) {
        return true;
    }
    if (check_txns_is_full(import->txns)) {
        return refuse(data, event, "another event",
                      "at most 100 million steps and a billion values in reads");
    }
    if (import->text_count > 1 && !event->has_time) {
        return refuse(data, event, "an event without a time",
                      "a time on every event, to merge several files");
    }
    import->is_untimed |= !event->has_time || event->is_coarse;
    import->is_unindexed |= event->index <= import->index;
    import->index = event->index;
    if (event->is_whole) {
        import->is_whole = true;
        if (!check_steps_read(&import->steps, data, event)) {
            return false;
        }
        complete(import, event, &extras, invoke(import, event, &extras), true);
        return true;
    }
    return (event->type == CHECK_EVENT_INVOKE ? take_invocation : take_completion)(import, data, event,
                                                                                   &extras);
}

/* jepsen.independent invokes a read as [KEY nil], and completes it as a pair too. */
static bool is_tupled(const struct check_text *text)
{
    struct check_events events;
    struct check_event event;
    bool is_pair = true;
    bool has_invocation = false;
    check_events_init(&events, text->bytes, text->size);
    while (is_pair && check_events_next(&events, &event) == CHECK_EVENTS_ONE) {
        if (event.is_nemesis || !event.process.data || event.type > CHECK_EVENT_OK) {
            continue;
        }
        is_pair = event.value && event.value->kind == CHECK_DATUM_LIST && event.value->count == 2;
        if (is_pair && check_steps_is_read(&event)) {
            if (event.type == CHECK_EVENT_OK) {
                break;
            }
            is_pair = check_datum_part(&events.data, event.value, 1)->kind == CHECK_DATUM_NIL;
            has_invocation = true;
        }
    }
    check_events_release(&events);
    return is_pair && has_invocation;
}

bool check_txn_import_read(struct check_txn_import *import, struct check_text *text)
{
    enum check_txn_model model = import->steps.model;
    if (model == CHECK_TXN_SET || model == CHECK_TXN_QUEUE || model == CHECK_TXN_COUNTER) {
        import->steps.is_tupled = import->steps.is_tupled || is_tupled(text);
    }
    struct check_events events;
    struct check_event event;
    enum check_events_status status;
    check_events_init(&events, text->bytes, text->size);
    while ((status = check_events_next(&events, &event)) == CHECK_EVENTS_ONE &&
           take_event(import, &events, &event)) {
        import->event_count++;
    }
    if (status == CHECK_EVENTS_END && events.number == 0) {
        events.data.at = 0;
        events.data.line = 1;
        check_data_skip(&events.data);
        if (check_data_peek(&events.data) >= 0 && !strchr("[({", check_data_peek(&events.data))) {
            status = CHECK_EVENTS_WRONG;
            (void)check_data_refuse_here(&events.data,
                                         "history events, each with a process, a type and a value");
        }
    }
    if (status != CHECK_EVENTS_END) {
        text->line = events.data.line;
        memcpy(text->error, events.data.error, sizeof text->error);
    }
    check_events_release(&events);
    import->text++;
    return status == CHECK_EVENTS_END;
}

static void order_by_time(struct check_txn_import *import)
{
    uint32_t count = check_txns_count(import->txns);
    uint32_t *events = check_resize(NULL, (size_t)import->order.count + 1, sizeof *events);
    struct check_origin *origins = check_resize(NULL, (size_t)count + 1, sizeof *origins);
    check_order_sort(&import->order);
    for (uint32_t i = 0, next = 0; i < import->order.count; i++) {
        struct check_origin *origin = &import->origins[events[i] = import->order.instants[i].call];
        if (origin->line != 0) {
            origins[next++] = *origin;
            origin->line = 0;
        }
    }
    check_txns_reorder(import->txns, events, import->order.count);
    free(events);
    free(import->origins);
    import->origins = origins;
}

void check_txn_import_finish(struct check_txn_import *import)
{
    if (import->text_count > 1 ||
        (!import->is_untimed && (import->is_whole || (import->goes_back && import->is_unindexed)))) {
        order_by_time(import);
    }
    check_order_release(&import->order);
    if (import->steps.model == CHECK_TXN_SET && !import->is_open_ended) {
        check_txns_finish(import->txns);
    }
}
