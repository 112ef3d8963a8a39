/* Memory for what outlives a run: plans, results, reports. Out of memory is an abort. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_MEMORY_H
#define SIM_CAMPAIGN_MEMORY_H

#include "sim/base/memory.h"

/* Bytes of this process that are in memory; 0 where nobody can tell. */
uint64_t campaign_memory_resident(void);
/* Room for one more of `size` bytes each in an array of `count`: the array, moved
 * when `count` has reached a power of two. */
void *campaign_grow(void *array, size_t count, size_t size);

#endif
