/* A model gives a scenario an input that it does not use, and knows who else may use or excuse it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/verdicts/inputs.h"
#include "sim/campaign/verdicts/scenario_reasons.h"
#include "sim/world/target/target.h"
#include "tests/world/ending/campaign_rig.h"
#include "tests/world/ending/law.h"

#include <criterion/criterion.h>

static struct campaign_tally *const own = &rig.tallies[0];
static struct campaign_tally *const sibling = &rig.tallies[1];
static struct campaign_tally *const stranger = &rig.tallies[2];

enum input { OF_SCENARIO, OF_READERS, OF_COMMAND, MISTAKE_OF_COMMAND, MISTAKE_OF_SCENARIO, INPUTS };
static const enum check_evidence_kind kinds[INPUTS] = {CHECK_EVIDENCE_USED_WORKLOAD, CHECK_EVIDENCE_USED_SIZE,
                                                       CHECK_EVIDENCE_USED_FAULT_KIND,
                                                       CHECK_EVIDENCE_USED_PARAM, CHECK_EVIDENCE_USED_METRIC};

static void give(struct campaign_tally *tally, enum check_evidence_kind kind, uint64_t use_count)
{
    rig_add_evidence(tally, (struct check_evidence){kind, "x", "here", "", use_count});
}

/* The sibling is another point of the same grid. The stranger may share the grid's name or its file. */
static void hold_once(void)
{
    static const char *const grids[] = {NULL, "other", "grid"};
    uint32_t grid = law_below(COUNT_OF(grids));
    own->experiment = sibling->experiment = "grid";
    stranger->experiment = grids[grid];
    rig.scenarios[2].file = grid == 2 ? "other.lua" : "rig.lua";
    for (struct campaign_tally *tally = own; tally <= stranger; tally++) {
        rig_count(tally, &tally->held);
    }
}

static bool is_blamed(void)
{
    campaign_inputs_conclude(&rig.campaign);
    return own->unused != NULL;
}

Test(ending_inputs, the_scope_of_an_input_decides_whose_runs_use_or_excuse_it)
{
    enum story {
        UNUSED,
        OUT_OF_TIME,
        STRANGER_FAILS,
        STRANGER_USES,
        STRANGER_LACKS_RUNS,
        USED,
        SIBLING_USES,
        SIBLING_LACKS_RUNS,
        FAILS,
        ALL_KNOWN,
        STORIES
    };
    /* Each story excuses at least what the one before it does. */
    static const enum story first_excuses[INPUTS] = {USED, STRANGER_USES, STRANGER_FAILS, STRANGER_FAILS,
                                                     USED};
    while (rig_next()) {
        enum story story = law_below(STORIES);
        enum input input = law_below(INPUTS);
        hold_once();
        give(own, kinds[input], story == USED);
        give(sibling, kinds[input], story == SIBLING_USES);
        give(stranger, kinds[input], story == STRANGER_USES);
        own->is_incomplete = story == OUT_OF_TIME;
        if (story == FAILS || story == STRANGER_FAILS) {
            struct campaign_tally *failing = story == FAILS ? own : stranger;
            rig_count(failing, law_coin() ? &failing->violated : &failing->unjudged);
        } else if (story == SIBLING_LACKS_RUNS || story == STRANGER_LACKS_RUNS) {
            (story == SIBLING_LACKS_RUNS ? sibling : stranger)->is_incomplete = true;
            rig_add_gap();
        } else if (story == ALL_KNOWN) {
            own->known = own->held--;
        }

        LAW_IS(story < first_excuses[input], campaign_inputs_are_open(&rig.campaign, own));
        LAW_IS(story < first_excuses[input], is_blamed());
    }
}

Test(ending_inputs, a_shard_reports_only_a_mistake_in_the_command)
{
    char error[SCRIPT_TEXT_MAX];
    struct script_file *file =
        script_open_text_for(&sim_target_builtin, "rig.lua",
                             base_bytes_of("for i = 1, 3 do scenario('s' .. i) { run = function() end } end"),
                             error);
    LAW_READS("", file ? "" : error);

    while (rig_next()) {
        enum { RAN_ALL, LACKS_SCENARIO, FAILED, USED, STORIES } story = law_below(STORIES);
        enum input input = law_below(INPUTS);
        hold_once();
        rig.options.plan.shard_count = 2;
        rig.campaign.plan = (struct campaign_plan){.files = &file, .file_count = 1};
        give(own, kinds[input], story == USED);
        if (story == LACKS_SCENARIO) {
            stranger->runs = stranger->held = 0;
        } else if (story == FAILED) {
            rig_count(stranger, &stranger->violated);
        }

        LAW_IS(story < FAILED, campaign_inputs_are_open(&rig.campaign, own));
        LAW_IS(story == RAN_ALL && input == MISTAKE_OF_COMMAND, is_blamed());
    }
    script_close(file);
}

Test(ending_inputs, the_first_of_the_gravest_inputs_counts)
{
    while (rig_next()) {
        hold_once();
        give(own, CHECK_EVIDENCE_IDLE_GUARANTEE, 0); /* Reports merely list this one. */
        LAW_IS(false, is_blamed());

        enum input first = law_below(INPUTS);
        enum input second = law_below(INPUTS);
        give(own, kinds[first], 0);
        give(own, kinds[second], 0);
        enum input gravest = first < MISTAKE_OF_COMMAND && second >= MISTAKE_OF_COMMAND ? second : first;
        LAW_IS(true, is_blamed());
        LAW_IS(kinds[gravest], own->unused->kind);
        LAW_IS(own->unused, campaign_unused_input(rig.tallies, RIG_COUNT));
    }
}

Test(ending_inputs, an_input_that_seeds_draw_needs_enough_runs)
{
    while (rig_next()) {
        enum { COMMAND, VARIANT, VARIANT_OF_SOME_RUNS, STORIES } story = law_below(STORIES);
        bool has_enough = law_coin();
        hold_once();
        own->runs = own->held = law_reaching(20, has_enough || story != COMMAND);
        if (story == COMMAND) {
            give(own, CHECK_EVIDENCE_USED_COMMAND, 0);
        }
        for (uint64_t run = law_reaching(10, has_enough); story != COMMAND && run > 0; run--) {
            give(own, CHECK_EVIDENCE_USED_POINT, 1);
            if (story == VARIANT || run > 1) {
                give(own, CHECK_EVIDENCE_USED_DRAWN_POINT, 0);
            }
        }

        LAW_IS(has_enough && story != VARIANT_OF_SOME_RUNS, is_blamed());
    }
}

static bool is_listed(const struct campaign_tally *tally)
{
    return campaign_is_first_unused(rig.tallies, RIG_COUNT, tally, &tally->evidence[0].sum);
}

Test(ending_inputs, a_list_names_an_unused_input_once)
{
    while (rig_next()) {
        enum { WORKLOAD, GUARANTEE, OPTION, STORIES } story = law_below(STORIES);
        bool is_used = law_coin();
        hold_once();
        if (story == WORKLOAD) {
            give(own, CHECK_EVIDENCE_USED_WORKLOAD, is_used);
            give(sibling, CHECK_EVIDENCE_USED_WORKLOAD, 0);
            give(stranger, CHECK_EVIDENCE_USED_WORKLOAD, 0);
            LAW_IS(is_used, is_listed(stranger));
        } else if (story == GUARANTEE) { /* The counts of these two kinds do not matter. */
            give(own, CHECK_EVIDENCE_IDLE_GUARANTEE, law_below(2));
            give(sibling, CHECK_EVIDENCE_IDLE_GUARANTEE, 0);
            give(sibling, is_used ? CHECK_EVIDENCE_USED_GUARANTEE : CHECK_EVIDENCE_USED_PARAM, law_below(2));
        } else {
            rig_add_evidence(own,
                             (struct check_evidence){CHECK_EVIDENCE_USED_PASSED_OPTION, "x", "grid", "1", 0});
            rig_add_evidence(sibling,
                             (struct check_evidence){CHECK_EVIDENCE_USED_PASSED_OPTION, "x", "grid", "2", 0});
            sibling->digest += is_used;
        }

        LAW_IS(!is_used, is_listed(own));
        LAW_IS(false, is_listed(sibling));
    }
}
