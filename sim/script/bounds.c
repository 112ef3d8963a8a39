/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/bounds.h"

#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "sim/check/finding/finding.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

static bool is_stat(const struct script_expect *row, const char *stat)
{
    return strcmp(row->stat, stat) == 0;
}

/* An unset limit is NAN, which fmax and fmin ignore. */
void script_bound_limits(const struct script_expect *row, double *low, double *high)
{
    double slack = fabs(row->near * row->within);
    *low = fmax(fmax(row->min, row->near - slack), (double)-INFINITY);
    *high = fmin(fmin(row->max, row->near + slack), (double)INFINITY);
}

bool script_bound_is_broken(const struct script_expect *row, double value)
{
    double low;
    double high;
    script_bound_limits(row, &low, &high);
    bool only_rises = is_stat(row, "max") || is_stat(row, "count");
    return (value < low && !only_rises) || (value > high && !is_stat(row, "min"));
}

bool script_may_lack_metric(const struct script_scenario *scenario, const char *metric)
{
    for (uint32_t slot = 0; slot < scenario->expect_count; slot++) {
        const struct script_expect *row = &scenario->expects[slot];
        bool is_unconditional = row->where_count == 0 && !row->other;
        if (is_stat(row, "count") && row->min == 0 && is_unconditional && strcmp(row->of, metric) == 0) {
            return true;
        }
    }
    return false;
}

bool script_bound_fits_one_run(const struct script_expect *row)
{
    return !row->parts && !row->curve && !row->other && row->over_count == 0;
}

bool script_bound_binds(const struct script_scenario *scenario, const struct script_expect *row)
{
    bool is_extreme = is_stat(row, "max") || is_stat(row, "min") || is_stat(row, "count");
    bool is_estimate =
        scenario->is_experiment || !isnan(row->near) || (scenario->claims && scenario->claims[0]);
    return script_bound_fits_one_run(row) && (is_extreme || !is_estimate);
}

/* Quantiles are by nearest rank, as in a campaign. */
static double ranked(const struct script_expect *row, double *values, size_t count)
{
    qsort(values, count, sizeof values[0], sim_compare_doubles);
    double share = is_stat(row, "max") ? 1 : script_quantile_share(row->stat);
    double rank = ceil(share * (double)count - 1e-9);
    return values[rank >= 1 ? (size_t)rank - 1 : 0];
}

bool script_bound_lacks_recovery(const struct script_expect *row, const struct script_metric *metrics,
                                 uint32_t count)
{
    const struct script_expect missing = {.of = "members_not_serving", .stat = "max"};
    return strcmp(row->of, "recovery_time") == 0 && !is_stat(row, "count") &&
           script_bound_value(&missing, metrics, count) > 0;
}

double script_bound_value(const struct script_expect *row, const struct script_metric *metrics,
                          uint32_t count)
{
    double *values = sim_allocate((count + 1) * sizeof *values);
    size_t found = 0;
    double sum = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (strcmp(metrics[i].name, row->of) == 0) {
            values[found++] = metrics[i].value;
            sum += metrics[i].value;
        }
    }

    double value = NAN;
    if (is_stat(row, "count")) {
        value = (double)found;
    } else if (found > 0) {
        value = is_stat(row, "mean") ? sum / (double)found : ranked(row, values, found);
    }
    free(values);
    return value;
}

const char *script_figure_metric(const struct script_figure *figure)
{
    if (strcmp(figure->kind, "cdf") == 0) {
        return figure->x;
    }
    const char *of = strstr(figure->y, " of ");
    return of ? of + strlen(" of ") : figure->y;
}

bool script_is_missed_bound(const struct check_finding *finding)
{
    return finding && check_finding_operand(finding, SCRIPT_BOUND_OPERAND);
}
