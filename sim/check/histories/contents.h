/* Checks what the replies of a store with revisions say about its keys. revisions.c checks their times. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_CONTENTS_H
#define SIM_CHECK_HISTORIES_CONTENTS_H

#include "sim/check/histories/revisions.h"

/* An acknowledged call and what it is ordered by; ties go by its place in the history. */
struct check_place {
    int64_t revision;
    uint32_t order; /* Within a revision: writes, revocations, reads. */
    uint32_t call;
};

/* `places` are sorted. */
struct check_revised_result check_contents(const struct check_revisions *revisions,
                                           const struct check_place *places, uint32_t count);

#endif
