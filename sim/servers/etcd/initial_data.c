/* Of a snapshot, the keys with their history and the leases are kept. Its members, users, alarms and version are not, since
 * they belong to the cluster that it was taken from. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/initial_data.h"

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/check/client/initial_store.h"
#include "sim/servers/etcd/protobuf.h"
#include "sim/world/client/values.h"
#include "sim/world/data/fill.h"
#include "sim/world/data/snapshot_file.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* A generated key fills one page, like a typical object of Kubernetes. */
enum { PAGE_BYTES = 4096, VALUE_BYTES = 4000, LEAF_KEYS = 2, BRANCH_KEYS = 100, FIRST_REVISION = 2 };
enum { SMALL_BUCKETS_BYTES = 32 * PAGE_BYTES };

/* --- generated keys --- */

struct generated {
    char key[SIM_DATA_KEY_BYTES];
    uint8_t value[VALUE_BYTES];
};

static uint32_t generated_count(const struct sim_data_options *data)
{
    return (uint32_t)((data->size_bytes - 1) / PAGE_BYTES / LEAF_KEYS + 1) * LEAF_KEYS;
}

static struct kv_record generate(uint32_t number, struct generated *storage)
{
    return (struct kv_record){.key = sim_data_key(number, storage->key),
                              .value = sim_data_value(number, storage->value, VALUE_BYTES),
                              .create_revision = FIRST_REVISION + number,
                              .mod_revision = FIRST_REVISION + number,
                              .version = 1};
}

struct subtree {
    uint8_t first_key[SIM_REVISION_KEY_BYTES];
    uint8_t reference[BOLT_BUCKET_BYTES];
};

static struct subtree add_leaf(struct bolt_writer *writer, uint32_t first)
{
    uint8_t keys[LEAF_KEYS][SIM_REVISION_KEY_BYTES] = {0};
    uint8_t values[LEAF_KEYS][PAGE_BYTES];
    struct bolt_pair pairs[LEAF_KEYS];
    for (uint32_t slot = 0; slot < LEAF_KEYS; slot++) {
        struct generated storage;
        struct kv_record record = generate(first + slot, &storage);
        Pb__Record message = PB__RECORD__INIT;
        message.key = etcd_binary(record.key);
        message.value = etcd_binary(record.value);
        message.create = message.mod = record.mod_revision;
        message.version = record.version;

        base_store_u64(keys[slot], __builtin_bswap64((uint64_t)record.mod_revision));
        keys[slot][8] = '_';
        pairs[slot].key = (struct base_bytes){keys[slot], SIM_REVISION_KEY_BYTES};
        pairs[slot].value =
            (struct base_bytes){values[slot], protobuf_c_message_pack(&message.base, values[slot])};
    }

    struct subtree leaf;
    memcpy(leaf.first_key, keys[0], sizeof leaf.first_key);
    sim_bolt_add_page(writer, BOLT_LEAF, pairs, LEAF_KEYS, leaf.reference);
    return leaf;
}

static struct subtree add_branch(struct bolt_writer *writer, const struct subtree *children, uint32_t count)
{
    struct bolt_pair pairs[BRANCH_KEYS];
    assert(count >= 2); /* bbolt's rebalancing demands it. */
    assert(count <= BRANCH_KEYS);
    for (uint32_t slot = 0; slot < count; slot++) {
        pairs[slot].key = (struct base_bytes){children[slot].first_key, SIM_REVISION_KEY_BYTES};
        pairs[slot].value = (struct base_bytes){children[slot].reference, BOLT_BUCKET_BYTES};
    }

    struct subtree branch = children[0];
    sim_bolt_add_page(writer, BOLT_BRANCH, pairs, count, branch.reference);
    return branch;
}

static void add_generated_keys(struct bolt_writer *writer, uint32_t key_count, uint8_t *reference)
{
    uint64_t count = key_count / LEAF_KEYS;
    struct subtree *level = sim_allocate(count * sizeof *level);
    for (uint32_t slot = 0; slot < count; slot++) {
        level[slot] = add_leaf(writer, slot * LEAF_KEYS);
    }

    while (count > 1) {
        uint64_t parent_count = (count + BRANCH_KEYS - 1) / BRANCH_KEYS;
        for (uint64_t slot = 0; slot < parent_count; slot++) {
            uint64_t first = slot * count / parent_count;
            uint64_t end = (slot + 1) * count / parent_count;
            level[slot] = add_branch(writer, level + first, (uint32_t)(end - first));
        }
        count = parent_count;
    }

    memcpy(reference, level[0].reference, BOLT_BUCKET_BYTES);
    free(level);
}

/* --- the database --- */

static int compare_keys(const void *a, const void *b)
{
    return base_bytes_compare(((const struct bolt_pair *)a)->key, ((const struct bolt_pair *)b)->key);
}

static void add_members(struct bolt_writer *writer, const struct etcd_founders *founders, uint8_t *reference)
{
    char texts[SIM_MEMBERS_MAX][sizeof(struct etcd_founder) + 64];
    struct bolt_pair pairs[SIM_MEMBERS_MAX];
    for (uint32_t slot = 0; slot < founders->count; slot++) {
        const struct etcd_founder *founder = &founders->items[slot];
        (void)snprintf(texts[slot], sizeof texts[slot],
                       "{\"id\":%" PRIu64 ",\"peerURLs\":[\"%.127s\"],\"name\":\"%.63s\"}", founder->id,
                       founder->url, founder->name);
        pairs[slot] = (struct bolt_pair){base_bytes_of(founder->hex_id), base_bytes_of(texts[slot])};
    }
    qsort(pairs, founders->count, sizeof *pairs, compare_keys);
    sim_bolt_add_page(writer, BOLT_LEAF, pairs, founders->count, reference);
}

static void add_meta(struct bolt_writer *writer, const struct sim_snapshot_file *file,
                     const struct etcd_founders *founders, uint8_t *reference)
{
    static const char *const kept[] = {"finishedCompactRev", "scheduledCompactRev"};
    struct bolt_pair pairs[5];
    uint32_t count = 0;
    for (size_t slot = 0; file && slot < sizeof kept / sizeof kept[0]; slot++) {
        struct base_bytes value =
            sim_bolt_get(&file->database, sim_bolt_bucket(&file->database, "meta"), kept[slot]);
        if (value.size > 0) {
            pairs[count++] = (struct bolt_pair){base_bytes_of(kept[slot]), value};
        }
    }

    char voters[(SIM_MEMBERS_MAX + 1) * sizeof "18446744073709551615"] = "{\"voters\":[";
    for (uint32_t slot = 0; slot < founders->count; slot++) {
        sim_text_append(voters, sizeof voters, "%" PRIu64 "%s", founders->items[slot].id,
                        slot + 1 < founders->count ? "," : "]}");
    }
    const uint8_t index[8] = {[7] = (uint8_t)founders->count};
    const uint8_t term[8] = {[7] = 1};
    if (founders->count > 0) {
        pairs[count++] = (struct bolt_pair){base_bytes_of("confState"), base_bytes_of(voters)};
        pairs[count++] = (struct bolt_pair){base_bytes_of("consistent_index"), {index, sizeof index}};
        pairs[count++] = (struct bolt_pair){base_bytes_of("term"), {term, sizeof term}};
    }

    qsort(pairs, count, sizeof *pairs, compare_keys);
    sim_bolt_add_page(writer, BOLT_LEAF, pairs, count, reference);
}

/* The caller releases it. */
static struct base_buffer encode_database(const struct sim_data_options *data,
                                          const struct etcd_founders *founders)
{
    uint8_t keys[BOLT_BUCKET_BYTES];
    uint8_t leases[BOLT_BUCKET_BYTES];
    uint8_t members[BOLT_BUCKET_BYTES];
    uint8_t meta[BOLT_BUCKET_BYTES];
    struct bolt_pair buckets[] = {{base_bytes_of("key"), {keys, BOLT_BUCKET_BYTES}},
                                  {base_bytes_of("lease"), {leases, BOLT_BUCKET_BYTES}},
                                  {base_bytes_of("members"), {members, BOLT_BUCKET_BYTES}},
                                  {base_bytes_of("meta"), {meta, BOLT_BUCKET_BYTES}}};

    struct bolt_writer writer = {.bytes.allocator = &sim_memory, .page_bytes = PAGE_BYTES};
    /* Room for the branches and the small buckets too, because growing would copy the whole database. */
    base_buffer_grow(&writer.bytes, data->size_bytes + data->size_bytes / BRANCH_KEYS + SMALL_BUCKETS_BYTES);

    if (data->file) {
        writer.page_bytes = data->file->database.page_bytes;
        server_buffer_add(&writer.bytes, data->file->database.bytes);
        buckets[0].value = sim_bolt_bucket(&data->file->database, "key");
        buckets[1].value = sim_bolt_bucket(&data->file->database, "lease");
    } else {
        (void)base_buffer_extend(&writer.bytes, 2 * writer.page_bytes);
        add_generated_keys(&writer, generated_count(data), keys);
        sim_bolt_add_page(&writer, BOLT_LEAF, NULL, 0, leases);
    }

    add_members(&writer, founders, members);
    add_meta(&writer, data->file, founders, meta);
    sim_bolt_commit(&writer, buckets, sizeof buckets / sizeof buckets[0]);
    return writer.bytes;
}

/* --- a member's start --- */

static void tell_checkers(struct check *check, const struct sim_data_options *data)
{
    const struct sim_snapshot_file *file = data->file;
    if (!file) {
        check_initial_revision(check, FIRST_REVISION + generated_count(data) - 1, 0);
        for (uint32_t number = 0; number < generated_count(data); number++) {
            struct generated storage;
            struct kv_record record = generate(number, &storage);
            check_initial_key(check, &record);
        }
        return;
    }

    check_initial_revision(check, sim_snapshot_revision(&file->database),
                           sim_snapshot_compacted(&file->database));
    for (uint32_t slot = 0; slot < file->record_count; slot++) {
        check_initial_key(check, &file->records[slot]);
    }
    for (uint32_t slot = 0; slot < file->lease_count; slot++) {
        check_initial_lease(check, file->leases[slot]);
    }
}

static bool has_member_folder(const struct server_node *node, const char *folder)
{
    char path[SERVER_PATH_MAX];
    uint8_t *bytes = NULL;
    (void)snprintf(path, sizeof path, "%s/member", folder);
    int error = linux_kernel_read_file(node->kernel, path, &bytes, &(size_t){0});
    free(bytes);
    return error != ENOENT;
}

void etcd_install_data(struct server_node *node, const struct server_command *command)
{
    struct sim_world *world = node->world;
    struct server_run *run = world->target_state;
    const struct sim_data_options *data = &world->options.data;
    const char *folder = etcd_flag_value(command, "data-dir", ETCD_DATA_DIRECTORY);
    bool is_joining = strcmp(etcd_flag_value(command, "initial-cluster-state", "new"), "existing") == 0;
    if (data->size_bytes == 0 || has_member_folder(node, folder) ||
        (is_joining && !run->has_log_without_data)) {
        return;
    }
    if (!run->has_installed_data) {
        run->has_installed_data = true;
        tell_checkers(world->check, data);
    }

    struct etcd_founders founders = {0};
    const struct sim_cluster_options *cluster = &world->options.cluster;
    if (!cluster->start_none && !is_joining && node->machine->life == 1 &&
        node->machine->number <= cluster->members) {
        etcd_read_founders(command, &founders);
    }
    if (founders.count > 0) {
        etcd_install_log(node, command, &founders);
    } else {
        run->has_log_without_data = true;
    }

    char path[SERVER_PATH_MAX];
    (void)snprintf(path, sizeof path, "%s/member/snap/db", folder);
    struct base_buffer database = encode_database(data, &founders);
    int error = linux_kernel_write_file(node->kernel, path, base_buffer_view(&database));
    base_buffer_release(&database);
    if (error != 0) {
        sim_world_halt(world, SIM_HALT_USAGE, "data: cannot write %s on %s: %s", path, node->machine->name,
                       strerror(error));
    }
    if (data->file) {
        server_inputs_note_file(&node->server->inputs, path, data->file->path);
    }
}
