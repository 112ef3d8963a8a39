/* Loads a history as UTF-8 text: decompresses gzip and zstd, decodes the text, and
 * converts CSV rows to maps. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_UNPACK_H
#define SIM_CHECK_HISTORIES_UNPACK_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Limits on the text's size and on the compression ratio. Real histories reach a tenth of that ratio;
 * decompression bombs far exceed it. */
#define CHECK_TEXT_MAX (UINT64_C(8) << 30)
enum { CHECK_UNPACKED_MAX = 500 };

struct check_file_text {
    char *bytes; /* Owned. */
    size_t size;
    uint32_t line;   /* Of the error; 0 if it concerns the whole file. */
    char error[160]; /* What was found, and what was expected. */
    bool is_table;   /* It was CSV, whose cells have no types. */
};

/* Reads `path` ("-" is standard input). On failure, sets `error` and leaves nothing to free. */
bool check_unpack(const char *path, struct check_file_text *text);

#endif
