/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/raft/membership.h"

#include "core/base/hash.h"
#include "sim/check/state.h"

#include <inttypes.h>
#include <stdlib.h>

void check_addresses_release(struct check_addresses *addresses)
{
    free(addresses->list);
    *addresses = (struct check_addresses){0};
}

/* --- sets of ids --- */

static void add_id(struct raft_id_set *set, raft_id id)
{
    if (!check_is_listed(set, id) && set->count < RAFT_MEMBERS_MAX) {
        set->ids[set->count++] = id;
    }
}

static void remove_id(struct raft_id_set *set, raft_id id)
{
    uint32_t kept = 0;
    for (uint32_t slot = 0; slot < set->count; slot++) {
        if (set->ids[slot] != id) {
            set->ids[kept++] = set->ids[slot];
        }
    }
    set->count = kept;
}

/* Includes voters that become learners when the joint configuration ends. */
static struct raft_id_set learners_of(const struct raft_conf_state *state)
{
    struct raft_id_set learners = state->learners;
    for (uint32_t slot = 0; slot < state->learners_next.count; slot++) {
        add_id(&learners, state->learners_next.ids[slot]);
    }
    return learners;
}

/* --- requested changes --- */

/* The membership that a request should produce. */
struct roles {
    struct raft_id_set voters;
    struct raft_id_set learners;
};

/* Applies one change. Returns why it is invalid, or NULL. */
static const char *apply_change(struct roles *roles, enum wire_change_kind kind, raft_id id, bool is_learner)
{
    bool votes = check_is_listed(&roles->voters, id);
    bool learns = check_is_listed(&roles->learners, id);
    switch (kind) {
    case WIRE_CHANGE_ADD:
        add_id(is_learner ? &roles->learners : &roles->voters, id);
        return votes || learns ? "adds an existing member" : NULL;
    case WIRE_CHANGE_REMOVE:
        remove_id(&roles->voters, id);
        remove_id(&roles->learners, id);
        return votes || learns ? NULL : "removes an unknown member";
    case WIRE_CHANGE_PROMOTE:
        remove_id(&roles->learners, id);
        add_id(&roles->voters, id);
        return learns ? NULL : "promotes a member that is not a learner";
    case WIRE_CHANGE_DEMOTE:
        remove_id(&roles->voters, id);
        add_id(&roles->learners, id);
        return votes ? NULL : "demotes a member that is not a voter";
    case WIRE_CHANGE_UPDATE:
        return votes || learns ? NULL : "updates the address of an unknown member";
    case WIRE_CHANGE_KIND_COUNT:
        break;
    }
    return NULL;
}

/* Lists a request's changes; `single` is storage for a request with only one. */
static uint32_t changes_of(const struct wire_request *request, struct wire_change *single,
                           const struct wire_change **changes)
{
    single->member = request->member;
    *changes = single;
    switch ((int)request->kind) {
    case WIRE_MEMBER_ADD:
        single->kind = WIRE_CHANGE_ADD;
        return 1;
    case WIRE_MEMBER_REMOVE:
        single->kind = WIRE_CHANGE_REMOVE;
        return 1;
    case WIRE_MEMBER_PROMOTE:
        single->kind = WIRE_CHANGE_PROMOTE;
        return 1;
    case WIRE_MEMBER_UPDATE:
        single->kind = WIRE_CHANGE_UPDATE;
        return 1;
    case WIRE_MEMBER_CHANGE:
        *changes = request->changes;
        return request->change_count;
    default:
        return 0;
    }
}

static void note_address(struct check_cluster *cluster, raft_index index, const struct wire_member *subject)
{
    struct check_addresses *addresses = &cluster->addresses;
    if (subject->peer_url.size == 0) {
        return;
    }
    addresses->list =
        check_reserve(addresses->list, &addresses->capacity, addresses->count + 1, sizeof addresses->list[0]);
    struct check_address *address = &addresses->list[addresses->count++];
    *address = (struct check_address){.index = index,
                                      .id = subject->id,
                                      .digest = base_hash_bytes(1, subject->peer_url)};
    size_t size =
        subject->peer_url.size < sizeof address->url ? subject->peer_url.size : sizeof address->url - 1;
    memcpy(address->url, subject->peer_url.data, size);
}

/* --- checks --- */

static void verify_change(struct check *check, uint64_t now, struct check_member *member, raft_index index,
                          const struct wire_request *request, const struct raft_conf_state *before,
                          const struct raft_conf_state *after)
{
    struct roles roles = {.voters = before->voters, .learners = learners_of(before)};
    struct wire_change single = {0};
    const struct wire_change *changes = NULL;
    uint32_t count = request ? changes_of(request, &single, &changes) : 0;
    const char *wrong = NULL;
    raft_id subject = RAFT_NONE;
    for (uint32_t i = 0; i < count && !wrong; i++) {
        subject = changes[i].member.id;
        wrong = apply_change(&roles, changes[i].kind, subject, changes[i].member.is_learner);
    }
    struct raft_id_set learners = learners_of(after);
    if (wrong) {
        check_found(check, member->cluster, CHECK_CONFIGURATION, now, member->number,
                    "invalid membership change: entry %" PRIu64 " %s: %s", index, wrong,
                    check_name_of(check, member->cluster, subject));
    } else if (!check_is_same_set(&roles.voters, &after->voters) ||
               !check_is_same_set(&roles.learners, &learners)) {
        check_found(check, member->cluster, CHECK_CONFIGURATION, now, member->number,
                    "wrong membership: entry %" PRIu64 " (%s) changed %" PRIu32 " voters and %" PRIu32
                    " learners into %" PRIu32 " and %" PRIu32 ", expected the requested sets of %" PRIu32
                    " and %" PRIu32,
                    index, request ? wire_request_text(request->kind) : "no request", before->voters.count,
                    before->learners.count, after->voters.count, learners.count, roles.voters.count,
                    roles.learners.count);
    } else if (learners.count > learners_of(before).count && check->options.learners_max > 0 &&
               learners.count > check->options.learners_max) {
        check_found(check, member->cluster, CHECK_CONFIGURATION, now, member->number,
                    "too many learners: entry %" PRIu64 " results in %" PRIu32
                    " learners, expected at most %" PRIu32,
                    index, learners.count, check->options.learners_max);
    }
}

/* Decodes a configuration change. `*request` is the client request that it carries, or NULL. */
static bool read_change(const struct raft_entry *entry, struct base_arena *arena,
                        struct wire_proposal *proposal, const struct wire_request **request)
{
    struct raft_conf_change change;
    const struct base_bytes data = {.data = entry->data, .size = entry->size};
    if (raft_conf_change_decode(entry->type, data, &change) != RAFT_OK) {
        return false;
    }
    bool has_request =
        change.context.size > 0 && wire_proposal_decode(change.context, arena, proposal) == BASE_OK;
    *request = has_request ? &proposal->request : NULL;
    return true;
}

/* A lower bound on the leader's own match index. */
static raft_index own_match_index(const struct check_member *leader)
{
    return leader->applied < leader->disk.index ? leader->applied : leader->disk.index;
}

void check_membership_proposed(struct check *check, uint64_t now, const struct check_member *leader,
                               const struct raft_entry *entry)
{
    struct wire_proposal proposal;
    struct base_arena arena;
    const struct wire_request *request = NULL;
    base_arena_init(&arena, &sim_memory);
    (void)read_change(entry, &arena, &proposal, &request);
    struct wire_change single = {0};
    const struct wire_change *changes = NULL;
    uint32_t count = request ? changes_of(request, &single, &changes) : 0;
    raft_index held = own_match_index(leader);
    for (uint32_t i = 0; i < count; i++) {
        const struct check_identity *learner = check_identity_of(leader->cluster, changes[i].member.id);
        if (changes[i].kind != WIRE_CHANGE_PROMOTE || learner->is_wiped || learner->has_lost) {
            continue;
        }
        const struct check_member *machine = learner->machine ? check_member(check, learner->machine) : NULL;
        raft_index has = machine ? (machine->is_log_known ? machine->log : machine->disk).index : 0;
        if (has < held - held / 10) {
            check_found(check, leader->cluster, CHECK_CONFIGURATION, now, leader->number,
                        "lagging learner promoted: m%" PRIu32 ", leader of term %" PRIu64
                        ", promoted %s in entry %" PRIu64 ", but the learner's log ends at %" PRIu64
                        ", expected nine tenths of %" PRIu64,
                        leader->number, leader->term, check_name(check, learner), entry->index, has, held);
        }
    }
    base_arena_release(&arena);
}

void check_membership_applied(struct check *check, uint64_t now, struct check_member *member,
                              const struct raft_entry *entry, enum base_status status,
                              const struct raft_conf_state *before, const struct raft_conf_state *after)
{
    struct wire_proposal proposal;
    struct base_arena arena;
    const struct wire_request *request = NULL;
    base_arena_init(&arena, &sim_memory);
    if (!read_change(entry, &arena, &proposal, &request)) {
        base_arena_release(&arena);
        return;
    }
    request = status == BASE_OK ? request : NULL;
    struct wire_change single = {0};
    const struct wire_change *changes = NULL;
    uint32_t count = request ? changes_of(request, &single, &changes) : 0;
    for (uint32_t i = 0; i < count; i++) {
        if (changes[i].kind == WIRE_CHANGE_ADD || changes[i].kind == WIRE_CHANGE_UPDATE) {
            note_address(member->cluster, entry->index, &changes[i].member);
        }
    }
    /* The bootstrap entries of term 1 take effect together, as soon as they are written. */
    if (entry->term > 1 && before->voters.count > 0) {
        verify_change(check, now, member, entry->index, request, before, after);
        if (count > 0) {
            check_history_changed(check, now, member, entry->index, request);
        }
    }
    base_arena_release(&arena);
}

bool check_membership_is_made(const struct wire_response *response, const struct wire_change *change,
                              raft_id former)
{
    const struct wire_member *found = NULL;
    for (uint32_t i = 0; i < response->member_count; i++) {
        const struct wire_member *listed = &response->members[i];
        bool is_it = change->kind == WIRE_CHANGE_ADD
                         ? base_bytes_equal(listed->peer_url, change->member.peer_url) && listed->id != former
                         : listed->id == change->member.id;
        found = is_it ? listed : found;
    }
    switch (change->kind) {
    case WIRE_CHANGE_ADD:
    case WIRE_CHANGE_UPDATE:
        return found != NULL;
    case WIRE_CHANGE_REMOVE:
        return !found;
    case WIRE_CHANGE_PROMOTE:
        return found && !found->is_learner;
    case WIRE_CHANGE_DEMOTE:
        return found && found->is_learner;
    case WIRE_CHANGE_KIND_COUNT:
        break;
    }
    return true;
}

void check_membership_changed(struct check *check, uint64_t now, uint32_t client,
                              const struct wire_request *request, const struct wire_response *response,
                              struct check_cluster *cluster)
{
    struct wire_change single = {0};
    const struct wire_change *changes = NULL;
    uint32_t count = changes_of(request, &single, &changes);
    for (uint32_t i = 0; i < count; i++) {
        check_arm(check, CHECK_CONFIGURATION);
        if (!check_membership_is_made(response, &changes[i], RAFT_NONE)) {
            check_found(check, cluster, CHECK_CONFIGURATION, now, client,
                        "membership change missing: client %" PRIu32
                        " got an acknowledgement from %s (%s), but the %" PRIu32
                        " members in that reply do not reflect it",
                        check_client_number(client), check_name_of(check, cluster, response->member_id),
                        wire_request_text(request->kind), response->member_count);
            return;
        }
    }
}

uint64_t check_membership_digest(const struct wire_request *request)
{
    struct wire_change single = {0};
    const struct wire_change *changes = NULL;
    uint32_t count = changes_of(request, &single, &changes);
    uint64_t digest = 0;
    for (uint32_t i = 0; i < count; i++) {
        const struct wire_member *subject = &changes[i].member;
        bool joins = changes[i].kind == WIRE_CHANGE_ADD;
        digest = base_hash_u64(digest, (uint64_t)changes[i].kind << 1 | (joins && subject->is_learner));
        digest = base_hash_u64(digest, joins ? 0 : subject->id);
        digest = base_hash_bytes(digest, subject->peer_url);
    }
    return digest;
}

void check_membership_told(struct check *check, uint64_t now, uint32_t client,
                           const struct wire_response *response, struct check_cluster *cluster,
                           raft_index known_index)
{
    const struct check_addresses *addresses = &cluster->addresses;
    check_arm(check, CHECK_CONFIGURATION);
    if (response->applied < known_index) {
        check_found(check, cluster, CHECK_CONFIGURATION, now, client,
                    "stale member list: client %" PRIu32 " got a list from %s as of entry %" PRIu64
                    ", but a client had already seen the change in entry %" PRIu64,
                    check_client_number(client), check_name_of(check, cluster, response->member_id),
                    response->applied, known_index);
        return;
    }
    for (uint32_t i = 0; i < response->member_count; i++) {
        const struct wire_member *listed = &response->members[i];
        const struct check_address *known = NULL;
        for (uint32_t slot = 0; slot < addresses->count; slot++) {
            const struct check_address *address = &addresses->list[slot];
            bool is_later = !known || address->index >= known->index;
            if (address->id == listed->id && address->index <= response->applied && is_later) {
                known = address;
            }
        }
        if (known && known->digest != base_hash_bytes(1, listed->peer_url)) {
            check_found(check, cluster, CHECK_CONFIGURATION, now, client,
                        "wrong peer address: client %" PRIu32 " got a list from %s, as of entry %" PRIu64
                        ", that has %s at %.*s, but entry %" PRIu64 " set it to %s",
                        check_client_number(client), check_name_of(check, cluster, response->member_id),
                        response->applied, check_name_of(check, cluster, listed->id),
                        (int)listed->peer_url.size, (const char *)listed->peer_url.data, known->index,
                        known->url);
            return;
        }
    }
}
