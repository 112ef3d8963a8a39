/* SPDX-License-Identifier: Apache-2.0 */
#define _DEFAULT_SOURCE /* MAP_ANONYMOUS */
#include "sim/campaign/confirm.h"

#include "sim/campaign/workers/worker.h"
#include "sim/check/signature.h"
#include "sim/script/unconfirmed.h"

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

void campaign_confirm_failure(const struct campaign_unit *unit, const struct script_run_options *options,
                              struct script_worlds **worlds, struct script_outcome *outcome)
{
    if (!needs_confirmation(unit, outcome)) {
        return;
    }
    struct script_outcome again = {0};
    campaign_watch_begin();
    script_run(unit->file, unit->scenario->number, options, worlds, &again);
    if (strcmp(outcome->digest, again.digest) != 0) {
        failures->has_diverged = true;
        outcome->verdict = SCRIPT_UNJUDGED;
        if (again.verdict == SCRIPT_UNJUDGED) {
            again.error[script_unconfirmed_reason_size(again.error, again.finding)] = '\0';
            (void)snprintf(outcome->error, sizeof outcome->error,
                           "the replay of a failure was cut short: %.900s", again.error);
            script_unconfirmed_add(outcome, &outcome->violation);
        } else {
            check_finding_free(outcome->finding); /* No replay could give it a timeline. */
            outcome->finding = NULL;
            (void)snprintf(
                outcome->error, sizeof outcome->error,
                "the replay of a failure diverged, so the server is not deterministic here (--verify "
                "shows where). The failure was: %s",
                outcome->violation.sentence);
        }
    }
    script_outcome_release(&again);
}
