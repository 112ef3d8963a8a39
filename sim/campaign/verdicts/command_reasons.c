/* A command's list is made on demand, since --max-regression compares only a finished campaign. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/verdicts/command_reasons.h"

#include "sim/campaign/statistics/regression.h"
#include "sim/campaign/units.h"
#include "sim/campaign/verdicts/inputs.h"
#include "sim/campaign/verdicts/shortfalls.h"

static void add_missing_direction(struct campaign_reasons *list, const struct campaign_change *change)
{
    char before[CAMPAIGN_VALUE_TEXT_MAX];
    char now[CAMPAIGN_VALUE_TEXT_MAX];
    char sentence[SCRIPT_TEXT_MAX];
    (void)snprintf(sentence, sizeof sentence,
                   "--max-regression: %.100s of \"%.150s\" went from %s to %s; say which way is better, with "
                   "record(name, value, { better = \"higher\" }) or \"lower\"",
                   change->metric, change->scenario->name,
                   campaign_value_text(change->metric, &change->declared, change->before, before),
                   campaign_value_text(change->metric, &change->declared, change->now, now));
    campaign_reasons_add(list, campaign_reason_of(CAMPAIGN_REASON_MISSING_DIRECTION, sentence));
}

struct campaign_reasons *campaign_regression_reasons(const struct campaign_changes *changes)
{
    struct campaign_reasons *list = campaign_reasons_new(false); /* A shard compares its own runs. */
    if (!changes) {
        return list;
    }

    if (changes->regressed_count > 0) {
        campaign_reasons_add(list,
                             campaign_reason_of(CAMPAIGN_REASON_REGRESSION,
                                                "a metric regressed by more than --max-regression allows"));
    }
    struct campaign_shortfall shortfall;
    if (campaign_regression_shortfall(changes, &shortfall)) {
        campaign_reasons_add(list, campaign_shortfall_reason(&shortfall));
    }
    for (size_t slot = 0; slot < changes->count; slot++) {
        if (changes->items[slot].result == CAMPAIGN_CHANGE_MOVED) {
            add_missing_direction(list, &changes->items[slot]);
        }
    }
    return list;
}

static void add_idle_checkers(struct campaign_reasons *list, const struct campaign *campaign)
{
    struct campaign_shortfall shortfall;
    size_t slot = 0;
    while (campaign_next_checker_shortfall(campaign->tallies, campaign->tally_count, &slot, &shortfall)) {
        campaign_reasons_add(list, campaign_shortfall_reason(&shortfall));
    }
}

/* A failed or missing run excuses an unused input, but the user may still rely on its effect. */
static void add_excused_input(struct campaign_reasons *list, const struct campaign *campaign)
{
    const struct check_evidence *input = campaign_unused_input(campaign->tallies, campaign->tally_count);
    if (!input) {
        return;
    }

    enum campaign_reason_kind kind = CAMPAIGN_REASON_EXCUSED_INPUT;
    if (input->kind == CHECK_EVIDENCE_USED_PARAM) {
        kind = CAMPAIGN_REASON_EXCUSED_PARAMETER;
    }
    char text[SCRIPT_TEXT_MAX];
    struct campaign_verdict_reason reason = campaign_reason_of(kind, campaign_input_text(input, text));
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        reason.is_restated |= campaign->tallies[slot].unused != NULL;
    }
    campaign_reasons_add(list, reason);
}

struct campaign_reasons *campaign_command_reasons(const struct campaign *campaign)
{
    struct campaign_reasons *list = campaign_regression_reasons(campaign->changes);
    list->has_part_of_seeds = campaign->tally_count > 0 && campaign->tallies[0].is_shard;
    for (size_t slot = 0; slot < campaign->plan.ignored_count; slot++) {
        campaign_reasons_add(list,
                             campaign_reason_of(CAMPAIGN_REASON_IGNORED_INPUT, campaign->plan.ignored[slot]));
    }
    add_excused_input(list, campaign);
    add_idle_checkers(list, campaign);
    return list;
}
