/* A member that joins a cluster which exists (core/member/README.md §4.3;
 * etcd: bootstrapExistingClusterNoWAL). It was added before, so the others know its address;
 * it asks them, one after another, who the members are, and is the one that lives where
 * it lives. Its log is empty: who votes it learns with the entries a leader sends.
 *
 *   asking ──(an answer fits)──▶ ids, an empty log, Raft
 *     │ ▲ └──(all have answered, none fits)──▶ stops, and says what did not
 *     └─┘ next peer; after 10 s stops: nobody could be asked
 *
 * A peer that lags may not know of us yet: one that fits is enough. But it may also not know
 * that whoever lived here before was removed, a leader that was deposed least of all, and
 * nobody may run under that id again. So peers answer once a quorum has confirmed their
 * leader. Where there is none for a while, what the peers know on their own must do: whoever
 * has applied most knows best, whether we are one of its members or not, once a whole round has
 * shown that none is out of reach (a peer that is down refuses at once, and one that is new
 * itself says so). */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/join.h"

#include "core/member/boot.h"
#include "core/member/self.h"

void member_join(struct member *member)
{
    struct member_boot *boot = &member->boot;
    if (!member_boot_check_list(member)) {
        return;
    }
    boot->state = MEMBER_BOOT_JOIN;
    boot->asked = (struct base_bytes){0};
    boot->join = (struct member_join){
        .began_ns = member->now_ns,
        .deadline_ns = member->now_ns + MEMBER_JOIN_NS,
        .confirmed_until_ns = member->now_ns + MEMBER_JOIN_CONFIRMED_NS,
        .first_call = boot->call + 1,
        .unconfirmed_call = UINT64_MAX,
    };
    member_join_next(member);
}

static void give_up(struct member *member)
{
    const char *mismatch = member->boot.join.mismatch.bytes;
    member_stop(member, MEMBER_END_BOOTSTRAP,
                mismatch[0] != '\0' ? mismatch
                                    : "cannot fetch cluster info from peer urls: could not retrieve "
                                      "cluster information from the given URLs");
}

/* Ask the next peer; after the last one, all of them again in a while. */
void member_join_next(struct member *member)
{
    struct member_boot *boot = &member->boot;
    struct member_join *join = &boot->join;
    const struct member_peer *peer = member_boot_next_peer(member, boot->asked);
    bool is_round_over = !peer;
    if (is_round_over && join->has_unled_peer && join->answers == 0 && !join->is_silent) {
        member_stop(member, MEMBER_END_BOOTSTRAP, "incompatible with current running cluster");
        return;
    }
    if (join->deadline_ns <= member->now_ns || (is_round_over && join->answers > 0 && join->misses == 0)) {
        give_up(member);
        return;
    }
    if (is_round_over) {
        boot->asked = (struct base_bytes){0};
        boot->due_ns = member->now_ns + MEMBER_JOIN_PAUSE_NS;
        join->is_heard_out = join->unconfirmed_call < UINT64_MAX && !join->is_silent;
        join->is_silent = false;
        join->has_unled_peer = false;
        join->live_count = join->answers;
        join->answers = 0;
        join->misses = 0;
        join->is_pausing = true;
        return;
    }
    boot->call++;
    if (join->unconfirmed_call == UINT64_MAX && join->confirmed_until_ns <= member->now_ns) {
        join->unconfirmed_call = boot->call;
    }
    bool is_confirmed = boot->call < join->unconfirmed_call;
    const struct wire_message query = {
        .kind = WIRE_PEER_QUERY,
        .request = {.id = boot->call,
                    .kind = WIRE_MEMBER_LIST,
                    .require_leader = is_confirmed,
                    .op = {.flags = is_confirmed ? 0 : KV_SERIALIZABLE}},
    };
    boot->asked = base_bytes_of(peer->url);
    boot->due_ns = member->now_ns + MEMBER_PROBE_NS;
    member->host->ask(member->host->context, boot->asked, boot->call, &query);
}

void member_join_unanswered(struct member *member, bool has_refused)
{
    member->boot.join.misses += !member->boot.join.is_pausing;
    member->boot.join.is_silent |= !member->boot.join.is_pausing && !has_refused;
    member->boot.join.is_pausing = false;
    member_join_next(member);
}

static const struct member_peer *listed_at(const struct member *member, struct base_bytes url)
{
    for (uint32_t i = 0; i < member->boot.peer_count; i++) {
        if (base_bytes_equal(base_bytes_of(member->boot.peers[i].url), url)) {
            return &member->boot.peers[i];
        }
    }
    return NULL;
}

/* Do the members that a peer tells of live where our list says? Answers ourselves among
 * them, or NULL, having said why not. */
static const struct wire_member *fit(struct member *member, const struct wire_response *response)
{
    struct wal_text text = {0};
    const struct wire_member *self = NULL;
    if (response->member_count != member->boot.peer_count) {
        wal_text_put(&text, "error validating peerURLs: member count is unequal");
        member->boot.join.mismatch = text;
        return NULL;
    }
    for (uint32_t i = 0; i < response->member_count; i++) {
        const struct wire_member *known = &response->members[i];
        const struct member_peer *peer = listed_at(member, known->peer_url);
        if (!peer) {
            wal_text_put(&text, "error validating peerURLs: PeerURLs: no match found for existing member (");
            wal_text_put_hex(&text, known->id);
            wal_text_put(&text, ", [");
            wal_text_put_bytes(&text, known->peer_url);
            wal_text_put(&text, "])");
            member->boot.join.mismatch = text;
            return NULL;
        }
        if (base_bytes_equal(base_bytes_of(peer->name), base_bytes_of(member->config.name))) {
            self = known;
        }
    }
    return self;
}

/* May we be `self`, by the word of this answer? */
static bool is_trusted(struct member *member, const struct wire_response *response,
                       const struct wire_member *self)
{
    struct member_join *join = &member->boot.join;
    if (response->id < join->unconfirmed_call ||
        (join->is_heard_out && response->applied >= join->known_applied)) {
        return true;
    }
    struct wal_text text = {0};
    wal_text_put(&text, "no quorum confirms that member ");
    wal_text_put_hex(&text, self->id);
    wal_text_put(&text, " has not been removed");
    join->mismatch = text;
    return false;
}

/* etcd asks its peers in turn whether a downgrade is enabled. That is a linearizable read, so without a quorum each
 * live peer takes a request timeout (cluster_util.go: getDowngradeEnabledFromRemotePeers; etcd-io/etcd#18385). */
static uint64_t downgrade_check_end_ns(const struct member *member, const struct wire_response *response,
                                       const struct wire_member *self)
{
    const struct member_join *join = &member->boot.join;
    if (self->name.size > 0) {
        return join->began_ns; /* A wiped member must meet the leader's heartbeat, which stops it in etcd too. */
    }

    uint32_t voters = 0;
    for (uint32_t i = 0; i < response->member_count; i++) {
        voters += !response->members[i].is_learner;
    }

    uint32_t waits = 0;
    if (response->id >= join->unconfirmed_call) {
        waits = join->live_count;
    } else if (voters == 2 && !self->is_learner) {
        waits = 1; /* The only other voter has answered without a confirmation. */
    }
    return join->began_ns + waits * member_request_timeout(member);
}

/* The next round begins at `end_ns`, and the pause counts against no deadline. */
static void pause_until(struct member *member, uint64_t end_ns)
{
    struct member_boot *boot = &member->boot;
    if (boot->join.is_pausing && boot->due_ns == end_ns) {
        return; /* A late answer has come during this pause. */
    }
    boot->join.deadline_ns += end_ns - member->now_ns;
    boot->join.confirmed_until_ns += end_ns - member->now_ns;
    boot->join.is_pausing = true;
    boot->asked = (struct base_bytes){0};
    boot->due_ns = end_ns;
}

void member_join_answered(struct member *member, const struct wire_response *response)
{
    if (response->status != BASE_OK) {
        if (response->id == member->boot.call) {
            member->boot.join.has_unled_peer |= response->status == BASE_NO_LEADER;
            member_join_unanswered(member, true); /* It is new as well: it cannot know better. */
        }
        return;
    }
    const struct wire_member *self = fit(member, response);
    if (!self || !is_trusted(member, response, self)) {
        member->boot.join.answers++;
        if (response->applied > member->boot.join.known_applied) {
            member->boot.join.known_applied = response->applied;
        }
        member->boot.join.misses += self != NULL; /* It may be another time. */
        if (!member->boot.join.is_pausing) {
            member_join_next(member);
        }
        return;
    }
    uint64_t checked_ns = downgrade_check_end_ns(member, response, self);
    if (member->config.has_etcd_waits && member->now_ns < checked_ns) {
        pause_until(member, checked_ns);
        return;
    }
    raft_id own = self->id;
    member->id = own;
    member->cluster_id = response->cluster_id;
    member->boot.state = MEMBER_BOOT_IDLE;
    member_identify(member);
    member_boot_step(member, "joined");
    if (!member_raft_make(member, own)) {
        return;
    }
    const struct wal_metadata metadata = {.member_id = own, .cluster_id = member->cluster_id};
    member->storage.ticket_written = wal_create(member->storage.wal, &metadata);
    member->storage.ticket_needed = member->storage.ticket_written;
    member->storage.ticket_created = member->storage.ticket_written;
    member_boot_step(member, "log");
    for (uint32_t i = 0; i < response->member_count; i++) {
        const struct wire_member *peer = &response->members[i];
        if (peer->id != own) {
            member->host->add_peer(member->host->context, peer->id, peer->peer_url);
        }
    }
    member_boot_done(member);
}
