/* Records what the clients were served, and reports what rules/served.h decides. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/evidence/served.h"

#include "sim/base/memory.h"
#include "sim/check/evidence.h"
#include "sim/check/verdict.h"
#include "sim/world/client/lease_reader.h"
#include "sim/world/ending/evidence/state.h"
#include "sim/world/ending/recovery/recovery.h"
#include "sim/world/faults/counts.h"
#include "sim/world/faults/record.h"

#include <inttypes.h>
#include <stdlib.h>

#define REMEDY "If that is intended, declare intends = { \"%s\" }"

struct sim_served *sim_served_new(void)
{
    struct sim_served *served = sim_allocate(sizeof *served);
    served->recovery = sim_recovery_new();
    return served;
}

void sim_served_free(struct sim_served *served)
{
    sim_recovery_free(served->recovery);
    for (uint32_t number = 1; number <= SIM_MEMBERS_MAX; number++) {
        free(served->configurations[number]);
    }
    free(served->streaks);
    free(served->clients);
    free(served);
}

bool sim_client_is_probe(const struct sim_world *world, uint32_t client)
{
    return client != 0 && (client == world->prober || client == world->final_reads.client ||
                           sim_is_lease_reader(world, client));
}

void sim_served_starting(const struct sim_machine *member)
{
    struct sim_served *served = member->world->served;
    struct served_member *own = &served->members[member->number];
    served->history.has_started = true;
    own->started_ns = member->world->now_ns;
    own->is_exit_awaited = false;
    own->is_exit_from_disk = false;
    own->started_empty = !member->has_started || member->is_wiped;
    if (own->started_empty) {
        own->epoch = served->epoch;
        own->applied = 0;
        own->recovered_ns = member->as_member.restore ? member->world->now_ns : 0;
    }
}

uint64_t sim_served_start_ns(const struct sim_machine *member)
{
    return member->world->served->members[member->number].started_ns;
}

void sim_served_forced(const struct sim_machine *member)
{
    struct sim_served *served = member->world->served;
    served->members[member->number] = (struct served_member){.epoch = ++served->epoch,
                                                             .recovered_ns = member->world->now_ns,
                                                             .started_ns = member->world->now_ns};
}

void sim_served_restored(const struct sim_machine *member)
{
    struct sim_served *served = member->world->served;
    served->members[member->number] = (struct served_member){.epoch = served->epoch,
                                                             .recovered_ns = member->world->now_ns,
                                                             .started_empty = true};
}

void sim_served_checking_health(struct sim_world *world, uint32_t client)
{
    world->served->health_client = client;
}

static bool is_health_read(const struct sim_served *served, uint32_t client, enum sim_access access)
{
    return access == SIM_ACCESS_READ && client != 0 && client == served->health_client;
}

void sim_served_sent(struct sim_world *world, uint32_t client, enum sim_access access)
{
    struct sim_served *served = world->served;
    if (access == SIM_ACCESS_NONE || sim_client_is_probe(world, client)) {
        return;
    }

    served->history.has_sent = true;
}

static bool is_member_booting(const struct sim_world *world)
{
    for (uint32_t number = 1; number <= world->member_count; number++) {
        if (world->machines[number]->is_alive && world->machines[number]->as_member.is_booting) {
            return true;
        }
    }
    return false;
}

struct ending_failure served_observe_failure(const struct sim_world *world, enum base_status status)
{
    return (struct ending_failure){.status = status,
                                   .runs_servers = sim_world_can(world, SIM_CAN_PROCESSES),
                                   .speaks_etcd = sim_world_can(world, SIM_CAN_ETCD),
                                   .has_fault = sim_has_fault(world),
                                   .is_member_booting = is_member_booting(world),
                                   .has_had_leader = world->led_count > 0,
                                   .election_ns = world->options.cluster.election_ns};
}

void sim_served_returned(struct sim_world *world, struct sim_served_call call,
                         const struct wire_response *response)
{
    struct sim_served *served = world->served;
    if (call.access == SIM_ACCESS_NONE || sim_client_is_probe(world, call.client)) {
        return;
    }
    if (call.client != 0) {
        sim_recovery_note_reply(world, call, response);
    }

    struct ending_outcomes *outcomes =
        call.access == SIM_ACCESS_WRITE ? &served->history.writes : &served->history.reads;
    if (is_health_read(served, call.client, call.access)) {
        outcomes = &served->health_reads;
    }
    if (response->status != BASE_OK) {
        outcomes->has_failed = true;
        if (!served->history.writes.has_succeeded) {
            ending_note_failure(outcomes, served_observe_failure(world, response->status), world->now_ns);
        }
        return;
    }
    outcomes->has_succeeded = true;
    if (call.client != 0) {
        served_check_client(world, call, response);
    }
}

void sim_served_contacted(struct sim_world *world)
{
    world->served->was_contacted = true;
}

void sim_served_stalled(struct sim_world *world)
{
    world->served->history.has_stalled = true;
}

void sim_served_lost_quorum(struct sim_world *world)
{
    world->served->history.lacks_quorum = true;
}

bool sim_served_has_workload(const struct sim_world *world)
{
    return world->served->history.has_sent || world->served->was_contacted;
}

/* Returns false without an excuse. */
static bool maybe_waive(struct check *check, const char *what, enum ending_excuse excuse)
{
    static const char *const clauses[] = {
        [ENDING_TOLERATED] = ", which the scenario's tolerance permits",
        [ENDING_INTENDED] = ", which the scenario intends",
        [ENDING_ASSERTED] = ", and the scenario asserts that failure",
        [ENDING_PROGRESS_DISABLED] = ", and the progress checker is disabled",
        [ENDING_HINDERED] = " under the fuzzer's faults and limits, only Faultline's own final write",
    };
    if (excuse == ENDING_NO_EXCUSE) {
        return false;
    }

    check_fact_waived(check, CHECK_FACT_SERVED, "%s%s", what, clauses[excuse]);
    return true;
}

static void report(struct check *check, struct ending_ruling ruling, const char *consequence)
{
    static const char *const texts[] = {
        [ENDING_IDLE_WITHOUT_MEMBERS] = "the scenario started no member",
        [ENDING_IDLE_AFTER_FAULTS] = "the scenario has no workload, and no write followed its faults",
        [ENDING_IDLE_WITHOUT_GUARANTEE] =
            "the scenario has no workload, and the driver declares no guarantee",
        [ENDING_WRITES_FAILED] = "no write succeeded",
        [ENDING_READS_FAILED] = "no request succeeded",
        [ENDING_UNANSWERED] = "no request was answered",
        [ENDING_NEVER_SERVED] = "the cluster never served",
        [ENDING_STALLED] = "the cluster did not serve after healing",
        [ENDING_QUORUM_LOST] = "no quorum was alive after healing",
    };

    const char *what = texts[ruling.outcome];
    if (ruling.outcome == ENDING_SERVED) {
        check_fact_shown(check, CHECK_FACT_SERVED);
    } else if (ruling.outcome == ENDING_SERVED_FINAL_WRITE) {
        check_fact_shown(check, CHECK_FACT_SERVED);
        check_skipped(check, CHECK_EVIDENCE_SKIPPED_WORKLOAD, "", "");
    } else if (ruling.outcome < ENDING_WRITES_FAILED) {
        check_fact_waived(check, CHECK_FACT_SERVED, "%s", what);
    } else if (!maybe_waive(check, what, ruling.excuse)) {
        check_fact_missing(check, CHECK_FACT_SERVED, "%s, so %s. " REMEDY, what, consequence,
                           sim_intent_names[ruling.remedy]);
    }
}

static bool maybe_waive_clusters(struct sim_world *world)
{
    enum ending_excuse excuse = ending_excuse_of(served_observe_scenario(world), SIM_INTENT_SEVERAL_CLUSTERS);
    return maybe_waive(world->check, "the members formed several clusters", excuse);
}

struct ending_run served_observe_run(const struct sim_world *world)
{
    struct ending_history history = world->served->history;
    history.was_healthy = world->served->health_reads.has_succeeded;
    if (!history.reads.has_succeeded && !history.reads.has_failed) {
        history.reads = world->served->health_reads;
    }

    return (struct ending_run){.scenario = served_observe_scenario(world),
                               .history = history,
                               .plan = check_plan_of(world->check),
                               .guarantees = world->target->guarantees,
                               .member_count = world->member_count,
                               .has_had_leader = world->led_count > 0,
                               .has_fault = sim_has_fault(world),
                               .has_written = world->has_probed_write};
}

void sim_served_conclude(struct sim_world *world)
{
    struct ending_identity split[2];
    if (world->member_count ==
        0) { /* Applications and services alone: their final states are the evidence. */
        check_fact_shown(world->check, CHECK_FACT_SERVED);
        return;
    }
    if (served_find_split(world, split) && !maybe_waive_clusters(world)) {
        check_fact_missing(world->check, CHECK_FACT_SERVED,
                           "the members formed several clusters: m%" PRIu32 " leads %" PRIx64
                           ", and m%" PRIu32 " leads %" PRIx64 ". " REMEDY,
                           split[0].member, split[0].id, split[1].member, split[1].id,
                           sim_intent_names[SIM_INTENT_SEVERAL_CLUSTERS]);
    }
    uint32_t rivals[2];
    if (!world->options.tolerance_exceeded && sim_served_find_rivals(world, rivals) &&
        !maybe_waive_clusters(world)) {
        check_fact_missing(
            world->check, CHECK_FACT_SERVED,
            "the members formed several clusters: m%" PRIu32 " and m%" PRIu32
            " both still lead after healing. Check the peers in the driver's start and its leader "
            "function, or declare several_leaders",
            rivals[0], rivals[1]);
    }

    struct ending_run run = served_observe_run(world);
    report(world->check, ending_rule_on_workload(&run), "nothing was checked; replay with -v to see why");
    report(world->check, ending_rule_on_outage(&run), "recovery and the final state are unchecked");
    served_check_refusals(world);
}
