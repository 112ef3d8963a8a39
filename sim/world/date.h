/* The date at which the wall clocks of a server's machines start. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_DATE_H
#define SIM_WORLD_DATE_H

#include <stdbool.h>
#include <stdint.h>

#define SIM_DATE_EXPECTED "a date from 1971 to 2200, such as \"2026-02-28\" or \"2026-02-28T23:59:50Z\""

/* Nanoseconds since 1970. The empty text is 2024-01-01. Returns false for anything but SIM_DATE_EXPECTED. */
bool sim_date_parse(const char *text, int64_t *out);

#endif
