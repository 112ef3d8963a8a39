/* without_servers FILE…: runs each scenario on one seed. This program links neither sim/servers nor sim/cmd. */
/* SPDX-License-Identifier: Apache-2.0 */
/* test: BUILD/tests/without_servers ROOT/scenarios/failures/follower.lua ROOT/scenarios/failures/leader.lua ROOT/scenarios/failures/majority.lua ROOT/scenarios/failures/partition.lua ROOT/scenarios/failures/bootstrap.lua */
#include "sim/script/script.h"
#include "sim/world/target/target.h"

#include <stdio.h>

static bool all_hold(const char *path, struct script_worlds **worlds)
{
    char error[SCRIPT_TEXT_MAX];
    struct script_file *file = script_open_for(&sim_target_builtin, path, NULL, 0, error);
    if (!file) {
        puts(error);
        return false;
    }

    bool has_held = script_count(file) > 0;
    for (uint32_t number = 0; number < script_count(file); number++) {
        struct script_outcome outcome;
        script_run(file, number, &(struct script_run_options){.seed = 1}, worlds, &outcome);
        if (outcome.verdict != SCRIPT_HELD) {
            printf("%s: \"%s\" did not hold: %s\n", path, script_get(file, number)->name, outcome.error);
            has_held = false;
        }
        script_outcome_release(&outcome);
    }
    script_close(file);
    return has_held;
}

int main(int argc, char **argv)
{
    struct script_worlds *worlds = NULL;
    bool has_held = argc > 1;
    for (int i = 1; i < argc; i++) {
        has_held &= all_hold(argv[i], &worlds);
    }
    script_worlds_free(worlds);
    return !has_held;
}
