/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/modes/observed.h"

#include "sim/campaign/modes/changes.h"
#include "sim/campaign/modes/objectives.h"
#include "sim/campaign/statistics/expect.h"

#include <math.h>

enum { AGREEMENT_FACTOR = 3 }; /* The estimate is good to about this. */

static double median_of(const struct campaign_tally *tally, const char *metric)
{
    return campaign_measured_of(tally, metric).median;
}

static double seen_per_day(const struct campaign_tally *tally)
{
    return median_of(tally, "page_leader_changes") / median_of(tally, "page_days");
}

/* With the timeout and the disks that the real cluster had. */
static bool do_disks_explain(const struct campaign_tally *tally)
{
    return seen_per_day(tally) <= AGREEMENT_FACTOR * median_of(tally, "usual_timeout_elections_per_day");
}

bool campaign_is_contradicted(const struct campaign_tally *tally)
{
    const struct campaign_objective *rate = &campaign_objectives[CAMPAIGN_OBJECTIVE_ELECTION_RATE];
    struct campaign_result_of result = campaign_result_of(tally, rate);
    const struct script_expect *bound = campaign_objective_bound(tally, rate);
    if (bound) {
        result.limit = bound->max;
        result.is_missed = campaign_objective_is_missed(tally, rate);
    }

    bool is_clearly_above =
        !isnan(result.limit) && median_of(tally, "page_elections_per_day_low") > result.limit;
    if (!is_clearly_above || result.is_missed) {
        return false;
    }
    return median_of(tally, "is_as_observed") > 0 || !do_disks_explain(tally);
}

const struct campaign_tally *campaign_find_contradicted(const struct campaign *campaign)
{
    /* In a sweep, another size or a lucky short run says nothing against a baseline that shows the real elections. */
    const struct campaign_tally *baseline = campaign_baseline(campaign);
    for (const struct campaign_tally *tally = campaign->tallies;
         tally < campaign->tallies + campaign->tally_count; tally++) {
        bool is_change = baseline && tally != baseline;
        if (campaign_is_contradicted(tally) && !(is_change && do_disks_explain(tally))) {
            return tally;
        }
    }
    return NULL;
}

const char *const *campaign_cluster_problems(const struct campaign *campaign)
{
    static const char *const none[] = {NULL};
    const char *const *problems =
        campaign->tally_count > 0 ? campaign->tallies[0].scenario->cluster_problems : NULL;
    return problems ? problems : none;
}

/* Whether an objective for the daily rate rests on a moment of log. */
static bool is_rate_unfounded(const struct campaign *campaign)
{
    const struct campaign_objective *rate = &campaign_objectives[CAMPAIGN_OBJECTIVE_ELECTION_RATE];
    for (const struct campaign_tally *tally = campaign->tallies;
         tally < campaign->tallies + campaign->tally_count; tally++) {
        if (campaign_tally_metric(tally, "log_is_too_short") && campaign_objective_bound(tally, rate)) {
            return true;
        }
    }
    return false;
}

struct script_diagnosis campaign_cluster_diagnosis(const struct campaign *campaign)
{
    static const char *const none[] = {NULL};
    struct script_diagnosis diagnosis = {0};
    if (campaign->tally_count > 0) {
        diagnosis = campaign->tallies[0].scenario->cluster_diagnosis;
    }
    if (!diagnosis.doubts) {
        diagnosis.doubts = none;
    }

    const char *problem = campaign_cluster_problems(campaign)[0];
    if (!problem && !diagnosis.doubts[0] && diagnosis.is_disk_assumed && is_rate_unfounded(campaign)) {
        static const char *const too_short[] = {
            "The logs cover too little time to prove a daily rate of elections. "
            "Save longer logs, add each member's metrics, or state disk.sync.",
            NULL};
        diagnosis.doubts = too_short;
    }
    if (problem && !diagnosis.headline) { /* A results file of 0.9.0 has only the problems. */
        diagnosis.headline = "Your cluster is broken";
    } else if (diagnosis.doubts[0]) {
        diagnosis.headline = "The logs do not show that your cluster works well";
    }
    if (!diagnosis.sentence) {
        diagnosis.sentence = problem ? problem : diagnosis.doubts[0];
    }
    return diagnosis;
}

/* A count of a few has a wide interval of its own, so one more on either side is allowed. */
void campaign_print_observed(FILE *out, const struct campaign_tally *tally, double per_day)
{
    double days = median_of(tally, "page_days");
    double seen = median_of(tally, "page_leader_changes");
    bool is_log = median_of(tally, "page_is_log") > 0;
    if (days == 0 || (days < 1 && seen == 0)) {
        return;
    }

    fprintf(out, " Your %s show %s leader changes a day", is_log ? "logs" : "metrics",
            campaign_two_digits(seen / days).text);
    bool is_explained = seen <= AGREEMENT_FACTOR * per_day * days && !campaign_is_contradicted(tally);
    bool is_few = campaign_tally_metric(tally, "page_elections_per_day_low") &&
                  median_of(tally, "page_elections_per_day_low") == 0;
    double election = median_of(tally, "page_election_time");
    if (!is_explained && is_few) {
        fprintf(out, ", but only %.0f in all, as a start or a rolling restart can cause.", seen);
    } else if (!is_explained && do_disks_explain(tally) && !campaign_is_contradicted(tally)) {
        fprintf(out, "; with %s%s and any leader, these disks cause about %s.",
                election > 0 && election != 1 ? "a timeout of " : "etcd's default timeout",
                election > 0 && election != 1 ? campaign_duration(election).text : "",
                campaign_two_digits(median_of(tally, "usual_timeout_elections_per_day")).text);
    } else if (!is_explained) {
        fprintf(
            out,
            "; the disk does not explain them, so look for restarts, the network or starved processors%s.",
            is_log ? ", at the times of the incidents above" : ", and give the members' logs to --cluster");
    } else if (per_day * days > AGREEMENT_FACTOR * (seen + 1)) {
        fputs(", far fewer; that member may seldom have led, or have run with longer timeouts.", out);
    } else {
        fputs(".", out);
    }
}
