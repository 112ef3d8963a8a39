/* The options that change what a seed runs. One table drives the replay line, the campaign's
 * identity in results files (--resume, merge) and what `verify` accepts from a bundle. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_RUN_OPTIONS_H
#define SIM_CAMPAIGN_RUN_OPTIONS_H

#include "sim/campaign/plan.h"

enum campaign_option_kind {
    CAMPAIGN_OPTION_TEXT,
    /* Can make Faultline execute code, so `verify` takes it from the user and never from a bundle. */
    CAMPAIGN_OPTION_TRUSTED,
    /* The same, and it names a file or exec:COMMAND whose content is part of the campaign's identity. */
    CAMPAIGN_OPTION_PROGRAM,
    CAMPAIGN_OPTION_SWITCH /* Its value is "". */
};

struct campaign_run_option {
    const char *name;
    enum campaign_option_kind kind;
    /* A `const char *` in struct campaign_plan_options; for a repeatable option, an array of
 * `capacity` of them that ends at the first NULL. */
    size_t offset;
    size_t capacity;
};

/* The last row has no name. */
extern const struct campaign_run_option campaign_run_options[];

/* Returns NULL if the table has no such option. */
const struct campaign_run_option *campaign_run_option_named(const char *name);
/* Returns NULL after the last value. */
const char *campaign_run_option_value(const struct campaign_run_option *option,
                                      const struct campaign_plan_options *plan, size_t slot);
/* Appends a borrowed value. Returns false if the option is full. */
bool campaign_run_option_add(const struct campaign_run_option *option, struct campaign_plan_options *plan,
                             const char *value);
void campaign_run_options_clear(struct campaign_plan_options *plan);
/* The options that `scenario` ran with: `plan` itself, unless several campaigns were merged. */
const struct campaign_plan_options *campaign_run_options_of(const struct campaign_plan_options *plan,
                                                            const struct script_scenario *scenario);

#endif
