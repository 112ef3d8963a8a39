/* What the member wants of its core: in the order it was asked, until it is answered. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_GUEST_REQUESTS_H
#define SIM_GUEST_REQUESTS_H

#include "core/base/bytes.h"
#include "sim/guest/core.h"

enum guest_ask_kind { GUEST_ASK_PROPOSE, GUEST_ASK_READ, GUEST_ASK_CHANGE, GUEST_ASK_TRANSFER };

struct guest_ask {
    enum guest_ask_kind kind;
    uint64_t request; /* The core's number of it. */
    uint64_t number;  /* The member's. */
    uint64_t id;      /* CHANGE, TRANSFER: about whom. */
    enum fl_role role;
    struct base_bytes payload; /* Owned until it is applied or answered. */
    bool is_forwarded;         /* Another member's client waits for it, there. */
    uint32_t refusals;         /* How many cores have refused it. */
    uint64_t from_ns;          /* Not before this instant. */
    bool is_applied;
    bool is_over;
};

/* Requests count up from 1 in each life, so the table is a ring by number. */
struct guest_asks {
    const struct base_allocator *allocator;
    struct guest_ask *ring;
    uint32_t capacity, count;
    uint64_t first; /* The oldest that is not forgotten, */
    uint64_t next;  /* and the next one that the core is to be told of. */
};

void guest_asks_init(struct guest_asks *asks, const struct base_allocator *allocator);
/* With a copy of the payload. */
void guest_asks_add(struct guest_asks *asks, const struct guest_ask *ask, struct base_bytes payload);
/* The next one that the core has not been told of; false: there is none whose time has come. */
bool guest_asks_next(struct guest_asks *asks, uint64_t now_ns, struct guest_ask *out);
/* When that one's time comes; UINT64_MAX: there is none. */
uint64_t guest_asks_due_ns(const struct guest_asks *asks);
/* NULL: nobody asked for that, or it was answered. */
struct guest_ask *guest_asks_find(struct guest_asks *asks, uint64_t request);
/* A command took effect: it is a proposal of ours, if there is one with that number. */
void guest_asks_applied(struct guest_asks *asks, uint64_t number);
void guest_asks_end(struct guest_asks *asks, struct guest_ask *ask);

#endif
