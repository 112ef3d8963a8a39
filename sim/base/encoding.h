/* Offsets and lengths in UTF-8 text. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_ENCODING_H
#define SIM_BASE_ENCODING_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Whether this byte of UTF-8 lies inside a character, behind its first byte. */
static inline bool sim_encoding_is_continuation(int byte)
{
    return (byte & 0xc0) == 0x80;
}

/* The offset at which the UTF-8 character starts that has the byte at `offset`. A text can be cut there. */
size_t sim_encoding_character_start(const void *text, size_t offset);
/* The number of characters in a string of UTF-8. */
size_t sim_encoding_length(const char *text);
/* The size of the UTF-8 byte order mark that starts the text, or 0. */
size_t sim_encoding_mark_size(const void *text, size_t size);

#endif
