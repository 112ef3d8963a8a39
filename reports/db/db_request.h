/* The command line stored in a results file. It lets a campaign resume, and a merge name missing runs. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_DB_DB_REQUEST_H
#define REPORTS_DB_DB_REQUEST_H

#include "reports/db/db.h"

#include <sqlite3.h>

/* An option that selects or changes runs, and its value. A path has the option "". */
struct report_word {
    const char *option;
    const char *value;
};

struct report_words {
    struct report_word *items; /* Owns the strings. */
    size_t count;
};
void report_words_add(struct report_words *words, const char *option, const char *value);
void report_words_release(struct report_words *words);
/* False for a flag. The value of any other option may be empty. */
bool report_option_has_value(const char *option);

/* Reads the stored options. Fails, and sets `error`, if the campaign cannot be resumed. */
bool report_db_asked(const char *path, struct report_words *out, char error[REPORT_TEXT_MAX]);

/* Does PATH.new hold a newer, unfinished campaign? */
bool report_db_has_later(const char *path);
/* False if the file is missing, or its campaign was killed before the first commit. */
bool report_db_has_begun(const char *path);

/* Stores the plan; call it before the first run. */
void report_db_put_plan(struct report_db *db, const struct campaign_plan *plan,
                        const struct report_words *words);
/* Opens an earlier campaign that differs only in its seeds, to add runs. Returns NULL if there is none. */
struct report_db *report_db_grow(const char *path, const struct campaign_plan *plan,
                                 const struct report_words *words);
/* Opens a stopped campaign with the same identity. Otherwise returns NULL and sets `error`. */
struct report_db *report_db_resume(const char *path, const struct campaign_plan *plan,
                                   const struct report_words *words, char error[REPORT_TEXT_MAX]);
/* The plan's tasks that already have a stored run, ascending, for free(). */
uint64_t *report_db_known(struct report_db *db, const struct campaign_plan *plan, size_t *count);
/* Reads a stored run in the encoding of campaign_result_put. */
void report_db_recall(struct report_db *db, const struct script_scenario *scenario, uint64_t seed,
                      struct base_buffer *result);

enum report_db_end_kind {
    REPORT_DB_STOPPED, /* Ended early; can be resumed. */
    REPORT_DB_LATE,    /* Used up --time. */
    REPORT_DB_DONE
};
/* Records how the campaign ended. */
void report_db_put_end(struct report_db *db, enum report_db_end_kind kind);

#endif
