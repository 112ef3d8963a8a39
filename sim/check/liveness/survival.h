/* The judge of members that stop by themselves: none does so whose disk suffered nothing
 * worse than crashes and power losses, and who still belongs to its cluster
 * (core/member/README.md §2.5). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_LIVENESS_SURVIVAL_H
#define SIM_CHECK_LIVENESS_SURVIVAL_H

#include "sim/check/check.h"

struct check_member;

void check_survival_stopped(struct check *check, uint64_t now, struct check_member *member,
                            const struct check_stop *stop);

#endif
