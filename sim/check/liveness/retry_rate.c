/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/liveness/retry_rate.h"

#include "core/base/hash.h"
#include "core/client/client.h"
#include "sim/check/state.h"

#include <inttypes.h>
#include <stdlib.h>

/* The shortest lease is renewed three times a second, and a watch retries ten times a second. Delayed
 * requests arrive in bursts, so the limit applies to the average rate. */
enum { BURST = 100, PER_SECOND = 20 };

#define SECOND_NS UINT64_C(1000000000)

void check_restraint_release(struct check_restraint *restraint)
{
    check_table_release(&restraint->table);
    free(restraint->habits);
    *restraint = (struct check_restraint){0};
}

void check_restraint_reset(struct check_restraint *restraint)
{
    check_table_reset(&restraint->table);
    restraint->count = 0;
}

/* A lock waiter uses a new watch id for each attempt, so its watches are identified by key and revision. */
static uint64_t watched(const struct wire_request *request)
{
    bool is_own = request->watch >= CLIENT_OWN_WATCHES;
    return is_own ? base_hash_u64(base_hash_bytes(0, request->op.key), (uint64_t)request->revision)
                  : request->watch;
}

static struct check_habit *counter_of(struct check_restraint *restraint, uint32_t client,
                                      const struct wire_request *request, uint64_t now)
{
    bool is_renewal = request->kind == WIRE_LEASE_KEEPALIVE;
    uint64_t subject = is_renewal ? (uint64_t)request->lease : watched(request);
    uint64_t key = base_hash_u64(base_hash_u64(0, (uint64_t)client << 1 | is_renewal), subject);
    uint32_t slot = check_table_find(&restraint->table, key);
    if (slot != CHECK_TABLE_NONE) {
        return &restraint->habits[slot];
    }
    restraint->habits = check_reserve(restraint->habits, &restraint->capacity, restraint->count + 1,
                                      sizeof restraint->habits[0]);
    check_table_add(&restraint->table, key, restraint->count);
    restraint->habits[restraint->count] = (struct check_habit){.since_ns = now};
    return &restraint->habits[restraint->count++];
}

void check_restraint_invoke(struct check *check, uint64_t now, uint32_t client,
                            const struct wire_request *request)
{
    if (request->kind == WIRE_LEASE_KEEPALIVE) {
        counter_of(&check->restraint, client, request, now)->is_told = true;
    }
}

void check_restraint_request(struct check *check, uint64_t now, uint32_t member, uint32_t client,
                             const struct wire_request *request)
{
    struct check_habit *counter = counter_of(&check->restraint, client, request, now);
    counter->count++;
    if (counter->is_told) {
        return;
    }
    check_arm(check, CHECK_RESTRAINT);
    if (counter->count > BURST + (now - counter->since_ns) / (SECOND_NS / PER_SECOND)) {
        bool is_renewal = request->kind == WIRE_LEASE_KEEPALIVE;
        check_found(check, check_member(check, member)->cluster, CHECK_RESTRAINT, now, member,
                    "no backoff: client %" PRIu32 " asked m%" PRIu32 " and its peers to %s %" PRIx64
                    " %" PRIu64 " times in %s, expected at most 100 plus 20 per second",
                    check_client_number(client), member, is_renewal ? "renew lease" : "create watch",
                    is_renewal ? (uint64_t)request->lease : request->watch, counter->count,
                    check_seconds(check, now - counter->since_ns));
    }
}

void check_strayed(struct check *check, uint64_t now, uint32_t member, uint32_t client)
{
    check_arm(check, CHECK_RESTRAINT);
    check_found(check, check_member(check, member)->cluster, CHECK_RESTRAINT, now, member,
                "unknown endpoint: client %" PRIu32 " connected to m%" PRIu32
                ", which is not in its endpoint list",
                check_client_number(client), member);
}

void check_deserted(struct check *check, uint64_t now, uint32_t member, uint32_t client, uint64_t since_ns)
{
    if (!check_calm_is_prompt(check, since_ns)) {
        return;
    }
    check_arm(check, CHECK_RESTRAINT);
    check_found(check, check_member(check, member)->cluster, CHECK_RESTRAINT, now, member,
                "needless disconnect: client %" PRIu32 " closed its connection to m%" PRIu32
                ", although no fault has occurred since %s",
                check_client_number(client), member, check_seconds(check, since_ns));
}

void check_restraint_answered(struct check_member *member, raft_id from)
{
    struct check_repetition *last = &member->sent[from % RAFT_MEMBERS_MAX];
    last->under_way -= last->under_way > 0;
}

/* Each late or reordered response, and each heartbeat response, may trigger a retransmission. */
enum { RESENT = 100, RESENT_PER_HEARTBEAT = 3 };

void check_restraint_sent(struct check *check, uint64_t now, struct check_member *member,
                          const struct raft_message *message)
{
    struct check_repetition *last = &member->sent[message->to % RAFT_MEMBERS_MAX];
    if (message->entry_count == 0) {
        last->under_way++;
        return;
    }
    if (last->to != message->to || last->term != message->term || last->index != message->index) {
        /* Responses from an earlier term trigger no retransmission. */
        uint64_t under_way = last->term == message->term ? last->under_way : 0;
        *last = (struct check_repetition){.to = message->to,
                                          .term = message->term,
                                          .index = message->index,
                                          .since_ns = now,
                                          .under_way = under_way,
                                          .held_up = under_way};
    }
    last->under_way++;
    last->count++;
    if (last->count <= RESENT) {
        return;
    }
    check_arm(check, CHECK_RESTRAINT);
    uint64_t heartbeats = (now - last->since_ns) / check_options_of(check, member)->heartbeat_ns;
    /* A follower that lost its log rejects every append at once, indefinitely. */
    if (last->count > RESENT + last->held_up + RESENT_PER_HEARTBEAT * heartbeats &&
        !check_loss_is_unsound(check, check_identity_of(member->cluster, message->to))) {
        check_found(check, member->cluster, CHECK_RESTRAINT, now, member->number,
                    "no backoff: m%" PRIu32 " resent %s the entries after index %" PRIu64 " %" PRIu64
                    " times in %s, expected at most 100 plus 3 per heartbeat",
                    member->number, check_name_of(check, member->cluster, message->to), message->index,
                    last->count, check_seconds(check, now - last->since_ns));
    }
}
