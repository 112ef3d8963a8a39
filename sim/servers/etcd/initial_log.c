/* Writes the WAL and the snapshot record of a new cluster, as saveWALAndSnap in etcd's snapshot package does. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/initial_data.h"

#include "core/base/crc32c.h"
#include "core/base/sha1.h"
#include "sim/servers/etcd/protobuf.h"
#include "sim/servers/etcd/wal_file.h"
#include "sim/world/disk/posix.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

enum { SEGMENT_BYTES = 64 * 1000 * 1000, TERM = 1, CONF_CHANGE_ENTRY = 1 };

/* --- ids --- */

static uint64_t id_of(const struct base_bytes *parts, uint32_t count)
{
    uint8_t digest[BASE_SHA1_SIZE];
    base_sha1(parts, count, digest);
    return __builtin_bswap64(base_load_u64(digest));
}

static int compare_ids(const void *a, const void *b)
{
    const struct etcd_founder *left = a;
    const struct etcd_founder *right = b;
    return (left->id > right->id) - (left->id < right->id);
}

static bool has_founder(const struct etcd_founders *founders, const struct etcd_founder *founder)
{
    for (const struct etcd_founder *other = founders->items; other < founders->items + founders->count;
         other++) {
        if (strcmp(other->name, founder->name) == 0 || strcmp(other->url, founder->url) == 0) {
            return true;
        }
    }
    return false;
}

void etcd_read_founders(const struct server_command *command, struct etcd_founders *out)
{
    const char *rest = etcd_flag_value(command, "initial-cluster", "");
    const char *token = etcd_flag_value(command, "initial-cluster-token", "");
    struct etcd_founder founder = {0};
    int length = 0;
    *out = (struct etcd_founders){0};
    while (out->count < SIM_MEMBERS_MAX &&
           sscanf(rest, "%63[^=\"\\]=%127[^,\"\\]%n", founder.name, founder.url, &length) == 2 &&
           !has_founder(out, &founder)) {
        founder.id = id_of((struct base_bytes[]){base_bytes_of(founder.url), base_bytes_of(token)}, 2);
        (void)snprintf(founder.hex_id, sizeof founder.hex_id, "%" PRIx64, founder.id);
        if (strcmp(founder.name, etcd_flag_value(command, "name", "")) == 0) {
            out->own_id = founder.id;
        }
        out->items[out->count++] = founder;
        rest += length + (rest[length] == ',');
    }
    if (rest[0] != '\0' || out->own_id == 0) {
        out->count = 0;
        return;
    }

    uint8_t ids[SIM_MEMBERS_MAX * sizeof(uint64_t)];
    qsort(out->items, out->count, sizeof founder, compare_ids);
    for (uint32_t slot = 0; slot < out->count; slot++) {
        base_store_u64(ids + slot * sizeof(uint64_t), __builtin_bswap64(out->items[slot].id));
    }
    out->cluster_id = id_of(&(struct base_bytes){ids, out->count * sizeof(uint64_t)}, 1);
}

/* --- the snapshot --- */

/* Takes `children`. */
static json_t *folder_node(const char *path, json_t *children)
{
    return json_pack("{ss so}", "Path", path, "Children", children);
}

/* Up to 3.5, etcd reads its members from the version 2 store in a snapshot. The caller frees the text. */
static char *encode_members(const struct etcd_founders *founders)
{
    json_t *members = json_object();
    for (const struct etcd_founder *founder = founders->items; founder < founders->items + founders->count;
         founder++) {
        char path[32];
        (void)snprintf(path, sizeof path, "/0/members/%s", founder->hex_id);
        json_t *attributes = json_pack("{s{ss+ ss++}}", "raftAttributes", "Path", path, "/raftAttributes",
                                       "Value", "{\"peerURLs\":[\"", founder->url, "\"]}");
        (void)json_object_set_new(members, founder->hex_id, folder_node(path, attributes));
    }

    json_t *cluster = folder_node("/0", json_pack("{so}", "members", folder_node("/0/members", members)));
    json_t *root =
        folder_node("/", json_pack("{so so}", "0", cluster, "1", folder_node("/1", json_object())));
    json_t *store = json_pack("{so si}", "Root", root, "CurrentIndex", (int)founders->count);
    char *text = json_dumps(store, JSON_COMPACT | JSON_SORT_KEYS);
    json_decref(store);
    return text;
}

static struct base_bytes encode_snapshot(struct base_arena *arena, const struct etcd_founders *founders,
                                         Pb__ConfState *configuration)
{
    Pb__SnapshotPlace place = PB__SNAPSHOT_PLACE__INIT;
    place.configuration = configuration;
    place.index = founders->count;
    place.term = TERM;

    char *members = encode_members(founders);
    Pb__Snapshot snapshot = PB__SNAPSHOT__INIT;
    snapshot.data = etcd_binary(base_bytes_of(members ? members : ""));
    snapshot.place = &place;

    Pb__SnapshotFile file = PB__SNAPSHOT_FILE__INIT;
    file.data = etcd_pack(arena, &snapshot.base);
    file.checksum = base_crc32c(0, file.data.data, file.data.len);
    free(members);
    return etcd_bytes(etcd_pack(arena, &file.base));
}

/* --- the WAL; wal_file.c describes its frames --- */

struct segment {
    struct base_arena *arena;
    struct base_buffer bytes;
    uint32_t checksum;
};

/* `message` may be NULL. */
static void add_record(struct segment *segment, uint64_t type, const ProtobufCMessage *message)
{
    Pb__WalRecord record = PB__WAL_RECORD__INIT;
    if (message) {
        record.data = etcd_pack(segment->arena, message);
        segment->checksum = base_crc32c(segment->checksum, record.data.data, record.data.len);
    }
    record.type = type;
    record.checksum = segment->checksum;

    /* Like etcd, write the first checksum although it is 0: a segment is recognised by these bytes. */
    static const uint8_t head[] = {0x08, ETCD_WAL_CHECKSUM, 0x10, 0};
    struct base_bytes bytes = message ? etcd_bytes(etcd_pack(segment->arena, &record.base))
                                      : (struct base_bytes){head, sizeof head};
    uint64_t padding = -bytes.size % ETCD_WAL_WORD_BYTES;
    base_put_u64(&segment->bytes, bytes.size | (padding != 0 ? (0x80 | padding) << 56 : 0));
    server_buffer_add(&segment->bytes, bytes);
    memset(base_buffer_extend(&segment->bytes, padding), 0, padding);
}

static void encode_segment(struct segment *segment, const struct etcd_founders *founders,
                           Pb__ConfState *configuration)
{
    add_record(segment, ETCD_WAL_CHECKSUM, NULL);

    Pb__WalPair identity = PB__WAL_PAIR__INIT;
    identity.first = founders->own_id;
    identity.second = founders->cluster_id;
    add_record(segment, ETCD_WAL_METADATA, &identity.base);

    Pb__WalSnapshot snapshot = PB__WAL_SNAPSHOT__INIT;
    add_record(segment, ETCD_WAL_SNAPSHOT, &snapshot.base);

    /* etcd skips these entries, but the checkers learn the first configuration from them. */
    for (uint32_t slot = 0; slot < founders->count; slot++) {
        Pb__ConfChange addition = PB__CONF_CHANGE__INIT;
        addition.member = founders->items[slot].id;
        Pb__Entry entry = PB__ENTRY__INIT;
        entry.type = CONF_CHANGE_ENTRY;
        entry.term = TERM;
        entry.index = slot + 1;
        entry.data = etcd_pack(segment->arena, &addition.base);
        add_record(segment, ETCD_WAL_ENTRY, &entry.base);
    }

    snapshot.index = founders->count;
    snapshot.term = TERM;
    snapshot.configuration = configuration;
    add_record(segment, ETCD_WAL_SNAPSHOT, &snapshot.base);

    Pb__WalTriple hard_state = PB__WAL_TRIPLE__INIT;
    hard_state.first = TERM;
    hard_state.third = founders->count;
    add_record(segment, ETCD_WAL_STATE, &hard_state.base);
}

/* etcd treats a torn record differently if the file ends in it, so the segment needs its usual size. */
static void preallocate(struct sim_disk *disk, const char *path)
{
    static const char prefix[] = LINUX_DISK_PATH "/";
    disk_file file =
        strncmp(path, prefix, strlen(prefix)) == 0 ? sim_disk_find(disk, path + strlen(prefix)) : 0;
    if (file != 0) {
        sim_disk_extend(disk, file, SEGMENT_BYTES);
    }
}

void etcd_install_log(struct server_node *node, const struct server_command *command,
                      const struct etcd_founders *founders)
{
    uint64_t voters[SIM_MEMBERS_MAX];
    Pb__ConfState configuration = PB__CONF_STATE__INIT;
    configuration.voters = voters;
    for (; configuration.n_voters < founders->count; configuration.n_voters++) {
        voters[configuration.n_voters] = founders->items[configuration.n_voters].id;
    }

    char path[SERVER_PATH_MAX];
    struct base_arena arena;
    base_arena_init(&arena, &sim_memory);
    const char *folder = etcd_flag_value(command, "data-dir", ETCD_DATA_DIRECTORY);
    (void)snprintf(path, sizeof path, "%s/member/snap/%016x-%016" PRIx32 ".snap", folder, TERM,
                   founders->count);
    (void)linux_kernel_write_file(node->kernel, path, encode_snapshot(&arena, founders, &configuration));

    struct segment segment = {.arena = &arena, .bytes.allocator = &sim_memory};
    encode_segment(&segment, founders, &configuration);
    const char *own_folder = etcd_flag_value(command, "wal-dir", "");
    bool is_apart = own_folder[0] != '\0';
    (void)snprintf(path, sizeof path, "%s%s/%016x-%016x.wal", is_apart ? own_folder : folder,
                   is_apart ? "" : "/member/wal", 0, 0);
    (void)linux_kernel_write_file(node->kernel, path, base_buffer_view(&segment.bytes));
    preallocate(node->machine->disk, path);

    base_buffer_release(&segment.bytes);
    base_arena_release(&arena);
}
