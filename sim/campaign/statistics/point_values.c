/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/statistics/point_values.h"

#include "sim/base/affixes.h"
#include "sim/campaign/statistics/expect.h"
#include "sim/campaign/statistics/interval.h"
#include "sim/script/bindings/metric_options.h"
#include "sim/script/bounds.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

/* A figure's y is "STAT of METRIC" or a metric. A distribution has no y, and its metric is x. */
static struct campaign_statistic drawn_by(const struct script_figure *figure)
{
    static const char separator[] = " of ";
    struct campaign_statistic statistic = {.name = "median", .metric = figure->y ? figure->y : figure->x};
    statistic.unit = figure->y ? figure->y_unit : figure->x_unit;
    const char *of = figure->y ? strstr(figure->y, separator) : NULL;
    if (of) {
        (void)snprintf(statistic.name, sizeof statistic.name, "%.*s", (int)(of - figure->y), figure->y);
        statistic.metric = of + strlen(separator);
    }
    if (strcmp(statistic.name, "rate") == 0) { /* Only an interval of time has a rate. */
        (void)snprintf(statistic.name, sizeof statistic.name, "median");
        statistic.unit = NULL;
    }
    return statistic;
}

size_t campaign_point_statistics(const struct campaign_tally *tally,
                                 struct campaign_statistic out[CAMPAIGN_STATISTICS_MAX])
{
    size_t count = 0;
    for (uint32_t i = 0; i < tally->scenario->figure_count && count < CAMPAIGN_STATISTICS_MAX; i++) {
        out[count] = drawn_by(&tally->scenario->figures[i]);
        bool is_new = true;
        for (size_t earlier = 0; earlier < count; earlier++) {
            is_new &= strcmp(out[earlier].name, out[count].name) != 0 ||
                      strcmp(out[earlier].metric, out[count].metric) != 0;
        }
        count += is_new;
    }
    if (count > 0) {
        return count;
    }

    for (; count < tally->metric_count && count < CAMPAIGN_STATISTICS_MAX; count++) {
        out[count] = (struct campaign_statistic){.name = "median", .metric = tally->metrics[count].name};
    }
    return count;
}

/* A metric without a unit of its own gets that of its figure. Pages print a unit as it is. */
static const char *value_text(const struct campaign_tally *tally, const struct campaign_statistic *statistic,
                              double value, char out[CAMPAIGN_VALUE_TEXT_MAX])
{
    struct campaign_declaration declared = campaign_declaration_of(tally, statistic->metric);
    const char *unit = statistic->unit;
    bool is_plain_unit = unit && unit[0] != '\0' && unit[strspn(unit, SCRIPT_UNIT_CHARACTERS)] == '\0';
    if (strcmp(statistic->name, "count") == 0) {
        declared = (struct campaign_declaration){.has_unit = true, .unit = ""};
    } else if (is_plain_unit && campaign_metric_unit(statistic->metric, &declared)[0] == '\0') {
        double shown = value / script_unit_size(unit);
        (void)snprintf(out, CAMPAIGN_VALUE_TEXT_MAX, "%.*g %.15s", fabs(shown) < 1e5 ? 5 : 12, shown, unit);
        return out;
    }
    return campaign_value_text(statistic->metric, &declared, value, out);
}

const char *campaign_point_value(const struct campaign_tally *tally,
                                 const struct campaign_statistic *statistic,
                                 char out[CAMPAIGN_VALUE_TEXT_MAX])
{
    const struct script_expect row = {.stat = statistic->name, .of = statistic->metric};
    double value = campaign_expect_found(tally, &row);
    return isnan(value) ? "-" : value_text(tally, statistic, value, out);
}

const char *campaign_point_estimate(const struct campaign_tally *tally,
                                    const struct campaign_statistic *statistic,
                                    char out[CAMPAIGN_ESTIMATE_BYTES])
{
    char room[CAMPAIGN_VALUE_TEXT_MAX];
    const char *value = campaign_point_value(tally, statistic, room);
    const struct campaign_metric *metric = campaign_tally_metric(tally, statistic->metric);
    struct campaign_interval interval;
    (void)snprintf(out, CAMPAIGN_ESTIMATE_BYTES, "%s", value);
    if (!metric || !campaign_interval(metric, statistic->name, campaign_censored(tally), &interval) ||
        !isfinite(interval.low) || !isfinite(interval.high)) {
        return out;
    }
    if (campaign_metric_is_share(metric->name, &metric->declared)) {
        campaign_interval_clip_share(metric, &interval);
    }

    char low[CAMPAIGN_VALUE_TEXT_MAX];
    char high[CAMPAIGN_VALUE_TEXT_MAX];
    (void)value_text(tally, statistic, interval.low, low);
    (void)value_text(tally, statistic, interval.high, high);
    const char *unit = strchr(value, ' ');
    if (unit && sim_ends_with(low, unit) && sim_ends_with(high, unit)) {
        low[strlen(low) - strlen(unit)] = '\0';
        high[strlen(high) - strlen(unit)] = '\0';
    }
    (void)snprintf(out, CAMPAIGN_ESTIMATE_BYTES, "%s (%s to %s)", value, low, high);
    return out;
}
