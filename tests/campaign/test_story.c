/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/timeline/ring.h"
#include "sim/campaign/timeline/timeline.h"
#include "sim/world/trace/call_text.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <string.h>

static struct campaign_story story;
static struct sim_recorder recorder;
static char text[8000];

static void begin(enum check_judge judge, char *sentence)
{
    const struct campaign_failure failure = {.judge = judge, .time_ns = UINT64_MAX - 1, .sentence = sentence};
    campaign_story_init(&story, &failure);
    recorder = (struct sim_recorder){0};
    sim_recorder_add(&recorder, &story.sink);
}

static void tell(enum sim_event_kind kind, uint32_t machine, uint64_t a, uint64_t b, uint64_t c)
{
    sim_record(&recorder, recorder.count, kind, machine, (uint64_t[SIM_FIELDS_MAX]){a, b, c},
               (struct base_bytes){0});
}

static void end(size_t *count)
{
    struct campaign_event *events = campaign_story_take(&story, count);
    FILE *out = fmemopen(text, sizeof text, "w");
    campaign_events_print(events, *count, *count, out);
    fclose(out);
    campaign_events_free(events, *count);
    campaign_story_release(&story);
}

/* Work that goes on as ever, between what matters. */
static void work(uint64_t entries)
{
    for (uint64_t i = 0; i < entries; i++) {
        for (uint32_t member = 1; member <= 3; member++) {
            tell(SIM_EVENT_APPEND, member, 100 + i, 1, 9);
            tell(SIM_EVENT_APPLY, member, 100 + i, 1, 0);
        }
        tell(SIM_EVENT_RENEW, 1, 0xbeef, 5, 0);
    }
}

Test(campaign_story, a_lease_is_followed_through_all_the_rest)
{
    size_t count = 0;
    char sentence[] = "lease abc123 was revoked at 9 s, but was promised until 11 s";
    begin(CHECK_LEASE, sentence);
    tell(SIM_EVENT_ROLE, 1, RAFT_LEADER, 1, 0);
    tell(SIM_EVENT_RENEW, 1, 0xabc123, 5, 0);
    work(1000);
    tell(SIM_EVENT_PAUSE, 1, 0, 0, 0);
    tell(SIM_EVENT_ROLE, 2, RAFT_LEADER, 2, 0);
    work(1000);
    tell(SIM_EVENT_EXPIRE, 2, 0xabc123, 0, 0);
    work(1000);
    end(&count);
    cr_assert_leq(count, CAMPAIGN_STORY_ROWS);
    const char *const wanted[] = {"lease abc123 renewed", "pause", "leads term 2", "lease abc123 expired",
                                  "now m1 leads term 1, m2 leads term 2; m1 is paused"};
    const char *at = text;
    for (size_t i = 0; i < sizeof wanted / sizeof wanted[0]; i++) {
        at = strstr(at, wanted[i]);
        cr_assert(at, "\"%s\" in its place in\n%s", wanted[i], text);
    }
    cr_assert_null(strstr(text, "apply"));
    cr_assert_null(strstr(text, "beef"), "another lease is beside the point");
}

Test(campaign_story, a_fault_in_force_stays_however_old)
{
    size_t count = 0;
    char sentence[] = "case.lua:3: expected done (found done = false)";
    begin(CHECK_EXPECT, sentence);
    tell(SIM_EVENT_CRASH, 3, 1, 0, 0);
    for (uint64_t i = 0; i < 30; i++) {
        tell(SIM_EVENT_PAUSE, 2, 0, 0, 0);
        tell(SIM_EVENT_RESUME, 2, 0, 0, 0);
    }
    tell(SIM_EVENT_CUT, 0, 1, 2, 0);
    end(&count);
    cr_assert(strstr(text, "m3       crash"), "%s", text);
    cr_assert(strstr(text, "there is no leader; m3 is down; cut: m1 to m2"), "%s", text);
}

Test(campaign_story, members_share_a_row_only_if_no_other_row_lies_between)
{
    size_t count = 0;
    char sentence[] = "m1 lost entry 7";
    begin(CHECK_COMPLETENESS, sentence);
    tell(SIM_EVENT_APPEND, 2, 7, 1, 9);
    tell(SIM_EVENT_ROLE, 2, RAFT_LEADER, 1, 0);
    tell(SIM_EVENT_APPEND, 1, 7, 1, 9);
    tell(SIM_EVENT_APPEND, 3, 7, 1, 9);
    end(&count);

    const char *first = strstr(text, "m2       appends entry 7");
    const char *second = strstr(text, "leads term 1");
    const char *third = strstr(text, "m1 m3    appends entry 7");
    cr_assert(first && second && third, "%s", text);
    cr_assert(first < second && second < third, "%s", text);
}

Test(campaign_story, calls_of_a_key_show_question_and_answer)
{
    size_t count = 0;
    char sentence[] = "client 2's get of \"k1\" at revision 5 is not what was there";
    const char *const keys[] = {"k1", "k2"};
    begin(CHECK_HISTORY, sentence);
    for (uint64_t i = 0; i < 2; i++) {
        struct wire_request request = {.kind = WIRE_KV,
                                       .op = {.kind = KV_PUT, .key = base_bytes_of(keys[i])}};
        struct wire_response response = {.status = BASE_OK, .revision = 5};
        request.op.value = base_bytes_of("a\n\x1b");
        recorder.asked = &request;
        tell(SIM_EVENT_INVOKE, 65, i, WIRE_KV, 0);
        recorder.answer = &response;
        tell(SIM_EVENT_RETURN, 65, i, BASE_OK, 0);
        recorder.asked = NULL;
        recorder.answer = NULL;
    }
    end(&count);
    cr_assert(strstr(text, "c1       put \"k1\" = \"a\\n\\x1b\" ← ok, revision 5"), "%s", text);
    cr_assert_null(strstr(text, "k2"), "%s", text);
}

Test(campaign_story, a_sentence_says_what_it_is_about)
{
    struct campaign_subject subject = {.key_count = 0};
    campaign_subject_read(
        &subject,
        "m2 put key \"a b\" with lease 1f at entry 12 of term 3, c1 and client 6 saw revision 7 (m2)");
    cr_assert_eq(subject.machines.count, 3);
    cr_assert(campaign_subject_has(&subject.machines, 2) && campaign_subject_has(&subject.machines, 65) &&
              campaign_subject_has(&subject.machines, 70));
    cr_assert(subject.leases.count == 1 && subject.leases.items[0] == 0x1f);
    cr_assert(subject.entries.count == 1 && subject.entries.items[0] == 12);
    cr_assert(subject.terms.count == 1 && subject.terms.items[0] == 3);
    cr_assert(subject.revisions.count == 1 && subject.revisions.items[0] == 7);
    cr_assert_str_eq(subject.keys[0], "a b");
}

Test(campaign_story, a_vote_that_is_forgotten_is_told)
{
    size_t count = 0;
    char sentence[] = "m3 votes for m2 in term 4, but has voted for m1 in it";
    begin(CHECK_VOTE, sentence);
    tell(SIM_EVENT_VOTE, 3, 3, 0, 0);
    tell(SIM_EVENT_VOTE, 3, 4, 0, 0);
    tell(SIM_EVENT_VOTE, 3, 4, 1, 0);
    work(100);
    tell(SIM_EVENT_VOTE, 3, 4, 0, 0);
    tell(SIM_EVENT_VOTE, 3, 4, 2, 0);
    end(&count);
    const char *first = strstr(text, "has no vote in term 4");
    cr_assert(first && strstr(first, "votes for"), "%s", text);
    cr_assert_null(strstr(first + 1, "has no vote"), "a new term has none yet: %s", text);
    cr_assert_null(strstr(text, "term 3"), "%s", text);
}

Test(campaign_story, what_several_do_alike_is_one_row)
{
    size_t count = 0;
    char sentence[] = "m4 applied entry 7 of term 2 that differs from the one committed there";
    begin(CHECK_STATE_MACHINE, sentence);
    for (uint32_t member = 1; member <= 3; member++) {
        tell(SIM_EVENT_APPLY, member, 7, 2, 0);
    }
    tell(SIM_EVENT_APPLY, 4, 7, 1, 0);
    end(&count);
    cr_assert(strstr(text, "m1 m2 m3  applies entry 7 of term 2"), "%s", text);
    cr_assert(strstr(text, "m4        applies entry 7 of term 1"), "%s", text);
}

Test(campaign_story, the_fault_that_ended_a_leader_stands_before_the_next)
{
    size_t count = 0;
    char sentence[] = "lease abc was revoked at 9 s, but was promised until 11 s";
    begin(CHECK_LEASE, sentence);
    tell(SIM_EVENT_ROLE, 1, RAFT_LEADER, 1, 0);
    tell(SIM_EVENT_CUT, 0, 1, 2, 0);
    for (uint64_t i = 0; i < 40; i++) {
        tell(SIM_EVENT_PAUSE, 3, 0, 0, 0);
        tell(SIM_EVENT_RESUME, 3, 0, 0, 0);
    }
    tell(SIM_EVENT_ROLE, 2, RAFT_LEADER, 2, 0);
    tell(SIM_EVENT_EXPIRE, 2, 0xabc, 0, 0);
    end(&count);
    const char *cut = strstr(text, "cut m1 to m2");
    cr_assert(cut && strstr(cut, "leads term 2"), "%s", text);
}
