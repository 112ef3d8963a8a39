/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/db/db.h"

#include "reports/db/db_functions.h"
#include "reports/db/db_gates.h"
#include "reports/db/db_schema.h"
#include "reports/db/db_state.h"
#include "reports/write_error.h"
#include "sim/campaign/finding_json.h"
#include "sim/campaign/look.h"
#include "sim/check/signature.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

static const char matching[] = "DROP TABLE IF EXISTS temp.same;"
                               "CREATE TEMP TABLE same AS SELECT theirs.id AS old, ours.id AS new"
                               " FROM other.scenario AS theirs JOIN main.scenario AS ours USING(file, name);";

/* Of two records of one run, keep the one that says more: a violation, then nondeterminism, then a
 * run that was repeated, then any other verdict, and last a run that was not judged. */
#define RANK(run)                                                                                            \
    "(" run ".verdict = 1, " run ".digest_again NOT IN ('', " run ".digest) AND " run ".verdict <> 3, " run  \
    ".verdict <> 3, " run ".digest_again <> '')"
static const char superseding[] =
    "CREATE TEMP TABLE superseded AS SELECT new, ours.seed FROM same"
    " CROSS JOIN other.run AS theirs ON theirs.scenario = old"
    " CROSS JOIN main.run AS ours ON ours.scenario = new AND ours.seed = theirs.seed"
    " WHERE " RANK("theirs") " > " RANK(
        "ours") ";"
                "DELETE FROM main.run WHERE (scenario, seed) IN superseded;"
                "DELETE FROM main.metric WHERE (scenario, seed) IN superseded;"
                "DELETE FROM main.metric_time WHERE (scenario, seed) IN superseded;"
                "DELETE FROM main.sometimes WHERE (scenario, seed) IN superseded;"
                "DELETE FROM main.event WHERE (scenario, seed) IN superseded;"
                "DELETE FROM main.script_row WHERE (scenario, seed) IN superseded;"
                "DELETE FROM main.diagnosis WHERE (scenario, seed) IN superseded;"
                "DELETE FROM main.drawn WHERE (scenario, seed) IN superseded;"
                "DELETE FROM main.inputs WHERE (scenario, seed) IN superseded;"
                "DELETE FROM main.marks WHERE (scenario, seed) IN superseded;"
                "DELETE FROM main.finding WHERE (scenario, seed) IN superseded;"
                "DELETE FROM main.log WHERE (scenario, seed) IN superseded;"
                "DELETE FROM main.stacks WHERE (scenario, seed) IN superseded;"
                "DELETE FROM main.diagram WHERE (scenario, seed) IN superseded;"
                "DELETE FROM main.activity WHERE (scenario, seed) IN superseded;"
                "DELETE FROM main.coverage WHERE (scenario, seed) IN superseded;"
                "DELETE FROM main.limitation WHERE (scenario, seed) IN superseded;"
                "DROP TABLE superseded;";

/* Scenarios are matched by file and name; what is there already is left alone: a seed
 * comes to the same wherever it was run. */
static const char merging[] =
    "INSERT OR IGNORE INTO about SELECT name, value FROM other.about;"
    "INSERT INTO setting SELECT new, place, option, value, sha256 FROM their_setting JOIN same ON scenario = "
    "old"
    " WHERE new NOT IN (SELECT scenario FROM main.setting);"
    "INSERT OR IGNORE INTO word SELECT new, kind, place, word FROM other.word JOIN same ON scenario = old;"
    "INSERT OR IGNORE INTO expectation SELECT new, place, stat, of, near, within, min, max, published, parts"
    " FROM other.expectation JOIN same ON scenario = old;"
    "INSERT OR IGNORE INTO run SELECT new, seed, verdict, judge, time_ns, machine, sentence, digest,"
    " digest_again, events, simulated_ns, operator_actions, messages, bytes, entries, syncs,"
    " lease_margin_ns, armed FROM other.run JOIN same ON scenario = old;"
    "INSERT OR IGNORE INTO metric SELECT new, seed, place, name, value"
    " FROM other.metric JOIN same ON scenario = old;"
    "INSERT OR IGNORE INTO sometimes SELECT new, seed, place, name, was_true"
    " FROM other.sometimes JOIN same ON scenario = old;"
    "INSERT OR IGNORE INTO event SELECT new, seed, place, time_ns, number, machine, member, text"
    " FROM other.event JOIN same ON scenario = old;"
    "INSERT OR REPLACE INTO about VALUES('merged', 'yes');";

/* Files of older programs have not got all of these tables. */
static const struct {
    const char *table;
    const char *text;
} merging_more[] = {
    {"drawn", "INSERT OR IGNORE INTO drawn SELECT new, seed, place, name, value"
              " FROM other.drawn JOIN same ON scenario = old;"},
    {"limitation", "INSERT OR IGNORE INTO limitation SELECT new, seed, place, kind, checkers, count, text"
                   " FROM other.limitation JOIN same ON scenario = old;"},
    {"metric_time", "INSERT OR IGNORE INTO metric_time SELECT new, seed, place, time_ns"
                    " FROM other.metric_time JOIN same ON scenario = old;"},
    {"marks",
     "INSERT OR IGNORE INTO marks SELECT new, seed, word FROM other.marks JOIN same ON scenario = old;"},
    {"inputs",
     "INSERT OR IGNORE INTO inputs SELECT new, seed, word FROM other.inputs JOIN same ON scenario = old;"},
    {"log", "INSERT OR IGNORE INTO log SELECT new, seed, text FROM other.log JOIN same ON scenario = old;"},
    {"finding", "INSERT OR IGNORE INTO finding SELECT new, seed, json FROM other.finding"
                " JOIN other.run AS theirs USING(scenario, seed) JOIN same ON scenario = old"
                " WHERE theirs.sentence = (SELECT ours.sentence FROM main.run AS ours"
                " WHERE ours.scenario = new AND ours.seed = theirs.seed);"},
    {"script_row",
     "INSERT OR IGNORE INTO script_row SELECT new, seed, place, time_ns, number, machine, member,"
     " text, kind, line, depth, is_marked, is_restated FROM other.script_row"
     " JOIN same ON scenario = old;"},
    {"diagnosis", "INSERT OR IGNORE INTO diagnosis SELECT new, seed, json FROM other.diagnosis"
                  " JOIN same ON scenario = old;"},
    {"stacks",
     "INSERT OR IGNORE INTO stacks SELECT new, seed, text FROM other.stacks JOIN same ON scenario = old;"},
    {"diagram",
     "INSERT OR IGNORE INTO diagram SELECT new, seed, json FROM other.diagram JOIN same ON scenario = old;"},
    {"activity", "INSERT OR IGNORE INTO activity SELECT new, seed, json FROM other.activity JOIN same ON "
                 "scenario = old;"},
    {"covered",
     "INSERT OR IGNORE INTO covered SELECT new, seed FROM other.covered JOIN same ON scenario = old;"},
    {"coverage",
     "INSERT OR IGNORE INTO coverage SELECT new, seed, counts FROM other.coverage"
     " JOIN same ON scenario = old"
     " WHERE EXISTS (SELECT 1 FROM other.about AS theirs JOIN main.about AS ours USING(name, value)"
     " WHERE name = 'coverage');"},
    {"function", REPORT_DB_FUNCTION_TABLE
     "INSERT INTO main.function SELECT * FROM other.function WHERE 1" REPORT_DB_FUNCTION_CONFLICT},
    {"part", "INSERT OR IGNORE INTO part SELECT * FROM other.part;"
             "UPDATE part SET state = 'done' WHERE id IN (SELECT id FROM other.part WHERE state = 'done');"
             "INSERT OR IGNORE INTO asked SELECT * FROM other.asked;"
             "INSERT OR IGNORE INTO range SELECT part, place, new, seed_first, seed_last, start, stride"
             " FROM other.range JOIN same ON scenario = old;"},
    {"origin", "INSERT OR IGNORE INTO origin SELECT text FROM other.origin;"
               "INSERT OR IGNORE INTO script SELECT file, sha256, module, text FROM other.script;"},
    {"used_file", "INSERT OR IGNORE INTO used_file SELECT kind, path, sha256, content FROM other.used_file;"},
    {"comparison", "INSERT OR IGNORE INTO comparison SELECT new, place, other, is_under, title, curve"
                   " FROM other.comparison JOIN same ON scenario = old;"},
    {"gate", REPORT_DB_GATE_TABLES REPORT_DB_RAISE_SCHEMA
     "INSERT OR IGNORE INTO main.gate SELECT id, max_regression, against, baseline FROM other.gate;"
     "INSERT OR IGNORE INTO main.gated SELECT gate, file, name FROM other.gated;"},
    {"remembered", REPORT_DB_REMEMBERED_TABLE REPORT_DB_RAISE_SCHEMA
     "INSERT OR IGNORE INTO main.remembered SELECT new, seed_first, seed_last, is_sample"
     " FROM other.remembered JOIN same ON scenario = old;"},
    {"point",
     "INSERT OR IGNORE INTO point SELECT new, axis, value FROM other.point JOIN same ON scenario = old;"},
};

/* A timeline that has only statements, whose kind is 5, has no row in `event`. */
#define TIMELINES                                                                                            \
    "SELECT scenario, seed FROM event UNION"                                                                 \
    " SELECT scenario, seed FROM script_row GROUP BY scenario, seed HAVING min(kind = 5)"

/* Of each scenario the first failures are told, as a campaign itself tells them. Shards that are all
 * there are one campaign: what is left says so in the same words as if it had been one run. */
static const char settling[] =
    "CREATE TEMP TABLE surplus AS SELECT scenario, seed FROM"
    " (SELECT scenario, seed, row_number() OVER (PARTITION BY scenario ORDER BY seed) AS place"
    " FROM (" TIMELINES ")) WHERE place > %d"
    " AND (scenario, seed) NOT IN (SELECT scenario, min(seed) FROM run"
    " LEFT JOIN finding USING(scenario, seed) WHERE verdict = 1"
    " GROUP BY scenario, signature(judge, sentence, json));"
    "DELETE FROM event WHERE (scenario, seed) IN surplus;"
    "DELETE FROM script_row WHERE (scenario, seed) IN surplus OR (scenario, seed) NOT IN (" TIMELINES ");"
    "DELETE FROM diagnosis WHERE (scenario, seed) NOT IN (" TIMELINES ");"
    "DROP TABLE surplus;"
    "CREATE TEMP TABLE whole AS SELECT campaign, shards, min(id) AS old, substr(campaign, 1, 16) || ' 1/1' "
    "AS new"
    " FROM part GROUP BY campaign, shards HAVING count(*) = shards AND min(state = 'done') AND"
    " min(program) = max(program) AND min(id) <> new;"
    /* Seeds without an end cannot be counted. */
    "DELETE FROM whole WHERE old IN (SELECT part FROM range WHERE place >= 0"
    " AND seed_last - seed_first NOT BETWEEN 0 AND 1e15);"
    "INSERT OR REPLACE INTO part SELECT new, substr(part.campaign, 1, 16), 1, 1, program, state"
    " FROM part JOIN whole ON id = old;"
    "CREATE TEMP TABLE gone AS SELECT id FROM part JOIN whole USING(campaign, shards) WHERE id <> new;"
    "DELETE FROM asked WHERE part IN (SELECT new FROM whole);"
    "DELETE FROM range WHERE part IN (SELECT new FROM whole);"
    "INSERT INTO asked SELECT new, row_number() OVER (PARTITION BY part ORDER BY place) - 1, option, value"
    " FROM asked JOIN whole ON part = old WHERE option NOT IN ('--shard', '--costs');"
    "INSERT INTO range SELECT new, place, scenario, seed_first, seed_last, CASE stride WHEN 1 THEN"
    " sum(seed_last - seed_first + 1) OVER (PARTITION BY part ORDER BY place) - (seed_last - seed_first + 1)"
    " ELSE start END, stride FROM range JOIN whole ON part = old WHERE place >= 0;"
    "DELETE FROM asked WHERE part IN (SELECT id FROM gone);"
    "DELETE FROM range WHERE part IN (SELECT id FROM gone);"
    "DELETE FROM part WHERE id IN (SELECT id FROM gone);"
    "DELETE FROM about WHERE name = 'merged' AND NOT EXISTS (SELECT 1 FROM part WHERE shards > 1);"
    "DROP TABLE whole; DROP TABLE gone;";

static void signature_of(sqlite3_context *context, int count, sqlite3_value **values)
{
    char signature[CHECK_SIGNATURE_MAX] = "";
    const char *checker = (const char *)sqlite3_value_text(values[0]);
    const char *sentence = (const char *)sqlite3_value_text(values[1]);
    (void)count;
    struct check_finding *finding = campaign_finding_decode((const char *)sqlite3_value_text(values[2]));
    if (finding) {
        check_finding_signature(finding, signature);
    }
    for (int i = 0; !finding && checker && sentence && i < CHECK_COUNT; i++) {
        if (strcmp(check_info((enum check_judge)i)->name, checker) == 0) {
            check_signature((enum check_judge)i, sentence, signature);
        }
    }
    check_finding_free(finding);
    sqlite3_result_text(context, signature, -1, SQLITE_TRANSIENT);
}

void report_db_settle(struct report_db *db)
{
    char text[sizeof settling + 16];
    (void)snprintf(text, sizeof text, settling, (int)CAMPAIGN_LOOKS_MAX);
    /* The first failure of each signature keeps its timeline, however many others precede it. */
    report_db_check(db, sqlite3_create_function(db->handle, "signature", 3, SQLITE_UTF8, NULL, signature_of,
                                                NULL, NULL));
    report_db_execute(db, "BEGIN");
    report_db_execute(db, text);
    report_db_put_views(db);
    report_db_execute(db, "COMMIT");
}

/* Files without the table `setting` record their parameters and their core elsewhere. */
static void read_their_settings(struct report_db *db)
{
    report_db_execute(db, "CREATE TEMP TABLE their_setting AS SELECT * FROM main.setting WHERE false");
    if (report_db_has_row(db->handle, "SELECT 1 FROM other.setting")) {
        report_db_execute(db, "INSERT INTO their_setting SELECT * FROM other.setting");
        return;
    }
    report_db_execute(db, "INSERT INTO their_setting SELECT id, 1 + row_number() OVER (PARTITION BY id"
                          " ORDER BY a.name), '--param', substr(a.name, 7) || '=' || value, NULL"
                          " FROM other.scenario, other.about AS a WHERE a.name LIKE 'param:%'");
    if (report_db_has_row(db->handle, "SELECT 1 FROM other.asked")) {
        report_db_execute(db, "INSERT INTO their_setting SELECT scenario, option <> '--core', option,"
                              " min(value), NULL FROM other.range JOIN other.asked USING(part)"
                              " WHERE option IN ('--core', '--core-options') GROUP BY scenario, option");
    }
}

bool report_db_merge(struct report_db *db, const char *path, char error[REPORT_TEXT_MAX])
{
    static const char finishing[] = "DROP TABLE same; DROP TABLE their_setting; COMMIT; DETACH other";
    sqlite3 *other = NULL;
    if (!report_db_open_for_reading(path, &other, error)) {
        return false;
    }
    (void)sqlite3_close(other);
    report_db_commit(db);
    /* Half a merge is dropped; seeds of all parts go all over the file. */
    report_db_execute(db, "PRAGMA main.journal_mode = OFF; PRAGMA main.cache_size = -65536");
    report_db_execute(db, "PRAGMA cache_spill = ON; PRAGMA main.synchronous = OFF");
    sqlite3_stmt *attach = NULL;
    (void)sqlite3_prepare_v2(db->handle, "ATTACH ? AS other", -1, &attach, NULL);
    (void)sqlite3_bind_text(attach, 1, path, -1, SQLITE_TRANSIENT);
    report_db_step(db, attach);
    (void)sqlite3_finalize(attach);
    report_db_execute(db, "BEGIN");
    read_their_settings(db);
    report_db_execute(db, matching);
    if (report_db_find_conflict(db, path, error)) {
        report_db_execute(db, finishing);
        errno = 0;
        return false;
    }
    report_db_execute(db, superseding);
    report_db_execute(db, "INSERT OR IGNORE INTO scenario(file, name, line, seeds)"
                          " SELECT file, name, line, seeds FROM other.scenario ORDER BY id");
    report_db_execute(db, matching);
    report_db_execute(db, merging);
    for (size_t i = 0; i < sizeof merging_more / sizeof merging_more[0]; i++) {
        if (sqlite3_table_column_metadata(db->handle, "other", merging_more[i].table, NULL, NULL, NULL, NULL,
                                          NULL, NULL) == SQLITE_OK) {
            report_db_execute(db, merging_more[i].text);
        }
    }
    /* Version 0.3.0 did not record which runs it had measured. */
    if (report_db_has_row(db->handle, "SELECT 1 FROM other.function") &&
        !report_db_has_row(db->handle, "SELECT 1 FROM other.covered")) {
        report_db_execute(db, "INSERT OR IGNORE INTO covered SELECT new, seed FROM other.run JOIN same ON scenario = old");
    }
    report_db_execute(db, finishing);
    if (report_is_storage_error(db->cause)) {
        errno = report_db_explain(db, error);
    } else if (db->has_failed) {
        (void)snprintf(error, REPORT_TEXT_MAX, "%.300s: %s", path, db->message);
    }
    return !db->has_failed;
}
