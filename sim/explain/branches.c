/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/explain/branches.h"

#include "sim/campaign/workers/copies.h"
#include "sim/campaign/workers/watchdog.h"
#include "sim/script/unconfirmed.h"
#include "sim/world/target/target.h"

#include <string.h>

struct branches {
    const struct sim_target *target;
    struct script_variation variation;
    struct explain_branch *out; /* The next result, */
    uint32_t left;              /* and how many are missing. */
    bool is_copy;
};

static void advance(struct branches *branches)
{
    branches->out++;
    branches->left--;
    branches->variation.branch_seed++;
}

static bool copy_ended(void *context, const void *result)
{
    struct branches *branches = context;
    *branches->out =
        result ? *(const struct explain_branch *)result : (struct explain_branch){.is_lost = true};
    advance(branches);
    return true;
}

/* Copies take all seeds but the last, with which the original continues. */
static void at_branch(void *context)
{
    struct branches *branches = context;
    branches->variation.at_branch = NULL;
    branches->is_copy = campaign_copies_fork(branches->target, branches->left - 1, sizeof *branches->out,
                                             copy_ended, branches);
}

static struct explain_branch summarize(const struct script_outcome *outcome, bool is_copy)
{
    struct explain_branch branch = {.is_copy = is_copy,
                                    .verdict = outcome->verdict,
                                    .events = outcome->events,
                                    .time_ns = outcome->time_ns};
    memcpy(branch.digest, outcome->digest, sizeof branch.digest);
    if (outcome->verdict == SCRIPT_VIOLATED) {
        script_outcome_signature(outcome, branch.signature);
    }
    return branch;
}

void explain_branches_run(const struct script_file *file, uint32_t number,
                          const struct script_run_options *options, struct script_worlds **worlds,
                          struct explain_branch *out, uint32_t count)
{
    struct branches branches = {.target = script_file_target(file),
                                .variation = *options->variation,
                                .out = out,
                                .left = count};
    struct script_run_options own = *options;
    own.variation = &branches.variation;
    branches.variation.context = &branches;
    bool can_fork =
        campaign_copies_are_possible(branches.target) && count > 1 && branches.variation.branch_ns > 0;
    while (branches.left > 0) {
        struct script_outcome outcome;
        branches.variation.at_branch = can_fork ? at_branch : NULL;
        campaign_watch_begin();
        script_run(file, number, &own, worlds, &outcome);
        *branches.out = summarize(&outcome, branches.is_copy);
        if (branches.is_copy) {
            campaign_copy_exit(branches.out);
        }
        script_outcome_release(&outcome);
        advance(&branches);
    }
}
