/* Address space for a core's own mmap calls. Each machine has a fixed range, so that addresses are
 * deterministic and one munmap releases everything. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_LIBRARY_MAPPINGS_H
#define SIM_WORLD_GUEST_LIBRARY_MAPPINGS_H

#include <stddef.h>
#include <stdint.h>

/* Reserves pages for the caller to map over. Returns NULL if the range is full. */
void *guest_mappings_reserve(uint32_t number, size_t size);
void guest_mappings_drop(uint32_t number);

#endif
