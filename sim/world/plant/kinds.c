/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/plant/kinds.h"

#include <string.h>

const struct plant_kind_names plant_kinds[PLANT_KIND_COUNT] = {
    [PLANT_EXIT] = {"exit", "planted: exit", "detected: exit"},
    [PLANT_LOST_WRITE] = {"lost-write", "planted: lost-write", "detected: lost-write"},
    [PLANT_STALE_READ] = {"stale-read", "planted: stale-read", "detected: stale-read"},
    [PLANT_LOST_EVENT] = {"lost-event", "planted: lost-event", "detected: lost-event"},
    [PLANT_EARLY_EXPIRY] = {"early-expiry", "planted: early-expiry", "detected: early-expiry"},
};

bool plant_kinds_parse(const char *list, uint32_t *kinds)
{
    *kinds = 0;
    list = strcmp(list, "all") == 0 ? PLANT_KIND_LIST : list;
    do {
        size_t size = strcspn(list, ",");
        int kind = 0;
        while (kind < PLANT_KIND_COUNT &&
               (strlen(plant_kinds[kind].name) != size || strncmp(plant_kinds[kind].name, list, size) != 0)) {
            kind++;
        }
        if (kind == PLANT_KIND_COUNT) {
            return false;
        }
        *kinds |= UINT32_C(1) << kind;
        list += size;
    } while (*list++ == ',');
    return true;
}
