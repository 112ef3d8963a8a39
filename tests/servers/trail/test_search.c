/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/environment.h"
#include "sim/base/random.h"
#include "sim/servers/server/trail/label.h"
#include "sim/servers/server/trail/pattern.h"
#include "tests/harness/law_seed.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

#define BYTES(literal) ((struct base_bytes){(const uint8_t *)(literal), sizeof(literal) - 1})

static const char *label_of(struct base_bytes message)
{
    static char label[SIM_LABEL_BYTES];
    server_message_label(message, label);
    return label;
}

static bool finds(const char *value, struct base_bytes bytes)
{
    struct server_pattern pattern;
    server_pattern_init(&pattern, base_bytes_of(value));
    return server_pattern_find(&pattern, bytes, 0).form != NULL;
}

Test(trail_search, a_label_is_the_readable_start)
{
    cr_expect_str_eq(label_of(BYTES("*1\r\n$4\r\nPING\r\n")), "*1 $4 PING");
    cr_expect_str_eq(label_of(BYTES("\0\0\0\x0f{\"type\":\"vote\"}")), "{\"type\":\"vote\"}");
    cr_expect_str_eq(label_of(BYTES("a readable start\033[2J")), "a readable start…");
    cr_expect_str_eq(label_of(BYTES("ab\x01\x02")), "");
    cr_expect_str_eq(label_of(BYTES("PUT /k HTTP/1.1\r\nAuthorization: Basic eDp5\r\n\r\nbody")),
                     "PUT /k HTTP/1.1 body");
}

Test(trail_search, a_secret_is_masked_wherever_the_label_is_cut)
{
    sim_environment_add("TOKEN", base_bytes_of("ZZZZZZZZ"));
    cr_expect_str_eq(label_of(BYTES("AUTH ZZZZZZZZ")), "AUTH ${TOKEN}");
    for (size_t at = 0; at < 200; at++) {
        uint8_t message[300];
        memset(message, 'a', sizeof message);
        memset(message + at, 'Z', 8);
        cr_expect_null(strchr(label_of((struct base_bytes){message, sizeof message}), 'Z'));
    }
}

Test(trail_search, a_secret_is_masked_between_either_kind_of_quotes)
{
    sim_environment_add("TOKEN", base_bytes_of("a\"b\\c'd"));
    cr_expect_str_eq(label_of(BYTES("JSON \"a\\\"b\\\\c'd\"")), "JSON \"${TOKEN}\"");
    cr_expect_str_eq(label_of(BYTES("Python 'a\"b\\\\c\\'d'")), "Python '${TOKEN}'");
}

Test(trail_search, a_value_is_found_in_each_encoding)
{
    cr_expect(finds("precious", BYTES("unpreciously")));
    cr_expect(finds("precious", BYTES("70726563696f7573")));
    cr_expect(finds("precious", BYTES("cHJlY2lvdXM=")));
    cr_expect(finds("precious", BYTES("eHByZWNpb3Vz")));
    cr_expect(finds("precious", BYTES("eHhwcmVjaW91cw==")));
    cr_expect(finds("blue", BYTES("\"Ymx1ZQ==\"")));
    cr_expect(finds("new", BYTES("\0\0\0\3new\0\0")));
    cr_expect(finds("shut", BYTES("\x91\xa7\xc3\x12\x04shut\xa2\x06\x8e\xd1\xf0")));
    cr_expect_not(finds("new", BYTES("renewal")));
    cr_expect(finds("7000001", BYTES("key127000001")));
    cr_expect_not(finds("7000001", BYTES("1700000123456")));
}

Test(trail_search, random_bytes_give_a_printable_label_and_no_short_match)
{
    struct sim_random random;
    sim_random_init(&random, 1, 0, 0, SIM_FOR_WORLD);
    uint32_t rounds = getenv("FAULTLINE_DEEP") ? 1000000 : 5000;
    uint32_t match_count = 0;
    for (uint32_t round = 0; round < rounds; round++) {
        uint8_t bytes[400] = {0};
        size_t size = sim_random_between(&random, 64, sizeof bytes);
        for (size_t at = 0; at < size; at++) {
            bytes[at] = (uint8_t)sim_random_below(&random, 256);
        }
        bytes[29] |= 4; /* Not its length. */
        memset(bytes + 30, 'n', 3);
        match_count += finds("nnn", (struct base_bytes){bytes, size});

        static const char *const pieces[] = {"HTTP/1.1", "\r\n", "\r\n\r\n", " ", "word"};
        size_t text_size = sim_random_below(&random, size - 8);
        for (size_t at = 0; at < text_size;) {
            struct base_bytes piece = base_bytes_of(pieces[sim_random_below(&random, 5)]);
            memcpy(bytes + at, piece.data, piece.size);
            at += piece.size;
        }
        const char *rest = label_of((struct base_bytes){bytes, size});
        while (*rest >= ' ' && *rest <= '~') {
            rest++;
        }
        if (*rest != '\0') {
            cr_assert_str_eq(rest, "…");
        }
    }
    cr_expect_leq(match_count, rounds / 10000);
}

/* The last digit of base64 has the bits in which consecutive values differ, and some of the next byte. */
Test(trail_search, base64_tells_consecutive_values_apart)
{
    static const char *const texts[] = {"NjMxMDExMw==", "NjMxMDExM/8=", "azYzMTAxMTM=",
                                        "azYzMTAxMTP/", "az02MzEwMTEz", "az02MzEwMTEz/w=="};
    for (size_t slot = 0; slot < sizeof texts / sizeof texts[0]; slot++) {
        for (char value[] = "6310110"; value[6] <= '9'; value[6]++) {
            struct server_pattern pattern;
            server_pattern_init(&pattern, base_bytes_of(value));
            bool is_found = server_pattern_find(&pattern, base_bytes_of(texts[slot]), 0).form != NULL;
            cr_assert_eq(is_found, value[6] == '3', "%s in %s", value, texts[slot]);
        }
    }
}

/* Few letters and shared starts make values overlap, and occur by chance. */
static void draw_pattern(struct sim_random *random, struct server_pattern *pattern)
{
    do {
        uint8_t value[12];
        size_t size = 3 + sim_random_below(random, sizeof value - 2);
        const char *letters = sim_random_below(random, 2) == 0 ? "ab" : "12";
        for (size_t at = 0; at < size; at++) {
            value[at] = (uint8_t)letters[sim_random_below(random, 2)];
        }
        server_pattern_init(pattern, (struct base_bytes){value, size});
    } while (!server_pattern_is_distinctive(pattern));
}

Test(trail_search, an_index_finds_what_its_patterns_find)
{
    enum { COUNT = 12, ROUNDS = 2000, PARTS = 4 };
    static const uint8_t gaps[] = {' ', 'a', '1', 4, 0xe0};
    struct sim_random random;
    sim_random_init(&random, law_seed(), 0, 0, SIM_FOR_SCRIPT);
    uint32_t found_count = 0;
    for (int round = 0; round < ROUNDS; round++) {
        struct server_pattern patterns[COUNT];
        for (size_t slot = 0; slot < COUNT; slot++) {
            draw_pattern(&random, &patterns[slot]);
        }

        uint8_t text[PARTS * (SERVER_PATTERN_FORM_BYTES + 1)];
        struct base_bytes bytes = {text, 0};
        for (int part = 0; part < PARTS; part++) {
            const struct server_pattern *pattern = &patterns[sim_random_below(&random, COUNT)];
            const struct server_form *form = &pattern->forms[sim_random_below(&random, pattern->form_count)];
            memcpy(text + bytes.size, form->bytes, form->size);
            bytes.size += form->size;
            text[bytes.size++] = gaps[sim_random_below(&random, sizeof gaps)];
        }
        bytes.size -= sim_random_below(&random, 3);

        struct server_pattern_index *index = server_pattern_index_new(patterns, COUNT);
        uint32_t expected = COUNT;
        for (uint32_t first = COUNT; first-- > 0;) {
            if (server_pattern_find(&patterns[first], bytes, 0).form) {
                expected = first;
            }
            cr_assert(server_pattern_index_find(index, bytes, first) == expected, "round %d", round);
        }
        found_count += expected < COUNT;
        free(index);
    }
    cr_expect_gt(found_count, ROUNDS / 2);
}
