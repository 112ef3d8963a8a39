/* Decides which faults a violation needs. Removing any fault shifts timing, so continuations without
 * it are compared with continuations that keep it and branch at the same moment. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/explain/experiments.h"

#include <stdlib.h>

/* A fault is needed if it makes the violation FACTOR times as likely. */
enum { FACTOR = 4, RUNS_MAX = 5120, MASKED_RUNS = 4, LEAST_RUNS = 2, DISMISSAL_RUNS = 3 };
/* Strict, because many faults are tested and each is tested repeatedly. 6 of 6 against 0 of 6 passes. */
#define SIGNIFICANCE 0.002

static bool is_significant(const struct explain_test *test)
{
    return campaign_rates_p_value(&test->with.rate, &test->without.rate) < SIGNIFICANCE;
}

static enum explain_verdict decide(const struct explain_test *test)
{
    const struct explain_sample *without = &test->without;
    uint32_t runs = campaign_rate_conclusive_runs(&without->rate);
    uint64_t scaled = (uint64_t)without->rate.failed * FACTOR;
    bool is_much_rarer = scaled * test->with.rate.runs <= (uint64_t)test->with.rate.failed * runs;
    if (is_much_rarer && is_significant(test)) {
        return EXPLAIN_NEEDED;
    }
    bool is_comparable = scaled > runs || !is_much_rarer;
    return without->failing_seed == 0 || (without->rate.failed >= 2 && is_comparable) ? EXPLAIN_NOT_NEEDED
                                                                                      : EXPLAIN_OPEN;
}

bool explain_is_masked(const struct explain_test *test)
{
    return test->verdict == EXPLAIN_OPEN && test->without.rate.other > 0 &&
           campaign_rate_conclusive_runs(&test->without.rate) == 0;
}

bool explain_is_dismissed(const struct explain_test *test)
{
    return test->verdict == EXPLAIN_NOT_NEEDED && test->without.wanted == 0;
}

static void run_tests(struct explanation *explanation)
{
    size_t count = explanation->faults.count;
    struct explain_sample **samples = sim_allocate(2 * count * sizeof(struct explain_sample *));
    for (size_t i = 0; i < count; i++) { /* The latest first, in case time runs out. */
        samples[2 * i] = &explanation->tests[count - 1 - i].without;
        samples[2 * i + 1] = &explanation->tests[count - 1 - i].with;
    }
    explain_sample_all(explanation, samples, 2 * count);
    for (size_t i = 0; i < count; i++) {
        struct explain_test *test = &explanation->tests[i];
        if (explain_is_dismissed(test)) {
            continue;
        }
        test->verdict = decide(test);
        test->contributes = test->verdict == EXPLAIN_NOT_NEEDED && is_significant(test);
    }
    free(samples);
}

/* Doubles the samples of open tests, latest first, as far as the step's budget allows. Too few runs cannot reach
 * significance, so a test that is nearly done may use what is left of the whole budget. */
static bool extend(struct explanation *explanation, bool only_promising)
{
    uint64_t step_left = explain_runs_left(explanation, 0);
    uint64_t total_left = explain_runs_left_in_all(explanation);
    uint64_t spent = 0;
    for (uint32_t i = explanation->faults.count; i-- > 0;) {
        struct explain_test *test = &explanation->tests[i];
        uint32_t size = test->without.wanted;
        bool is_nearly_done = size < 10 && 2 * test->with.rate.failed > size;
        bool is_promising = test->with.rate.failed + test->without.rate.failed > 0;
        bool is_hopeless = size >= RUNS_MAX || (size >= MASKED_RUNS && explain_is_masked(test));
        bool is_affordable = spent + 2 * (uint64_t)size <= (is_nearly_done ? total_left : step_left);
        if (test->verdict == EXPLAIN_OPEN && !is_hopeless && is_affordable &&
            (is_promising || !only_promising)) {
            test->with.wanted = test->without.wanted = 2 * size;
            spent += 2 * (uint64_t)size;
        }
    }
    return spent > 0;
}

static bool is_candidate(const struct explain_test *test)
{
    return test->verdict == EXPLAIN_NOT_NEEDED && !test->contributes && !explain_is_dismissed(test);
}

/* Also removes the unneeded faults in [first, end), if the violation survives that. */
static bool try_sparing(struct explanation *explanation, uint32_t first, uint32_t end,
                        struct explain_sample sample)
{
    struct explain_test *tests = explanation->tests;
    for (uint32_t i = first; i < end; i++) {
        tests[i].is_spare = tests[i].verdict == EXPLAIN_NOT_NEEDED && !tests[i].contributes;
    }
    explain_sample_all(explanation, (struct explain_sample *[]){&sample}, 1);
    if (sample.rate.failed > 0) {
        explanation->reduced = sample;
    }
    for (uint32_t i = first; sample.rate.failed == 0 && i < end; i++) {
        tests[i].is_spare = explain_is_dismissed(&tests[i]);
    }
    return sample.rate.failed > 0;
}

/* If either of two faults suffices, neither is needed. Removing them cumulatively keeps one. */
static void find_spare(struct explanation *explanation)
{
    uint32_t count = explanation->faults.count;
    uint64_t began_us = explanation->cost_us;
    struct explain_sample sample = {0};
    uint32_t candidates = 0;
    for (uint32_t i = 0; i < count; i++) {
        struct explain_test *test = &explanation->tests[i];
        test->is_spare = test->verdict == EXPLAIN_NOT_NEEDED && !test->contributes;
        if (is_candidate(test) && (candidates++ == 0 || test->without.time_ns < sample.time_ns)) {
            sample = explain_sample_at(test->without.time_ns, EXPLAIN_SPARE, test->without.wanted);
        }
    }
    if (explanation->reduced.rate.failed > 0) { /* The dismissed faults stay out too, and they come first. */
        sample.time_ns = explanation->reduced.time_ns;
    } else if (candidates == 1) {
        for (uint32_t i = 0; i < count; i++) {
            if (explanation->tests[i].is_spare) { /* The fault's own test was that experiment. */
                explanation->reduced = explanation->tests[i].without;
            }
        }
        return;
    }
    if (candidates == 0 || try_sparing(explanation, 0, count, sample)) {
        return;
    }
    for (uint32_t i = 0; i < count && explain_runs_left(explanation, began_us) > 0; i++) {
        if (is_candidate(&explanation->tests[i])) {
            (void)try_sparing(explanation, i, i + 1, sample);
        }
    }
}

static bool mostly_fails(const struct explain_sample *sample)
{
    return sample->rate.failed > 0 && 2 * sample->rate.failed >= sample->rate.runs;
}

/* Returns true if at least half of the runs without any fault fail, which leaves no fault worth testing. */
static bool try_without_any(struct explanation *explanation, uint32_t size)
{
    const struct script_faults *faults = &explanation->faults;
    uint64_t first_ns = UINT64_MAX;
    for (uint32_t i = 0; i < faults->count; i++) {
        if (faults->items[i].time_ns < first_ns) {
            first_ns = faults->items[i].time_ns;
        }
    }

    struct explain_sample *sample = &explanation->fault_free;
    *sample = explain_sample_at(first_ns + 1, EXPLAIN_ALL, size);
    explain_sample_all(explanation, &sample, 1);
    return mostly_fails(sample);
}

/* Marks all but the `kept` latest faults as spare, and returns the time of the first. */
static uint64_t spare_all_but_latest(struct explanation *explanation, uint32_t kept)
{
    const struct script_faults *faults = &explanation->faults;
    uint64_t first_ns = UINT64_MAX;
    for (uint32_t i = 0; i < faults->count; i++) {
        uint32_t later_count = 0;
        for (uint32_t j = faults->count; j-- > 0 && later_count < kept;) {
            later_count += faults->items[j].time_ns > faults->items[i].time_ns;
        }
        explanation->tests[i].is_spare = later_count >= kept;
        if (explanation->tests[i].is_spare && faults->items[i].time_ns < first_ns) {
            first_ns = faults->items[i].time_ns;
        }
    }
    return first_ns;
}

/* A long run has more faults than the budget can test one by one. If it mostly fails with only its latest few, the others
 * are not needed, and get no test of their own. */
static void dismiss_early_faults(struct explanation *explanation)
{
    uint32_t count = explanation->faults.count;
    for (uint32_t kept = 1; 2 * kept <= count && !explanation->is_stopped; kept *= 2) {
        uint64_t first_ns = spare_all_but_latest(explanation, kept);
        if (first_ns == UINT64_MAX || explain_runs_left(explanation, 0) < DISMISSAL_RUNS) {
            break;
        }
        struct explain_sample sample = explain_sample_at(first_ns + 1, EXPLAIN_SPARE, DISMISSAL_RUNS);
        explain_sample_all(explanation, (struct explain_sample *[]){&sample}, 1);
        if (!mostly_fails(&sample)) {
            continue;
        }

        explanation->reduced = sample;
        for (struct explain_test *test = explanation->tests; test < explanation->tests + count; test++) {
            if (test->is_spare) {
                test->verdict = EXPLAIN_NOT_NEEDED;
                test->with.wanted = test->without.wanted = 0;
            }
        }
        return;
    }
    (void)spare_all_but_latest(explanation, count);
}

void explain_test_faults(struct explanation *explanation)
{
    uint32_t count = explanation->faults.count;
    if (count == 0) {
        return;
    }
    uint32_t size = explain_sample_size(explanation, 4 * count, LEAST_RUNS, 20);
    bool is_too_long = explanation->options.runs == 0 &&
                       explain_runs_left(explanation, 0) < 2 * (uint64_t)LEAST_RUNS * count;
    for (uint32_t i = 0; i < count; i++) {
        /* Just after the fault, so that whatever triggers it still happens. */
        uint64_t time_ns = explanation->faults.items[i].time_ns + 1;
        explanation->tests[i].without = explain_sample_at(time_ns, (int64_t)i + 1, size);
        explanation->tests[i].with = explain_sample_at(time_ns, EXPLAIN_NO_FAULT, size);
    }

    bool is_settled = try_without_any(explanation, size);
    if (count == 1) { /* That was half of the only fault's own test. */
        explanation->tests[0].without = explanation->fault_free;
        explanation->tests[0].without.without = 1;
    } else if (is_settled) {
        explanation->reduced = explanation->fault_free;
        for (uint32_t i = 0; i < count; i++) {
            explanation->tests[i].verdict = EXPLAIN_NOT_NEEDED;
            explanation->tests[i].is_spare = true;
        }
        return;
    } else if (is_too_long) {
        dismiss_early_faults(explanation);
    }

    for (bool has_more = true; has_more && !explanation->is_stopped;) {
        run_tests(explanation);
        has_more = extend(explanation, true) || extend(explanation, false);
    }
    find_spare(explanation);
}
