/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* MAP_FIXED_NOREPLACE */
#include "sim/world/guest/library/mappings.h"

#include "sim/world/guest/load.h"

#include <errno.h>
#include <sys/mman.h>

#define BASE UINT64_C(0x300000000000)
#define RANGE_BYTES (UINT64_C(256) << 30)

enum { ALIGN = 64 << 10 }; /* A multiple of every page size. */

static uint64_t cursors[GUEST_MACHINES + 1];

/* Next fit. The kernel knows which pages the core has unmapped, so no list is kept here. */
void *guest_mappings_reserve(uint32_t number, size_t size)
{
    if (size == 0 || size > RANGE_BYTES) {
        return NULL;
    }
    uint64_t stride = (size + ALIGN - 1) / ALIGN * ALIGN;
    for (uint64_t tried = 0; tried < RANGE_BYTES; tried += stride) {
        uint64_t offset = cursors[number] + stride > RANGE_BYTES ? 0 : cursors[number];
        cursors[number] = offset + stride;
        void *pages = mmap((void *)(BASE + number * RANGE_BYTES + offset), size, PROT_NONE,
                           MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0);
        if (pages != MAP_FAILED) {
            return pages;
        }
        if (errno != EEXIST) {
            break;
        }
    }
    return NULL;
}

void guest_mappings_drop(uint32_t number)
{
    if (cursors[number] != 0) {
        (void)munmap((void *)(BASE + number * RANGE_BYTES), RANGE_BYTES);
        cursors[number] = 0;
    }
}
