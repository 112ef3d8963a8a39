/* Follows what a member writes to its WAL, and checks the order of syncs in its other files.
 *
 * A process shows where its WAL is by its first change to a segment: it writes the head of a new one, or cuts an old
 * one after the last record that it has accepted. All segments of that folder are read then, and from there on only
 * what it appends. etcd has verified the checksums of the former, and has just computed those of the latter. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/rules.h"

#include "sim/base/affixes.h"
#include "sim/servers/etcd/protobuf.h"
#include "sim/servers/etcd/wal_file.h"
#include "sim/servers/server/syncs/syncs.h"
#include "sim/world/disk/posix.h"

#include <inttypes.h>
#include <stdio.h>

enum {
    NAME_BYTES = SIM_DISK_NAME_LENGTH_MAX + 1,
    BOLT_PAGE_BYTES = 4096,
    BOLT_META_BYTES = 2 * BOLT_PAGE_BYTES
};

struct reading {
    struct server_node *node;
    struct etcd_wal *wal;
    const struct linux_file_event *event;
    struct base_arena arena;
    char folder[NAME_BYTES];
};

bool etcd_is_data_file(const char *name)
{
    return sim_ends_with(name, ".wal") || strstr(name, "snap/");
}

static bool is_snapshot_at(const char *name, uint64_t index)
{
    char ending[48];
    (void)snprintf(ending, sizeof ending, "-%016" PRIx64 ".snap", index);
    return sim_ends_with(name, ending);
}

/* The record allows etcd to delete the entries that the file replaces. */
static void check_snapshot_file(const struct reading *reading, const struct raft_snapshot *snapshot)
{
    struct etcd_wal *wal = reading->wal;
    const char *name = wal->snapshot_disk ? sim_disk_name(wal->snapshot_disk, wal->snapshot_file) : "";
    if (!is_snapshot_at(name, snapshot->index)) {
        wal->unwritten_snapshot = snapshot->index;
    } else if (server_syncs_is_dirty(reading->node, wal->snapshot_disk, wal->snapshot_file)) {
        server_syncs_report_file(reading->node, "snapshot not synced", "recorded in its WAL the snapshot",
                                 wal->snapshot_prefix, name);
    }
}

static bool take_snapshot(struct reading *reading, struct base_bytes data)
{
    const Pb__WalSnapshot *record = etcd_unpack(&reading->arena, &pb__wal_snapshot__descriptor, data);
    if (!record) {
        return false;
    }
    struct raft_snapshot snapshot = {.index = record->index, .term = record->term};
    etcd_take_configuration(record->configuration, &snapshot.configuration);
    check_snapshot_file(reading, &snapshot);
    check_rules_snapshot(etcd_rules(reading->node), reading->node->machine->number, &snapshot,
                         record->configuration != NULL);
    return true;
}

/* Returns false if it is malformed. */
static bool take_record(struct reading *reading, struct base_bytes bytes)
{
    struct check_rules *rules = etcd_rules(reading->node);
    uint32_t member = reading->node->machine->number;
    const Pb__WalRecord *record = etcd_unpack(&reading->arena, &pb__wal_record__descriptor, bytes);
    if (!record || record->type == ETCD_WAL_CHECKSUM) {
        return record != NULL;
    }
    if (record->type == ETCD_WAL_SNAPSHOT) {
        return take_snapshot(reading, etcd_bytes(record->data));
    }
    const Pb__WalTriple *fields =
        etcd_unpack(&reading->arena, &pb__wal_triple__descriptor, etcd_bytes(record->data));
    if (!fields) {
        return false;
    }
    switch (record->type) {
    case ETCD_WAL_METADATA:
        if (!reading->wal->has_identity) {
            reading->wal->has_identity = true;
            check_rules_opened(rules, member, fields->second, fields->first);
        }
        return true;
    case ETCD_WAL_ENTRY:
        check_rules_entry(rules, member,
                          &(struct raft_entry){fields->second, fields->third, fields->data.data,
                                               (uint32_t)fields->data.len,
                                               (enum raft_entry_type)fields->first});
        return true;
    case ETCD_WAL_STATE:
        check_rules_hard_state(rules, member,
                               (struct raft_hard_state){fields->first, fields->second, fields->third});
        return true;
    default:
        return false;
    }
}

/* Takes the new records that end before `end`. */
static void read_segment(struct reading *reading, disk_file file, uint64_t end)
{
    struct etcd_wal *wal = reading->wal;
    struct sim_disk *disk = reading->event->disk;
    uint64_t number = sim_disk_attributes(disk, file)->number;
    if (number != wal->segment_number) {
        wal->segment_number = number;
        wal->offset = 0;
    }
    while (wal->offset + ETCD_WAL_WORD_BYTES <= end) {
        uint8_t word[ETCD_WAL_WORD_BYTES];
        sim_disk_peek(disk, file, wal->offset, word, sizeof word);
        struct etcd_wal_frame frame = etcd_wal_frame_at(wal->offset, word);
        if (frame.size == 0 || frame.end > end) {
            return;
        }
        base_arena_reset(&reading->arena);
        uint8_t *bytes = base_arena_alloc(&reading->arena, frame.size);
        sim_disk_peek(disk, file, frame.start, bytes, frame.size);
        if (!take_record(reading, (struct base_bytes){bytes, frame.size})) {
            check_rules_closed(etcd_rules(reading->node), reading->node->machine->number);
        }
        wal->offset = frame.end;
    }
}

static void read_if_segment(void *context, const char *bare_name)
{
    struct reading *reading = context;
    char name[2 * NAME_BYTES];
    if (sim_ends_with(bare_name, ".wal")) {
        (void)snprintf(name, sizeof name, "%s%s%s", reading->folder, reading->folder[0] != '\0' ? "/" : "",
                       bare_name);
        disk_file file = sim_disk_find(reading->event->disk, name);
        read_segment(reading, file, sim_disk_file_size(reading->event->disk, file));
    }
}

static void recover(struct reading *reading, const char *name)
{
    struct server_node *node = reading->node;
    const char *slash = strrchr(name, '/');
    (void)snprintf(reading->folder, sizeof reading->folder, "%.*s", slash ? (int)(slash - name) : 0, name);
    etcd_rules_reset(node);
    reading->wal->pid = reading->event->pid;
    reading->wal->recovered_disk = reading->event->disk;
    reading->wal->recovered_file = reading->event->file;
    (void)sim_disk_list(reading->event->disk, reading->folder, read_if_segment, reading);
    reading->wal->unwritten_snapshot = 0; /* An earlier process wrote those records. */
    const struct sim_disk_damage *damage = sim_disk_damage(reading->event->disk);
    check_rules_recovered(etcd_rules(node), node->machine->number,
                          damage->has_bad_data && damage->places[0] != '\0');
}

static void see_segment(struct server_node *node, const struct linux_file_event *event, const char *name)
{
    struct etcd_wal *wal = &((struct etcd_member *)node->driver_state)->wal;
    struct reading reading = {.node = node, .wal = wal, .event = event};
    base_arena_init(&reading.arena, &sim_memory);
    if (event->pid != wal->pid || !wal->has_identity) {
        if (event->kind == LINUX_FILE_WRITTEN || event->kind == LINUX_FILE_RESIZED) {
            recover(&reading, name);
        }
    } else if (event->kind == LINUX_FILE_WRITTEN) {
        read_segment(&reading, event->file, event->offset + event->size);
    } else if (sim_disk_attributes(event->disk, event->file)->number == wal->segment_number) {
        if (event->kind == LINUX_FILE_SYNC_BEGUN) {
            check_rules_sync_begun(etcd_rules(node), node->machine->number);
        } else if (event->kind == LINUX_FILE_SYNCED) {
            wal->recovered_disk = NULL;
            check_rules_synced(etcd_rules(node), node->machine->number);
        }
    }
    base_arena_release(&reading.arena);
}

/* bbolt commits by writing one of its two meta pages, which must not reach the disk before the pages that it names. */
static void check_database_write(struct server_node *node, const struct linux_file_event *event,
                                 const char *name)
{
    struct etcd_wal *wal = &((struct etcd_member *)node->driver_state)->wal;
    bool is_commit = event->offset < BOLT_META_BYTES && event->size == BOLT_PAGE_BYTES;
    if (is_commit && !wal->has_reported_database && server_syncs_is_dirty(node, event->disk, event->file)) {
        wal->has_reported_database = true;
        server_syncs_report_file(node, "database not synced", "committed a transaction in", event->prefix,
                                 name);
    }
}

void etcd_see_file(struct server_node *node, const struct linux_file_event *event)
{
    struct etcd_wal *wal = &((struct etcd_member *)node->driver_state)->wal;
    const char *name = event->file != 0 ? sim_disk_name(event->disk, event->file) : "";
    if (sim_ends_with(name, ".wal")) {
        see_segment(node, event, name);
    } else if (event->kind == LINUX_FILE_WRITTEN && sim_ends_with(name, "snap/db")) {
        check_database_write(node, event, name);
    } else if (event->kind == LINUX_FILE_WRITTEN && sim_ends_with(name, ".snap")) {
        if (wal->unwritten_snapshot != 0 && is_snapshot_at(name, wal->unwritten_snapshot)) {
            server_syncs_report_file(node, "snapshot not synced",
                                     "had already recorded in its WAL the snapshot", event->prefix, name);
        }
        wal->snapshot_disk = event->disk;
        wal->snapshot_prefix = event->prefix;
        wal->snapshot_file = event->file;
    }
}
