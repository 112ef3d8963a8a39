/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/recovery.h"

#include <assert.h>

#define UNIT_MIN_NS UINT64_C(1000000000)
#define PERIOD_MIN_NS UINT64_C(10000000000)

enum { PERIOD_ELECTIONS = 5, LAPSE_FAILURES = 2, EARLY_DIVISOR = 10 };

/* What the members did with one kind of request before the fault. */
struct baseline {
    uint64_t served;
    uint64_t refused;    /* Members whose probes all failed. */
    uint64_t unreliable; /* Members that failed a probe after they had served one. */
};

struct demand {
    uint64_t each;         /* These members must serve. If there are none, any one member must. */
    int failures_of_lapse; /* Among ENDING_LAPSE_WINDOW requests. */
};

uint64_t ending_period_ns(uint64_t election_ns)
{
    uint64_t period_ns = PERIOD_ELECTIONS * election_ns;
    return period_ns > PERIOD_MIN_NS ? period_ns : PERIOD_MIN_NS;
}

uint64_t ending_unit_ns(uint64_t election_ns)
{
    return election_ns > UNIT_MIN_NS ? election_ns : UNIT_MIN_NS;
}

/* --- what a member must serve --- */

static struct baseline baseline_of(const struct ending_recovery *facts, enum sim_access access,
                                   uint64_t failed_ns)
{
    struct baseline baseline = {0};
    for (uint32_t member = 1; member <= facts->member_count; member++) {
        const struct ending_stream *stream = &facts->record->streams[access][member];
        for (uint32_t slot = 0; slot < stream->count && stream->probes[slot].sent_ns < failed_ns; slot++) {
            if (stream->probes[slot].ended_ns >= failed_ns) {
                continue;
            }
            if (stream->probes[slot].status == BASE_OK) {
                baseline.served |= ending_bit(member);
            } else {
                baseline.refused |= ending_bit(member);
                baseline.unreliable |= baseline.served & ending_bit(member);
            }
        }
    }
    baseline.refused &= ~baseline.served;
    return baseline;
}

/* Whether each member that has served this kind of probe has failed one afterwards. */
static bool is_every_member_unreliable(const struct ending_recovery *facts, uint64_t members,
                                       enum sim_access access)
{
    struct baseline all = baseline_of(facts, access, UINT64_MAX);
    return (all.served & members) != 0 && (all.served & members & ~all.unreliable) == 0;
}

uint64_t ending_slow_before(const struct ending_recovery *facts, enum sim_access access, uint64_t failed_ns)
{
    uint64_t unit_ns = ending_unit_ns(facts->election_ns);
    uint64_t slow = 0;
    for (uint32_t member = 1; member <= facts->member_count; member++) {
        const struct ending_stream *stream = &facts->record->streams[access][member];
        for (uint32_t slot = 0; slot < stream->count && stream->probes[slot].sent_ns + unit_ns < failed_ns;
             slot++) {
            slow |= stream->probes[slot].ended_ns >= failed_ns ? ending_bit(member) : 0;
        }
    }
    return slow;
}

/* The members whose latest answer came after the repair, and was a success. */
static uint64_t serving_now(const struct ending_recovery *facts, struct sim_recovery_question question,
                            enum sim_access access)
{
    uint64_t serving = 0;
    for (uint32_t member = 1; member <= facts->member_count; member++) {
        const struct ending_stream *stream = &facts->record->streams[access][member];
        uint32_t count = stream->count;
        while (count > 0 && stream->probes[count - 1].ended_ns == UINT64_MAX) {
            count--;
        }

        const struct ending_probe *last = count > 0 ? &stream->probes[count - 1] : NULL;
        if (last && last->status == BASE_OK && last->ended_ns >= question.repaired_ns) {
            serving |= ending_bit(member);
        }
    }
    return serving & question.members;
}

/* Whether the requests before the fault can hardly all have succeeded, if they had failed as often as the probes. */
static bool has_got_worse(const struct ending_recovery *facts, enum sim_access access)
{
    static const double chance_max = 0.001;
    const struct ending_record *record = facts->record;
    double answers = 0;
    double successes = 0;
    for (uint32_t member = 1; member <= facts->member_count; member++) {
        const struct ending_stream *stream = &facts->record->streams[access][member];
        bool has_served = false;
        for (uint32_t slot = 0; slot < stream->count && stream->probes[slot].ended_ns != UINT64_MAX; slot++) {
            has_served |= stream->probes[slot].status == BASE_OK;
            successes += stream->probes[slot].status == BASE_OK;
            answers += has_served;
        }
    }

    double chance = 1;
    for (uint64_t i = 0; answers > 0 && i < record->successes_before[access] && chance >= chance_max; i++) {
        chance *= successes / answers;
    }
    return chance < chance_max && !record->has_retried_before;
}

/* An added member may never have had a request. It must serve this kind if all other members have served it. If one of
 * those has not, the server may have witnesses. */
static uint64_t with_newcomers(const struct ending_recovery *facts, struct sim_recovery_question question,
                               uint64_t served)
{
    uint64_t founders = question.members & ~facts->added;
    if ((founders & ~served) != 0) {
        return question.members & served;
    }
    return question.members;
}

/* Which members must serve this kind of request. The first row that applies decides:
 *
 *   etcd, a core, or reads that the final reads need   each, unless it served only the other kind before
 *   several members serve it now                       each that has ever served it, and newcomers
 *   several members served it before the fault         each of those, and newcomers
 *   otherwise                                          any one member
 *
 * If requests were unreliable anyway, only a whole window of failures is a lapse. */
static struct demand demand_of(const struct ending_recovery *facts, struct sim_recovery_question question,
                               enum sim_access access)
{
    struct baseline reads = baseline_of(facts, SIM_ACCESS_READ, question.failed_ns);
    struct baseline writes = baseline_of(facts, SIM_ACCESS_WRITE, question.failed_ns);
    struct baseline own = access == SIM_ACCESS_READ ? reads : writes;
    bool is_unreliable = (reads.unreliable | writes.unreliable) != 0;
    if (question.failed_ns == 0) { /* No probe preceded the fault. */
        is_unreliable =
            facts->record->was_unreliable ||
            (is_every_member_unreliable(facts, question.members, access) && !has_got_worse(facts, access));
    }
    struct demand demand = {.failures_of_lapse = is_unreliable ? ENDING_LAPSE_WINDOW : LAPSE_FAILURES};
    uint64_t served_ever = facts->record->served_ever[access];

    /* Each voter of etcd serves everything, and the final reads need reads from each member of any store. A member that
     * refused both kinds was probably still starting. */
    if (facts->does_each_serve_all || (access == SIM_ACCESS_READ && facts->has_final_reads)) {
        uint64_t excused = own.refused & (reads.served | writes.served) & ~served_ever;
        demand.each = question.members & ~excused;
        return demand;
    }

    /* If a single member served, it may have done so as the primary, and a failover passes that role on. If
     * several serve now, no role is needed. */
    uint64_t served = own.served != 0 ? own.served : facts->record->served_before[access];
    if (__builtin_popcountll(serving_now(facts, question, access)) > 1) {
        demand.each = with_newcomers(facts, question, served_ever);
    } else if (__builtin_popcountll(served) > 1) {
        demand.each = with_newcomers(facts, question, served);
    }
    return demand;
}

/* --- what it has served --- */

bool ending_is_early(const struct ending_recovery *facts)
{
    for (uint32_t member = 1; facts->may_end_early && member <= facts->member_count; member++) {
        for (enum sim_access access = SIM_ACCESS_READ; access <= SIM_ACCESS_WRITE; access++) {
            const struct ending_stream *stream = &facts->record->streams[access][member];
            for (uint32_t slot = 0; slot < stream->count; slot++) {
                if (stream->probes[slot].ended_ns != UINT64_MAX && stream->probes[slot].status != BASE_OK) {
                    return false;
                }
            }
        }
    }
    return facts->may_end_early;
}

static struct ending_service service_of(const struct ending_recovery *facts,
                                        const struct ending_stream *stream, uint64_t repaired_ns,
                                        struct demand demand)
{
    struct ending_service service = {.last_error = BASE_TIMEOUT};
    uint64_t period_ns = ending_period_ns(facts->election_ns);
    if (ending_is_early(facts)) {
        period_ns /= EARLY_DIVISOR;
    }
    unsigned recent_failures = 0; /* A bit for each of the last ENDING_LAPSE_WINDOW probes. */

    for (uint32_t slot = 0; slot < stream->count; slot++) {
        const struct ending_probe *probe = &stream->probes[slot];
        if (probe->ended_ns == UINT64_MAX || probe->ended_ns < repaired_ns) {
            continue;
        }

        bool has_failed = probe->status != BASE_OK;
        recent_failures = (recent_failures << 1 | has_failed) & ((1U << ENDING_LAPSE_WINDOW) - 1);
        if (has_failed) {
            service.failure_count++;
            service.last_error = probe->status;
            service.is_serving &= __builtin_popcount(recent_failures) < demand.failures_of_lapse;
            /* Where failures are unusual, the next probes must show whether a lapse has begun. */
            service.is_sustained &= service.is_serving && demand.failures_of_lapse == ENDING_LAPSE_WINDOW;
            continue;
        }

        if (!service.is_serving || probe->ended_ns < service.since_ns) {
            service.since_ns = probe->ended_ns;
        }
        service.success_count++;
        service.is_serving = true;
        service.is_sustained = probe->sent_ns >= service.since_ns + period_ns;
    }
    return service;
}

static bool is_better(struct ending_service a, struct ending_service b)
{
    if (a.is_sustained != b.is_sustained) {
        return a.is_sustained;
    }
    if (a.is_serving != b.is_serving) {
        return a.is_serving;
    }
    return a.success_count > b.success_count;
}

/* Fills in the service of all members in question, and returns those whose service counts. */
static uint64_t assess(const struct ending_recovery *facts, struct sim_recovery_question question,
                       enum sim_access access, struct ending_service services[SIM_MEMBERS_MAX + 1])
{
    struct demand demand = demand_of(facts, question, access);
    uint32_t best = 0;
    for (uint32_t member = 1; member <= facts->member_count; member++) {
        services[member] =
            service_of(facts, &facts->record->streams[access][member], question.repaired_ns, demand);
        if ((question.members & ending_bit(member)) &&
            (best == 0 || is_better(services[member], services[best]))) {
            best = member;
        }
    }
    return demand.each != 0 || best == 0 ? demand.each : ending_bit(best);
}

struct sim_recovery_answer ending_recovery_ask(const struct ending_recovery *facts,
                                               struct sim_recovery_question question)
{
    assert(question.failed_ns <= question.repaired_ns);
    struct sim_recovery_answer answer = {.recovered_ns = question.repaired_ns};

    for (enum sim_access access = SIM_ACCESS_READ; access <= SIM_ACCESS_WRITE; access++) {
        struct ending_service services[SIM_MEMBERS_MAX + 1] = {0};
        uint64_t counted = assess(facts, question, access, services);
        answer.had_served |= baseline_of(facts, access, question.failed_ns).served;
        for (uint32_t member = 1; member <= facts->member_count; member++) {
            uint64_t bit = counted & ending_bit(member);
            answer.unrecovered |= services[member].is_sustained ? 0 : bit;
            answer.unrecovered_reads |= access == SIM_ACCESS_READ ? answer.unrecovered : 0;
            answer.failing |= services[member].is_serving ? 0 : bit;
            if (bit != 0 && services[member].since_ns > answer.recovered_ns) {
                answer.recovered_ns = services[member].since_ns;
            }
        }
    }

    answer.had_served &= ~(ending_slow_before(facts, SIM_ACCESS_READ, question.failed_ns) |
                           ending_slow_before(facts, SIM_ACCESS_WRITE, question.failed_ns));

    assert((answer.failing & ~answer.unrecovered) == 0);
    return answer;
}

/* --- the verdict --- */

struct ending_recovery_verdict ending_recovery_decide(const struct ending_recovery *facts,
                                                      struct sim_recovery_question question, uint64_t liable)
{
    struct ending_recovery_verdict verdict = {0};
    verdict.is_lenient = demand_of(facts, question, SIM_ACCESS_READ).failures_of_lapse != LAPSE_FAILURES ||
                         demand_of(facts, question, SIM_ACCESS_WRITE).failures_of_lapse != LAPSE_FAILURES;
    verdict.has_failed_before = question.failed_ns != 0 || facts->record->was_unreliable;

    for (enum sim_access access = SIM_ACCESS_READ; access <= SIM_ACCESS_WRITE; access++) {
        struct ending_service services[SIM_MEMBERS_MAX + 1] = {0};
        uint64_t counted = assess(facts, question, access, services);

        /* Where several members serve, one that does not may be broken, or a witness. Only an earlier request can tell. */
        uint64_t serving = serving_now(facts, question, access);
        verdict.has_unchecked_member[access] =
            __builtin_popcountll(serving) > 1 && (question.members & ~serving & ~counted) != 0;

        for (uint32_t member = 1; member <= facts->member_count; member++) {
            if ((counted & liable & ending_bit(member)) && !services[member].is_sustained) {
                verdict.member = member;
                verdict.access = access;
                verdict.service = services[member];
                return verdict;
            }
        }
    }
    return verdict;
}
