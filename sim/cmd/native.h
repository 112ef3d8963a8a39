/* The option --native: which commands and options it goes with, and how `replay` confirms a failure with it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_NATIVE_H
#define SIM_CMD_NATIVE_H

#include "sim/check/signature.h"
#include "sim/cmd/plan.h"

enum { CMD_NATIVE_ATTEMPTS = 5 };

/* All that return false have printed an error. */

/* Call it before the target is opened. */
bool cmd_native_check(const struct campaign_plan_options *options, const char *command);
/* `option` needs a run that repeats exactly. Returns true if it is NULL, or the runs are not native. */
bool cmd_native_allows(const struct campaign_plan_options *options, const char *command, const char *option);
/* Makes the plan's target native. */
bool cmd_native_begin(struct cmd_plan *plan, const char *command);

/* One seed, once in the simulation and several times natively. */
struct cmd_confirmation {
    enum script_verdict simulated;
    char signature[CHECK_SIGNATURE_MAX]; /* Of the simulated failure; "" without one. */
    struct cmd_native_attempt {
        enum script_verdict verdict;
        bool is_same;
        char text[SCRIPT_TEXT_MAX]; /* Its signature, or why it has no verdict. */
    } attempts[CMD_NATIVE_ATTEMPTS];
};

/* Makes the native runs, and returns the attempt to show, for campaign_run_again. */
uint32_t cmd_native_confirm(struct cmd_confirmation *confirmation,
                            const struct campaign_plan_options *options, const struct campaign_unit *unit);
/* Prints the count, and returns the exit status. */
int cmd_native_report(const struct cmd_confirmation *confirmation, FILE *out);

#endif
