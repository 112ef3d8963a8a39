/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/requests.h"

enum { KEPT_MAX = 1 << 16 }; /* Bounds memory if a core never answers. */

static struct guest_ask *at(const struct guest_asks *asks, uint64_t request)
{
    return &asks->ring[request & (asks->capacity - 1)];
}

static void drop_payload(const struct guest_asks *asks, struct guest_ask *ask)
{
    base_free(asks->allocator, (void *)(uintptr_t)ask->payload.data, ask->payload.size);
    ask->payload = (struct base_bytes){0};
}

void guest_asks_init(struct guest_asks *asks, const struct base_allocator *allocator)
{
    *asks = (struct guest_asks){.allocator = allocator, .first = 1, .next = 1};
}

static void trim(struct guest_asks *asks)
{
    while (asks->count > 0 && asks->first < asks->next) {
        struct guest_ask *oldest = at(asks, asks->first);
        if (!oldest->is_over && !(asks->count > KEPT_MAX && oldest->is_applied)) {
            return;
        }
        drop_payload(asks, oldest);
        asks->first++;
        asks->count--;
    }
}

static void grow(struct guest_asks *asks)
{
    uint32_t capacity = asks->capacity == 0 ? 16 : asks->capacity * 2;
    struct guest_ask *ring = base_alloc(asks->allocator, capacity * sizeof *ring);
    for (uint32_t i = 0; i < asks->count; i++) {
        ring[(asks->first + i) & (capacity - 1)] = *at(asks, asks->first + i);
    }
    base_free(asks->allocator, asks->ring, asks->capacity * sizeof *ring);
    asks->ring = ring;
    asks->capacity = capacity;
}

void guest_asks_add(struct guest_asks *asks, const struct guest_ask *ask, struct base_bytes payload)
{
    trim(asks);
    if (asks->count == asks->capacity) {
        grow(asks);
    }
    uint64_t request = asks->first + asks->count++;
    struct guest_ask *own = at(asks, request);
    *own = *ask;
    own->request = request;
    own->payload = payload;
    if (payload.size > 0) {
        uint8_t *copy = base_alloc(asks->allocator, payload.size);
        memcpy(copy, payload.data, payload.size);
        own->payload.data = copy;
    }
}

uint64_t guest_asks_due_ns(const struct guest_asks *asks)
{
    return asks->next == asks->first + asks->count ? UINT64_MAX : at(asks, asks->next)->from_ns;
}

bool guest_asks_next(struct guest_asks *asks, uint64_t now_ns, struct guest_ask *out)
{
    if (asks->next == asks->first + asks->count || at(asks, asks->next)->from_ns > now_ns) {
        return false;
    }
    *out = *at(asks, asks->next++);
    return true;
}

struct guest_ask *guest_asks_find(struct guest_asks *asks, uint64_t request)
{
    bool is_there = request >= asks->first && request < asks->next;
    struct guest_ask *ask = is_there ? at(asks, request) : NULL;
    return ask && !ask->is_over ? ask : NULL;
}

void guest_asks_applied(struct guest_asks *asks, uint64_t number)
{
    for (uint64_t request = asks->first; request < asks->next; request++) {
        struct guest_ask *ask = at(asks, request);
        if (ask->number == number && ask->kind == GUEST_ASK_PROPOSE && !ask->is_forwarded) {
            ask->is_applied = true;
            drop_payload(asks, ask);
            return;
        }
    }
}

void guest_asks_end(struct guest_asks *asks, struct guest_ask *ask)
{
    ask->is_over = true;
    drop_payload(asks, ask);
}
