/* Answers why a member has refused a request. The status says which fact to look for: an alarm, a compaction, the end of
 * a lease, a limit, or the members that a change of the membership needs. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/diagnosis/journal.h"
#include "sim/world/inside.h"

/* etcd counts a peer as healthy once it has been connected for this long. */
#define HEALTHY_AFTER_NS UINT64_C(5000000000)

/* --- alarms and compactions --- */

/* Every member applies an alarm, and again after a restart. So this finds the first since the last clearing. */
static const struct diagnosis_mark *find_alarm(const struct diagnosis *diagnosis, enum wire_alarm alarm,
                                               uint64_t time_ns)
{
    const struct diagnosis_mark *first = NULL;
    for (const struct diagnosis_mark *mark = diagnosis->marks.items;
         mark < diagnosis->marks.items + diagnosis->marks.count && mark->time_ns <= time_ns; mark++) {
        if (mark->kind == SIM_EVENT_ALARM && mark->fields[1] == WIRE_ALARM_CLEAR) {
            first = NULL;
        } else if (mark->kind == SIM_EVENT_ALARM && mark->fields[1] == alarm && !first) {
            first = mark;
        }
    }
    return first;
}

static void explain_file_size(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                              uint64_t time_ns)
{
    const struct diagnosis *journal = inquiry->journal;
    const struct diagnosis_call *compaction =
        diagnosis_last_request(journal, WIRE_COMPACT, 0, (struct diagnosis_period){0, time_ns});
    if (!compaction) {
        return;
    }

    for (uint32_t slot = 0; slot < journal->calls.count; slot++) {
        const struct diagnosis_call *call = &journal->calls.items[slot];
        bool may_be_of_member = call->member == member || call->member == 0;
        if (call->kind == WIRE_DEFRAGMENT && may_be_of_member && call->returned_ns >= compaction->sent_ns) {
            return;
        }
    }
    (void)diagnosis_add(inquiry, parent,
                        (struct diagnosis_reason){.kind = DIAGNOSIS_UNDEFRAGMENTED,
                                                  .machine = member,
                                                  .line = compaction->line,
                                                  .from_ns = compaction->returned_ns},
                        NULL);
}

static void explain_alarm(struct diagnosis_inquiry *inquiry, uint32_t parent,
                          const struct diagnosis_call *call, enum wire_alarm alarm)
{
    const struct diagnosis_mark *raised = find_alarm(inquiry->journal, alarm, inquiry->chain->time_ns);
    uint32_t member = call->member;
    bool is_refused_by_size = !raised || raised->time_ns >= call->sent_ns;
    if (raised && raised->time_ns <= call->returned_ns && raised->fields[0] >= 1 &&
        raised->fields[0] <= SIM_MEMBERS_MAX) {
        member = (uint32_t)raised->fields[0];
        enum diagnosis_kind kind = DIAGNOSIS_ALARM;
        if (raised->time_ns >= call->sent_ns) {
            kind = DIAGNOSIS_NEW_ALARM;
        }
        parent = diagnosis_add(inquiry, parent,
                               (struct diagnosis_reason){.kind = kind,
                                                         .machine = member,
                                                         .from_ns = raised->time_ns,
                                                         .number = alarm},
                               NULL);
    }
    if (parent == 0 || member == 0) {
        return;
    }

    if (alarm == WIRE_ALARM_CORRUPT) {
        (void)diagnosis_explain_damage(inquiry, parent, member,
                                       (struct diagnosis_period){0, call->returned_ns});
        return;
    }

    if (is_refused_by_size) {
        explain_file_size(inquiry, parent, member, call->sent_ns);
    }

    const struct sim_cluster_options options = diagnosis_options(inquiry->journal, member);
    if (diagnosis_obeys_options(inquiry->journal, member)) {
        (void)diagnosis_explain_setting(inquiry, parent, DIAGNOSIS_QUOTA, options.quota_bytes);
    }
}

static void explain_compaction(struct diagnosis_inquiry *inquiry, uint32_t parent,
                               const struct diagnosis_call *call)
{
    const struct diagnosis *journal = inquiry->journal;
    const struct diagnosis_period before = {0, call->returned_ns};
    const struct diagnosis_call *request = diagnosis_last_request(journal, WIRE_COMPACT, 0, before);
    if (request && request->asked_revision >= call->asked_revision) {
        (void)diagnosis_explain_by_request(inquiry, parent, request);
        return;
    }

    const struct diagnosis_mark *mark = diagnosis_last_mark(journal, SIM_EVENT_COMPACTED, NULL, before);
    if (!mark || (int64_t)mark->fields[0] < call->asked_revision) {
        if (!diagnosis_explain_marked_history(inquiry, parent, call->returned_ns) && call->member != 0) {
            (void)diagnosis_explain_restore(inquiry, parent, call->member, before);
        }
        return;
    }

    uint32_t reason = diagnosis_add(inquiry, parent,
                                    (struct diagnosis_reason){.kind = DIAGNOSIS_COMPACTED,
                                                              .machine = mark->machine,
                                                              .from_ns = mark->time_ns,
                                                              .number = mark->fields[0]},
                                    NULL);
    const struct sim_cluster_options options = diagnosis_options(journal, mark->machine);
    if (reason != 0 && options.compact_period_ns != 0) {
        (void)diagnosis_explain_setting(inquiry, reason, DIAGNOSIS_COMPACT_PERIOD, options.compact_period_ns);
    } else if (reason != 0 && options.compact_revisions != 0) {
        (void)diagnosis_explain_setting(inquiry, reason, DIAGNOSIS_COMPACT_REVISIONS,
                                        options.compact_revisions);
    } else if (reason != 0 && !request) {
        (void)diagnosis_explain_marked_history(inquiry, reason, mark->time_ns);
    }
}

/* A watch that has ended names no member, so this takes the member of the script's last wait for it. */
static void explain_watcher_lag(struct diagnosis_inquiry *inquiry, uint32_t parent,
                                const struct diagnosis_call *watch)
{
    const struct diagnosis_call *earlier = NULL;
    for (uint32_t slot = 0; slot < inquiry->journal->calls.count; slot++) {
        const struct diagnosis_call *call = &inquiry->journal->calls.items[slot];
        bool is_same_watch = call->origin == DIAGNOSIS_BY_WATCHER && call->client == watch->client &&
                             base_bytes_equal(call->key, watch->key);
        if (is_same_watch && call->member != 0 && call->sent_ns <= watch->sent_ns) {
            earlier = call;
        }
    }
    if (!earlier) {
        return;
    }

    bool is_failed_wait = earlier->sent_ns == watch->sent_ns;
    uint64_t known_ns = is_failed_wait ? watch->sent_ns : earlier->returned_ns;
    if (earlier->asked_revision > 0 && known_ns <= watch->sent_ns) {
        (void)diagnosis_add(inquiry, parent,
                            (struct diagnosis_reason){.kind = DIAGNOSIS_WATCH_POSITION,
                                                      .from_ns = known_ns,
                                                      .number = (uint64_t)earlier->asked_revision},
                            NULL);
    }

    uint32_t first = inquiry->chain->count;
    const struct diagnosis_period since = {earlier->sent_ns, watch->returned_ns};
    const uint32_t resources = SIM_HINDERS_PROCESS | SIM_HINDERS_CPU;
    (void)diagnosis_explain_faults(inquiry, parent, earlier->member, resources, SIM_DEGREE_BLOCKS, since);
    (void)diagnosis_explain_faults(inquiry, parent, watch->client, resources, SIM_DEGREE_BLOCKS, since);
    for (uint32_t slot = 0; slot < inquiry->journal->outages.count; slot++) {
        const struct diagnosis_outage *outage = &inquiry->journal->outages.items[slot];
        bool is_within = outage->period.from_ns < since.to_ns && outage->period.to_ns > since.from_ns;
        bool is_from_leader = outage->from == diagnosis_leader_at(inquiry->journal, outage->period.from_ns);
        bool is_on_path = (outage->to == earlier->member && is_from_leader) ||
                          (outage->to == watch->client && outage->from == earlier->member);
        if (is_within && is_on_path) {
            (void)diagnosis_explain_cut(inquiry, parent, outage->from, outage->to, outage->period.from_ns);
        }
    }
    diagnosis_mark_asides(inquiry, parent, first);
}

static void explain_future_revision(struct diagnosis_inquiry *inquiry, uint32_t parent,
                                    const struct diagnosis_call *call)
{
    const struct diagnosis_period before = {0, call->returned_ns};
    if (call->member != 0 && !diagnosis_explain_restore(inquiry, parent, call->member, before) &&
        call->is_local) {
        (void)diagnosis_explain_lag(inquiry, parent, call->member,
                                    (struct diagnosis_period){call->sent_ns, call->returned_ns});
    }
}

/* --- the membership --- */

static uint32_t add_unconnected(struct diagnosis_inquiry *inquiry, uint32_t parent, enum diagnosis_kind kind,
                                const struct diagnosis_call *call, uint32_t voter)
{
    return diagnosis_add(inquiry, parent,
                         (struct diagnosis_reason){.kind = kind,
                                                   .machine = voter,
                                                   .peer = call->member,
                                                   .from_ns = call->returned_ns,
                                                   .is_past = call->returned_ns < inquiry->chain->time_ns,
                                                   .span_ns = HEALTHY_AFTER_NS},
                         NULL);
}

/* Returns a moment of the last seconds at which the two members were not connected, or DIAGNOSIS_NEVER. */
static uint64_t find_recent_break(const struct diagnosis_inquiry *inquiry, uint32_t member, uint32_t voter,
                                  uint64_t time_ns)
{
    enum { STEP_NS = 10000000 };
    uint64_t since_ns = time_ns > HEALTHY_AFTER_NS ? time_ns - HEALTHY_AFTER_NS : 0;
    for (uint64_t moment_ns = since_ns; moment_ns < time_ns; moment_ns += STEP_NS) {
        if (!diagnosis_is_available(inquiry, member, voter, moment_ns)) {
            return moment_ns;
        }
    }
    return DIAGNOSIS_NEVER;
}

/* A wait for the disk leaves a member connected. */
static void explain_unhealthy(struct diagnosis_inquiry *inquiry, uint32_t parent,
                              const struct diagnosis_call *call)
{
    struct diagnosis_inquiry own = *inquiry;
    own.short_ns = DIAGNOSIS_NEVER;
    uint64_t time_ns = call->returned_ns;
    uint64_t voters = diagnosis_voters(own.journal, call->member, time_ns) & ~diagnosis_bit(call->member);
    bool is_known = false;
    for (uint32_t voter = 1; voter <= SIM_MEMBERS_MAX; voter++) {
        if ((voters & diagnosis_bit(voter)) == 0 ||
            diagnosis_is_available(&own, call->member, voter, time_ns)) {
            continue;
        }

        uint32_t reason = add_unconnected(&own, parent, DIAGNOSIS_NOT_CONNECTED, call, voter);
        is_known = reason == 0 || diagnosis_explain_unavailable(&own, reason, call->member, voter, time_ns);
    }

    bool needs_time = call->status == BASE_UNHEALTHY && sim_world_can(own.journal->world, SIM_CAN_ETCD);
    for (uint32_t voter = 1; needs_time && !is_known && voter <= SIM_MEMBERS_MAX; voter++) {
        if ((voters & diagnosis_bit(voter)) == 0) {
            continue;
        }

        uint64_t break_ns = find_recent_break(&own, call->member, voter, time_ns);
        uint32_t starter = voter;
        if (diagnosis_state_at(own.journal, call->member, time_ns)->started_ns >
            diagnosis_state_at(own.journal, voter, time_ns)->started_ns) {
            starter = call->member;
        }
        bool is_new =
            diagnosis_state_at(own.journal, starter, time_ns)->started_ns + HEALTHY_AFTER_NS > time_ns;
        if (!is_new && break_ns == DIAGNOSIS_NEVER) {
            continue;
        }

        uint32_t reason = add_unconnected(&own, parent, DIAGNOSIS_NEWLY_CONNECTED, call, voter);
        if (reason != 0 && is_new) {
            (void)diagnosis_add_start(&own, reason, starter, time_ns);
        } else if (reason != 0) {
            (void)diagnosis_explain_unavailable(&own, reason, call->member, voter, break_ns);
        }
    }
}

static void explain_strictness(struct diagnosis_inquiry *inquiry, uint32_t parent,
                               const struct diagnosis_call *call)
{
    if (diagnosis_obeys_options(inquiry->journal, call->member) &&
        diagnosis_options(inquiry->journal, call->member).strict_reconfig) {
        (void)diagnosis_explain_setting(inquiry, parent, DIAGNOSIS_STRICT_RECONFIG, 0);
    }
}

/* A client takes a request that a learner has refused to its next endpoint, if it has one. */
static void explain_only_endpoint(struct diagnosis_inquiry *inquiry, uint32_t parent,
                                  const struct diagnosis_call *call)
{
    if (call->member != 0 && call->endpoints == diagnosis_bit(call->member)) {
        (void)diagnosis_add(inquiry, parent,
                            (struct diagnosis_reason){.kind = DIAGNOSIS_ONLY_ENDPOINT,
                                                      .machine = call->client,
                                                      .peer = call->member},
                            NULL);
    }
}

static void explain_learners(struct diagnosis_inquiry *inquiry, uint32_t parent,
                             const struct diagnosis_call *call, uint32_t only)
{
    const struct raft_conf_state *configuration =
        diagnosis_state_at(inquiry->journal, call->member, call->returned_ns)->configuration;
    for (uint32_t slot = 0; configuration && slot < configuration->learners.count; slot++) {
        uint32_t learner = diagnosis_member_of(inquiry->journal, configuration->learners.ids[slot]);
        if (learner != 0 && (only == 0 || learner == only)) {
            struct diagnosis_reason reason = {.kind = DIAGNOSIS_LEARNER, .machine = learner};
            const struct diagnosis_call *addition =
                diagnosis_find_addition(inquiry->journal, learner, call->returned_ns);
            if (addition) {
                reason.line = addition->line;
                reason.from_ns = addition->returned_ns;
            }
            uint32_t number = diagnosis_add(inquiry, parent, reason, NULL);
            if (number != 0 && learner != call->member) { /* Why it has not been promoted. */
                (void)diagnosis_explain_unable(inquiry, number, learner, DIAGNOSIS_FOR_LOG,
                                               call->returned_ns);
            }
        }
    }
}

bool diagnosis_explain_target(struct diagnosis_inquiry *inquiry, uint32_t parent,
                              const struct diagnosis_call *call, struct diagnosis_period period)
{
    uint32_t target = diagnosis_member_of(inquiry->journal, call->target_id);
    return target != 0 && diagnosis_explain_lag(inquiry, parent, target, period);
}

static void explain_removal(struct diagnosis_inquiry *inquiry, uint32_t parent,
                            const struct diagnosis_call *call)
{
    uint32_t member = call->member;
    if (call->target_id != 0) {
        member = diagnosis_member_of(inquiry->journal, call->target_id);
    }
    if (member != 0) {
        const struct diagnosis_period before = {0, call->sent_ns};
        (void)diagnosis_explain_by_request(inquiry, parent,
                                           diagnosis_last_request(inquiry->journal, WIRE_MEMBER_REMOVE,
                                                                  member, before));
    }
}

/* --- by status --- */

bool diagnosis_is_unavailability(enum base_status status)
{
    return status == BASE_TIMEOUT || status == BASE_TIMEOUT_LEADER_FAIL ||
           status == BASE_TIMEOUT_CONNECTION_LOST || status == BASE_LEADER_CHANGED ||
           status == BASE_NO_LEADER || status == BASE_NOT_LEADER || status == BASE_STOPPED ||
           status == BASE_UNAVAILABLE || status == BASE_CANCELED || status == BASE_PROPOSAL_DROPPED ||
           status == BASE_TOO_MANY_REQUESTS || status == BASE_NOT_PRIMARY;
}

static void explain_limit(struct diagnosis_inquiry *inquiry, uint32_t parent,
                          const struct diagnosis_call *call)
{
    const struct sim_cluster_options options = diagnosis_options(inquiry->journal, call->member);
    if (!diagnosis_obeys_options(inquiry->journal, call->member)) {
        return;
    }

    if (call->status == BASE_REQUEST_TOO_LARGE) {
        (void)diagnosis_explain_setting(inquiry, parent, DIAGNOSIS_MAX_REQUEST, options.max_request_bytes);
    } else {
        (void)diagnosis_explain_setting(inquiry, parent, DIAGNOSIS_MAX_LEARNERS, options.learners_max);
    }
}

static void explain_by_member(struct diagnosis_inquiry *inquiry, uint32_t parent,
                              const struct diagnosis_call *call)
{
    enum base_status status = call->status;
    if (status == BASE_UNHEALTHY || status == BASE_NOT_ENOUGH_STARTED_MEMBERS) {
        explain_unhealthy(inquiry, parent, call);
        explain_strictness(inquiry, parent, call);
    } else if (status == BASE_TOO_MANY_LEARNERS) {
        explain_learners(inquiry, parent, call, 0);
        explain_limit(inquiry, parent, call);
    } else if (status == BASE_NOT_SUPPORTED_FOR_LEARNER) {
        explain_learners(inquiry, parent, call, call->member);
        explain_only_endpoint(inquiry, parent, call);
    } else if (status == BASE_BAD_LEADER_TRANSFEREE) {
        uint32_t target = diagnosis_member_of(inquiry->journal, call->target_id);
        if (target != 0) {
            explain_learners(inquiry, parent, call, target);
        }
    } else if (status == BASE_REQUEST_TOO_LARGE) {
        explain_limit(inquiry, parent, call);
    }
}

bool diagnosis_explain_refusal(struct diagnosis_inquiry *inquiry, uint32_t parent,
                               const struct diagnosis_call *call)
{
    struct diagnosis_call ended = *call; /* An attempt of a call that is still open is explained as of now. */
    if (ended.returned_ns > inquiry->chain->time_ns) {
        ended.returned_ns = inquiry->chain->time_ns;
    }
    call = &ended;

    enum base_status status = call->status;
    bool is_transfer = call->kind == WIRE_MOVE_LEADER && diagnosis_is_unavailability(status);
    if (is_transfer || status == BASE_TIMEOUT_LEADER_TRANSFER || status == BASE_LEARNER_NOT_READY) {
        const struct diagnosis_period open = {call->sent_ns, call->returned_ns};
        return diagnosis_explain_target(inquiry, parent, call, open) || status == BASE_LEARNER_NOT_READY;
    }
    if (diagnosis_is_unavailability(status)) {
        return false;
    }

    if (status == BASE_NO_SPACE || status == BASE_CORRUPT) {
        explain_alarm(inquiry, parent, call,
                      status == BASE_NO_SPACE ? WIRE_ALARM_NO_SPACE : WIRE_ALARM_CORRUPT);
    } else if (status == BASE_COMPACTED) {
        explain_compaction(inquiry, parent, call);
        if (call->origin == DIAGNOSIS_BY_WATCHER) {
            explain_watcher_lag(inquiry, parent, call);
        }
    } else if (status == BASE_FUTURE_REVISION) {
        explain_future_revision(inquiry, parent, call);
    } else if (status == BASE_LEASE_NOT_FOUND) {
        diagnosis_explain_missing_lease(inquiry, parent, call);
    } else if (status == BASE_MEMBER_REMOVED || status == BASE_MEMBER_NOT_FOUND) {
        explain_removal(inquiry, parent, call);
    } else if (call->member != 0) {
        explain_by_member(inquiry, parent, call);
    }
    return true;
}
