/* Whole reads must contain what was committed before they began. This is the set checker, and a part of those for
 * lists and logs. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/models/inside.h"

#include <stdlib.h>

/* What is known of one write. Each field is a step, or CHECK_TXN_NONE. */
struct presence {
    uint32_t witness; /* The write or a read of it, whichever completed first. */
    uint32_t holder;  /* A final read that has it. */
    uint32_t stamp;   /* The last read that was found to have it. */
    bool is_lost;
};

static bool is_checked(const struct check_analysis *analysis, uint32_t read)
{
    const struct check_txn_step *step = &analysis->txns->steps[read];
    const struct check_level *level = analysis->options->level;
    bool is_strict =
        analysis->txns->model != CHECK_TXN_LIST_APPEND && level && level->order == CHECK_ORDER_REALTIME;
    return step->kind == CHECK_STEP_READ && step->has_result &&
           (is_strict || check_txn_of(analysis->txns, read)->is_final);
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

void check_presence(struct check_analysis *analysis, uint32_t key, const int64_t *offsets)
{
    const struct check_txns *txns = analysis->txns;
    const struct check_write *writes = analysis->writes + analysis->write_starts[key];
    uint32_t count = analysis->write_starts[key + 1] - analysis->write_starts[key];
    struct presence *all = check_resize(NULL, (size_t)count + 1, sizeof *all);
    for (uint32_t i = 0, first = 0; i < count; i++) {
        bool is_ok = check_txn_of(txns, writes[i].step)->outcome == CHECK_TXN_OK;
        all[i] =
            (struct presence){.witness = CHECK_TXN_NONE, .holder = CHECK_TXN_NONE, .stamp = CHECK_TXN_NONE};
        /* A set may be given an element twice; the first write stands for all. */
        first = writes[first].value == writes[i].value ? first : i;
        if (is_ok && all[first].witness == CHECK_TXN_NONE) {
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
        if (!is_checked(analysis, read)) {
            continue;
        }
        const struct check_txn_step *step = &txns->steps[read];
        note_read(analysis, all, read);
        for (uint32_t write = 0; write < count; write++) {
            uint32_t witness = all[write].witness;
            bool is_due = witness != CHECK_TXN_NONE &&
                          check_txn_of(txns, witness)->completed < check_txn_of(txns, read)->invoked &&
                          (!offsets || !step->has_offset || step->offset <= 0 ||
                           offsets[analysis->write_starts[key] + write] >= step->offset);
            analysis->result->evidence_count += is_due || all[write].stamp == read;
            if (is_due && all[write].stamp != read) {
                report_absence(analysis, &all[write], writes[write].step, read);
            }
        }
    }
    free(all);
}

void check_set(struct check_analysis *analysis)
{
    const struct check_txns *txns = analysis->txns;
    uint32_t *stamps = check_numbers_new(analysis->write_starts[txns->key_count], 0xff);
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
    }
    free(stamps);
    if (analysis->result->evidence_count == 0) {
        check_analysis_abstain(analysis, has_final ? "no element was added before a final read"
                                                   : "no final read succeeded");
    }
}
