/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/db/db_gates.h"

#include "reports/db/db_load.h"
#include "reports/db/db_schema.h"
#include "reports/db/db_state.h"
#include "reports/origin.h"
#include "sim/campaign/memory.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* In SQLite's header, these two bytes are 1 for a rollback journal. A database in memory cannot have a WAL. */
enum { WRITE_VERSION_AT = 18, READ_VERSION_AT = 19 };

/* --- writing --- */

/* No comparison reads these tables. Without its own gates, a baseline does not contain all earlier baselines. */
static bool drop_details(sqlite3 *copy)
{
    static const char *const tables[] = {"gate",   "gated",     "script_row", "diagnosis",
                                         "log",    "stacks",    "diagram",    "activity",
                                         "script", "used_file", "covered",    "function"};
    bool is_good = true;
    for (size_t slot = 0; slot < sizeof tables / sizeof tables[0]; slot++) {
        char text[64];
        (void)snprintf(text, sizeof text, "DROP TABLE IF EXISTS %s", tables[slot]);
        is_good &= sqlite3_exec(copy, text, NULL, NULL, NULL) == SQLITE_OK;
    }
    return is_good && sqlite3_exec(copy, "DELETE FROM event; PRAGMA temp_store = MEMORY; VACUUM", NULL, NULL,
                                   NULL) == SQLITE_OK;
}

/* Returns the bytes for sqlite3_free(), or NULL. */
static unsigned char *copy_baseline(const char *path, sqlite3_int64 *size)
{
    char error[REPORT_TEXT_MAX];
    sqlite3 *original = NULL;
    sqlite3 *copy = NULL;
    if (!report_db_open_for_reading(path, &original, error)) {
        return NULL;
    }

    bool is_good = sqlite3_open(":memory:", &copy) == SQLITE_OK;
    sqlite3_backup *backup = is_good ? sqlite3_backup_init(copy, "main", original, "main") : NULL;
    is_good = backup && sqlite3_backup_step(backup, -1) == SQLITE_DONE;
    is_good = sqlite3_backup_finish(backup) == SQLITE_OK && is_good && drop_details(copy);

    unsigned char *bytes = is_good ? sqlite3_serialize(copy, "main", size, 0) : NULL;
    if (bytes) {
        bytes[WRITE_VERSION_AT] = bytes[READ_VERSION_AT] = 1;
    }
    (void)sqlite3_close(copy);
    (void)sqlite3_close(original);
    return bytes;
}

void report_db_put_gate(struct report_db *db, const char *against, double limit_percent)
{
    sqlite3_int64 size = 0;
    unsigned char *baseline = copy_baseline(against, &size);
    if (!baseline) { /* A file without its gate would pass a merge that must fail. */
        db->has_failed = true;
        (void)snprintf(db->message, sizeof db->message, "cannot copy the baseline %.90s", against);
        return;
    }

    char digits[REPORT_SHA256_MAX];
    char id[REPORT_SHA256_MAX + 32];
    report_sha256((struct base_bytes){baseline, (size_t)size}, digits);
    (void)snprintf(id, sizeof id, "%s %.17g", digits, limit_percent);

    report_db_begin(db);
    report_db_execute(db, REPORT_DB_GATE_TABLES REPORT_DB_RAISE_SCHEMA "DELETE FROM gate; DELETE FROM gated");
    sqlite3_stmt *row = report_db_prepare(db, "INSERT INTO gate VALUES(?,?,?,?)");
    report_db_bind_text(row, 1, id);
    (void)sqlite3_bind_double(row, 2, limit_percent);
    report_db_bind_text(row, 3, against);
    report_db_check(db, sqlite3_bind_blob64(row, 4, baseline, (sqlite3_uint64)size, SQLITE_STATIC));
    report_db_step(db, row);
    (void)sqlite3_finalize(row);
    sqlite3_free(baseline);

    report_db_put(db, "INSERT INTO gated SELECT ?, file, name FROM scenario", id, NULL);
    report_db_commit(db);
}

/* --- reading --- */

static void read_gated(sqlite3 *handle, const char *id, struct report_gate *gate)
{
    sqlite3_stmt *row = NULL;
    (void)sqlite3_prepare_v2(handle, "SELECT file, name FROM gated WHERE gate = ?", -1, &row, NULL);
    report_db_bind_text(row, 1, id);
    while (report_db_next(row)) {
        gate->files = campaign_grow(gate->files, gate->scenario_count, sizeof gate->files[0]);
        gate->names = campaign_grow(gate->names, gate->scenario_count, sizeof gate->names[0]);
        gate->files[gate->scenario_count] = report_db_text(row, 0);
        gate->names[gate->scenario_count++] = report_db_text(row, 1);
    }
    (void)sqlite3_finalize(row);
}

void report_db_read_gates(sqlite3 *handle, struct report_gates *out)
{
    sqlite3_stmt *row = NULL;
    (void)sqlite3_prepare_v2(handle, "SELECT id, max_regression, against, baseline FROM gate ORDER BY id", -1,
                             &row, NULL);
    while (report_db_next(row)) {
        struct report_gate gate = {.limit_percent = sqlite3_column_double(row, 1),
                                   .against = report_db_text(row, 2)};
        const void *baseline = sqlite3_column_blob(row, 3);
        gate.baseline_size = (size_t)sqlite3_column_bytes(row, 3);
        gate.baseline = sim_allocate(gate.baseline_size + 1);
        if (baseline) {
            memcpy(gate.baseline, baseline, gate.baseline_size);
        }

        char *id = report_db_text(row, 0);
        read_gated(handle, id, &gate);
        free(id);
        out->items = campaign_grow(out->items, out->count, sizeof gate);
        out->items[out->count++] = gate;
    }
    (void)sqlite3_finalize(row);
}

void report_db_own_gates(struct report_db *db, struct report_gates *out)
{
    report_db_read_gates(db->handle, out);
}

void report_gates_release(struct report_gates *gates)
{
    for (size_t slot = 0; slot < gates->count; slot++) {
        struct report_gate *gate = &gates->items[slot];
        for (size_t i = 0; i < gate->scenario_count; i++) {
            free(gate->files[i]);
            free(gate->names[i]);
        }
        free(gate->files);
        free(gate->names);
        free(gate->against);
        free(gate->baseline);
    }
    free(gates->items);
    *gates = (struct report_gates){0};
}

bool report_gate_covers(const struct report_gate *gate, const struct script_scenario *scenario)
{
    for (size_t slot = 0; slot < gate->scenario_count; slot++) {
        if (strcmp(gate->files[slot], scenario->file) == 0 &&
            strcmp(gate->names[slot], scenario->name) == 0) {
            return true;
        }
    }
    return false;
}

struct report_loaded *report_gate_load_baseline(const struct report_gate *gate, char error[REPORT_TEXT_MAX])
{
    char name[REPORT_TEXT_MAX / 2];
    (void)snprintf(name, sizeof name, "the stored copy of %.200s", gate->against);

    sqlite3 *handle = NULL;
    sqlite3_int64 size = (sqlite3_int64)gate->baseline_size;
    bool is_open = sqlite3_open(":memory:", &handle) == SQLITE_OK &&
                   sqlite3_deserialize(handle, "main", gate->baseline, size, size,
                                       SQLITE_DESERIALIZE_READONLY) == SQLITE_OK &&
                   report_db_is_known(handle);
    if (!is_open) {
        (void)snprintf(error, REPORT_TEXT_MAX, "%s: the results file is damaged", name);
        (void)sqlite3_close(handle);
        return NULL;
    }
    return report_db_load_opened(handle, name, (const char *[]){NULL}, error);
}
