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
};

void script_csv_init(struct script_csv *csv, char *text);
/* false: there is no further row. */
bool script_csv_next(struct script_csv *csv);
/* The number that a cell is, blanks around it left out; NAN: it is none. */
double script_csv_number(const char *cell);

#endif
