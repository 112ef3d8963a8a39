/* The adapter's state for one member. SPDX-License-Identifier: Apache-2.0 */
#ifndef CORES_LIBRAFT_NODE_H
#define CORES_LIBRAFT_NODE_H

#include <faultline/core.h>
#include <raft.h>

#include <stdbool.h>
#include <stddef.h>

enum { NS_PER_MS = 1000000, ADDRESS_BYTES = 24, REASON_BYTES = 400 };

/* The stored log, including writes in flight. */
struct log {
    raft_index first; /* Index of terms[0]. */
    raft_term *terms;
    size_t count, capacity;
};

struct saved {
    raft_index index;
    raft_term term;
    struct fl_bytes own, state;
};

struct node {
    struct fl_host host;
    struct raft raft;
    struct raft_io io;
    struct raft_fsm fsm;
    struct raft_tracer tracer;
    const struct fl_entry *entries; /* The recovered entries; valid only during start. */
    size_t entry_count;
    uint64_t term, vote; /* As last written. */
    struct log log;
    struct saved *snapshot;     /* The last durable one, or NULL. */
    size_t appends;             /* In flight. */
    struct wait *held_snapshot; /* Not saved until `appends_before` appends are durable. */
    size_t appends_before;
    struct fl_done tick;
    raft_io_tick_cb on_tick;
    raft_io_recv_cb on_receive;
    raft_io_close_cb on_close;
    unsigned tick_ms;
    size_t pending; /* Callbacks that the library still waits for. */
    struct raft_transfer handover;
    bool is_leaving, is_closed;
    bool stopped;
};

/* Zeroed, never NULL. */
void *node_allocate(size_t size);
struct fl_bytes node_copy(const void *data, size_t size);
/* Stops the member. Only the first reason is reported. */
void node_stop(struct node *node, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Call after each library call. After a fatal error, the library becomes unavailable without any
 * callback. */
void node_poll(struct node *node);
/* The library needs an address for each server; the id in decimal serves as one. */
const char *node_address(uint64_t id, char text[ADDRESS_BYTES]);
/* NULL: the library's configuration has no such server. */
const struct raft_server *node_server(const struct node *node, uint64_t id);

raft_index log_next(const struct log *log);
/* Returns 0 if the log lacks the entry. */
raft_term log_term(const struct log *log, raft_index index);
void log_push(struct log *log, raft_term term);
void log_drop_before(struct log *log, raft_index first);

/* A pending operation. `finish` knows the type of `request`. */
struct wait {
    struct fl_done done;
    struct node *node;
    void *request;
    void (*finish)(struct wait *wait, int status);
    struct saved *snapshot; /* For snapshot_put: the snapshot being written. */
    uint64_t first_kept;
};

struct wait *wait_new(struct node *node, void *request, void (*finish)(struct wait *, int));

#endif
