/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/spelling.h"

#include "tests/harness/law_seed.h"

#include <criterion/criterion.h>
#include <stdio.h>

enum { ROUNDS = 20000, CHARACTERS_MAX = 12, BYTES_MAX = 512 };

static uint32_t draw(uint64_t *state, uint32_t count)
{
    *state = *state * 6364136223846793005U + 1442695040888963407U;
    return (uint32_t)(*state >> 33) % count;
}

/* A character, and then its spellings. */
static const char *const characters[][5] = {
    {"a", "%61", "\\u0061", "\\x61"},
    {"2", "%32"},
    {"5", "\\u0035"},
    {"u", "%75"},
    {" ", "+", "%20", "\\u0020"},
    {"+", "%2B", "%2b", "\\u002B"},
    {"%", "%25", "\\u0025"},
    {"\\", "\\\\", "%5C", "\\u005c"},
    {"/", "\\/", "%2F"},
    {"\"", "\\\"", "%22"},
    {"\b", "\\b", "%08"},
    {"é", "%C3%A9", "\\u00e9", "\\xc3\\xa9"},
    {"😀", "%F0%9F%98%80", "\\ud83d\\uDE00"},
};

static void append(char out[BYTES_MAX], const char *text)
{
    (void)snprintf(out + strlen(out), BYTES_MAX - strlen(out), "%s", text);
}

Test(sim_spelling, each_byte_may_have_its_own_spelling)
{
    uint64_t state = law_seed();
    for (int round = 0; round < ROUNDS; round++) {
        char value[BYTES_MAX] = "";
        char text[BYTES_MAX] = "";
        for (uint32_t count = 1 + draw(&state, CHARACTERS_MAX); count > 0; count--) {
            const char *const *character = characters[draw(&state, sizeof characters / sizeof characters[0])];
            const char *spelling = character[draw(&state, 5)];
            append(value, character[0]);
            append(text, spelling ? spelling : character[0]);
        }

        struct sim_spelled spelled = sim_spelling_match(base_bytes_of(text), base_bytes_of(value));
        cr_assert_eq(spelled.value_size, strlen(value), "%s in %s", value, text);
        cr_assert_leq(spelled.text_size, strlen(text));

        append(value, "z");
        append(text, "%7B");
        spelled = sim_spelling_match(base_bytes_of(text), base_bytes_of(value));
        cr_assert_lt(spelled.value_size, strlen(value), "%s in %s", value, text);
    }
}

Test(sim_spelling, a_cut_may_fall_within_an_escape)
{
    cr_assert_eq(sim_spelling_unfinished_size(base_bytes_of("%2…")), 2);
    cr_assert_eq(sim_spelling_unfinished_size(base_bytes_of("\\u00...")), 4);
    cr_assert_eq(sim_spelling_unfinished_size(base_bytes_of("2F")), 0);
}
