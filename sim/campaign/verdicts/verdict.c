/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/verdicts/verdict.h"

#include "sim/campaign/counts.h"
#include "sim/campaign/exhaust/map.h"
#include "sim/campaign/statistics/worst.h"
#include "sim/campaign/verdicts/demand.h"
#include "sim/campaign/verdicts/shortfalls.h"

enum campaign_verdict campaign_verdict_of(const struct campaign_tally *tally)
{
    if (tally->runs > 0 && tally->inapplicable == tally->runs) {
        return CAMPAIGN_VERDICT_NOT_FIT;
    }
    if (tally->violated > 0 || campaign_demand_fails(tally)) {
        return CAMPAIGN_VERDICT_VIOLATED;
    }
    if (tally->wrong > 0 || campaign_lacks_metric(tally)) {
        return CAMPAIGN_VERDICT_WRONG;
    }
    if (tally->unjudged > 0 || tally->parted > 0 || tally->unused_input || campaign_lacks_faults(tally)) {
        return CAMPAIGN_VERDICT_NOT_JUDGED;
    }
    if (campaign_deciding_shortfall(tally, &(struct campaign_shortfall){0})) {
        return CAMPAIGN_VERDICT_NOT_JUDGED;
    }
    if (exhaust_is_whole(tally->scenario) && tally->is_incomplete && tally->runs > 0) {
        return CAMPAIGN_VERDICT_NOT_JUDGED; /* Its result would be read as one about every step. */
    }
    if (exhaust_is_whole(tally->scenario) && exhaust_is_all_cut_short(tally)) {
        return CAMPAIGN_VERDICT_NOT_JUDGED;
    }
    if (tally->known > 0 && tally->held + tally->shown == 0) {
        return CAMPAIGN_VERDICT_KNOWN;
    }
    return tally->runs == 0 ? CAMPAIGN_VERDICT_NOT_RUN : CAMPAIGN_VERDICT_HELD;
}

const char *campaign_verdict_word(enum campaign_verdict verdict)
{
    static const char *const words[] = {
        [CAMPAIGN_VERDICT_HELD] = "held",       [CAMPAIGN_VERDICT_VIOLATED] = "violated",
        [CAMPAIGN_VERDICT_WRONG] = "wrong",     [CAMPAIGN_VERDICT_NOT_JUDGED] = "not judged",
        [CAMPAIGN_VERDICT_NOT_RUN] = "not run", [CAMPAIGN_VERDICT_NOT_FIT] = "does not apply",
        [CAMPAIGN_VERDICT_KNOWN] = "known",     [CAMPAIGN_VERDICT_MATCHES] = "matches",
        [CAMPAIGN_VERDICT_DIFFERS] = "differs",
    };
    return words[verdict];
}
