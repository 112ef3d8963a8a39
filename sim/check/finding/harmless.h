/* The violations of `history` that mislead no checker afterwards, so that accepting one disables none. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_FINDING_HARMLESS_H
#define SIM_CHECK_FINDING_HARMLESS_H

#include "sim/check/finding/finding.h"
#include "sim/check/signature.h"

#include <string.h>

#define CHECK_STALE_COMPARISON "stale read in a transaction that only compares"

static inline bool check_finding_is_harmless(const struct check_finding *finding)
{
    const char *rule = finding->rule;
    return rule && (strcmp(rule, CHECK_OMITTED_LEASE) == 0 || strcmp(rule, CHECK_STALE_COMPARISON) == 0);
}

#endif
