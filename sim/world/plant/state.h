/* What the files of this folder share. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_PLANT_STATE_H
#define SIM_WORLD_PLANT_STATE_H

#include "core/base/arena.h"
#include "sim/world/inside.h"
#include "sim/world/plant/plant.h"

/* Requests, keys, leases and watches beyond these numbers offer no places. */
enum { PLANT_REQUESTS_MAX = 512, PLANT_KEYS_MAX = 512, PLANT_LEASES_MAX = 256, PLANT_WATCHES_MAX = 256 };

struct plant_put;
struct plant_key;
struct plant_range;

struct plant_request {
    uint32_t client; /* 0: the slot is free. */
    uint32_t member;
    uint64_t connection;
    uint64_t id;
    uint64_t stamp;
    uint64_t sent_ns;
    enum wire_request_kind kind;
    bool is_current_read; /* A linearizable read of values. */
    bool is_single_key;
    int64_t lease;
    struct plant_put *put;
};

struct plant_lease {
    int64_t id;
    uint64_t safe_until_ns; /* Three quarters into its last acknowledged TTL. */
    bool is_revoked;
};

struct plant_watch {
    uint32_t client;
    uint64_t id;
    uint32_t open_place; /* Its latest place + 1, while nothing has followed that event; else 0. */
};

/* All zero at the start of an attempt. */
struct plant_attempt {
    uint64_t stamp; /* Orders requests and replies. */
    uint32_t place_counts[PLANT_KIND_COUNT];
    struct plant_request requests[PLANT_REQUESTS_MAX];
    uint32_t next_request;
    struct plant_key *keys[PLANT_KEYS_MAX];
    uint32_t key_count;
    struct plant_range *deletes;
    struct plant_lease leases[PLANT_LEASES_MAX];
    uint32_t lease_count;
    struct plant_watch watches[PLANT_WATCHES_MAX];
    uint32_t watch_count;
    uint64_t next_exit_ns[SIM_NUMBER_MAX + 1];

    bool is_planted;
    bool is_waived; /* See plant_waive. */
    struct plant_record record;
    const struct plant_put *lost_put;
    struct kv_record instead; /* Of the lost put; without a key, the key is absent. */
    int64_t ended_lease;
    struct {
        uint32_t client;
        uint64_t watch;
        int64_t revision;
        uint64_t key_hash;
    } lost_event;
};

struct plant {
    uint32_t kinds;
    plant_listener *listener; /* May be NULL. */
    bool has_chosen;
    enum plant_kind kind;
    uint32_t place;
    struct sim_world *world;
    struct base_arena memory; /* Of the attempt. */
    struct base_arena reply;  /* Of the last changed message. */
    bool *is_unobservable;    /* By place of lost-event: its watch ended before anything else came. */
    uint32_t event_capacity;
    struct plant_attempt now;
};

/* plant.c: counts a place, and returns whether it is the chosen one. The caller then describes the plant. */
bool plant_is_due(struct plant *plant, enum plant_kind kind);
void plant_describe(struct plant *plant, uint32_t machine, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* The functions that take a reply may change it. New parts come from plant->reply. */

/* keys.c */
void plant_keys_sent(struct plant *plant, struct plant_request *request, const struct kv_op *op);
void plant_keys_replied(struct plant *plant, const struct plant_request *request,
                        struct wire_response *reply);

/* leases.c */
void plant_leases_sent(struct plant *plant, const struct plant_request *request);
void plant_leases_replied(struct plant *plant, const struct plant_request *request,
                          struct wire_response *reply);
/* A reply shows that the lease exists. Returns whether it is to show the opposite. */
bool plant_lease_is_gone(struct plant *plant, const struct plant_request *request, int64_t id);

/* events.c */
void plant_watch_created(struct plant *plant, uint32_t client, uint64_t id);
void plant_watch_ended(struct plant *plant, uint32_t client, uint64_t id);
/* Returns false if nothing of the batch is left. */
bool plant_events_received(struct plant *plant, uint32_t client, uint32_t member, struct wire_watch *batch);

#endif
