/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* dlinfo */
#include "sim/world/guest/library/coverage.h"

#include "sim/world/guest/library/statics.h"

#include <dlfcn.h>
#include <link.h>
#include <stddef.h>

typedef void (*destructor)(void);

static destructor write_counters;

/* libgcov links __gcov_dump only on request. Its destructor does the same, and has a reserved priority
 * that puts it first in the object's list, unless a sanitizer adds one too. */
void guest_coverage_open(void *object)
{
    struct link_map *map = NULL;
    write_counters = (destructor)(uintptr_t)dlsym(object, "__gcov_dump");
    if (write_counters || !dlsym(object, "__gcov_master") || dlsym(object, "__asan_init") ||
        dlinfo(object, RTLD_DI_LINKMAP, (void *)&map) != 0) {
        return;
    }
    for (const ElfW(Dyn) *entry = map->l_ld; entry->d_tag != DT_NULL; entry++) {
        if (entry->d_tag == DT_FINI_ARRAY) {
            write_counters = *(const destructor *)(map->l_addr + entry->d_un.d_ptr);
        }
    }
}

void guest_coverage_write(uint32_t number)
{
    if (write_counters) {
        guest_statics_enter(number);
        write_counters();
    }
}
