/* A run does not depend on the host's processor, kernel or container. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/support.h"

#include "sim/servers/linux/process/layout.h"

#include <asm/prctl.h>
#include <seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>

static const char *output_of(const char *line)
{
    static char text[4096];
    struct rig_machine *machine = support_start(1, line);
    support_finish(machine);
    snprintf(text, sizeof text, "%s", machine->output.data);
    rig_free(machine->rig);
    return text;
}

static uint64_t digest_of(const char *program, const char *line)
{
    struct rig *rig = rig_new((struct linux_options){.seed = 1});
    rig_spawn(&rig->machines[1], program, line);
    support_finish(&rig->machines[1]);
    uint64_t digest = rig_digest(rig);
    rig_free(rig);
    return digest;
}

/* With `option` not 0, only for that first argument. */
static void forbid(int call, int option)
{
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);
    seccomp_rule_add(filter, SCMP_ACT_ERRNO(EPERM), call, option != 0, SCMP_A0(SCMP_CMP_EQ, option, 0));
    cr_assert_eq(seccomp_load(filter), 0);
    seccomp_release(filter);
}

static void require_trap(void)
{
    if (syscall(SYS_arch_prctl, ARCH_SET_CPUID, 1) != 0) {
        cr_skip_test("skipped: this host cannot trap cpuid");
    }
}

Test(linux_host, cpuid_describes_one_processor)
{
    require_trap();
    cr_assert_str_eq(output_of("guest cpuid"),
                     "Faultline virtual processor, rdrand 0, processor 0, avx512 0, cache 8388608\n");
}

Test(linux_host, the_supervisor_can_still_execute_cpuid)
{
    struct rig_machine *machine = support_start(1, "guest idle");
    for (int i = 0; i < 3; i++) {
        unsigned leaf = 0;
        rig_run(machine->rig, NULL, RIG_SECOND);
        __asm__ volatile("cpuid" : "+a"(leaf) : : "ebx", "ecx", "edx");
        cr_assert_gt(leaf, 0);
    }
    rig_free(machine->rig);
}

static bool traps_rdtsc(void)
{
    int mode = 0;
    return prctl(PR_GET_TSC, &mode) == 0 && mode == PR_TSC_SIGSEGV;
}

Test(linux_host, the_supervisor_and_its_children_can_still_execute_rdtsc)
{
    struct rig_machine *machine = support_start(1, "guest idle");
    int status = 1;
    rig_run(machine->rig, NULL, RIG_SECOND);
    pid_t child = fork();
    if (child == 0) {
        execl("/bin/true", "true", (char *)NULL); /* The dynamic linker executes rdtsc. */
        _exit(1);
    }
    cr_assert_eq(waitpid(child, &status, 0), child);
    cr_assert_eq(status, 0);
    rig_run(machine->rig, NULL, RIG_SECOND);
    cr_assert_gt(__builtin_ia32_rdtsc(), 0);
    rig_run(machine->rig, NULL, RIG_SECOND);
    rig_free(machine->rig);
    cr_assert_not(traps_rdtsc());
}

Test(linux_host, a_host_without_the_trap_agrees)
{
    require_trap();
    uint64_t library = digest_of(GUEST, "guest library_variants");
    uint64_t random_device = digest_of(GUEST "_random_device", "guest");
    forbid(SCMP_SYS(arch_prctl), ARCH_SET_CPUID);
    cr_assert_null(strstr(output_of("guest cpuid"), "Faultline"));
    cr_assert_eq(digest_of(GUEST, "guest library_variants"), library);
    cr_assert_eq(digest_of(GUEST "_random_device", "guest"), random_device);
}

Test(linux_host, a_program_keeps_its_own_settings)
{
    const char *text = output_of("guest environment");
    cr_assert(strstr(text, "GODEBUG=netdns=go,cpu.all=off\n"), "%s", text);
    cr_assert_null(strstr(strstr(text, "hwcap_mask") + 1, "hwcap_mask"));
    cr_assert_null(strstr(text, "JAVA"));
}

Test(linux_host, addresses_are_fixed)
{
    cr_assert_str_eq(output_of("guest addresses"), "1024 6efffff 555555\n");
}

/* The threads of "spin" start with clone3, which the simulation refuses too. */
Test(linux_host, what_a_container_forbids_changes_no_run)
{
    uint64_t spin = digest_of(GUEST, "guest spin");
    uint64_t faults = digest_of(GUEST, "guest address_space");
    forbid(SCMP_SYS(personality), 0);
    forbid(SCMP_SYS(clone3), 0);
    forbid(SCMP_SYS(process_vm_readv), 0);
    forbid(SCMP_SYS(process_vm_writev), 0);
    cr_assert_eq(digest_of(GUEST, "guest spin"), spin);
    cr_assert_eq(digest_of(GUEST, "guest address_space"), faults);
}

enum { PAGE_COUNT = 48, FREE = -1 };

static uint64_t address_of(uint64_t page)
{
    return (UINT64_C(1) << 32) + page * PAGE_SIZE;
}

static void expect_same(const struct linux_layout *layout, const int twin[PAGE_COUNT], uint64_t wanted)
{
    uint64_t place = address_of(-wanted);
    uint32_t region_count = 0;
    for (uint64_t page = 0, run = wanted; page < PAGE_COUNT; page++) {
        const struct linux_region *region = linux_layout_find(layout, address_of(page));
        if ((region ? region->protection : FREE) != twin[page]) {
            cr_assert_fail("page %d", (int)page);
        }
        region_count += twin[page] != FREE && (page == 0 || twin[page - 1] != twin[page]);
        run = twin[page] == FREE ? run + 1 : 0;
        place = run >= wanted ? address_of(page + 1 - wanted) : place;
    }
    cr_assert_eq(layout->count, region_count);
    cr_assert_eq(linux_layout_place(layout, wanted * PAGE_SIZE, address_of(PAGE_COUNT)), place);
}

Test(linux_host, the_layout_agrees_with_a_table_of_pages)
{
    struct linux_layout layout = {0};
    struct sim_random random;
    int twin[PAGE_COUNT];
    memset(twin, FREE, sizeof twin);
    sim_random_init(&random, 1, 0, 0, SIM_FOR_WORLD);
    for (int i = 0; i < 3000; i++) {
        uint64_t start = sim_random_below(&random, PAGE_COUNT - 8);
        uint64_t end = start + sim_random_between(&random, 1, 8);
        int protection = sim_random_below(&random, 3);
        int action = sim_random_below(&random, 3);
        for (uint64_t page = start; page < end && (action < 2 || twin[page] != FREE); page++) {
            twin[page] = action == 0 ? FREE : protection;
        }
        if (action == 0) {
            linux_layout_remove(&layout, address_of(start), address_of(end));
        } else if (action == 1) {
            linux_layout_add(&layout, (struct linux_region){address_of(start), address_of(end), protection,
                                                            false, false});
        } else {
            linux_layout_protect(&layout, address_of(start), address_of(end), protection);
        }
        expect_same(&layout, twin, end - start);
    }
    linux_layout_release(&layout);
}
