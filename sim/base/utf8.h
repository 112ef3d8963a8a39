/* What of a text is UTF-8: foreign bytes must not get into a document. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_UTF8_H
#define SIM_BASE_UTF8_H

#include <stddef.h>
#include <stdint.h>

#define CHECK_UTF8_REPLACEMENT "\xef\xbf\xbd" /* U+FFFD, for what is none. */

/* How many bytes the sequence at `at` has, of `left` at most; 0 when it is none. */
size_t check_utf8_size(const unsigned char *at, size_t left);

/* Write a character; its size, 4 at most. */
size_t check_utf8_put(char *out, uint32_t code);

/* `text` for a terminal or a message: control characters and bytes that are no UTF-8 are
 * written as \x and two digits. The size of what is in `out`, cut to fit and ended. */
size_t check_utf8_print(char *out, size_t capacity, const unsigned char *text, size_t size);

#endif
