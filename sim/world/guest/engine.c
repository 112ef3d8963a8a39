/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/state.h"

#include "sim/world/guest/load.h"
#include "sim/world/guest/membership.h"

uint64_t guest_id_of(struct base_bytes url)
{
    uint64_t id = 0;
    size_t at = 0;
    while (at < url.size && (url.data[at] < '0' || url.data[at] > '9')) {
        at++;
    }
    for (; at < url.size && url.data[at] >= '0' && url.data[at] <= '9'; at++) {
        id = id * 10 + (uint64_t)(url.data[at] - '0');
    }
    return id;
}

static raft_id engine_id_of(void *context, struct base_bytes url, uint32_t earlier)
{
    (void)context;
    return guest_id_after(guest_id_of(url), earlier);
}

static void engine_propose(void *context, uint64_t number, struct base_bytes payload)
{
    struct guest *guest = context;
    guest_asks_add(&guest->asks, &(struct guest_ask){.kind = GUEST_ASK_PROPOSE, .number = number}, payload);
}

static void engine_read(void *context, uint64_t number)
{
    struct guest *guest = context;
    guest_asks_add(&guest->asks, &(struct guest_ask){.kind = GUEST_ASK_READ, .number = number},
                   (struct base_bytes){0});
}

static bool engine_change(void *context, uint64_t number, const struct wire_change *change,
                          struct base_bytes payload)
{
    return guest_membership_request(context, number, change, payload);
}

static bool engine_transfer(void *context, raft_id to)
{
    struct guest *guest = context;
    guest_asks_add(&guest->asks, &(struct guest_ask){.kind = GUEST_ASK_TRANSFER, .id = to},
                   (struct base_bytes){0});
    return true;
}

static bool engine_is_reached(const void *context, raft_id id)
{
    const struct guest *guest = context;
    bool is_told = guest->told.leader != UINT64_MAX; /* Without a known leader, assume contact. */
    return !is_told || (guest->heard & UINT64_C(1) << (id % 64)) != 0;
}

static void engine_status(const void *context, struct raft_status_report *out)
{
    const struct guest *guest = context;
    const struct fl_state *told = &guest->told;
    const struct guest_kept *kept = guest_store_kept(guest->store);
    uint64_t last = guest->is_raft ? guest_kept_last(kept) : 0;
    bool has_commit = told->commit != UINT64_MAX;
    *out = (struct raft_status_report){
        .id = guest->id,
        .leader = told->leader == UINT64_MAX ? guest->id : told->leader,
        .role = told->role == FL_LEADER      ? RAFT_LEADER
                : told->role == FL_CANDIDATE ? RAFT_CANDIDATE
                                             : RAFT_FOLLOWER,
        .hard_state = {.term = told->term == UINT64_MAX ? kept->term : told->term,
                       .vote = told->vote == UINT64_MAX ? kept->vote : told->vote,
                       .commit = has_commit ? told->commit : guest->applied},
        .applied = guest->applied,
        .first_index = kept->snapshot.index + 1,
        .last_index = last,
        .last_term = guest_kept_term(kept, last),
    };
    if (!guest->has_told && guest_reports_state(guest->core)) { /* Its first report is still to come. */
        out->leader = RAFT_NONE;
    }
    if (!guest->is_raft) { /* Its storage is opaque. */
        out->hard_state.term = guest->has_told ? told->term : 0;
        out->hard_state.vote = RAFT_NONE;
        out->first_index = 1;
        out->last_term = guest->neutral.applied_epoch;
    }
    if (last == 0) { /* The core does not store its log through `append`. */
        out->last_index = out->hard_state.commit;
    }
}

static enum raft_status engine_term_at(const void *context, raft_index index, raft_term *out)
{
    const struct guest *guest = context;
    *out = guest->is_raft ? guest_kept_term(guest_store_kept(guest->store), index) : 0;
    return *out != 0 ? RAFT_OK : RAFT_UNAVAILABLE;
}

void guest_engine_init(struct guest *guest)
{
    const struct fl_core *core = guest_table(guest->core);
    guest->engine = (struct member_engine){
        .context = guest,
        .propose = engine_propose,
        .read = core->read ? engine_read : NULL,
        .change = core->change ? engine_change : NULL,
        .transfer = core->transfer ? engine_transfer : NULL,
        .id_of = engine_id_of,
        .is_reached = engine_is_reached,
        .get_status = engine_status,
        .term_at = engine_term_at,
    };
}
