/* Warns of what a verdict assumes about a history: the meanings of its errors, and the units of its times. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_DOUBTS_H
#define SIM_CHECK_HISTORIES_DOUBTS_H

#include "sim/check/histories/import.h"

/* For a text that has been imported without an error. */
void check_doubts_print(const char *path, const struct check_text *text);

#endif
