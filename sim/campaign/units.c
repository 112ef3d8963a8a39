/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/units.h"

#include <ctype.h>
#include <math.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

static bool ends_with(const char *text, const char *end)
{
    size_t size = strlen(text);
    return size > strlen(end) && strcmp(text + size - strlen(end), end) == 0;
}

static bool is_time(const char *metric)
{
    static const char *const ends[] = {"_time",   "_in",      "_for",  "_gap",      "_margin",
                                       "_lasted", "_latency", "_life", "_to_write", "_to_first_write",
                                       "_to_exit"};
    bool is_one =
        strncmp(metric, "latency", 7) == 0 || strncmp(metric, "slowest_", 8) == 0 || strstr(metric, "_after");
    for (size_t i = 0; i < sizeof ends / sizeof ends[0]; i++) {
        is_one = is_one || ends_with(metric, ends[i]);
    }
    return is_one;
}

bool campaign_metric_has_unit(const char *metric)
{
    return is_time(metric) || ends_with(metric, "_bytes") || ends_with(metric, "_ratio") ||
           ends_with(metric, "_share");
}

static bool has_word(const char *metric, const char *word)
{
    for (const char *at = strstr(metric, word); at; at = strstr(at + 1, word)) {
        bool starts = at == metric || !isalpha((unsigned char)at[-1]);
        if (starts && !isalpha((unsigned char)at[strlen(word)])) {
            return true;
        }
    }
    return false;
}

bool campaign_metric_is_gain(const char *metric)
{
    static const char *const words[] = {"throughput", "per_second",   "served", "succeeded",
                                        "success",    "availability", "kept",   "writable"};
    static const char *const costs[] = {"errors",   "failed", "failures", "syncs",
                                        "messages", "bytes",  "elections"};
    bool is_gain = false;
    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
        is_gain |= has_word(metric, words[i]);
    }
    for (size_t i = 0; has_word(metric, "per_second") && i < sizeof costs / sizeof costs[0]; i++) {
        is_gain &= !has_word(metric, costs[i]);
    }
    return ends_with(metric, "_margin") || (is_gain && !is_time(metric));
}

const char *campaign_value_text(const char *metric, double value, char out[CAMPAIGN_VALUE_TEXT_MAX])
{
    const char *unit = ends_with(metric, "_bytes") ? " bytes" : ends_with(metric, "_ratio") ? "×" : "";
    if (is_time(metric) && value > 0 && value < 1) {
        (void)snprintf(out, CAMPAIGN_VALUE_TEXT_MAX, "%.3g ms", value * 1000);
    } else if (is_time(metric)) {
        (void)snprintf(out, CAMPAIGN_VALUE_TEXT_MAX, "%.4g s", value);
    } else if (ends_with(metric, "_share")) {
        (void)snprintf(out, CAMPAIGN_VALUE_TEXT_MAX, "%.4g %%", value * 100);
    } else if (fabs(value) < 1e15 && floor(value) == value) {
        (void)snprintf(out, CAMPAIGN_VALUE_TEXT_MAX, "%.0f%s", value, unit);
    } else {
        (void)snprintf(out, CAMPAIGN_VALUE_TEXT_MAX, "%.4g%s", value, unit);
    }
    return out;
}
