/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/workers/cpu_count.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

Test(campaign_cpu_count, the_smallest_quota_of_all_ancestors_applies)
{
    static const char *const tree[][2] = {
        {"cpu.max", "max 100000\n"},
        {"pod", NULL},
        {"pod/cpu.max", "250000 100000\n"},
        {"pod/job", NULL},
        {"pod/job/cpu.max", "800000 100000\n"},
        {"cpu,cpuacct", NULL},
        {"cpu,cpuacct/cpu.cfs_quota_us", "50000\n"},
        {"cpu,cpuacct/cpu.cfs_period_us", "100000\n"},
        {"v2", "0::/pod/job\n"},
        {"v1", "5:memory:/a\n4:cpu,cpuacct:/docker/a\n"},
        {"unlimited", "0::/\nmalformed\n"},
    };
    size_t count = sizeof tree / sizeof tree[0];
    char folder[] = "/tmp/faultline-cgroup-XXXXXX";
    cr_assert(mkdtemp(folder) && chdir(folder) == 0);
    for (size_t i = 0; i < count; i++) {
        FILE *file = tree[i][1] ? fopen(tree[i][0], "w") : NULL;
        cr_assert(file ? fputs(tree[i][1], file) >= 0 && fclose(file) == 0 : mkdir(tree[i][0], 0700) == 0);
    }
    cr_expect_eq(campaign_cpu_quota("v2", "."), 3);
    cr_expect_eq(campaign_cpu_quota("v1", "."), 1);
    cr_expect_eq(campaign_cpu_quota("unlimited", "."), UINT32_MAX);
    cr_expect_eq(campaign_cpu_quota("missing", "."), UINT32_MAX);
    while (count > 0) {
        (void)remove(tree[--count][0]);
    }
    (void)rmdir(folder);
}
