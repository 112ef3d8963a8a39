/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/brief.h"

#include "sim/campaign/claims.h"
#include "sim/campaign/findings.h"
#include "sim/campaign/limits.h"
#include "sim/campaign/units.h"
#include "sim/script/catalogue/note.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum {
    CLAIM_COLUMNS = 24,
    SCENARIO_COLUMNS = 48,
    METRIC_COLUMNS = 30,
    VALUE_COLUMNS = 12,
    LINE_COLUMNS = 100
};

static bool starts_character(char byte)
{
    return ((unsigned char)byte & 0xc0) != 0x80;
}

/* Prints at most `columns` characters, and returns how many. */
static int print_cut(FILE *out, const char *text, int columns)
{
    int length = 0;
    for (const char *at = text; *at != '\0'; at++) {
        length += starts_character(*at);
    }
    int kept = length > columns ? columns - 1 : length;
    size_t size = 0;
    for (int seen = 0; text[size] != '\0' && (seen < kept || !starts_character(text[size])); size++) {
        seen += starts_character(text[size]);
    }
    fprintf(out, "%.*s%s", (int)size, text, kept < length ? "…" : "");
    return kept + (kept < length);
}

/* Cells are padded only when another follows, so that no line ends with blanks. */
struct line {
    FILE *out;
    int padding;
};

static void print_cell(struct line *line, const char *text, int columns)
{
    fprintf(line->out, "%*s", line->padding, "");
    line->padding = columns + 1 - print_cut(line->out, text, columns);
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

static void print_median(struct line *line, const struct campaign_metric *metric)
{
    char text[CAMPAIGN_VALUE_TEXT_MAX] = "-";
    if (metric->count > 0) {
        struct campaign_quantiles all;
        campaign_metric_quantiles(metric, &all);
        (void)campaign_value_text(metric->name, all.median, text);
    }
    print_cell(line, text, VALUE_COLUMNS);
}

static void print_pooled(struct line *line, const struct campaign *campaign, const char *claim,
                         const char *name)
{
    struct campaign_metric pooled = campaign_claim_pool(campaign, claim, name);
    print_median(line, &pooled);
    free(pooled.values);
}

static void print_heading(FILE *out, const struct campaign *campaign, const char *subject, int columns,
                          bool has_model)
{
    fputs("system: ", out);
    (void)print_cut(out, campaign_system(campaign), LINE_COLUMNS - 8);
    struct line line = {out, 2};
    fputc('\n', out);
    print_cell(&line, "verdict", 11);
    print_cell(&line, subject, columns);
    print_cell(&line, "main figure", columns == CLAIM_COLUMNS ? METRIC_COLUMNS : METRIC_COLUMNS - 8);
    print_cell(&line, "median", VALUE_COLUMNS);
    if (has_model) {
        print_cell(&line, "in the model", LINE_COLUMNS);
    }
    fputc('\n', out);
}

static void print_claims(const struct campaign_printer *printer, const struct campaign *campaign,
                         const struct campaign_claims *claims, const struct campaign *model)
{
    struct campaign_claims modelled = {0};
    if (model) {
        campaign_claims_init(&modelled, model);
    }
    print_heading(printer->out, campaign, "claim", CLAIM_COLUMNS, model != NULL);
    for (size_t i = 0; i < claims->count; i++) {
        const struct campaign_claim *claim = &claims->rows[i];
        const char *metric = campaign_claim_main_metric(campaign, claim->id);
        struct line line = {printer->out, 0};
        campaign_print_verdict(printer, claim->verdict);
        print_cell(&line, claim->id, CLAIM_COLUMNS);
        if (metric) {
            print_metric_name(&line, metric, METRIC_COLUMNS);
            print_pooled(&line, campaign, claim->id, metric);
        }
        if (i < modelled.count && modelled.rows[i].verdict != claim->verdict) {
            print_cell(&line, campaign_verdict_word(modelled.rows[i].verdict), VALUE_COLUMNS + 4);
        } else if (model && metric) {
            print_pooled(&line, model, claim->id, metric);
        }
        fputc('\n', printer->out);
    }
    campaign_claims_release(&modelled);
}

static void print_scenarios(const struct campaign_printer *printer, const struct campaign *campaign)
{
    print_heading(printer->out, campaign, "scenario", SCENARIO_COLUMNS, false);
    for (size_t i = 0; i < campaign->tally_count; i++) {
        const struct campaign_tally *tally = &campaign->tallies[i];
        enum campaign_verdict verdict = campaign_verdict_of(tally);
        struct line line = {printer->out, 0};
        if (verdict == CAMPAIGN_VERDICT_NOT_FIT) {
            continue; /* The summary counts them. */
        }
        campaign_print_verdict(printer, verdict == CAMPAIGN_VERDICT_HELD && tally->known > 0
                                            ? CAMPAIGN_VERDICT_KNOWN
                                            : verdict);
        print_cell(&line, tally->scenario->name,
                   tally->metric_count > 0 ? SCENARIO_COLUMNS : LINE_COLUMNS - 16);
        if (tally->metric_count > 0) {
            print_metric_name(&line, tally->metrics[0].name, METRIC_COLUMNS - 8);
            print_median(&line, &tally->metrics[0]);
        }
        fputc('\n', printer->out);
    }
}

static void print_findings(FILE *out, const struct campaign *campaign)
{
    size_t count = 0;
    struct campaign_finding *all = campaign_findings(campaign, &count);
    for (size_t i = 0; i < count; i++) {
        const char *bug = script_bug_matched(all[i].violation.sentence);
        int used = fprintf(out, "%s in %" PRIu64 " run%s: ", campaign_finding_kind(&all[i]), all[i].count,
                           all[i].count == 1 ? "" : "s");
        (void)print_cut(out, bug ? bug : all[i].signature, LINE_COLUMNS - used);
        fputc('\n', out);
    }
    free(all);
}

static void print_limits(FILE *out, const struct campaign *campaign)
{
    size_t count = 0;
    size_t weakened = 0;
    uint64_t exits = 0;
    struct campaign_limit *all = campaign_limits(campaign->tallies, campaign->tally_count, &count);
    for (size_t i = 0; i < count; i++) {
        weakened += all[i].limit.kind != CHECK_LIMIT_EXIT && all[i].limit.kind != CHECK_LIMIT_NOTE;
        exits += all[i].limit.kind == CHECK_LIMIT_EXIT ? all[i].limit.count : 0;
    }
    if (count > 0) {
        fprintf(out, "exemptions: %zu weakened check%s, %" PRIu64 " excused exit%s; the report lists them\n",
                weakened, weakened == 1 ? "" : "s", exits, exits == 1 ? "" : "s");
    }
    free(all);
}

void campaign_print_brief(const struct campaign_printer *printer, const struct campaign *campaign,
                          const struct campaign *model)
{
    struct campaign_claims claims;
    campaign_claims_init(&claims, campaign);
    if (claims.count > 0) {
        print_claims(printer, campaign, &claims, model);
    } else {
        print_scenarios(printer, campaign);
    }
    campaign_claims_release(&claims);
    print_findings(printer->out, campaign);
    print_limits(printer->out, campaign);
}
