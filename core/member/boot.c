/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/boot.h"

#include "core/member/compactor.h"
#include "core/member/comparison.h"
#include "core/member/greeting.h"
#include "core/member/self.h"

void member_boot_step(const struct member *member, const char *word)
{
    if (member->observer.step) {
        member->observer.step(member->observer.context, word);
    }
}

void member_identify(const struct member *member)
{
    if (member->observer.identity) {
        member->observer.identity(member->observer.context, member->cluster_id, member->id);
    }
}

bool member_raft_make(struct member *member, raft_id id)
{
    const struct member_config *config = &member->config;
    struct raft_config raft_config = {
        .id = id,
        .election_ticks = config->election_ticks,
        .heartbeat_ticks = config->heartbeat_ticks,
        .election_spread_ticks = config->election_spread_ticks,
        .candidate_ticks = config->candidate_ticks,
        .candidate_spread_ticks = config->candidate_spread_ticks,
        .backoff = config->backoff,
        .vote_resets_granted = config->vote_resets_granted,
        .message_bytes_max = config->message_bytes_max,
        .inflight_count_max = config->inflight_count_max,
        .read_mode = config->read_lease ? RAFT_READ_LEASE : RAFT_READ_SAFE,
        .pre_vote = config->pre_vote,
        .check_quorum = config->check_quorum,
        .async_storage_writes = true,
        .random = member->host->random,
        .random_context = member->host->context,
        .observer = &member->observer.raft,
        .quorums = config->quorums,
    };
    if (raft_new(&raft_config, member->allocator, &member->raft) != RAFT_OK) {
        member_stop(member, MEMBER_END_OPTIONS, "election, heartbeat or read options contradict each other");
        return false;
    }
    return true;
}

/* The next of the addresses in a list "a,b,c"; `rest` goes on behind it. */
static bool next_url(struct base_bytes *rest, struct base_bytes *url)
{
    if (rest->size == 0) {
        return false;
    }
    size_t size = 0;
    while (size < rest->size && rest->data[size] != ',') {
        size++;
    }
    *url = (struct base_bytes){.data = rest->data, .size = size};
    size_t used = size < rest->size ? size + 1 : size;
    rest->data += used;
    rest->size -= used;
    return true;
}

/* The first address of list `a` that is not in list `b`. */
static bool find_missing(struct base_bytes a, struct base_bytes b, struct base_bytes *missing)
{
    struct base_bytes url;
    while (next_url(&a, &url)) {
        struct base_bytes others = b;
        struct base_bytes other;
        bool is_there = false;
        while (next_url(&others, &other)) {
            is_there |= base_bytes_equal(url, other);
        }
        if (!is_there) {
            *missing = url;
            return true;
        }
    }
    return false;
}

/* The first address that lists `a` and `b` share. */
static bool find_shared(struct base_bytes a, struct base_bytes b, struct base_bytes *shared)
{
    struct base_bytes url;
    while (next_url(&a, &url)) {
        struct base_bytes missing;
        if (!find_missing(url, b, &missing)) {
            *shared = url;
            return true;
        }
    }
    return false;
}

/* What others are told to reach us at must be what they are told in the list. */
static bool check_advertised(struct member *member, struct base_bytes listed)
{
    struct base_bytes advertised = base_bytes_of(member->config.url);
    struct base_bytes missing;
    struct wal_text text = {0};
    if (advertised.size == 0) {
        return true;
    }
    if (find_missing(listed, advertised, &missing)) {
        wal_text_put(&text, "--initial-cluster has ");
        wal_text_put_bytes(&text, missing);
        wal_text_put(&text, " but missing from --initial-advertise-peer-urls=");
        wal_text_put_bytes(&text, advertised);
    } else if (find_missing(advertised, listed, &missing)) {
        wal_text_put(&text, "--initial-advertise-peer-urls has ");
        wal_text_put_bytes(&text, missing);
        wal_text_put(&text, " but missing from --initial-cluster=");
        wal_text_put_bytes(&text, listed);
    } else {
        return true;
    }
    member_stop(member, MEMBER_END_BOOTSTRAP, text.bytes);
    return false;
}

static bool check_unique(struct member *member)
{
    const struct member_peer *peers = member->boot.peers;
    for (uint32_t i = 0; i < member->boot.peer_count; i++) {
        for (uint32_t j = 0; j < i; j++) {
            struct base_bytes shared;
            if (!find_shared(base_bytes_of(peers[i].url), base_bytes_of(peers[j].url), &shared)) {
                continue;
            }
            struct wal_text text = {0};
            wal_text_put(&text, "initial cluster ");
            wal_text_put(&text, peers[j].name);
            wal_text_put(&text, "=");
            wal_text_put(&text, peers[j].url);
            wal_text_put(&text, ",");
            wal_text_put(&text, peers[i].name);
            wal_text_put(&text, "=");
            wal_text_put(&text, peers[i].url);
            wal_text_put(&text, " has duplicate url ");
            wal_text_put_bytes(&text, shared);
            member_stop(member, MEMBER_END_BOOTSTRAP, text.bytes);
            return false;
        }
    }
    return true;
}

/* Members by ascending id, which is also how their first entries stand in the log. */
bool member_boot_ids(struct member *member, struct wire_member *members)
{
    const struct member_boot *boot = &member->boot;
    struct base_bytes own = base_bytes_of(member->config.name);
    struct base_bytes token = base_bytes_of(boot->token);
    for (uint32_t i = 0; i < boot->peer_count; i++) {
        struct wire_member peer = {.peer_url = base_bytes_of(boot->peers[i].url),
                                   .is_learner = boot->peers[i].is_learner};
        peer.id = member_id_of(peer.peer_url, token, 0);
        uint32_t slot = i;
        for (; slot > 0 && members[slot - 1].id > peer.id; slot--) {
            members[slot] = members[slot - 1];
        }
        members[slot] = peer;
        if (slot > 0 && members[slot - 1].id == peer.id) {
            struct wal_text text = {0};
            wal_text_put(&text, "member exists with identical ID ");
            wal_text_put_hex(&text, peer.id);
            member_stop(member, MEMBER_END_BOOTSTRAP, text.bytes);
            return false;
        }
        if (base_bytes_equal(base_bytes_of(boot->peers[i].name), own)) {
            member->id = peer.id;
        }
    }
    return true;
}

bool member_boot_check_list(struct member *member)
{
    const struct member_boot *boot = &member->boot;
    struct base_bytes own = base_bytes_of(member->config.name);
    const struct member_peer *self = NULL;
    for (uint32_t i = 0; i < boot->peer_count; i++) {
        if (base_bytes_equal(base_bytes_of(boot->peers[i].name), own)) {
            self = &boot->peers[i];
        }
    }
    if (boot->peer_count > RAFT_MEMBERS_MAX) {
        member_stop(member, MEMBER_END_BOOTSTRAP, "initial cluster has too many members");
        return false;
    }
    if (!self) {
        struct wal_text text = {0};
        wal_text_put(&text, "couldn't find local name \"");
        wal_text_put(&text, member->config.name);
        wal_text_put(&text, "\" in the initial cluster configuration");
        member_stop(member, MEMBER_END_BOOTSTRAP, text.bytes);
        return false;
    }
    return check_advertised(member, base_bytes_of(self->url)) && check_unique(member);
}

const struct member_peer *member_boot_next_peer(const struct member *member, struct base_bytes after)
{
    const struct member_peer *next = NULL;
    struct base_bytes own = base_bytes_of(member->config.name);
    for (uint32_t i = 0; i < member->boot.peer_count; i++) {
        const struct member_peer *peer = &member->boot.peers[i];
        struct base_bytes url = base_bytes_of(peer->url);
        bool is_later = after.size == 0 || base_bytes_compare(url, after) > 0;
        if (!base_bytes_equal(base_bytes_of(peer->name), own) && is_later &&
            (!next || base_bytes_compare(url, base_bytes_of(next->url)) < 0)) {
            next = peer;
        }
    }
    return next;
}

void member_boot_done(struct member *member)
{
    if (raft_start(member->raft, member->apply.applied) != RAFT_OK) {
        member_stop(member, MEMBER_END_DISK, "the log's terms do not fit its hard state");
        return;
    }
    uint64_t random = member->host->random(member->host->context);
    member->proposals.first = (member->id & UINT64_C(0xffff)) << 48 | (random & UINT64_C(0xffffffffff)) << 8;
    /* Answers to an earlier life of ours may still be under way: no number comes twice. */
    member->reads.number = random >> 1;
    member->changes.asked_number = random >> 1;
    struct raft_status_report report;
    raft_get_status(member->raft, &report);
    member->term = report.hard_state.term;
    member->greeting.until = report.hard_state.commit;
    member->storage.started_commit = report.hard_state.commit;
    member->storage.ticket_commit = member->storage.ticket_needed;
    member->boot.is_over = true;
    if (member->observer.started) {
        member->observer.started(member->observer.context, &report);
    }
    member_boot_step(member, "raft");
    member_greet(member);
    member_compactor_begin(member);
    if (member->storage.ticket_created != 0) {
        member->comparison.state = MEMBER_COMPARISON_IDLE; /* Nothing is there to compare yet. */
    }
    member_comparison_begin(member);
}
