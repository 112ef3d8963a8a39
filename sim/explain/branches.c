/* SPDX-License-Identifier: Apache-2.0 */
#define _DEFAULT_SOURCE /* MAP_ANONYMOUS */
#include "sim/explain/branches.h"

#include "sim/base/child_wait.h"
#include "sim/campaign/workers/watchdog.h"
#include "sim/target/target.h"

#include <sys/mman.h>

struct branches {
    const struct sim_target *target;
    struct script_variation variation;
    struct explain_branch *out;    /* The next result, */
    uint32_t left;                 /* and how many are missing. */
    struct explain_branch *shared; /* Where a copy leaves its result. */
    bool is_copy;
};

static void advance(struct branches *branches)
{
    branches->out++;
    branches->left--;
    branches->variation.branch_seed++;
}

/* Copies take all seeds but the last, with which the original continues. */
static void at_branch(void *context)
{
    struct branches *branches = context;
    branches->variation.at_branch = NULL;
    campaign_watch_end();
    while (branches->left > 1) {
        *branches->shared = (struct explain_branch){.is_lost = true};
        int side = branches->target->fork();
        if (side <= 0) {
            branches->is_copy = side == 0;
            break;
        }
        *branches->out = *branches->shared;
        advance(branches);
    }
    campaign_watch_begin();
}

static struct explain_branch summarize(const struct script_outcome *outcome, bool is_copy)
{
    struct explain_branch branch = {.is_copy = is_copy,
                                    .verdict = outcome->verdict,
                                    .events = outcome->events,
                                    .time_ns = outcome->time_ns};
    memcpy(branch.digest, outcome->digest, sizeof branch.digest);
    if (outcome->verdict == SCRIPT_VIOLATED) {
        check_signature(outcome->violation.judge, outcome->violation.sentence, branch.signature);
    }
    return branch;
}

void explain_branches_run(const struct script_file *file, uint32_t number,
                          const struct script_run_options *options, struct script_worlds **worlds,
                          struct explain_branch *out, uint32_t count)
{
    struct branches branches = {.target = sim_target_or_default(script_file_target(file)),
                                .variation = *options->variation,
                                .out = out,
                                .left = count,
                                .shared = MAP_FAILED};
    struct script_run_options own = *options;
    own.variation = &branches.variation;
    branches.variation.context = &branches;
    if (branches.target->fork && count > 1 && branches.variation.branch_ns > 0) {
        branches.shared = mmap(NULL, sizeof *out, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    }
    while (branches.left > 0) {
        struct script_outcome outcome;
        branches.variation.at_branch = branches.shared != MAP_FAILED ? at_branch : NULL;
        campaign_watch_begin();
        script_run(file, number, &own, worlds, &outcome);
        if (branches.is_copy) {
            *branches.shared = summarize(&outcome, true);
            sim_children_exit(0);
        }
        *branches.out = summarize(&outcome, false);
        script_outcome_release(&outcome);
        advance(&branches);
    }
    if (branches.shared != MAP_FAILED) {
        (void)munmap(branches.shared, sizeof *out);
    }
}
