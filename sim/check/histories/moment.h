/* Times in a recorded history: numbers of any origin and unit, or dates. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_MOMENT_H
#define SIM_CHECK_HISTORIES_MOMENT_H

#include "core/base/bytes.h"

#include <stdbool.h>
#include <stdint.h>

struct check_moment {
    int64_t whole;
    uint32_t billionths;
};

/* Returns false if it is not a time. Larger numbers saturate at INT64_MAX. */
bool check_moment_read(struct base_bytes text, struct check_moment *moment);
/* <0, 0, >0. */
int check_moment_compare(struct check_moment a, struct check_moment b);

#endif
