/* Candidates that begin with the same acts, as one script. It performs those acts, calls branch_point(), and continues
 * with the candidate of the number that this returns. Each sees exactly the calls of its own script. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SHRINK_FAMILY_H
#define SIM_SHRINK_FAMILY_H

#include "sim/shrink/schedule.h"

enum { CAMPAIGN_FAMILY_MAX = 8 };

struct campaign_family {
    struct campaign_schedule members[CAMPAIGN_FAMILY_MAX];
    size_t count;
    size_t shared_count; /* Of acts. */
};

/* Takes the schedule. Returns false instead if too little would be left to share. */
bool campaign_family_add(struct campaign_family *family, const struct campaign_schedule *schedule);
/* Appends the lenient script of two or more candidates. */
void campaign_family_print(const struct campaign_family *family, const char *name, struct base_buffer *out);
void campaign_family_release(struct campaign_family *family);

#endif
