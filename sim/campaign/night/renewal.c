/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/night/renewal.h"

#include "sim/base/memory.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/night/samples.h"
#include "sim/campaign/plan.h"
#include "sim/campaign/statistics/regression.h"
#include "sim/campaign/verdicts/conclusion.h"

#include <stdlib.h>
#include <string.h>

/* --- what enters --- */

static void remember_each(struct campaign_remembered_list *list, const struct script_scenario *scenario,
                          const uint64_t *runs, size_t count)
{
    for (size_t slot = 0; slot < count; slot++) {
        const struct exhaust_trial *trial = exhaust_trial_of(scenario, runs[slot]);
        uint64_t seed = exhaust_seed_of(scenario, runs[slot]);
        campaign_remembered_add(list, (struct campaign_remembered){.file = scenario->file,
                                                                   .name = scenario->name,
                                                                   .trial = trial ? trial->text : NULL,
                                                                   .seeds = {seed, seed, false}});
    }
}

static void remember_sample(struct campaign_remembered_list *list, const struct campaign_tally *sample)
{
    const struct campaign_span seeds = {sample->lowest_seed, sample->highest_seed, true};
    campaign_remembered_add(list, (struct campaign_remembered){.file = sample->scenario->file,
                                                               .name = sample->scenario->name,
                                                               .seeds = seeds});
}

void campaign_remember_runs(struct campaign_remembered_list *list, const struct campaign *campaign)
{
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        const struct campaign_tally *tally = &campaign->tallies[slot];
        remember_each(list, tally->scenario, tally->unsettled_runs, tally->unsettled_count);
    }
}

void campaign_remember_accepted(struct campaign_remembered_list *list, const struct campaign *campaign)
{
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        size_t count = 0;
        const uint64_t *runs = campaign_samples_accepted(&campaign->tallies[slot], &count);
        remember_each(list, campaign->tallies[slot].scenario, runs, count);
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
                remember_sample(list, sample);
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

/* Another command may share the memory, so an entry without an heir in this campaign stays. */
static bool was_repeated_by_heirs(const struct campaign_remembered *entry, const struct campaign *campaign)
{
    bool has_heir = false;
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        const struct campaign_tally *tally = &campaign->tallies[slot];
        if (!tally->is_first_boot && campaign_remembered_has_heir(entry, tally->scenario)) {
            if (!was_repeated(entry, tally)) {
                return false;
            }
            has_heir = true;
        }
    }
    return has_heir;
}

/* Returns NULL if the campaign lacks the entry's scenario. */
static const struct campaign_tally *find_tally(const struct campaign_remembered *entry,
                                               const struct campaign *campaign)
{
    size_t count = campaign->tally_count;
    const struct script_scenario **scenarios =
        sim_allocate((count + 1) * sizeof(const struct script_scenario *));
    for (size_t slot = 0; slot < count; slot++) {
        scenarios[slot] = campaign->tallies[slot].scenario;
    }

    size_t slot = campaign_remembered_find(entry, scenarios, count);
    free(scenarios);
    return slot < count ? &campaign->tallies[slot] : NULL;
}

void campaign_remember_unsettled(struct campaign_remembered_list *list,
                                 const struct campaign_remembered_list *before,
                                 const struct campaign *campaign, bool has_selection)
{
    bool may_forget = is_conclusive(campaign);
    for (const struct campaign_remembered *entry = before->items; entry < before->items + before->count;
         entry++) {
        const struct campaign_tally *tally = find_tally(entry, campaign);
        bool is_settled =
            tally ? was_repeated(entry, tally) : !has_selection && was_repeated_by_heirs(entry, campaign);
        if (!may_forget || !is_settled) {
            campaign_remembered_add(list, *entry);
        }
    }
}

/* --- the last failures --- */

static bool has_run(const struct campaign_remembered *entry, const struct campaign *campaign)
{
    const struct campaign_tally *tally = find_tally(entry, campaign);
    if (!tally) {
        return was_repeated_by_heirs(entry, campaign);
    }

    bool is_whole = !tally->is_incomplete && !tally->is_shard && tally->runs > tally->inapplicable;
    return is_whole && entry->seeds.first >= tally->lowest_seed && entry->seeds.last <= tally->highest_seed;
}

void campaign_remember_not_run(struct campaign_remembered_list *list,
                               const struct campaign_remembered_list *before, const struct campaign *campaign)
{
    for (size_t slot = 0; slot < before->count; slot++) {
        if (!has_run(&before->items[slot], campaign)) {
            campaign_remembered_add(list, before->items[slot]);
        }
    }
}

void campaign_remember_last(struct campaign_remembered_list *list, const struct campaign *campaign)
{
    campaign_remember_runs(list, campaign);
    campaign_remember_samples(list, campaign);
    for (const struct campaign_tally *tally = campaign->tallies;
         tally < campaign->tallies + campaign->tally_count; tally++) {
        bool fails_without_run =
            campaign_verdict_fails(campaign_verdict_of(tally)) && tally->unsettled_count == 0;
        size_t slot = 0;
        for (const struct campaign_tally *sample;
             fails_without_run && (sample = campaign_next_sample(tally, &slot));) {
            if (sample->runs > 0) {
                remember_sample(list, sample);
            }
        }
    }
}
