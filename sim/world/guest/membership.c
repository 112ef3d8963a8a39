/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/membership.h"

#include "core/raft/id_set.h"
#include "sim/world/guest/run_state.h"

#include <stdio.h>

static struct guest_change *change_of(struct guest_core *core, uint64_t id)
{
    return &guest_run_state(core)->membership.changes[(id - 1) % GUEST_MACHINES];
}

static enum fl_role role_after(const struct wire_change *change)
{
    switch (change->kind) {
    case WIRE_CHANGE_ADD:
        return change->member.is_learner ? FL_LEARNER : FL_FOLLOWER;
    case WIRE_CHANGE_PROMOTE:
        return FL_FOLLOWER;
    case WIRE_CHANGE_DEMOTE:
        return FL_LEARNER;
    case WIRE_CHANGE_REMOVE:
    case WIRE_CHANGE_UPDATE:
    case WIRE_CHANGE_KIND_COUNT:
        break;
    }
    return FL_REMOVED;
}

void guest_membership_connect(struct guest *guest, uint64_t id)
{
    const struct guest_change *change = change_of(guest->core, id);
    uint64_t *connected = &guest->connected[(id - 1) % GUEST_MACHINES];
    if (change->id != id || change->url[0] == '\0' || *connected == id) {
        return;
    }
    if (id > GUEST_MACHINES) {
        guest->machine.remove_peer(guest->machine.context, id - GUEST_MACHINES);
    }
    guest->machine.add_peer(guest->machine.context, id, base_bytes_of(change->url));
    *connected = id;
}

/* Marked as forwarded because a refusal must not reach the client: the change has happened. */
static void propose_command(struct guest *guest, struct base_bytes command)
{
    guest_asks_add(&guest->asks, &(struct guest_ask){.kind = GUEST_ASK_PROPOSE, .is_forwarded = true},
                   command);
}

/* Submits the next step. `number` is the server's request, or 0. */
static void submit(struct guest *guest, struct guest_change *change, uint64_t number)
{
    const struct base_bytes command = {.data = change->command, .size = change->command_size};
    const struct guest_ask ask = {.kind = GUEST_ASK_CHANGE,
                                  .number = number,
                                  .id = change->id,
                                  .role = change->role};
    guest->retry_ns = guest->now_ns + guest->config.tick_ns * guest->config.election_ticks * 2;
    if (change->is_confirmed) {
        propose_command(guest, command);
        return;
    }
    change->attempts++;
    guest_asks_add(&guest->asks, &ask, command);
}

/* The core may count this voter, although the operator has yet to start it. */
static bool is_joining(const struct guest_change *change)
{
    return change->adds_voter && change->attempts > 0 && !change->is_listed;
}

/* The server's own health check does not know of voters that are still joining. */
static bool would_lose_quorum(const struct guest *guest, uint32_t listed_voters)
{
    uint32_t joining = 0;
    for (uint32_t machine = 1; machine <= GUEST_MACHINES; machine++) {
        joining += is_joining(change_of(guest->core, machine));
    }
    return joining > 0 && joining + 1 >= listed_voters;
}

bool guest_membership_request(struct guest *guest, uint64_t number, const struct wire_change *request,
                              struct base_bytes command)
{
    const struct raft_id_set *voters = &member_configuration(guest->member)->voters;
    const struct wire_member *subject = &request->member;
    struct guest_change *change = change_of(guest->core, subject->id);
    enum fl_role role = role_after(request);
    bool adds_voter = request->kind == WIRE_CHANGE_ADD && role == FL_FOLLOWER && !is_joining(change);
    if (command.size > sizeof change->command || (adds_voter && would_lose_quorum(guest, voters->count))) {
        return false;
    }
    if (subject->id < change->id ||
        (role != FL_REMOVED && guest_membership_removal(guest->core, subject->id))) {
        return false; /* This server's list is stale, and the core would add a removed id again. */
    }
    if (change->id != subject->id || change->role != role) {
        struct guest_change next = {.id = subject->id, .role = role, .adds_voter = adds_voter};
        memcpy(next.url, change->url, sizeof next.url);
        *change = next;
    }
    memcpy(change->command, command.data, command.size);
    change->command_size = command.size;
    guest_meet(guest->core, subject->id);
    if (request->kind == WIRE_CHANGE_ADD) {
        guest_expect(guest->core, subject->id);
        change->adds_second_voter |= role == FL_FOLLOWER && voters->count == 1;
        (void)snprintf(change->url, sizeof change->url, "%.*s", (int)subject->peer_url.size,
                       (const char *)subject->peer_url.data);
    }
    if (!guest_table(guest->core)->configuration &&
        (role == FL_FOLLOWER || raft_id_set_has(voters, subject->id))) {
        /* Only the core knows when the voters change, so quorums can no longer be counted. */
        guest->observer.raft.configuration(guest->observer.raft.context, &(struct raft_conf_state){0});
    }
    submit(guest, change, number);
    return true;
}

void guest_membership_answered(struct guest *guest, struct guest_ask ask, enum fl_status status)
{
    struct guest_change *change = change_of(guest->core, ask.id);
    bool is_latest = change->id == ask.id && change->role == ask.role;
    if (status != FL_OK) {
        change->attempts -= is_latest && status == FL_REFUSED && change->attempts > 0;
        member_engine_refused(guest->member, guest->now_ns, ask.number, status != FL_REFUSED);
        return;
    }
    change->is_confirmed |= is_latest;
    propose_command(guest, ask.payload);
    if (is_latest && change->adds_second_voter && !change->is_listed) {
        uint32_t count = 0;
        const struct wire_member *members = guest_membership_list(guest, &count);
        member_engine_answer_change(guest->member, guest->now_ns, ask.number, members, count);
    }
}

void guest_membership_applied(struct guest *guest, const struct wire_request *request)
{
    enum fl_role role = request->member.is_learner ? FL_LEARNER : FL_FOLLOWER;
    if (request->kind == WIRE_MEMBER_REMOVE) {
        role = FL_REMOVED;
    } else if (request->kind != WIRE_MEMBER_ADD && request->kind != WIRE_MEMBER_PROMOTE) {
        return;
    }
    struct guest_change *change = change_of(guest->core, request->member.id);
    change->is_listed |= change->id == request->member.id && change->role == role;
}

static bool awaits_start(const struct guest_change *change)
{
    return is_joining(change) && (change->adds_second_voter || change->is_confirmed);
}

void guest_membership_retry(struct guest *guest)
{
    if (!guest->engine.change || guest->now_ns < guest->retry_ns) {
        return;
    }
    guest->retry_ns = guest->now_ns + guest->config.tick_ns * guest->config.election_ticks;
    for (uint32_t machine = 1; machine <= GUEST_MACHINES; machine++) {
        struct guest_change *change = change_of(guest->core, machine);
        if (awaits_start(change) || (change->is_confirmed && !change->is_listed)) {
            submit(guest, change, 0);
        }
    }
}

const struct wire_member *guest_membership_list(const struct guest *guest, uint32_t *count)
{
    struct wire_member *list = guest_run_state(guest->core)->membership.list;
    const struct wire_member *known = member_list(guest->member, count);
    for (uint32_t i = 0; i < *count; i++) {
        list[i] = known[i];
    }
    for (uint32_t machine = 1; machine <= GUEST_MACHINES && *count < RAFT_MEMBERS_MAX; machine++) {
        const struct guest_change *change = change_of(guest->core, machine);
        if (awaits_start(change)) {
            list[(*count)++] = (struct wire_member){.id = change->id, .peer_url = base_bytes_of(change->url)};
        }
    }
    return list;
}

const struct guest_change *guest_membership_removal(struct guest_core *core, uint64_t id)
{
    const struct guest_change *change = change_of(core, id);
    return change->id == id && change->role == FL_REMOVED && change->attempts > 0 ? change : NULL;
}
