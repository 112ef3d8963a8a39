/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/compat/v0_1.h"

#include "sim/base/nearest.h"
#include "sim/campaign/names.h"
#include "sim/check/state.h"
#include "sim/disk/disk.h"

#include <stdlib.h>

void check_overheard_release(struct check_overheard *overheard)
{
    check_table_release(&overheard->table);
    free(overheard->requests);
    *overheard = (struct check_overheard){0};
}

void check_overheard_reset(struct check_overheard *overheard)
{
    check_table_reset(&overheard->table);
    overheard->count = 0;
}

void check_overheard_forget(struct check *check, uint32_t member)
{
    check_questions_forget(&check->open, member, 0);
}

const char *script_api_nearest_global(const char *name)
{
    static const char *const globals[] = {
#define GLOBAL(global, ...) #global,
#define VALUE(global, ...) #global,
#define RUN_VALUE(global, ...) #global,
#include "sim/script/api.def"
    };
    return sim_nearest(name, globals, sizeof globals / sizeof globals[0]);
}

void campaign_names_text_v0(const struct campaign_names *names, const struct sim_event *event, char *out,
                            size_t size)
{
    campaign_names_text(names, NULL, event, out, size);
}

/* The caller names neither the member nor the time, so only the order of the watch's events can be
 * checked, as in the first release, and not their latency. */
void check_watch_created_v0(struct check *check, uint32_t client, const struct wire_request *request,
                            const struct wire_response *response, const struct check_cluster *cluster)
{
    for (uint32_t slot = 0; slot < check->watch.count; slot++) {
        struct check_watcher *watcher = &check->watch.watchers[slot];
        if (watcher->client != client || watcher->watch != request->watch ||
            watcher->attempt != response->id) {
            continue;
        }
        watcher->cluster = cluster->slot;
        if (watcher->next == 0 && !watcher->is_begun && response->revision > 0) {
            watcher->next = response->revision + 1;
        }
    }
}

uint32_t sim_disk_rot_v0(struct sim_disk *disk, struct sim_random *random, uint32_t bit_count)
{
    return sim_disk_rot(disk, random, bit_count, NULL);
}
