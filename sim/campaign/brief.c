/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/brief.h"

#include "sim/base/console.h"
#include "sim/base/encoding.h"
#include "sim/base/text.h"
#include "sim/campaign/checked.h"
#include "sim/campaign/checkers.h"
#include "sim/campaign/claims.h"
#include "sim/campaign/findings.h"
#include "sim/campaign/heading.h"
#include "sim/campaign/limits.h"
#include "sim/campaign/modes/answer.h"
#include "sim/campaign/modes/described.h"
#include "sim/campaign/modes/figures.h"
#include "sim/campaign/modes/print.h"
#include "sim/campaign/text_stream.h"
#include "sim/campaign/verdicts/demand.h"
#include "sim/campaign/verdicts/reasons.h"
#include "sim/world/target/target.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { VERDICT_COLUMNS = 15, METRIC_COLUMNS = 22, VALUE_COLUMNS = 13 };

/* Ends a line with a name that its failure has in full. Where the name is cut does not depend on the terminal. */
static void print_abridged(FILE *out, int column, int indent, const char *name)
{
    int room = SIM_CONSOLE_COLUMNS_MAX - column;
    if (campaign_columns_of(name) <= room) {
        sim_console_fill(out, column, indent, name);
        return;
    }

    int size = 0;
    for (int seen = 0; seen < room - 1 || sim_encoding_is_continuation(name[size]); size++) {
        seen += !sim_encoding_is_continuation(name[size]);
    }
    char text[SCRIPT_TEXT_MAX];
    (void)snprintf(text, sizeof text, "%.*s…", size, name);
    sim_console_fill(out, column, indent, text);
}

/* Cells are padded only when another follows, so that no line ends with blanks. */
struct line {
    FILE *out;
    int padding;
};

static void print_cell(struct line *line, const char *text, int columns)
{
    fprintf(line->out, "%*s%s", line->padding, "", text);
    line->padding = 1;
    if (columns > campaign_columns_of(text)) {
        line->padding += columns - campaign_columns_of(text);
    }
}

/* Prints a text from the column `start` on. If it reaches the next cell, at `next`, that moves to a new line. */
static void print_title(struct line *line, const char *text, int start, int next)
{
    if (start + campaign_columns_of(text) < next) {
        print_cell(line, text, next - start - 1);
    } else {
        sim_console_fill(line->out, start, start, text);
        line->padding = next > 0 ? next : 0;
    }
}

static void print_metric_name(struct line *line, const char *metric, int columns)
{
    char name[SCRIPT_TEXT_MAX];
    (void)snprintf(name, sizeof name, "%s", metric);
    for (char *at = name; (at = strchr(at, '_'));) {
        *at = ' ';
    }
    print_cell(line, name, columns);
}

static void print_median(struct line *line, const char *claim, const struct campaign_metric *metric)
{
    char text[CAMPAIGN_VALUE_TEXT_MAX] = "-";
    if (metric->count > 0) {
        struct campaign_quantiles all;
        campaign_metric_quantiles(metric, &all);
        (void)campaign_figure_text(claim, metric, all.median, text);
    }
    print_cell(line, text, VALUE_COLUMNS);
}

static void print_pooled(struct line *line, const struct campaign *campaign, const char *claim,
                         const char *name)
{
    struct campaign_metric pooled = campaign_claim_pool(campaign, claim, name);
    print_median(line, claim, &pooled);
    free(pooled.values);
}

static void print_system(FILE *out, const struct campaign *campaign)
{
    char heading[CAMPAIGN_HEADING_BYTES];
    campaign_heading_of_all(campaign, heading);
    sim_console_fill(out, fprintf(out, "system: "), 2, heading);
}

/* A row has the verdict, the sentence, and the figure's name and values. The name ends where the values begin,
 * and moves to the next line with them if the sentence leaves no room. */
struct claim_table {
    const struct campaign_printer *printer;
    const struct campaign *campaign;
    const struct campaign *model; /* May be NULL. */
    const struct campaign_claims *claims;
    struct campaign_claims modelled;
    int indent; /* Of the sentences. */
    int name_end;
};

static void print_sentence_and_name(const struct claim_table *table, struct line *line, const char *sentence,
                                    const char *name)
{
    int columns = campaign_columns_of(name);
    print_title(line, sentence, table->indent, table->name_end - columns - 1);
    line->padding++;
    print_metric_name(line, name, columns);
}

static void print_bugs(const struct claim_table *table, const struct campaign_claim *claim)
{
    FILE *out = table->printer->out;
    const struct script_bugs *bugs = table->campaign->options->bugs;
    struct campaign_text_stream stream;
    FILE *text = campaign_text_open(&stream);
    fprintf(text, "%sbroken by", claim->verdict == CAMPAIGN_VERDICT_HELD ? "held in these scenarios; " : "");
    const char *separator = "";
    size_t slot = 0;
    for (const struct script_listed_bug *bug; (bug = script_bugs_next(bugs, claim->id, &slot));
         separator = ",") {
        fprintf(text, "%s %s", separator, bug->id);
    }

    char *list = campaign_text_close(&stream);
    sim_console_fill(out, fprintf(out, "%*s! ", table->indent, ""), table->indent + 2, list);
    free(list);
}

static void print_claim(const void *context, size_t slot)
{
    const struct claim_table *table = context;
    const struct campaign_claim *claim = &table->claims->rows[slot];
    enum campaign_verdict on_model =
        slot < table->modelled.count ? table->modelled.rows[slot].verdict : claim->verdict;
    const char *metric = campaign_claim_main_metric(table->campaign, claim->id);
    struct line line = {table->printer->out, 0};
    campaign_print_verdict_in(table->printer, claim->verdict, table->indent - 4);
    if (metric) {
        char label[SCRIPT_TEXT_MAX];
        print_sentence_and_name(table, &line, campaign_claim_sentence(claim),
                                campaign_figure_label(claim->id, metric, label, sizeof label));
        print_pooled(&line, table->campaign, claim->id, metric);
        if (table->model) {
            print_pooled(&line, table->model, claim->id, metric);
        }
        fputc('\n', line.out);
    } else {
        sim_console_fill(line.out, table->indent, table->indent, campaign_claim_sentence(claim));
    }
    campaign_claim_print_details(line.out, claim, table->indent + 2);
    bool is_explained = claim->verdict == CAMPAIGN_VERDICT_MATCHES || claim->difference || claim->needs;
    if (on_model != claim->verdict && !(is_explained && on_model == CAMPAIGN_VERDICT_HELD)) {
        fprintf(line.out, "%*son the built-in core: %s\n", table->indent, "",
                campaign_verdict_word(on_model));
    }
    if (claim->has_bugs) {
        print_bugs(table, claim);
    }
}

/* Two sets of scenarios test the claims, with different faults, so a figure means little without its source. */
static void print_source(FILE *out, const struct campaign *campaign)
{
    const char *first = campaign->tallies[0].scenario->file;
    int size = (int)strlen(first);
    for (size_t i = 1; i < campaign->tally_count; i++) {
        while (size > 0 && (strncmp(campaign->tallies[i].scenario->file, first, (size_t)size) != 0 ||
                            (first[size] != '\0' && first[size - 1] != '/'))) {
            size--;
        }
    }
    char text[SCRIPT_TEXT_MAX];
    (void)snprintf(text, sizeof text, "figures depend on the scenarios, which are %s%.*s",
                   size > 0 ? "those of " : "from several files", size, first);
    sim_console_fill(out, 0, 2, text);
}

/* Below the table of failures, which counts the other claims. */
static void print_remaining_claims(const struct claim_table *table)
{
    size_t inapplicable = 0;
    for (size_t slot = 0; slot < table->claims->count; slot++) {
        const struct campaign_claim *claim = &table->claims->rows[slot];
        if (claim->verdict == CAMPAIGN_VERDICT_NOT_FIT) {
            inapplicable++;
        } else if (!campaign_claim_is_upheld(claim) || !campaign_mode_of_claim(claim->id)) {
            campaign_print_verdict_in(table->printer, claim->verdict, table->indent - 4);
            sim_console_fill(table->printer->out, table->indent, table->indent,
                             campaign_claim_sentence(claim));
            campaign_claim_print_details(table->printer->out, claim, table->indent + 2);
        }
    }
    if (inapplicable > 0) {
        fprintf(table->printer->out, "claims that do not apply to this system: %zu; -v says why\n",
                inapplicable);
    }
}

/* "8 of 8" alone would say that the documentation is right. */
static void print_corrections(FILE *out, const struct campaign_claims *claims)
{
    char truths[SCRIPT_TEXT_MAX] = "";
    for (size_t slot = 0; slot < claims->count; slot++) {
        if (claims->rows[slot].correction) {
            sim_text_append_item(truths, sizeof truths, ", and ", "%s", claims->rows[slot].correction->truth);
        }
    }

    if (claims->corrected_count > 0) {
        char headline[SCRIPT_TEXT_MAX];
        int used =
            fprintf(out, "%s, which we tested instead: ", campaign_corrections_headline(claims, headline));
        sim_console_fill(out, used, 2, truths);
    }
}

/* The table of a driver has these rows only if the driver says how an operator performs them. */
static void print_untested_procedures(FILE *out, const struct campaign *campaign)
{
    const struct sim_target *target = campaign->options->plan.target;
    if (!target || !target->hooks || target->deployment || !sim_target_can(target, SIM_CAN_REPLICATION)) {
        return;
    }

    bool lacks_change = !sim_target_can(target, SIM_CAN_CHANGE);
    bool lacks_bootstrap = !sim_target_can(target, SIM_CAN_BOOTSTRAP);
    if (!lacks_change && !lacks_bootstrap) {
        return;
    }

    char text[200] = "";
    if (lacks_change) {
        sim_text_append(text, sizeof text, "replacing a dead member (needs add_member and remove_member)");
    }
    if (lacks_bootstrap) {
        sim_text_append(text, sizeof text, "%srepeating a failed bootstrap (needs \"bootstrap\" in modes)",
                        lacks_change ? ", " : "");
    }
    sim_console_fill(out, fprintf(out, "not tested: "), 2, text);
}

static void print_bug_count(FILE *out, const struct campaign *campaign)
{
    const struct script_bugs *bugs = campaign->options->bugs;
    if (bugs && bugs->count > 0) {
        fprintf(out,
                "known bugs of this version: %zu; in other runs, they can break %zu of these claims\n"
                "  to list them, run faultline list --bugs with this --server\n",
                bugs->count, campaign_claims_with_bugs(campaign));
    }
}

static void print_claims(const struct campaign_printer *printer, const struct campaign *campaign,
                         const struct campaign_claims *claims, const struct campaign *model)
{
    struct claim_table table = {
        printer, campaign, model, claims, {0}, 0, sim_console_columns() - VALUE_COLUMNS - 1};
    for (size_t i = 0; i < claims->count; i++) {
        int indent = campaign_columns_of(campaign_verdict_word(claims->rows[i].verdict)) + 4;
        table.indent = indent > table.indent ? indent : table.indent;
    }
    if (campaign_has_modes(campaign)) {
        print_remaining_claims(&table);
        return;
    }
    if (model) {
        campaign_claims_init(&table.modelled, model);
        table.name_end -= VALUE_COLUMNS + 1;
    }
    struct line line = {printer->out, 0};
    print_source(line.out, campaign);
    fprintf(line.out, "%*s", table.indent, "");
    print_sentence_and_name(&table, &line, "claim", "");
    print_cell(&line, "median", VALUE_COLUMNS);
    if (model) {
        print_cell(&line, "built-in", VALUE_COLUMNS);
    }
    fputc('\n', line.out);
    campaign_modes_print(line.out, campaign, claims, print_claim, &table);
    campaign_claims_release(&table.modelled);
}

static void print_scenarios(const struct campaign_printer *printer, const struct campaign *campaign)
{
    int name_columns = sim_console_columns() - VERDICT_COLUMNS - (METRIC_COLUMNS + 1) - (VALUE_COLUMNS + 1);
    bool has_head = false;
    for (size_t i = 0; i < campaign->tally_count; i++) {
        const struct campaign_tally *tally = &campaign->tallies[i];
        enum campaign_verdict verdict = campaign_verdict_of(tally);
        struct line line = {printer->out, 0};
        if (verdict == CAMPAIGN_VERDICT_NOT_FIT) {
            continue; /* The summary counts them. */
        }
        bool has_more = campaign_demand_count(tally) > 0 && !campaign_is_described(tally);
        if (tally->scenario->failure_mode && !tally->scenario->exhaust && !has_more) {
            continue; /* The table has them. */
        }
        if (campaign_measures_stalls(tally)) {
            continue; /* The answer has it. */
        }
        if (tally->is_first_boot && campaign_failures_wait(printer, campaign)) {
            continue; /* The boot has no metric, and its failure follows in full. */
        }
        if (!has_head) {
            fprintf(printer->out, "  %-11s %-*s %-*s median\n", "verdict", name_columns, "scenario",
                    METRIC_COLUMNS, "metric");
            has_head = true;
        }
        if (campaign_qualifying_reason(tally)) {
            fprintf(printer->out, "  %-*s", VERDICT_COLUMNS - 2, campaign_label_word(tally));
        } else {
            campaign_print_verdict(printer, campaign_label_of(tally));
        }
        const int start = VERDICT_COLUMNS - 1;
        if (tally->metric_count > 0) {
            int excess = campaign_columns_of(tally->metrics[0].name) - METRIC_COLUMNS;
            print_title(&line, tally->scenario->name, start,
                        VERDICT_COLUMNS + name_columns - (excess > 0 ? excess : 0));
            print_metric_name(&line, tally->metrics[0].name, METRIC_COLUMNS);
            print_median(&line, "", &tally->metrics[0]);
            fputc('\n', printer->out);
        } else {
            print_abridged(printer->out, start, start, tally->scenario->name);
        }
        const struct campaign_verdict_reason *open =
            campaign_reasons_find(tally->reasons, CAMPAIGN_REASON_OPEN_DEMAND);
        if (!open) {
            open = campaign_reasons_find(tally->reasons, CAMPAIGN_REASON_UNDECIDED_POINT);
        }
        if (open) {
            int used = fprintf(line.out, "    %s: ", campaign_reason_label(open));
            sim_console_fill(line.out, used, 6, open->sentence);
        }
    }
}

static void print_findings(FILE *out, const struct campaign *campaign)
{
    size_t count = 0;
    struct campaign_finding *all = campaign_findings(campaign, &count);
    for (size_t i = 0; i < count; i++) {
        int used = fprintf(out, "%s in %" PRIu64 " run%s: ", campaign_finding_kind(&all[i]), all[i].count,
                           all[i].count == 1 ? "" : "s");
        print_abridged(out, used, 2, all[i].record->bug.id ? all[i].bug : all[i].signature);
    }
    free(all);
}

static void print_plain_exemptions(FILE *out, size_t weakened_count, uint64_t exit_count)
{
    char text[160] = "";
    if (weakened_count > 0) {
        sim_text_append(text, sizeof text, "%zu %s incomplete in some runs", weakened_count,
                        weakened_count == 1 ? "check was" : "checks were");
    }
    if (exit_count > 0) {
        sim_text_append_item(text, sizeof text, ", and ",
                             "%" PRIu64 " %s for a cause that the checkers allow", exit_count,
                             exit_count == 1 ? "process exited" : "processes exited");
    }
    if (text[0] != '\0') {
        char line[sizeof text + 32];
        (void)snprintf(line, sizeof line, "exemptions: %s; -v says why", text);
        sim_console_fill(out, 0, 2, line);
    }
}

static void print_limits(const struct campaign_printer *printer, const struct campaign *campaign,
                         bool has_room)
{
    FILE *out = printer->out;
    size_t count = 0;
    size_t weakened = 0;
    uint64_t exits = 0;
    struct campaign_limit *all = campaign_limits(campaign->tallies, campaign->tally_count, &count);
    for (size_t i = 0; i < count; i++) {
        weakened += all[i].limit.kind != CHECK_LIMIT_EXIT && all[i].limit.kind != CHECK_LIMIT_NOTE;
        exits += all[i].limit.kind == CHECK_LIMIT_EXIT ? all[i].limit.count : 0;
    }
    print_plain_exemptions(out, weakened, exits);
    /* Notes say which of the user's settings had no effect. The claims alone fill the screen. */
    for (size_t i = 0; i < count && has_room; i++) {
        if (all[i].limit.kind == CHECK_LIMIT_NOTE) {
            int used = fprintf(out, "  warning: ");
            sim_console_fill(out, used, 4, all[i].limit.text);
        }
    }
    free(all);
}

bool campaign_failures_wait(const struct campaign_printer *printer, const struct campaign *campaign)
{
    bool is_described = campaign->tally_count > 0 && campaign->tallies[0].scenario->cluster_summary;
    return printer->is_brief && (is_described || campaign_has_modes(campaign));
}

/* The rows of the table say nothing about a cluster that does not work, but the user's own scenarios still count. */
static void print_own_failures(const struct campaign_printer *printer, const struct campaign *campaign)
{
    struct campaign_printer in_full = *printer;
    for (const struct campaign_tally *tally = campaign->tallies;
         tally < campaign->tallies + campaign->tally_count; tally++) {
        if (!tally->scenario->failure_mode && !campaign_measures_stalls(tally)) {
            campaign_print_scenario(&in_full, campaign, tally);
        }
    }
    print_findings(printer->out, campaign);
}

void campaign_print_brief(const struct campaign_printer *printer, const struct campaign *campaign,
                          const struct campaign *model)
{
    if (campaign_print_diagnosis(printer->out, campaign)) {
        print_own_failures(printer, campaign);
        return;
    }

    struct campaign_claims claims;
    campaign_claims_init(&claims, campaign);
    if (campaign_has_modes(campaign)) {
        campaign_table_print(printer->out, campaign);
    } else {
        campaign_answer_print_inputs(printer->out, campaign);
        print_system(printer->out, campaign);
    }

    if (claims.count > 0) {
        print_claims(printer, campaign, &claims, model);
        print_corrections(printer->out, &claims);
        print_bug_count(printer->out, campaign);
    } else {
        print_scenarios(printer, campaign);
    }
    if (campaign_has_modes(campaign) && !campaign->tallies[0].scenario->cluster_summary) {
        campaign_checked_print(printer->out, campaign->tallies, campaign->tally_count);
        print_untested_procedures(printer->out, campaign);
    }

    struct campaign_printer in_full = *printer;
    for (size_t i = 0; campaign_failures_wait(printer, campaign) && i < campaign->tally_count; i++) {
        campaign_print_scenario(&in_full, campaign, &campaign->tallies[i]);
    }
    print_findings(printer->out, campaign);
    print_limits(printer, campaign, claims.count == 0);
    campaign_answer_print(printer->out, campaign);
    campaign_claims_release(&claims);
}
