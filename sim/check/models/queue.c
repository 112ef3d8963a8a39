/* The queue checker. A value may be enqueued several times, so it counts copies. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/models/inside.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* The dequeues of one value, stored at its first write. */
struct delivery {
    uint32_t count;
    uint32_t step; /* The one that began first. */
    uint32_t slot; /* In that step's result. */
};

struct queue {
    struct check_analysis *analysis;
    const struct check_txns *txns;
    struct delivery *deliveries; /* By write. */
    uint64_t excused_count;
    uint64_t undrained_count;

    uint32_t begin; /* The current key's writes. */
    uint32_t end;
    uint32_t drain;         /* The step of the last final drain. */
    uint64_t unknown_count; /* How many messages the dequeues of unknown outcome can have taken. */
    uint32_t unknown_event; /* When the first of them began. */
};

static void deliver(struct queue *queue, uint32_t poll, uint32_t slot)
{
    struct check_analysis *analysis = queue->analysis;
    const struct check_txns *txns = queue->txns;
    int64_t value = check_step_values(txns, &txns->steps[poll])[slot];
    uint32_t write = check_write_find(analysis, txns->steps[poll].key, value);
    analysis->result->evidence_count++;
    if (write != CHECK_TXN_NONE && !analysis->writes[write].has_failed &&
        check_txn_of(txns, analysis->writes[write].step)->invoked > check_txn_of(txns, poll)->completed) {
        write = CHECK_TXN_NONE; /* Nobody had enqueued it yet. */
    }
    if (check_anomaly_is_phantom(analysis, poll, value, write) || write == CHECK_TXN_NONE) {
        return;
    }
    struct delivery *delivery = &queue->deliveries[write];
    uint32_t copy = write + delivery->count;
    if (delivery->count++ == 0) {
        delivery->step = poll;
        delivery->slot = slot;
    } else if ((copy >= queue->end || analysis->writes[copy].value != value ||
                analysis->writes[copy].has_failed) &&
               !analysis->options->is_at_least_once &&
               check_anomaly_count(analysis, CHECK_ANOMALY_DUPLICATE)) {
        check_anomaly_describe(
            analysis, CHECK_ANOMALY_DUPLICATE, analysis->writes[write].step, delivery->step,
            "%s was dequeued from %s more often than it was enqueued, first by %s and then by %s",
            check_phrase_value(txns, value).text, check_phrase_key(txns, poll).text,
            check_phrase_txn(txns, delivery->step).text, check_phrase_txn(txns, poll).text);
        check_anomaly_add_party(analysis, CHECK_ANOMALY_DUPLICATE, txns->steps[poll].txn);
    }
}

static void follow_dequeues(struct queue *queue, uint32_t key)
{
    const struct check_analysis *analysis = queue->analysis;
    queue->drain = queue->unknown_event = CHECK_TXN_NONE;
    queue->unknown_count = 0;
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
            for (uint32_t i = 0; i < step->count; i++) {
                deliver(queue, poll, i);
            }
        }
    }
}

static void check_loss(struct queue *queue)
{
    struct check_analysis *analysis = queue->analysis;
    const struct check_txns *txns = queue->txns;
    bool is_drained = analysis->options->is_consumed || queue->drain != CHECK_TXN_NONE;
    uint32_t event = analysis->options->is_consumed || !is_drained
                         ? CHECK_TXN_NONE
                         : check_txn_of(txns, queue->drain)->invoked;
    uint64_t missing = 0;
    uint32_t example = CHECK_TXN_NONE;
    for (uint32_t write = queue->begin, first = write, due = 0; write < queue->end; write++) {
        if (analysis->writes[write].value != analysis->writes[first].value) {
            first = write;
            due = 0;
        }
        uint32_t step = analysis->writes[write].step;
        if (check_txn_precedes(check_txn_of(txns, step), event) && ++due > queue->deliveries[first].count) {
            example = missing++ == 0 ? step : example;
        }
    }
    uint64_t excusable = analysis->options->is_at_least_once ? 0 : queue->unknown_count;
    if (!is_drained) {
        queue->undrained_count += missing;
    } else if (missing <= excusable) {
        queue->excused_count += missing;
    } else {
        if (check_anomaly_count(analysis, CHECK_ANOMALY_LOST_WRITE)) {
            check_anomaly_describe(analysis, CHECK_ANOMALY_LOST_WRITE, example, queue->drain,
                                   "%s enqueued %s to %s and was acknowledged, but nobody dequeued it%s",
                                   check_phrase_txn(txns, example).text,
                                   check_phrase_value(txns, txns->steps[example].value).text,
                                   check_phrase_key(txns, example).text,
                                   excusable > 0
                                       ? "; dequeues of unknown outcome explain only some such messages"
                                       : "");
        }
        analysis->found[CHECK_ANOMALY_LOST_WRITE].count += missing - 1;
    }
}

/* The invocation or acknowledgement of an enqueue. */
struct moment {
    uint32_t event;
    uint32_t write;
};

static int compare_moments(const void *a, const void *b)
{
    const struct moment *left = a;
    const struct moment *right = b;
    if (left->event != right->event) {
        return left->event < right->event ? -1 : 1;
    }
    return left->write < right->write ? -1 : left->write > right->write;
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
    const struct check_txn *taker = check_txn_of(txns, fast->step);
    bool may_be_redelivered = analysis->options->is_at_least_once && queue->unknown_event < taker->completed;
    bool is_overtaken = taker == check_txn_of(txns, slow->step)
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
            check_phrase_value(txns, second->value).text, check_phrase_txn(txns, fast->step).text);
        check_anomaly_add_party(analysis, CHECK_ANOMALY_REORDERED, txns->steps[fast->step].txn);
        check_anomaly_add_party(analysis, CHECK_ANOMALY_REORDERED, txns->steps[slow->step].txn);
    }
}

/* Only values that were enqueued once have an order. */
static void check_fifo(struct queue *queue)
{
    const struct check_write *writes = queue->analysis->writes;
    struct moment *moments = check_resize(NULL, 2 * (size_t)(queue->end - queue->begin) + 1, sizeof *moments);
    size_t count = 0;
    for (uint32_t write = queue->begin; write < queue->end; write++) {
        const struct check_txn *txn = check_txn_of(queue->txns, writes[write].step);
        bool is_repeated = write + 1 < queue->end && writes[write + 1].value == writes[write].value &&
                           !writes[write + 1].has_failed;
        if (queue->deliveries[write].count > 0 && !is_repeated) {
            moments[count++] = (struct moment){txn->invoked, write};
            if (txn->outcome == CHECK_TXN_OK) {
                moments[count++] = (struct moment){txn->completed, write};
            }
        }
    }
    qsort(moments, count, sizeof *moments, compare_moments);
    uint32_t slowest = CHECK_TXN_NONE; /* Of the messages acknowledged so far, the one dequeued last. */
    for (size_t i = 0; i < count; i++) {
        uint32_t write = moments[i].write;
        if (moments[i].event == check_txn_of(queue->txns, writes[write].step)->invoked) {
            if (slowest != CHECK_TXN_NONE) {
                check_overtaking(queue, slowest, write);
            }
        } else if (slowest == CHECK_TXN_NONE ||
                   begins_later(queue, &queue->deliveries[write], &queue->deliveries[slowest])) {
            slowest = write;
        }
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
            check_fifo(&queue);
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
    }
}
