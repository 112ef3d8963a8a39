/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/random.h"
#include "sim/servers/debug/debug.h"
#include "sim/servers/debug/protocol.h"
#include "sim/servers/server/protocols/buffer.h"

#include <criterion/criterion.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

static struct gdb_decoder decoder;
static struct gdb_request request;

static uint64_t round_count(void)
{
    return getenv("FAULTLINE_DEEP") ? 2000000 : 20000;
}

static enum gdb_request_kind parse(const char *text)
{
    gdb_parse(&request, base_bytes_of(text));
    return request.kind;
}

/* Only the last byte may complete anything. */
static enum gdb_input feed(struct base_bytes bytes)
{
    for (size_t i = 0; i + 1 < bytes.size; i++) {
        if (gdb_decode(&decoder, bytes.data[i]) != GDB_NOTHING) {
            return GDB_NOTHING;
        }
    }
    return gdb_decode(&decoder, bytes.data[bytes.size - 1]);
}

Test(gdb_protocol, framing_follows_the_manual)
{
    cr_assert_eq(feed(base_bytes_of("+$qC#b4")), GDB_PACKET);
    cr_assert_eq(feed(base_bytes_of("$qC#B4")), GDB_PACKET);
    cr_assert_eq(feed(base_bytes_of("$qC#b5")), GDB_DAMAGED);
    cr_assert_eq(feed(base_bytes_of("\003")), GDB_INTERRUPT);
    cr_assert_eq(feed(base_bytes_of("$\003#03")), GDB_PACKET);
    cr_assert_eq(feed(base_bytes_of("$cut off$g#67")), GDB_PACKET);
    cr_assert_eq(decoder.size, 1);
}

Test(gdb_protocol, a_packet_beyond_the_limit_is_damaged)
{
    for (size_t size = GDB_PACKET_BYTES; size <= GDB_PACKET_BYTES + 1; size++) {
        (void)gdb_decode(&decoder, '$');
        for (size_t i = 0; i < size; i++) {
            (void)gdb_decode(&decoder, 0);
        }
        cr_assert_eq(feed(base_bytes_of("#00")), size == GDB_PACKET_BYTES ? GDB_PACKET : GDB_DAMAGED);
    }
}

Test(gdb_protocol, requests_have_their_arguments)
{
    cr_assert(parse("vCont;s:66;c") == GDB_STEP && request.thread == 0x66 && !request.is_alone);
    cr_assert(parse("vCont;S0b:66") == GDB_STEP && request.thread == 0x66 && request.is_alone);
    cr_assert(parse("vCont;C0b:66;c") == GDB_CONTINUE && !request.is_alone);
    cr_assert(parse("Z2,7ff0,8") == GDB_INSERT_POINT && request.type == 2 && request.address == 0x7ff0);
    cr_assert(parse("vFile:pread:3,100,2000") == GDB_FILE_READ && request.size == 0x100 &&
              request.address == 0x2000);
    cr_assert(parse("vFile:open:2f61,0,1c0") == GDB_FILE_OPEN && strcmp(request.text, "/a") == 0);
    cr_assert(parse("qXfer:features:read:target.xml:0,fff") == GDB_READ_OBJECT &&
              strcmp(request.text, "features") == 0);
    cr_assert(parse("QPassSignals:e;b;97;") == GDB_PASS_SIGNALS && request.signals == (1 << 14 | 1 << 11));
    cr_assert_eq(parse("qCRC:0,4"), GDB_UNKNOWN);
    cr_assert_eq(parse(""), GDB_UNKNOWN);
}

Test(gdb_protocol, bad_arguments_are_malformed)
{
    static const char *const packets[] = {
        "m10",     "m10,",  "m10000000000000000,1", "m10,1x", "Hg80000000", "qRcmd,6", "qRcmd,00", "vCont;",
        "vCont;t", "Z0,10", "qXfer:auxv:write::0,1"};
    for (size_t i = 0; i < sizeof packets / sizeof packets[0]; i++) {
        cr_assert_eq(parse(packets[i]), GDB_MALFORMED, "%s", packets[i]);
    }
}

Test(gdb_protocol, random_bytes_survive_encoding_after_noise)
{
    struct sim_random random;
    struct base_buffer packet = {.allocator = &sim_memory};
    sim_random_init(&random, 1, 0, 0, SIM_FOR_WORLD);
    for (uint64_t round = 0; round < round_count(); round++) {
        uint8_t bytes[64];
        uint8_t decoded[2 * sizeof bytes];
        size_t size = sim_random_below(&random, sizeof bytes);
        size_t count = 0;
        for (size_t i = 0; i < size; i++) {
            bytes[i] = (uint8_t)sim_random_below(&random, round % 2 ? 256 : 48);
            (void)gdb_decode(&decoder, bytes[i]);
        }
        base_buffer_reset(&packet);
        gdb_encode(&packet, "", (struct base_bytes){bytes, size}, false);
        bool is_same =
            feed(base_buffer_view(&packet)) == GDB_PACKET && !memchr(decoder.data, '*', decoder.size);
        for (uint32_t i = 0; i < decoder.size; i++) {
            decoded[count++] = (uint8_t)(decoder.data[i] == '}' ? decoder.data[++i] ^ 0x20 : decoder.data[i]);
        }
        is_same = is_same && count == size && memcmp(decoded, bytes, size) == 0;
        /* The checksum detects any change of one byte of the data. */
        packet.data[1] ^= 0x80;
        if (!is_same ||
            (size > 0 && feed(base_buffer_view(&packet)) == GDB_PACKET && packet.data[1] != '$')) {
            cr_assert_fail("round %" PRIu64, round);
        }
    }
    base_buffer_release(&packet);
}

/* Each packet lies in a block of its own size, so that a sanitizer sees a read past its end. */
Test(gdb_protocol, mutated_requests_parse_within_bounds)
{
    static const char *const seeds[] = {"m7ff0,40",       "vCont;S05:66;c:-1", "Z2,7ff0,8",
                                        "qRcmd,7768656e", "QPassSignals:e;10", "vFile:open:2f61,0,1c0",
                                        "Hg66",           "vFile:pread:3,1,0", "qXfer:threads:read::0,fff"};
    static const char letters[] = "0123456789abcdef,;:-scSC\0\377";
    struct sim_random random;
    uint64_t counts[2] = {0};
    sim_random_init(&random, 2, 0, 0, SIM_FOR_WORLD);
    for (uint64_t round = 0; round < round_count(); round++) {
        const char *seed = seeds[round % (sizeof seeds / sizeof seeds[0])];
        size_t size = 1 + sim_random_below(&random, round % 97 == 0 ? 3 * GDB_TEXT_BYTES : strlen(seed) + 4);
        uint8_t *packet = memset(malloc(size), '6', size);
        memcpy(packet, seed, strlen(seed) < size ? strlen(seed) : size);
        for (uint64_t changes = sim_random_below(&random, 3); changes > 0; changes--) {
            uint64_t at = sim_random_below(&random, size);
            packet[at] = (uint8_t)letters[sim_random_below(&random, sizeof letters)];
        }
        memset(request.text, 'x', sizeof request.text);
        gdb_parse(&request, (struct base_bytes){packet, size});
        counts[request.kind > GDB_MALFORMED]++;
        free(packet);
        if (request.kind > GDB_KILL || request.thread < 0 ||
            !memchr(request.text, '\0', sizeof request.text)) {
            cr_assert_fail("round %" PRIu64, round);
        }
    }
    cr_assert(counts[0] > round_count() / 10 && counts[1] > round_count() / 10);
}

Test(gdb_protocol, random_numbers_are_read_exactly)
{
    struct sim_random random;
    sim_random_init(&random, 3, 0, 0, SIM_FOR_WORLD);
    for (uint64_t round = 0; round < round_count(); round++) {
        char text[64];
        uint64_t address = sim_random_u64(&random) >> round % 64;
        uint64_t size = sim_random_u64(&random) >> round % 61;
        (void)snprintf(text, sizeof text, "m%" PRIx64 ",%" PRIX64, address, size);
        if (parse(text) != GDB_READ_MEMORY || request.address != address || request.size != size) {
            cr_assert_fail("%s", text);
        }
    }
}

Test(debug_moment, has_a_machine_a_time_or_both)
{
    static const char *const wrong[] = {"",
                                        "@",
                                        "m1@",
                                        "m1:",
                                        "m1:0@1s",
                                        "m1@1.s",
                                        "m1@-1s",
                                        "2s",
                                        "m1@1y",
                                        ":100",
                                        "m1 ",
                                        "m1@1s@",
                                        "m1@99999999999999999999s",
                                        "m1234567890123456789012345678901234567890123456789"};
    struct debug_moment moment;
    cr_assert(debug_moment_parse(&moment, "m2:105@9.607899622s") && strcmp(moment.machine, "m2") == 0);
    cr_assert(moment.pid == 105 && moment.has_time && moment.time_ns == 9607899622);
    cr_assert(debug_moment_parse(&moment, "@1.5min") && moment.machine[0] == '\0' &&
              moment.time_ns == 90000000000);
    cr_assert(debug_moment_parse(&moment, "@1m") && moment.time_ns == 60000000000);
    cr_assert(debug_moment_parse(&moment, "a1") && !moment.has_time);
    cr_assert(debug_moment_parse(&moment, "violation") && !moment.has_time && moment.machine[0] == '\0');
    for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++) {
        cr_assert_not(debug_moment_parse(&moment, wrong[i]), "%s", wrong[i]);
    }
}
