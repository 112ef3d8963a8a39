/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/modes/changes.h"

#include "sim/campaign/statistics/expect.h"
#include "sim/campaign/text_stream.h"

#include <math.h>
#include <stdlib.h>

#define MUCH_CLOSER 0.5 /* Of the baseline's figure. The worst of twenty runs varies by less. */

enum { TIMEOUTS_KIND = 0, KINDS_MAX = 8 };

static double worst_of(const struct campaign_tally *tally, const char *metric)
{
    return campaign_measured_of(tally, metric).worst;
}

static struct campaign_measured prefixed(const struct campaign_tally *tally, const char *prefix,
                                         const char *name)
{
    char metric[64];
    (void)snprintf(metric, sizeof metric, "%s_%s", prefix, name);
    return campaign_measured_of(tally, metric);
}

bool campaign_is_setting(const struct campaign_tally *tally)
{
    return tally->scenario->is_experiment && campaign_tally_metric(tally, "objectives_stated");
}

bool campaign_is_timeouts(const struct campaign_tally *tally)
{
    return campaign_is_setting(tally) && worst_of(tally, "change_kind") == TIMEOUTS_KIND;
}

bool campaign_meets_objectives(const struct campaign_tally *tally)
{
    struct campaign_measured missed = campaign_measured_of(tally, "objectives_missed");
    bool has_doubt = tally->violated + tally->unjudged + tally->wrong > 0;
    return campaign_is_setting(tally) && missed.count == tally->runs && missed.worst == 0 && !has_doubt;
}

bool campaign_loses_quorum(const struct campaign_tally *tally)
{
    return worst_of(tally, "quorum_lost") > 0;
}

struct campaign_result_of campaign_result_of(const struct campaign_tally *tally,
                                             const struct campaign_objective *objective)
{
    struct campaign_measured limit = prefixed(tally, "limit", objective->name);
    struct campaign_measured missed = prefixed(tally, "missed", objective->name);
    struct campaign_measured figure = missed.count > 0 ? missed : prefixed(tally, "figure", objective->name);
    struct campaign_result_of result = {.figure = figure.count > 0 ? figure.worst : NAN,
                                        .limit = limit.count > 0 ? limit.worst : NAN,
                                        .is_missed = missed.count > 0};

    /* These two are measured even if they are no objectives. */
    if (objective == &campaign_objectives[CAMPAIGN_OBJECTIVE_ELECTION_RATE]) {
        result.figure =
            campaign_expect_found(tally, &(struct script_expect){.stat = "mean", .of = objective->name});
    } else if (objective == &campaign_objectives[CAMPAIGN_OBJECTIVE_WRITE_GAP]) {
        result.figure =
            campaign_expect_found(tally, &(struct script_expect){.stat = "max", .of = "failover_time"});
    }
    return result;
}

const struct campaign_tally *campaign_baseline(const struct campaign *campaign)
{
    for (size_t i = 0; i < campaign->tally_count; i++) {
        if (campaign_is_setting(&campaign->tallies[i]) &&
            worst_of(&campaign->tallies[i], "is_described") > 0) {
            return &campaign->tallies[i];
        }
    }
    return NULL;
}

bool campaign_change_helps(const struct campaign_tally *change, const struct campaign_tally *baseline)
{
    bool is_measured = campaign_measured_of(change, "quorum_lost").count == change->runs;
    bool does_help = campaign_meets_objectives(change) ||
                     (campaign_loses_quorum(baseline) && !campaign_loses_quorum(change));
    for (size_t i = 0; i < CAMPAIGN_OBJECTIVE_COUNT; i++) {
        struct campaign_result_of before = campaign_result_of(baseline, &campaign_objectives[i]);
        struct campaign_result_of after = campaign_result_of(change, &campaign_objectives[i]);
        does_help |= before.is_missed && (!after.is_missed || after.figure < MUCH_CLOSER * before.figure);
    }
    return is_measured && does_help;
}

static double distance_of(const struct campaign_tally *tally, const struct campaign_tally *baseline)
{
    double ratio = worst_of(tally, "election_time") / worst_of(baseline, "election_time");
    return ratio > 1 ? ratio : 1 / ratio;
}

const struct campaign_tally *campaign_nearest_cure(const struct campaign *campaign,
                                                   const struct campaign_tally *baseline,
                                                   const struct campaign_objective *objective)
{
    const struct campaign_tally *nearest = NULL;
    for (const struct campaign_tally *tally = campaign->tallies;
         tally < campaign->tallies + campaign->tally_count; tally++) {
        bool is_cure = campaign_is_timeouts(tally) && campaign_change_helps(tally, baseline) &&
                       campaign_result_of(baseline, objective).is_missed &&
                       !campaign_result_of(tally, objective).is_missed;
        if (is_cure && (!nearest || distance_of(tally, baseline) < distance_of(nearest, baseline))) {
            nearest = tally;
        }
    }
    return nearest;
}

/* --- changes together --- */

/* Each missed objective counts 1, and up to a half more, the less it has improved. */
static double shortfall_of(const struct campaign_tally *change, const struct campaign_tally *baseline)
{
    double shortfall = campaign_loses_quorum(change);
    for (size_t i = 0; i < CAMPAIGN_OBJECTIVE_COUNT; i++) {
        struct campaign_result_of after = campaign_result_of(change, &campaign_objectives[i]);
        if (after.is_missed) {
            shortfall +=
                1 + fmin(after.figure / campaign_result_of(baseline, &campaign_objectives[i]).figure, 1) / 2;
        }
    }
    return shortfall;
}

/* Prints "+NUMBER" for the best helpful change of each kind but the timeouts, and returns how many. */
static size_t print_best_changes(FILE *out, const struct campaign *campaign,
                                 const struct campaign_tally *baseline)
{
    size_t count = 0;
    for (int kind = TIMEOUTS_KIND + 1; kind < KINDS_MAX; kind++) {
        const struct campaign_tally *best = NULL;
        for (const struct campaign_tally *tally = campaign->tallies;
             tally < campaign->tallies + campaign->tally_count; tally++) {
            bool is_candidate =
                worst_of(tally, "change_kind") == kind && campaign_change_helps(tally, baseline);
            if (is_candidate && (!best || shortfall_of(tally, baseline) < shortfall_of(best, baseline))) {
                best = tally;
            }
        }
        if (best) {
            fprintf(out, "+%.0f", worst_of(best, "change_number"));
            count++;
        }
    }
    return count;
}

char *campaign_combine_changes(const struct campaign *campaign)
{
    struct campaign_text_stream best;
    struct campaign_text_stream combinations;
    const struct campaign_tally *baseline = campaign_baseline(campaign);
    (void)campaign_text_open(&best);
    size_t best_count = baseline ? print_best_changes(best.out, campaign, baseline) : 0;
    char *others = campaign_text_close(&best);

    FILE *out = campaign_text_open(&combinations);
    if (best_count > 1) {
        fprintf(out, ",%s", others + 1);
    }

    /* Short timeouts cure one objective and long ones another, so each objective proposes its own. */
    const struct campaign_tally *proposed[CAMPAIGN_OBJECTIVE_COUNT] = {NULL};
    for (size_t i = 0; i < CAMPAIGN_OBJECTIVE_COUNT && best_count > 0; i++) {
        proposed[i] = campaign_nearest_cure(campaign, baseline, &campaign_objectives[i]);
        bool is_new = proposed[i] != NULL;
        for (size_t earlier = 0; earlier < i; earlier++) {
            is_new &= proposed[earlier] != proposed[i];
        }
        if (is_new) {
            fprintf(out, ",%.0f%s", worst_of(proposed[i], "change_number"), others);
        }
    }
    free(others);
    return campaign_text_close(&combinations);
}
