/* What the arrival of each message entitles its receiver to, and what it may have done to the receiver's log. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/raft/observed/shown/state.h"

static void receive_append(struct check_rules *rules, const struct rules_member *member,
                           const struct check_sighting *append)
{
    struct shown_member *own = shown_member(rules, member->number);
    struct rules_term *term = rules_term(rules, member->cluster, append->term);
    struct shown_peer *peer = shown_peer(rules, term, member->number);
    own->unanswered[own->arrival_count++ % SHOWN_UNANSWERED_MAX].request = *append;
    peer->reach = rules_max(peer->reach, append->last.index);
    own->heard_term = rules_max(own->heard_term, append->term);
    shown_offer(rules, member, append->last, append->previous.index);
    shown_image_cut(rules, member, append->term, term->known);
}

/* A snapshot may replace the whole log. Its end is only a guess, so it counts as all that its sender has sent so far. What a
 * leader sends in an unknown form may be one, or any of its entries. */
static void receive_state(struct check_rules *rules, const struct rules_member *member,
                          const struct check_sighting *message)
{
    struct shown_member *receiver = shown_member(rules, member->number);
    struct rules_place offered = member->cluster->committed;
    if (message->term == 0) { /* A new leader may begin with a snapshot. */
        shown_offer(rules, member, shown_member(rules, message->from)->tip, 0);
    } else {
        struct rules_term *term = rules_term(rules, member->cluster, message->term);
        struct shown_peer *peer = shown_peer(rules, term, member->number);
        offered = term->known;
        /* A leader that commits alone may compact entries of its term that no append has carried. */
        if (message->last.term == message->term && message->last.index > offered.index) {
            offered = message->last;
        }
        peer->reach = rules_max(peer->reach, offered.index);
        if (message->kind == CHECK_SHOWN_UNKNOWN) {
            shown_offer(rules, member, rules_log_of(message->term), 0);
            peer->reach = UINT64_MAX;
        }
    }

    receiver->has_snapshot = true;
    receiver->known_commit = rules_max(receiver->known_commit, offered.index);
    shown_offer(rules, member, offered, 0);
    shown_image_cut(rules, member, UINT64_MAX, (struct rules_place){0});
    if (message->last.index > 0 && !rules_has(member->cluster, receiver->tip, message->last)) {
        receiver->tip = message->last;
    }
}

/* Whether the candidate and these voters may be enough. Members whose role is in doubt count if they have voted, and are
 * otherwise left out, which can only make a quorum smaller. */
static bool may_elect(const struct rules_cluster *cluster, uint32_t candidate, uint64_t supporters)
{
    uint64_t sure_voters = 0;
    for (uint32_t member = 1; member <= cluster->configurations->seat_count; member++) {
        if (rules_roles(cluster->configurations, member) == RULES_VOTER) {
            sure_voters |= shown_bit(member);
        }
    }

    struct check_poll poll = check_poll_of(sure_voters, 0);
    poll.counted = supporters | shown_bit(candidate);
    poll.count = 1 + (uint32_t)__builtin_popcountll(supporters);
    return check_is_quorum(cluster->quorums, CHECK_TO_ELECT, poll);
}

bool shown_may_have_won(const struct rules_member *candidate, const struct rules_term *term)
{
    uint64_t supporters = 0;
    for (const struct rules_peer *peer = term->peers; peer; peer = peer->next) {
        if (peer->voted_for & shown_bit(candidate->number)) {
            supporters |= check_poll_bit(peer->id);
        }
    }
    return may_elect(candidate->cluster, candidate->number, supporters);
}

/* A second winner may log entries of the term, and send none before it loses its leadership. */
static void look_for_second_winner(struct check_rules *rules, struct rules_cluster *cluster,
                                   const struct rules_term *term)
{
    uint64_t supporters[RAFT_MEMBERS_MAX + 1] = {0};
    for (const struct rules_peer *peer = term->peers; peer; peer = peer->next) {
        if (!peer->shown) {
            continue;
        }
        for (uint64_t rest = peer->shown->granted_to; rest != 0; rest &= rest - 1) {
            supporters[__builtin_ctzll(rest) + 1] |= check_poll_bit(peer->id);
        }
    }

    uint32_t winner_count = 0;
    for (uint32_t member = 1; member <= RAFT_MEMBERS_MAX; member++) {
        winner_count += supporters[member] != 0 && may_elect(cluster, member, supporters[member]);
    }
    if (winner_count > 1) {
        shown_doubt_logs(rules, cluster, SHOWN_TWO_LEADERS);
    }
}

static void receive_vote(struct check_rules *rules, const struct rules_member *member,
                         const struct check_shown_message *message)
{
    const struct check_sighting *own = &message->own;
    bool is_certain = own->kind == CHECK_SHOWN_VOTE_REPLY && own->outcome == CHECK_SHOWN_ACCEPTED;
    struct shown_member *candidate = shown_member(rules, member->number);
    raft_term number = candidate->campaign_term;
    if (is_certain) {
        number = message->request.term;
    }
    candidate->may_have_voted |= candidate->queried & shown_bit(own->from);

    /* An unknown message may have been the request, in a campaign that no other message has shown. */
    bool may_answer_unknown = own->kind == CHECK_SHOWN_VOTE_REPLY && !is_certain &&
                              (candidate->queried & shown_bit(own->from)) != 0;
    if (may_answer_unknown && own->term > number) {
        number = own->term;
    }

    struct rules_term *term = rules_term(rules, member->cluster, number);
    struct shown_peer *voter = shown_peer(rules, term, own->from);
    if (is_certain || may_answer_unknown || (voter->asked_by & shown_bit(member->number))) {
        rules_peer(rules, term, own->from)->voted_for |= shown_bit(member->number);
    }
    bool is_campaigning = candidate->status.role == RAFT_CANDIDATE && candidate->status.term == number;
    if (is_campaigning && shown_may_have_won(member, term)) {
        candidate->unelected_moment = 0;
    }
    if (is_certain) {
        voter->grant = *own;
        voter->grant_count++;
        voter->granted_to |= shown_bit(member->number);
        look_for_second_winner(rules, member->cluster, term);
    }
    if (is_certain && number < candidate->campaign_term) {
        candidate->old_grant = (struct shown_exchange){message->request, *own};
        candidate->old_grant_moment = rules->moment;
    }
}

static void receive_acknowledgement(struct check_rules *rules, const struct rules_member *member,
                                    const struct check_shown_message *message)
{
    struct rules_term *term = rules_term(rules, member->cluster, message->request.term);
    struct rules_peer *peer = rules_peer(rules, term, message->own.from);
    struct shown_peer *shown = shown_peer(rules, term, message->own.from);
    const struct shown_exchange exchange = {message->request, message->own};
    if (message->highest_index > peer->match) {
        peer->match = message->highest_index;
        shown->matched = exchange;
    }
    if (message->last_sent_moment > peer->confirmed_moment) {
        peer->confirmed_moment = message->last_sent_moment;
        shown->confirmed = exchange;
    }

    struct rules_term *led = shown_led_term(rules, member);
    if (led && message->own.kind == CHECK_SHOWN_APPEND_REPLY) {
        shown_term(rules, led)->reply_moment = rules->moment;
        if (led->number > term->number) {
            shown_term(rules, led)->old_reply = exchange;
        }
    }
}

/* A follower that rejects entries in the leader's own term still confirms the leader. */
static void receive_rejection(struct check_rules *rules, const struct rules_member *member,
                              const struct check_shown_message *message)
{
    struct rules_term *term = rules_term(rules, member->cluster, message->request.term);
    struct rules_peer *peer = rules_peer(rules, term, message->own.from);
    struct shown_peer *shown = shown_peer(rules, term, message->own.from);
    if (message->own.term > term->number) {
        shown->objected_moment = (uint32_t)rules_max(shown->objected_moment, message->last_sent_moment);
    } else if (message->last_sent_moment > peer->confirmed_moment) {
        peer->confirmed_moment = message->last_sent_moment;
        shown->confirmed = (struct shown_exchange){message->request, message->own};
    }
}

void check_shown_arrived(struct check_rules *rules, const struct check_shown_message *message,
                         struct check_stamp arrival)
{
    const struct check_sighting *own = &message->own;
    const struct rules_member *member = shown_started_member(rules, own->to);
    if (member->cluster != shown_started_member(rules, own->from)->cluster) {
        shown_forget_member(rules, member);
        shown_doubt_logs(rules, member->cluster,
                         "members from before and after a restore or forced restart exchanged messages");
        member->cluster->excuse = member->cluster->shown->logs_doubt;
        return;
    }

    bool is_unknown = own->kind == CHECK_SHOWN_UNKNOWN;
    bool may_have_won = shown_member(rules, own->from)->status.role == RAFT_CANDIDATE;
    if (is_unknown) {
        shown_member(rules, own->from)->queried |= shown_bit(own->to);
    }
    /* The candidate's other requests have shown the campaign, and this may be one more. */
    if (is_unknown && may_have_won) {
        raft_term number = shown_member(rules, own->from)->campaign_term;
        shown_peer(rules, rules_term(rules, member->cluster, number), own->to)->asked_by |=
            shown_bit(own->from);
    }
    if (own->kind == CHECK_SHOWN_APPEND && message->is_bulky) {
        struct check_sighting snapshot = *own;
        snapshot.last = own->previous;
        receive_state(rules, member, &snapshot);
    }
    if (own->kind == CHECK_SHOWN_APPEND) {
        receive_append(rules, member, own);
    } else if (own->kind == CHECK_SHOWN_VOTE) {
        shown_peer(rules, rules_term(rules, member->cluster, own->term), own->to)->asked_by |=
            shown_bit(own->from);
    } else if (own->kind == CHECK_SHOWN_SNAPSHOT ||
               (is_unknown && (own->term != 0 || message->is_bulky || may_have_won))) {
        receive_state(rules, member, own);
    }

    if (is_unknown || (own->kind == CHECK_SHOWN_VOTE_REPLY && own->outcome != CHECK_SHOWN_REFUSED)) {
        receive_vote(rules, member, message);
    } else if (own->kind == CHECK_SHOWN_VOTE_REPLY && shown_is_set(&message->request)) {
        shown_peer(rules, rules_term(rules, member->cluster, message->request.term), own->from)->refusal =
            *own;
    }
    if (shown_may_acknowledge(own) && message->request.term != 0) {
        receive_acknowledgement(rules, member, message);
    } else if (own->kind == CHECK_SHOWN_APPEND_REPLY && shown_is_set(&message->request)) {
        receive_rejection(rules, member, message);
    }
    shown_progress_see_arrival(rules, member, message, arrival);
}
