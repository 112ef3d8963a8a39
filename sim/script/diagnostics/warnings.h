/* Non-fatal warnings about likely mistakes, printed before a scenario runs. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_DIAGNOSTICS_WARNINGS_H
#define SIM_SCRIPT_DIAGNOSTICS_WARNINGS_H

#include "sim/script/script.h"

#include <stdio.h>

/* Print a line per undefined name, suspicious duration and duplicate scenario name. */
void script_doubt(const struct script_file *file, FILE *out);

#endif
