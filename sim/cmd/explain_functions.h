/* Finds the functions of a server that ran only in failing continuations. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_EXPLAIN_FUNCTIONS_H
#define SIM_CMD_EXPLAIN_FUNCTIONS_H

#include "sim/explain/explain.h"

/* Repeats a few of the explanation's runs with coverage, and fills `explanation->functions`. */
void cmd_explain_functions(struct explanation *explanation);

#endif
