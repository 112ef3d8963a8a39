/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/units.h"

#include "sim/base/affixes.h"
#include "sim/campaign/evidence.h"
#include "sim/script/bindings/metric_options.h"

#include <math.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#define MIB 1048576.0

static bool is_time(const char *metric)
{
    static const char *const ends[] = {"_time",   "_in",      "_for",  "_gap",      "_margin",
                                       "_lasted", "_latency", "_life", "_to_write", "_to_first_write",
                                       "_to_exit"};
    bool is_one =
        strncmp(metric, "latency", 7) == 0 || strncmp(metric, "slowest_", 8) == 0 || strstr(metric, "_after");
    for (size_t i = 0; i < sizeof ends / sizeof ends[0]; i++) {
        is_one = is_one || sim_ends_with(metric, ends[i]);
    }
    return is_one;
}

bool campaign_metric_has_unit(const char *metric)
{
    return is_time(metric) || sim_ends_with(metric, "_bytes") || sim_ends_with(metric, "_ratio") ||
           sim_ends_with(metric, "_share");
}

bool campaign_axis_is_time(const struct script_axis *axis)
{
    static const char *const ends[] = {"delay", "timeout", "election", "heartbeat", "latency", "_time"};
    bool is_duration = false;
    for (size_t slot = 0; slot < sizeof ends / sizeof ends[0]; slot++) {
        is_duration = is_duration || sim_ends_with(axis->name, ends[slot]);
    }

    bool has_fraction = false;
    for (uint32_t slot = 0; slot < axis->value_count; slot++) {
        double value = axis->values[slot].number;
        if (isnan(value)) {
            return false;
        }
        has_fraction = has_fraction || floor(value) != value;
    }
    return is_duration && has_fraction;
}

const char *campaign_metric_unit(const char *metric, const struct campaign_declaration *declared)
{
    if (declared && declared->has_unit) {
        return declared->unit;
    }
    if (is_time(metric)) {
        return "s";
    }
    static const char *const endings[] = {"_bytes", "_share", "_ratio"};
    for (size_t i = 0; i < sizeof endings / sizeof endings[0]; i++) {
        if (sim_ends_with(metric, endings[i])) {
            return endings[i] + 1;
        }
    }
    return "";
}

bool campaign_metric_is_duration(const char *metric, const struct campaign_declaration *declared)
{
    bool is_margin = sim_ends_with(metric, "margin") || strcmp(metric, "lease_overrun_time") == 0;
    return strcmp(campaign_metric_unit(metric, declared), "s") == 0 && !is_margin;
}

bool campaign_metric_is_share(const char *metric, const struct campaign_declaration *declared)
{
    return strcmp(campaign_metric_unit(metric, declared), "share") == 0;
}

const char *campaign_value_text(const char *metric, const struct campaign_declaration *declared, double value,
                                char out[CAMPAIGN_VALUE_TEXT_MAX])
{
    const char *unit = campaign_metric_unit(metric, declared);
    bool is_ratio = strcmp(unit, "ratio") == 0;
    const char *gap = is_ratio || unit[0] == '\0' ? "" : " ";
    const char *sign = is_ratio ? "×" : unit;
    bool is_large = fabs(value) >= 1000 && fabs(value) < 1e15; /* Four digits would need an exponent. */

    if (strcmp(unit, "s") == 0 && value > 0 && value < 0.9995) {
        (void)snprintf(out, CAMPAIGN_VALUE_TEXT_MAX, "%.3g ms", value * 1000);
    } else if (strcmp(unit, "bytes") == 0 && value >= MIB && value < 1e15) {
        (void)snprintf(out, CAMPAIGN_VALUE_TEXT_MAX, "%.1f MiB", value / MIB);
    } else if (strcmp(unit, "share") == 0) {
        (void)snprintf(out, CAMPAIGN_VALUE_TEXT_MAX, "%.4g %%", value * 100);
    } else if (is_large || (fabs(value) < 1e15 && floor(value) == value)) {
        (void)snprintf(out, CAMPAIGN_VALUE_TEXT_MAX, "%.0f%s%s", value, gap, sign);
    } else {
        (void)snprintf(out, CAMPAIGN_VALUE_TEXT_MAX, "%.4g%s%s", value, gap, sign);
    }
    return out;
}

struct campaign_declaration campaign_declaration_of(const struct campaign_tally *tally, const char *metric)
{
    struct campaign_declaration declared = {0};
    for (size_t slot = tally->evidence_count; slot > 0; slot--) {
        const struct check_evidence *one = &tally->evidence[slot - 1].sum;
        if (strcmp(one->subject, metric) != 0) {
            continue;
        }

        if (one->kind == CHECK_EVIDENCE_METRIC_UNIT) {
            declared.has_unit = true;
            (void)snprintf(declared.unit, sizeof declared.unit, "%s", one->detail);
        } else if (one->kind == CHECK_EVIDENCE_METRIC_HIGHER) {
            declared.direction = CAMPAIGN_HIGHER_IS_BETTER;
        } else if (one->kind == CHECK_EVIDENCE_METRIC_LOWER) {
            declared.direction = CAMPAIGN_LOWER_IS_BETTER;
        }
    }

    /* Pages print a unit as it is, and a results file may come from anyone. */
    declared.unit[strspn(declared.unit, SCRIPT_UNIT_CHARACTERS)] = '\0';
    return declared;
}
