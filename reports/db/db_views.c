/* Views for sqlite3, pandas and similar tools: runs and metrics with readable names and units, and a
 * column per experiment axis. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/db/db_state.h"
#include "sim/campaign/text_stream.h"

#include <stdio.h>
#include <stdlib.h>

/* SQLite allows 2,000 columns. */
enum { AXES_MAX = 500 };

static void put_axes(struct report_db *db, FILE *out)
{
    sqlite3_stmt *row = NULL;
    (void)sqlite3_prepare_v2(db->handle, "SELECT DISTINCT axis FROM point ORDER BY axis", -1, &row, NULL);
    for (int count = 0; count < AXES_MAX && report_db_next(row); count++) {
        const char *axis = (const char *)sqlite3_column_text(row, 0);
        char *column =
            sqlite3_mprintf("(SELECT value FROM point WHERE scenario = s.id AND axis = %Q) AS \"%w\", ", axis,
                            axis);
        if (!column) {
            abort();
        }
        fputs(column, out);
        sqlite3_free(column);
    }
    (void)sqlite3_finalize(row);
}

void report_db_put_views(struct report_db *db)
{
    static const char scenario[] =
        "s.file AS file, coalesce((SELECT word FROM word WHERE scenario = s.id AND kind = 'experiment'),"
        " s.name) AS scenario, ";
    struct campaign_text_stream stream;
    FILE *out = campaign_text_open(&stream);
    fprintf(out, "DROP VIEW IF EXISTS runs; DROP VIEW IF EXISTS measured; CREATE VIEW runs AS SELECT %s",
            scenario);
    put_axes(db, out);
    fputs("seed, CASE verdict WHEN 0 THEN 'held' WHEN 1 THEN 'violated' WHEN 2 THEN 'wrong' WHEN 3 THEN"
          " 'not judged' ELSE 'does not apply' END AS verdict, judge, sentence,"
          " CASE verdict WHEN 1 THEN time_ns / 1e9 END AS broken_at_s, simulated_ns / 1e9 AS simulated_s,"
          " events, operator_actions, messages, bytes, entries, syncs,"
          " CASE WHEN lease_margin_ns < 9223372036854775807 THEN lease_margin_ns / 1e9 END AS lease_margin_s,"
          " digest FROM run JOIN scenario AS s ON s.id = run.scenario;",
          out);
    fprintf(out, "CREATE VIEW measured AS SELECT %s", scenario);
    put_axes(db, out);
    fputs("seed, metric.name AS metric, value, time_ns / 1e9 AS time_s FROM metric"
          " LEFT JOIN metric_time USING(scenario, seed, place) JOIN scenario AS s ON s.id = metric.scenario;",
          out);
    char *text = campaign_text_close(&stream);
    report_db_execute(db, text);
    free(text);
}
