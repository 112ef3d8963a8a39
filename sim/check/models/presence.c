/* Whole reads must contain what was committed before they began. This is the set checker, and a part of those for
 * lists and logs.
 *
 * A write is known to have taken effect once its witness has completed. The witness is the write's acknowledgement
 * or a read that returned it, whichever came first. So a write of unknown outcome may never appear, but must stay
 * once it has been read.
 *
 * Final reads are always checked: a write that one lacks is lost, and the replicas have diverged if another
 * member's final read has it. Other reads are checked only for linearizable sets and logs, where a missing write
 * is a stale read. For lists, such a read shows as a dependency cycle instead. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/models/inside.h"

#include <inttypes.h>
#include <stdlib.h>

/* What is known of one write. Each field is a step, or CHECK_TXN_NONE. */
struct presence {
    uint32_t witness; /* The write or a read of it, whichever completed first. */
    uint32_t holder;  /* A final read that has it. */
    uint32_t stamp;   /* The last read that was found to have it. */
    bool is_lost;
};

static bool is_linearizable(const struct check_analysis *analysis)
{
    const struct check_level *level = analysis->options->level;
    return analysis->txns->model != CHECK_TXN_LIST_APPEND && level && level->order == CHECK_ORDER_REALTIME;
}

static bool is_checked(const struct check_analysis *analysis, uint32_t read)
{
    const struct check_txn_step *step = &analysis->txns->steps[read];
    return step->kind == CHECK_STEP_READ && step->has_result &&
           (is_linearizable(analysis) || check_txn_of(analysis->txns, read)->is_final);
}

static void note_read(const struct check_analysis *analysis, struct presence *all, uint32_t read)
{
    const struct check_txns *txns = analysis->txns;
    const struct check_txn_step *step = &txns->steps[read];
    const struct check_txn *txn = check_txn_of(txns, read);
    for (uint32_t i = 0; i < step->count; i++) {
        uint32_t write = check_write_find(analysis, step->key, check_step_values(txns, step)[i]);
        if (write == CHECK_TXN_NONE || analysis->writes[write].has_failed) {
            continue;
        }
        struct presence *presence = &all[write - analysis->write_starts[step->key]];
        if (presence->witness == CHECK_TXN_NONE ||
            txn->completed < check_txn_of(txns, presence->witness)->completed) {
            presence->witness = read;
        }
        presence->holder = txn->is_final ? read : presence->holder;
        presence->stamp = read;
    }
}

static void report_absence(struct check_analysis *analysis, struct presence *presence, uint32_t write,
                           uint32_t read)
{
    const struct check_txns *txns = analysis->txns;
    const struct check_txn *reader = check_txn_of(txns, read);
    write = txns->steps[presence->witness].kind == CHECK_STEP_APPEND ? presence->witness : write;
    bool is_acknowledged = check_txn_precedes(check_txn_of(txns, write), reader->invoked);
    uint32_t witness = is_acknowledged ? write : presence->witness;
    uint32_t holder = presence->holder;
    bool is_divergent =
        reader->is_final && holder != CHECK_TXN_NONE && check_txn_of(txns, holder)->member != reader->member;
    if (is_divergent && check_anomaly_count(analysis, CHECK_ANOMALY_DIVERGENCE)) {
        check_anomaly_describe(analysis, CHECK_ANOMALY_DIVERGENCE, holder, read,
                               "the final read %s has %s in %s, but the final read %s does not",
                               check_phrase_txn(txns, holder).text,
                               check_phrase_value(txns, txns->steps[write].value).text,
                               check_phrase_key(txns, read).text, check_phrase_txn(txns, read).text);
        check_anomaly_add_party(analysis, CHECK_ANOMALY_DIVERGENCE, txns->steps[write].txn);
    }
    if (reader->is_final && (presence->is_lost || (is_divergent && check_txn_of(txns, witness)->is_final))) {
        return;
    }
    presence->is_lost |= reader->is_final;
    enum check_anomaly_kind kind = reader->is_final ? CHECK_ANOMALY_LOST_WRITE : CHECK_ANOMALY_STALE_READ;
    if (check_anomaly_count(analysis, kind)) {
        struct check_phrase how = is_acknowledged
                                      ? check_phrase("was acknowledged")
                                      : check_phrase("%s read it", check_phrase_txn(txns, witness).text);
        check_anomaly_describe(analysis, kind, write, witness,
                               "%s wrote %s to %s and %s, but the %s read %s lacks it",
                               check_phrase_txn(txns, write).text,
                               check_phrase_value(txns, txns->steps[write].value).text,
                               check_phrase_key(txns, read).text, how.text,
                               reader->is_final ? "final" : "later", check_phrase_txn(txns, read).text);
        check_anomaly_add_party(analysis, kind, txns->steps[read].txn);
    }
}

/* Among the values of a read, the write that began last; CHECK_TXN_NONE if there is none. */
static uint32_t newest_write(const struct check_analysis *analysis, uint32_t read)
{
    const struct check_txns *txns = analysis->txns;
    const struct check_txn_step *step = &txns->steps[read];
    uint32_t newest = CHECK_TXN_NONE;
    for (uint32_t i = 0; i < step->count; i++) {
        uint32_t write = check_write_find(analysis, step->key, check_step_values(txns, step)[i]);
        if (write != CHECK_TXN_NONE && !analysis->writes[write].has_failed &&
            (newest == CHECK_TXN_NONE || analysis->writes[write].txn > txns->steps[newest].txn)) {
            newest = analysis->writes[write].step;
        }
    }
    return newest;
}

/* The read lacks a write that had taken effect before the write `newest`, which it has, began. */
static void report_gap(struct check_analysis *analysis, uint32_t write, uint32_t witness, uint32_t newest,
                       uint32_t read)
{
    const struct check_txns *txns = analysis->txns;
    if (check_anomaly_count(analysis, CHECK_ANOMALY_STALE_READ)) {
        check_anomaly_describe(analysis, CHECK_ANOMALY_STALE_READ, write, witness,
                               "%s had %s before %s wrote %s, but the read %s has only the later one",
                               check_phrase_key(txns, read).text,
                               check_phrase_value(txns, txns->steps[write].value).text,
                               check_phrase_txn(txns, newest).text,
                               check_phrase_value(txns, txns->steps[newest].value).text,
                               check_phrase_txn(txns, read).text);
        check_anomaly_add_party(analysis, CHECK_ANOMALY_STALE_READ, txns->steps[newest].txn);
        check_anomaly_add_party(analysis, CHECK_ANOMALY_STALE_READ, txns->steps[read].txn);
    }
}

/* A log's read lacks a concurrent write, which is at `offset`. It must not have gone beyond that. */
static void check_not_passed(struct check_analysis *analysis, uint32_t write, uint32_t witness,
                             int64_t offset, uint32_t read)
{
    const struct check_txns *txns = analysis->txns;
    const struct check_txn_step *step = &txns->steps[read];
    if (!step->has_offsets || offset < 0) {
        return;
    }
    /* Within other reads, consumers.c finds what was skipped. */
    uint32_t slot = check_txn_of(txns, read)->is_final ? step->count - 1 : 0;
    int64_t reached = check_step_offset(txns, step, slot);
    if (offset < reached && check_anomaly_count(analysis, CHECK_ANOMALY_STALE_READ)) {
        check_anomaly_describe(analysis, CHECK_ANOMALY_STALE_READ, write, witness,
                               "%s has %s at offset %" PRId64 ", but the read %s reached offset %" PRId64
                               " without it",
                               check_phrase_key(txns, read).text,
                               check_phrase_value(txns, txns->steps[write].value).text, offset,
                               check_phrase_txn(txns, read).text, reached);
        check_anomaly_add_party(analysis, CHECK_ANOMALY_STALE_READ, step->txn);
    }
}

static void check_read(struct check_analysis *analysis, struct presence *all, uint32_t read,
                       const int64_t *offsets)
{
    const struct check_txns *txns = analysis->txns;
    const struct check_txn_step *step = &txns->steps[read];
    uint32_t first = analysis->write_starts[step->key];
    uint32_t newest = is_linearizable(analysis) ? newest_write(analysis, read) : CHECK_TXN_NONE;
    bool is_partial = offsets && step->has_offset && step->offset > 0;
    note_read(analysis, all, read);
    for (uint32_t slot = first; slot < analysis->write_starts[step->key + 1]; slot++) {
        struct presence *presence = &all[slot - first];
        uint32_t write = analysis->writes[slot].step;
        if (presence->stamp == read) {
            analysis->result->evidence_count++;
            continue;
        }
        if (presence->witness == CHECK_TXN_NONE || (is_partial && offsets[slot] < step->offset)) {
            continue;
        }
        uint32_t known = check_txn_of(txns, presence->witness)->completed;
        if (known < check_txn_of(txns, read)->invoked) {
            analysis->result->evidence_count++;
            report_absence(analysis, presence, write, read);
        } else if (newest != CHECK_TXN_NONE && known < check_txn_of(txns, newest)->invoked) {
            report_gap(analysis, write, presence->witness, newest, read);
        } else if (offsets) {
            check_not_passed(analysis, write, presence->witness, offsets[slot], read);
        }
    }
}

void check_presence(struct check_analysis *analysis, uint32_t key, const int64_t *offsets)
{
    const struct check_txns *txns = analysis->txns;
    const struct check_write *writes = analysis->writes + analysis->write_starts[key];
    uint32_t count = analysis->write_starts[key + 1] - analysis->write_starts[key];
    struct presence *all = check_resize(NULL, (size_t)count + 1, sizeof *all);
    for (uint32_t i = 0, first = 0; i < count; i++) {
        all[i] =
            (struct presence){.witness = CHECK_TXN_NONE, .holder = CHECK_TXN_NONE, .stamp = CHECK_TXN_NONE};
        /* A set may be given an element twice; the first write stands for all. */
        first = writes[first].value == writes[i].value ? first : i;
        uint32_t known = CHECK_TXN_NONE;
        if (all[first].witness != CHECK_TXN_NONE) {
            known = check_txn_of(txns, all[first].witness)->completed;
        }
        if (check_txn_precedes(check_txn_of(txns, writes[i].step), known)) {
            all[first].witness = writes[i].step;
        }
    }
    bool may_be_dirty = analysis->options->level && analysis->options->level->shape == CHECK_SHAPE_G0;
    for (uint32_t i = analysis->starts[key]; i < analysis->starts[key + 1]; i++) {
        uint32_t read = analysis->steps[i];
        if (txns->steps[read].has_result && (!may_be_dirty || check_txn_of(txns, read)->is_final)) {
            note_read(analysis, all, read);
        }
    }
    for (uint32_t i = analysis->starts[key]; i < analysis->starts[key + 1]; i++) {
        uint32_t read = analysis->steps[i];
        if (is_checked(analysis, read)) {
            check_read(analysis, all, read, offsets);
        }
    }
    free(all);
}

/* A value of the read `one` that the read `other` lacks, or NULL. `stamps` has an entry for each write. */
static const int64_t *find_extra(const struct check_analysis *analysis, uint32_t *stamps, uint32_t one,
                                 uint32_t other)
{
    const struct check_txns *txns = analysis->txns;
    uint32_t key = txns->steps[one].key;
    for (uint32_t i = 0; i < txns->steps[other].count; i++) {
        uint32_t write = check_write_find(analysis, key, check_step_values(txns, &txns->steps[other])[i]);
        if (write != CHECK_TXN_NONE) {
            stamps[write] = other;
        }
    }
    for (uint32_t i = 0; i < txns->steps[one].count; i++) {
        const int64_t *value = &check_step_values(txns, &txns->steps[one])[i];
        uint32_t write = check_write_find(analysis, key, *value);
        if (write != CHECK_TXN_NONE && stamps[write] != other) {
            return value;
        }
    }
    return NULL;
}

/* A linearizable set only grows, so of any two reads, one contains the other. */
static void check_nesting(struct check_analysis *analysis, uint32_t key, uint32_t *stamps)
{
    const struct check_txns *txns = analysis->txns;
    struct check_ranked *reads =
        check_resize(NULL, analysis->starts[key + 1] - analysis->starts[key] + 1, sizeof *reads);
    uint32_t count = 0;
    for (uint32_t at = analysis->starts[key]; at < analysis->starts[key + 1]; at++) {
        if (txns->steps[analysis->steps[at]].has_result) {
            reads[count++] =
                (struct check_ranked){txns->steps[analysis->steps[at]].count, analysis->steps[at]};
        }
    }
    check_ranked_sort(reads, count);
    for (uint32_t i = 1; i < count; i++) {
        uint32_t small = reads[i - 1].item;
        uint32_t large = reads[i].item;
        const struct check_txn *one = check_txn_of(txns, small);
        const struct check_txn *other = check_txn_of(txns, large);
        if (one->completed < other->invoked || other->completed < one->invoked) {
            continue; /* check_presence has compared them. */
        }
        const int64_t *ours = find_extra(analysis, stamps, small, large);
        const int64_t *theirs = find_extra(analysis, stamps, large, small);
        if (ours && theirs && check_anomaly_count(analysis, CHECK_ANOMALY_STALE_READ)) {
            check_anomaly_describe(analysis, CHECK_ANOMALY_STALE_READ, small, large,
                                   "%s read %s with %s but without %s, and %s read the opposite",
                                   check_phrase_txn(txns, small).text, check_phrase_key(txns, small).text,
                                   check_phrase_value(txns, *ours).text,
                                   check_phrase_value(txns, *theirs).text,
                                   check_phrase_txn(txns, large).text);
        }
    }
    free(reads);
}

void check_set(struct check_analysis *analysis)
{
    const struct check_txns *txns = analysis->txns;
    uint32_t *stamps = check_numbers_new(analysis->write_starts[txns->key_count], CHECK_FILL_NONE);
    bool has_final = false;
    for (uint32_t key = 0; key < txns->key_count; key++) {
        for (uint32_t at = analysis->starts[key]; at < analysis->starts[key + 1]; at++) {
            uint32_t read = analysis->steps[at];
            const struct check_txn_step *step = &txns->steps[read];
            has_final |= step->has_result && check_txn_of(txns, read)->is_final;
            for (uint32_t i = 0; step->has_result && i < step->count; i++) {
                int64_t value = check_step_values(txns, step)[i];
                uint32_t write = check_write_find(analysis, key, value);
                if (check_anomaly_is_phantom(analysis, read, value, write)) {
                    continue;
                }
                if (stamps[write] == read) {
                    check_anomaly_duplicate(analysis, analysis->writes[write].step, read, i);
                }
                stamps[write] = read;
            }
        }
        check_presence(analysis, key, NULL);
        if (is_linearizable(analysis)) {
            check_nesting(analysis, key, stamps);
        }
    }
    free(stamps);
    if (analysis->result->evidence_count == 0) {
        check_analysis_abstain(analysis, has_final ? "no element was added before a final read"
                                                   : "no final read succeeded");
    }
}
