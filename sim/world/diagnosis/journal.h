/* What the files of this folder share: the journal's records, and the question that each owner answers.
 *
 * Every record has its times, so an owner can answer for any moment of the run. A function named `explain` appends the
 * reasons that it knows below `parent`, and returns whether it knows any. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_DIAGNOSIS_JOURNAL_H
#define SIM_WORLD_DIAGNOSIS_JOURNAL_H

#include "core/base/arena.h"
#include "core/base/map.h"
#include "core/member/member.h"
#include "sim/world/diagnosis/diagnosis.h"
#include "sim/world/world.h"

enum { DIAGNOSIS_RECORDS_MAX = 1 << 19, DIAGNOSIS_FOUND_MAX = 16 };

#define DIAGNOSIS_NEVER UINT64_MAX

#define DIAGNOSIS_LIST(type)                                                                                 \
    struct {                                                                                                 \
        type *items;                                                                                         \
        uint32_t count, capacity;                                                                            \
    }

/* A member from `from_ns` until its next state. */
struct diagnosis_state {
    uint64_t from_ns;
    bool has_started, is_up, is_paused;
    enum diagnosis_start start; /* How this incarnation has begun. */
    uint64_t started_ns;
    uint32_t started_line;
    bool marks_compacted; /* The restore has set that option. */
    const char *token;    /* The cluster's token that this start was given. */
    uint32_t peer_count;  /* The length of its own list of peers, or 0 if it was given none. */
    enum raft_role role;
    uint64_t term;
    uint64_t leader_id;
    uint64_t member_id;                          /* The last that it has shown, or 0. */
    uint64_t cluster_id;                         /* 0 until this incarnation has shown it. */
    const struct raft_conf_state *configuration; /* NULL until the member has shown one. */
    const char *last_words;                      /* NULL unless its process has ended by itself. */
    enum member_end end;                         /* With last words, their class. */
    uint64_t
        disk_error_ns; /* With last words: when its disk last refused an operation of this incarnation, or 0. */
};

struct diagnosis_period {
    uint64_t from_ns, to_ns;
};

struct diagnosis_disk_wait {
    struct diagnosis_period period;
    bool is_blocking;
};

/* A leader has begun to send a snapshot. The member needs it during the period, which its acknowledgement ends. */
struct diagnosis_transfer {
    struct diagnosis_period period;
    uint32_t leader;
    uint64_t index;
};

struct diagnosis_member {
    DIAGNOSIS_LIST(struct diagnosis_transfer) transfers;
    DIAGNOSIS_LIST(struct diagnosis_period) unannounced; /* From a start to when it was last seen so. */
    DIAGNOSIS_LIST(struct diagnosis_state) states;
    DIAGNOSIS_LIST(struct diagnosis_disk_wait) disk_waits; /* The long ones that have ended. */
    uint64_t sent_ns;                                      /* When it last sent a Raft message, or 0. */
};

/* One direction of a link delivers nothing. */
struct diagnosis_outage {
    uint32_t from, to;
    bool is_hold;
    struct diagnosis_period period;
};

/* A key that a read has returned. */
struct diagnosis_found {
    struct base_bytes key;
    uint64_t value_hash;
    int64_t revision, lease;
};

/* A read of the newest revision. */
struct diagnosis_read {
    struct base_bytes key, range_end;
    const struct diagnosis_found *found;
    uint32_t found_count;
    bool is_whole;   /* `found` has all keys of the range. */
    bool has_values; /* The read has asked for them. */
};

enum diagnosis_origin {
    DIAGNOSIS_BY_SCRIPT,
    DIAGNOSIS_BY_LOAD,
    DIAGNOSIS_BY_KEEPER,  /* An automatic renewal. */
    DIAGNOSIS_BY_WATCHER, /* No request, but a wait for an event. */
    DIAGNOSIS_BY_PROGRAM  /* A request seen on the wire, with unknown client and outcome. */
};

struct diagnosis_call {
    uint64_t number; /* As in its events. A call without events repeats the number before it. */
    enum diagnosis_origin origin;
    enum wire_request_kind kind;
    const char *text;
    uint32_t client, line;
    uint64_t sent_ns, returned_ns; /* DIAGNOSIS_NEVER while it is open. */
    enum base_status status;
    bool is_unknown;
    bool may_write; /* A put, a delete or a transaction. */
    bool is_delete;
    bool has_failed_comparison;
    bool requires_leader;
    bool is_local; /* A member answers it without a leader. */

    /* The last attempt. `member` is 0 if there was none. */
    uint32_t member;
    uint64_t request_id, attempted_ns, answered_ns;
    enum base_status attempt_status; /* Once it was answered. */
    enum base_status earlier_status; /* The last reply to an earlier attempt, */
    uint32_t earlier_member;         /* and its sender, or 0. */
    uint64_t endpoints;              /* If none was made: the members that the client could have asked. */
    uint64_t dialled_ns;
    uint32_t dialled_member;

    int64_t lease, ttl_s, asked_ttl_s;
    int64_t asked_revision, revision;
    uint64_t target_id;    /* The member that a change of the membership or of the leader concerns. */
    uint32_t added_member; /* The one whose address an addition names, or 0. */
    const struct diagnosis_read *read; /* Or NULL. */
    struct base_bytes key;             /* The first that it names. */
};

/* A put or delete that has happened, or may have. */
struct diagnosis_write {
    uint32_t call;
    bool is_delete;
    bool keeps_lease, keeps_value;
    struct base_bytes key, range_end;
    uint64_t value_hash;
    int64_t lease;
};

/* The mark of a call of lease:auto(false), which has no event. Its fields are the lease and the line. */
#define DIAGNOSIS_MARK_AUTO_OFF SIM_EVENT_COUNT

/* A rare event, as it was recorded. */
struct diagnosis_mark {
    enum sim_event_kind kind;
    uint32_t machine;
    uint64_t time_ns;
    uint64_t fields[2];
};

struct diagnosis_lock {
    struct base_bytes name;
    uint32_t client, line;
    int64_t lease;
    uint64_t asked_ns, ended_ns; /* DIAGNOSIS_NEVER while the client waits. */
    bool is_taken;
};

struct diagnosis {
    struct sim_world *world;
    struct base_arena arena;
    struct diagnosis_member members[SIM_MEMBERS_MAX + 1];
    DIAGNOSIS_LIST(struct diagnosis_outage) outages;
    DIAGNOSIS_LIST(struct diagnosis_call) calls;
    DIAGNOSIS_LIST(struct diagnosis_write) writes;
    DIAGNOSIS_LIST(struct diagnosis_mark) marks;
    DIAGNOSIS_LIST(struct diagnosis_lock) locks;
    uint32_t last_call;
    struct base_map attempts; /* The attempts without a reply. */
    struct {
        uint64_t time_ns;
        uint32_t member;
    } dials[SIM_MACHINES_MAX + 1]; /* Each client's last attempt to connect. */
    bool lacks_calls;
    bool is_full; /* The journal lacks other records too, and so explains nothing. */
};

/* A question that is being answered. */
struct diagnosis_inquiry {
    const struct diagnosis *journal;
    struct diagnosis_chain *chain;
    uint64_t short_ns; /* A wait for the disk of less than this explains nothing. */
    bool is_last_resort;
};

static inline uint64_t diagnosis_bit(uint32_t member)
{
    return UINT64_C(1) << (member - 1);
}

/* --- journal.c --- */

/* Returns false, and marks the journal as full, if a list of this length cannot grow. */
bool diagnosis_has_room(struct diagnosis *diagnosis, uint32_t count);
void diagnosis_add_mark(struct diagnosis *diagnosis, const struct sim_event *event);
const char *diagnosis_copy_text(struct diagnosis *diagnosis, struct base_bytes text);
/* Returns the reason's number, or 0 if the chain is full or has it already. With 0, add no children. */
uint32_t diagnosis_add(struct diagnosis_inquiry *inquiry, uint32_t parent, struct diagnosis_reason reason,
                       const char *quote);
/* Takes back a reason that has got no children. Returns whether it stays. 0 counts as staying. */
bool diagnosis_keep_if_explained(struct diagnosis_inquiry *inquiry, uint32_t reason, bool is_explained);
/* Marks the reasons directly below `parent`, from that count on. */
void diagnosis_mark_asides(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t first);
/* The last mark of this kind in the period whose first field is `*field`, or any if that is NULL; or NULL. */
const struct diagnosis_mark *diagnosis_last_mark(const struct diagnosis *diagnosis, enum sim_event_kind kind,
                                                 const uint64_t *field, struct diagnosis_period period);
/* DIAGNOSIS_LASTS if this end lies after the failure. */
uint64_t diagnosis_end(const struct diagnosis_inquiry *inquiry, uint64_t to_ns);
struct sim_cluster_options diagnosis_options(const struct diagnosis *diagnosis, uint32_t member);
/* Whether those options are the member's settings. A server's own arguments or configuration may override them. */
bool diagnosis_obeys_options(const struct diagnosis *diagnosis, uint32_t member);

/* --- faults.c: which fault acts on a machine or a link? --- */

void diagnosis_take_link(struct diagnosis *diagnosis, const struct sim_event *event);
/* Does either direction deliver nothing? */
bool diagnosis_is_cut(const struct diagnosis *diagnosis, uint32_t a, uint32_t b, uint64_t time_ns);
bool diagnosis_explain_cut(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t a, uint32_t b,
                           uint64_t time_ns);
/* The faults of one machine during a period that hinder these resources at least so badly. */
bool diagnosis_explain_faults(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t machine,
                              uint32_t resources, enum sim_degree least, struct diagnosis_period period);
/* The faults that have damaged a member's files during a period. */
bool diagnosis_explain_damage(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                              struct diagnosis_period period);
/* The faults that make a member's disk refuse operations. */
void diagnosis_explain_failing_disk(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                                    uint64_t time_ns);
/* As asides: the faults that slow these members and this client, or their links. The client may be 0. */
bool diagnosis_explain_slowness(struct diagnosis_inquiry *inquiry, uint32_t parent, uint64_t members,
                                uint32_t client, struct diagnosis_period period);
bool diagnosis_explain_setting(struct diagnosis_inquiry *inquiry, uint32_t parent,
                               enum diagnosis_setting setting, uint64_t value);
/* The member's last graceful stop that has begun in the period; or NULL. */
const struct sim_fault_entry *diagnosis_find_stop(const struct diagnosis *diagnosis, uint32_t member,
                                                  struct diagnosis_period period);
/* The next time after this one at which a fault begins, or DIAGNOSIS_NEVER. */
uint64_t diagnosis_next_fault_ns(const struct diagnosis *diagnosis, uint64_t time_ns);

/* --- disks.c: why does a member wait for its disk? --- */

void diagnosis_take_disk(struct diagnosis *diagnosis, const struct sim_event *done);
/* The start of the wait that blocks the member now, or DIAGNOSIS_NEVER. */
uint64_t diagnosis_blocked_since(const struct diagnosis *diagnosis, uint32_t member);
bool diagnosis_is_blocked_by_disk(const struct diagnosis_inquiry *inquiry, uint32_t member, uint64_t time_ns);
bool diagnosis_explain_disk_wait(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                                 uint64_t time_ns);
/* As an aside: a long operation that has not blocked the member, but may have delayed a request. */
bool diagnosis_explain_busy_disk(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                                 uint64_t time_ns);
/* Time 0 explains nothing. */
bool diagnosis_explain_disk_error(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                                  uint64_t time_ns);

/* --- restores.c: where has a member's data come from? --- */

/* The member's data comes from a backup or a forced restart, which has happened in this period. */
bool diagnosis_explain_restore(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                               struct diagnosis_period period);
/* Explains the member that was last restored or forced. */
bool diagnosis_explain_last_restore(struct diagnosis_inquiry *inquiry, uint32_t parent, uint64_t time_ns);
/* Answers only if the last restore has marked the history as compacted. */
bool diagnosis_explain_marked_history(struct diagnosis_inquiry *inquiry, uint32_t parent, uint64_t time_ns);

/* --- members.c: why does a member not work, or lag? --- */

void diagnosis_take_member(struct diagnosis *diagnosis, const struct sim_event *event, uint32_t line);
/* Also finds a member that was added and never started. Returns 0 for an unknown id. */
uint32_t diagnosis_member_of(const struct diagnosis *diagnosis, uint64_t id);
const struct diagnosis_state *diagnosis_state_at(const struct diagnosis *diagnosis, uint32_t member,
                                                 uint64_t time_ns);
/* The time around `time_ns` in which the member's states are alike. */
struct diagnosis_period
diagnosis_period_of(const struct diagnosis *diagnosis, uint32_t member, uint64_t time_ns,
                    bool (*are_alike)(const struct diagnosis_state *a, const struct diagnosis_state *b));
/* The time around `time_ns` in which the member's process runs, or does not. The member must have started. */
struct diagnosis_period diagnosis_run_of(const struct diagnosis *diagnosis, uint32_t member,
                                         uint64_t time_ns);
/* Each answers only if the member is in that state. */
bool diagnosis_explain_unstarted(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                                 uint64_t time_ns);
bool diagnosis_explain_down(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                            uint64_t time_ns);
bool diagnosis_are_of_different_clusters(const struct diagnosis *diagnosis, uint32_t member, uint32_t peer,
                                         uint64_t time_ns);
/* The peer works, is of the member's cluster, and their link is whole. */
bool diagnosis_is_available(const struct diagnosis_inquiry *inquiry, uint32_t member, uint32_t peer,
                            uint64_t time_ns);
bool diagnosis_explain_unavailable(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                                   uint32_t peer, uint64_t time_ns);
bool diagnosis_explain_other_cluster(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                                     uint32_t peer, uint64_t time_ns);
/* Names the start of the incarnation of that time. Returns what diagnosis_add returns. */
uint32_t diagnosis_add_start(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                             uint64_t time_ns);
/* The acknowledged call that has added the member; or NULL. */
const struct diagnosis_call *diagnosis_find_addition(const struct diagnosis *diagnosis, uint32_t member,
                                                     uint64_t time_ns);
/* Why the member could not hear of a commit at this time. */
bool diagnosis_explain_lag_at(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                              uint64_t time_ns);
/* Why the member has missed what was committed in this period. */
bool diagnosis_explain_lag(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                           struct diagnosis_period period);

/* --- serving.c: in which state can a member not serve? --- */

/* What is asked of a member. */
enum diagnosis_service {
    DIAGNOSIS_FOR_PEERS = 1 << 0,      /* To exchange messages with the other members. */
    DIAGNOSIS_FOR_LOG = 1 << 1,        /* To keep up with its leader's log. */
    DIAGNOSIS_FOR_CONNECTION = 1 << 2, /* To accept a client. */
    DIAGNOSIS_FOR_LOCAL = 1 << 3,      /* To answer from its own data. */
    DIAGNOSIS_FOR_QUORUM = 1 << 4      /* To answer a request that needs the leader. */
};

/* Takes each message that a member sends. */
void diagnosis_take_transfer(struct diagnosis *diagnosis, const struct sim_event *sent);
/* Notes whether the member has announced itself by now. */
void diagnosis_note_announcement(struct diagnosis *diagnosis, uint32_t member);
/* Gives the first of the member's states that keeps it from this service. */
bool diagnosis_explain_unable(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                              enum diagnosis_service service, uint64_t time_ns);
/* The member is silent even to its peers: it is down or paused, or waits for its disk. */
bool diagnosis_is_stuck(const struct diagnosis_inquiry *inquiry, uint32_t member, uint64_t time_ns);
bool diagnosis_explain_stuck(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                             uint64_t time_ns);
bool diagnosis_is_stopping(const struct diagnosis *diagnosis, uint32_t member, uint64_t time_ns);

/* --- quorums.c: are enough voters there? --- */

/* The voters that the member knows, or with 0 those that the newest member knows; 0 if they are unknown. */
uint64_t diagnosis_voters(const struct diagnosis *diagnosis, uint32_t member, uint64_t time_ns);
uint64_t diagnosis_available_voters(const struct diagnosis_inquiry *inquiry, uint32_t member,
                                    uint64_t time_ns);
/* Answers only if the member lacks a quorum. With 0, only if every voter does. */
bool diagnosis_explain_quorum(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                              uint64_t time_ns);

/* --- leaders.c: why is there no leader, an old one or a new one? --- */

/* The live leader of the newest cluster with the highest term, or 0. */
uint32_t diagnosis_leader_at(const struct diagnosis *diagnosis, uint64_t time_ns);
/* Why a member that works cannot get a request committed. */
bool diagnosis_explain_unled(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                             uint64_t time_ns);
bool diagnosis_explain_no_leader(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                                 uint64_t time_ns);
/* Answers only if the member leads although a newer leader exists, or although it lacks a quorum. */
bool diagnosis_explain_old_leader(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                                  uint64_t time_ns);
/* Returns the state in which the period's last leader began to lead, or NULL. Counts the period's elections. */
const struct diagnosis_state *diagnosis_last_election(const struct diagnosis *diagnosis,
                                                      struct diagnosis_period period, uint32_t *winner,
                                                      uint32_t *count);
/* Why the leader before that election has lost its role. */
bool diagnosis_explain_succession(struct diagnosis_inquiry *inquiry, uint32_t parent, uint64_t elected_ns);
/* The last election of the period, and its cause. */
bool diagnosis_explain_election(struct diagnosis_inquiry *inquiry, uint32_t parent,
                                struct diagnosis_period period);
/* Why a write has succeeded just now. Answers only if its leader lacks a voter. */
bool diagnosis_explain_commit(struct diagnosis_inquiry *inquiry, const struct diagnosis_call *write);
/* With member 0, for the cluster. */
void diagnosis_explain_role(struct diagnosis_inquiry *inquiry, uint32_t member, uint64_t time_ns);
void diagnosis_explain_term(struct diagnosis_inquiry *inquiry, uint32_t member, uint64_t time_ns);

/* --- calls.c keeps the calls; requests.c and refusals.c: why has one failed? --- */

void diagnosis_take_call(struct diagnosis *diagnosis, const struct sim_event *event, struct sim_cause cause);
/* Notes whom the client could ask now, and when it last tried to connect. */
void diagnosis_note_endpoints(const struct diagnosis *diagnosis, struct diagnosis_call *call);
/* Has the call returned successfully by then? */
bool diagnosis_is_acknowledged(const struct diagnosis_call *call, uint64_t time_ns);
/* The last successful call of this kind in the period that concerns this member, or with 0 any; or NULL. */
const struct diagnosis_call *diagnosis_last_request(const struct diagnosis *diagnosis,
                                                    enum wire_request_kind kind, uint32_t member,
                                                    struct diagnosis_period period);
/* Names a call as the cause. NULL explains nothing. */
bool diagnosis_explain_by_request(struct diagnosis_inquiry *inquiry, uint32_t parent,
                                  const struct diagnosis_call *call);
/* For a call that is open, has failed or was slow, as seen at `time_ns`. */
bool diagnosis_explain_failure(struct diagnosis_inquiry *inquiry, uint32_t parent,
                               const struct diagnosis_call *call, uint64_t time_ns);
/* Why the member could not serve the client, which may be 0, during the period. */
bool diagnosis_explain_unserved(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t client,
                                uint32_t member, enum diagnosis_service service,
                                struct diagnosis_period period);
/* Why the member that was to be promoted, or to lead, has lagged. */
bool diagnosis_explain_target(struct diagnosis_inquiry *inquiry, uint32_t parent,
                              const struct diagnosis_call *call, struct diagnosis_period period);
/* Does the status only say that the member could not serve? */
bool diagnosis_is_unavailability(enum base_status status);
/* Returns false if the status only says that the member could not serve. */
bool diagnosis_explain_refusal(struct diagnosis_inquiry *inquiry, uint32_t parent,
                               const struct diagnosis_call *call);

/* --- keys.c: why has a read found this? --- */

bool diagnosis_explain_read(struct diagnosis_inquiry *inquiry, uint32_t parent,
                            const struct diagnosis_call *call);
/* Why the watch's keys have not changed during its wait. */
bool diagnosis_explain_unchanged(struct diagnosis_inquiry *inquiry, uint32_t parent,
                                 const struct diagnosis_call *watch, uint64_t time_ns);
bool diagnosis_range_has(struct base_bytes key, struct base_bytes range_end, struct base_bytes wanted);

/* --- leases.c: why has a lease ended, or lasted? --- */

/* When the lease has ended, if that was by `time_ns`; otherwise DIAGNOSIS_NEVER. */
uint64_t diagnosis_lease_end_ns(const struct diagnosis *diagnosis, int64_t lease, uint64_t time_ns);
bool diagnosis_explain_lease_end(struct diagnosis_inquiry *inquiry, uint32_t parent, int64_t lease,
                                 uint64_t time_ns);
/* A member has not found the call's lease. */
void diagnosis_explain_missing_lease(struct diagnosis_inquiry *inquiry, uint32_t parent,
                                     const struct diagnosis_call *call);
/* The member, which may be 0, still had the lease then. */
bool diagnosis_explain_lease_life(struct diagnosis_inquiry *inquiry, uint32_t parent, int64_t lease,
                                  uint32_t member, uint64_t time_ns);
/* For a client's own belief. */
bool diagnosis_explain_lease(struct diagnosis_inquiry *inquiry, uint32_t parent, int64_t lease,
                             uint64_t time_ns);

/* --- locks.c: who holds a lock? --- */

bool diagnosis_explain_lock(struct diagnosis_inquiry *inquiry, const struct diagnosis_lock *lock);
/* The last time that a holder has lost this lock without releasing it. NULL stands for any lock. */
bool diagnosis_explain_lost_lock(struct diagnosis_inquiry *inquiry, const struct diagnosis_lock *named);
/* Answers only if the writer had lost a lock without releasing it. */
bool diagnosis_explain_unlocked_write(struct diagnosis_inquiry *inquiry, uint32_t parent,
                                      const struct diagnosis_call *write);

#endif
