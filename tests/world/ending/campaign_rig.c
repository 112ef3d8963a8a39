/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/world/ending/campaign_rig.h"

#include "tests/world/ending/law.h"

#include <assert.h>

struct rig rig;

bool rig_next(void)
{
    static const char *const names[RIG_COUNT] = {"a", "b", "c"};
    rig.options = (struct campaign_options){0};
    rig.campaign =
        (struct campaign){.options = &rig.options, .tallies = rig.tallies, .tally_count = RIG_COUNT};
    for (size_t slot = 0; slot < RIG_COUNT; slot++) {
        campaign_tally_release(&rig.tallies[slot]);
        rig.scenarios[slot] = (struct script_scenario){.name = names[slot], .file = "rig.lua", .seeds = 1};
        rig.tallies[slot].scenario = &rig.scenarios[slot];
        rig.tallies[slot].all = rig.tallies;
        rig.tallies[slot].all_count = RIG_COUNT;
    }
    return law_next();
}

void rig_count(struct campaign_tally *tally, uint64_t *counter)
{
    ++*counter;
    tally->runs++;
    rig.campaign.tallied++;
    rig.campaign.failures += counter == &tally->violated || counter == &tally->wrong ||
                             counter == &tally->unjudged || counter == &tally->parted;
}

void rig_add_evidence(struct campaign_tally *tally, struct check_evidence evidence)
{
    struct check_limit stored;
    LAW_IS(true, check_evidence_encode(evidence, &stored));
    campaign_evidence_add(tally, 1, &stored);
}

void rig_add_gap(void)
{
    static char text[] = "seeds are missing";
    static char *gaps[] = {text, text};
    assert(rig.campaign.gap_count < COUNT_OF(gaps));
    rig.campaign.gaps = gaps;
    rig.campaign.gap_count++;
}
