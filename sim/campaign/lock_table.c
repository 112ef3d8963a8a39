/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/lock_table.h"

#include "sim/base/console.h"
#include "sim/base/text.h"
#include "sim/campaign/evidence.h"
#include "sim/campaign/findings.h"
#include "sim/campaign/names.h"
#include "sim/campaign/turns.h"
#include "sim/campaign/verdicts/verdict.h"
#include "sim/check/finding/finding.h"
#include "sim/script/lock_check/lock_check.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#define SHORTEST_SHOWN 0.05 /* A shorter duration would read as 0. */

enum column {
    SEEDS,
    NOBODY_WORKED,
    TWO_WORKED,
    RESTARTS,
    WORK,
    UNHEALTHY = NOBODY_WORKED,
    STORE_DOWN = TWO_WORKED
};

const struct campaign_lock_row campaign_lock_headings[CAMPAIGN_CHECK_COUNT] = {
    [CAMPAIGN_LOCK_CHECK] = {"fault", {"seeds", "no holder", "two holders", "restarts"}, "verdict"},
    [CAMPAIGN_CLIENT_CHECK] = {"fault", {"seeds", "unhealthy", "store down", "restarts", "work"}, "verdict"}};

bool campaign_is_lock_row(const struct campaign_tally *tally)
{
    return !tally->scenario->exhaust && script_scenario_is_lock_row(tally->scenario);
}

bool campaign_is_row_of(const struct campaign_tally *tally, enum campaign_check check)
{
    return campaign_is_lock_row(tally) &&
           script_scenario_is_client_row(tally->scenario) == (check == CAMPAIGN_CLIENT_CHECK);
}

bool campaign_lock_table_is_open(const struct campaign *campaign)
{
    bool has_flaw = false;
    bool has_empty_row = false;
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        const struct campaign_tally *tally = &campaign->tallies[slot];
        if (campaign_is_lock_row(tally)) {
            has_flaw |= tally->violated > 0;
            has_empty_row |= tally->runs == 0 &&
                             campaign_unit_task_count(&campaign->plan, &campaign->plan.units[slot]) > 0;
        }
    }
    return has_flaw && has_empty_row;
}

/* A figure sums up one metric that sim/script/lock_check has recorded. */
struct figure {
    bool is_known;
    double min, max, sum;
};

static struct figure figure_of(const struct campaign_tally *tally, const char *name)
{
    const struct campaign_metric *metric = campaign_tally_metric(tally, name);
    struct figure figure = {.is_known = metric != NULL, .min = INFINITY};
    for (size_t slot = 0; metric && slot < metric->count; slot++) {
        figure.min = fmin(figure.min, metric->values[slot]);
        figure.max = fmax(figure.max, metric->values[slot]);
        figure.sum += metric->values[slot];
    }
    return figure;
}

static void put_duration(struct figure figure, char out[CAMPAIGN_LOCK_FIGURE_BYTES])
{
    if (figure.is_known) {
        (void)snprintf(out, CAMPAIGN_LOCK_FIGURE_BYTES, "%.*f s", figure.max >= SHORTEST_SHOWN, figure.max);
    }
}

/* A finding without a copy is one of the store's own checkers. */
static void add_finding(const struct campaign_finding *finding, char out[CAMPAIGN_LOCK_VERDICT_BYTES])
{
    const struct check_operand *copy = check_finding_operand(finding->record, SCRIPT_LOCK_OPERAND);
    sim_text_append(out, CAMPAIGN_LOCK_VERDICT_BYTES, "%s%s", out[0] != '\0' ? ", " : "",
                    finding->is_known ? "known: " : "");
    if (copy && finding->record->rule) {
        char name[16];
        campaign_names_machine((uint32_t)copy->number, name);
        sim_text_append(out, CAMPAIGN_LOCK_VERDICT_BYTES, "%s (%s)", finding->record->rule, name);
    } else {
        sim_text_append(out, CAMPAIGN_LOCK_VERDICT_BYTES, "violated %s",
                        check_info(finding->violation.judge)->name);
    }
}

static void add_excused(struct figure steps, const char *how, char out[CAMPAIGN_LOCK_VERDICT_BYTES])
{
    if (steps.sum > 0) {
        sim_text_append(out, CAMPAIGN_LOCK_VERDICT_BYTES, "; %.0f stale action%s %s", steps.sum,
                        steps.sum > 1 ? "s" : "", how);
    }
}

static void put_verdict(const struct campaign_tally *tally, char out[CAMPAIGN_LOCK_VERDICT_BYTES])
{
    enum campaign_verdict verdict = campaign_verdict_of(tally);
    bool is_by_findings = verdict == CAMPAIGN_VERDICT_VIOLATED || verdict == CAMPAIGN_VERDICT_KNOWN;
    if (!is_by_findings || tally->finding_count == 0) {
        sim_text_append(out, CAMPAIGN_LOCK_VERDICT_BYTES, "%s", campaign_verdict_word(verdict));
    }
    for (size_t slot = 0; slot < tally->finding_count; slot++) {
        add_finding(&tally->findings[slot], out);
    }

    if (verdict == CAMPAIGN_VERDICT_HELD) {
        add_excused(figure_of(tally, "fenced_steps"), "fenced", out);
        add_excused(figure_of(tally, "accepted_steps"), "accepted", out);
        if (figure_of(tally, "accepted_loss").is_known) {
            sim_text_append(out, CAMPAIGN_LOCK_VERDICT_BYTES, "; partial failover accepted");
        }
        if (figure_of(tally, "worked_without_store").is_known) {
            sim_text_append(out, CAMPAIGN_LOCK_VERDICT_BYTES, "; worked without the store");
        }
        double store_down = figure_of(tally, "store_down").max;
        if (campaign_is_row_of(tally, CAMPAIGN_LOCK_CHECK) && store_down >= SHORTEST_SHOWN) {
            sim_text_append(out, CAMPAIGN_LOCK_VERDICT_BYTES, "; store down for %.1f s", store_down);
        }
    } else if (is_by_findings && figure_of(tally, "two_worked").is_known &&
               !figure_of(tally, "nobody_worked").is_known) {
        sim_text_append(out, CAMPAIGN_LOCK_VERDICT_BYTES, ", before this fault");
    }
}

struct campaign_lock_row campaign_lock_row_of(const struct campaign_tally *tally)
{
    struct campaign_lock_row row = {.fault = tally->scenario->name, .figures = {"-", "-", "-", "-", "-"}};
    (void)snprintf(row.figures[SEEDS], CAMPAIGN_LOCK_FIGURE_BYTES, "%" PRIu64, tally->runs);
    put_duration(figure_of(tally, "nobody_worked"), row.figures[NOBODY_WORKED]);

    struct figure overlap = figure_of(tally, "two_worked");
    double steps = figure_of(tally, "stale_steps").max;
    if (overlap.max < SHORTEST_SHOWN && steps > 0) {
        (void)snprintf(row.figures[TWO_WORKED], CAMPAIGN_LOCK_FIGURE_BYTES, "%.0f action%s", steps,
                       steps > 1 ? "s" : "");
    } else {
        put_duration(overlap, row.figures[TWO_WORKED]);
    }

    if (campaign_is_row_of(tally, CAMPAIGN_CLIENT_CHECK)) {
        put_duration(figure_of(tally, "unhealthy"), row.figures[UNHEALTHY]);
        put_duration(figure_of(tally, "store_down"), row.figures[STORE_DOWN]);
    }

    struct figure restarts = figure_of(tally, "restarts");
    if (restarts.is_known) {
        (void)snprintf(row.figures[RESTARTS], CAMPAIGN_LOCK_FIGURE_BYTES, "%.0f", restarts.sum);
    }

    struct figure work = figure_of(tally, "work");
    if (work.is_known) {
        (void)snprintf(row.figures[WORK], CAMPAIGN_LOCK_FIGURE_BYTES, "%.0f %%", 100 * work.min);
    }
    put_verdict(tally, row.verdict);
    return row;
}

static struct figure figure_of_table(const struct campaign *campaign, enum campaign_check check,
                                     const char *name)
{
    struct figure all = {0};
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        if (campaign_is_row_of(&campaign->tallies[slot], check)) {
            struct figure figure = figure_of(&campaign->tallies[slot], name);
            all.is_known |= figure.is_known;
            all.max = fmax(all.max, figure.max);
            all.sum += figure.sum;
        }
    }
    return all;
}

size_t campaign_lock_figure_count(const struct campaign *campaign, enum campaign_check check)
{
    if (check == CAMPAIGN_CLIENT_CHECK && figure_of_table(campaign, check, "work").is_known) {
        return CAMPAIGN_LOCK_FIGURES;
    }
    return WORK;
}

/* See check_rows.h. */
static bool has_skipped_rows(const struct campaign *campaign, enum campaign_check check)
{
    bool has_given_up = false;
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        const struct campaign_tally *tally = &campaign->tallies[slot];
        if (campaign_is_row_of(tally, check) && has_given_up && tally->runs == 0) {
            return true;
        }
        has_given_up |= campaign_is_row_of(tally, check) &&
                        campaign_count_of(tally, 1, CHECK_EVIDENCE_GAVE_UP_PROGRAM, "", NULL) > 0;
    }
    return false;
}

static size_t count_violated_rows(const struct campaign *campaign, enum campaign_check check)
{
    size_t count = 0;
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        count += campaign_is_row_of(&campaign->tallies[slot], check) && campaign->tallies[slot].violated > 0;
    }
    return count;
}

struct campaign_lock_notes campaign_lock_notes_of(const struct campaign *campaign, enum campaign_check check)
{
    static const char *const durations[] = {"within", "outage", "grace"};
    struct campaign_lock_notes notes = {0};

    double fault_free = figure_of_table(campaign, check, "fault_free").sum;
    if (fault_free > 0) {
        sim_text_append(notes.lines[notes.count++], CAMPAIGN_LOCK_VERDICT_BYTES,
                        "changes of holder without a fault: %.0f in %.0f s",
                        figure_of_table(campaign, check, "holder_changes").sum, fault_free);
    }

    char *limits = notes.lines[notes.count];
    for (size_t slot = 0; slot < sizeof durations / sizeof durations[0]; slot++) {
        struct figure limit = figure_of_table(campaign, check, durations[slot]);
        if (limit.is_known) {
            sim_text_append(limits, CAMPAIGN_LOCK_VERDICT_BYTES, "%s %s = %.*f s",
                            limits[0] != '\0' ? "," : "limits:", durations[slot], limit.max < 1, limit.max);
        }
    }

    struct figure steps = figure_of_table(campaign, check, "chosen_steps");
    if (steps.is_known) {
        sim_text_append(limits, CAMPAIGN_LOCK_VERDICT_BYTES, ", steps = %.0f of %.0f", steps.max,
                        figure_of_table(campaign, check, "distinct_steps").max);
    }
    notes.count += limits[0] != '\0';

    if (has_skipped_rows(campaign, check)) {
        sim_text_append(notes.lines[notes.count++], CAMPAIGN_LOCK_VERDICT_BYTES,
                        "the other rows were not run, because the program was unhealthy without a fault");
    }
    if (count_violated_rows(campaign, check) > 1) {
        sim_text_append(notes.lines[notes.count++], CAMPAIGN_LOCK_VERDICT_BYTES,
                        "rows can fail for different causes; --filter ROW shows the timeline of one");
    }
    return notes;
}

static void print_row(FILE *out, size_t width, size_t figure_count, enum campaign_check check,
                      const struct campaign_lock_row *row)
{
    char figures[CAMPAIGN_LOCK_FIGURES * (CAMPAIGN_LOCK_FIGURE_BYTES + 2)] = "";
    for (size_t column = 0; column < figure_count; column++) {
        size_t size = strlen(campaign_lock_headings[check].figures[column]);
        if (size < strlen("100 %")) {
            size = strlen("100 %");
        }
        sim_text_append(figures, sizeof figures, "  %*s", (int)size, row->figures[column]);
    }
    (void)sim_console_print(out, (int)(width + strlen(figures) + 2), "%-*s%s  %s", (int)width, row->fault,
                            figures, row->verdict);
}

static void print_table(FILE *out, const struct campaign *campaign, enum campaign_check check)
{
    size_t width = 0;
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        const struct campaign_tally *tally = &campaign->tallies[slot];
        if (campaign_is_row_of(tally, check) && strlen(tally->scenario->name) > width) {
            width = strlen(tally->scenario->name);
        }
    }
    if (width == 0) {
        return;
    }

    size_t figure_count = campaign_lock_figure_count(campaign, check);
    print_row(out, width, figure_count, check, &campaign_lock_headings[check]);
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        const struct campaign_tally *tally = &campaign->tallies[slot];
        if (campaign_is_row_of(tally, check)) {
            struct campaign_lock_row row = campaign_lock_row_of(tally);
            print_row(out, width, figure_count, check, &row);
        }
    }

    struct campaign_lock_notes notes = campaign_lock_notes_of(campaign, check);
    for (size_t slot = 0; slot < notes.count; slot++) {
        (void)sim_console_print(out, 2, "%s", notes.lines[slot]);
    }
    fputc('\n', out);
}

void campaign_lock_table_print(FILE *out, const struct campaign *campaign)
{
    for (enum campaign_check check = 0; check < CAMPAIGN_CHECK_COUNT; check++) {
        print_table(out, campaign, check);
    }
}
