/* Escapes text for every HTML and SVG writer. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_MARKUP_H
#define SIM_CHECK_MARKUP_H

#include <stdio.h>

/* The size of the character at `text`, which is at least 1. `*written` is NULL if XML can hold that character, and
 * otherwise its replacement. */
size_t check_markup_character(const char *text, size_t left, const char **written);
/* For an element's content or an attribute's value. */
void check_markup_put(FILE *out, const char *text, size_t size);

#endif
