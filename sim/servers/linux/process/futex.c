/* Futexes. Waiters wake in order of arrival. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include <linux/futex.h>

static struct linux_thread *first_waiter(struct linux_thread *caller, uint64_t address, uint32_t bits)
{
    struct linux_thread *first = NULL;
    for (struct linux_thread *thread = caller->kernel->scheduler.threads; thread; thread = thread->next) {
        if (address != 0 && thread->wait.futex == address && (thread->wait.futex_bits & bits) &&
            thread->process->memory == caller->process->memory &&
            (!first || thread->wait.ticket < first->wait.ticket)) {
            first = thread;
        }
    }
    return first;
}

int linux_futex_wake(struct linux_thread *thread, uint64_t address, int count, uint32_t bits)
{
    int woken = 0;
    for (struct linux_thread *waiter; woken < count && (waiter = first_waiter(thread, address, bits));
         woken++) {
        waiter->wait.futex = 0;
        waiter->wait.is_done = true;
        linux_wake(waiter);
    }
    return woken;
}

/* Which pages processes share is unknown here. So a shared wake-up also reaches every shared waiter
 * of another process at the same offset in a page; callers must expect spurious wake-ups anyway. */
static void wake_other_processes(struct linux_thread *caller)
{
    for (struct linux_thread *thread = caller->kernel->scheduler.threads; thread; thread = thread->next) {
        if (thread->wait.futex != 0 && (thread->wait.futex - caller->arg[0].u64) % PAGE_SIZE == 0 &&
            !((thread->arg[1].i32 | caller->arg[1].i32) & FUTEX_PRIVATE_FLAG) &&
            thread->process->memory != caller->process->memory) {
            (void)linux_futex_wake(thread, thread->wait.futex, INT_MAX, UINT32_MAX);
        }
    }
}

static int compare_word(struct linux_thread *thread, uint32_t expected)
{
    uint32_t value;
    if (linux_copy_in(thread, thread->arg[0].u64, &value, sizeof value) < 0) {
        return -EFAULT;
    }
    return value == expected ? 0 : -EAGAIN;
}

static int64_t wait_on(struct linux_thread *thread, uint32_t bits, bool is_absolute)
{
    uint64_t timeout = thread->arg[3].u64;
    if (!thread->is_retry) {
        int error = is_absolute ? linux_timeout_at(thread, timeout, thread->arg[1].i32 & FUTEX_CLOCK_REALTIME)
                                : linux_timeout_after(thread, timeout, 1);
        error = error < 0 ? error : compare_word(thread, thread->arg[2].u32);
        if (error < 0) {
            return error;
        }
        thread->wait.futex = thread->arg[0].u64;
        thread->wait.futex_bits = bits;
        thread->wait.ticket = ++thread->kernel->scheduler.last_ticket;
    }
    return thread->wait.is_done
               ? 0
               : linux_block(thread, LINUX_WAITS, -ETIMEDOUT, timeout != 0 ? -EINTR : LINUX_INTERRUPTED);
}

static int64_t requeue(struct linux_thread *thread, bool compares)
{
    uint64_t from = thread->arg[0].u64;
    uint64_t to = thread->arg[4].u64;
    int error = compares ? compare_word(thread, thread->arg[5].u32) : 0;
    if (error < 0) {
        return error;
    }
    int woken = linux_futex_wake(thread, from, thread->arg[2].i32, UINT32_MAX);
    int moved = 0;
    for (struct linux_thread *waiter;
         from != to && moved < thread->arg[3].i32 && (waiter = first_waiter(thread, from, UINT32_MAX));
         moved++) {
        waiter->wait.futex = to;
    }
    return woken + moved;
}

int64_t linux_sys_futex(struct linux_thread *thread)
{
    int command = thread->arg[1].i32 & FUTEX_CMD_MASK;
    bool has_bits = command == FUTEX_WAIT_BITSET || command == FUTEX_WAKE_BITSET;
    uint32_t bits = has_bits ? thread->arg[5].u32 : UINT32_MAX;
    if (thread->arg[0].u64 % 4 != 0 || bits == 0) {
        return -EINVAL;
    }
    switch (command) {
    case FUTEX_WAIT:
    case FUTEX_WAIT_BITSET:
        return wait_on(thread, bits, has_bits);
    case FUTEX_WAKE:
    case FUTEX_WAKE_BITSET:
        wake_other_processes(thread);
        return linux_futex_wake(thread, thread->arg[0].u64, thread->arg[2].i32 < 1 ? 1 : thread->arg[2].i32,
                                bits);
    case FUTEX_REQUEUE:
    case FUTEX_CMP_REQUEUE:
        return requeue(thread, command == FUTEX_CMP_REQUEUE);
    default:
        return linux_unsupported(thread->kernel, ENOSYS, "futex operation %d", command);
    }
}
