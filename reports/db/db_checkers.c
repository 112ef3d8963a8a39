/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/db/db_checkers.h"

#include "reports/db/db_state.h"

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
    return (struct check_plan){.running = sets[0], .black_box = sets[1], .unsupported = sets[2]};
}
