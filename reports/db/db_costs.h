/* What runs of each scenario cost, out of the results file of an earlier campaign. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_DB_DB_COSTS_H
#define REPORTS_DB_DB_COSTS_H

#include "reports/db/db.h"

struct report_costs {
    struct campaign_cost *items; /* Texts are its own. */
    size_t count;
};

/* false: `error` says why there are none. */
bool report_costs_read(const char *path, struct report_costs *out, char error[REPORT_TEXT_MAX]);
void report_costs_release(struct report_costs *costs);

#endif
