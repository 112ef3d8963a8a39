/* Determinism, spin loops, the life of processes, and what a program may touch. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/support.h"

#include <elf.h>
#include <seccomp.h>
#include <sys/prctl.h>
#include <sys/resource.h>

static struct rig_machine *completed(uint64_t seed, const char *line)
{
    struct rig_machine *machine = support_start(seed, line);
    support_finish(machine);
    return machine;
}

Test(linux_supervisor, nothing_of_the_host_shows)
{
    struct rig_machine *first = completed(1, "guest entropy");
    struct rlimit stack;
    sigset_t all;
    getrlimit(RLIMIT_STACK, &stack);
    stack.rlim_cur = stack.rlim_max;
    setrlimit(RLIMIT_STACK, &stack);
    setenv("PADDING", "moves the stack of a child that inherits it", 1);
    sigfillset(&all);
    sigprocmask(SIG_BLOCK, &all, NULL);
    struct rig_machine *second = &rig_new((struct linux_options){.seed = 1})->machines[1];
    rig_spawn(second, "/./././././././././." GUEST, "guest entropy");
    support_finish(second);
    cr_assert_str_eq(first->output.data, second->output.data);
    cr_assert_eq(rig_digest(first->rig), rig_digest(second->rig));
    rig_free(first->rig);
    rig_free(second->rig);
}

Test(linux_supervisor, the_seed_decides_randomness_and_schedule)
{
    struct rig_machine *first = completed(1, "guest entropy");
    struct rig_machine *second = completed(2, "guest entropy");
    cr_assert_neq(linux_kernel_digest(first->kernel), linux_kernel_digest(second->kernel));
    char *rest = strstr(first->output.data, "seeded\n") + strlen("seeded\n");
    for (int i = 0; i < 4; i++) {
        cr_assert_null(strstr(second->output.data, strsep(&rest, "\n")), "line %d", i);
    }
    rig_free(first->rig);
    rig_free(second->rig);
}

Test(linux_supervisor, the_seed_decides_the_cxx_random_device)
{
    long draws[3];
    for (int i = 0; i < 3; i++) {
        struct rig_machine *machine = &rig_new((struct linux_options){.seed = i / 2})->machines[1];
        rig_spawn(machine, GUEST "_random_device", "guest");
        support_finish(machine);
        draws[i] = atol(machine->output.data);
        rig_free(machine->rig);
    }
    cr_assert(draws[0] == draws[1] && draws[0] != draws[2]);
}

Test(linux_supervisor, a_spin_loop_is_left_repeatably)
{
    struct rig_machine *first = completed(1, "guest spin");
    cr_assert_gt(linux_kernel_usage(first->kernel).spin_count, 0);
    for (int i = 0; i < 3; i++) {
        struct rig_machine *again = completed(1, "guest spin");
        cr_assert_eq(rig_digest(first->rig), rig_digest(again->rig));
        rig_free(again->rig);
    }
    rig_free(first->rig);
}

Test(linux_supervisor, counting_in_memory_is_no_spin_loop)
{
    struct rig_machine *machine = completed(1, "guest count_in_memory 10000000");
    cr_assert_eq(linux_kernel_usage(machine->kernel).spin_count, 0);
    rig_free(machine->rig);
}

Test(linux_supervisor, an_endless_loop_abandons_the_run)
{
    static const char *const lines[] = {"guest spin forever", "guest count_in_memory 0"};
    for (int i = 0; i < (support_is_deep() ? 2 : 1); i++) {
        struct rig_machine *machine = support_start(1, lines[i]);
        cr_assert_not(rig_run(machine->rig, &machine->has_exited, 5 * RIG_SECOND));
        cr_assert(strstr(machine->rig->abandoned, "/bin/guest spins"));
        rig_free(machine->rig);
    }
}

Test(linux_supervisor, unsupported_requests_are_listed_once)
{
    struct rig_machine *machine = support_start(1, "guest unsupported");
    linux_kernel_mount(machine->kernel, "/mounted/guest", GUEST, false);
    support_finish(machine);
    cr_assert_str_eq(linux_kernel_unsupported(machine->kernel, 0), "fanotify_init");
    cr_assert_str_eq(linux_kernel_unsupported(machine->kernel, 1), "system call 9999");
    cr_assert_str_eq(linux_kernel_unsupported(machine->kernel, 2),
                     "execve of /mounted/guest, which is not an allowed program");
    cr_assert_str_eq(linux_kernel_unsupported(machine->kernel, 3), "/proc/PID/pagemap");
    cr_assert_str_eq(linux_kernel_unsupported(machine->kernel, 4), "/sys/class/block/vda/size");
    cr_assert_null(linux_kernel_unsupported(machine->kernel, 5));
    rig_free(machine->rig);
}

Test(linux_supervisor, mounts_are_read_only_and_closed, .init = support_enter_folder,
     .fini = support_leave_folder)
{
    cr_assert(mkdir("inside", 0700) == 0 && symlink("../outside", "inside/link") == 0);
    support_write("inside/file", "abc", 3);
    support_write("outside", "abc", 3);
    struct rig_machine *machine = support_start(1, "guest mounts");
    linux_kernel_mount(machine->kernel, "/mounted", "inside", false);
    support_finish(machine);
    static const char *const results[] = {"= 3", "EROFS", "EROFS", "EROFS", "ENOENT", "ENOENT", "= 4"};
    char *rest = machine->output.data;
    for (int i = 0; i < 7; i++) {
        cr_assert(strstr(strsep(&rest, "\n"), results[i]), "line %d", i);
    }
    cr_assert_neq(access("inside/new", F_OK), 0);
    rig_free(machine->rig);
}

Test(linux_supervisor, exits_are_reported_and_a_pause_defers_signals)
{
    struct rig_machine *machine = support_start(1, "guest crash");
    cr_assert(rig_run(machine->rig, &machine->has_exited, RIG_SECOND));
    cr_assert_eq(machine->status, 128 + SIGILL);
    int pid = rig_spawn(machine, GUEST, "guest idle");
    rig_run(machine->rig, NULL, RIG_SECOND);
    linux_kernel_pause(machine->kernel, true);
    cr_assert(linux_kernel_signal(machine->kernel, pid, SIGTERM));
    cr_assert_not(rig_run(machine->rig, &machine->has_exited, RIG_SECOND));
    linux_kernel_pause(machine->kernel, false);
    cr_assert(rig_run(machine->rig, &machine->has_exited, RIG_MS));
    cr_assert_eq(machine->status, 128 + SIGTERM);
    cr_assert_not(linux_kernel_signal(machine->kernel, pid, SIGTERM));
    rig_free(machine->rig);
    cr_assert_eq(waitpid(-1, NULL, WNOHANG), -1, "a host process is left");
}

Test(linux_supervisor, a_wall_clock_jump_moves_absolute_deadlines)
{
    struct rig_machine *machine = support_start(1, "guest sleep_by_wall_clock");
    rig_run(machine->rig, NULL, RIG_SECOND);
    machine->wall_jump_ns = 60 * RIG_SECOND;
    linux_kernel_clock_changed(machine->kernel);
    support_finish(machine);
    cr_assert_eq(machine->rig->now_ns / RIG_MS, 40000);
    rig_free(machine->rig);
}

Test(linux_supervisor, a_clock_step_and_a_pause_interrupt_the_calls_that_linux_does)
{
    struct rig_machine *machine = support_start(1, "guest wait_across_step");
    rig_run(machine->rig, NULL, RIG_SECOND);
    machine->wall_jump_ns = -(int64_t)RIG_SECOND;
    linux_kernel_clock_changed(machine->kernel);
    for (int i = 0; i < 4; i++) {
        rig_run(machine->rig, NULL, 100 * RIG_MS);
        linux_kernel_pause(machine->kernel, i % 2 == 0);
    }
    support_finish(machine);
    cr_assert_str_eq(machine->output.data, "read = -1 ECANCELED\nepoll_wait = -1 EINTR\npoll = 0 \n");
    rig_free(machine->rig);
}

Test(linux_supervisor, the_monotonic_clock_restarts_at_boot)
{
    struct rig_machine *machine = completed(1, "guest uptime");
    cr_assert_eq(atoi(machine->output.data), 1000);
    rig_run(machine->rig, NULL, 100 * RIG_SECOND);
    rig_power_cycle(machine);
    rig_spawn(machine, GUEST, "guest uptime");
    support_finish(machine);
    cr_assert(atoi(machine->output.data) >= 2 && atoi(machine->output.data) <= 30, "%s",
              machine->output.data);
    rig_free(machine->rig);
}

Test(linux_supervisor, a_slow_processor_takes_its_cost_per_call)
{
    struct rig_machine *machine = support_start(1, "guest identity");
    linux_kernel_set_call_cost(machine->kernel, RIG_MS);
    support_finish(machine);
    cr_assert_geq(machine->rig->now_ns / RIG_MS + 1, linux_kernel_usage(machine->kernel).call_count);
    rig_free(machine->rig);
}

Test(linux_supervisor, no_process_outlives_a_killed_supervisor, .timeout = 120)
{
    cr_assert_eq(prctl(PR_SET_CHILD_SUBREAPER, 1), 0);
    if (fork() == 0) {
        struct rig *rig = rig_new((struct linux_options){0});
        rig_spawn(&rig->machines[1], GUEST, "guest idle");
        rig_run(rig, NULL, RIG_SECOND);
        raise(SIGKILL);
    }
    int count = 0;
    for (int status; wait(&status) > 0; count++) {
        cr_assert_eq(status, SIGKILL);
    }
    cr_assert_eq(count, 3);
}

Test(linux_supervisor, a_forbidding_host_is_explained)
{
    if (fork() == 0) {
        struct linux_error error;
        scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);
        seccomp_rule_add(filter, SCMP_ACT_ERRNO(EPERM), SCMP_SYS(ptrace), 0);
        _exit(seccomp_load(filter) || linux_check_host(&error) || !strstr(error.text, "ptrace") ||
              !strstr(error.text, "--cap-add"));
    }
    int status;
    cr_assert(wait(&status) > 0 && status == 0);
}

static void expect_refusal(const char *path, const char *reason)
{
    struct linux_error error;
    cr_assert_not(linux_check_program(path, &error));
    cr_assert(strstr(error.text, path) && strstr(error.text, reason), "%s", error.text);
}

Test(linux_supervisor, unusable_programs_are_explained, .init = support_enter_folder,
     .fini = support_leave_folder)
{
    static uint8_t bytes[1 << 22];
    FILE *file = fopen(GUEST, "rb");
    size_t size = fread(bytes, 1, sizeof bytes, file);
    fclose(file);
    expect_refusal("missing", "No such file");
    expect_refusal(".", "not a regular file");
    support_write("p", "#!/bin/sh\n", 10);
    expect_refusal("p", "this script");
    support_write("p", bytes, 2000);
    expect_refusal("p", "truncated");
    support_write("p", bytes, size);
    expect_refusal("p", "chmod +x");
    bytes[offsetof(Elf64_Ehdr, e_machine)] = EM_AARCH64;
    support_write("p", bytes, size);
    expect_refusal("p", "another architecture");
    bytes[offsetof(Elf64_Ehdr, e_machine)] = EM_X86_64;
    struct sim_random random;
    sim_random_init(&random, 1, 0, 0, SIM_FOR_WORLD);
    for (int i = 0; i < 200; i++) {
        uint64_t at = sim_random_below(&random, 1000);
        bytes[at] ^= 0xff;
        support_write("p", bytes, size);
        expect_refusal("p", "; ");
        bytes[at] ^= 0xff;
    }
}
