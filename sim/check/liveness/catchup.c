/* A window begins when somebody is found able to catch up, and ends when it has applied
 * what its leader had committed at the beginning; then the next one begins. A snapshot
 * moves the goal to what is committed as it comes in: a follower that is given one after
 * another, and never follows from the log, is as far behind at the end as it was. The
 * window's length has a bound, which whoever knows the world tells. */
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
    bool goes_on = catchup->is_open && catchup->leader == way->leader && catchup->term == way->term &&
                   way->since_ns <= catchup->since_ns;
    if (!goes_on || !member->is_applied_known) {
        begin(check, member, now, way);
        return;
    }
    check_arm(check, CHECK_CATCH_UP);
    if (member->applied >= catchup->target) {
        begin(check, member, now, way);
        return;
    }
    /* What must be sent and written since then is given its time as well. */
    uint64_t bound_ns = way->bound_ns + (way->work_ns - catchup->work_ns);
    if (now - catchup->since_ns > bound_ns && !check->options.is_exceeded) {
        check_found(check, member->cluster, CHECK_CATCH_UP, now, number,
                    "m%" PRIu32 " and its leader m%" PRIu32
                    " have been able to talk for %s, undisturbed, and "
                    "m%" PRIu32 " has applied %" PRIu64 " entries of the %" PRIu64
                    " it is to catch up with (%" PRIu32 " snapshots came in; expected within %s)",
                    number, way->leader, check_seconds(check, now - catchup->since_ns), number,
                    member->applied, catchup->target, catchup->snapshots, check_seconds(check, bound_ns));
    }
}

void check_unreachable(struct check *check, uint32_t number)
{
    check_member(check, number)->catchup.is_open = false;
}

/* What was under way when the leader began, or came twice, is refused as well. */
enum { REFUSALS = 10 };

void check_catchup_refused(struct check *check, uint64_t now, struct check_member *member,
                           const struct raft_message *message)
{
    struct check_refusals *last = &member->refusals;
    bool goes_on = last->to == message->to && last->term == message->term && message->index < last->index;
    *last = (struct check_refusals){.to = message->to,
                                    .term = message->term,
                                    .index = message->index,
                                    .count = goes_on ? last->count + 1 : 1};
    if (last->count > REFUSALS + message->term) {
        check_found(check, member->cluster, CHECK_CATCH_UP, now, member->number,
                    "m%" PRIu32 " has refused entries %" PRIu64
                    " times, older ones each time, and there have been %" PRIu64
                    " terms: its leader does not learn where their logs part",
                    member->number, last->count, message->term);
    }
}
