/* Puts the metrics of c:measure_failure (sim/script/measure.lua) into one sentence. A clause whose metric no run
 * recorded is left out, or says that it is unknown where silence would read as good news. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/base/exhaustion.h"
#include "sim/campaign/modes/modes.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

struct figure {
    size_t count; /* 0 if no run recorded it. */
    size_t positive_count;
    double least;
    double median;
    double worst;
};

struct amount {
    char text[32];
};

static struct figure figure_of(const struct campaign_tally *tally, const char *name)
{
    const struct campaign_metric *metric = campaign_tally_metric(tally, name);
    if (!metric || metric->count == 0) {
        return (struct figure){0};
    }
    struct campaign_quantiles all;
    campaign_metric_quantiles(metric, &all);
    struct figure figure = {.count = metric->count, .least = all.min, .median = all.median, .worst = all.max};
    for (size_t i = 0; i < metric->count; i++) {
        figure.positive_count += metric->values[i] > 0;
    }
    return figure;
}

/* Clients sample a few times per second, so more digits would be noise. */
static struct amount seconds(double value)
{
    struct amount amount;
    (void)snprintf(amount.text, sizeof amount.text, "%.*f s", fabs(value) < 0.095 && value != 0 ? 2 : 1,
                   value);
    return amount;
}

static struct amount percent(double share)
{
    struct amount amount;
    bool is_near_end = (share > 0 && share < 0.01) || (share > 0.99 && share < 1);
    (void)snprintf(amount.text, sizeof amount.text, "%.*f %%", is_near_end ? 1 : 0, 100 * share);
    return amount;
}

static void print_figure(FILE *out, struct figure figure, struct amount (*format)(double value))
{
    fputs(format(figure.median).text, out);
    if (strcmp(format(figure.median).text, format(figure.worst).text) != 0) {
        fprintf(out, " (worst %s)", format(figure.worst).text);
    }
}

static void print_runs(FILE *out, struct figure figure)
{
    fprintf(out, " in %zu of %zu run%s", figure.positive_count, figure.count, figure.count == 1 ? "" : "s");
}

/* `unresumed` counts the runs whose measurement gave up, so that their gap is only a lower bound. */
static void print_gap(FILE *out, const char *subject, struct figure gap, struct figure unresumed)
{
    if (unresumed.worst > 0) {
        fprintf(out, "%s stopped, and had not resumed after %s", subject, seconds(gap.worst).text);
        print_runs(out, unresumed);
    } else if (gap.worst == 0) {
        fprintf(out, "%s never stopped", subject);
    } else if (gap.median == 0) {
        fprintf(out, "%s stopped", subject);
        print_runs(out, gap);
        fprintf(out, " (worst %s)", seconds(gap.worst).text);
    } else {
        fprintf(out, "%s stopped for ", subject);
        print_figure(out, gap, seconds);
    }
}

static void print_gaps(FILE *out, const struct campaign_tally *tally)
{
    struct figure writes = figure_of(tally, "write_gap");
    struct figure reads = figure_of(tally, "read_gap");
    struct figure unwritten = figure_of(tally, "writes_not_resumed");
    struct figure unread = figure_of(tally, "reads_not_resumed");
    if (reads.count > 0 && writes.worst == 0 && reads.worst == 0) {
        fputs("Writes and reads never stopped", out);
        return;
    }
    print_gap(out, "Writes", writes, unwritten);
    if (reads.median > 0 && writes.median > 0 && unwritten.worst == 0 && unread.worst == 0) {
        fputs(" and reads for ", out);
        print_figure(out, reads, seconds);
    } else if (reads.count > 0) {
        print_gap(out, " and reads", reads, unread);
    }
}

static void print_failures(FILE *out, const struct campaign_tally *tally)
{
    struct figure pinned = figure_of(tally, "pinned_failed_share");
    struct figure balanced = figure_of(tally, "balanced_failed_share");
    double duration = figure_of(tally, "fault_time").median;
    if (pinned.count == 0 || balanced.count == 0) {
        return;
    }
    if (duration < 1) {
        fputs("; just after the fault, ", out);
    } else {
        double longest = figure_of(tally, "fault_time").worst;
        fprintf(out, "; in the fault's %.3g s", duration);
        if (longest >= duration + 1) {
            fprintf(out, " (longest %.3g s)", longest);
        }
        fputs(", ", out);
    }
    if (pinned.worst == 0 && balanced.worst == 0) {
        fputs("no request failed", out);
        return;
    }
    print_figure(out, pinned, percent);
    fputs(" of requests failed for clients of one member each, and ", out);
    print_figure(out, balanced, percent);
    fputs(" for a client of all members", out);
}

/* Reading the writes back shows little if a fault had no effect, or the reads never reached the server. */
static bool is_durability_untested(const struct campaign_tally *tally)
{
    for (size_t i = 0; i < tally->limit_count; i++) {
        const struct check_limit *limit = &tally->limits[i].limit;
        uint64_t reads = CHECK_BIT(DURABILITY) | CHECK_BIT(EXPECT);
        if (limit->kind != CHECK_LIMIT_NOTE && limit->kind != CHECK_LIMIT_EXIT &&
            (limit->checkers & reads) == reads) {
            return true;
        }
    }
    return tally->unused_input != NULL;
}

static void print_losses(FILE *out, const struct campaign_tally *tally, size_t runs)
{
    struct figure lost = figure_of(tally, "writes_lost");
    bool has_failed_runs = tally->violated + tally->shown + tally->known > 0;
    if (lost.worst > 0) {
        fputs("; acknowledged writes were lost", out);
        print_runs(out, (struct figure){.count = runs, .positive_count = lost.positive_count});
        fprintf(out, " (worst %.0f write%s)", lost.worst, lost.worst == 1 ? "" : "s");
    }
    if (lost.count < runs) {
        fputs("; the writes could not be read back", out);
        print_runs(out, (struct figure){.count = runs, .positive_count = runs - lost.count});
    } else if (lost.worst == 0 && has_failed_runs) {
        fputs("; whether the failed runs lost writes is unknown", out);
    } else if (lost.worst == 0 && is_durability_untested(tally)) {
        fputs("; these runs cannot show whether writes would be lost", out);
    } else if (lost.worst == 0) {
        fputs("; no acknowledged write was lost", out);
    }
}

static void print_leases(FILE *out, const struct campaign_tally *tally)
{
    struct figure lost = figure_of(tally, "renewed_leases_lost");
    struct figure lasting = figure_of(tally, "leases_not_expired");
    struct figure overrun = figure_of(tally, "lease_overrun_time");
    if (lost.worst > 0) {
        fputs("; a lease that was being renewed was lost", out);
        print_runs(out, lost);
    } else if (lost.count > 0) {
        fputs("; a renewed lease survived", out);
    }
    const char *subject = lost.count > 0 ? ", and an unrenewed one" : "; an unrenewed lease";
    if (overrun.least < 0) {
        fprintf(out, "%s ended up to %s early", subject, seconds(-overrun.least).text);
    } else if (lasting.worst > 0) {
        fprintf(out, "%s was not seen to expire", subject);
        print_runs(out, lasting);
    } else if (overrun.count > 0) {
        fprintf(out, "%s outlived its TTL of %.0f s by ", subject, figure_of(tally, "lease_ttl_time").median);
        print_figure(out, overrun, seconds);
    }
}

static void print_recovery(FILE *out, struct figure recovery, struct figure missing, bool is_repaired)
{
    if (missing.worst > 0) {
        fputs("; some member did not return to full service", out);
        print_runs(out, missing);
    }
    if (recovery.count > 0) {
        fprintf(out, "%s every member was serving ", missing.worst > 0 ? ", and in the others" : ";");
        print_figure(out, recovery, seconds);
        fputs(is_repaired ? " after the repair" : " after the scenario's last action", out);
    }
}

/* The metrics come from the runs that got to the end of the measurement. */
static void print_unmeasured(FILE *out, const struct campaign_tally *tally)
{
    const struct {
        uint64_t count;
        const char *text;
    } kinds[] = {{tally->violated + tally->shown, "violated a guarantee"},
                 {tally->known, "met a known bug"},
                 {tally->unjudged + tally->wrong + tally->parted, "could not be judged"},
                 {figure_of(tally, "faults_missing").positive_count, "had no fault"},
                 {figure_of(tally, "faults_of_other_mode").positive_count,
                  "had another kind of failure than this one"},
                 {figure_of(tally, "faults_lasting").positive_count, "ended with the fault still in effect"}};
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
        if (kinds[i].count > 0) {
            fprintf(out, "%" PRIu64 " of %" PRIu64 " run%s %s. ", kinds[i].count, tally->runs,
                    tally->runs == 1 ? "" : "s", kinds[i].text);
        }
    }
}

char *campaign_mode_sentence(const struct campaign_tally *tally)
{
    char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);
    if (!out) {
        sim_out_of_memory();
    }
    struct figure writes = figure_of(tally, "write_gap");
    print_unmeasured(out, tally);
    if (writes.count > 0) {
        if (writes.count < tally->runs) {
            fputs("The figures cover only the runs that completed a measurement. ", out);
        }
        print_gaps(out, tally);
        if (figure_of(tally, "write_stops").median > 1) {
            fprintf(out, " (writes stopped %.0f times; this is the longest)",
                    figure_of(tally, "write_stops").median);
        }
        print_failures(out, tally);
        print_losses(out, tally, writes.count);
        print_leases(out, tally);
        print_recovery(out, figure_of(tally, "recovery_time"), figure_of(tally, "members_not_serving"),
                       figure_of(tally, "faults_lasting").worst == 0);
        fputs(".", out);
    } else if (tally->needs) {
        fprintf(out, "Not measured: %s.", tally->needs);
    } else {
        fputs("No run completed a measurement.", out);
    }
    if (fclose(out) != 0) {
        sim_out_of_memory();
    }
    return text;
}
