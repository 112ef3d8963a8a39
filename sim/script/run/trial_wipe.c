/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/trial_wipe.h"

#include "sim/world/target/target.h"

/* A wipe is the remedy for members that do not come up. It excuses no wrong answer. */
bool script_trial_may_wipe(const struct script_file *file, const struct sim_step_log *log,
                           const struct script_outcome *outcome)
{
    const uint64_t checkers =
        CHECK_BIT(PROGRESS) | CHECK_BIT(ASSERTION) | CHECK_BIT(SURVIVAL) | CHECK_BIT(EXPECT);
    return outcome->verdict == SCRIPT_VIOLATED && (checkers >> outcome->violation.judge & 1) &&
           log->has_failed_bootstrap &&
           !sim_target_can(script_file_target(file), SIM_CAN_INTERRUPTED_BOOTSTRAP);
}
