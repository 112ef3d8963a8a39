/* The mean cost of each scenario's runs, read from an earlier results file. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_DB_DB_COSTS_H
#define REPORTS_DB_DB_COSTS_H

#include "reports/db/db.h"

struct report_costs {
    struct campaign_cost *items; /* Owns the strings. */
    size_t count;
};

/* Sets `error` on failure. */
bool report_costs_read(const char *path, struct report_costs *out, char error[REPORT_TEXT_MAX]);
void report_costs_release(struct report_costs *costs);

#endif
