/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/show.h"

#include "sim/base/utf8.h"
#include "sim/check/histories/event.h"
#include "sim/check/histories/output.h"
#include "sim/check/histories/value.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { PRINTED_MAX = 160 }; /* Bytes per value. */

void check_show_release(struct check_show *show)
{
    for (uint32_t i = 0; i < show->count; i++) {
        struct check_shown *call = &show->calls[i];
        char *owned[] = {call->asked.source, call->answered.source, call->process, call->function,
                         call->key,          call->value,           call->result};
        for (size_t at = 0; at < sizeof owned / sizeof owned[0]; at++) {
            free(owned[at]);
        }
    }
    free(show->calls);
    *show = (struct check_show){0};
}

void check_show_add(struct check_show *show, uint32_t asked, uint32_t answered, bool is_late)
{
    show->calls = check_resize(show->calls, show->count + 1, sizeof show->calls[0]);
    show->calls[show->count++] =
        (struct check_shown){.asked.event = asked, .answered.event = answered, .is_late = is_late};
}

/* --- reading --- */

/* An event to recover. */
struct wanted {
    uint32_t event;
    uint32_t call;
    bool is_answer;
};

static int compare(const void *a, const void *b)
{
    const struct wanted *left = a;
    const struct wanted *right = b;
    if (left->event != right->event) {
        return left->event < right->event ? -1 : 1;
    }
    if (left->is_answer != right->is_answer) {
        return left->is_answer ? 1 : -1;
    }
    return left->call < right->call ? -1 : left->call > right->call;
}

static char *keep(const uint8_t *bytes, size_t size)
{
    char *text = check_resize(NULL, size + 1, 1);
    if (size > 0) {
        memcpy(text, bytes, size);
    }
    text[size] = '\0';
    return text;
}

static char *keep_value(struct check_value_buffer *buffer, const struct check_datum *datum)
{
    if (!datum) {
        return NULL;
    }
    struct base_bytes text = check_value_text(buffer, datum);
    return keep(text.data, text.size);
}

/* The event's source text, joined into one line. */
static char *source_of(const struct check_events *events, const struct check_event *event)
{
    char *text = keep((const uint8_t *)events->data.bytes + event->from, event->to - event->from);
    size_t size = 0;
    for (const char *at = text; *at != '\0'; at++) {
        bool is_break = *at == '\n' || *at == '\r';
        if (!is_break) {
            text[size++] = *at;
        } else if (size > 0 && text[size - 1] != ' ') {
            text[size++] = ' ';
        }
        while (is_break && (at[1] == ' ' || at[1] == '\t' || at[1] == '\n' || at[1] == '\r')) {
            at++;
        }
    }
    while (size > 0 && text[size - 1] == ' ') {
        size--;
    }
    text[size] = '\0';
    return text;
}

static void set_asked(struct check_shown *call, const struct check_events *events,
                      const struct check_event *event, bool is_tupled, struct check_value_buffer *buffer)
{
    const struct check_data *data = &events->data;
    const struct check_datum *value = is_tupled ? check_datum_part(data, event->value, 1) : event->value;
    call->process = event->process.data ? keep(event->process.data, event->process.size) : NULL;
    call->function = keep(event->function.data, event->function.size);
    call->key = keep_value(buffer, is_tupled ? check_datum_part(data, event->value, 0) : event->key);
    if (event->expected && event->wanted) {
        char *from = keep_value(buffer, event->expected);
        char *to = keep_value(buffer, event->wanted);
        size_t size = strlen(from) + strlen(to) + 4;
        call->value = check_resize(NULL, size, 1);
        (void)snprintf(call->value, size, "[%s %s]", from, to);
        free(from);
        free(to);
    } else if (value && value->kind != CHECK_DATUM_NIL) {
        call->value = keep_value(buffer, value);
    }
}

static void set_answered(struct check_shown *call, const struct check_events *events,
                         const struct check_event *event, bool is_tupled, struct check_value_buffer *buffer)
{
    bool is_read = call->function && strchr("rRgG0", call->function[0]) && call->function[0] != '\0' &&
                   strncmp(call->function, "rem", 3) != 0;
    const struct check_datum *value =
        is_tupled ? check_datum_part(&events->data, event->value, 1) : event->value;
    bool is_write = call->function && strspn(call->function, "wWpPsS1") > 0;
    call->has_failed = event->type == CHECK_EVENT_FAIL;
    if (is_read && !call->has_failed) {
        const struct check_datum *result = event->result ? event->result : value;
        call->result =
            result && !event->is_missing ? keep_value(buffer, result) : keep((const uint8_t *)"nil", 3);
        free(call->value);
        call->value = NULL;
    } else if (is_write && event->type == CHECK_EVENT_OK && check_value_is_stored(value)) {
        free(call->value);
        call->value = keep_value(buffer, value);
    }
}

static void take(struct check_show *show, const struct wanted *wanted, const struct check_events *events,
                 const struct check_event *event, const struct check_import *import, uint32_t number,
                 struct check_value_buffer *buffer)
{
    struct check_shown *call = &show->calls[wanted->call];
    struct check_shown_event *own = wanted->is_answer ? &call->answered : &call->asked;
    own->line = event->line;
    own->text = number;
    own->source = source_of(events, event);
    if (wanted->is_answer) {
        set_answered(call, events, event, import->is_tupled, buffer);
    } else {
        set_asked(call, events, event, import->is_tupled, buffer);
    }
}

void check_show_read(struct check_show *show, const struct check_import *import)
{
    struct wanted *wanted = check_resize(NULL, (size_t)show->count * 2 + 1, sizeof *wanted);
    uint32_t count = 0;
    for (uint32_t call = 0; call < show->count; call++) {
        wanted[count++] = (struct wanted){show->calls[call].asked.event, call, false};
        if (show->calls[call].answered.event != CHECK_NEVER) {
            wanted[count++] = (struct wanted){show->calls[call].answered.event, call, true};
        }
    }
    qsort(wanted, count, sizeof *wanted, compare);
    struct check_value_buffer buffer = {0};
    uint32_t before = 0; /* Events in earlier files. */
    uint32_t next = 0;
    for (uint32_t number = 0; number < import->text_count && next < count; number++) {
        struct check_events events;
        struct check_event event;
        check_events_init(&events, import->texts[number].bytes, import->texts[number].size);
        while (next < count && check_events_next(&events, &event) == CHECK_EVENTS_ONE) {
            for (; next < count && wanted[next].event == before + event.number; next++) {
                take(show, &wanted[next], &events, &event, import, number, &buffer);
            }
        }
        before += events.number;
        check_events_release(&events);
    }
    check_value_buffer_release(&buffer);
    free(wanted);
}

/* --- printing --- */

/* Appends printable text, truncated to PRINTED_MAX. */
static void put(char *out, size_t capacity, const char *text)
{
    size_t end = strlen(out);
    size_t size = strlen(text);
    size_t room = capacity - end < PRINTED_MAX ? capacity - end : PRINTED_MAX;
    size_t shown = check_utf8_print(out + end, room, (const unsigned char *)text, size);
    if (shown < size && capacity - end - shown > 3) {
        memcpy(out + end + shown, "...", 4);
    }
}

static void put_place(char *out, size_t capacity, const struct check_shown_event *event,
                      const char *const *names)
{
    char line[16];
    if (names) {
        put(out, capacity, names[event->text]);
        put(out, capacity, ":");
    }
    (void)snprintf(line, sizeof line, "%" PRIu32, event->line);
    put(out, capacity, line);
}

void check_shown_lines(const struct check_shown *call, const char *const *names, char *out, size_t capacity)
{
    bool is_elsewhere = call->answered.line != call->asked.line || call->answered.text != call->asked.text;
    out[0] = '\0';
    put_place(out, capacity, &call->asked, names);
    if (call->answered.source && is_elsewhere) {
        put(out, capacity, "-");
        put_place(out, capacity, &call->answered, names);
    }
}

void check_shown_text(const struct check_shown *call, char *out, size_t capacity)
{
    out[0] = '\0';
    if (!call->function || call->function[0] == '\0') {
        put(out, capacity, call->asked.source ? call->asked.source : "");
        return;
    }
    put(out, capacity, call->function);
    const char *const parts[][2] = {{" ", call->value}, {" of key ", call->key}, {" -> ", call->result}};
    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
        if (parts[i][1]) {
            put(out, capacity, parts[i][0]);
            put(out, capacity, parts[i][1]);
        }
    }
    if (!call->result) {
        put(out, capacity,
            call->has_failed        ? " -> failed"
            : call->answered.source ? " -> ok"
            : call->is_late         ? " -> in flight"
                                    : " -> outcome unknown");
    }
}

void check_show_print(const struct check_show *show, const char *const *names)
{
    for (uint32_t i = 0; i < show->count; i++) {
        char lines[CHECK_SHOWN_SIZE];
        char text[CHECK_SHOWN_SIZE];
        char process[CHECK_SHOWN_SIZE] = "";
        check_shown_lines(&show->calls[i], names, lines, sizeof lines);
        check_shown_text(&show->calls[i], text, sizeof text);
        put(process, sizeof process, show->calls[i].process ? show->calls[i].process : "?");
        (void)printf("  %s: process %s: %s%s\n", lines, process, text,
                     i + 1 == show->count ? "   <- cannot be explained" : "");
    }
}

static void print_json_event(const struct check_shown_event *event, const char *const *names)
{
    (void)printf("{");
    if (names) {
        (void)printf("\"file\":");
        check_print_json(names[event->text]);
        (void)putchar(',');
    }
    (void)printf("\"line\":%" PRIu32 ",\"text\":", event->line);
    check_print_json(event->source);
    (void)putchar('}');
}

static int compare_shown(const void *a, const void *b)
{
    const struct check_shown_event *left = *(const struct check_shown_event *const *)a;
    const struct check_shown_event *right = *(const struct check_shown_event *const *)b;
    return left->event < right->event ? -1 : left->event > right->event;
}

void check_show_print_json(const struct check_show *show, const char *const *names)
{
    if (show->count > 0) {
        const struct check_shown *call = &show->calls[show->count - 1];
        const char *const fields[][2] = {{"process", call->process},
                                         {"f", call->function},
                                         {"key", call->key},
                                         {"value", call->value},
                                         {"result", call->result}};
        (void)printf(",\"operation\":{\"line\":%" PRIu32, call->asked.line);
        for (size_t i = 0; i < sizeof fields / sizeof fields[0]; i++) {
            if (fields[i][1]) {
                (void)printf(",\"%s\":", fields[i][0]);
                check_print_json(fields[i][1]);
            }
        }
        (void)putchar('}');
    }
    const struct check_shown_event **events = check_resize(NULL, (size_t)show->count * 2 + 1, sizeof *events);
    size_t count = 0;
    for (uint32_t i = 0; i < show->count; i++) {
        const struct check_shown *call = &show->calls[i];
        events[count++] = &call->asked;
        if (call->answered.source) {
            events[count++] = &call->answered;
        }
    }
    qsort(events, count, sizeof *events, compare_shown);
    (void)printf(",\"window\":[");
    bool is_first = true;
    for (size_t i = 0; i < count; i++) {
        if (events[i]->source && (i == 0 || events[i]->event != events[i - 1]->event)) {
            (void)printf("%s", is_first ? "" : ",");
            is_first = false;
            print_json_event(events[i], names);
        }
    }
    (void)putchar(']');
    free(events);
}
