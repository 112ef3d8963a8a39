/* A thread that polls without blocking sleeps between its polls (sim/servers/linux/process/polling.c). */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/support.h"

static const char *const calls[] = {"select", "poll+yield", "epoll", "epoll+access", "epoll+open", "recv"};

struct outcome {
    long figure; /* What the case has printed. */
    uint64_t call_count;
    uint64_t digest;
};

static struct outcome run_case(const char *name, const char *mode, bool is_ptrace_only)
{
    char line[64];
    snprintf(line, sizeof line, "guest %s %s", name, mode);
    struct rig *rig = rig_new((struct linux_options){.seed = 1, .is_ptrace_only = is_ptrace_only});
    struct rig_machine *machine = &rig->machines[1];
    rig_spawn(machine, GUEST, line);
    support_finish(machine);
    struct outcome outcome = {atol(machine->output.data), linux_kernel_usage(machine->kernel).call_count,
                              rig_digest(rig)};
    rig_free(rig);
    return outcome;
}

Test(linux_polling, an_idle_loop_makes_few_calls_and_sees_its_timers_within_a_millisecond)
{
    for (size_t i = 0; i < sizeof calls / sizeof calls[0]; i++) {
        struct outcome outcome = run_case("poll_for_timers", calls[i], false);
        cr_expect_lt(outcome.figure, 1050, "%s: %ld us", calls[i], outcome.figure);
        cr_expect_lt(outcome.call_count, 32000, "%s", calls[i]); /* Over 150,000 without the sleeps. */
    }
}

Test(linux_polling, input_ends_the_sleep)
{
    for (size_t i = 0; i < sizeof calls / sizeof calls[0]; i++) {
        long late_us = run_case("poll_for_input", calls[i], false).figure;
        cr_expect_lt(late_us, 100, "%s: %ld us", calls[i], late_us);
    }
}

Test(linux_polling, a_signal_ends_the_sleep)
{
    cr_expect_lt(run_case("poll_for_input", "signal", false).figure, 100);
}

/* 20,000 polls take 20 ms by themselves. */
Test(linux_polling, work_that_makes_system_calls_is_not_slowed)
{
    cr_expect_lt(run_case("poll_between_work", "calls", false).figure, 25);
}

Test(linux_polling, computation_in_an_event_loop_is_not_slowed)
{
    cr_expect_lt(run_case("poll_between_work", "event-loop", false).figure, 25);
}

Test(linux_polling, batches_of_computation_are_not_slowed)
{
    cr_expect_lt(run_case("poll_between_work", "batches", false).figure, 25);
}

Test(linux_polling, computation_that_never_waits_loses_at_most_a_millisecond_per_poll_beyond_its_allowance)
{
    cr_expect_lt(run_case("poll_between_work", "unbroken", false).figure, 20000 - 8192);
}

Test(linux_polling, the_sleeps_do_not_depend_on_the_fast_path)
{
    cr_expect_eq(run_case("poll_for_input", "epoll", false).digest,
                 run_case("poll_for_input", "epoll", true).digest);
}
