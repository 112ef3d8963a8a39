/* Holds threads as they return from system calls, in programs whose lines are unknown.
 *
 * The C library makes each call from one instruction, so that does not tell a program's uses of it apart. The depth of the
 * stack mostly does, and does not depend on where the stack or the libraries are. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/process/holds.h"

bool linux_call_sites_maybe_hold(struct linux_thread *thread)
{
    struct linux_kernel *kernel = thread->kernel;
    const struct linux_passer passer = {thread->process, (uint64_t)thread->tid};
    bool has_returned = thread->is_after_call;
    thread->is_after_call = false;
    if (!linux_has_call_sites(thread) || linux_tracee_is_ahead(linux_tracee_of(thread))) {
        return false;
    }

    if (thread->held_site) {
        bool is_waiter = false;
        uint64_t remaining_ns = linux_holds_remaining(kernel, thread->held_site, passer, &is_waiter);
        if (remaining_ns > 0) {
            linux_deschedule(thread, remaining_ns);
            return true;
        }
        thread->held_site = NULL;
    }

    const char *name = has_returned ? linux_call_name(thread->call) : NULL;
    if (!name) {
        return false;
    }

    const struct linux_site_host *host = &kernel->lock_sites->host;
    uint64_t depth = thread->first_stack - thread->context.registers.rsp;
    struct linux_site_state *site = host->call_site(host->context, name, thread->call, depth);
    uint64_t hold_ns = 0;
    if (site->is_point) {
        site->is_passed = true;
        hold_ns = linux_holds_pass_point(kernel, site, passer);
    }
    if (hold_ns == 0 && linux_holds_pass(kernel, site, passer, true) == LINUX_PASS_WAITS) {
        hold_ns = site->hold.hold_ns;
    }
    if (hold_ns == 0) {
        return kernel->scheduler
            .is_interrupted; /* A fault of the callback precedes the thread's next step. */
    }
    thread->held_site = site->description;
    linux_deschedule(thread, hold_ns);
    return true;
}
