/* Compares a replay with the run that its command line describes. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_RECORDED_H
#define SIM_CMD_RECORDED_H

#include "sim/cmd/plan.h"

#include <stdio.h>

/* clang-format off */
#define CMD_RECORDED \
    {"--preempt", "MARKS", "busy loops in which to preempt a server's threads", \
     cmd_recorded_set_marks, "marks from a replay line, such as server:0x401000@1500000"}, \
    {"--digest", "HEX", "the digest that the run must have; only replay and debug check it", \
     cmd_recorded_set_digest, "32 hexadecimal digits"}, \
    {"--inputs", "WORD", "hashes of the recorded run's host files, to name what differs", \
     cmd_recorded_set_inputs, "the word from a replay line"}
/* clang-format on */

/* The target is a struct cmd_plan. */
bool cmd_recorded_set_digest(void *target, const char *value);
bool cmd_recorded_set_inputs(void *target, const char *value);
bool cmd_recorded_set_marks(void *target, const char *value);
/* Call right after the run. Prints what differs, and returns false if the digest does. */
bool cmd_recorded_compare(const struct cmd_plan *plan, const struct script_outcome *outcome, FILE *out);

#endif
