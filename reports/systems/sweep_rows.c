/* The table beside the figures of several sweeps: a column for each system, and a row for each statistic of each point. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/systems/sweeps.h"

#include "sim/campaign/memory.h"
#include "sim/campaign/run_options.h"
#include "sim/campaign/statistics/point_values.h"
#include "sim/campaign/verdicts/demand.h"
#include "sim/campaign/verdicts/verdict.h"

#include <assert.h>
#include <inttypes.h>

static struct report_row *add_row(struct report_systems *table, const char *section, const char *label)
{
    table->rows = campaign_grow(table->rows, table->row_count, sizeof *table->rows);
    struct report_row *row = &table->rows[table->row_count++];
    *row = (struct report_row){.section = section,
                               .label = sim_copy_text(label),
                               .cells = sim_allocate(table->column_count * sizeof *row->cells)};
    return row;
}

static void fill_cell(struct report_cell *cell, const struct campaign_tally *tally,
                      const struct campaign_statistic *statistic)
{
    char value[CAMPAIGN_VALUE_TEXT_MAX];
    report_systems_append(&cell->text, "%s", campaign_point_value(tally, statistic, value));
    report_systems_append(&cell->figure, "%" PRIu64 " run%s", tally->runs, tally->runs == 1 ? "" : "s");

    enum campaign_verdict verdict = campaign_verdict_of(tally);
    if (verdict != CAMPAIGN_VERDICT_HELD) {
        report_systems_append(&cell->text, " (%s)", campaign_verdict_word(verdict));
        cell->tone = verdict == CAMPAIGN_VERDICT_VIOLATED ? REPORT_BAD : REPORT_OPEN;
    }
}

/* The system is the last axis, so the tallies of a row follow each other. */
static void add_statistic(struct report_systems *table, const struct report_experiment *experiment,
                          const struct campaign_statistic *statistic)
{
    assert(table->column_count > 0);
    struct report_row *row = NULL;
    size_t row_number = 0;
    for (const struct campaign_tally *tally = experiment->tallies;
         tally < experiment->tallies + experiment->count; tally++) {
        const struct script_scenario *point = tally->scenario;
        if (!row || point->point / table->column_count != row_number) {
            row_number = point->point / table->column_count;
            row = add_row(table, experiment->whole->name, statistic->name);
            report_systems_append(&row->label, " of %s", statistic->metric);
            for (uint32_t axis = 0; axis + 1 < point->axis_count; axis++) {
                report_systems_append(&row->label, ", %s=%s", point->axes[axis].name,
                                      script_point_value(point, point->point, axis)->text);
            }
        }
        fill_cell(&row->cells[point->point % table->column_count], tally, statistic);
    }
}

void report_sweeps_tabulate(const struct report_sweeps *sweeps, struct report_systems *table)
{
    assert(table->column_count == 0);
    table->has_only_sweeps = true;
    table->column_count = sweeps->system_count;
    table->columns = sim_allocate(table->column_count * sizeof *table->columns);

    struct report_cell *targets = add_row(table, "", "target")->cells;
    for (uint32_t system = 0; system < sweeps->system_count; system++) {
        const struct campaign *campaign = sweeps->campaigns[system];
        table->columns[system].title = sim_copy_text(sweeps->systems[system].text);
        targets[system].text = report_systems_describe(
            campaign_run_options_of(&campaign->options->plan, campaign->tallies[0].scenario));
    }

    for (size_t slot = 0; slot < sweeps->experiment_count; slot++) {
        struct campaign_statistic statistics[CAMPAIGN_STATISTICS_MAX];
        size_t count = campaign_point_statistics(&sweeps->experiments[slot].tallies[0], statistics);
        for (size_t i = 0; i < count; i++) {
            add_statistic(table, &sweeps->experiments[slot], &statistics[i]);
        }
    }
}
