/* Reads tables separated by commas, semicolons, tabs or spaces. Lines starting with # are comments. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_EXPERIMENT_CSV_H
#define SIM_SCRIPT_EXPERIMENT_CSV_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { SCRIPT_COLUMNS_MAX = 1000 };

/* A row iterator; each row overwrites the previous one. */
struct script_csv {
    char *at; /* Position in NUL-terminated text, which is modified in place. */
    char separator;
    uint32_t line; /* One-based line of the current row. */
    uint32_t next_line;
    size_t count; /* Cells in the current row. */
    char *cells[SCRIPT_COLUMNS_MAX];
    const char *end;
    bool has_decimal_comma;
    const char *error; /* Why script_csv_next failed before the end; otherwise NULL. */
};

void script_csv_init(struct script_csv *csv, char *text);
/* Skip title lines and choose the separator: go to the first row that has all of `names`, or, without
 * names, to the first that starts with a number. Stays in place if there is no such row. */
void script_csv_seek(struct script_csv *csv, const char *const *names, size_t name_count);
/* Returns false at the end. */
bool script_csv_next(struct script_csv *csv);
/* Parse a cell, ignoring surrounding spaces; NAN if it is not a number. */
double script_csv_number(const char *cell);
/* The same with a decimal comma or digit groups: 0,5 and 1,000.5 and 1.000,5. Returns NAN for the
 * ambiguous 1,000 unless the file has semicolons or an earlier decimal comma, and for 1.000 after one. */
double script_csv_local_number(struct script_csv *csv, const char *cell);

#endif
