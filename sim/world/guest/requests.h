/* The server's pending requests to the core, in order. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_REQUESTS_H
#define SIM_WORLD_GUEST_REQUESTS_H

#include "core/base/bytes.h"
#include "sim/world/guest/core.h"

enum guest_ask_kind { GUEST_ASK_PROPOSE, GUEST_ASK_READ, GUEST_ASK_CHANGE, GUEST_ASK_TRANSFER };

struct guest_ask {
    enum guest_ask_kind kind;
    uint64_t request; /* The number that the core sees. */
    uint64_t number;  /* Assigned by the server. */
    uint64_t id;      /* CHANGE, TRANSFER: the target member. */
    enum fl_role role;
    struct base_bytes payload; /* Owned until it is applied or answered. */
    bool is_forwarded;         /* The client is connected to another member. */
    uint32_t refusals;         /* How many members have refused it. */
    uint64_t from_ns;          /* The earliest time to submit it. */
    bool is_applied;
    bool is_over;
};

/* A ring indexed by request number, which starts at 1 in each incarnation. */
struct guest_asks {
    const struct base_allocator *allocator;
    struct guest_ask *ring;
    uint32_t capacity, count;
    uint64_t first; /* The oldest retained request. */
    uint64_t next;  /* The next request to submit. */
};

void guest_asks_init(struct guest_asks *asks, const struct base_allocator *allocator);
/* Copies the payload. */
void guest_asks_add(struct guest_asks *asks, const struct guest_ask *ask, struct base_bytes payload);
/* Takes the next request to submit. Returns false if none is due. */
bool guest_asks_next(struct guest_asks *asks, uint64_t now_ns, struct guest_ask *out);
/* When the next request is due, or UINT64_MAX. */
uint64_t guest_asks_due_ns(const struct guest_asks *asks);
/* Returns NULL for an unknown or answered request. */
struct guest_ask *guest_asks_find(struct guest_asks *asks, uint64_t request);
/* Marks the local proposal with this number, if any, as applied. */
void guest_asks_applied(struct guest_asks *asks, uint64_t number);
void guest_asks_end(struct guest_asks *asks, struct guest_ask *ask);

#endif
