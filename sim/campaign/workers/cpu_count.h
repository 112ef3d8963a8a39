/* How many CPUs this process may use. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_WORKERS_CPU_COUNT_H
#define SIM_CAMPAIGN_WORKERS_CPU_COUNT_H

#include <stdint.h>

/* The default of --jobs: the CPU affinity, limited by the cgroup quota; from 1 to 256. */
uint32_t campaign_cpu_count(void);
/* The smallest CPU quota, rounded up, of the cgroups listed in the file `membership` (formatted as
 * /proc/self/cgroup) and of their ancestors under `mount`. Returns UINT32_MAX if there is none. */
uint32_t campaign_cpu_quota(const char *membership, const char *mount);
/* Likewise their smallest memory limit, or UINT64_MAX. */
uint64_t campaign_memory_quota(const char *membership, const char *mount);

#endif
