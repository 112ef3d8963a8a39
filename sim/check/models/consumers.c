/* A consumer of a log must receive the messages of a key in order, and skip none. Offsets may have gaps, so only
 * an offset at which somebody saw a message counts as skipped. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/models/inside.h"

#include <inttypes.h>
#include <stdlib.h>

/* The last offset consumed is `low` or `high`; they differ after a poll of unknown outcome. */
struct check_position {
    int64_t low;
    int64_t high;
    uint32_t step; /* The poll that reached `high`; CHECK_TXN_NONE if the position is not known. */
    uint32_t epoch;
};

struct walk {
    struct check_analysis *analysis;
    const struct check_consumers *consumers;
    const struct check_message *messages;
    uint32_t count;
};

static bool is_assignment(const struct check_txn_step *step)
{
    return step->kind == CHECK_STEP_ASSIGN || step->kind == CHECK_STEP_SUBSCRIBE;
}

void check_consumers_init(struct check_consumers *consumers, const struct check_txns *txns)
{
    *consumers = (struct check_consumers){.positions = check_resize(NULL, (size_t)txns->session_count + 1,
                                                                    sizeof(struct check_position)),
                                          .epochs = check_numbers_new(txns->count, 0),
                                          .is_subscribed = check_numbers_new(txns->count, 0)};
    uint32_t *latest = check_numbers_new(txns->session_count, CHECK_FILL_NONE);
    for (uint32_t slot = 0; slot < txns->count; slot++) {
        const struct check_txn *txn = &txns->all[slot];
        uint32_t before = latest[txn->session];
        bool is_reset = false;
        consumers->is_subscribed[slot] = before != CHECK_TXN_NONE && consumers->is_subscribed[before];
        for (uint32_t i = txn->first_step; i < txn->first_step + txn->step_count; i++) {
            const struct check_txn_step *step = &txns->steps[i];
            is_reset |= is_assignment(step) || (step->kind == CHECK_STEP_POLL && !step->has_result);
            if (is_assignment(step) && txn->outcome != CHECK_TXN_FAILED) {
                consumers->is_subscribed[slot] = step->kind == CHECK_STEP_SUBSCRIBE;
            }
        }
        consumers->epochs[slot] = (before != CHECK_TXN_NONE ? consumers->epochs[before] : 0) +
                                  (is_reset && txn->outcome != CHECK_TXN_FAILED);
        consumers->positions[txn->session].step = CHECK_TXN_NONE;
        latest[txn->session] = slot;
    }
    free(latest);
}

void check_consumers_release(struct check_consumers *consumers)
{
    free(consumers->positions);
    free(consumers->epochs);
    free(consumers->is_subscribed);
}

/* Like check_anomaly_count, but a violation replaces allowed occurrences. */
static bool count_move(struct check_analysis *analysis, enum check_anomaly_kind kind, bool is_allowed)
{
    struct check_anomaly *anomaly = &analysis->found[kind];
    if (anomaly->count > 0 && anomaly->is_allowed != is_allowed) {
        if (is_allowed) {
            return false;
        }
        check_anomaly_release(anomaly);
    }
    anomaly->is_allowed = is_allowed;
    return check_anomaly_count(analysis, kind);
}

static const struct check_message *message_after(const struct walk *walk, int64_t offset)
{
    uint32_t low = 0;
    for (uint32_t high = walk->count; low < high;) {
        uint32_t middle = low + (high - low) / 2;
        if (walk->messages[middle].offset <= offset) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low < walk->count ? &walk->messages[low] : NULL;
}

static void check_move(const struct walk *walk, const struct check_position *from, uint32_t poll,
                       int64_t offset)
{
    struct check_analysis *analysis = walk->analysis;
    const struct check_txns *txns = analysis->txns;
    uint32_t slot = txns->steps[poll].txn;
    bool is_between = txns->steps[from->step].txn != slot;
    bool is_allowed = is_between && walk->consumers->is_subscribed[slot];
    if (offset <= from->low) {
        is_allowed |= from->step != poll && analysis->options->is_at_least_once;
        if (count_move(analysis, CHECK_ANOMALY_NONMONOTONIC_POLL, is_allowed)) {
            check_anomaly_describe(analysis, CHECK_ANOMALY_NONMONOTONIC_POLL, from->step, poll,
                                   "%s received offset %" PRId64 " of %s after offset %" PRId64,
                                   check_phrase_txn(txns, poll).text, offset,
                                   check_phrase_key(txns, poll).text, from->low);
        }
        return;
    }
    /* What a final read skips is reported as lost. */
    const struct check_message *next =
        offset - 1 > from->high && !txns->all[slot].is_final ? message_after(walk, from->high) : NULL;
    if (next && next->offset < offset && count_move(analysis, CHECK_ANOMALY_POLL_SKIP, is_allowed)) {
        check_anomaly_describe(analysis, CHECK_ANOMALY_POLL_SKIP, from->step, poll,
                               "%s went from offset %" PRId64 " of %s to %" PRId64
                               ", but %s has %s at offset %" PRId64,
                               check_phrase_txn(txns, poll).text, from->high,
                               check_phrase_key(txns, poll).text, offset,
                               check_phrase_txn(txns, next->step).text,
                               check_phrase_value(txns, next->value).text, next->offset);
        check_anomaly_add_party(analysis, CHECK_ANOMALY_POLL_SKIP, txns->steps[next->step].txn);
    }
}

static void advance(const struct walk *walk, struct check_position *position, uint32_t poll)
{
    const struct check_txns *txns = walk->analysis->txns;
    for (uint32_t i = 0; i < txns->steps[poll].count; i++) {
        int64_t offset = check_step_offset(txns, &txns->steps[poll], i);
        if (position->step != CHECK_TXN_NONE) {
            check_move(walk, position, poll, offset);
        }
        position->low = position->high = offset;
        position->step = poll;
    }
}

/* The steps of one transaction on the key. An aborted transaction rewinds its consumer. */
static void follow_txn(const struct walk *walk, const uint32_t *steps, uint32_t count)
{
    const struct check_txns *txns = walk->analysis->txns;
    const struct check_txn *txn = check_txn_of(txns, steps[0]);
    uint32_t epoch = walk->consumers->epochs[txns->steps[steps[0]].txn];
    struct check_position *kept = &walk->consumers->positions[txn->session];
    bool is_continued =
        kept->step != CHECK_TXN_NONE && txns->steps[kept->step].key == txns->steps[steps[0]].key;
    bool is_retained = is_assignment(&txns->steps[steps[0]]) && txn->outcome == CHECK_TXN_OK;
    if (!is_continued || kept->epoch + is_retained != epoch) {
        *kept = (struct check_position){.step = CHECK_TXN_NONE, .low = INT64_MIN};
    }
    kept->epoch = epoch;
    struct check_position position = *kept;
    for (uint32_t i = 0; i < count; i++) {
        const struct check_txn_step *step = &txns->steps[steps[i]];
        if (step->kind == CHECK_STEP_SEEK) {
            *kept = position =
                (struct check_position){.step = CHECK_TXN_NONE, .low = INT64_MIN, .epoch = epoch};
        } else if (step->kind == CHECK_STEP_POLL && step->has_result) {
            advance(walk, &position, steps[i]);
        } else if (step->kind == CHECK_STEP_READ && step->has_result) {
            advance(walk, &(struct check_position){.step = CHECK_TXN_NONE}, steps[i]);
        }
    }
    if (txn->outcome != CHECK_TXN_FAILED) {
        position.low = txn->outcome == CHECK_TXN_OK ? position.low : kept->low;
        *kept = position;
    }
}

void check_consumers_follow(struct check_analysis *analysis, struct check_consumers *consumers, uint32_t key,
                            const struct check_message *messages, uint32_t count)
{
    const struct walk walk = {.analysis = analysis,
                              .consumers = consumers,
                              .messages = messages,
                              .count = count};
    const struct check_txn_step *steps = analysis->txns->steps;
    for (uint32_t from = analysis->starts[key], to = from; from < analysis->starts[key + 1]; from = to) {
        while (to < analysis->starts[key + 1] &&
               steps[analysis->steps[to]].txn == steps[analysis->steps[from]].txn) {
            to++;
        }
        follow_txn(&walk, analysis->steps + from, to - from);
    }
}
