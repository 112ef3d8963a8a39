/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/selection.h"

#include "sim/base/affixes.h"
#include "sim/campaign/claims.h"
#include "sim/campaign/statistics/grid.h"
#include "sim/campaign/turns.h"

#include <stdio.h>
#include <string.h>

/* --- scenarios --- */

/* Whether the name is the point's without some of its axes. A name then survives an axis that is added to the grid. */
static bool names_some_axes(const struct script_scenario *point, const struct script_scenario *whole,
                            const char *name)
{
    const char *rest = sim_after_prefix(name, whole->name);
    const char *separator = " [";
    if (!rest || point == whole) {
        return false;
    }

    for (uint32_t axis = 0; axis < whole->axis_count; axis++) {
        const struct script_value *value = script_point_value(whole, point->point, axis);
        char setting[SCRIPT_TEXT_MAX];
        (void)snprintf(setting, sizeof setting, "%s%s=%s", separator, value->name, value->text);
        const char *next = sim_after_prefix(rest, setting);
        if (next && (next[0] == ' ' || next[0] == ']')) {
            rest = next;
            separator = " ";
        }
    }
    return separator[1] == '\0' && strcmp(rest, "]") == 0;
}

/* All of an experiment's points have its name, too. */
static bool has_name(const struct script_scenario *scenario, const struct script_scenario *whole,
                     const char *name)
{
    return strcmp(scenario->name, name) == 0 || strcmp(whole->name, name) == 0 ||
           names_some_axes(scenario, whole, name);
}

enum selector { BY_NAME, BY_FILTER, BY_TAG, BY_CLAIM, SELECTOR_COUNT };

static const char *value_at(const struct campaign_plan_options *options, enum selector selector, size_t slot)
{
    const char *const *lists[] = {options->scenarios, options->filters, options->tags, options->claims};
    return slot < CAMPAIGN_SELECTORS_MAX ? lists[selector][slot] : NULL;
}

static bool matches(enum selector selector, const char *value, const struct script_scenario *scenario,
                    const struct script_scenario *whole)
{
    switch (selector) {
    case BY_NAME:
        return has_name(scenario, whole, value);
    case BY_FILTER:
        return strstr(scenario->name, value) != NULL;
    case BY_TAG:
        return campaign_scenario_has_tag(scenario, value);
    case BY_CLAIM:
        return campaign_claim_is_carried(scenario, value);
    case SELECTOR_COUNT:
        break;
    }
    return false;
}

/* The tag that a value of `--tag -NAME` excludes, or NULL. */
static const char *excluded_tag(enum selector selector, const char *value)
{
    return selector == BY_TAG ? sim_after_prefix(value, "-") : NULL;
}

static bool is_selected_by(enum selector selector, const struct script_scenario *scenario,
                           const struct script_scenario *whole, const struct campaign_plan_options *options)
{
    bool needs_match = false;
    bool has_match = false;
    const char *value;
    for (size_t slot = 0; (value = value_at(options, selector, slot)); slot++) {
        const char *excluded = excluded_tag(selector, value);
        if (excluded && campaign_scenario_has_tag(scenario, excluded)) {
            return false;
        }
        if (!excluded) {
            needs_match = true;
            has_match |= matches(selector, value, scenario, whole);
        }
    }
    return has_match || !needs_match;
}

bool campaign_selects(const struct script_scenario *scenario, const struct script_scenario *whole,
                      const struct campaign_plan_options *options)
{
    for (enum selector selector = 0; selector < SELECTOR_COUNT; selector++) {
        if (!is_selected_by(selector, scenario, whole, options)) {
            return false;
        }
    }
    return true;
}

bool campaign_selects_name(const struct campaign_plan_options *options, const char *name)
{
    const struct script_scenario named = {.name = name};
    return is_selected_by(BY_NAME, &named, &named, options) &&
           is_selected_by(BY_FILTER, &named, &named, options);
}

bool campaign_selects_sample_of(const struct campaign_plan_options *options, const char *name)
{
    char whole[2 * SCRIPT_TEXT_MAX];
    (void)snprintf(whole, sizeof whole, "%s" CAMPAIGN_SAMPLE_SUFFIX, name);
    return campaign_selects_name(options, name) || campaign_selects_name(options, whole);
}

/* A sample of --exhaust has the name of its file's scenario too. */
static bool matches_unit(enum selector selector, const char *value, const struct campaign_plan *plan)
{
    for (const struct campaign_unit *unit = plan->units; unit < plan->units + plan->unit_count; unit++) {
        if (matches(selector, value, unit->scenario, script_get(unit->file, unit->scenario->number))) {
            return true;
        }
    }
    return false;
}

bool campaign_selectors_match(const struct campaign_plan *plan, const struct campaign_plan_options *options,
                              char error[SCRIPT_TEXT_MAX])
{
    static const char *const names[] = {"--scenario", "--filter", "--tag", "--claim"};
    for (enum selector selector = 0; selector < SELECTOR_COUNT; selector++) {
        const char *value;
        for (size_t slot = 0; (value = value_at(options, selector, slot)); slot++) {
            if (!excluded_tag(selector, value) && !matches_unit(selector, value, plan)) {
                (void)snprintf(error, SCRIPT_TEXT_MAX, "%s: no scenario matches \"%s\"", names[selector],
                               value);
                return false;
            }
        }
    }
    return true;
}

bool campaign_selector_add(const char *list[CAMPAIGN_SELECTORS_MAX], const char *value)
{
    for (size_t slot = 0; slot < CAMPAIGN_SELECTORS_MAX; slot++) {
        if (!list[slot] || strcmp(list[slot], value) == 0) {
            list[slot] = value;
            return true;
        }
    }
    return false;
}

/* --- seeds --- */

/* The plan lists each seed of the shorter ranges. */
enum { SHORT_RANGE_MAX = 10000 };

static bool are_joined(struct campaign_seed_range one, struct campaign_seed_range other)
{
    bool is_before = one.last < other.first && other.first - one.last > 1;
    bool is_after = other.last < one.first && one.first - other.last > 1;
    return !is_before && !is_after;
}

bool campaign_seeds_add(struct campaign_plan_options *options, struct campaign_seed_range range)
{
    struct campaign_seed_range earlier[CAMPAIGN_SELECTORS_MAX + 1];
    uint32_t earlier_count = options->more_seed_count;
    memcpy(earlier, options->more_seeds, sizeof options->more_seeds);
    if (options->has_seeds) {
        earlier[earlier_count++] = (struct campaign_seed_range){options->seed_first, options->seed_last};
    }

    uint32_t count = 0;
    for (uint32_t slot = 0; slot < earlier_count; slot++) {
        if (are_joined(earlier[slot], range)) {
            range.first = earlier[slot].first < range.first ? earlier[slot].first : range.first;
            range.last = earlier[slot].last > range.last ? earlier[slot].last : range.last;
        } else {
            earlier[count++] = earlier[slot];
        }
    }
    if (count > CAMPAIGN_SELECTORS_MAX) {
        return false;
    }

    for (uint32_t slot = 0; slot < count; slot++) {
        options->more_seeds[slot] = earlier[slot];
        if (earlier[slot].last - earlier[slot].first >= range.last - range.first) {
            options->more_seeds[slot] = range;
            range = earlier[slot];
        }
        if (options->more_seeds[slot].last - options->more_seeds[slot].first >= SHORT_RANGE_MAX) {
            return false;
        }
    }
    options->more_seed_count = count;
    options->has_seeds = true;
    options->seed_first = range.first;
    options->seed_last = range.last;
    return true;
}
