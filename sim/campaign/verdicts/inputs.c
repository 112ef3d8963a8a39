/* A run counts each input that it was given, with 0 if it did not use it. An input counts against a scenario that
 * has such a count if no run in the input's scope has used it:
 *
 *     scope               example             whose runs can use it      it is excused by
 *     CHECK_OF_SCENARIO   an injection point  the scenario's own, and    its own failed or missing runs
 *                                             those of its grid
 *     CHECK_OF_READERS    --param sequence=   any scenario's             those, or any missing run
 *     CHECK_OF_COMMAND    --param, --faults   any scenario's             any failed or missing run
 *
 * A failure is an excuse because it ends a run early, possibly before the use. No excuse lets a campaign pass. The
 * first row reads nothing of other scenarios, so a scenario's own inputs give it the same verdict in any company. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/verdicts/inputs.h"

#include "sim/campaign/varied_options.h"

#include <assert.h>
#include <string.h>

/* --- scopes --- */

static bool is_same_scenario(const struct campaign_tally *one, const struct campaign_tally *other)
{
    if (!one->experiment || !other->experiment) {
        return one == other;
    }
    return strcmp(one->experiment, other->experiment) == 0 &&
           strcmp(one->scenario->file, other->scenario->file) == 0;
}

/* Has a run set something at the variant's place, but not this variant? Or are there too few runs to tell? */
static bool is_drawn(const struct campaign_tally *tally, const struct check_evidence *variant)
{
    uint64_t run_count = campaign_evidence_runs_at_place(tally, variant);
    bool are_few = run_count > 0 && run_count < check_evidence_row(variant->kind)->runs_min;
    return are_few || campaign_evidence_runs(tally, variant->kind, variant) < run_count;
}

bool campaign_is_unused(const struct campaign_tally *tallies, size_t tally_count,
                        const struct campaign_tally *tally, const struct check_evidence *evidence)
{
    if (campaign_is_passed_option(evidence)) {
        return campaign_option_changes_no_run(tallies, tally_count, tally, evidence);
    }

    const struct check_evidence_row *row = check_evidence_row(evidence->kind);
    bool counts_uses = row->unless == CHECK_EVIDENCE_OTHER; /* Otherwise, the other kind does. */
    if (counts_uses && evidence->count > 0) {
        return false;
    }
    if (evidence->kind == CHECK_EVIDENCE_USED_METRIC &&
        campaign_metric_needs_more_seeds(tally, evidence->subject)) {
        return false;
    }

    for (const struct campaign_tally *other = tallies; other < tallies + tally_count; other++) {
        if (row->scope == CHECK_OF_SCENARIO && !is_same_scenario(tally, other)) {
            continue;
        }

        const struct check_evidence *use =
            campaign_evidence_find(other, counts_uses ? evidence->kind : row->unless, evidence);
        if ((use && (use->count > 0 || !counts_uses)) || is_drawn(other, evidence)) {
            return false;
        }
    }
    return true;
}

bool campaign_is_first_unused(const struct campaign_tally *tallies, size_t tally_count,
                              const struct campaign_tally *tally, const struct check_evidence *evidence)
{
    if (campaign_is_passed_option(evidence) && !campaign_is_first_with_option(tallies, tally, evidence)) {
        return false;
    }
    if (!campaign_is_unused(tallies, tally_count, tally, evidence)) {
        return false;
    }

    for (const struct campaign_tally *earlier = tallies; earlier < tally; earlier++) {
        const struct check_evidence *same = campaign_evidence_find(earlier, evidence->kind, evidence);
        if (same && campaign_is_unused(tallies, tally_count, earlier, same)) {
            return false;
        }
    }
    return true;
}

/* Would this evidence, if unused, change a verdict by more than `worst` does? That may be NULL. */
static bool is_graver(const struct check_evidence *evidence, const struct check_evidence *worst)
{
    enum check_if_unused if_unused = check_evidence_row(evidence->kind)->if_unused;
    if (if_unused < CHECK_UNUSED_NOT_JUDGED) {
        return false;
    }

    /* Any other unused input may be the reason why no assertion ran. */
    return !worst || worst->kind == CHECK_EVIDENCE_USED_ASSERTIONS ||
           if_unused > check_evidence_row(worst->kind)->if_unused;
}

const struct check_evidence *campaign_unused_input(const struct campaign_tally *tallies, size_t tally_count)
{
    const struct check_evidence *worst = NULL;
    for (size_t slot = 0; slot < tally_count; slot++) {
        const struct campaign_tally *tally = &tallies[slot];
        if (tally->wrong > 0) {
            return NULL; /* A script error may be that of reading the input. */
        }

        for (size_t i = 0; i < tally->evidence_count; i++) {
            const struct check_evidence *input = &tally->evidence[i].sum;
            if (is_graver(input, worst) && campaign_is_unused(tallies, tally_count, tally, input)) {
                worst = input;
            }
        }
    }
    return worst;
}

/* --- excuses --- */

static bool is_cut_short(const struct campaign_tally *tally)
{
    uint64_t failed = tally->violated + tally->wrong + tally->unjudged + tally->parted;
    uint64_t finished = tally->held + tally->shown +
                        campaign_count_of(tally, 1, CHECK_EVIDENCE_FINISHED_AFTER_KNOWN, "", NULL);
    return failed > 0 || finished == 0;
}

static bool lacks_own_runs(const struct campaign *campaign, const struct campaign_tally *tally)
{
    for (size_t slot = 0; campaign->gap_count > 0 && slot < campaign->tally_count; slot++) {
        if (campaign->tallies[slot].is_incomplete && is_same_scenario(tally, &campaign->tallies[slot])) {
            return true;
        }
    }
    return false;
}

/* Another shard may have the scenario or the seed that uses the input. `faultline merge` then decides. Only a mistake
 * in the command shows in any seed, provided that this shard has run every scenario. */
static bool is_left_to_merge(const struct campaign *campaign, const struct check_evidence_row *row)
{
    if (campaign->options->plan.shard_count <= 1) {
        return false;
    }

    size_t declared_count = 0;
    size_t run_count = 0;
    for (size_t i = 0; i < campaign->plan.file_count; i++) {
        declared_count += script_count(campaign->plan.files[i]);
    }
    for (size_t i = 0; i < campaign->tally_count; i++) {
        run_count += campaign->tallies[i].runs > 0;
    }
    return run_count != declared_count || row->if_unused != CHECK_UNUSED_MISTAKE ||
           row->scope != CHECK_OF_COMMAND;
}

static bool is_excused(const struct campaign *campaign, const struct campaign_tally *tally,
                       const struct check_evidence_row *row)
{
    if (is_cut_short(tally) || tally->runs < row->runs_min || is_left_to_merge(campaign, row)) {
        return true;
    }
    if (row->scope == CHECK_OF_SCENARIO) {
        return lacks_own_runs(campaign, tally);
    }
    return campaign->gap_count > 0 || (row->scope == CHECK_OF_COMMAND && campaign->failures > 0);
}

/* --- the decision --- */

/* The input that counts against this scenario, or NULL. Other scenarios' runs only add uses and excuses, so NULL is final,
 * except for the options of varied_options.h. */
static const struct check_evidence *decide(const struct campaign *campaign,
                                           const struct campaign_tally *tally)
{
    const struct check_evidence *worst = NULL;
    for (size_t i = 0; i < tally->evidence_count; i++) {
        const struct check_evidence *input = &tally->evidence[i].sum;
        if (is_graver(input, worst) &&
            campaign_is_unused(campaign->tallies, campaign->tally_count, tally, input) &&
            !is_excused(campaign, tally, check_evidence_row(input->kind))) {
            worst = input;
        }
    }
    return worst;
}

bool campaign_inputs_are_open(const struct campaign *campaign, const struct campaign_tally *tally)
{
    /* Only the whole grid can show that an option changes no run. */
    const struct check_evidence *passed = NULL;
    if (campaign_evidence_next(tally, CHECK_EVIDENCE_USED_PASSED_OPTION, &passed)) {
        return true;
    }

    /* A shard's excuse ends once it has run every scenario. */
    if (campaign->options->plan.shard_count > 1 && campaign->failures == 0) {
        return campaign_unused_input(campaign->tallies, campaign->tally_count) != NULL;
    }
    return decide(campaign, tally) != NULL;
}

void campaign_inputs_conclude(struct campaign *campaign)
{
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        const struct check_evidence *input = decide(campaign, &campaign->tallies[slot]);
        assert(!input || slot >= campaign->closed); /* A printed verdict never changes. */
        campaign_evidence_set_unused(&campaign->tallies[slot], input);
    }
}

/* --- for reports --- */

bool campaign_input_is_mistake(const struct check_evidence *input)
{
    return check_evidence_row(input->kind)->if_unused == CHECK_UNUSED_MISTAKE;
}

const char *campaign_input_text(const struct check_evidence *input, char out[SCRIPT_TEXT_MAX])
{
    return check_evidence_sentence(input, out, SCRIPT_TEXT_MAX);
}
