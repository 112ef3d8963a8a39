/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/night/renewal.h"

#include "sim/base/affixes.h"
#include "sim/base/memory.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/night/samples.h"
#include "sim/campaign/plan.h"
#include "sim/campaign/statistics/regression.h"
#include "sim/campaign/verdicts/conclusion.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* --- what enters --- */

void campaign_remember_runs(struct campaign_remembered_list *list, const struct campaign *campaign)
{
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        const struct campaign_tally *tally = &campaign->tallies[slot];
        for (size_t i = 0; i < tally->unsettled_count; i++) {
            const struct exhaust_trial *trial = exhaust_trial_of(tally->scenario, tally->unsettled_runs[i]);
            uint64_t seed = exhaust_seed_of(tally->scenario, tally->unsettled_runs[i]);
            campaign_remembered_add(list, (struct campaign_remembered){.file = tally->scenario->file,
                                                                       .name = tally->scenario->name,
                                                                       .trial = trial ? trial->text : NULL,
                                                                       .seeds = {seed, seed, false}});
        }
    }
}

static bool has_regressed(const struct campaign_changes *changes, const struct campaign_tally *sample)
{
    for (size_t slot = 0; changes && slot < changes->count; slot++) {
        const struct campaign_change *change = &changes->items[slot];
        bool is_own = change->scenario == sample->scenario && change->seed_first == sample->lowest_seed &&
                      change->seed_last == sample->highest_seed;
        if (is_own && change->result == CAMPAIGN_CHANGE_REGRESSED) {
            return true;
        }
    }
    return false;
}

/* A failed run lacks its later values, so a sample that has one cannot show that it has recovered. */
static bool is_still_open(const struct campaign_tally *tally, const struct campaign_tally *sample)
{
    const struct campaign_span seeds = {sample->lowest_seed, sample->highest_seed, true};
    bool has_failed_run = sample->violated + sample->wrong + sample->unjudged + sample->parted > 0;
    return has_failed_run && campaign_retries_has_span(campaign_retries_of(tally), seeds);
}

void campaign_remember_samples(struct campaign_remembered_list *list, const struct campaign *campaign)
{
    for (const struct campaign_tally *tally = campaign->tallies;
         tally < campaign->tallies + campaign->tally_count; tally++) {
        /* A part of a sample can break a bound that the whole of it meets. */
        if (tally->is_incomplete || tally->is_shard || tally->scenario->exhaust) {
            continue;
        }

        size_t slot = 0;
        for (const struct campaign_tally *sample; (sample = campaign_next_sample(tally, &slot));) {
            if (campaign_sample_fails_as_whole(sample) || has_regressed(campaign->changes, sample) ||
                is_still_open(tally, sample)) {
                const struct campaign_span seeds = {sample->lowest_seed, sample->highest_seed, true};
                campaign_remembered_add(list, (struct campaign_remembered){.file = tally->scenario->file,
                                                                           .name = tally->scenario->name,
                                                                           .seeds = seeds});
            }
        }
    }
}

/* --- what stays --- */

static bool has_mistake(const struct campaign_tally *tally)
{
    for (const struct campaign_verdict_reason *reason = NULL;
         campaign_reasons_next(tally->reasons, &reason);) {
        if (reason->verdict == CAMPAIGN_VERDICT_WRONG || campaign_reason_row(reason->kind)->is_usage_error) {
            return true;
        }
    }
    return false;
}

/* After a mistake, a run may hold only because it has recorded or checked nothing. */
static bool is_conclusive(const struct campaign *campaign)
{
    struct campaign_conclusion conclusion = campaign_conclude(campaign);
    for (size_t slot = 0; slot < conclusion.objection_count; slot++) {
        if (conclusion.objections[slot].verdict == CAMPAIGN_VERDICT_NOT_JUDGED) {
            return false;
        }
    }

    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        if (campaign->tallies[slot].is_shard || has_mistake(&campaign->tallies[slot])) {
            return false;
        }
    }
    return campaign->gap_count == 0;
}

/* A run that was not judged enters by itself. Any other such reason puts the whole scenario in doubt. */
static bool is_in_doubt(const struct campaign_tally *tally)
{
    for (const struct campaign_verdict_reason *reason = NULL;
         campaign_reasons_next(tally->reasons, &reason);) {
        bool is_open =
            reason->verdict == CAMPAIGN_VERDICT_NOT_JUDGED || reason->verdict == CAMPAIGN_VERDICT_NOT_FIT;
        if (is_open && reason->kind != CAMPAIGN_REASON_UNJUDGED_RUNS) {
            return true;
        }
    }
    return false;
}

/* If the entry has failed again, it enters again. --time may end the fresh seeds before an entry that is among them. */
static bool was_repeated(const struct campaign_remembered *entry, const struct campaign_tally *tally)
{
    struct campaign_span runs;
    return campaign_remembered_runs(entry, tally->scenario, &runs) &&
           campaign_retries_has_span(campaign_retries_of(tally), runs) && runs.last <= tally->highest_seed &&
           !is_in_doubt(tally);
}

/* Another command may share the memory, so a file that this campaign has not read proves nothing. Neither does a missing
 * sample of trials, which `fuzz` adds only to some campaigns. */
static bool is_gone(const struct campaign_remembered *entry, const struct campaign *campaign,
                    bool has_selection)
{
    if (access(entry->file, F_OK) != 0 && errno == ENOENT) {
        return !has_selection;
    }

    bool has_read_file = false;
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        has_read_file |= campaign_remembered_shares_file(entry, campaign->tallies[slot].scenario);
    }
    return has_read_file && !has_selection && !sim_ends_with(entry->name, CAMPAIGN_SAMPLE_SUFFIX);
}

void campaign_remember_unsettled(struct campaign_remembered_list *list,
                                 const struct campaign_remembered_list *before,
                                 const struct campaign *campaign, bool has_selection)
{
    size_t count = campaign->tally_count;
    const struct script_scenario **scenarios =
        sim_allocate((count + 1) * sizeof(const struct script_scenario *));
    for (size_t slot = 0; slot < count; slot++) {
        scenarios[slot] = campaign->tallies[slot].scenario;
    }

    bool may_forget = is_conclusive(campaign);
    for (size_t i = 0; i < before->count; i++) {
        const struct campaign_remembered *entry = &before->items[i];
        size_t slot = campaign_remembered_find(entry, scenarios, count);
        bool is_settled = slot < count ? was_repeated(entry, &campaign->tallies[slot])
                                       : is_gone(entry, campaign, has_selection);
        if (!may_forget || !is_settled) {
            campaign_remembered_add(list, *entry);
        }
    }
    free(scenarios);
}
