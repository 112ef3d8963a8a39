/* The table of kinds, and the list. Lists are short, so they are kept sorted by insertion. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/verdicts/reasons.h"

#include "sim/campaign/memory.h"
#include "sim/campaign/verdicts/conclusion.h"

#include <assert.h>
#include <stdlib.h>

static const struct campaign_reason_row rows[CAMPAIGN_REASON_KIND_COUNT] = {
#define REASON(kind, text, ...) [CAMPAIGN_REASON_##kind] = {.name = (text), __VA_ARGS__},
#include "sim/campaign/verdicts/reasons.def"
};

const struct campaign_reason_row *campaign_reason_row(enum campaign_reason_kind kind)
{
    assert(kind < CAMPAIGN_REASON_KIND_COUNT);
    return &rows[kind];
}

struct campaign_verdict_reason campaign_reason_of(enum campaign_reason_kind kind, const char *sentence)
{
    const struct campaign_reason_row *row = campaign_reason_row(kind);
    return (struct campaign_verdict_reason){.kind = kind,
                                            .verdict = row->verdict,
                                            .needs_all_seeds = row->needs_all_seeds,
                                            .remedy = &row->remedy,
                                            .sentence = sentence};
}

const char *campaign_reason_label(const struct campaign_verdict_reason *reason)
{
    if (reason->verdict == CAMPAIGN_VERDICT_HELD) {
        return rows[reason->kind].label;
    }
    return campaign_verdict_word(reason->verdict);
}

bool campaign_reason_fails(const struct campaign_verdict_reason *reason)
{
    return campaign_verdict_fails(reason->verdict);
}

bool campaign_reason_is_warning(const struct campaign_verdict_reason *reason)
{
    return rows[reason->kind].form == CAMPAIGN_FORM_WARNING && !campaign_reason_fails(reason);
}

/* --- lists --- */

static int gravity_of(enum campaign_verdict verdict)
{
    static const int gravities[CAMPAIGN_VERDICT_DIFFERS + 1] = {[CAMPAIGN_VERDICT_NOT_JUDGED] = 1,
                                                                [CAMPAIGN_VERDICT_WRONG] = 2,
                                                                [CAMPAIGN_VERDICT_VIOLATED] = 3,
                                                                [CAMPAIGN_VERDICT_NOT_FIT] = 4};
    return gravities[verdict];
}

struct campaign_reasons *campaign_reasons_new(bool has_part_of_seeds)
{
    struct campaign_reasons *list = sim_allocate(sizeof *list);
    list->has_part_of_seeds = has_part_of_seeds;
    return list;
}

void campaign_reasons_add(struct campaign_reasons *list, struct campaign_verdict_reason reason)
{
    assert(reason.remedy->advice);
    assert(campaign_reason_label(&reason));
    if (list->has_part_of_seeds && reason.needs_all_seeds && rows[reason.kind].form != CAMPAIGN_FORM_DEMAND) {
        return;
    }

    reason.sentence = sim_copy_text(reason.sentence);
    if (reason.check) {
        reason.check = sim_copy_text(reason.check);
    }

    list->items = campaign_grow(list->items, list->count, sizeof reason);
    size_t slot = list->count++;
    while (slot > 0 && gravity_of(list->items[slot - 1].verdict) < gravity_of(reason.verdict)) {
        list->items[slot] = list->items[slot - 1];
        slot--;
    }
    list->items[slot] = reason;
}

bool campaign_reasons_next(const struct campaign_reasons *list, const struct campaign_verdict_reason **at)
{
    size_t slot = 0;
    if (*at) {
        slot = (size_t)(*at - list->items) + 1;
    }
    if (!list || slot == list->count) {
        return false;
    }

    *at = &list->items[slot];
    return true;
}

const struct campaign_verdict_reason *campaign_reasons_find(const struct campaign_reasons *list,
                                                            enum campaign_reason_kind kind)
{
    for (const struct campaign_verdict_reason *reason = NULL; campaign_reasons_next(list, &reason);) {
        if (reason->kind == kind) {
            return reason;
        }
    }
    return NULL;
}

enum campaign_verdict campaign_reasons_verdict(const struct campaign_reasons *list)
{
    if (!list || list->count == 0) {
        return CAMPAIGN_VERDICT_HELD;
    }
    return list->items[0].verdict;
}

void campaign_reasons_free(struct campaign_reasons *list)
{
    if (!list) {
        return;
    }

    for (size_t slot = 0; slot < list->count; slot++) {
        free((void *)(uintptr_t)list->items[slot].sentence);
        free((void *)(uintptr_t)list->items[slot].check);
    }
    free(list->items);
    free(list);
}

/* --- what a scenario's list says --- */

enum campaign_verdict campaign_label_of(const struct campaign_tally *tally)
{
    enum campaign_verdict verdict = campaign_verdict_of(tally);
    if (verdict == CAMPAIGN_VERDICT_HELD && tally->known > 0) {
        return CAMPAIGN_VERDICT_KNOWN;
    }
    return verdict;
}

const struct campaign_verdict_reason *campaign_qualifying_reason(const struct campaign_tally *tally)
{
    static const enum campaign_reason_kind by_weight[] = {CAMPAIGN_REASON_UNTESTED_SUBJECT,
                                                          CAMPAIGN_REASON_UNDECIDED_POINT,
                                                          CAMPAIGN_REASON_KNOWN_DEVIATION};
    if (campaign_verdict_of(tally) != CAMPAIGN_VERDICT_HELD) {
        return NULL;
    }

    /* A bound qualifies only the verdict of a point, whose row is read as agreement with it. */
    size_t count = tally->scenario->is_experiment ? sizeof by_weight / sizeof by_weight[0] : 1;
    const struct campaign_verdict_reason *reason = NULL;
    for (size_t slot = 0; slot < count && !reason; slot++) {
        reason = campaign_reasons_find(tally->reasons, by_weight[slot]);
    }
    return reason;
}

const char *campaign_label_word(const struct campaign_tally *tally)
{
    const struct campaign_verdict_reason *qualifying = campaign_qualifying_reason(tally);
    if (qualifying) {
        return campaign_reason_row(qualifying->kind)->qualifier;
    }
    return campaign_verdict_word(campaign_label_of(tally));
}

bool campaign_is_untested(const struct campaign_tally *tally)
{
    return campaign_reasons_find(tally->reasons, CAMPAIGN_REASON_UNTESTED_SUBJECT) != NULL;
}

bool campaign_next_met_demand(const struct campaign_tally *tally, size_t *slot, struct campaign_demand *out)
{
    for (const struct campaign_verdict_reason *reason = NULL;
         campaign_reasons_next(tally->reasons, &reason);) {
        if (reason->check && campaign_reason_fails(reason)) {
            return false;
        }
    }

    while (*slot < campaign_demand_count(tally)) {
        campaign_demand_get(tally, (*slot)++, out);
        if (out->state == CAMPAIGN_MET) {
            return true;
        }
    }
    return false;
}
