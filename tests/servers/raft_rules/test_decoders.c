/* The decoders of messages between members, on generated messages, on damaged ones, and at their limits. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/random.h"
#include "sim/servers/drivers/raft/learn.h"
#include "sim/servers/server/peers/formats.h"
#include "tests/harness/law_seed.h"
#include "tests/servers/raft_rules/encoders.h"

#include <criterion/criterion.h>
#include <inttypes.h>
#include <stdio.h>

enum { SAMPLES_MAX = 4 };

struct received {
    struct sample samples[SAMPLES_MAX];
    uint64_t ends[SAMPLES_MAX];
    uint32_t count;
    uint32_t unreadable_count;
    struct base_buffer content; /* The content of the last message. */
};

static struct sim_random generator;
static bool has_any_style;

static uint32_t below(uint64_t bound)
{
    return (uint32_t)sim_random_below(&generator, bound);
}

static uint32_t begin_rounds(uint32_t count)
{
    sim_random_init(&generator, law_seed(), 0, 0, SIM_FOR_WORLD);
    if (getenv("FAULTLINE_DEEP")) {
        return 100 * count;
    }
    return count;
}

static struct sample draw_sample(void)
{
    struct sample sample = {.term = sim_random_u64(&generator) >> (12 + below(52)),
                            .previous = (int64_t)below(UINT64_C(1) << below(31)) - 1,
                            .entry_count = below(4)};
    if (below(200) == 0) {
        sample.entry_count = 3000; /* Over 64 KiB of JSON. */
    }
    (void)snprintf(sample.value, sizeof sample.value, "v%" PRIu32, below(1000000));
    return sample;
}

/* Finds a field by its name, or else by its number or position. */
static const struct server_value *field_of(const struct server_value *parent, const char *name, uint64_t key)
{
    if (parent && parent->first && parent->first->name.size > 0) {
        return server_value_named(parent, name);
    }
    return server_value_child(parent, key);
}

static struct sample read_sample(const struct server_value *body)
{
    struct sample sample = {0};
    int64_t term = 0;
    (void)server_value_number(field_of(body, "Term", 1), &term);
    (void)server_value_number(field_of(body, "Previous", 2), &sample.previous);
    sample.term = (uint64_t)term;

    const struct server_value *entries = field_of(body, "Entries", 3);
    const struct server_value *value = NULL;
    if (body->kind == SERVER_VALUE_WORDS && body->count > 3) {
        sample.entry_count = (body->count - 3) / 2;
        value = body->last;
    } else if (entries && entries->count > 0) {
        sample.entry_count = entries->count;
        value = field_of(entries->last, "Value", 2);
    }

    if (value && value->kind == SERVER_VALUE_LIST) {
        value = value->first;
    }
    if (value) {
        (void)server_printable(value->text, sample.value, sizeof sample.value);
    }
    return sample;
}

static void receive(void *context, const struct server_decoded *message)
{
    struct received *received = context;
    cr_assert_not_null(message->route);
    if (!message->body) {
        received->unreadable_count++;
        return;
    }

    base_buffer_reset(&received->content);
    server_value_flatten(message->body, &received->content);
    if (received->count < SAMPLES_MAX) {
        received->samples[received->count] = read_sample(message->body);
        received->ends[received->count] = message->end;
    }
    received->count++;
}

/* With `is_split`, the bytes come in pieces of any size. Without a connection, they are one datagram. */
static struct received decode(struct base_bytes bytes, bool has_connection, bool is_split)
{
    struct received received = {.content = {.allocator = &sim_memory}};
    struct server_decoding decoding = {.style = {.separators = " \t"},
                                       .context = &received,
                                       .message = receive};
    server_values_init(&decoding.values);
    if (has_any_style) {
        decoding.style =
            (struct server_text_style){(const char *[]){" \t", " ", ","}[below(3)], below(2), below(2)};
    }
    struct server_peer_connection *connection = server_peer_connection_new(&decoding);
    size_t most = (size_t)1 << below(12);
    for (size_t at = 0, size = bytes.size; has_connection && at < bytes.size; at += size) {
        if (is_split) {
            size = 1 + below(bytes.size - at < most ? bytes.size - at : most);
        }
        server_peer_connection_feed(connection, true, (struct base_bytes){bytes.data + at, size});
    }
    if (!has_connection) {
        server_decode_datagram(&decoding, bytes);
    }

    server_peer_connection_free(connection);
    server_values_release(&decoding.values);
    return received;
}

static void expect_sample(const struct sample *found, const struct sample *sent, enum encoding encoding)
{
    bool has_value = sent->entry_count == 0 || strcmp(found->value, sent->value) == 0;
    bool is_equal = found->term == sent->term && found->previous == sent->previous &&
                    found->entry_count == sent->entry_count && has_value;
    cr_assert(is_equal, "encoding %d: term %" PRIu64 " became %" PRIu64 ", and %" PRIu32 " entries %" PRIu32,
              (int)encoding, sent->term, found->term, sent->entry_count, found->entry_count);
}

Test(raft_rules_decoders, each_message_is_read_once_however_its_bytes_are_split)
{
    for (uint32_t round = begin_rounds(2000); round > 0; round--) {
        enum encoding encoding = (enum encoding)(round % ENCODING_COUNT);
        struct base_buffer bytes = {.allocator = &sim_memory};
        struct sample samples[SAMPLES_MAX];
        uint64_t ends[SAMPLES_MAX];
        uint32_t count = 1 + below(SAMPLES_MAX);
        for (uint32_t slot = 0; slot < count; slot++) {
            samples[slot] = draw_sample();
            samples[slot].entry_count %= encoding == GRPC ? 1000 : UINT32_MAX; /* A frame has 16 KiB. */
            encode(encoding, &samples[slot], slot, &bytes);
            ends[slot] = bytes.size;
        }

        struct received received = decode(base_buffer_view(&bytes), true, true);
        cr_assert(received.count == count && received.unreadable_count == 0,
                  "encoding %d: read %" PRIu32 " of %" PRIu32, (int)encoding, received.count, count);
        for (uint32_t slot = 0; slot < count; slot++) {
            expect_sample(&received.samples[slot], &samples[slot], encoding);
            cr_assert(received.ends[slot] <= ends[slot] && received.ends[slot] + 8 > ends[slot]);
        }
        base_buffer_release(&received.content);
        base_buffer_release(&bytes);
    }
}

/* Go 1.26 wrote these two calls. An entry's command is an interface, whose type is defined in the middle of the value. */
Test(raft_rules_decoders, a_stream_of_go_is_read)
{
    static const char hex[] =
        "2e7f030101075265717565737401ff80000102010d536572766963654d6574686f64010c000103536571010600000010"
        "ff80010b526166742e417070656e64003aff81030101044172677301ff8200010401045465726d010400010450726576"
        "0104000104526174650108000107456e747269657301ff860000001bff850201010c5b5d6d61696e2e456e74727901ff"
        "860001ff84000028ff8303010105456e74727901ff8400010201045465726d0106000107436f6d6d616e640110000000"
        "4aff8201fe0258010101fee03f010201070001fe012c01076d61696e2e4f70ff87030101024f7001ff8800010301034b"
        "6579010c00010556616c7565010c0001045461677301ff8a0000001eff890401010e6d61705b737472696e675d696e74"
        "01ff8a00010c0104000017ff881201016b010736333130303032010101610200000012ff80010b526166742e41707065"
        "6e6401010035ff8201fe025a010101fee03f010201070001fe012c01076d61696e2e4f70ff881201016b010736333130"
        "3030320101016102000000";
    uint8_t bytes[sizeof hex / 2];
    for (size_t at = 0; at < sizeof bytes; at++) {
        bytes[at] = (uint8_t)strtoul((char[]){hex[2 * at], hex[2 * at + 1], '\0'}, NULL, 16);
    }

    for (uint32_t round = begin_rounds(50); round > 0; round--) {
        struct received received = decode((struct base_bytes){bytes, sizeof bytes}, true, true);
        base_put_u8(&received.content, 0);
        cr_assert_eq(received.count, 2);
        cr_assert_eq(received.samples[1].term, 301);
        cr_assert_eq(received.samples[1].entry_count, 2);
        cr_assert_not_null(strstr((const char *)received.content.data, "6310002"));
        base_buffer_release(&received.content);
    }
}

static void damage(struct base_buffer *bytes)
{
    static const uint8_t special[] = {0, 1, 0x7f, 0x80, 0xf8, 0xff, '{', '[', '}', '"', '\\', '\n', '-', '9'};
    for (uint32_t count = 1 + below(4); count > 0 && bytes->size > 1; count--) {
        size_t at = below(bytes->size);
        size_t other = below(bytes->size);
        size_t size = below(bytes->size - (at > other ? at : other));
        uint32_t kind = below(8);
        if (kind < 3) {
            bytes->data[at] = special[below(sizeof special)];
        } else if (kind < 6) {
            bytes->data[at] ^= (uint8_t)(1U << below(8));
        } else if (kind == 6) {
            memmove(bytes->data + at, bytes->data + other, size);
        } else {
            bytes->size = 1 + at;
        }
    }
}

Test(raft_rules_decoders, damaged_bytes_give_messages_or_are_reported_as_unreadable)
{
    has_any_style = true;
    uint32_t read_counts[ENCODING_COUNT] = {0};
    uint32_t unreadable_counts[ENCODING_COUNT] = {0};
    for (uint32_t round = begin_rounds(18000); round > 0; round--) {
        enum encoding encoding = (enum encoding)(round % ENCODING_COUNT);
        struct base_buffer bytes = {.allocator = &sim_memory};
        for (uint32_t slot = 0; slot < 2; slot++) {
            struct sample sample = draw_sample();
            sample.entry_count %= 4;
            encode(encoding, &sample, slot, &bytes);
        }
        damage(&bytes);

        bool has_connection = encoding > WORD_LINES || below(4) > 0;
        struct received received = decode(base_buffer_view(&bytes), has_connection, below(2) == 0);
        cr_assert(has_connection || received.count + received.unreadable_count == 1);
        read_counts[encoding] += received.count > 0;
        unreadable_counts[encoding] += received.unreadable_count > 0;
        base_buffer_release(&received.content);
        base_buffer_release(&bytes);
    }

    for (int encoding = 0; encoding < ENCODING_COUNT; encoding++) {
        cr_expect(read_counts[encoding] > 0 && unreadable_counts[encoding] > 0, "encoding %d", encoding);
    }
}

static bool is_readable(const char *opening, size_t count, const char *middle, const char *closing)
{
    struct base_buffer bytes = {.allocator = &sim_memory};
    for (size_t slot = 0; slot < 2 * count + 1; slot++) {
        const char *const parts[] = {opening, middle, closing};
        server_buffer_add(&bytes, base_bytes_of(parts[(slot >= count) + (slot > count)]));
    }

    struct received received = decode(base_buffer_view(&bytes), true, false);
    cr_expect_eq(received.count + received.unreadable_count, 1);
    base_buffer_release(&received.content);
    base_buffer_release(&bytes);
    return received.count == 1;
}

Test(raft_rules_decoders, a_message_beyond_a_limit_is_unreadable)
{
    (void)begin_rounds(0);
    cr_expect(is_readable("[", SERVER_VALUE_DEPTH_MAX - 1, "1", "]"));
    cr_expect_not(is_readable("[", 100000, "1", "]"));
    cr_expect(is_readable("a ", 1000, "\n", ""));
    cr_expect_not(is_readable("a ", SERVER_MESSAGE_VALUES_MAX, "\n", ""));
    cr_expect_not(is_readable("abcdefgh", SERVER_MESSAGE_BYTES_MAX / 8 + 1, "", ""));
}

/* Each message has a client's value beside numbers that mean nothing. */
Test(raft_rules_decoders, arbitrary_messages_are_not_taken_for_raft)
{
    for (uint32_t round = begin_rounds(30); round > 0; round--) {
        struct driver_recording *recording = driver_recording_new(3, "");
        for (uint32_t serial = 0; serial < 60; serial++) {
            struct base_buffer bytes = {.allocator = &sim_memory};
            struct sample sample = {below(4), below(4), below(3), ""};
            (void)snprintf(sample.value, sizeof sample.value, "value%" PRIu32 "z", serial);
            driver_recording_add_value(recording, base_bytes_of(sample.value));
            encode(below(3) == 0 ? WORD_LINES : JSON_LINES, &sample, 0, &bytes);
            if (below(4) == 0) {
                damage(&bytes);
            }

            struct server_piece piece = {.carrier = SERVER_BY_UDP, .from = 1 + below(3), .serial = serial};
            piece.to = 1 + (piece.from + below(2)) % 3;
            piece.bytes = base_buffer_view(&bytes);
            driver_recording_add_piece(recording, serial, &piece);
            piece.kind = SERVER_PIECE_ARRIVED;
            driver_recording_add_piece(recording, serial, &piece);
            base_buffer_release(&bytes);
        }

        struct driver_refusal_to_learn why;
        cr_assert_null(driver_learn_dialect(recording, &why));
        cr_assert_not_null(why.reason);
        driver_recording_free(recording);
    }
}
