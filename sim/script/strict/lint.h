/* Mistakes that follow from Lua's syntax alone, and are found before anything runs. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_STRICT_LINT_H
#define SIM_SCRIPT_STRICT_LINT_H

#include "sim/script/state.h"

#include <stdio.h>

/* With `out`, each is printed as a warning. Otherwise the first becomes `error`. */
struct script_lint {
    FILE *out;
    char error[SCRIPT_TEXT_MAX];
};

void script_lint_report(struct script_lint *lint, const char *path, uint32_t line, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
/* Finds assertions that are true whatever the values are. */
void script_lint_assertions(struct script_lint *lint, const struct script_source *source);
/* discarded.c: finds deadlines and comparisons whose result is discarded. */
void script_lint_discarded(struct script_lint *lint, const struct script_sources *sources,
                           const struct script_source *source);
/* diagnostics/warnings.c: returns false if the file is strict, and has any such mistake. */
bool script_lint_strict(const struct script_file *file, char error[SCRIPT_TEXT_MAX]);

#endif
