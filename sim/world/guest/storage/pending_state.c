/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/storage/pending_state.h"

/* A null host, for a scratch server that only applies entries. */
static uint64_t no_random(void *context)
{
    (void)context;
    return 0;
}

static void no_peer(void *context, raft_id id, struct base_bytes url)
{
    (void)context;
    (void)id;
    (void)url;
}

static void no_removal(void *context, raft_id id)
{
    (void)context;
    (void)id;
}

static void no_send(void *context, raft_id to, const struct wire_message *message)
{
    (void)context;
    (void)to;
    (void)message;
}

static void no_reply(void *context, uint64_t connection, const struct wire_message *message)
{
    (void)context;
    (void)connection;
    (void)message;
}

static void no_timer(void *context, uint64_t due_ns)
{
    (void)context;
    (void)due_ns;
}

static void no_wake(void *context, enum host_stage stage)
{
    (void)context;
    (void)stage;
}

static void no_stop(void *context, struct base_bytes reason)
{
    (void)context;
    (void)reason;
}

static const struct host null_host = {
    .random = no_random,
    .add_peer = no_peer,
    .remove_peer = no_removal,
    .send = no_send,
    .reply = no_reply,
    .set_tick = no_timer,
    .set_due = no_timer,
    .wake = no_wake,
    .stop = no_stop,
};

static void apply_ahead(struct member *member, uint64_t now_ns, const struct guest_effect *effect)
{
    if (effect->kind == GUEST_APPLY) {
        const struct raft_entry entry = {.index = effect->entry.index,
                                         .term = effect->entry.term,
                                         .data = effect->entry.bytes.data,
                                         .size = (uint32_t)effect->entry.bytes.size};
        member_engine_apply(member, now_ns, &entry, false);
    } else if (effect->kind == GUEST_RESTORE) {
        const struct raft_snapshot snapshot = {.index = effect->snapshot.index,
                                               .term = effect->snapshot.term};
        (void)member_engine_load(member, now_ns, &snapshot,
                                 (struct base_bytes){.data = effect->snapshot.state.data,
                                                     .size = effect->snapshot.state.size});
    }
}

/* Applies the pending effects to a scratch copy of the server. */
static void take_from_copy(struct guest *guest)
{
    struct base_buffer *taken = &guest->taken;
    struct member *copy =
        member_new(member_engine_config(guest->member), guest->allocator, &null_host, NULL, NULL);
    member_start(copy, guest->now_ns);
    const struct raft_snapshot now = {.index = guest->applied, .term = 1};
    (void)member_engine_load(copy, guest->now_ns, &now, base_buffer_view(taken));
    for (uint32_t i = 0; i < guest->effects.count; i++) {
        apply_ahead(copy, guest->now_ns, guest_effects_at(&guest->effects, i));
    }
    base_buffer_reset(taken);
    member_engine_save(copy, taken);
    member_free(copy);
}

void guest_take_ahead(struct guest *guest)
{
    bool is_ahead = false;
    for (uint32_t i = 0; i < guest->effects.count && !is_ahead; i++) {
        enum guest_effect_kind kind = guest_effects_at(&guest->effects, i)->kind;
        is_ahead = kind == GUEST_APPLY || kind == GUEST_RESTORE;
    }
    if (!guest->taken.allocator) {
        base_buffer_init(&guest->taken, guest->allocator);
    }
    base_buffer_reset(&guest->taken);
    member_engine_save(guest->member, &guest->taken);
    if (is_ahead) {
        take_from_copy(guest);
    }
}
