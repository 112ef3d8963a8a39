/* Answers why a request got no reply, or a late one. The answer is about a moment at which something kept the member from
 * serving the request: the last if that was so from the start, and otherwise the first. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/diagnosis/journal.h"
#include "sim/world/inside.h"

enum { MOMENTS_MAX = 64, SLOW_REPLY_NS = 100000000, LISTED_ENDPOINTS_MAX = 5 };

struct service {
    uint32_t client, member;
    enum diagnosis_service kind;
};

static enum diagnosis_service service_of(const struct diagnosis_call *call)
{
    return call->is_local ? DIAGNOSIS_FOR_LOCAL : DIAGNOSIS_FOR_QUORUM;
}

/* --- the member --- */

static bool explain_moment(struct diagnosis_inquiry *inquiry, uint32_t parent, struct service service,
                           uint64_t time_ns)
{
    const struct diagnosis_period moment = {time_ns, time_ns};
    if (service.client != 0 && diagnosis_explain_faults(inquiry, parent, service.client, SIM_HINDERS_CPU,
                                                        SIM_DEGREE_BLOCKS, moment)) {
        return true;
    }

    const struct diagnosis_state *state = diagnosis_state_at(inquiry->journal, service.member, time_ns);
    bool is_running = state->is_up && !state->is_paused;
    if (is_running && service.client != 0 &&
        diagnosis_explain_cut(inquiry, parent, service.client, service.member, time_ns)) {
        return true;
    }
    return diagnosis_explain_unable(inquiry, parent, service.member, service.kind, time_ns);
}

/* Asks without adding to the chain. */
static bool is_hindered(const struct diagnosis_inquiry *inquiry, struct service service, uint64_t time_ns)
{
    struct diagnosis_chain scratch = {.time_ns = inquiry->chain->time_ns};
    struct diagnosis_inquiry trial = *inquiry;
    trial.chain = &scratch;
    return explain_moment(&trial, 0, service, time_ns);
}

static uint64_t earlier_change(uint64_t candidate_ns, uint64_t after_ns, uint64_t next_ns)
{
    return candidate_ns > after_ns && candidate_ns < next_ns ? candidate_ns : next_ns;
}

/* The next time at which a fault begins, a member changes its state, or a wait for a disk or a snapshot begins. */
static uint64_t next_change_ns(const struct diagnosis_inquiry *inquiry, uint64_t time_ns)
{
    const struct diagnosis *journal = inquiry->journal;
    uint64_t next_ns = diagnosis_next_fault_ns(journal, time_ns);
    for (uint32_t member = 1; member <= sim_member_count(journal->world); member++) {
        const struct diagnosis_member *own = &journal->members[member];
        for (uint32_t slot = 0; slot < own->states.count; slot++) {
            next_ns = earlier_change(own->states.items[slot].from_ns, time_ns, next_ns);
        }
        for (uint32_t slot = 0; slot < own->disk_waits.count; slot++) {
            const struct diagnosis_period *wait = &own->disk_waits.items[slot].period;
            if (wait->to_ns - wait->from_ns >= inquiry->short_ns) {
                next_ns = earlier_change(wait->from_ns, time_ns, next_ns);
            }
        }
        for (uint32_t slot = 0; slot < own->transfers.count; slot++) {
            next_ns = earlier_change(own->transfers.items[slot].period.from_ns, time_ns, next_ns);
        }
        next_ns = earlier_change(diagnosis_blocked_since(journal, member), time_ns, next_ns);
    }
    return next_ns;
}

bool diagnosis_explain_unserved(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t client,
                                uint32_t member, enum diagnosis_service kind, struct diagnosis_period period)
{
    const struct service service = {client, member, kind};
    bool is_local = kind != DIAGNOSIS_FOR_QUORUM;
    struct diagnosis_inquiry own = *inquiry;
    own.short_ns = (period.to_ns - period.from_ns) / 4;

    uint64_t time_ns = period.from_ns;
    for (uint32_t count = 0; count < MOMENTS_MAX && time_ns < period.to_ns; count++) {
        if (is_hindered(&own, service, time_ns)) {
            break;
        }
        time_ns = next_change_ns(&own, time_ns);
    }

    /* What was in the way at first and still is, is said as it is at the end. */
    bool is_from_start = time_ns == period.from_ns || time_ns >= period.to_ns;
    bool is_stuck_later = time_ns < period.to_ns && !diagnosis_is_stuck(&own, member, time_ns) &&
                          !diagnosis_is_stopping(own.journal, member, time_ns) &&
                          diagnosis_is_stuck(&own, member, period.to_ns);
    if (is_from_start && !is_stuck_later && explain_moment(&own, parent, service, period.to_ns)) {
        return true;
    }
    if (time_ns < period.to_ns && explain_moment(&own, parent, service, time_ns)) {
        if (is_stuck_later) {
            (void)diagnosis_explain_stuck(&own, parent, member, period.to_ns);
        }
        return true;
    }
    if (!is_local && diagnosis_explain_election(inquiry, parent, period)) {
        return true;
    }

    uint64_t middle_ns = period.from_ns + (period.to_ns - period.from_ns) / 2;
    bool is_busy = diagnosis_explain_busy_disk(&own, parent, member, middle_ns);

    uint64_t members = diagnosis_bit(member);
    if (!is_local) {
        members |= diagnosis_voters(inquiry->journal, member, period.to_ns);
    }
    return diagnosis_explain_slowness(inquiry, parent, members, client, period) || is_busy;
}

/* --- the call --- */

bool diagnosis_explain_by_request(struct diagnosis_inquiry *inquiry, uint32_t parent,
                                  const struct diagnosis_call *call)
{
    if (!call) {
        return false;
    }

    struct diagnosis_reason reason = {.kind = DIAGNOSIS_UNRESOLVED,
                                      .machine = call->client,
                                      .line = call->line,
                                      .from_ns = call->sent_ns,
                                      .is_aside = true};
    if (diagnosis_is_acknowledged(call, inquiry->chain->time_ns)) {
        reason.kind = DIAGNOSIS_REQUESTED;
        reason.from_ns = call->returned_ns;
        reason.is_aside = false;
    }
    if (call->target_id != 0) {
        reason.number = diagnosis_member_of(inquiry->journal, call->target_id);
    }
    (void)diagnosis_add(inquiry, parent, reason, call->text);
    return true;
}

static bool has_led_or_followed(const struct diagnosis_state *state)
{
    return state->leader_id != 0 || state->role == RAFT_LEADER;
}

/* Returns whether the member has had a leader since its start. */
static bool has_joined(const struct diagnosis *diagnosis, uint32_t member, uint64_t time_ns)
{
    const struct diagnosis_member *own = &diagnosis->members[member];
    uint64_t started_ns = diagnosis_state_at(diagnosis, member, time_ns)->started_ns;
    for (uint32_t slot = 0; slot < own->states.count && own->states.items[slot].from_ns <= time_ns; slot++) {
        if (own->states.items[slot].started_ns == started_ns &&
            has_led_or_followed(&own->states.items[slot])) {
            return true;
        }
    }
    return false;
}

/* Where Faultline has not seen a member's announcement fail, only a member that has never had a leader needs one. */
static enum diagnosis_service service_to_connect(const struct diagnosis_inquiry *inquiry, uint32_t member,
                                                 uint64_t time_ns)
{
    const struct service connection = {0, member, DIAGNOSIS_FOR_CONNECTION};
    if (has_joined(inquiry->journal, member, time_ns) || is_hindered(inquiry, connection, time_ns)) {
        return DIAGNOSIS_FOR_CONNECTION;
    }
    return DIAGNOSIS_FOR_QUORUM;
}

/* The client pauses between its attempts to connect, for up to two minutes. */
static bool explain_backoff(struct diagnosis_inquiry *inquiry, uint32_t parent,
                            const struct diagnosis_call *call)
{
    if (call->dialled_member == 0 || call->dialled_ns >= call->sent_ns) {
        return false;
    }

    uint32_t reason = diagnosis_add(inquiry, parent,
                                    (struct diagnosis_reason){.kind = DIAGNOSIS_BACKOFF,
                                                              .machine = call->client,
                                                              .peer = call->dialled_member,
                                                              .from_ns = call->dialled_ns},
                                    NULL);
    if (reason != 0) {
        enum diagnosis_service kind = service_to_connect(inquiry, call->dialled_member, call->dialled_ns);
        (void)explain_moment(inquiry, reason, (struct service){call->client, call->dialled_member, kind},
                             call->dialled_ns);
    }
    return true;
}

static void explain_unconnected(struct diagnosis_inquiry *inquiry, uint32_t parent,
                                const struct diagnosis_call *call, struct diagnosis_period period)
{
    bool is_known = false;
    uint32_t count = 0;
    for (uint32_t member = 1; member <= SIM_MEMBERS_MAX && count < LISTED_ENDPOINTS_MAX; member++) {
        if ((call->endpoints & diagnosis_bit(member)) != 0) {
            enum diagnosis_service kind = service_to_connect(inquiry, member, period.to_ns);
            is_known |= diagnosis_explain_unserved(inquiry, parent, call->client, member, kind, period);
            count++;
        }
    }
    if (!is_known) {
        (void)explain_backoff(inquiry, parent, call);
    }
}

/* The first acknowledged write to the watch's keys that its member has not applied; or NULL. */
static const struct diagnosis_call *find_unseen_write(const struct diagnosis *diagnosis,
                                                      const struct diagnosis_call *watch, uint64_t time_ns)
{
    for (uint32_t slot = 0; slot < diagnosis->writes.count; slot++) {
        const struct diagnosis_write *write = &diagnosis->writes.items[slot];
        const struct diagnosis_call *call = &diagnosis->calls.items[write->call - 1];
        if (diagnosis_is_acknowledged(call, time_ns) && watch->asked_revision > 0 &&
            call->revision >= watch->asked_revision && call->revision > watch->revision &&
            diagnosis_range_has(watch->read->key, watch->read->range_end, write->key)) {
            return call;
        }
    }
    return NULL;
}

/* The last reply by then that a quorum has vouched for; or NULL. */
static const struct diagnosis_call *last_revision_reply(const struct diagnosis *diagnosis, uint64_t time_ns)
{
    const struct diagnosis_call *last = NULL;
    for (uint32_t slot = 0; slot < diagnosis->calls.count; slot++) {
        const struct diagnosis_call *call = &diagnosis->calls.items[slot];
        bool has_revision =
            call->kind == WIRE_KV && !call->is_local && call->member != 0 && call->revision > 0;
        if (has_revision && diagnosis_is_acknowledged(call, time_ns) &&
            (!last || call->returned_ns >= last->returned_ns)) {
            last = call;
        }
    }
    return last;
}

/* The watch waits for a revision that lies in the future, as after a restore. */
static bool explain_lower_revision(struct diagnosis_inquiry *inquiry, uint32_t parent,
                                   const struct diagnosis_call *watch, struct diagnosis_period period)
{
    struct diagnosis_reason lower = {.kind = DIAGNOSIS_AT_REVISION,
                                     .machine = watch->member,
                                     .number = (uint64_t)watch->revision,
                                     .other_number = (uint64_t)watch->asked_revision};
    const struct diagnosis_call *reply = last_revision_reply(inquiry->journal, period.to_ns);
    if (watch->revision == 0 && reply) {
        lower.kind = DIAGNOSIS_LAST_REVISION;
        lower.number = (uint64_t)reply->revision;
    }
    if (lower.number == 0 || watch->asked_revision <= (int64_t)lower.number + 1) {
        return false;
    }

    uint32_t reason = diagnosis_add(inquiry, parent, lower, NULL);
    if (reason == 0 || diagnosis_explain_restore(inquiry, reason, lower.machine,
                                                 (struct diagnosis_period){0, period.to_ns})) {
        return true;
    }
    if (lower.kind == DIAGNOSIS_LAST_REVISION) { /* Leases or programs may have written since. */
        return diagnosis_keep_if_explained(inquiry, reason, false);
    }
    (void)diagnosis_explain_lag(inquiry, reason, watch->member, period);
    return true;
}

/* A watch and a client's renewals are streams, which stay on their member until the connection breaks. */
static void explain_staying(struct diagnosis_inquiry *inquiry, uint32_t parent,
                            const struct diagnosis_call *call, uint64_t time_ns)
{
    const struct diagnosis *journal = inquiry->journal;
    const struct diagnosis_state *state = diagnosis_state_at(journal, call->member, time_ns);
    bool is_silent =
        !state->is_up || state->is_paused || diagnosis_is_cut(journal, call->client, call->member, time_ns);
    bool has_pings = sim_machine_at(journal->world, call->client)->as_client.ping_timeout_ns != UINT64_MAX;
    if (!is_silent || has_pings || !sim_world_can(journal->world, SIM_CAN_ETCD)) {
        return;
    }

    for (uint32_t other = 1; other <= sim_member_count(journal->world); other++) {
        bool is_endpoint = other != call->member && (call->endpoints & diagnosis_bit(other)) != 0;
        if (is_endpoint &&
            !is_hindered(inquiry, (struct service){call->client, other, DIAGNOSIS_FOR_QUORUM}, time_ns)) {
            (void)diagnosis_add(inquiry, parent,
                                (struct diagnosis_reason){.kind = DIAGNOSIS_NO_PINGS,
                                                          .machine = call->client,
                                                          .peer = call->member},
                                NULL);
            return;
        }
    }
}

/* A member ends the watches that require a leader once it has had none for three election timeouts. */
static void explain_leaderless_watch(struct diagnosis_inquiry *inquiry, uint32_t parent,
                                     const struct diagnosis_call *watch, uint64_t time_ns)
{
    const struct diagnosis_state *state = diagnosis_state_at(inquiry->journal, watch->member, time_ns);
    if (!watch->requires_leader && !has_led_or_followed(state) &&
        sim_world_can(inquiry->journal->world, SIM_CAN_ETCD)) {
        (void)diagnosis_add(inquiry, parent,
                            (struct diagnosis_reason){.kind = DIAGNOSIS_LEADERLESS_WATCH,
                                                      .peer = watch->member},
                            NULL);
    }
}

static void explain_silent_watch(struct diagnosis_inquiry *inquiry, uint32_t parent,
                                 const struct diagnosis_call *watch, struct diagnosis_period period)
{
    const struct diagnosis *journal = inquiry->journal;
    if (explain_moment(inquiry, parent, (struct service){watch->client, watch->member, DIAGNOSIS_FOR_LOCAL},
                       period.to_ns)) {
        explain_staying(inquiry, parent, watch, period.to_ns);
        return;
    }

    if (explain_lower_revision(inquiry, parent, watch, period)) {
        return;
    }

    const struct diagnosis_call *write = find_unseen_write(journal, watch, period.to_ns);
    if (write) {
        enum diagnosis_kind kind = watch->revision > 0 ? DIAGNOSIS_UNAPPLIED : DIAGNOSIS_UNDELIVERED;
        uint32_t reason = diagnosis_add(inquiry, parent,
                                        (struct diagnosis_reason){.kind = kind,
                                                                  .machine = watch->member,
                                                                  .line = write->line,
                                                                  .from_ns = write->returned_ns},
                                        write->text);
        const struct diagnosis_period since = {write->returned_ns, period.to_ns};
        (void)diagnosis_keep_if_explained(inquiry, reason,
                                          reason == 0 ||
                                              diagnosis_explain_lag(inquiry, reason, watch->member, since));
        explain_leaderless_watch(inquiry, parent, watch, period.to_ns);
    } else if (!diagnosis_explain_unable(inquiry, parent, watch->member, DIAGNOSIS_FOR_QUORUM,
                                         period.to_ns) &&
               !diagnosis_explain_unchanged(inquiry, parent, watch, period.to_ns)) {
        (void)diagnosis_explain_slowness(inquiry, parent, diagnosis_bit(watch->member), watch->client,
                                         period);
    }
}

/* The client has sent a later renewal to another member by then. */
static bool has_moved(const struct diagnosis *diagnosis, const struct diagnosis_call *renewal,
                      uint64_t time_ns)
{
    for (const struct diagnosis_call *call = diagnosis->calls.items;
         call < diagnosis->calls.items + diagnosis->calls.count && call->sent_ns <= time_ns; call++) {
        if (call->origin == DIAGNOSIS_BY_KEEPER && call->client == renewal->client &&
            call->sent_ns > renewal->sent_ns && call->member != renewal->member) {
            return true;
        }
    }
    return false;
}

/* The client has given up, or still waits. */
static void explain_silence(struct diagnosis_inquiry *inquiry, uint32_t parent,
                            const struct diagnosis_call *call, struct diagnosis_period period)
{
    bool is_refused = call->answered_ns <= period.to_ns;
    if (call->kind == WIRE_MOVE_LEADER && !is_refused &&
        diagnosis_explain_target(inquiry, parent, call, period)) {
        return;
    }
    if (is_refused || call->earlier_member != 0) {
        struct diagnosis_call attempt = *call;
        attempt.status = is_refused ? call->attempt_status : call->earlier_status;
        attempt.member = is_refused ? call->member : call->earlier_member;
        uint32_t reason = diagnosis_add(inquiry, parent,
                                        (struct diagnosis_reason){.kind = DIAGNOSIS_RETRIED,
                                                                  .peer = attempt.member,
                                                                  .status = attempt.status},
                                        NULL);
        if (reason != 0 &&
            diagnosis_keep_if_explained(inquiry, reason,
                                        diagnosis_explain_refusal(inquiry, reason, &attempt))) {
            return;
        }
    }

    /* A retry that has only just been sent is not what has taken the time. */
    struct diagnosis_period last = {call->attempted_ns, period.to_ns};
    bool is_known =
        diagnosis_explain_unserved(inquiry, parent, call->client, call->member, service_of(call), last);
    if (!is_known && call->attempted_ns > period.from_ns) {
        is_known = diagnosis_explain_unserved(inquiry, parent, call->client,
                                              call->earlier_member != 0 ? call->earlier_member : call->member,
                                              service_of(call), period);
    }

    if (call->origin == DIAGNOSIS_BY_KEEPER && call->answered_ns > period.to_ns &&
        !has_moved(inquiry->journal, call, period.to_ns)) {
        explain_staying(inquiry, parent, call, period.to_ns);
    }

    uint64_t timeout_ns = sim_client_timeout(inquiry->journal->world, call->client);
    bool is_late = call->answered_ns > period.to_ns && call->answered_ns <= inquiry->chain->time_ns &&
                   call->attempt_status == BASE_OK;
    bool has_timed_out = call->origin != DIAGNOSIS_BY_KEEPER && call->returned_ns <= period.to_ns;
    if (has_timed_out && (is_late || (!is_known && timeout_ns < SLOW_REPLY_NS))) {
        (void)diagnosis_add(inquiry, parent,
                            (struct diagnosis_reason){.kind = DIAGNOSIS_LATE_REPLY,
                                                      .machine = call->client,
                                                      .to_ns = is_late ? call->answered_ns : DIAGNOSIS_LASTS,
                                                      .span_ns = timeout_ns},
                            NULL);
    }
}

/* A client with a long timeout expects the request to outlast an outage, but the server has a limit of its own. */
static void explain_early_timeout(struct diagnosis_inquiry *inquiry, uint32_t parent,
                                  const struct diagnosis_call *call)
{
    enum { LONG_FACTOR = 3 }; /* The default timeout is twice etcd's. */
    uint64_t timeout_ns = sim_client_timeout(inquiry->journal->world, call->client);
    bool is_timeout = call->status == BASE_TIMEOUT || call->status == BASE_TIMEOUT_LEADER_FAIL ||
                      call->status == BASE_TIMEOUT_CONNECTION_LOST;
    bool is_early = call->returned_ns - call->sent_ns < timeout_ns / LONG_FACTOR;
    if (is_timeout && is_early && call->answered_ns == call->returned_ns &&
        sim_world_can(inquiry->journal->world, SIM_CAN_ETCD)) {
        (void)diagnosis_add(inquiry, parent,
                            (struct diagnosis_reason){.kind = DIAGNOSIS_GAVE_UP,
                                                      .machine = call->client,
                                                      .peer = call->member,
                                                      .from_ns = call->attempted_ns,
                                                      .to_ns = call->returned_ns,
                                                      .span_ns = timeout_ns},
                            NULL);
    }
}

static enum diagnosis_kind classify(const struct diagnosis_call *call, uint64_t time_ns)
{
    bool has_returned = call->returned_ns <= time_ns;
    if (has_returned && call->status == BASE_OK) {
        return DIAGNOSIS_SLOW_REPLY;
    }

    bool is_answered = call->answered_ns == call->returned_ns;
    if (has_returned && (call->status != BASE_TIMEOUT || is_answered)) {
        return DIAGNOSIS_REFUSED;
    }
    if (call->member == 0 && call->kind != WIRE_OPERATION) {
        return DIAGNOSIS_NOT_SENT;
    }
    return call->origin == DIAGNOSIS_BY_WATCHER ? DIAGNOSIS_NO_EVENT : DIAGNOSIS_NO_REPLY;
}

bool diagnosis_explain_failure(struct diagnosis_inquiry *inquiry, uint32_t parent,
                               const struct diagnosis_call *call, uint64_t time_ns)
{
    const struct diagnosis_period period = {call->sent_ns,
                                            call->returned_ns < time_ns ? call->returned_ns : time_ns};
    struct diagnosis_call known = *call;
    if (known.member == 0 && known.endpoints == 0) { /* The call is still open. */
        diagnosis_note_endpoints(inquiry->journal, &known);
    }

    struct diagnosis_reason reason = {.kind = classify(call, time_ns),
                                      .machine = call->client,
                                      .peer = call->member,
                                      .members = known.endpoints,
                                      .is_of_load = call->origin == DIAGNOSIS_BY_LOAD,
                                      .line = call->line,
                                      .from_ns = call->sent_ns,
                                      .to_ns = period.to_ns,
                                      .status = call->status};
    if (call->kind == WIRE_LEASE_KEEPALIVE) {
        reason.lease = call->lease;
    }
    if (call->returned_ns > time_ns && time_ns == inquiry->chain->time_ns) {
        reason.to_ns = DIAGNOSIS_LASTS;
    }
    bool is_quick = period.to_ns - period.from_ns < SLOW_REPLY_NS;
    if (reason.kind == DIAGNOSIS_SLOW_REPLY && (is_quick || call->origin == DIAGNOSIS_BY_WATCHER)) {
        return false;
    }

    reason.number = diagnosis_member_of(inquiry->journal, call->target_id);
    uint32_t number = diagnosis_add(inquiry, parent, reason, call->text);
    if (number == 0) {
        return true;
    }
    if (reason.kind == DIAGNOSIS_REFUSED && diagnosis_explain_refusal(inquiry, number, call)) {
        return true;
    }

    if (call->member == 0 && call->kind != WIRE_OPERATION) {
        explain_unconnected(inquiry, number, &known, period);
    } else if (call->member == 0) {
        (void)diagnosis_explain_quorum(inquiry, number, 0, period.to_ns);
    } else if (reason.kind == DIAGNOSIS_NO_EVENT) {
        explain_silent_watch(inquiry, number, call, period);
    } else if (reason.kind == DIAGNOSIS_NO_REPLY) {
        explain_silence(inquiry, number, call, period);
    } else {
        uint32_t member = call->member;
        if (reason.kind == DIAGNOSIS_SLOW_REPLY && call->earlier_member != 0) {
            member = call->earlier_member;
        }
        bool is_known =
            diagnosis_explain_unserved(inquiry, number, call->client, member, service_of(call), period);
        if (reason.kind == DIAGNOSIS_SLOW_REPLY) {
            return diagnosis_keep_if_explained(inquiry, number, is_known);
        }
        explain_early_timeout(inquiry, number, call);
    }
    return true;
}
