/* A first-in, first-out queue of bytes, stored contiguously. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_IO_QUEUE_H
#define SIM_SERVERS_LINUX_IO_QUEUE_H

#include <stddef.h>
#include <stdint.h>

/* Zeros are an empty queue. */
struct linux_queue {
    uint8_t *front;
    size_t size;
    uint8_t *block;
    size_t capacity;
};

void linux_queue_push(struct linux_queue *queue, const void *bytes, size_t size);
/* Copies up to `size` bytes from the front, and returns how many. */
size_t linux_queue_peek(const struct linux_queue *queue, void *bytes, size_t size);
void linux_queue_pop(struct linux_queue *queue, size_t size);
/* Leaves it empty. */
void linux_queue_release(struct linux_queue *queue);

#endif
