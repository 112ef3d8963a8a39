/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* dladdr */
#include "sim/guest/library/source_location.h"

#include <dlfcn.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

void guest_place(const void *address, char *out, size_t size)
{
    Dl_info from = {0};
    Dl_info own = {0};
    (void)dladdr((const void *)(uintptr_t)guest_place, &own);
    if (dladdr(address, &from) == 0 || !from.dli_fname) {
        (void)snprintf(out, size, "an invalid code address");
        return;
    }
    const char *slash = strrchr(from.dli_fname, '/');
    const char *file = slash ? slash + 1 : from.dli_fname;
    if (from.dli_fbase == own.dli_fbase || strncmp(file, "libc.", 5) == 0 ||
        strncmp(file, "libmimalloc", 11) == 0) {
        (void)snprintf(out, size, "malloc, free, memcpy or a similar function");
    } else if (from.dli_sname) {
        (void)snprintf(out, size, "%.100s in %.100s", from.dli_sname, file);
    } else {
        (void)snprintf(out, size, "%.100s+0x%zx", file,
                       (size_t)((const char *)address - (const char *)from.dli_fbase));
    }
}
