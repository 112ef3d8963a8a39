/* A model records samples whose statistics it knows, and puts a bound at a known distance from them. The verdicts are those
 * of the manual, under "Expectations". */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/verdicts/demand.h"
#include "sim/campaign/verdicts/scenario_reasons.h"
#include "tests/world/ending/campaign_rig.h"
#include "tests/world/ending/law.h"

#include <criterion/criterion.h>
#include <math.h>
#include <string.h>

/* The usual sample has the values 90 to 110. */
enum { RUN_COUNT = 21 };

static struct campaign_tally *const tally = &rig.tallies[0];
static struct script_scenario *const scenario = &rig.scenarios[0];
static struct script_expect row;

static void declare(const char *stat, bool is_experiment, bool is_whole)
{
    row = (struct script_expect){
        .stat = stat, .of = "size", .near = NAN, .within = NAN, .min = NAN, .max = NAN};
    scenario->expects = &row;
    scenario->expect_count = 1;
    scenario->is_experiment = is_experiment;
    scenario->seeds = is_whole ? 1 : 1000;
}

/* The value is inside the bound unless the margin is negative. */
static void set_bound(bool is_upper, double value, double margin)
{
    if (is_upper) {
        row.max = value + margin;
    } else {
        row.min = value - margin;
    }
}

static void record(struct campaign_tally *point, uint32_t count, double first, double step)
{
    static struct script_metric metric;
    static const struct campaign_result result = {
        .outcome = {.verdict = SCRIPT_HELD, .metrics = &metric, .metric_count = 1}};
    for (uint32_t run = 0; run < count; run++) {
        metric = (struct script_metric){.name = row.of, .value = first + run * step};
        (void)campaign_tally_add(point, point->runs + 1, &result);
    }
    campaign_tally_sort(point);
    campaign_tally_conclude(point);
}

/* The usual sample, divided by a point whose values are all 1. A namesake of the other point is in another file. */
static void record_ratio(void)
{
    row.other = rig.scenarios[1].name = "c";
    rig.scenarios[1].file = "other.lua";
    rig.scenarios[2].is_experiment = true;
    row.is_under = law_coin();
    record(&rig.tallies[row.is_under ? 2 : 0], RUN_COUNT, 90, 1);
    record(&rig.tallies[row.is_under ? 0 : 2], RUN_COUNT, 1, 0);

    if (law_coin()) { /* Either point may be the one that lacks seeds. */
        rig.scenarios[2].seeds = scenario->seeds;
        scenario->seeds = 1;
    }
}

enum mode { PLAIN, SHARD, DEVIATION, MODES };

static enum mode draw_mode(void)
{
    enum mode mode = law_below(MODES);
    tally->is_shard = mode == SHARD;
    row.parts = mode == DEVIATION ? "of a reason" : NULL;
    return mode;
}

static enum campaign_demand_state decided(bool is_inside)
{
    if (row.parts) {
        return is_inside ? CAMPAIGN_UNMET : CAMPAIGN_PARTS;
    }
    return is_inside ? CAMPAIGN_MET : CAMPAIGN_UNMET;
}

static bool is_undecided(const struct campaign_tally *point)
{
    struct campaign_reasons *reasons = campaign_scenario_reasons(point);
    bool has_held = campaign_reasons_verdict(reasons) == CAMPAIGN_VERDICT_HELD;
    bool is_listed = campaign_reasons_find(reasons, CAMPAIGN_REASON_UNDECIDED_POINT) != NULL;
    campaign_reasons_free(reasons);
    return has_held && is_listed;
}

static bool says(const char *part)
{
    struct campaign_demand demand;
    campaign_demand_get(tally, 0, &demand);
    return strstr(demand.sentence, part) != NULL;
}

Test(ending_expect, an_extreme_is_decided_once_further_runs_cannot_cross_the_bound)
{
    static const struct {
        const char *stat;
        double value;
        double later; /* Further runs could move the value this far. */
    } stats[] = {{"min", 90, -1000}, {"max", 110, 1000}, {"count", RUN_COUNT, 1000}};
    while (rig_next()) {
        uint32_t slot = law_below(COUNT_OF(stats));
        bool is_whole = law_coin();
        bool is_inside = law_coin();
        declare(stats[slot].stat, law_coin(), is_whole);
        (void)draw_mode();
        set_bound(law_coin(), stats[slot].value, is_inside ? 0 : -0.5);
        record(tally, RUN_COUNT, 90, 1);

        bool is_later_inside = stats[slot].later <= row.max || stats[slot].later >= row.min;
        bool is_final = is_whole || is_later_inside == is_inside;
        LAW_IS(is_final ? decided(is_inside) : CAMPAIGN_OPEN, campaign_expect_state(tally, &row));
        LAW_IS(is_final, campaign_demand_is_sure(tally));
    }
}

Test(ending_expect, a_ratio_of_extremes_can_move_both_ways)
{
    while (rig_next()) {
        bool is_max = law_coin();
        bool is_whole = law_coin();
        bool is_inside = law_coin();
        declare(is_max ? "max" : "min", true, is_whole);
        set_bound(law_coin(), is_max ? 110 : 90, is_inside ? 0 : -0.5);
        record_ratio();

        LAW_IS(is_whole ? decided(is_inside) : CAMPAIGN_OPEN, campaign_expect_state(tally, &row));
    }
}

Test(ending_expect, an_experiment_fails_only_beyond_its_confidence_interval)
{
    enum place { FAR_INSIDE, JUST_INSIDE, JUST_OUTSIDE, FAR_OUTSIDE, PLACES };
    static const double margins[PLACES] = {15, 0, -0.5, -15};
    /* By mode, and then by whether all seeds have run. */
    static const char *const verdicts[MODES][2][PLACES] = {
        [PLAIN] = {{"open", "open", "open", "unmet"}, {"met", "met", "open", "unmet"}},
        [SHARD] = {{"open", "open", "open", "unmet"}, {"met", "met", "open", "unmet"}},
        [DEVIATION] = {{"open", "open", "open", "parts"}, {"unmet", "open", "parts", "parts"}},
    };
    while (rig_next()) {
        enum place place = law_below(PLACES);
        bool is_whole = law_coin();
        declare(law_coin() ? "mean" : "median", true, is_whole);
        enum mode mode = draw_mode();
        set_bound(law_coin(), 100, margins[place]);
        if (law_coin()) {
            record_ratio();
        } else {
            record(tally, RUN_COUNT, 90, 1);
        }

        enum campaign_demand_state state = campaign_expect_state(tally, &row);
        LAW_READS(verdicts[mode][is_whole][place], campaign_demand_word(state));
        LAW_IS(place == FAR_OUTSIDE || (place == FAR_INSIDE && is_whole),
               campaign_expect_is_sure(tally, &row));
        LAW_IS(state == CAMPAIGN_OPEN, is_undecided(tally));
    }
}

Test(ending_expect, an_estimate_of_a_scenario_fails_early_if_enough_runs_all_miss)
{
    /* The fewest runs whose chance is below 0.001: 0.5^10, and for a mean 0.75^25. */
    static const struct {
        const char *stat;
        uint32_t run_count;
    } stats[] = {{"median", 10}, {"mean", 25}};
    while (rig_next()) {
        enum {
            ALL_MISS,
            WHOLE,
            PLAIN_BOUND,
            TOO_FEW,
            ONE_INSIDE,
            KNOWN,
            CENSORED_EXPERIMENT,
            STORIES
        } story = law_below(STORIES);
        uint32_t slot = law_below(COUNT_OF(stats));
        declare(stats[slot].stat, story == CENSORED_EXPERIMENT, story == WHOLE);
        row.min = 90;
        row.max = 110;
        if (story != PLAIN_BOUND) {
            row.near = 100;
            row.within = 0.1;
        }
        row.parts = story == KNOWN ? "of a reason" : NULL;

        uint32_t count = law_reaching(stats[slot].run_count, story == ALL_MISS || story > TOO_FEW);
        record(tally, count, law_coin() ? 50 : 150, 0);
        record(tally, story == ONE_INSIDE, 100, 0);
        tally->unjudged = story == CENSORED_EXPERIMENT ? 100 : 0;

        LAW_IS(story <= PLAIN_BOUND ? CAMPAIGN_UNMET : CAMPAIGN_OPEN, campaign_expect_state(tally, &row));
        LAW_IS(story <= PLAIN_BOUND, says("; worst: seed 1"));
        LAW_IS(false, is_undecided(tally));
    }
}

Test(ending_expect, a_missing_value_fails_unless_a_mistake_or_missing_seeds_explain_it)
{
    while (rig_next()) {
        enum {
            NO_VALUE,
            RECORDED_DESPITE_ERROR,
            FEW_SEEDS,
            SCRIPT_ERROR,
            MISSPELT,
            NO_OTHER_POINT,
            STORIES
        } story = law_below(STORIES);
        declare("mean", true, story != FEW_SEEDS);
        row.max = 1;
        record(tally, RUN_COUNT, 90, 1);
        tally->wrong = story == SCRIPT_ERROR || story == RECORDED_DESPITE_ERROR;
        if (story == RECORDED_DESPITE_ERROR) {
            row.stat = "max";
        } else if (story == NO_OTHER_POINT) {
            row.other = "z";
            row.is_under = law_coin();
        } else {
            static const struct script_curve curve;
            row.of = "sizes";
            row.parts = law_coin() ? "of a reason" : NULL;
            row.other = law_coin() ? "a" : NULL;
            row.curve = !row.other && law_coin() ? &curve : NULL;
        }
        if (story == MISSPELT) {
            rig_add_evidence(tally, (struct check_evidence){CHECK_EVIDENCE_USED_METRIC, "sizes", "a", "", 0});
            campaign_evidence_set_unused(tally, &tally->evidence[0].sum);
        }

        LAW_IS(story < FEW_SEEDS ? CAMPAIGN_UNMET : CAMPAIGN_OPEN, campaign_expect_state(tally, &row));
        LAW_IS(story == MISSPELT, says("did you mean \"size\"?"));
        LAW_IS(story == NO_OTHER_POINT, says("no such run"));
    }
}

Test(ending_expect, the_distance_from_a_curve_is_the_largest_gap_between_the_distributions)
{
    static const double x[] = {0, 4, 8};
    static const double y[] = {0, 0.5, 1};
    static const struct script_curve uniform = {.count = 3, .x = x, .y = y};
    while (rig_next()) {
        declare("distance", true, true);
        row.curve = &uniform;
        uint32_t counts[11] = {0}; /* Of the values -1 to 9. */
        uint32_t total = law_between(1, 12);
        for (uint32_t run = 0; run < total; run++) {
            uint32_t slot = law_below(COUNT_OF(counts));
            counts[slot]++;
            record(tally, 1, slot - 1.0, 0);
        }

        double gap = 0;
        double share = 0;
        for (uint32_t slot = 0; slot < COUNT_OF(counts); slot++) {
            double published = fmin(1, fmax(0, (slot - 1.0) / 8));
            gap = fmax(gap, fabs(share - published));
            share += (double)counts[slot] / total;
            gap = fmax(gap, fabs(share - published));
        }
        LAW_IS(true, fabs(campaign_expect_found(tally, &row) - gap) < 1e-9);
    }
}

Test(ending_expect, an_experiment_rounds_its_numbers_unless_that_hides_a_miss)
{
    while (rig_next()) {
        enum { NARROW_HIT, WIDE_MISS, NARROW_MISS, SCENARIO, STORIES } story = law_below(STORIES);
        static const double margins[STORIES] = {0.001, -5, -0.001, 5};
        declare("mean", story != SCENARIO, true);
        set_bound(law_coin(), 12.3125, margins[story]);
        uint32_t count = law_coin() ? 1 : 3;
        record(tally, count, count == 1 ? 12.3125 : 11.3125, 1);

        LAW_IS(true, says(story <= WIDE_MISS ? "found 12.3," : "found 12.3125,"));
        LAW_IS(count > 1 && story != SCENARIO, says("95 % CI"));
    }
}

Test(ending_expect, a_count_a_ratio_and_a_distance_have_no_unit)
{
    static const double points[] = {0, 1};
    static const struct script_curve curve = {.count = 2, .x = points, .y = points};
    while (rig_next()) {
        enum { HIGH_QUANTILE, LOW_QUANTILE, COUNT, RATIO, DISTANCE, STORIES } story = law_below(STORIES);
        static const char *const stats[STORIES] = {"p99", "p1", "count", "mean", "distance"};
        declare(stats[story], true, true);
        row.max = 500;
        row.other = story == RATIO ? "a" : NULL;
        row.curve = story == DISTANCE ? &curve : NULL;
        record(tally, 5, 90, 1);
        rig_add_evidence(tally, (struct check_evidence){CHECK_EVIDENCE_METRIC_UNIT, "size", "", "keys", 1});

        LAW_IS(story <= LOW_QUANTILE, says("keys"));
        LAW_IS(story == HIGH_QUANTILE, says("CI: at least"));
        LAW_IS(story == LOW_QUANTILE, says("CI: at most"));
    }
}
