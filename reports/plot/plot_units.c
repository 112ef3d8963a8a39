/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/plot/plot_units.h"

#include "reports/plot/omissions.h"
#include "sim/base/affixes.h"
#include "sim/base/compare.h"
#include "sim/campaign/units.h"

#include <math.h>
#include <string.h>

enum dimension { DIMENSION_OTHER, DIMENSION_TIME, DIMENSION_SIZE, DIMENSION_BANDWIDTH };

static const char *const time_units[] = {"ns",  "us",      "µs",  "μs",   "ms", "s",
                                         "sec", "seconds", "min", "hour", NULL};
static const char *const size_units[] = {"B", "bytes", "KiB", "MiB", "GiB", NULL};

static enum dimension dimension_of(const char *unit)
{
    static const char *const bandwidths[] = {"B/s", "bytes/s", "KiB/s", "MiB/s", "GiB/s", NULL};
    if (sim_is_listed(unit, time_units)) {
        return DIMENSION_TIME;
    }
    if (sim_is_listed(unit, bandwidths)) {
        return DIMENSION_BANDWIDTH;
    }
    return sim_is_listed(unit, size_units) ? DIMENSION_SIZE : DIMENSION_OTHER;
}

static const char *metric_of(const char *shown)
{
    const char *of = strstr(shown, " of ");
    return of ? of + strlen(" of ") : shown;
}

/* Finds the unit in which a metric or its statistic was recorded; "" if it has none. */
static void find_recorded_unit(const struct report_experiment *experiment, const char *shown,
                               char out[REPORT_UNIT_BYTES])
{
    out[0] = '\0';
    if (sim_starts_with(shown, "count of ") || sim_starts_with(shown, "rate of ")) {
        return;
    }

    const char *metric = metric_of(shown);
    struct campaign_declaration declared = {0};
    for (size_t i = 0; i < experiment->count && !declared.has_unit; i++) {
        declared = campaign_declaration_of(&experiment->tallies[i], metric);
    }

    const char *unit = campaign_metric_unit(metric, &declared);
    bool is_plain_number = strcmp(unit, "share") == 0 || strcmp(unit, "ratio") == 0;
    if (!is_plain_number) {
        (void)snprintf(out, REPORT_UNIT_BYTES, "%s", unit);
    }
}

static double largest_value(const struct report_experiment *experiment, const struct report_axis *axis)
{
    double largest = 0;
    for (uint32_t slot = 0; axis->list && slot < axis->list->value_count; slot++) {
        largest = fmax(largest, axis->list->values[slot].number);
    }

    for (size_t i = 0; !axis->list && i < experiment->count; i++) {
        const struct campaign_metric *metric =
            campaign_tally_metric(&experiment->tallies[i], metric_of(axis->name));
        for (size_t slot = 0; metric && slot < metric->count; slot++) {
            largest = fmax(largest, metric->values[slot]);
        }
    }
    return largest;
}

/* A unit with a decimal prefix, such as "MB/s" or "kops/s", only labels an axis. That is right if the scenario has
 * divided its values, but then they would hardly reach the prefix's factor. */
static bool exceeds_decimal_prefix(const struct report_experiment *experiment, const struct report_axis *axis)
{
    static const char *const bases[] = {"B", "B/s", "bit", "bit/s", "bps", "ops", "ops/s", NULL};
    static const char prefixes[] = "kMG";
    if (!axis->unit || axis->unit[0] == '\0' || !strchr(prefixes, axis->unit[0])) {
        return false;
    }

    double factor = pow(1000, (double)(strchr(prefixes, axis->unit[0]) - prefixes + 1));
    return sim_is_listed(axis->unit + 1, bases) && largest_value(experiment, axis) >= factor;
}

bool report_axis_label_states(const struct report_axis *axis, const char *unit)
{
    char in_parentheses[64];
    char in_brackets[64];
    (void)snprintf(in_parentheses, sizeof in_parentheses, " (%.60s)", unit);
    (void)snprintf(in_brackets, sizeof in_brackets, " [%.60s]", unit);
    return axis->label &&
           (sim_ends_with(axis->label, in_parentheses) || sim_ends_with(axis->label, in_brackets));
}

static bool has_other_unit_in_label(const struct report_axis *axis)
{
    const char *const *units = size_units;
    if (axis->unit || axis->recorded_unit[0] == '\0' ||
        dimension_of(axis->recorded_unit) == DIMENSION_OTHER) {
        return false;
    }
    if (dimension_of(axis->recorded_unit) == DIMENSION_TIME) {
        units = time_units;
    }

    for (; *units; units++) {
        if (report_axis_label_states(axis, *units)) {
            return script_unit_size(*units) != script_unit_size(axis->recorded_unit);
        }
    }
    return false;
}

/* Returns false if the values cannot be converted to the unit that the figure asks for. */
static bool set_unit(const struct report_experiment *experiment, struct report_axis *axis)
{
    const char *recorded = axis->recorded_unit;
    bool counts_samples = sim_starts_with(axis->name, "count of ") || sim_starts_with(axis->name, "rate of ");
    bool is_count_in_bytes =
        counts_samples && axis->unit_size > 1 && dimension_of(axis->unit) != DIMENSION_TIME;
    if (is_count_in_bytes) {
        axis->unit_size = 1;
        return false;
    }
    if (recorded[0] == '\0') {
        return !exceeds_decimal_prefix(experiment, axis);
    }

    if (!axis->unit) {
        /* The author's own label may state the unit already. */
        axis->unit = axis->label ? NULL : recorded;
        return true;
    }

    enum dimension dimension = dimension_of(recorded);
    bool is_convertible = dimension != DIMENSION_OTHER && dimension == dimension_of(axis->unit);
    if (is_convertible || strcmp(recorded, axis->unit) == 0) {
        axis->unit_size = script_unit_size(axis->unit) / script_unit_size(recorded);
        return true;
    }

    /* A metric whose name says bytes may well be a bandwidth. */
    enum dimension wanted = dimension_of(axis->unit);
    bool is_mismatch = wanted != DIMENSION_OTHER && dimension != DIMENSION_OTHER &&
                       (dimension == DIMENSION_TIME || wanted == DIMENSION_TIME);
    if (is_mismatch) {
        axis->unit_size = 1;
    }
    return dimension == DIMENSION_OTHER || axis->unit_size != 1;
}

void report_plot_set_units(struct report_drawing *plot)
{
    const struct script_figure *figure = plot->figure;
    if (plot->kind == REPORT_TIME || (plot->x.list && campaign_axis_is_time(plot->x.list))) {
        (void)snprintf(plot->x.recorded_unit, REPORT_UNIT_BYTES, "s");
    } else if (!plot->x.list) {
        find_recorded_unit(plot->experiment, figure->x, plot->x.recorded_unit);
    }
    if (plot->kind != REPORT_CDF) {
        find_recorded_unit(plot->experiment, figure->y, plot->y.recorded_unit);
    }

    plot->omitted[REPORT_OMITS_LABEL_UNIT] +=
        has_other_unit_in_label(&plot->x) || has_other_unit_in_label(&plot->y);
    plot->omitted[REPORT_OMITS_X_UNIT] += !set_unit(plot->experiment, &plot->x);
    plot->omitted[REPORT_OMITS_Y_UNIT] += !set_unit(plot->experiment, &plot->y);
}

/* Is an axis of the grid in bytes? Its name must say so, and all its values must be whole KiB, as 4*KiB is. */
static bool is_in_bytes(const struct script_axis *list)
{
    bool is_size = strcmp(list->name, "size") == 0 || sim_ends_with(list->name, "value_size") ||
                   sim_ends_with(list->name, "bytes") || sim_ends_with(list->name, "bandwidth");
    for (uint32_t slot = 0; is_size && slot < list->value_count; slot++) {
        is_size = fmod(list->values[slot].number, script_unit_size("KiB")) == 0;
    }
    return is_size;
}

const char *report_plot_value_text(const struct script_axis *list, const struct script_value *value,
                                   char room[CAMPAIGN_VALUE_TEXT_MAX])
{
    const char *unit = NULL;
    if (campaign_axis_is_time(list)) {
        unit = "s";
        if (value->number < 1) {
            unit = "ms";
        }
    } else if (is_in_bytes(list) && value->number > 0) {
        unit = "KiB";
        if (fmod(value->number, script_unit_size("MiB")) == 0) {
            unit = "MiB";
        }
    } else {
        return value->text;
    }

    const char *per_second = "";
    if (sim_ends_with(list->name, "bandwidth")) {
        per_second = "/s";
    }
    (void)snprintf(room, CAMPAIGN_VALUE_TEXT_MAX, "%.9g %s%s", value->number / script_unit_size(unit), unit,
                   per_second);
    return room;
}
