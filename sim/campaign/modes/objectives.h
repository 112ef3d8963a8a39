/* The objectives of a described cluster (sim/script/cluster/objectives.c), as reports name them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_MODES_OBJECTIVES_H
#define SIM_CAMPAIGN_MODES_OBJECTIVES_H

#include "sim/campaign/modes/measured.h"
#include "sim/campaign/modes/table.h"

enum campaign_objective_id {
    CAMPAIGN_OBJECTIVE_ELECTION_RATE,
    CAMPAIGN_OBJECTIVE_ELECTIONS,
    CAMPAIGN_OBJECTIVE_WRITE_GAP,
    CAMPAIGN_OBJECTIVE_READ_GAP,
    CAMPAIGN_OBJECTIVE_RECOVERY,
    CAMPAIGN_OBJECTIVE_LATENCY,
    CAMPAIGN_OBJECTIVE_CONTROLLERS,
    CAMPAIGN_OBJECTIVE_COUNT
};

struct campaign_objective {
    const char *name;         /* In a description, and of its metric. */
    const char *other_metric; /* That the same limit bounds in some scenarios, or NULL. */
    const char *label;
    struct campaign_amount (*format)(double value);
    enum campaign_column column; /* CAMPAIGN_COLUMN_COUNT if the table has none for it. */
};

extern const struct campaign_objective campaign_objectives[CAMPAIGN_OBJECTIVE_COUNT];

/* "9 a day", with two significant digits. */
struct campaign_amount campaign_per_day(double rate);
struct campaign_amount campaign_two_digits(double value);
/* "4.2 ms" or "1.3 s" */
struct campaign_amount campaign_duration(double seconds);

/* The scenario's tightest bound for that objective, or NULL. */
const struct script_expect *campaign_objective_bound(const struct campaign_tally *tally,
                                                     const struct campaign_objective *objective);
/* Has a run exceeded that bound? */
bool campaign_objective_is_missed(const struct campaign_tally *tally,
                                  const struct campaign_objective *objective);

#endif
