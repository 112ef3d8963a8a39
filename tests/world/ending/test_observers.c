/* The observers record the right facts about a world of the built-in core. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/evidence.h"
#include "sim/check/signature.h"
#include "sim/check/verdict.h"
#include "sim/world/ending/convergence.h"
#include "sim/world/ending/ending.h"
#include "sim/world/ending/evidence/configurations.h"
#include "sim/world/ending/evidence/state.h"
#include "sim/world/ending/evidence/used.h"
#include "sim/world/ending/recovery/recovery.h"
#include "tests/world/ending/law.h"

#include <criterion/criterion.h>

static struct sim_world *world;

static void wake(void *context)
{
    (void)context;
}

static void pass(uint64_t duration_ns)
{
    uint64_t end_ns = world->now_ns + duration_ns;
    (void)sim_world_at(world, end_ns, wake, NULL);
    while (world->now_ns < end_ns) {
        LAW_IS(true, sim_world_step(world));
    }
}

static void boot(void)
{
    struct sim_options options;
    sim_options_init(&options);
    world = sim_world_new(&options, 1);
    LAW_IS(NULL, sim_world_boot(world));
    pass(5 * SECOND);
}

Test(ending_observers, a_member_keeps_its_configuration_only_with_its_data)
{
    enum story { CRASHED, LOSSY, LYING_DISK, STARTED_EMPTY, STORIES };
    for (enum story story = 0; story < STORIES; story++) {
        boot();
        world->options.tolerance_lossy = story == LOSSY;
        sim_member_set_disk(world, 1, &(struct sim_disk_behaviour){.is_lying = story == LYING_DISK});
        LAW_IS(NULL, sim_member_crash(world, 1));
        if (story == STARTED_EMPTY) {
            LAW_IS(NULL, sim_member_wipe(world, 1));
        }
        sim_served_starting(world->machines[1]);

        LAW_IS(story == CRASHED, sim_configuration_newest(world->machines[1]).state != NULL);
        LAW_IS(true, world->served->members[2].started_empty);
        sim_world_free(world);
    }
}

Test(ending_observers, only_the_scenarios_clients_make_a_workload)
{
    enum sender { SCENARIO, FINAL_WRITE, FINAL_READS, SENDERS };
    const struct wire_request put = {.kind = WIRE_KV, .op = {.kind = KV_PUT}};
    for (enum sender sender = 0; sender < SENDERS; sender++) {
        boot();
        uint32_t client = sim_client_new(world, &(struct sim_client_options){0});
        world->prober = sender == FINAL_WRITE ? client : 0;
        world->final_reads.client = sender == FINAL_READS ? client : 0;
        LAW_IS(false, sim_client_is_probe(world, 0));

        sim_served_sent(world, client, SIM_ACCESS_NONE);
        LAW_IS(false, sim_served_has_workload(world));
        sim_served_sent(world, client, SIM_ACCESS_WRITE);
        LAW_IS(sender == SCENARIO, sim_served_has_workload(world));
        sim_served_contacted(world);
        LAW_IS(true, sim_served_has_workload(world));

        /* A generator gets no credit for earlier requests. */
        sim_used_sent(world, client, &put);
        sim_used_generating(world);
        LAW_IS(false, world->served->has_sent_since);
        sim_used_sent(world, client, &put);
        LAW_IS(sender == SCENARIO, world->served->has_sent_since);

        const struct ending_workload *puts = &world->served->workloads[ENDING_PUT];
        sim_used_asserted(world, ~sim_used_kinds_of(&put));
        LAW_IS(sender == SCENARIO, puts->precedes_assertion);
        LAW_IS(false, puts->outcomes.is_asserted);
        sim_used_asserted(world, sim_used_kinds_of(&put));
        LAW_IS(sender == SCENARIO, puts->outcomes.is_asserted);
        sim_world_free(world);
    }
}

Test(ending_observers, only_a_successful_write_casts_doubt_on_other_failures)
{
    enum story { WROTE, READ, FAILED, STORIES };
    const struct wire_request grant = {.kind = WIRE_LEASE_GRANT};
    const struct wire_response timeout = {.status = BASE_TIMEOUT};
    for (enum story story = 0; story < STORIES; story++) {
        boot();
        uint32_t client = sim_client_new(world, &(struct sim_client_options){0});
        const struct wire_request between = {.kind = WIRE_KV,
                                             .op = {.kind = story == READ ? KV_RANGE : KV_PUT}};
        sim_used_returned(world, client, &grant, &timeout);
        pass(MS);
        sim_used_returned(world, client, &between, story == FAILED ? &timeout : &(struct wire_response){0});
        sim_used_returned(world, client, &grant, &timeout);

        LAW_IS(story == WROTE, world->served->workloads[ENDING_GRANT].doubt_count);
        sim_world_free(world);
    }
}

Test(ending_observers, an_assertion_covers_only_earlier_failures_of_its_kind)
{
    const struct wire_request get = {.kind = WIRE_KV, .op = {.kind = KV_RANGE}};
    const struct wire_request put = {.kind = WIRE_KV, .op = {.kind = KV_PUT}};
    boot();
    struct ending_history *history = &world->served->history;
    sim_used_asserted(world, UINT32_MAX);
    LAW_IS(false, history->reads.is_asserted || history->writes.is_asserted);

    history->reads.has_failed = history->writes.has_failed = true;
    sim_used_asserted(world, sim_used_kinds_of(&get));
    LAW_IS(true, history->reads.is_asserted);
    LAW_IS(false, history->writes.is_asserted);
    sim_used_asserted(world, sim_used_kinds_of(&put));
    LAW_IS(true, history->writes.is_asserted);
    sim_world_free(world);
}

Test(ending_observers, the_network_shows_loss_and_backlogs)
{
    boot();
    enum story { SOUND, LOSS, CORRUPTION, BLACK_HOLE, STORIES };
    for (enum story story = 0; story < STORIES; story++) {
        struct sim_link_options network = world->options.network;
        network.loss_ppm = 1000 + (story == LOSS);
        network.corrupt_ppm = 1000 + (story == CORRUPTION);
        network.mtu_bytes = 1500 - (story == BLACK_HOLE);
        sim_network(world, &network);
        LAW_IS(story != SOUND, sim_recovery_find_hindrance(world, UINT64_MAX, world->now_ns) != NULL);
    }

    while (law_next()) {
        bool is_over = law_coin();
        sim_link_of(world, 1, 2)->free_ns = world->now_ns + law_reaching(5 * MS + 1, is_over);
        LAW_IS(is_over, sim_member_is_receiving(world, 2));
        LAW_IS(false, sim_member_is_receiving(world, 1));

        sim_link_of(world, 1, 2)->free_ns = world->now_ns + law_reaching(100 * MS + 1, is_over);
        LAW_IS(is_over, sim_recovery_is_congested(world));
    }
    sim_world_free(world);
}

Test(ending_observers, the_time_limit_starts_again_once_and_allows_for_the_grace)
{
    boot();
    LAW_IS(true, sim_ending_may_restart_limit(world));
    sim_ending_restart_limit(world);
    LAW_IS(false, sim_ending_may_restart_limit(world));

    world->now_ns += sim_ending_limit_ns(world);
    LAW_IS(false, sim_ending_is_late(world));
    world->now_ns++;
    LAW_IS(true, sim_ending_is_late(world));

    LAW_IS(true, sim_ending_may_heal(world));
    world->now_ns += 10 * SECOND - 1;
    LAW_IS(false, sim_ending_is_late(world));
    world->now_ns++;
    LAW_IS(true, sim_ending_is_late(world));
    sim_world_free(world);
}

Test(ending_observers, a_run_with_known_findings_says_when_checking_stopped_early)
{
    enum story { NEW_FINDING, KNOWN_FINDING, NO_FINDING, NO_LIST, ALL_CHECKED, STORIES };
    char any[] = "*";
    char *patterns[] = {any};
    struct check *check = check_new();
    for (enum story story = 0; story < STORIES; story++) {
        const struct check_known known = {.patterns = patterns, .count = story == KNOWN_FINDING};
        check_reset(check, &(struct check_options){.members = 1,
                                                   .election_ns = SECOND,
                                                   .known = story == NO_LIST ? NULL : &known});
        if (story != NO_FINDING) {
            check_violate(check, CHECK_LEASE, SECOND, 1, "a lease ended early");
        }
        if (story == ALL_CHECKED) {
            check_fact_shown(check, CHECK_FACT_OPERATIONS);
        }

        LAW_IS(story != NO_FINDING, check_verdict_give(check).violation != NULL);
        LAW_IS(story <= KNOWN_FINDING, check_has_evidence(check, CHECK_EVIDENCE_SKIPPED_REST, NULL));
    }
    check_free(check);
}
