/* What the judges know in common: who is who, and what each member's log, disk and
 * role are. Each judge's own knowledge is a part of this with its own header. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_STATE_H
#define SIM_CHECK_STATE_H

#include "sim/check/check.h"
#include "sim/check/id_sets.h"
#include "sim/check/liveness/catchup.h"
#include "sim/check/liveness/fault_free.h"
#include "sim/check/liveness/leader_stability.h"
#include "sim/check/liveness/log_retention.h"
#include "sim/check/liveness/reply.h"
#include "sim/check/liveness/retry_rate.h"
#include "sim/check/raft/bootstrap.h"
#include "sim/check/raft/configuration.h"
#include "sim/check/raft/disk_loss.h"
#include "sim/check/raft/election.h"
#include "sim/check/raft/lineage.h"
#include "sim/check/raft/membership.h"
#include "sim/check/raft/sticky.h"
#include "sim/check/service/history.h"
#include "sim/check/service/lease.h"
#include "sim/check/service/lock.h"
#include "sim/check/service/overheard.h"
#include "sim/check/service/service.h"
#include "sim/check/service/store.h"
#include "sim/check/service/watch.h"
#include "sim/check/table.h"

enum {
    CHECK_VOTES_KEPT = 16, /* Promised votes remembered for each member id. */
    CHECK_TEXTS = 4,       /* Names under way in one sentence. */
};

struct check_vote_record {
    raft_term term;
    raft_id vote;
};

/* A member id within a cluster: what was promised under it holds for ever, on
 * whichever machine and disk it comes back. */
struct check_identity {
    raft_id id;
    uint32_t machine;                                 /* Who is it now; 0 nobody (yet, or any more). */
    uint32_t was_machine;                             /* Who was it last; 0 nobody ever. */
    bool is_wiped;                                    /* Its directory was deleted: nobody is it any more. */
    bool is_restored;                                 /* It has begun from a backup. */
    raft_term promised_term;                          /* Highest in which it voted or acknowledged. */
    bool has_lost;                                    /* What its disk held, to a fault that no core withstands: */
    struct check_tip lost;                            /* the log up to here. */
    struct check_vote_record votes[CHECK_VOTES_KEPT]; /* Promised, by term modulo the size. */
    raft_term handed[CHECK_VOTES_KEPT];               /* Terms that a leader asked it to lead, likewise. */
    uint32_t dismissals;                              /* Requests to take it out. */
    raft_term match_term;                             /* The leader's that match is about. */
    raft_index match;
    int64_t serialized_revision;     /* Newest that it answered a serializable read with, */
    uint64_t serialized_ns;          /* then, */
    uint32_t serialized_incarnation; /* in this life. */
    raft_index applied_change;       /* The newest change of membership that it has applied, in any incarnation. */
};

/* One half of a configuration, resolved. */
struct check_electorate {
    uint32_t count;
    struct check_identity *voters[RAFT_MEMBERS_MAX];
};

/* How far a leader of `term` committed. */
struct check_boundary {
    raft_term term;
    raft_index index;
};

/* People count clients from 1; the world numbers them behind all members (sim_client_number). */
static inline uint32_t check_client_number(uint32_t machine)
{
    return machine > RAFT_MEMBERS_MAX ? machine - RAFT_MEMBERS_MAX : machine;
}

struct check_cluster {
    uint64_t id;
    const struct check_quorums *quorums; /* Those of the run. */
    uint32_t slot;
    uint32_t settled_count;             /* Members whose end was told. */
    bool is_changing; /* Without CHECK_SEES_MEMBERSHIP: who votes is not known any more. */
    bool is_damaged;                    /* Something synced was lost: in a lossy world anything may follow. */
    struct check_identity **identities; /* By id. */
    uint32_t identity_count;
    uint32_t identity_capacity;
    struct check_lineage lineage;
    struct check_tip committed;        /* The longest log known to be committed. */
    struct check_boundary *boundaries; /* By term and index. */
    uint32_t boundary_count;
    uint32_t boundary_capacity;
    raft_index pruned; /* Contents of entries are dropped up to here. */
    struct check_election election;
    struct check_store store;
    struct check_history history;
    struct check_lease lease;
    struct check_bootstrap bootstrap;
    struct check_electorate founders; /* The voters it began with. */
    /* Made from another: by a backup, or by a survivor that was told to go on. */
    struct check_cluster *parent; /* NULL: it was founded. */
    bool is_restored;             /* From backups, and not each member need have had the same. */
    uint64_t begun_ns;            /* A forced one: since then. */
    bool is_inheriting;           /* Its first member has not told yet what it begins with. */
    raft_index inherited;         /* Entries up to here took effect in the parent. */
    int64_t begun_revision;       /* Of the parent's revisions it has those up to here. */
    raft_term forced_term; /* In which it was forced. A reply of a later term is its own. */
    struct check_epochs epochs;
    struct check_addresses addresses;
    struct check_alarms alarms;
    struct check_epochs led_epochs; /* As leaders first used them, each with its leader's last entry at that time. */
};

/* A machine that runs a member. */
struct check_member {
    uint32_t number;
    bool is_up;
    uint32_t incarnation;
    uint64_t started_ns;
    struct check_cluster *cluster; /* NULL until it is told. */
    struct check_identity *identity;
    /* Its Raft, in memory. */
    enum raft_role role;
    raft_term led_term; /* The last one that it came to lead. */
    raft_term term;
    raft_term voted_term;
    raft_id voted;              /* In voted_term; RAFT_NONE nobody. */
    struct check_tip voted_log; /* The end of its log as it did so; index UINT64_MAX: not known. */
    struct check_tip log;
    bool is_log_known;
    raft_index commit;
    raft_index applied;
    bool is_applied_known;
    struct check_electorate halves[2]; /* Incoming, outgoing. */
    uint64_t resigned_ns; /* As leader since then it has applied that it is no member; 0: it has not. */
    struct check_standing standing;
    struct check_heard heard;
    struct check_answered answered[RAFT_MEMBERS_MAX]; /* By id modulo the size. */
    struct check_repetition sent[RAFT_MEMBERS_MAX];   /* Likewise. */
    struct check_refusals refusals;
    struct check_weak weak;
    struct check_backing backing;
    /* Its disk: what the disk itself called durable. */
    struct check_tip disk;
    raft_index disk_cut;     /* From here on the log lost entries since (0: none), */
    raft_term disk_cut_term; /* the last of them to the leader of this term. */
    raft_term disk_term;
    raft_id disk_vote;
    bool is_power_lost; /* Since its last start. */
    bool has_disk_failed; /* Likewise. */
    struct {
        bool is_set; /* The fields above include what a restart found but has not synced; these do not. */
        struct check_tip log;
        raft_index cut;
        raft_term term;
        raft_id vote;
    } synced;
    bool is_lied_to;    /* Its drive says that syncs are done, and they are not. */
    /* Its store. */
    struct check_stream stream;
    struct check_catchup catchup;
    struct check_thrift thrift;
    uint64_t moved_ns;   /* It has heard of another leader or role, or term, then. */
    bool is_hindered;    /* By the last look, something keeps it from working. */
    uint64_t working_ns; /* It has worked without a hindrance since then; 0: it does not. */
    uint64_t leaving_ns; /* The same since it was told to stop. */
    /* The last message of a cluster not its own. */
    raft_id foreign_from;
    uint64_t foreign_cluster;
    uint64_t foreign_ns;
    bool has_options;
    struct check_options options;
    struct {
        uint64_t context;  /* A hash of that of its newest request for a read index, */
        uint64_t asked_ns; /* when it first sent that request, */
        raft_index commit; /* and the cluster's commit index then. */
        bool uses_lease;
        uint64_t configured_ns;                     /* When its configuration last changed. */
        uint64_t answered_ns[RAFT_MEMBERS_MAX + 1]; /* When each machine last answered its heartbeat. */
    } reads;
};

/* Over all options that any member has had in this run. */
struct check_extremes {
    uint64_t election_ns;           /* The longest. */
    uint64_t heartbeat_and_tick_ns; /* Likewise. */
    int64_t minimum_ttl_low_s, minimum_ttl_high_s;
};

struct check {
    struct check_options options;
    struct check_extremes extremes;
    struct check_violation violation;
    bool is_violated;
    struct check_violation known; /* Valid if muted != 0. */
    uint64_t muted;               /* Checkers that a known finding could trip. */
    bool has_disk;      /* Somebody's disk was told of: durability is judged. */
    bool has_votes;     /* Somebody voted for another: majorities are judged. */
    uint64_t armed[CHECK_COUNT];
    struct check_member **members; /* By number. */
    uint32_t member_capacity;
    struct check_cluster **clusters; /* In order of appearance; spares beyond the count. */
    uint32_t cluster_count;
    uint32_t cluster_capacity;
    struct check_calls calls;
    struct check_restraint restraint;
    struct check_questions open; /* All that members have yet to answer. */
    struct check_calm calm;
    struct check_lock lock;
    struct check_watch watch;
    char texts[CHECK_TEXTS][32];
    uint32_t text;
    struct check_plan plan;
    const char *inconclusive;
    struct check_generations *generations; /* These three are NULL unless black-box checkers run. */
    struct check_clients *clients;
    struct check_peers *peers;
    struct check_limit *limits;
    uint32_t limit_count;
    uint64_t blinded;
    char damage[160]; /* The latest, or "". */
    struct check_subject subject;
    struct check_workloads *workloads; /* NULL until the first general operation that they know. */
    struct check_finding *finding;       /* The record of `violation`, */
    struct check_finding *known_finding; /* and that of `known`. */
    const struct check_continuation *continuation; /* May be NULL. */
    void (*find_cause)(void *context); /* See check_set_cause_finder. */
    void *cause_context;
    uint64_t enforced_rules; /* A bit for each enum check_shown_rule. */
    const struct wire_request *answered; /* While the history checker of a core examines its reply. */
    struct check_facts *facts;
    struct check_ledger *ledger;
    struct check_rules *rules;      /* NULL until a server's driver reports to them. */
    struct check_deferred *deferred; /* The earliest first; or NULL. */
    struct check_clocks *clocks;
    struct check_quorums *quorums; /* NULL: majorities. */
};

static inline const struct check_options *check_options_of(const struct check *check,
                                                           const struct check_member *member)
{
    return member->has_options ? &member->options : &check->options;
}

struct check_extremes check_extremes_of(const struct check_options *options);
/* By how much members disagree about a lease's TTL, since each raises it to its own minimum. */
uint64_t check_ttl_spread_ns(const struct check *check, int64_t requested_s);
/* By how much a lease may fall short of its acknowledged TTL. */
uint64_t check_lease_allowance_ns(const struct check *check, int64_t requested_s);

/* The member on machine `number`, made known. */
struct check_member *check_member_make(struct check *check, uint32_t number);
/* The same, with a cluster: a member that never said which is in cluster 0 and
 * goes by its number. */
struct check_member *check_member_join(struct check *check, uint32_t number);

static inline struct check_member *check_member(struct check *check, uint32_t number)
{
    if (number < check->member_capacity && check->members[number]) {
        return check->members[number];
    }
    return check_member_make(check, number);
}

static inline struct check_member *check_member_known(struct check *check, uint32_t number)
{
    struct check_member *member = check_member(check, number);
    return member->cluster ? member : check_member_join(check, number);
}

/* The machine is `id` of the cluster from now on. */
void check_identify(struct check_member *member, struct check_cluster *cluster, raft_id id);
void check_cluster_free(struct check_cluster *cluster);
struct check_cluster *check_cluster(struct check *check, uint64_t id);
/* A new one, even if another has this id. */
struct check_cluster *check_cluster_make(struct check *check, uint64_t id);
/* The cluster, or NULL when it was never heard of. */
struct check_cluster *check_cluster_find(const struct check *check, uint64_t id);
struct check_identity *check_identity_of(struct check_cluster *cluster, raft_id id);

static inline void check_arm(struct check *check, enum check_judge judge)
{
    check->armed[judge]++;
}

/* A broken promise of `cluster` (NULL: of none in particular). */
void check_found(struct check *check, struct check_cluster *cluster, enum check_judge judge, uint64_t now,
                 uint32_t machine, const char *format, ...) __attribute__((format(printf, 6, 7)));
/* "m3", or the hexadecimal id of who has no machine; good for one sentence. */
const char *check_name(struct check *check, const struct check_identity *identity);
const char *check_name_of(struct check *check, struct check_cluster *cluster, raft_id id);
/* "1.204 s" */
const char *check_seconds(struct check *check, uint64_t time_ns);

#endif
