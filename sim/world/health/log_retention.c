/* Measures the log entries, segments and snapshots that each member retains. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/snapshot.h"
#include "core/wal/text.h"
#include "sim/world/inside.h"

struct files {
    struct check_kept kept;
    uint64_t oldest, next; /* Sequence numbers of the two oldest segments; UINT64_MAX if absent. */
    raft_index next_first; /* The first index of the second segment. */
    uint64_t snapshot_term;
};

static void visit_segment(void *visitor, const char *name)
{
    struct files *files = visitor;
    uint64_t sequence = 0;
    raft_index first = 0;
    if (!wal_text_is_segment(name, &sequence, &first)) {
        return;
    }
    if (sequence < files->oldest) {
        files->next = files->oldest;
        files->next_first = files->kept.segment_last; /* Until the scan ends, the oldest one's first index. */
        files->oldest = sequence;
        files->kept.segment_last = first;
    } else if (sequence < files->next) {
        files->next = sequence;
        files->next_first = first;
    }
}

static void visit_snapshot(void *visitor, const char *name)
{
    struct files *files = visitor;
    uint64_t term = 0;
    raft_index index = 0;
    if (!wal_text_is_snapshot(name, &term, &index)) {
        return;
    }
    files->kept.snapshots++;
    if (files->kept.snapshots == 1 || index < files->kept.snapshot_old) {
        files->kept.snapshot_old = index;
    }
    if (index > files->kept.snapshot) {
        files->kept.snapshot = index;
        files->snapshot_term = term;
    }
}

/* A large snapshot is rewritten only after the log has grown in proportion. */
static bool is_snapshot_large(struct sim_disk *disk, const struct files *files)
{
    struct wal_text name;
    wal_text_reset(&name);
    wal_text_put_snapshot(&name, files->snapshot_term, files->kept.snapshot);
    return files->kept.snapshot > 0 && sim_disk_size(disk, name.bytes) >= MEMBER_SMALL_BYTES;
}

void sim_thrift_look(struct sim_world *world)
{
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *machine = world->machines[number];
        if (!machine->is_alive) {
            continue;
        }
        struct raft_status_report report;
        member_get_report(machine->as_member.member, &report);
        struct files files = {
            .kept = {.member = number,
                     .applied = member_applied(machine->as_member.member),
                     .log_first = report.first_index,
                     .behind = machine->options.catchup_entries},
            .oldest = UINT64_MAX,
            .next = UINT64_MAX,
        };
        if (sim_disk_list(machine->disk, "wal", visit_segment, &files) != DISK_OK ||
            sim_disk_list(machine->disk, "snap", visit_snapshot, &files) != DISK_OK) {
            continue;
        }
        files.kept.segment_last = files.next == UINT64_MAX ? 0 : files.next_first - 1;
        files.kept.every = is_snapshot_large(machine->disk, &files) ? 0 : machine->options.snapshot_entries;
        check_kept(world->check, world->now_ns, &files.kept);
    }
}
