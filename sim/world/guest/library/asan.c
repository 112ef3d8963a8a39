/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/library/asan.h"

#include "sim/world/guest/library/current_step.h"
#include "sim/world/guest/library/memory.h"
#include "sim/world/guest/library/statics.h"

#include <execinfo.h>
#include <stdio.h>
#include <string.h>

/* NOLINTBEGIN(bugprone-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp) */
__attribute__((weak)) void __asan_poison_memory_region(const volatile void *address, size_t size);
__attribute__((weak)) void __asan_unpoison_memory_region(const volatile void *address, size_t size);
__attribute__((weak)) void *__asan_region_is_poisoned(void *address, size_t size);
__attribute__((weak)) const char *__asan_get_report_description(void);
__attribute__((weak)) void *__asan_get_report_address(void);
__attribute__((weak)) void __asan_set_error_report_callback(void (*callback)(const char *report));
__attribute__((weak)) void __sanitizer_symbolize_pc(void *pc, const char *format, char *out, size_t size);
/* NOLINTEND(bugprone-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp) */

/* A step's first error. */
static struct {
    uint64_t step;
    const char *kind;
    void *caller;
} error;

static bool was_inside;

bool guest_asan_is_loaded(void)
{
    return __asan_poison_memory_region != NULL;
}

bool guest_asan_has_poison(void *address, size_t size)
{
    return guest_asan_is_loaded() && __asan_region_is_poisoned(address, size) != NULL;
}

void guest_asan_poison(const void *address, size_t size)
{
    if (guest_asan_is_loaded()) {
        __asan_poison_memory_region(address, size);
    }
}

void guest_asan_unpoison(const void *address, size_t size)
{
    if (guest_asan_is_loaded()) {
        __asan_unpoison_memory_region(address, size);
    }
}

static void *innermost_core_frame(void)
{
    enum { FRAMES = 32 };
    void *frames[FRAMES];
    int count = backtrace(frames, FRAMES);
    for (int i = 0; i < count; i++) {
        if (guest_statics_is_core_code(frames[i])) {
            return frames[i];
        }
    }
    return NULL;
}

static void on_reported(const char *report)
{
    (void)report;
    guest_within_resume(was_inside);
}

void guest_asan_on_error(void)
{
    was_inside = guest_within_suspend(); /* The symbolizer opens files. */
    __asan_set_error_report_callback(on_reported);
    if (error.step == guest_within_serial()) {
        return;
    }
    const void *address = __asan_get_report_address();
    error.step = guest_within_serial();
    error.caller = innermost_core_frame();
    error.kind = __asan_get_report_description();
    if (guest_memory_has(address) && strcmp(error.kind, "use-after-poison") == 0) {
        error.kind = guest_memory_is_freed(address) ? "heap-use-after-free" : "heap-buffer-overflow";
    }
}

void guest_asan_raise(void)
{
    if (!error.caller || error.step != guest_within_serial()) {
        return;
    }
    char place[220];
    char text[300];
    guest_within_leave();
    __sanitizer_symbolize_pc(error.caller, "%f at %S", place, sizeof place);
    (void)snprintf(text, sizeof text, "AddressSanitizer: %s in %s", error.kind, place);
    error.caller = NULL;
    guest_within_broken(text);
}
