/* Turns the reports of a preloaded AddressSanitizer into findings; see asan.h. The runtime would
 * otherwise end the worker, and with it the run's trace. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/library/asan.h"

#include <stdlib.h>

/* NOLINTBEGIN(bugprone-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp, bugprone-macro-parentheses) */
const char *__asan_default_options(void);
void __asan_on_error(void);

const char *__asan_default_options(void)
{
    return "halt_on_error=0:suppress_equal_pcs=0:detect_leaks=0:detect_stack_use_after_return=0:"
           "alloc_dealloc_mismatch=0:print_legend=0:print_summary=0";
}

void __asan_on_error(void)
{
    guest_asan_on_error();
}

/* Replaces a fatal report with the runtime's recoverable one, then aborts the step. */
#define REPORT(access, parameters, arguments)                                                                \
    __attribute__((weak)) void __asan_report_##access##_noabort parameters;                                  \
    void __asan_report_##access parameters;                                                                  \
    void __asan_report_##access parameters                                                                   \
    {                                                                                                        \
        __asan_report_##access##_noabort arguments;                                                          \
        guest_asan_raise();                                                                                  \
        abort();                                                                                             \
    }
#define REPORTS(size, parameters, arguments)                                                                 \
    REPORT(load##size, parameters, arguments) REPORT(store##size, parameters, arguments)

REPORTS(1, (void *address), (address))
REPORTS(2, (void *address), (address))
REPORTS(4, (void *address), (address))
REPORTS(8, (void *address), (address))
REPORTS(16, (void *address), (address))
REPORTS(_n, (void *address, size_t size), (address, size))
/* NOLINTEND(bugprone-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp, bugprone-macro-parentheses) */
