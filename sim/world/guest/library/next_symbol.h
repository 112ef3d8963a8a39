/* Finds the C library function that an interposed one replaces. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_LIBRARY_NEXT_SYMBOL_H
#define SIM_WORLD_GUEST_LIBRARY_NEXT_SYMBOL_H

#include <dlfcn.h>
#include <stdint.h>
#include <stdlib.h>

#define NEXT(name) ((__typeof__(&(name)))(uintptr_t)next_of(#name))

static inline void *next_of(const char *name)
{
    void *next = dlsym(RTLD_NEXT, name);
    if (!next) {
        abort();
    }
    return next;
}

#endif
