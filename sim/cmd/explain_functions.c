/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/cmd.h"

#include "sim/base/memory.h"
#include "sim/campaign/workers/stop.h"
#include "sim/explain/experiments.h"
#include "sim/servers/server/host/functions.h"

#include <stdlib.h>
#include <string.h>

enum { FAILING_MAX = 3, HOLDING_MAX = 4 };

struct comparison {
    struct explanation *explanation;
    struct server_code code;
    bool *is_suspect; /* By function. */
};

static void compare_run(struct comparison *comparison, const struct explain_sample *sample, bool fails)
{
    struct explain_functions *found = &comparison->explanation->functions;
    uint32_t *runs = fails ? &found->failing_runs : &found->holding_runs;
    uint64_t seed = fails ? sample->failing_seed : sample->holding_seed;
    uint32_t count = comparison->code.symbols->count;
    if (seed == UINT64_MAX || *runs == (fails ? FAILING_MAX : HOLDING_MAX) || campaign_stop_signal() != 0) {
        return;
    }
    memset((void *)(uintptr_t)comparison->code.reached, 0, count);
    explain_repeat(comparison->explanation, sample, seed);
    for (uint32_t i = 0; i < count; i++) {
        comparison->is_suspect[i] = comparison->is_suspect[i] && (comparison->code.reached[i] != 0) == fails;
    }
    ++*runs;
}

/* The later a continuation branches, the more it has in common with the original run. */
static void compare_runs(struct comparison *comparison, bool fails)
{
    const struct explanation *explanation = comparison->explanation;
    for (uint32_t i = explanation->is_certain ? 0 : explanation->rise + 1;
         i-- > 0 && i + 2 > explanation->rise;) {
        compare_run(comparison, &explanation->points[i], fails);
    }
    for (uint32_t i = explanation->faults.count; i-- > 0;) {
        const struct explain_test *test = &explanation->tests[i];
        if (test->verdict != EXPLAIN_NOT_NEEDED) {
            compare_run(comparison, fails ? &test->with : &test->without, fails);
        }
    }
}

void cmd_explain_functions(struct explanation *explanation)
{
    const struct sim_target *target = explanation->options.plan->target;
    struct comparison comparison = {.explanation = explanation};
    if (!explanation->options.plan->server || explanation->is_stopped || explanation->point_count < 2 ||
        !server_code_at(target, 0, &comparison.code) || comparison.code.symbols->count == 0) {
        return;
    }
    server_cover(target);
    (void)server_code_at(target, 0, &comparison.code);
    const struct symbols *symbols = comparison.code.symbols;
    comparison.is_suspect = sim_allocate(symbols->count * sizeof(bool));
    for (uint32_t i = 0; i < symbols->count; i++) {
        comparison.is_suspect[i] = symbols->functions[i].is_own;
    }
    struct explain_functions *found = &explanation->functions;
    compare_runs(&comparison, false);
    if (found->holding_runs > 0) {
        const struct explain_sample original = {.without = EXPLAIN_PLAIN, .failing_seed = 0};
        compare_run(&comparison, &original, true);
        compare_runs(&comparison, true);
    }
    for (uint32_t i = 0; found->failing_runs > 0 && i < symbols->count; i++) {
        if (comparison.is_suspect[i] && found->count++ < EXPLAIN_FUNCTIONS_MAX) {
            found->names[found->count - 1] = symbols->functions[i].name;
        }
    }
    free(comparison.is_suspect);
}
