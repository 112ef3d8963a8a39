/* Says in plain words what the checkers verify. The console's default layout uses these words, and -v the checkers' names.
 *
 * Each checker belongs to one subject, such as Raft's safety. A subject counts as checked once one of its checkers has
 * had something to examine; the exemptions say where a check was weakened. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_CHECKED_H
#define SIM_CAMPAIGN_CHECKED_H

#include "sim/campaign/checkers.h"
#include "sim/campaign/statistics/tally.h"

/* Returns a text such as "linearizability, durability and leases", or "". */
const char *campaign_checked_subjects(uint64_t checkers, char out[CAMPAIGN_CHECKERS_TEXT_MAX]);
/* The checkers that ran, and had something to examine. */
uint64_t campaign_checkers_exercised(const struct campaign_tally *tally);
/* Prints the line "checked: …", unless no checker had anything to examine. */
void campaign_checked_print(FILE *out, const struct campaign_tally *tallies, size_t tally_count);

#endif
