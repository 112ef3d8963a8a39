/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/workers/memory_fit.h"

#include "sim/campaign/workers/cpu_count.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { MIB_BITS = 20 };

/* A field of /proc/meminfo, within the cgroup's limit; FAULTLINE_MEMORY_MIB replaces both. */
static uint64_t host_bytes(const char *field)
{
    const char *given = getenv("FAULTLINE_MEMORY_MIB");
    uint64_t given_mib = given ? strtoull(given, NULL, 10) : 0;
    if (given_mib > 0 && given_mib <= UINT64_MAX >> MIB_BITS) {
        return given_mib << MIB_BITS;
    }

    uint64_t limit = campaign_memory_quota("/proc/self/cgroup", "/sys/fs/cgroup");
    FILE *file = fopen("/proc/meminfo", "r");
    if (!file) {
        return limit;
    }
    for (char line[128]; fgets(line, sizeof line, file);) {
        if (strncmp(line, field, strlen(field)) == 0) {
            uint64_t size = strtoull(line + strlen(field), NULL, 10) * 1024;
            limit = size < limit ? size : limit;
        }
    }
    (void)fclose(file);
    return limit;
}

/* NULL if none needs much. */
static const struct script_scenario *largest_scenario(const struct campaign_plan *plan)
{
    const struct script_scenario *largest = NULL;
    for (size_t slot = 0; slot < plan->unit_count; slot++) {
        if (plan->units[slot].scenario->memory_bytes > (largest ? largest->memory_bytes : 0)) {
            largest = plan->units[slot].scenario;
        }
    }
    return largest;
}

bool campaign_memory_suffices(const struct campaign_plan *plan, char error[SCRIPT_TEXT_MAX])
{
    const struct script_scenario *largest = largest_scenario(plan);
    if (!largest || largest->memory_bytes <= host_bytes("MemTotal:")) {
        return true;
    }
    (void)snprintf(error, SCRIPT_TEXT_MAX,
                   "%.400s:%u: data: a run of \"%.100s\" needs about %" PRIu64
                   " MiB of memory, but this host allows %" PRIu64
                   " MiB; use less data with a lower disk.bandwidth, fewer members, or the built-in core",
                   largest->file, (unsigned)largest->line, largest->name, largest->memory_bytes >> MIB_BITS,
                   host_bytes("MemTotal:") >> MIB_BITS);
    return false;
}

uint32_t campaign_workers_that_fit(const struct campaign_plan *plan, uint32_t workers)
{
    const struct script_scenario *largest = largest_scenario(plan);
    if (!largest || workers <= 1) {
        return workers;
    }
    uint64_t available_bytes = host_bytes("MemAvailable:");
    uint64_t count = available_bytes > largest->memory_bytes ? available_bytes / largest->memory_bytes : 1;
    if (count >= workers) {
        return workers;
    }

    fprintf(stderr,
            "faultline: note: starting %" PRIu64 " of %" PRIu32 " workers, since a run needs about %" PRIu64
            " MiB of memory and %" PRIu64 " MiB are available\n",
            count, workers, largest->memory_bytes >> MIB_BITS, available_bytes >> MIB_BITS);
    return (uint32_t)count;
}
