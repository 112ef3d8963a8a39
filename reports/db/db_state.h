/* The inside of an open results file, for the files that are its parts. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_DB_DB_STATE_H
#define REPORTS_DB_DB_STATE_H

#include "reports/db/db.h"
#include "reports/db/db_read.h"
#include "sim/campaign/night/retries.h"
#include "sim/script/catalogue/bugs.h"

#include <sqlite3.h>

/* How long to wait for another process's write, and for a reader. */
enum { REPORT_DB_WRITER_WAIT_MS = 60000, REPORT_DB_READER_WAIT_MS = 100 };

/* Statements kept for as long as the file is open. */
enum report_db_statement {
    DB_PUT_RUN,
    DB_PUT_METRIC,
    DB_PUT_SOMETIMES,
    DB_PUT_EVENT,
    DB_PUT_SCRIPT_ROW,
    DB_PUT_DIAGNOSIS,
    DB_PUT_DRAWN,
    DB_PUT_INPUTS,
    DB_PUT_MARKS,
    DB_PUT_COVERAGE,
    DB_FIND_SCENARIO,
    DB_PUT_LIMIT,
    DB_PUT_FINDING,
    DB_PUT_LOG,
    DB_PUT_DIAGRAM,
    DB_PUT_STACKS,
    DB_PUT_MEASURED,
    DB_PUT_ACTIVITY,
    DB_PUT_METRIC_TIME,
    DB_STATEMENTS
};

struct report_db {
    sqlite3 *handle;
    sqlite3_stmt *statements[DB_STATEMENTS];
    bool has_failed;
    int cause;         /* The errno value of the first failure; 0 if only SQLite knows the cause. */
    char message[128]; /* The first failure, as text. */
    bool is_open;                   /* A transaction is. */
    uint64_t kept_ns;               /* Real time of the last one's end. */
    char *path;                     /* The file that is written. */
    char *target;                   /* What it is called once it is whole; NULL: that is its name. */
    char *abandoned;                /* Where an unfinished campaign's file was moved; NULL: there was none. */
    char part[80];                  /* The campaign's row; "": a merge. */
    struct report_db_reader reader; /* Of a campaign that goes on. */
    sqlite3_int64 checkers_scenario; /* What report_db_put_checkers wrote last. */
    uint64_t checkers_running;
};

/* --- statements --- */

/* What has been written so far stays, whatever comes. */
void report_db_commit(struct report_db *db);
/* A transaction is open from now on. */
void report_db_begin(struct report_db *db);
void report_db_execute(struct report_db *db, const char *text);
/* Records the first failure, given the status of an SQLite call. */
void report_db_check(struct report_db *db, int status);
/* Describes that failure in `error` and returns its errno value. */
int report_db_explain(const struct report_db *db, char error[REPORT_TEXT_MAX]);
/* A statement for one use, its texts bound in order; NULL ends them. */
void report_db_put(struct report_db *db, const char *statement, ...);
/* The same in steps, for sqlite3_finalize(). */
sqlite3_stmt *report_db_prepare(struct report_db *db, const char *text);
void report_db_bind_text(sqlite3_stmt *statement, int place, const char *text);
/* Unsigned numbers keep their bits. */
void report_db_bind_number(sqlite3_stmt *statement, int place, uint64_t number);
/* Run one that answers nothing, and make it ready for the next time. */
void report_db_step(struct report_db *db, sqlite3_stmt *statement);

/* --- the file --- */

/* The file that stands for `path` while that is still another one, for free(). */
char *report_db_beside(const char *path);
/* Decide where a new file is written: beside `path`, as long as another one has this name. false:
 * that is no results file, and nobody wants to lose it. */
bool report_db_find_place(struct report_db *db, const char *path);
/* Open the file at db->path, and make it what this program writes. */
void report_db_open_file(struct report_db *db);
/* A file and SQLite's logs of it. */
void report_db_remove(const char *path);
/* A campaign begins to write: others may read all along, and a machine that loses its power leaves
 * a whole file. Nothing may be under way. */
void report_db_share(struct report_db *db);
/* One file again, which can be renamed and copied. false: somebody reads it and does not end. */
bool report_db_unshare(struct report_db *db);
/* Writes a self-contained copy, including the open transaction. Returns its path, for free(). */
char *report_db_write_copy(struct report_db *db);
/* Renames the closed file, or `copy` if there is one, to its final name. */
bool report_db_publish(struct report_db *db, const char *copy);
/* Open a file that is there already. NULL: `error` says why not. */
struct report_db *report_db_open(char *take_path, char *take_target, char error[REPORT_TEXT_MAX]);
/* Is it a results file of ours? */
bool report_db_is_known(sqlite3 *handle);
/* Open a results file to read it, for sqlite3_close(). false: `error` says what it is instead, and
 * nothing is open. */
bool report_db_open_for_reading(const char *path, sqlite3 **handle, char error[REPORT_TEXT_MAX]);

/* --- what is in it --- */

/* Enter a scenario unless it is there; its number. */
sqlite3_int64 report_db_scenario(struct report_db *db, const struct script_scenario *scenario);
/* Make the views anew, for the scenarios that are in it. */
void report_db_put_views(struct report_db *db);
/* Sets the campaign's gaps, and marks the tallies whose seeds are missing. */
void report_db_find_gaps(sqlite3 *handle, struct campaign *campaign);

/* db_bugs.c: the catalogued bugs of the system's version, so that a report from the file shows what the
 * first one did. Each is a row of the table `word`, of the kind "bug", with a JSON object. Scenarios with
 * claims have them. */
struct report_db;

void report_db_put_bugs(struct report_db *db, const struct campaign_plan *plan);
/* Adds each bug once, and skips malformed rows. */
void report_db_read_bugs(sqlite3 *handle, struct script_bugs *bugs);

/* db_conflicts.c: decides whether a results file may be merged into another. */
/* Compares `db` with the attached database `other`, which was read from `path`. Needs the temporary
 * tables `same` (scenarios in both) and `their_setting`. Returns true and sets `error` if they hold
 * different campaigns of the same scenarios. */
bool report_db_find_conflict(struct report_db *db, const char *path, char error[REPORT_TEXT_MAX]);

/* db_diagnosis.c: the table `diagnosis`: what the last rows of a timeline say, and the names that the
 * script has for its clients. Both are kept out of `event` and `script_row`, whose readers know only
 * events and the clients' numbers. */
/* Returns JSON that the caller frees, or NULL if the failure has neither reasons nor names. */
char *report_db_diagnosis_encode(const struct campaign_failure *failure);
/* Completes the timelines that have been loaded into the tally. A file from before 0.15.0 adds nothing. */
void report_db_diagnosis_load(sqlite3 *handle, struct campaign_tally *tally);

/* db_retries.c: the table `remembered`: the runs and samples that a campaign repeats beside its fresh
 * seeds. A row is a range of one scenario's seeds. The results file keeps these rows so that `merge`,
 * `report` and --resume can tell a repeated run from a fresh one without the night's memory. */
#define REPORT_DB_REMEMBERED_TABLE                                                                           \
    "CREATE TABLE IF NOT EXISTS main.remembered(scenario INTEGER, seed_first INTEGER, seed_last INTEGER,"    \
    " is_sample INTEGER, PRIMARY KEY(scenario, seed_first, seed_last, is_sample)) WITHOUT ROWID;"

void report_db_put_retries(struct report_db *db, const struct campaign_plan *plan);
/* Returns NULL if the scenario repeats nothing. The result is for campaign_retries_free. */
struct campaign_retries *report_db_read_retries(sqlite3 *handle, sqlite3_int64 scenario);

#endif
