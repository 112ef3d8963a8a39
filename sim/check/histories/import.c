/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/import.h"

#include "core/base/hash.h"
#include "sim/check/histories/etcd_report.h"
#include "sim/check/histories/event.h"
#include "sim/check/histories/order.h"
#include "sim/check/histories/steps.h"
#include "sim/check/histories/value.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* What the texts are like, before any call is made of them. */
struct survey {
    uint32_t events;   /* Of a process, the nemesis' among them. */
    bool has_key;      /* Some event names its key apart. */
    bool is_tupled;    /* Every value is a key and the value proper. */
    bool is_versioned; /* What is asked has a place for a version in front, with nothing in it. */
    bool is_whole;     /* There are calls with both their times, */
    bool has_end;      /* and something is said of the end of some. */
    bool is_timed;     /* Every event has a time that counts, */
    bool is_clocked;   /* or one that is better than nothing. */
    bool is_mixed;     /* Times go back on the way, */
    bool is_indexed;   /* but not the indices, which are there. */
    bool has_append;   /* Values are concatenated, which makes them text. */
    uint32_t bare_line;
    struct check_moment first;
    struct check_moment last;
    int64_t index;
};

struct reader {
    struct check_import *import;
    struct check_recording *recording;
    struct check_revisions *revised;
    struct check_text *text; /* The one that is read. */
    struct check_data *data; /* Of the event at hand. */
    uint32_t number;         /* Of that text. */
    uint32_t first_event;    /* Events of all texts before. */
    struct check_table open; /* Process to its call under way. */
    struct check_table keys; /* Digest to number. */
    struct check_value_buffer buffer;
    struct check_order *order; /* NULL: the texts' own. */
    /* A shell removes quotes, so a bare --initial takes the type of the first value with its text. */
    uint32_t untyped_initial;
};

/* --- what an event says --- */

enum function { READ, WRITE, CAS, APPEND, DELETE, OTHER };

/* By number as Porcupine's own tests write them. */
static enum function function_of(struct base_bytes text, enum check_model model)
{
    static const struct {
        const char *name;
        enum function function;
    } functions[] = {{"read", READ},         {"get", READ},           {"r", READ},        {"write", WRITE},
                     {"put", WRITE},         {"set", WRITE},          {"w", WRITE},       {"cas", CAS},
                     {"compareandset", CAS}, {"compareandswap", CAS}, {"append", APPEND}, {"delete", DELETE},
                     {"del", DELETE},        {"remove", DELETE},      {"0", READ},        {"1", WRITE}};
    char name[20];
    size_t size = 0;
    for (size_t at = 0; at < text.size && size + 1 < sizeof name; at++) {
        uint8_t c = text.data[at];
        if (!memchr("-_ :", c, 4)) {
            name[size++] = (char)(c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c);
        }
    }
    name[size] = '\0';
    for (size_t i = 0; i < sizeof functions / sizeof functions[0]; i++) {
        if (strcmp(name, functions[i].name) == 0) {
            return functions[i].function;
        }
    }
    return strcmp(name, "2") != 0 ? OTHER : model == CHECK_MODEL_KV ? APPEND : CAS;
}

static bool is_pair(const struct check_datum *datum)
{
    return datum && datum->kind == CHECK_DATUM_LIST && datum->count == 2;
}

/* [key old new], where reads and writes are [key value]. */
static bool is_triple(const struct check_datum *datum)
{
    return datum && datum->kind == CHECK_DATUM_LIST && datum->count == 3;
}

static bool refuse(struct reader *reader, const struct check_event *event, struct base_bytes found,
                   const char *expected)
{
    reader->data->line = event->line;
    return check_data_refuse(reader->data, found, expected);
}

static bool complain(struct check_import *import, uint32_t number, const struct check_data *data)
{
    import->wrong = number;
    import->texts[number].line = data->line;
    memcpy(import->texts[number].error, data->error, sizeof data->error);
    return false;
}

/* --- the survey --- */

static void look(struct survey *survey, const struct check_data *data, const struct check_event *event,
                 enum check_model model)
{
    survey->events++;
    if (event->is_nemesis) {
        return;
    }
    enum function function = function_of(event->function, model);
    survey->has_append |= function == APPEND;
    bool is_cas = function == CAS;
    bool is_tuple = is_pair(event->value) && (!is_cas || is_pair(check_datum_part(data, event->value, 1)));
    if (event->type == CHECK_EVENT_INVOKE) {
        const struct check_datum *proper = is_tuple ? check_datum_part(data, event->value, 1) : NULL;
        survey->is_versioned &= is_pair(proper) &&
                                check_datum_part(data, proper, 0)->kind == CHECK_DATUM_NIL &&
                                (!is_cas || is_pair(check_datum_part(data, proper, 1)));
    }
    survey->has_end |= event->has_end;
    survey->has_key |= event->key != NULL;
    survey->is_tupled &= is_tuple || (is_cas && is_triple(event->value)) || (event->type != CHECK_EVENT_INVOKE && event->type != CHECK_EVENT_OK);
    survey->is_whole |= event->is_whole;
    survey->is_timed &= event->has_time && !event->is_coarse;
    survey->is_clocked &= event->has_time;
    survey->is_indexed &= event->index > survey->index;
    survey->index = event->index;
    if (!event->has_time) {
        survey->bare_line = survey->bare_line ? survey->bare_line : event->line;
        return;
    }
    survey->is_mixed |= check_moment_compare(event->time, survey->last) < 0;
    survey->last = event->time;
    survey->first = check_moment_compare(event->time, survey->first) < 0 ? event->time : survey->first;
}

static bool survey_text(struct check_import *import, uint32_t number, struct survey *survey)
{
    struct check_events events;
    struct check_event event;
    enum check_events_status status;
    check_events_init(&events, import->texts[number].bytes, import->texts[number].size);
    survey->first = (struct check_moment){.whole = INT64_MAX};
    survey->last = (struct check_moment){.whole = INT64_MIN};
    survey->index = -1;
    survey->is_indexed = true;
    survey->is_mixed = false;
    while ((status = check_events_next(&events, &event)) == CHECK_EVENTS_ONE) {
        if (event.process.data || event.is_whole) {
            look(survey, &events.data, &event, import->model);
        }
    }
    if (status == CHECK_EVENTS_WRONG) {
        (void)complain(import, number, &events.data);
    }
    import->is_untyped |= events.is_log || survey->has_append;
    import->told = events.initial.data ? events.initial : import->told;
    check_events_release(&events);
    return status == CHECK_EVENTS_END;
}

/* --- calls --- */

static uint32_t value_of(struct reader *reader, const struct check_datum *datum)
{
    if (!datum || datum->kind == CHECK_DATUM_NIL) {
        return CHECK_VALUE_NONE;
    }
    struct check_values *values = &reader->recording->values;
    uint32_t text = check_values_enter(values, check_value_identity(&reader->buffer, reader->data, datum));
    uint32_t value = text;
    if (!reader->import->is_untyped && datum->kind != CHECK_DATUM_TEXT) {
        value =
            check_values_append(values, text, check_values_enter(values, check_value_type_tag(datum->kind)));
    }
    if (text == reader->untyped_initial) {
        reader->recording->initial = value;
        reader->untyped_initial = CHECK_VALUE_NONE;
    }
    return value;
}

static uint32_t key_of(struct reader *reader, const struct check_datum *key)
{
    uint64_t digest = key ? base_hash_bytes(7, check_value_identity(&reader->buffer, reader->data, key)) : 0;
    if (key && !reader->import->is_untyped) {
        digest = base_hash_u64(digest, key->kind);
    }
    uint32_t slot = check_table_find(&reader->keys, digest);
    if (slot == CHECK_TABLE_NONE) {
        slot = reader->recording->key_count++;
        check_table_add(&reader->keys, digest, slot);
    }
    return slot;
}

/* Processes of one text; a call that another text began may be answered in this one. */
static uint64_t process_of(const struct check_event *event, uint32_t text)
{
    return base_hash_u64(base_hash_bytes(11, event->process), text);
}

static const struct check_datum *key_in(const struct reader *reader, const struct check_event *event)
{
    return reader->import->is_tupled ? check_datum_part(reader->data, event->value, 0) : event->key;
}

static const struct check_datum *value_in(const struct reader *reader, const struct check_event *event)
{
    const struct check_datum *value =
        reader->import->is_tupled ? check_datum_part(reader->data, event->value, 1) : event->value;
    return reader->import->is_versioned ? check_datum_part(reader->data, value, 1) : value;
}

/* A place in the order of events, or the time from which it will follow. */
static uint32_t place_of(struct reader *reader, const struct check_event *event, uint32_t call,
                         bool is_return)
{
    if (reader->order) {
        check_order_add(reader->order, is_return && event->is_whole ? event->ended : event->time, call,
                        is_return);
        return 0;
    }
    return reader->recording->event_count++;
}

static bool begin_operation(struct reader *reader, const struct check_event *event)
{
    static const enum check_action actions[] = {CHECK_READ, CHECK_WRITE, CHECK_CAS, CHECK_APPEND,
                                                CHECK_WRITE};
    enum function function = function_of(event->function, reader->import->model);
    if (event->request) {
        return refuse(reader, event, base_bytes_of("a request to etcd"), "--model etcd for those");
    }
    const char *other_model = check_steps_advice(reader->data, event, function == OTHER);
    if (other_model) {
        return refuse(reader, event, function == OTHER && event->function.size > 0 ? event->function : event->value->text,
                      other_model);
    }
    if (function == OTHER) {
        return refuse(reader, event, event->function, "read, get, write, put, cas, append or delete");
    }
    const struct check_datum *value = value_in(reader, event);
    struct check_operation operation = {.key = key_of(reader, key_in(reader, event)),
                                        .action = actions[function],
                                        .returned = CHECK_NEVER,
                                        .line = event->line,
                                        .event = reader->first_event + event->number};
    if (function == CAS && reader->import->is_tupled && is_triple(event->value)) {
        operation.from = value_of(reader, check_datum_part(reader->data, event->value, 1));
        operation.value = value_of(reader, check_datum_part(reader->data, event->value, 2));
    } else if (function == CAS) {
        const struct check_datum *wanted = event->wanted ? event->wanted : value; /* {expected, value} */
        bool is_named = event->expected && wanted;
        if (!is_named && !is_pair(value)) {
            return refuse(reader, event, event->function, "a value of the form [old new]");
        }
        operation.from =
            value_of(reader, is_named ? event->expected : check_datum_part(reader->data, value, 0));
        operation.value = value_of(reader, is_named ? wanted : check_datum_part(reader->data, value, 1));
    } else if (function == WRITE || function == APPEND) {
        operation.value = value_of(reader, value);
    }
    operation.invoked = place_of(reader, event, reader->recording->count, false);
    *check_recording_add(reader->recording) = operation;
    return true;
}

/* A cas that was answered, with a no. */
static bool is_denied(const struct reader *reader, const struct check_event *event)
{
    return check_event_is(event->result || event->is_whole ? event->result : value_in(reader, event),
                          "false");
}

/* A cas may fail for any reason. This mark says that it found another value. */
static bool is_mismatch(const struct reader *reader)
{
    const struct check_data *data = reader->data;
    return data->count > 0 && check_event_is(check_event_field(data, data->all, "mismatch?"), "true");
}

/* As in Knossos, the value of a completion replaces that of its invocation. */
static bool completes(const struct reader *reader, const struct check_event *event, enum function function)
{
    return !event->is_whole && function_of(event->function, reader->import->model) == function &&
           check_value_is_stored(value_in(reader, event));
}

static bool end_operation(struct reader *reader, const struct check_event *event, uint32_t slot)
{
    struct check_operation *operation = &reader->recording->operations[slot];
    if (event->type == CHECK_EVENT_INFO) {
        return true; /* Open for ever. */
    }
    operation->returned = place_of(reader, event, slot, true);
    operation->return_line = event->line;
    operation->return_event = reader->first_event + event->number;
    if (event->type == CHECK_EVENT_FAIL || (operation->action == CHECK_CAS && is_denied(reader, event))) {
        if (operation->action != CHECK_CAS || !is_mismatch(reader)) {
            operation->from = CHECK_VALUE_ANY; /* It had no effect: nothing to explain. */
        }
        operation->action = CHECK_CAS;
        operation->is_refused = true;
    } else if (operation->action == CHECK_READ && !event->is_missing) {
        const struct check_datum *answer = event->result ? event->result : value_in(reader, event);
        operation->value = check_event_is_absence(answer) ? CHECK_VALUE_NONE : value_of(reader, answer);
    } else if (operation->action == CHECK_WRITE && completes(reader, event, WRITE)) {
        operation->value = value_of(reader, value_in(reader, event));
    } else if (!event->expected && completes(reader, event, CAS) && is_pair(value_in(reader, event))) {
        operation->from = value_of(reader, check_datum_part(reader->data, value_in(reader, event), 0));
        operation->value = value_of(reader, check_datum_part(reader->data, value_in(reader, event), 1));
    }
    return true;
}

/* --- calls of a store with revisions --- */

static bool begin_revised(struct reader *reader, const struct check_event *event)
{
    enum function function = function_of(event->function, reader->import->model);
    if (function != READ && function != WRITE && function != DELETE) {
        return refuse(reader, event, event->function, "read, get, write, put or delete");
    }
    uint32_t invoked = place_of(reader, event, reader->revised->count, false);
    struct check_revised *call = check_revisions_add(reader->revised);
    call->key = key_of(reader, key_in(reader, event));
    call->is_write = function != READ;
    call->is_delete = function == DELETE;
    call->value = function == WRITE ? value_of(reader, value_in(reader, event)) : CHECK_VALUE_NONE;
    call->invoked = invoked;
    call->line = event->line;
    call->event = reader->first_event + event->number;
    return true;
}

static bool end_revised(struct reader *reader, const struct check_event *event, uint32_t slot)
{
    struct check_revised *call = &reader->revised->calls[slot];
    if (event->type == CHECK_EVENT_INFO) {
        return true;
    }
    if (event->type == CHECK_EVENT_FAIL) {
        call->is_write = false; /* It had no effect. */
        return true;
    }
    if (event->revision <= 0) {
        return refuse(reader, event, base_bytes_of("ok"), "its revision with it");
    }
    call->returned = place_of(reader, event, slot, true);
    call->return_line = event->line;
    call->return_event = reader->first_event + event->number;
    call->revision = event->revision;
    call->modified = event->modified;
    if (call->is_delete && event->is_nothing_deleted) {
        call->is_write = false; /* As good as a read of an absent key. */
    } else if (!call->is_write) {
        call->value = event->is_missing
                          ? CHECK_VALUE_NONE
                          : value_of(reader, event->result ? event->result : value_in(reader, event));
    } else if (completes(reader, event, WRITE)) {
        call->value = value_of(reader, value_in(reader, event));
    }
    return true;
}

struct request {
    struct reader *reader;
    const struct check_event *event;
};

static uint32_t add_name(struct reader *reader, const struct check_datum *text, uint32_t key)
{
    return check_revisions_add_name(reader->revised, check_value_text(&reader->buffer, text), key);
}

static uint32_t value_of_fact(struct reader *reader, const struct check_etcd_fact *fact)
{
    const struct check_etcd_call *told = &fact->call;
    if (told->is_absent) {
        return CHECK_VALUE_NONE;
    }
    if (fact->detail.kind != CHECK_REVISED_VALUE) {
        return CHECK_VALUE_ANY;
    }
    return told->value || told->hash ? value_of(reader, told->value ? told->value : told->hash) : CHECK_VALUE_EMPTY;
}

static void take_fact(void *context, const struct check_etcd_fact *fact)
{
    struct reader *reader = ((struct request *)context)->reader;
    const struct check_event *event = ((struct request *)context)->event;
    const struct check_etcd_call *told = &fact->call;
    uint32_t slot = reader->revised->count;
    struct check_revised call = {.is_write = told->is_write,
                                 .is_delete = told->is_write && told->is_absent,
                                 .value = value_of_fact(reader, fact),
                                 .revision = told->revision,
                                 .modified = told->modified,
                                 .returned = told->revision > 0 ? 0 : CHECK_NEVER,
                                 .line = event->line,
                                 .return_line = event->line,
                                 .event = reader->first_event + event->number,
                                 .return_event = reader->first_event + event->number,
                                 .transaction = reader->first_event + event->number + 1,
                                 .detail = fact->detail};
    if (fact->detail.kind == CHECK_REVISED_LIST) {
        call.detail.start = add_name(reader, told->key, CHECK_NEVER);
        call.detail.end = add_name(reader, fact->end, CHECK_NEVER);
    } else if (told->key) {
        uint32_t known_count = reader->recording->key_count;
        call.key = key_of(reader, told->key);
        if (call.key == known_count) {
            (void)add_name(reader, told->key, call.key);
        }
    }
    *check_revisions_add(reader->revised) = call;
    /* What is read at an old revision may have been asked for at any time. */
    check_order_add(reader->order, told->is_dated ? (struct check_moment){.whole = INT64_MIN} : event->time,
                    slot, false);
    if (told->revision > 0) {
        check_order_add(reader->order, event->ended, slot, true);
    }
}

/* What etcd's robustness tests report: one request may touch several keys. */
static bool take_request(struct reader *reader, const struct check_event *event)
{
    const char *expected =
        check_etcd_request_read(reader->data, event, take_fact, &(struct request){reader, event});
    return !expected || refuse(reader, event, base_bytes_of("a request to etcd"), expected);
}

/* --- events --- */

static bool begin(struct reader *reader, const struct check_event *event)
{
    bool is_etcd = reader->import->model == CHECK_MODEL_ETCD;
    return is_etcd ? begin_revised(reader, event) : begin_operation(reader, event);
}

static bool end(struct reader *reader, const struct check_event *event, uint32_t slot)
{
    bool is_etcd = reader->import->model == CHECK_MODEL_ETCD;
    return is_etcd ? end_revised(reader, event, slot) : end_operation(reader, event, slot);
}

/* The call that an event answers; its process may have begun it in a text before. */
static uint32_t take_open(struct reader *reader, const struct check_event *event)
{
    for (uint32_t text = reader->import->text_count; text > 0; text--) {
        uint32_t number = (reader->number + text) % reader->import->text_count; /* Its own first. */
        uint64_t process = process_of(event, number);
        uint32_t slot = check_table_find(&reader->open, process);
        if (slot != CHECK_TABLE_NONE) {
            check_table_remove(&reader->open, process);
            return slot;
        }
    }
    return CHECK_TABLE_NONE;
}

/* Taking a completion for that of another operation would hide what it says. */
static bool is_of_other_operation(struct reader *reader, const struct check_event *event, uint32_t slot)
{
    bool is_etcd = reader->import->model == CHECK_MODEL_ETCD;
    bool is_read = is_etcd ? !reader->revised->calls[slot].is_write
                           : reader->recording->operations[slot].action == CHECK_READ;
    uint32_t invoked_key = is_etcd ? reader->revised->calls[slot].key : reader->recording->operations[slot].key;
    enum function function = function_of(event->function, reader->import->model);
    const struct check_datum *key = key_in(reader, event);
    return (function != OTHER && is_read != (function == READ)) ||
           (check_value_is_stored(key) && key_of(reader, key) != invoked_key);
}

static bool take_event(struct reader *reader, const struct check_event *event)
{
    bool is_etcd = reader->import->model == CHECK_MODEL_ETCD;
    uint32_t count = is_etcd ? reader->revised->count : reader->recording->count;
    if (event->is_nemesis || (!event->process.data && !event->is_whole)) {
        return true; /* The test's own doings. */
    }
    if (event->is_whole) {
        return is_etcd && event->request ? take_request(reader, event)
                                         : begin(reader, event) && end(reader, event, count);
    }
    uint64_t process = process_of(event, reader->number);
    if (event->type == CHECK_EVENT_INVOKE) {
        if (check_table_find(&reader->open, process) != CHECK_TABLE_NONE) {
            return refuse(reader, event, base_bytes_of("invoke"),
                          "the completion of this process's previous operation");
        }
        check_table_add(&reader->open, process, count);
        return begin(reader, event);
    }
    uint32_t slot = take_open(reader, event);
    if (slot == CHECK_TABLE_NONE && event->type == CHECK_EVENT_INFO) {
        return true;
    }
    if (slot == CHECK_TABLE_NONE) {
        return refuse(reader, event, base_bytes_of(event->type == CHECK_EVENT_OK ? "ok" : "fail"),
                      "an earlier invoke by this process");
    }
    if (event->type == CHECK_EVENT_OK && is_of_other_operation(reader, event, slot)) {
        return refuse(reader, event, base_bytes_of("another key or function"),
                      "those of this process's open operation");
    }
    return end(reader, event, slot);
}

static bool read_text(struct reader *reader, uint32_t number)
{
    struct check_events events;
    struct check_event event;
    enum check_events_status status;
    reader->number = number;
    check_events_init(&events, reader->import->texts[number].bytes, reader->import->texts[number].size);
    reader->data = &events.data;
    while ((status = check_events_next(&events, &event)) == CHECK_EVENTS_ONE) {
        if (!take_event(reader, &event)) {
            status = CHECK_EVENTS_WRONG;
            break;
        }
    }
    if (status == CHECK_EVENTS_WRONG) {
        (void)complain(reader->import, number, &events.data);
    }
    reader->first_event += events.number;
    reader->data = NULL;
    check_events_release(&events);
    return status == CHECK_EVENTS_END;
}

/* --- all of them --- */

static bool refuse_text(struct check_import *import, uint32_t number, uint32_t line, struct base_bytes found,
                        const char *expected)
{
    struct check_data data = {.line = line};
    (void)check_data_refuse(&data, found, expected);
    return complain(import, number, &data);
}

static bool refuse_nothing(struct check_import *import)
{
    const struct check_text *text = &import->texts[0];
    struct check_data data = {.bytes = text->bytes, .end = text->size, .line = 1};
    const char *expected = "history events, each with a process, a type and a function";
    check_data_skip(&data);
    (void)(data.at < data.end ? check_data_refuse_here(&data, expected)
                              : check_data_refuse(&data, base_bytes_of("an empty file"), expected));
    return complain(import, 0, &data);
}

static uint32_t initial_of(struct reader *reader)
{
    const struct check_import *import = reader->import;
    struct base_bytes told = import->initial ? base_bytes_of(import->initial) : import->told;
    if (!told.data) {
        return CHECK_VALUE_NONE;
    }
    struct check_data data = {.bytes = (const char *)told.data, .end = told.size, .line = 1};
    const struct check_datum *datum = check_data_read(&data);
    reader->data = &data;
    struct check_datum plain = {.kind = CHECK_DATUM_TEXT, .text = told};
    bool is_string = !import->initial && told.data[-1] == '"';
    datum = datum && data.at == data.end && !is_string ? datum : &plain;
    uint32_t initial = value_of(reader, datum);
    if (import->initial && datum->kind != CHECK_DATUM_TEXT && datum->kind != CHECK_DATUM_NIL) {
        reader->untyped_initial = check_values_enter(&reader->recording->values,
                                                     check_value_identity(&reader->buffer, &data, datum));
    }
    reader->data = NULL;
    check_data_release(&data);
    return initial;
}

static bool survey_all(struct check_import *import, struct survey *survey)
{
    *survey = (struct survey){.is_tupled = true, .is_versioned = true, .is_timed = true, .is_clocked = true};
    bool is_mixed = false;
    for (uint32_t number = 0; number < import->text_count; number++) {
        survey->bare_line = 0;
        if (!survey_text(import, number, survey)) {
            return false;
        }
        if (import->text_count > 1 && survey->bare_line > 0) {
            return refuse_text(import, number, survey->bare_line, base_bytes_of("an event without a time"),
                               "a time on every event, to merge several files");
        }
        is_mixed |= survey->is_mixed && !survey->is_indexed;
    }
    survey->is_mixed = is_mixed;
    if (survey->is_whole && !survey->has_end) {
        return refuse_text(import, 0, 1, base_bytes_of("calls that never end"),
                           "a return time for each call, or null if unknown");
    }
    return survey->events > 0 || refuse_nothing(import);
}

bool check_import_texts(struct check_import *import, struct check_recording *recording,
                        struct check_revisions *revised)
{
    assert(import->text_count > 0);
    struct survey survey;
    if (!survey_all(import, &survey)) {
        return false;
    }
    struct check_order order = {0};
    bool is_ordered = import->text_count > 1 || survey.is_whole || (survey.is_timed && survey.is_mixed);
    import->is_tupled = survey.is_tupled && !survey.has_key;
    import->is_versioned = import->is_tupled && survey.is_versioned && !survey.is_whole;
    struct reader reader = {.import = import,
                            .recording = recording,
                            .revised = revised,
                            .order = is_ordered ? &order : NULL};
    recording->initial = initial_of(&reader);
    recording->is_absent_empty = import->model == CHECK_MODEL_KV;
    bool is_read = true;
    for (uint32_t number = 0; number < import->text_count && is_read; number++) {
        is_read = read_text(&reader, number);
    }
    if (is_read && is_ordered) {
        recording->event_count = check_order_settle(&order, recording, revised);
    }
    check_order_release(&order);
    check_table_release(&reader.open);
    check_table_release(&reader.keys);
    check_value_buffer_release(&reader.buffer);
    return is_read;
}

bool check_import(struct check_text *text, enum check_model model, struct check_recording *recording,
                  struct check_revisions *revised)
{
    struct check_import import = {.texts = text, .text_count = 1, .model = model};
    return check_import_texts(&import, recording, revised);
}
