/* The argument of --checks: which checkers the user enables and disables. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_SELECTION_H
#define SIM_CHECK_SELECTION_H

#include "sim/check/check.h"

/* Sets of checkers. All zero is the default: everything that the target supports. */
struct check_selection {
    uint64_t off;
    uint64_t forced; /* Enabled even if a scenario disables them. */
    uint64_t named;  /* Enabled by name, so the target must support them. */
    uint64_t client_side;
    const struct check_known *known; /* Accepted findings; borrowed, may be NULL. */
};

/* Parses a list as described in scenarios/manual/checkers.md. On failure, writes the reason to `error`. */
bool check_selection_parse(const char *text, struct check_selection *out, char *error, size_t size);

#endif
