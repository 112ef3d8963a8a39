/* Compares a replay with the run that its command line describes. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_RECORDED_H
#define SIM_CMD_RECORDED_H

#include "sim/cmd/plan.h"

#include <stdio.h>

/* clang-format off */
#define CMD_RECORDED(digest_help, inputs_help) \
    {"--preempt", "MARKS", "busy loops in which to preempt a server's threads; replay lines set it", \
     cmd_recorded_set_marks, "marks from a replay line, such as server:0x401000@1500000"}, \
    {"--digest", "HEX", digest_help, cmd_recorded_set_digest, "32 hexadecimal digits"}, \
    {"--inputs", "WORD", inputs_help, cmd_recorded_set_inputs, "the word from a replay line"}
/* clang-format on */
#define CMD_RECORDED_UNUSED "ignored, so that the options of a replay line can be reused"

/* The target is a struct cmd_plan. */
bool cmd_recorded_set_digest(void *target, const char *value);
bool cmd_recorded_set_inputs(void *target, const char *value);
bool cmd_recorded_set_marks(void *target, const char *value);
/* Call right after the run. Prints what differs, and returns false if the digest does. */
bool cmd_recorded_compare(const struct cmd_plan *plan, const struct script_outcome *outcome, FILE *out);

#endif
