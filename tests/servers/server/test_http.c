/* The parser of HTTP/1.1. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/protocols/http_parser.h"

#include "sim/base/random.h"
#include "sim/servers/server/protocols/buffer.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

enum { TEXT_MAX = 512 };

/* An outcome has "[first line|name=value,…]" for a head, then the body, and "." for the end. "!" stands for malformed
 * input, "~" for a body that the stream would end, and "?" for a flaw. */
static const struct sample {
    enum server_http_input input;
    const char *text;
    const char *outcome;
} samples[] = {
    {SERVER_HTTP_RESPONSES, "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello",
     "[HTTP/1.1 200 OK|content-length=5,]hello."},
    {SERVER_HTTP_RESPONSES,
     "HTTP/1.1 100 Continue\r\nA: b\r\n\r\nHTTP/1.1 "
     "200\nTRANSFER-ENCODING:Chunked\n\n2;x=y\r\nhe\r\n3\r\nllo\r\n0\r\n",
     "[HTTP/1.1 200|transfer-encoding=Chunked,]hello."},
    {SERVER_HTTP_RESPONSES, "HTTP/1.0 200 OK\r\nEmpty:\r\nAt:  1:2 \r\n\r\nhello",
     "[HTTP/1.0 200 OK|empty=,at=1:2,]hello~"},
    {SERVER_HTTP_RESPONSES, "HTTP/1.1 204\r\n\r\nHTTP/1.1 304\r\nContent-Length: 9\r\n\r\n",
     "[HTTP/1.1 204|].[HTTP/1.1 304|content-length=9,]."},
    {SERVER_HTTP_RESPONSES_TO_HEAD, "HTTP/1.1 200\r\nTransfer-Encoding: chunked\r\n\r\n",
     "[HTTP/1.1 200|transfer-encoding=chunked,]."},
    {SERVER_HTTP_REQUESTS,
     "POST /a HTTP/1.1\r\nContent-Length: 9\r\nTransfer-Encoding: gzip, chunked\r\n\r\n1\r\nx\r\n0\r\nT: "
     "u\r\n\r\n"
     "GET /b HTTP/1.1\r\n\r\n",
     "[POST /a HTTP/1.1|content-length=9,transfer-encoding=gzip, chunked,]x.[GET /b HTTP/1.1|]."},
    {SERVER_HTTP_RESPONSES, "HTTP/1.1 200\r\nContent-Length: 5x\r\nno colon\r\nab",
     "[HTTP/1.1 200|content-length=5x,]ab~?"},
    {SERVER_HTTP_RESPONSES, "HTTP/1.1 200\nTransfer-Encoding: chunked\n\n1\nab\n0\n",
     "[HTTP/1.1 200|transfer-encoding=chunked,]a.?"},
    {SERVER_HTTP_RESPONSES, "HTTP/1.1 200\nTransfer-Encoding: chunked\n\n10000000000000001\n",
     "[HTTP/1.1 200|transfer-encoding=chunked,]!"},
    {SERVER_HTTP_RESPONSES, "-ERR unknown command\r\n", "!"},
    {SERVER_HTTP_REQUESTS, "PING\r\n", "!"},
};
enum { SAMPLE_COUNT = sizeof samples / sizeof samples[0] };

static void add(struct base_buffer *out, struct base_bytes bytes, const char *then)
{
    server_buffer_add(out, bytes);
    server_buffer_add(out, base_bytes_of(then));
}

static void add_head(struct base_buffer *out, const struct server_http_parser *parser)
{
    struct base_bytes name;
    struct base_bytes value;
    base_put_u8(out, '[');
    add(out, base_buffer_view(&parser->first_line), "|");
    for (struct base_bytes rest = base_buffer_view(&parser->headers);
         server_http_take_header(&rest, &name, &value);) {
        add(out, name, "=");
        add(out, value, ",");
    }
    base_put_u8(out, ']');
}

/* Feeds exact copies of `step` bytes, so that the sanitizer sees a read beyond one. Returns `outcome`. */
static char *parse(enum server_http_input input, const char *text, size_t size, size_t step,
                   char outcome[TEXT_MAX])
{
    struct server_http_parser parser;
    struct base_buffer out = {.allocator = &sim_memory};
    enum server_http_event event = SERVER_HTTP_MORE;
    server_http_init(&parser, input);
    for (size_t at = 0; at < size && event != SERVER_HTTP_MALFORMED; at += step) {
        size_t count = size - at < step ? size - at : step;
        uint8_t *copy = memcpy(malloc(count), text + at, count);
        struct base_bytes rest = {copy, count};
        do {
            struct base_bytes body = {0};
            event = server_http_next(&parser, &rest, &body);
            add(&out, body, event == SERVER_HTTP_END ? "." : event == SERVER_HTTP_MALFORMED ? "!" : "");
            if (event == SERVER_HTTP_HEAD) {
                add_head(&out, &parser);
            }
        } while (event != SERVER_HTTP_MORE && event != SERVER_HTTP_MALFORMED);
        free(copy);
    }
    (void)snprintf(outcome, TEXT_MAX, "%.*s%s%s", (int)out.size, out.size > 0 ? (const char *)out.data : "",
                   server_http_ends_with_stream(&parser) ? "~" : "", parser.has_flaw ? "?" : "");
    base_buffer_release(&out);
    server_http_release(&parser);
    return outcome;
}

Test(server_http, each_framing_is_followed_however_the_bytes_are_split)
{
    char outcome[TEXT_MAX];
    for (const struct sample *sample = samples; sample < samples + SAMPLE_COUNT; sample++) {
        size_t size = strlen(sample->text);
        for (size_t step = 1; step <= size; step++) {
            cr_assert_str_eq(parse(sample->input, sample->text, size, step, outcome), sample->outcome);
        }
    }
}

Test(server_http, a_response_is_complete_at_its_last_byte)
{
    char outcome[TEXT_MAX];
    for (const struct sample *sample = samples; sample < samples + 2; sample++) {
        for (size_t size = 0; size < strlen(sample->text); size++) {
            cr_assert_null(strstr(parse(sample->input, sample->text, size, TEXT_MAX, outcome), "hello."));
        }
    }
}

Test(server_http, an_endless_line_is_refused)
{
    enum { SIZE = (16 << 20) + 1 };
    char outcome[TEXT_MAX];
    char *text = memset(malloc(SIZE), 'x', SIZE);
    cr_assert_str_eq(parse(SERVER_HTTP_RESPONSES, text, SIZE - 1, 1 << 20, outcome), "");
    cr_assert_str_eq(parse(SERVER_HTTP_RESPONSES, text, SIZE, 1 << 20, outcome), "!");
    free(text);
}

Test(server_http, mutated_input_has_one_outcome_however_it_is_split)
{
    struct sim_random random;
    int rounds = getenv("FAULTLINE_DEEP") ? 2000000 : 20000;
    int counts[4] = {0};
    int differences = 0;
    sim_random_init(&random, 1, 0, 0, SIM_FOR_WORLD);
    for (int round = 0; round < rounds; round++) {
        const struct sample *sample = &samples[round % SAMPLE_COUNT];
        char text[TEXT_MAX];
        char whole[TEXT_MAX];
        char split[TEXT_MAX];
        size_t size = strlen(sample->text);
        memcpy(text, sample->text, size);
        for (uint64_t count = sim_random_between(&random, 1, 3); count > 0; count--) {
            uint64_t at = sim_random_below(&random, size);
            text[at] = "\r\n:09fF \xff"[sim_random_below(&random, 10)];
        }
        size_t step = sim_random_between(&random, 1, 9);
        differences += strcmp(parse(sample->input, text, size, size, whole),
                              parse(sample->input, text, size, step, split)) != 0;
        for (int i = 0; i < 4; i++) {
            counts[i] += whole[0] != '\0' && whole[strlen(whole) - 1] == ".!~?"[i];
        }
    }
    cr_assert_eq(differences, 0);
    cr_assert(counts[0] > 0 && counts[1] > 0 && counts[2] > 0 && counts[3] > 0);
}
