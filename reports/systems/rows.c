/* Fills the table: what ran, the main measurements, the steps that survive a fault, and each claim.
 * A row exists if any column has a result for it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/systems/systems.h"

#include "reports/html/html.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/modes/figures.h"
#include "sim/campaign/modes/measured.h"
#include "sim/campaign/modes/modes.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* Metrics of scenarios/servers/claims. Names recur between scenarios, so a claim selects those that count. */
static const struct measurement {
    const char *section;
    const char *label;
    const char *claim;
    const char *metric;
} measurements[] = {
    {"Failover", "declared election timeout", "leader.election-time", "detection_time"},
    {"Failover", "a new leader is seen after", "leader.election-time", "election_time"},
    {"Failover", "writes resume after", "leader.no-writes", "write_gap"},
    {"Failover", "an isolated leader steps down after", "partition.minority-side", "step_down_time"},
    {"Failover", "a returning quorum serves after", "majority.recovers", "recovery_time"},
    {"Leases", "TTL granted before a failover", "leader.lease-extended", "granted_life"},
    {"Leases", "life left after the election", "leader.lease-extended", "life_after_election"},
    {"Leases", "TTL granted before an outage", "majority.lease-kept", "granted_life"},
    {"Leases", "life left after the recovery", "majority.lease-kept", "life_after_recovery"},
};

static struct report_row *row_for(struct report_systems *systems, const char *section, const char *label)
{
    for (size_t i = 0; i < systems->row_count; i++) {
        if (strcmp(systems->rows[i].section, section) == 0 && strcmp(systems->rows[i].label, label) == 0) {
            return &systems->rows[i];
        }
    }
    systems->rows = campaign_grow(systems->rows, systems->row_count, sizeof *systems->rows);
    struct report_row *row = &systems->rows[systems->row_count++];
    *row = (struct report_row){.section = section,
                               .label = sim_copy_text(label),
                               .cells = sim_allocate(systems->column_count * sizeof *row->cells)};
    return row;
}

static char **new_note(struct report_cell *cell)
{
    cell->notes = campaign_grow(cell->notes, cell->note_count, sizeof *cell->notes);
    cell->notes[cell->note_count] = NULL;
    return &cell->notes[cell->note_count++];
}

/* Scenarios without a claim can fail too, and have no other row. */
static void fill_runs(struct report_cell *cell, const struct report_column *column)
{
    uint64_t runs = 0;
    uint64_t known_runs = 0;
    size_t failed_count = 0;
    for (size_t i = 0; i < column->scenarios.tally_count; i++) {
        const struct campaign_tally *tally = &column->scenarios.tallies[i];
        runs += tally->runs - tally->inapplicable;
        known_runs += tally->known;
        if (report_html_has_failed(tally)) {
            failed_count++;
            report_systems_append(new_note(cell), "%s: %s", campaign_verdict_word(campaign_verdict_of(tally)),
                                  tally->scenario->name);
        } else if (tally->known > 0) {
            report_systems_append(new_note(cell), "known finding: %s", tally->scenario->name);
        }
    }
    report_systems_append(&cell->text, "%" PRIu64, runs);
    if (known_runs > 0) {
        report_systems_append(&cell->text, ", %" PRIu64 " with known findings", known_runs);
    }
    if (failed_count > 0) {
        report_systems_append(&cell->text, ", %zu scenario%s failed", failed_count,
                              failed_count == 1 ? "" : "s");
        cell->tone = REPORT_BAD;
    }
    if (column->is_incomplete) {
        report_systems_append(&cell->text, ", incomplete");
        cell->tone = REPORT_BAD;
    }
}

/* Unlike campaign_claim_pool, this also finds the settings that a scenario records beside its `measures`. */
static bool find_quantiles(const struct report_column *column, const char *claim, const char *metric,
                           struct campaign_quantiles *out)
{
    struct campaign_metric all = {0};
    for (size_t i = 0; i < column->scenarios.tally_count; i++) {
        const struct campaign_tally *tally = &column->scenarios.tallies[i];
        const struct campaign_metric *some = campaign_tally_metric(tally, metric);
        for (size_t j = 0; some && j < some->count && campaign_claim_is_carried(tally->scenario, claim);
             j++) {
            all.values = campaign_grow(all.values, all.count, sizeof *all.values);
            all.values[all.count++] = some->values[j];
        }
    }
    if (all.count > 0) {
        campaign_metric_sort(&all);
        campaign_metric_quantiles(&all, out);
    }
    free(all.values);
    return all.count > 0;
}

static void fill_quantiles(struct report_cell *cell, const char *metric, const struct campaign_quantiles *all)
{
    char low[CAMPAIGN_VALUE_TEXT_MAX];
    char high[CAMPAIGN_VALUE_TEXT_MAX];
    cell->text = sim_copy_text(campaign_value_text(metric, NULL, all->median, low));
    if (strcmp(campaign_value_text(metric, NULL, all->min, low),
               campaign_value_text(metric, NULL, all->max, high)) != 0) {
        report_systems_append(&cell->figure, "%s to %s", low, high);
    }
}

static void add_measurement(struct report_systems *systems, const struct measurement *measurement)
{
    struct report_row *row = NULL;
    double largest = 0;
    for (size_t i = 0; i < systems->column_count; i++) {
        struct campaign_quantiles all;
        if (!find_quantiles(&systems->columns[i], measurement->claim, measurement->metric, &all)) {
            continue;
        }
        row = row_for(systems, measurement->section, measurement->label);
        struct report_cell *cell = &row->cells[i];
        fill_quantiles(cell, measurement->metric, &all);
        cell->share = all.median;
        largest = all.median > largest ? all.median : largest;
    }
    for (size_t i = 0; row && largest > 0 && i < systems->column_count; i++) {
        row->cells[i].share /= largest;
    }
}

static void worsen(struct report_cell *cell, enum report_tone tone)
{
    cell->tone = tone > cell->tone ? tone : cell->tone;
}

/* Several files may have explored one scenario, on other seeds. Their results then stand side by side. */
static void fill_steps(struct report_cell *cell, const struct campaign_tally *tally)
{
    enum { WINDOW_COUNT_MAX = 3 };
    struct exhaust_map map;
    exhaust_map_init(&map, tally);
    struct exhaust_counts counts = {0};
    for (size_t level = 0; level < SIM_TRIAL_LEVELS; level++) {
        counts.total += map.levels[level].total;
        for (size_t status = 0; status < EXHAUST_STATUS_COUNT; status++) {
            counts.by_status[status] += map.levels[level].by_status[status];
        }
    }
    const char *separator = cell->text ? "; " : "";
    if (counts.total > 0) {
        report_systems_append(&cell->text, "%s%" PRIu64 " of %" PRIu64, separator,
                              counts.by_status[EXHAUST_SURVIVED], counts.total);
        worsen(cell, REPORT_GOOD);
    } else {
        bool applies = campaign_verdict_of(tally) != CAMPAIGN_VERDICT_NOT_FIT;
        report_systems_append(&cell->text, "%s%s", separator, applies ? "not explored" : "does not apply");
        worsen(cell, REPORT_ABSENT);
    }
    for (enum exhaust_status status = EXHAUST_FAILED; status > EXHAUST_SURVIVED; status--) {
        if (counts.by_status[status] > 0) {
            report_systems_append(&cell->text, ", %" PRIu64 " %s", counts.by_status[status],
                                  exhaust_status_word(status));
            worsen(cell, REPORT_OPEN);
        }
    }
    if (report_html_has_failed(tally)) {
        worsen(cell, REPORT_BAD);
    }
    if (map.window_count > 0 || cell->tone == REPORT_BAD) {
        *new_note(cell) = exhaust_summary_text(&map);
    }
    for (size_t i = 0; i < map.window_count && i < WINDOW_COUNT_MAX; i++) {
        *new_note(cell) = exhaust_window_text(&map, &map.windows[i]);
    }
    if (map.window_count > WINDOW_COUNT_MAX) {
        report_systems_append(new_note(cell), "The system's own report has all %zu windows.",
                              map.window_count);
    }
    exhaust_map_release(&map);
}

static void add_steps(struct report_systems *systems, size_t slot)
{
    const struct report_column *column = &systems->columns[slot];
    for (size_t i = 0; i < column->explored_count; i++) {
        const struct report_explored *explored = &column->explored[i];
        char *label = NULL;
        report_systems_append(&label, "%s (%s)", explored->tally->scenario->name, explored->faults);
        fill_steps(&row_for(systems, "Steps that survive a fault", label)->cells[slot], explored->tally);
        free(label);
    }
}

static enum report_tone tone_of(const struct campaign_claim *claim)
{
    switch (claim->verdict) {
    case CAMPAIGN_VERDICT_HELD:
    case CAMPAIGN_VERDICT_MATCHES:
        return claim->has_bugs ? REPORT_OPEN : REPORT_GOOD;
    case CAMPAIGN_VERDICT_KNOWN:
    case CAMPAIGN_VERDICT_DIFFERS:
        return REPORT_OPEN;
    case CAMPAIGN_VERDICT_NOT_RUN:
    case CAMPAIGN_VERDICT_NOT_FIT:
        return REPORT_ABSENT;
    case CAMPAIGN_VERDICT_VIOLATED:
    case CAMPAIGN_VERDICT_WRONG:
    case CAMPAIGN_VERDICT_NOT_JUDGED:
        break;
    }
    return REPORT_BAD;
}

static void fill_claim(struct report_cell *cell, const struct report_column *column,
                       const struct campaign_claim *claim)
{
    cell->tone = tone_of(claim);
    bool has_passed = claim->verdict == CAMPAIGN_VERDICT_HELD || claim->verdict == CAMPAIGN_VERDICT_MATCHES;
    report_systems_append(&cell->text, "%s%s", campaign_verdict_word(claim->verdict),
                          has_passed && claim->has_bugs ? " here" : "");
    if (claim->difference) {
        *new_note(cell) = sim_copy_text(claim->difference);
    }
    if (claim->needs) {
        report_systems_append(new_note(cell), "A scenario %s", claim->needs);
    }
    for (size_t i = 0; cell->tone == REPORT_BAD && i < column->scenarios.tally_count; i++) {
        const struct campaign_tally *tally = &column->scenarios.tallies[i];
        if (tally->failure_count > 0 && campaign_claim_is_carried(tally->scenario, claim->id)) {
            *new_note(cell) = sim_copy_text(tally->failures[0].sentence);
        }
    }
    size_t slot = 0;
    for (const struct script_listed_bug *bug;
         (bug = script_bugs_next(column->scenarios.options->bugs, claim->id, &slot));) {
        report_systems_append(new_note(cell), "Broken by %s: %s (%s)", bug->id, bug->title, bug->fix);
    }
}

static const struct campaign_claim *find_claim(const struct report_column *column, const char *id)
{
    for (size_t i = 0; i < column->claims.count; i++) {
        if (strcmp(column->claims.rows[i].id, id) == 0) {
            return &column->claims.rows[i];
        }
    }
    return NULL;
}

static const char *section_of(const struct campaign_claim *claim)
{
    const struct campaign_mode *mode = campaign_mode_of_claim(claim->id);
    return mode ? mode->title : "Other claims";
}

/* All cells of a row show one metric. Without `metric`, the first system chooses it. */
static void add_claim(struct report_systems *systems, const char *id, const char *metric)
{
    for (size_t i = 0; i < systems->column_count; i++) {
        const struct report_column *column = &systems->columns[i];
        const struct campaign_claim *claim = find_claim(column, id);
        if (!claim) {
            continue;
        }
        struct report_row *row = row_for(systems, section_of(claim), campaign_claim_sentence(claim));
        if (row->cells[i].text) {
            return; /* The row is complete already. */
        }
        fill_claim(&row->cells[i], column, claim);
        metric = metric ? metric : campaign_claim_main_metric(&column->scenarios, id);
        struct campaign_quantiles all;
        char median[CAMPAIGN_VALUE_TEXT_MAX];
        if (metric && find_quantiles(column, id, metric, &all)) {
            row->claim = id;
            row->metric = metric;
            struct campaign_metric pooled = campaign_claim_pool(&column->scenarios, id, metric);
            free(pooled.values);
            pooled.name = sim_copy_text(metric);
            row->cells[i].figure = sim_copy_text(campaign_figure_text(id, &pooled, all.median, median));
            free(pooled.name);
        }
    }
}

static void add_claims_of(struct report_systems *systems, const struct campaign_mode *mode)
{
    const struct campaign_promise *promise;
    for (size_t i = 0; (promise = campaign_promise(i)); i++) {
        if (campaign_mode_of_claim(promise->id) == mode) {
            add_claim(systems, promise->id, promise->figures[1]);
        }
    }
    for (size_t i = 0; i < systems->column_count; i++) {
        const struct campaign_claims *claims = &systems->columns[i].claims;
        for (size_t j = 0; j < claims->count; j++) {
            if (campaign_mode_of_claim(claims->rows[j].id) == mode) {
                add_claim(systems, claims->rows[j].id, NULL);
            }
        }
    }
}

/* c:measure_failure also records what only its own sentences need. */
static bool is_worth_a_row(const struct campaign_tally *tally, const char *metric)
{
    static const char *const figures[] = {"write_gap",
                                          "read_gap",
                                          "client_gap",
                                          "recovery_time",
                                          "writes_lost",
                                          "pinned_failed_share",
                                          "balanced_failed_share",
                                          "holders_gave_up_share",
                                          "lease_overrun_time"};
    for (size_t i = 0; i < sizeof figures / sizeof figures[0]; i++) {
        if (strcmp(figures[i], metric) == 0) {
            return true;
        }
    }
    return !campaign_has_measurement(tally) || !campaign_is_measured_metric(metric);
}

static void fill_scenario(struct report_systems *systems, size_t slot, const struct campaign_tally *tally)
{
    const char *section = tally->scenario->name;
    struct report_cell *verdict = &row_for(systems, section, "verdict")->cells[slot];
    bool is_namesake = verdict->text != NULL; /* Of a scenario in another file. */
    report_systems_append(&verdict->text, "%s%s", is_namesake ? "; " : "",
                          campaign_verdict_word(campaign_verdict_of(tally)));
    if (tally->violated > 0) {
        report_systems_append(&verdict->text, " in %" PRIu64 " of %" PRIu64, tally->violated, tally->runs);
    }
    if (report_html_has_failed(tally)) {
        worsen(verdict, REPORT_BAD);
    }
    if (tally->failure_count > 0) {
        *new_note(verdict) = sim_copy_text(tally->failures[0].sentence);
    }

    for (size_t i = 0; i < tally->metric_count; i++) {
        const struct campaign_metric *metric = &tally->metrics[i];
        if (!is_worth_a_row(tally, metric->name)) {
            continue;
        }

        struct campaign_quantiles all;
        char *label = NULL;
        campaign_metric_quantiles(metric, &all);
        report_systems_append(&label, "median %s", metric->name);
        if (is_namesake) {
            report_systems_append(&label, " (%s)", tally->scenario->file);
        }
        fill_quantiles(&row_for(systems, section, label)->cells[slot], metric->name, &all);
        free(label);
    }
}

/* All columns are filled at once, so that the scenario's rows stay together. */
static void add_scenario(struct report_systems *systems, const char *name)
{
    size_t row_count = systems->row_count;
    (void)row_for(systems, name, "verdict");
    if (systems->row_count == row_count) {
        return;
    }

    for (size_t slot = 0; slot < systems->column_count; slot++) {
        const struct campaign *own = &systems->columns[slot].scenarios;
        for (size_t i = 0; i < own->tally_count; i++) {
            if (strcmp(own->tallies[i].scenario->name, name) == 0) {
                fill_scenario(systems, slot, &own->tallies[i]);
            }
        }
    }
}

void report_systems_finish(struct report_systems *systems)
{
    for (size_t i = 0; i < systems->column_count; i++) {
        struct report_column *column = &systems->columns[i];
        campaign_claims_init(&column->claims, &column->scenarios);
        struct report_cell *settings = &row_for(systems, "Campaign", "settings")->cells[i];
        settings->text = sim_copy_text(column->settings);
        if (column->build[0] != '\0') {
            report_systems_append(new_note(settings), "Build: %s", column->build);
        }
        fill_runs(&row_for(systems, "Campaign", "runs")->cells[i], column);
    }
    for (size_t i = 0; i < sizeof measurements / sizeof measurements[0]; i++) {
        add_measurement(systems, &measurements[i]);
    }
    for (size_t i = 0; i < systems->column_count; i++) {
        add_steps(systems, i);
    }
    for (size_t i = 0; i < CAMPAIGN_MODE_COUNT; i++) {
        add_claims_of(systems, &campaign_modes[i]);
    }
    add_claims_of(systems, NULL);

    for (size_t slot = 0; systems->lists_scenarios && slot < systems->column_count; slot++) {
        const struct campaign *own = &systems->columns[slot].scenarios;
        for (size_t i = 0; i < own->tally_count; i++) {
            add_scenario(systems, own->tallies[i].scenario->name);
        }
    }
}
