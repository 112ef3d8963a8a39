/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/text.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

struct sim_text sim_text_in(char *data, size_t capacity)
{
    assert(capacity > 0);
    data[0] = '\0';
    return (struct sim_text){.data = data, .capacity = capacity};
}

__attribute__((format(printf, 2, 0))) static void add(struct sim_text *text, const char *format,
                                                      va_list arguments)
{
    assert(text->length < text->capacity);
    size_t room = text->capacity - text->length;
    int wanted = vsnprintf(text->data + text->length, room, format, arguments);
    if (wanted > 0) {
        text->length += (size_t)wanted < room ? (size_t)wanted : room - 1;
    }
    text->data[text->length] = '\0';
}

void sim_text_add(struct sim_text *text, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    add(text, format, arguments);
    va_end(arguments);
}

void sim_text_append(char *data, size_t capacity, const char *format, ...)
{
    struct sim_text text = {data, capacity, strlen(data)};
    va_list arguments;
    va_start(arguments, format);
    add(&text, format, arguments);
    va_end(arguments);
}

void sim_text_append_item(char *data, size_t capacity, const char *separator, const char *format, ...)
{
    struct sim_text text = {data, capacity, strlen(data)};
    if (text.length > 0) {
        sim_text_add(&text, "%s", separator);
    }

    va_list arguments;
    va_start(arguments, format);
    add(&text, format, arguments);
    va_end(arguments);
}
