/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/grace.h"

static bool can_fail(struct ending_application application)
{
    return application.is_alive && !application.may_end_anyhow;
}

bool ending_awaits_exit(struct ending_application application)
{
    return application.is_leaving && can_fail(application);
}

uint64_t ending_probation_ns(struct ending_application application)
{
    bool is_watched = application.is_restarted && !application.is_service && !application.is_registry;
    if (!is_watched || application.is_leaving || !can_fail(application) ||
        application.uptime_ns >= SIM_GRACE_NS) {
        return 0;
    }
    return SIM_GRACE_NS - application.uptime_ns;
}

bool ending_is_interrupted_job(struct ending_application application)
{
    return application.is_job && application.is_down_with_host && !application.is_leaving;
}
