/* What a process sets about itself and reads back: prctl(2), capabilities(7) and sched(7), for a user
 * without privileges. Only the thread's name, the death signal and the subreaper have an effect. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include <linux/capability.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <sys/prctl.h>

enum { CAPABILITY_LAST = 40, TIMER_SLACK_NS = 50000, REAL_TIME_PRIORITY_MAX = 99 };

static int set_name(struct linux_thread *thread)
{
    char name[sizeof thread->name] = {0};
    if (linux_copy_string(thread, thread->arg[1].u64, name, sizeof name - 1) == -EFAULT) {
        return -EFAULT;
    }
    memset(thread->name, 0, sizeof thread->name);
    memcpy(thread->name, name, strlen(name));
    return 0;
}

static int set_flag(bool *flag, uint64_t value)
{
    *flag = value > 1 ? *flag : value;
    return value > 1 ? -EINVAL : 0;
}

#define CONTAINER_CAPABILITIES 0xa80425fbu

static int control_ambient(const struct linux_thread *thread)
{
    uint64_t command = thread->arg[1].u64;
    if (command < PR_CAP_AMBIENT_IS_SET || command > PR_CAP_AMBIENT_CLEAR_ALL ||
        thread->arg[2].u64 > CAPABILITY_LAST) {
        return -EINVAL;
    }
    return command == PR_CAP_AMBIENT_RAISE && !thread->process->credentials.is_privileged ? -EPERM : 0;
}

/* seccomp(2). A filter only takes calls away, which a working server does not make, so it is not run. */
static int install_filter(struct linux_thread *thread, uint64_t address)
{
    struct sock_fprog program;
    if (linux_copy_struct(thread, address, &program, sizeof program) < 0) {
        return -EFAULT;
    }
    if (program.len == 0 || program.len > BPF_MAXINSNS) {
        return -EINVAL;
    }
    if (!thread->process->settings.has_no_new_privileges) {
        return -EACCES;
    }
    thread->process->settings.has_filter = true;
    return 0;
}

int64_t linux_sys_seccomp(struct linux_thread *thread)
{
    uint32_t operation = thread->arg[0].u32;
    uint32_t flags = thread->arg[1].u32;
    uint32_t known = SECCOMP_FILTER_FLAG_TSYNC | SECCOMP_FILTER_FLAG_LOG | SECCOMP_FILTER_FLAG_SPEC_ALLOW |
                     SECCOMP_FILTER_FLAG_TSYNC_ESRCH;
    if (operation == SECCOMP_SET_MODE_FILTER && !(flags & ~known)) {
        return install_filter(thread, thread->arg[2].u64);
    }
    if (operation == SECCOMP_GET_ACTION_AVAIL && flags == 0) {
        uint32_t action = 0;
        int error = linux_copy_in(thread, thread->arg[2].u64, &action, sizeof action);
        return error == 0 && action == SECCOMP_RET_USER_NOTIF ? -EOPNOTSUPP : error;
    }
    return operation == SECCOMP_SET_MODE_STRICT && flags == 0 && thread->arg[2].u64 == 0
               ? linux_unsupported(thread->kernel, EINVAL, "seccomp")
               : -EINVAL;
}

int64_t linux_sys_prctl(struct linux_thread *thread)
{
    struct linux_process *process = thread->process;
    struct linux_settings *settings = &process->settings;
    uint64_t value = thread->arg[1].u64;
    switch (thread->arg[0].i32) {
    case PR_SET_NAME:
        return set_name(thread);
    case PR_GET_NAME:
        return linux_copy_out(thread, value, thread->name, sizeof thread->name);
    case PR_SET_PDEATHSIG:
        process->death_signal = value > LINUX_SIGNAL_COUNT ? process->death_signal : (int)value;
        return value > LINUX_SIGNAL_COUNT ? -EINVAL : 0;
    case PR_GET_PDEATHSIG:
        return linux_copy_out(thread, value, &process->death_signal, sizeof(int));
    case PR_SET_CHILD_SUBREAPER:
        return set_flag(&process->is_subreaper, value != 0);
    case PR_GET_CHILD_SUBREAPER:
        return linux_copy_out(thread, value, &(int){process->is_subreaper}, sizeof(int));
    case PR_SET_DUMPABLE:
        return value > 1 ? -EINVAL : set_flag(&settings->is_undumpable, value == 0);
    case PR_GET_DUMPABLE:
        return !settings->is_undumpable;
    case PR_SET_KEEPCAPS:
        return set_flag(&settings->keeps_capabilities, value);
    case PR_GET_KEEPCAPS:
        return settings->keeps_capabilities;
    case PR_GET_SECUREBITS:
        return settings->keeps_capabilities << 4;
    case PR_SET_NO_NEW_PRIVS:
        return value == 1 ? set_flag(&settings->has_no_new_privileges, 1) : -EINVAL;
    case PR_GET_NO_NEW_PRIVS:
        return settings->has_no_new_privileges;
    case PR_SET_THP_DISABLE:
        return set_flag(&settings->has_no_huge_pages, value != 0);
    case PR_GET_THP_DISABLE:
        return settings->has_no_huge_pages;
    case PR_SET_TIMERSLACK:
        settings->timer_slack_ns = (uint32_t)value;
        return 0;
    case PR_GET_TIMERSLACK:
        return settings->timer_slack_ns == 0 ? TIMER_SLACK_NS : settings->timer_slack_ns;
    case PR_CAPBSET_READ:
        return value > CAPABILITY_LAST ? -EINVAL : 0;
    case PR_CAP_AMBIENT:
        return control_ambient(thread);
    case PR_CAPBSET_DROP:
    case PR_SET_SECUREBITS:
        return thread->process->credentials.is_privileged ? 0 : -EPERM;
    case PR_SET_MM:
        return -EPERM;
    case PR_SET_SECCOMP:
        return value == SECCOMP_MODE_FILTER ? install_filter(thread, thread->arg[2].u64)
               : value == SECCOMP_MODE_STRICT
                   ? linux_unsupported(thread->kernel, EINVAL, "prctl %d", PR_SET_SECCOMP)
                   : -EINVAL;
    case PR_GET_SECCOMP:
        return settings->has_filter ? SECCOMP_MODE_FILTER : SECCOMP_MODE_DISABLED;
    case PR_GET_TIMING:
    case PR_SET_PTRACER:
        return 0;
    case PR_SET_VMA:
        return -EINVAL; /* As without CONFIG_ANON_VMA_NAME. */
    default:
        /* Linux 6.1 knows no higher option either. */
        return thread->arg[0].u32 > PR_SCHED_CORE
                   ? -EINVAL
                   : linux_unsupported(thread->kernel, EINVAL, "prctl %d", thread->arg[0].i32);
    }
}

/* Also capset. A privileged process has the default capabilities of a container, and any other has none. */
int64_t linux_sys_capget(struct linux_thread *thread)
{
    static const struct __user_cap_data_struct none[2];
    struct __user_cap_data_struct sets[2];
    struct __user_cap_header_struct header;
    bool is_privileged = thread->process->credentials.is_privileged;
    if (linux_copy_in(thread, thread->arg[0].u64, &header, sizeof header) < 0) {
        return -EFAULT;
    }
    size_t size = header.version == _LINUX_CAPABILITY_VERSION_1 ? sizeof none[0] : sizeof none;
    if (size == sizeof none && header.version != _LINUX_CAPABILITY_VERSION_2 &&
        header.version != _LINUX_CAPABILITY_VERSION_3) {
        (void)linux_copy_out(thread, thread->arg[0].u64, &(uint32_t){_LINUX_CAPABILITY_VERSION_3},
                             sizeof(uint32_t));
        return thread->call == SYS_capget && thread->arg[1].u64 == 0 ? 0 : -EINVAL;
    }
    if (thread->call == SYS_capget) {
        const struct __user_cap_data_struct all[2] = {{CONTAINER_CAPABILITIES, CONTAINER_CAPABILITIES, 0}};
        return linux_copy_out_optional(thread, thread->arg[1].u64, is_privileged ? all : none, size);
    }
    if (linux_copy_in(thread, thread->arg[1].u64, sets, size) < 0) {
        return -EFAULT;
    }
    return is_privileged || memcmp(sets, none, size) == 0 ? 0 : -EPERM;
}

/* --- scheduling --- */

/* The process of the thread that an argument names, or NULL. */
static struct linux_process *named(struct linux_thread *thread, int slot)
{
    int id = thread->arg[slot].i32;
    const struct linux_thread *found = id == 0 ? thread : linux_thread_find(thread->kernel, id);
    return found ? found->process : NULL;
}

static int not_found(const struct linux_thread *thread)
{
    return thread->arg[0].i32 < 0 ? -EINVAL : -ESRCH;
}

/* Also setpriority. Linux keeps the value per thread, so a lower one is not refused here. */
int64_t linux_sys_getpriority(struct linux_thread *thread)
{
    struct linux_process *process = thread->arg[0].u32 == PRIO_PROCESS ? named(thread, 1) : thread->process;
    if (thread->arg[0].u32 > PRIO_USER || !process) {
        return process ? -EINVAL : -ESRCH;
    }
    if (thread->call == SYS_getpriority) {
        return 20 - process->settings.nice;
    }
    int nice = thread->arg[2].i32;
    process->settings.nice = nice < -20 ? -20 : nice > 19 ? 19 : nice;
    return 0;
}

static bool is_real_time(int policy)
{
    return policy == SCHED_FIFO || policy == SCHED_RR;
}

static bool is_policy(int policy)
{
    return is_real_time(policy) || policy == SCHED_OTHER || policy == SCHED_BATCH || policy == SCHED_IDLE;
}

int64_t linux_sys_sched_get_priority_max(struct linux_thread *thread)
{
    int limit = thread->call == SYS_sched_get_priority_max ? REAL_TIME_PRIORITY_MAX : 1;
    return is_real_time(thread->arg[0].i32) ? limit : is_policy(thread->arg[0].i32) ? 0 : -EINVAL;
}

int64_t linux_sys_sched_getscheduler(struct linux_thread *thread)
{
    const struct linux_process *process = named(thread, 0);
    return process ? process->settings.policy : thread->arg[0].i32 == 1 ? SCHED_OTHER : not_found(thread);
}

/* Also sched_setparam. */
int64_t linux_sys_sched_setscheduler(struct linux_thread *thread)
{
    struct linux_process *process = named(thread, 0);
    bool has_policy = thread->call == SYS_sched_setscheduler;
    int priority;
    if (!process || linux_copy_in(thread, thread->arg[1 + has_policy].u64, &priority, sizeof priority) < 0) {
        return process ? -EFAULT : not_found(thread);
    }
    int policy = has_policy ? thread->arg[1].i32 & ~SCHED_RESET_ON_FORK : process->settings.policy;
    if (!is_policy(policy) || (priority != 0) != is_real_time(policy)) {
        return -EINVAL;
    }
    process->settings.policy = is_real_time(policy) ? process->settings.policy : policy;
    return is_real_time(policy) ? -EPERM : 0;
}

int64_t linux_sys_sched_getparam(struct linux_thread *thread)
{
    return named(thread, 0) ? linux_copy_out(thread, thread->arg[1].u64, &(int){0}, sizeof(int))
                            : not_found(thread);
}

int64_t linux_sys_sched_rr_get_interval(struct linux_thread *thread)
{
    return named(thread, 0) ? linux_time_out(thread, thread->arg[1].u64, 1, 4 * LINUX_MS) : not_found(thread);
}

/* Also sched_setaffinity, which only checks its set. */
int64_t linux_sys_sched_getaffinity(struct linux_thread *thread)
{
    uint64_t all = UINT64_MAX >> (64 - thread->kernel->options.cpu_count);
    uint64_t wanted = 0;
    struct linux_thread *target =
        thread->arg[0].i32 == 0 ? thread : linux_thread_find(thread->kernel, thread->arg[0].i32);
    if (!target) {
        return -ESRCH;
    }
    if (thread->call == SYS_sched_getaffinity) {
        uint64_t chosen = target->affinity == 0 ? all : target->affinity;
        return thread->arg[1].u32 < sizeof all
                   ? -EINVAL
                   : linux_return_bytes(thread, thread->arg[2].u64, &chosen, sizeof chosen);
    }
    if (linux_copy_in(thread, thread->arg[2].u64, &wanted, linux_min(thread->arg[1].u32, sizeof wanted)) <
        0) {
        return -EFAULT;
    }
    if ((wanted & all) == 0) {
        return -EINVAL;
    }
    target->affinity = wanted & all;
    return 0;
}
