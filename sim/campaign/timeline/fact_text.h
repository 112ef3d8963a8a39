/* Puts the facts of a trail into words. No sentence says more than that a value was found, or was not. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_FACT_TEXT_H
#define SIM_CAMPAIGN_TIMELINE_FACT_TEXT_H

#include "sim/world/trace/trail.h"

enum { CAMPAIGN_FACT_BYTES = 640 };

struct campaign_clause {

    const struct sim_followed_write *write;
    const struct sim_fact *fact;
    bool is_plural;              /* Several members are its subject. */
    bool is_continued;           /* An earlier clause has named the value. */
    const struct sim_fact *twin; /* Or NULL. The same fact, with another peer. */
};

void campaign_clause_append(char text[CAMPAIGN_FACT_BYTES], struct campaign_clause clause);

#endif
