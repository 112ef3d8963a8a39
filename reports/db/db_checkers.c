/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/db/db_checkers.h"

#include "reports/db/db_state.h"
#include "sim/campaign/limits.h"
#include "sim/check/signature.h"

#include <string.h>

enum { KINDS = 3 };

static const char *const kinds[KINDS] = {"checker ran", "checker black-box", "checker unsupported"};

void report_db_put_checkers(struct report_db *db, sqlite3_int64 scenario, struct check_plan plan)
{
    /* Consecutive runs nearly always agree. */
    if (db->checkers_scenario == scenario && db->checkers_running == plan.running) {
        return;
    }
    db->checkers_scenario = scenario;
    db->checkers_running = plan.running;
    const uint64_t sets[KINDS] = {plan.running, plan.black_box, plan.unsupported};
    sqlite3_stmt *row = report_db_prepare(db, "INSERT OR IGNORE INTO word VALUES(?,?,?,?)");
    for (int kind = 0; kind < KINDS; kind++) {
        for (int checker = 0; checker < CHECK_COUNT; checker++) {
            if (sets[kind] >> checker & 1) {
                (void)sqlite3_bind_int64(row, 1, scenario);
                report_db_bind_text(row, 2, kinds[kind]);
                (void)sqlite3_bind_int(row, 3, checker);
                report_db_bind_text(row, 4, check_info((enum check_judge)checker)->name);
                report_db_step(db, row);
            }
        }
    }
    (void)sqlite3_finalize(row);
}

struct check_plan report_db_read_checkers(sqlite3 *handle, sqlite3_int64 scenario)
{
    uint64_t sets[KINDS] = {0};
    sqlite3_stmt *row =
        report_db_query(handle, "SELECT kind, place FROM word WHERE scenario = ?1", scenario, 0);
    while (report_db_next(row)) {
        char name[32];
        report_db_copy(row, 0, name, sizeof name);
        uint64_t checker = report_db_number(row, 1);
        for (int kind = 0; kind < KINDS && checker < CHECK_COUNT; kind++) {
            sets[kind] |= (uint64_t)(strcmp(name, kinds[kind]) == 0) << checker;
        }
    }
    (void)sqlite3_finalize(row);
    /* Files of 0.2.0 predate this checker, which must not seem to have been disabled. */
    sets[2] |= sets[0] != 0 ? CHECK_BIT(PERMISSION) & ~sets[0] : 0;
    return (struct check_plan){.running = sets[0], .black_box = sets[1], .unsupported = sets[2]};
}

void report_db_put_limits(struct report_db *db, sqlite3_int64 scenario, uint64_t seed,
                          const struct script_outcome *outcome)
{
    sqlite3_stmt *row = db->statements[DB_PUT_LIMIT];
    for (uint32_t i = 0; i < outcome->limit_count; i++) {
        const struct check_limit *limit = &outcome->limits[i];
        (void)sqlite3_bind_int64(row, 1, scenario);
        report_db_bind_number(row, 2, seed);
        report_db_bind_number(row, 3, i);
        report_db_bind_text(row, 4, campaign_limit_kind(limit->kind));
        report_db_bind_number(row, 5, limit->checkers);
        report_db_bind_number(row, 6, limit->count);
        report_db_bind_text(row, 7, limit->text);
        report_db_step(db, row);
    }
}

struct check_limit report_db_read_limit(sqlite3_stmt *row)
{
    struct check_limit limit = {.checkers = report_db_number(row, 2) & (CHECK_ALL | CHECK_ASKS_AGAIN),
                                .count = report_db_number(row, 3)};
    char name[32];
    report_db_copy(row, 1, name, sizeof name);
    report_db_copy(row, 4, limit.text, sizeof limit.text);
    for (enum check_limit_kind kind = 0; kind < CHECK_LIMIT_KIND_COUNT; kind++) {
        limit.kind = strcmp(name, campaign_limit_kind(kind)) == 0 ? kind : limit.kind;
    }
    return limit;
}
