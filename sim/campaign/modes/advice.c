/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/modes/advice.h"

#include "sim/base/memory.h"
#include "sim/campaign/claims.h"
#include "sim/campaign/modes/answer.h"
#include "sim/campaign/modes/changes.h"
#include "sim/campaign/modes/described.h"
#include "sim/campaign/modes/observed.h"
#include "sim/campaign/text.h"
#include "sim/campaign/text_stream.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define CHANGE_METRIC "change: " /* The name of the change follows. */
#define MUCH_WORSE 1.5           /* Times the baseline's figure. */

enum { TIMEOUT_COLUMNS = 9, FIGURE_COLUMNS = 20 };

static const struct campaign_tally *end_of(const struct campaign *campaign)
{
    return campaign->tallies + campaign->tally_count;
}

static double worst_of(const struct campaign_tally *tally, const char *metric)
{
    return campaign_measured_of(tally, metric).worst;
}

bool campaign_lacks_timeouts(const struct campaign *campaign)
{
    bool has_missed = false;
    for (const struct campaign_tally *tally = campaign->tallies; tally < end_of(campaign); tally++) {
        if (!campaign_is_setting(tally) ||
            (campaign_is_timeouts(tally) && worst_of(tally, "objectives_missed") == 0)) {
            return false;
        }
        has_missed |= worst_of(tally, "objectives_missed") > 0;
    }
    return has_missed;
}

/* --- the table of timeouts --- */

static bool has_column(const struct campaign *campaign, const struct campaign_objective *objective)
{
    bool has_figure = false;
    for (const struct campaign_tally *tally = campaign->tallies; tally < end_of(campaign); tally++) {
        has_figure |= !isnan(campaign_result_of(tally, objective).figure);
    }
    return has_figure;
}

static int width_of(const struct campaign_objective *objective)
{
    int width = (int)strlen(objective->label);
    return width > FIGURE_COLUMNS ? width : FIGURE_COLUMNS;
}

static double limit_of(const struct campaign *campaign, const struct campaign_objective *objective)
{
    double limit = NAN;
    for (const struct campaign_tally *tally = campaign->tallies; tally < end_of(campaign); tally++) {
        limit = fmax(limit, campaign_result_of(tally, objective).limit);
    }
    return limit;
}

enum line { LABELS, LIMITS, FIGURES };

static void print_cell(FILE *out, const struct campaign *campaign, const struct campaign_tally *tally,
                       const struct campaign_objective *objective, enum line line)
{
    char text[64] = "";
    if (line == LABELS) {
        (void)snprintf(text, sizeof text, "%s", objective->label);
    } else if (line == LIMITS && !isnan(limit_of(campaign, objective))) {
        (void)snprintf(text, sizeof text, "(at most %s)",
                       objective->format(limit_of(campaign, objective)).text);
    } else if (line == FIGURES) {
        struct campaign_result_of result = campaign_result_of(tally, objective);
        (void)snprintf(text, sizeof text, "%s%s",
                       isnan(result.figure) ? "-" : objective->format(result.figure).text,
                       result.is_missed ? " missed" : "");
    }
    fprintf(out, "%-*s  ", width_of(objective), text);
}

/* What the cells do not show. */
static const char *remark_on(const struct campaign_tally *tally)
{
    if (tally->violated + tally->unjudged + tally->wrong > 0) {
        return "a run did not hold";
    }
    if (!campaign_tally_metric(tally, "failover_time")) {
        return "no leader";
    }
    if (worst_of(tally, "members_not_serving") > 0) {
        return "does not recover";
    }
    return worst_of(tally, "is_described") > 0 ? "as described" : "";
}

/* `tally` is NULL for the head. */
static void print_line(FILE *out, const struct campaign *campaign, const struct campaign_tally *tally,
                       enum line line)
{
    static const char *const heads[][2] = {[LABELS] = {"election", ""}, [LIMITS] = {"timeout", "heartbeat"}};
    struct campaign_text_stream stream;
    FILE *row = campaign_text_open(&stream);
    fprintf(row, "  %-*s  %-*s  ", TIMEOUT_COLUMNS,
            tally ? campaign_duration(worst_of(tally, "election_time")).text : heads[line][0],
            TIMEOUT_COLUMNS,
            tally ? campaign_duration(worst_of(tally, "heartbeat_time")).text : heads[line][1]);
    for (size_t i = 0; i < CAMPAIGN_OBJECTIVE_COUNT; i++) {
        if (has_column(campaign, &campaign_objectives[i])) {
            print_cell(row, campaign, tally, &campaign_objectives[i], line);
        }
    }
    /* A results file of 0.7.0 has only this rate. */
    if (tally && campaign_tally_metric(tally, "elections_per_minute") &&
        !campaign_tally_metric(tally, "needless_elections_per_day")) {
        fprintf(row, "%g needless elections a minute  ", worst_of(tally, "elections_per_minute"));
    }
    fputs(tally ? remark_on(tally) : "", row);

    char *text = campaign_text_close(&stream);
    size_t size = strlen(text);
    while (size > 0 && text[size - 1] == ' ') {
        size--;
    }
    fprintf(out, "%.*s\n", (int)size, text);
    free(text);
}

static void print_table(FILE *out, const struct campaign *campaign)
{
    print_line(out, campaign, NULL, LABELS);
    print_line(out, campaign, NULL, LIMITS);
    for (const struct campaign_tally *tally = campaign->tallies; tally < end_of(campaign); tally++) {
        if (campaign_is_timeouts(tally)) {
            print_line(out, campaign, tally, FIGURES);
        }
    }
    fputc('\n', out);
}

/* --- the timeouts to choose --- */

static double elections_of(const struct campaign_tally *tally)
{
    double per_day = campaign_result_of(tally, &campaign_objectives[CAMPAIGN_OBJECTIVE_ELECTION_RATE]).figure;
    return isnan(per_day) ? worst_of(tally, "elections_per_minute")
                          : per_day; /* Of a results file of 0.7.0. */
}

/* How far the timeouts are from the baseline's, as a ratio. */
static double distance_of(const struct campaign_tally *tally, const struct campaign_tally *baseline)
{
    double ratio = baseline ? worst_of(tally, "election_time") / worst_of(baseline, "election_time") : 1;
    return fmax(ratio, 1 / ratio);
}

/* The cluster's own timeouts if they meet the objectives. Otherwise, of those that do, the ones with the fewest needless
 * elections, and of those the smallest change. */
static const struct campaign_tally *choose_timeouts(const struct campaign *campaign)
{
    const struct campaign_tally *baseline = campaign_baseline(campaign);
    if (baseline && campaign_meets_objectives(baseline)) {
        return baseline;
    }

    const struct campaign_tally *chosen = NULL;
    for (const struct campaign_tally *tally = campaign->tallies; tally < end_of(campaign); tally++) {
        if (!campaign_is_timeouts(tally) || !campaign_meets_objectives(tally)) {
            continue;
        }
        double excess = chosen ? elections_of(tally) - elections_of(chosen) : -1;
        if (excess < 0 || (excess == 0 && distance_of(tally, baseline) <= distance_of(chosen, baseline))) {
            chosen = tally;
        }
    }
    return chosen;
}

static void print_contradiction(FILE *out, const struct campaign_tally *tally)
{
    struct campaign_text_stream stream;
    FILE *sentences = campaign_text_open(&stream);
    fputs("No change is proposed, since the simulation lacks the cause of the real leader changes.",
          sentences);
    campaign_print_observed(sentences, tally, elections_of(tally));

    char *text = campaign_text_close(&stream);
    campaign_print_wrapped(out, text, 0);
    fputc('\n', out);
    free(text);
}

static void print_confirmation(FILE *out, const struct campaign_plan_options *plan,
                               const struct campaign_tally *chosen)
{
    struct campaign_plan_options real = *plan;
    real.server = plan->server ? plan->server : "etcd";
    real.core = NULL;
    real.core_options = NULL;

    fputs("Confirm these timeouts on the real server with\n  ", out);
    campaign_print_described_command(out, "run", &real,
                                     (const char *[]){"heartbeat", "election", "changes", NULL});
    fprintf(out, " --param heartbeat=%.0fms --param election=%.0fms\n",
            1000 * worst_of(chosen, "heartbeat_time"), 1000 * worst_of(chosen, "election_time"));
}

/* --- the changes that help --- */

static void print_name(FILE *out, const struct campaign_tally *change)
{
    if (campaign_is_timeouts(change)) {
        fprintf(out, "an election timeout of %s, with a heartbeat of %s",
                campaign_duration(worst_of(change, "election_time")).text,
                campaign_duration(worst_of(change, "heartbeat_time")).text);
    }
    for (size_t i = 0; i < change->metric_count; i++) {
        if (strncmp(change->metrics[i].name, CHANGE_METRIC, strlen(CHANGE_METRIC)) == 0) {
            fputs(change->metrics[i].name + strlen(CHANGE_METRIC), out);
        }
    }
}

/* NULL if the difference is not worth a line. */
static const char *effect_of(struct campaign_result_of before, struct campaign_result_of after)
{
    if (isnan(before.figure) || isnan(after.figure)) {
        return NULL;
    }
    if (before.is_missed) {
        return after.is_missed ? "still misses" : "cures";
    }
    if (after.is_missed) {
        return "now misses";
    }
    return after.figure > MUCH_WORSE * before.figure ? "worsens" : NULL;
}

static void print_change(FILE *out, const struct campaign_tally *change,
                         const struct campaign_tally *baseline)
{
    struct campaign_text_stream name;
    print_name(campaign_text_open(&name), change);
    char *text = campaign_text_close(&name);
    campaign_print_wrapped(out, text, 2);
    free(text);

    if (campaign_loses_quorum(baseline)) {
        fprintf(out, "      %-13s a single failure takes the quorum\n",
                campaign_loses_quorum(change) ? "still" : "no longer");
    }
    for (const struct campaign_objective *objective = campaign_objectives;
         objective < campaign_objectives + CAMPAIGN_OBJECTIVE_COUNT; objective++) {
        struct campaign_result_of before = campaign_result_of(baseline, objective);
        struct campaign_result_of after = campaign_result_of(change, objective);
        if (effect_of(before, after)) {
            fprintf(out, "      %-13s %s: %s -> %s\n", effect_of(before, after), objective->label,
                    objective->format(before.figure).text, objective->format(after.figure).text);
        }
    }
    if (worst_of(change, "members_not_serving") > 0) {
        fputs("      in some run, a member did not recover\n", out);
    }
}

/* The table has all timeouts, so of those only one for each objective is named here. */
static bool is_partial_cure(const struct campaign *campaign, const struct campaign_tally *change,
                            const struct campaign_tally *baseline)
{
    bool is_named = !campaign_is_timeouts(change);
    for (size_t i = 0; i < CAMPAIGN_OBJECTIVE_COUNT; i++) {
        is_named |= campaign_nearest_cure(campaign, baseline, &campaign_objectives[i]) == change;
    }
    return is_named && campaign_change_helps(change, baseline) && !campaign_meets_objectives(change);
}

static bool is_combination(const struct campaign_tally *change)
{
    return worst_of(change, "change_kind") < 0;
}

/* Changes together are named only if no single one is enough. Returns how many have been printed. */
static size_t print_cures(FILE *out, const struct campaign *campaign, const struct campaign_tally *baseline)
{
    const struct campaign_tally *chosen = choose_timeouts(campaign);
    size_t count = 0;
    for (int wants_combinations = 0; wants_combinations <= 1 && count == 0; wants_combinations++) {
        for (const struct campaign_tally *change = campaign->tallies; change < end_of(campaign); change++) {
            bool is_named = !campaign_is_timeouts(change) || (chosen && change == chosen);
            if (is_named && is_combination(change) == wants_combinations &&
                campaign_meets_objectives(change)) {
                fputs(count++ == 0 ? "Each of these meets the objectives:\n" : "", out);
                print_change(out, change, baseline);
            }
        }
    }
    return count;
}

static void print_changes(FILE *out, const struct campaign *campaign, const struct campaign_tally *baseline)
{
    size_t cure_count = print_cures(out, campaign, baseline);

    size_t partial_count = 0;
    for (const struct campaign_tally *change = campaign->tallies; change < end_of(campaign); change++) {
        if (is_partial_cure(campaign, change, baseline) && !(cure_count > 0 && is_combination(change))) {
            fputs(partial_count++ == 0 ? "These help, but are not enough:\n" : "", out);
            print_change(out, change, baseline);
        }
    }

    size_t useless_count = 0;
    for (const struct campaign_tally *change = campaign->tallies; change < end_of(campaign); change++) {
        if (campaign_is_setting(change) && !campaign_is_timeouts(change) &&
            !campaign_change_helps(change, baseline)) {
            fputs(useless_count++ == 0 ? "These do not help:\n  " : "  ", out);
            print_name(out, change);
            fputc('\n', out);
        }
    }
    if (cure_count + partial_count == 0) {
        fputs("None of the changes that were tried helps.\n", out);
    }
}

void campaign_print_timeouts(FILE *out, const struct campaign *campaign)
{
    if (campaign->tally_count == 0 || !campaign_is_setting(&campaign->tallies[0])) {
        return;
    }
    const struct campaign_tally *first = &campaign->tallies[0];
    const struct campaign_tally *baseline = campaign_baseline(campaign);
    const struct campaign_tally *chosen = choose_timeouts(campaign);

    fputc('\n', out);
    if (campaign_print_diagnosis(out, campaign)) {
        return;
    }
    campaign_print_cluster(out, campaign, baseline ? baseline->scenario->cluster_summary : NULL);
    if (worst_of(first, "objectives_stated") == 0) {
        fputs("The description has no objectives, so the sweep asks for no needless election.\n", out);
    }
    print_table(out, campaign);

    const struct campaign_tally *contradicted = campaign_find_contradicted(campaign);
    if (contradicted) {
        print_contradiction(out, baseline ? baseline : contradicted);
        return;
    }

    if (!chosen) {
        fprintf(out, "No timeouts met the objectives in all of their runs%s.\n",
                campaign_loses_quorum(baseline ? baseline : first) ? ": a single failure takes the quorum"
                                                                   : "");
    }
    if (baseline && !campaign_meets_objectives(baseline)) {
        print_changes(out, campaign, baseline);
    } else if (baseline && campaign_cluster_diagnosis(campaign).doubts[0]) {
        fputs("The simulated cluster needs no change, but the real one is not judged.\n", out);
    } else if (baseline) {
        fputs("The cluster meets the objectives as described, so it needs no change.\n", out);
    } else if (chosen) {
        fputs("Of the timeouts that were tried, these meet the objectives with the fewest elections:\n  ",
              out);
        print_name(out, chosen);
        fputc('\n', out);
    }
    if (chosen) {
        print_confirmation(out, &campaign->options->plan, chosen);
    }
    fputc('\n', out);
}

char *campaign_timeouts_text(const struct campaign *campaign)
{
    struct campaign_text_stream stream;
    campaign_print_timeouts(campaign_text_open(&stream), campaign);
    return campaign_text_close(&stream);
}
