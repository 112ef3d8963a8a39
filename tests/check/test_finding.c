/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/finding_json.h"
#include "sim/check/finding/prose.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

/* The message has `before` and `after` filler characters around the words. */
static struct check_finding *crash(size_t before, const char *words, size_t after)
{
    char filler[2000];
    memset(filler, 'z', sizeof filler);
    struct check_finding *finding = check_finding_new(CHECK_ASSERTION, 5, 1, "exited unexpectedly");
    finding->subject = "m1";
    finding->frame = "log.rs:6";
    finding->message =
        check_finding_text(finding, "%.*s%s%.*s", (int)before, filler, words, (int)after, filler);
    return finding;
}

Test(check_finding, a_short_signature_is_that_of_the_last_release)
{
    struct check_finding *finding = crash(0, "panic: entry 7 is gone", 0);
    struct check_violation violation;
    char signature[CHECK_SIGNATURE_MAX];
    char released[CHECK_SIGNATURE_MAX];
    check_finding_note(finding, "it ended with exit status 101");
    check_finding_render(finding, &violation);
    check_finding_signature(finding, signature);
    check_signature(violation.judge, violation.sentence, released);
    cr_expect_str_eq(signature, "assertion: mN exited unexpectedly: panic: entry N is gone [at log.rs:6]");
    cr_expect_str_eq(signature, released);
    check_finding_free(finding);
}

Test(check_finding, a_signature_accepts_no_message_that_differs_anywhere)
{
    for (size_t before = 0; before < 1200; before += 7) {
        for (size_t after = 0; after <= 600; after += 150) {
            struct check_finding *accepted = crash(before, "; note: peer 1 timed out ", after);
            struct check_finding *again = crash(before, "; note: peer 234 timed out ", after);
            struct check_finding *other = crash(before, "; note: an entry was lost ", after);
            char signature[CHECK_SIGNATURE_MAX];
            check_finding_signature(accepted, signature);
            cr_assert(check_finding_matches(again, signature), "%s", signature);
            cr_assert_not(check_finding_matches(other, signature), "%s", signature);
            cr_assert(check_finding_matches(again, "assertion: *timed out*"));
            check_finding_free(accepted);
            check_finding_free(again);
            check_finding_free(other);
        }
    }
}

Test(check_finding, a_sentence_of_any_length_keeps_its_frame_and_bug)
{
    for (size_t size = 0; size < 1200; size++) {
        struct check_finding *finding = crash(size, "ééé", 0);
        struct check_violation violation;
        finding->bug =
            (struct check_bug){.id = "#7", .title = "A write (any) is lost: for good", .fix = "fixed in 1.2"};
        check_finding_note(finding, "%s", finding->message);
        check_finding_render(finding, &violation);
        struct check_finding *read = check_prose_finding(&violation);
        cr_assert(strstr(violation.sentence, " [at log.rs:6]"));
        cr_assert_str_eq(read->bug.id, finding->bug.id);
        cr_assert_str_eq(read->bug.title, finding->bug.title);
        cr_assert_str_eq(read->bug.fix, finding->bug.fix);
        check_finding_free(read);
        check_finding_free(finding);
    }
}

Test(check_finding, a_message_of_the_server_is_no_known_bug)
{
    char shipped[] = CHECK_KNOWN_SHIPPED;
    const struct check_known known = {.patterns = (char *[]){shipped}, .count = 1};
    const struct check_subject subject = {0};
    struct check_finding *finding = crash(0, "panic; note: known bug #7: A title (fixed in 1.2)", 0);
    cr_expect_not(check_known_accepts(&known, finding, &subject));
    finding->bug.id = "#7";
    cr_expect(check_known_accepts(&known, finding, &subject));
    check_finding_free(finding);
}

Test(check_finding, json_keeps_every_byte)
{
    const struct base_bytes key = {.data = (const uint8_t *)"a\0\xff\"", .size = 4};
    struct check_finding *finding = crash(0, "not UTF-8: \x80", 0);
    for (enum check_operand_kind kind = 0; kind < CHECK_OPERAND_KEY; kind++) {
        check_finding_number(finding, check_finding_text(finding, "n%d", (int)kind), kind, 1);
    }
    check_finding_number(finding, "lease", CHECK_OPERAND_LEASE, INT64_MIN + 1);
    check_finding_bytes(finding, "key", CHECK_OPERAND_KEY, key);
    check_finding_note(finding, "a note");
    check_finding_witness(finding, (struct check_witness){.client = 66,
                                                          .member = 2,
                                                          .sent_ns = 3,
                                                          .returned_ns = 4,
                                                          .outcome = CHECK_TXN_FAILED,
                                                          .action = "cas",
                                                          .key = "\"k\"",
                                                          .expected = "\"a\"",
                                                          .id = 9,
                                                          .edge = CHECK_EDGE_RW,
                                                          .label = "rw",
                                                          .reason = "why"});
    char *text = campaign_finding_encode(finding);
    struct check_finding *decoded = campaign_finding_decode(text);
    struct check_finding *copy = check_finding_copy(decoded);
    char *again = campaign_finding_encode(copy);
    cr_assert_str_eq(again, text);
    cr_expect_str_eq(copy->message, finding->message);
    cr_expect(base_bytes_equal(check_finding_operand(copy, "key")->bytes, key));
    cr_expect_eq(check_finding_operand(copy, "lease")->number, INT64_MIN + 1);
    cr_expect_eq(copy->witness[0].client, 66);
    free(again);
    free(text);
    check_finding_free(copy);
    check_finding_free(decoded);
    check_finding_free(finding);
}

Test(check_finding, damaged_json_is_no_finding)
{
    static const char *const texts[] = {"",
                                        "{",
                                        "[]",
                                        "{\"checker\":\"lease\"}",
                                        "{\"checker\":\"x\",\"rule\":\"r\"}",
                                        "{\"checker\":\"lease\",\"rule\":\"r\",\"witness\":[1]}"};
    for (size_t slot = 0; slot < sizeof texts / sizeof texts[0]; slot++) {
        cr_expect_null(campaign_finding_decode(texts[slot]), "%s", texts[slot]);
    }
}

Test(check_finding, a_stored_timeline_gives_back_its_cycle)
{
    struct check_finding *finding = check_prose_finding(
        &(struct check_violation){.judge = CHECK_ISOLATION, .sentence = "G2-item: a cycle"});
    check_prose_anomaly_row(finding, 1, "crash");
    check_prose_anomaly_row(finding, 65, "T1 on m2: append 1 to key 1, took 3 ms");
    check_prose_anomaly_row(finding, 66, "T3: read key 1 -> []");
    check_prose_anomaly_row(finding, 0, "T3 → T1 (rw key 1): T3 missed it");
    check_prose_anomaly_row(finding, 0, "T1 → T3 (realtime): T1 ended first");
    cr_assert_str_eq(finding->rule, "G2-item");
    cr_assert_eq(finding->witness_count, 2);
    cr_expect_eq(finding->witness[0].edge, CHECK_EDGE_RW);
    cr_expect_str_eq(finding->witness[1].text, "append 1 to key 1");
    cr_expect_eq(finding->witness[1].member, 2);
    check_finding_free(finding);
}
