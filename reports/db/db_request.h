/* What a campaign was asked to run, as its results file remembers it: so that it can go on
 * where it was stopped, and a merge can name what is missing. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_DB_DB_REQUEST_H
#define REPORTS_DB_DB_REQUEST_H

#include "reports/db/db.h"

#include <sqlite3.h>

/* An option that decides what is run, with its value; a path has the option "". */
struct report_word {
    const char *option;
    const char *value;
};

struct report_words {
    struct report_word *items; /* Texts are its own. */
    size_t count;
};
void report_words_add(struct report_words *words, const char *option, const char *value);
void report_words_release(struct report_words *words);
/* False for a flag. The value of any other option may be empty. */
bool report_option_has_value(const char *option);

/* What the campaign of this file was asked for. false: `error` says why it cannot go on. */
bool report_db_asked(const char *path, struct report_words *out, char error[REPORT_TEXT_MAX]);

/* Is there a later campaign of this name that has not come to its end? */
bool report_db_has_later(const char *path);
/* False if the file is missing, or its campaign was killed before the first commit. */
bool report_db_has_begun(const char *path);

/* Enter the plan, before anything has run. */
void report_db_put_plan(struct report_db *db, const struct campaign_plan *plan,
                        const struct report_words *words);
/* Open the file of an earlier campaign that was asked for the same but for its seeds, with the same
 * scripts and program, to add to it. NULL: there is none. */
struct report_db *report_db_grow(const char *path, const struct campaign_plan *plan,
                                 const struct report_words *words);
/* Open the file of a campaign that was stopped, to go on with it: the plan has to be the
 * same. NULL: `error` says why not. */
struct report_db *report_db_resume(const char *path, const struct campaign_plan *plan,
                                   const struct report_words *words, char error[REPORT_TEXT_MAX]);
/* Tasks of the plan whose runs it has, ascending, for free(). */
uint64_t *report_db_known(struct report_db *db, const struct campaign_plan *plan, size_t *count);
/* One of these runs, as campaign_result_put would put it. */
void report_db_recall(struct report_db *db, const struct script_scenario *scenario, uint64_t seed,
                      struct base_buffer *result);

enum report_db_end_kind {
    REPORT_DB_STOPPED, /* From outside: it can go on. */
    REPORT_DB_LATE,    /* Its time was over. */
    REPORT_DB_DONE
};
/* Say how the campaign ended. */
void report_db_put_end(struct report_db *db, enum report_db_end_kind kind);

/* What parts of the campaigns in an open file are missing or not finished: sentences, for
 * free() one by one and together. */
char **report_db_gaps(sqlite3 *handle, size_t *count);

#endif
