/* Assertions on what the checkers have said about the local variable `rig`. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_CHECK_EXPECT_H
#define TESTS_CHECK_EXPECT_H

#include "tests/check/rig.h"

#include <criterion/criterion.h>
#include <string.h>

/* A checker has many rules, so `words` are a part of the sentence of the one that must have spoken. */
#define EXPECT(judge, words)                                                                                 \
    cr_assert(rig_verdict(&rig) == (judge) && strstr(rig_sentence(&rig), words), "said: %s",                 \
              rig_sentence(&rig))
#define EXPECT_SILENCE() cr_assert_eq(rig_verdict(&rig), CHECK_COUNT, "said: %s", rig_sentence(&rig))

#endif
