/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/trace/event_text.h"

#include "core/base/status.h"
#include "core/wire/wire.h"
#include "sim/world/options.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

static const struct sim_event_info infos[SIM_EVENT_COUNT] = {
#define TYPE(type) SIM_FIELD_##type
#define EVENT0(name, text) {text, 0, {0}, {0}},
#define EVENT1(name, text, t0, f0) {text, 1, {TYPE(t0)}, {#f0}},
#define EVENT2(name, text, t0, f0, t1, f1) {text, 2, {TYPE(t0), TYPE(t1)}, {#f0, #f1}},
#define EVENT3(name, text, t0, f0, t1, f1, t2, f2) {text, 3, {TYPE(t0), TYPE(t1), TYPE(t2)}, {#f0, #f1, #f2}},
#define EVENT4(name, text, t0, f0, t1, f1, t2, f2, t3, f3)                                                   \
    {text, 4, {TYPE(t0), TYPE(t1), TYPE(t2), TYPE(t3)}, {#f0, #f1, #f2, #f3}},
#define EVENT5(name, text, t0, f0, t1, f1, t2, f2, t3, f3, t4, f4)                                           \
    {text, 5, {TYPE(t0), TYPE(t1), TYPE(t2), TYPE(t3), TYPE(t4)}, {#f0, #f1, #f2, #f3, #f4}},
#include "sim/world/trace/events.def"
#undef TYPE
#undef EVENT0
#undef EVENT1
#undef EVENT2
#undef EVENT3
#undef EVENT4
#undef EVENT5
};

/* A row without its sentence does not compile. */
static const char *const sentences[SIM_EVENT_COUNT] = {
#define EVENT0(name, ...) [SIM_EVENT_##name] =
#define EVENT1 EVENT0
#define EVENT2 EVENT0
#define EVENT3 EVENT0
#define EVENT4 EVENT0
#define EVENT5 EVENT0
#define SAYS(sentence) sentence,
#include "sim/world/trace/events.def"
#undef EVENT0
#undef EVENT1
#undef EVENT2
#undef EVENT3
#undef EVENT4
#undef EVENT5
};

static const char *const role_names[] = {"follower", "candidate", "leader", "pre-candidate"};

static const char *const message_names[RAFT_MSG_COUNT] = {
    "MsgHup",
    "MsgBeat",
    "MsgProp",
    "MsgApp",
    "MsgAppResp",
    "MsgVote",
    "MsgVoteResp",
    "MsgSnap",
    "MsgHeartbeat",
    "MsgHeartbeatResp",
    "MsgUnreachable",
    "MsgSnapStatus",
    "MsgCheckQuorum",
    "MsgTransferLeader",
    "MsgTimeoutNow",
    "MsgReadIndex",
    "MsgReadIndexResp",
    "MsgPreVote",
    "MsgPreVoteResp",
    "MsgStorageAppend",
    "MsgStorageAppendResp",
    "MsgStorageApply",
    "MsgStorageApplyResp",
    "MsgForgetLeader",
};

/* What is being written: `length` counts what would be there without a limit. */
struct line {
    char *out;
    size_t size;
    size_t length;
};

const struct sim_event_info *sim_event_info(enum sim_event_kind kind)
{
    assert(kind < SIM_EVENT_COUNT);
    return &infos[kind];
}

const char *sim_role_text(enum raft_role role)
{
    assert((size_t)role < sizeof role_names / sizeof role_names[0]);
    return role_names[role];
}

const char *sim_message_text(enum raft_message_type type)
{
    assert(type <= RAFT_MSG_COUNT);
    return (int)type == SIM_UNKNOWN_MESSAGE ? "a message" : message_names[type];
}

static void put_char(struct line *line, char c)
{
    if (line->length + 1 < line->size) {
        line->out[line->length] = c;
    }
    line->length++;
}

static void put_text(struct line *line, const char *text)
{
    while (*text != '\0') {
        put_char(line, *text++);
    }
}

static void put_decimal(struct line *line, uint64_t value)
{
    char digits[24];
    (void)snprintf(digits, sizeof digits, "%llu", (unsigned long long)value);
    put_text(line, digits);
}

static void put_hex(struct line *line, uint64_t value)
{
    char digits[24];
    (void)snprintf(digits, sizeof digits, "%llx", (unsigned long long)value);
    put_text(line, digits);
}

static void put_seconds(struct line *line, uint64_t time_ns)
{
    char digits[40];
    (void)snprintf(digits, sizeof digits, "%llu.%09llus", (unsigned long long)(time_ns / 1000000000),
                   (unsigned long long)(time_ns % 1000000000));
    put_text(line, digits);
}

/* "m3"; clients, "c2"; applications, "a1". */
static void put_machine(struct line *line, uint64_t number)
{
    if (number == 0) {
        put_text(line, "none");
        return;
    }
    put_char(line, sim_machine_letter(number));
    put_decimal(line, number > UINT32_MAX ? number - SIM_MEMBERS_MAX : sim_client_number((uint32_t)number));
}

static void put_id(struct line *line, const struct sim_recorder *recorder, uint64_t id)
{
    uint32_t number = recorder->number_of && id != 0 ? recorder->number_of(recorder->number_context, id) : 0;
    if (number == 0 && id != 0) {
        put_hex(line, id);
        return;
    }
    put_machine(line, number);
}

/* A number without a name in its list is shown as it is: a trace may be damaged. */
static void put_named(struct line *line, uint64_t value, uint64_t count, const char *name)
{
    if (value < count) {
        put_text(line, name);
        return;
    }
    put_char(line, '?');
    put_decimal(line, value);
}

static void put_value(struct line *line, const struct sim_recorder *recorder, enum sim_field_type type,
                      uint64_t value)
{
    switch (type) {
    case SIM_FIELD_NUMBER:
    case SIM_FIELD_INDEX:
    case SIM_FIELD_TERM:
    case SIM_FIELD_STEP:
        put_decimal(line, value);
        break;
    case SIM_FIELD_MEMBER:
        put_machine(line, value);
        break;
    case SIM_FIELD_ID:
        put_id(line, recorder, value);
        break;
    case SIM_FIELD_ROLE:
        put_named(line, value, 4, value < 4 ? role_names[value] : "");
        break;
    case SIM_FIELD_MESSAGE:
        put_named(line, value, SIM_UNKNOWN_MESSAGE + 1,
                  value <= SIM_UNKNOWN_MESSAGE ? sim_message_text((enum raft_message_type)value) : "");
        break;
    case SIM_FIELD_WIRE:
        put_named(line, value, WIRE_KIND_COUNT,
                  value < WIRE_KIND_COUNT ? wire_kind_text((enum wire_kind)value) : "");
        break;
    case SIM_FIELD_REQUEST:
        put_named(line, value, WIRE_REQUEST_KIND_COUNT,
                  value < WIRE_REQUEST_KIND_COUNT ? wire_request_text((enum wire_request_kind)value) : "");
        break;
    case SIM_FIELD_STATUS:
        put_named(line, value, BASE_STATUS_COUNT,
                  value < BASE_STATUS_COUNT ? base_status_text((enum base_status)value) : "");
        break;
    case SIM_FIELD_TIME:
        put_seconds(line, value);
        break;
    case SIM_FIELD_HEX:
        put_hex(line, value);
        break;
    }
}

/* A word that says by itself what it is needs no name before it. */
static bool speaks_for_itself(enum sim_field_type type)
{
    return type == SIM_FIELD_ROLE || type == SIM_FIELD_MESSAGE || type == SIM_FIELD_WIRE ||
           type == SIM_FIELD_REQUEST || type == SIM_FIELD_STATUS;
}

static void put_field_name(struct line *line, const char *name)
{
    for (; *name != '\0'; name++) {
        put_char(line, *name == '_' ? ' ' : *name);
    }
    put_char(line, ' ');
}

static void put_bytes(struct line *line, struct base_bytes bytes)
{
    for (size_t i = 0; i < bytes.size; i++) {
        uint8_t c = bytes.data[i];
        if (c >= ' ' && c != 0x7f) {
            put_char(line, (char)c);
            continue;
        }
        put_text(line, "\\x");
        put_char(line, "0123456789abcdef"[c >> 4]);
        put_char(line, "0123456789abcdef"[c & 15]);
    }
}

/* --- sentences --- */

/* One event and the table that its fields are by. */
struct view {
    const struct sim_recorder *recorder;
    const struct sim_event_info *info;
    const struct sim_event *event;
    struct base_bytes text;
};

/* What stands between { and }: `?` asks only, `=` for which word. */
struct reference {
    const char *name;
    size_t name_size;
    const char *word;
    size_t word_size;
    bool asks;
    const char *end; /* Behind the }. */
};

static struct reference reference_at(const char *at)
{
    struct reference reference = {0};
    at++;
    reference.asks = *at == '?';
    reference.name = reference.asks ? at + 1 : at;
    reference.name_size = strcspn(reference.name, "=}");
    const char *end = reference.name + reference.name_size;
    if (*end == '=') {
        reference.word = end + 1;
        reference.word_size = strcspn(reference.word, "}");
        end = reference.word + reference.word_size;
    }
    assert(*end == '}');
    reference.end = end + 1;
    return reference;
}

static bool is_text(const struct reference *reference)
{
    return reference->name_size == 4 && memcmp(reference->name, "text", 4) == 0;
}

/* Its place among the fields; field_count: there is none. */
static uint32_t field_of(const struct view *view, const struct reference *reference)
{
    uint32_t i = 0;
    while (i < view->info->field_count &&
           (strlen(view->info->fields[i]) != reference->name_size ||
            memcmp(view->info->fields[i], reference->name, reference->name_size) != 0)) {
        i++;
    }
    return i;
}

static bool holds(const struct view *view, const struct reference *reference)
{
    if (is_text(reference) && reference->word) {
        return view->text.size == reference->word_size &&
               memcmp(view->text.data, reference->word, reference->word_size) == 0;
    }
    if (is_text(reference)) {
        return view->text.size > 0;
    }
    uint32_t field = field_of(view, reference);
    uint64_t value = view->event->fields[field];
    if (!reference->word) {
        return value != 0 || speaks_for_itself(view->info->types[field]);
    }
    char word[32] = "";
    struct line line = {.out = word, .size = sizeof word};
    put_value(&line, view->recorder, view->info->types[field], value);
    return line.length == reference->word_size && memcmp(word, reference->word, line.length) == 0;
}

/* Write from `at` to the first of `until`, or only see whether all that is asked there
 * holds. Where it ended. */
static const char *put_part(struct line *line, const struct view *view, const char *at, const char *until,
                            bool *all_hold)
{
    while (*at != '\0' && !strchr(until, *at)) {
        if (*at != '{') {
            if (line) {
                put_char(line, *at);
            }
            at++;
            continue;
        }
        struct reference reference = reference_at(at);
        *all_hold = *all_hold && holds(view, &reference);
        if (line && !reference.asks && is_text(&reference)) {
            put_bytes(line, view->text);
        } else if (line && !reference.asks) {
            uint32_t field = field_of(view, &reference);
            put_value(line, view->recorder, view->info->types[field], view->event->fields[field]);
        }
        at = reference.end;
    }
    return at;
}

/* [one|another]: the first that holds; the last of several in any case. */
static const char *put_choice(struct line *line, const struct view *view, const char *at)
{
    bool is_said = false;
    bool is_first = true;
    do {
        const char *part = at + 1;
        bool all_hold = true;
        bool ignored = true;
        at = put_part(NULL, view, part, "|]", &all_hold);
        if (!is_said && (all_hold || (*at == ']' && !is_first))) {
            (void)put_part(line, view, part, "|]", &ignored);
            is_said = true;
        }
        is_first = false;
    } while (*at == '|');
    assert(*at == ']');
    return at + 1;
}

static void put_sentence(struct line *line, const struct view *view, const char *sentence)
{
    bool ignored = true;
    const char *at = sentence;
    while (*(at = put_part(line, view, at, "[", &ignored)) == '[') {
        at = put_choice(line, view, at);
    }
    bool is_said = base_bytes_equal(view->text, base_bytes_of(sentence));
    if (view->text.size > 0 && !is_said && !strstr(sentence, "{text}")) {
        put_text(line, ": ");
        put_bytes(line, view->text);
    }
}

/* A kind that another program wrote is known by what it is called, if it has the fields
 * that the sentence speaks of. NULL: it is not. */
static const char *sentence_of(const struct view *view)
{
    uint32_t kind = view->event->kind < SIM_EVENT_COUNT ? view->event->kind : 0;
    if (strcmp(infos[kind].text, view->info->text) != 0) {
        for (kind = 0; kind < SIM_EVENT_COUNT && strcmp(infos[kind].text, view->info->text) != 0;) {
            kind++;
        }
    }
    const char *at = kind < SIM_EVENT_COUNT ? sentences[kind] : NULL;
    while (at && (at = strchr(at, '{')) != NULL) {
        struct reference reference = reference_at(at);
        if (!is_text(&reference) && field_of(view, &reference) == view->info->field_count) {
            return NULL;
        }
        at = reference.end;
    }
    return kind < SIM_EVENT_COUNT ? sentences[kind] : NULL;
}

/* What nothing is known of but its table: names and values. */
static void put_fields(struct line *line, const struct view *view)
{
    put_text(line, view->info->text);
    for (uint32_t i = 0; i < view->info->field_count; i++) {
        put_char(line, ' ');
        if (!speaks_for_itself(view->info->types[i])) {
            put_field_name(line, view->info->fields[i]);
        }
        put_value(line, view->recorder, view->info->types[i], view->event->fields[i]);
    }
    if (view->text.size > 0) {
        put_text(line, ": ");
        put_bytes(line, view->text);
    }
}

const char *sim_event_sentence(enum sim_event_kind kind)
{
    assert(kind < SIM_EVENT_COUNT);
    return sentences[kind];
}

struct base_bytes sim_event_text(const struct sim_recorder *recorder, const struct sim_event *event,
                                 char room[SIM_CALL_TEXT])
{
    if (!recorder) {
        return event->text; /* It was passed on by a sink: what only the recorder knows is not there. */
    }
    if (event->kind == SIM_EVENT_INVOKE && recorder->asked) {
        sim_call_text(recorder->asked, room);
        sim_call_name(recorder->asked, event->fields[0], room);
        return base_bytes_of(room);
    }
    if (event->kind == SIM_EVENT_RETURN && recorder->asked && recorder->answer) {
        sim_answer_text(recorder->asked, recorder->answer, event->fields[2] != 0, recorder->took_ns, room);
        sim_call_name(recorder->asked, event->fields[0], room);
        return base_bytes_of(room);
    }
    return recorder->words ? base_bytes_of(recorder->words) : event->text;
}

size_t sim_event_print_as(const struct sim_recorder *recorder, const struct sim_event_info *info,
                          const struct sim_event *event, char *out, size_t size)
{
    assert(info->field_count <= SIM_FIELDS_MAX);
    char room[SIM_CALL_TEXT];
    struct line line = {.out = out, .size = size};
    struct view view = {.recorder = recorder, .info = info, .event = event};
    view.text = sim_event_text(recorder, event, room);
    const char *sentence = sentence_of(&view);
    if (sentence) {
        put_sentence(&line, &view, sentence);
    } else {
        put_fields(&line, &view);
    }
    if (recorder->took_ns > 0 && !recorder->answer) {
        char span[SIM_SPAN_TEXT];
        sim_span_text(recorder->took_ns, span);
        put_text(&line, ", ");
        put_text(&line, span);
    }
    if (size > 0) {
        out[line.length < size ? line.length : size - 1] = '\0';
    }
    return line.length;
}

void sim_field_print(const struct sim_recorder *recorder, enum sim_field_type type, uint64_t value, char *out,
                     size_t size)
{
    assert(size > 0);
    struct line line = {.out = out, .size = size};
    put_value(&line, recorder, type, value);
    out[line.length < size ? line.length : size - 1] = '\0';
}

size_t sim_event_print(const struct sim_recorder *recorder, const struct sim_event *event, char *out,
                       size_t size)
{
    return sim_event_print_as(recorder, sim_event_info(event->kind), event, out, size);
}
