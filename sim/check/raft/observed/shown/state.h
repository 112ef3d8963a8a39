/* What the rules know about a run without a write-ahead log. ../state.h has the tree of logs and the quorums.
 *
 * A member may compute a message long before it writes it, and handle one long after it has arrived. So the rules keep two
 * bounds on each member, and a delay can only widen them:
 *
 *     the least that it has     Its *image*: the term and the entries that its own messages have shown. A reply is compared
 *                               only with the image from before the request arrived (images.c).
 *     the most that it can have Its *offers*: the entries that have ever reached it (offers.c).
 *
 * An arrival therefore only ever excuses a member: it entitles a leader, extends the offers, or shortens the image's log,
 * which the sender may have truncated.
 *
 * Every rule concerns one member's own conduct, so a breach blames no victim. What follows from a breach is kept from
 * causing others: the culprit's image is forgotten, and once two logs disagree about one entry, no rule compares logs. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_RAFT_OBSERVED_SHOWN_STATE_H
#define SIM_CHECK_RAFT_OBSERVED_SHOWN_STATE_H

#include "sim/check/raft/observed/shown/shown.h"
#include "sim/check/raft/observed/state.h"

enum { SHOWN_IMAGES_MAX = 8, SHOWN_RANGES_MAX = 4, SHOWN_REPLACEMENTS_MAX = 16, SHOWN_UNANSWERED_MAX = 32 };

#define SHOWN_TWO_LEADERS "logs were not compared once a term could have had two leaders"

struct shown_image {
    uint32_t moment; /* From which it holds. */
    raft_term term;
    struct check_sighting term_proof;
    raft_term durable_term; /* The part of `term` that must survive a restart. */
    struct check_sighting durable_proof;
    struct rules_place log;          /* Acknowledged, or counted by the member as leader, and so durable. */
    struct rules_place acknowledged; /* The same, before later leaders have shortened it. */
    raft_term log_term;              /* In which that happened. */
    struct check_sighting log_proof;
    uint32_t log_incarnation; /* The last in which the member has shown that it still has this log, */
    bool is_log_confirmed;    /* and whether it has done so at all. */
};

struct shown_range {
    raft_index first;
    raft_index last;
};

/* An acknowledgement, with its request. */
struct shown_exchange {
    struct check_sighting request;
    struct check_sighting reply;
};

/* One member in one term. */
struct shown_peer {
    struct check_sighting campaign; /* The peer's first request for votes. */
    struct check_sighting ballot;   /* The peer's first grant. */
    uint32_t ballot_epoch;
    uint64_t asked_by;                           /* The candidates whose requests have reached it. */
    struct check_sighting grant;                 /* The last that has arrived. */
    struct check_sighting refusal;               /* The peer's last refusal of a vote that has arrived. */
    uint32_t grant_count;                        /* The peer's grants that have arrived. */
    uint64_t granted_to;                         /* The candidates that they have reached. */
    struct shown_range offers[SHOWN_RANGES_MAX]; /* The offers of this term's entries, from any leader. */
    uint32_t offer_count;
    raft_index reach;              /* The highest end of this leader's appends that have arrived. */
    struct shown_exchange matched; /* What has last raised `match`. */
    struct shown_exchange confirmed;
    struct check_sighting prompt_acknowledgement; /* The highest that was certain, and came in time. */
    uint32_t objected_moment; /* Like `confirmed_moment`, for a refusal with a higher term. */
};

struct shown_term {
    struct check_sighting first; /* The first of the leader's appends. */
    struct check_sighting latest;
    struct check_sighting first_entry; /* The message that has first shown where its entries begin. */
    uint32_t epoch;                    /* The leader's epoch. */
    raft_index commit;                 /* The highest that its leader has announced. */
    bool is_contested;                 /* The term has had two leaders, so its counts mean nothing. */
    uint32_t reply_moment;             /* When a reply to an append has last arrived. */
    struct shown_exchange
        old_reply; /* The last acknowledgement of an older term that has arrived in this one. */
    struct check_sighting objection; /* The first refusal with a higher term that has arrived, */
    struct check_stamp objected;     /* and when it did. */
    struct check_sighting
        completing; /* The acknowledgement that first gave a majority to an entry beyond `commit`, */
    struct check_stamp completed;    /* and when it arrived. */
    uint32_t objection_count;        /* The refusals that have come promptly. */
    struct check_sighting challenge; /* Likewise, the first request for votes in a higher term. */
    struct check_stamp challenged;
    bool was_silent; /* The candidate had answered the leader's last messages. */
};

struct shown_cluster {
    bool has_leader;          /* Ever. */
    const char *logs_doubt;   /* Why logs are no longer compared, or NULL. */
    raft_term forgotten_term; /* A member has lost its votes up to this term, so each may be won again. */
    raft_index highest_index; /* The highest of all entries. */
    uint32_t
        unknown_moment; /* When a leader has last sent an unknown message, which may have carried entries. */
    uint64_t unsure_voters;                          /* The voters that a request for a vote can settle, */
    raft_index change_indexes[RAFT_MEMBERS_MAX + 1]; /* if the candidate's log is longer than this. */
    struct rules_term *newest;                       /* The highest term with a leader. */
};

/* The member had `log`, and has then acknowledged one that lacks its entries from `first_index` on. */
struct shown_replacement {
    struct rules_place log;
    raft_index first_index;
    struct shown_exchange exchange;
    struct check_sighting misleading; /* The member's `misleading` at that time. */
    bool was_rejected;
    bool follows_restart;           /* The member had restarted with the old log. */
    uint32_t confirmed_incarnation; /* The last in which it has shown that the old entries are gone; or 0. */
};

/* Rejections in a row, of one leader's appends. */
struct shown_rejections {
    struct shown_exchange first;
    struct shown_exchange latest;
    uint32_t count;
};

/* Rounds in a row in which a snapshot has arrived, and the member has then rejected the entries after it. */
struct shown_snapshot_rounds {
    struct check_sighting first;  /* The snapshot of the first round, */
    struct check_sighting latest; /* and of the latest. */
    struct shown_exchange rejection;
    uint32_t count;
};

struct shown_member {
    uint32_t incarnation;
    uint32_t epoch; /* Counts the losses of its state. */
    struct check_stamp started;
    bool is_damaged;                             /* In this incarnation, */
    bool has_bad_data;                           /* as is this. */
    uint32_t lossy_incarnation;                  /* The last that began with unsynced data lost. */
    struct shown_image images[SHOWN_IMAGES_MAX]; /* A ring. */
    uint32_t image_count;

    /* These only choose the words of a cause. */
    struct rules_place tip;                                        /* The end of its log, as last shown. */
    struct shown_replacement replacements[SHOWN_REPLACEMENTS_MAX]; /* A ring. */
    uint32_t replacement_count;
    struct shown_exchange shorter; /* The last accepted append that ended within its acknowledged log. */
    struct shown_exchange
        unanswered[SHOWN_UNANSWERED_MAX]; /* A ring of the last appends; unset once answered. */
    uint32_t arrival_count;
    uint32_t tip_incarnation;       /* In which an append has last changed `tip`. */
    struct shown_exchange repeated; /* The last with entries that it had acknowledged before. */
    /* The last append whose commit index covered entries of `tip` that the sender's log lacks. */
    struct check_sighting misleading;
    bool was_misleading_rejected;
    raft_index known_commit;                /* The highest that it has accepted or announced. */
    raft_index acknowledged_index;          /* The highest ever. */
    char storage[CHECK_STORAGE_TEXT_BYTES]; /* See struct check_shown_start. */
    bool has_snapshot;                      /* One may have reached it. */

    /* The remaining fields describe this incarnation. */
    struct check_shown_status status;
    uint32_t unelected_moment;            /* Since which it cannot have led; 0 if it may lead. */
    struct check_sighting old_term_reply; /* The member's last reply with a lower term than it had shown. */
    uint64_t queried; /* The members that an unknown message of it has reached since it last began to lead, */
    uint64_t may_have_voted; /* and those of them that have sent it one, or an uncertain vote, since. */
    uint32_t asking_moment;  /* When it has last sent anything but a reply of Raft or a request for a vote. */
    raft_term campaign_term; /* The highest. */
    raft_term led_term;      /* Likewise. */
    raft_term heard_term;    /* The highest of the appends that have arrived. */
    struct shown_exchange old_grant; /* The last vote that has reached it during a later campaign, */
    uint32_t old_grant_moment;       /* and when. */
    struct rules_place claimed;      /* In its last request for votes, */
    uint32_t claim_moment;           /* and when. */
    struct check_stamp timer;        /* The last reason to restart its election timer. */
    uint32_t refusal_count;          /* The votes refused since then. */
    struct shown_exchange refusal;
    struct shown_exchange withheld; /* The last vote that it has refused without a visible reason, */
    uint32_t withheld_count;        /* and the number of terms in a row with one. */
    struct check_stamp leader_heard;
    struct shown_rejections rejections;
    struct check_sighting snapshot; /* The last to arrive, until the member rejects what follows. */
    struct shown_snapshot_rounds snapshot_rounds;
    uint64_t prompt_voters; /* The members whose votes have reached it promptly in its last campaign. */
    uint64_t bulk_ns;       /* When a peer has last sent it many bytes at once. */
    uint64_t written_ns;    /* When it has last written any bytes to a peer. */
    uint32_t synced_moment, failed_sync_moment;
    struct shown_exchange
        doubted; /* Its first rejection of entries that it had acknowledged before its restart. */
};

struct shown_run {
    struct check_shown_options options;
    uint64_t event;
    struct shown_member *members[RAFT_MEMBERS_MAX + 1]; /* NULL until it has started. */
    /* What is being checked. Each may be NULL. */
    const struct check_shown_message *message;
    const struct shown_image *image; /* The sender's, with which the message is compared. */
    const struct check_shown_call *call;
    const struct check_shown_write *write;

    struct check_breach **breaches; /* In order of time. */
    uint32_t breach_count, breach_capacity;
    struct check_breach discarded; /* Takes the words of a breach that is excused. */
    uint64_t confirmed_read_count; /* The reads of leaders that a majority had confirmed since the request, */
    uint64_t unconfirmed_read_count; /* and of the newest leader without that. */
    uint32_t rule_counts[CHECK_RULE_COUNT];
    const char *excuse; /* The first that has relaxed a rule, or NULL. */
    bool has_stopped;
    uint64_t committed_reply_count;  /* The writes that were committed when their clients had the replies, */
    uint64_t early_reply_count;      /* and of the others. */
    uint64_t prompted_reply_count;   /* A leader's writes during which a follower's reply arrived, */
    uint64_t unprompted_reply_count; /* and of its others. */
    bool has_repeated_election;      /* A candidate has gone on to the next term. */
};

static inline uint64_t shown_bit(uint32_t member)
{
    assert(member >= 1 && member <= RAFT_MEMBERS_MAX);
    return UINT64_C(1) << (member - 1);
}

static inline bool shown_is_set(const struct check_sighting *message)
{
    return message->sent.moment != 0;
}

static inline bool shown_has_entries(const struct check_sighting *append)
{
    return append->last.index > append->previous.index;
}

static inline struct shown_member *shown_member(const struct check_rules *rules, uint32_t number)
{
    assert(rules->shown->members[number]);
    return rules->shown->members[number];
}

/* Returns NULL without one. */
static inline struct shown_replacement *shown_last_replacement(struct shown_member *member)
{
    if (member->replacement_count == 0) {
        return NULL;
    }
    return &member->replacements[(member->replacement_count - 1) % SHOWN_REPLACEMENTS_MAX];
}

/* --- members.c --- */

struct rules_member *shown_started_member(struct check_rules *rules, uint32_t number);
/* These create what is missing. */
struct shown_term *shown_term(struct check_rules *rules, struct rules_term *term);
struct shown_peer *shown_peer(struct check_rules *rules, struct rules_term *term, uint32_t member);
/* The latest term that the member has led in this incarnation, or NULL. */
struct rules_term *shown_led_term(const struct check_rules *rules, const struct rules_member *member);
/* The candidate's request shows that both ends of it are voters. */
void shown_see_voters(struct check_rules *rules, struct rules_cluster *cluster,
                      const struct check_sighting *request);
void shown_doubt_logs(struct check_rules *rules, struct rules_cluster *cluster, const char *why);
/* The member has lost its term, vote and log. */
void shown_forget_member(struct check_rules *rules, const struct rules_member *member);

/* --- images.c --- */

const struct shown_image *shown_image_now(const struct shown_member *member);
/* Returns an empty image if that moment is too long ago. */
const struct shown_image *shown_image_before(const struct shown_member *member, uint32_t moment);
void shown_image_restart(struct check_rules *rules, struct shown_member *member);
void shown_image_add_term(struct check_rules *rules, const struct check_sighting *proof, raft_term term,
                          bool is_durable);
void shown_image_add_log(struct check_rules *rules, const struct rules_member *member,
                         const struct check_sighting *proof, raft_term term, struct rules_place log);
/* The member has accepted an append after this entry. */
void shown_image_confirm_log(struct check_rules *rules, const struct rules_member *member,
                             struct rules_place entry);
/* A message of this term may have cut the member's log back to what it shares with `log`. */
void shown_image_cut(struct check_rules *rules, const struct rules_member *member, raft_term term,
                     struct rules_place log);

/* --- offers.c --- */

/* The entries of `log` after index `from` have reached the member. */
void shown_offer(struct check_rules *rules, const struct rules_member *member, struct rules_place log,
                 raft_index from);
/* Returns true in doubt. */
bool shown_may_have(struct check_rules *rules, const struct rules_member *member, struct rules_place entry);
/* The most that the member can have acknowledged to the leader of this term. */
raft_index shown_most_acknowledged(struct check_rules *rules, const struct rules_member *member,
                                   struct rules_term *term);

/* --- breaches.c --- */

/* Adds a certain breach by the current message or call, which is also its first proof. */
struct check_breach *shown_breach(struct check_rules *rules, const struct rules_member *member,
                                  enum check_shown_rule rule, raft_term term);
void shown_say(struct check_breach *breach, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* The messages also fit a breach of this rule. Ignores the breach's own rule. */
void shown_add_alternative(struct check_breach *breach, enum check_shown_rule rule);
/* Puts one of each breach's rules first, if only that one also fits its member's other breaches. */
void shown_settle_alternatives(struct shown_run *run);
/* Appends `describe` of the breach's rule, and of each alternative. */
void shown_list_rules(const struct check_breach *breach, const char *(*describe)(enum check_shown_rule),
                      const char *separator, char *out, size_t capacity);
/* Ignores a message that is unset, or already there. */
void shown_cite(struct check_breach *breach, const struct check_sighting *message);
void shown_cite_exchange(struct check_breach *breach, const struct shown_exchange *exchange);
/* Returns whether the member has restarted since it sent that message, and if so makes that part of the proof. */
bool shown_cite_restart(struct check_breach *breach, const struct check_sighting *earlier);
void shown_remove_breach(struct shown_run *run, uint32_t slot);
const char *shown_rule_name(enum check_shown_rule rule);
const char *shown_rule_text(enum check_shown_rule rule);
/* What a breach can lead to. */
enum shown_harm { SHOWN_WRONG_READ = 1, SHOWN_DIVERGENCE = 2, SHOWN_STANDSTILL = 4 };
/* Whether the breach can lead to one of these harms. */
bool shown_can_cause(const struct check_breach *breach, uint32_t harms);
/* CHECK_COUNT for a rule that only explains. */
enum check_judge shown_rule_checker(enum check_shown_rule rule);

/* --- text.c --- */

struct shown_words {
    char text[80];
};

int64_t shown_index(const struct check_rules *rules, raft_index index);
/* "entry 5 of term 1", or "no entry" */
struct shown_words shown_entry(const struct check_rules *rules, struct rules_place entry);
/* "17.835 s" */
struct shown_words shown_time(uint64_t time_ns);

/* --- causes.c and log_causes.c; ../state.h has more --- */

void shown_explain_own_vote(struct check_rules *rules, const struct rules_member *member,
                            struct rules_term *term);
/* The member's request for votes contradicts its image, or has an entry that never reached it. */
void shown_explain_claim(struct check_rules *rules, const struct rules_member *member, bool is_invented);
void shown_explain_rejection(struct check_rules *rules, const struct rules_member *member);
/* The member accepts an append, which may confirm that it had forgotten the entries that it has rejected. */
void shown_explain_refill(struct check_rules *rules, const struct rules_member *member);
void shown_explain_failed_sync(struct check_rules *rules, const struct rules_member *member);
void shown_explain_predecessor(struct check_rules *rules, const struct rules_member *member);
/* The current append disagrees with `original` about this entry. */
void shown_explain_other_entry(struct check_rules *rules, const struct rules_member *member,
                               struct rules_place entry, const struct check_sighting *original,
                               const char *difference);
/* Adds what the followers have acknowledged in this term. */
void shown_say_copies(struct check_rules *rules, struct check_breach *breach,
                      const struct rules_cluster *cluster, const struct rules_term *term, raft_index index);
/* Adds why the member may have taken that entry for committed, or that it had replaced the entry before a restart. */
void shown_say_application(struct check_rules *rules, struct check_breach *breach,
                           const struct rules_member *member, struct rules_place entry);
/* Returns the last replacement that has removed this index from the member's log, or NULL. */
const struct shown_replacement *shown_find_replacement(const struct shown_member *member, raft_index index);

/* --- arrivals.c --- */

/* Whether the votes that have reached the candidate may be enough, if the uncertain ones were grants. */
bool shown_may_have_won(const struct rules_member *candidate, const struct rules_term *term);

/* --- messages.c --- */

bool shown_may_acknowledge(const struct check_sighting *message);
/* The leader treats the entry as committed. If that needed its own copy, then that copy must be durable. */
void shown_count_own_copy(struct check_rules *rules, const struct rules_member *member,
                          struct rules_term *term, raft_index index);

/* --- clients.c --- */

bool shown_is_committed(const struct rules_cluster *cluster, const struct check_shown_write *write);
/* Whether the newest leader's log lacks the write, or no message has carried it. */
bool shown_is_lost(const struct rules_cluster *cluster, const struct check_shown_write *write);
/* Adds the breaches that only the witness can show. */
void shown_explain_witness(struct check_rules *rules, const struct check_shown_failure *failure);

/* --- progress.c --- */

void shown_progress_see_sent(struct check_rules *rules, const struct rules_member *member,
                             const struct check_shown_message *message);
void shown_progress_see_arrival(struct check_rules *rules, const struct rules_member *member,
                                const struct check_shown_message *message, struct check_stamp arrival);
void shown_explain_standstill(struct check_rules *rules, const struct check_shown_failure *failure);

#endif
