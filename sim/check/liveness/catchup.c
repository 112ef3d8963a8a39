/* A window opens when a follower can reach its leader, and closes when the follower has applied what the
 * leader had committed at that time. Installing a snapshot moves the target to the current commit index,
 * so a follower that only ever receives snapshots never catches up. The simulation supplies the window's
 * bound (sim/world/health/reachability.c). */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/liveness/catchup.h"

#include "sim/check/state.h"

#include <inttypes.h>

static raft_index committed_by(struct check *check, const struct check_catchup *catchup)
{
    return check_member(check, catchup->leader)->commit;
}

void check_catchup_installed(struct check *check, struct check_member *member)
{
    struct check_catchup *catchup = &member->catchup;
    if (catchup->is_open) {
        catchup->target = committed_by(check, catchup);
        catchup->snapshots++;
    }
}

static void begin(struct check *check, struct check_member *member, uint64_t now, const struct check_way *way)
{
    member->catchup = (struct check_catchup){
        .is_open = true,
        .leader = way->leader,
        .term = way->term,
        .since_ns = now,
        .work_ns = way->work_ns,
    };
    member->catchup.target = committed_by(check, &member->catchup);
}

void check_reachable(struct check *check, uint64_t now, uint32_t number, const struct check_way *way)
{
    struct check_member *member = check_member_known(check, number);
    struct check_catchup *catchup = &member->catchup;
    bool continues = catchup->is_open && catchup->leader == way->leader && catchup->term == way->term &&
                     way->since_ns <= catchup->since_ns;
    if (!continues || !member->is_applied_known) {
        begin(check, member, now, way);
        return;
    }
    check_arm(check, CHECK_CATCH_UP);
    if (member->applied >= catchup->target) {
        begin(check, member, now, way);
        return;
    }
    /* Entries appended since the window opened extend the bound. */
    uint64_t bound_ns = way->bound_ns + (way->work_ns - catchup->work_ns);
    if (now - catchup->since_ns > bound_ns && !check->options.is_exceeded) {
        check_found(check, member->cluster, CHECK_CATCH_UP, now, number,
                    "follower did not catch up: m%" PRIu32 " and its leader m%" PRIu32
                    " have been connected without faults for %s, but m%" PRIu32 " has applied %" PRIu64
                    " of %" PRIu64 " entries (%" PRIu32 " snapshots installed; expected within %s)",
                    number, way->leader, check_seconds(check, now - catchup->since_ns), number,
                    member->applied, catchup->target, catchup->snapshots, check_seconds(check, bound_ns));
    }
}

void check_unreachable(struct check *check, uint32_t number)
{
    check_member(check, number)->catchup.is_open = false;
}

/* Allows for duplicates, and for messages in flight when the term began. */
enum { REFUSALS = 10 };

void check_catchup_refused(struct check *check, uint64_t now, struct check_member *member,
                           const struct raft_message *message)
{
    struct check_refusals *last = &member->refusals;
    bool continues = last->to == message->to && last->term == message->term && message->index < last->index;
    *last = (struct check_refusals){.to = message->to,
                                    .term = message->term,
                                    .index = message->index,
                                    .count = continues ? last->count + 1 : 1};
    if (last->count > REFUSALS + message->term) {
        check_found(check, member->cluster, CHECK_CATCH_UP, now, member->number,
                    "slow log backtracking: m%" PRIu32 " rejected appends %" PRIu64
                    " times at decreasing indexes, expected about one rejection for each of %" PRIu64
                    " terms",
                    member->number, last->count, message->term);
    }
}
