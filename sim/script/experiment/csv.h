/* A table of texts as people keep them: CSV with commas, semicolons or tabs, or columns with blanks between
 * them; lines that begin with # say something about it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_EXPERIMENT_CSV_H
#define SIM_SCRIPT_EXPERIMENT_CSV_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { SCRIPT_COLUMNS_MAX = 1000 };

/* One row after the other, each in the place of the one before. */
struct script_csv {
    char *at; /* Of a text that is changed as it is read; a zero ends it. */
    char separator;
    uint32_t line; /* Of the row that was read last, from 1. */
    uint32_t next_line;
    size_t count; /* Of cells in it. */
    char *cells[SCRIPT_COLUMNS_MAX];
    const char *end;
    bool has_decimal_comma;
    const char *error; /* Why script_csv_next failed before the end; otherwise NULL. */
};

void script_csv_init(struct script_csv *csv, char *text);
/* Skip title lines and choose the separator: go to the first row that has all of `names`, or, without
 * names, to the first that starts with a number. Stays in place if there is no such row. */
void script_csv_seek(struct script_csv *csv, const char *const *names, size_t name_count);
/* false: there is no further row. */
bool script_csv_next(struct script_csv *csv);
/* The number that a cell is, blanks around it left out; NAN: it is none. */
double script_csv_number(const char *cell);
/* The same with a decimal comma or digit groups: 0,5 and 1,000.5 and 1.000,5. Returns NAN for the
 * ambiguous 1,000 unless the file has semicolons or an earlier decimal comma, and for 1.000 after one. */
double script_csv_local_number(struct script_csv *csv, const char *cell);

#endif
