/* Threads that loop without a system call. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/support.h"

static struct rig_machine *start(const char *line, struct sim_preemption *preemption, bool is_ptrace_only)
{
    struct rig *rig = rig_new(
        (struct linux_options){.seed = 1, .preemption = preemption, .is_ptrace_only = is_ptrace_only});
    preemption->must_repeat = false;
    cr_assert(rig_spawn(&rig->machines[1], GUEST, line));
    return &rig->machines[1];
}

static void find_mark(struct sim_preemption *preemption)
{
    preemption->current.count = 0;
    struct rig_machine *machine = start("guest busy 0", preemption, false);
    cr_assert_not(rig_run(machine->rig, &machine->has_exited, RIG_SECOND));
    cr_assert(preemption->must_repeat, "%s", machine->rig->abandoned);
    cr_assert_eq(preemption->current.count, 1);
    cr_assert(strstr(machine->rig->abandoned, "thread \"poller\"") &&
                  strstr(machine->rig->abandoned, "poll_and_count < work"),
              "%s", machine->rig->abandoned);
    rig_free(machine->rig);
}

static uint64_t digest_of(const char *line, struct sim_preemption *preemption, bool is_ptrace_only)
{
    struct rig_machine *machine = start(line, preemption, is_ptrace_only);
    support_finish(machine);
    cr_assert_null(linux_kernel_unsupported(machine->kernel, 0));
    uint64_t digest = rig_digest(machine->rig);
    rig_free(machine->rig);
    return digest;
}

/* One test, because each search takes seconds. */
Test(linux_preemption, one_mark_ends_every_wait_in_a_loop_repeatably)
{
    if (!support_is_deep()) {
        cr_assert_eq(setenv("FAULTLINE_COMPUTE_MS", "1000", 1), 0);
    }
    struct sim_preemption preemption = {0};
    find_mark(&preemption);
    struct sim_mark first = preemption.current.items[0];
    uint64_t digest = digest_of("guest busy 0", &preemption, false);
    cr_assert_eq(digest_of("guest busy 0", &preemption, false), digest);
    cr_assert_eq(digest_of("guest busy 0", &preemption, true), digest);

    cr_assert_gt(preemption.current.items[0].longest_delay_ns, 0);
    (void)digest_of("guest busy_then_compute 100000", &preemption, false);
    (void)digest_of("guest busy_then_compute 20000000", &preemption, false);

    struct rig_machine *machine = start("guest busy 6000", &preemption, false);
    cr_assert_not(rig_run(machine->rig, &machine->has_exited, RIG_SECOND));
    cr_assert(preemption.must_repeat && preemption.current.count == 2 && preemption.current.items[1].is_long);
    rig_free(machine->rig);
    (void)digest_of("guest busy_then_compute 100000", &preemption, false);
    machine = start("guest busy 6000", &preemption, false);
    rig_run(machine->rig, NULL, 5 * RIG_SECOND);
    cr_assert(strstr(linux_kernel_busy_thread(machine->kernel), "poll_and_count"),
              "a failure now would name it");
    size_t call_count = linux_kernel_usage(machine->kernel).call_count;
    while (linux_kernel_usage(machine->kernel).call_count < call_count + 5) {
        rig_run(machine->rig, NULL, 10 * RIG_MS);
    }
    cr_assert_null(linux_kernel_busy_thread(machine->kernel));
    cr_assert_str_empty(machine->rig->abandoned);
    rig_free(machine->rig);

    if (support_is_deep()) {
        struct sim_preemption again = {0};
        find_mark(&again);
        cr_assert_eq(again.current.items[0].address, first.address);
        cr_assert_eq(again.current.items[0].time_ns, first.time_ns);
        machine = start("guest busy forever", &preemption, false);
        cr_assert_not(rig_run(machine->rig, &machine->has_exited, 5 * RIG_SECOND));
        cr_assert(!preemption.must_repeat && strstr(machine->rig->abandoned, "poll_and_count < work"));
        rig_free(machine->rig);
    }
}

Test(linux_preemption, marks_survive_printing_and_damaged_text_is_refused_or_valid)
{
    struct sim_marks marks = {0};
    struct sim_marks read;
    struct sim_random random;
    char text[SIM_MARKS_TEXT_BYTES];
    char again[SIM_MARKS_TEXT_BYTES];
    for (uint64_t i = 0; i < SIM_MARK_COUNT_MAX; i++) {
        cr_assert(sim_marks_add(&marks, sim_mark_of("/opt/a server's very long name, with commas",
                                                    0x6effffffffff - i, INT64_MAX)));
    }
    marks.items[1].is_long = true;
    cr_assert_not(sim_marks_add(&marks, sim_mark_of("one_more", 1, 1)));
    sim_marks_print(&marks, text);
    cr_assert(sim_marks_parse(&read, text));
    cr_assert_eq(read.count, marks.count);
    sim_marks_print(&read, again);
    cr_assert_str_eq(again, text);
    cr_assert(read.items[1].is_long && !read.items[2].is_long &&
              read.items[2].address == marks.items[2].address);
    sim_random_init(&random, 1, 0, 0, SIM_FOR_WORLD);
    int refused_count = 0;
    for (int i = 0; i < 2000; i++) {
        memcpy(again, text, sizeof text);
        size_t at = sim_random_below(&random, strlen(text));
        again[at] = (char)sim_random_below(&random, 128);
        refused_count += !sim_marks_parse(&read, again);
        cr_assert_leq(read.count, SIM_MARK_COUNT_MAX);
    }
    cr_assert(refused_count > 500 && refused_count < 2000);
}
