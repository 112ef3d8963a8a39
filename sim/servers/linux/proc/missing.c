/* Decides whether a missing system file is the emulation's fault. Programs may rely on a file that
 * every Linux has; they must cope without one that depends on hardware, modules or configuration. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include <fnmatch.h>

/* The names directly in these directories that every Linux has. */
static const struct {
    const char *directory;
    const char *names;
} standard[] = {
    {"/proc/PID", " clear_refs fd fdinfo map_files mountstats net ns oom_adj pagemap personality stack "
                  "syscall task timerslack_ns wchan "},
    {"/proc",
     " buddyinfo bus consoles crypto devices driver fs interrupts iomem ioports irq kallsyms kcore keys kmsg "
     "kpagecount kpageflags locks misc net pagetypeinfo partitions slabinfo softirqs sys sysvipc timer_list "
     "tty "
     "vmallocinfo zoneinfo "},
    {"/sys", " block bus class dev devices kernel "},
};

/* What may be missing below those: patterns of fnmatch(3), each of which also covers what is below it. */
static const char *const optional[] = {
    "/proc/PID/fd/*",
    "/proc/PID/net/*6",
    "/proc/net/*6",
    "/proc/sys/crypto",
    "/proc/sys/fs/binfmt_misc",
    "/proc/sys/kernel/numa_balancing",
    "/proc/sys/kernel/yama",
    "/proc/sys/net/ipv6",
    "/proc/sys/net/mptcp",
    "/proc/sys/net/netfilter",
    "/proc/sys/vm/*huge*",
    "/proc/sys/vm/zone_reclaim_mode",

    "/sys/block/*",
    "/sys/class/dmi",
    "/sys/class/hwmon",
    "/sys/class/power_supply",
    "/sys/class/thermal",
    "/sys/dev/block/*",
    "/sys/devices/system/cpu/cpu[0-9]*/cache",
    "/sys/devices/system/cpu/cpu[0-9]*/cpu*",
    "/sys/devices/system/cpu/cpu[0-9]*/microcode",
    "/sys/devices/system/cpu/cpu[0-9]*/online",
    "/sys/devices/system/cpu/cpu[0-9]*/tsc_freq_khz",
    "/sys/devices/system/cpu/cpu[1-9]*",
    "/sys/devices/system/cpu/cpufreq",
    "/sys/devices/system/node",
    "/sys/devices/virtual/dmi",

    "/sys/kernel/debug",
    "/sys/kernel/mm",
    "/sys/kernel/security",

};

/* Writes "/proc/PID/rest" for the files of any process or thread, so that a driver can name them.
 * Returns false for a process or thread itself, which may just have ended. */
static bool generalize(const char *path, char name[PATH_MAX])
{
    static const char *const prefixes[] = {"/proc/%*d/task/%*d%n", "/proc/self/task/%*d%n", "/proc/%*d%n",
                                           "/proc/self%n", "/proc/thread-self%n"};
    int size = 0;
    for (size_t i = 0; i < sizeof prefixes / sizeof prefixes[0] && size == 0; i++) {
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
        (void)sscanf(path, prefixes[i], &size);
    }
    (void)snprintf(name, PATH_MAX, "%s%s", size > 0 ? "/proc/PID" : "", path + size);
    return size == 0 || path[size] != '\0';
}

static bool is_optional(const char *name)
{
    for (size_t i = 0; i < sizeof optional / sizeof optional[0]; i++) {
        if (fnmatch(optional[i], name, FNM_PATHNAME | FNM_LEADING_DIR) == 0) {
            return true;
        }
    }
    for (size_t i = 0; i < sizeof standard / sizeof standard[0]; i++) {
        const char *rest = linux_path_after(name, standard[i].directory);
        if (rest && *rest == '/') {
            char word[NAME_MAX + 3];
            (void)snprintf(word, sizeof word, " %.*s ", (int)strcspn(rest + 1, "/"), rest + 1);
            return !strstr(standard[i].names, word);
        }
    }
    return false;
}

void linux_proc_note_missing(const struct linux_node *node, const char *path)
{
    char name[PATH_MAX];
    if (node->path[0] == '\0' || path[0] == '\0' || node->mode != 0) {
        return;
    }
    if (linux_proc_covers(node->path) && generalize(node->path, name) && !is_optional(name) &&
        generalize(linux_proc_covers(path) ? path : node->path, name) && !is_optional(name)) {
        (void)linux_unsupported(node->volume->kernel, 0, "%s", name);
    }
}
