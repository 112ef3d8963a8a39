/* Ties thread-specific data and exit handlers to a core's incarnation; see interpose.c. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* RTLD_NEXT */
#include "sim/world/guest/library/current_step.h"
#include "sim/world/guest/library/next_symbol.h"
#include "sim/world/guest/library/statics.h"
#include "sim/world/guest/library/thread_keys.h"

#include <errno.h>
#include <pthread.h>

/* Allocators and sanitizers use their own keys during a step. */
#define IS_CORE() (guest_within() && guest_statics_is_core_code(__builtin_return_address(0)))

int pthread_key_create(pthread_key_t *key, void (*destroy)(void *))
{
    static __typeof__(pthread_key_create) *next;
    if (IS_CORE()) {
        return guest_thread_key_create(guest_within()->number, key) ? 0 : EAGAIN;
    }
    next = next ? next : NEXT(pthread_key_create);
    return next(key, destroy);
}

int pthread_key_delete(pthread_key_t key)
{
    static __typeof__(pthread_key_delete) *next;
    if (IS_CORE()) {
        guest_thread_key_delete(guest_within()->number, key);
        return 0;
    }
    next = next ? next : NEXT(pthread_key_delete);
    return next(key);
}

void *pthread_getspecific(pthread_key_t key)
{
    static __typeof__(pthread_getspecific) *next;
    if (IS_CORE()) {
        const void **slot = guest_thread_key_value(guest_within()->number, key);
        return slot ? (void *)(uintptr_t)*slot : NULL;
    }
    next = next ? next : NEXT(pthread_getspecific);
    return next(key);
}

int pthread_setspecific(pthread_key_t key, const void *value)
{
    static int (*next)(pthread_key_t, const void *);
    if (IS_CORE()) {
        const void **slot = guest_thread_key_value(guest_within()->number, key);
        if (slot) {
            *slot = value;
        }
        return slot ? 0 : EINVAL;
    }
    next = next ? next : NEXT(pthread_setspecific);
    return next(key, value);
}

/* A member never runs destructors: its objects are gone long before the simulator exits. */
/* NOLINTBEGIN(bugprone-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp) */
int __cxa_thread_atexit_impl(void (*destroy)(void *), void *object, void *module);
int __cxa_thread_atexit_impl(void (*destroy)(void *), void *object, void *module)
{
    static __typeof__(__cxa_thread_atexit_impl) *next;
    if (guest_within()) {
        return 0;
    }
    next = next ? next : NEXT(__cxa_thread_atexit_impl);
    return next(destroy, object, module);
}

int __cxa_atexit(void (*destroy)(void *), void *object, void *module);
int __cxa_atexit(void (*destroy)(void *), void *object, void *module)
{
    static __typeof__(__cxa_atexit) *next;
    if (guest_within()) {
        return 0;
    }
    next = next ? next : NEXT(__cxa_atexit);
    return next(destroy, object, module);
}

/* NOLINTEND(bugprone-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp) */
