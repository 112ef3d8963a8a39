/* A caller may have changed the tally since it was closed, so each function finds the reasons again. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/compat/v0_14.h"

#include "sim/campaign/verdicts/scenario_reasons.h"

static bool has_reason(const struct campaign_tally *tally, enum campaign_reason_kind kind, bool only_if_held)
{
    struct campaign_reasons *list = campaign_scenario_reasons(tally);
    bool has_held = campaign_reasons_verdict(list) == CAMPAIGN_VERDICT_HELD && tally->held + tally->shown > 0;
    bool is_listed = campaign_reasons_find(list, kind) != NULL;
    campaign_reasons_free(list);
    return is_listed && (has_held || !only_if_held);
}

bool campaign_demand_fails(const struct campaign_tally *tally)
{
    return has_reason(tally, CAMPAIGN_REASON_BROKEN_BOUND, false) ||
           has_reason(tally, CAMPAIGN_REASON_UNMET_DEMAND, false);
}

enum campaign_demand_state campaign_point_reservation(const struct campaign_tally *tally)
{
    if (has_reason(tally, CAMPAIGN_REASON_UNDECIDED_POINT, true)) {
        return CAMPAIGN_OPEN;
    }
    if (tally->scenario->is_experiment && has_reason(tally, CAMPAIGN_REASON_KNOWN_DEVIATION, true)) {
        return CAMPAIGN_PARTS;
    }
    return CAMPAIGN_MET;
}

const char *campaign_reservation_word(const struct campaign_tally *tally)
{
    if (has_reason(tally, CAMPAIGN_REASON_UNTESTED_SUBJECT, true)) {
        return "not tested";
    }

    static const char *const words[] = {[CAMPAIGN_OPEN] = "undecided", [CAMPAIGN_PARTS] = "known"};
    return words[campaign_point_reservation(tally)];
}
