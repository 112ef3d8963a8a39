/* SPDX-License-Identifier: Apache-2.0 */
#define _DEFAULT_SOURCE /* MAP_ANONYMOUS */
#include "sim/campaign/confirm.h"

#include "sim/base/memory.h"
#include "sim/campaign/look.h"
#include "sim/campaign/workers/worker.h"
#include "sim/check/signature.h"
#include "sim/script/lock_check/lock_check.h"
#include "sim/script/unconfirmed.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>

enum { CONFIRMED_PER_SIGNATURE = 3, SIGNATURES_MAX = 64 };

/* This worker's failures in the scenario that it is running. */
struct failures {
    const struct campaign_unit *unit;
    struct seen {
        char signature[CHECK_SIGNATURE_MAX];
        uint64_t count;
        uint64_t shortest_ns;
    } seen[SIGNATURES_MAX];
    size_t count;
    bool has_diverged; /* Then no failure is taken on trust. */
};

static struct failures own;
static struct failures *failures = &own;

void campaign_confirm_prepare(void)
{
    if (failures == &own) {
        void *shared = mmap(NULL, sizeof own, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
        failures = shared == MAP_FAILED ? &own : shared;
    }
}

static bool needs_confirmation(const struct campaign_unit *unit, const struct script_outcome *outcome)
{
    const struct check_violation *violation = &outcome->violation;
    if (failures->unit != unit) {
        memset(failures, 0, sizeof *failures);
        failures->unit = unit;
    }
    struct seen fresh = {.shortest_ns = UINT64_MAX};
    script_outcome_signature(outcome, fresh.signature);
    size_t slot = 0;
    while (slot < failures->count && strcmp(failures->seen[slot].signature, fresh.signature) != 0) {
        slot++;
    }
    if (slot == SIGNATURES_MAX) {
        return true;
    }
    if (slot == failures->count) {
        failures->seen[failures->count++] = fresh;
    }
    struct seen *seen = &failures->seen[slot];
    bool is_shortest = violation->time_ns < seen->shortest_ns;
    seen->shortest_ns = is_shortest ? violation->time_ns : seen->shortest_ns;
    return ++seen->count <= CONFIRMED_PER_SIGNATURE || is_shortest || failures->has_diverged;
}

bool campaign_confirm_is_repeated(const struct campaign_unit *unit, const struct script_outcome *outcome)
{
    static struct {
        char signature[CHECK_SIGNATURE_MAX];
        const struct campaign_unit *unit;
    } firsts[SIGNATURES_MAX];
    static size_t count;
    if (!script_scenario_is_lock_row(unit->scenario) || failures->has_diverged) {
        return false;
    }

    char signature[CHECK_SIGNATURE_MAX];
    script_outcome_signature(outcome, signature);
    for (size_t slot = 0; slot < count; slot++) {
        if (strcmp(firsts[slot].signature, signature) == 0) {
            return firsts[slot].unit < unit;
        }
    }

    if (count < SIGNATURES_MAX) {
        memcpy(firsts[count].signature, signature, sizeof signature);
        firsts[count++].unit = unit;
    }
    return false;
}

/* Tallies the run alone, as the parent will, so that both accept the same findings and describe the same failure. */
static void init_tally(struct campaign_tally *tally, const struct campaign_failed_run *run)
{
    struct base_buffer bytes = {.allocator = &sim_memory};
    struct campaign_result result;
    campaign_result_put(&bytes, run->outcome, "");
    campaign_result_get(&result, base_buffer_view(&bytes));

    campaign_tally_init(tally, run->unit);
    tally->accepted = script_file_target(run->unit->file)->choices.checks.known;
    (void)campaign_tally_add(tally, run->unit->seed_first,
                             &result); /* The options select the rerun, not this seed. */
    assert(tally->known + tally->failure_count == 1);

    campaign_result_release(&result);
    base_buffer_release(&bytes);
}

static void start_watch(uint64_t budget_ns)
{
    campaign_watch_end();
    campaign_watch_init(&(struct campaign_watch){.run_ns = budget_ns, .interrupt = script_interrupt});
    campaign_watch_begin();
}

static void withdraw_verdict(struct script_outcome *outcome, struct script_outcome *again)
{
    outcome->verdict = SCRIPT_UNJUDGED;
    if (again->verdict == SCRIPT_UNJUDGED) {
        again->error[script_unconfirmed_reason_size(again->error, again->finding)] = '\0';
        (void)snprintf(outcome->error, sizeof outcome->error, "the replay of a failure was cut short: %.900s",
                       again->error);
        script_unconfirmed_add(outcome, &outcome->violation);
        return;
    }

    check_finding_free(outcome->finding); /* No replay could give it a timeline. */
    outcome->finding = NULL;
    (void)snprintf(outcome->error, sizeof outcome->error,
                   "the replay of a failure diverged, so the server is not deterministic here (--verify "
                   "shows where). The failure was: %s",
                   outcome->violation.sentence);
}

static void confirm(const struct campaign_failed_run *run, const struct campaign_tally *tally,
                    struct base_buffer *details)
{
    struct script_outcome again = {0};
    start_watch(CAMPAIGN_RERUN_BUDGETS * run->budget_ns);
    if (details) {
        campaign_rerun(tally, &tally->failures[0], *run->options, run->worlds, &again, details);
    } else {
        script_run(tally->file, tally->scenario->number, run->options, run->worlds, &again);
    }
    start_watch(run->budget_ns);

    if (strcmp(run->outcome->digest, again.digest) != 0) {
        failures->has_diverged = true;
        withdraw_verdict(run->outcome, &again);
        if (details) {
            base_buffer_reset(details); /* The rows describe another run. */
        }
    }
    script_outcome_release(&again);
}

void campaign_confirm_failure(const struct campaign_failed_run *run, struct base_buffer *details)
{
    assert(run->outcome->verdict == SCRIPT_VIOLATED);
    struct campaign_tally tally;
    init_tally(&tally, run);
    if (tally.known == 0 && needs_confirmation(run->unit, run->outcome)) {
        confirm(run, &tally, details);
    }
    campaign_tally_release(&tally);
}
