/* Finds the delays that each failure of a campaign needs, within one budget.
 *
 * Each failed test first runs alone, which is cheap. It gets the causes of earlier tests, then its seed's delays, each of
 * those by itself, and all on a few other seeds. Only afterwards do the remaining failures get the whole command. Failures form one
 * group if they need the same lines, or if one run stands for all of them. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/suites/test.h"

#include "sim/base/memory.h"
#include "sim/campaign/findings.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum { EARLIER_CAUSES_MAX = 4, OTHER_SEEDS = 8 };

struct inquiry {
    const struct test_result *result;
    struct test_causes causes;
    uint64_t stop_ns;
};

static void free_reduction(struct test_reduction *reduction)
{
    test_run_release(&reduction->run);
    server_arguments_release(&reduction->command);
    free(reduction);
}

static bool names_sites(const struct test_reduction *reduction)
{
    return reduction->is_confirmed && test_delays_have_site(&reduction->run.delays);
}

static bool have_same_cause(const struct test_reduction *left, const struct test_reduction *right)
{
    const struct test_delays *ours = &left->run.delays;
    const struct test_delays *theirs = &right->run.delays;
    if (!names_sites(left) || !names_sites(right)) {
        return left == right;
    }

    uint32_t common_count = 0;
    for (uint32_t i = 0; i < ours->count; i++) {
        for (uint32_t j = 0; j < theirs->count; j++) {
            common_count += strcmp(ours->items[i].name, theirs->items[j].name) == 0;
        }
    }
    return common_count == ours->count && common_count == theirs->count;
}

static size_t first_with_cause(const struct test_causes *causes, size_t slot)
{
    size_t first = 0;
    assert(causes->items[slot].reduction);
    while (first < slot &&
           !(causes->items[first].reduction &&
             have_same_cause(causes->items[first].reduction, causes->items[slot].reduction))) {
        first++;
    }
    return first;
}

/* --- one failure --- */

/* The failure's seed has no delay to remove. */
static bool is_undisturbed(const struct test *test, const struct test_cause *cause)
{
    const char *delays = test->hold ? test->hold : test->delays;
    return (cause->finding->first_seed == 1 && !test->hold) || (delays && strcmp(delays, "none") == 0);
}

static struct test_search search_for(const struct inquiry *inquiry, const struct test_cause *cause)
{
    struct test_search search = {.test = inquiry->result->test,
                                 .signature = cause->finding->signature,
                                 .best = sim_allocate(sizeof *search.best),
                                 .stop_ns = inquiry->stop_ns};
    search.best->variant =
        (struct test_variant){.unit = inquiry->result->unit, .seed = cause->finding->first_seed};
    for (size_t slot = 0; slot < inquiry->causes.count; slot++) {
        search.open_count += !inquiry->causes.items[slot].reduction;
    }
    return search;
}

static bool try_earlier_causes(const struct test_causes *causes, struct test_search *search)
{
    uint32_t tried_count = 0;
    for (size_t slot = causes->count; slot-- > 0 && tried_count < EARLIER_CAUSES_MAX;) {
        const struct test_reduction *earlier = causes->items[slot].reduction;
        if (!earlier || !names_sites(earlier) || first_with_cause(causes, slot) != slot) {
            continue;
        }
        tried_count++;
        if (test_search_try(search, search->best->variant.seed, &earlier->run.delays)) {
            return true;
        }
    }
    return false;
}

static bool try_own_delays(struct test_search *search)
{
    test_run_init(&search->best->run, search->test, &search->best->variant);
    return test_run_has_failure(&search->best->run, search->signature);
}

/* Alone, a test has other passes of its sites held than in its suite, and gets other random numbers. */
static bool try_variants(struct test_search *search)
{
    const struct test_run *run = &search->best->run;
    if (run->outcome.verdict != SCRIPT_HELD) { /* The filter does not work. */
        return false;
    }

    bool has_failed = test_search_try_each_site(search);
    for (uint32_t step = 1; !has_failed && step <= OTHER_SEEDS; step++) {
        has_failed = test_search_try(search, run->seed + step, &run->delays);
    }
    return has_failed;
}

/* A run that was not reduced for one failure says as much about the others that it has. */
static void assign(struct test_causes *causes, struct test_cause *cause,
                   struct test_reduction *take_reduction)
{
    const struct test_run *run = &take_reduction->run;
    cause->reduction = take_reduction;
    cause->owns_reduction = true;

    bool is_shared = take_reduction->repeats && (run->delays.count == 0 || take_reduction->is_late);
    for (size_t slot = 0; is_shared && slot < causes->count; slot++) {
        struct test_cause *other = &causes->items[slot];
        if (!other->reduction && test_run_has_failure(run, other->finding->signature)) {
            other->reduction = take_reduction;
        }
    }
}

static void examine_alone(struct inquiry *inquiry, struct test_cause *cause)
{
    struct test *test = inquiry->result->test;
    struct test_search search = search_for(inquiry, cause);
    struct test_reduction *best = search.best;
    best->command = test_filter_command(test, cause->finding->record);
    if (best->command.count > 0 && !test_search_is_late(&search)) {
        best->variant.narrowed = test_join_words(test, "", test->simulated_program, &best->command);
        best->repeats =
            try_earlier_causes(&inquiry->causes, &search) || try_own_delays(&search) || try_variants(&search);
    }
    if (best->repeats) {
        test_reduce(&search);
        test_compare(&search);
    }

    /* A test that needs an earlier one always fails alone, which does not explain its failure in the suite. */
    bool is_useless = !best->repeats || (best->is_late && !best->run.hold) ||
                      (best->run.delays.count == 0 && test_compare_fails_always(&search));
    if (is_useless) {
        free_reduction(best);
    } else {
        assign(&inquiry->causes, cause, best);
    }
}

static void examine_in_suite(struct inquiry *inquiry, struct test_cause *cause)
{
    struct test_search search = search_for(inquiry, cause);
    search.best->variant.marks = cause->stored ? cause->stored->marks : NULL;
    search.best->repeats =
        (!is_undisturbed(search.test, cause) && try_earlier_causes(&inquiry->causes, &search)) ||
        try_own_delays(&search);
    if (search.best->repeats) {
        test_reduce(&search);
        test_compare(&search);
    }
    assign(&inquiry->causes, cause, search.best);
}

/* --- all failures --- */

static const struct campaign_failure *failure_of_seed(const struct campaign_tally *tally, uint64_t seed)
{
    for (size_t i = 0; i < tally->failure_count; i++) {
        if (tally->failures[i].kind == CAMPAIGN_VIOLATED && tally->failures[i].seed == seed) {
            return &tally->failures[i];
        }
    }
    return NULL;
}

static struct test_causes list_findings(const struct campaign_tally *tally)
{
    struct test_causes causes = {.items = sim_allocate((tally->finding_count + 1) * sizeof *causes.items)};
    for (size_t slot = 0; slot < tally->finding_count; slot++) {
        const struct campaign_finding *finding = &tally->findings[slot];
        if (!finding->is_known && test_finding_is_remainder(finding)) {
            causes.omitted_count += finding->count;
        } else if (!finding->is_known) {
            causes.items[causes.count++] =
                (struct test_cause){.finding = finding,
                                    .stored = failure_of_seed(tally, finding->first_seed)};
        }
    }
    return causes;
}

bool test_finding_is_remainder(const struct campaign_finding *finding)
{
    char signature[CHECK_SIGNATURE_MAX];
    check_finding_signature(finding->record, signature);
    return strcmp(signature, finding->signature) != 0;
}

struct test_causes test_causes_find(const struct test_result *result)
{
    struct inquiry inquiry = {result, list_findings(result->tally),
                              test_used_cpu_ns() + result->test->reduction_ns};
    struct test_cause *items = inquiry.causes.items;
    size_t count = inquiry.causes.count;

    for (size_t slot = 0; slot < count; slot++) {
        if (!items[slot].reduction && !is_undisturbed(result->test, &items[slot])) {
            examine_alone(&inquiry, &items[slot]);
        }
    }
    for (size_t slot = 0; slot < count; slot++) {
        if (!items[slot].reduction) {
            examine_in_suite(&inquiry, &items[slot]);
        }
        items[slot].group = first_with_cause(&inquiry.causes, slot);
    }
    return inquiry.causes;
}

void test_causes_release(struct test_causes *causes)
{
    for (size_t slot = 0; slot < causes->count; slot++) {
        if (causes->items[slot].owns_reduction) {
            free_reduction(causes->items[slot].reduction);
        }
    }
    free(causes->items);
}
