/* Tells the rules what a member's disk shows: failed syncs, damage, and what became of the file that it had synced for
 * its last entries. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/raft/state.h"

#include "sim/base/text.h"

#include <inttypes.h>

static struct sim_machine *machine_of(const struct driver_observer *observer, uint32_t member)
{
    return sim_machine_at(observer->run->world, member);
}

void driver_storage_see_syncs(struct driver_observer *observer, uint32_t member)
{
    struct driver_storage *storage = &observer->members[member].storage;
    const struct sim_machine *machine = machine_of(observer, member);
    const struct sim_disk_damage *damage = sim_disk_damage(machine->disk);
    uint64_t sync_count = server_syncs_latest(machine->target_state).count;
    if (sync_count != storage->sync_count) {
        storage->sync_count = sync_count;
        check_shown_synced(driver_rules_of(observer), member, true);
    }

    if (damage->failed_sync_count > storage->failed_sync_count) {
        check_shown_synced(driver_rules_of(observer), member, false);
        storage->has_unwritten_cache = true;
    }
    storage->failed_sync_count = damage->failed_sync_count;

    if (damage->has_corruption || damage->error_count > 0) {
        check_shown_damaged(driver_rules_of(observer), member, damage->has_corruption);
    }
}

/* --- the file with the entries --- */

void driver_storage_see_entries(struct driver_observer *observer, uint32_t member)
{
    struct driver_storage *storage = &observer->members[member].storage;
    storage->count_before_entries = storage->sync_count;
}

void driver_storage_see_promise(struct driver_observer *observer, uint32_t member, struct rules_place entry)
{
    struct driver_storage *storage = &observer->members[member].storage;
    if (entry.index == storage->promised.index && entry.term == storage->promised.term) {
        return;
    }
    storage->promised = entry;

    const struct server_node *node = machine_of(observer, member)->target_state;
    const struct server_latest_sync latest = server_syncs_latest(node);
    bool has_synced = latest.count > storage->count_before_entries;
    storage->is_synced = has_synced && !server_syncs_has_dirty(node);
    if (has_synced && latest.run_start <= storage->count_before_entries) { /* No other file can have them. */
        storage->disk = latest.disk;
        (void)snprintf(storage->name, sizeof storage->name, "%s", sim_disk_name(latest.disk, latest.file));
    }
    storage->count_before_entries = latest.count;

    if (storage->disk) {
        storage->file = server_file_state_of(storage->disk, storage->name);
    }
    storage->is_synced &= storage->file.exists;
}

static void describe_file(const struct driver_observed_member *member, char out[CHECK_STORAGE_TEXT_BYTES])
{
    const struct driver_storage *storage = &member->storage;
    const struct server_file_state file = server_file_state_of(storage->disk, storage->name);
    struct sim_text text = sim_text_in(out, CHECK_STORAGE_TEXT_BYTES);
    sim_text_add(&text, "It had synced its file \"%.60s\"", storage->name);
    if (!file.exists && member->has_lost_power) {
        sim_text_add(&text, ", but had removed it, or not synced its folder, when the power failed.");
        return;
    }
    if (!file.exists) {
        sim_text_add(&text, ", but had removed it when its process ended.");
        return;
    }

    bool is_replaced = file.number != storage->file.number;
    if (file.size >= storage->file.size && !is_replaced) {
        sim_text_add(
            &text, ", which was still there at the restart. Its recovery skips or removes entries, unless it "
                   "had overwritten them.");
        return;
    }
    sim_text_add(&text, " with %" PRIu64 " bytes, but had %s it by the restart, which found %" PRIu64 ".",
                 storage->file.size, is_replaced ? "replaced" : "truncated", file.size);
}

/* A process that starts after a failed sync reads the unwritten data from the cache, and cannot know that. */
void driver_storage_see_start(struct driver_observer *observer, uint32_t number,
                              struct check_shown_start *start)
{
    struct driver_observed_member *member = &observer->members[number];
    struct driver_storage *storage = &member->storage;
    const struct sim_disk_damage *damage = sim_disk_damage(machine_of(observer, number)->disk);
    bool has_new_failure = damage->failed_sync_count > storage->failed_sync_count;
    storage->failed_sync_count = damage->failed_sync_count;
    storage->has_unwritten_cache |= has_new_failure;
    start->has_lost_state |= has_new_failure || (member->has_lost_power && storage->has_inherited_cache);

    storage->has_unwritten_cache &= !member->has_lost_power;
    storage->has_inherited_cache = storage->has_unwritten_cache;
    storage->sync_count = storage->count_before_entries = 0;
    if (storage->is_synced && !start->has_lost_state) {
        describe_file(member, start->storage);
    }
}
