/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/stored_gates.h"

#include "reports/regressions.h"
#include "sim/base/memory.h"

#include <stdlib.h>

static int gravity_of_trend(const struct report_trend *trend)
{
    if (!trend->changes) {
        return 0;
    }

    enum campaign_verdict verdict = report_regressions_verdict(trend->changes);
    if (verdict == CAMPAIGN_VERDICT_VIOLATED) {
        return 3;
    }
    return verdict == CAMPAIGN_VERDICT_HELD ? 1 : 2;
}

/* A merged file may also have scenarios of a campaign without this gate. */
static void compare_covered(struct report_trend *trend, const struct report_gate *gate,
                            const struct campaign *campaign, const char *name)
{
    struct campaign covered = *campaign;
    covered.tallies = sim_allocate((campaign->tally_count + 1) * sizeof covered.tallies[0]);
    covered.tally_count = 0;
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        if (report_gate_covers(gate, campaign->tallies[slot].scenario)) {
            covered.tallies[covered.tally_count++] = campaign->tallies[slot];
        }
    }

    report_trend_end(trend, &covered, name);
    free(covered.tallies);
}

bool report_gates_compare(const struct report_gates *gates, const struct campaign *campaign, const char *name,
                          struct report_trend *out, char error[REPORT_TEXT_MAX])
{
    for (size_t slot = 0; slot < gates->count; slot++) {
        const struct report_gate *gate = &gates->items[slot];
        struct report_loaded *baseline = report_gate_load_baseline(gate, error);
        if (!baseline) {
            report_trend_release(out);
            return false;
        }

        struct report_trend trend;
        report_trend_init_gate(&trend, gate, baseline);
        compare_covered(&trend, gate, campaign, name);
        if (gravity_of_trend(&trend) > gravity_of_trend(out)) {
            report_trend_release(out);
            *out = trend;
        } else {
            report_trend_release(&trend);
        }
    }
    return true;
}
