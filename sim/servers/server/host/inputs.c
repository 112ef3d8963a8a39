/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/host/inputs.h"

#include "core/base/hash.h"
#include "sim/base/memory.h"
#include "sim/base/used_files.h"
#include "sim/servers/server/host/file_hash.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

static const char letters[] = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

void server_inputs_release(struct server_inputs *inputs)
{
    for (uint32_t i = 0; i < inputs->count; i++) {
        free(inputs->items[i].name);
        free(inputs->items[i].host_path);
    }
    free(inputs->items);
    *inputs = (struct server_inputs){0};
}

void server_inputs_reset(struct server_inputs *inputs)
{
    inputs->used_count = 0;
    for (uint32_t i = 0; i < inputs->count; i++) {
        inputs->items[i].place = inputs->items[i].host_path ? 0 : ++inputs->used_count;
    }
}

/* Machines with different images have different files at one path. */
static struct server_input *find_or_add(struct server_inputs *inputs, const char *name, const char *host_path)
{
    for (uint32_t i = 0; i < inputs->count; i++) {
        struct server_input *input = &inputs->items[i];
        if (strcmp(input->name, name) == 0 && (!host_path || strcmp(input->host_path, host_path) == 0)) {
            return input;
        }
    }
    inputs->items = sim_grow(inputs->items, &inputs->capacity, inputs->count + 1, sizeof inputs->items[0]);
    inputs->items[inputs->count] =
        (struct server_input){.name = sim_copy_text(name), .host_path = sim_copy_text(host_path)};
    return &inputs->items[inputs->count++];
}

void server_inputs_set_fact(struct server_inputs *inputs, const char *name, uint64_t hash)
{
    assert(name[0] != '/');
    struct server_input *input = find_or_add(inputs, name, NULL);
    input->hash = hash;
    input->place = input->place != 0 ? input->place : ++inputs->used_count;
}

void server_inputs_note_file(void *context, const char *path, const char *host_path)
{
    struct server_inputs *inputs = context;
    struct server_input *input = find_or_add(inputs, path, host_path);
    if (input->place != 0) {
        return;
    }
    sim_used_files_note(SIM_FILE_READ, host_path);
    uint64_t stamp = server_file_stamp(host_path);
    input->hash = stamp == input->stamp ? input->hash : server_short_hash_file(host_path);
    input->stamp = stamp;
    input->place = ++inputs->used_count;
}

const struct server_input *server_input_at(const struct server_inputs *inputs, uint32_t place)
{
    assert(place >= 1 && place <= inputs->used_count);
    const struct server_input *input = inputs->items;
    while (input->place != place) {
        input++;
    }
    return input;
}

static void write_mark(const struct server_input *input, char mark[SERVER_MARK_SIZE])
{
    uint64_t hash = base_hash_bytes(input->hash, base_bytes_of(input->name));
    for (int i = 0; i < SERVER_MARK_SIZE; i++, hash /= sizeof letters - 1) {
        mark[i] = letters[hash % (sizeof letters - 1)];
    }
}

static int compare_marks(const void *a, const void *b)
{
    return memcmp(a, b, SERVER_MARK_SIZE);
}

/* Sorted, because the order of facts depends on the earlier runs of a worker. */
char *server_inputs_word(const struct server_inputs *inputs)
{
    char *word = sim_allocate((size_t)inputs->used_count * SERVER_MARK_SIZE + 1);
    for (const struct server_input *input = inputs->items; input < inputs->items + inputs->count; input++) {
        if (input->place != 0) {
            write_mark(input, word + (size_t)(input->place - 1) * SERVER_MARK_SIZE);
        }
    }
    qsort(word, inputs->used_count, SERVER_MARK_SIZE, compare_marks);
    return word;
}

bool server_inputs_is_word(const char *text)
{
    return text[0] != '\0' && strspn(text, letters) == strlen(text) && strlen(text) % SERVER_MARK_SIZE == 0;
}

bool server_input_is_in(const struct server_input *input, const char *word)
{
    char mark[SERVER_MARK_SIZE];
    write_mark(input, mark);
    while (*word != '\0' && memcmp(word, mark, sizeof mark) != 0) {
        word += sizeof mark;
    }
    return *word != '\0';
}
