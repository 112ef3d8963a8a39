/* Compares what members tell clients with the state of the log.
 *
 * A reply is checked when its client has it, which can only be later than it was decided. An entry is committed here as
 * soon as a majority has acknowledged it, whether or not a leader has said so. The rules on reads are never certain,
 * because leases and stale reads are common designs. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/raft/observed/shown/state.h"

#include "sim/check/deferred.h"

/* A heartbeat may coincide with a request by chance, so one request shows no habit. */
enum { CONFIRMED_READS_MIN = 2, PROMPTED_WRITES_MIN = 3 };

static uint32_t listed_count(const struct check_shown_write *write)
{
    return (uint32_t)rules_min(write->entry_count, CHECK_WRITE_ENTRIES_MAX);
}

static bool may_be_committed(const struct rules_cluster *cluster, struct rules_place entry)
{
    return !rules_has(cluster, entry, entry) || rules_may_be_committed(cluster, entry, UINT64_MAX);
}

bool shown_is_committed(const struct rules_cluster *cluster, const struct check_shown_write *write)
{
    for (uint32_t slot = 0; slot < listed_count(write); slot++) {
        if (may_be_committed(cluster, write->entries[slot])) {
            return true;
        }
    }
    return write->entry_count > CHECK_WRITE_ENTRIES_MAX;
}

bool shown_is_lost(const struct rules_cluster *cluster, const struct check_shown_write *write)
{
    const struct rules_term *newest = cluster->shown->newest;
    for (uint32_t slot = 0; newest && slot < listed_count(write); slot++) {
        if (!rules_lacks(cluster, newest->known, write->entries[slot])) {
            return false;
        }
    }
    return newest && write->is_distinctive && write->entry_count <= CHECK_WRITE_ENTRIES_MAX;
}

/* Returns false if messages that were not understood may have carried or committed the write. */
static bool can_follow(const struct rules_member *member, const struct check_shown_write *write)
{
    const struct rules_cluster *cluster = member->cluster;
    if (write->cluster_id != cluster->id || cluster->shown->logs_doubt || !cluster->shown->newest) {
        return false;
    }
    return write->is_distinctive && cluster->shown->unknown_moment < write->first_moment;
}

/* --- writes --- */

/* A leader that answers early does so for most writes, and waits for no follower. A wrong count always follows a reply. */
static enum check_shown_rule rule_of_reply(struct check_rules *rules, const struct rules_term *term,
                                           uint32_t from_moment)
{
    const struct shown_run *run = rules->shown;
    bool is_rare = run->committed_reply_count > run->early_reply_count;
    bool always_waits = run->unprompted_reply_count == 0 && run->prompted_reply_count >= PROMPTED_WRITES_MIN;
    if (term->shown->reply_moment > from_moment && (is_rare || always_waits)) {
        return CHECK_RULE_TOO_FEW_COPIES;
    }
    return CHECK_RULE_EARLY_REPLY;
}

static void say_early_or_miscounted(struct check_breach *breach)
{
    shown_say(breach, " Either it answers before it commits, or it counts copies wrongly.");
    shown_add_alternative(breach, CHECK_RULE_EARLY_REPLY);
    shown_add_alternative(breach, CHECK_RULE_TOO_FEW_COPIES);
}

void check_shown_requested(struct check_rules *rules, struct check_shown_write *write)
{
    write->first_moment = ++rules->moment;
    for (const struct rules_cluster *cluster = rules->clusters; cluster; cluster = cluster->next) {
        if (cluster->id == write->cluster_id && cluster->shown->newest) {
            write->log_before =
                (struct rules_place){cluster->shown->newest->known.index, cluster->shown->newest->number};
        }
    }
}

/* The value may travel in a form that is not recognised. But then some entry must have been committed since the request, so
 * the breach is only certain without one. */
static void check_uncarried_write(struct check_rules *rules, const struct rules_member *member,
                                  const struct check_shown_write *write)
{
    struct rules_term *term = shown_led_term(rules, member);
    if (!term || shown_member(rules, member->number)->status.role != RAFT_LEADER ||
        term != member->cluster->shown->newest) {
        return;
    }

    struct rules_question question = {term, RULES_CONFIRMED, write->first_moment, rules_leader_log(term),
                                      term->floor};
    bool has_quorum = rules_count(member->cluster, question).is_quorum;
    if (write->log_before.term == term->number) {
        has_quorum &= rules_count_stored(member->cluster, term, write->log_before.index + 1).is_quorum;
    }

    rules->shown->early_reply_count += !has_quorum;
    struct check_breach *breach =
        shown_breach(rules, member, rule_of_reply(rules, term, write->first_moment), term->number);
    breach->is_certain = !has_quorum;
    shown_say(breach, "m%" PRIu32 ", leader of term %" PRIu64 ", acknowledged the write of %s before ",
              member->number, term->number, write->value);
    if (has_quorum) {
        shown_say(breach, "that value had been seen in any message.");
    } else {
        shown_say(breach, "any message had carried it, and before a majority had acknowledged any entry "
                          "since the request.");
    }
    if (term->shown->reply_moment > write->first_moment) {
        say_early_or_miscounted(breach);
    }
    shown_cite(breach, &term->shown->latest);
}

static void explain_leader_reply(struct check_rules *rules, const struct rules_member *member,
                                 struct rules_term *term, const struct check_shown_write *write,
                                 uint32_t slot)
{
    struct rules_place entry = write->entries[slot];
    if (entry.term < term->number && rules_count_stored(member->cluster, term, entry.index).is_quorum) {
        shown_explain_commit(rules, member, term, entry, true);
        return;
    }

    rules->shown->early_reply_count++;
    enum check_shown_rule rule = rule_of_reply(rules, term, write->carriers[slot].sent.moment);
    if (rules_count_stored(member->cluster, term, entry.index).count > 1 || entry.term < term->number) {
        rule = CHECK_RULE_TOO_FEW_COPIES;
    }
    struct check_breach *breach = shown_breach(rules, member, rule, term->number);
    breach->index = entry.index;
    shown_say(breach, "m%" PRIu32 ", leader of term %" PRIu64 ", acknowledged the write of %s, %s,",
              member->number, term->number, write->value, shown_entry(rules, entry).text);
    shown_cite(breach, &write->carriers[slot]);
    shown_say_copies(rules, breach, member->cluster, term, entry.index);
    say_early_or_miscounted(breach);
}

/* Between sending the entry and the reply. */
static bool has_met_higher_term(const struct shown_term *term, const struct check_sighting *carrier,
                                const struct check_shown_call *call)
{
    const struct check_stamp stamps[] = {term->objected, term->challenged};
    for (size_t slot = 0; slot < 2; slot++) {
        if (stamps[slot].moment > carrier->sent.moment && stamps[slot].time_ns <= call->answered.time_ns) {
            return true;
        }
    }
    return false;
}

static void explain_write(struct check_rules *rules, const struct rules_member *member,
                          const struct check_shown_write *write, uint32_t slot)
{
    const struct shown_member *own = shown_member(rules, member->number);
    struct rules_place entry = write->entries[slot];
    struct rules_term *led = shown_led_term(rules, member);
    const struct shown_replacement *replacement = shown_find_replacement(own, entry.index);
    bool is_replaced = replacement && rules_has(member->cluster, replacement->log, entry);
    if (led && own->heard_term <= led->number &&
        !has_met_higher_term(led->shown, &write->carriers[slot], rules->shown->call) &&
        rules_has(member->cluster, rules_leader_log(led), entry)) {
        explain_leader_reply(rules, member, led, write, slot);
        return;
    }

    /* A snapshot removes entries without a replacement, so what the member has acknowledged since counts too. */
    const struct shown_image *image = shown_image_now(own);
    struct rules_place other = rules_entry_at(member->cluster, own->tip, entry.index);
    bool has_accepted = is_replaced || rules_has(member->cluster, image->log, other);
    bool has_other = has_accepted && rules_has(member->cluster, member->cluster->committed, other);
    if (!has_other) {
        struct check_breach *breach = shown_breach(rules, member, CHECK_RULE_UNCOMMITTED_APPLIED,
                                                   rules_max(own->heard_term, entry.term));
        shown_say(
            breach,
            "m%" PRIu32
            " has met a higher term, but acknowledged the write of %s, %s, which no majority has committed.",
            member->number, write->value, shown_entry(rules, entry).text);
        if (led && own->heard_term <= led->number) {
            shown_cite(breach, &led->shown->objection);
            shown_cite(breach, &led->shown->challenge);
            shown_say(breach,
                      " Either it applies that entry, or it answers with success when it steps down.");
            shown_add_alternative(breach, CHECK_RULE_EARLY_REPLY);
        }
        shown_cite(breach, &write->carriers[slot]);
        shown_say_application(rules, breach, member, entry);
        return;
    }

    struct check_breach *breach = shown_breach(rules, member, CHECK_RULE_OTHER_ENTRY, own->status.term);
    shown_say(breach,
              "m%" PRIu32 " acknowledged the write of %s, %s, although it had accepted one of term %" PRIu64
              " at that index. Either it answers by the index alone, or it has kept the old entry.",
              member->number, write->value, shown_entry(rules, entry).text, other.term);
    shown_add_alternative(breach, CHECK_RULE_LOG_DIFFERS);
    shown_cite(breach, &write->carriers[slot]);
    if (is_replaced) {
        shown_cite_exchange(breach, &replacement->exchange);
    } else {
        shown_cite(breach, &image->log_proof);
    }
}

/* Returns the slot of the last entry that the member has logged itself, or CHECK_WRITE_ENTRIES_MAX. */
static uint32_t find_own_entry(const struct rules_member *member, const struct check_shown_write *write)
{
    for (uint32_t slot = listed_count(write); slot-- > 0;) {
        const struct rules_term *term = rules_find_term(member->cluster, write->entries[slot].term);
        if (term && term->leader == member->number) {
            return slot;
        }
    }
    return CHECK_WRITE_ENTRIES_MAX;
}

/* A member that has forwarded the write may only repeat what the leader has said, so it is not blamed. */
void check_shown_wrote(struct check_rules *rules, const struct check_shown_call *call,
                       const struct check_shown_write *write)
{
    const struct rules_member *member = shown_started_member(rules, call->member);
    bool has_restarted = call->began.incarnation != shown_member(rules, call->member)->incarnation;
    if (has_restarted || !can_follow(member, write)) {
        return;
    }

    uint32_t slot = find_own_entry(member, write);
    struct rules_term *led = shown_led_term(rules, member);
    rules->shown->call = call;
    rules->shown->write = write;
    check_examined(rules->check, CHECK_COMMIT);
    if (led && shown_member(rules, call->member)->status.term == led->number) {
        bool is_prompted = led->shown->reply_moment > call->began.moment;
        rules->shown->prompted_reply_count += is_prompted;
        rules->shown->unprompted_reply_count += !is_prompted;
    }

    if (write->entry_count == 0) {
        check_uncarried_write(rules, member, write);
    } else if (slot < CHECK_WRITE_ENTRIES_MAX && !shown_is_committed(member->cluster, write)) {
        explain_write(rules, member, write, slot);
    } else if (write->entry_count == 1 && slot == 0 && led && write->entries[0].term == led->number) {
        shown_count_own_copy(rules, member, led, write->entries[0].index);
    }
    rules->shown->committed_reply_count +=
        write->entry_count > 0 && shown_is_committed(member->cluster, write);
    rules->shown->call = NULL;
    rules->shown->write = NULL;
}

/* --- reads --- */

static void check_value(struct check_rules *rules, const struct rules_member *member,
                        const struct check_shown_write *write)
{
    if (!can_follow(member, write) || write->entry_count == 0 || shown_is_committed(member->cluster, write)) {
        return;
    }

    uint32_t slot = listed_count(write) - 1;
    struct check_breach *breach = shown_breach(rules, member, CHECK_RULE_UNCOMMITTED_APPLIED,
                                               shown_member(rules, member->number)->status.term);
    breach->is_certain = false;
    shown_say(breach, "m%" PRIu32 " returned %s to a read, although no majority had committed its %s.",
              member->number, write->value, shown_entry(rules, write->entries[slot]).text);
    shown_cite(breach, &write->carriers[slot]);
    shown_say_application(rules, breach, member, write->entries[slot]);
}

static void check_follower_read(struct check_rules *rules, const struct rules_member *member,
                                const struct check_shown_call *call)
{
    const struct shown_member *own = shown_member(rules, member->number);
    if (own->unelected_moment == 0 || own->unelected_moment > call->began.moment ||
        own->asking_moment > call->began.moment) {
        return;
    }

    struct check_breach *breach = shown_breach(rules, member, CHECK_RULE_FOLLOWER_READ, own->status.term);
    shown_say(breach,
              "m%" PRIu32
              " answered the read of %s from its own copy: it did not lead, and asked no other member.",
              member->number, call->key);
    shown_cite(breach, &own->status.latest);
}

static const struct shown_exchange *find_last_confirmation(const struct rules_cluster *cluster,
                                                           const struct rules_term *term)
{
    const struct rules_peer *best = NULL;
    for (const struct rules_peer *peer = term->peers; peer; peer = peer->next) {
        struct rules_question question = {term, RULES_CONFIRMED, peer->confirmed_moment,
                                          rules_leader_log(term), term->floor};
        bool is_better =
            peer->confirmed_moment > 0 && (!best || peer->confirmed_moment > best->confirmed_moment);
        if (is_better && rules_count(cluster, question).is_quorum) {
            best = peer;
        }
    }

    if (!best || !shown_is_set(&best->shown->confirmed.request)) {
        return NULL;
    }
    return &best->shown->confirmed;
}

/* Whether a refusal with a higher term has answered a heartbeat that followed the request, in time for the reply. */
static bool was_told(const struct rules_term *term, const struct check_shown_call *call)
{
    for (const struct rules_peer *peer = term->peers; peer; peer = peer->next) {
        if (peer->shown && peer->shown->objected_moment > call->began.moment) {
            return shown_is_set(&term->shown->objection) &&
                   term->shown->objected.time_ns <= call->answered.time_ns;
        }
    }
    return false;
}

/* A server that has confirmed all its other reads must have taken something else for the confirmation of this one. */
static void explain_deposed_read(struct check_rules *rules, const struct rules_member *member,
                                 struct rules_term *term, const struct check_shown_call *call)
{
    const struct rules_term *newest = member->cluster->shown->newest;
    const struct check_sighting *objection = &term->shown->objection;
    bool usually_confirms = rules->shown->confirmed_read_count >= CONFIRMED_READS_MIN &&
                            rules->shown->unconfirmed_read_count == 0;
    bool has_ignored_term = usually_confirms && was_told(term, call);
    enum check_shown_rule rule = CHECK_RULE_UNCONFIRMED_READ;
    if (has_ignored_term) {
        rule = CHECK_RULE_HIGHER_TERM_IGNORED;
    }

    struct check_breach *breach = shown_breach(rules, member, rule, term->number);
    breach->index = term->shown->commit;
    shown_say(breach,
              "m%" PRIu32 " led term %" PRIu64
              ", and answered the read of %s, although no majority had accepted a "
              "heartbeat that it sent after the request. m%" PRIu64 " has led term %" PRIu64 " since %s.",
              member->number, term->number, call->key, newest->leader, newest->number,
              shown_time(newest->shown->first.sent.time_ns).text);
    shown_cite(breach, &newest->shown->first);
    if (was_told(term, call)) {
        shown_say(breach, " The reply that it had got from m%" PRIu32 " was of term %" PRIu64 ".",
                  objection->from, objection->term);
        shown_cite(breach, objection);
    }
    if (has_ignored_term) { /* No message shows whether the member has stepped down. */
        shown_say(breach, " Either it ignores that term, or it answers after it has stepped down.");
        shown_add_alternative(breach, CHECK_RULE_FOLLOWER_READ);
        return;
    }

    const struct shown_exchange *last = find_last_confirmation(member->cluster, term);
    if (!last || last->request.sent.time_ns > call->answered.time_ns) {
        return;
    }
    shown_say(breach, " The last heartbeat that a majority accepted was %s old.",
              shown_time(call->answered.time_ns - last->request.sent.time_ns).text);
    shown_cite_exchange(breach, last);
    if (usually_confirms && term->shown->reply_moment > call->began.moment) {
        shown_say(breach, " Either it counts a reply to an earlier heartbeat, or it needs too few.");
    } else if (usually_confirms) {
        shown_say(breach, " A majority had confirmed its other reads, so either it needs too few replies, or "
                          "it stops waiting.");
    } else {
        shown_say(breach, " Either it does not confirm its leadership, or its lease is too long.");
    }
}

/* Returns the end of the log with which the term's leader has asked for votes, or no entry if that is not known. */
static struct rules_place log_at_election(struct check_rules *rules, struct rules_term *term)
{
    if (!term || term->leader == RAFT_NONE || shown_term(rules, term)->is_contested) {
        return (struct rules_place){0};
    }

    struct rules_place log = shown_peer(rules, term, (uint32_t)term->leader)->campaign.last;
    if (log.term >= term->number) {
        return (struct rules_place){0};
    }
    return log;
}

/* No append may have shown where a term's entries begin. They still extend the log with which its leader was elected. */
static struct rules_place leader_entry_at(struct check_rules *rules, const struct rules_cluster *cluster,
                                          struct rules_term *term, raft_index index)
{
    struct rules_place entry = rules_entry_at(cluster, rules_leader_log(term), index);
    while (entry.term == RULES_UNKNOWN_TERM) {
        struct rules_place log = log_at_election(rules, term);
        if (log.index < index) {
            break;
        }
        entry = rules_entry_at(cluster, log, index);
        term = rules_find_term(cluster, log.term);
    }
    return entry;
}

/* The messages must show that the leader was behind: its own log has a committed entry beyond its commit index. */
static void check_early_read(struct check_rules *rules, const struct rules_member *member,
                             struct rules_term *term, const struct check_shown_call *call)
{
    const struct rules_cluster *cluster = member->cluster;
    struct rules_place next = leader_entry_at(rules, cluster, term, term->shown->commit + 1);
    struct rules_place inherited = log_at_election(rules, term);
    raft_index first_index = term->first_index;
    if (first_index == 0 && inherited.index > 0) {
        first_index = inherited.index + 1;
    }

    bool has_own_commit = first_index != 0 && rules_count_stored(cluster, term, first_index).is_quorum;
    if (has_own_commit || next.term == RULES_UNKNOWN_TERM || next.term >= term->number ||
        !rules_may_be_committed(cluster, next, UINT64_MAX)) {
        return;
    }

    struct check_breach *breach = shown_breach(rules, member, CHECK_RULE_EARLY_READ, term->number);
    breach->index = term->shown->commit;
    shown_say(breach,
              "m%" PRIu32 " answered the read of %s before it had committed an entry of its term %" PRIu64
              ".",
              member->number, call->key, term->number);
    if (cluster->committed.index > 0) { /* Otherwise the messages may just lack that index. */
        shown_say(breach, " Its commit index was %" PRId64 ", but an",
                  shown_index(rules, term->shown->commit));
    } else {
        shown_say(breach, " An");
    }
    shown_say(breach, " earlier leader had committed %s.", shown_entry(rules, next).text);
    shown_cite(breach, &term->shown->first);
    shown_cite(breach, &term->shown->latest);
}

/* A later leader's append has reached the member, which may have handled it before or after the read. */
static void explain_superseded_read(struct check_rules *rules, const struct rules_member *member,
                                    const struct rules_term *term, const struct check_shown_call *call)
{
    const struct shown_member *own = shown_member(rules, member->number);
    bool may_have_forwarded =
        own->asking_moment > call->began.moment && own->asking_moment != term->shown->latest.sent.moment;
    /* A server that has confirmed all other reads may pass them through its log, and have applied a wrong entry. */
    bool has_follower_reads = rules->shown->rule_counts[CHECK_RULE_FOLLOWER_READ] > 0;
    bool may_log_reads = !has_follower_reads && rules->shown->unconfirmed_read_count == 0;
    if (may_have_forwarded || may_log_reads) {
        return;
    }

    enum check_shown_rule rule = CHECK_RULE_UNCONFIRMED_READ;
    if (has_follower_reads) {
        rule = CHECK_RULE_FOLLOWER_READ;
    }

    const struct rules_term *newest = member->cluster->shown->newest;
    struct check_breach *breach = shown_breach(rules, member, rule, term->number);
    breach->index = term->shown->commit;
    shown_say(breach,
              "m%" PRIu32 " led term %" PRIu64
              ", and answered the read of %s, although no majority had accepted a "
              "heartbeat that it sent after the request. m%" PRIu64 " has led term %" PRIu64 " since %s. "
              "Either it does not confirm its leadership, or it answers as a follower.",
              member->number, term->number, call->key, newest->leader, newest->number,
              shown_time(newest->shown->first.sent.time_ns).text);
    shown_add_alternative(breach, CHECK_RULE_UNCONFIRMED_READ);
    shown_add_alternative(breach, CHECK_RULE_FOLLOWER_READ);
    shown_cite(breach, &term->shown->latest);
    shown_cite(breach, &newest->shown->first);
}

static void check_leader_read(struct check_rules *rules, const struct rules_member *member,
                              const struct check_shown_call *call)
{
    const struct shown_member *own = shown_member(rules, member->number);
    struct rules_term *term = shown_led_term(rules, member);
    bool has_followed = own->unelected_moment != 0 && own->unelected_moment < call->began.moment;
    if (!term || own->campaign_term > term->number || has_followed || term->shown->is_contested) {
        return;
    }

    struct rules_question question = {term, RULES_CONFIRMED, call->began.moment, rules_leader_log(term),
                                      term->floor};
    bool is_confirmed = rules_count(member->cluster, question).is_quorum;
    if (own->heard_term > term->number) {
        if (!is_confirmed) {
            explain_superseded_read(rules, member, term, call);
        }
        return;
    }

    check_early_read(rules, member, term, call);
    if (is_confirmed) {
        rules->shown->confirmed_read_count++;
    } else if (member->cluster->shown->newest->number > term->number) {
        explain_deposed_read(rules, member, term, call);
    } else if (!was_told(term, call)) {
        rules->shown->unconfirmed_read_count++;
    }
}

void check_shown_read(struct check_rules *rules, const struct check_shown_call *call,
                      const struct check_shown_write *write)
{
    const struct rules_member *member = shown_started_member(rules, call->member);
    if (call->began.incarnation != shown_member(rules, call->member)->incarnation ||
        !member->cluster->shown->newest) {
        return;
    }

    rules->shown->call = call;
    if (!call->may_be_stale) {
        check_follower_read(rules, member, call);
        check_leader_read(rules, member, call);
    }
    if (write) {
        check_value(rules, member, write);
    }
    rules->shown->call = NULL;
}

/* --- the witness --- */

static void check_repetition(struct check_rules *rules, const struct rules_cluster *cluster,
                             const struct check_shown_write *write)
{
    const struct rules_place log = cluster->shown->newest->known;
    uint32_t first = CHECK_WRITE_ENTRIES_MAX;
    for (uint32_t slot = 0; write->attempt_count == 1 && slot < listed_count(write); slot++) {
        const struct rules_term *term = rules_find_term(cluster, write->entries[slot].term);
        if (!rules_has(cluster, log, write->entries[slot]) || term->leader == RAFT_NONE) {
            continue;
        }
        if (first == CHECK_WRITE_ENTRIES_MAX) {
            first = slot;
            continue;
        }

        struct check_breach *breach = shown_breach(rules, shown_started_member(rules, (uint32_t)term->leader),
                                                   CHECK_RULE_COMMAND_TWICE, term->number);
        shown_say(breach,
                  "m%" PRIu64
                  " logged the write of %s as %s, although the log had it as %s, and its client had sent "
                  "it once.",
                  term->leader, write->value, shown_entry(rules, write->entries[slot]).text,
                  shown_entry(rules, write->entries[first]).text);
        shown_cite(breach, &write->carriers[first]);
        shown_cite(breach, &write->carriers[slot]);
        return;
    }
}

/* A member that has applied another entry at the write's index will never apply the write. */
static void check_missed_write(struct check_rules *rules, const struct rules_member *member,
                               const struct check_shown_write *write)
{
    for (uint32_t slot = 0; slot < listed_count(write); slot++) {
        struct rules_place entry = write->entries[slot];
        const struct shown_replacement *replacement =
            shown_find_replacement(shown_member(rules, member->number), entry.index);
        if (!replacement || !may_be_committed(member->cluster, entry) ||
            replacement->exchange.reply.sent.moment > rules->shown->call->answered.moment) {
            continue;
        }

        struct rules_place old = rules_entry_at(member->cluster, replacement->log, entry.index);
        if (old.term != entry.term && old.term != RULES_UNKNOWN_TERM) {
            struct check_breach *breach =
                shown_breach(rules, member, CHECK_RULE_UNCOMMITTED_APPLIED, entry.term);
            breach->is_certain = false;
            shown_say(breach,
                      "m%" PRIu32
                      "'s answer lacks the write of %s, %s. At that index it once had an entry of term "
                      "%" PRIu64 ", which was never committed.",
                      member->number, write->value, shown_entry(rules, entry).text, old.term);
            shown_say_application(rules, breach, member, old);
            return;
        }
    }
}

void shown_explain_witness(struct check_rules *rules, const struct check_shown_failure *failure)
{
    const struct rules_member *reader = shown_started_member(rules, failure->reads[0]->member);
    rules->shown->call = failure->reads[0];
    for (uint32_t slot = 0; slot < failure->write_count; slot++) {
        const struct check_shown_write *write = failure->writes[slot];
        if (can_follow(reader, write)) {
            check_repetition(rules, reader->cluster, write);
        }
        if (can_follow(reader, write) && write == failure->missed) {
            check_missed_write(rules, reader, write);
        }
    }
    rules->shown->call = NULL;
}
