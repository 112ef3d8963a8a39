/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/target/target.h"

void sim_target_close(struct sim_target *target)
{
    if (target && target->close) {
        target->close(target);
    }
}

void sim_target_repeat(const struct sim_target *target, bool is_repeat)
{
    target = sim_target_or_default(target);
    if (target->repeat) {
        target->repeat(target, is_repeat);
    }
}
