/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/simplifications.h"

#include "sim/servers/linux/kernel.h"

void linux_simplifications_add(struct linux_kernel *kernel, enum linux_simplification simplification)
{
    uint32_t *touched = &kernel->differences.simplifications;
    static_assert(LINUX_SIMPLIFICATION_COUNT <= 8 * sizeof *touched, "each has a bit");
    *touched |= UINT32_C(1) << simplification;
}

static bool is_enforced(uint32_t limit)
{
    return limit == RLIMIT_NOFILE || limit == RLIMIT_FSIZE || limit == RLIMIT_AS ||
           limit == RLIMIT_SIGPENDING;
}

void linux_simplifications_see_call(const struct linux_thread *thread)
{
    enum linux_simplification touched;
    const union linux_argument *arg = thread->arg;
    switch (thread->call) {
    case SYS_clock_gettime:
        if (!linux_is_cpu_clock(arg[0].i32)) {
            return;
        }
        touched = thread->repeat_count > 0 ? LINUX_SIMPLE_TIMED_COMPUTATION : LINUX_SIMPLE_CPU_CLOCK;
        break;
    case SYS_setrlimit:
    case SYS_prlimit64:
        arg += thread->call == SYS_prlimit64;
        if (arg[1].u64 == 0 || is_enforced(arg[0].u32)) {
            return;
        }
        touched = LINUX_SIMPLE_LIMIT;
        break;
    case SYS_getrusage:
    case SYS_times:
        touched = LINUX_SIMPLE_USAGE;
        break;
    case SYS_alarm:
    case SYS_setitimer:
    case SYS_timer_settime:
        touched = LINUX_SIMPLE_TIMER;
        break;
    case SYS_sysinfo:
        touched = LINUX_SIMPLE_FREE_MEMORY;
        break;
    case SYS_mincore:
    case SYS_mlock:
    case SYS_mlockall:
    case SYS_fadvise64:
    case SYS_readahead:
        touched = LINUX_SIMPLE_PAGING;
        break;
    case SYS_sched_setaffinity:
    case SYS_sched_setscheduler:
    case SYS_setpriority:
        touched = LINUX_SIMPLE_SCHEDULING;
        break;
    case SYS_seccomp:
        touched = LINUX_SIMPLE_FILTER;
        break;
    case SYS_shmget:
    case SYS_semget:
        touched = LINUX_SIMPLE_IPC;
        break;
    case SYS_io_submit:
        touched = LINUX_SIMPLE_AIO;
        break;
    default:
        return;
    }
    linux_simplifications_add(thread->kernel, touched);
}

/* A watchdog leaves a test seconds. A shorter alarm was meant to ring, but computation takes no time here. */
void linux_simplifications_see_end(const struct linux_process *process)
{
    const struct linux_timer *alarm = &process->alarm;
    bool is_imminent =
        alarm->deadline_ns != 0 && alarm->deadline_ns < process->kernel->clock_ns + 100 * LINUX_MS;
    if (is_imminent && alarm->expired_count == 0) {
        linux_simplifications_add(process->kernel, LINUX_SIMPLE_MISSED_ALARM);
    }
}
