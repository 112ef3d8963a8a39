/* `faultline help reference`: the Lua API as Markdown lists. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_REFERENCE_H
#define SIM_SCRIPT_REFERENCE_H

#include <stdio.h>

void script_reference(FILE *out);

#endif
