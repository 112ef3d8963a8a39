/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/db/db_costs.h"

#include "reports/db/db_state.h"
#include "sim/campaign/memory.h"

#include <stdio.h>
#include <stdlib.h>

bool report_costs_read(const char *path, struct report_costs *out, char error[REPORT_TEXT_MAX])
{
    sqlite3 *handle = NULL;
    sqlite3_stmt *row = NULL;
    *out = (struct report_costs){0};
    if (!report_db_open_for_reading(path, &handle, error)) {
        return false;
    }
    (void)
        sqlite3_prepare_v2(handle,
                           "SELECT file, name, (SELECT avg(events) FROM run WHERE run.scenario = scenario.id)"
                           " FROM scenario ORDER BY id",
                           -1, &row, NULL);
    while (report_db_next(row)) {
        if (sqlite3_column_type(row, 2) != SQLITE_NULL) { /* NULL if it has no runs. */
            out->items = campaign_grow(out->items, out->count, sizeof out->items[0]);
            out->items[out->count++] = (struct campaign_cost){.file = report_db_text(row, 0),
                                                              .name = report_db_text(row, 1),
                                                              .events = sqlite3_column_double(row, 2)};
        }
    }
    (void)sqlite3_finalize(row);
    (void)sqlite3_close(handle);
    if (out->count == 0) {
        (void)snprintf(error, REPORT_TEXT_MAX, "%s: found no runs, expected some to estimate costs from",
                       path);
    }
    return out->count > 0;
}

void report_costs_release(struct report_costs *costs)
{
    for (size_t i = 0; i < costs->count; i++) {
        free((void *)(uintptr_t)costs->items[i].file);
        free((void *)(uintptr_t)costs->items[i].name);
    }
    free(costs->items);
    *costs = (struct report_costs){0};
}
