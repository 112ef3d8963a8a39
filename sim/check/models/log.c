/* The log checker: each message has one offset, each offset one message, and nothing committed disappears. The
 * rules for offsets and polls are those of Jepsen's Kafka workload.
 *
 * A transaction counts as committed if it was acknowledged, or if its outcome is unknown and one of its messages
 * was read. For each key, place_messages collects the (offset, value) pairs of committed sends and of all reads,
 * and sorts them. That reconstructed log is then compared with the order of the sends (check_order), each
 * consumer's progress (consumers.c) and the whole reads (presence.c).
 *
 * Offsets need not be consecutive, so a gap alone is no anomaly. With at-least-once delivery a message may have
 * several offsets, and the lowest determines its order. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/models/inside.h"

#include <inttypes.h>
#include <stdlib.h>

struct log {
    struct check_analysis *analysis;
    const struct check_txns *txns;
    uint32_t *is_committed; /* By transaction: it was acknowledged, or one of its messages was read. */
    int64_t *offsets;       /* By write: the lowest at which it was seen, or -1. */
    uint32_t *sources;      /* By write: the step that showed that offset. */
    uint32_t *readers;      /* By write: the last step that returned it. */
    uint64_t unseen_count;

    struct check_message *messages; /* Of the current key. */
    uint32_t count;
    uint32_t capacity;
    int64_t highest; /* The highest offset that a poll returned, */
    uint32_t highest_poll;
};

static void find_committed(struct log *log)
{
    const struct check_txns *txns = log->txns;
    for (uint32_t slot = 0; slot < txns->count; slot++) {
        const struct check_txn *txn = &txns->all[slot];
        log->is_committed[slot] |= txn->outcome == CHECK_TXN_OK;
        for (uint32_t at = txn->first_step; at < txn->first_step + txn->step_count; at++) {
            const struct check_txn_step *step = &txns->steps[at];
            for (uint32_t i = 0; step->has_result && i < step->count; i++) {
                uint32_t write = check_write_find(log->analysis, step->key, check_step_values(txns, step)[i]);
                if (write != CHECK_TXN_NONE && !log->analysis->writes[write].has_failed) {
                    log->is_committed[txns->steps[log->analysis->writes[write].step].txn] = true;
                }
            }
        }
    }
}

/* Positions that were only counted shift when a replica lacks a message, which is no duplicate. */
static bool has_own_offsets(const struct check_txn_step *step)
{
    return step->kind == CHECK_STEP_APPEND || step->has_offsets;
}

static void place(struct log *log, uint32_t write, struct check_message message)
{
    const struct check_txns *txns = log->txns;
    if (write != CHECK_TXN_NONE) {
        int64_t known = log->offsets[write];
        uint32_t source = log->sources[write];
        if (known == message.offset) {
            return;
        }
        if (known >= 0 && !log->analysis->options->is_at_least_once &&
            (log->readers[write] == message.step ||
             (has_own_offsets(&txns->steps[source]) && has_own_offsets(&txns->steps[message.step]))) &&
            check_anomaly_count(log->analysis, CHECK_ANOMALY_DUPLICATE)) {
            check_anomaly_describe(log->analysis, CHECK_ANOMALY_DUPLICATE, log->analysis->writes[write].step,
                                   source,
                                   "%s was sent to %s once, but %s has it at offset %" PRId64
                                   " and %s at %" PRId64,
                                   check_phrase_value(txns, message.value).text,
                                   check_phrase_key(txns, source).text, check_phrase_txn(txns, source).text,
                                   known, check_phrase_txn(txns, message.step).text, message.offset);
            check_anomaly_add_party(log->analysis, CHECK_ANOMALY_DUPLICATE, txns->steps[message.step].txn);
        }
        if (known < 0 || message.offset < known) {
            log->offsets[write] = message.offset;
            log->sources[write] = message.step;
        }
    }
    log->messages = check_reserve(log->messages, &log->capacity, log->count + 1, sizeof message);
    log->messages[log->count++] = message;
}

static void place_result(struct log *log, uint32_t read)
{
    const struct check_txns *txns = log->txns;
    const struct check_txn_step *step = &txns->steps[read];
    for (uint32_t i = 0; i < step->count; i++) {
        struct check_message message = {check_step_offset(txns, step, i), check_step_values(txns, step)[i],
                                        read};
        uint32_t write = check_write_find(log->analysis, step->key, message.value);
        log->analysis->result->evidence_count++;
        if (step->kind == CHECK_STEP_POLL && message.offset > log->highest) {
            log->highest = message.offset;
            log->highest_poll = read;
        }
        if (check_anomaly_is_phantom(log->analysis, read, message.value, write)) {
            place(log, CHECK_TXN_NONE, message);
            continue;
        }
        place(log, write, message);
        log->readers[write] = read;
        if (step->kind == CHECK_STEP_POLL &&
            txns->steps[log->analysis->writes[write].step].txn == step->txn &&
            check_anomaly_count(log->analysis, CHECK_ANOMALY_PRECOMMITTED_READ)) {
            check_anomaly_describe(log->analysis, CHECK_ANOMALY_PRECOMMITTED_READ, read, CHECK_TXN_NONE,
                                   "%s polled %s from %s before it had committed that message",
                                   check_phrase_txn(txns, read).text,
                                   check_phrase_value(txns, message.value).text,
                                   check_phrase_key(txns, read).text);
        }
    }
}

static int compare_messages(const void *a, const void *b)
{
    const struct check_message *left = a;
    const struct check_message *right = b;
    if (left->offset != right->offset) {
        return left->offset < right->offset ? -1 : 1;
    }
    if (left->value != right->value) {
        return left->value < right->value ? -1 : 1;
    }
    return left->step < right->step ? -1 : left->step > right->step;
}

/* Where a read showed the message, its send tells when the replicas began to differ. */
static void add_sender(struct log *log, enum check_anomaly_kind kind, const struct check_message *message)
{
    uint32_t write = check_write_find(log->analysis, log->txns->steps[message->step].key, message->value);
    if (write != CHECK_TXN_NONE) {
        check_anomaly_add_party(log->analysis, kind, log->analysis->writes[write].txn);
    }
}

static void report_conflict(struct log *log, enum check_anomaly_kind kind, const struct check_message *one,
                            const struct check_message *other)
{
    const struct check_txns *txns = log->txns;
    if (check_anomaly_count(log->analysis, kind)) {
        check_anomaly_describe(log->analysis, kind, one->step, other->step,
                               "offset %" PRId64 " of %s holds %s for %s, but %s for %s", one->offset,
                               check_phrase_key(txns, one->step).text,
                               check_phrase_value(txns, one->value).text,
                               check_phrase_txn(txns, one->step).text,
                               check_phrase_value(txns, other->value).text,
                               check_phrase_txn(txns, other->step).text);
        add_sender(log, kind, one);
        add_sender(log, kind, other);
    }
}

static void compare_replicas(struct log *log, uint32_t one, uint32_t other)
{
    const struct check_txns *txns = log->txns;
    const struct check_txn_step *left = &txns->steps[one];
    const struct check_txn_step *right = &txns->steps[other];
    for (uint32_t i = 0, k = 0; i < left->count && k < right->count;) {
        struct check_message a = {check_step_offset(txns, left, i), check_step_values(txns, left)[i], one};
        struct check_message b = {check_step_offset(txns, right, k), check_step_values(txns, right)[k],
                                  other};
        if (a.offset == b.offset && a.value != b.value) {
            report_conflict(log, CHECK_ANOMALY_DIVERGENCE, &a, &b);
        }
        i += a.offset <= b.offset;
        k += b.offset <= a.offset;
    }
}

static void place_messages(struct log *log, uint32_t key)
{
    const struct check_analysis *analysis = log->analysis;
    const struct check_txns *txns = log->txns;
    uint32_t final = CHECK_TXN_NONE;
    log->count = 0;
    log->highest = -1;
    for (uint32_t write = analysis->write_starts[key]; write < analysis->write_starts[key + 1]; write++) {
        uint32_t send = analysis->writes[write].step;
        const struct check_txn_step *step = &txns->steps[send];
        log->offsets[write] = -1;
        if (step->has_offset && log->is_committed[step->txn]) {
            place(log, write, (struct check_message){step->offset, step->value, send});
        }
    }
    for (uint32_t i = analysis->starts[key]; i < analysis->starts[key + 1]; i++) {
        uint32_t read = analysis->steps[i];
        if (!txns->steps[read].has_result) {
            continue;
        }
        place_result(log, read);
        if (check_txn_of(txns, read)->is_final) {
            if (final != CHECK_TXN_NONE &&
                check_txn_of(txns, final)->member != check_txn_of(txns, read)->member) {
                compare_replicas(log, final, read);
            }
            final = read;
        }
    }
    qsort(log->messages, log->count, sizeof *log->messages, compare_messages);
    for (uint32_t i = 1; i < log->count; i++) {
        const struct check_message *message = &log->messages[i];
        if (message->offset == message[-1].offset && message->value != message[-1].value) {
            report_conflict(log, CHECK_ANOMALY_INCONSISTENT_OFFSETS, message - 1, message);
        }
    }
}

static void check_send_order(struct log *log, uint32_t early, uint32_t late)
{
    const struct check_txns *txns = log->txns;
    uint32_t first = log->analysis->writes[early].step;
    uint32_t second = log->analysis->writes[late].step;
    if (log->offsets[early] > log->offsets[late] &&
        check_anomaly_count(log->analysis, CHECK_ANOMALY_REORDERED)) {
        check_anomaly_describe(log->analysis, CHECK_ANOMALY_REORDERED, first, second,
                               "%s sent %s to %s before %s sent %s, but their offsets are %" PRId64
                               " and %" PRId64,
                               check_phrase_txn(txns, first).text,
                               check_phrase_value(txns, txns->steps[first].value).text,
                               check_phrase_key(txns, first).text, check_phrase_txn(txns, second).text,
                               check_phrase_value(txns, txns->steps[second].value).text, log->offsets[early],
                               log->offsets[late]);
        /* Only a read shows the offset of a send whose outcome is unknown. */
        check_anomaly_add_party(log->analysis, CHECK_ANOMALY_REORDERED, txns->steps[log->sources[early]].txn);
        check_anomaly_add_party(log->analysis, CHECK_ANOMALY_REORDERED, txns->steps[log->sources[late]].txn);
    }
}

/* A send follows the earlier sends of its transaction, and those acknowledged before it began. */
static void check_order(struct log *log, uint32_t key)
{
    const struct check_analysis *analysis = log->analysis;
    const struct check_txns *txns = log->txns;
    uint32_t earliest = CHECK_TXN_NONE; /* Of the writes at higher offsets, the one acknowledged first. */
    uint32_t acknowledged = CHECK_TXN_NONE;
    for (uint32_t i = log->count; i-- > 0;) {
        uint32_t write = check_write_find(analysis, key, log->messages[i].value);
        if (write == CHECK_TXN_NONE || log->offsets[write] != log->messages[i].offset) {
            continue;
        }
        const struct check_txn *txn = check_txn_of(txns, analysis->writes[write].step);
        if (acknowledged < txn->invoked) {
            check_send_order(log, earliest, write);
        }
        if (check_txn_precedes(txn, acknowledged)) {
            earliest = write;
            acknowledged = txn->completed;
        }
    }
    uint32_t previous = CHECK_TXN_NONE;
    for (uint32_t i = analysis->starts[key]; i < analysis->starts[key + 1]; i++) {
        const struct check_txn_step *step = &txns->steps[analysis->steps[i]];
        bool is_sent = step->kind == CHECK_STEP_APPEND && log->is_committed[step->txn];
        uint32_t write = is_sent ? check_write_find(analysis, key, step->value) : CHECK_TXN_NONE;
        if (write != CHECK_TXN_NONE && log->offsets[write] >= 0) {
            if (previous != CHECK_TXN_NONE && txns->steps[analysis->writes[previous].step].txn == step->txn) {
                check_send_order(log, previous, write);
            }
            previous = write;
        }
    }
}

static void check_consumed(struct log *log, uint32_t key)
{
    struct check_analysis *analysis = log->analysis;
    const struct check_txns *txns = log->txns;
    for (uint32_t write = analysis->write_starts[key]; write < analysis->write_starts[key + 1]; write++) {
        uint32_t send = analysis->writes[write].step;
        if (log->readers[write] != CHECK_TXN_NONE || !log->is_committed[txns->steps[send].txn]) {
            continue;
        }
        if (log->offsets[write] < 0 || log->offsets[write] > log->highest) {
            log->unseen_count++;
        } else if (check_anomaly_count(analysis, CHECK_ANOMALY_LOST_WRITE)) {
            check_anomaly_describe(analysis, CHECK_ANOMALY_LOST_WRITE, send, log->highest_poll,
                                   "%s committed %s at offset %" PRId64
                                   " of %s; nobody polled it, but %s reached offset %" PRId64,
                                   check_phrase_txn(txns, send).text,
                                   check_phrase_value(txns, txns->steps[send].value).text,
                                   log->offsets[write], check_phrase_key(txns, send).text,
                                   check_phrase_txn(txns, log->highest_poll).text, log->highest);
        }
    }
}

void check_log_messages(struct check_analysis *analysis)
{
    const struct check_txns *txns = analysis->txns;
    if (!check_writes_are_unique(analysis)) {
        return;
    }
    size_t write_count = analysis->write_starts[txns->key_count];
    struct log log = {.analysis = analysis,
                      .txns = txns,
                      .is_committed = check_numbers_new(txns->count, 0),
                      .offsets = check_resize(NULL, write_count + 1, sizeof(int64_t)),
                      .sources = check_numbers_new(write_count, CHECK_FILL_NONE),
                      .readers = check_numbers_new(write_count, CHECK_FILL_NONE)};
    log.messages = check_reserve(NULL, &log.capacity, 1, sizeof *log.messages);
    struct check_consumers consumers;
    check_consumers_init(&consumers, txns);
    find_committed(&log);
    for (uint32_t key = 0; key < txns->key_count; key++) {
        place_messages(&log, key);
        check_order(&log, key);
        check_consumers_follow(analysis, &consumers, key, log.messages, log.count);
        check_presence(analysis, key, log.offsets);
        if (analysis->options->is_consumed) {
            check_consumed(&log, key);
        }
    }
    if (analysis->result->evidence_count == 0) {
        check_analysis_abstain(analysis, "no message was read");
    } else if (log.unseen_count > 0) {
        (void)snprintf(analysis->result->why, sizeof analysis->result->why,
                       "no consumer reached %" PRIu64 " of the committed messages, so they were not checked",
                       log.unseen_count);
    }
    check_consumers_release(&consumers);
    free(log.is_committed);
    free(log.offsets);
    free(log.sources);
    free(log.readers);
    free(log.messages);
}
