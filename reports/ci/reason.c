/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/ci/reason.h"

#include "reports/text.h"

const struct campaign_failure *report_main_failure(const struct campaign_tally *tally)
{
    for (const struct campaign_verdict_reason *reason = NULL;
         campaign_reasons_next(tally->reasons, &reason);) {
        if (reason->failure) {
            return reason->failure;
        }
    }
    return NULL;
}

char *report_reason_text(const struct campaign_verdict_reason *reason)
{
    if (reason->failure) {
        return report_text_failure(reason->failure);
    }
    return report_text_clean(reason->sentence);
}
