/* The parser of HTTP responses. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/server/apps/http_response.h"

#include "sim/base/random.h"
#include "sim/server/buffer.h"

#include <criterion/criterion.h>
#include <stdlib.h>

static const char *const samples[] = {
    "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello",
    "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 "
    "200\nTRANSFER-ENCODING:Chunked\n\n2;x=y\r\nhe\r\n3\r\nllo\r\n0\r\n",
};

/* Parses an exact copy, so that the sanitizer sees a read beyond the end. */
static enum server_http_state parse(const char *text, size_t size, bool has_ended, char body[128])
{
    struct server_http_response response = {.headers.allocator = &server_memory,
                                            .body.allocator = &server_memory};
    uint8_t *copy = memcpy(malloc(size + (size == 0)), text, size);
    enum server_http_state state =
        server_http_parse((struct base_bytes){copy, size}, has_ended, false, &response);
    base_put_u8(&response.body, 0);
    memcpy(body, response.body.data, response.body.size);
    base_buffer_release(&response.headers);
    base_buffer_release(&response.body);
    free(copy);
    return state;
}

Test(server_http, a_response_is_complete_at_its_last_byte)
{
    char body[128];
    for (size_t i = 0; i < sizeof samples / sizeof samples[0]; i++) {
        for (size_t size = 0; size < strlen(samples[i]); size++) {
            cr_assert_eq(parse(samples[i], size, true, body), SERVER_HTTP_INCOMPLETE);
        }
        cr_assert_eq(parse(samples[i], strlen(samples[i]), false, body), SERVER_HTTP_COMPLETE);
        cr_assert_str_eq(body, "hello");
    }
}

Test(server_http, a_body_without_a_length_ends_with_the_stream)
{
    static const char text[] = "HTTP/1.0 200 OK\r\n\r\nhello";
    char body[128];
    cr_assert_eq(parse(text, strlen(text), false, body), SERVER_HTTP_INCOMPLETE);
    cr_assert_eq(parse(text, strlen(text), true, body), SERVER_HTTP_COMPLETE);
    cr_assert_str_eq(body, "hello");
}

Test(server_http, more_bytes_never_change_a_decision)
{
    struct sim_random random;
    int counts[3] = {0};
    int changes = 0;
    sim_random_init(&random, 1, 0, 0, SIM_FOR_WORLD);
    for (int round = 0; round < 20000; round++) {
        char text[128];
        char body[128];
        size_t size = strlen(samples[round % 2]);
        memcpy(text, samples[round % 2], size);
        for (uint64_t count = sim_random_between(&random, 1, 3); count > 0; count--) {
            uint64_t at = sim_random_below(&random, size);
            text[at] = "\r\n:09fF \xff"[sim_random_below(&random, 10)];
        }
        enum server_http_state early = parse(text, sim_random_below(&random, size), false, body);
        enum server_http_state late = parse(text, size, false, body);
        changes += early != SERVER_HTTP_INCOMPLETE && early != late;
        counts[late]++;
    }
    cr_assert_eq(changes, 0);
    cr_assert(counts[0] > 0 && counts[1] > 0 && counts[2] > 0);
}
