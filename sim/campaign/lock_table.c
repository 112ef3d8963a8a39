/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/lock_table.h"

#include "sim/base/console.h"
#include "sim/base/text.h"
#include "sim/campaign/findings.h"
#include "sim/campaign/names.h"
#include "sim/campaign/turns.h"
#include "sim/campaign/verdict.h"
#include "sim/check/finding/finding.h"
#include "sim/script/lock_check/lock_check.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

enum column { SEEDS, NOBODY_WORKED, TWO_WORKED, RESTARTS };

const struct campaign_lock_row campaign_lock_heading = {"fault",
                                                        {"seeds", "none worked", "two worked", "restarts"},
                                                        "verdict"};

bool campaign_is_lock_row(const struct campaign_tally *tally)
{
    return !tally->scenario->exhaust && script_scenario_is_lock_row(tally->scenario);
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

/* A figure sums up one metric of sim/script/lock_check/verdict.lua. */
struct figure {
    bool is_known;
    double max, sum;
};

static struct figure figure_of(const struct campaign_tally *tally, const char *name)
{
    const struct campaign_metric *metric = campaign_tally_metric(tally, name);
    struct figure figure = {.is_known = metric != NULL};
    for (size_t slot = 0; metric && slot < metric->count; slot++) {
        figure.max = fmax(figure.max, metric->values[slot]);
        figure.sum += metric->values[slot];
    }
    return figure;
}

static void put_duration(struct figure figure, char out[CAMPAIGN_LOCK_FIGURE_BYTES])
{
    if (figure.is_known) {
        (void)snprintf(out, CAMPAIGN_LOCK_FIGURE_BYTES, "%.*f s", figure.max > 0, figure.max);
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
    } else if (is_by_findings && figure_of(tally, "two_worked").is_known &&
               !figure_of(tally, "nobody_worked").is_known) {
        sim_text_append(out, CAMPAIGN_LOCK_VERDICT_BYTES, ", before this fault");
    }
}

struct campaign_lock_row campaign_lock_row_of(const struct campaign_tally *tally)
{
    struct campaign_lock_row row = {.fault = tally->scenario->name, .figures = {"-", "-", "-", "-"}};
    (void)snprintf(row.figures[SEEDS], CAMPAIGN_LOCK_FIGURE_BYTES, "%" PRIu64, tally->runs);
    put_duration(figure_of(tally, "nobody_worked"), row.figures[NOBODY_WORKED]);

    struct figure overlap = figure_of(tally, "two_worked");
    double steps = figure_of(tally, "stale_steps").max;
    if (overlap.max < 0.05 && steps > 0) { /* The duration would read as 0. */
        (void)snprintf(row.figures[TWO_WORKED], CAMPAIGN_LOCK_FIGURE_BYTES, "%.0f action%s", steps,
                       steps > 1 ? "s" : "");
    } else {
        put_duration(overlap, row.figures[TWO_WORKED]);
    }

    struct figure restarts = figure_of(tally, "restarts");
    if (restarts.is_known) {
        (void)snprintf(row.figures[RESTARTS], CAMPAIGN_LOCK_FIGURE_BYTES, "%.0f", restarts.sum);
    }
    put_verdict(tally, row.verdict);
    return row;
}

static void print_row(FILE *out, size_t width, const struct campaign_lock_row *row, bool is_narrow)
{
    char figures[CAMPAIGN_LOCK_FIGURES * (CAMPAIGN_LOCK_FIGURE_BYTES + 2)] = "";
    for (size_t column = 0; column < CAMPAIGN_LOCK_FIGURES; column++) {
        if (!is_narrow || (column != SEEDS && column != RESTARTS)) {
            sim_text_append(figures, sizeof figures, "  %*s",
                            (int)strlen(campaign_lock_heading.figures[column]), row->figures[column]);
        }
    }
    (void)sim_console_print(out, (int)(width + strlen(figures) + 2), "%-*s%s  %s", (int)width, row->fault,
                            figures, row->verdict);
}

void campaign_lock_table_print(FILE *out, const struct campaign *campaign, bool is_narrow)
{
    size_t width = 0;
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        const struct campaign_tally *tally = &campaign->tallies[slot];
        if (campaign_is_lock_row(tally) && strlen(tally->scenario->name) > width) {
            width = strlen(tally->scenario->name);
        }
    }
    if (width == 0) {
        return;
    }

    print_row(out, width, &campaign_lock_heading, is_narrow);
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        if (campaign_is_lock_row(&campaign->tallies[slot])) {
            struct campaign_lock_row row = campaign_lock_row_of(&campaign->tallies[slot]);
            print_row(out, width, &row, is_narrow);
        }
    }
    if (!is_narrow) {
        fputc('\n', out);
    }
}
