/* The queue checker. A value may be enqueued several times, so it counts copies. Each queue is checked in three
 * passes:
 *
 * 1. follow_dequeues: each dequeued message needs an enqueue that can have caused it, and one of its own unless
 *    delivery is at least once.
 * 2. check_loss: once the queue has been drained, each message that was acknowledged before the drain needs a
 *    dequeue.
 * 3. check_fifo, if the queue is ordered: a message whose enqueue was acknowledged before another's began must
 *    leave first. Concurrent operations may take either order.
 *
 * A dequeue of unknown outcome may have removed a message that nobody saw. Each one excuses one missing message,
 * and a final drain of unknown outcome any number. With at-least-once delivery it excuses no loss, because the
 * message must come back. The result says how many messages were excused or never drained. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/models/inside.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { WITNESS_MAX = 32 }; /* An anomaly that rests on counting shows so many operations. */

/* The dequeues of one value, stored at its first write. */
struct delivery {
    uint32_t count;
    uint32_t step;     /* The one that began first. */
    uint32_t slot;     /* In that step's result. */
    uint32_t earliest; /* The one that completed first. */
    uint32_t settled;  /* Of its first so many enqueues, each that is due has a dequeue. */
};

struct queue {
    struct check_analysis *analysis;
    const struct check_txns *txns;
    struct delivery *deliveries; /* By write. */
    uint64_t excused_count;
    uint64_t undrained_count;
    bool has_repeats;

    uint32_t begin; /* The current key's writes. */
    uint32_t end;
    uint32_t drain;         /* The step of the last final drain. */
    uint64_t unknown_count; /* How many messages the dequeues of unknown outcome can have taken. */
    uint32_t unknown_event; /* When the first of them began. */
};

/* Whether the value whose first write this is may have been enqueued more than `count` times. */
static bool has_copy(const struct queue *queue, uint32_t write, uint32_t count)
{
    const struct check_write *writes = queue->analysis->writes;
    uint32_t copy = write + count;
    return copy < queue->end && writes[copy].value == writes[write].value && !writes[copy].has_failed;
}

/* Whether the enqueue was acknowledged in time for the last drain, if there is one. */
static bool is_due(const struct queue *queue, uint32_t write)
{
    uint32_t event = CHECK_TXN_NONE;
    if (!queue->analysis->options->is_consumed && queue->drain != CHECK_TXN_NONE) {
        event = check_txn_of(queue->txns, queue->drain)->invoked;
    }
    return check_txn_precedes(check_txn_of(queue->txns, queue->analysis->writes[write].step), event);
}

/* Credits a dequeue to the oldest enqueue that needs one, unless that began too late. */
static void settle_copy(struct queue *queue, uint32_t write, uint32_t poll)
{
    uint32_t *settled = &queue->deliveries[write].settled;
    while (has_copy(queue, write, *settled) && !is_due(queue, write + *settled)) {
        ++*settled;
    }
    if (has_copy(queue, write, *settled) &&
        check_txn_of(queue->txns, queue->analysis->writes[write + *settled].step)->invoked <
            check_txn_of(queue->txns, poll)->completed) {
        ++*settled;
    }
}

/* Adds the enqueues and dequeues of this write's value to an anomaly. */
static void add_copies(struct queue *queue, enum check_anomaly_kind kind, uint32_t write)
{
    struct check_analysis *analysis = queue->analysis;
    const struct check_txn_step *enqueue = &queue->txns->steps[analysis->writes[write].step];
    for (uint32_t at = analysis->starts[enqueue->key];
         at < analysis->starts[enqueue->key + 1] && analysis->found[kind].party_count < WITNESS_MAX; at++) {
        const struct check_txn_step *step = &queue->txns->steps[analysis->steps[at]];
        bool has_value = step->kind == CHECK_STEP_APPEND && step->value == enqueue->value;
        for (uint32_t i = 0; step->kind == CHECK_STEP_POLL && step->has_result && i < step->count; i++) {
            has_value |= check_step_values(queue->txns, step)[i] == enqueue->value;
        }
        if (has_value) {
            check_anomaly_add_party(analysis, kind, step->txn);
        }
    }
}

/* The nth dequeue of a value needs its nth enqueue, so the earlier ones are part of the evidence. */
static bool lacks_copy(struct queue *queue, uint32_t poll, uint32_t write)
{
    struct check_analysis *analysis = queue->analysis;
    uint32_t count = queue->deliveries[write].count;
    bool is_first = analysis->found[CHECK_ANOMALY_UNEXPECTED].count == 0;
    if (!has_copy(queue, write, count) ||
        !check_anomaly_is_phantom(analysis, poll, analysis->writes[write].value, write + count)) {
        return false;
    }
    if (is_first && analysis->found[CHECK_ANOMALY_UNEXPECTED].party_count > 0) {
        add_copies(queue, CHECK_ANOMALY_UNEXPECTED, write);
    }
    return true;
}

static void deliver(struct queue *queue, uint32_t poll, uint32_t slot)
{
    struct check_analysis *analysis = queue->analysis;
    const struct check_txns *txns = queue->txns;
    int64_t value = check_step_values(txns, &txns->steps[poll])[slot];
    uint32_t write = check_write_find(analysis, txns->steps[poll].key, value);
    analysis->result->evidence_count++;
    if (write != CHECK_TXN_NONE && !analysis->options->is_at_least_once && lacks_copy(queue, poll, write)) {
        return;
    }
    if (check_anomaly_is_phantom(analysis, poll, value, write) || write == CHECK_TXN_NONE) {
        return;
    }
    struct delivery *delivery = &queue->deliveries[write];
    if (!has_copy(queue, write, delivery->count) && !analysis->options->is_at_least_once &&
        check_anomaly_count(analysis, CHECK_ANOMALY_DUPLICATE)) {
        check_anomaly_describe(
            analysis, CHECK_ANOMALY_DUPLICATE, analysis->writes[write].step, delivery->step,
            "%s was dequeued from %s more often than it was enqueued, first by %s and then by %s",
            check_phrase_value(txns, value).text, check_phrase_key(txns, poll).text,
            check_phrase_txn(txns, delivery->step).text, check_phrase_txn(txns, poll).text);
        check_anomaly_add_party(analysis, CHECK_ANOMALY_DUPLICATE, txns->steps[poll].txn);
        add_copies(queue, CHECK_ANOMALY_DUPLICATE, write);
    }
    settle_copy(queue, write, poll);
    if (delivery->count == 0) {
        delivery->earliest = poll;
    }
    if (delivery->count++ == 0 || txns->steps[poll].txn < txns->steps[delivery->step].txn) {
        delivery->step = poll;
        delivery->slot = slot;
    }
}

/* Delivers in the order of completion, so that the nth dequeue of a value is matched with its nth enqueue. */
static void follow_dequeues(struct queue *queue, uint32_t key)
{
    const struct check_analysis *analysis = queue->analysis;
    queue->drain = queue->unknown_event = CHECK_TXN_NONE;
    queue->unknown_count = 0;
    struct check_ranked *polls =
        check_resize(NULL, analysis->starts[key + 1] - analysis->starts[key] + 1, sizeof *polls);
    size_t count = 0;
    for (uint32_t at = analysis->starts[key]; at < analysis->starts[key + 1]; at++) {
        uint32_t poll = analysis->steps[at];
        const struct check_txn_step *step = &queue->txns->steps[poll];
        const struct check_txn *txn = check_txn_of(queue->txns, poll);
        if (step->kind != CHECK_STEP_POLL) {
            continue;
        }
        if (txn->outcome == CHECK_TXN_UNKNOWN) {
            queue->unknown_count += txn->is_final ? UINT32_MAX : 1;
            queue->unknown_event = txn->invoked < queue->unknown_event ? txn->invoked : queue->unknown_event;
        } else if (txn->outcome == CHECK_TXN_OK) {
            queue->drain = txn->is_final ? poll : queue->drain;
            polls[count++] = (struct check_ranked){txn->completed, poll};
        }
    }
    check_ranked_sort(polls, count);
    for (size_t i = 0; i < count; i++) {
        for (uint32_t slot = 0; slot < queue->txns->steps[polls[i].item].count; slot++) {
            deliver(queue, polls[i].item, slot);
        }
    }
    free(polls);
}

static void check_loss(struct queue *queue)
{
    struct check_analysis *analysis = queue->analysis;
    const struct check_txns *txns = queue->txns;
    bool is_drained = analysis->options->is_consumed || queue->drain != CHECK_TXN_NONE;
    uint64_t missing = 0;
    uint32_t examples[WITNESS_MAX] = {0};
    for (uint32_t write = queue->begin, first = write; write < queue->end; write++) {
        if (analysis->writes[write].value != analysis->writes[first].value) {
            first = write;
        }
        if (is_due(queue, write) && write - first >= queue->deliveries[first].settled) {
            if (missing < WITNESS_MAX) {
                examples[missing] = write;
            }
            missing++;
        }
    }
    uint64_t excusable = analysis->options->is_at_least_once ? 0 : queue->unknown_count;
    if (!is_drained) {
        queue->undrained_count += missing;
    } else if (missing <= excusable) {
        queue->excused_count += missing;
    } else {
        if (check_anomaly_count(analysis, CHECK_ANOMALY_LOST_WRITE)) {
            uint32_t example = analysis->writes[examples[0]].step;
            check_anomaly_describe(analysis, CHECK_ANOMALY_LOST_WRITE, example, queue->drain,
                                   "%s enqueued %s to %s and was acknowledged, but nobody dequeued it%s",
                                   check_phrase_txn(txns, example).text,
                                   check_phrase_value(txns, txns->steps[example].value).text,
                                   check_phrase_key(txns, example).text,
                                   excusable > 0
                                       ? "; dequeues of unknown outcome explain only some such messages"
                                       : "");
            for (uint32_t i = 0; i <= excusable && i < WITNESS_MAX; i++) {
                add_copies(queue, CHECK_ANOMALY_LOST_WRITE, examples[i]);
            }
        }
        analysis->found[CHECK_ANOMALY_LOST_WRITE].count += missing - 1;
    }
}

static bool begins_later(const struct queue *queue, const struct delivery *one, const struct delivery *other)
{
    if (one->step == other->step) {
        return one->slot > other->slot;
    }
    uint32_t left = queue->txns->steps[one->step].txn;
    uint32_t right = queue->txns->steps[other->step].txn;
    return left == right ? one->step > other->step : left > right;
}

static void check_overtaking(struct queue *queue, uint32_t early, uint32_t late)
{
    struct check_analysis *analysis = queue->analysis;
    const struct check_txns *txns = queue->txns;
    const struct delivery *slow = &queue->deliveries[early];
    const struct delivery *fast = &queue->deliveries[late];
    const struct check_txn *taker = check_txn_of(txns, fast->earliest);
    bool may_be_redelivered = analysis->options->is_at_least_once && queue->unknown_event < taker->completed;
    bool is_overtaken = taker == check_txn_of(txns, slow->step) && fast->step == fast->earliest
                            ? begins_later(queue, slow, fast)
                            : taker->completed < check_txn_of(txns, slow->step)->invoked;
    if (is_overtaken && !may_be_redelivered && check_anomaly_count(analysis, CHECK_ANOMALY_REORDERED)) {
        const struct check_write *first = &analysis->writes[early];
        const struct check_write *second = &analysis->writes[late];
        check_anomaly_describe(
            analysis, CHECK_ANOMALY_REORDERED, first->step, second->step,
            "%s enqueued %s to %s before %s enqueued %s, but %s dequeued the later one first",
            check_phrase_txn(txns, first->step).text, check_phrase_value(txns, first->value).text,
            check_phrase_key(txns, first->step).text, check_phrase_txn(txns, second->step).text,
            check_phrase_value(txns, second->value).text, check_phrase_txn(txns, fast->earliest).text);
        check_anomaly_add_party(analysis, CHECK_ANOMALY_REORDERED, txns->steps[fast->earliest].txn);
        check_anomaly_add_party(analysis, CHECK_ANOMALY_REORDERED, txns->steps[slow->step].txn);
    }
}

/* `moments` has the invocations and acknowledgements of the enqueues, in order. */
static void check_delivered(struct queue *queue, const struct check_ranked *moments, size_t count)
{
    uint32_t slowest = CHECK_TXN_NONE; /* Of the messages acknowledged so far, the one dequeued last. */
    for (size_t i = 0; i < count; i++) {
        uint32_t write = moments[i].item;
        if (queue->deliveries[write].count == 0) {
            continue;
        }
        if (moments[i].rank == check_txn_of(queue->txns, queue->analysis->writes[write].step)->invoked) {
            if (slowest != CHECK_TXN_NONE) {
                check_overtaking(queue, slowest, write);
            }
        } else if (slowest == CHECK_TXN_NONE ||
                   begins_later(queue, &queue->deliveries[write], &queue->deliveries[slowest])) {
            slowest = write;
        }
    }
}

/* When the first dequeue of unknown outcome from `*at` on began, or CHECK_TXN_NONE. Moves past it, unless it can
 * have taken further messages. */
static uint32_t take_unknown(const struct queue *queue, uint32_t key, uint32_t *at)
{
    const struct check_analysis *analysis = queue->analysis;
    for (; *at < analysis->starts[key + 1]; ++*at) {
        uint32_t poll = analysis->steps[*at];
        const struct check_txn *txn = check_txn_of(queue->txns, poll);
        if (queue->txns->steps[poll].kind == CHECK_STEP_POLL && txn->outcome == CHECK_TXN_UNKNOWN) {
            if (!txn->is_final && !analysis->options->is_at_least_once) {
                ++*at;
            }
            return txn->invoked;
        }
    }
    return CHECK_TXN_NONE;
}

static void report_skip(struct queue *queue, uint32_t skipped, uint32_t late)
{
    struct check_analysis *analysis = queue->analysis;
    const struct check_txns *txns = queue->txns;
    const struct check_write *first = &analysis->writes[skipped];
    const struct check_write *second = &analysis->writes[late];
    uint32_t poll = queue->deliveries[late].earliest;
    if (check_anomaly_count(analysis, CHECK_ANOMALY_REORDERED)) {
        check_anomaly_describe(
            analysis, CHECK_ANOMALY_REORDERED, first->step, second->step,
            "%s dequeued %s from %s, but nobody dequeued %s, which %s had enqueued before it: "
            "that message was lost or overtaken",
            check_phrase_txn(txns, poll).text, check_phrase_value(txns, second->value).text,
            check_phrase_key(txns, poll).text, check_phrase_value(txns, first->value).text,
            check_phrase_txn(txns, first->step).text);
        check_anomaly_add_party(analysis, CHECK_ANOMALY_REORDERED, txns->steps[poll].txn);
        /* Earlier messages that nobody received have used up the dequeues of unknown outcome. */
        for (uint32_t write = queue->begin;
             write < queue->end && analysis->found[CHECK_ANOMALY_REORDERED].party_count < WITNESS_MAX;
             write++) {
            uint32_t step = analysis->writes[write].step;
            if (queue->deliveries[write].count == 0 &&
                check_txn_precedes(check_txn_of(txns, step), check_txn_of(txns, first->step)->completed)) {
                check_anomaly_add_party(analysis, CHECK_ANOMALY_REORDERED, txns->steps[step].txn);
            }
        }
    }
}

/* A message that nobody received must have left the queue before any later one did. Each such message therefore
 * needs a dequeue of unknown outcome that began by then. */
static void check_skipped(struct queue *queue, uint32_t key, const struct check_ranked *moments, size_t count)
{
    uint32_t at = queue->analysis->starts[key];
    uint32_t skipped = CHECK_TXN_NONE;
    uint32_t taken = 0; /* No earlier than this can all those acknowledged so far have left. */
    for (size_t i = 0; i < count; i++) {
        uint32_t write = moments[i].item;
        const struct delivery *delivery = &queue->deliveries[write];
        bool is_invocation =
            moments[i].rank == check_txn_of(queue->txns, queue->analysis->writes[write].step)->invoked;
        if (delivery->count == 0 && !is_invocation && taken != CHECK_TXN_NONE) {
            skipped = write;
            taken = take_unknown(queue, key, &at);
        } else if (delivery->count > 0 && is_invocation &&
                   check_txn_of(queue->txns, delivery->earliest)->completed < taken) {
            report_skip(queue, skipped, write);
            return;
        }
    }
}

/* Only values that were enqueued once have an order. */
static void check_fifo(struct queue *queue, uint32_t key)
{
    const struct check_analysis *analysis = queue->analysis;
    const struct check_write *writes = analysis->writes;
    struct check_ranked *moments =
        check_resize(NULL, 2 * (size_t)(queue->end - queue->begin) + 1, sizeof *moments);
    size_t count = 0;
    for (uint32_t write = queue->begin; write < queue->end; write++) {
        const struct check_txn *txn = check_txn_of(queue->txns, writes[write].step);
        if (has_copy(queue, write, 1)) {
            queue->has_repeats = true;
        } else if (write == queue->begin || writes[write - 1].value != writes[write].value) {
            moments[count++] = (struct check_ranked){txn->invoked, write};
            if (txn->outcome == CHECK_TXN_OK) {
                moments[count++] = (struct check_ranked){txn->completed, write};
            }
        }
    }
    check_ranked_sort(moments, count);
    check_delivered(queue, moments, count);
    if (!analysis->options->is_growing && analysis->found[CHECK_ANOMALY_LOST_WRITE].count == 0) {
        check_skipped(queue, key, moments, count);
    }
    free(moments);
}

void check_queue(struct check_analysis *analysis)
{
    const struct check_txns *txns = analysis->txns;
    struct check_anomalies *result = analysis->result;
    size_t count = (size_t)analysis->write_starts[txns->key_count] + 1;
    struct queue queue = {.analysis = analysis, .txns = txns};
    queue.deliveries =
        memset(check_resize(NULL, count, sizeof(struct delivery)), 0, count * sizeof(struct delivery));
    for (uint32_t key = 0; key < txns->key_count; key++) {
        queue.begin = analysis->write_starts[key];
        queue.end = analysis->write_starts[key + 1];
        follow_dequeues(&queue, key);
        check_loss(&queue);
        if (analysis->options->is_fifo) {
            check_fifo(&queue, key);
        }
    }
    free(queue.deliveries);
    if (result->evidence_count == 0) {
        check_analysis_abstain(analysis, "no message was dequeued");
    } else if (queue.undrained_count + queue.excused_count > 0) {
        (void)snprintf(result->why, sizeof result->why,
                       "nobody dequeued %" PRIu64 " of the acknowledged messages, but %s",
                       queue.undrained_count + queue.excused_count,
                       queue.undrained_count > 0 ? "the queue was not drained"
                                                 : "at least as many dequeues have an unknown outcome");
    } else if (queue.has_repeats) {
        (void)snprintf(result->why, sizeof result->why,
                       "the order of values that were enqueued twice is unchecked");
    }
}
