/* The counter and bank checkers. Amounts are not unique, so a read does not show which writes it includes, and
 * only sums can be checked.
 *
 * A counter's read must lie between two bounds. If +5 was acknowledged before it began, while +2 and -1 are in
 * flight or of unknown outcome, it may return 4 to 7. Whether some subset of the additions gives exactly that
 * value is not checked.
 *
 * Transfers preserve a bank's total, whatever their outcome, so every read of all accounts must have the same sum.
 * Unless the options give the total, that of the majority of reads is expected, so that the report blames the odd
 * one. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/models/inside.h"

#include <inttypes.h>
#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>

struct bounds {
    int64_t low;
    int64_t high;
};

/* Sums of a counter's additions so far: negative ones in `low`, positive ones in `high`. */
struct counter {
    struct bounds attempted;
    struct bounds acknowledged;
};

static int64_t sum(struct check_analysis *analysis, uint32_t step, int64_t a, int64_t b)
{
    int64_t result;
    if (ckd_add(&result, a, b) && analysis->result->verdict != CHECK_TXN_MALFORMED) {
        analysis->result->verdict = CHECK_TXN_MALFORMED;
        analysis->result->malformed_slot = analysis->txns->steps[step].txn;
        (void)snprintf(analysis->result->why, sizeof analysis->result->why,
                       "found a sum beyond 64 bits, expected smaller amounts");
    }
    return result;
}

/* A read includes the additions acknowledged before it began, and may include those that began before it ended. */
static void check_count(struct check_analysis *analysis, uint32_t read, struct bounds certain,
                        struct bounds attempted)
{
    const struct check_txns *txns = analysis->txns;
    int64_t initial = analysis->options->total;
    bool is_final = check_txn_of(txns, read)->is_final;
    if (analysis->options->allows_stale_reads && !is_final) {
        certain = (struct bounds){0};
    } else {
        analysis->result->evidence_count++;
    }
    int64_t low = sum(analysis, read, initial, certain.high + attempted.low);
    int64_t high = sum(analysis, read, initial, certain.low + attempted.high);
    int64_t value = check_step_values(txns, &txns->steps[read])[0];
    bool may_be_stale = !is_final && value >= sum(analysis, read, initial, attempted.low) &&
                        value <= sum(analysis, read, initial, attempted.high);
    if ((value < low || value > high) && check_anomaly_count(analysis, CHECK_ANOMALY_COUNTER_BOUNDS)) {
        check_anomaly_describe(
            analysis, CHECK_ANOMALY_COUNTER_BOUNDS, read, CHECK_TXN_NONE,
            "%s read %s as %" PRId64 ", but the additions allow only %" PRId64 " to %" PRId64 "%s",
            check_phrase_txn(txns, read).text, check_phrase_key(txns, read).text, value, low, high,
            may_be_stale ? "; if only final reads must be current, pass --allow stale-reads" : "");
    }
}

void check_counter(struct check_analysis *analysis)
{
    const struct check_txns *txns = analysis->txns;
    size_t key_count = (size_t)txns->key_count + 1;
    struct counter *counters =
        memset(check_resize(NULL, key_count, sizeof *counters), 0, key_count * sizeof *counters);
    struct bounds *certain = check_resize(NULL, (size_t)txns->step_count + 1, sizeof *certain);
    for (uint32_t event = 0; event < txns->event_count && analysis->result->verdict != CHECK_TXN_MALFORMED;
         event++) {
        const struct check_txn *txn = &txns->all[txns->events[event]];
        bool is_invocation = txn->invoked == event;
        if (is_invocation ? txn->outcome == CHECK_TXN_FAILED : txn->outcome != CHECK_TXN_OK) {
            continue;
        }
        for (uint32_t i = txn->first_step; i < txn->first_step + txn->step_count; i++) {
            const struct check_txn_step *step = &txns->steps[i];
            struct counter *counter = &counters[step->key];
            if (step->kind == CHECK_STEP_APPEND) {
                struct bounds *bounds = is_invocation ? &counter->attempted : &counter->acknowledged;
                int64_t *side = step->value < 0 ? &bounds->low : &bounds->high;
                *side = sum(analysis, i, *side, step->value);
            } else if (is_invocation) {
                certain[i] = counter->acknowledged;
            } else if (step->has_result && step->count == 1) {
                check_count(analysis, i, certain[i], counter->attempted);
            }
        }
    }
    free(counters);
    free(certain);
    if (analysis->result->evidence_count == 0) {
        check_analysis_abstain(analysis, analysis->options->allows_stale_reads ? "no final read succeeded"
                                                                               : "no read succeeded");
    }
}

static int64_t total_of(struct check_analysis *analysis, uint32_t read)
{
    const struct check_txn_step *step = &analysis->txns->steps[read];
    int64_t total = 0;
    for (uint32_t i = 0; i < step->count; i++) {
        int64_t balance = check_step_values(analysis->txns, step)[i];
        total = sum(analysis, read, total, balance < CHECK_TXN_NUMBER_MIN ? 0 : balance);
    }
    return total;
}

/* A read with the total of the majority, if there is one (Boyer and Moore's vote). */
static uint32_t find_usual_read(struct check_analysis *analysis, uint32_t count)
{
    uint32_t usual = CHECK_TXN_NONE;
    int64_t usual_total = 0;
    for (uint32_t i = 0, votes = 0; i < count; i++) {
        const struct check_txn_step *step = &analysis->txns->steps[analysis->steps[i]];
        if (step->has_result && step->count > 0) {
            int64_t total = total_of(analysis, analysis->steps[i]);
            if (votes == 0) {
                usual = analysis->steps[i];
                usual_total = total;
            }
            votes = total == usual_total ? votes + 1 : votes - 1;
        }
    }
    return usual;
}

static void check_balances(struct check_analysis *analysis, uint32_t read)
{
    const struct check_txns *txns = analysis->txns;
    const struct check_txn_step *step = &txns->steps[read];
    for (uint32_t i = 0; i < step->count; i++) {
        int64_t balance = check_step_values(txns, step)[i];
        if (balance < CHECK_TXN_NUMBER_MIN) {
            if (check_anomaly_count(analysis, CHECK_ANOMALY_UNEXPECTED)) {
                check_anomaly_describe(analysis, CHECK_ANOMALY_UNEXPECTED, read, CHECK_TXN_NONE,
                                       "%s read %s as the balance of account %s",
                                       check_phrase_txn(txns, read).text,
                                       check_phrase_value(txns, balance).text,
                                       check_phrase_value(txns, check_step_offset(txns, step, i)).text);
            }
        } else if (balance < 0 && !analysis->options->allows_negative_balances &&
                   check_anomaly_count(analysis, CHECK_ANOMALY_NEGATIVE_BALANCE)) {
            check_anomaly_describe(analysis, CHECK_ANOMALY_NEGATIVE_BALANCE, read, CHECK_TXN_NONE,
                                   "%s read a balance of %" PRId64 " in account %s",
                                   check_phrase_txn(txns, read).text, balance,
                                   check_phrase_value(txns, check_step_offset(txns, step, i)).text);
        }
    }
}

void check_bank(struct check_analysis *analysis)
{
    const struct check_txns *txns = analysis->txns;
    uint32_t count = analysis->starts[txns->key_count];
    uint32_t usual = find_usual_read(analysis, count);
    bool is_given = analysis->options->has_total;
    if (usual == CHECK_TXN_NONE) {
        check_analysis_abstain(analysis, "no read returned a balance");
        if (!is_given) {
            return;
        }
    }
    int64_t expected = is_given ? analysis->options->total : total_of(analysis, usual);
    for (uint32_t i = 0; i < count; i++) {
        uint32_t read = analysis->steps[i];
        if (!txns->steps[read].has_result) {
            continue;
        }
        int64_t total = total_of(analysis, read);
        analysis->result->evidence_count++;
        if (total != expected && check_anomaly_count(analysis, CHECK_ANOMALY_WRONG_TOTAL)) {
            struct check_phrase source = is_given
                                             ? check_phrase("the total is")
                                             : check_phrase("%s read", check_phrase_txn(txns, usual).text);
            check_anomaly_describe(analysis, CHECK_ANOMALY_WRONG_TOTAL, read,
                                   is_given ? CHECK_TXN_NONE : usual,
                                   "%s read a total of %" PRId64 ", but %s %" PRId64,
                                   check_phrase_txn(txns, read).text, total, source.text, expected);
        }
        check_balances(analysis, read);
    }
}
