/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/ci/reason.h"

#include "sim/campaign/counts.h"
#include "sim/campaign/verdicts/inputs.h"
#include "sim/campaign/verdicts/shortfalls.h"

const struct campaign_failure *report_main_failure(const struct campaign_tally *tally)
{
    const struct campaign_failure *first = NULL;
    for (size_t i = 0; i < tally->failure_count; i++) {
        const struct campaign_failure *failure = &tally->failures[i];
        if (failure->kind == CAMPAIGN_VIOLATED) {
            return failure;
        }
        if (!first && failure->kind != CAMPAIGN_SHOWN) {
            first = failure;
        }
    }
    return first;
}

const char *report_why_empty(const struct campaign_tally *tally, char text[SCRIPT_TEXT_MAX])
{
    if (tally->unused) {
        return campaign_input_text(tally->unused, text);
    }
    if (campaign_lacks_faults(tally)) {
        return CAMPAIGN_NO_FAULT;
    }

    struct campaign_shortfall shortfall;
    if (campaign_deciding_shortfall(tally, &shortfall)) {
        return memcpy(text, shortfall.sentence, SCRIPT_TEXT_MAX);
    }
    return "steps were left, or each cut the script short"; /* Only --exhaust has another reason. */
}
