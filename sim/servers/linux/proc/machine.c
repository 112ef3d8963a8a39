/* The generated files that describe the machine. Two are in /etc, so that a mount can replace them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include "core/base/hash.h"
#include "sim/servers/linux/host/processor.h"

#include <inttypes.h>

static void cpuinfo(const struct linux_proc_request *request)
{
    uint32_t count = request->kernel->options.cpu_count;
    for (uint32_t cpu = 0; cpu < count; cpu++) {
        linux_proc_print(request,
                         "processor\t: %u\nvendor_id\t: " LINUX_PROCESSOR_VENDOR
                         "\ncpu family\t: %d\nmodel\t\t: %d\n"
                         "model name\t: " LINUX_PROCESSOR_NAME
                         "\nstepping\t: %d\ncpu MHz\t\t: %d.000\ncache size\t: %d KB\n",
                         cpu, LINUX_PROCESSOR_FAMILY, LINUX_PROCESSOR_MODEL, LINUX_PROCESSOR_STEPPING,
                         LINUX_PROCESSOR_MHZ, LINUX_PROCESSOR_CACHE_KIB);
        linux_proc_print(
            request, "physical id\t: 0\nsiblings\t: %u\ncore id\t\t: %u\ncpu cores\t: %u\napicid\t\t: %u\n",
            count, cpu, count, cpu);
        linux_proc_print(request,
                         "fpu\t\t: yes\ncpuid level\t: %d\nflags\t\t: " LINUX_PROCESSOR_FLAGS
                         "\nbogomips\t: %d.00\n"
                         "clflush size\t: %d\ncache_alignment\t: %d\naddress sizes\t: %d bits physical, %d "
                         "bits virtual\n\n",
                         LINUX_PROCESSOR_LEAF_MAX, 2 * LINUX_PROCESSOR_MHZ, LINUX_PROCESSOR_LINE_BYTES,
                         LINUX_PROCESSOR_LINE_BYTES, LINUX_PROCESSOR_PHYSICAL_BITS,
                         LINUX_PROCESSOR_VIRTUAL_BITS);
    }
}

static void cpu_range(const struct linux_proc_request *request)
{
    uint32_t last = request->kernel->options.cpu_count - 1;
    linux_proc_print(request, last == 0 ? "%u\n" : "0-%u\n", last);
}

static void statistics(const struct linux_proc_request *request)
{
    const struct linux_kernel *kernel = request->kernel;
    uint64_t idle = kernel->clock_ns / LINUX_CLOCK_TICK_NS;
    linux_proc_print(request, "cpu  0 0 0 %" PRIu64 " 0 0 0 0 0 0\n", idle * kernel->options.cpu_count);
    for (uint32_t cpu = 0; cpu < kernel->options.cpu_count; cpu++) {
        linux_proc_print(request, "cpu%u 0 0 0 %" PRIu64 " 0 0 0 0 0 0\n", cpu, idle);
    }
    linux_proc_print(request,
                     "intr 0\nctxt 0\nbtime %" PRId64 "\nprocesses %d\nprocs_running 1\nprocs_blocked 0\n"
                     "softirq 0 0 0 0 0 0 0 0 0 0 0\n",
                     kernel->wall_offset_ns / (int64_t)LINUX_SECOND, kernel->last_id);
}

/* Half of the memory is always free. */
static void meminfo(const struct linux_proc_request *request)
{
    static const struct {
        const char *name;
        uint64_t half_count;
    } lines[] = {{"MemTotal:", 2},  {"MemFree:", 1},      {"MemAvailable:", 1}, {"Buffers:", 0},
                 {"Cached:", 0},    {"SwapCached:", 0},   {"Active:", 1},       {"Inactive:", 0},
                 {"SwapTotal:", 0}, {"SwapFree:", 0},     {"Dirty:", 0},        {"Shmem:", 0},
                 {"Slab:", 0},      {"SReclaimable:", 0}, {"CommitLimit:", 1},  {"Committed_AS:", 1}};
    for (size_t i = 0; i < sizeof lines / sizeof lines[0]; i++) {
        linux_proc_print(request, "%-15s %8" PRIu64 " kB\n", lines[i].name,
                         linux_memory_limit(request->kernel) / 1024 * lines[i].half_count / 2);
    }
    linux_proc_print(request,
                     "HugePages_Total:       0\nHugePages_Free:        0\nHugepagesize:       2048 kB\n");
}

static void uptime(const struct linux_proc_request *request)
{
    uint64_t ticks = request->kernel->clock_ns / LINUX_CLOCK_TICK_NS;
    linux_proc_print(request, "%" PRIu64 ".%02" PRIu64 " 0.00\n", ticks / 100, ticks % 100);
}

static void loadavg(const struct linux_proc_request *request)
{
    linux_proc_print(request, "0.00 0.00 0.00 1/%u %d\n", request->kernel->scheduler.thread_count,
                     request->kernel->last_id);
}

static void host_name(const struct linux_proc_request *request)
{
    linux_proc_print(request, "%s\n", request->kernel->host_name);
}

static void aio_limit(const struct linux_proc_request *request)
{
    linux_proc_print(request, "%d\n", LINUX_AIO_EVENTS_MAX);
}

static void aio_count(const struct linux_proc_request *request)
{
    linux_proc_print(request, "%" PRIu32 "\n", request->kernel->aio_event_count);
}

static void print_uuid(const struct linux_proc_request *request, uint64_t high, uint64_t low)
{
    linux_proc_print(request, "%08" PRIx64 "-%04" PRIx64 "-4%03" PRIx64 "-8%03" PRIx64 "-%012" PRIx64 "\n",
                     high >> 32, high >> 16 & 0xffff, high & 0xfff, low >> 52, low & 0xffffffffffff);
}

static void boot_id(const struct linux_proc_request *request)
{
    const struct linux_kernel *kernel = request->kernel;
    uint64_t machine = base_hash_u64(kernel->options.seed, kernel->options.machine);
    uint64_t high = base_hash_u64(machine, kernel->boot_count);
    print_uuid(request, high, base_hash_u64(high, machine));
}

static void uuid(const struct linux_proc_request *request)
{
    uint64_t halves[2];
    linux_random_bytes(request->kernel, halves, sizeof halves);
    print_uuid(request, halves[0], halves[1]);
}

static void hardware_address(const struct linux_proc_request *request)
{
    uint32_t ip = request->kernel->options.address;
    linux_proc_print(request, "00:00:%02x:%02x:%02x:%02x\n", ip >> 24, ip >> 16 & 255, ip >> 8 & 255,
                     ip & 255);
}

/* clang-format off */
#define FIXED(name, content) {.path = (name), .text = (content)}
#define MADE(name, function) {.path = (name), .generate = (function)}

const struct linux_proc_file linux_proc_machine_files[] = {
    FIXED("/etc/protocols", "ip 0 IP\nicmp 1 ICMP\ntcp 6 TCP\nudp 17 UDP\n"),
    FIXED("/etc/services", "echo 7/tcp\necho 7/udp\ndaytime 13/tcp\ndaytime 13/udp\nftp 21/tcp\nssh 22/tcp\nsmtp 25/tcp\n"
          "domain 53/tcp\ndomain 53/udp\nhttp 80/tcp www\nntp 123/udp\nhttps 443/tcp\npostgresql 5432/tcp\n"),
    FIXED("/proc/cgroups", "#subsys_name\thierarchy\tnum_cgroups\tenabled\n"),
    FIXED("/proc/cmdline", "root=/dev/vda\n"),
    MADE("/proc/cpuinfo", cpuinfo),
    FIXED("/proc/diskstats", " 254 0 vda 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n 254 16 vdb 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n"),
    FIXED("/proc/filesystems", "nodev\tsysfs\nnodev\tproc\nnodev\ttmpfs\n\text4\n"),
    MADE("/proc/loadavg", loadavg),
    MADE("/proc/meminfo", meminfo),
    MADE("/proc/mounts", linux_proc_mounts),
    {.path = "/proc/net", .text = "self/net", .mode = S_IFLNK | 0777},
    MADE("/proc/stat", statistics),
    FIXED("/proc/swaps", "Filename\tType\tSize\tUsed\tPriority\n"),
    MADE("/proc/sys/fs/aio-max-nr", aio_limit),
    MADE("/proc/sys/fs/aio-nr", aio_count),
    FIXED("/proc/sys/fs/file-max", "1048576\n"),
    FIXED("/proc/sys/fs/file-nr", "1024\t0\t1048576\n"),
    FIXED("/proc/sys/fs/inotify/max_queued_events", "16384\n"),
    FIXED("/proc/sys/fs/inotify/max_user_instances", "65536\n"),
    FIXED("/proc/sys/fs/inotify/max_user_watches", "1048576\n"),
    FIXED("/proc/sys/fs/nr_open", "65536\n"),
    FIXED("/proc/sys/fs/pipe-max-size", "1048576\n"),
    FIXED("/proc/sys/kernel/cap_last_cap", "40\n"),
    FIXED("/proc/sys/kernel/core_pattern", "core\n"),
    FIXED("/proc/sys/kernel/core_uses_pid", "0\n"),
    MADE("/proc/sys/kernel/hostname", host_name),
    FIXED("/proc/sys/kernel/ngroups_max", "65536\n"),
    FIXED("/proc/sys/kernel/osrelease", "6.1.0\n"),
    FIXED("/proc/sys/kernel/ostype", "Linux\n"),
    FIXED("/proc/sys/kernel/pid_max", "4194304\n"),
    MADE("/proc/sys/kernel/random/boot_id", boot_id),
    FIXED("/proc/sys/kernel/random/entropy_avail", "256\n"),
    MADE("/proc/sys/kernel/random/uuid", uuid),
    FIXED("/proc/sys/kernel/randomize_va_space", "0\n"),
    FIXED("/proc/sys/kernel/sem", "32000\t1024000000\t500\t32000\n"),
    FIXED("/proc/sys/kernel/shmmax", "4294967295\n"),
    FIXED("/proc/sys/kernel/threads-max", "4096\n"),
    FIXED("/proc/sys/kernel/version", "#1 Faultline\n"),
    FIXED("/proc/sys/net/core/rmem_default", "212992\n"),
    FIXED("/proc/sys/net/core/rmem_max", "524288\n"),
    FIXED("/proc/sys/net/core/somaxconn", "4096\n"),
    FIXED("/proc/sys/net/core/wmem_default", "212992\n"),
    FIXED("/proc/sys/net/core/wmem_max", "524288\n"),
    FIXED("/proc/sys/net/ipv4/ip_local_port_range", "32768\t60999\n"),
    FIXED("/proc/sys/net/ipv4/tcp_fastopen", "1\n"),
    FIXED("/proc/sys/net/ipv4/tcp_keepalive_intvl", "75\n"),
    FIXED("/proc/sys/net/ipv4/tcp_keepalive_probes", "9\n"),
    FIXED("/proc/sys/net/ipv4/tcp_keepalive_time", "7200\n"),
    FIXED("/proc/sys/net/ipv4/tcp_max_syn_backlog", "4096\n"),
    FIXED("/proc/sys/net/ipv6/bindv6only", "0\n"),
    FIXED("/proc/sys/net/ipv6/conf/all/disable_ipv6", "0\n"),
    FIXED("/proc/sys/vm/max_map_count", "65530\n"),
    FIXED("/proc/sys/vm/mmap_min_addr", "65536\n"),
    FIXED("/proc/sys/vm/overcommit_memory", "1\n"),
    FIXED("/proc/sys/vm/overcommit_ratio", "50\n"),
    FIXED("/proc/sys/vm/swappiness", "60\n"),
    MADE("/proc/uptime", uptime),
    FIXED("/proc/version", "Linux version 6.1.0 #1 Faultline\n"),
    FIXED("/proc/vmstat", "nr_free_pages 524288\npgpgin 0\npgpgout 0\npswpin 0\npswpout 0\npgfault 0\npgmajfault 0\n"),
    {.path = "/sys/block", .text = "", .mode = S_IFDIR | 0555},
    MADE("/sys/class/net/eth0/address", hardware_address),
    FIXED("/sys/class/net/eth0/mtu", "1500\n"),
    FIXED("/sys/class/net/eth0/operstate", "up\n"),
    FIXED("/sys/class/net/lo/address", "00:00:00:00:00:00\n"),
    FIXED("/sys/class/net/lo/mtu", "65536\n"),
    FIXED("/sys/class/net/lo/operstate", "unknown\n"),
    FIXED("/sys/devices/system/clocksource/clocksource0/available_clocksource", "tsc\n"),
    FIXED("/sys/devices/system/clocksource/clocksource0/current_clocksource", "tsc\n"),
    FIXED("/sys/devices/system/cpu/cpu0/topology/core_id", "0\n"),
    FIXED("/sys/devices/system/cpu/cpu0/topology/core_siblings_list", "0\n"),
    FIXED("/sys/devices/system/cpu/cpu0/topology/physical_package_id", "0\n"),
    FIXED("/sys/devices/system/cpu/cpu0/topology/thread_siblings", "1\n"),
    FIXED("/sys/devices/system/cpu/cpu0/topology/thread_siblings_list", "0\n"),
    FIXED("/sys/devices/system/cpu/kernel_max", "63\n"),
    FIXED("/sys/devices/system/cpu/offline", "\n"),
    MADE("/sys/devices/system/cpu/online", cpu_range),
    MADE("/sys/devices/system/cpu/possible", cpu_range),
    MADE("/sys/devices/system/cpu/present", cpu_range),
    {0},
};
/* clang-format on */
