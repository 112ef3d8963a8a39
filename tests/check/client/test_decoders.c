/* The decoders of other clients' traffic: round trips, and seeded damage that must not crash them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/base/hash.h"
#include "core/wire/auth.h"
#include "sim/base/random.h"
#include "sim/servers/etcd/codec.h"
#include "sim/servers/etcd/request_decoder.h"
#include "sim/servers/server/protocols/buffer.h"
#include "sim/servers/server/protocols/grpc_tap.h"

#include <criterion/criterion.h>
#include <nghttp2/nghttp2.h>
#include <stdlib.h>

static struct sim_random dice;
static struct base_arena arena;

static void begin(void)
{
    sim_random_init(&dice, 1, 0, 0, SIM_FOR_WORLD);
    base_arena_init(&arena, &sim_memory);
}

static void end(void)
{
    base_arena_release(&arena);
}

TestSuite(clients_decoders, .init = begin, .fini = end);

static uint32_t below(size_t bound)
{
    return (uint32_t)sim_random_below(&dice, bound);
}

static int rounds(int count)
{
    const char *deep = getenv("FAULTLINE_DEEP");
    return deep && deep[0] == '1' ? 50 * count : count;
}

static struct base_bytes draw_bytes(size_t least, size_t most)
{
    size_t size = least + below(most - least + 1);
    uint8_t *bytes = base_arena_alloc(&arena, size + 1);
    for (size_t i = 0; i < size; i++) {
        bytes[i] = (uint8_t)below(256);
    }
    return (struct base_bytes){bytes, size};
}

/* An exact copy with a few bytes changed, so that the sanitizer sees a read beyond its end. */
static uint8_t *damage(struct base_bytes bytes)
{
    uint8_t *copy = malloc(bytes.size + (bytes.size == 0));
    cr_assert_not_null(copy);
    for (size_t i = 0; i < bytes.size; i++) {
        copy[i] = below(bytes.size) < 2 ? (uint8_t)below(256) : bytes.data[i];
    }
    return copy;
}

/* --- requests --- */

static struct kv_op draw_op(uint32_t depth)
{
    struct kv_op op = {.kind = (enum kv_op_kind)below(depth < 3 ? 4 : 3)};
    if (op.kind == KV_TXN) {
        struct kv_compare *compare = base_arena_alloc(&arena, sizeof *compare);
        struct kv_op *ops = base_arena_alloc(&arena, 3 * sizeof *ops);
        struct kv_txn *txn = base_arena_alloc(&arena, sizeof *txn);
        *compare = (struct kv_compare){.key = draw_bytes(1, 4)};
        compare->target = (enum kv_compare_target)below(5);
        compare->relation = (enum kv_relation)below(4);
        compare->value = draw_bytes(0, compare->target == KV_COMPARE_VALUE ? 4 : 0);
        compare->number = compare->target == KV_COMPARE_VALUE ? 0 : below(1000);
        for (int i = 0; i < 3; i++) {
            ops[i] = draw_op(depth + 1);
        }
        *txn = (struct kv_txn){1, 2, 1, compare, ops, ops + 2};
        op.txn = txn;
        return op;
    }
    op.key = draw_bytes(1, 4);
    *(op.kind == KV_PUT ? &op.value : &op.range_end) = draw_bytes(0, 4);
    op.flags = op.kind == KV_RANGE ? below(8) * KV_KEYS_ONLY : below(op.kind == KV_PUT ? 8 : 2);
    op.lease = op.kind == KV_PUT ? below(3) : 0;
    if (op.kind == KV_RANGE) {
        op.limit = below(3);
        op.revision = below(3);
        op.sort_target = (enum kv_sort_target)below(5);
        op.sort_order = (enum kv_sort_order)below(3);
    }
    return op;
}

static struct wire_request draw_auth(struct base_buffer *arguments)
{
    struct wire_auth_change change = {.action = (enum wire_auth)below(WIRE_AUTH_COUNT)};
    bool has_user = change.action <= WIRE_AUTH_SET_PASSWORD || change.action == WIRE_AUTH_GRANT_ROLE ||
                    change.action == WIRE_AUTH_REVOKE_ROLE;
    change.user = base_bytes_of(has_user ? "ada" : "");
    change.role = base_bytes_of(change.action > WIRE_AUTH_SET_PASSWORD ? "app" : "");
    if (change.action >= WIRE_AUTH_GRANT_PERMISSION) {
        change.key = base_bytes_of("a");
        change.range_end = base_bytes_of("b");
        change.access = change.action == WIRE_AUTH_GRANT_PERMISSION ? 1 + below(3) : 0;
    }
    return wire_auth_request(&change, arguments);
}

static struct wire_request draw_request(struct base_buffer *arguments)
{
    const struct wire_member member = {.id = 9, .peer_url = base_bytes_of("http://m4:2380")};
    const struct wire_request others[] = {
        {.kind = WIRE_COMPACT, .revision = 7, .physical = true},
        {.kind = WIRE_LEASE_GRANT, .ttl_s = 5, .lease = -3},
        {.kind = WIRE_LEASE_REVOKE, .lease = 3},
        {.kind = WIRE_LEASE_KEEPALIVE, .lease = 3},
        {.kind = WIRE_LEASE_TIME_TO_LIVE, .lease = 3, .keys = true},
        {.kind = WIRE_LEASE_LEASES},
        {.kind = WIRE_WATCH_CREATE, .revision = 4, .op = {.key = base_bytes_of("k"), .flags = below(32)}},
        {.kind = WIRE_MEMBER_LIST, .op.flags = KV_SERIALIZABLE},
        {.kind = WIRE_MEMBER_ADD, .member = {.peer_url = member.peer_url, .is_learner = true}},
        {.kind = WIRE_MEMBER_UPDATE, .member = member},
        {.kind = WIRE_MEMBER_REMOVE, .member.id = 9},
        {.kind = WIRE_MEMBER_PROMOTE, .member.id = 9},
    };
    uint32_t choice = below(4);
    if (choice == 0) {
        return others[below(sizeof others / sizeof others[0])];
    }
    return choice == 1 ? draw_auth(arguments) : (struct wire_request){.kind = WIRE_KV, .op = draw_op(0)};
}

static struct base_bytes encoding_of(const struct wire_request *request)
{
    struct base_buffer buffer = {.allocator = &sim_memory};
    wire_encode(&(struct wire_message){.kind = WIRE_REQUEST, .request = *request}, &buffer);
    struct base_bytes copy = base_arena_copy(&arena, base_buffer_view(&buffer));
    base_buffer_release(&buffer);
    return copy;
}

Test(clients_decoders, a_request_survives_encoding_and_decoding)
{
    int refused = 0;
    for (int round = 0; round < rounds(4000); round++, base_arena_reset(&arena)) {
        struct base_buffer arguments = {.allocator = &sim_memory};
        struct wire_request request = draw_request(&arguments);
        struct wire_request decoded;
        struct base_bytes bytes;
        const struct etcd_method *method = etcd_method_of(etcd_encode(&request, &arena, &bytes));
        cr_assert(method && etcd_decode_request(method, bytes, &arena, &decoded), "round %d", round);
        cr_assert(base_bytes_equal(encoding_of(&request), encoding_of(&decoded)), "round %d: %s", round,
                  method->name);
        uint8_t *damaged = damage(bytes);
        if (etcd_decode_request(method, (struct base_bytes){damaged, bytes.size}, &arena, &decoded)) {
            const struct wire_message message = {.kind = WIRE_REQUEST, .request = decoded};
            (void)wire_flatten(&message, base_arena_alloc(&arena, wire_flat_size(&message)));
        } else {
            refused++;
        }
        free(damaged);
        base_buffer_release(&arguments);
    }
    cr_assert_gt(refused, rounds(400));
}

Test(clients_decoders, a_transaction_that_nests_too_deeply_is_refused)
{
    struct kv_op ops[WIRE_DEPTH_MAX + 2] = {0};
    struct kv_txn txns[WIRE_DEPTH_MAX + 1];
    for (int i = 0; i <= WIRE_DEPTH_MAX; i++) {
        txns[i] = (struct kv_txn){.success_count = 1, .success = &ops[i + 1]};
        ops[i] = (struct kv_op){.kind = KV_TXN, .txn = &txns[i]};
    }
    for (int i = 0; i <= 1; i++) {
        struct wire_request request = {.kind = WIRE_KV, .op = ops[i]};
        struct base_bytes bytes;
        const struct etcd_method *method = etcd_method_of(etcd_encode(&request, &arena, &bytes));
        cr_assert_eq(etcd_decode_request(method, bytes, &arena, &request), i == 1);
    }
}

Test(clients_decoders, a_method_of_a_later_version_may_change_anything)
{
    cr_assert_eq(etcd_method_of("/etcdserverpb.KV/PutAll")->effect, ETCD_CHANGES_ANYTHING);
    cr_assert_eq(etcd_method_of("etcdserverpb.KV/Put")->effect, ETCD_WRITES);
    cr_assert_eq(etcd_method_of("/grpc.health.v1.Health/Check")->effect, ETCD_IGNORED);
    cr_assert_null(etcd_method_of("/v3/kv/put"));
    cr_assert_null(etcd_method_of(""));
}

/* --- HTTP/2 --- */

enum { STREAMS = 4, REPLY = 0, REQUEST = 1 };

/* What happened on one stream, as written and as the tap reports it. */
struct call {
    uint64_t messages[2];
    int code;
    bool is_open;
    bool is_throttled;
};

static struct call seen[STREAMS];
static uint32_t seen_count;

static void *on_begun(void *context, const char *path)
{
    (void)context;
    if (seen_count == STREAMS || strcmp(path, "/a.B/C") != 0) {
        return NULL;
    }
    seen[seen_count] = (struct call){.is_open = true};
    return &seen[seen_count++];
}

static void on_message(void *context, bool is_request, struct base_bytes bytes, bool is_compressed)
{
    struct call *call = context;
    cr_assert(call->is_open);
    call->messages[is_request] = base_hash_bytes(call->messages[is_request] + is_compressed + 1, bytes);
}

static void on_throttled(void *context)
{
    ((struct call *)context)->is_throttled = true;
}

static void on_ended(void *context, int code, const char *text)
{
    struct call *call = context;
    cr_assert(call->is_open && strlen(text) < 200);
    call->is_open = false;
    call->code = code;
}

static struct grpc_tap *new_tap(void)
{
    seen_count = 0;
    return grpc_tap_new(&(struct grpc_tap_events){NULL, on_begun, on_message, on_throttled, on_ended, NULL});
}

static void put_big_endian(struct base_buffer *out, size_t number, int size)
{
    while (size-- > 0) {
        base_put_u8(out, (uint8_t)(number >> 8 * size));
    }
}

static void put_frame(struct base_buffer *out, int type, int flags, uint32_t stream, struct base_bytes body)
{
    bool is_padded = (type == NGHTTP2_DATA || type == NGHTTP2_HEADERS) && below(3) == 0;
    struct base_bytes priority = draw_bytes(0, 0);
    if (type == NGHTTP2_HEADERS && below(3) == 0) {
        priority = draw_bytes(5, 5);
        flags |= NGHTTP2_FLAG_PRIORITY;
    }
    struct base_bytes padding = draw_bytes(0, is_padded ? 9 : 0);
    put_big_endian(out, is_padded + priority.size + body.size + padding.size, 3);
    base_put_u8(out, (uint8_t)type);
    base_put_u8(out, (uint8_t)(flags | (is_padded ? NGHTTP2_FLAG_PADDED : 0)));
    put_big_endian(out, stream, 4);
    put_big_endian(out, padding.size, is_padded);
    server_buffer_add(out, priority);
    server_buffer_add(out, body);
    server_buffer_add(out, padding);
}

static void put_header(struct base_buffer *out, nghttp2_hd_deflater *deflater, int flags, uint32_t stream,
                       const char *name, const char *value)
{
    uint8_t block[200];
    const nghttp2_nv fields[] = {{(uint8_t *)(uintptr_t) "content-type",
                                  (uint8_t *)(uintptr_t) "application/grpc", 12, 16, 0},
                                 {(uint8_t *)(uintptr_t)name, (uint8_t *)(uintptr_t)value, strlen(name),
                                  strlen(value), 0}};
    size_t size = (size_t)nghttp2_hd_deflate_hd(deflater, block, sizeof block, fields, 2);
    size_t first = below(2) == 0 ? size : below(size);
    put_frame(out, NGHTTP2_HEADERS, flags | (first == size ? NGHTTP2_FLAG_END_HEADERS : 0), stream,
              (struct base_bytes){block, first});
    if (first < size) {
        put_frame(out, NGHTTP2_CONTINUATION, NGHTTP2_FLAG_END_HEADERS, stream,
                  (struct base_bytes){block + first, size - first});
    }
}

/* Frames need not follow the boundaries of messages. */
static void put_messages(struct base_buffer *out, uint32_t stream, uint64_t *hash)
{
    struct base_buffer data = {.allocator = &sim_memory};
    for (uint32_t count = below(3); count > 0; count--) {
        struct base_bytes message = draw_bytes(0, 40);
        bool is_compressed = below(9) == 0;
        base_put_u8(&data, is_compressed);
        put_big_endian(&data, message.size, 4);
        server_buffer_add(&data, message);
        *hash = base_hash_bytes(*hash + is_compressed + 1, message);
    }
    for (size_t at = 0, size = 0; at < data.size; at += size) {
        size = 1 + below(data.size - at);
        put_frame(out, NGHTTP2_DATA, 0, stream, (struct base_bytes){data.data + at, size});
    }
    base_buffer_release(&data);
}

static void write_connection(struct base_buffer sides[2], struct call calls[STREAMS])
{
    nghttp2_hd_deflater *deflaters[2];
    cr_assert(nghttp2_hd_deflate_new(&deflaters[0], 4096) == 0 &&
              nghttp2_hd_deflate_new(&deflaters[1], 64) == 0);
    server_buffer_add(&sides[REQUEST], base_bytes_of(GRPC_TAP_PREFACE));
    put_header(&sides[REQUEST], deflaters[REQUEST], 0, 1, ":path", "/skipped");
    for (uint32_t slot = 0; slot < STREAMS; slot++) {
        put_header(&sides[REQUEST], deflaters[REQUEST], 0, 3 + 2 * slot, ":path", "/a.B/C");
        put_header(&sides[REPLY], deflaters[REPLY], 0, 3 + 2 * slot, ":status", "200");
    }
    for (int step = 0; step < 12; step++) {
        uint32_t slot = below(STREAMS);
        uint32_t side = below(2);
        put_messages(&sides[side], 3 + 2 * slot, &calls[slot].messages[side]);
        put_frame(&sides[side], NGHTTP2_PING, 0, 0, draw_bytes(8, 8));
    }
    for (uint32_t slot = 0; slot < STREAMS; slot++) {
        calls[slot].code = below(3) == 0 ? GRPC_TAP_NO_STATUS : 14;
        if (calls[slot].code == 14) {
            put_header(&sides[REPLY], deflaters[REPLY], NGHTTP2_FLAG_END_STREAM, 3 + 2 * slot, "grpc-status",
                       "14");
        } else {
            put_frame(&sides[REPLY], NGHTTP2_RST_STREAM, 0, 3 + 2 * slot, draw_bytes(4, 4));
        }
    }
    nghttp2_hd_deflate_del(deflaters[0]);
    nghttp2_hd_deflate_del(deflaters[1]);
}

static bool feed_in_pieces(struct grpc_tap *tap, bool is_request, struct base_bytes bytes)
{
    bool is_good = true;
    for (size_t at = 0, size = 0; at < bytes.size; at += size) {
        size = 1 + below(bytes.size - at < 60 ? bytes.size - at : 60);
        is_good = grpc_tap_feed(tap, is_request, (struct base_bytes){bytes.data + at, size});
    }
    return is_good;
}

Test(clients_decoders, calls_survive_any_framing_and_damage_is_contained)
{
    int refused = 0;
    for (int round = 0; round < rounds(1000); round++, base_arena_reset(&arena)) {
        struct base_buffer sides[2] = {{.allocator = &sim_memory}, {.allocator = &sim_memory}};
        struct call calls[STREAMS] = {0};
        write_connection(sides, calls);
        struct grpc_tap *tap = new_tap();
        cr_assert(feed_in_pieces(tap, true, base_buffer_view(&sides[REQUEST])), "round %d", round);
        cr_assert(feed_in_pieces(tap, false, base_buffer_view(&sides[REPLY])), "round %d", round);
        cr_assert_eq(seen_count, STREAMS);
        for (int slot = 0; slot < STREAMS; slot++) {
            cr_assert(!seen[slot].is_open && !seen[slot].is_throttled && seen[slot].code == calls[slot].code);
            cr_assert_arr_eq(seen[slot].messages, calls[slot].messages, sizeof calls[slot].messages);
        }
        grpc_tap_free(tap);
        tap = new_tap();
        for (int side = REQUEST; side >= REPLY; side--) {
            uint8_t *damaged = damage(base_buffer_view(&sides[side]));
            refused += !feed_in_pieces(tap, side, (struct base_bytes){damaged, sides[side].size});
            free(damaged);
            base_buffer_release(&sides[side]);
        }
        grpc_tap_free(tap);
        for (uint32_t slot = 0; slot < seen_count; slot++) {
            cr_assert_not(seen[slot].is_open);
        }
    }
    cr_assert_gt(refused, rounds(50));
}

Test(clients_decoders, a_stream_is_throttled_when_its_window_is_used_up)
{
    static const uint8_t small_window[] = {0, NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, 0, 0, 0, 100};
    struct base_buffer out = {.allocator = &sim_memory};
    nghttp2_hd_deflater *deflater = NULL;
    cr_assert_eq(nghttp2_hd_deflate_new(&deflater, 4096), 0);
    server_buffer_add(&out, base_bytes_of(GRPC_TAP_PREFACE));
    put_frame(&out, NGHTTP2_SETTINGS, 0, 0, (struct base_bytes){small_window, sizeof small_window});
    put_header(&out, deflater, 0, 1, ":path", "/a.B/C");
    struct grpc_tap *tap = new_tap();
    cr_assert(grpc_tap_feed(tap, true, base_buffer_view(&out)));
    for (int count = 1; count <= 2; count++) {
        base_buffer_reset(&out);
        put_frame(&out, NGHTTP2_DATA, 0, 1, draw_bytes(60, 60));
        cr_assert(grpc_tap_feed(tap, false, base_buffer_view(&out)));
        cr_assert_eq(seen[0].is_throttled, count == 2);
    }
    grpc_tap_free(tap);
    nghttp2_hd_deflate_del(deflater);
    base_buffer_release(&out);
}
