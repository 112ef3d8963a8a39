/* A graceful stop has three phases, as etcd's has:
 *
 *   SERVING ──▶ DRAINING ──(no client is left)──▶ HANDING_OVER ──(another leads)──▶ CLOSING ──▶ host.stop
 *
 * DRAINING: the member refuses new connections, and asks its clients to send no new requests. It still serves their
 * open calls, watches and renewals, and a leader still leads. A request timeout ends this phase and the next.
 * CLOSING: the member does nothing. etcd waits for a second here, for its peers' listeners to close. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/leave.h"

#include "core/member/database.h"
#include "core/member/handover.h"
#include "core/member/self.h"

#include <assert.h>

#define CLOSING_NS UINT64_C(1000000000)

static void tell_client(struct member *member, uint64_t connection, enum wire_kind kind)
{
    const struct wire_message out = {.kind = kind,
                                     .cluster_id = member->cluster_id,
                                     .from = member->id,
                                     .refusal.status = BASE_STOPPED};
    member->host->reply(member->host->context, connection, &out);
}

static uint32_t slot_of_client(const struct member_leave *leave, uint64_t connection)
{
    uint32_t slot = 0;
    while (slot < leave->client_count && leave->clients[slot] != connection) {
        slot++;
    }
    return slot;
}

bool member_leave_admit(struct member *member, uint64_t connection)
{
    struct member_leave *leave = &member->leave;
    if (slot_of_client(leave, connection) < leave->client_count) {
        return leave->phase == MEMBER_SERVING; /* The client has repeated its HELLO. */
    }
    if (leave->phase != MEMBER_SERVING) {
        tell_client(member, connection, WIRE_REFUSAL);
        return false;
    }

    leave->clients = base_grow(member->allocator, leave->clients, &leave->client_capacity,
                               leave->client_count, sizeof *leave->clients);
    leave->clients[leave->client_count++] = connection;
    return true;
}

void member_leave_forget(struct member *member, uint64_t connection)
{
    struct member_leave *leave = &member->leave;
    uint32_t slot = slot_of_client(leave, connection);
    if (slot < leave->client_count) {
        leave->clients[slot] = leave->clients[--leave->client_count];
    }
}

void member_leave_begin(struct member *member)
{
    struct member_leave *leave = &member->leave;
    assert(leave->phase == MEMBER_SERVING);
    leave->phase = MEMBER_DRAINING;
    leave->end_ns = member->now_ns + member_request_timeout(member);
    member->hello_count = 0;

    for (uint32_t slot = 0; slot < leave->client_count; slot++) {
        tell_client(member, leave->clients[slot], WIRE_GOODBYE);
    }
}

static void begin_closing(struct member *member)
{
    member_database_close(member);
    member->leave.phase = MEMBER_CLOSING;
    member->leave.end_ns = member->now_ns + CLOSING_NS;
}

static void begin_handover(struct member *member)
{
    struct member_leave *leave = &member->leave;
    for (uint32_t slot = 0; slot < leave->client_count; slot++) {
        tell_client(member, leave->clients[slot], WIRE_REFUSAL);
    }

    raft_id heir = RAFT_NONE;
    if (member->raft && member_is_leader(member)) {
        heir = member_heir(member);
    }
    if (heir == RAFT_NONE) {
        begin_closing(member);
        return;
    }

    leave->phase = MEMBER_HANDING_OVER;
    leave->end_ns = member->now_ns + member_request_timeout(member);
    leave->heir = heir;
    raft_transfer_leader(member->raft, heir);
}

void member_leave_advance(struct member *member)
{
    const struct member_leave *leave = &member->leave;
    bool has_timed_out = member->now_ns >= leave->end_ns;
    switch (leave->phase) {
    case MEMBER_SERVING:
        break;
    case MEMBER_DRAINING:
        if (leave->client_count == 0 || has_timed_out) {
            begin_handover(member);
        }
        break;
    case MEMBER_HANDING_OVER:
        if (member->leader == leave->heir || has_timed_out) {
            begin_closing(member);
        }
        break;
    case MEMBER_CLOSING:
        if (has_timed_out && member_is_leader(member) && leave->heir != RAFT_NONE) {
            member_stop(member, MEMBER_END_STOPPED, "leadership could not be handed over");
        } else if (has_timed_out) {
            member_stop(member, MEMBER_END_STOPPED, "");
        }
        break;
    }
}

uint64_t member_leave_due_ns(const struct member *member)
{
    if (member->leave.phase == MEMBER_SERVING) {
        return HOST_NEVER;
    }
    return member->leave.end_ns;
}

void member_leave_release(struct member *member)
{
    struct member_leave *leave = &member->leave;
    base_free(member->allocator, leave->clients, leave->client_capacity * sizeof *leave->clients);
}
