/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/io/queue.h"

#include "sim/base/memory.h"

#include <assert.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

/* Moves the bytes to the start of a block. The room behind them is several times their size, so that a stream through
 * a queue that never empties is seldom moved. */
static void make_room(struct linux_queue *queue, size_t more)
{
    bool is_large_enough = queue->block && 4 * queue->size + more <= queue->capacity;
    if (is_large_enough) {
        queue->front = memmove(queue->block, queue->front, queue->size);
        return;
    }

    queue->capacity = 5 * queue->size + more + 256;
    uint8_t *block = sim_resize(NULL, queue->capacity);
    (void)linux_queue_peek(queue, block, queue->size);
    free(queue->block);
    queue->block = block;
    queue->front = block;
}

void linux_queue_push(struct linux_queue *queue, const void *bytes, size_t size)
{
    if (size == 0) {
        return;
    }
    if (!queue->block || (size_t)(queue->front - queue->block) + queue->size + size > queue->capacity) {
        make_room(queue, size);
    }
    memcpy(queue->front + queue->size, bytes, size);
    queue->size += size;
}

size_t linux_queue_peek(const struct linux_queue *queue, void *bytes, size_t size)
{
    size = size < queue->size ? size : queue->size;
    if (size > 0) {
        memcpy(bytes, queue->front, size);
    }
    return size;
}

void linux_queue_pop(struct linux_queue *queue, size_t size)
{
    assert(size <= queue->size);
    queue->size -= size;
    queue->front = queue->size == 0 ? queue->block : queue->front + size;
}

void linux_queue_release(struct linux_queue *queue)
{
    free(queue->block);
    *queue = (struct linux_queue){0};
}
