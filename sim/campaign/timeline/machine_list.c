/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/machine_list.h"

#include "sim/base/compare.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void campaign_list_machines(uint32_t *machines, uint32_t known, uint32_t count, char out[CAMPAIGN_NAME_MAX])
{
    assert(known <= count);
    qsort(machines, known, sizeof machines[0], sim_compare_u32);

    size_t used = 0;
    out[0] = '\0';
    for (uint32_t i = 0; i < known; i++) {
        char name[CAMPAIGN_NAME_MAX];
        char rest[CAMPAIGN_NAME_MAX] = "";
        campaign_names_machine(machines[i], name);
        if (i + 1 < count) {
            (void)snprintf(rest, sizeof rest, " +%" PRIu32, count - i - 1);
        }

        size_t size = strlen(name) + (i > 0);
        if (i > 0 && used + size + strlen(rest) >= CAMPAIGN_NAME_MAX) {
            (void)snprintf(out + used, CAMPAIGN_NAME_MAX - used, " +%" PRIu32, count - i);
            return;
        }
        used += (size_t)snprintf(out + used, CAMPAIGN_NAME_MAX - used, "%s%s", i > 0 ? " " : "", name);
    }
}
