/* Takes what a failed line has met, or what a checker has found, to the owner of that fact. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/finding/finding.h"
#include "sim/check/finding/prose.h"
#include "sim/world/diagnosis/journal.h"
#include "sim/world/inside.h"

#include <assert.h>

enum { LISTED_MEMBERS_MAX = 3, EXAMINED_WRITES_MAX = 1 << 22, USUAL_SOCKET_BUFFER_BYTES = 64 << 10 };

#define OLD_NS UINT64_C(10000000000)

static struct diagnosis_inquiry inquiry_of(const struct diagnosis *diagnosis, struct diagnosis_chain *chain)
{
    return (struct diagnosis_inquiry){.journal = diagnosis,
                                      .chain = chain,
                                      .short_ns = diagnosis_options(diagnosis, 0).election_ns / 2};
}

/* --- calls --- */

static bool is_about_lease(const struct diagnosis_call *call)
{
    return call->kind == WIRE_LEASE_KEEPALIVE || call->kind == WIRE_LEASE_TIME_TO_LIVE;
}

static bool explain_call(struct diagnosis_inquiry *inquiry, const struct diagnosis_call *call, bool is_aside)
{
    uint64_t time_ns = inquiry->chain->time_ns;
    if (!diagnosis_is_acknowledged(call, time_ns)) {
        return diagnosis_explain_failure(inquiry, 0, call, time_ns);
    }

    if (is_about_lease(call) && call->ttl_s < (call->kind == WIRE_LEASE_KEEPALIVE)) {
        struct diagnosis_call refused = *call;
        refused.status = BASE_LEASE_NOT_FOUND;
        return diagnosis_explain_failure(inquiry, 0, &refused, time_ns);
    }
    if (call->kind == WIRE_LEASE_TIME_TO_LIVE) {
        return diagnosis_explain_lease_life(inquiry, 0, call->lease, call->member, call->returned_ns);
    }
    if (call->kind == WIRE_LEASE_KEEPALIVE && call->member != 0 &&
        diagnosis_explain_old_leader(inquiry, 0, call->member, call->sent_ns)) {
        return true;
    }

    bool is_plain_write = call->may_write && !call->has_failed_comparison;
    if (is_plain_write && !is_aside && diagnosis_explain_commit(inquiry, call)) {
        uint32_t first = inquiry->chain->count;
        (void)diagnosis_explain_failure(inquiry, 0, call, time_ns);
        diagnosis_mark_asides(inquiry, 0, first);
        return true;
    }

    bool is_slow = diagnosis_explain_failure(inquiry, 0, call, time_ns);
    return diagnosis_explain_read(inquiry, 0, call) || is_slow;
}

/* The first request of a load that has failed, or else the one that has taken longest. */
static void explain_load(struct diagnosis_inquiry *inquiry, uint64_t time_ns, bool prefers_failure)
{
    const struct diagnosis *journal = inquiry->journal;
    const struct diagnosis_call *slowest = NULL;
    uint64_t longest_ns = 0;
    for (const struct diagnosis_call *call = journal->calls.items;
         call < journal->calls.items + journal->calls.count && call->sent_ns <= time_ns; call++) {
        if (call->origin != DIAGNOSIS_BY_LOAD) {
            continue;
        }
        if (prefers_failure && call->returned_ns <= time_ns && call->status != BASE_OK) {
            slowest = call;
            break;
        }

        uint64_t took_ns = (call->returned_ns < time_ns ? call->returned_ns : time_ns) - call->sent_ns;
        if (took_ns > longest_ns) {
            slowest = call;
            longest_ns = took_ns;
        }
    }

    if (slowest) {
        (void)diagnosis_explain_failure(inquiry, 0, slowest, time_ns);
    }
}

/* The read has missed an acknowledged write. */
static bool is_wrong_read(const struct diagnosis_inquiry *inquiry, const struct diagnosis_call *call)
{
    struct diagnosis_chain scratch = {.time_ns = inquiry->chain->time_ns};
    struct diagnosis_inquiry trial = *inquiry;
    trial.chain = &scratch;
    (void)diagnosis_explain_read(&trial, 0, call);
    for (uint32_t slot = 0; slot < scratch.count && slot < 2; slot++) {
        enum diagnosis_kind kind = scratch.reasons[slot].kind;
        if (kind == DIAGNOSIS_LACKS || kind == DIAGNOSIS_NOT_DELETED || kind == DIAGNOSIS_ATTACHED ||
            kind == DIAGNOSIS_LOCK_OUTLIVED) {
            return true;
        }
    }
    return false;
}

/* Explains the line's first call that has failed or has missed a write; or else its slowest; or else its last. */
static void explain_line(struct diagnosis_inquiry *inquiry, uint32_t line)
{
    const struct diagnosis *journal = inquiry->journal;
    uint64_t time_ns = inquiry->chain->time_ns;
    uint32_t read_count = EXAMINED_WRITES_MAX / (journal->writes.count + 1);
    const struct diagnosis_call *slowest = NULL;
    const struct diagnosis_call *last = NULL;
    for (const struct diagnosis_call *call = journal->calls.items;
         call < journal->calls.items + journal->calls.count && call->sent_ns <= time_ns; call++) {
        if (call->line != line ||
            (call->origin != DIAGNOSIS_BY_SCRIPT && call->origin != DIAGNOSIS_BY_WATCHER)) {
            continue;
        }

        bool is_examined = call->read && read_count > 0;
        read_count -= is_examined;
        bool is_recent = call->returned_ns > time_ns && call->sent_ns + inquiry->short_ns > time_ns;
        if (is_recent) {
            continue;
        }
        if (!diagnosis_is_acknowledged(call, time_ns) || (is_examined && is_wrong_read(inquiry, call))) {
            (void)explain_call(inquiry, call, true);
            return;
        }

        last = call;
        if (!slowest || call->returned_ns - call->sent_ns > slowest->returned_ns - slowest->sent_ns) {
            slowest = call;
        }
    }

    if (last && !diagnosis_explain_failure(inquiry, 0, slowest, time_ns)) {
        (void)explain_call(inquiry, last, true);
    }
}

/* A keeper asks again without waiting, so a renewal is open until any later one of its lease is answered. */
static bool is_superseded(const struct diagnosis *diagnosis, const struct diagnosis_call *renewal,
                          uint64_t time_ns)
{
    for (const struct diagnosis_call *call = renewal + 1;
         call < diagnosis->calls.items + diagnosis->calls.count; call++) {
        if (call->lease == renewal->lease && call->kind == WIRE_LEASE_KEEPALIVE &&
            diagnosis_is_acknowledged(call, time_ns)) {
            return true;
        }
    }
    return false;
}

static void explain_open_call(struct diagnosis_inquiry *inquiry, uint64_t time_ns)
{
    const struct diagnosis *journal = inquiry->journal;
    for (const struct diagnosis_call *call = journal->calls.items;
         call < journal->calls.items + journal->calls.count && call->sent_ns + inquiry->short_ns <= time_ns;
         call++) {
        bool is_request = call->origin != DIAGNOSIS_BY_PROGRAM && call->origin != DIAGNOSIS_BY_WATCHER;
        if (is_request && call->returned_ns > time_ns &&
            !(call->origin == DIAGNOSIS_BY_KEEPER && is_superseded(journal, call, time_ns))) {
            (void)diagnosis_explain_failure(inquiry, 0, call, time_ns);
            return;
        }
    }
}

static void explain_write_gap(struct diagnosis_inquiry *inquiry, struct diagnosis_period gap)
{
    uint32_t reason = diagnosis_add(inquiry, 0,
                                    (struct diagnosis_reason){.kind = DIAGNOSIS_WRITE_GAP,
                                                              .from_ns = gap.from_ns,
                                                              .to_ns = gap.to_ns},
                                    NULL);
    uint64_t middle_ns = gap.from_ns + (gap.to_ns - gap.from_ns) / 2;
    uint32_t leader = diagnosis_leader_at(inquiry->journal, middle_ns);
    if (reason == 0) {
        return;
    }

    if (leader == 0) {
        (void)diagnosis_explain_no_leader(inquiry, reason, 0, middle_ns);
    } else if (!diagnosis_explain_election(inquiry, reason, gap)) {
        (void)diagnosis_explain_unserved(inquiry, reason, 0, leader, DIAGNOSIS_FOR_QUORUM, gap);
    }
}

/* --- members --- */

/* A cluster's first election explains nothing. */
static void explain_change_of_leader(struct diagnosis_inquiry *inquiry, struct diagnosis_period period)
{
    uint32_t first = inquiry->chain->count;
    (void)diagnosis_explain_election(inquiry, 0, period);
    if (inquiry->chain->count == first + 1) {
        (void)diagnosis_keep_if_explained(inquiry, first + 1, false);
    }
}

static bool is_in_cluster(const struct diagnosis *diagnosis, uint32_t member, uint64_t time_ns)
{
    return diagnosis_state_at(diagnosis, member, time_ns)->is_up &&
           sim_member_is_current(diagnosis->world, member);
}

/* The members' indexes are known only for the present. */
static void explain_progress(struct diagnosis_inquiry *inquiry, uint64_t members, uint64_t time_ns)
{
    struct sim_world *world = inquiry->journal->world;
    uint32_t leader = diagnosis_leader_at(inquiry->journal, time_ns);
    struct sim_member_view ahead = {0};
    if (leader != 0 && time_ns == sim_world_now(world)) {
        sim_member_view(world, leader, false, &ahead);
    }

    uint32_t first = inquiry->chain->count;
    uint32_t count = 0;
    for (uint32_t member = 1; member <= sim_member_count(world) && count < LISTED_MEMBERS_MAX; member++) {
        bool is_asked = (members & diagnosis_bit(member)) != 0;
        if (!is_asked && (members != 0 || !is_in_cluster(inquiry->journal, member, time_ns))) {
            continue;
        }

        struct sim_member_view view;
        sim_member_view(world, member, false, &view);
        uint32_t reason = 0;
        if (view.applied < ahead.applied) {
            reason = diagnosis_add(inquiry, 0,
                                   (struct diagnosis_reason){.kind = DIAGNOSIS_BEHIND,
                                                             .machine = member,
                                                             .peer = leader,
                                                             .number = view.applied,
                                                             .other_number = ahead.applied},
                                   NULL);
        }
        if (reason != 0 || (is_asked && leader != 0)) {
            (void)diagnosis_explain_lag(inquiry, reason, member, (struct diagnosis_period){time_ns, time_ns});
            count++;
        }
    }

    if (inquiry->chain->count == first && leader == 0) {
        (void)diagnosis_explain_no_leader(inquiry, 0, 0, time_ns);
    } else if (inquiry->chain->count == first) {
        (void)diagnosis_explain_old_leader(inquiry, 0, leader, time_ns);
    }
}

/* A member that runs is explained only if it was to exit, and then by what may hold it up. */
static void explain_process(struct diagnosis_inquiry *inquiry, uint32_t member, uint64_t time_ns)
{
    if (diagnosis_is_stopping(inquiry->journal, member, time_ns)) {
        (void)diagnosis_explain_unable(inquiry, 0, member, DIAGNOSIS_FOR_LOCAL, time_ns);
    } else if (diagnosis_state_at(inquiry->journal, member, time_ns)->is_up) {
        return;
    }
    (void)diagnosis_explain_stuck(inquiry, 0, member, time_ns);
}

static bool has_exited(const struct diagnosis *diagnosis, uint32_t member, uint64_t time_ns)
{
    const struct diagnosis_state *state = diagnosis_state_at(diagnosis, member, time_ns);
    const struct diagnosis_period before = {0, time_ns};
    return state->last_words && state->end != MEMBER_END_STOPPED &&
           !diagnosis_last_request(diagnosis, WIRE_MEMBER_REMOVE, member, before);
}

/* Explains the members that have exited by themselves, and the first that runs but cannot serve. */
static void explain_health(struct diagnosis_inquiry *inquiry, uint64_t time_ns)
{
    const struct diagnosis *journal = inquiry->journal;
    uint32_t first = inquiry->chain->count;
    if (diagnosis_leader_at(journal, time_ns) == 0 && diagnosis_explain_no_leader(inquiry, 0, 0, time_ns)) {
        return;
    }

    bool is_known = false;
    for (uint32_t member = 1; member <= sim_member_count(journal->world); member++) {
        if (has_exited(journal, member, time_ns)) {
            (void)diagnosis_explain_stuck(inquiry, 0, member, time_ns);
        } else if (!is_known && is_in_cluster(journal, member, time_ns)) {
            is_known = diagnosis_explain_old_leader(inquiry, 0, member, time_ns) ||
                       diagnosis_explain_unable(inquiry, 0, member, DIAGNOSIS_FOR_QUORUM, time_ns);
        }
    }
    if (inquiry->chain->count == first) {
        (void)diagnosis_explain_slowness(inquiry, 0, UINT64_MAX, 0,
                                         (struct diagnosis_period){time_ns, time_ns});
    }
}

bool diagnosis_has_failed(const struct diagnosis *diagnosis, struct diagnosis_question question)
{
    if (question.topic == DIAGNOSIS_OF_LOCK) {
        return !diagnosis->locks.items[question.subject - 1].is_taken;
    }
    return question.topic == DIAGNOSIS_OF_CALL &&
           !diagnosis_is_acknowledged(&diagnosis->calls.items[question.subject - 1],
                                      sim_world_now(diagnosis->world));
}

bool diagnosis_has_succeeded_later(const struct diagnosis *diagnosis, uint32_t failed_call)
{
    const struct diagnosis_call *failed = &diagnosis->calls.items[failed_call - 1];
    for (const struct diagnosis_call *call = failed + 1;
         call < diagnosis->calls.items + diagnosis->calls.count; call++) {
        bool is_repeat =
            call->client == failed->client && call->line == failed->line && call->kind == failed->kind;
        if (is_repeat && call->kind != WIRE_KV &&
            diagnosis_is_acknowledged(call, sim_world_now(diagnosis->world))) {
            return true;
        }
    }
    return false;
}

/* A success of the same client outdates a failure. So does any client's success long after a refusal, since a refusal
 * concerns only its own request. A member that could not serve may have kept a task from its work for good. */
static bool is_outdated(const struct diagnosis *diagnosis, const struct diagnosis_call *old, uint64_t time_ns)
{
    bool concerns_only_itself = !diagnosis_is_unavailability(old->status);
    for (const struct diagnosis_call *call = old + 1; call < diagnosis->calls.items + diagnosis->calls.count;
         call++) {
        if (call->origin != DIAGNOSIS_BY_SCRIPT || call->sent_ns < old->returned_ns ||
            !diagnosis_is_acknowledged(call, time_ns)) {
            continue;
        }
        if (call->client == old->client ||
            (concerns_only_itself && call->sent_ns - old->returned_ns > OLD_NS)) {
            return true;
        }
    }
    return false;
}

bool diagnosis_may_matter(const struct diagnosis *diagnosis, struct diagnosis_question question)
{
    if (question.topic != DIAGNOSIS_OF_CALL) {
        return true;
    }

    const struct diagnosis_call *call = &diagnosis->calls.items[question.subject - 1];
    uint64_t now_ns = sim_world_now(diagnosis->world);
    if (call->returned_ns > now_ns) {
        return now_ns - call->sent_ns >= inquiry_of(diagnosis, NULL).short_ns;
    }
    if (call->status == BASE_OK) {
        return now_ns - call->returned_ns <= OLD_NS;
    }
    return !is_outdated(diagnosis, call, now_ns);
}

/* Such a setting is the first suspect in any failure, so it comes before what the failure itself shows. */
static void explain_hazard(struct diagnosis_inquiry *inquiry)
{
    const char *hazard = sim_world_options(inquiry->journal->world)->target->hazard;
    if (hazard) {
        (void)diagnosis_add(inquiry, 0,
                            (struct diagnosis_reason){.kind = DIAGNOSIS_SETTING, .number = DIAGNOSIS_HAZARD},
                            hazard);
    }
}

void diagnosis_ask(const struct diagnosis *diagnosis, struct diagnosis_question question,
                   struct diagnosis_chain *chain)
{
    struct diagnosis_inquiry inquiry = inquiry_of(diagnosis, chain);
    inquiry.is_last_resort = question.is_last_resort;
    explain_hazard(&inquiry);
    uint32_t first = chain->count;
    uint32_t subject = (uint32_t)question.subject;
    uint64_t time_ns = question.time_ns;
    if (diagnosis->is_full || time_ns > chain->time_ns) {
        return;
    }

    switch (question.topic) {
    case DIAGNOSIS_OF_CALL:
        assert(subject >= 1 && subject <= diagnosis->calls.count);
        (void)explain_call(&inquiry, &diagnosis->calls.items[subject - 1], question.is_aside);
        break;
    case DIAGNOSIS_OF_LOCK:
        assert(subject >= 1 && subject <= diagnosis->locks.count);
        (void)diagnosis_explain_lock(&inquiry, &diagnosis->locks.items[subject - 1]);
        break;
    case DIAGNOSIS_OF_LOST_LOCK:
        assert(subject <= diagnosis->locks.count);
        (void)diagnosis_explain_lost_lock(&inquiry,
                                          subject != 0 ? &diagnosis->locks.items[subject - 1] : NULL);
        break;
    case DIAGNOSIS_OF_LINE:
        explain_line(&inquiry, subject);
        break;
    case DIAGNOSIS_OF_ELECTION:
        explain_change_of_leader(&inquiry, (struct diagnosis_period){question.subject, time_ns});
        break;
    case DIAGNOSIS_OF_LEASE:
        (void)diagnosis_explain_lease(&inquiry, 0, (int64_t)question.subject, time_ns);
        break;
    case DIAGNOSIS_OF_LEASE_END:
        if (diagnosis_lease_end_ns(diagnosis, (int64_t)question.subject, chain->time_ns) != DIAGNOSIS_NEVER) {
            (void)diagnosis_explain_lease_end(&inquiry, 0, (int64_t)question.subject, chain->time_ns);
        }
        break;
    case DIAGNOSIS_OF_LEADER:
    case DIAGNOSIS_OF_ROLE:
        diagnosis_explain_role(&inquiry, subject, time_ns);
        break;
    case DIAGNOSIS_OF_TERM:
        diagnosis_explain_term(&inquiry, subject, time_ns);
        break;
    case DIAGNOSIS_OF_PROCESS:
        explain_process(&inquiry, subject, time_ns);
        break;
    case DIAGNOSIS_OF_PROGRESS:
        explain_progress(&inquiry, question.subject, time_ns);
        break;
    case DIAGNOSIS_OF_HEALTH:
        explain_health(&inquiry, time_ns);
        break;
    case DIAGNOSIS_OF_LOAD:
    case DIAGNOSIS_OF_LATENCY:
        explain_load(&inquiry, time_ns, question.topic == DIAGNOSIS_OF_LOAD);
        break;
    case DIAGNOSIS_OF_OPEN_CALLS:
        explain_open_call(&inquiry, time_ns);
        break;
    case DIAGNOSIS_OF_WRITE_GAP:
        explain_write_gap(&inquiry, (struct diagnosis_period){question.subject, time_ns});
        break;
    }

    if (question.is_aside) {
        diagnosis_mark_asides(&inquiry, 0, first);
    }
}

/* --- findings --- */

/* The call of the witness's first operation, which has exposed the violation; or NULL. */
static const struct diagnosis_call *find_exposing_call(const struct diagnosis *diagnosis,
                                                       const struct check_finding *finding)
{
    const struct check_operand *key = check_finding_operand(finding, "key");
    for (uint32_t slot = diagnosis->calls.count; slot-- > 0;) {
        const struct diagnosis_call *call = &diagnosis->calls.items[slot];
        if (!diagnosis_is_acknowledged(call, finding->time_ns) || !call->read) {
            continue;
        }

        /* A checker without a witness objects as soon as the reply arrives. */
        bool is_at_its_time = call->returned_ns == finding->time_ns;
        if (finding->witness_count > 0) {
            is_at_its_time = call->client == finding->witness[0].client &&
                             call->returned_ns == finding->witness[0].returned_ns;
        }

        /* One client may get several replies in the same instant. */
        bool is_of_key = !key || diagnosis_range_has(call->read->key, call->read->range_end, key->bytes);
        if (is_at_its_time && is_of_key) {
            return call;
        }
    }
    return NULL;
}

static void take_lease(void *lease, struct check_mention mention)
{
    if (mention.kind == CHECK_OPERAND_LEASE && *(int64_t *)lease == 0) {
        *(int64_t *)lease = (int64_t)mention.number;
    }
}

/* Returns 0 if the finding names none. The checkers that look inside a core report without operands. */
static int64_t find_lease(const struct check_finding *finding)
{
    const struct check_operand *operand = check_finding_operand(finding, "lease");
    int64_t lease = operand ? operand->number : 0;
    if (!finding->rule && finding->detail) {
        check_prose_mentions(finding->detail, take_lease, &lease);
    }
    return lease;
}

static void explain_lease_finding(struct diagnosis_inquiry *inquiry, const struct check_finding *finding,
                                  int64_t lease)
{
    const struct diagnosis_call *read = find_exposing_call(inquiry->journal, finding);
    bool is_about_former_lease = read && check_finding_operand(finding, "detached_at");
    if (is_about_former_lease && diagnosis_explain_read(inquiry, 0, read)) {
        return;
    }

    if (diagnosis_lease_end_ns(inquiry->journal, lease, finding->time_ns) != DIAGNOSIS_NEVER) {
        (void)diagnosis_explain_lease_end(inquiry, 0, lease, finding->time_ns);
    } else {
        (void)diagnosis_explain_lease_life(inquiry, 0, lease, 0, finding->time_ns);
    }
}

static void explain_stall(struct diagnosis_inquiry *inquiry, uint32_t member)
{
    uint64_t time_ns = inquiry->chain->time_ns;
    if (member == 0 || !diagnosis_explain_unable(inquiry, 0, member, DIAGNOSIS_FOR_QUORUM, time_ns)) {
        explain_health(inquiry, time_ns);
    }

    uint32_t first = inquiry->chain->count;
    uint64_t buffer_bytes = diagnosis_options(inquiry->journal, 0).socket_buffer_bytes;
    if (buffer_bytes > 0 && buffer_bytes < USUAL_SOCKET_BUFFER_BYTES) {
        (void)diagnosis_explain_setting(inquiry, 0, DIAGNOSIS_SOCKET_BUFFER, buffer_bytes);
        diagnosis_mark_asides(inquiry, 0, first);
    }
}

/* A rule inside the cluster, or a final check, may fail because data was lost or replaced. */
static void explain_lost_data(struct diagnosis_inquiry *inquiry, const struct check_finding *finding,
                              uint32_t member)
{
    uint32_t first = inquiry->chain->count;
    bool is_restored = diagnosis_explain_last_restore(inquiry, 0, finding->time_ns);
    if (is_restored && finding->checker == CHECK_DURABILITY) {
        return;
    }

    for (uint32_t other = 1; other <= sim_member_count(inquiry->journal->world); other++) {
        if (other == member || (member == 0 && finding->checker == CHECK_DURABILITY)) {
            (void)diagnosis_explain_faults(inquiry, 0, other, SIM_HINDERS_DATA, SIM_DEGREE_DEGRADES,
                                           (struct diagnosis_period){0, finding->time_ns});
        }
    }
    diagnosis_mark_asides(inquiry, 0, first);
}

void diagnosis_ask_about_finding(const struct diagnosis *diagnosis, const struct check_finding *finding,
                                 struct diagnosis_chain *chain)
{
    struct diagnosis_inquiry inquiry = inquiry_of(diagnosis, chain);
    enum check_judge checker = finding->checker;
    int64_t lease = find_lease(finding);
    uint32_t member = finding->machine <= sim_member_count(diagnosis->world) ? finding->machine : 0;
    if (diagnosis->is_full) {
        return;
    }

    explain_hazard(&inquiry);
    if (checker == CHECK_ASSERTION || checker == CHECK_SURVIVAL) {
        if (member != 0 && diagnosis_state_at(diagnosis, member, finding->time_ns)->last_words) {
            (void)diagnosis_explain_stuck(&inquiry, 0, member, finding->time_ns);
        }
    } else if (checker == CHECK_PROGRESS || checker == CHECK_CATCH_UP) {
        explain_stall(&inquiry, member);
    } else if (checker == CHECK_STEADY) {
        diagnosis_explain_role(&inquiry, 0, finding->time_ns);
    } else if (checker == CHECK_LOCK) {
        for (uint32_t slot = diagnosis->locks.count; slot-- > 0 && chain->count == 0;) {
            if (diagnosis->locks.items[slot].is_taken &&
                diagnosis->locks.items[slot].ended_ns == finding->time_ns) {
                (void)diagnosis_explain_lock(&inquiry, &diagnosis->locks.items[slot]);
            }
        }
    } else if (checker == CHECK_LEASE && lease != 0) {
        explain_lease_finding(&inquiry, finding, lease);
    } else {
        const struct diagnosis_call *call = find_exposing_call(diagnosis, finding);
        if (!call || !diagnosis_explain_read(&inquiry, 0, call)) {
            explain_lost_data(&inquiry, finding, member);
        }
    }
}
