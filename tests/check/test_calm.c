/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/check/rig.h"

#include <criterion/criterion.h>

#define EXPECT(judge) cr_assert_eq(rig_verdict(&rig), judge, "said: %s", rig_sentence(&rig))

static const struct check_rest rest = {.patience_ns = 3 * RIG_SECOND,
                                       .answer_ns = RIG_SECOND / 20,
                                       .heartbeat_ns = RIG_SECOND / 10,
                                       .service_ns = RIG_SECOND / 1000};

/* So much time in which nothing fails. */
static void be_calm(struct rig *rig, uint32_t seconds)
{
    for (uint32_t half = 0; half < 2 * seconds; half++) {
        rig_wait(rig, RIG_SECOND / 2);
        check_rest(rig->check, rig->now, &rest);
    }
}

static void begin(struct rig *rig)
{
    rig_init(rig);
    rig_lead(rig, 1, 2);
}

static void stand(struct rig *rig, uint32_t member)
{
    check_role(rig->check, rig->now, member, RAFT_PRE_CANDIDATE, 2, RAFT_NONE);
}

Test(check_calm, nobody_stands_for_election_at_rest)
{
    struct rig rig;
    begin(&rig);
    be_calm(&rig, 5);
    cr_assert(check_armed(rig.check, CHECK_STEADY) > 0);
    EXPECT(CHECK_COUNT);
    stand(&rig, 2);
    EXPECT(CHECK_STEADY);
    rig_release(&rig);
}

Test(check_calm, a_leader_leads_on_at_rest)
{
    struct rig rig;
    begin(&rig);
    be_calm(&rig, 5);
    check_role(rig.check, rig.now, 1, RAFT_FOLLOWER, 2, RAFT_NONE);
    EXPECT(CHECK_STEADY);
    rig_release(&rig);
}

Test(check_calm, after_a_fault_it_takes_a_while)
{
    struct rig rig;
    begin(&rig);
    be_calm(&rig, 5);
    check_disturbed(rig.check);
    stand(&rig, 2);
    be_calm(&rig, 2);
    stand(&rig, 3);
    EXPECT(CHECK_COUNT);
    rig_release(&rig);
}

/* It was cut off, and its terms rose: it does not follow the leader when it is back. */
Test(check_calm, whoever_stands_once_more_has_not_followed)
{
    struct rig rig;
    begin(&rig);
    check_disturbed(rig.check);
    check_role(rig.check, rig.now, 2, RAFT_CANDIDATE, 7, RAFT_NONE);
    be_calm(&rig, 5);
    check_vote(rig.check, rig.now, 2, 8, 2);
    check_role(rig.check, rig.now, 2, RAFT_CANDIDATE, 8, RAFT_NONE);
    check_role(rig.check, rig.now, 1, RAFT_FOLLOWER, 8, RAFT_NONE);
    EXPECT(CHECK_COUNT);
    rig_release(&rig);
}

Test(check_calm, an_operator_may_want_another_leader)
{
    struct rig rig;
    begin(&rig);
    be_calm(&rig, 5);
    const struct wire_message message = {.kind = WIRE_REQUEST,
                                         .request = {.id = 1, .kind = WIRE_MOVE_LEADER}};
    check_receive(rig.check, rig.now, 1, 9, &message);
    stand(&rig, 2);
    EXPECT(CHECK_COUNT);
    rig_release(&rig);
}

static void ask(struct rig *rig, uint64_t id)
{
    const struct wire_message message = {.kind = WIRE_REQUEST,
                                         .request = {.id = id, .kind = WIRE_KV, .op = {.kind = KV_RANGE}}};
    check_receive(rig->check, rig->now, 1, 9, &message);
}

static void answer(struct rig *rig, uint64_t id)
{
    const struct wire_message message = {.kind = WIRE_RESPONSE, .response = {.id = id}};
    check_send(rig->check, rig->now, 1, 9, &message);
}

Test(check_calm, at_rest_the_cluster_can)
{
    const struct wire_message refusal = {.kind = WIRE_RESPONSE,
                                         .response = {.id = 1, .status = BASE_LEADER_CHANGED}};
    struct rig rig;
    begin(&rig);
    ask(&rig, 1);
    check_send(rig.check, rig.now, 1, 9, &refusal);
    be_calm(&rig, 5);
    EXPECT(CHECK_COUNT);
    ask(&rig, 1);
    check_send(rig.check, rig.now, 1, 9, &refusal);
    EXPECT(CHECK_PROMPT);
    rig_release(&rig);
}

static void fail(struct rig *rig, enum wire_request_kind kind, enum base_status status, uint64_t since_ns)
{
    check_unserved(rig->check, rig->now, 11, &(struct wire_request){.kind = kind}, status, since_ns);
}

Test(check_calm, at_rest_clients_are_served)
{
    struct rig rig;
    begin(&rig);
    be_calm(&rig, 5);
    fail(&rig, WIRE_KV, BASE_COMPACTED, rig.now);
    fail(&rig, WIRE_MOVE_LEADER, BASE_TIMEOUT, rig.now);
    fail(&rig, WIRE_KV, BASE_TIMEOUT, rig.now - 5 * RIG_SECOND);
    EXPECT(CHECK_COUNT);
    fail(&rig, WIRE_KV, BASE_NOT_SUPPORTED_FOR_LEARNER, rig.now);
    EXPECT(CHECK_PROMPT);
    rig_release(&rig);
}

Test(check_calm, at_rest_leases_that_are_kept_live)
{
    struct rig rig;
    begin(&rig);
    be_calm(&rig, 5);
    check_lapsed(rig.check, rig.now, 11, 7, rig.now - 5 * RIG_SECOND);
    EXPECT(CHECK_COUNT);
    check_lapsed(rig.check, rig.now, 11, 7, rig.now - RIG_SECOND / 2);
    EXPECT(CHECK_LEASE);
    rig_release(&rig);
}

Test(check_calm, an_answer_waits_for_no_heartbeat)
{
    struct rig rig;
    begin(&rig);
    be_calm(&rig, 5);
    ask(&rig, 1);
    rig_wait(&rig, RIG_SECOND / 25);
    answer(&rig, 1);
    EXPECT(CHECK_COUNT);
    ask(&rig, 2);
    rig_wait(&rig, RIG_SECOND / 10);
    answer(&rig, 2);
    EXPECT(CHECK_PROMPT);
    rig_release(&rig);
}

/* A lease of 20 s is kept alive so long after it was granted, or was revoked; the answer waits for a heartbeat. */
static enum check_judge keep_alive_after(uint32_t seconds, bool is_revoked)
{
    static const struct wire_request grant = {.kind = WIRE_LEASE_GRANT, .lease = 7, .ttl_s = 20};
    const struct wire_message message = {.kind = WIRE_REQUEST,
                                         .request = {.id = 1, .kind = WIRE_LEASE_KEEPALIVE, .lease = 7}};
    struct rig rig;
    begin(&rig);
    uint64_t call = rig_invoke(&rig, 11, &grant);
    rig_effect(&rig, &grant);
    const struct wire_response response = {
        .cluster_id = RIG_CLUSTER, .member_id = rig_id(1), .revision = 1, .lease = 7, .ttl_s = 20};
    check_return(rig.check, rig.now, 11, call, &grant, &response, false);
    if (is_revoked) {
        static const struct wire_request revoke = {.kind = WIRE_LEASE_REVOKE, .lease = 7};
        (void)rig_invoke(&rig, 11, &revoke);
        rig_effect(&rig, &revoke);
    }
    be_calm(&rig, seconds);
    check_receive(rig.check, rig.now, 1, 9, &message);
    rig_wait(&rig, RIG_SECOND / 10);
    const struct wire_message renewed = {.kind = WIRE_RESPONSE,
                                         .response = {.id = 1, .lease = 7, .ttl_s = 20}};
    check_send(rig.check, rig.now, 1, 9, &renewed);
    enum check_judge verdict = rig_verdict(&rig);
    rig_release(&rig);
    return verdict;
}

/* Whether one that is about to end is still there may have to be waited for. */
Test(check_calm, a_lease_that_lasts_is_renewed_at_once)
{
    cr_expect_eq(keep_alive_after(5, false), CHECK_PROMPT);
    cr_expect_eq(keep_alive_after(19, false), CHECK_COUNT);
}

Test(check_calm, a_lease_that_is_gone_is_said_to_be)
{
    cr_expect_eq(keep_alive_after(5, true), CHECK_PROMPT);
}

/* One processor takes them in turn. */
static enum check_judge answer_last_of(uint64_t count, uint64_t after_ms)
{
    struct rig rig;
    begin(&rig);
    be_calm(&rig, 5);
    for (uint64_t id = 1; id <= count; id++) {
        ask(&rig, id);
    }
    rig_wait(&rig, after_ms * RIG_SECOND / 1000);
    answer(&rig, count);
    enum check_judge verdict = rig_verdict(&rig);
    rig_release(&rig);
    return verdict;
}

Test(check_calm, the_bound_grows_with_the_queue_until_overload)
{
    cr_assert_eq(answer_last_of(60, 110), CHECK_COUNT);
    cr_assert_eq(answer_last_of(60, 115), CHECK_PROMPT);
    cr_assert_eq(answer_last_of(100, 1000), CHECK_PROMPT);
    cr_assert_eq(answer_last_of(101, 1000), CHECK_COUNT);
}

Test(check_calm, a_request_is_answered_at_all)
{
    struct rig rig;
    begin(&rig);
    be_calm(&rig, 5);
    ask(&rig, 1);
    check_hung_up(rig.check, 1, 9);
    be_calm(&rig, 1);
    EXPECT(CHECK_COUNT);
    ask(&rig, 2);
    be_calm(&rig, 1);
    EXPECT(CHECK_PROMPT);
    rig_release(&rig);
}

/* The entry that it waits for has come in a snapshot: nobody says what it has answered. */
Test(check_calm, a_snapshot_answers_nobody)
{
    struct rig rig;
    begin(&rig);
    be_calm(&rig, 5);
    ask(&rig, 2);
    check_snapshot(rig.check, rig.now, 1, 0, 0, 0, true);
    be_calm(&rig, 1);
    EXPECT(CHECK_COUNT);
    rig_release(&rig);
}

/* Client 9's request is pending on m1 when `member` installs a snapshot. Then `count` calls of `client` time out. */
static enum check_judge time_out_after_snapshot(uint32_t member, uint32_t client, uint32_t count)
{
    struct rig rig;
    begin(&rig);
    be_calm(&rig, 5);
    uint64_t since_ns = rig.now;
    ask(&rig, 2);
    check_snapshot(rig.check, rig.now, member, 0, 0, 0, true);
    for (uint32_t call = 0; call < count; call++) {
        check_unserved(rig.check, rig.now, client, &(struct wire_request){.kind = WIRE_KV}, BASE_TIMEOUT,
                       since_ns);
    }

    enum check_judge verdict = rig_verdict(&rig);
    rig_release(&rig);
    return verdict;
}

Test(check_calm, a_snapshot_explains_one_timeout_of_each_request_that_it_overtook)
{
    cr_assert_eq(time_out_after_snapshot(1, 9, 1), CHECK_COUNT);
    cr_assert_eq(time_out_after_snapshot(1, 9, 2), CHECK_PROMPT);
    cr_assert_eq(time_out_after_snapshot(1, 10, 1), CHECK_PROMPT);
    cr_assert_eq(time_out_after_snapshot(2, 9, 1), CHECK_PROMPT);
}

Test(check_calm, what_is_committed_is_applied_everywhere_soon)
{
    struct rig rig;
    begin(&rig);
    rig_put(&rig, "k", "v", 0, 1);
    be_calm(&rig, 5);
    EXPECT(CHECK_COUNT);
    raft_index index = rig_commit(&rig, "more");
    rig_apply(&rig, 1, index, 2, "more", NULL, BASE_OK, rig.revision);
    be_calm(&rig, 1);
    EXPECT(CHECK_PROMPT);
    rig_release(&rig);
}

Test(check_refusal, what_was_refused_changes_nothing)
{
    struct rig rig;
    begin(&rig);
    const struct wire_request request = rig_put_request("k", "v");
    raft_index index = rig_commit(&rig, "one");
    rig_apply(&rig, 1, index, 2, "one", &request, BASE_LEASE_NOT_FOUND, 1);
    EXPECT(CHECK_COUNT);
    index = rig_commit(&rig, "two");
    rig_apply(&rig, 1, index, 2, "two", &request, BASE_LEASE_NOT_FOUND, 2);
    EXPECT(CHECK_REFUSAL);
    rig_release(&rig);
}
