/* Decides whether the cluster served.
 *
 * The evidence is a successful write of the scenario's workload, or a successful read if no write failed. Faultline's
 * final write shows only that the cluster works, so it counts only if no request of the scenario had an outcome.
 *
 * A scenario may break its cluster on purpose. It says so with `intends` or `tolerance`. Unless it is strict, it may
 * instead assert the outcome, with an expectation that follows the bootstrap and the first request. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/evidence/served.h"

#include "sim/base/memory.h"
#include "sim/check/evidence.h"
#include "sim/check/verdict.h"
#include "sim/check/workloads/writes.h"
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

enum sim_access sim_access_of(const struct wire_request *request)
{
    if (request->kind == WIRE_KV || request->kind == WIRE_OPERATION) {
        return check_request_writes(request) ? SIM_ACCESS_WRITE : SIM_ACCESS_READ;
    }
    if (request->kind == WIRE_LEASE_GRANT || request->kind == WIRE_LEASE_REVOKE) {
        return SIM_ACCESS_WRITE;
    }
    if (request->kind == WIRE_LEASE_KEEPALIVE || request->kind == WIRE_LEASE_TIME_TO_LIVE ||
        request->kind == WIRE_LEASE_LEASES) {
        return SIM_ACCESS_READ;
    }
    return SIM_ACCESS_NONE;
}

bool sim_client_is_probe(const struct sim_world *world, uint32_t client)
{
    return client != 0 && (client == world->prober || client == world->final_reads.client);
}

void sim_served_starting(const struct sim_machine *member)
{
    struct sim_served *served = member->world->served;
    struct served_member *own = &served->members[member->number];
    served->has_started = true;
    own->started_ns = member->world->now_ns;
    own->started_empty = !member->has_started || member->is_wiped;
    if (own->started_empty) {
        own->epoch = served->epoch;
        own->applied = 0;
        own->recovered_ns = member->as_member.restore ? member->world->now_ns : 0;
        served->is_start_asserted = false;
    }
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

void sim_served_sent(struct sim_world *world, uint32_t client, enum sim_access access)
{
    if (access != SIM_ACCESS_NONE && !sim_client_is_probe(world, client)) {
        world->served->has_sent = true;
    }
}

/* No fault makes a server give these replies to a valid request. */
static bool is_invalid_request(enum base_status status)
{
    static const enum base_status statuses[] = {
        BASE_REQUEST_TOO_LARGE, BASE_EMPTY_KEY,         BASE_EMPTY_RANGE,         BASE_VALUE_PROVIDED,
        BASE_LEASE_PROVIDED,    BASE_DUPLICATE_KEY,     BASE_TOO_MANY_OPERATIONS, BASE_LEASE_TTL_TOO_LARGE,
        BASE_INVALID,           BASE_PERMISSION_DENIED, BASE_AUTH_FAILED};
    for (size_t i = 0; i < sizeof statuses / sizeof statuses[0]; i++) {
        if (statuses[i] == status) {
            return true;
        }
    }
    return false;
}

static bool is_starting(const struct sim_world *world)
{
    for (uint32_t number = 1; number <= world->member_count; number++) {
        if (world->machines[number]->is_alive && world->machines[number]->as_member.is_booting) {
            return true;
        }
    }
    return world->led_count == 0 && world->now_ns < 2 * world->options.cluster.election_ns;
}

/* Do the scenario's own conditions explain the failure? A timeout of a driver's client may as well mean that this
 * client is broken, so there only a fault does, and only one that came before the reply. */
void served_note_failure(const struct sim_world *world, struct served_outcomes *outcomes,
                         enum base_status status)
{
    bool is_our_client = !sim_world_can(world, SIM_CAN_PROCESSES) || sim_world_can(world, SIM_CAN_ETCD);
    bool is_late =
        status == BASE_TIMEOUT || status == BASE_TIMEOUT_CONNECTION_LOST || status == BASE_UNAVAILABLE;
    if (is_invalid_request(status)) {
        outcomes->is_broken = true;
    } else if ((is_our_client && (is_late || status == BASE_NO_SPACE)) || sim_has_fault(world)) {
        outcomes->was_hindered = true;
    } else if (is_our_client) {
        outcomes->is_broken |= status == BASE_LEASE_NOT_FOUND || status == BASE_KEY_NOT_FOUND;
    } else {
        outcomes->is_broken |= !is_starting(world);
    }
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

    struct served_outcomes *outcomes = call.access == SIM_ACCESS_WRITE ? &served->writes : &served->reads;
    if (response->status != BASE_OK) {
        outcomes->has_failed = true;
        if (!served->writes.has_succeeded) {
            served_note_failure(world, outcomes, response->status);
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
    world->served->has_stalled = true;
}

void sim_served_asserted(struct sim_world *world)
{
    world->served->is_start_asserted = true;
    world->served->is_request_asserted = world->served->has_sent;
    world->served->asserted_ns = world->now_ns;
}

bool sim_served_is_fault_asserted(const struct sim_world *world, enum sim_fault_kind kind)
{
    return world->faults->injected[kind] > 0 && world->served->asserted_ns > world->faults->injected_ns[kind];
}

void sim_served_lost_quorum(struct sim_world *world)
{
    world->served->lacks_quorum = true;
}

bool sim_served_has_workload(const struct sim_world *world)
{
    return world->served->has_sent || world->served->was_contacted;
}

bool served_maybe_waive(struct sim_world *world, enum sim_intent intent, bool is_asserted, const char *what)
{
    const char *reason = NULL;
    if (world->options.tolerance_exceeded) {
        reason = "which the scenario's tolerance permits";
    } else if (sim_intends(world, intent)) {
        reason = "which the scenario intends";
    } else if (is_asserted && sim_intent_is_inferred(world)) {
        reason = "and the scenario asserts the outcome";
    } else {
        return false;
    }
    check_fact_waived(world->check, CHECK_FACT_SERVED, "%s, %s", what, reason);
    return true;
}

static void conclude_unserved(struct sim_world *world, const char *what)
{
    const struct sim_served *served = world->served;
    bool is_asserted = served->has_sent ? served->is_request_asserted : served->is_start_asserted;
    /* Without a quorum no request succeeds, so that intent implies the other. */
    bool is_about_quorum = !served->has_sent || sim_intends(world, SIM_INTENT_NO_QUORUM);
    enum sim_intent intent = is_about_quorum ? SIM_INTENT_NO_QUORUM : SIM_INTENT_FAILED_REQUESTS;
    if (served_maybe_waive(world, intent, is_asserted, what)) {
        return;
    }
    const struct served_outcomes *failed = served->writes.has_failed ? &served->writes : &served->reads;
    struct check_plan plan = check_plan_of(world->check);
    bool is_progress_disabled = !((plan.running | plan.unsupported) & CHECK_BIT(PROGRESS));
    /* Only that checker's own finding is waived: a quorum that lives, and does not serve. */
    if (is_progress_disabled && served->has_stalled) {
        check_fact_waived(world->check, CHECK_FACT_SERVED, "%s, and the progress checker is disabled", what);
    } else if (failed->was_hindered && !failed->is_broken && world->has_probed_write &&
               sim_intent_is_inferred(world)) {
        check_fact_waived(world->check, CHECK_FACT_SERVED,
                          "%s under the scenario's faults and limits, only Faultline's own final write",
                          what);
    } else {
        check_fact_missing(world->check, CHECK_FACT_SERVED,
                           "%s, so nothing was checked; replay with -v to see why. " REMEDY, what,
                           sim_intent_names[intent]);
    }
}

/* A driver may run a program that is no store, and so has no use for the final write. */
bool served_guarantees_service(const struct sim_world *world)
{
    uint64_t guarantees = world->target->guarantees;
    return guarantees == 0 || (guarantees & ~(CHECK_BIT(ASSERTION) | CHECK_BIT(EXPECT))) != 0;
}

static void conclude_workload(struct sim_world *world)
{
    const struct sim_served *served = world->served;
    struct check *check = world->check;
    if (served->writes.has_succeeded || (served->reads.has_succeeded && !served->writes.has_failed)) {
        check_fact_shown(check, CHECK_FACT_SERVED);
    } else if (served->writes.has_failed) {
        conclude_unserved(world, "no write succeeded");
    } else if (served->reads.has_failed) {
        conclude_unserved(world, "no request succeeded");
    } else if (world->has_probed_write) {
        check_fact_shown(check, CHECK_FACT_SERVED);
        check_skipped(check, CHECK_EVIDENCE_SKIPPED_WORKLOAD, "", "");
    } else if (!served->has_sent && !served->has_started) {
        check_fact_waived(check, CHECK_FACT_SERVED, "the scenario started no member");
    } else if (!served->has_sent && world->led_count > 0 && sim_has_fault(world)) {
        check_fact_waived(check, CHECK_FACT_SERVED,
                          "the scenario has no workload, and no write followed its faults");
    } else if (!served->has_sent && world->led_count > 0 && !served_guarantees_service(world)) {
        check_fact_waived(check, CHECK_FACT_SERVED,
                          "the scenario has no workload, and the driver declares no guarantee");
    } else if (world->options.tolerance_exceeded) {
        conclude_unserved(world, "no request was answered");
    } else {
        conclude_unserved(world, "the cluster never served");
    }
}

void sim_served_conclude(struct sim_world *world)
{
    struct served_cluster split[2];
    if (world->member_count ==
        0) { /* Applications and services alone: their final states are the evidence. */
        check_fact_shown(world->check, CHECK_FACT_SERVED);
        return;
    }
    if (served_find_split(world, split) &&
        !served_maybe_waive(world, SIM_INTENT_SEVERAL_CLUSTERS, world->served->is_start_asserted,
                            "the members formed several clusters")) {
        check_fact_missing(world->check, CHECK_FACT_SERVED,
                           "the members formed several clusters: m%" PRIu32 " leads %" PRIx64
                           ", and m%" PRIu32 " leads %" PRIx64 ". " REMEDY,
                           split[0].member, split[0].id, split[1].member, split[1].id,
                           sim_intent_names[SIM_INTENT_SEVERAL_CLUSTERS]);
    }
    uint32_t rivals[2];
    if (!world->options.tolerance_exceeded && sim_served_find_rivals(world, rivals) &&
        !served_maybe_waive(world, SIM_INTENT_SEVERAL_CLUSTERS,
                            world->served->is_start_asserted && world->options.cluster.start_none,
                            "the members formed several clusters")) {
        check_fact_missing(
            world->check, CHECK_FACT_SERVED,
            "the members formed several clusters: m%" PRIu32 " and m%" PRIu32
            " both still lead after healing. Check the peers in the driver's start and its leader "
            "function, or declare several_leaders",
            rivals[0], rivals[1]);
    }
    conclude_workload(world);
    if (world->led_count > 0) {
        served_check_outage(world);
    }
    served_check_refusals(world);
}
