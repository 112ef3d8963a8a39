/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/claims_table.h"

#include "sim/campaign/claims.h"
#include "sim/target/target.h"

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

void cmd_print_claims_beside_model(const struct campaign *model, const struct campaign *server, FILE *out)
{
    struct campaign_claims left;
    struct campaign_claims right;
    campaign_claims_init(&left, model);
    campaign_claims_init(&right, server);
    fprintf(out, "claims; figures are median (minimum to maximum), times in seconds\n%-28s %-32s %s\n",
            "claim", "model", server->options->plan.target->name);
    for (size_t row = 0; row < right.count && row < left.count; row++) {
        const char *id = right.rows[row].id;
        fprintf(out, "%-28s %-32s %s\n", id, campaign_verdict_word(left.rows[row].verdict),
                campaign_verdict_word(right.rows[row].verdict));
        if (right.rows[row].promise[0] != '\0') {
            fprintf(out, "  %s\n", right.rows[row].promise);
        }
        campaign_claim_print_details(out, &right.rows[row], 2);
        campaign_claim_print_bugs(out, server, id, 2);
        for (size_t i = 0; i < server->tally_count; i++) {
            if (campaign_claim_is_carried(server->tallies[i].scenario, id)) {
                print_figures(&model->tallies[i], &server->tallies[i], id, out);
            }
            if (campaign_claim_has_note(server, i, id)) {
                fprintf(out, "  note: %s\n", server->tallies[i].scenario->note);
            }
        }
    }
    campaign_claims_release(&left);
    campaign_claims_release(&right);
}

/* A file may define other scenarios for each target, by asking `offers`. */
static bool has_same_scenarios(const struct campaign *a, const struct campaign *b)
{
    bool is_same = a->tally_count == b->tally_count;
    for (size_t i = 0; is_same && i < a->tally_count; i++) {
        is_same = strcmp(a->tallies[i].scenario->name, b->tallies[i].scenario->name) == 0;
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
    (void)fflush(stdout);
    if (server->stopped != 0 || !campaign_run(model, options, error)) {
        return false;
    }
    for (size_t i = 0; i < model->tally_count; i++) {
        model->tallies[i].unused_input = NULL; /* The inputs are meant for the server. */
    }
    bool is_comparable = has_same_scenarios(model, server);
    if (!is_comparable) {
        campaign_release(model);
    }
    return is_comparable;
}
