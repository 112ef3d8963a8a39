/* Reduces a history of registers that is not linearizable to a few operations that contradict each other. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_WITNESS_H
#define SIM_CHECK_HISTORIES_WITNESS_H

#include "sim/check/histories/linear.h"

/* Returns their slots in ascending order, in an array that the caller frees. They include `culprit`, as check_linear
 * found it, and `cited`, which may be CHECK_NEVER. The recording must have no appends. */
uint32_t *check_linear_witness(const struct check_recording *recording, uint32_t culprit, uint32_t cited,
                               uint32_t *count);

#endif
