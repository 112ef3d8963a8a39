/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/modes/described.h"

#include "sim/campaign/command_line.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/modes/measured.h"
#include "sim/campaign/print.h"
#include "sim/campaign/text.h"
#include "sim/campaign/text_stream.h"

#include <stdlib.h>
#include <string.h>

static double worst_of(const struct campaign_tally *tally, const char *metric)
{
    return campaign_measured_of(tally, metric).worst;
}

bool campaign_is_described(const struct campaign_tally *tally)
{
    return campaign_tally_metric(tally, "repaired_write_gap") != NULL;
}

void campaign_print_described(FILE *out, const struct campaign_tally *tally)
{
    struct campaign_measured elections = campaign_measured_of(tally, "needless_elections");
    if (elections.count > 0) {
        fprintf(out, "Writes took %.0f ms, and %.0f ms at p99; %zu of %zu runs had needless elections. ",
                1000 * campaign_measured_of(tally, "median_write_latency").median,
                1000 * campaign_measured_of(tally, "write_latency").median, elections.positive_count,
                elections.count);
    }

    struct campaign_measured replacement = campaign_measured_of(tally, "replacement_time");
    if (replacement.count > 0) {
        fprintf(out, "The new member served after %s (worst: %s). ",
                campaign_seconds(replacement.median).text, campaign_seconds(replacement.worst).text);
    }
    if (worst_of(tally, "quorum_lost") > 0) {
        fputs("That takes the quorum, so writes stop until the site is back. ", out);
    }
}

/* --- the sweep --- */

static bool is_setting(const struct campaign_tally *tally)
{
    return tally->scenario->is_experiment && campaign_tally_metric(tally, "objectives_stated");
}

/* A run that ended early has not met them. */
static bool meets_objectives(const struct campaign_tally *tally)
{
    struct campaign_measured missed = campaign_measured_of(tally, "objectives_missed");
    bool has_doubt = tally->violated + tally->unjudged + tally->wrong > 0;
    return is_setting(tally) && missed.count == tally->runs && missed.worst == 0 && !has_doubt;
}

bool campaign_lacks_timeouts(const struct campaign *campaign)
{
    bool has_missed = false;
    for (size_t i = 0; i < campaign->tally_count; i++) {
        if (!is_setting(&campaign->tallies[i]) || worst_of(&campaign->tallies[i], "objectives_missed") == 0) {
            return false;
        }
        has_missed = true;
    }
    return has_missed;
}

static double elections_of(const struct campaign_tally *tally)
{
    return campaign_expect_found(tally,
                                 &(struct script_expect){.stat = "mean", .of = "elections_per_minute"});
}

/* Of those with the fewest needless elections, the middle one has a margin in both directions. */
static const struct campaign_tally *choose_setting(const struct campaign *campaign)
{
    size_t *slots = campaign_alloc(campaign->tally_count * sizeof *slots);
    size_t count = 0;
    for (size_t i = 0; i < campaign->tally_count; i++) {
        if (!meets_objectives(&campaign->tallies[i])) {
            continue;
        }
        double excess =
            count == 0 ? 0 : elections_of(&campaign->tallies[i]) - elections_of(&campaign->tallies[slots[0]]);
        if (excess < 0) {
            count = 0;
        }
        if (excess <= 0) {
            slots[count++] = i;
        }
    }

    const struct campaign_tally *chosen = count > 0 ? &campaign->tallies[slots[count / 2]] : NULL;
    free(slots);
    return chosen;
}

static void print_confirmation(FILE *out, const struct campaign_plan_options *plan,
                               const struct campaign_tally *chosen)
{
    struct campaign_plan_options real = *plan;
    real.server = plan->server ? plan->server : "etcd";
    real.core = NULL;
    real.core_options = NULL;

    fputs("Confirm one of them on the real server with\n  ", out);
    campaign_print_program(out);
    fputs(" run", out);
    campaign_print_core(out, &real);
    for (uint32_t i = 0; i < plan->param_count; i++) {
        const struct script_param *param = &plan->params[i];
        if (strcmp(param->name, "heartbeat") != 0 && strcmp(param->name, "election") != 0) {
            fputs(" --param ", out);
            campaign_print_quoted(out, param->name);
            fputc('=', out);
            campaign_print_quoted(out, param->value);
        }
    }
    fprintf(out, " --param heartbeat=%.0fms --param election=%.0fms\n\n",
            1000 * worst_of(chosen, "heartbeat_time"), 1000 * worst_of(chosen, "election_time"));
}

static void print_misses(FILE *out, const struct campaign *campaign)
{
    static const char prefix[] = "missed_";
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        const struct campaign_tally *tally = &campaign->tallies[slot];
        for (size_t i = 0; i < tally->metric_count; i++) {
            const char *name = tally->metrics[i].name;
            if (strncmp(name, prefix, strlen(prefix)) == 0) {
                fprintf(out, "  election %.0f ms missed %s, with %.3g\n",
                        1000 * worst_of(tally, "election_time"), name + strlen(prefix),
                        worst_of(tally, name));
            }
        }
    }
    fputc('\n', out);
}

void campaign_print_timeouts(FILE *out, const struct campaign *campaign)
{
    if (campaign->tally_count == 0 || !is_setting(&campaign->tallies[0])) {
        return;
    }

    const struct campaign_tally *chosen = choose_setting(campaign);
    if (!chosen) {
        bool is_quorum_lost = worst_of(&campaign->tallies[0], "quorum_lost") > 0;
        fprintf(out, "\nNo setting met the objectives in all of its runs%s.\n",
                is_quorum_lost ? ": a single failure takes the quorum" : "");
        print_misses(out, campaign);
        return;
    }

    bool has_objectives = worst_of(chosen, "objectives_stated") > 0;
    fprintf(out, "\n%s in all of their runs:\n",
            has_objectives ? "These settings met the objectives"
                           : "The description has no objectives. These settings had no needless election");
    for (const struct campaign_tally *tally = campaign->tallies;
         tally < campaign->tallies + campaign->tally_count; tally++) {
        if (meets_objectives(tally)) {
            fprintf(out,
                    "  heartbeat %.0f ms, election %.0f ms: failover within %s, %.2g needless elections a "
                    "minute\n",
                    1000 * worst_of(tally, "heartbeat_time"), 1000 * worst_of(tally, "election_time"),
                    campaign_seconds(worst_of(tally, "failover_time")).text, elections_of(tally));
        }
    }
    print_confirmation(out, &campaign->options->plan, chosen);
}

char *campaign_timeouts_text(const struct campaign *campaign)
{
    struct campaign_text_stream stream;
    campaign_print_timeouts(campaign_text_open(&stream), campaign);
    return campaign_text_close(&stream);
}
