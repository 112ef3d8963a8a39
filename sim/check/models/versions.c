/* Derives each list's version order from its reads, and finds the anomalies that a single key shows.
 *
 * A list only grows and its values are unique, so every read must be a prefix of one sequence. The longest read
 * gives that order, and the others are compared with it. For example, [1 2 3] and [1 2] agree, while [1 3] is an
 * incompatible order. The order contains only committed appends, each once: values that nobody wrote, that a
 * failed transaction wrote, or that repeat are left out.
 *
 * A second pass follows each transaction's own steps on the key (a `run`). Its reads must end with its appends so
 * far. These are then subtracted from the read's place, so that the place names the version that it got from
 * others. A read that breaks either rule gets CHECK_PLACE_STRAY and yields no dependency. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/models/lists.h"

#include <stdlib.h>
#include <string.h>

struct scratch {
    uint32_t *stamps;  /* By write: the last read that contained it. */
    uint32_t *ranks;   /* For each prefix of the longest read, how many committed appends it has. */
    uint32_t *readers; /* By version: the first read of it that its transaction appended to. */
    int64_t *own;      /* The current transaction's appends so far. */
    uint32_t ranks_capacity;
    uint32_t readers_capacity;
    uint32_t own_capacity;
};

static bool is_read(const struct check_txn_step *step)
{
    return step->kind == CHECK_STEP_READ && step->has_result;
}

/* The append of an element, if it can be part of the version order. `aborted` is the last such element. */
static uint32_t resolve(struct check_lists *lists, struct scratch *scratch, uint32_t read, uint32_t slot,
                        uint32_t *aborted)
{
    struct check_analysis *analysis = lists->analysis;
    const struct check_txns *txns = lists->txns;
    int64_t value = check_step_values(txns, &txns->steps[read])[slot];
    uint32_t write = check_write_find(analysis, txns->steps[read].key, value);
    if (write == CHECK_TXN_NONE) {
        (void)check_anomaly_is_phantom(analysis, read, value, write);
        return CHECK_TXN_NONE;
    }
    uint32_t step = analysis->writes[write].step;
    if (scratch->stamps[write] == read) {
        check_anomaly_duplicate(analysis, step, read, slot);
        return CHECK_TXN_NONE;
    }
    scratch->stamps[write] = read;
    if (lists->level->shape == CHECK_SHAPE_G0) {
        return lists->is_committed[txns->steps[step].txn] ? step : CHECK_TXN_NONE;
    }
    if (check_anomaly_is_phantom(analysis, read, value, write)) {
        *aborted = step;
        return CHECK_TXN_NONE;
    }
    lists->is_committed[txns->steps[step].txn] = true;
    if (*aborted != CHECK_TXN_NONE && check_txn_of(txns, step)->outcome == CHECK_TXN_OK) {
        if (check_anomaly_count(analysis, CHECK_ANOMALY_DIRTY_UPDATE)) {
            check_anomaly_describe(analysis, CHECK_ANOMALY_DIRTY_UPDATE, *aborted, step,
                                   "%s appended %s to %s after %s, whose writer %s failed",
                                   check_phrase_txn(txns, step).text, check_phrase_value(txns, value).text,
                                   check_phrase_key(txns, step).text,
                                   check_phrase_value(txns, txns->steps[*aborted].value).text,
                                   check_phrase_txn(txns, *aborted).text);
            check_anomaly_add_party(analysis, CHECK_ANOMALY_DIRTY_UPDATE, txns->steps[read].txn);
        }
        *aborted = CHECK_TXN_NONE;
    }
    return step;
}

/* The first appends in which two reads differ. Where dirty reads are permitted, they are part of the proof, since the
 * reads conflict only if both were acknowledged. */
static void add_writers(struct check_lists *lists, uint32_t one, uint32_t other)
{
    check_anomaly_add_party(lists->analysis, CHECK_ANOMALY_INCOMPATIBLE_ORDER, lists->txns->steps[one].txn);
    check_anomaly_add_party(lists->analysis, CHECK_ANOMALY_INCOMPATIBLE_ORDER, lists->txns->steps[other].txn);
}

/* Compares a read with the order, and extends the order by it. `witness` is the read that gave the order. */
static void merge_read(struct check_lists *lists, struct scratch *scratch, uint32_t read, uint32_t *witness,
                       uint32_t *ranks)
{
    const struct check_txns *txns = lists->txns;
    uint32_t key = txns->steps[read].key;
    uint32_t *order = lists->order + lists->analysis->write_starts[key];
    uint32_t length = 0;
    uint32_t aborted = CHECK_TXN_NONE;
    bool is_stray = false;
    for (uint32_t i = 0; i < txns->steps[read].count; i++) {
        uint32_t step = resolve(lists, scratch, read, i, &aborted);
        if (step != CHECK_TXN_NONE && !is_stray && length == lists->order_counts[key]) {
            order[lists->order_counts[key]++] = step;
            lists->places[step] = length;
            lists->observers[step] = txns->steps[read].txn;
            *witness = read;
        } else if (step != CHECK_TXN_NONE && (is_stray || order[length] != step)) {
            if (!is_stray && check_anomaly_count(lists->analysis, CHECK_ANOMALY_INCOMPATIBLE_ORDER)) {
                check_anomaly_describe(lists->analysis, CHECK_ANOMALY_INCOMPATIBLE_ORDER, read, *witness,
                                       "%s read %s as %s and %s as %s; neither is a prefix of the other",
                                       check_phrase_txn(txns, read).text, check_phrase_key(txns, read).text,
                                       check_phrase_list(txns, read, i).text,
                                       check_phrase_txn(txns, *witness).text,
                                       check_phrase_list(txns, *witness, i).text);
                add_writers(lists, step, order[length]);
            }
            is_stray = true;
            if (lists->places[step] == CHECK_PLACE_UNSEEN) {
                lists->places[step] = CHECK_PLACE_STRAY;
                lists->observers[step] = txns->steps[read].txn;
            }
        }
        length += step != CHECK_TXN_NONE;
        if (ranks) {
            ranks[i + 1] = length;
        }
    }
    lists->places[read] = is_stray ? CHECK_PLACE_STRAY : length;
}

static void find_order(struct check_lists *lists, struct scratch *scratch, const uint32_t *steps,
                       uint32_t count)
{
    const struct check_txns *txns = lists->txns;
    uint32_t longest = CHECK_TXN_NONE;
    for (uint32_t i = 0; i < count; i++) {
        const struct check_txn_step *step = &txns->steps[steps[i]];
        if (is_read(step) && (longest == CHECK_TXN_NONE || step->count > txns->steps[longest].count)) {
            longest = steps[i];
        }
    }
    if (longest == CHECK_TXN_NONE) {
        return;
    }
    const struct check_txn_step *whole = &txns->steps[longest];
    uint32_t witness = longest;
    scratch->ranks =
        check_reserve(scratch->ranks, &scratch->ranks_capacity, whole->count + 1, sizeof(uint32_t));
    scratch->ranks[0] = 0;
    merge_read(lists, scratch, longest, &witness, scratch->ranks);
    for (uint32_t i = 0; i < count; i++) {
        const struct check_txn_step *step = &txns->steps[steps[i]];
        if (!is_read(step)) {
            continue;
        }
        if (step->first == whole->first ||
            memcmp(check_step_values(txns, step), check_step_values(txns, whole),
                   step->count * sizeof(int64_t)) == 0) {
            lists->places[steps[i]] = scratch->ranks[step->count];
        } else {
            merge_read(lists, scratch, steps[i], &witness, NULL);
        }
    }
}

/* What one transaction has done to one key so far. */
struct run {
    uint32_t own_count;
    uint32_t append;     /* Its last. */
    uint32_t read;       /* Its last that was consistent with its own appends. */
    uint32_t read_count; /* That read's length, without those appends. */
    uint32_t widest;     /* The read that saw most of the order. */
    uint32_t seen;       /* How much, including its own appends. */
};

static void check_own_read(struct check_lists *lists, const struct scratch *scratch, struct run *run,
                           uint32_t read)
{
    const struct check_txns *txns = lists->txns;
    const struct check_txn_step *step = &txns->steps[read];
    const int64_t *values = check_step_values(txns, step);
    uint32_t *place = &lists->places[read];
    uint32_t count = step->count - run->own_count;
    if (*place != CHECK_PLACE_STRAY && *place >= run->seen) {
        run->widest = read;
        run->seen = *place;
    }
    if (run->own_count > step->count ||
        memcmp(values + count, scratch->own, run->own_count * sizeof *values) != 0) {
        if (check_anomaly_count(lists->analysis, CHECK_ANOMALY_INTERNAL)) {
            check_anomaly_describe(
                lists->analysis, CHECK_ANOMALY_INTERNAL, read, CHECK_TXN_NONE,
                "%s appended %s to %s, then read %s, which does not end with its own appends",
                check_phrase_txn(txns, read).text,
                check_phrase_value(txns, txns->steps[run->append].value).text,
                check_phrase_key(txns, read).text, check_phrase_list(txns, read, CHECK_TXN_NONE).text);
        }
        *place = CHECK_PLACE_STRAY;
        return;
    }
    if (lists->level->has_repeatable_reads && run->read != CHECK_TXN_NONE &&
        (count != run->read_count ||
         memcmp(values, check_step_values(txns, &txns->steps[run->read]), count * sizeof *values) != 0) &&
        check_anomaly_count(lists->analysis, CHECK_ANOMALY_INTERNAL)) {
        check_anomaly_describe(lists->analysis, CHECK_ANOMALY_INTERNAL, read, CHECK_TXN_NONE,
                               "%s read %s as %s, then as %s", check_phrase_txn(txns, read).text,
                               check_phrase_key(txns, read).text,
                               check_phrase_list(txns, run->read, CHECK_TXN_NONE).text,
                               check_phrase_list(txns, read, CHECK_TXN_NONE).text);
    }
    run->read = read;
    run->read_count = count;
    if (*place != CHECK_PLACE_STRAY) { /* It is less only if an own append is a duplicate. */
        *place = *place >= run->own_count ? *place - run->own_count : CHECK_PLACE_STRAY;
    }
}

static void check_update(struct check_lists *lists, struct scratch *scratch, uint32_t read)
{
    const struct check_txns *txns = lists->txns;
    uint32_t *other = &scratch->readers[lists->places[read]];
    if (*other == CHECK_TXN_NONE) {
        *other = read;
    } else if (check_anomaly_count(lists->analysis, CHECK_ANOMALY_LOST_UPDATE)) {
        check_anomaly_describe(lists->analysis, CHECK_ANOMALY_LOST_UPDATE, *other, read,
                               "%s and %s both read %s as %s, and both appended to it",
                               check_phrase_txn(txns, *other).text, check_phrase_txn(txns, read).text,
                               check_phrase_key(txns, read).text,
                               check_phrase_list(txns, read, CHECK_TXN_NONE).text);
    }
}

static void check_own_append(struct check_lists *lists, struct scratch *scratch, struct run *run,
                             uint32_t append)
{
    const struct check_txns *txns = lists->txns;
    uint32_t place = lists->places[append];
    if (run->append != CHECK_TXN_NONE) {
        lists->is_intermediate[run->append] = true;
        if (place < CHECK_PLACE_STRAY && lists->places[run->append] > place &&
            check_anomaly_count(lists->analysis, CHECK_ANOMALY_INCOMPATIBLE_ORDER)) {
            struct check_phrase first = check_phrase_value(txns, txns->steps[run->append].value);
            struct check_phrase second = check_phrase_value(txns, txns->steps[append].value);
            check_anomaly_describe(lists->analysis, CHECK_ANOMALY_INCOMPATIBLE_ORDER, append, CHECK_TXN_NONE,
                                   "%s appended %s and then %s to %s, but a read has %s without %s before it",
                                   check_phrase_txn(txns, append).text, first.text, second.text,
                                   check_phrase_key(txns, append).text, second.text, first.text);
            check_anomaly_add_party(lists->analysis, CHECK_ANOMALY_INCOMPATIBLE_ORDER,
                                    lists->observers[append]);
        }
    } else if (lists->level->has_atomic_updates && run->read != CHECK_TXN_NONE &&
               lists->places[run->read] != CHECK_PLACE_STRAY) {
        check_update(lists, scratch, run->read);
    }
    if (place < run->seen && lists->level->shape > CHECK_SHAPE_G0 &&
        check_anomaly_count(lists->analysis, CHECK_ANOMALY_FUTURE_READ)) {
        check_anomaly_describe(lists->analysis, CHECK_ANOMALY_FUTURE_READ, append, CHECK_TXN_NONE,
                               "%s read %s as %s before it appended %s", check_phrase_txn(txns, append).text,
                               check_phrase_key(txns, append).text,
                               check_phrase_list(txns, run->widest, place).text,
                               check_phrase_value(txns, txns->steps[append].value).text);
    }
    scratch->own = check_reserve(scratch->own, &scratch->own_capacity, run->own_count + 1, sizeof(int64_t));
    scratch->own[run->own_count++] = txns->steps[append].value;
    run->append = append;
}

static void check_runs(struct check_lists *lists, struct scratch *scratch, const uint32_t *steps,
                       uint32_t count)
{
    const struct check_txns *txns = lists->txns;
    struct run run = {0};
    for (uint32_t i = 0; i < count; i++) {
        const struct check_txn_step *step = &txns->steps[steps[i]];
        if (i == 0 || txns->steps[steps[i - 1]].txn != step->txn) {
            run = (struct run){.append = CHECK_TXN_NONE, .read = CHECK_TXN_NONE};
        }
        if (step->kind == CHECK_STEP_APPEND) {
            check_own_append(lists, scratch, &run, steps[i]);
        } else if (is_read(step)) {
            check_own_read(lists, scratch, &run, steps[i]);
        }
    }
}

void check_lists_find_versions(struct check_lists *lists)
{
    const struct check_analysis *analysis = lists->analysis;
    struct scratch scratch = {
        .stamps = check_numbers_new(analysis->write_starts[lists->txns->key_count], CHECK_FILL_NONE)};
    scratch.own = check_reserve(NULL, &scratch.own_capacity, 1, sizeof(int64_t));
    for (uint32_t key = 0; key < lists->txns->key_count; key++) {
        const uint32_t *steps = analysis->steps + analysis->starts[key];
        uint32_t count = analysis->starts[key + 1] - analysis->starts[key];
        find_order(lists, &scratch, steps, count);
        uint32_t versions = lists->order_counts[key] + 1;
        scratch.readers =
            check_reserve(scratch.readers, &scratch.readers_capacity, versions, sizeof(uint32_t));
        memset(scratch.readers, CHECK_FILL_NONE, versions * sizeof(uint32_t));
        check_runs(lists, &scratch, steps, count);
    }
    free(scratch.stamps);
    free(scratch.ranks);
    free(scratch.readers);
    free(scratch.own);
}
