/* Saves the counters of a core built with `gcc --coverage`. They are static variables, so each
 * incarnation has its own, and they would be lost with it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_LIBRARY_COVERAGE_H
#define SIM_WORLD_GUEST_LIBRARY_COVERAGE_H

#include <stdint.h>

/* `object` is a handle from dlopen. */
void guest_coverage_open(void *object);
/* Adds a machine's counts to the .gcda files. Only the first call per incarnation has an effect. */
void guest_coverage_write(uint32_t number);

#endif
