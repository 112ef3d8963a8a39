/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/states.h"

#include "sim/check/states.h"
#include "sim/check/tallies.h"

#include <inttypes.h>
#include <string.h>

enum { UNREACHED_LINES_MAX = 12 };

const char *campaign_state_name(const struct check_limit *count)
{
    return check_tally_subject(count->text, CHECK_TALLY_STATE);
}

void campaign_states_print(FILE *out, const char *indent, const struct campaign_tally *tally, bool lists_all)
{
    size_t total = 0;
    size_t reached = 0;
    for (size_t i = 0; i < tally->count_count; i++) {
        if (campaign_state_name(&tally->counts[i].limit)) {
            total++;
            reached += tally->counts[i].limit.count > 0;
        }
    }
    if (total == 0) {
        return;
    }
    fprintf(out, "%srare states: %zu of %zu reached\n", indent, reached, total);
    if (tally->violated > 0 && !lists_all) {
        return; /* The finding follows, and belongs on the first screen. */
    }
    size_t listed = 0;
    for (size_t i = 0; i < tally->count_count; i++) {
        const char *name = campaign_state_name(&tally->counts[i].limit);
        uint64_t runs = tally->counts[i].limit.count;
        if (name && runs == 0 && (lists_all || listed < UNREACHED_LINES_MAX)) {
            fprintf(out, "%s  never: %s\n", indent, name);
            listed++;
        } else if (name && lists_all) {
            fprintf(out, "%s  %" PRIu64 " run%s: %s\n", indent, runs, runs == 1 ? "" : "s", name);
        }
    }
    if (reached + listed < total) {
        fprintf(out, "%s  and %zu more; -v lists all\n", indent, total - reached - listed);
    }
}
