/* The judges: told of everything as it happens, in true time; they change nothing.
 * Each keeps what it needs, does work in proportion to what changed, and says at
 * most one thing: the first promise that was broken, and by what. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_CHECK_H
#define SIM_CHECK_CHECK_H

#include "core/disk.h"
#include "core/member/member.h"
#include "core/raft/raft.h"
#include "core/wire/wire.h"

struct check;

/* JUDGE(NAME, "name", "what it promises"): `faultline list --checks`. */
enum check_judge {
#define JUDGE(name, text, promise) CHECK_##name,
#include "sim/check/judges.def"
#undef JUDGE
    CHECK_COUNT
};

/* Sets of checkers are bit masks. */
#define CHECK_BIT(name) (UINT64_C(1) << CHECK_##name)
#define CHECK_ALL (CHECK_BIT(COUNT) - 1)
/* A run lists these only if it has used their operations. */
#define CHECK_WORKLOAD_CHECKERS (CHECK_BIT(ISOLATION) | CHECK_BIT(LOG))

enum check_class {
    CHECK_CLASS_SAFETY,
    CHECK_CLASS_LIVENESS,
    CHECK_CLASS_TIMING, /* A heuristic whose bounds come from the built-in model. */
    CHECK_CLASS_COUNT
};

/* What a target lets the checkers observe. */
enum check_observation {
    CHECK_SEES_CLIENTS = 1 << 0,      /* Requests and replies at the clients. */
    CHECK_SEES_PROCESS = 1 << 1,      /* Starts, crashes and exits. */
    CHECK_SEES_EXIT_REASON = 1 << 2,  /* Why a member exited. */
    CHECK_SEES_PEER_TRAFFIC = 1 << 3, /* Raft messages decoded from sockets: late and reordered. */
    CHECK_SEES_RAFT_STATE = 1 << 4,   /* Role, term, vote and log, as they change. */
    CHECK_SEES_DISK = 1 << 5,         /* Which records are durable. */
    CHECK_SEES_APPLY = 1 << 6,        /* Applied entries and their effects on keys and leases. */
    CHECK_SEES_REQUESTS = 1 << 7,     /* Requests and replies at the members. */
    CHECK_SEES_MESSAGES = 1 << 8,     /* Raft messages, in step with the sender's state. */
    CHECK_SEES_MEMBERSHIP = 1 << 9,   /* When each membership change takes effect. */
    CHECK_SEES_TIMING = 1 << 10,      /* The built-in model's timers and costs. */
    CHECK_SEES_CONTRACT = 1 << 11,    /* Calls across faultline/core.h. */
    CHECK_SEES_USERS = 1 << 12,       /* As whom clients log in, and their changes to users and roles. */
    CHECK_SEES_SYNCS = 1 << 13,       /* The syncs of a server that guarantees to make them. */

    CHECK_SEES_BLACK_BOX = CHECK_SEES_CLIENTS | CHECK_SEES_PROCESS,
    CHECK_SEES_INTERNALS = CHECK_SEES_RAFT_STATE | CHECK_SEES_DISK | CHECK_SEES_APPLY | CHECK_SEES_REQUESTS,
    CHECK_SEES_SERVER = CHECK_SEES_BLACK_BOX | CHECK_SEES_EXIT_REASON,
    CHECK_SEES_EXTERNAL_CORE = CHECK_SEES_BLACK_BOX | CHECK_SEES_INTERNALS | CHECK_SEES_CONTRACT,
    CHECK_SEES_BUILT_IN = CHECK_SEES_SERVER | CHECK_SEES_INTERNALS | CHECK_SEES_MESSAGES |
                          CHECK_SEES_MEMBERSHIP | CHECK_SEES_TIMING,
};

struct check_info {
    const char *name;
    const char *promise;
    enum check_class kind;
    uint32_t needs;    /* enum check_observation */
    uint32_t fallback; /* What its black-box variant needs; 0 if it has none. */
};
const struct check_info *check_info(enum check_judge judge);

/* Bits: the judges that share what they know with this one, itself among them; 0 where it is
 * told of rare things only, and costs nothing that could be measured. */
uint64_t check_room(enum check_judge judge);

struct check_options {
    uint32_t members; /* Machines 1…members are members. */
    uint64_t heartbeat_ns;
    uint64_t election_ns;
    uint64_t tick_ns;
    uint32_t drift_ppm;     /* Any clock may drift this much at any time, besides what is reported. */
    uint32_t learners_max;  /* More of them no member takes in; 0: nobody says. */
    bool is_exceeded;       /* More fails than is promised: no progress. */
    bool is_lossy;          /* Synced data may be destroyed: loss is a metric. */
    bool is_sticky;         /* No vote against a leader that is heard (check_quorum). */
    bool is_patient;        /* No member campaigns before its election timeout. */
    bool is_lease_unfenced; /* etcd's own lease behaviour. */
    bool is_lease_noted;    /* What is left of long leases is written to the log. */
    uint64_t off;           /* Bits: judges that say nothing. */
    uint64_t shown;         /* Bits: judges whose findings are what the scenario is about. */
    uint64_t untold;        /* Bits: whole rooms (check_room) that are told nothing, to measure what they
                             * cost. No judge finds anything then. */
    uint32_t observations;  /* enum check_observation: what the target provides; 0 is CHECK_SEES_BUILT_IN. */
    uint64_t guarantees;    /* Checkers whose properties the target claims; 0 is all of them. */
    uint64_t client_side; /* Checkers that use their client-side variant even where internals are visible. */
    const struct check_known *known; /* A run continues past these findings where it can; may be NULL. */
    bool sees_compactions; /* Until check_unobserved_compactions, only the checked clients compact. */
    bool has_model_leases; /* The built-in model implements leases, so `is_lease_unfenced` is deliberate. */
    const char *quorums;   /* A valid declaration, or NULL for majorities. Only check_reset reads it. */
    uint64_t checkpoint_interval_ns; /* Between checkpoints of a lease; 0: etcd's. */
};

/* Which checkers run. One that is neither running nor unsupported was disabled. */
struct check_plan {
    uint64_t running;
    uint64_t black_box;   /* Those of `running` that use only client or peer traffic. */
    uint64_t unsupported; /* The target lacks an observation, or does not claim the property. */
};
struct check_plan check_plan_for(const struct check_options *options);

struct check_violation {
    enum check_judge judge;
    uint64_t time_ns;
    uint32_t machine;   /* Whom it was found on; 0 nobody. */
    char sentence[512]; /* What broke it. */
};

/* Something that weakened checkers in a run. Reports list these beside the verdict. */
enum check_limit_kind {
    CHECK_LIMIT_EVIDENCE, /* Evidence was missing, or had an innocent explanation. */
    CHECK_LIMIT_EXIT,     /* An exit was excused. */
    CHECK_LIMIT_KNOWN,    /* The run continued past the known finding whose signature is the text. */
    CHECK_LIMIT_NOTE,  /* The run differed from what the scenario asked for, as by a fault without effect. */
    CHECK_LIMIT_TALLY, /* No limit, but a count that travels with them: see check_tally. */
    CHECK_LIMIT_KIND_COUNT
};

enum { CHECK_LIMIT_TEXT_MAX = 320 };

struct check_limit {
    enum check_limit_kind kind;
    uint64_t checkers;
    uint64_t count;                  /* How often it applied. */
    char text[CHECK_LIMIT_TEXT_MAX]; /* Leaves out what varies by seed, so that runs can be grouped. */
    char first_machine[32];          /* The machine that it concerned first, or "". No file stores it. */
};

struct check *check_new(void);
void check_free(struct check *check);
/* A new run in the same memory. */
void check_reset(struct check *check, const struct check_options *options);
/* What a run tests, which decides the known findings that apply. The texts are borrowed and may be NULL. */
struct check_subject {
    const char *scenario;
    const char *file;
    const char *server; /* The system under test, such as "etcd 3.5.30". */
};
/* Call it after check_reset. */
void check_set_subject(struct check *check, struct check_subject subject);
/* The first violation, or NULL. */
const struct check_violation *check_first(const struct check *check);
/* The first known finding that the run continued past, or NULL. */
const struct check_violation *check_first_known(const struct check *check);
/* Why a checker could not reach a verdict, or NULL. Such a run has not passed. */
const char *check_inconclusive(const struct check *check);
struct check_plan check_plan_of(const struct check *check);
/* Whether all of `observations` are available and in use in this run. */
bool check_observes(const struct check *check, uint32_t observations);
/* How often each judge's premise was true. */
uint64_t check_armed(const struct check *check, enum check_judge judge);
/* A finding from outside the judges (the world's progress, a stop for a bug). */
void check_violate(struct check *check, enum check_judge judge, uint64_t time_ns, uint32_t machine,
                   const char *format, ...) __attribute__((format(printf, 5, 6)));

/* Records a limit on those of `checkers` that run. */
void check_limit(struct check *check, enum check_limit_kind kind, uint64_t checkers, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
#define CHECK_ASSERTIONS_READ "SDK assertions read"
/* The evidence of `checkers` is unreadable. One that sees nothing at all is not listed as having run. */
void check_blind(struct check *check, uint64_t checkers, const char *why);
const struct check_limit *check_limits(const struct check *check, uint32_t *count);
/* What check_armed counts for this checker, in the plural: "replies". */
const char *check_evidence_name(enum check_judge checker);

/* --- what they are told; `member` is a machine's number, `now` true time --- */

/* A process starts (incarnations from 1), ends, or its directory is deleted. */
void check_start(struct check *check, uint64_t now, uint32_t member, uint32_t incarnation);
/* Its own timeouts, check_quorum, learner limit and lease options, in place of those of check_reset. */
void check_member_options(struct check *check, uint32_t number, const struct check_options *options);
/* It does not stand for election before a majority has said that it could win (pre_vote). */
void check_asks_first(struct check *check, uint32_t member);
/* `power`: what was not synced may be lost. */
void check_down(struct check *check, uint64_t now, uint32_t member, bool power);
void check_wipe(struct check *check, uint64_t now, uint32_t member);
/* It ended by itself; told before it is down. */
struct check_stop {
    enum member_end end;
    const char *words;
    bool is_asked;         /* The operator wanted it to. */
    bool is_harmed;        /* Its disk suffered more than power losses, */
    bool is_anyone_harmed; /* or any member's did. */
};
void check_stopped(struct check *check, uint64_t now, uint32_t member, const struct check_stop *stop);
/* From now on its drive says that syncs are done, and they are not. */
void check_lie(struct check *check, uint64_t now, uint32_t member);
void check_identity(struct check *check, uint64_t now, uint32_t member, uint64_t cluster_id, raft_id id);
/* It begins without a log, as whom the others say it is; told after its identity. */
void check_joined(struct check *check, uint64_t now, uint32_t member);
/* What it begins with is a backup's, told before check_restarted. */
struct check_restored {
    uint64_t cluster_id; /* Whose backup; 0: not known. */
    raft_index index;    /* The last entry that is in it. */
    int64_t revision;    /* In it, */
    int64_t bump;        /* and how much further the new cluster begins. */
    bool is_compacted;   /* At its first revision. */
};
/* A cluster that is gone may be restored under its own id: another one from here on. Told behind
 * check_identity. */
void check_restoring(struct check *check, uint32_t member);
void check_restored(struct check *check, uint64_t now, uint32_t member,
                    const struct check_restored *restored);
/* It goes on from its log as the only member: another cluster from here on, though the
 * id is the same. Told before check_restarted. */
void check_forced(struct check *check, uint64_t now, uint32_t member);

/* Its Raft (struct raft_observer). */
void check_role(struct check *check, uint64_t now, uint32_t member, enum raft_role role, raft_term term,
                raft_id leader);
void check_vote(struct check *check, uint64_t now, uint32_t member, raft_term term, raft_id vote);
void check_append(struct check *check, uint64_t now, uint32_t member, const struct raft_entry *entry);
void check_truncate(struct check *check, uint64_t now, uint32_t member, raft_index index);
void check_commit(struct check *check, uint64_t now, uint32_t member, raft_index index);
void check_restore(struct check *check, uint64_t now, uint32_t member, const struct raft_snapshot *snapshot);
void check_configuration(struct check *check, uint64_t now, uint32_t member,
                         const struct raft_conf_state *configuration);
/* An external core's step, which set the configuration from the entry at `index`, is complete. */
void check_reported_configuration(struct check *check, uint64_t now, uint32_t member, raft_index index);
void check_match(struct check *check, uint64_t now, uint32_t member, raft_id peer, raft_index match);
/* After a start: what it found on its disk and begins with. */
void check_restarted(struct check *check, uint64_t now, uint32_t member,
                     const struct raft_status_report *status);

/* Its disk: written to the page cache, and durable (one call for each tag). */
void check_written(struct check *check, uint64_t now, uint32_t member, const struct disk_tag *tag);
void check_durable(struct check *check, uint64_t now, uint32_t member, const struct disk_tag *tag);

/* A message leaves a member, or reaches one: a peer's or a client's (`to`, `from` are
 * machines). Renewals that clients make on their own and watches are known from here. */
void check_send(struct check *check, uint64_t now, uint32_t member, uint32_t to,
                const struct wire_message *message);
void check_receive(struct check *check, uint64_t now, uint32_t member, uint32_t from,
                   const struct wire_message *message);

/* A client's connection to it is closed: what was asked over it need not be answered. */
void check_hung_up(struct check *check, uint32_t member, uint32_t client);

/* A client calls a member that is not in the list which it was given last. */
void check_strayed(struct check *check, uint64_t now, uint32_t member, uint32_t client);

/* A client closes its connection to a member by itself. `since_ns`: what failed before then it has noticed. */
void check_deserted(struct check *check, uint64_t now, uint32_t member, uint32_t client, uint64_t since_ns);

/* Its store and lessor (struct host_observer). The changes of an entry are told
 * first, then that it was applied. */
void check_apply(struct check *check, uint64_t now, uint32_t member, const struct raft_entry *entry,
                 const struct wire_proposal *proposal, enum base_status status, int64_t revision);
void check_change(struct check *check, uint64_t now, uint32_t member, const struct kv_event *event,
                  int64_t sub);
void check_snapshot(struct check *check, uint64_t now, uint32_t member, raft_index index, raft_term term,
                    uint64_t hash, bool installed);
void check_promote(struct check *check, uint64_t now, uint32_t member, raft_term term, uint64_t leases);
void check_demote(struct check *check, uint64_t now, uint32_t member, raft_term term);
void check_renew(struct check *check, uint64_t now, uint32_t member, int64_t lease, int64_t ttl_s);
void check_expire(struct check *check, uint64_t now, uint32_t member, int64_t lease);

/* What clients saw: a call begins, and is answered (or given up: unknown). Calls
 * are numbered by the world, unique in a run. Every write that a client asks for
 * must be told, also those that its recipes (locks) make: what took effect and
 * nobody asked for is a finding. */
void check_invoke(struct check *check, uint64_t now, uint32_t client, uint64_t call,
                  const struct wire_request *request);
void check_return(struct check *check, uint64_t now, uint32_t client, uint64_t call,
                  const struct wire_request *request, const struct wire_response *response, bool is_unknown);
void check_watched(struct check *check, uint64_t now, uint32_t client, uint64_t watch,
                   const struct wire_watch *batch);

/* A client library sends a frame to a member, or receives one. Unlike calls, frames include each retry,
 * keepalive and watch creation. */
void check_client_sent(struct check *check, uint64_t now, uint32_t client, uint32_t member,
                       uint64_t connection, const struct wire_message *message);
void check_client_received(struct check *check, uint64_t now, uint32_t client,
                           const struct wire_message *message);
/* A client whose traffic is invisible starts or ends. It may write any key, revoke any lease and change
 * the membership. Prefer the narrower calls below, which hold for the rest of the run. */
void check_unobserved_client(struct check *check, uint64_t now, bool is_running);
/* The same for all keys that start with `prefix`. */
void check_unobserved_prefix(struct check *check, uint64_t now, struct base_bytes prefix);
/* An invisible client may grant, renew or revoke this lease; 0 stands for a new one. */
void check_unobserved_lease(struct check *check, uint64_t now, int64_t lease);
/* An invisible client may change users and roles. */
void check_unobserved_permissions(struct check *check, uint64_t now);
/* The client logs in as this user; "" stands for root. */
void check_client_user(struct check *check, uint64_t now, uint32_t client, const char *user);
/* From now on the store may be compacted without a request of a checked client. */
void check_unobserved_compactions(struct check *check, uint64_t now);
/* An invisible client may change the membership. */
void check_unobserved_membership(struct check *check, uint64_t now);
/* `member` has answered a request for its member list, from outside the checked clients. */
void check_member_list(struct check *check, uint64_t now, uint32_t member,
                       const struct wire_response *response);
/* How many attempts to write the client-side checkers have seen, and how many of them succeeded. */
uint64_t check_write_counts(const struct check *check, uint64_t *acknowledged);
/* A fault has damaged stored data. Violations that it could explain mention `text`. */
void check_damaged(struct check *check, const char *text);
/* `member` wrote a Raft message to a socket. Entry data is opaque; `cluster_id` is 0 if unknown. */
void check_peer_message(struct check *check, uint64_t now, uint32_t member, uint64_t cluster_id,
                        const struct raft_message *message);

/* A client holds a lock from here on, and until there, by its own belief: a hold
 * ends with the unlock, or when its deadline passes on the client's own clock.
 * `revision` is the fencing token; 0 not known. */
void check_lock_acquired(struct check *check, uint64_t now, uint32_t client, struct base_bytes name,
                         int64_t revision);
void check_lock_released(struct check *check, uint64_t now, uint32_t client, struct base_bytes name);

/* Nothing hinders a live member and its leader from talking. */
struct check_way {
    uint32_t leader;   /* A machine, */
    raft_term term;    /* and what it leads. */
    uint64_t since_ns; /* So long nothing has been done to either, or between them. */
    uint64_t bound_ns; /* What catching up may take from here on. */
    uint64_t work_ns;  /* A count: it grows by what new entries may add to that. */
};
/* Told of each such member again and again, and once when it is so no more. */
void check_reachable(struct check *check, uint64_t now, uint32_t member, const struct check_way *way);
void check_unreachable(struct check *check, uint32_t member);

/* Nothing fails: what can be demanded of a cluster at rest. */
struct check_rest {
    uint64_t patience_ns; /* So long it takes to be sure who leads. */
    uint64_t answer_ns;   /* A request takes no longer; 0: nobody can say. */
    uint64_t heartbeat_ns;
    uint64_t service_ns; /* By how much one request may delay others, on CPUs and in the pipeline. */
};
/* The longest that a member takes to reply in this fault-free period, unless it is overloaded. */
uint64_t check_latency_bound_ns(const struct check *check);
/* Told again and again while it is so, */
void check_rest(struct check *check, uint64_t now, const struct check_rest *rest);
/* and once something is done to a member, or to its ways. */
void check_disturbed(struct check *check);

/* What a member keeps, and how much of it its options allow. */
struct check_kept {
    uint32_t member;
    raft_index applied;
    raft_index log_first;    /* Of its log in memory. */
    raft_index segment_last; /* The last entry of its oldest segment; 0: it has no other one. */
    raft_index snapshot;     /* The newest on its disk; 0 none, */
    raft_index snapshot_old; /* the oldest, */
    uint32_t snapshots;      /* and how many there are. */
    raft_index behind;       /* Entries that followers may still ask for. */
    raft_index every;        /* Entries from snapshot to snapshot; 0: none has to come. */
};

/* A member of a cluster at rest, again and again. */
void check_kept(struct check *check, uint64_t now, const struct check_kept *kept);

/* Told again and again: has it worked without a hindrance since then, and how long may a
 * request take it? 0: it does not. */
void check_working(struct check *check, uint64_t now, uint32_t number, uint64_t patience_ns);

/* The same of a member that was told to stop, from then on. */
void check_leaving(struct check *check, uint64_t now, uint32_t number, uint64_t patience_ns);

/* The client has heard that its watch has begun, and where: from then on it misses nothing. */
void check_watching(struct check *check, uint32_t client, uint64_t watch);
/* Which member has this watch of a client, and since when? 0: none, as far as anybody knows. */
uint32_t check_watch_member(const struct check *check, uint32_t client, uint64_t watch, uint64_t *since_ns);
/* A watch that a member has. */
struct check_held_watch {
    uint32_t member;
    uint32_t client;
    uint64_t watch;
    uint64_t unwanted_ns; /* Its client has given it up since; 0: as far as anybody knows it has not. */
};
/* How many there are, at places from 0 until anything else is told. */
uint32_t check_watches_held(struct check *check);
struct check_held_watch check_watch_at(const struct check *check, uint32_t place);
/* Its client wants it no more and nothing keeps it from saying so, or not: it is over soon. */
void check_watch_unwanted(struct check *check, uint64_t now, uint32_t place, bool is_unwanted);
/* Nothing has failed between the two since: it hears of each change soon. */
void check_watch_rest(struct check *check, uint64_t now, uint32_t client, uint64_t watch);

/* A client's call of `since_ns` has failed, though nothing came between it and any member it knows. */
void check_unserved(struct check *check, uint64_t now, uint32_t client, const struct wire_request *request,
                    enum base_status status, uint64_t since_ns);
/* A client has lost a lease that it keeps alive and had at `since_ns`, and nothing has come between it and
 * any member. */
void check_lapsed(struct check *check, uint64_t now, uint32_t client, int64_t lease, uint64_t since_ns);

/* The world has healed and settled: whole stores are compared, open ends judged.
 * One call for each live member, then one check_end. */
void check_settled(struct check *check, uint64_t now, uint32_t member, raft_index applied, int64_t revision,
                   uint64_t store_hash);
void check_end(struct check *check, uint64_t now);
/* Progress was demanded: a quorum could talk after everything healed. */
void check_demanded(struct check *check);

/* Acknowledged revisions that clusters made from backups and survivors do not have. */
int64_t check_lost(const struct check *check);

/* Figures for the report: the smallest margin a lease had left, ns; INT64_MAX when
 * none was measured. */
int64_t check_lease_margin(const struct check *check);

/* Is the change made, by the members that an answer tells of? Who was somebody else before, `former`, is not told by
 * the address of a member that came. */
bool check_membership_is_made(const struct wire_response *response, const struct wire_change *change,
                              raft_id former);

#endif
