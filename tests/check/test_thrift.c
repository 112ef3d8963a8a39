/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/liveness/log_retention.h"
#include "tests/check/rig.h"

#include <criterion/criterion.h>

/* What a member keeps that has applied `applied` entries: the two newest snapshots, one for each
 * thousand entries, and the thousand entries before the last one it applied. */
static struct check_kept kept_at(raft_index applied)
{
    return (struct check_kept){.member = 1,
                               .applied = applied,
                               .log_first = applied - 1000,
                               .snapshot = applied / 1000 * 1000,
                               .snapshot_old = applied / 1000 * 1000 - 1000,
                               .snapshots = 2,
                               .behind = 1000,
                               .every = 1000};
}

enum fault { NONE, LONG_LOG, OLD_SEGMENT, MANY_SNAPSHOTS, NO_SNAPSHOT };

/* A minute of a cluster at rest that applies `pace` entries a second; the fault begins with it. */
static enum check_judge judge(enum fault fault, uint32_t pace)
{
    struct rig rig;
    rig_init(&rig);
    for (uint32_t i = 0; i < 60; i++) {
        const struct check_rest rest = {.patience_ns = RIG_SECOND, .heartbeat_ns = RIG_SECOND / 10};
        check_rest(rig.check, rig.now, &rest);
        struct check_kept kept = kept_at(10000 + (raft_index)i * pace);
        kept.log_first = fault == LONG_LOG ? 5000 : kept.log_first;
        kept.segment_last = fault == OLD_SEGMENT ? 8000 : 0;
        kept.snapshots = fault == MANY_SNAPSHOTS ? 3 : kept.snapshots;
        kept.snapshot_old = fault == MANY_SNAPSHOTS ? 4000 : kept.snapshot_old;
        kept.snapshot = fault == NO_SNAPSHOT ? 8900 : kept.snapshot;
        check_kept(rig.check, rig.now, &kept);
        rig_wait(&rig, RIG_SECOND);
    }
    enum check_judge verdict = rig_verdict(&rig);
    rig_release(&rig);
    return verdict;
}

Test(check_thrift, what_may_be_asked_for_is_kept)
{
    cr_assert_eq(judge(NONE, 100), CHECK_COUNT);
}

Test(check_thrift, what_nobody_needs_is_found)
{
    for (enum fault fault = LONG_LOG; fault <= NO_SNAPSHOT; fault++) {
        cr_assert_eq(judge(fault, 100), CHECK_THRIFT, "fault %d", (int)fault);
    }
}

/* A member looks after its log as it applies entries. */
Test(check_thrift, who_applies_nothing_may_keep_it_all)
{
    for (enum fault fault = LONG_LOG; fault <= NO_SNAPSHOT; fault++) {
        cr_assert_eq(judge(fault, 0), CHECK_COUNT, "fault %d", (int)fault);
    }
}

/* Five thousand leases end together, and nothing has happened before for a minute. */
Test(check_thrift, who_has_work_at_last_has_time_to_look_after_the_log)
{
    struct rig rig;
    rig_init(&rig);
    for (uint32_t i = 0; i < 62; i++) {
        const struct check_rest rest = {.patience_ns = RIG_SECOND, .heartbeat_ns = RIG_SECOND / 10};
        check_rest(rig.check, rig.now, &rest);
        struct check_kept kept = kept_at(10000 + (i < 60 ? 0 : 5000));
        kept.segment_last = 8000;
        check_kept(rig.check, rig.now, &kept);
        rig_wait(&rig, RIG_SECOND);
    }
    cr_assert_eq(rig_verdict(&rig), CHECK_COUNT, "said: %s", rig_sentence(&rig));
    rig_release(&rig);
}

/* It looks after its log once more when there is more to apply. */
Test(check_thrift, who_has_nothing_to_do_any_more_may_keep_the_rest)
{
    struct rig rig;
    rig_init(&rig);
    for (uint32_t i = 0; i < 60; i++) {
        const struct check_rest rest = {.patience_ns = RIG_SECOND, .heartbeat_ns = RIG_SECOND / 10};
        check_rest(rig.check, rig.now, &rest);
        struct check_kept kept = kept_at(10000 + (i == 0 ? 0 : 5000));
        kept.log_first = 8000;
        check_kept(rig.check, rig.now, &kept);
        rig_wait(&rig, RIG_SECOND);
    }
    cr_assert_eq(rig_verdict(&rig), CHECK_COUNT, "said: %s", rig_sentence(&rig));
    rig_release(&rig);
}

/* Under a load there is always one that has just become needless. */
Test(check_thrift, what_is_given_back_may_be_followed_by_the_next)
{
    struct rig rig;
    rig_init(&rig);
    for (uint32_t i = 0; i < 60; i++) {
        const struct check_rest rest = {.patience_ns = RIG_SECOND, .heartbeat_ns = RIG_SECOND / 10};
        check_rest(rig.check, rig.now, &rest);
        struct check_kept kept = kept_at(10000 + (raft_index)i * 1000);
        kept.segment_last = kept.applied - 2000;
        check_kept(rig.check, rig.now, &kept);
        rig_wait(&rig, RIG_SECOND);
    }
    cr_assert_eq(rig_verdict(&rig), CHECK_COUNT, "said: %s", rig_sentence(&rig));
    rig_release(&rig);
}

/* Whoever starts again may find one more than it needs. It goes with the next one: `pace` entries a second bring that. */
static enum check_judge begin_with_three(uint32_t pace)
{
    struct rig rig;
    rig_init(&rig);
    check_start(rig.check, rig.now + 1, 1, 2);
    rig_wait(&rig, RIG_SECOND);
    for (uint32_t i = 0; i < 60; i++) {
        const struct check_rest rest = {.patience_ns = RIG_SECOND, .heartbeat_ns = RIG_SECOND / 10};
        check_rest(rig.check, rig.now, &rest);
        struct check_kept kept = kept_at(10000 + (raft_index)i * pace);
        kept.snapshots = 3;
        kept.snapshot_old = 4000;
        check_kept(rig.check, rig.now, &kept);
        rig_wait(&rig, RIG_SECOND);
    }
    enum check_judge verdict = rig_verdict(&rig);
    rig_release(&rig);
    return verdict;
}

Test(check_thrift, what_was_found_may_stay_until_there_is_a_new_one)
{
    cr_assert_eq(begin_with_three(15), CHECK_COUNT);
    cr_assert_eq(begin_with_three(100), CHECK_THRIFT);
}

Test(check_thrift, no_snapshot_is_due_without_an_interval)
{
    struct rig rig;
    rig_init(&rig);
    struct check_kept kept = kept_at(10500);
    kept.every = 0;
    for (uint32_t i = 0; i < 60; i++) {
        check_rest(rig.check, rig.now,
                   &(struct check_rest){.patience_ns = RIG_SECOND, .heartbeat_ns = RIG_SECOND / 10});
        kept.applied += 100;
        kept.log_first += 100;
        check_kept(rig.check, rig.now, &kept);
        rig_wait(&rig, RIG_SECOND);
    }
    cr_assert_eq(rig_verdict(&rig), CHECK_COUNT, "said: %s", rig_sentence(&rig));
    rig_release(&rig);
}
