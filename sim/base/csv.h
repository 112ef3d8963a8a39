/* The CSV tokenizer for histories and published values. It follows RFC 4180, accepts any
 * separator, and ignores blanks around cells. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_CSV_H
#define SIM_BASE_CSV_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* A position in borrowed UTF-8 text. Copy it to look ahead. */
struct sim_csv {
    const char *at;
    const char *end;
    uint32_t line;  /* Of `at`, from 1. */
    char separator; /* ' ' stands for any run of blanks. */
};

struct sim_csv_cell {
    const char *text; /* Without the enclosing quotes; inner quotes are still doubled. */
    size_t size;
    bool is_quoted;
    bool is_last; /* In its row. */
};

/* Start at the first line, after any byte order mark. */
void sim_csv_init(struct sim_csv *csv, const char *text, size_t size);
void sim_csv_skip_line(struct sim_csv *csv);
/* Skip rows that hold only blanks and separators. Returns false at the end of the text. */
bool sim_csv_find_row(struct sim_csv *csv);
/* Read a cell and the separator or newline after it. Returns false if a quote is never closed. */
bool sim_csv_read_cell(struct sim_csv *csv, struct sim_csv_cell *cell);

#endif
