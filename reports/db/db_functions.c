/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/db/db_functions.h"

#include "reports/db/db_state.h"

static const char *text_at(sqlite3_stmt *row, int column)
{
    const char *text = (const char *)sqlite3_column_text(row, column);
    return text ? text : "";
}

void report_db_read_functions(sqlite3 *handle, struct report_functions *functions)
{
    sqlite3_stmt *row = NULL;
    (void)sqlite3_prepare_v2(handle, "SELECT package, file, name, line, reached FROM function", -1, &row,
                             NULL);
    while (report_db_next(row)) {
        report_functions_add(functions,
                             (struct report_function){text_at(row, 0), text_at(row, 1), text_at(row, 2),
                                                      (uint32_t)report_db_number(row, 3),
                                                      report_db_number(row, 4) != 0});
    }
    (void)sqlite3_finalize(row);
    report_functions_settle(functions);
    /* Version 0.3.0 did not record which runs it had measured. */
    (void)sqlite3_prepare_v2(
        handle,
        "SELECT count(*), count(covered.seed) FROM run LEFT JOIN covered USING(scenario, seed)"
        " HAVING count(covered.seed) > 0 OR (SELECT sum(reached) = 0 FROM function)",
        -1, &row, NULL);
    if (functions->count > 0 && report_db_next(row)) {
        functions->run_count = report_db_number(row, 0);
        functions->measured_count = report_db_number(row, 1);
    }
    (void)sqlite3_finalize(row);
}

void report_db_put_measured(struct report_db *db, const struct script_scenario *scenario, uint64_t seed)
{
    sqlite3_stmt *row = db->statements[DB_PUT_MEASURED];
    (void)sqlite3_bind_int64(row, 1, report_db_scenario(db, scenario));
    report_db_bind_number(row, 2, seed);
    report_db_step(db, row);
}

void report_db_put_functions(struct report_db *db, const struct report_functions *functions)
{
    report_db_begin(db);
    report_db_execute(db, REPORT_DB_FUNCTION_TABLE);
    sqlite3_stmt *row =
        report_db_prepare(db, "INSERT INTO function VALUES(?,?,?,?,?)" REPORT_DB_FUNCTION_CONFLICT);
    for (size_t i = 0; row && i < functions->count; i++) {
        const struct report_function *function = &functions->items[i];
        report_db_bind_text(row, 1, function->package);
        report_db_bind_text(row, 2, function->file);
        report_db_bind_text(row, 3, function->name);
        report_db_bind_number(row, 4, function->line);
        report_db_bind_number(row, 5, function->is_reached);
        report_db_step(db, row);
    }
    (void)sqlite3_finalize(row);
}

void report_db_join_functions(struct report_db *db, struct report_functions *functions)
{
    report_db_put_functions(db, functions);
    report_db_read_functions(db->handle, functions);
}
