/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/modes/answer.h"

#include "sim/base/compare.h"
#include "sim/base/console.h"
#include "sim/base/memory.h"
#include "sim/campaign/claims.h"
#include "sim/campaign/command_line.h"
#include "sim/campaign/modes/described.h"
#include "sim/campaign/modes/objectives.h"
#include "sim/campaign/modes/observed.h"
#include "sim/campaign/statistics/expect.h"
#include "sim/campaign/text.h"
#include "sim/campaign/text_stream.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* servers/claims/modes.lua appends the name of a site or member. */
#define LEADER_LATENCY "latency with the leader at "

enum { INDENT = 2 };

bool campaign_measures_stalls(const struct campaign_tally *tally)
{
    return campaign_tally_metric(tally, "needless_elections_per_day_low") != NULL;
}

static double median_of(const struct campaign_tally *tally, const char *metric)
{
    return campaign_measured_of(tally, metric).median;
}

/* --- objectives --- */

static void print_failure(FILE *out, const struct campaign *campaign, const struct campaign_tally *tally)
{
    for (const struct campaign_mode *mode = campaign_modes; mode < campaign_modes + CAMPAIGN_MODE_COUNT;
         mode++) {
        if (!tally->scenario->failure_mode ||
            strcmp(tally->scenario->failure_mode, sim_failure_mode_name(mode->id)) != 0) {
            continue;
        }

        const char *title = campaign_row_title(tally);
        size_t slot = 0;
        (void)campaign_mode_next(campaign, mode, &slot);
        if (mode->id == SIM_MODE_NONE) {
            fputs(" without a fault", out);
        } else if (title && mode->id != SIM_MODE_BOOTSTRAP) {
            fprintf(out, " when %c%s", tolower((unsigned char)title[0]), title + (title[0] != '\0'));
        } else if (mode->id == SIM_MODE_SITE || campaign_mode_next(campaign, mode, &slot)) {
            fprintf(out, " when %s", tally->scenario->name);
        } else {
            fprintf(out, " when %c%s", tolower((unsigned char)mode->title[0]), mode->title + 1);
        }
        return;
    }
    fputs(" from the disks' stalls", out);
}

/* "0.0 %" reads like "0 %". */
static bool reads_alike(const char *a, const char *b)
{
    char *a_unit = NULL;
    char *b_unit = NULL;
    return strtod(a, &a_unit) == strtod(b, &b_unit) && strcmp(a_unit, b_unit) == 0;
}

static void print_miss(FILE *out, const struct campaign *campaign, const struct campaign_tally *tally,
                       const struct campaign_objective *objective)
{
    const struct script_expect *bound = campaign_objective_bound(tally, objective);
    bool is_other_metric = strcmp(bound->of, objective->name) != 0;
    bool is_election = objective <= &campaign_objectives[CAMPAIGN_OBJECTIVE_ELECTIONS];

    if (is_election && !campaign_measures_stalls(tally)) { /* Half a minute is too short for a rate. */
        struct campaign_measured elections = campaign_measured_of(tally, "needless_elections");
        fprintf(out, "some in %zu of %zu runs", elections.positive_count, elections.count);
    } else {
        struct campaign_amount found = objective->format(campaign_expect_found(tally, bound));
        struct campaign_amount limit = objective->format(bound->max);
        if (reads_alike(found.text, limit.text)) {
            fprintf(out, "just over %s", limit.text);
        } else {
            fputs(found.text, out);
        }
        fputs(is_other_metric ? " from the repair" : "", out);
    }
    print_failure(out, campaign, tally);
}

/* One objective of the description. `needless_elections = 0` bounds the rate too, so the two then count as one. */
struct standing {
    const struct script_expect *bound; /* NULL: the description has no such objective. */
    bool is_missed;
    bool is_unknown;
    bool is_contradicted; /* The runs meet it, but the operator's own count does not. */
};

static struct standing standing_of(const struct campaign *campaign,
                                   const struct campaign_objective *objective)
{
    struct standing standing = {0};
    for (const struct campaign_tally *tally = campaign->tallies;
         tally < campaign->tallies + campaign->tally_count; tally++) {
        const struct script_expect *bound = campaign_objective_bound(tally, objective);
        if (!bound || tally->runs == tally->inapplicable) {
            continue;
        }

        const char *completed = tally->scenario->failure_mode ? "faults_missing" : bound->of;
        bool is_complete = campaign_measured_of(tally, completed).count == tally->runs &&
                           !tally->unused_input &&
                           campaign_measured_of(tally, bound->of).count >= tally->runs;
        standing.bound = standing.bound && standing.bound->max < bound->max ? standing.bound : bound;
        standing.is_missed |= campaign_objective_is_missed(tally, objective);
        standing.is_contradicted |= objective <= &campaign_objectives[CAMPAIGN_OBJECTIVE_ELECTIONS] &&
                                    campaign_is_contradicted(tally);
        standing.is_unknown |= !is_complete || standing.is_contradicted;
    }
    return standing;
}

static const char *title_of(const struct campaign_tally *tally)
{
    const char *title = campaign_row_title(tally);
    for (const struct campaign_mode *mode = campaign_modes;
         !title && mode < campaign_modes + CAMPAIGN_MODE_COUNT; mode++) {
        if (tally->scenario->failure_mode &&
            strcmp(tally->scenario->failure_mode, sim_failure_mode_name(mode->id)) == 0) {
            title = mode->title;
        }
    }
    return title ? title : tally->scenario->name;
}

/* The table counts from the fault, so these rows may show more than an objective that is met. */
static void print_repaired_rows(FILE *out, const struct campaign *campaign,
                                const struct campaign_objective *objective)
{
    const struct campaign_tally *worst = NULL;
    const char *separator = "; counted from the repair in ";
    double longest = 0;
    for (const struct campaign_tally *tally = campaign->tallies;
         tally < campaign->tallies + campaign->tally_count; tally++) {
        const struct script_expect *bound = campaign_objective_bound(tally, objective);
        bool is_of_gap = objective == &campaign_objectives[CAMPAIGN_OBJECTIVE_WRITE_GAP] ||
                         objective == &campaign_objectives[CAMPAIGN_OBJECTIVE_READ_GAP];
        if (!bound || !is_of_gap || strcmp(bound->of, objective->name) == 0 ||
            campaign_measured_of(tally, bound->of).count == 0) {
            continue;
        }

        fprintf(out, "%s\"%s\"", separator, title_of(tally));
        separator = " and ";
        if (!worst || campaign_expect_found(tally, bound) > longest) {
            worst = tally;
            longest = campaign_expect_found(tally, bound);
        }
    }
    if (worst) {
        fprintf(out, " (at most %s)", objective->format(longest).text);
    }
}

/* `first` to `last` are the objectives that share this line. */
static void print_objective(FILE *out, const struct campaign *campaign, struct standing standing,
                            enum campaign_objective_id first, enum campaign_objective_id last)
{
    const struct campaign_objective *named = &campaign_objectives[first];
    fprintf(out, "%s (at most %s): ", named->label, named->format(standing.bound->max).text);
    if (!standing.is_missed && campaign_cluster_diagnosis(campaign).doubts[0]) {
        fputs("not judged, for the reason above\n", out);
        return;
    }
    if (!standing.is_missed && standing.is_contradicted) {
        fputs("not judged, since the real cluster has had more than the simulation explains\n", out);
        return;
    }
    if (!standing.is_missed) {
        fputs(standing.is_unknown ? "unknown, since not every run has measured it" : "met", out);
        print_repaired_rows(out, campaign, named);
        fputc('\n', out);
        return;
    }

    const char *separator = "missed, with ";
    for (const struct campaign_objective *objective = named; objective <= &campaign_objectives[last];
         objective++) {
        for (size_t i = 0; i < campaign->tally_count; i++) {
            if (campaign_objective_is_missed(&campaign->tallies[i], objective)) {
                fputs(separator, out);
                print_miss(out, campaign, &campaign->tallies[i], objective);
                separator = "; ";
            }
        }
    }
    fputc('\n', out);
}

static void print_headline(FILE *out, size_t count, size_t missed, size_t unknown, bool is_contradicted)
{
    static const char *const subjects[] = {NULL, "The objective is", "Both objectives are"};
    size_t concerned = missed > 0 ? missed : unknown > 0 ? unknown : count;
    const char *doubt = is_contradicted ? "not judged" : "unknown";
    const char *state = missed > 0 ? "missed" : unknown > 0 ? doubt : "met";
    if (count == 0) {
        return;
    }

    if (concerned < count) {
        fprintf(out, "%zu of %zu objectives %s %s.", concerned, count, concerned == 1 ? "is" : "are", state);
    } else if (count <= 2) {
        fprintf(out, "%s %s.", subjects[count], state);
    } else {
        fprintf(out, "All %zu objectives are %s.", count, state);
    }
}

/* Returns whether one is missed. */
static bool print_objectives(FILE *headline, FILE *details, const struct campaign *campaign)
{
    size_t count = 0;
    size_t missed = 0;
    size_t unknown = 0;
    bool is_doubted = campaign_cluster_diagnosis(campaign).doubts[0] != NULL;
    for (enum campaign_objective_id id = 0; id < CAMPAIGN_OBJECTIVE_COUNT; id++) {
        enum campaign_objective_id first = id;
        struct standing standing = standing_of(campaign, &campaign_objectives[id]);
        if (!standing.bound) {
            continue;
        }

        struct standing next = standing_of(campaign, &campaign_objectives[CAMPAIGN_OBJECTIVE_ELECTIONS]);
        if (id == CAMPAIGN_OBJECTIVE_ELECTION_RATE && next.bound && next.bound->max == 0) {
            standing = (struct standing){next.bound, standing.is_missed || next.is_missed,
                                         standing.is_unknown || next.is_unknown,
                                         standing.is_contradicted || next.is_contradicted};
            id = CAMPAIGN_OBJECTIVE_ELECTIONS;
        }

        print_objective(details, campaign, standing, first, id);
        count++;
        missed += standing.is_missed;
        unknown += standing.is_unknown || is_doubted;
    }
    print_headline(headline, count, missed, unknown,
                   is_doubted || campaign_find_contradicted(campaign) != NULL);
    return missed > 0;
}

/* --- figures without a column --- */

/* The objective binds the worst run, so this line has that run's figures too. */
static void print_election_rate(FILE *out, const struct campaign_tally *tally)
{
    double per_day = campaign_measured_of(tally, "needless_elections_per_day").worst;
    double high = campaign_measured_of(tally, "needless_elections_per_day_high").worst;
    if (!campaign_tally_metric(tally, "syncs_per_second") && per_day == 0) {
        bool is_assumed = tally->scenario->cluster_diagnosis.is_disk_assumed;
        fprintf(out, "No fsync %sis slow enough to cause an election.",
                is_assumed ? "of the assumed disk " : "");
        if (high > 1 && campaign_tally_metric(tally, "syncs_counted")) {
            fprintf(out, " But %.0f syncs show little: rarer stalls could still cause up to %s.",
                    median_of(tally, "syncs_counted"), campaign_per_day(high).text);
        }
    } else {
        fprintf(out, "Expect %s needless elections a day (95 %% interval: %s to %s)",
                campaign_two_digits(per_day).text,
                campaign_two_digits(campaign_measured_of(tally, "needless_elections_per_day_low").least).text,
                campaign_two_digits(high).text);
        if (campaign_tally_metric(tally, "syncs_per_second")) {
            fprintf(out, ", at %s%s syncs a second",
                    median_of(tally, "is_sync_rate_assumed") > 0 ? "an assumed " : "",
                    campaign_two_digits(median_of(tally, "syncs_per_second")).text);
        }
        if (campaign_tally_metric(tally, "worst_leader")) {
            fprintf(out, "; %s while m%.0f leads",
                    campaign_per_day(median_of(tally, "worst_leader_elections_per_day")).text,
                    campaign_measured_of(tally, "worst_leader").least);
        }
        fputc('.', out);
    }

    if (campaign_tally_metric(tally, "syncs_of_unknown_length")) {
        fprintf(out,
                " That is an upper bound: it counts the %.0f syncs beyond the last bucket as longer than the "
                "timeout.",
                median_of(tally, "syncs_of_unknown_length"));
    }
    campaign_print_observed(out, tally, per_day);
    fputc('\n', out);
}

static void print_latency(FILE *out, const struct campaign_tally *tally)
{
    const char **names = sim_allocate(tally->metric_count * sizeof *names);
    size_t count = 0;
    for (size_t i = 0; i < tally->metric_count; i++) {
        if (strncmp(tally->metrics[i].name, LEADER_LATENCY, strlen(LEADER_LATENCY)) == 0) {
            names[count++] = tally->metrics[i].name;
        }
    }
    qsort((void *)names, count, sizeof *names, sim_compare_texts);

    bool is_assumed = tally->scenario->cluster_diagnosis.is_disk_assumed;
    bool is_mostly_disk = count == 0; /* Between sites, the stated distances decide. */
    fputs(is_assumed && is_mostly_disk ? "Writes would take " : "Writes take ", out);
    for (size_t i = 0; i < count; i++) {
        fprintf(out, "%s%s %s %s", i > 0 ? ", " : "", campaign_duration(median_of(tally, names[i])).text,
                i > 0 ? "at" : "with the leader at", names[i] + strlen(LEADER_LATENCY));
    }
    if (count == 0) {
        fprintf(out, "%s, and %s at p99", campaign_duration(median_of(tally, "median_write_latency")).text,
                campaign_duration(median_of(tally, "write_latency")).text);
    } else {
        fprintf(out, "; at p99, up to %s",
                campaign_duration(campaign_measured_of(tally, "write_latency").worst).text);
    }
    fputs(is_assumed ? ", if the disks are as fast as assumed" : "", out);
    free((void *)names);

    struct campaign_measured elections = campaign_measured_of(tally, "needless_elections");
    if (elections.positive_count > 0) {
        fprintf(out, ". %zu of %zu runs without a fault had an election", elections.positive_count,
                elections.count);
    }
    fputs(".\n", out);
}

static void print_size_advice(FILE *out, const struct campaign *campaign)
{
    for (size_t i = 0; i < campaign->tally_count; i++) {
        if (campaign_is_described(&campaign->tallies[i]) &&
            median_of(&campaign->tallies[i], "members_measured") == 2) {
            fputs(
                "Two members need each other for a quorum, so writes stop when either fails. Add a third.\n",
                out);
            return;
        }
    }
}

/* --- the whole --- */

static char *close_lines(struct campaign_text_stream *stream)
{
    char *text = campaign_text_close(stream);
    size_t size = strlen(text);
    if (size > 0 && text[size - 1] == '\n') {
        text[size - 1] = '\0';
    }
    return text;
}

/* Returns whether an objective is missed. */
static bool print_simulated(FILE *headline, FILE *details, const struct campaign *campaign, bool is_described)
{
    for (size_t i = 0; i < campaign->tally_count; i++) {
        is_described |=
            campaign_is_described(&campaign->tallies[i]); /* A results file of 0.7.0 has no summary. */
    }
    bool is_missed = is_described && print_objectives(headline, details, campaign);

    struct script_diagnosis diagnosis = campaign_cluster_diagnosis(campaign);
    bool is_disk_doubted = diagnosis.doubts[0] && diagnosis.is_disk_assumed;
    for (const struct campaign_tally *tally = campaign->tallies;
         tally < campaign->tallies + campaign->tally_count; tally++) {
        bool has_latency = is_described && tally->scenario->failure_mode &&
                           campaign_tally_metric(tally, "median_write_latency");
        if (campaign_measures_stalls(tally) && (is_missed || !is_disk_doubted)) {
            print_election_rate(details, tally);
        } else if (has_latency && !is_disk_doubted) {
            print_latency(details, tally);
        }
    }
    print_size_advice(details, campaign);
    return is_missed;
}

static const char *const *problems_or_doubts(const struct campaign *campaign)
{
    const char *const *problems = campaign_cluster_problems(campaign);
    return problems[0] ? problems : campaign_cluster_diagnosis(campaign).doubts;
}

void campaign_answer_init(struct campaign_answer *answer, const struct campaign *campaign)
{
    struct campaign_text_stream problems;
    struct campaign_text_stream cluster;
    struct campaign_text_stream headline;
    struct campaign_text_stream details;
    const char *summary = campaign->tally_count > 0 ? campaign->tallies[0].scenario->cluster_summary : NULL;
    fputs(summary ? summary : "", campaign_text_open(&cluster));
    (void)campaign_text_open(&problems);
    (void)campaign_text_open(&headline);
    (void)campaign_text_open(&details);

    for (const char *const *problem = problems_or_doubts(campaign); *problem; problem++) {
        fprintf(problems.out, "%s\n", *problem);
    }

    bool is_missed = false;
    if (!campaign_cluster_problems(campaign)[0]) {
        is_missed = print_simulated(headline.out, details.out, campaign, summary != NULL);
    }
    *answer = (struct campaign_answer){close_lines(&problems), close_lines(&cluster), close_lines(&headline),
                                       close_lines(&details), is_missed};
}

void campaign_answer_release(struct campaign_answer *answer)
{
    free(answer->problems);
    free(answer->cluster);
    free(answer->headline);
    free(answer->details);
}

static void print_lines(FILE *out, const char *text, int indent)
{
    for (const char *at = text; *at != '\0';) {
        size_t size = strcspn(at, "\n");
        char *line = memcpy(sim_allocate(size + 1), at, size);
        campaign_print_wrapped(out, line, indent);
        free(line);
        at += size + (at[size] == '\n');
    }
}

/* Each line is an item, whose continuations are indented further. `indent` is that of the first. */
static void print_items(FILE *out, const char *text, int indent)
{
    for (const char *at = text; *at != '\0'; indent = INDENT) {
        size_t size = strcspn(at, "\n");
        char *line = memcpy(sim_allocate(size + 1), at, size);
        sim_console_fill(out, fprintf(out, "%*s", indent, ""), 2 * INDENT, line);
        free(line);
        at += size + (at[size] == '\n');
    }
}

static void print_extent(FILE *out, const struct campaign *campaign)
{
    char text[SCRIPT_TEXT_MAX];
    (void)snprintf(text, sizeof text, "%s.", campaign_cluster_diagnosis(campaign).headline);
    campaign_print_wrapped(out, text, 0);
}

static void print_reading(FILE *out, const char *cluster)
{
    if (cluster && cluster[0] != '\0') {
        print_items(out, cluster, 0);
        fputc('\n', out);
    }
}

void campaign_print_cluster(FILE *out, const struct campaign *campaign, const char *cluster)
{
    const char *const *problems = problems_or_doubts(campaign);
    if (problems[0]) {
        print_extent(out, campaign);
        for (; *problems; problems++) {
            print_items(out, *problems, INDENT);
        }
        fputc('\n', out);
    }
    print_reading(out, cluster);
}

bool campaign_print_diagnosis(FILE *out, const struct campaign *campaign)
{
    if (!campaign_cluster_problems(campaign)[0]) {
        return false;
    }

    struct script_diagnosis diagnosis = campaign_cluster_diagnosis(campaign);
    if (diagnosis.screen) {
        campaign_print_cluster(out, campaign, diagnosis.screen);
    } else {
        campaign_print_cluster(out, campaign, campaign->tallies[0].scenario->cluster_summary);
    }
    print_extent(out, campaign); /* Again, since the first line may have scrolled away. */
    return true;
}

static void print_verdict(FILE *out, const struct campaign *campaign, const struct campaign_answer *answer)
{
    int indent = answer->headline[0] != '\0' ? INDENT : 0;
    print_lines(out, answer->headline, 0);
    print_lines(out, answer->details, indent);
    if (answer->is_missed && campaign->options->plan.cluster[0]) {
        fputs("Find out what would help with\n  ", out);
        campaign_print_described_command(out, "sweep", &campaign->options->plan, NULL);
        fputc('\n', out);
    }
}

void campaign_answer_print_inputs(FILE *out, const struct campaign *campaign)
{
    struct campaign_answer answer;
    campaign_answer_init(&answer, campaign);
    print_reading(out, answer.cluster);
    campaign_answer_release(&answer);
}

void campaign_answer_print(FILE *out, const struct campaign *campaign)
{
    struct campaign_answer answer;
    campaign_answer_init(&answer, campaign);
    if (answer.problems[0] != '\0' || answer.headline[0] != '\0' || answer.details[0] != '\0') {
        fputc('\n', out);
    }
    campaign_print_cluster(out, campaign, NULL);
    print_verdict(out, campaign, &answer);
    campaign_answer_release(&answer);
}
