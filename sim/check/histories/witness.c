/* Any read fails by itself once its write is left out, which shows nothing. A witness is therefore a set of *chosen*
 * operations together with their *sources*: every write that a chosen operation can have observed. A source counts as
 * a plain write even if it was a swap, so it needs no source of its own. Each linearization of the whole history then
 * gives one of the witness, and a witness that fails proves that the history does.
 *
 * The reduction chooses the latest operations, doubles their number until they fail, and then leaves out ever smaller
 * groups. Its work is bounded; at the bound, the witness is merely larger. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/witness.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#define WORK_MAX UINT64_C(200000000)
#define CANDIDATE_EFFORT (CHECK_EFFORT / 1000)

enum role { ROLE_NONE, ROLE_SOURCE, ROLE_CHOSEN };

struct reduction {
    const struct check_recording *whole;
    uint32_t culprit, cited;
    uint32_t *slots; /* The operations on the culprit's key. The next two have an enum role for each. */
    uint8_t *best;
    uint8_t *candidate;
    uint32_t count;
    uint64_t work;
};

static const struct check_operation *operation_at(const struct reduction *reduction, uint32_t at)
{
    return &reduction->whole->operations[reduction->slots[at]];
}

static bool is_writer(const struct check_operation *operation)
{
    return operation->action != CHECK_READ && !operation->is_refused;
}

static bool accepts(const struct check_operation *observer, uint32_t value)
{
    if (observer->action == CHECK_READ) {
        return value == observer->value;
    }
    return (value == observer->from) != observer->is_refused;
}

/* The chosen operations show that the observer saw no write that had returned before this position. */
static uint32_t horizon_of(const struct reduction *reduction, const struct check_operation *observer)
{
    uint32_t horizon = 0;
    for (uint32_t at = 0; at < reduction->count; at++) {
        const struct check_operation *other = operation_at(reduction, at);
        if (reduction->candidate[at] == ROLE_CHOSEN && other->returned < observer->invoked &&
            !other->is_refused && (is_writer(other) || !accepts(observer, other->value))) {
            horizon = other->invoked;
        }
    }
    return horizon;
}

static void add_source(struct reduction *reduction, uint32_t at)
{
    if (reduction->candidate[at] == ROLE_NONE) {
        reduction->candidate[at] = ROLE_SOURCE;
    }
}

static void add_sources(struct reduction *reduction, const struct check_operation *observer)
{
    uint32_t horizon = horizon_of(reduction, observer);
    uint32_t latest = CHECK_NEVER;
    for (uint32_t at = 0; at < reduction->count; at++) {
        const struct check_operation *write = operation_at(reduction, at);
        if (is_writer(write) && write->invoked < observer->returned && accepts(observer, write->value)) {
            latest = at;
            if (write->returned > horizon) {
                add_source(reduction, at);
            }
        }
    }
    if (latest != CHECK_NEVER && !observer->is_refused) {
        add_source(reduction,
                   latest); /* Even if it was overwritten, it shows where a stale value came from. */
    }
    reduction->work += 2 * (uint64_t)reduction->count;
}

static bool is_candidate_violated(struct reduction *reduction)
{
    struct check_recording part =
        *reduction->whole; /* Only appends would change the values that it borrows. */
    part.operations = NULL;
    part.count = part.capacity = 0;
    part.key_count = 1;
    for (uint32_t at = 0; at < reduction->count; at++) {
        if (reduction->candidate[at] == ROLE_NONE) {
            continue;
        }
        struct check_operation *operation = check_recording_add(&part);
        *operation = *operation_at(reduction, at);
        operation->key = 0;
        if (reduction->candidate[at] == ROLE_SOURCE) {
            operation->action = CHECK_WRITE;
        }
    }
    bool is_violated = check_linear_within(&part, CANDIDATE_EFFORT).verdict == CHECK_NOT_LINEARIZABLE;
    reduction->work += part.event_count + CANDIDATE_EFFORT;
    free(part.operations);
    return is_violated;
}

/* Stops choosing the operations in [from, to), if the others still fail. */
static bool maybe_drop(struct reduction *reduction, uint32_t from, uint32_t to)
{
    bool is_smaller = false;
    for (uint32_t at = 0; at < reduction->count; at++) {
        bool is_required =
            reduction->slots[at] == reduction->culprit || reduction->slots[at] == reduction->cited;
        bool is_chosen = reduction->best[at] == ROLE_CHOSEN;
        bool is_dropped = is_chosen && at >= from && at < to && !is_required;
        reduction->candidate[at] = is_chosen && !is_dropped ? ROLE_CHOSEN : ROLE_NONE;
        is_smaller |= is_dropped;
    }
    for (uint32_t at = 0; is_smaller && at < reduction->count && reduction->work < WORK_MAX; at++) {
        if (reduction->candidate[at] == ROLE_CHOSEN && operation_at(reduction, at)->action != CHECK_WRITE) {
            add_sources(reduction, operation_at(reduction, at));
        }
    }
    if (!is_smaller || reduction->work >= WORK_MAX || !is_candidate_violated(reduction)) {
        return false;
    }
    memcpy(reduction->best, reduction->candidate, reduction->count);
    return true;
}

static void reduce(struct reduction *reduction)
{
    uint32_t returned = reduction->whole->operations[reduction->culprit].returned;
    uint32_t end = 0;
    for (; end < reduction->count && operation_at(reduction, end)->invoked < returned; end++) {
        reduction->best[end] = ROLE_CHOSEN;
    }
    uint32_t size = 1;
    while (size < end && !maybe_drop(reduction, 0, end - size)) {
        size *= 2;
    }
    for (; size > 0; size /= 2) {
        for (uint32_t from = 0; from < end && reduction->work < WORK_MAX; from++) {
            if (reduction->best[from] == ROLE_CHOSEN) {
                (void)maybe_drop(reduction, from, from + size);
                from += size - 1;
            }
        }
    }
}

uint32_t *check_linear_witness(const struct check_recording *recording, uint32_t culprit, uint32_t cited,
                               uint32_t *count)
{
    assert(culprit < recording->count);
    struct reduction reduction = {.whole = recording,
                                  .culprit = culprit,
                                  .cited = cited,
                                  .slots = check_resize(NULL, recording->count, sizeof(uint32_t)),
                                  .best = check_resize(NULL, recording->count, 1),
                                  .candidate = check_resize(NULL, recording->count, 1)};
    for (uint32_t slot = 0; slot < recording->count; slot++) {
        assert(recording->operations[slot].action != CHECK_APPEND);
        if (recording->operations[slot].key == recording->operations[culprit].key) {
            reduction.best[reduction.count] = ROLE_NONE;
            reduction.slots[reduction.count++] = slot;
        }
    }
    reduce(&reduction);
    *count = 0;
    for (uint32_t at = 0; at < reduction.count; at++) {
        if (reduction.best[at] != ROLE_NONE) {
            reduction.slots[(*count)++] = reduction.slots[at];
        }
    }
    free(reduction.best);
    free(reduction.candidate);
    return reduction.slots;
}
