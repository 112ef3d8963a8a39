/* The sleeps of Go's monitor thread end late, unless it has work to do (sim/servers/linux/process/go_monitor.c). */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/support.h"

static void expect_delays(const char *line, const char *delays)
{
    struct rig_machine *machine = support_start(1, line);
    support_finish(machine);
    cr_expect_str_eq(machine->output.data, delays, "%s: %s", line, machine->output.data);
    rig_free(machine->rig);
}

Test(linux_go_monitor, sleeps_long_in_an_idle_process)
{
    expect_delays("guest go_monitor poller,parked", "late by 1000 ms, then by 1000 ms\n");
}

Test(linux_go_monitor, is_punctual_at_first_while_a_thread_holds_the_processor)
{
    expect_delays("guest go_monitor poller,call,again", "late by 0 ms, then by 2 ms\n");
    expect_delays("guest go_monitor poller,cgo", "late by 0 ms, then by 2 ms\n");
}

Test(linux_go_monitor, is_punctual_at_first_if_no_thread_would_notice_a_timer)
{
    expect_delays("guest go_monitor parked", "late by 0 ms, then by 2 ms\n");
}

Test(linux_go_monitor, sleeps_longer_once_it_has_relieved_a_blocked_thread)
{
    expect_delays("guest go_monitor poller,call", "late by 20 ms, then by 20 ms\n");
}

Test(linux_go_monitor, only_the_poller_of_a_go_program_waits_for_another_millisecond)
{
    expect_delays("guest go_poller monitor", "0\n1\n11\n");
    expect_delays("guest go_poller", "0\n1\n10\n");
}

Test(linux_go_monitor, other_threads_are_punctual)
{
    expect_delays("guest go_monitor poller,parked,other", "late by 0 ms, then by 0 ms\n");
}
