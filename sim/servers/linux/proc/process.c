/* The files of /proc/PID and /proc/PID/task/TID, after Linux's fs/proc/array.c and base.c. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include "sim/servers/linux/simplifications.h"

#include <inttypes.h>

/* The host's figures would differ between runs. */
enum { VIRTUAL_PAGES = 65536, RESIDENT_PAGES = 16384, PAGE_KIB = PAGE_SIZE / 1024 };

static const char *name_of(const struct linux_proc_request *request)
{
    return request->thread ? request->thread->name : basename(request->process->program);
}

static const char *state_of(const struct linux_proc_request *request)
{
    enum linux_state state = request->thread ? request->thread->state : LINUX_ENDED;
    if (state != LINUX_ENDED && request->thread->process->stop_signal != 0) {
        return "T (stopped)";
    }
    return state == LINUX_ENDED                                    ? "Z (zombie)"
           : state == LINUX_UNINTERRUPTIBLE                        ? "D (disk sleep)"
           : state == LINUX_RUNNABLE || state == LINUX_DESCHEDULED ? "R (running)"
                                                                   : "S (sleeping)";
}

static int id_of(const struct linux_proc_request *request)
{
    return request->thread ? request->thread->tid : request->process->pid;
}

static int count_threads(const struct linux_process *process)
{
    int count = 0;
    for (const struct linux_thread *thread = process->kernel->scheduler.threads; thread;
         thread = thread->next) {
        count += thread->process == process && thread->state != LINUX_ENDED;
    }
    return count == 0 ? 1 : count;
}

static void statistics(const struct linux_proc_request *request)
{
    const struct linux_process *process = request->process;
    const struct linux_startup *startup = &process->startup;
    linux_simplifications_add(request->kernel, LINUX_SIMPLE_STATUS);
    linux_proc_print(request, "%d (%.15s) %c %d %d %d 0 -1 0 0 0 0 0 %" PRIu64 " 0 0 0 %d %d %d 0 %" PRIu64,
                     id_of(request), name_of(request), state_of(request)[0],
                     process->parent ? process->parent->pid : 1, process->group, process->session,
                     process->cpu_ns / LINUX_CLOCK_TICK_NS, 20 + process->settings.nice,
                     process->settings.nice, count_threads(process), process->start_ns / LINUX_CLOCK_TICK_NS);
    linux_proc_print(request,
                     " %lu %d 18446744073709551615 0 0 %" PRIu64
                     " 0 0 0 0 0 0 0 0 0 17 0 0 0 0 0 0 0 0 0 %" PRIu64 " %" PRIu64 " %" PRIu64 " %" PRIu64
                     " %d\n",
                     VIRTUAL_PAGES * PAGE_SIZE, RESIDENT_PAGES, startup->stack, startup->arguments,
                     startup->environment, startup->environment, startup->end, process->status);
}

static void statm(const struct linux_proc_request *request)
{
    linux_simplifications_add(request->kernel, LINUX_SIMPLE_STATM);
    linux_proc_print(request, "%d %d 0 0 0 %d 0\n", VIRTUAL_PAGES, RESIDENT_PAGES, VIRTUAL_PAGES);
}

static void print_signals(const struct linux_proc_request *request)
{
    const struct linux_process *process = request->process;
    uint64_t ignored = 0;
    uint64_t caught = 0;
    for (int signal = 1; signal <= LINUX_SIGNAL_COUNT; signal++) {
        uint64_t handler = process->actions[signal - 1].handler;
        ignored |= handler == (uintptr_t)SIG_IGN ? linux_signal_bit(signal) : 0;
        caught |= handler > (uintptr_t)SIG_IGN ? linux_signal_bit(signal) : 0;
    }
    linux_proc_print(request,
                     "SigPnd:\t%016" PRIx64 "\nShdPnd:\t%016" PRIx64 "\nSigBlk:\t%016" PRIx64
                     "\nSigIgn:\t%016" PRIx64 "\nSigCgt:\t%016" PRIx64 "\n",
                     request->thread ? request->thread->pending.set : 0, process->pending.set,
                     request->thread ? request->thread->mask : 0, ignored, caught);
}

static void status(const struct linux_proc_request *request)
{
    static const char *const capabilities[] = {"Inh", "Prm", "Eff", "Bnd", "Amb"};
    const struct linux_process *process = request->process;
    uint32_t cpu_count = request->kernel->options.cpu_count;
    int user = (int)process->credentials.users[LINUX_EFFECTIVE];
    int group = (int)process->credentials.groups[LINUX_EFFECTIVE];
    linux_proc_print(request,
                     "Name:\t%.15s\nUmask:\t%04o\nState:\t%s\nTgid:\t%d\nPid:\t%d\nPPid:\t%d\nTracerPid:\t0\n"
                     "Uid:\t%d\t%d\t%d\t%d\nGid:\t%d\t%d\t%d\t%d\nFDSize:\t%u\nGroups:\t\n",
                     name_of(request), process->umask, state_of(request), process->pid, id_of(request),
                     process->parent ? process->parent->pid : 1, user, user, user, user, group, group, group,
                     group, process->descriptor_capacity);
    linux_proc_print(request,
                     "VmPeak:\t%8d kB\nVmSize:\t%8d kB\nVmHWM:\t%8d kB\nVmRSS:\t%8d kB\nVmSwap:\t       0 "
                     "kB\nThreads:\t%d\n",
                     VIRTUAL_PAGES * PAGE_KIB, VIRTUAL_PAGES * PAGE_KIB, RESIDENT_PAGES * PAGE_KIB,
                     RESIDENT_PAGES * PAGE_KIB, count_threads(process));
    linux_simplifications_add(request->kernel, LINUX_SIMPLE_STATUS);
    print_signals(request);
    for (size_t i = 0; i < sizeof capabilities / sizeof capabilities[0]; i++) {
        linux_proc_print(request, "Cap%s:\t0000000000000000\n", capabilities[i]);
    }
    linux_proc_print(request, "NoNewPrivs:\t%d\nSeccomp:\t%d\nCpus_allowed:\t%" PRIx64 "\n",
                     process->settings.has_no_new_privileges, 2 * process->settings.has_filter,
                     UINT64_MAX >> (64 - cpu_count));
    linux_proc_print(request, cpu_count == 1 ? "Cpus_allowed_list:\t%u\n" : "Cpus_allowed_list:\t0-%u\n",
                     cpu_count - 1);
    linux_proc_print(request, "Mems_allowed:\t1\nMems_allowed_list:\t0\nvoluntary_ctxt_switches:\t0\n"
                              "nonvoluntary_ctxt_switches:\t0\n");
}

static void print_memory(const struct linux_proc_request *request, uint64_t from, uint64_t end)
{
    if (request->process->memory && from < end) {
        char *bytes = sim_allocate(end - from);
        linux_queue_push(request->text, bytes,
                         linux_tracee_read(request->process->memory->tracee, from, bytes, end - from));
        free(bytes);
    }
}

/* A program that sets its title overwrites the last terminator, and may continue into the environment. */
static void cmdline(const struct linux_proc_request *request)
{
    const struct linux_startup *startup = &request->process->startup;
    struct linux_queue *text = request->text;
    print_memory(request, startup->arguments, startup->environment);
    if (text->size > 0 && text->front[text->size - 1] != '\0') {
        print_memory(request, startup->environment, startup->end);
        text->size = linux_min(text->size, strnlen((const char *)text->front, text->size) + 1);
    }
}

static void environment(const struct linux_proc_request *request)
{
    print_memory(request, request->process->startup.environment, request->process->startup.end);
}

static void auxv(const struct linux_proc_request *request)
{
    print_memory(request, request->process->startup.vector, request->process->startup.vector_end);
}

static void comm(const struct linux_proc_request *request)
{
    linux_proc_print(request, "%.15s\n", name_of(request));
}

static void exe(const struct linux_proc_request *request)
{
    linux_proc_print(request, "%s", request->process->has_ended ? "" : request->process->program);
}

static void cwd(const struct linux_proc_request *request)
{
    char path[PATH_MAX];
    linux_file_path(request->process->has_ended ? NULL : request->process->directory, path);
    linux_proc_print(request, "%s", path);
}

static void print_limit(const struct linux_proc_request *request, rlim_t limit)
{
    if (limit == RLIM_INFINITY) {
        linux_proc_print(request, "%-20s ", "unlimited");
    } else {
        linux_proc_print(request, "%-20lu ", limit);
    }
}

static void limits(const struct linux_proc_request *request)
{
    static const char *const names[RLIM_NLIMITS][2] = {
        {"cpu time", "seconds"},    {"file size", "bytes"},      {"data size", "bytes"},
        {"stack size", "bytes"},    {"core file size", "bytes"}, {"resident set", "bytes"},
        {"processes", "processes"}, {"open files", "files"},     {"locked memory", "bytes"},
        {"address space", "bytes"}, {"file locks", "locks"},     {"pending signals", "signals"},
        {"msgqueue size", "bytes"}, {"nice priority", ""},       {"realtime priority", ""},
        {"realtime timeout", "us"}};
    linux_proc_print(request, "%-25s %-20s %-20s %-10s\n", "Limit", "Soft Limit", "Hard Limit", "Units");
    for (int i = 0; i < RLIM_NLIMITS; i++) {
        linux_proc_print(request, "Max %-21s ", names[i][0]);
        print_limit(request, request->process->limits[i].rlim_cur);
        print_limit(request, request->process->limits[i].rlim_max);
        linux_proc_print(request, "%-10s\n", names[i][1]);
    }
}

/* clang-format off */
const struct linux_proc_file linux_proc_process_files[] = {
    {.path = "/auxv", .generate = auxv},
    {.path = "/cgroup", .text = "0::/\n"},
    {.path = "/cmdline", .generate = cmdline},
    {.path = "/comm", .generate = comm, .mode = S_IFREG | 0644},
    {.path = "/coredump_filter", .text = "00000033\n", .mode = S_IFREG | 0644},
    {.path = "/cwd", .generate = cwd, .mode = S_IFLNK | 0777},
    {.path = "/environ", .generate = environment},
    {.path = "/exe", .generate = exe, .mode = S_IFLNK | 0777},
    {.path = "/fd", .text = "", .mode = S_IFDIR | 0500},
    {.path = "/io", .text = "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: 0\ncancelled_write_bytes: 0\n"},
    {.path = "/limits", .generate = limits},
    {.path = "/maps", .generate = linux_proc_maps},
    {.path = "/mem", .text = "", .mode = S_IFREG | 0600}, /* See linux_proc_read_memory. */
    {.path = "/mountinfo", .generate = linux_proc_mount_details},
    {.path = "/mounts", .generate = linux_proc_mounts},
    {.path = "/net/arp", .text = "IP address       HW type     Flags       HW address            Mask     Device\n"},
    {.path = "/net/dev",
     .text = "Inter-|   Receive                                                |  Transmit\n"
             " face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed\n"
             "    lo: 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n  eth0: 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n"},
    {.path = "/net/if_inet6", .generate = linux_proc_ipv6_addresses},
    {.path = "/net/ipv6_route",
     .text = "fd000000000000000000000000000000 40 00000000000000000000000000000000 00 00000000000000000000000000000000 "
             "00000100 00000001 00000000 00000001     eth0\n"},
    {.path = "/net/netlink", .text = "sk               Eth Pid        Groups   Rmem     Wmem     Dump  Locks    Drops    Inode\n"},
    {.path = "/net/netstat", .text = "TcpExt: ListenOverflows ListenDrops\nTcpExt: 0 0\nIpExt: InOctets OutOctets\nIpExt: 0 0\n"},
    {.path = "/net/packet", .text = "sk               RefCnt Type Proto  Iface R Rmem   User   Inode\n"},
    {.path = "/net/raw", .text = "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode ref pointer drops\n"},
    {.path = "/net/raw6", .text = "  sl  local_address remote_address st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode ref pointer drops\n"},
    {.path = "/net/route", .generate = linux_proc_routes},
    {.path = "/net/snmp", .text = "Ip: Forwarding DefaultTTL\nIp: 2 64\nTcp: RtoAlgorithm RtoMin RtoMax\nTcp: 1 200 120000\n"},
    {.path = "/net/sockstat", .text = "sockets: used 0\nTCP: inuse 0 orphan 0 tw 0 alloc 0 mem 0\nUDP: inuse 0 mem 0\n"},
    {.path = "/net/tcp", .generate = linux_proc_tcp},
    {.path = "/net/tcp6", .generate = linux_proc_tcp6},
    {.path = "/net/udp", .generate = linux_proc_udp},
    {.path = "/net/udp6", .generate = linux_proc_udp6},
    {.path = "/net/unix", .generate = linux_proc_unix},
    {.path = "/oom_score", .text = "0\n"},
    {.path = "/oom_score_adj", .text = "0\n", .mode = S_IFREG | 0644},
    {.path = "/root", .text = "/", .mode = S_IFLNK | 0777},
    {.path = "/smaps", .generate = linux_proc_smaps},
    {.path = "/smaps_rollup", .generate = linux_proc_smaps_rollup},
    {.path = "/stat", .generate = statistics},
    {.path = "/statm", .generate = statm},
    {.path = "/status", .generate = status},
    {.path = "/task", .text = "", .mode = S_IFDIR | 0555},
    {0},
};
/* clang-format on */
