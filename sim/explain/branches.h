/* Runs continuations that differ only in their branch seed. If the target can copy a running simulation,
 * the time before the branch is simulated once. The results are the same either way. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_EXPLAIN_BRANCHES_H
#define SIM_EXPLAIN_BRANCHES_H

#include "sim/check/signature.h"
#include "sim/script/run/variation.h"

struct explain_branch {
    bool is_lost; /* Its process died, and the fields below are zero. */
    bool is_copy; /* It continued from a checkpoint. */
    enum script_verdict verdict;
    char signature[CHECK_SIGNATURE_MAX]; /* Of a violation. */
    char digest[33];
    uint64_t events;
    uint64_t time_ns;
};

/* Runs the branch seeds from that of `options->variation` upwards, each under a watchdog of its own. */
void explain_branches_run(const struct script_file *file, uint32_t number,
                          const struct script_run_options *options, struct script_worlds **worlds,
                          struct explain_branch *out, uint32_t count);

#endif
