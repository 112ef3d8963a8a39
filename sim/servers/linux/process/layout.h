/* Which addresses of a process are in use. Faultline places every mapping itself, because the
 * host's choice depends on its kernel version and settings. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_PROCESS_LAYOUT_H
#define SIM_SERVERS_LINUX_PROCESS_LAYOUT_H

#include "sim/servers/linux/host/addresses.h"

#include <stdbool.h>

struct linux_region {
    uint64_t start;
    uint64_t end;
    int protection; /* PROT_READ and so on. */
    bool is_shared;
    bool has_file; /* Some part of it may map a file. */
};

/* A zeroed layout is empty. */
struct linux_layout {
    struct linux_region *regions; /* Ascending and disjoint; equal neighbours are merged. */
    uint32_t count;
    uint32_t capacity;
    uint64_t change_count;
    uint64_t heap_start;
    uint64_t heap_end; /* The program break. */
    uint64_t drop;     /* 0, or LINUX_SANITIZER_DROP. */
};

static inline uint64_t linux_stack_end(const struct linux_layout *layout)
{
    return LINUX_STACK_END - layout->drop;
}

static inline uint64_t linux_mappings_end(const struct linux_layout *layout)
{
    return LINUX_MAPPINGS_END - layout->drop;
}

static inline uint64_t linux_page_up(uint64_t address)
{
    return (address + PAGE_SIZE - 1) & PAGE_MASK;
}

void linux_layout_copy(struct linux_layout *layout, const struct linux_layout *from);
void linux_layout_release(struct linux_layout *layout);

/* Replaces whatever the range held. */
void linux_layout_add(struct linux_layout *layout, struct linux_region region);
void linux_layout_remove(struct linux_layout *layout, uint64_t start, uint64_t end);
void linux_layout_protect(struct linux_layout *layout, uint64_t start, uint64_t end, int protection);

/* The region that holds the address, or NULL. Valid until the next change. */
const struct linux_region *linux_layout_find(const struct linux_layout *layout, uint64_t address);
/* Is the range unmapped, and not reserved for Faultline or the host? */
bool linux_layout_is_free(const struct linux_layout *layout, uint64_t start, uint64_t size);
/* The highest free range that ends at or below `limit`, as Linux searches; 0 if there is none. */
uint64_t linux_layout_place(const struct linux_layout *layout, uint64_t size, uint64_t limit);

#endif
