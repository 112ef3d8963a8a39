/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/verdicts/demand.h"

#include "sim/campaign/checkers.h"
#include "sim/campaign/coverage.h"
#include "sim/campaign/text.h"
#include "sim/check/evidence.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

static bool has_shows(const struct campaign_tally *tally)
{
    return tally->scenario->shows && tally->scenario->shows[0];
}

static bool has_arms(const struct campaign_tally *tally)
{
    return tally->scenario->arms && tally->scenario->arms[0];
}

size_t campaign_demand_count(const struct campaign_tally *tally)
{
    return (has_arms(tally) ? 1 : 0) + tally->sometimes_count + (has_shows(tally) ? 1 : 0) +
           tally->scenario->expect_count;
}

/* Met now, or unmet for good only when enough seeds ran. */
static enum campaign_demand_state judge(const struct campaign_tally *tally, bool is_met)
{
    if (is_met) {
        return CAMPAIGN_MET;
    }
    return campaign_tally_is_whole(tally) ? CAMPAIGN_UNMET : CAMPAIGN_OPEN;
}

static void judge_sometimes(const struct campaign_tally *tally, const struct campaign_sometimes *sometimes,
                            struct campaign_demand *out)
{
    out->state = judge(tally, sometimes->runs_true > 0);
    (void)snprintf(out->sentence, sizeof out->sentence,
                   "sometimes \"%s\": true in %" PRIu64 " of %" PRIu64 " seeds", sometimes->name,
                   sometimes->runs_true, tally->runs);
}

/* How often a judge's premise was true, or a fault happened. */
static uint64_t armed(const struct campaign_tally *tally, const char *name, bool *is_judge)
{
    *is_judge = false;
    for (int judge = 0; judge < CHECK_COUNT; judge++) {
        if (strcmp(check_info((enum check_judge)judge)->name, name) == 0) {
            *is_judge = true;
            return tally->armed[judge];
        }
    }
    for (uint32_t fault = 0; sim_coverage_name(fault); fault++) {
        if (strcmp(sim_coverage_name(fault), name) == 0) {
            return campaign_fault_total(tally, fault);
        }
    }
    return 0; /* The scenario was read with other names: an older file of results. */
}

/* Names of the scenario's `arms` that had no part, behind `lead`; whether there are any. */
static bool append_idle(const struct campaign_tally *tally, bool wants_judges, const char *lead, char *out,
                        size_t size)
{
    bool has_any = false;
    size_t used = strlen(out);
    for (const char *const *name = tally->scenario->arms; *name; name++) {
        bool is_judge;
        if (armed(tally, *name, &is_judge) == 0 && is_judge == wants_judges) {
            int more = snprintf(out + used, size - used, "%s%s", has_any ? ", " : lead, *name);
            used += more > 0 && (size_t)more < size - used ? (size_t)more : 0;
            has_any = true;
        }
    }
    return has_any;
}

/* A judge whose premise was never true has judged nothing, and a fault that never
 * happened has tried nothing. */
static void judge_arms(const struct campaign_tally *tally, struct campaign_demand *out)
{
    uint32_t count = 0;
    while (tally->scenario->arms[count]) {
        count++;
    }
    out->plain_at = (size_t)snprintf(out->sentence, sizeof out->sentence, "arms: ");
    bool has_idle = append_idle(tally, true, "checkers not exercised: ", out->sentence, sizeof out->sentence);
    bool has_absent =
        append_idle(tally, false,
                    has_idle ? "; faults not injected: " : "faults not injected: ", out->sentence,
                    sizeof out->sentence);
    out->state = judge(tally, !has_idle && !has_absent);
    if (!has_idle && !has_absent) {
        (void)snprintf(out->sentence, sizeof out->sentence, "arms: all %" PRIu32 " were exercised", count);
    }
}

/* No number of seeds can exercise a checker that does not run. Returns whether `arms` has one. */
static bool demands_absent(const struct campaign_tally *tally, struct campaign_demand *out)
{
    uint64_t absent = 0;
    for (const char *const *names = tally->scenario->arms; *names; names++) {
        for (int checker = 0; checker < CHECK_COUNT; checker++) {
            absent |= (uint64_t)(strcmp(check_info((enum check_judge)checker)->name, *names) == 0) << checker;
        }
    }
    absent &= campaign_checkers_absent(tally->checkers);
    if (absent == 0 || tally->runs == tally->inapplicable) {
        return false;
    }
    char text[CAMPAIGN_CHECKERS_TEXT_MAX];
    uint64_t unsupported = absent & tally->checkers.unsupported;
    /* Another seed may draw a configuration that enables it. */
    out->state = unsupported ? CAMPAIGN_UNMET : judge(tally, false);
    (void)snprintf(out->sentence, sizeof out->sentence, "arms: these checkers %s: %.330s",
                   unsupported ? "cannot run on this target" : "are disabled",
                   campaign_checkers_names(unsupported ? unsupported : absent, text));
    return true;
}

static void judge_shows(const struct campaign_tally *tally, struct campaign_demand *out)
{
    out->state = judge(tally, tally->shown > 0);
    int used = snprintf(out->sentence, sizeof out->sentence, "shows");
    for (const char *const *name = tally->scenario->shows; *name; name++) {
        size_t left = sizeof out->sentence - (size_t)used;
        int more = snprintf(out->sentence + used, left, " %s", *name);
        if (more < 0 || (size_t)more >= left) {
            return;
        }
        used += more;
    }
    (void)snprintf(out->sentence + used, sizeof out->sentence - (size_t)used,
                   ": seen in %" PRIu64 " of %" PRIu64 " seeds", tally->shown, tally->runs);
}

void campaign_demand_get(const struct campaign_tally *tally, size_t slot, struct campaign_demand *out)
{
    out->plain_at = 0;
    assert(slot < campaign_demand_count(tally));
    *out = (struct campaign_demand){0};
    if (has_arms(tally)) {
        if (slot == 0) {
            if (!demands_absent(tally, out)) {
                judge_arms(tally, out);
            }
            return;
        }
        slot--;
    }
    if (slot < tally->sometimes_count) {
        judge_sometimes(tally, &tally->sometimes[slot], out);
        return;
    }
    slot -= tally->sometimes_count;
    if (has_shows(tally)) {
        if (slot == 0) {
            judge_shows(tally, out);
            return;
        }
        slot--;
    }
    const struct script_expect *expect = &tally->scenario->expects[slot];
    out->state = campaign_expect_state(tally, expect);
    campaign_expect_say(tally, expect, out->sentence, sizeof out->sentence);
}

bool campaign_demand_is_sure(const struct campaign_tally *tally)
{
    struct campaign_demand demand;
    size_t rows = tally->scenario->expect_count;
    for (size_t i = 0; i + rows < campaign_demand_count(tally); i++) {
        campaign_demand_get(tally, i, &demand);
        if (demand.state == CAMPAIGN_OPEN) {
            return false;
        }
    }
    for (size_t i = 0; i < rows; i++) {
        if (!campaign_expect_is_sure(tally, &tally->scenario->expects[i])) {
            return false;
        }
    }
    return true;
}
