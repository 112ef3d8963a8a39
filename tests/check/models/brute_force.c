/* txn_brute_force COUNT: on random histories of up to seven transactions, the list-append checker must agree at every
 * level with a search over executions that knows nothing of dependencies or cycles. FAULTLINE_DEEP=1: 20 times as
 * many. */
/* SPDX-License-Identifier: Apache-2.0 */
/* test (slow): BUILD/tests/txn_brute_force 4000 */
#include "sim/base/random.h"
#include "sim/check/models/models.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { TXNS = 7, STEPS = 4, KEYS = 4, LENGTH = TXNS * STEPS + 2 };

struct list {
    int64_t values[LENGTH];
    uint32_t count;
};

/* Step s of transaction t appends t * STEPS + s. */
struct txn {
    struct check_step steps[STEPS];
    struct list reads[STEPS];
    uint32_t count;
    uint32_t session;
    uint32_t invoked;
    uint32_t completed;
    enum check_txn_outcome outcome;
};

struct history {
    struct txn txns[TXNS];
    uint32_t count;
};

static struct sim_random random_numbers;

static uint32_t below(uint32_t bound)
{
    return (uint32_t)sim_random_below(&random_numbers, bound);
}

static bool is_append(const struct txn *txn, uint32_t step, int64_t key)
{
    return txn->steps[step].kind == CHECK_STEP_APPEND && txn->steps[step].key == key;
}

static bool is_read(const struct txn *txn, uint32_t step)
{
    return txn->steps[step].kind == CHECK_STEP_READ && txn->outcome == CHECK_TXN_OK;
}

/* Adds the appends among the first `steps`. */
static void apply(struct list *list, const struct txn *txn, uint32_t steps, int64_t key)
{
    for (uint32_t i = 0; i < steps; i++) {
        if (is_append(txn, i, key)) {
            list->values[list->count++] = txn->steps[i].value;
        }
    }
}

static bool is_prefix(const struct list *part, const struct list *whole)
{
    return part->count <= whole->count &&
           memcmp(part->values, whole->values, part->count * sizeof(int64_t)) == 0;
}

/* --- histories --- */

static void damage(struct list *list, uint32_t count)
{
    uint32_t kind = below(4);
    uint32_t at = below(list->count + 1);
    if (kind == 0) {
        list->values[list->count++] = below(count * STEPS);
    } else if (kind == 1 || at + 1 >= list->count) {
        list->count = at;
    } else if (kind == 2) {
        int64_t value = list->values[at];
        list->values[at] = list->values[at + 1];
        list->values[at + 1] = value;
    } else {
        memmove(list->values + at, list->values + at + 1, (--list->count - at) * sizeof(int64_t));
    }
}

/* Transactions commit in the order of their slots, and read snapshots that are more or less consistent. */
static void make_reads(struct history *history, const bool *has_effect, uint32_t slot, uint32_t disorder)
{
    struct txn *txn = &history->txns[slot];
    uint32_t snapshot = below(3) == 0 ? slot : below(slot + 1);
    for (uint32_t i = 0; i < txn->count; i++) {
        struct list own = {0};
        apply(&own, txn, i, txn->steps[i].key);
        snapshot =
            disorder >= 2 && below(3) == 0 ? below(disorder == 2 ? slot + 1 : history->count + 1) : snapshot;
        for (uint32_t other = 0; other < (own.count > 0 && disorder > 0 ? slot : snapshot); other++) {
            if (has_effect[other]) {
                apply(&txn->reads[i], &history->txns[other], other == slot ? 0 : history->txns[other].count,
                      txn->steps[i].key);
            }
        }
        apply(&txn->reads[i], txn, i, txn->steps[i].key);
        if (disorder == 4 && below(6) == 0) {
            damage(&txn->reads[i], history->count);
        }
    }
}

static void make_times(struct history *history)
{
    uint32_t spread = 1 + below(6);
    for (uint32_t slot = 0; slot < history->count; slot++) {
        struct txn *txn = &history->txns[slot];
        uint32_t begin = slot + below(spread);
        txn->invoked = begin * 2 * TXNS + slot;
        txn->completed = (begin + below(spread)) * 2 * TXNS + TXNS + slot;
        txn->session = below(2);
        for (uint32_t other = 0; other < slot; other++) { /* A session runs one at a time. */
            const struct txn *rival = &history->txns[other];
            if (rival->session == txn->session && rival->invoked < txn->completed &&
                txn->invoked < rival->completed) {
                txn->session = 2 + slot;
            }
        }
    }
}

static void make_history(struct history *history)
{
    bool has_effect[TXNS] = {0};
    uint32_t disorder = below(5);
    uint32_t key_count = 1 + below(KEYS);
    uint32_t append_share = 1 + below(3);
    *history = (struct history){.count = 2 + below(TXNS - 1)};
    for (uint32_t slot = 0; slot < history->count; slot++) {
        struct txn *txn = &history->txns[slot];
        uint32_t fate = below(12);
        txn->outcome = fate == 0 ? CHECK_TXN_FAILED : fate <= 2 ? CHECK_TXN_UNKNOWN : CHECK_TXN_OK;
        has_effect[slot] = fate >= 2 || (fate == 0 && disorder == 4);
        txn->count = 1 + below(STEPS);
        for (uint32_t i = 0; i < txn->count; i++) {
            txn->steps[i].kind = below(4) < append_share ? CHECK_STEP_APPEND : CHECK_STEP_READ;
            txn->steps[i].key = below(key_count);
            txn->steps[i].value = slot * STEPS + i;
        }
    }
    for (uint32_t slot = 0; slot < history->count; slot++) {
        make_reads(history, has_effect, slot, disorder);
    }
    make_times(history);
}

/* Every transaction reads a key as empty, then appends to others: only a search orders those appends. */
static void make_blind_history(struct history *history)
{
    *history = (struct history){.count = 3 + below(TXNS - 2)};
    for (uint32_t slot = 0; slot < history->count; slot++) {
        struct txn *txn = &history->txns[slot];
        txn->outcome = CHECK_TXN_OK;
        txn->count = 2 + below(STEPS - 1);
        for (uint32_t i = 0; i < txn->count; i++) {
            bool is_own = i == 0; /* Key 10 + t has only transaction t as its writer. */
            bool is_shared = i == 1 && below(4) > 0;
            txn->steps[i].kind = is_own || is_shared ? CHECK_STEP_APPEND : CHECK_STEP_READ;
            txn->steps[i].key = is_own      ? 10 + slot
                                : is_shared ? below(3)
                                            : 10 + (slot + 1 + below(history->count - 1)) % history->count;
            txn->steps[i].value = slot * STEPS + i;
        }
    }
    make_times(history);
}

/* Three pairs each share a key and miss the appends of other pairs, so that the choices for them interact. */
static void make_paired_history(struct history *history)
{
    *history = (struct history){.count = 6};
    for (uint32_t slot = 0; slot < history->count; slot++) {
        struct txn *txn = &history->txns[slot];
        *txn = (struct txn){.outcome = CHECK_TXN_OK, .count = STEPS};
        txn->steps[0] = (struct check_step){.key = 10 + slot, .value = slot * STEPS};
        txn->steps[1] = (struct check_step){.key = slot % 3, .value = slot * STEPS + 1};
        for (uint32_t i = 2; i < STEPS; i++) {
            uint32_t pair = (slot + 1 + below(2)) % 3;
            txn->steps[i] = (struct check_step){.kind = CHECK_STEP_READ, .key = 10 + pair + 3 * below(2)};
        }
    }
    make_times(history);
}

static struct check_txns *record(struct history *history)
{
    struct check_txns *txns = check_txns_new(CHECK_TXN_LIST_APPEND);
    uint32_t slots[TXNS] = {0};
    for (uint32_t time = 0; time < 40 * TXNS; time++) {
        uint32_t slot = time % TXNS;
        struct txn *txn = &history->txns[slot];
        if (slot < history->count && txn->invoked == time) {
            slots[slot] =
                check_txns_invoke(txns, &(struct check_txn_start){.id = slot, .session = txn->session},
                                  txn->steps, txn->count);
        } else if (slot < history->count && txn->completed == time) {
            for (uint32_t i = 0; i < txn->count; i++) {
                txn->steps[i].values = txn->reads[i].values;
                txn->steps[i].count = txn->reads[i].count;
            }
            check_txns_complete(txns, slots[slot], txn->outcome, 0, txn->steps, txn->count);
        }
    }
    return txns;
}

/* --- executions: an order of commits, and for each read the commits that it saw --- */

struct execution {
    const struct history *history;
    const struct check_level *level;
    uint32_t order[TXNS];
    uint32_t count;
    uint32_t placed;     /* A bit for each transaction. */
    uint32_t past[TXNS]; /* What each read from or overwrote, transitively. */
};

static const struct txn *at(const struct execution *execution, uint32_t position)
{
    return &execution->history->txns[execution->order[position]];
}

static bool must_precede(const struct execution *execution, const struct txn *one, const struct txn *other)
{
    enum check_cycle_order order = execution->level->order;
    return one->outcome == CHECK_TXN_OK && one->completed < other->invoked &&
           (order == CHECK_ORDER_REALTIME ||
            (order == CHECK_ORDER_PROCESS && one->session == other->session));
}

static struct list state_after(const struct execution *execution, uint32_t commits, int64_t key)
{
    struct list list = {0};
    for (uint32_t i = 0; i < commits; i++) {
        apply(&list, at(execution, i), at(execution, i)->count, key);
    }
    return list;
}

static bool reads_snapshot(const struct execution *execution, const struct txn *txn, uint32_t step,
                           uint32_t commits)
{
    struct list list = state_after(execution, commits, txn->steps[step].key);
    apply(&list, txn, step, txn->steps[step].key);
    return list.count == txn->reads[step].count && is_prefix(&list, &txn->reads[step]);
}

static bool writes(const struct txn *txn, uint32_t steps, int64_t key)
{
    struct list list = {0};
    apply(&list, txn, steps, key);
    return list.count > 0;
}

static bool conflicts(const struct txn *one, const struct txn *other)
{
    bool is_shared = false;
    for (uint32_t i = 0; i < one->count; i++) {
        is_shared |=
            one->steps[i].kind == CHECK_STEP_APPEND && writes(other, other->count, one->steps[i].key);
    }
    return is_shared;
}

/* Serializable: the latest snapshot. Snapshot isolation: any since which no conflicting transaction committed. */
static bool has_snapshot(const struct execution *execution, const struct txn *txn)
{
    for (uint32_t commits = execution->count;; commits--) {
        bool is_read_whole = true;
        for (uint32_t i = 0; i < txn->count; i++) {
            is_read_whole &= !is_read(txn, i) || reads_snapshot(execution, txn, i, commits);
        }
        if (is_read_whole || commits == 0 || execution->level->shape == CHECK_SHAPE_ANY ||
            conflicts(txn, at(execution, commits - 1)) ||
            must_precede(execution, at(execution, commits - 1), txn)) {
            return is_read_whole;
        }
    }
}

/* The transactions whose appends a read has, and the one whose version it is; without the reader. */
static uint32_t writers_of(const struct list *read, uint32_t reader, uint32_t *last)
{
    uint32_t writers = 0;
    *last = 0;
    for (uint32_t i = 0; i < read->count; i++) {
        if (read->values[i] / STEPS != reader) {
            writers |= *last = 1U << (read->values[i] / STEPS);
        }
    }
    return writers;
}

static bool sees_all_of(const struct execution *execution, uint32_t slot, uint32_t step, uint32_t visible)
{
    const struct txn *txns = execution->history->txns;
    uint32_t last;
    uint32_t missing = visible & ~writers_of(&txns[slot].reads[step], slot, &last);
    for (uint32_t other = 0; other < TXNS; other++) {
        if (missing >> other & 1 && writes(&txns[other], txns[other].count, txns[slot].steps[step].key)) {
            return false;
        }
    }
    return true;
}

/* Each read sees some committed state, the latest one after an own append, and what the level makes visible. */
static bool reads_committed(struct execution *execution, uint32_t slot)
{
    const struct txn *txn = &execution->history->txns[slot];
    uint32_t sources[STEPS] = {0};
    uint32_t all_sources = 0;
    for (uint32_t i = 0; i < txn->count; i++) {
        bool is_found = !is_read(txn, i);
        for (uint32_t commits = writes(txn, i, txn->steps[i].key) ? execution->count : 0;
             commits <= execution->count && !is_found; commits++) {
            is_found = reads_snapshot(execution, txn, i, commits);
        }
        if (!is_found) {
            return false;
        }
        uint32_t last = 0;
        if (is_read(txn, i)) {
            (void)writers_of(&txn->reads[i], slot, &last);
        }
        sources[i] = all_sources |= last;
    }
    execution->past[slot] = 0;
    for (uint32_t i = 0; i < execution->count; i++) {
        uint32_t other = execution->order[i];
        if (all_sources >> other & 1 || conflicts(txn, at(execution, i))) {
            execution->past[slot] |= execution->past[other] | 1U << other;
        }
    }
    const struct check_level *level = execution->level;
    for (uint32_t i = 0; i < txn->count && level->has_atomic_view; i++) {
        uint32_t visible = level->shape == CHECK_SHAPE_SINGLE ? execution->past[slot]
                           : level->has_repeatable_reads      ? all_sources
                                                              : sources[i];
        if (is_read(txn, i) && !sees_all_of(execution, slot, i, visible)) {
            return false;
        }
    }
    return true;
}

/* Dirty reads may hold anything that was appended, once; the acknowledged part is a prefix of the final list. */
static bool reads_uncommitted(const struct execution *execution, const struct txn *txn, uint32_t step)
{
    const struct list *read = &txn->reads[step];
    int64_t key = txn->steps[step].key;
    struct list own = {0};
    struct list acknowledged = {0};
    struct list final = state_after(execution, execution->count, key);
    uint64_t seen = 0;
    for (uint32_t i = 0; i < read->count; i++) {
        const struct txn *writer = &execution->history->txns[read->values[i] / STEPS];
        uint32_t append = (uint32_t)(read->values[i] % STEPS);
        if (append >= writer->count || !is_append(writer, append, key) || seen >> read->values[i] & 1) {
            return false;
        }
        seen |= UINT64_C(1) << read->values[i];
        if (writer->outcome == CHECK_TXN_OK) {
            acknowledged.values[acknowledged.count++] = read->values[i];
        }
    }
    apply(&own, txn, step, key);
    return is_prefix(&acknowledged, &final) && own.count <= read->count &&
           memcmp(read->values + read->count - own.count, own.values, own.count * sizeof(int64_t)) == 0;
}

static bool is_complete(const struct execution *execution)
{
    for (uint32_t slot = 0; slot < execution->history->count; slot++) {
        const struct txn *txn = &execution->history->txns[slot];
        if (txn->outcome == CHECK_TXN_OK && !(execution->placed >> slot & 1)) {
            return false;
        }
    }
    for (uint32_t i = 0; i < execution->count && execution->level->shape == CHECK_SHAPE_G0; i++) {
        for (uint32_t step = 0; step < at(execution, i)->count; step++) {
            if (is_read(at(execution, i), step) && !reads_uncommitted(execution, at(execution, i), step)) {
                return false;
            }
        }
    }
    return true;
}

static bool may_commit(struct execution *execution, uint32_t slot)
{
    const struct txn *txn = &execution->history->txns[slot];
    enum check_cycle_shape shape = execution->level->shape;
    if (execution->placed >> slot & 1 || txn->outcome == CHECK_TXN_FAILED ||
        (shape == CHECK_SHAPE_G0 && txn->outcome != CHECK_TXN_OK)) {
        return false;
    }
    for (uint32_t other = 0; other < execution->history->count; other++) {
        if (!(execution->placed >> other & 1) &&
            must_precede(execution, &execution->history->txns[other], txn)) {
            return false;
        }
    }
    return shape == CHECK_SHAPE_G0 || (shape >= CHECK_SHAPE_NONADJACENT ? has_snapshot(execution, txn)
                                                                        : reads_committed(execution, slot));
}

static bool can_finish(struct execution *execution)
{
    if (is_complete(execution)) {
        return true;
    }
    for (uint32_t slot = 0; slot < execution->history->count; slot++) {
        if (may_commit(execution, slot)) {
            execution->order[execution->count++] = slot;
            execution->placed ^= 1U << slot;
            if (can_finish(execution)) {
                return true;
            }
            execution->placed ^= 1U << slot;
            execution->count--;
        }
    }
    return false;
}

/* The read on which a transaction bases its first append to a key. */
static const struct list *basis_of(const struct txn *txn, int64_t key)
{
    const struct list *basis = NULL;
    for (uint32_t i = 0; i < txn->count; i++) {
        if (is_append(txn, i, key)) {
            return basis;
        }
        basis = is_read(txn, i) && txn->steps[i].key == key ? &txn->reads[i] : basis;
    }
    return NULL;
}

static bool has_lost_update(const struct history *history)
{
    for (uint32_t pair = 0; pair < history->count * history->count * KEYS; pair++) {
        const struct list *one = basis_of(&history->txns[pair / KEYS / history->count], pair % KEYS);
        const struct list *other = basis_of(&history->txns[pair / KEYS % history->count], pair % KEYS);
        if (one && other && one != other && is_prefix(one, other) && is_prefix(other, one)) {
            return true;
        }
    }
    return false;
}

static bool is_valid(const struct history *history, const struct check_level *level)
{
    bool is_by_rule = level->has_atomic_updates && level->shape == CHECK_SHAPE_G1C;
    return !(is_by_rule && has_lost_update(history)) &&
           can_finish(&(struct execution){.history = history, .level = level});
}

/* --- the comparison --- */

struct tally {
    uint64_t violations[32]; /* By level. */
    uint64_t classes[CHECK_ANOMALY_COUNT];
};

static bool is_simple(const struct check_anomaly *anomaly)
{
    uint32_t seen = 0;
    for (uint32_t i = 0; i < anomaly->party_count; i++) {
        if (seen >> anomaly->parties[i].id & 1) {
            return false;
        }
        seen |= 1U << anomaly->parties[i].id;
    }
    return anomaly->party_count > 0;
}

/* Whether the anomaly's transactions fail by themselves, if no other one is known to have committed. */
static bool is_witnessed(const struct history *history, const struct check_level *level,
                         const struct check_anomaly *anomaly)
{
    if (strstr(anomaly->message, "any other order of the unread appends")) {
        return true; /* It says that its cycle is one example from a search. */
    }
    struct history alone = *history;
    for (uint32_t slot = 0; slot < alone.count; slot++) {
        if (alone.txns[slot].outcome == CHECK_TXN_OK) {
            alone.txns[slot].outcome = CHECK_TXN_UNKNOWN;
        }
    }
    for (uint32_t i = 0; i < anomaly->party_count + anomaly->observer_count; i++) {
        alone.txns[anomaly->parties[i].id].outcome = history->txns[anomaly->parties[i].id].outcome;
    }
    return !is_valid(&alone, level);
}

static bool agrees(const struct history *history, const struct check_txns *txns, uint32_t slot,
                   struct tally *tally)
{
    const struct check_level *level = check_level_at(slot);
    struct check_anomalies result = check_txns_check(txns, &(struct check_txn_options){.level = level});
    bool is_violated = result.verdict == CHECK_TXN_VIOLATED;
    bool is_same = is_violated != is_valid(history, level) &&
                   (result.verdict <= CHECK_TXN_VIOLATED || result.evidence_count == 0);
    tally->violations[slot] += is_violated;
    for (uint32_t i = 0; i < result.count; i++) {
        tally->classes[result.all[i].kind]++;
        is_same &= is_simple(&result.all[i]);
    }
    if (is_same && is_violated && !is_witnessed(history, level, &result.all[0])) {
        printf("the witness alone is valid\n");
        is_same = false;
    }
    if (!is_same) {
        printf("at %s, the checker says %s for\n", level->name,
               result.count > 0 ? result.all[0].message : "nothing");
        check_txns_write_edn(txns, stdout);
    }
    check_anomalies_release(&result);
    return is_same;
}

int main(int argc, char **argv)
{
    const char *deep = getenv("FAULTLINE_DEEP");
    uint64_t count = (argc > 1 ? strtoull(argv[1], NULL, 10) : 1000) * (deep && deep[0] == '1' ? 20 : 1);
    struct tally tally = {0};
    for (uint64_t seed = 1; seed <= count; seed++) {
        struct history history;
        sim_random_init(&random_numbers, seed, 0, 0, SIM_FOR_SCRIPT);
        (seed % 8 == 0 ? make_blind_history : seed % 16 == 1 ? make_paired_history : make_history)(&history);
        struct check_txns *txns = record(&history);
        bool is_same = true;
        for (uint32_t slot = 0; is_same && !check_level_at(slot)->checked_as; slot++) {
            is_same = agrees(&history, txns, slot, &tally);
        }
        check_txns_free(txns);
        if (!is_same) {
            printf("seed %" PRIu64 " differs\n", seed);
            return 1;
        }
    }
    bool is_covered = true;
    for (uint32_t slot = 0; !check_level_at(slot)->checked_as; slot++) {
        printf("%-34s %" PRIu64 " of %" PRIu64 " invalid\n", check_level_at(slot)->name,
               tally.violations[slot], count);
        is_covered &= tally.violations[slot] > count / 50 && tally.violations[slot] < count - count / 10;
    }
    for (enum check_anomaly_kind kind = CHECK_ANOMALY_G0; kind <= CHECK_ANOMALY_G2_ITEM_REALTIME; kind++) {
        if (tally.classes[kind] == 0 && kind != CHECK_ANOMALY_PRECOMMITTED_READ) {
            printf("no history had %s\n", check_anomaly_name(kind));
            is_covered = false;
        }
    }
    return !is_covered;
}
