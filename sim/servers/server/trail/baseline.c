/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/trail/baseline.h"

#include "sim/base/memory.h"
#include "sim/world/disk/observer.h"

#include <assert.h>
#include <stdlib.h>

enum { MESSAGE_BYTES_MAX = 1 << 20, FILE_BYTES_MAX = 1 << 16, RECORD_BYTES_MAX = 2 << 20 };

void server_baseline_begin(struct server *server)
{
    server_baseline_free(server);
    struct server_baseline *baseline = server->baseline = sim_allocate(sizeof *baseline);
    baseline->is_recording = true;
    server_line_forms_init(&baseline->lines, 0);
    server_word_set_init(&baseline->written);
    base_buffer_init(&baseline->records, &sim_memory);
}

void server_baseline_free(struct server *server)
{
    if (server->baseline && !server->borrows_baseline) {
        server_line_forms_release(&server->baseline->lines);
        server_word_set_release(&server->baseline->written);
        base_buffer_release(&server->baseline->records);
        free(server->baseline);
        server->baseline = NULL;
    }
}

struct server_baseline *server_baseline_recording(const struct sim_world *world)
{
    struct server_baseline *baseline = ((const struct server *)world->target->context)->baseline;
    return baseline && baseline->is_recording ? baseline : NULL;
}

void server_baseline_see_message(const struct sim_world *world, struct base_bytes bytes)
{
    struct server_baseline *baseline = server_baseline_recording(world);
    if (baseline && baseline->records.size + bytes.size < MESSAGE_BYTES_MAX) {
        server_buffer_add(&baseline->records, bytes);
        server_buffer_add(&baseline->records, base_bytes_of("\n"));
    }
}

static void add_files(struct base_buffer *records, const struct sim_disk *disk)
{
    for (disk_file file = 1; disk && file <= sim_disk_last_file(disk) && records->size < RECORD_BYTES_MAX;
         file++) {
        const struct sim_file_view view = sim_disk_view(disk, file);
        if (!view.is_installed && sim_disk_name_of(disk, file) && view.data_end > 0) {
            size_t size = view.data_end < FILE_BYTES_MAX ? view.data_end : FILE_BYTES_MAX;
            sim_disk_view_bytes(disk, file, 0, base_buffer_extend(records, size), size);
        }
    }
}

void server_baseline_end(const struct sim_world *world)
{
    struct server_baseline *baseline = server_baseline_recording(world);
    if (baseline) {
        add_files(&baseline->records, world->machines[1]->disk);
        add_files(&baseline->records, sim_disk_attached_volume(world->machines[1]->disk));
        baseline->is_recording = false;
    }
}

static void put_items(struct base_buffer *out, const struct base_map *map, size_t item_size)
{
    base_put_u64(out, map->count);
    struct base_map_cursor cursor = base_map_seek(map, base_bytes_of(""));
    for (const uint8_t *item; (item = base_map_next(&cursor));) {
        base_put_bytes(out, (struct base_bytes){item, item_size});
    }
}

void server_baseline_put(const struct server *server, struct base_buffer *out)
{
    const struct server_baseline *baseline = server->baseline;
    base_put_u8(out, baseline != NULL);
    if (!baseline) {
        return;
    }

    assert(!baseline->is_recording);
    base_put_u64(out, baseline->calm_ns);
    base_put_u64(out, baseline->healthy_ns);
    base_put_bytes(out, base_buffer_view(&baseline->records));
    put_items(out, &baseline->lines.forms, sizeof(struct server_line_form));
    put_items(out, &baseline->written.words, sizeof(uint32_t));
}

static void *get_item(struct base_reader *reader, size_t item_size)
{
    struct base_bytes bytes = base_get_bytes(reader);
    assert(bytes.size == item_size);
    return memcpy(sim_allocate(item_size), bytes.data, item_size);
}

void server_baseline_get(struct server *server, struct base_reader *reader)
{
    server_baseline_free(server);
    if (base_get_u8(reader) == 0) {
        return;
    }

    server_baseline_begin(server);
    struct server_baseline *baseline = server->baseline;
    baseline->is_recording = false;
    baseline->calm_ns = base_get_u64(reader);
    baseline->healthy_ns = base_get_u64(reader);
    server_buffer_add(&baseline->records, base_get_bytes(reader));

    for (uint64_t left = base_get_u64(reader); left > 0; left--) {
        struct server_line_form *form = get_item(reader, sizeof *form);
        server_line_forms_add(&baseline->lines, form);
        free(form);
    }
    for (uint64_t left = base_get_u64(reader); left > 0; left--) {
        uint8_t *word = get_item(reader, sizeof(uint32_t));
        base_map_insert(&baseline->written.words, (struct base_bytes){word, sizeof(uint32_t)}, word);
    }
}
