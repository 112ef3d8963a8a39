/* What each message shows of its sender. The rules of the folder above do the comparing, with the sender's image in place
 * of its WAL. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/raft/observed/shown/state.h"

#include "sim/check/deferred.h"

static bool compares_logs(const struct rules_member *member)
{
    return !member->cluster->shown->logs_doubt;
}

/* Messages may leave out of order, so one of an older term changes nothing. */
static void set_role(struct shown_member *member, const struct check_sighting *message, enum raft_role role,
                     raft_term term, uint32_t leader)
{
    struct check_shown_status *status = &member->status;
    bool is_late = term == status->term && role == RAFT_CANDIDATE && status->leader != 0;
    if (term < status->term || is_late) {
        return;
    }

    /* A further request for a vote of the same term may leave after the member has won. */
    bool is_unelected = role == RAFT_FOLLOWER || term > status->term;
    if (role == RAFT_LEADER) {
        member->unelected_moment = 0;
    } else if (is_unelected && member->unelected_moment == 0) {
        member->unelected_moment = message->sent.moment;
    }

    if (leader != 0 || term > status->term || role != RAFT_FOLLOWER) {
        status->leader = leader;
    }
    status->role = role;
    status->term = term;
}

/* --- candidates and voters --- */

static void check_claim(struct check_rules *rules, const struct rules_member *member,
                        const struct check_sighting *request)
{
    /* The request was computed after all that the member did in earlier terms, but perhaps before what it did in this one. */
    const struct shown_image *image = rules->shown->image;
    if (!compares_logs(member) || image->log_term >= request->term || request->last.term >= request->term) {
        return;
    }

    if (!shown_may_have(rules, member, request->last)) {
        /* After a voter's double vote, a second winner has entries of that term which no message has carried. */
        const struct rules_term *term = rules_find_term(member->cluster, request->last.term);
        bool has_other_leader = term && term->leader != RAFT_NONE && term->leader != member->number;
        if (has_other_leader && shown_may_have_won(member, term)) {
            shown_doubt_logs(rules, member->cluster, SHOWN_TWO_LEADERS);
        } else {
            shown_explain_claim(rules, member, true);
        }
    } else if (image->log.index > 0 && rules_lacks(member->cluster, request->last, image->log)) {
        shown_explain_claim(rules, member, false);
    }
}

/* The member's log ends with `log`, or goes on from it beyond the end of what it has replaced. */
static void confirm_replacement(const struct rules_member *member, struct shown_member *own,
                                struct rules_place log)
{
    struct shown_replacement *last = shown_last_replacement(own);
    if (last && rules_has(member->cluster, log, last->exchange.reply.last)) {
        last->confirmed_incarnation = own->incarnation;
    }
}

static void see_campaign(struct check_rules *rules, struct rules_member *member,
                         const struct check_sighting *request)
{
    struct shown_member *own = shown_member(rules, member->number);
    struct rules_term *term = rules_term(rules, member->cluster, request->term);
    struct shown_peer *peer = shown_peer(rules, term, member->number);
    shown_see_voters(rules, member->cluster, request);
    rules->shown->has_repeated_election |= own->status.role == RAFT_CANDIDATE &&
                                           own->status.term + 1 == request->term &&
                                           own->timer.moment == own->claim_moment;
    set_role(own, request, RAFT_CANDIDATE, request->term, 0);
    if (peer->campaign.sent.incarnation == own->incarnation) {
        return;
    }

    peer->campaign = *request;
    if (request->term > own->campaign_term) {
        own->campaign_term = request->term;
        own->prompt_voters = 0;
    }
    check_examined(rules->check, CHECK_VOTE);

    /* A campaign begins in the term before. Only the image from before the restart is sure to precede it. */
    const struct shown_image *image = rules->shown->image = shown_image_now(own);
    bool is_older = image->durable_term > 0 && image->durable_proof.sent.incarnation < own->incarnation;
    struct raft_hard_state before = {.term = image->durable_term};
    if (!is_older || rules_check_term_and_vote(rules, member, before,
                                               (struct raft_hard_state){.term = request->term - 1})) {
        check_claim(rules, member, request);
    }

    if (request->last.term < request->term && own->heard_term < request->term) {
        own->tip = request->last;
        confirm_replacement(member, own, request->last);
    }
    /* A request for votes may leave before its term is durable. */
    shown_image_add_term(rules, request, request->term, false);
}

/* Returns whether the member may accept a request of this term. */
static bool check_term(struct check_rules *rules, const struct rules_member *member,
                       const struct check_shown_message *reply)
{
    const struct shown_image *image = rules->shown->image =
        shown_image_before(shown_member(rules, member->number), reply->first_arrival_moment);
    check_examined(rules->check, CHECK_VOTE);
    check_examined(rules->check, CHECK_PERSISTED);
    return rules_check_term_and_vote(rules, member, (struct raft_hard_state){.term = image->term},
                                     (struct raft_hard_state){.term = reply->request.term});
}

static void see_grant(struct check_rules *rules, struct rules_member *member,
                      const struct check_shown_message *reply)
{
    struct shown_member *own = shown_member(rules, member->number);
    const struct check_sighting *request = &reply->request;
    struct rules_term *term = rules_term(rules, member->cluster, request->term);
    struct shown_peer *peer = shown_peer(rules, term, member->number);
    if (!check_term(rules, member, reply)) {
        return;
    }

    bool has_voted = shown_is_set(&peer->ballot) && peer->ballot_epoch == own->epoch;
    struct raft_hard_state before = {.term = request->term};
    if (has_voted) {
        before.vote = peer->ballot.to;
    } else if (term->leader == member->number && shown_term(rules, term)->epoch == own->epoch) {
        before.vote = member->number;
    }
    bool is_first = rules_check_term_and_vote(rules, member, before,
                                              (struct raft_hard_state){request->term, request->from, 0});

    /* The member may repeat a grant after the candidate has become its leader and extended its log. */
    const struct shown_image *image = rules->shown->image;
    if (is_first && !has_voted && reply->is_exact && compares_logs(member) &&
        image->log_term < request->term) {
        rules_check_voter_log(rules, member, request->term, image->log, request->last);
    }

    if (!has_voted) {
        peer->ballot = reply->own;
        peer->ballot_epoch = own->epoch;
    }
    set_role(own, &reply->own, RAFT_FOLLOWER, request->term, 0);
    shown_image_add_term(rules, &reply->own, request->term, true);
}

/* --- leaders --- */

static void contest(struct check_rules *rules, struct rules_cluster *cluster, struct rules_term *term)
{
    shown_term(rules, term)->is_contested = true;
    shown_doubt_logs(rules, cluster, SHOWN_TWO_LEADERS);
}

static void begin_leading(struct check_rules *rules, struct rules_member *member, struct rules_term *term,
                          const struct check_sighting *append)
{
    struct rules_cluster *cluster = member->cluster;
    struct shown_member *own = shown_member(rules, member->number);
    struct shown_term *shown = shown_term(rules, term);
    const struct shown_peer *peer = shown_peer(rules, term, member->number);
    if (!cluster->shown->has_leader) {
        cluster->shown->has_leader = true;
        cluster->founding_term = cluster->inherited_term = term->number - 1;
    }
    if (!cluster->shown->newest || term->number > cluster->shown->newest->number) {
        cluster->shown->newest = term;
    }
    if (term->leader != RAFT_NONE || term->number <= cluster->shown->forgotten_term) {
        contest(rules, cluster, term);
    }

    shown->first = *append;
    shown->epoch = own->epoch;
    term->known = (struct rules_place){0};
    if (peer->campaign.last.term < term->number) {
        term->known = peer->campaign.last;
    }
    /* The member may have asked in a form that the first boot has not shown, as for a transfer of leadership. */
    for (uint64_t rest = own->may_have_voted; !shown_is_set(&peer->campaign) && rest != 0; rest &= rest - 1) {
        uint32_t voter = (uint32_t)__builtin_ctzll(rest) + 1;
        (void)shown_peer(rules, term, voter);
        rules_peer(rules, term, voter)->voted_for |= shown_bit(member->number);
    }
    own->queried = own->may_have_voted = 0;

    term->leader = RAFT_NONE;
    member->written.last = term->known;
    check_examined(rules->check, CHECK_ELECTION);
    rules_see_leader(rules, member, term);

    /* A candidate may withdraw and vote for another, but then it cannot count its own vote. */
    if (shown_is_set(&peer->ballot) && peer->ballot_epoch == own->epoch) {
        shown_explain_own_vote(rules, member, term);
    }
}

/* An index and a term identify a whole log (Raft §5.3), so all messages must agree about each entry's predecessor. */
static bool fits_tree(struct check_rules *rules, const struct rules_member *member,
                      const struct check_sighting *append, const struct check_shown_entries *entries)
{
    struct rules_place previous = append->previous;
    for (uint32_t slot = 0; slot < entries->count; slot++) {
        struct rules_place entry = {entries->items[slot].index, entries->items[slot].term};
        struct rules_term *term = rules_term(rules, member->cluster, entry.term);
        bool is_first = previous.term != entry.term;
        bool has_moved = term->first_index != 0 &&
                         (is_first != (entry.index == term->first_index) || entry.index < term->first_index);
        if (entry.term < previous.term) {
            shown_explain_other_entry(rules, member, entry, NULL, "after an entry of a higher term");
            return false;
        }
        if (has_moved || (is_first && term->previous && term->previous->number != previous.term)) {
            shown_explain_other_entry(rules, member, entry, &shown_term(rules, term)->first_entry,
                                      "after another entry");
            return false;
        }
        if (is_first && term->first_index == 0) {
            shown_term(rules, term)->first_entry = *append;
        }
        previous = entry;
    }

    if (entries->original && !shown_member(rules, member->number)->is_damaged) {
        shown_explain_other_entry(rules, member, entries->changed, entries->original, "with another command");
        return false;
    }
    return true;
}

void shown_count_own_copy(struct check_rules *rules, const struct rules_member *member,
                          struct rules_term *term, raft_index index)
{
    const struct shown_image *image = shown_image_now(shown_member(rules, member->number));
    if (term->first_index == 0 || index < term->first_index || index <= image->log.index) {
        return;
    }

    /* If the leader's copy were left out, the rest must be no quorum. */
    struct rules_tally tally = rules_count_stored(member->cluster, term, index);
    if (tally.is_quorum && tally.needs_leader && tally.voter_count > 1) {
        shown_image_add_log(rules, member, &shown_term(rules, term)->latest, term->number,
                            (struct rules_place){index, term->number});
    }
}

/* An unknown message counts as all of its leader's entries, but cannot have had a write that was requested after it. If the
 * append is the first to mention that write's entry, no follower has that entry yet, or a later one. */
static void limit_unknown_copies(const struct rules_member *leader, struct rules_term *term,
                                 const struct check_sighting *append, const struct check_shown_write *write)
{
    uint32_t unknown_moment = leader->cluster->shown->unknown_moment;
    bool is_later =
        write && write->is_distinctive && unknown_moment != 0 && unknown_moment < write->first_moment;
    bool is_new = append->last.term == term->number && append->last.index > term->known.index;
    if (!is_later || !is_new || !compares_logs(leader)) {
        return;
    }

    raft_index most = append->last.index - 1;
    for (struct rules_peer *peer = term->peers; peer; peer = peer->next) {
        if (peer->id != leader->number && peer->shown) {
            peer->shown->reach = rules_min(peer->shown->reach, most);
            peer->stored = rules_min(peer->stored, most);
            peer->match = rules_min(peer->match, most);
        }
    }
}

static void see_append(struct check_rules *rules, struct rules_member *member,
                       const struct check_sighting *append, const struct check_shown_entries *entries)
{
    struct rules_cluster *cluster = member->cluster;
    struct shown_member *own = shown_member(rules, member->number);
    struct rules_term *term = rules_term(rules, cluster, append->term);
    struct shown_term *shown = shown_term(rules, term);
    bool leads_already = term->leader == member->number && shown->epoch == own->epoch;
    if (!leads_already && !(shown->is_contested && own->led_term == append->term)) {
        begin_leading(rules, member, term, append);
    }

    limit_unknown_copies(member, term, append, entries->last_write);
    shown->latest = *append;
    shown->commit = rules_max(shown->commit, append->commit);
    cluster->shown->highest_index = rules_max(cluster->shown->highest_index, append->last.index);
    if (rules_is_ahead(append->last, term->known)) {
        term->known = append->last;
    }

    struct raft_message message = {.type = RAFT_MSG_APP,
                                   .from = append->from,
                                   .to = append->to,
                                   .term = append->term,
                                   .index = append->previous.index,
                                   .log_term = append->previous.term,
                                   .commit = append->commit,
                                   .entries = entries->items,
                                   .entry_count = entries->count};
    check_examined(rules->check, CHECK_LOG_MATCHING);
    rules_check_content_term(rules, member, &message);
    if (compares_logs(member) && !fits_tree(rules, member, append, entries)) {
        shown_doubt_logs(rules, cluster, "logs were not compared once two of them disagreed about an entry");
    }
    rules_see_leader_message(rules, member, &message);
    shown_count_own_copy(rules, member, term, append->commit);

    if (append->term >= own->status.term) {
        own->tip = term->known;
        own->tip_incarnation = own->incarnation;
        own->status.commit = (int64_t)shown->commit;
    }
    own->known_commit = rules_max(own->known_commit, append->commit);
    own->led_term = rules_max(own->led_term, append->term);
    set_role(own, append, RAFT_LEADER, append->term, member->number);
    shown_image_add_term(rules, append, append->term, true);
}

/* --- followers --- */

static void note_change_of_log(struct check_rules *rules, const struct rules_member *member,
                               const struct check_shown_message *reply)
{
    struct shown_member *own = shown_member(rules, member->number);
    const struct shown_image *image = shown_image_now(own);
    const struct shown_exchange exchange = {reply->request, reply->own};
    struct rules_place end = reply->own.last;
    if (end.index < image->log.index) {
        own->shorter = exchange;
    }
    if (shown_has_entries(&reply->request) && reply->request.previous.index < image->log.index) {
        own->repeated = exchange;
    }
    const struct shown_replacement *last = shown_last_replacement(own);
    if (last && reply->request.previous.index >= last->log.index) {
        confirm_replacement(member, own, reply->request.previous);
    }
    if (rules_has(member->cluster, own->tip, end) || end.index == 0) {
        return;
    }

    if (own->tip.index > 0 && rules_lacks(member->cluster, end, own->tip)) {
        own->replacements[own->replacement_count++ % SHOWN_REPLACEMENTS_MAX] =
            (struct shown_replacement){.log = own->tip,
                                       .first_index =
                                           rules_common_prefix(member->cluster, own->tip, end).index + 1,
                                       .exchange = exchange,
                                       .misleading = own->misleading,
                                       .was_rejected = own->was_misleading_rejected,
                                       .follows_restart = own->tip_incarnation != own->incarnation};
        own->misleading = (struct check_sighting){0};
    }
    own->tip = end;
    own->tip_incarnation = own->incarnation;
}

/* A leader's commit index is only true of the leader's log. */
static void note_misleading_commit(struct check_rules *rules, const struct rules_member *member,
                                   const struct check_shown_message *reply)
{
    struct shown_member *own = shown_member(rules, member->number);
    const struct check_sighting *request = &reply->request;
    const struct rules_term *term = rules_term(rules, member->cluster, request->term);
    raft_index shared = rules_common_prefix(member->cluster, own->tip, term->known).index;
    bool is_rejected = reply->own.outcome == CHECK_SHOWN_REFUSED;
    if (request->commit > shared && own->tip.index > shared &&
        (is_rejected || request->last.index <= shared)) {
        own->misleading = *request;
        own->was_misleading_rejected = is_rejected;
    }
}

static void see_acceptance(struct check_rules *rules, struct rules_member *member,
                           const struct check_shown_message *reply)
{
    struct shown_member *own = shown_member(rules, member->number);
    const struct check_sighting *request = &reply->request;
    if (!check_term(rules, member, reply)) {
        return;
    }

    set_role(own, &reply->own, RAFT_FOLLOWER, request->term, request->from);
    if (reply->is_exact && !shown_may_have(rules, member, request->previous)) {
        shown_explain_predecessor(rules, member);
    } else if (request->term == own->status.term) {
        note_misleading_commit(rules, member, reply);
        note_change_of_log(rules, member, reply);
        raft_index commit = rules_min(request->commit, reply->own.last.index);
        own->status.commit = (int64_t)rules_max((raft_index)own->status.commit, commit);
        own->known_commit = rules_max(own->known_commit, commit);
    }

    shown_explain_refill(rules, member);
    bool has_only_failed_sync = own->failed_sync_moment > reply->first_arrival_moment &&
                                own->synced_moment < reply->first_arrival_moment;
    bool is_new = shown_has_entries(request) && reply->own.last.index > own->acknowledged_index;
    if (has_only_failed_sync && is_new && reply->is_exact && rules->shown->options.needs_syncs) {
        shown_explain_failed_sync(rules, member);
    }
    own->acknowledged_index = rules_max(own->acknowledged_index, reply->own.last.index);

    /* Some servers accept a heartbeat without looking at their log, or before the entries are durable. */
    shown_image_confirm_log(rules, member, request->previous);
    if (shown_has_entries(request) && reply->own.last.index > request->previous.index) {
        shown_image_add_log(rules, member, &reply->own, request->term, reply->own.last);
    }
    shown_image_add_term(rules, &reply->own, request->term, true);
}

static void see_rejection(struct check_rules *rules, struct rules_member *member,
                          const struct check_shown_message *reply)
{
    struct shown_member *own = shown_member(rules, member->number);
    const struct check_sighting *request = &reply->request;
    if (reply->own.term != request->term) {
        return;
    }
    note_misleading_commit(rules, member, reply);

    /* A member may reject what it has compacted or committed, and cannot store anything on a failing disk. */
    const struct shown_image *image = rules->shown->image =
        shown_image_before(own, reply->first_arrival_moment);
    bool has_other_reason = request->previous.index < own->known_commit || own->is_damaged ||
                            own->heard_term > request->term || shown_image_now(own)->term > request->term;
    if (reply->is_exact && compares_logs(member) && !has_other_reason && request->previous.index > 0 &&
        rules_has(member->cluster, image->log, request->previous)) {
        shown_explain_rejection(rules, member);
    }
}

/* Works out how much of the leader's log the message may acknowledge. */
static void credit(struct check_rules *rules, const struct rules_member *member,
                   struct check_shown_message *message)
{
    bool is_accepted =
        message->own.kind == CHECK_SHOWN_APPEND_REPLY && message->own.outcome == CHECK_SHOWN_ACCEPTED;
    const struct rules_member *receiver = rules_member(rules, message->own.to);
    struct rules_term *term = NULL;
    if (receiver) {
        term = shown_led_term(rules, receiver);
    }
    if (is_accepted) {
        term = rules_term(rules, member->cluster, message->request.term);
    }
    if (!term) {
        return;
    }

    if (!is_accepted) {
        /* A faulty follower may accept entries without their predecessor, and its leader cannot tell. */
        bool answers_append = message->own.kind == CHECK_SHOWN_APPEND_REPLY &&
                              shown_is_set(&message->request) && message->request.term == term->number;
        message->request.term = term->number;
        message->highest_index = shown_most_acknowledged(rules, member, term);
        if (answers_append) {
            message->highest_index = rules_max(message->highest_index, message->request.last.index);
        }
        message->last_sent_moment = message->own.sent.moment;
    } else if (message->stated_index > message->highest_index) {
        raft_index most = rules_min(message->stated_index, shown_most_acknowledged(rules, member, term));
        message->highest_index = rules_max(message->highest_index, most);
    }
    struct rules_peer *peer = rules_peer(rules, term, member->number);
    peer->stored = rules_max(peer->stored, message->highest_index);
}

bool shown_may_acknowledge(const struct check_sighting *message)
{
    return message->kind <= CHECK_SHOWN_UNKNOWN ||
           (message->kind == CHECK_SHOWN_APPEND_REPLY && message->outcome != CHECK_SHOWN_REFUSED);
}

static void see_reply(struct check_rules *rules, struct rules_member *member,
                      const struct check_shown_message *reply)
{
    struct shown_member *own = shown_member(rules, member->number);
    bool is_of_append = reply->own.kind == CHECK_SHOWN_APPEND_REPLY;
    if (reply->own.outcome == CHECK_SHOWN_UNCERTAIN || !shown_is_set(&reply->request)) {
        return;
    }

    for (size_t slot = 0; slot < SHOWN_UNANSWERED_MAX; slot++) {
        if (own->unanswered[slot].request.sent.moment == reply->request.sent.moment) {
            own->unanswered[slot].request.sent.moment = 0;
        }
    }

    if (reply->own.outcome == CHECK_SHOWN_ACCEPTED && is_of_append) {
        see_acceptance(rules, member, reply);
    } else if (reply->own.outcome == CHECK_SHOWN_ACCEPTED) {
        see_grant(rules, member, reply);
    } else if (is_of_append) {
        see_rejection(rules, member, reply);
    }

    if (reply->own.term != 0 && reply->own.term < own->status.term) {
        own->old_term_reply = reply->own;
    }

    /* Any other term in a refusal may be the request's own, repeated. */
    if (reply->own.outcome == CHECK_SHOWN_REFUSED && reply->own.term > reply->request.term) {
        shown_image_add_term(rules, &reply->own, reply->own.term, false);
    }
    bool is_rejection = is_of_append && reply->own.term == reply->request.term;
    if (reply->own.outcome == CHECK_SHOWN_REFUSED && (is_rejection || reply->own.term > own->status.term)) {
        set_role(own, &reply->own, RAFT_FOLLOWER, reply->own.term, is_rejection * reply->own.to);
    }
}

void check_shown_sent(struct check_rules *rules, struct check_shown_message *message,
                      const struct check_shown_entries *entries)
{
    const struct check_sighting *own = &message->own;
    struct rules_member *member = shown_started_member(rules, own->from);
    struct shown_member *shown = shown_member(rules, own->from);
    assert(own->sent.moment != 0);
    assert((entries != NULL) == (own->kind == CHECK_SHOWN_APPEND));
    const struct rules_member *receiver = rules_member(rules, own->to);
    if (receiver && member->cluster != receiver->cluster) {
        return;
    }

    rules->shown->message = message;
    if (own->kind == CHECK_SHOWN_VOTE) {
        see_campaign(rules, member, own);
    } else if (own->kind == CHECK_SHOWN_PRE_VOTE && shown->status.role != RAFT_PRE_CANDIDATE) {
        set_role(shown, own, RAFT_PRE_CANDIDATE, shown->status.term, 0);
    } else if (own->kind == CHECK_SHOWN_APPEND) {
        see_append(rules, member, own, entries);
    } else if (own->kind == CHECK_SHOWN_VOTE_REPLY || own->kind == CHECK_SHOWN_APPEND_REPLY) {
        see_reply(rules, member, message);
    }
    shown_progress_see_sent(rules, member, message);
    rules->shown->message = NULL;
    rules->shown->image = NULL;

    if (shown_may_acknowledge(own)) {
        credit(rules, member, message);
    }
    if (own->kind <= CHECK_SHOWN_SNAPSHOT || own->kind == CHECK_SHOWN_APPEND) {
        shown->asking_moment = own->sent.moment;
    }
    if (own->kind >= CHECK_SHOWN_SNAPSHOT) {
        shown->status.latest = *own;
    }

    struct rules_term *led = shown_led_term(rules, member);
    if (led && own->kind == CHECK_SHOWN_UNKNOWN && shown->status.role == RAFT_LEADER) {
        member->cluster->shown->unknown_moment = own->sent.moment;
        message->own.term = led->number;
    }
}
