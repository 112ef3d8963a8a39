/* Runs out of an open results file, one by one. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_DB_DB_READ_H
#define REPORTS_DB_DB_READ_H

#include "sim/campaign/result.h"

#include <sqlite3.h>

/* What a column says; texts are for free(), "" where there is none. */
char *report_db_text(sqlite3_stmt *row, int column);
uint64_t report_db_number(sqlite3_stmt *row, int column);
/* Into a place of so many bytes; what does not fit is cut off. */
void report_db_copy(sqlite3_stmt *row, int column, char *out, size_t size);
/* A query about one scenario, and about one of its seeds when the text asks for it. NULL:
 * the file has no such table. */
sqlite3_stmt *report_db_query(sqlite3 *handle, const char *text, sqlite3_int64 scenario, uint64_t seed);
/* Is there a next row? */
bool report_db_next(sqlite3_stmt *row);
/* False also if the file lacks a table of the query. */
bool report_db_has_row(sqlite3 *handle, const char *query);

/* The tables of what a run has several of; each is read along with the runs. */
enum report_db_list { DB_METRICS, DB_SOMETIMES, DB_DRAWN, DB_COVERAGE, DB_LISTS };

struct report_db_reader {
    sqlite3_stmt *runs; /* Of one scenario, by seed. */
    struct {
        sqlite3_stmt *rows; /* NULL: an older file, which does not say. */
        bool has_row;       /* One that is not taken yet. */
    } lists[DB_LISTS];
    sqlite3_int64 scenario; /* To which `checkers` belongs. */
    struct check_plan checkers;
};

void report_db_reader_init(struct report_db_reader *reader, sqlite3 *handle);
void report_db_reader_release(struct report_db_reader *reader);
/* Begin with the runs of a scenario's seeds from `first` to `last`. */
void report_db_reader_seek(struct report_db_reader *reader, sqlite3_int64 scenario, uint64_t first,
                           uint64_t last);
/* Let go of the file until it is sought again. */
void report_db_reader_reset(struct report_db_reader *reader);
/* The next run and its seed; false: there is none. For report_db_result_release. */
bool report_db_reader_next(struct report_db_reader *reader, uint64_t *seed, struct campaign_result *result);
void report_db_result_release(struct campaign_result *result);

#endif
