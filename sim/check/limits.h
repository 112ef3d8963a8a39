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

/* Rare states: situations that a safety argument depends on. A checker can hold only because no run got there, so a
 * campaign counts the runs that reach each, and names those that none did. A state is a count (check_tally) of 0 or 1. */
enum { CHECK_STATE_NAME_MAX = 200 };

/* With false, it only makes the state known to the reports. Its cost is linear in the number of the run's counts. */
void check_state(struct check *check, const char *name, bool is_reached);

#endif
