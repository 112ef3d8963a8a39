/* The host's kernel is the oracle: each case prints the same results natively and simulated. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/support.h"

#include <asm/hwcap2.h>
#include <netinet/in.h>
#include <sys/auxv.h>

static const char *const cases[] = {
    "contents",       "names",        "attributes",    "locks",         "mappings",        "descriptors",
    "epoll",          "select",       "clocks",        "threads",       "processes",       "signals",
    "queued_signals", "long_paths",   "address_limit", "interruptions", "identity",        "connecting",
    "streams",        "datagrams",    "unix_names",    "rights",        "interfaces",      "aio",
    "aio_limit",      "nameless",     "timers",        "shared_memory", "hot_calls",       "segments",
    "semaphores",     "named_pipes",  "orphans",       "proc",          "settings",        "times",
    "inotify",        "holes",        "oddities",      "socket_limits", "address_space",   "option_values",
    "option_structs", "dual_stack",   "udp_control",   "udp_errors",    "multicast",       "credentials",
    "packet_streams", "socket_lists", "seccomp",       "notices",       "hot_descriptors", "hot_signals",
    "hot_stores",     "hot_threads",  "stopping",      "terminals"};

enum { CASE_COUNT = sizeof cases / sizeof cases[0] };

static const char *run_natively(const char *name)
{
    static char text[1 << 16];
    int ends[2];
    cr_assert(pipe(ends) == 0 && mkdir(name, 0700) == 0);
    pid_t pid = fork();
    if (pid == 0) {
        sigset_t none;
        sigemptyset(&none);
        sigprocmask(SIG_SETMASK, &none, NULL);
        umask(022);
        dup2(ends[1], 1);
        closefrom(3);
        _exit(chdir(name) || execl(GUEST, "guest", name, NULL));
    }
    close(ends[1]);
    FILE *from = fdopen(ends[0], "r");
    text[fread(text, 1, sizeof text - 1, from)] = '\0';
    fclose(from);
    int status;
    cr_assert(waitpid(pid, &status, 0) == pid && status == 0, "%s fails natively:\n%s", name, text);
    return text;
}

static struct rig_machine *simulate(const char *name, struct linux_options options,
                                    bool (*hook)(struct rig_machine *, const struct linux_call *))
{
    char line[64];
    snprintf(line, sizeof line, "guest %s", name);
    struct rig_machine *machine = &rig_new(options)->machines[1];
    machine->rig->hook = hook;
    linux_kernel_hook_calls(machine->kernel, hook != NULL);
    linux_kernel_set_thread_delays(machine->kernel, options.seed % 2 == 0 ? 100000 : 0, RIG_MS);
    rig_spawn(machine, GUEST, line);
    support_finish(machine);
    const char *unsupported = linux_kernel_unsupported(machine->kernel, 0);
    cr_expect_null(unsupported, "%s: %s", name, unsupported);
    return machine;
}

static void expect_same_lines(const char *name, const char *native, const char *simulated)
{
    for (int line = 1; *native != '\0' || *simulated != '\0'; line++) {
        int a = strcspn(native, "\n");
        int b = strcspn(simulated, "\n");
        if (a != b || memcmp(native, simulated, a) != 0) {
            cr_expect_fail("%s, line %d:\nnative    %.*s\nsimulated %.*s", name, line, a, native, b,
                           simulated);
        }
        native += a + (native[a] != '\0');
        simulated += b + (simulated[b] != '\0');
    }
}

/* Containers often have no IPv6, not even on lo. */
static bool host_can_run(const char *name)
{
    int fd = socket(AF_INET6, SOCK_DGRAM, 0);
    struct sockaddr_in6 address = {.sin6_family = AF_INET6, .sin6_addr = IN6ADDR_LOOPBACK_INIT};
    bool has_ipv6 = bind(fd, (struct sockaddr *)&address, sizeof address) == 0;
    close(fd);
    return has_ipv6 || !strstr("option_values dual_stack udp_control udp_errors socket_lists", name);
}

Test(linux_calls, agree_with_the_host, .init = support_enter_folder, .fini = support_leave_folder)
{
    for (int i = 0; i < CASE_COUNT; i++) {
        if (!host_can_run(cases[i])) {
            cr_log_warn("%s is not compared: the host has no IPv6", cases[i]);
            continue;
        }
        const char *native = run_natively(cases[i]);
        cr_assert_str_not_empty(native);
        for (uint64_t seed = 1; seed <= (support_is_deep() ? 20 : 2); seed++) {
            struct rig_machine *machine = simulate(cases[i], (struct linux_options){.seed = seed}, NULL);
            expect_same_lines(cases[i], native, machine->output.data);
            rig_free(machine->rig);
        }
    }
}

static const char *unseen[] = {
#define LINUX_CALL(name, subject) #name,
#define LINUX_LIKE(name, subject, handler) #name,
#define LINUX_FIXED(name, subject, result)
#include "sim/servers/linux/calls.def"
};

static bool tick_off(struct rig_machine *machine, const struct linux_call *call)
{
    (void)machine;
    for (size_t i = 0; i < sizeof unseen / sizeof unseen[0]; i++) {
        unseen[i] = unseen[i] && strcmp(unseen[i], call->name) == 0 ? NULL : unseen[i];
    }
    return false;
}

Test(linux_calls, cases_cover_every_handler)
{
    for (int i = 0; i < CASE_COUNT; i++) {
        rig_free(simulate(cases[i], (struct linux_options){.seed = 1}, tick_off)->rig);
    }
    /* Natively, sync would flush all of the host's disks; test_storage.c checks its effect. */
    rig_free(simulate("persist sync", (struct linux_options){.seed = 1}, tick_off)->rig);
    for (size_t i = 0; i < sizeof unseen / sizeof unseen[0]; i++) {
        cr_expect_null(unseen[i], "no case calls %s", unseen[i]);
    }
}

Test(linux_calls, digest_depends_on_neither_hook_nor_fast_path)
{
    for (int i = 0; i < CASE_COUNT; i++) {
        struct rig *fast = simulate(cases[i], (struct linux_options){.seed = 4}, NULL)->rig;
        struct rig *slow =
            simulate(cases[i], (struct linux_options){.seed = 4, .is_ptrace_only = true}, tick_off)->rig;
        cr_expect_eq(rig_digest(fast), rig_digest(slow), "%s", cases[i]);
        rig_free(fast);
        rig_free(slow);
    }
}

Test(linux_calls, the_fast_path_is_taken_where_the_host_allows)
{
    struct rig_machine *machine = simulate("hot_calls", (struct linux_options){.seed = 1}, NULL);
    struct linux_usage usage = linux_kernel_usage(machine->kernel);
    cr_assert_eq(usage.stop_count < usage.call_count, (getauxval(AT_HWCAP2) & HWCAP2_FSGSBASE) != 0);
    rig_free(machine->rig);
}

Test(linux_calls, random_arguments_are_survived_repeatably)
{
    for (uint64_t seed = 1; seed <= (support_is_deep() ? 20 : 1); seed++) {
        uint64_t digests[2];
        for (int i = 0; i < 2; i++) {
            struct rig_machine *machine = support_start(seed, "guest fuzz");
            support_finish(machine);
            cr_assert_gt(linux_kernel_usage(machine->kernel).call_count, 10000);
            digests[i] = rig_digest(machine->rig);
            rig_power_cycle(machine);
            rig_free(machine->rig);
        }
        cr_assert_eq(digests[0], digests[1], "seed %d", (int)seed);
    }
}
