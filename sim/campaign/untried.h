/* What a fuzz campaign has not tried, and how to enable it. One list has the entries of the inventory that no run has
 * exercised, the parts of the audit that no run has completed, the recoveries that none has reached, and the subjects of
 * `not_tested`. The console prints it as one line, and JSON as `not_tried`. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_UNTRIED_H
#define SIM_CAMPAIGN_UNTRIED_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

/* In the order of the line. */
enum campaign_enabler {
    CAMPAIGN_BY_SEEDS,    /* The default campaign draws it. */
    CAMPAIGN_BY_TARGET,   /* The remedy is what the driver or its server lacks. */
    CAMPAIGN_BY_REASON,   /* The remedy is a run's own sentence. */
    CAMPAIGN_BY_OPTION,   /* The remedy is an option of the command. */
    CAMPAIGN_BY_SCENARIO, /* No fuzzer has it. */
    CAMPAIGN_ENABLER_COUNT
};

enum campaign_untried_group {
    CAMPAIGN_OF_INVENTORY,
    CAMPAIGN_OF_AUDIT,
    CAMPAIGN_OF_RECOVERIES,
    CAMPAIGN_OF_SCENARIO
};

struct campaign_untried {
    enum campaign_untried_group group;
    enum campaign_enabler enabler;
    char name[128];
    char remedy[256];
    const char *reason; /* Why the default campaign leaves it out; or NULL. */
};

/* Did a run of the campaign belong to a default fuzzer? */
bool campaign_has_inventory(const struct campaign_tally *tallies, size_t tally_count);
/* Returns the list, for free(). It is empty without an inventory. */
struct campaign_untried *campaign_untried_list(const struct campaign *campaign, size_t *count);
/* Prints the line, unless the list is empty. With `is_verbose`, it has every name, and a line for each reason follows. */
void campaign_untried_print(FILE *out, const struct campaign *campaign, bool is_verbose);

#endif
