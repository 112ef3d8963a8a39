/* Limits of the checkers that concern one machine. check.h has the others. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_LIMITS_H
#define SIM_CHECK_LIMITS_H

#include "sim/check/check.h"

/* As check_limit. The console names the first machine of each limit. */
void check_limit_on(struct check *check, const char *machine, enum check_limit_kind kind, uint64_t checkers,
                    const char *format, ...) __attribute__((format(printf, 5, 6)));

#endif
