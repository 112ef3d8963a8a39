/* Watches: each gets every change of its range, in order, once, whole revisions at
 * a time. A watch is known from the request that created it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_SERVICE_WATCH_H
#define SIM_CHECK_SERVICE_WATCH_H

#include "core/wire/wire.h"
#include "sim/check/table.h"

struct check;
struct check_cluster;

struct check_watcher {
    uint32_t client;
    uint64_t watch;
    uint32_t cluster; /* Slot; UINT32_MAX not known. */
    uint32_t flags;
    uint8_t *range; /* key, then range_end. */
    uint32_t key_size;
    uint32_t end_size;
    bool is_range_known;
    bool is_torn;  /* More of the last revision was announced (fragment). */
    bool is_begun; /* Its client has heard of it. */
    bool is_over;
    bool is_held;      /* It stands in the list of those that members have. */
    uint64_t attempt;  /* Id of the newest request that creates it. */
    int64_t next;      /* Everything below was delivered; 0 not known. */
    int64_t last;      /* Revision of the last event. */
    uint32_t last_sub; /* Its place in the revision, if next is known. */
    uint32_t member;   /* Who has it; 0 nobody, or nobody knows. */
    uint64_t created_ns;
    uint64_t unwanted_ns; /* Its client has given it up since; 0: not as far as is known. */
    uint64_t looked;      /* No change before this one has yet to be told. */
    int64_t owed;         /* The next that has; 0: none, */
    uint64_t owed_ns;     /* since then. */
};

struct check_watch {
    struct check_table table;
    struct check_watcher *watchers;
    uint32_t count;
    uint32_t capacity;
    uint32_t *held; /* Slots of those that members have, and of some that were given up since. */
    uint32_t held_count;
    uint32_t held_capacity;
};

void check_watch_release(struct check_watch *watch);
void check_watch_reset(struct check_watch *watch);
/* A client asks for a watch, or for one to go on after a reset. */
void check_watch_create(struct check *check, uint64_t now, uint32_t client,
                        const struct wire_request *request);
void check_watch_created(struct check *check, uint64_t now, uint32_t member, uint32_t client,
                         const struct wire_request *request, const struct wire_response *response);
/* The member has begun anew, or `client` (0: anybody) has hung up: it has no watches of theirs. */
void check_watch_lost(struct check *check, uint32_t member, uint32_t client);
/* The client's word that it wants it no more has reached `member`. */
void check_watch_cancelled(struct check *check, uint32_t member, uint32_t client, uint64_t watch);
void check_watch_batch(struct check *check, uint64_t now, uint32_t client, uint64_t watch,
                       const struct wire_watch *batch);

#endif
