/* The stub's predictions change no result, whatever happens in the middle of a burst. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/control.h"
#include "tests/harness/law_seed.h"
#include "tests/servers/linux/support.h"

#include <asm/hwcap2.h>
#include <sys/auxv.h>

struct outcome {
    uint64_t digest;
    char output[128];
    struct linux_usage usage; /* The usage of m1. */
};

static struct sim_random faults;

/* Acts as a scenario's callback at an injection point does. */
static bool maybe_inject(struct rig_machine *machine, const struct linux_call *call)
{
    struct rig_machine *victim = &machine->rig->machines[1 + sim_random_below(&faults, 2)];
    uint64_t kind = sim_random_below(&faults, 40);
    if (kind == 0) {
        (void)linux_kernel_reset_connections(victim->kernel, 0);
    } else if (kind == 1 &&
               strcmp(call->name, "read") != 0) { /* The loader reads before there is a handler. */
        (void)linux_kernel_signal(machine->kernel, call->pid, SIGALRM);
    }
    return kind < 10; /* Ends the burst. */
}

static void vary(struct rig *rig, uint64_t seed)
{
    static const uint32_t buffer_sizes[] = {0, 0, 4096, 512};
    sim_random_init(&faults, seed, 0, 0, SIM_FOR_WORLD);
    rig->hook = maybe_inject;
    rig->loss_ppm = (uint32_t)sim_random_below(&faults, 2) * 20000;

    for (int number = 1; number <= 2; number++) {
        struct linux_kernel *kernel = rig->machines[number].kernel;
        struct linux_behaviour behaviour = {.buffer_bytes = buffer_sizes[sim_random_below(&faults, 4)]};
        behaviour.split_ppm = (uint32_t)sim_random_below(&faults, 2) * 300000;
        behaviour.work_thousandths = sim_random_below(&faults, 2) * 1000;
        linux_kernel_behave(kernel, &behaviour);
        linux_kernel_set_thread_delays(kernel, (uint32_t)sim_random_below(&faults, 2) * 50000, RIG_MS);

        /* A point on the disk hooks these three, except on sockets. */
        linux_kernel_hook_call(kernel, "read", false);
        linux_kernel_hook_call(kernel, "write", false);
        linux_kernel_hook_call(kernel, "sendto", false);
        linux_kernel_hook_call(kernel, "clock_nanosleep", true);
        linux_kernel_hook_call(kernel, "bind", true);
    }
}

static struct outcome run_pair(const char *line, struct linux_options options, bool has_faults)
{
    struct rig *rig = rig_new(options);
    if (has_faults) {
        vary(rig, options.seed);
    }
    for (int number = 1; number <= 2; number++) {
        cr_assert(rig_spawn(&rig->machines[number], GUEST, line), "%s", rig->abandoned);
    }

    for (int number = 1; number <= 2; number++) {
        struct rig_machine *machine = &rig->machines[number];
        while (!machine->has_exited && rig->abandoned[0] == '\0' && rig->now_ns < 100 * RIG_SECOND) {
            rig->is_stopped = false;
            (void)rig_run(rig, &machine->has_exited, RIG_SECOND);
        }
        cr_assert(machine->has_exited && machine->status == 0, "%s, seed %llu: status %d; %s", line,
                  (unsigned long long)options.seed, machine->status, rig->abandoned);
    }

    struct outcome outcome = {.digest = rig_digest(rig),
                              .usage = linux_kernel_usage(rig->machines[1].kernel)};
    (void)snprintf(outcome.output, sizeof outcome.output, "%s%s", rig->machines[1].output.data,
                   rig->machines[2].output.data);
    rig_free(rig);
    return outcome;
}

/* Returns the usage with the fast path. */
static struct linux_usage expect_same_run(const char *line, uint64_t seed, bool has_faults)
{
    struct outcome fast = run_pair(line, (struct linux_options){.seed = seed}, has_faults);
    struct outcome slow =
        run_pair(line, (struct linux_options){.seed = seed, .is_ptrace_only = true}, has_faults);
    cr_expect(strstr(fast.output, "hash"), "%s", fast.output);
    cr_expect_str_eq(fast.output, slow.output, "%s, seed %llu", line, (unsigned long long)seed);
    cr_expect_eq(fast.digest, slow.digest, "%s, seed %llu", line, (unsigned long long)seed);
    return fast.usage;
}

Test(linux_fast_path, random_traffic_with_faults_gives_the_same_run_as_ptrace)
{
    static const char *const lines[] = {"guest random_traffic", "guest random_traffic threads",
                                        "guest random_traffic processes", "guest random_traffic timer"};
    uint64_t count = support_is_deep() ? 60 : 4;
    for (uint64_t seed = law_seed(); seed < law_seed() + count; seed++) {
        (void)expect_same_run(lines[seed % 4], seed, true);
    }
}

Test(linux_fast_path, a_usual_server_stops_only_to_poll)
{
    /* A round has 17 calls, of which 5 are polls. The rest allows for the start, and with a second thread for the ends
     * of slices, but not for one more stop in each round. */
    enum { ROUND_COUNT = 300, STOP_COUNT_MAX = 6 * ROUND_COUNT + 170 };
    static const char *const variants[] = {"0", "0t", "1", "1t", "2", "3"};
    for (size_t slot = 0; slot < sizeof variants / sizeof variants[0]; slot++) {
        char line[64];
        (void)snprintf(line, sizeof line, "guest usual_traffic %s", variants[slot]);
        struct linux_usage usage = expect_same_run(line, 1, false);
        cr_expect_gt(usage.call_count, 17 * ROUND_COUNT);
        if (getauxval(AT_HWCAP2) & HWCAP2_FSGSBASE) {
            cr_expect_lt(usage.stop_count, STOP_COUNT_MAX, "%s: %d stops", line, (int)usage.stop_count);
        }
    }
}
