/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/cmd.h"

#include "sim/campaign/evidence.h"
#include "sim/campaign/modes/print.h"
#include "sim/campaign/verdicts/scenario_reasons.h"
#include "sim/world/target/target.h"

#include <string.h>

enum { CELL_SIZE = 64 };

static void format_metric(const struct campaign_tally *tally, const char *name, char out[CELL_SIZE])
{
    (void)snprintf(out, CELL_SIZE, "-");
    for (size_t i = 0; i < tally->metric_count; i++) {
        if (strcmp(tally->metrics[i].name, name) == 0) {
            struct campaign_quantiles all;
            campaign_metric_quantiles(&tally->metrics[i], &all);
            (void)snprintf(out, CELL_SIZE, "%.3g (%.3g to %.3g)", all.median, all.min, all.max);
        }
    }
}

static void print_figures(const struct campaign_tally *model, const struct campaign_tally *server,
                          const char *claim, FILE *out)
{
    for (size_t i = 0; i < server->metric_count; i++) {
        const char *name = server->metrics[i].name;
        char cells[2][CELL_SIZE];
        if (campaign_claim_is_measured(server->scenario, claim, name)) {
            format_metric(model, name, cells[0]);
            format_metric(server, name, cells[1]);
            fprintf(out, "  %-26s %-32s %s\n", name, cells[0], cells[1]);
        }
    }
}

struct comparison {
    const struct campaign *model;
    const struct campaign *server;
    struct campaign_claims left;
    struct campaign_claims right;
    FILE *out;
};

static void print_claim(const void *context, size_t row)
{
    const struct comparison *comparison = context;
    const struct campaign *server = comparison->server;
    const struct campaign_claim *claim = &comparison->right.rows[row];
    FILE *out = comparison->out;
    if (row >= comparison->left.count) {
        return;
    }
    fprintf(out, "%-28s %-32s %s\n", claim->id, campaign_verdict_word(comparison->left.rows[row].verdict),
            campaign_verdict_word(claim->verdict));
    if (claim->promise[0] != '\0') {
        fprintf(out, "  %s\n", claim->promise);
    }
    campaign_claim_print_details(out, claim, 2);
    campaign_claim_print_bugs(out, server, claim->id, 2);
    for (size_t i = 0; i < server->tally_count; i++) {
        if (campaign_claim_is_carried(server->tallies[i].scenario, claim->id)) {
            print_figures(&comparison->model->tallies[i], &server->tallies[i], claim->id, out);
        }
        if (campaign_claim_has_note(server, i, claim->id)) {
            fprintf(out, "  note: %s\n", server->tallies[i].scenario->note);
        }
    }
}

void cmd_print_claims_beside_model(const struct campaign *model, const struct campaign *server, FILE *out)
{
    struct comparison comparison = {.model = model, .server = server, .out = out};
    campaign_claims_init(&comparison.left, model);
    campaign_claims_init(&comparison.right, server);
    if (campaign_has_modes(server)) {
        campaign_table_print(out, server);
    }
    fprintf(out, "claims; figures are median (minimum to maximum), times in seconds\n%-28s %-32s %s\n",
            "claim", "built-in", server->options->plan.target->name);
    campaign_modes_print(out, server, &comparison.right, print_claim, &comparison);
    campaign_claims_release(&comparison.left);
    campaign_claims_release(&comparison.right);
}

/* A file may define other scenarios for each target, by asking `offers`. */
/* A first boot is the server's last unit. It has no claim, and no counterpart on the model. */
static bool has_same_scenarios(const struct campaign *model, const struct campaign *server)
{
    bool is_same = model->tally_count + (server->options->plan.first_boot != NULL) == server->tally_count;
    for (size_t i = 0; is_same && i < model->tally_count; i++) {
        is_same = strcmp(model->tallies[i].scenario->name, server->tallies[i].scenario->name) == 0;
    }
    return is_same;
}

bool cmd_run_model(const struct campaign *server, struct campaign_options *options, struct campaign *model)
{
    char error[SCRIPT_TEXT_MAX];
    *options = (struct campaign_options){.plan = server->options->plan, .jobs = server->options->jobs};
    options->plan.target = &sim_target_builtin;
    options->plan.is_endless = false;
    options->plan.exhaust = NULL;
    options->plan.first_boot = NULL;
    (void)fflush(stdout);
    if (server->stopped != 0 || !campaign_run(model, options, error)) {
        return false;
    }
    for (size_t i = 0; i < model->tally_count; i++) {
        campaign_evidence_set_unused(&model->tallies[i], NULL); /* The inputs are meant for the server. */
        campaign_tally_conclude(&model->tallies[i]);
    }
    bool is_comparable = has_same_scenarios(model, server);
    if (!is_comparable) {
        campaign_release(model);
    }
    return is_comparable;
}
