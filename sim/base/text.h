/* Builds a text in a buffer of fixed size. What does not fit is cut off, and the text always ends with a zero. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_TEXT_H
#define SIM_BASE_TEXT_H

#include <stddef.h>

/* It borrows its memory. */
struct sim_text {
    char *data;
    size_t capacity; /* Including the zero. */
    size_t length;   /* length < capacity */
};

/* An empty text in this memory. */
struct sim_text sim_text_in(char *data, size_t capacity);
void sim_text_add(struct sim_text *text, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* The same for a string that the caller keeps in an array. */
void sim_text_append(char *data, size_t capacity, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* The separator comes first, unless the string is empty. */
void sim_text_append_item(char *data, size_t capacity, const char *separator, const char *format, ...)
    __attribute__((format(printf, 4, 5)));

#endif
