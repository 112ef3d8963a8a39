/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/not_run.h"

#include "sim/base/console.h"
#include "sim/base/memory.h"
#include "sim/campaign/short_layout.h"

#include <stdlib.h>
#include <string.h>

const char *campaign_why_not_run(const struct campaign_tally *tally)
{
    enum campaign_verdict verdict = campaign_verdict_of(tally);
    if (verdict == CAMPAIGN_VERDICT_NOT_FIT) {
        return tally->needs ? tally->needs : "it does not apply to this target";
    }
    if (verdict != CAMPAIGN_VERDICT_NOT_RUN) {
        return NULL;
    }
    return tally->is_shard && !tally->is_incomplete ? "other shards have its seeds"
                                                    : "the campaign ended first";
}

/* A reason begins with the place that needs something, which would make each one differ. */
static const char *without_place(const char *reason)
{
    const char *need = strstr(reason, ": needs ");
    return need ? need + strlen(": ") : reason;
}

void campaign_not_run_print(FILE *out, const struct campaign *campaign,
                            const struct campaign_printer *printer)
{
    size_t count = campaign->tally_count;
    const char **reasons = sim_allocate((count + 1) * sizeof reasons[0]);
    for (size_t slot = 0; slot < count; slot++) {
        const struct campaign_tally *tally = &campaign->tallies[slot];
        bool has_row = printer && campaign_has_row(printer, campaign, tally);
        if (!has_row && campaign_why_not_run(tally)) {
            reasons[slot] = without_place(campaign_why_not_run(tally));
        }
    }

    for (size_t first = 0; first < count; first++) {
        const char *reason = reasons[first];
        if (!reason) {
            continue;
        }

        (void)sim_console_print(out, 4, "did not run: %s", reason);
        for (size_t slot = first; slot < count; slot++) {
            if (reasons[slot] && strcmp(reasons[slot], reason) == 0) {
                fprintf(out, "  %s\n", campaign->tallies[slot].scenario->name);
                reasons[slot] = NULL;
            }
        }
    }
    free((void *)reasons);
}
