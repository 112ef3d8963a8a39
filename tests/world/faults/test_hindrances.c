/* The query of hindrances, against the state of the mechanisms and against a model of the past. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/faults/disk_bandwidth.h"
#include "sim/world/faults/record.h"
#include "sim/world/inside.h"

#include "tests/harness/law_seed.h"

#include <criterion/criterion.h>

#define MS UINT64_C(1000000)

enum { MEMBERS = 5, STEPS = 3000 }; /* More faults than the record has entries. */

static struct sim_world *world;

static void boot(void)
{
    struct sim_options options;
    sim_options_init(&options);
    options.cluster.members = MEMBERS;
    world = sim_world_new(&options, 1);
    cr_assert_null(sim_world_boot(world));
}

static void destroy(void)
{
    sim_world_free(world);
}

static void nothing(void *context)
{
    (void)context;
}

static void pass(uint64_t duration_ns)
{
    uint64_t end_ns = world->now_ns + duration_ns;
    (void)sim_world_at(world, end_ns, nothing, NULL);
    while (world->now_ns < end_ns) {
        cr_assert(sim_world_step(world));
    }
}

static const struct sim_hindrance *find(struct sim_scope scope, uint32_t resources, enum sim_degree least,
                                        uint64_t since_ns)
{
    return sim_fault_hindering(world, (struct sim_hindrance_query){scope, resources, least, since_ns, false});
}

static struct sim_dist constant(uint64_t delay_ns)
{
    return (struct sim_dist){.kind = SIM_DIST_CONSTANT, .a_ns = delay_ns};
}

static void change_loss(struct sim_random *random, uint32_t from, uint32_t to)
{
    struct sim_link_options options;
    sim_link_options(world, from, to, &options);
    options.loss_ppm = (uint32_t)sim_random_below(random, 2) * 100000;
    if (from == 0) {
        sim_network(world, &options);
    } else {
        sim_link(world, from, to, &options);
    }
}

static void change_network(struct sim_random *random)
{
    uint32_t a = 1 + (uint32_t)sim_random_below(random, MEMBERS);
    uint32_t b = 1 + (a + (uint32_t)sim_random_below(random, MEMBERS - 1)) % MEMBERS;
    uint32_t groups[MEMBERS + 1] = {0};
    for (uint32_t member = 1; member <= MEMBERS; member++) {
        groups[member] = (uint32_t)sim_random_below(random, 4);
    }

    switch (sim_random_below(random, 8)) {
    case 0:
        sim_cut(world, a, b);
        break;
    case 1:
        sim_isolate(world, a);
        break;
    case 2:
        sim_partition(world, groups, MEMBERS + 1);
        break;
    case 3:
        sim_hold_link(world, a, b);
        break;
    case 4:
        sim_release_link(world, a, b);
        break;
    case 5:
        change_loss(random, 0, 0);
        break;
    case 6:
        change_loss(random, 1, 2 + a % (MEMBERS - 1));
        break;
    default:
        sim_heal(world);
    }
}

Test(faults_hindrances, a_link_is_hindered_exactly_while_its_state_says_so, .init = boot, .fini = destroy)
{
    struct sim_random random;
    sim_random_init(&random, law_seed(), 0, 0, SIM_FOR_WORLD);
    uint64_t blocked_until_ns[MEMBERS + 1][MEMBERS + 1] = {0};

    for (uint32_t step = 0; step < 2 * STEPS; step++) {
        change_network(&random);
        pass(MS);
        uint64_t since_ns = world->now_ns - MS * (1 + sim_random_below(&random, 1 + step % 8));

        for (uint32_t pair = 0; pair < MEMBERS * MEMBERS; pair++) {
            uint32_t from = 1 + pair / MEMBERS;
            uint32_t to = 1 + pair % MEMBERS;
            if (from == to) {
                continue;
            }

            const struct sim_link *link = sim_link_of(world, from, to);
            struct sim_scope scope = sim_scope_of_link(world, from, to);
            bool is_blocked = link->is_cut || link->is_held;
            bool is_lossy = sim_options_of(world, link)->loss_ppm > 0;
            if (is_blocked) {
                blocked_until_ns[from][to] = world->now_ns;
            }

            bool is_right =
                is_blocked == (find(scope, SIM_HINDERS_ALL, SIM_DEGREE_BLOCKS, world->now_ns) != NULL) &&
                (is_blocked || is_lossy) ==
                    (find(scope, SIM_HINDERS_ALL, SIM_DEGREE_MILD, world->now_ns) != NULL) &&
                (blocked_until_ns[from][to] > since_ns) ==
                    (find(scope, SIM_HINDERS_ALL, SIM_DEGREE_BLOCKS, since_ns) != NULL);
            if (!is_right) {
                cr_assert_fail("step %u, from m%u to m%u", step, from, to);
            }
        }
    }
    cr_expect_gt(sim_fault_spans_dropped(world), 0);
    cr_expect_lt(world->faults->hindrances.count, STEPS / 4, "the list is bounded by the number of places");
}

Test(faults_hindrances, the_answer_ends_last_and_spares_other_machines, .init = boot, .fini = destroy)
{
    struct sim_scope survivors = sim_scope_among((struct sim_machine_set){.members = 0x1c});
    sim_isolate(world, 1);
    cr_assert_null(sim_member_crash(world, 2));
    cr_assert_null(sim_machine_skew(world, 3, 1000 * MS));
    cr_expect_null(find(survivors, SIM_HINDERS_ALL, SIM_DEGREE_MILD, 0));

    cr_assert_null(sim_member_stall_disk(world, 3, SIM_DISK_PART_COUNT, 3000 * MS));
    cr_assert_null(sim_machine_freeze(world, 4, 2000 * MS));
    pass(5000 * MS);
    const struct sim_hindrance *last = find(survivors, SIM_HINDERS_ALL, SIM_DEGREE_SLOWS, 3000 * MS - 1);
    cr_assert(last && last->kind == SIM_KIND_DISK_STALL && last->to_ns == 3000 * MS);
    cr_expect_null(find(survivors, SIM_HINDERS_ALL, SIM_DEGREE_SLOWS, 3000 * MS));

    char name[SIM_HINDRANCE_NAME_BYTES];
    cr_expect_str_eq(sim_hindrance_name(last, name), "disk_stall (the disk of a member stalls)");
}

/* Gives m1 or its link to m2 the largest mild amount of a fault, or with `excess` the next larger one. */
static bool inject_at_limit(uint32_t number, uint32_t excess)
{
    static const uint64_t tail = UINT64_MAX / 100 * 99;
    struct sim_link_options link = world->options.network;
    struct sim_disk_behaviour disk = *sim_member_disk(world, 1);
    switch (number) {
    case 0:
        link.latency = constant(sim_dist_at(&link.latency, tail) + 50 * MS + excess);
        break;
    case 1:
        link.loss_ppm = 1000 + excess;
        break;
    case 2:
        link.corrupt_ppm = 1000 + excess;
        break;
    case 3:
        link.bandwidth_bytes = (100 << 20) - excess;
        break;
    case 4:
        disk.sync = constant(sim_dist_at(&disk.sync, tail) + 10 * MS + excess);
        break;
    case 5:
        sim_machine_set_disk_bandwidth(world, 1, (100 << 20) - excess);
        break;
    case 6:
        (void)sim_member_slow(world, 1, 2000 + excess, HOST_STAGE_COUNT);
        break;
    case 7:
        (void)sim_machine_drift(world, 1, -100000 - (int64_t)excess);
        break;
    case 8:
        (void)sim_member_stall_disk(world, 1, SIM_DISK_PART_COUNT, 500 * MS + excess);
        break;
    default:
        return false;
    }

    sim_link(world, 1, 2, &link);
    sim_member_set_disk(world, 1, &disk);
    return true;
}

Test(faults_hindrances, each_limit_of_a_mild_fault_is_exact)
{
    bool is_injected = true;
    for (uint32_t round = 0; is_injected; round++) {
        boot();
        uint32_t excess = round % 2;
        is_injected = inject_at_limit(round / 2, excess);

        const struct sim_hindrance *fault =
            find(sim_scope_of_link(world, 1, 2), SIM_HINDERS_ALL, SIM_DEGREE_MILD, 0);
        cr_assert_eq(fault != NULL, is_injected, "round %u", round);
        cr_expect(!fault || (fault->degree > SIM_DEGREE_MILD) == excess, "round %u", round);
        destroy();
    }
}

static uint64_t effect_end_ns(enum sim_backoff backoff)
{
    const struct sim_hindrance_query query = {.scope = sim_scope_among(SIM_EVERY_MACHINE),
                                              .resources = SIM_HINDERS_ALL,
                                              .since_ns = world->now_ns};
    return sim_fault_last_effect(world, query, backoff, false).end_ns - world->now_ns;
}

static void lose_packets(uint32_t loss_ppm, uint64_t duration_ns)
{
    struct sim_link_options options = world->options.network;
    options.loss_ppm = loss_ppm;
    sim_network(world, &options);
    pass(duration_ns);
}

Test(faults_hindrances, an_effect_outlasts_its_fault_by_the_faults_length, .init = boot, .fini = destroy)
{
    lose_packets(400000, 100000 * MS);
    cr_assert_eq(effect_end_ns(SIM_BACKOFF_CLIENT), UINT64_MAX - world->now_ns);
    lose_packets(500000, 100000 * MS); /* A changed setting goes on with the same backoff. */
    lose_packets(0, 0);
    cr_assert_eq(effect_end_ns(SIM_BACKOFF_PROGRAM), 200000 * MS);
    cr_assert_eq(effect_end_ns(SIM_BACKOFF_CLIENT), 120000 * MS);
    cr_assert_eq(effect_end_ns(SIM_BACKOFF_TCP), 120000 * MS);

    pass(50000 * MS);
    lose_packets(500000, 1000 * MS); /* The list drops the long fault for this one, but not its effect. */
    lose_packets(0, 0);
    cr_assert_eq(effect_end_ns(SIM_BACKOFF_PROGRAM), 151000 * MS);

    pass(151000 * MS);
    cr_assert_eq(effect_end_ns(SIM_BACKOFF_PROGRAM), 0);
    lose_packets(500000, 1000 * MS);
    lose_packets(0, 0);
    cr_assert_eq(effect_end_ns(SIM_BACKOFF_PROGRAM), 1000 * MS);
}

Test(faults_hindrances, datagrams_do_not_back_off, .fini = destroy)
{
    struct sim_options options;
    sim_options_init(&options);
    options.network.is_tcp = false;
    world = sim_world_new(&options, 1);
    cr_assert_null(sim_world_boot(world));

    lose_packets(500000, 1000 * MS);
    lose_packets(0, 0);
    cr_assert_eq(effect_end_ns(SIM_BACKOFF_TCP), 0);
}

Test(faults_hindrances, tcp_backs_off_only_if_packets_were_lost)
{
    struct sim_hindrance fault = {.to_ns = 1000 * MS, .degree = SIM_DEGREE_BLOCKS};
    static const struct {
        enum sim_fault_kind kind;
        enum sim_hindered resource;
        bool backs_off;
    } rows[] = {{SIM_KIND_CUT, SIM_HINDERS_DELIVERY, true},
                {SIM_KIND_POWER_OFF, SIM_HINDERS_PROCESS, true},
                {SIM_KIND_DELAY, SIM_HINDERS_DELIVERY, false},
                {SIM_KIND_CRASH, SIM_HINDERS_PROCESS, false},
                {SIM_KIND_PAUSE, SIM_HINDERS_CPU, false}};
    for (size_t slot = 0; slot < sizeof rows / sizeof rows[0]; slot++) {
        fault.kind = rows[slot].kind;
        fault.resource = rows[slot].resource;
        cr_assert_eq(sim_hindrance_effect_end_ns(&fault, SIM_BACKOFF_TCP),
                     (rows[slot].backs_off ? 2000 : 1000) * MS);
        cr_assert_eq(sim_hindrance_effect_end_ns(&fault, SIM_BACKOFF_CLIENT), 2000 * MS);
    }
}
