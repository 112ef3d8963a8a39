/* `survival`: a current member does not exit on its own if its disk suffered only crashes and power losses
 * (core/member/README.md §2.5). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_LIVENESS_SURVIVAL_H
#define SIM_CHECK_LIVENESS_SURVIVAL_H

#include "sim/check/check.h"

struct check_member;

void check_survival_stopped(struct check *check, uint64_t now, struct check_member *member,
                            const struct check_stop *stop);

#endif
