/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/inputs.h"

#include "sim/campaign/counts.h"
#include "sim/script/inputs.h"

#include <assert.h>

bool campaign_input_is_mistake(const char *input)
{
    const char *name = NULL;
    return script_input_of(input, &name) != SCRIPT_INPUT_FAULT_KIND;
}

const char *campaign_unused_input(const struct campaign_tally *tallies, size_t tally_count)
{
    const char *unused = NULL;
    for (size_t slot = 0; slot < tally_count; slot++) {
        for (size_t i = 0; i < tallies[slot].count_count; i++) {
            const struct check_limit *count = &tallies[slot].counts[i].limit;
            const char *name = NULL;
            if (count->count > 0 || script_input_of(count->text, &name) == SCRIPT_INPUT_COUNT ||
                campaign_count(tallies, tally_count, count->text, NULL) > 0) {
                continue;
            }
            if (campaign_input_is_mistake(count->text)) {
                return count->text;
            }
            if (!unused) {
                unused = count->text;
            }
        }
    }
    return unused;
}

/* A failure ends a run early, possibly before its use of an input. The campaign does not hold anyway. */
static bool is_cut_short(const struct campaign *campaign)
{
    uint64_t held = 0;
    for (size_t i = 0; i < campaign->tally_count; i++) {
        held += campaign->tallies[i].held + campaign->tallies[i].shown;
    }
    return campaign->failures > 0 || campaign->gap_count > 0 || held == 0;
}

/* Another shard may have the scenario or the seed that uses it. `faultline merge` then decides. */
static bool is_left_to_merge(const struct campaign *campaign, const char *input)
{
    if (campaign->options->plan.shard_count <= 1) {
        return false;
    }
    size_t declared_count = 0;
    size_t run_count = 0;
    for (size_t i = 0; i < campaign->plan.file_count; i++) {
        declared_count += script_count(campaign->plan.files[i]);
    }
    for (size_t i = 0; i < campaign->tally_count; i++) {
        run_count += campaign->tallies[i].runs > 0;
    }
    return run_count != declared_count || !campaign_input_is_mistake(input);
}

void campaign_inputs_conclude(struct campaign *campaign)
{
    const char *input = campaign_unused_input(campaign->tallies, campaign->tally_count);
    if (!input || is_cut_short(campaign) || is_left_to_merge(campaign, input)) {
        return;
    }
    for (size_t i = 0; i < campaign->tally_count; i++) {
        if (campaign->tallies[i].runs > campaign->tallies[i].inapplicable) {
            campaign->tallies[i].unused_input = input;
        }
    }
}

const char *campaign_input_text(const char *input, char out[SCRIPT_TEXT_MAX])
{
    static const char *const around_name[SCRIPT_INPUT_COUNT][2] = {
        [SCRIPT_INPUT_PARAM] = {"--param: no script uses the parameter \"", "\" in these runs"},
        [SCRIPT_INPUT_COMPOSE] =
            {"--compose: no run started a service of the Compose file. A scenario does that with "
             "c:compose()",
             ""},
        [SCRIPT_INPUT_SERVER] =
            {"--server: no service or client used its members. They run beside the services of "
             "the Compose file, which the server's checkers do not see",
             ""},
        [SCRIPT_INPUT_FAULTS] =
            {"--faults: found no scenario that calls c:app or is a fuzzer, so it injected nothing. A "
             "scenario can call c:nemesis",
             ""},
        [SCRIPT_INPUT_FAULT_KIND] = {"--faults ",
                                     ": no such fault took effect in any run; run more seeds or longer ones"},
    };
    const char *name = "";
    enum script_input kind = script_input_of(input, &name);
    assert(kind < SCRIPT_INPUT_COUNT);
    (void)snprintf(out, SCRIPT_TEXT_MAX, "%s%s%s", around_name[kind][0], name, around_name[kind][1]);
    return out;
}
