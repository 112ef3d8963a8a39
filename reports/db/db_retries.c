/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/db/db_schema.h"
#include "reports/db/db_state.h"
#include "sim/base/memory.h"

#include <stdlib.h>

enum { STORED_SAMPLE_SEEDS_MAX = 10000000 }; /* A damaged file must not exhaust memory. */

static void put_spans(struct report_db *db, const struct campaign_unit *unit)
{
    sqlite3_int64 scenario = report_db_scenario(db, unit->scenario);
    report_db_execute(db, REPORT_DB_REMEMBERED_TABLE REPORT_DB_RAISE_SCHEMA);
    sqlite3_stmt *row = report_db_prepare(db, "INSERT OR IGNORE INTO remembered VALUES(?,?,?,?)");
    for (size_t slot = 0; slot < unit->retries->span_count; slot++) {
        const struct campaign_span *span = &unit->retries->spans[slot];
        (void)sqlite3_bind_int64(row, 1, scenario);
        report_db_bind_number(row, 2, span->first);
        report_db_bind_number(row, 3, span->last);
        report_db_bind_number(row, 4, span->is_sample);
        report_db_step(db, row);
    }
    (void)sqlite3_finalize(row);
}

void report_db_put_retries(struct report_db *db, const struct campaign_plan *plan)
{
    for (size_t slot = 0; slot < plan->unit_count; slot++) {
        if (plan->units[slot].retries) {
            put_spans(db, &plan->units[slot]);
        }
    }
}

struct campaign_retries *report_db_read_retries(sqlite3 *handle, sqlite3_int64 scenario)
{
    struct campaign_retries *retries = sim_allocate(sizeof *retries);
    sqlite3_stmt *row = report_db_query(
        handle, "SELECT seed_first, seed_last, is_sample FROM remembered WHERE scenario = ? ORDER BY 1, 2, 3",
        scenario, 0);
    while (report_db_next(row)) {
        struct campaign_span span = {report_db_number(row, 0), report_db_number(row, 1),
                                     report_db_number(row, 2) != 0};
        if (span.first <= span.last && span.last - span.first < STORED_SAMPLE_SEEDS_MAX) {
            campaign_retries_add(retries, span);
        }
    }
    (void)sqlite3_finalize(row);
    if (retries->span_count == 0) {
        campaign_retries_free(retries);
        return NULL;
    }

    /* A merged file may have the fresh seeds of several campaigns. */
    retries->fresh_first = UINT64_MAX;
    row = report_db_query(handle, "SELECT seed_first, seed_last FROM range WHERE scenario = ? AND place >= 0",
                          scenario, 0);
    while (report_db_next(row)) {
        if (report_db_number(row, 0) < retries->fresh_first) {
            retries->fresh_first = report_db_number(row, 0);
        }
        if (report_db_number(row, 1) > retries->fresh_last) {
            retries->fresh_last = report_db_number(row, 1);
        }
    }
    (void)sqlite3_finalize(row);
    return retries;
}
