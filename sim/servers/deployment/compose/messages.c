/* Refusals and notes, each with its place.
 *
 * A user should learn of all refusals from one command. So the file is read in small steps: an error ends only its
 * own step, and is added to a list. Notes with the same reason are joined, since a report shows few of them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/compose/inside.h"

#include "sim/base/environment.h"

#include <stdarg.h>
#include <stdio.h>

enum { REFUSALS_MAX = 1000, NOTE_BYTES_MAX = 300 };

static uint32_t line_at(uint32_t place)
{
    return place & ((UINT32_C(1) << COMPOSE_LINE_BITS) - 1);
}

void compose_set_place(struct compose_reader *reader, json_t *object, uint32_t place)
{
    const char *name = compose_source_at(reader, place)->name;
    (void)json_object_set_new(object, "line", json_integer(line_at(place)));
    if (strcmp(name, reader->sources[COMPOSE_MAIN_SOURCE].name) != 0) {
        (void)json_object_set(object, "file", compose_string(reader, place, name));
    }
}

__attribute__((format(printf, 3, 0))) static void add_refusal(struct compose_reader *reader, uint32_t place,
                                                              const char *format, va_list list)
{
    char text[COMPOSE_ERROR_MAX];
    const char *path = place == line_at(place) ? reader->path : compose_source_at(reader, place)->path;
    if (json_object_size(reader->refusals) == REFUSALS_MAX) {
        return;
    }
    compose_hide_inherited(reader, NULL);
    (void)snprintf(text, sizeof text, "%.300s", path);
    if (path != reader->sources[COMPOSE_MAIN_SOURCE].path) { /* A variable may have named it. */
        sim_environment_hide_in(text, sizeof text / 2, SIM_HIDE_LONG);
    }
    size_t used = strlen(text);
    used += (size_t)snprintf(text + used, sizeof text - used, line_at(place) > 0 ? ":%u: " : ": ",
                             line_at(place));
    (void)vsnprintf(text + used, sizeof text - used, format, list);
    sim_environment_hide_in(text + used, sizeof text - used, SIM_HIDE_ALL);
    for (char *at = text; *at != '\0'; at++) {
        *at = (char)((unsigned char)*at < ' ' ? '?' : *at);
    }
    (void)json_object_set_nocheck(reader->refusals, text, json_true());
}

void compose_refuse(struct compose_reader *reader, uint32_t line, const char *format, ...)
{
    va_list list;
    va_start(list, format);
    add_refusal(reader, line, format, list);
    va_end(list);
}

_Noreturn void compose_fail(struct compose_reader *reader, uint32_t line, const char *format, ...)
{
    va_list list;
    va_start(list, format);
    add_refusal(reader, line, format, list);
    va_end(list);
    longjmp(reader->failure, 1);
}

static void run_step(compose_step step, const struct compose_service *service)
{
    if (setjmp(service->reader->failure) == 0) {
        step(service);
    }
}

void compose_try(compose_step step, const struct compose_service *service)
{
    struct compose_reader *reader = service->reader;
    const char *path = reader->path;
    jmp_buf outer;
    memcpy(outer, reader->failure, sizeof outer);
    run_step(step, service);
    memcpy(reader->failure, outer, sizeof outer);
    reader->path = path;
    if (reader->tree.used_bytes > COMPOSE_MEMORY_BYTES_MAX) { /* Every further step would fail too. */
        longjmp(reader->failure, 1);
    }
}

void compose_note(struct compose_reader *reader, uint32_t line, const char *reason, const char *subject)
{
    if (!json_object_get(reader->notes, reason)) {
        (void)json_object_set_new(reader->notes, reason, json_object());
    }
    json_t *subjects = json_object_get(reader->notes, reason);
    if (json_object_get(subjects, subject)) {
        return;
    }
    const char *file = line == line_at(line) ? basename(reader->path) : compose_source_at(reader, line)->name;
    (void)json_object_set_new(subjects, subject, json_sprintf("%s (%s:%u)", subject, file, line_at(line)));
}

json_t *compose_list_notes(struct compose_reader *reader)
{
    json_t *list = compose_own(reader, json_array());
    for (void *note = json_object_iter(reader->notes); note;
         note = json_object_iter_next(reader->notes, note)) {
        json_t *subjects = json_object_iter_value(note);
        const char *text = json_object_iter_key(note);
        size_t count = 0;
        for (void *at = json_object_iter(subjects); at; at = json_object_iter_next(subjects, at), count++) {
            const char *subject = json_string_value(json_object_iter_value(at));
            if (count > 0 && strlen(text) + strlen(subject) > NOTE_BYTES_MAX) {
                text = compose_format(reader, "%s and %zu more", text, json_object_size(subjects) - count);
                break;
            }
            text = compose_format(reader, "%s%s %s", text, count == 0 ? ":" : ",", subject);
        }
        (void)json_array_append(list, compose_string(reader, 0, text));
    }
    return list;
}
