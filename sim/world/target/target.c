/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/target/target.h"

void sim_target_close(struct sim_target *target)
{
    if (target && target->close) {
        target->close(target);
    }
}

const struct sim_target *sim_target_or_default(const struct sim_target *target)
{
    return target ? target : &sim_target_builtin;
}

void sim_target_repeat(const struct sim_target *target, bool is_repeat)
{
    target = sim_target_or_default(target);
    if (target->repeat) {
        target->repeat(target, is_repeat);
    }
}

struct check_plan sim_target_checkers(const struct sim_target *target)
{
    target = sim_target_or_default(target);
    return check_plan_for(&(struct check_options){.observations = target->observations,
                                                  .guarantees = target->guarantees,
                                                  .off = target->choices.checks.off,
                                                  .client_side = target->choices.checks.client_side});
}
