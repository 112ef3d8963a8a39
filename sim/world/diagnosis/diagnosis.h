/* Keeps a journal of a run, and answers why a line of its script has failed. README.md has the model.
 *
 * The journal only observes, and is bounded: after DIAGNOSIS_LOAD_CALLS_MAX requests it leaves out those of loads, and then
 * explains no key or lease, since it may lack a write. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_DIAGNOSIS_DIAGNOSIS_H
#define SIM_WORLD_DIAGNOSIS_DIAGNOSIS_H

#include "core/wire/wire.h"
#include "sim/world/diagnosis/reason.h"
#include "sim/world/trace/record.h"

struct check_finding;
struct diagnosis;
struct sim_world;

enum { DIAGNOSIS_LOAD_CALLS_MAX = 1 << 18 };

/* Something that a line has waited for or received. */
enum diagnosis_topic {
    DIAGNOSIS_OF_CALL,      /* `subject` is from diagnosis_last_call or diagnosis_begin_watch. */
    DIAGNOSIS_OF_LOCK,      /* `subject` is from diagnosis_begin_lock. */
    DIAGNOSIS_OF_LOST_LOCK, /* The last loss of the lock that attempt `subject` names, or with 0 of any lock. */
    DIAGNOSIS_OF_LINE,      /* The most telling of the calls that line `subject` has made. */
    DIAGNOSIS_OF_ELECTION,  /* The last change of the leader from `subject` on. */
    DIAGNOSIS_OF_LEASE,     /* `subject` is its id. */
    DIAGNOSIS_OF_LEASE_END, /* Likewise, but only if the lease has ended by the time of the failure. */
    DIAGNOSIS_OF_LEADER,    /* The leader of the cluster. */
    DIAGNOSIS_OF_ROLE,      /* The role or the leader of member `subject`. */
    DIAGNOSIS_OF_TERM,      /* The term of member `subject`. */
    DIAGNOSIS_OF_PROCESS,   /* Whether member `subject` runs. */
    DIAGNOSIS_OF_PROGRESS,  /* How far the members in `subject`, or with 0 all, have applied the log. */
    DIAGNOSIS_OF_HEALTH,    /* Whether all members serve. */
    DIAGNOSIS_OF_LOAD,      /* The failed requests of loads. */
    DIAGNOSIS_OF_LATENCY,   /* The slowest request of loads. */
    DIAGNOSIS_OF_OPEN_CALLS, /* The request or renewal that has been unanswered for longest, if that is long. */
    DIAGNOSIS_OF_WRITE_GAP   /* No write has succeeded from `subject` on. */
};

struct diagnosis_question {
    enum diagnosis_topic topic;
    uint64_t subject;
    uint64_t time_ns;
    bool is_aside; /* The failed line may not depend on it. */
    bool
        is_last_resort; /* No question has had an answer, so what the script has done on purpose counts too. */
};

/* The world must outlive it. */
struct diagnosis *diagnosis_new(struct sim_world *world);
void diagnosis_free(struct diagnosis *diagnosis);

/* --- the journal --- */

/* Takes every event, with what in the script has caused it. */
void diagnosis_take_event(struct diagnosis *diagnosis, const struct sim_event *event, struct sim_cause cause);
/* These three take what sim/world/trace/listener.h hears. */
void diagnosis_take_detail(struct diagnosis *diagnosis, const struct sim_event *event);
void diagnosis_take_attempt(struct diagnosis *diagnosis, const struct sim_attempt *attempt, uint32_t member);
void diagnosis_take_observed(struct diagnosis *diagnosis, const struct wire_request *request);

/* Calls and locks are numbered from 1, and 0 stands for one that the journal has no room for. */

/* The call whose INVOKE event was taken last. */
uint32_t diagnosis_last_call(const struct diagnosis *diagnosis);
/* The lease that this call names, or 0. */
int64_t diagnosis_last_lease(const struct diagnosis *diagnosis);
/* The script waits for an event of the watch that this request has created. */
uint32_t diagnosis_begin_watch(struct diagnosis *diagnosis, uint32_t client,
                               const struct wire_request *request, uint32_t line);
void diagnosis_end_watch(struct diagnosis *diagnosis, uint32_t call, enum base_status status);

uint32_t diagnosis_begin_lock(struct diagnosis *diagnosis, uint32_t client, struct base_bytes name,
                              uint32_t line);
void diagnosis_queue_lock(struct diagnosis *diagnosis, uint32_t lock, int64_t lease);
void diagnosis_end_lock(struct diagnosis *diagnosis, uint32_t lock, bool is_taken);
/* The script turns the automatic renewal of a lease off. */
void diagnosis_stop_renewing(struct diagnosis *diagnosis, int64_t lease, uint32_t line);

/* Has any client asked for the revocation of this lease, and not been refused? */
bool diagnosis_is_revocation_requested(const struct diagnosis *diagnosis, int64_t lease);

/* --- questions --- */

/* Is the question about a call or a lock that has failed, or is still open? */
bool diagnosis_has_failed(const struct diagnosis *diagnosis, struct diagnosis_question question);
/* Has the client repeated this failed call, on the same line, with success? Calls on keys are never repeats. */
bool diagnosis_has_succeeded_later(const struct diagnosis *diagnosis, uint32_t failed_call);
/* May this call or lock bear on a condition that fails now, although the condition is not known to depend on it? Not if
 * it is in flight and not yet late, nor if later requests have made it history. */
bool diagnosis_may_matter(const struct diagnosis *diagnosis, struct diagnosis_question question);
/* Both append to a chain whose `time_ns` is set. They add nothing if there is nothing to explain. */
void diagnosis_ask(const struct diagnosis *diagnosis, struct diagnosis_question question,
                   struct diagnosis_chain *chain);
void diagnosis_ask_about_finding(const struct diagnosis *diagnosis, const struct check_finding *finding,
                                 struct diagnosis_chain *chain);

#endif
