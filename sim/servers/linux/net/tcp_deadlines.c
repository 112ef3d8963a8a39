/* A machine's open streams, in a binary heap by `due_ns`, so that a timer does not cost a scan of them all. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/net/tcp.h"

#include "sim/servers/linux/kernel.h"

static void place(struct linux_network *network, struct linux_stream *stream, uint32_t slot)
{
    network->by_deadline[slot] = stream;
    stream->deadline_slot = slot;
}

void linux_deadline_set(struct linux_stream *stream, uint64_t due_ns)
{
    struct linux_network *network = &stream->socket.file.kernel->network;
    struct linux_stream **heap = network->by_deadline;
    uint32_t slot = stream->deadline_slot;
    assert(slot < network->by_deadline_count);
    assert(heap[slot] == stream);

    for (; slot > 0 && heap[(slot - 1) / 2]->due_ns > due_ns; slot = (slot - 1) / 2) {
        place(network, heap[(slot - 1) / 2], slot);
    }
    for (uint32_t child; (child = 2 * slot + 1) < network->by_deadline_count; slot = child) {
        child += child + 1 < network->by_deadline_count && heap[child + 1]->due_ns < heap[child]->due_ns;
        if (heap[child]->due_ns >= due_ns) {
            break;
        }
        place(network, heap[child], slot);
    }

    stream->due_ns = due_ns;
    place(network, stream, slot);
}

void linux_deadline_add(struct linux_stream *stream)
{
    struct linux_network *network = &stream->socket.file.kernel->network;
    network->by_deadline = sim_grow(network->by_deadline, &network->by_deadline_capacity,
                                    network->by_deadline_count + 1, sizeof(struct linux_stream *));
    stream->due_ns = LINUX_NEVER;
    place(network, stream, network->by_deadline_count++);
}

void linux_deadline_remove(struct linux_stream *stream)
{
    struct linux_network *network = &stream->socket.file.kernel->network;
    assert(network->by_deadline[stream->deadline_slot] == stream);
    struct linux_stream *last = network->by_deadline[--network->by_deadline_count];
    if (last != stream) {
        place(network, last, stream->deadline_slot);
        linux_deadline_set(last, last->due_ns);
    }
}
