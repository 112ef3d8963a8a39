/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* sched_getaffinity */
#include "sim/campaign/workers/cpu_count.h"

#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { CPUS_MAX = 256, LINE_BYTES = 4096 };

/* The number in field `field` of a one-line file. Not positive if it is missing or unlimited. */
static long long read_field(const char *folder, const char *name, int field)
{
    char path[4 * LINE_BYTES];
    char line[64];
    long long value = 0;
    (void)snprintf(path, sizeof path, "%s/%s", folder, name);
    FILE *file = fopen(path, "r");
    if (!file) {
        return 0;
    }
    char *at = fgets(line, sizeof line, file);
    for (int i = 0; at && i <= field; i++) {
        value = strtoll(at, &at, 10);
    }
    (void)fclose(file);
    return value;
}

static uint64_t quota_of(const char *folder)
{
    long long quota = read_field(folder, "cpu.max", 0);
    long long period = read_field(folder, "cpu.max", 1);
    if (quota <= 0) { /* cgroup v1 */
        quota = read_field(folder, "cpu.cfs_quota_us", 0);
        period = read_field(folder, "cpu.cfs_period_us", 0);
    }
    if (quota <= 0 || period <= 0 || quota / period >= UINT32_MAX) {
        return UINT32_MAX;
    }
    return (uint32_t)((quota - 1) / period + 1);
}

static uint64_t memory_of(const char *folder)
{
    long long limit = read_field(folder, "memory.max", 0);
    if (limit <= 0) { /* cgroup v1 */
        limit = read_field(folder, "memory.limit_in_bytes", 0);
    }
    return limit > 0 ? (uint64_t)limit : UINT64_MAX;
}

static uint64_t least_limit(const char *membership, const char *mount,
                            uint64_t (*limit_of)(const char *folder), uint64_t least)
{
    char line[LINE_BYTES];
    FILE *file = fopen(membership, "r");
    if (!file) {
        return least;
    }
    while (fgets(line, sizeof line, file)) { /* ID:CONTROLLERS:PATH */
        char *rest = line;
        (void)strsep(&rest, ":");
        const char *controllers = strsep(&rest, ":");
        char *group = strsep(&rest, "\n");
        /* Walking up also covers containers that mount their own cgroup as the root. */
        for (char *end = group ? group + strlen(group) : NULL; end; end = strrchr(group, '/')) {
            char folder[3 * LINE_BYTES];
            *end = '\0';
            (void)snprintf(folder, sizeof folder, "%s/%s%s", mount, controllers, group);
            uint64_t quota = limit_of(folder);
            least = quota < least ? quota : least;
        }
    }
    (void)fclose(file);
    return least;
}

uint32_t campaign_cpu_quota(const char *membership, const char *mount)
{
    return (uint32_t)least_limit(membership, mount, quota_of, UINT32_MAX);
}

uint64_t campaign_memory_quota(const char *membership, const char *mount)
{
    return least_limit(membership, mount, memory_of, UINT64_MAX);
}

uint32_t campaign_cpu_count(void)
{
    cpu_set_t allowed[8]; /* One set holds 1,024 CPUs; the call fails if the machine has more. */
    long count = sched_getaffinity(0, sizeof allowed, allowed) == 0 ? CPU_COUNT_S(sizeof allowed, allowed)
                                                                    : sysconf(_SC_NPROCESSORS_ONLN);
    uint32_t cpus = count < 1 ? 1 : count > CPUS_MAX ? CPUS_MAX : (uint32_t)count;
    uint32_t quota = campaign_cpu_quota("/proc/self/cgroup", "/sys/fs/cgroup");
    return quota < cpus ? quota : cpus;
}
