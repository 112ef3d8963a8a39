/* `faultline help reference`: the Lua API as Markdown lists. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_REFERENCE_H
#define SIM_SCRIPT_REFERENCE_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

struct script_api_line;

void script_reference(FILE *out);
/* The options that stand below a call. */
const struct script_api_line *script_reference_options(const struct script_api_line *call, uint32_t *count);
/* Whether that group of options is the value of another option, and so has its own section. */
bool script_reference_is_table(const char *name);
/* "a table: {every=, timeout=}", for an error about the option with that name; "a table" if its fields are not fixed. */
void script_reference_describe_table(const char *name, char *out, size_t size);

#endif
