/* Ways to limit the checkers that are not installed for users. check.h has the others. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_LIMITS_H
#define SIM_CHECK_LIMITS_H

#include "sim/check/check.h"

/* As check_limit. The console names the first machine of each limit. */
void check_limit_on(struct check *check, const char *machine, enum check_limit_kind kind, uint64_t checkers,
                    const char *format, ...) __attribute__((format(printf, 5, 6)));
/* Sets the options `is_exceeded` and `is_lossy` for the rest of the run, if they are true. */
void check_widen_tolerance(struct check *check, bool is_exceeded, bool is_lossy);
/* A member never applies the entries in a snapshot that it installs, so its pending writes may time out. */
void check_calm_installed(struct check *check, uint32_t member);

#endif
