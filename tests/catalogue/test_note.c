/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/note.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <string.h>

#define NOTE "known bug #7: A write (any) is lost: for good (fixed in 1.2, 2.0)"

Test(catalogue_note, a_match_reads_back)
{
    struct check_violation violation = {.judge = CHECK_HISTORY, .sentence = "stale read: of k"};
    struct script_bug bug;
    script_bug_note_add(&violation, NOTE);
    cr_assert(script_bug_read(violation.sentence, &bug));
    cr_assert_str_eq(bug.id, "#7");
    cr_assert_str_eq(bug.title, "A write (any) is lost: for good");
    cr_assert_str_eq(bug.fix, "fixed in 1.2, 2.0");
    cr_assert_null(script_bug_resembled(violation.sentence));
}

Test(catalogue_note, a_message_of_the_server_is_no_match)
{
    struct check_violation violation = {.judge = CHECK_ASSERTION, .sentence = "panic; note: " NOTE};
    script_bug_note_add(&violation, "");
    cr_assert_null(script_bug_matched(violation.sentence));
}

Test(catalogue_note, a_crash_of_any_length_keeps_its_signature)
{
    for (int size = 0; size <= 440; size++) {
        struct check_violation violation = {.judge = CHECK_ASSERTION};
        char message[441] = "";
        char before[CHECK_SIGNATURE_MAX];
        char after[CHECK_SIGNATURE_MAX];
        struct script_bug bug;
        memset(message, 'z', (size_t)size);
        (void)snprintf(violation.sentence, sizeof violation.sentence,
                       "m1" CHECK_CRASH_MESSAGE "%s" CHECK_CRASH_FRAME "log.rs:6]", message);
        check_signature(violation.judge, violation.sentence, before);
        script_bug_note_add(&violation, NOTE);
        check_signature(violation.judge, violation.sentence, after);
        cr_assert_str_eq(after, before);
        cr_assert(script_bug_read(violation.sentence, &bug));
        cr_assert_str_eq(bug.fix, "fixed in 1.2, 2.0");
    }
}
