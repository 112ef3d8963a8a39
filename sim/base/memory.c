/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

void *sim_allocate(size_t size)
{
    void *block = calloc(1, size == 0 ? 1 : size);
    if (!block) {
        abort();
    }
    return block;
}

void *sim_resize(void *block, size_t size)
{
    void *moved = realloc(block, size == 0 ? 1 : size);
    if (!moved) {
        abort();
    }
    return moved;
}

void *sim_grow(void *array, uint32_t *capacity, uint32_t count, size_t size)
{
    if (count <= *capacity) {
        return array;
    }
    uint32_t more = *capacity == 0 ? 8 : *capacity;
    while (more < count) {
        assert(more <= UINT32_MAX / 2);
        more *= 2;
    }
    array = sim_resize(array, more * size);
    *capacity = more;
    return array;
}

char *sim_copy_text(const char *text)
{
    if (!text) {
        return NULL;
    }
    size_t size = strlen(text) + 1;
    return memcpy(sim_allocate(size), text, size);
}

static void *resize_for_core(void *context, void *block, size_t old_size, size_t size)
{
    (void)context;
    (void)old_size;
    if (size == 0) {
        free(block);
        return NULL;
    }
    return sim_resize(block, size);
}

const struct base_allocator sim_memory = {.resize = resize_for_core};
