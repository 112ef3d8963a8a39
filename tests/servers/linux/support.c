/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/support.h"

#include <criterion/hooks.h>
#include <ftw.h>

static char folder[] = "/tmp/faultline-linux-XXXXXX";

ReportHook(PRE_ALL)(struct criterion_test_set *tests)
{
    struct linux_error error;
    (void)tests;
    if (!linux_check_host(&error) && strstr(error.text, "this host")) {
        printf("skipped: %s\n", error.text);
        exit(77);
    }
}

struct rig_machine *support_start(uint64_t seed, const char *line)
{
    struct rig *rig = rig_new((struct linux_options){.seed = seed});
    cr_assert(rig_spawn(&rig->machines[1], GUEST, line), "%s", rig->abandoned);
    return &rig->machines[1];
}

void support_finish(struct rig_machine *machine)
{
    cr_assert(rig_run(machine->rig, &machine->has_exited, 100 * RIG_SECOND), "no exit: %s\n%s",
              machine->rig->abandoned, machine->output.data);
    cr_assert_eq(machine->status, 0, "status %d\n%s", machine->status, machine->output.data);
}

void support_enter_folder(void)
{
    cr_assert(mkdtemp(folder) && chdir(folder) == 0);
}

static int remove_entry(const char *path, const struct stat *status, int kind, struct FTW *place)
{
    (void)status;
    (void)kind;
    (void)place;
    return remove(path);
}

void support_leave_folder(void)
{
    nftw(folder, remove_entry, 8, FTW_DEPTH | FTW_PHYS);
}

void support_write(const char *path, const void *bytes, size_t size)
{
    FILE *file = fopen(path, "wb");
    cr_assert(file && fwrite(bytes, 1, size, file) == size && fclose(file) == 0);
}

bool support_is_deep(void)
{
    const char *value = getenv("FAULTLINE_DEEP");
    return value && strcmp(value, "1") == 0;
}
