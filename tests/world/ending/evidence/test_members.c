/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/check/client_rig.h"

#include <criterion/criterion.h>

TestSuite(verdicts_members, .init = box_open, .fini = box_close);

/* A list is written "1a 2b 3C": id, then a URL of one letter, which is a capital for a learner. */
static void reply_with(uint64_t request, const char *list)
{
    static const char urls[] = "abcdefgh";
    struct wire_member members[8];
    uint32_t count = 0;
    for (const char *at = list; *at != '\0'; at += at[2] == ' ' ? 3 : 2) {
        bool is_learner = at[1] < 'a';
        members[count++] =
            (struct wire_member){.id = (raft_id)(at[0] - '0'),
                                 .peer_url = {(const uint8_t *)urls + at[1] - (is_learner ? 'A' : 'a'), 1},
                                 .is_learner = is_learner};
    }
    box_reply(request, (struct wire_response){.member_count = count, .members = members});
}

static void list(uint32_t member, const char *members)
{
    reply_with(box_send(member, (struct wire_request){.kind = WIRE_MEMBER_LIST}), members);
}

static uint64_t change(enum wire_request_kind kind, raft_id id, const char *url, bool is_learner)
{
    return box_send(1, (struct wire_request){
                           .kind = kind,
                           .member = {.id = id, .peer_url = base_bytes_of(url), .is_learner = is_learner}});
}

static void begin_final_reads(void)
{
    box_put("k", "v", 0, 2);
    (void)box_final_round();
}

Test(verdicts_members, stale_lists_and_changes_of_unknown_outcome_are_correct)
{
    list(1, "1a 2b");
    reply_with(change(WIRE_MEMBER_ADD, 0, "c", true), "1a 2b 3C");
    list(2, "1a 2b");
    reply_with(change(WIRE_MEMBER_PROMOTE, 3, "", false), "1a 2b 3c");
    list(2, "1a 2b 3C");
    box_reply(change(WIRE_MEMBER_REMOVE, 2, "", false), (struct wire_response){.status = BASE_TIMEOUT});
    (void)change(WIRE_MEMBER_UPDATE, 1, "d", false);
    begin_final_reads();
    list(1, "1d 3c");
    list(3, "1a 2b 3c");
    list(3, "1d 3c");
    box.now += 60 * SECOND;
    list(1, "1d 3c");
    box_expect_silence();
}

Test(verdicts_members, rejected_update_must_have_no_effect)
{
    list(1, "1a 2b");
    box_reply(change(WIRE_MEMBER_UPDATE, 2, "a", false),
              (struct wire_response){.status = BASE_PEER_URL_EXISTS});
    list(1, "1a 2a");
    box_expect(CHECK_CONFIGURATION, "rejected URL update took effect");
}

Test(verdicts_members, learner_stays_one_until_it_is_promoted)
{
    list(1, "1a");
    reply_with(change(WIRE_MEMBER_ADD, 0, "b", true), "1a 2B");
    reply_with(change(WIRE_MEMBER_UPDATE, 2, "b", false), "1a 2b");
    box_expect(CHECK_CONFIGURATION, "unrequested promotion");
}

Test(verdicts_members, members_neither_appear_nor_vanish_by_themselves)
{
    list(1, "1a 2b");
    list(2, "1a 2b 3c");
    box_expect(CHECK_CONFIGURATION, "unrequested addition");
    box_open();
    list(1, "1a 2b");
    list(2, "2b");
    box_expect(CHECK_CONFIGURATION, "unrequested removal");
}

Test(verdicts_members, stale_list_may_have_a_member_that_was_removed_before_the_first_list)
{
    reply_with(change(WIRE_MEMBER_REMOVE, 3, "", false), "1a 2b");
    list(2, "1a 2b 3C");
    box_expect_silence();

    box_open();
    reply_with(change(WIRE_MEMBER_REMOVE, 3, "", false), "1a 2b");
    list(2, "1a 2b 4d");
    box_expect(CHECK_CONFIGURATION, "unrequested addition");

    box_open();
    list(1, "1a 2b");
    (void)change(WIRE_MEMBER_REMOVE, 3, "", false);
    list(2, "1a 2b 3C");
    box_expect(CHECK_CONFIGURATION, "unrequested addition");
}

Test(verdicts_members, acknowledged_changes_survive)
{
    static const char *const finals[] = {"1d 2b 3c", "1a 3c", "1d", "1d 3C"};
    for (size_t i = 0; i < sizeof finals / sizeof finals[0]; i++) {
        box_open();
        list(1, "1a 2b");
        reply_with(change(WIRE_MEMBER_ADD, 0, "c", true), "1a 2b 3C");
        reply_with(change(WIRE_MEMBER_PROMOTE, 3, "", false), "1a 2b 3c");
        reply_with(change(WIRE_MEMBER_REMOVE, 2, "", false), "1a 3c");
        reply_with(change(WIRE_MEMBER_UPDATE, 1, "d", false), "1d 3c");
        begin_final_reads();
        list(1, finals[i]);
        cr_assert_null(check_first(box.check));
        box.now += 11 * SECOND;
        list(1, finals[i]);
        box_expect(CHECK_CONFIGURATION, "acknowledged change lost");
    }
}

Test(verdicts_members, lists_must_agree_even_after_an_unobserved_change)
{
    list(1, "1a 2b");
    check_unobserved_membership(box.check, box.now);
    begin_final_reads();
    list(1, "1a 2b 3c");
    list(2, "1a 2b");
    cr_assert_null(check_first(box.check));
    box.now += 11 * SECOND;
    list(2, "1a 2b");
    box_expect(CHECK_CONFIGURATION, "member lists differ");
}
