/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/sdk/sdk.h"

#include <criterion/criterion.h>
#include <jansson.h>
#include <stdlib.h>

static bool repairs_to(const char *text, const char *expected)
{
    struct base_buffer out = {.allocator = &sim_memory};
    server_json_repair(base_bytes_of(text), &out);
    bool is_equal = base_bytes_equal(base_buffer_view(&out), base_bytes_of(expected));
    base_buffer_release(&out);
    return is_equal;
}

Test(lenient_json, valid_text_stays_and_the_rest_is_replaced)
{
    const char *valid = "{\"NaN \\\" Infinity\\\\\":[\"\\ud83d\\ude00 \xc3\xa9\",-1,true,null]}";
    cr_assert(repairs_to(valid, valid));
    cr_assert(repairs_to("[NaN,-Infinity,Infinity]", "[null,null,null]"));
    cr_assert(repairs_to("\"\\ud800x\\udc00\xff\xc0\x80\"", "\"\\ufffdx\\ufffd\\ufffd\\ufffd\\ufffd\""));
}

Test(lenient_json, any_string_content_becomes_readable)
{
    static const char *const pieces[] = {"\\ud800", "\\udfff", "\\u0041", "\\\\", "\\\"", "NaN",  "\t",
                                         "\xed",    "\xa0",    "\x80",    "\xf4", "\x90", "\xc3", "a"};
    struct sim_random random;
    sim_random_init(&random, 1, 0, 0, SIM_FOR_WORLD);
    for (int round = 0; round < (getenv("FAULTLINE_DEEP") ? 2000000 : 20000); round++) {
        struct base_buffer text = {.allocator = &sim_memory};
        struct base_buffer out = {.allocator = &sim_memory};
        server_buffer_add(&text, base_bytes_of("\""));
        for (uint64_t count = sim_random_below(&random, 8); count > 0; count--) {
            server_buffer_add(&text, base_bytes_of(
                                         pieces[sim_random_below(&random, sizeof pieces / sizeof *pieces)]));
        }
        server_json_repair((struct base_bytes){text.data, sim_random_below(&random, text.size + 1)}, &out);
        base_buffer_reset(&out);
        server_buffer_add(&text, base_bytes_of("\""));
        server_json_repair(base_buffer_view(&text), &out);
        json_t *value = json_loadb((const char *)out.data, out.size, JSON_DECODE_ANY, NULL);
        if (!value) {
            cr_assert_fail("round %d: %.*s", round, (int)out.size, (const char *)out.data);
        }
        json_decref(value);
        base_buffer_release(&text);
        base_buffer_release(&out);
    }
}
