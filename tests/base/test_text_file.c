/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/base64.h"
#include "sim/base/memory.h"
#include "sim/base/random.h"
#include "sim/base/text_file.h"
#include "tests/harness/law_seed.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

static void add_text(struct base_buffer *out, const char *text)
{
    memcpy(base_buffer_extend(out, strlen(text)), text, strlen(text));
}

static size_t encode(const char *encoding, struct base_buffer *text, char *out, size_t room)
{
    iconv_t converter = iconv_open(encoding, "UTF-8");
    char *from = (char *)text->data;
    char *to = out;
    cr_assert_neq(iconv(converter, &from, &text->size, &to, &room), (size_t)-1);
    (void)iconv_close(converter);
    return (size_t)(to - out);
}

Test(sim_text_file, the_text_depends_on_neither_encoding_nor_line_ends_nor_pieces)
{
    static const char *const encodings[] = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"};
    static const char *const line_ends[] = {"\n", "\r\n", "\r"};
    static const char *const characters[] = {"a", "µ", "ü", "語", "😀", "\n"};
    struct sim_random random;
    sim_random_init(&random, law_seed(), 0, 0, SIM_FOR_SCRIPT);

    for (int round = 0; round < 3000; round++) {
        struct base_buffer plain = {.allocator = &sim_memory};
        struct base_buffer saved = {.allocator = &sim_memory};
        add_text(&saved, round % 10 == 0 ? "" : "\xef\xbb\xbf");
        for (uint64_t left = sim_random_below(&random, 20); left > 0; left--) {
            const char *character = characters[sim_random_below(&random, 6)];
            add_text(&plain, character);
            add_text(&saved, character[0] == '\n' ? line_ends[round % 3] : character);
        }
        char file[256];
        size_t size = encode(encodings[round % 5], &saved, file, sizeof file);

        struct sim_decoder decoder = {0};
        struct base_buffer found = {.allocator = &sim_memory};
        for (size_t at = 0, step = 1; step > 0; at += step) {
            step = at < size ? 1 + sim_random_below(&random, size - at) : 0;
            cr_assert(sim_decoder_add(&decoder, (struct base_bytes){(uint8_t *)file + at, step}, &found));
        }
        cr_assert(base_bytes_equal(base_buffer_view(&found), base_buffer_view(&plain)), "round %d", round);

        sim_decoder_release(&decoder);
        base_buffer_release(&found);
        base_buffer_release(&saved);
        base_buffer_release(&plain);
    }
}

Test(sim_text_file, nothing_is_guessed_or_dropped)
{
    static const struct {
        const char *bytes;
        size_t size;
        const char *why;
    } files[] = {{"a\0b\0", 4, "a zero byte"},
                 {"\xff\xfex\0y", 5, "do not fit"},
                 {"\xff\xfe\x3d\xd8x\0", 6, "do not fit"}};
    for (size_t i = 0; i < sizeof files / sizeof files[0]; i++) {
        const char *why = NULL;
        cr_assert_null(
            sim_decode_text((struct base_bytes){(const uint8_t *)files[i].bytes, files[i].size}, &why));
        cr_assert_not_null(strstr(why, files[i].why));
    }
}

Test(sim_text_file, base64_has_the_vectors_of_its_rfc)
{
    static const char *const texts[] = {"", "Zg==", "Zm8=", "Zm9v", "Zm9vYg==", "Zm9vYmE=", "Zm9vYmFy"};
    char out[16];
    for (size_t size = 0; size <= 6; size++) {
        sim_base64_encode((struct base_bytes){(const uint8_t *)"foobar", size}, out);
        cr_assert_eq(memcmp(out, texts[size], SIM_BASE64_SIZE(size)), 0);
        cr_assert_eq(sim_base64_decode(base_bytes_of(texts[size]), (uint8_t *)out), size);
        cr_assert_eq(memcmp(out, "foobar", size), 0);
    }
    cr_assert_eq(sim_base64_decode(base_bytes_of("Zg="), (uint8_t *)out), SIZE_MAX);
    cr_assert_eq(sim_base64_decode(base_bytes_of("Z=g="), (uint8_t *)out), SIZE_MAX);
}
