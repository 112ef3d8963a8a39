/* What a file says and its author may not have meant: said before anything runs, and
 * nothing is refused for it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_DIAGNOSTICS_WARNINGS_H
#define SIM_SCRIPT_DIAGNOSTICS_WARNINGS_H

#include "sim/script/script.h"

#include <stdio.h>

/* A line each: names that nothing defines, durations without a unit that are seconds
 * where milliseconds are usual, two scenarios of one name. */
void script_doubt(const struct script_file *file, FILE *out);
/* May a file ask for a parameter of this name? Names can be put together, and stand in tables. */
bool script_may_ask(const struct script_file *file, const char *param);

#endif
