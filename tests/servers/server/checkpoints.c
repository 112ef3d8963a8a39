/* checkpoints SERVER BINARY PROGRAM FILE BRANCH_MS…: a continuation from a checkpoint has the digest of the same run
 * from the start. Prints how many continued from one. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/workers/watchdog.h"
#include "sim/explain/branches.h"
#include "sim/servers/drivers/drivers.h"
#include "sim/servers/server/server.h"
#include "sim/world/target/target.h"

#include <stdio.h>
#include <stdlib.h>

enum { COUNT = 3 };

/* The first two run in copies; the last shows that they have left the original as it was. */
static bool compare(const struct script_file *file, uint64_t branch_ns)
{
    struct script_worlds *worlds = NULL;
    struct script_variation variation = {.branch_ns = branch_ns};
    const struct script_run_options options = {.seed = 1,
                                               .steps = &campaign_worker_steps,
                                               .variation = &variation};
    struct explain_branch shared[COUNT];
    bool is_same = true;
    int copies = 0;
    explain_branches_run(file, 0, &options, &worlds, shared, COUNT);
    for (uint32_t i = 0; i < COUNT; i++) {
        struct explain_branch alone;
        variation.branch_seed = i;
        explain_branches_run(file, 0, &options, &worlds, &alone, 1);
        printf("branch seed %u: %s, from the start %s\n", i, shared[i].digest, alone.digest);
        is_same = is_same && alone.verdict == SCRIPT_HELD && strcmp(alone.digest, shared[i].digest) == 0;
        copies += shared[i].is_copy;
    }
    campaign_watch_end();
    script_worlds_free(worlds);
    printf("%d copies\n", copies);
    return is_same && strcmp(shared[0].digest, shared[1].digest) != 0;
}

int main(int count, char **words)
{
    char error[SERVER_ERROR_MAX + SCRIPT_TEXT_MAX] = "found too few arguments";
    const struct server_options options = {.name = count > 5 ? words[1] : NULL,
                                           .binaries = (const char *[]){count > 5 ? words[2] : NULL},
                                           .binary_count = 1,
                                           .programs = (const char *[]){count > 5 ? words[3] : NULL},
                                           .program_count = 1};
    struct sim_target *target = options.name ? server_open(&driver_products, &options, error) : NULL;
    struct script_file *file = target ? script_open_for(target, words[4], NULL, 0, error) : NULL;
    bool is_good = file != NULL;
    if (!file) {
        puts(error);
    }
    campaign_watch_init(&(struct campaign_watch){.may_wait = true});
    for (int i = 5; is_good && i < count; i++) {
        is_good = compare(file, strtoull(words[i], NULL, 10) * 1000000);
    }
    script_close(file);
    if (target) {
        sim_target_close(target);
    }
    return is_good ? EXIT_SUCCESS : EXIT_FAILURE;
}
