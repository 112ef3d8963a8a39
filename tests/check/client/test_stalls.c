/* Watches that never deliver. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/final_reads.h"
#include "sim/check/client/other_clients.h"
#include "tests/check/client_rig.h"

#include <criterion/criterion.h>

TestSuite(clients_stalls, .init = box_open, .fini = box_close);

static uint64_t create(void)
{
    return box_send(1, (struct wire_request){.kind = WIRE_WATCH_CREATE,
                                             .watch = 1,
                                             .op.key = base_bytes_of("a")});
}

static void miss_a_put(void)
{
    box_reply(create(), (struct wire_response){.revision = 1});
    box_put("a", "1", 0, 2);
}

static void read_each_second(uint32_t member, int count)
{
    for (int i = 0; i < count; i++) {
        box.now += SECOND;
        box_get(member, "b", NULL, 0, 0, 2);
    }
}

static void ignore(void *context, uint32_t client, uint32_t member, const struct wire_request *request)
{
    (void)context;
    (void)client;
    (void)member;
    (void)request;
}

static bool has_no_watch(void *context, uint32_t client, uint64_t watch)
{
    (void)context;
    (void)client;
    (void)watch;
    return false;
}

/* Returns whether the checkers want another round after m1 has been read. */
static bool finish_reads(struct check_final_reader *reader)
{
    reader->members = 1;
    reader->limit_ns = 240 * SECOND;
    reader->send = ignore;
    (void)check_final_round(box.check, ++box.now, reader, true);
    read_each_second(1, 1);
    return check_final_round(box.check, ++box.now, reader, true);
}

Test(clients_stalls, a_watch_stalls_while_its_connection_serves_reads)
{
    miss_a_put();
    read_each_second(1, 29);
    box_expect_silence();
    read_each_second(1, 2);
    box_expect(CHECK_WATCH, "has not delivered the put of \"a\" at revision 2");
}

Test(clients_stalls, time_without_replies_on_its_connection_does_not_count)
{
    miss_a_put();
    read_each_second(2, 100);
    read_each_second(1, 20);
    box_expect_silence();
}

Test(clients_stalls, a_client_that_does_not_read_its_watch_is_to_blame_itself)
{
    miss_a_put();
    check_watch_throttled(box.check, CLIENT, 1);
    read_each_second(1, 40);
    box_expect_silence();
}

Test(clients_stalls, a_watch_is_never_confirmed)
{
    (void)create();
    box_put("b", "1", 0, 2);
    box_delete("b", 3);
    cr_assert(box_final_round());
    box.now += 31 * SECOND;
    box_get(1, "b", NULL, 0, 0, 3);
    box_expect(CHECK_WATCH, "has not delivered the confirmation of its creation");
}

Test(clients_stalls, the_final_reads_do_not_wait_for_a_cancelled_watch)
{
    miss_a_put();
    cr_assert(finish_reads(&(struct check_final_reader){0}));
    cr_assert_not(finish_reads(&(struct check_final_reader){.has_watch = has_no_watch}));
    box_expect_silence();
}

/* The connection ends `seconds` after a put that the watch never gets, and no probe is answered. */
static void give_up_after(uint64_t seconds)
{
    struct check_final_reader reader = {0};
    miss_a_put();
    box.now += seconds * SECOND;
    check_client_disconnected(box.check, box.now, CLIENT, 1);
    cr_assert(finish_reads(&reader));
    box.now += 61 * SECOND;
    cr_assert_not(check_final_round(box.check, box.now, &reader, true));
}

/* The member refuses the watch with `status`. The client's next attempt never arrives, and no probe is answered. */
static void give_up_after_refusal(enum base_status status)
{
    struct check_final_reader reader = {0};
    miss_a_put();
    struct wire_request again = {.kind = WIRE_WATCH_CREATE, .watch = 1, .revision = 2};
    again.op.key = base_bytes_of("a");
    box_reply(box_send(1, again), (struct wire_response){.status = status});

    cr_assert(finish_reads(&reader));
    box.now += 61 * SECOND;
    cr_assert_not(check_final_round(box.check, box.now, &reader, true));
}

Test(clients_stalls, a_watch_that_a_learner_refuses_has_no_connection)
{
    give_up_after_refusal(BASE_NOT_SUPPORTED_FOR_LEARNER);
    cr_assert(box_is_exempt("a watch lost its connection"));
    cr_assert_null(box_why_unchecked());
}

Test(clients_stalls, a_watch_that_a_voter_refuses_is_not_exempt)
{
    give_up_after_refusal(BASE_UNAVAILABLE);
    cr_assert_not_null(box_why_unchecked());
}

Test(clients_stalls, a_watch_that_loses_its_connection_is_exempt)
{
    uint32_t count = 0;
    give_up_after(29);
    const struct check_limit *limits = check_limits(box.check, &count);
    cr_assert(count == 1 && strstr(limits[0].text, "a watch lost its connection"));
    cr_assert_null(box_why_unchecked());
}

Test(clients_stalls, a_watch_that_was_silent_before_that_is_not_judged)
{
    give_up_after(31);
    const char *why = box_why_unchecked();
    cr_assert(why && strstr(why, "the watch may have stalled"));
}

/* The member restarts `seconds` after a put that the watch never gets, and the client does not notice. */
static void give_up_after_restart(uint64_t seconds)
{
    struct check_final_reader reader = {0};
    miss_a_put();
    box.now += seconds * SECOND;
    check_down(box.check, box.now, 1, true);
    box_restart(1);
    cr_assert(finish_reads(&reader));
    box.now += 61 * SECOND;
    cr_assert_not(check_final_round(box.check, box.now, &reader, true));
}

Test(clients_stalls, a_watch_on_a_process_that_has_gone_is_exempt)
{
    give_up_after_restart(29);
    cr_assert(box_is_exempt("a watch lost its connection"));
    cr_assert_null(box_why_unchecked());
}

Test(clients_stalls, a_watch_that_was_silent_before_the_restart_is_not_judged)
{
    give_up_after_restart(31);
    cr_assert_not_null(box_why_unchecked());
}

Test(clients_stalls, a_member_cancels_no_watch_without_a_reason)
{
    uint64_t id = create();
    box_reply(id, (struct wire_response){.revision = 1});
    box_reply(id, (struct wire_response){.status = BASE_CANCELED}); /* The stream has ended. */
    box_expect_silence();
    box_reply(id, (struct wire_response){.status = BASE_CANCELED, .revision = 1});
    box_expect(CHECK_WATCH, "canceled without a request");
}
