/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/liveness/reply.h"
#include "tests/check/rig.h"

#include <criterion/criterion.h>

enum { CLIENT = 11, PATIENCE_S = 8 };

static void ask(struct rig *rig, uint64_t id, enum wire_request_kind kind)
{
    const struct wire_message message = {.kind = WIRE_REQUEST, .request = {.id = id, .kind = kind}};
    check_receive(rig->check, rig->now, 1, CLIENT, &message);
}

static void answer(struct rig *rig, uint64_t id)
{
    const struct wire_message message = {.kind = WIRE_RESPONSE,
                                         .response = {.id = id, .status = BASE_TIMEOUT}};
    check_send(rig->check, rig->now, 1, CLIENT, &message);
}

/* So many seconds in which the member works, or does not. */
static void pass(struct rig *rig, uint32_t seconds, bool works)
{
    for (uint32_t i = 0; i < seconds; i++) {
        check_working(rig->check, rig->now, 1, works ? PATIENCE_S * RIG_SECOND : 0);
        rig_wait(rig, RIG_SECOND);
    }
}

Test(check_reply, who_is_never_answered_is_found)
{
    struct rig rig;
    rig_init(&rig);
    rig_lead(&rig, 1, 5);
    pass(&rig, 2, true);
    ask(&rig, 1, WIRE_KV);
    pass(&rig, PATIENCE_S, true);
    cr_assert_eq(rig_verdict(&rig), CHECK_COUNT, "said: %s", rig_sentence(&rig));
    pass(&rig, 2, true);
    cr_assert_eq(rig_verdict(&rig), CHECK_REPLY);
    rig_release(&rig);
}

Test(check_reply, an_error_will_do)
{
    struct rig rig;
    rig_init(&rig);
    rig_lead(&rig, 1, 5);
    pass(&rig, 2, true);
    for (uint64_t id = 1; id < 10; id++) {
        ask(&rig, id, WIRE_KV);
        pass(&rig, PATIENCE_S - 1, true);
        answer(&rig, id);
    }
    cr_assert_eq(rig_verdict(&rig), CHECK_COUNT, "said: %s", rig_sentence(&rig));
    cr_assert(check_armed(rig.check, CHECK_REPLY) > 0);
    rig_release(&rig);
}

/* Stopped, slow or busy with its disk: it says nothing for as long as that takes. */
Test(check_reply, who_is_hindered_has_time)
{
    struct rig rig;
    rig_init(&rig);
    rig_lead(&rig, 1, 5);
    pass(&rig, 2, true);
    ask(&rig, 1, WIRE_KV);
    pass(&rig, 3, true);
    pass(&rig, 60, false);
    pass(&rig, 60, true);
    cr_assert_eq(rig_verdict(&rig), CHECK_COUNT, "said: %s", rig_sentence(&rig));
    rig_release(&rig);
}

/* Nobody waits any more; and what depends on how much there is takes as long as it takes. */
Test(check_reply, whom_nobody_waits_for)
{
    struct rig rig;
    rig_init(&rig);
    rig_lead(&rig, 1, 5);
    pass(&rig, 2, true);
    ask(&rig, 1, WIRE_KV);
    check_hung_up(rig.check, 1, CLIENT);
    ask(&rig, 2, WIRE_DEFRAGMENT);
    pass(&rig, 60, true);
    cr_assert_eq(rig_verdict(&rig), CHECK_COUNT, "said: %s", rig_sentence(&rig));
    rig_release(&rig);
}

/* A renewal is passed on to whoever leads, and its time begins anew with the next one. */
Test(check_reply, who_passes_on_has_time_with_each_leader)
{
    struct rig rig;
    rig_init(&rig);
    rig_lead(&rig, 2, 5);
    pass(&rig, 2, true);
    ask(&rig, 1, WIRE_LEASE_KEEPALIVE);
    pass(&rig, 2 * PATIENCE_S - 1, true);
    check_role(rig.check, rig.now, 1, RAFT_FOLLOWER, 5, rig_id(3));
    pass(&rig, 2 * PATIENCE_S, true);
    cr_assert_eq(rig_verdict(&rig), CHECK_COUNT, "said: %s", rig_sentence(&rig));
    pass(&rig, 2, true);
    cr_assert_eq(rig_verdict(&rig), CHECK_REPLY);
    rig_release(&rig);
}

Test(check_reply, whoever_is_told_to_stop_stops)
{
    struct rig rig;
    rig_init(&rig);
    rig_lead(&rig, 1, 5);
    for (uint32_t i = 0; i < 3 * PATIENCE_S; i++) { /* It is held up now and then. */
        check_leaving(rig.check, rig.now, 1, i % PATIENCE_S == 0 ? 0 : PATIENCE_S * RIG_SECOND);
        rig_wait(&rig, RIG_SECOND);
    }
    cr_assert_eq(rig_verdict(&rig), CHECK_COUNT, "said: %s", rig_sentence(&rig));
    for (uint32_t i = 0; i < PATIENCE_S + 2; i++) {
        check_leaving(rig.check, rig.now, 1, PATIENCE_S * RIG_SECOND);
        rig_wait(&rig, RIG_SECOND);
    }
    cr_assert_eq(rig_verdict(&rig), CHECK_REPLY);
    rig_release(&rig);
}

/* A leader, or somebody else, is asked to take itself out, by so many, does so, and has answered or not. */
static enum check_judge depart(bool is_leader, uint64_t requests, bool is_answered, bool has_applied)
{
    const struct wire_request leave = {.kind = WIRE_MEMBER_REMOVE, .member = {.id = rig_id(1)}};
    const struct check_stop stop = {.end = MEMBER_END_REMOVED, .words = "removed"};
    struct rig rig;
    rig_init(&rig);
    rig_lead(&rig, 1, 5);
    if (!is_leader) {
        check_role(rig.check, rig.now, 1, RAFT_FOLLOWER, 6, rig_id(3));
    }
    pass(&rig, 2, true);
    for (uint64_t id = 1; id <= requests; id++) {
        struct wire_message message = {.kind = WIRE_REQUEST, .request = leave};
        message.request.id = id;
        check_receive(rig.check, rig.now, 1, CLIENT, &message);
    }
    const struct wire_message done = {.kind = WIRE_RESPONSE, .response = {.id = 1}};
    if (is_answered) {
        check_send(rig.check, rig.now, 1, CLIENT, &done);
    }
    const struct raft_conf_state rest = {.voters = {.count = 2, .ids = {rig_id(2), rig_id(3)}}};
    if (has_applied) {
        check_configuration(rig.check, rig.now, 1, &rest);
    }
    pass(&rig, 1, true);
    check_stopped(rig.check, rig.now, 1, &stop);
    enum check_judge verdict = rig_verdict(&rig);
    rig_release(&rig);
    return verdict == CHECK_SURVIVAL ? CHECK_COUNT : verdict; /* Nobody has removed it here. */
}

Test(check_reply, who_takes_itself_out_says_so)
{
    cr_assert_eq(depart(true, 1, true, true), CHECK_COUNT);
    cr_assert_eq(depart(true, 2, false, true), CHECK_COUNT, "the other one may be what counted");
    cr_assert_eq(depart(true, 1, false, false), CHECK_COUNT, "others have told it, and nothing more");
    cr_assert_eq(depart(false, 1, false, true), CHECK_COUNT, "its leader's answer may come too late");
    cr_assert_eq(depart(true, 1, false, true), CHECK_REPLY);
}
