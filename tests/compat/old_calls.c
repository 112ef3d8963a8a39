/* The compatibility functions give the results of the first release. Built against an installation. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifdef __clang_analyzer__ /* The linter reads the source tree's headers, which leave this one out. */
#include "sim/compat/v0_2.h"
#endif

#include "sim/campaign/names.h"
#include "sim/check/state.h"
#include "sim/compat/v0_1.h"
#include "sim/disk/disk.h"
#include "sim/script/api.h"
#include "sim/world/inside.h"

#include <assert.h>
#include <string.h>

static uint64_t now(void *context)
{
    (void)context;
    return 0;
}

static void arm(void *context, uint64_t time_ns)
{
    (void)context, (void)time_ns;
}

static void rot_takes_both_forms(void)
{
    struct sim_random random;
    sim_random_init(&random, 1, 0, 0, SIM_FOR_SCRIPT);
    struct sim_disk *disk = sim_disk_new(&(struct sim_disk_host){.now = now, .arm = arm}, &random);
    disk_file file = sim_disk_reserve(disk);
    sim_disk_create(disk, 1, file, "wal/a");
    sim_disk_append(disk, 2, file, base_bytes_of("durable bytes"), NULL, 0);
    sim_disk_sync(disk, 3, file);
    for (struct sim_disk_done done; sim_disk_take(disk, &done);) {
        assert(done.status == DISK_OK);
        sim_disk_settle(disk);
    }
    assert(sim_disk_rot(disk, &random, 3) == 3);
    assert(sim_disk_rot(disk, &random, 3, &(struct sim_disk_files){.directory = "snap", .ending = ".snap"}) ==
           0);
    sim_disk_free(disk);
}

static void watch_starts_after_its_revision(void)
{
    static const struct check_cluster cluster = {.slot = 2};
    const struct wire_request request = {.kind = WIRE_WATCH_CREATE, .id = 5, .watch = 1};
    const struct wire_response response = {.id = 5, .revision = 41};
    struct check *check = check_new();
    check_watch_create(check, 0, 65, &request);
    check_watch_created(check, 65, &request, &response, &cluster);
    assert(check->watch.watchers[0].next == 42 && check->watch.watchers[0].cluster == 2);

    check_questions_add(&check->open, &(struct check_question){.member = 1, .client = 65, .id = 5});
    assert(check_questions_find(&check->open, 1, 65, 5));
    check_overheard_forget(check, 1);
    assert(!check_questions_find(&check->open, 1, 65, 5));
    check_free(check);
}

static void machines_keep_their_field_names(void)
{
    static struct sim_machine machine = {.as_member.member_id = 7, .as_client.timeout_ns = 9};
    assert(machine.member_id == 7 && machine.timeout_ns == 9 && !machine.is_client);
}

int main(void)
{
    machines_keep_their_field_names();
    rot_takes_both_forms();
    watch_starts_after_its_revision();
    assert(strcmp(script_api_nearest_global("slep"), "sleep") == 0);

    const struct campaign_names names = {0};
    const struct sim_event event = {.kind = 1};
    char old[200] = "old";
    char current[200] = "current";
    campaign_names_text(&names, &event, old, sizeof old);
    campaign_names_text(&names, NULL, &event, current, sizeof current);
    assert(strcmp(old, current) == 0);

    struct check_overheard overheard = {.count = 1};
    check_table_add(&overheard.table, 7, 0);
    check_overheard_reset(&overheard);
    assert(overheard.count == 0 && check_table_find(&overheard.table, 7) == CHECK_TABLE_NONE);
    check_overheard_release(&overheard);
    return 0;
}
