/* Reduces a failure whose recorded schedule does not reproduce it. It reruns the seed's own script, and skips as many of
 * its faults as the violation survives. The result is a list for `replay --without`, rather than a scenario. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SHRINK_OMISSIONS_H
#define SIM_SHRINK_OMISSIONS_H

#include "sim/script/run/variation.h"
#include "sim/shrink/shrink.h"

struct campaign_omissions {
    struct script_faults
        faults; /* Of the original run, numbered as by `explain`. The result marks them is_omitted. */
    uint32_t kept_count;
    uint64_t run_count;
    uint64_t lost_count; /* Trials without a verdict. */
    bool is_late;
};

/* Trials end at `stop_ns` of real time. */
void campaign_omissions_init(struct campaign_omissions *omissions,
                             const struct campaign_shrink_options *options, uint64_t stop_ns);
void campaign_omissions_release(struct campaign_omissions *omissions);

#endif
