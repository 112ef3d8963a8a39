/* The decoders of etcd's protocols, on examples and on seeded mutations of them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/text.h"
#include "sim/servers/etcd/codec.h"
#include "sim/servers/etcd/etcd.h"
#include "sim/servers/etcd/log_line.h"
#include "sim/servers/etcd/rafthttp.h"

#include <criterion/criterion.h>
#include <stdlib.h>

#define BYTES(text) ((struct base_bytes){(const uint8_t *)(text), sizeof(text) - 1})
#define U64(byte) "\0\0\0\0\0\0\0" byte

/* A keepalive, an append after index 4, and a compact append of entry 5 with commit index 4. */
static const char stream[] =
    "HTTP/1.1 200 OK\r\nX-Etcd-Cluster-Id: ab\r\nTransfer-Encoding: chunked\r\n\r\n"
    "14\r\n\0\2" U64("\12") "\10\3\20\2\30\1\40\7\60\4\r\n"
                            "20\r\n\1" U64("\1") U64("\7") "\20\7\30\5\42\1x" U64("\4") "\r\n0\r\n\r\n";
/* Revision 9: a transaction that succeeded and read k = v. */
static const char txn[] = "\12\2\30\11\20\1\32\14\12\12\22\6\12\1k\52\1v\40\1";

static const struct {
    const char *text;
    enum etcd_line_kind kind;
    uint64_t id;
    uint64_t term;
} lines[] = {
    {"raft2024/01/01 00:00:01 INFO: 8e9e became leader at term 2", ETCD_LINE_ROLE, 0, 2},
    {"{\"level\":\"info\",\"msg\":\"raft.node: a changed leader from b to c at term 3\"}", ETCD_LINE_LEADER,
     12, 3},
    {"2024-01-01 00:00:00.1 I | raft: raft.node: a lost leader b at term 4", ETCD_LINE_LEADER, 0, 4},
    {"2024-01-01 00:00:00.1 I | etcdserver: starting member ff in cluster 1", ETCD_LINE_IDENTITY, 255, 0},
    {"raft2024/01/01 00:00:01 INFO: a switched to configuration voters=(1 2)", ETCD_LINE_CONFIGURATION, 0, 0},
    {"{\"level\":\"fatal\",\"msg\":\"failed\",\"error\":\"a \\\"b\\\"\"}", ETCD_LINE_FATAL, 0, 0},
    {"2024-01-01 00:00:00.1 W | etcdserver: request \"key: a became leader at term 9\"", ETCD_LINE_OTHER, 0,
     0},
};

enum { LINE_COUNT = sizeof lines / sizeof lines[0], SAMPLE_MAX = 256 };

struct seen {
    int count;
    uint64_t cluster_id;
    struct raft_message last;
};

static void visit(void *context, uint64_t cluster_id, const struct raft_message *message)
{
    struct seen *seen = context;
    *seen = (struct seen){seen->count + 1, cluster_id, *message};
}

static struct seen decode_stream(struct base_bytes bytes, size_t piece)
{
    struct seen seen = {0};
    struct rafthttp *decoder = rafthttp_new();
    (void)rafthttp_feed(decoder, true, BYTES("GET /raft/stream/msgapp/2 HTTP/1.1\r\n\r\n"), visit, &seen);
    for (size_t at = 0; at < bytes.size; at += piece) {
        size_t size = bytes.size - at < piece ? bytes.size - at : piece;
        (void)rafthttp_feed(decoder, false, (struct base_bytes){bytes.data + at, size}, visit, &seen);
    }
    rafthttp_free(decoder);
    return seen;
}

Test(etcd_driver, a_compact_append_continues_the_stream_however_it_is_split)
{
    for (size_t piece = 1; piece < sizeof stream; piece++) {
        struct seen seen = decode_stream(BYTES(stream), piece);
        cr_assert(seen.count == 2 && seen.cluster_id == 0xab);
        cr_assert(seen.last.type == RAFT_MSG_APP && seen.last.from == 1 && seen.last.to == 2);
        cr_assert(seen.last.log_term == 7 && seen.last.index == 4 && seen.last.commit == 4);
        cr_assert(seen.last.entry_count == 1);
    }
}

Test(etcd_driver, a_transaction_reply_keeps_its_results)
{
    struct base_arena arena;
    struct wire_response reply;
    base_arena_init(&arena, &sim_memory);
    cr_assert(etcd_decode(WIRE_KV, KV_TXN, BYTES(txn), &arena, &reply));
    cr_assert(reply.revision == 9 && reply.result.succeeded && reply.result.result_count == 1);
    cr_assert(base_bytes_equal(reply.result.results[0].records[0].value, BYTES("v")));
    base_arena_release(&arena);
}

Test(etcd_driver, an_unrecognised_error_has_an_unknown_outcome)
{
    cr_assert_eq(etcd_status(2, "something new"), BASE_UNAVAILABLE);
    cr_assert_eq(etcd_status(14, "etcdserver: no leader"), BASE_NO_LEADER);
}

Test(etcd_driver, log_lines_of_both_formats_are_recognised)
{
    for (size_t i = 0; i < LINE_COUNT; i++) {
        struct etcd_line line;
        etcd_line_parse(lines[i].text, &line);
        cr_assert(line.kind == lines[i].kind && line.id == lines[i].id && line.term == lines[i].term, "%s",
                  lines[i].text);
    }
}

enum { FIELDS_BYTES = 200 };

static void print_text(void *out, const char *name, const char *value)
{
    sim_text_append(out, FIELDS_BYTES, "%s=%s;", name, value);
}

static void print_number(void *out, const char *name, uint64_t value)
{
    sim_text_append(out, FIELDS_BYTES, "%s=%llu;", name, (unsigned long long)value);
}

static void print_ids(void *out, const char *name, const struct raft_id_set *value)
{
    for (uint32_t i = 0; i < value->count; i++) {
        sim_text_append(out, FIELDS_BYTES, "%s=%llx;", name, (unsigned long long)value->ids[i]);
    }
}

Test(etcd_driver, the_catalogue_gets_the_same_fields_from_every_version)
{
    static const char switched[] = "reports=configuration;voters=1a;voters=fffffffffffffffe;learners=10;";
    static const struct {
        const char *line, *fields;
    } cases[] = {
        {"raft2024/01/01 00:00:01 INFO: 1a switched to configuration voters=(26 18446744073709551614) "
         "learners=(16)",
         switched},
        {"{\"msg\":\"1a switched to configuration voters=(1a fffffffffffffffe) learners=(10)\"}", switched},
        {"{\"msg\":\"newRaft 1a [peers: [], term: 3, commit: 9, applied: 0, lastindex: 12, lastterm: 2]\"}",
         "reports=recovery;commit=9;last_index=12;last_term=2;"},
        {"{\"msg\":\"forcing restart member\",\"cluster-id\":\"7\"}", "reports=forced restart;"},
        {"{\"msg\":\"restarting local member\",\"cluster-id\":\"7\"}", ""},
        {"{\"msg\":\"slow request\",\"key\":\"1a switched to configuration voters=(1a)\"}", ""},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        char found[FIELDS_BYTES] = "";
        etcd_line_fields(cases[i].line, &(struct sim_log_fields){found, print_text, print_number, print_ids});
        cr_assert_str_eq(found, cases[i].fields);
    }
}

/* etcd's API omits this index until the next entry, which made a member that had caught up seem to lag. */
Test(etcd_driver, an_installed_snapshot_gives_its_index)
{
    static const char *const texts[] = {
        "{\"level\":\"info\",\"msg\":\"applied "
        "snapshot\",\"current-snapshot-index\":72,\"current-applied-index\":95}",
        "2024-01-01 00:00:14.938558 I | etcdserver: finished applying incoming snapshot at index 95"};
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        struct etcd_line line;
        etcd_line_parse(texts[i], &line);
        cr_assert(line.kind == ETCD_LINE_SNAPSHOT && line.last_index == 95, "%s", texts[i]);
    }
}

Test(etcd_driver, arguments_are_split_like_shell_words_and_not_expanded)
{
    struct server_arguments words = {0};
    cr_assert(server_arguments_split(&words, " a\\ b 'c\"'\"\\\"$d\" '' "));
    cr_assert_eq(words.count, 3);
    cr_assert_str_eq(words.items[0], "a b");
    cr_assert_str_eq(words.items[1], "c\"\"$d");
    cr_assert_str_empty(words.items[2]);
    cr_assert_not(server_arguments_split(&words, "\"a\\"));
    server_arguments_release(&words);
}

static struct base_bytes mutate(struct sim_random *random, struct base_bytes sample, uint8_t out[SAMPLE_MAX])
{
    memcpy(out, sample.data, sample.size);
    for (uint64_t count = sim_random_between(random, 1, 3); count > 0; count--) {
        uint64_t at = sim_random_below(random, sample.size);
        out[at] = (uint8_t)sim_random_u64(random);
    }
    size_t size = sim_random_ppm(random, 200000) ? sim_random_below(random, sample.size) : sample.size;
    out[size] = '\0';
    return (struct base_bytes){out, size};
}

/* Small numbers under a valid checksum make pages that point at each other. */
static bool accepts_only_its_checksum(struct sim_random *random)
{
    uint8_t file[SAMPLE_MAX + BASE_SHA256_SIZE];
    struct base_sha256 sha;
    struct member_backup_info info;
    for (size_t i = 0; i < SAMPLE_MAX; i++) {
        file[i] = i % 2 == 0 && sim_random_ppm(random, 400000) ? (uint8_t)sim_random_below(random, 9) : 0;
    }
    base_store_u32(file + 16, 0xED0CDAED);
    base_store_u32(file + 24, 32);
    base_sha256_init(&sha);
    base_sha256_put(&sha, (struct base_bytes){file, SAMPLE_MAX});
    base_sha256_end(&sha, file + SAMPLE_MAX);
    return etcd_read_backup((struct base_bytes){file, sizeof file}, &info) == BASE_OK &&
           etcd_read_backup((struct base_bytes){file, sizeof file - 1}, &info) == BASE_BACKUP_DAMAGED;
}

Test(etcd_driver, decoders_survive_mutated_input)
{
    struct sim_random random;
    struct base_arena arena;
    uint8_t room[SAMPLE_MAX];
    int rounds = getenv("FAULTLINE_DEEP") ? 1000000 : 10000;
    int mismatches = 0;
    sim_random_init(&random, 1, 0, 0, SIM_FOR_WORLD);
    base_arena_init(&arena, &sim_memory);
    for (int round = 0; round < rounds; round++) {
        struct wire_message message;
        struct etcd_line line;
        struct server_arguments words = {0};
        struct base_bytes bytes = mutate(&random, BYTES(stream), room);
        mismatches += decode_stream(bytes, 3).count != decode_stream(bytes, SAMPLE_MAX).count;
        bytes = mutate(&random, BYTES(txn), room);
        (void)etcd_decode(WIRE_KV, (enum kv_op_kind)(round % 4), bytes, &arena, &message.response);
        (void)etcd_decode((enum wire_request_kind)(round % WIRE_REQUEST_KIND_COUNT), KV_TXN, bytes, &arena,
                          &message.response);
        (void)etcd_decode_watch(bytes, &arena, &message);
        (void)mutate(&random, base_bytes_of(lines[round % LINE_COUNT].text), room);
        etcd_line_parse((const char *)room, &line);
        (void)server_arguments_split(&words, (const char *)room);
        mismatches += !accepts_only_its_checksum(&random);
        server_arguments_release(&words);
        base_arena_reset(&arena);
    }
    base_arena_release(&arena);
    cr_assert_eq(mismatches, 0);
}

Test(etcd_driver, only_etcds_own_refusal_of_a_downgrade_is_a_refusal_to_start)
{
    cr_assert_eq(etcd_fatal_class(
                     "invalid downgrade; server version is lower than determined cluster version"),
                 MEMBER_END_BOOTSTRAP);
    cr_assert_eq(etcd_fatal_class("failed to unmarshal downgrade information"), MEMBER_END_OTHER);
}
