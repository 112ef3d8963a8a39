/* Chooses the trials that cover a list of steps, and their order.
 *
 * A fault that kills can fall at two moments between consecutive steps: just after the first, or just before the
 * second. Consecutive moments that would leave the same disk form a class:
 *
 *     steps        write A    sync A    (a reply leaves)    write B    sync B
 *     crash        ------|------------------------------------|---------------
 *     power loss   ----------------|------------------------------------|-----
 *
 * A class needs one trial, at its last moment, when the machine has told others the most. If it sent something
 * during the class, the first moment is tried too, when it had told them the least. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/exhaust/plan.h"

#include "core/base/hash.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <stdlib.h>

struct moment {
    uint32_t at;    /* The step that a trial names, */
    bool is_before; /* and on which side of it. */
    uint32_t next;  /* The step that follows the moment. */
    const struct sim_step_state *state;
};

struct cover {
    struct exhaust_plan *plan;
    uint32_t listing;
    const struct sim_step *steps;
    uint32_t step_count;
    const struct sim_trial *base;
    enum sim_step_fault kind;
    enum sim_disk_tear tear; /* The tear of the trials that are being added. */
    struct moment *moments;  /* The moments of the current track. */
    uint32_t moment_count;
};

/* A crash has SIM_KEEP_RANDOM, and leaves what SIM_KEEP_ALL does. */
static uint64_t disk_left_by(const struct moment *moment, uint32_t keep, enum sim_disk_tear tear)
{
    if (!moment->state) { /* The fault kills nothing. */
        return 0;
    }

    const struct sim_disk_version *disk = &moment->state->disk;
    bool is_synced = disk->unsynced_names + disk->unsynced_writes == 0;
    if (keep == SIM_KEEP_NONE || (is_synced && tear == SIM_TEAR_NONE)) {
        return disk->durable;
    }
    if (keep == SIM_KEEP_NAMES) {
        return base_hash_u64(disk->durable, disk->names);
    }
    return base_hash_u64(base_hash_u64(disk->cached, keep == SIM_KEEP_ALL ? SIM_KEEP_RANDOM : keep), tear);
}

static void add(const struct cover *cover, const struct moment *moment, uint32_t keep, uint32_t first,
                uint32_t last)
{
    const struct sim_step *step = &cover->steps[moment->at];
    struct sim_trial trial = *cover->base;
    assert(trial.fault_count < SIM_TRIAL_LEVELS);
    struct sim_trial_fault *fault = &trial.faults[trial.fault_count++];
    *fault = (struct sim_trial_fault){.kind = cover->kind,
                                      .keep = keep,
                                      .tear = cover->tear,
                                      .step = step->number,
                                      .is_before = moment->is_before};
    memcpy(fault->machine, step->machine, sizeof fault->machine);
    char text[SIM_TRIAL_TEXT_BYTES];
    sim_trial_print(&trial, text);
    const struct exhaust_trial *source = &cover->plan->trials[cover->plan->listings[cover->listing].source];
    exhaust_plan_add_trial(cover->plan,
                           (struct exhaust_trial){.listing = cover->listing,
                                                  .level = trial.fault_count,
                                                  .kind = cover->kind,
                                                  .step = moment->next,
                                                  .first = first,
                                                  .last = last,
                                                  .disk = disk_left_by(moment, keep, cover->tear),
                                                  .event = source->level > 0 ? source->event : step->event},
                           text);
}

/* --- faults that kill --- */

/* A crash has SIM_KEEP_RANDOM, and leaves what SIM_KEEP_ALL does. */
static bool leaves_same_disk(const struct moment *a, const struct moment *b, uint32_t keep)
{
    const struct sim_disk_version *left = &a->state->disk;
    const struct sim_disk_version *right = &b->state->disk;
    if (keep == SIM_KEEP_NONE) {
        return left->durable == right->durable;
    }
    if (keep == SIM_KEEP_NAMES) {
        return left->durable == right->durable && left->names == right->names;
    }
    return left->cached == right->cached;
}

/* Does another kind of power loss leave the same disk at this moment? */
static bool is_redundant(const struct moment *moment, uint32_t keep)
{
    const struct sim_disk_version *disk = &moment->state->disk;
    if (keep == SIM_KEEP_NAMES) {
        return disk->unsynced_names == 0 || disk->unsynced_writes == 0;
    }
    return keep == SIM_KEEP_ALL && disk->unsynced_names + disk->unsynced_writes == 0;
}

static void cover_classes(const struct cover *cover, uint32_t keep)
{
    const struct moment *end = cover->moments + cover->moment_count;
    for (const struct moment *first = cover->moments, *last; first < end; first = last + 1) {
        last = first;
        while (last + 1 < end && leaves_same_disk(first, last + 1, keep)) {
            last++;
        }
        const struct moment *late = last; /* The first moment with as much output as the last. */
        while (late > first && late[-1].state->output_count == last->state->output_count) {
            late--;
        }
        if (late > first && !is_redundant(first, keep)) {
            add(cover, first, keep, first->next, late[-1].next);
        }
        if (!is_redundant(late, keep) || !is_redundant(last, keep)) {
            add(cover, last, keep, late->next, last->next);
        }
    }
}

/* Just before something becomes durable, the most is unsynced. Any earlier mixture is then possible too. */
static void cover_mixtures(struct cover *cover)
{
    for (uint32_t i = 0; i < cover->moment_count; i++) {
        const struct moment *moment = &cover->moments[i];
        const struct sim_disk_version *disk = &moment->state->disk;
        if (i + 1 < cover->moment_count && leaves_same_disk(moment, moment + 1, SIM_KEEP_NONE)) {
            continue;
        }
        if (disk->unsynced_writes > 0 || disk->unsynced_names > 1) {
            add(cover, moment, SIM_KEEP_MIXTURE, moment->next, moment->next);
        }
        if (disk->unsynced_writes > 1) {
            add(cover, moment, SIM_KEEP_MIXTURE + 1, moment->next, moment->next);
            /* Few mixtures keep a later write, such as a commit marker, without all of an earlier one. */
            cover->tear = SIM_TEAR_SECTOR;
            add(cover, moment, SIM_KEEP_ALL, moment->next, moment->next);
            cover->tear = SIM_TEAR_NONE;
        }
        /* Losing all names may fail in a way that only POSIX permits, and hide a failure that is real. */
        if (disk->ext4_unsynced_names > 0 && disk->ext4_unsynced_names < disk->unsynced_names) {
            add(cover, moment, SIM_KEEP_AS_EXT4, moment->next, moment->next);
        }
    }
}

/* A write of several pages is torn in each way, while all that came before it survives. */
static void cover_tears(struct cover *cover)
{
    for (uint32_t i = 0; i < cover->moment_count; i++) {
        const struct moment *moment = &cover->moments[i];
        uint32_t page_count = cover->steps[moment->at].page_count;
        if (moment->is_before || page_count < 2) {
            continue;
        }
        for (cover->tear = SIM_TEAR_PAGE; cover->tear <= SIM_TEAR_TAIL; cover->tear++) {
            bool is_like_page = cover->tear == SIM_TEAR_HEAD && page_count / 2 == 1;
            if (!is_like_page) {
                add(cover, moment, SIM_KEEP_ALL, moment->next, moment->next);
            }
        }
    }
    cover->tear = SIM_TEAR_NONE;
}

static void find_moments(struct cover *cover, uint32_t first, bool *is_covered)
{
    enum sim_step_scope scope = cover->kind == SIM_STEP_BLACKOUT ? SIM_SCOPE_ALL : SIM_SCOPE_MACHINE;
    const struct sim_step *previous = NULL;
    cover->moment_count = 0;
    for (uint32_t slot = first; slot < cover->step_count; slot++) {
        const struct sim_step *step = &cover->steps[slot];
        if (!exhaust_is_same_track(cover->kind, &cover->steps[first], step)) {
            continue;
        }
        if (previous && previous->kind != SIM_STEP_END) {
            cover->moments[cover->moment_count++] =
                (struct moment){(uint32_t)(previous - cover->steps), false, slot, &previous->after[scope]};
        }
        if (step->is_running) {
            cover->moments[cover->moment_count++] = (struct moment){slot, true, slot, &step->before[scope]};
        }
        is_covered[slot] = true;
        previous = step;
    }
}

static void cover_tracks(struct cover *cover, bool has_crashes)
{
    bool *is_covered = sim_allocate(cover->step_count * sizeof *is_covered);
    cover->moments = sim_allocate(2 * sizeof *cover->moments * cover->step_count);
    for (uint32_t slot = 0; slot < cover->step_count; slot++) {
        if (is_covered[slot] || cover->steps[slot].kind == SIM_STEP_TRANSFER) {
            continue;
        }
        find_moments(cover, slot, is_covered);
        if (cover->kind == SIM_STEP_CRASH) {
            cover_classes(cover, SIM_KEEP_RANDOM);
            continue;
        }
        cover_classes(cover, SIM_KEEP_NONE);
        cover_classes(cover, SIM_KEEP_NAMES);
        if (cover->kind == SIM_STEP_BLACKOUT || !has_crashes) {
            cover_classes(cover, SIM_KEEP_ALL);
        }
        cover_mixtures(cover);
        cover_tears(cover);
    }
    free(cover->moments);
    free(is_covered);
}

/* --- all faults --- */

static bool hits(enum sim_step_fault kind, const struct sim_step *step)
{
    if (kind == SIM_STEP_RESET) {
        return step->kind == SIM_STEP_TRANSFER;
    }
    if (kind == SIM_STEP_STOP) {
        return step->can_stop;
    }
    return kind == SIM_STEP_DISK_FULL ? step->takes_space : step->can_fail;
}

void exhaust_plan_cover(struct exhaust_plan *plan, uint32_t listing, const struct sim_trial *base,
                        uint32_t faults)
{
    struct cover cover = {.plan = plan,
                          .listing = listing,
                          .steps = plan->listings[listing].steps,
                          .step_count = plan->listings[listing].step_count,
                          .base = base};
    for (cover.kind = 0; cover.kind < SIM_STEP_FAULT_COUNT; cover.kind++) {
        if ((faults >> cover.kind & 1) == 0) {
            continue;
        }
        if (sim_step_fault_kills(cover.kind)) {
            cover_tracks(&cover, faults >> SIM_STEP_CRASH & 1);
            continue;
        }
        for (uint32_t slot = 0; slot < cover.step_count; slot++) {
            if (hits(cover.kind, &cover.steps[slot])) {
                add(&cover, &(struct moment){.at = slot, .next = slot}, SIM_KEEP_RANDOM, slot, slot);
            }
        }
    }
}

/* --- their order --- */

struct ranked {
    uint64_t keys[4]; /* Compared in order; the last is unique. */
    struct exhaust_trial trial;
};

static int compare_ranks(const void *a, const void *b)
{
    const struct ranked *left = a;
    const struct ranked *right = b;
    for (size_t i = 0; i < sizeof left->keys / sizeof left->keys[0]; i++) {
        if (left->keys[i] != right->keys[i]) {
            return left->keys[i] < right->keys[i] ? -1 : 1;
        }
    }
    return 0;
}

/* Files that differ only in a number, such as the segments of a log, count as one. */
static uint64_t hash_file(uint64_t hash, const char *path)
{
    while (*path != '\0') {
        size_t length = strspn(path, "0123456789abcdef");
        if (strcspn(path, "0123456789") < length) {
            path += length;
        } else {
            hash = base_hash_u64(hash, (unsigned char)*path++);
        }
    }
    return hash;
}

static uint64_t group_of(const struct exhaust_plan *plan, const struct exhaust_trial *trial)
{
    const struct sim_step *step = &plan->listings[trial->listing].steps[trial->step];
    struct sim_trial parsed;
    (void)sim_trial_parse(&parsed, trial->text);
    const struct sim_trial_fault *fault = &parsed.faults[trial->level - 1];
    uint64_t hash = base_hash_u64(base_hash_u64(base_hash_u64(0, trial->kind), fault->keep), fault->tear);
    hash = base_hash_bytes(base_hash_bytes(hash, base_bytes_of(step->call)), base_bytes_of(step->caller));
    return hash_file(hash, step->subject);
}

/* Within each of the two parts, trials follow simulated time, so that one run has the checkpoints of many. */
void exhaust_plan_order(struct exhaust_plan *plan, uint32_t first)
{
    uint32_t count = plan->trial_count - first;
    if (count == 0) {
        return;
    }
    struct ranked *all = sim_allocate(count * sizeof *all);
    for (uint32_t i = 0; i < count; i++) {
        const struct exhaust_trial *trial = &plan->trials[first + i];
        all[i] = (struct ranked){{group_of(plan, trial), trial->listing, trial->event, i}, *trial};
    }
    qsort(all, count, sizeof *all, compare_ranks);
    for (uint32_t i = count; i-- > 0;) {
        all[i].trial.is_first_of_group = i == 0 || all[i].keys[0] != all[i - 1].keys[0];
        all[i].keys[0] = !all[i].trial.is_first_of_group;
    }
    qsort(all, count, sizeof *all, compare_ranks);
    for (uint32_t i = 0; i < count; i++) {
        plan->trials[first + i] = all[i].trial;
    }
    free(all);
}

/* Sorting 0 to 7 by this gives 0, 4, 2, 6, 1, 5, 3, 7, of which every start is spread evenly. */
static uint32_t reverse_bits(uint32_t number)
{
    uint32_t reversed = 0;
    for (uint32_t bit = 0; bit < 32; bit++) {
        reversed |= (number >> bit & 1) << (31 - bit);
    }
    return reversed;
}

void exhaust_plan_spread(struct exhaust_plan *plan)
{
    enum tier { NEW_STATE_AND_GROUP, NEW_STATE, SEEN_STATE, TIER_COUNT };
    assert(plan->listing_count == 1 && plan->trials[0].level == 0);
    struct exhaust_trial *trials = plan->trials + 1;
    uint32_t count = plan->trial_count - 1;
    struct ranked *all = sim_allocate((count + 1) * sizeof *all);
    for (uint32_t i = 0; i < count; i++) {
        all[i] = (struct ranked){{trials[i].disk, i}, trials[i]};
    }
    qsort(all, count, sizeof *all, compare_ranks);

    for (uint32_t i = 0; i < count; i++) {
        enum tier tier = all[i].trial.is_first_of_group ? NEW_STATE_AND_GROUP : NEW_STATE;
        if (i > 0 && all[i].trial.disk == all[i - 1].trial.disk) {
            tier = SEEN_STATE;
        }
        all[i].keys[0] = tier;
    }
    qsort(all, count, sizeof *all,
          compare_ranks); /* Within a tier, the trials follow simulated time again. */

    uint32_t tier_counts[TIER_COUNT] = {0};
    for (uint32_t i = 0; i < count; i++) {
        all[i].keys[1] = reverse_bits(tier_counts[all[i].keys[0]]++);
    }
    qsort(all, count, sizeof *all, compare_ranks);

    const struct sim_step *steps = plan->listings[0].steps;
    const struct exhaust_trial *earliest = &all[0].trial;
    for (uint32_t i = 0; i < count; i++) {
        const struct exhaust_trial *trial = &all[i].trial;
        bool covers_earliest =
            trial->first <= earliest->step && earliest->step <= trial->last &&
            exhaust_is_same_track(trial->kind, &steps[trial->step], &steps[earliest->step]);
        all[i].keys[0] = !covers_earliest;
        all[i].keys[1] = i;
    }
    qsort(all, count, sizeof *all, compare_ranks);
    for (uint32_t i = 0; i < count; i++) {
        trials[i] = all[i].trial;
    }
    free(all);
}
