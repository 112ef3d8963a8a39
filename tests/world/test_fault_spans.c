/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/faults/counts.h"
#include "sim/world/faults/record.h"
#include "sim/world/world.h"

#include <criterion/criterion.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define SECOND UINT64_C(1000000000)

static struct sim_world *world;
static uint32_t leader, follower, other;

static void nothing(void *context)
{
    (void)context;
}

static void run_until(uint64_t seconds)
{
    (void)sim_world_at(world, seconds * SECOND, nothing, NULL);
    while (sim_world_now(world) < seconds * SECOND) {
        cr_assert(sim_world_step(world));
    }
}

static void create(void)
{
    struct sim_options options;
    sim_options_init(&options);
    world = sim_world_new(&options, 1);
}

/* Three members, of which m1 leads at 20 s, so that the expected labels are fixed. */
static void boot(void)
{
    struct sim_options options;
    sim_options_init(&options);
    create();
    for (uint64_t seed = 1; leader != 1; seed++) {
        sim_world_reset(world, &options, seed);
        cr_assert_null(sim_world_boot(world));
        run_until(20);
        leader = sim_leader(world);
    }
    follower = 2;
    other = 3;
}

static void destroy(void)
{
    sim_world_free(world);
}

static void expect_spans(const char *expected)
{
    char text[2000] = "";
    uint32_t count = 0;
    const struct sim_fault_span *spans = sim_fault_spans(world, &count);
    for (const struct sim_fault_span *span = spans; span < spans + count; span++) {
        char end[24] = "";
        if (span->to_ns != UINT64_MAX) {
            (void)snprintf(end, sizeof end, "%" PRIu64, span->to_ns / SECOND);
        }
        size_t used = strlen(text);
        (void)snprintf(text + used, sizeof text - used, "%" PRIu64 "-%s %s %s: %s\n", span->from_ns / SECOND,
                       end, sim_fault_kind_name(span->kind), sim_failure_mode_name(span->mode), span->label);
    }
    cr_expect_str_eq(text, expected, "found:\n%s", text);
}

TestSuite(sim_fault_spans, .fini = destroy);

Test(sim_fault_spans, a_run_without_faults_has_none, .init = boot)
{
    sim_world_heal_all(world);
    expect_spans("");
}

Test(sim_fault_spans, the_victims_decide_the_mode, .init = boot)
{
    cr_assert_null(sim_member_power_off(world, follower));
    run_until(21);
    cr_assert_null(sim_member_restart(world, follower));
    run_until(22);
    cr_assert_null(sim_member_pause(world, leader));
    run_until(23);
    cr_assert_null(sim_member_crash(world, other));
    run_until(24);
    cr_assert_null(sim_member_resume(world, leader));
    expect_spans("20-21 power_off follower: m2 loses power\n"
                 "22-24 pause leader: m1 is paused\n"
                 "23- crash majority: m3 crashes\n");
}

Test(sim_fault_spans, members_that_fail_together_are_one_span, .init = boot)
{
    cr_assert_null(sim_member_crash(world, follower));
    cr_assert_null(sim_member_crash(world, other));
    expect_spans("20- crash majority: m2 and m3 crash\n");
    run_until(22);
    cr_assert_null(sim_member_restart(world, other));
    expect_spans("20- crash majority: m2 crashes\n20-22 crash majority: m3 crashes\n");
}

Test(sim_fault_spans, a_partition_is_one_span_and_replaces_cuts, .init = boot)
{
    sim_isolate(world, leader);
    run_until(21);
    sim_partition(world, (uint32_t[]){0, 1, 2, 1}, 4);
    run_until(22);
    sim_heal(world);
    sim_cut(world, 1, 2);
    sim_cut(world, 1, 3);
    sim_hold_link(world, 3, 2);
    run_until(23);
    sim_release_link(world, 3, 2);
    expect_spans("20-21 isolate partition: m1 is cut off\n"
                 "21-22 partition partition: m2 is split from m1 and m3\n"
                 "22- cut partition: m1 cannot reach m2 and m3\n"
                 "22-23 delay partition: traffic from m3 to m2 is held\n");
}

Test(sim_fault_spans, the_final_healing_ends_settings_and_stalls, .init = boot)
{
    struct sim_link_options link;
    struct sim_disk_behaviour disk = *sim_member_disk(world, other);
    sim_link_options(world, 0, 0, &link);
    link.loss_ppm = 1000;
    disk.is_lying = true;
    sim_network(world, &link);
    sim_member_set_disk(world, other, &disk);
    cr_assert_null(sim_member_slow(world, leader, 2000, UINT32_MAX));
    cr_assert_null(sim_member_stall_timer(world, follower, 100 * SECOND));
    cr_assert_null(sim_machine_jump(world, follower, 1));
    run_until(21);
    sim_world_heal_all(world);
    expect_spans("20-21 loss none: all traffic loses packets\n"
                 "20-21 disk_lie follower: the disk of m3 ignores syncs\n"
                 "20-21 slow leader: m1 is slow\n"
                 "20-21 stall follower: the timer of m2 stalls\n"
                 "20-20 skew none: the wall clock of m2 jumps\n");
}

Test(sim_fault_spans, a_move_is_not_also_a_crash, .init = boot)
{
    cr_assert_null(sim_member_move(world, follower));
    expect_spans("20-20 move follower: m2 moves to a new address\n");
}

Test(sim_fault_spans, late_members_interrupt_the_bootstrap, .init = create)
{
    cr_assert_null(sim_member_start(world, 1, NULL));
    run_until(3);
    cr_assert_null(sim_member_crash(world, 1));
    run_until(5);
    for (uint32_t member = 1; member <= 3; member++) {
        cr_assert_null(sim_member_start(world, member, NULL));
    }
    expect_spans("0-5 not_started bootstrap: m2 and m3 have not started\n3-5 crash bootstrap: m1 crashes\n");
}

Test(sim_fault_spans, a_full_record_counts_what_it_drops, .init = boot)
{
    for (uint32_t i = 0; i < SIM_FAULT_ENTRIES_MAX + 5; i++) {
        cr_assert_null(sim_machine_jump(world, follower, 1));
    }
    cr_assert_null(sim_member_crash(world, follower));
    cr_expect_eq(sim_fault_spans_dropped(world), 5);
    cr_expect(sim_fault_is_set(world, SIM_KIND_CRASH, follower, 0), "a fault in force is never dropped");
    cr_assert_null(sim_member_restart(world, follower));
    cr_assert_null(sim_machine_jump(world, follower, 1));
    cr_expect_eq(sim_fault_spans_dropped(world), 7);
    cr_expect(sim_has_fault_kind(world, SIM_KIND_CRASH));
}

Test(sim_fault_spans, only_an_outage_of_all_members_counts_as_one, .init = boot)
{
    for (uint32_t member = 1; member <= 3; member++) {
        cr_expect_not(sim_has_fault_kind(world, SIM_KIND_CRASH_ALL));
        cr_assert_null(sim_member_crash(world, member));
    }
    cr_expect(sim_has_fault_kind(world, SIM_KIND_CRASH_ALL));
    for (uint32_t member = 1; member <= 3; member++) {
        cr_assert_null(sim_member_restart(world, member));
    }
    for (uint32_t member = 1; member <= 3; member++) {
        cr_expect_not(sim_has_fault_kind(world, SIM_KIND_BLACKOUT));
        cr_assert_null(sim_member_power_off(world, member));
    }
    cr_expect(sim_has_fault_kind(world, SIM_KIND_BLACKOUT));
}

Test(sim_fault_spans, an_owner_ends_only_its_own_span, .init = boot)
{
    (void)sim_link_owner_switch(world, 1);
    sim_isolate(world, follower);
    run_until(21);
    (void)sim_link_owner_switch(world, 2);
    sim_cut(world, follower, other);
    run_until(22);
    (void)sim_link_owner_switch(world, 1);
    sim_link_owner_heal(world);

    uint32_t count = 0;
    const struct sim_fault_span *spans = sim_fault_spans(world, &count);
    cr_assert_eq(count, 2);
    cr_assert_eq(spans[0].to_ns, 22 * SECOND);
    cr_assert_eq(spans[1].to_ns, UINT64_MAX);
    cr_assert(sim_is_cut(world, follower, other));
    cr_assert_not(sim_is_cut(world, other, follower));
}

Test(sim_fault_spans, a_pattern_needs_all_its_parts, .init = boot)
{
    cr_assert_null(sim_member_pause(world, other));
    cr_expect_not(sim_has_fault_kind(world, SIM_KIND_ISOLATE));
    sim_isolate(world, follower);
    cr_expect(sim_has_fault_kind(world, SIM_KIND_ISOLATE));
    cr_expect_not(sim_has_fault_kind(world, SIM_KIND_SNAPSHOT));
}

Test(sim_fault_spans, the_event_that_begins_a_span_is_listed, .init = boot)
{
    uint32_t count = 0;
    cr_assert_null(sim_member_pause(world, follower));
    run_until(21);
    cr_assert_null(sim_member_pause(world, other));
    cr_assert_not_null(sim_fault_events(world, &count));
    cr_assert_eq(count, 2);
}
