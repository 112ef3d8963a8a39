/* What a campaign's runs did, as opposed to what they found: faults by kind, and other evidence. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_COUNTS_H
#define SIM_CAMPAIGN_COUNTS_H

#include "sim/campaign/evidence.h"

#include <stdio.h>

enum { CAMPAIGN_FAULT_KINDS_MAX = 48, CAMPAIGN_COUNT_LINES_MAX = 32 };

struct campaign_fault_count {
    const char *kind; /* Borrowed from the tallies. */
    uint64_t count;
};

struct campaign_count_lines {
    size_t count;
    char items[CAMPAIGN_COUNT_LINES_MAX][SCRIPT_TEXT_MAX];
};

/* The kinds that took effect. Returns how many there are. */
size_t campaign_fault_counts(const struct campaign_tally *tallies, size_t tally_count,
                             struct campaign_fault_count out[CAMPAIGN_FAULT_KINDS_MAX]);
/* Of all kinds. */
uint64_t campaign_fault_sum(const struct campaign_tally *tallies, size_t tally_count);
/* Was --plant given, and did no run plant a failure? */
bool campaign_lacks_plants(const struct campaign_tally *tallies, size_t tally_count);
uint64_t campaign_exempt_operations(const struct campaign_tally *tally);
/* Prints "operations: 9 recorded, 9 checked, 0 exempt" after `indent`, unless there were none. */
void campaign_operations_print(FILE *out, const char *indent, const struct campaign_tally *tally);
/* The sentences that reports show. */
void campaign_count_lines(const struct campaign_tally *tallies, size_t tally_count,
                          struct campaign_count_lines *out);
void campaign_counts_print(FILE *out, const struct campaign_tally *tallies, size_t tally_count);
/* Of those lines, the warnings; and if asked for, the faults and assertions in brief. */
void campaign_counts_print_short(FILE *out, const struct campaign_tally *tallies, size_t tally_count,
                                 bool with_totals);
/* Of those lines, only the one that names the unchecked objectives, for a short report. */
void campaign_objectives_print(FILE *out, const struct campaign_tally *tallies, size_t tally_count);

#endif
