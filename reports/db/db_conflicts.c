/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/db/db_state.h"
#include "sim/base/environment.h"

#include <stdio.h>
#include <stdlib.h>

/* Order matters only between values of the same option or parameter. A campaign stays the same while its known findings
 * change. */
#define KEYED(table)                                                                                         \
    "(SELECT *, row_number() OVER (PARTITION BY scenario, key ORDER BY place) AS nth FROM (SELECT *,"        \
    " iif(option = '--param', substr(value, 1, instr(value, '=')), option) AS key FROM " table               \
    " WHERE option NOT IN ('--env', '--known')))"
#define OURS KEYED("main.setting")
#define THEIRS KEYED("their_setting")

/* The built-in core is part of the program. Builds of one clean commit give the same runs. */
#define BUILDS_DIFFER                                                                                        \
    "ours.program <> theirs.program AND (SELECT count(DISTINCT json_extract(text, '$.commit')) <> 1"         \
    " OR max(json_extract(text, '$.tree') NOT IN ('clean', 'archive'))"                                      \
    " FROM (SELECT text FROM main.origin UNION SELECT text FROM other.origin))"
#define EXPERIMENTS(file)                                                                                    \
    "SELECT file, word FROM " file ".word JOIN " file                                                        \
    ".scenario ON id = scenario WHERE word.kind = 'experiment'"
#define SHARE_AN_EXPERIMENT "EXISTS (" EXPERIMENTS("main") " INTERSECT " EXPERIMENTS("other") ")"

/* Each query returns a description of the first difference that it finds. */
static const struct {
    const char *table; /* Older files may lack it. */
    const char *query;
} checks[] = {
    {"scenario",
     "SELECT 'native and simulated runs never merge; faultline report shows their files side by side'"
     " WHERE EXISTS (SELECT 1 FROM main.scenario) AND EXISTS (SELECT 1 FROM other.scenario)"
     " AND '--native' IN (SELECT option FROM main.setting) <> ('--native' IN (SELECT option FROM "
     "their_setting))"},
    /* A variable is compared by its hash, which is all that a file may have, and its value is never shown. */
    {"scenario",
     "WITH both AS (SELECT new AS id, option, value FROM same JOIN main.setting ON scenario = new"
     " UNION ALL SELECT new, option, value FROM same JOIN their_setting ON scenario = old)"
     " SELECT printf('\"%.100s\" ran with different values of the variable %.100s', name, "
     "setting_name(value))"
     " FROM both JOIN main.scenario USING(id) WHERE option = '--env' GROUP BY id, setting_pin(value)"
     " HAVING count(*) = 1"},
    {"scenario",
     "WITH both AS (SELECT new AS id, key, nth, option, value, sha256 FROM same JOIN " OURS
     " ON scenario = new"
     " UNION ALL SELECT new, key, nth, option, value, sha256 FROM same JOIN " THEIRS " ON scenario = old)"
     " SELECT printf('\"%.100s\" ran with %s %.100s in one file and %s in another', name, option, min(value),"
     " CASE WHEN count(*) = 1 THEN 'without it' WHEN min(value) = max(value) THEN 'with a different build of "
     "it'"
     " ELSE printf('with %.100s', max(value)) END)"
     " FROM both JOIN main.scenario USING(id) GROUP BY id, key, nth HAVING count(*) = 1"
     " OR iif(count(sha256) = 2, min(sha256) <> max(sha256), min(value) <> max(value))"},
    {"script",
     "SELECT printf('the %s %.200s differs between the files', iif(text IS NULL, 'snapshot', 'script'),"
     " file) FROM other.script"
     " WHERE file IN (SELECT file FROM main.script)"
     " AND (file, sha256) NOT IN (SELECT file, sha256 FROM main.script)"},
    {"used_file",
     "SELECT printf('the runs have read different versions of %.200s', path) FROM main.used_file AS ours"
     " JOIN other.used_file AS theirs USING(kind, path) WHERE kind = 'own' AND ours.sha256 <> theirs.sha256"
     " AND " SHARE_AN_EXPERIMENT},
    {"origin", "SELECT 'the shards were run by different builds of faultline' FROM main.part AS ours"
               " JOIN other.part AS theirs ON substr(ours.campaign, 1, 16) = substr(theirs.campaign, 1, 16)"
               " WHERE min(ours.shards, theirs.shards) > 1 AND " BUILDS_DIFFER},
    {"origin",
     "SELECT 'one experiment was run by different builds of faultline; faultline report compares them'"
     " FROM main.part AS ours, other.part AS theirs WHERE " SHARE_AN_EXPERIMENT " AND " BUILDS_DIFFER},
    /* With --exhaust, runs are known by their place in the list of trials. */
    {"word", "SELECT printf('\"%.100s\" has other seeds or steps in the two files', name) FROM same"
             " JOIN main.scenario ON id = new JOIN other.word AS theirs ON theirs.scenario = old"
             " JOIN main.word AS ours ON ours.scenario = new AND ours.kind = theirs.kind"
             " WHERE ours.kind = 'steps' AND ours.word <> theirs.word"},
    /* Verdict 3 is "not judged": such a run has no result to contradict. A violated run, with verdict 1, may go on
     * past a finding that was known at the time. */
    {"run",
     "SELECT printf('seed %u of \"%.100s\" has different results in two files', ours.seed, name)"
     " FROM same JOIN main.scenario ON id = new CROSS JOIN other.run AS theirs ON theirs.scenario = old"
     " CROSS JOIN main.run AS ours ON ours.scenario = new AND ours.seed = theirs.seed"
     " WHERE 3 NOT IN (ours.verdict, theirs.verdict)"
     " AND NOT (ours.verdict = 1 AND theirs.verdict = 1"
     " AND '--known' IN (SELECT option FROM main.setting UNION SELECT option FROM their_setting))"
     " AND (ours.verdict, ours.judge, ours.digest) <> (theirs.verdict, theirs.judge, theirs.digest)"},
};

static const char *text_of(sqlite3_value *value)
{
    const char *text = (const char *)sqlite3_value_text(value);
    return text ? text : "";
}

static void setting_name(sqlite3_context *context, int count, sqlite3_value **values)
{
    const char *setting = text_of(values[0]);
    (void)count;
    sqlite3_result_text(context, setting, (int)sim_setting_name_size(setting), SQLITE_TRANSIENT);
}

static void setting_pin(sqlite3_context *context, int count, sqlite3_value **values)
{
    (void)count;
    sqlite3_result_text(context, sim_setting_pin(text_of(values[0])), -1, free);
}

bool report_db_find_conflict(struct report_db *db, const char *path, char error[REPORT_TEXT_MAX])
{
    bool is_found = false;
    report_db_check(db, sqlite3_create_function(db->handle, "setting_name", 1, SQLITE_UTF8, NULL,
                                                setting_name, NULL, NULL));
    report_db_check(db, sqlite3_create_function(db->handle, "setting_pin", 1, SQLITE_UTF8, NULL, setting_pin,
                                                NULL, NULL));
    for (size_t i = 0; i < sizeof checks / sizeof checks[0] && !is_found; i++) {
        if (sqlite3_table_column_metadata(db->handle, "other", checks[i].table, NULL, NULL, NULL, NULL, NULL,
                                          NULL) != SQLITE_OK) {
            continue;
        }
        sqlite3_stmt *row = report_db_prepare(db, checks[i].query);
        is_found = report_db_next(row);
        if (is_found) {
            (void)snprintf(error, REPORT_TEXT_MAX, "%.120s: belongs to another campaign: %s", path,
                           (const char *)sqlite3_column_text(row, 0));
        }
        report_db_check(db, sqlite3_finalize(row));
    }
    return is_found;
}
