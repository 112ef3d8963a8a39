/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/liveness/log_retention.h"

#include "sim/check/state.h"

#include <inttypes.h>

/* A member looks after its log every hundred entries, and once a snapshot is written. */
#define ENTRIES_ON 200
#define ENTRIES_DUE 5 /* Whether a snapshot is due it asks itself with each. */
#define SPARE_ENTRIES 200
#define TIME_ON_NS UINT64_C(1000000000)
/* The newest might turn out damaged: the log goes on from the one before it then. */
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

static void find(struct check *check, uint64_t now, const struct check_kept *kept, enum check_surplus kind,
                 uint64_t since_ns)
{
    struct check_cluster *cluster = check_member(check, kept->member)->cluster;
    const char *time = check_seconds(check, now - since_ns);
    switch (kind) {
    case CHECK_SURPLUS_LOG:
        check_found(check, cluster, CHECK_THRIFT, now, kept->member,
                    "m%" PRIu32 " has applied entry %" PRIu64 " and keeps %" PRIu64
                    " behind it for others, but has had entry %" PRIu64 " and all since in memory for %s",
                    kept->member, kept->applied, kept->behind, kept->log_first, time);
        break;
    case CHECK_SURPLUS_SEGMENT:
        check_found(check, cluster, CHECK_THRIFT, now, kept->member,
                    "m%" PRIu32 " has %" PRIu32 " snapshots on its disk, the oldest of entry %" PRIu64
                    ", and for %s all the same a segment that ends with entry %" PRIu64,
                    kept->member, kept->snapshots, kept->snapshot_old, time, kept->segment_last);
        break;
    case CHECK_SURPLUS_SNAPSHOT:
        check_found(check, cluster, CHECK_THRIFT, now, kept->member,
                    "m%" PRIu32 " has had %" PRIu32 " snapshots on its disk for %s, and nobody is sent one",
                    kept->member, kept->snapshots, time);
        break;
    case CHECK_SURPLUS_UNCUT:
        check_found(check, cluster, CHECK_THRIFT, now, kept->member,
                    "m%" PRIu32 " has applied entry %" PRIu64 ", but its last snapshot is of entry %" PRIu64
                    ": one of each %" PRIu64 " has been due for %s",
                    kept->member, kept->applied, kept->snapshot, kept->every, time);
        break;
    case CHECK_SURPLUSES:
        break;
    }
}

/* What the member should let go of, or replace. */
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
    /* For an election timeout it keeps what a snapshot may be followed by, and its disk takes its time. */
    uint64_t pause_ns = TIME_ON_NS + calm->rest.patience_ns;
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
            raft_index enough = kind == CHECK_SURPLUS_UNCUT ? ENTRIES_DUE : ENTRIES_ON;
            note->worked_ns = kept->applied - note->applied >= enough ? now : 0;
        } else if (now - note->worked_ns >= pause_ns) {
            find(check, now, kept, kind, note->since_ns);
        }
    }
    if (kept->snapshot > 0) {
        check_arm(check, CHECK_THRIFT);
    }
}
