/* Gives a core memory that is released with its incarnation; see interpose.c. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* mremap */
#include "sim/world/guest/library/current_step.h"
#include "sim/world/guest/library/mappings.h"
#include "sim/world/guest/library/memory.h"
#include "sim/world/guest/library/statics.h"

#include <errno.h>
#include <malloc.h>
#include <mimalloc.h>
#include <stdarg.h>
#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

/* A preloaded AddressSanitizer allocates inside the functions that it intercepts, so it must be the
 * simulator's allocator too. */
/* NOLINTBEGIN(bugprone-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp) */
__attribute__((weak)) void *__interceptor_malloc(size_t size);
__attribute__((weak)) void *__interceptor_calloc(size_t count, size_t size);
__attribute__((weak)) void *__interceptor_realloc(void *block, size_t size);
__attribute__((weak)) void *__interceptor_memalign(size_t alignment, size_t size);
__attribute__((weak)) size_t __interceptor_malloc_usable_size(const void *block);
__attribute__((weak)) void __interceptor_free(void *block);
/* NOLINTEND(bugprone-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp) */
#define HOST(name) (__interceptor_##name ? __interceptor_##name : mi_##name)

void *malloc(size_t size)
{
    const struct guest_within *inside = guest_within();
    return inside ? guest_memory_take(inside->number, size, 1) : HOST(malloc)(size);
}

void free(void *block)
{
    if (guest_memory_has(block)) {
        guest_memory_give(block);
    } else {
        HOST(free)(block);
    }
}

void *calloc(size_t count, size_t size)
{
    const struct guest_within *inside = guest_within();
    size_t all = 0;
    if (!inside) {
        return HOST(calloc)(count, size);
    }
    if (ckd_mul(&all, count, size)) {
        errno = ENOMEM;
        return NULL;
    }
    void *block = guest_memory_take(inside->number, all, 1);
    return block ? memset(block, 0, all) : NULL;
}

void *realloc(void *block, size_t size)
{
    const struct guest_within *inside = guest_within();
    if (!guest_memory_has(block) && !(inside && !block)) {
        return HOST(realloc)(block, size);
    }
    void *moved = malloc(size);
    if (moved && block) {
        size_t before = guest_memory_size(block);
        memcpy(moved, block, before < size ? before : size);
        free(block);
    }
    return moved;
}

void *aligned_alloc(size_t alignment, size_t size)
{
    const struct guest_within *inside = guest_within();
    return inside ? guest_memory_take(inside->number, size, alignment) : HOST(memalign)(alignment, size);
}

void *memalign(size_t alignment, size_t size)
{
    return aligned_alloc(alignment, size);
}

int posix_memalign(void **block, size_t alignment, size_t size)
{
    *block = aligned_alloc(alignment, size);
    return *block ? 0 : ENOMEM;
}

size_t malloc_usable_size(void *block)
{
    return guest_memory_has(block) ? guest_memory_size(block) : HOST(malloc_usable_size)(block);
}

/* mimalloc's versions of the following functions bypass malloc. */
void *reallocarray(void *block, size_t count, size_t size)
{
    size_t all = 0;
    if (ckd_mul(&all, count, size)) {
        errno = ENOMEM;
        return NULL;
    }
    return realloc(block, all);
}

void *valloc(size_t size)
{
    return aligned_alloc((size_t)getpagesize(), size);
}

static void *try_new_aligned(size_t size, size_t alignment)
{
    return aligned_alloc(alignment, size);
}

static void *try_new(size_t size)
{
    return malloc(size);
}

static void *new_aligned(size_t size, size_t alignment)
{
    void *block = aligned_alloc(alignment, size);
    if (!block) {
        abort();
    }
    return block;
}

static void *new_plain(size_t size)
{
    return new_aligned(size, _Alignof(max_align_t));
}

static void delete_any(void *block)
{
    free(block);
}

/* Defines a C++ operator and its array form by their mangled names. Unused trailing arguments are omitted. */
#define OPERATOR(single, array, function)                                                                    \
    extern __typeof__(function)(single) __attribute__((alias(#function))),                                   \
        (array) __attribute__((alias(#function)))

/* NOLINTBEGIN(bugprone-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp) */
OPERATOR(_Znwm, _Znam, new_plain);
OPERATOR(_ZnwmRKSt9nothrow_t, _ZnamRKSt9nothrow_t, try_new);
OPERATOR(_ZnwmSt11align_val_t, _ZnamSt11align_val_t, new_aligned);
OPERATOR(_ZnwmSt11align_val_tRKSt9nothrow_t, _ZnamSt11align_val_tRKSt9nothrow_t, try_new_aligned);
OPERATOR(_ZdlPv, _ZdaPv, delete_any);
OPERATOR(_ZdlPvm, _ZdaPvm, delete_any);
OPERATOR(_ZdlPvSt11align_val_t, _ZdaPvSt11align_val_t, delete_any);
OPERATOR(_ZdlPvmSt11align_val_t, _ZdaPvmSt11align_val_t, delete_any);
/* NOLINTEND(bugprone-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp) */

/* The simulator's own allocators also map memory during a step. */
static bool is_core(const void *caller)
{
    return guest_within() && guest_statics_is_core_code(caller);
}

void *mmap(void *address, size_t size, int protection, int flags, int file, off_t offset)
{
    if (size > 0 && (flags & (MAP_FIXED | MAP_FIXED_NOREPLACE)) == 0 &&
        is_core(__builtin_return_address(0))) {
        address = guest_mappings_reserve(guest_within()->number, size);
        flags |= MAP_FIXED;
        if (!address) {
            errno = ENOMEM;
            return MAP_FAILED;
        }
    }
    return (void *)syscall(SYS_mmap, address, size, protection, flags, file, offset);
}

void *mmap64(void *address, size_t size, int protection, int flags, int file, off64_t offset)
    __attribute__((alias("mmap")));

void *mremap(void *address, size_t size, size_t new_size, int flags, ...)
{
    va_list arguments;
    va_start(arguments, flags);
    void *target = flags & MREMAP_FIXED ? va_arg(arguments, void *) : NULL;
    va_end(arguments);
    if (flags == MREMAP_MAYMOVE && new_size > size && is_core(__builtin_return_address(0))) {
        target = guest_mappings_reserve(guest_within()->number, new_size);
        flags = target ? flags | MREMAP_FIXED : 0;
    }
    return (void *)syscall(SYS_mremap, address, size, new_size, flags, target);
}
