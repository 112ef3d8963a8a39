/* Members are numbered from 1. A set of them is a uint64_t, with bit n - 1 for member n. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_RULES_MEMBER_SET_H
#define SIM_WORLD_ENDING_RULES_MEMBER_SET_H

#include "sim/world/options.h"

static inline uint64_t ending_bit(uint32_t member)
{
    return UINT64_C(1) << (member - 1);
}

#endif
