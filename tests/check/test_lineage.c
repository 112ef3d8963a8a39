/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/random.h"
#include "sim/check/raft/lineage.h"
#include "tests/harness/law_seed.h"

#include <criterion/criterion.h>
#include <string.h>

/* Each term's log continues a prefix of some earlier one. Questions come in any order, between the terms. */
Test(check_lineage, gives_the_terms_of_every_log)
{
    enum { TERMS = 60, ENTRIES_MAX = 4, QUESTIONS = 300 };
    static raft_term logs[TERMS + 1][TERMS * ENTRIES_MAX + 1];
    raft_index firsts[TERMS + 1] = {0};
    raft_index lasts[TERMS + 1] = {0};
    struct check_lineage lineage = {0};
    struct sim_random random;
    sim_random_init(&random, law_seed(), 0, 0, SIM_FOR_WORLD);
    for (raft_term term = 1; term <= TERMS; term++) {
        raft_term parent = term - 1 - sim_random_below(&random, term < 3 ? term : 3);
        raft_index index = lasts[parent] - sim_random_below(&random, lasts[parent] < 2 ? 1 : 3);
        memcpy(logs[term], logs[parent], sizeof logs[term]);
        firsts[term] = index + 1;
        lasts[term] = firsts[term] + sim_random_below(&random, ENTRIES_MAX);
        for (; index < lasts[term]; index++) {
            const struct raft_entry entry = {.index = index + 1, .term = term};
            const struct check_tip before = {index, logs[term][index]};
            cr_assert_eq(check_lineage_add(&lineage, before, true, &entry, 1), CHECK_ADDED_NEW);
            logs[term][index + 1] = term;
        }

        for (int question = 0; question < QUESTIONS; question++) {
            struct check_tip tip = {.term = 1 + sim_random_below(&random, term)};
            tip.index = firsts[tip.term] + sim_random_below(&random, lasts[tip.term] - firsts[tip.term] + 1);
            raft_index asked = sim_random_below(&random, tip.index + 2);
            cr_assert_eq(check_lineage_term(&lineage, tip, asked),
                         asked > tip.index ? 0 : logs[tip.term][asked]);
        }
    }
    check_lineage_release(&lineage);
}
