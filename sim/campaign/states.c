/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/states.h"

#include "sim/campaign/evidence.h"
#include "sim/check/limits.h"

#include <inttypes.h>
#include <string.h>

void campaign_states_print(FILE *out, const char *indent, const struct campaign_tally *tally)
{
    size_t total = 0;
    size_t reached = 0;
    const struct check_evidence *state = NULL;
    while (campaign_evidence_next(tally, CHECK_EVIDENCE_STATE, &state)) {
        total++;
        reached += state->count > 0;
    }
    if (total == 0) {
        return;
    }
    fprintf(out, "%srare states: %zu of %zu reached\n", indent, reached, total);
    state = NULL;
    while (campaign_evidence_next(tally, CHECK_EVIDENCE_STATE, &state)) {
        const char *name = state->subject;
        uint64_t runs = state->count;
        if (runs == 0) {
            fprintf(out, "%s  never: %s\n", indent, name);
        } else {
            fprintf(out, "%s  %" PRIu64 " run%s: %s\n", indent, runs, runs == 1 ? "" : "s", name);
        }
    }
}
