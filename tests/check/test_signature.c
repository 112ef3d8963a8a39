/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/signature.h"

#include <criterion/criterion.h>

Test(check_signature, keeps_the_symptom_and_drops_what_varies)
{
    static const struct {
        enum check_judge checker;
        const char *sentence;
        const char *signature;
    } cases[] = {
        {CHECK_LEASE, "lease ended early: lease 8b7c was revoked", "lease: lease ended early"},
        {CHECK_WATCH, "watch 2 of \"a: b\" missed revision 7", "watch: watch N of S missed revision N"},
        {CHECK_ASSERTION, "m2: panic: ab12f0 took 1.5ms, -3; note: x", "assertion: mN: panic: N took N, N"},
        {CHECK_ASSERTION, "m1: signal 11 in a.so+0x1f2e", "assertion: mN: signal 11 in a.so+0x1f2e"},
        {CHECK_SURVIVAL, "unexpected exit: m1 exited, although x: wal: gap at 7", "survival: wal: gap at N"},
        {CHECK_EXPECT, "a/b.lua:12: expected ok: try 3 (found ok = nil)",
         "expect: b.lua:12: expected ok: try N"},
        {CHECK_EXPECT, "", "expect:"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        char signature[CHECK_SIGNATURE_MAX];
        check_signature(cases[i].checker, cases[i].sentence, signature);
        cr_expect_str_eq(signature, cases[i].signature);
    }
}

Test(check_signature, only_the_star_is_special)
{
    cr_expect(check_signature_matches("a[1]\\?", "a[1]\\?"));
    cr_expect(check_signature_matches("*ab*c*", "aabcc"));
    cr_expect_not(check_signature_matches("a?", "ab"));
    cr_expect_not(check_signature_matches("*ab", "abc"));
}
