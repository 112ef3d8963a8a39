/* The entry point of the transaction checkers: indexes a history by key, runs its model's checker, and forms the
 * verdict. The history is not changed, so it can be checked again after it has grown.
 *
 * All checkers rely on two indexes. For key k:
 * - steps[starts[k] .. starts[k + 1]) has its steps, by transaction in the order of invocation;
 * - writes[write_starts[k] .. write_starts[k + 1]) has its appends, by value. Among equal values, failed ones come
 *   last, so check_write_find returns a failed write only if there is no other.
 *
 * Verdicts take precedence in this order: malformed, violated, not judged, held. An anomaly that the options allow
 * is listed, but does not affect the verdict. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/models/inside.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { SUFFIX_SIZE = 32 };

static int compare_ranked(const void *a, const void *b)
{
    const struct check_ranked *left = a;
    const struct check_ranked *right = b;
    if (left->rank != right->rank) {
        return left->rank < right->rank ? -1 : 1;
    }
    return (left->item > right->item) - (left->item < right->item);
}

void check_ranked_sort(struct check_ranked *all, size_t count)
{
    qsort(all, count, sizeof *all, compare_ranked);
}

static int compare_writes(const void *a, const void *b)
{
    const struct check_write *left = a;
    const struct check_write *right = b;
    if (left->value != right->value) {
        return left->value < right->value ? -1 : 1;
    }
    if (left->has_failed != right->has_failed) {
        return left->has_failed ? 1 : -1;
    }
    if (left->txn != right->txn) {
        return left->txn < right->txn ? -1 : 1;
    }
    return left->step < right->step ? -1 : left->step > right->step;
}

static void sort_writes(struct check_write *writes, uint32_t count)
{
    for (uint32_t i = 1; i < count; i++) {
        if (writes[i - 1].value >= writes[i].value) { /* Generators mostly count up. */
            qsort(writes, count, sizeof *writes, compare_writes);
            return;
        }
    }
}

/* A counting sort. While it fills, starts[k + 1] is the next free slot of key k. */
static void group_by_key(struct check_analysis *analysis)
{
    const struct check_txns *txns = analysis->txns;
    uint32_t *starts = analysis->starts = check_numbers_new((size_t)txns->key_count + 2, 0);
    uint32_t *write_starts = analysis->write_starts = check_numbers_new((size_t)txns->key_count + 2, 0);
    for (const struct check_txn *txn = txns->all; txn != txns->all + txns->count; txn++) {
        for (uint32_t i = txn->first_step; i < txn->first_step + txn->step_count; i++) {
            starts[txns->steps[i].key + 2]++;
            write_starts[txns->steps[i].key + 2] += txns->steps[i].kind == CHECK_STEP_APPEND;
        }
    }
    for (uint32_t key = 0; key < txns->key_count; key++) {
        starts[key + 2] += starts[key + 1];
        write_starts[key + 2] += write_starts[key + 1];
    }
    analysis->steps = check_numbers_new(starts[txns->key_count + 1], 0);
    analysis->writes =
        check_resize(NULL, (size_t)write_starts[txns->key_count + 1] + 1, sizeof(struct check_write));
    for (const struct check_txn *txn = txns->all; txn != txns->all + txns->count; txn++) {
        for (uint32_t i = txn->first_step; i < txn->first_step + txn->step_count; i++) {
            const struct check_txn_step *step = &txns->steps[i];
            analysis->steps[starts[step->key + 1]++] = i;
            if (step->kind == CHECK_STEP_APPEND) {
                analysis->writes[write_starts[step->key + 1]++] =
                    (struct check_write){.value = step->value,
                                         .step = i,
                                         .txn = step->txn & INT32_MAX,
                                         .has_failed = txn->outcome == CHECK_TXN_FAILED};
            }
        }
    }
    for (uint32_t key = 0; key < txns->key_count; key++) {
        sort_writes(analysis->writes + write_starts[key], write_starts[key + 1] - write_starts[key]);
    }
}

uint32_t check_write_find(const struct check_analysis *analysis, uint32_t key, int64_t value)
{
    uint32_t low = analysis->write_starts[key];
    uint32_t end = analysis->write_starts[key + 1];
    if (low == end) {
        return CHECK_TXN_NONE;
    }
    const struct check_write *writes = analysis->writes;
    uint64_t distance = (uint64_t)value - (uint64_t)writes[low].value;
    if (distance > 0 && distance < end - low && writes[low + distance].value == value &&
        writes[low + distance - 1].value != value) {
        return low + (uint32_t)distance; /* Consecutive values need no search. */
    }
    for (uint32_t high = end; low < high;) {
        uint32_t middle = low + (high - low) / 2;
        if (writes[middle].value < value) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low < end && writes[low].value == value ? low : CHECK_TXN_NONE;
}

bool check_writes_are_unique(struct check_analysis *analysis)
{
    const struct check_txns *txns = analysis->txns;
    for (uint32_t key = 0; key < txns->key_count; key++) {
        for (uint32_t i = analysis->write_starts[key] + 1; i < analysis->write_starts[key + 1]; i++) {
            const struct check_write *write = &analysis->writes[i];
            if (write->value == write[-1].value && !write->has_failed) {
                analysis->result->verdict = CHECK_TXN_MALFORMED;
                analysis->result->malformed_slot = txns->steps[write->step].txn;
                struct check_phrase why =
                    check_phrase("found a second write of %s to %s, after that of %s, expected unique values",
                                 check_phrase_value(txns, write->value).text,
                                 check_phrase_key(txns, write->step).text,
                                 check_phrase_txn(txns, write[-1].step).text);
                (void)snprintf(analysis->result->why, sizeof analysis->result->why, "%s", why.text);
                return false;
            }
        }
    }
    return true;
}

void check_analysis_abstain(struct check_analysis *analysis, const char *why)
{
    if (analysis->result->verdict == CHECK_TXN_HELD) {
        analysis->result->verdict = CHECK_TXN_NOT_JUDGED;
        (void)snprintf(analysis->result->why, sizeof analysis->result->why, "%s", why);
    }
}

static void collect(struct check_analysis *analysis, bool is_allowed)
{
    struct check_anomalies *result = analysis->result;
    for (uint32_t kind = 0; kind < CHECK_ANOMALY_COUNT; kind++) {
        struct check_anomaly *anomaly = &analysis->found[kind];
        if (anomaly->count > 0 && anomaly->is_allowed == is_allowed) {
            assert(anomaly->message);
            if (anomaly->count > 1) {
                size_t size = strlen(anomaly->message);
                anomaly->message = check_resize(anomaly->message, size + SUFFIX_SIZE, 1);
                (void)snprintf(anomaly->message + size, SUFFIX_SIZE, " (1 of %" PRIu64 ")", anomaly->count);
            }
            result->all = check_resize(result->all, result->count + 1, sizeof *anomaly);
            result->all[result->count++] = *anomaly;
        }
    }
}

struct check_anomalies check_txns_check(const struct check_txns *txns,
                                        const struct check_txn_options *options)
{
    static void (*const checkers[])(struct check_analysis *) = {
        [CHECK_TXN_LIST_APPEND] = check_list_append,
        [CHECK_TXN_LOG] = check_log_messages,
        [CHECK_TXN_SET] = check_set,
        [CHECK_TXN_QUEUE] = check_queue,
        [CHECK_TXN_COUNTER] = check_counter,
        [CHECK_TXN_BANK] = check_bank,
    };
    struct check_anomalies result = {.key_count = txns->key_count};
    for (uint32_t i = 0; i < txns->count; i++) {
        result.ok_count += txns->all[i].outcome == CHECK_TXN_OK;
        result.failed_count += txns->all[i].outcome == CHECK_TXN_FAILED;
        result.unknown_count += txns->all[i].outcome == CHECK_TXN_UNKNOWN;
    }
    struct check_analysis analysis = {.txns = txns, .options = options, .result = &result};
    group_by_key(&analysis);
    checkers[txns->model](&analysis);
    collect(&analysis, false);
    if (result.count > 0 && result.verdict != CHECK_TXN_MALFORMED) {
        if (result.verdict == CHECK_TXN_NOT_JUDGED) {
            result.why[0] = '\0';
        }
        result.verdict = CHECK_TXN_VIOLATED;
    }
    collect(&analysis, true);
    free(analysis.starts);
    free(analysis.steps);
    free(analysis.write_starts);
    free(analysis.writes);
    return result;
}
