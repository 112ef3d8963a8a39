/* Mistakes that the syntax tree shows, and that are found before anything runs. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_STRICT_LINT_H
#define SIM_SCRIPT_STRICT_LINT_H

#include "sim/script/state.h"
#include "sim/script/syntax/tree.h"

#include <stdio.h>

/* The first mistake becomes `error`. With `out`, guesses are printed as warnings. */
struct script_lint {
    FILE *out;
    const struct script_sources *sources;
    const struct script_source *source; /* That is being read. */
    const bool *unchecked_lines;        /* Of the main file, for `strict = false`. May be NULL. */
    char error[SCRIPT_TEXT_MAX];
};

void script_lint_report(struct script_lint *lint, const char *path, uint32_t line, const char *format, ...)
    __attribute__((format(printf, 4, 5)));

/* For what may be no mistake. It is only ever a warning. */
void script_lint_guess(struct script_lint *lint, uint32_t line, const char *text);

/* Each of these examines one node of the lint's source. */

/* The value of a NUMBER. */
double script_lint_number(const struct script_node *node);
/* Finds assertions and bounds that hold whatever the values are, keys that replace others, and loops that never run. */
void script_lint_vacuous(struct script_lint *lint, const struct script_node *node);
/* units.c: finds durations that lack their unit. */
void script_lint_units(struct script_lint *lint, const struct script_node *node);
/* discarded.c: finds deadlines and comparisons whose result is discarded, and assertions that nothing can reach. */
void script_lint_discarded(struct script_lint *lint, const struct script_node *node);

/* The value that a TABLE gives to `key =`; NULL if there is none, or the node is no table. */
const struct script_node *script_lint_field(const struct script_node *table, const char *key);
/* Visits the nodes of all sources, and returns the first that matches, or NULL. */
const struct script_node *script_lint_find(const struct script_lint *lint,
                                           bool (*matches)(const struct script_node *node,
                                                           struct base_bytes name),
                                           struct base_bytes name);

/* diagnostics/warnings.c: returns false if the file has any such mistake. */
bool script_lint_strict(const struct script_file *file, char error[SCRIPT_TEXT_MAX]);

#endif
