/* Files as people keep them, made plain text: packed with gzip or zstd, in UTF-8 or
 * UTF-16, with lines that end in any way; a table's rows as maps. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_UNPACK_H
#define SIM_CHECK_HISTORIES_UNPACK_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Limits: of a text, and of what may come out of a packed file, as a multiple of its size.
 * Histories get to a tenth of that; what is made to fill the memory, far beyond. */
#define CHECK_TEXT_MAX (UINT64_C(8) << 30)
enum { CHECK_UNPACKED_MAX = 500 };

struct check_file_text {
    char *bytes; /* Owned. */
    size_t size;
    uint32_t line;   /* Of the error, 0 when it is about the whole. */
    char error[160]; /* Why there is none: what was found, and what was expected. */
    bool is_table;   /* It was CSV, whose cells have no types. */
};

/* Read `path` ("-": standard input). false: `error` says why, and there is nothing to free. */
bool check_unpack(const char *path, struct check_file_text *text);

#endif
