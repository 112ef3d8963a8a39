/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/machine/arguments.h"

#include "sim/base/memory.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void server_arguments_add(struct server_arguments *list, const char *format, ...)
{
    va_list values;
    va_start(values, format);
    size_t size = (size_t)vsnprintf(NULL, 0, format, values) + 1;
    va_end(values);
    char *item = sim_allocate(size);
    va_start(values, format);
    (void)vsnprintf(item, size, format, values);
    va_end(values);
    list->items = sim_grow(list->items, &list->capacity, list->count + 2, sizeof *list->items);
    list->items[list->count++] = item;
    list->items[list->count] = NULL;
}

static const char blanks[] = " \t\r\n";

/* Copies one word without its quoting. Returns the rest of the text, or NULL. */
static const char *read_word(const char *text, char *word)
{
    char quote = '\0';
    for (; *text != '\0' && (quote || !strchr(blanks, *text)); text++) {
        if (*text == quote) {
            quote = '\0';
        } else if (!quote && (*text == '\'' || *text == '"')) {
            quote = *text;
        } else if (*text == '\\' && (!quote || (quote == '"' && strchr("\"\\", text[1])))) {
            if (*++text == '\0') {
                return NULL;
            }
            *word++ = *text;
        } else {
            *word++ = *text;
        }
    }
    *word = '\0';
    return quote ? NULL : text;
}

bool server_arguments_split(struct server_arguments *list, const char *text)
{
    char *word = sim_allocate(strlen(text) + 1);
    while (text && text[strspn(text, blanks)] != '\0') {
        text = read_word(text + strspn(text, blanks), word);
        if (text) {
            server_arguments_add(list, "%s", word);
        }
    }
    free(word);
    return text != NULL;
}

bool server_arguments_has(const struct server_arguments *list, const char *text)
{
    for (uint32_t i = 0; i < list->count; i++) {
        if (strcmp(list->items[i], text) == 0) {
            return true;
        }
    }
    return false;
}

void server_arguments_release(struct server_arguments *list)
{
    for (uint32_t i = 0; i < list->count; i++) {
        free(list->items[i]);
    }
    free(list->items);
    *list = (struct server_arguments){0};
}
