/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/event.h"

#include "core/base/hash.h"
#include "sim/check/histories/error_field.h"

#include <string.h>

/* The meaning of a field name. */
enum field {
    FIELD_OTHER,
    FIELD_PROCESS,
    FIELD_TYPE,
    FIELD_PERHAPS_TYPE, /* Only if its value is valid as such. */
    FIELD_FUNCTION,
    FIELD_PERHAPS_FUNCTION, /* Unless another field provides it. */
    FIELD_KEY,
    FIELD_VALUE,
    FIELD_ARGUMENTS, /* A value, or a map with one. */
    FIELD_RESULT,
    FIELD_EXPECTED,
    FIELD_WANTED,
    FIELD_TIME,
    FIELD_BEGAN,
    FIELD_ENDED,
    FIELD_LASTED,
    FIELD_ASKED,    /* A time or a value, depending on the other fields. */
    FIELD_ANSWERED, /* Likewise. */
    FIELD_INPUT,
    FIELD_FOUND,
    FIELD_DONE,
    FIELD_UNKNOWN,
    FIELD_ERROR,
    FIELD_INDEX,
    FIELD_REVISION,
    FIELD_MODIFIED,
    FIELD_DELETED,
};

/* Lower case, without '-' and '_'. Names of times may end in a unit. */
static const struct {
    const char *name;
    enum field field;
} names[] = {
    {"process", FIELD_PROCESS},
    {"client", FIELD_PROCESS},
    {"clientid", FIELD_PROCESS},
    {"proc", FIELD_PROCESS},
    {"thread", FIELD_PROCESS},
    {"threadid", FIELD_PROCESS},
    {"worker", FIELD_PROCESS},
    {"type", FIELD_TYPE},
    {"status", FIELD_TYPE},
    {"outcome", FIELD_TYPE},
    {"event", FIELD_PERHAPS_TYPE},
    {"eventtype", FIELD_PERHAPS_TYPE},
    {"phase", FIELD_PERHAPS_TYPE},
    {"stage", FIELD_PERHAPS_TYPE},
    {"f", FIELD_FUNCTION},
    {"op", FIELD_FUNCTION},
    {"optype", FIELD_FUNCTION},
    {"function", FIELD_FUNCTION},
    {"operation", FIELD_FUNCTION},
    {"action", FIELD_PERHAPS_FUNCTION},
    {"method", FIELD_PERHAPS_FUNCTION},
    {"kind", FIELD_PERHAPS_FUNCTION},
    {"key", FIELD_KEY},
    {"value", FIELD_VALUE},
    {"val", FIELD_VALUE},
    {"arg", FIELD_ARGUMENTS},
    {"args", FIELD_ARGUMENTS},
    {"arguments", FIELD_ARGUMENTS},
    {"input", FIELD_INPUT},
    {"output", FIELD_RESULT},
    {"result", FIELD_RESULT},
    {"expected", FIELD_EXPECTED},
    {"expect", FIELD_EXPECTED},
    {"from", FIELD_EXPECTED},
    {"old", FIELD_EXPECTED},
    {"to", FIELD_WANTED},
    {"new", FIELD_WANTED},
    {"desired", FIELD_WANTED},
    {"time", FIELD_TIME},
    {"timestamp", FIELD_TIME},
    {"ts", FIELD_TIME},
    {"t", FIELD_TIME},
    {"call", FIELD_ASKED},
    {"start", FIELD_BEGAN},
    {"begin", FIELD_BEGAN},
    {"invoke", FIELD_ASKED},
    {"invoked", FIELD_BEGAN},
    {"invocation", FIELD_ASKED},
    {"request", FIELD_ASKED},
    {"inv", FIELD_ASKED},
    {"return", FIELD_ANSWERED},
    {"end", FIELD_ENDED},
    {"complete", FIELD_ENDED},
    {"completed", FIELD_ENDED},
    {"finish", FIELD_ENDED},
    {"finished", FIELD_ENDED},
    {"returned", FIELD_ENDED},
    {"response", FIELD_ANSWERED},
    {"completion", FIELD_ENDED},
    {"stop", FIELD_ENDED},
    {"ret", FIELD_ANSWERED},
    {"resp", FIELD_ANSWERED},
    {"duration", FIELD_LASTED},
    {"latency", FIELD_LASTED},
    {"elapsed", FIELD_LASTED},
    {"took", FIELD_LASTED},
    {"found", FIELD_FOUND},
    {"exists", FIELD_FOUND},
    {"ok", FIELD_DONE},
    {"success", FIELD_DONE},
    {"succeeded", FIELD_DONE},
    {"swapped", FIELD_DONE},
    {"applied", FIELD_DONE},
    {"unknown", FIELD_UNKNOWN},
    {"error", FIELD_ERROR},
    {"err", FIELD_ERROR},
    {"index", FIELD_INDEX},
    {"revision", FIELD_REVISION},
    {"modrevision", FIELD_MODIFIED},
    {"deleted", FIELD_DELETED},
};

/* --- helpers --- */

void check_events_init(struct check_events *events, const char *bytes, size_t size)
{
    *events = (struct check_events){.data = {.bytes = bytes, .end = size, .line = 1}, .end = size};
}

void check_events_release(struct check_events *events)
{
    check_data_release(&events->data);
    check_table_release(&events->fields);
}

bool check_event_is(const struct check_datum *datum, const char *text)
{
    return datum && datum->kind != CHECK_DATUM_NIL && base_bytes_equal(datum->text, base_bytes_of(text));
}

int64_t check_event_number(const struct check_datum *datum)
{
    struct check_moment number = {0};
    return datum && datum->kind == CHECK_DATUM_NUMBER && check_moment_read(datum->text, &number)
               ? number.whole
               : 0;
}

const struct check_datum *check_event_field(const struct check_data *data, const struct check_datum *map,
                                            const char *name)
{
    if (!map || map->kind != CHECK_DATUM_MAP) {
        return NULL;
    }
    for (uint32_t at = map->first; at != CHECK_DATUM_NONE && data->all[at].next != CHECK_DATUM_NONE;
         at = data->all[data->all[at].next].next) {
        if (base_bytes_equal(data->all[at].text, base_bytes_of(name))) {
            return &data->all[data->all[at].next];
        }
    }
    return NULL;
}

static uint8_t small(uint8_t c)
{
    return c >= 'A' && c <= 'Z' ? (uint8_t)(c - 'A' + 'a') : c;
}

/* Normalises a name: lower case, without '-', '_', blanks, brackets or a keyword's colon. Overlong names
 * match nothing. */
static size_t simplify(struct base_bytes text, char *out, size_t capacity)
{
    size_t size = 0;
    for (size_t at = 0; at < text.size; at++) {
        if (!memchr("-_ :()", text.data[at], 6)) {
            if (size + 1 == capacity) {
                return 0;
            }
            out[size++] = (char)small(text.data[at]);
        }
    }
    out[size] = '\0';
    return size;
}

static bool is_among(const struct check_datum *datum, const char *const *words)
{
    char word[24];
    if (!datum || simplify(datum->text, word, sizeof word) == 0) {
        return false;
    }
    while (*words && strcmp(*words, word) != 0) {
        words++;
    }
    return *words != NULL;
}

bool check_event_is_absence(const struct check_datum *datum)
{
    return check_event_is(datum, "NotFound") || check_event_is(datum, "not found") ||
           check_event_is(datum, "not_found") || check_event_is(datum, "ErrNoKey") ||
           check_event_is(datum, "key not found");
}

static enum field find_field(const char *name)
{
    static const char *const units[] = {"",     "ns",     "us",     "ms",     "s",  "at",
                                        "time", "timens", "timeus", "timems", "ts", "timestamp"};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        size_t size = strlen(names[i].name);
        bool is_time = names[i].field == FIELD_TIME ||
                       (names[i].field >= FIELD_BEGAN && names[i].field <= FIELD_ANSWERED);
        if (strncmp(name, names[i].name, size) != 0) {
            continue;
        }
        for (size_t unit = 0; unit < (is_time ? sizeof units / sizeof units[0] : 1); unit++) {
            if (strcmp(name + size, units[unit]) == 0) {
                return unit == 0                          ? names[i].field
                       : names[i].field == FIELD_ASKED    ? FIELD_BEGAN
                       : names[i].field == FIELD_ANSWERED ? FIELD_ENDED
                                                          : names[i].field;
            }
        }
    }
    return FIELD_OTHER;
}

static enum field field_of(struct check_events *events, struct base_bytes text)
{
    uint64_t hash = base_hash_bytes(3, text);
    uint32_t field = check_table_find(&events->fields, hash);
    if (field == CHECK_TABLE_NONE) {
        char name[24];
        field = simplify(text, name, sizeof name) > 0 ? find_field(name) : FIELD_OTHER;
        if (events->fields.count < 1000) {
            check_table_add(&events->fields, hash, field);
        }
    }
    return (enum field)field;
}

bool check_event_has_names(const struct base_bytes *all, uint32_t count)
{
    bool has_function = false;
    bool has_type = false;
    for (uint32_t i = 0; i < count; i++) {
        char name[24];
        enum field field = simplify(all[i], name, sizeof name) > 0 ? find_field(name) : FIELD_OTHER;
        has_function |= field == FIELD_FUNCTION || field == FIELD_PERHAPS_FUNCTION;
        has_type |= field == FIELD_TYPE || field == FIELD_PERHAPS_TYPE || field == FIELD_BEGAN ||
                    field == FIELD_ASKED;
    }
    return has_function && has_type;
}

/* An HTTP status code. */
static enum check_event_type type_of_code(const char *code)
{
    bool is_code = strlen(code) == 3 && strspn(code, "0123456789") == 3;
    return !is_code                                     ? CHECK_EVENT_NONE
           : code[0] == '2'                             ? CHECK_EVENT_OK
           : code[0] == '5' || strcmp(code, "408") == 0 ? CHECK_EVENT_INFO
           : code[0] == '4'                             ? CHECK_EVENT_FAIL
                                                        : CHECK_EVENT_NONE;
}

static enum check_event_type type_of(struct base_bytes text)
{
    static const char *const types[][20] = {
        [CHECK_EVENT_INVOKE] = {"invoke", "invocation", "invoked", "call", "request", "begin", "start"},
        [CHECK_EVENT_OK] = {"ok", "return", "response", "complete", "completed", "end", "finish", "success",
                            "succeeded"},
        [CHECK_EVENT_FAIL] = {"fail", "failed", "failure", "rejected", "refused"},
        [CHECK_EVENT_INFO] = {"info", "unknown", "timeout", "timedout", "indeterminate", "ambiguous",
                              "pending", "crash", "crashed", "lost", "error", "err", "exception",
                              "unavailable", "aborted", "canceled", "cancelled"},
    };
    char name[16];
    if (simplify(text, name, sizeof name) > 0) {
        for (size_t type = 0; type < sizeof types / sizeof types[0]; type++) {
            for (size_t i = 0; types[type][i]; i++) {
                if (strcmp(name, types[type][i]) == 0) {
                    return (enum check_event_type)type;
                }
            }
        }
        return type_of_code(name);
    }
    return CHECK_EVENT_NONE;
}

static void set_process(struct check_event *event, struct base_bytes text)
{
    bool is_keyword = text.size > 1 && text.data[0] == ':'; /* As a string in JSON. */
    event->process = (struct base_bytes){text.data + is_keyword, text.size - is_keyword};
    event->is_nemesis = base_bytes_equal(event->process, base_bytes_of("nemesis"));
}

/* --- maps --- */

/* The fields that describe a complete operation's outcome. */
struct whole {
    const struct check_datum *began;
    const struct check_datum *ended;
    const struct check_datum *lasted;
    const struct check_datum *asked; /* A time or what it was, and */
    const struct check_datum *answered;
    const struct check_datum *type;
    const struct check_datum *kind; /* An unrecognised type. */
    const struct check_datum *input;
    const struct check_datum *error;
    const struct check_datum *unclear_error;
    bool is_undone;
    bool is_unknown;
    bool is_not_found; /* The error says so. */
};

static bool is_true(const struct check_datum *datum)
{
    return check_event_is(datum, "true");
}

static void set_error(struct whole *whole, const struct check_datum *error)
{
    enum check_error_meaning meaning = check_error_field_meaning(error);
    if (check_event_is_absence(error)) {
        whole->is_not_found = true;
        return;
    }
    whole->error = error;
    if (meaning == CHECK_ERROR_UNCLEAR) {
        whole->unclear_error = error;
    } else if (meaning == CHECK_ERROR_FAILURE) {
        whole->is_unknown = true;
    }
}

static void set_field(struct check_event *event, struct whole *whole, enum field field,
                      const struct check_datum *value)
{
    switch (field) {
    case FIELD_PROCESS:
        set_process(event, value->text);
        break;
    case FIELD_TYPE:
    case FIELD_PERHAPS_TYPE:
        if (type_of(value->text) != CHECK_EVENT_NONE) {
            whole->type = value;
        } else if (field == FIELD_TYPE && !whole->kind) {
            whole->kind = value;
        }
        break;
    case FIELD_FUNCTION:
        event->function = value->text;
        break;
    case FIELD_PERHAPS_FUNCTION:
        event->function = event->function.size > 0 ? event->function : value->text;
        break;
    case FIELD_KEY:
        event->key = value;
        break;
    case FIELD_VALUE:
        event->value = value;
        break;
    case FIELD_ARGUMENTS:
        if (value->kind == CHECK_DATUM_MAP) {
            whole->input = value;
        } else {
            event->value = value;
        }
        break;
    case FIELD_RESULT:
        event->result = value;
        break;
    case FIELD_EXPECTED:
        event->expected = value;
        break;
    case FIELD_WANTED:
        event->wanted = value;
        break;
    case FIELD_TIME:
        event->has_time = check_moment_read(value->text, &event->time);
        break;
    case FIELD_BEGAN:
        whole->began = value;
        break;
    case FIELD_ENDED:
        whole->ended = value;
        break;
    case FIELD_LASTED:
        whole->lasted = value;
        break;
    case FIELD_ASKED:
        whole->asked = value;
        break;
    case FIELD_ANSWERED:
        whole->answered = value;
        break;
    case FIELD_INPUT:
        whole->input = value;
        break;
    case FIELD_FOUND:
        event->is_missing = check_event_is(value, "false");
        break;
    case FIELD_DONE:
        whole->is_undone |= check_event_is(value, "false");
        break;
    case FIELD_UNKNOWN:
        whole->is_unknown |= is_true(value);
        break;
    case FIELD_ERROR:
        set_error(whole, value);
        break;
    case FIELD_INDEX:
        event->index = value->kind == CHECK_DATUM_NUMBER ? check_event_number(value) : -1;
        break;
    case FIELD_REVISION:
        event->revision = check_event_number(value);
        break;
    case FIELD_MODIFIED:
        event->modified = check_event_number(value);
        break;
    case FIELD_DELETED:
        event->is_nothing_deleted = value->kind == CHECK_DATUM_NUMBER && check_event_number(value) == 0;
        break;
    case FIELD_OTHER:
        break;
    }
}

static void set_fields(struct check_events *events, const struct check_datum *map, struct check_event *event,
                       struct whole *whole)
{
    const struct check_datum *all = events->data.all;
    for (uint32_t at = map->first; at != CHECK_DATUM_NONE; at = all[all[at].next].next) {
        set_field(event, whole, field_of(events, all[at].text), &all[all[at].next]);
    }
}

/* The operation completed unsuccessfully. */
static enum check_event_type type_undone(const struct check_event *event)
{
    char function[32];
    (void)simplify(event->function, function, sizeof function);
    return strncmp(function, "c", 1) == 0 ? CHECK_EVENT_FAIL : CHECK_EVENT_INFO;
}

static bool is_read(struct base_bytes function)
{
    char name[16];
    (void)simplify(function, name, sizeof name);
    return name[0] == 'g' || strcmp(name, "r") == 0 || strncmp(name, "rea", 3) == 0;
}

/* A result of "ok", "fail" or "unknown" is the outcome, unless it is a read's only value. */
static bool is_outcome(const struct check_event *event, const struct whole *whole)
{
    struct base_bytes function =
        event->function.size == 0 && whole->kind ? whole->kind->text : event->function;
    static const char *const words[] = {"ok",      "success", "fail",  "failed",
                                        "unknown", "timeout", "error", "info"};
    const struct check_datum *result = event->result;
    size_t i = 0;
    while (i < sizeof words / sizeof words[0] && !check_event_is(result, words[i])) {
        i++;
    }
    return i < sizeof words / sizeof words[0] && (event->value || !is_read(function));
}

/* Resolves the fields that may be either times or values. */
static void settle(struct check_event *event, struct whole *whole)
{
    const struct check_datum *asked = whole->asked;
    const struct check_datum *answered = whole->answered;
    if (asked && asked->kind == CHECK_DATUM_MAP) {
        whole->input = whole->input ? whole->input : asked;
    } else if (!whole->began) {
        whole->began = asked;
    }
    if (answered && (answered->kind == CHECK_DATUM_MAP || whole->ended)) {
        event->result = event->result ? event->result : answered;
    } else if (!whole->ended) {
        whole->ended = answered;
    }
    if (!whole->type && is_outcome(event, whole)) {
        whole->type = event->result;
        event->result = NULL;
        event->function = event->function.size == 0 && whole->kind ? whole->kind->text : event->function;
    } else if (!whole->type) {
        whole->type = whole->kind;
    } else if (whole->kind && event->function.size == 0) {
        event->function = whole->kind->text;
    }
}

/* A map of fields, as opposed to a stored document. */
static bool has_fields(struct check_events *events, const struct check_datum *map)
{
    const struct check_datum *all = events->data.all;
    bool has_any = map->first == CHECK_DATUM_NONE;
    for (uint32_t at = map->first; at != CHECK_DATUM_NONE && !has_any; at = all[all[at].next].next) {
        has_any = field_of(events, all[at].text) != FIELD_OTHER;
    }
    return has_any;
}

/* The input and the output may be nested maps. */
static void open_maps(struct check_events *events, struct check_event *event, struct whole *whole)
{
    const struct check_datum *output = event->result;
    if (whole->input && whole->input->kind == CHECK_DATUM_MAP && has_fields(events, whole->input)) {
        set_fields(events, whole->input, event, whole);
    } else if (whole->input) {
        event->value = whole->input;
    }
    if (output && output->kind == CHECK_DATUM_MAP && has_fields(events, output)) {
        struct check_event answer = {.index = -1};
        set_fields(events, output, &answer, whole);
        event->result = answer.value;
        event->is_missing |= answer.is_missing;
        event->revision = answer.revision ? answer.revision : event->revision;
        event->modified = answer.modified ? answer.modified : event->modified;
    }
}

/* "No such key" is a read's result. It does not say what became of another operation. */
static void settle_not_found(struct check_event *event, struct whole *whole)
{
    if (whole->is_not_found && is_read(event->function)) {
        event->is_missing = true;
    } else if (whole->is_not_found) {
        whole->is_unknown = true;
    }
}

static bool is_etcd_request(const struct check_data *data, const struct check_datum *input)
{
    static const char *const fields[] = {"Txn",         "Range",   "LeaseGrant",
                                         "LeaseRevoke", "Compact", "Defragment"};
    for (size_t i = 0; i < sizeof fields / sizeof fields[0]; i++) {
        if (check_event_field(data, input, fields[i])) {
            return true;
        }
    }
    return false;
}

/* Is it a time, or a word for none? Anything else must not pass for an unknown outcome. */
static bool is_end(const struct check_datum *ended)
{
    static const char *const nevers[] = {"inf", "+inf", "##inf", "infinity", "never", "none", "null",
                                         "nil", "nan",  "n/a",   "na",       "false", "?",    NULL};
    struct check_moment moment;
    char word[4];
    bool is_blank = ended->text.size < sizeof word && simplify(ended->text, word, sizeof word) == 0;
    return (ended->kind != CHECK_DATUM_TEXT && ended->kind != CHECK_DATUM_WORD) || is_blank ||
           is_among(ended, nevers) || type_of(ended->text) == CHECK_EVENT_INFO ||
           check_moment_read(ended->text, &moment);
}

static const char clear_error[] = "an error such as \"timeout\", or null if this read succeeded";

/* Go's clients leave 0 or "" in the result of a failed call. */
static bool has_content(const struct check_datum *value)
{
    return value && value->kind != CHECK_DATUM_NIL && value->text.size > 0 && !check_event_is(value, "0");
}

/* An unclear error leaves the outcome unknown. That would hide a read if the word means success, as the history
 * suggests if this read has a value, or if no read has another outcome. */
static bool settle_unclear_error(struct check_events *events, struct check_event *event,
                                 const struct whole *whole)
{
    bool is_stated = whole->type && (type_of(whole->type->text) != CHECK_EVENT_OK ||
                                     (check_event_is(whole->type, "ok") && !event->is_whole));
    event->error = is_stated || whole->is_undone ? NULL : whole->error;
    if (event->type != CHECK_EVENT_OK) {
        return true;
    }
    if (!whole->unclear_error) {
        events->has_clear_read = events->has_clear_read || is_read(event->function);
        return true;
    }
    event->type = CHECK_EVENT_INFO;
    if (!is_read(event->function)) {
        return true;
    }
    events->unclear_error = whole->unclear_error->text;
    events->unclear_line = event->line;
    if (has_content(event->result ? event->result : event->value)) {
        return check_data_refuse(&events->data, events->unclear_error, clear_error);
    }
    return true;
}

static enum check_events_status end_of_text(struct check_events *events)
{
    if (!events->unclear_error.data || events->has_clear_read) {
        return CHECK_EVENTS_END;
    }
    events->data.line = events->unclear_line;
    (void)check_data_refuse(&events->data, events->unclear_error, clear_error);
    return CHECK_EVENTS_WRONG;
}

/* An operation with start and end times. */
static bool set_whole(struct check_events *events, struct check_event *event, struct whole *whole)
{
    struct check_data *data = &events->data;
    event->is_whole = true;
    if (is_etcd_request(data, whole->input)) {
        event->request = whole->input;
        event->response = event->result;
    } else {
        open_maps(events, event, whole);
    }
    if (whole->kind && event->function.size == 0) {
        event->function = whole->kind->text;
    }
    if (!check_moment_read(whole->began->text, &event->time)) {
        return check_data_refuse(data, whole->began->text, "the time at which the call began");
    }
    if (whole->ended && !is_end(whole->ended)) {
        return check_data_refuse(data, whole->ended->text, "the time at which the call ended, or null");
    }
    settle_not_found(event, whole);
    event->has_time = true;
    bool has_end = whole->ended && whole->ended->kind != CHECK_DATUM_NIL &&
                   check_moment_read(whole->ended->text, &event->ended) && event->ended.whole != INT64_MAX &&
                   (event->ended.whole > 0 || event->time.whole <= 0);
    event->type = whole->type ? type_of(whole->type->text) : CHECK_EVENT_OK;
    event->type = event->type == CHECK_EVENT_NONE ? CHECK_EVENT_OK : event->type;
    if (!has_end || whole->is_unknown) {
        event->type = event->type == CHECK_EVENT_FAIL ? event->type : CHECK_EVENT_INFO;
    } else if (whole->is_undone) {
        event->type =
            whole->unclear_error && event->type != CHECK_EVENT_FAIL ? CHECK_EVENT_INFO : type_undone(event);
    }
    event->has_end = whole->ended || (whole->type && type_of(whole->type->text) == CHECK_EVENT_INFO);
    if (!whole->ended && whole->lasted) {
        return check_data_refuse(data, base_bytes_of("how long a call took"), "the time at which it ended");
    }
    if (has_end && check_moment_compare(event->ended, event->time) < 0) {
        return check_data_refuse(data, whole->ended->text, "a call that ends after it began");
    }
    return settle_unclear_error(events, event, whole);
}

/* Returns false on invalid input. */
static bool set_map(struct check_events *events, const struct check_datum *map, struct check_event *event)
{
    struct whole whole = {0};
    struct check_data *data = &events->data;
    set_fields(events, map, event, &whole);
    settle(event, &whole);
    event->type = whole.type ? type_of(whole.type->text) : CHECK_EVENT_NONE;
    bool is_lost = event->type == CHECK_EVENT_INFO && !event->has_time; /* It never completed. */
    if (whole.began && (whole.ended || !whole.type || is_lost)) {
        return set_whole(events, event, &whole);
    }
    if (whole.type && event->type == CHECK_EVENT_NONE) {
        return check_data_refuse(data, whole.type->text, "invoke, ok, fail or info");
    }
    open_maps(events, event, &whole);
    settle_not_found(event, &whole);
    if (event->type == CHECK_EVENT_NONE || (!event->process.data && event->type != CHECK_EVENT_INFO)) {
        return check_data_refuse(data, base_bytes_of("an event"), "process and type fields");
    }
    if (event->type == CHECK_EVENT_OK && whole.is_undone) {
        event->type = type_undone(event);
    } else if (event->type == CHECK_EVENT_OK && whole.is_unknown && !check_event_is(whole.type, "ok")) {
        event->type = CHECK_EVENT_INFO; /* An unsuccessful completion. */
    } else if (check_event_is(whole.type, "ok")) {
        whole.unclear_error = NULL;
    }
    return settle_unclear_error(events, event, &whole);
}

/* Process, type, function and value, in this order. */
static bool set_row(struct check_events *events, const struct check_datum *row, struct check_event *event)
{
    struct check_data *data = &events->data;
    const struct check_datum *type = check_datum_part(data, row, 1);
    const struct check_datum *function = check_datum_part(data, row, 2);
    event->type = type ? type_of(type->text) : CHECK_EVENT_NONE;
    if (event->type == CHECK_EVENT_NONE || !function) {
        return check_data_refuse(data, row->text, "a map, or a row of process, type, function and value");
    }
    set_process(event, data->all[row->first].text);
    event->function = function->text;
    event->value = check_datum_part(data, row, 3);
    return true;
}

/* --- lines --- */

static bool is_blank(char c)
{
    return c == ' ' || c == '\t';
}

static bool is_letter(char c)
{
    return c >= 'a' && c <= 'z';
}

/* Whether a process name ends before `at`, ignoring blanks. Stores its start in `*from`. */
static bool find_process(const char *bytes, size_t begin, size_t at, size_t *from)
{
    while (at > begin && is_blank(bytes[at - 1])) {
        at--;
    }
    size_t end = at;
    while (at > begin && bytes[at - 1] >= '0' && bytes[at - 1] <= '9') {
        at--;
    }
    if (at == end && at - begin >= 7 && memcmp(bytes + at - 7, "nemesis", 7) == 0) {
        at -= 7;
        at -= at > begin && bytes[at - 1] == ':';
    }
    *from = at;
    return at < end && (at == begin || is_blank(bytes[at - 1]));
}

/* The start of the line, or the end of a log prefix. */
static bool is_before_event(const char *bytes, size_t begin, size_t at)
{
    while (at > begin && is_blank(bytes[at - 1])) {
        at--;
    }
    size_t size = at - begin;
    return size == 0 || (size >= 2 && memcmp(bytes + at - 2, " -", 2) == 0) ||
           (size >= 11 && memcmp(bytes + at - 11, "jepsen.util", 11) == 0) ||
           (size >= 12 && memcmp(bytes + at - 12, "jepsen.util:", 12) == 0);
}

/* Finds "PROCESS :type" in a line, or returns `end`. The parser rejects false matches. */
static size_t find_event(const char *bytes, size_t begin, size_t end)
{
    for (size_t at = begin; at + 1 < end; at++) {
        const char *colon = memchr(bytes + at, ':', end - at - 1);
        if (!colon) {
            return end;
        }
        at = (size_t)(colon - bytes);
        size_t from = at;
        if (at == begin || !is_blank(bytes[at - 1]) || !is_letter(bytes[at + 1]) ||
            !find_process(bytes, begin, at, &from)) {
            continue;
        }
        size_t stop = at + 1;
        while (stop < end && is_letter(bytes[stop])) {
            stop++;
        }
        struct base_bytes type = {.data = (const uint8_t *)bytes + at + 1, .size = stop - at - 1};
        if (is_before_event(bytes, begin, from) ||
            (type_of(type) != CHECK_EVENT_NONE && stop < end && is_blank(bytes[stop]))) {
            return from;
        }
    }
    return end;
}

/* Log columns are separated by tabs. An unparsable value is taken as the text of its column. */
static void widen(struct check_data *data, size_t from, const struct check_datum *value)
{
    size_t end = from;
    while (end < data->end && data->bytes[end] != '\t' && data->bytes[end] != '\r') {
        end++;
    }
    while (end > from && data->bytes[end - 1] == ' ') {
        end--;
    }
    struct check_datum *own = &data->all[value - data->all];
    if (data->at < end && from > 0 && data->bytes[from - 1] == '\t' && own->kind != CHECK_DATUM_LIST) {
        own->kind = CHECK_DATUM_TEXT;
        own->text = (struct base_bytes){.data = (const uint8_t *)data->bytes + from, .size = end - from};
    }
}

/* "PROCESS :type :function value", up to the end of its line. */
static bool read_columns(struct check_data *data, struct check_event *event)
{
    const struct check_datum *process = check_data_read(data);
    if (!process) {
        return false;
    }
    set_process(event, process->text);
    const struct check_datum *type = check_data_read(data);
    if (!type) {
        return false;
    }
    event->type = type_of(type->text);
    if (event->type == CHECK_EVENT_NONE) {
        return check_data_refuse(data, type->text, "invoke, ok, fail or info");
    }
    const struct check_datum *function = check_data_read(data);
    if (!function) {
        return false;
    }
    event->function = function->text;
    check_data_skip(data);
    size_t from = data->at;
    event->value = check_data_read(data);
    if (event->value) {
        widen(data, from, event->value);
    }
    return event->value || event->is_nemesis;
}

static size_t line_end(const struct check_events *events, size_t at)
{
    const char *end = memchr(events->data.bytes + at, '\n', events->end - at);
    return end ? (size_t)(end - events->data.bytes) : events->end;
}

/* Log timestamps have at best millisecond precision. */
static void read_clock(struct check_event *event, const char *bytes, size_t from, size_t end)
{
    for (size_t at = from; at + 19 < end && at < from + 16; at++) {
        struct base_bytes text = {.data = (const uint8_t *)bytes + at, .size = end - at < 23 ? end - at : 23};
        if (bytes[at + 4] == '-' && check_moment_read(text, &event->time)) {
            event->has_time = true;
            event->is_coarse = true;
            return;
        }
    }
}

/* Parses the line at `at`, which may be an unrelated log message. */
static enum check_events_status read_line(struct check_events *events, struct check_event *event)
{
    struct check_data *data = &events->data;
    size_t end = line_end(events, data->at);
    size_t from = find_event(data->bytes, data->at, end);
    uint32_t line = data->line;
    enum check_events_status status = CHECK_EVENTS_END; /* Of the line. */
    if (from < end) {
        read_clock(event, data->bytes, data->at, from);
        data->at = from;
        data->end = end;
        event->from = from;
        event->to = end;
        status = read_columns(data, event) ? CHECK_EVENTS_ONE : CHECK_EVENTS_WRONG;
    }
    data->end = events->end;
    data->line = line;
    data->at = end;
    return status;
}

/* --- the text --- */

/* Whether the text starts with something other than data and has a line with an event. */
static bool is_log(const struct check_events *events)
{
    const struct check_data *data = &events->data;
    int c = check_data_peek(data);
    if (c < 0 || strchr("[({#\"", c)) {
        return false;
    }
    for (size_t at = data->at; at < events->end;) {
        size_t end = line_end(events, at);
        if (find_event(data->bytes, at, end) < end) {
            return true;
        }
        at = end + 1;
    }
    return false;
}

/* Distinguishes a bracket around all events from the start of a row. */
static bool is_row(const struct check_data *data)
{
    struct check_data inner = *data;
    inner.at++;
    check_data_skip(&inner);
    int c = check_data_peek(&inner);
    return c >= 0 && !strchr("[({#])", c);
}

static bool read_datum(struct check_events *events, struct check_event *event)
{
    struct check_data *data = &events->data;
    event->from = data->at;
    const struct check_datum *datum = check_data_read(data);
    if (!datum) {
        return false;
    }
    event->to = data->at;
    uint32_t line = data->line;
    data->line = event->line;
    bool is_event =
        datum->kind == CHECK_DATUM_MAP ? set_map(events, datum, event) : set_row(events, datum, event);
    data->line = is_event ? line : data->line;
    return is_event;
}

/* Whether this field of an enclosing map holds the history, as in {"seed": 7, "history": [...]}. */
static bool is_history(const struct check_datum *name)
{
    static const char *const all[] = {"history", "events",  "operations", "ops",
                                      "calls",   "entries", "records"};
    for (size_t i = 0; name && i < sizeof all / sizeof all[0]; i++) {
        if (check_event_is(name, all[i])) {
            return true;
        }
    }
    return false;
}

/* Skips a field, or stops at the list of events. Returns false if neither is possible. */
static bool skip_entry(struct check_events *events, bool *is_found)
{
    struct check_data *data = &events->data;
    const struct check_datum *name = check_data_read(data);
    if (!name || (!events->is_inside && field_of(events, name->text) != FIELD_OTHER)) {
        return false; /* It is an event. */
    }
    *is_found = is_history(name);
    bool is_initial = check_event_is(name, "init") || check_event_is(name, "initial");
    check_data_skip_colon(data);
    check_data_skip(data);
    *is_found = *is_found && check_data_peek(data) == '[';
    const struct check_datum *value = *is_found ? NULL : check_data_read(data);
    if (is_initial && value && (value->kind == CHECK_DATUM_NUMBER || value->kind == CHECK_DATUM_TEXT)) {
        events->initial = value->text;
    }
    return *is_found || value;
}

/* Whether a map encloses the history. If so, parsing continues at its list of events. */
static bool enter(struct check_events *events)
{
    struct check_data *data = &events->data;
    size_t at = data->at;
    uint32_t line = data->line;
    bool is_found = false;
    data->at++;
    do {
        check_data_skip(data);
    } while (check_data_peek(data) != '}' && skip_entry(events, &is_found) && !is_found);
    events->is_inside = is_found;
    data->at = is_found ? data->at : at;
    data->line = is_found ? data->line : line;
    return is_found;
}

enum check_events_status check_events_next(struct check_events *events, struct check_event *event)
{
    struct check_data *data = &events->data;
    if (events->number == 0 && data->at == 0) {
        check_data_skip(data);
        events->is_log = is_log(events);
    }
    for (;;) {
        check_data_skip(data);
        int c = check_data_peek(data);
        *event = (struct check_event){.number = events->number, .line = data->line, .index = -1};
        if (c < 0) {
            return end_of_text(events);
        }
        if (events->is_log || (c >= 'A' && c <= 'Z')) {
            enum check_events_status status = read_line(events, event);
            if (status == CHECK_EVENTS_END) {
                continue;
            }
            events->number++;
            return status;
        }
        if (c == ']' || c == ')' || ((c == '[' || c == '(') && !is_row(data))) {
            data->at++; /* All events may be in one list. */
            continue;
        }
        if (events->number == 0 && !events->is_inside && c == '{' && enter(events)) {
            continue;
        }
        if (events->is_inside && c == '}') {
            data->at++;
            continue;
        }
        bool is_found = false;
        if (events->is_inside && (c == '"' || c == ':') && skip_entry(events, &is_found)) {
            continue;
        }
        if (!strchr("{[(#", c)) {
            (void)check_data_refuse_here(data, "an EDN or JSON map, a log line or a CSV header");
            return CHECK_EVENTS_WRONG;
        }
        events->number++;
        return read_datum(events, event) ? CHECK_EVENTS_ONE : CHECK_EVENTS_WRONG;
    }
}
