/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/until_sure.h"
#include "sim/base/memory.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Further points are only counted. */
enum { NAMED_MAX = 5 };

/* Marks the grid points that this point's undecided expectations depend on. */
static void mark(const struct campaign *campaign, size_t slot, bool *is_open)
{
    const struct campaign_tally *tally = &campaign->tallies[slot];
    is_open[slot] = is_open[slot] || !campaign_demand_is_sure(tally);
    for (uint32_t i = 0; i < tally->scenario->expect_count; i++) {
        const struct script_expect *expect = &tally->scenario->expects[i];
        bool is_related = expect->other && !campaign_expect_is_sure(tally, expect);
        for (size_t other = 0; is_related && other < slot; other++) {
            const struct script_scenario *scenario = campaign->tallies[other].scenario;
            is_open[other] = is_open[other] || (strcmp(scenario->name, expect->other) == 0 &&
                                                strcmp(scenario->file, tally->scenario->file) == 0);
        }
    }
}

static bool *find_open(const struct campaign *campaign)
{
    bool *is_open = sim_allocate(campaign->tally_count * sizeof *is_open);
    for (size_t i = 0; i < campaign->tally_count; i++) {
        mark(campaign, i, is_open);
    }
    return is_open;
}

bool cmd_sure_grow(struct cmd_sure *sure, const struct campaign *campaign)
{
    bool *is_open = find_open(campaign);
    uint64_t *trials = sim_allocate(campaign->tally_count * sizeof *trials);
    bool has_grown = false;
    for (size_t i = 0; i < campaign->tally_count; i++) {
        const struct campaign_unit *unit = &campaign->plan.units[i];
        trials[i] = unit->seed_last - unit->seed_first + 1;
        if (is_open[i] && trials[i] < sure->most) {
            trials[i] = trials[i] > sure->most / 2 ? sure->most : trials[i] * 2;
            has_grown = true;
        }
    }
    free(is_open);
    free(sure->trials);
    sure->trials = trials;
    return has_grown;
}

void cmd_sure_print(const struct cmd_sure *sure, const struct campaign *campaign, FILE *out)
{
    bool *is_open = find_open(campaign);
    size_t count = 0;
    for (size_t i = 0; i < campaign->tally_count; i++) {
        count += is_open[i];
        if (is_open[i] && count <= NAMED_MAX) {
            fprintf(out, "%s\"%s\"", count == 1 ? "undecided: " : ", ", campaign->tallies[i].scenario->name);
        }
    }
    if (count > NAMED_MAX) {
        fprintf(out, " and %zu more", count - NAMED_MAX);
    }
    if (count > 0) {
        fprintf(out, " after %" PRIu64 " seeds\n", sure->most);
    } else {
        fprintf(out, "all expectations are decided\n");
    }
    free(is_open);
}
