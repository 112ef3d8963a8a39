/* What a program can learn about itself and its machine. Nothing comes from the host. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include <asm/prctl.h>

#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/utsname.h>

int64_t linux_sys_getpid(struct linux_thread *thread)
{
    return thread->process->pid;
}

int64_t linux_sys_gettid(struct linux_thread *thread)
{
    return thread->tid;
}

int64_t linux_sys_getppid(struct linux_thread *thread)
{
    return thread->process->parent ? thread->process->parent->pid : thread->process->pid != 1;
}

static struct linux_process *named_process(struct linux_thread *thread)
{
    return thread->arg[0].i32 == 0 ? thread->process : linux_process_find(thread->kernel, thread->arg[0].i32);
}

int64_t linux_sys_getpgid(struct linux_thread *thread)
{
    const struct linux_process *process =
        thread->call == SYS_getpgrp ? thread->process : named_process(thread);
    if (!process) {
        return -ESRCH;
    }
    return thread->call == SYS_getsid ? process->session : process->group;
}

int64_t linux_sys_setpgid(struct linux_thread *thread)
{
    struct linux_process *process = named_process(thread);
    if (!process || thread->arg[1].i32 < 0) {
        return process ? -EINVAL : -ESRCH;
    }
    process->group = thread->arg[1].i32 == 0 ? process->pid : thread->arg[1].i32;
    return 0;
}

int64_t linux_sys_setsid(struct linux_thread *thread)
{
    struct linux_process *process = thread->process;
    if (process->group == process->pid) {
        return -EPERM;
    }
    process->group = process->pid;
    process->session = process->pid;
    return process->pid;
}

int64_t linux_sys_umask(struct linux_thread *thread)
{
    uint32_t old = thread->process->umask;
    thread->process->umask = thread->arg[0].u32 & 0777;
    return old;
}

int64_t linux_sys_uname(struct linux_thread *thread)
{
    struct utsname name = {"Linux", "", "6.1.0", "#1 Faultline", "x86_64", "(none)"};
    memcpy(name.nodename, thread->kernel->host_name, sizeof name.nodename);
    return linux_copy_out(thread, thread->arg[0].u64, &name, sizeof name);
}

int64_t linux_sys_sysinfo(struct linux_thread *thread)
{
    struct sysinfo info;
    memset(&info, 0, sizeof info);
    info.uptime = (long)(thread->kernel->clock_ns / LINUX_SECOND);
    info.totalram = linux_memory_limit(thread->kernel);
    info.freeram = info.totalram / 2;
    info.procs = (unsigned short)thread->kernel->scheduler.thread_count;
    info.mem_unit = 1;
    return linux_copy_out(thread, thread->arg[0].u64, &info, sizeof info);
}

int64_t linux_sys_getrandom(struct linux_thread *thread)
{
    size_t size = linux_min(thread->arg[1].u64, 1 << 25);
    void *bytes = linux_buffer(thread->kernel, size);
    linux_random_bytes(thread->kernel, bytes, size);
    if (thread->kernel->host.random) {
        thread->kernel->host.random(thread->kernel->host.context, (struct base_bytes){bytes, size});
    }
    return linux_return_bytes(thread, thread->arg[0].u64, bytes, size);
}

int64_t linux_sys_getcpu(struct linux_thread *thread)
{
    int first = thread->affinity == 0 ? 0 : __builtin_ctzll(thread->affinity);
    int error = linux_copy_out_optional(thread, thread->arg[0].u64, &first, sizeof first);
    return error < 0 ? error : linux_copy_out_optional(thread, thread->arg[1].u64, &(int){0}, sizeof(int));
}

/* calls.def says which limits are enforced. */
static int exchange_limit(struct linux_thread *thread, struct linux_process *process, uint32_t which,
                          uint64_t from, uint64_t to)
{
    if (!process || which >= RLIM_NLIMITS) {
        return process ? -EINVAL : -ESRCH;
    }
    struct rlimit old = process->limits[which];
    struct rlimit limit = old;
    if (from != 0 && linux_copy_in(thread, from, &limit, sizeof limit) < 0) {
        return -EFAULT;
    }
    if (limit.rlim_cur > limit.rlim_max || limit.rlim_max > old.rlim_max) {
        return limit.rlim_cur > limit.rlim_max ? -EINVAL : -EPERM;
    }
    process->limits[which] = limit;
    return linux_copy_out_optional(thread, to, &old, sizeof old);
}

int64_t linux_sys_prlimit64(struct linux_thread *thread)
{
    return exchange_limit(thread, named_process(thread), thread->arg[1].u32, thread->arg[2].u64,
                          thread->arg[3].u64);
}

int64_t linux_sys_getrlimit(struct linux_thread *thread)
{
    return exchange_limit(thread, thread->process, thread->arg[0].u32, 0, thread->arg[1].u64);
}

int64_t linux_sys_setrlimit(struct linux_thread *thread)
{
    return exchange_limit(thread, thread->process, thread->arg[0].u32, thread->arg[1].u64, 0);
}

/* The real peak depends on the host. */
int64_t linux_sys_getrusage(struct linux_thread *thread)
{
    enum { USUAL_PEAK_KIB = 16384 };
    int who = thread->arg[0].i32;
    int64_t us = who == RUSAGE_CHILDREN ? 0 : (int64_t)(thread->process->cpu_ns / LINUX_US);
    struct rusage usage = {.ru_utime = {us / 1000000, us % 1000000},
                           .ru_maxrss = who == RUSAGE_CHILDREN ? 0 : USUAL_PEAK_KIB};
    return who < RUSAGE_CHILDREN || who > RUSAGE_THREAD
               ? -EINVAL
               : linux_copy_out(thread, thread->arg[1].u64, &usage, sizeof usage);
}

int64_t linux_sys_times(struct linux_thread *thread)
{
    struct tms spent = {.tms_utime = (clock_t)(thread->process->cpu_ns / LINUX_CLOCK_TICK_NS)};
    int error = linux_copy_out_optional(thread, thread->arg[0].u64, &spent, sizeof spent);
    return error < 0 ? error : (int64_t)(thread->kernel->clock_ns / LINUX_CLOCK_TICK_NS);
}

int64_t linux_sys_arch_prctl(struct linux_thread *thread)
{
    struct user_regs_struct *registers = &thread->context.registers;
    int code = thread->arg[0].i32;
    unsigned long long *base =
        code == ARCH_SET_FS || code == ARCH_GET_FS ? &registers->fs_base : &registers->gs_base;
    if (code == ARCH_GET_FS || code == ARCH_GET_GS) {
        return linux_copy_out(thread, thread->arg[1].u64, base, sizeof *base);
    }
    if (code != ARCH_SET_FS && code != ARCH_SET_GS) {
        return -EINVAL;
    }
    if (thread->arg[1].u64 >> 47 != 0) {
        return -EPERM;
    }
    *base = thread->arg[1].u64;
    return 0;
}
