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

/* What reports call a group of checkers, and --checks accepts for it. */
struct check_topic {
    uint64_t checkers;
    const char *words;
    uint64_t
        implied_by; /* A list omits this topic beside one of these checkers, whose own topic covers it. */
    bool is_minor;  /* The line "checked:" omits it, to stay one line. */
};

enum { CHECK_TOPIC_COUNT = 20 };
extern const struct check_topic check_topics[CHECK_TOPIC_COUNT];

/* Parses a list as described in scenarios/manual/reference/checkers.md. On failure, writes the reason to `error`. */
bool check_selection_parse(const char *text, struct check_selection *out, char *error, size_t size);

#endif
