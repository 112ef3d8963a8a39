/* Long histories of simulated stores: no false alarm on correct ones, and no miss of a single fault. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/check/histories/txn_import.h"
#include "tests/check/models/store.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

static uint64_t seed_count(void)
{
    const char *deep = getenv("FAULTLINE_DEEP");
    return deep && deep[0] == '1' ? 40 : 3;
}

static struct check_anomalies check_exported(const struct check_txns *txns, enum check_txn_model model,
                                             const struct check_txn_options *options)
{
    char *bytes = NULL;
    struct check_text text = {0};
    FILE *file = open_memstream(&bytes, &text.size);
    check_txns_write_edn(txns, file);
    fclose(file);
    text.bytes = bytes;
    struct check_txn_import import;
    check_txn_import_init(&import, model, 1);
    cr_assert(check_txn_import_read(&import, &text), "line %u: %s", text.line, text.error);
    check_txn_import_finish(&import);
    struct check_anomalies result = check_txns_check(import.txns, options);
    check_txn_import_release(&import);
    free(bytes);
    return result;
}

/* `class` is NULL if the history must hold. Its export must give the same messages. */
static void expect(struct store_options store, const char *level, const char *class)
{
    struct check_txn_options options = {.level = level ? check_level_find(level) : NULL, .is_fifo = true};
    for (store.seed = 1; store.seed <= seed_count(); store.seed++) {
        bool has_struck;
        store.count = 3000;
        store.unknown_percent = (uint32_t)(store.seed % 3) * 20;
        store.has_final_reads =
            store.bug != STORE_CORRECT || store.model != CHECK_TXN_LIST_APPEND || store.seed % 2;
        struct check_txns *txns = store_run(&store, &has_struck);
        while (store.bug != STORE_CORRECT && !has_struck) { /* The bug needs an opportunity. */
            check_txns_free(txns);
            store.count *= 2;
            cr_assert_lt(store.count, 100000);
            txns = store_run(&store, &has_struck);
        }
        struct check_anomalies result = check_txns_check(txns, &options);
        struct check_anomalies again = check_exported(txns, store.model, &options);
        bool is_found = !class;
        cr_assert_eq(again.count, result.count, "model %d, bug %d: %s", store.model, store.bug,
                     again.count > 0 ? again.all[0].message : "");
        for (uint32_t i = 0; i < result.count; i++) {
            is_found |= class && strcmp(check_anomaly_name(result.all[i].kind), class) == 0;
            cr_assert_str_eq(again.all[i].message, result.all[i].message);
        }
        cr_assert(is_found && result.verdict == (class ? CHECK_TXN_VIOLATED : CHECK_TXN_HELD),
                  "model %d, bug %d, seed %d, %s: expected %s, found %s", store.model, store.bug,
                  (int)store.seed, level ? level : "no level", class ? class : "nothing",
                  result.count > 0 ? result.all[0].message : result.why);
        cr_assert_eq(again.verdict, result.verdict);
        check_anomalies_release(&result);
        check_anomalies_release(&again);
        check_txns_free(txns);
    }
}

static void expect_isolation(enum store_isolation isolation, const char *level, const char *class)
{
    expect((struct store_options){.model = CHECK_TXN_LIST_APPEND,
                                  .isolation = isolation,
                                  .is_contended = true},
           level, class);
}

static void expect_bug(enum check_txn_model model, enum store_bug bug, const char *level, const char *class)
{
    expect((struct store_options){.model = model, .bug = bug}, level, class);
}

Test(models_stores, strict_store_holds_at_every_level)
{
    for (uint32_t i = 0; !check_level_at(i)->checked_as; i++) {
        expect_isolation(STORE_STRICT, check_level_at(i)->name, NULL);
    }
}

Test(models_stores, weaker_stores_hold_only_at_their_levels)
{
    expect_isolation(STORE_SNAPSHOT, "strong-snapshot-isolation", NULL);
    expect_isolation(STORE_SNAPSHOT, "strong-session-snapshot-isolation", NULL);
    expect_isolation(STORE_SNAPSHOT, "snapshot-isolation", NULL);
    expect_isolation(STORE_SNAPSHOT, "consistent-view", NULL);
    expect_isolation(STORE_SNAPSHOT, "serializable", "G2-item");
    expect_isolation(STORE_COMMITTED, "strong-read-committed", NULL);
    expect_isolation(STORE_COMMITTED, "monotonic-atomic-view", NULL);
    expect_isolation(STORE_COMMITTED, "read-atomic", "internal");
    expect_isolation(STORE_COMMITTED, "cursor-stability", "lost-update");
    expect_isolation(STORE_COMMITTED, "snapshot-isolation", "G-single");
}

Test(models_stores, one_fault_in_lists_is_found)
{
    expect_bug(CHECK_TXN_LIST_APPEND, STORE_LOSES, "read-committed", "lost-write");
    expect_bug(CHECK_TXN_LIST_APPEND, STORE_DUPLICATES, "read-uncommitted", "duplicate-elements");
    expect_bug(CHECK_TXN_LIST_APPEND, STORE_DENIES, "read-committed", "G1a");
    expect_bug(CHECK_TXN_LIST_APPEND, STORE_DIVERGES, "read-committed", "replica-divergence");
    expect_bug(CHECK_TXN_LIST_APPEND, STORE_LAGS, "serializable", NULL);
}

Test(models_stores, correct_collections_hold)
{
    expect_bug(CHECK_TXN_LOG, STORE_CORRECT, "linearizable", NULL);
    expect_bug(CHECK_TXN_SET, STORE_CORRECT, "linearizable", NULL);
    expect_bug(CHECK_TXN_QUEUE, STORE_CORRECT, NULL, NULL);
    expect_bug(CHECK_TXN_COUNTER, STORE_CORRECT, NULL, NULL);
    expect_bug(CHECK_TXN_BANK, STORE_CORRECT, NULL, NULL);
}

Test(models_stores, one_fault_in_collections_is_found)
{
    for (enum check_txn_model model = CHECK_TXN_LOG; model <= CHECK_TXN_QUEUE; model++) {
        expect_bug(model, STORE_LOSES, NULL, "lost-write");
        expect_bug(model, STORE_DUPLICATES, NULL, "duplicate-elements");
        expect_bug(model, STORE_DENIES, NULL, "G1a");
        expect_bug(model, STORE_SWAPS, NULL, model == CHECK_TXN_SET ? NULL : "reordered");
    }
    for (enum check_txn_model model = CHECK_TXN_LOG; model <= CHECK_TXN_SET; model++) {
        expect_bug(model, STORE_DIVERGES, NULL, "replica-divergence");
        expect_bug(model, STORE_LAGS, "linearizable", "stale-read");
        expect_bug(model, STORE_LAGS, NULL, NULL);
    }
    expect_bug(CHECK_TXN_COUNTER, STORE_LAGS, NULL, "counter-bounds");
    expect_bug(CHECK_TXN_BANK, STORE_LOSES, NULL, "wrong-total");
}

/* A search that runs out never hides a violation. */
Test(models_stores, least_effort_finds_a_stale_read_among_permitted_cycles)
{
    for (uint64_t seed = 1; seed <= seed_count(); seed++) {
        bool has_struck;
        struct store_options store = {.isolation = STORE_SNAPSHOT,
                                      .bug = STORE_LAGS,
                                      .seed = seed,
                                      .count = 20000,
                                      .unknown_percent = 20};
        struct check_txns *txns = store_run(&store, &has_struck);
        struct check_anomalies result = check_txns_check(
            txns,
            &(struct check_txn_options){.level = check_level_find("strong-snapshot-isolation"), .effort = 1});
        cr_assert(has_struck);
        cr_assert_eq(result.verdict, CHECK_TXN_VIOLATED);
        for (uint32_t i = 0; i < result.count;
             i++) { /* G-single or G-nonadjacent; the level permits G2-item. */
            cr_assert_eq(strncmp(result.all[i].message, "G-", 2), 0, "%s", result.all[i].message);
        }
        check_anomalies_release(&result);
        check_txns_free(txns);
    }
}
