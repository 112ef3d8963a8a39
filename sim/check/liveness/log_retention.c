/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/liveness/log_retention.h"

#include "sim/check/state.h"

#include <inttypes.h>

/* A member trims its log every hundred entries and after each snapshot. */
#define GRACE_ENTRIES 200
#define ENTRIES_DUE 5 /* It tests after each entry whether a snapshot is due. */
#define SPARE_ENTRIES 200
#define GRACE_NS UINT64_C(1000000000)
/* The older snapshot is the fallback if the newest is damaged. */
#define SNAPSHOTS 2

static bool is_surplus(const struct check_kept *kept, enum check_surplus kind)
{
    raft_index needless = kept->applied > kept->behind ? kept->applied - kept->behind : 0;
    switch (kind) {
    case CHECK_SURPLUS_LOG:
        return kept->log_first + SPARE_ENTRIES < needless;
    case CHECK_SURPLUS_SEGMENT:
        return kept->segment_last > 0 && kept->segment_last <= needless && kept->snapshots >= SNAPSHOTS &&
               kept->segment_last <= kept->snapshot_old;
    case CHECK_SURPLUS_SNAPSHOT:
        return kept->snapshots > SNAPSHOTS;
    case CHECK_SURPLUS_UNCUT:
        return kept->every > 0 && kept->applied > kept->snapshot + kept->every;
    case CHECK_SURPLUSES:
        break;
    }
    return false;
}

static void report(struct check *check, uint64_t now, const struct check_kept *kept, enum check_surplus kind,
                   uint64_t since_ns)
{
    struct check_cluster *cluster = check_member(check, kept->member)->cluster;
    const char *time = check_seconds(check, now - since_ns);
    switch (kind) {
    case CHECK_SURPLUS_LOG:
        check_found(check, cluster, CHECK_THRIFT, now, kept->member,
                    "log not trimmed: m%" PRIu32 " has applied entry %" PRIu64 " and should retain %" PRIu64
                    " entries, but has kept its log from entry %" PRIu64 " in memory for %s",
                    kept->member, kept->applied, kept->behind, kept->log_first, time);
        break;
    case CHECK_SURPLUS_SEGMENT:
        check_found(check, cluster, CHECK_THRIFT, now, kept->member,
                    "segment not deleted: m%" PRIu32 " has %" PRIu32
                    " snapshots, the oldest at entry %" PRIu64
                    ", but for %s has kept a segment that ends at entry %" PRIu64,
                    kept->member, kept->snapshots, kept->snapshot_old, time, kept->segment_last);
        break;
    case CHECK_SURPLUS_SNAPSHOT:
        check_found(check, cluster, CHECK_THRIFT, now, kept->member,
                    "snapshots not deleted: m%" PRIu32 " has kept %" PRIu32
                    " snapshots for %s, expected at most 2",
                    kept->member, kept->snapshots, time);
        break;
    case CHECK_SURPLUS_UNCUT:
        check_found(check, cluster, CHECK_THRIFT, now, kept->member,
                    "snapshot overdue: m%" PRIu32 " has applied entry %" PRIu64
                    ", but its last snapshot is at entry %" PRIu64 "; expected one every %" PRIu64
                    " entries (overdue for %s)",
                    kept->member, kept->applied, kept->snapshot, kept->every, time);
        break;
    case CHECK_SURPLUSES:
        break;
    }
}

/* Identifies what the member should release or replace. */
static raft_index subject_of(const struct check_kept *kept, enum check_surplus kind)
{
    switch (kind) {
    case CHECK_SURPLUS_LOG:
        return kept->log_first;
    case CHECK_SURPLUS_SEGMENT:
        return kept->segment_last;
    case CHECK_SURPLUS_SNAPSHOT:
        return kept->snapshot_old;
    case CHECK_SURPLUS_UNCUT:
    case CHECK_SURPLUSES:
        break;
    }
    return kept->snapshot;
}

void check_kept(struct check *check, uint64_t now, const struct check_kept *kept)
{
    const struct check_calm *calm = &check->calm;
    struct check_member *member = check_member(check, kept->member);
    struct check_thrift *thrift = &member->thrift;
    if (thrift->started_ns != member->started_ns) {
        thrift->started_ns = member->started_ns;
        thrift->found = member->incarnation > 1 ? kept->snapshot : 0;
    }
    /* A member retains the entries after a snapshot for an election timeout, and deletion takes time. */
    uint64_t pause_ns = GRACE_NS + calm->rest.patience_ns;
    for (int slot = 0; slot < CHECK_SURPLUSES; slot++) {
        enum check_surplus kind = (enum check_surplus)slot;
        struct check_surplus_note *note = &thrift->notes[slot];
        raft_index what = subject_of(kept, kind);
        bool is_of_use = kind == CHECK_SURPLUS_SNAPSHOT && kept->snapshot <= thrift->found;
        if (is_of_use || !is_surplus(kept, kind)) {
            note->since_ns = 0;
        } else if (note->since_ns == 0 || note->since_ns < calm->since_ns || note->what != what) {
            *note = (struct check_surplus_note){.what = what, .since_ns = now};
        } else if (note->applied == 0) {
            note->applied = now - note->since_ns >= pause_ns ? kept->applied : 0;
        } else if (note->worked_ns == 0) {
            raft_index enough = kind == CHECK_SURPLUS_UNCUT ? ENTRIES_DUE : GRACE_ENTRIES;
            note->worked_ns = kept->applied - note->applied >= enough ? now : 0;
        } else if (now - note->worked_ns >= pause_ns) {
            report(check, now, kept, kind, note->since_ns);
        }
    }
    if (kept->snapshot > 0) {
        check_arm(check, CHECK_THRIFT);
    }
}
