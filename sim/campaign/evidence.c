/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/evidence.h"

#include "sim/campaign/memory.h"
#include "sim/campaign/patterns.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

/* Texts that differ in every run must not exhaust memory. */
enum { COUNTS_MAX = 10000 };

static bool has_room(const struct campaign_tally *tally, const struct check_evidence *evidence)
{
    if (campaign_evidence_runs_at_place(tally, evidence) > 1) {
        return false; /* An earlier run lacked this variant, so it cannot count. */
    }

    bool decides_verdict = check_evidence_row(evidence->kind)->if_unused >= CHECK_UNUSED_NOT_JUDGED;
    return decides_verdict ||
           (tally->evidence_count < COUNTS_MAX && !campaign_has_enough_unmatched(tally, evidence));
}

void campaign_evidence_add(struct campaign_tally *tally, uint64_t seed, const struct check_limit *stored)
{
    for (size_t slot = 0; slot < tally->evidence_count; slot++) {
        struct campaign_evidence *known = &tally->evidence[slot];
        if (strcmp(known->name, stored->text) == 0) {
            known->sum.count += stored->count;
            known->runs++;
            return;
        }
    }

    char *texts = sim_allocate(CHECK_LIMIT_TEXT_MAX);
    struct check_evidence evidence = check_evidence_decode(stored, texts);
    if (!has_room(tally, &evidence)) {
        free(texts);
        return;
    }

    assert(!tally->unused); /* The array is about to move. */
    size_t slot = tally->evidence_count++;
    tally->evidence = campaign_grow(tally->evidence, slot, sizeof *tally->evidence);
    tally->evidence[slot] = (struct campaign_evidence){evidence, texts, 1, seed, sim_copy_text(stored->text)};
}

void campaign_evidence_release(struct campaign_tally *tally)
{
    for (size_t slot = 0; slot < tally->evidence_count; slot++) {
        free(tally->evidence[slot].texts);
        free(tally->evidence[slot].name);
    }
    free(tally->evidence);
}

static size_t slot_of(const struct campaign_tally *tally, const struct check_evidence *evidence)
{
    static_assert(offsetof(struct campaign_evidence, sum) == 0, "the cast needs that");
    size_t slot = (size_t)((const struct campaign_evidence *)evidence - tally->evidence);
    assert(slot < tally->evidence_count);
    return slot;
}

void campaign_evidence_set_unused(struct campaign_tally *tally, const struct check_evidence *input)
{
    tally->unused = input;
    tally->unused_input = NULL;
    if (input) {
        tally->unused_input = tally->evidence[slot_of(tally, input)].name;
    }
}

bool campaign_evidence_next(const struct campaign_tally *tally, enum check_evidence_kind kind,
                            const struct check_evidence **at)
{
    size_t slot = 0;
    if (*at) {
        slot = slot_of(tally, *at) + 1;
    }

    for (; slot < tally->evidence_count; slot++) {
        if (tally->evidence[slot].sum.kind == kind) {
            *at = &tally->evidence[slot].sum;
            return true;
        }
    }
    return false;
}

const struct check_evidence *campaign_evidence_find(const struct campaign_tally *tally,
                                                    enum check_evidence_kind kind,
                                                    const struct check_evidence *like)
{
    const struct check_evidence *one = NULL;
    while (campaign_evidence_next(tally, kind, &one)) {
        if (strcmp(one->subject, like->subject) == 0 && strcmp(one->place, like->place) == 0 &&
            strcmp(one->detail, like->detail) == 0) {
            return one;
        }
    }
    return NULL;
}

uint64_t campaign_evidence_runs(const struct campaign_tally *tally, enum check_evidence_kind kind,
                                const struct check_evidence *like)
{
    const struct check_evidence *found = campaign_evidence_find(tally, kind, like);
    if (!found) {
        return 0;
    }
    return tally->evidence[slot_of(tally, found)].runs;
}

uint64_t campaign_evidence_runs_at_place(const struct campaign_tally *tally,
                                         const struct check_evidence *variant)
{
    const struct check_evidence whole = {check_evidence_row(variant->kind)->variant_of, "", variant->place,
                                         "", 0};
    if (whole.kind == CHECK_EVIDENCE_OTHER) {
        return 0;
    }
    return campaign_evidence_runs(tally, whole.kind, &whole);
}

uint64_t campaign_count_of(const struct campaign_tally *tallies, size_t tally_count,
                           enum check_evidence_kind kind, const char *subject, bool *is_known)
{
    uint64_t sum = 0;
    bool is_found = false;
    for (size_t slot = 0; slot < tally_count; slot++) {
        const struct check_evidence *one = NULL;
        while (campaign_evidence_next(&tallies[slot], kind, &one)) {
            if (strncmp(one->subject, subject, CHECK_EVIDENCE_FIELD_MAX) == 0) {
                sum += one->count;
                is_found = true;
            }
        }
    }

    if (is_known) {
        *is_known = is_found;
    }
    return sum;
}

bool campaign_metric_needs_more_seeds(const struct campaign_tally *tally, const char *metric)
{
    uint64_t run_count = tally->runs - tally->inapplicable;
    uint64_t unreached_count = campaign_count_of(tally, 1, CHECK_EVIDENCE_UNREACHED_RECORD, metric, NULL);
    return run_count > 0 && unreached_count == run_count && !campaign_tally_is_whole(tally);
}
