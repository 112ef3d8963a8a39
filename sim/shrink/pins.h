/* For a run that no schedule tells: the same scenario in a smaller world. One param() after the
 * other is pinned to a simpler value, and stays so where the same promise is broken after fewer
 * events. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SHRINK_PINS_H
#define SIM_SHRINK_PINS_H

#include "sim/shrink/shrink.h"

struct campaign_pins {
    struct script_param *params; /* Those of the command line, then those that were found. */
    uint32_t count;
    uint64_t events_before;
    uint64_t events_after;
    uint64_t run_count;
    bool is_late;
    struct base_arena texts;
    uint64_t lost_count; /* Trials without a verdict. */
};

/* `judge` has spoken in the run of these options, and said `sentence`. */
void campaign_pins_init(struct campaign_pins *pins, const struct campaign_shrink_options *options,
                        enum check_judge judge, const char *sentence);
void campaign_pins_release(struct campaign_pins *pins);

#endif
