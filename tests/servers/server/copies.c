/* copies DRIVER BINARY FILE [shrink|runs]: counts the copies of a simulation that a campaign, or shrink, makes; or how
 * often a failing seed runs. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _DEFAULT_SOURCE /* MAP_ANONYMOUS */
#include "sim/campaign/campaign.h"
#include "sim/check/signature.h"
#include "sim/explain/shrink/shrink.h"
#include "sim/servers/drivers/drivers.h"
#include "sim/servers/server/server.h"
#include "sim/world/target/target.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

static int (*real_fork)(void);
static unsigned *copy_count; /* Shared with the workers. */
static unsigned *run_count;
static bool kills_copies;

static int counting_fork(void)
{
    int side = real_fork();
    *copy_count += side == 0;
    if (side == 0 && kills_copies) {
        (void)raise(SIGKILL);
    }
    return side;
}

static bool run_campaign(const struct sim_target *target, const char *path, bool kills)
{
    const struct campaign_options options = {.plan = {.paths = &path, .path_count = 1, .target = target},
                                             .jobs = 1};
    struct campaign campaign;
    char error[SCRIPT_TEXT_MAX];
    *copy_count = 0;
    kills_copies = kills;
    if (!campaign_run(&campaign, &options, error)) {
        puts(error);
        return false;
    }
    printf("%s copies: %u made, %u runs held\n", kills ? "dying" : "living", *copy_count,
           (unsigned)(campaign.tallied - campaign.failures));
    campaign_release(&campaign);
    return true;
}

static bool run_shrink(const struct sim_target *target, const char *path)
{
    char error[SCRIPT_TEXT_MAX];
    struct script_file *file = script_open_for(target, path, NULL, 0, error);
    if (!file) {
        puts(error);
        return false;
    }
    const struct campaign_shrink_options options = {.file = file,
                                                    .scenario = script_get(file, 0),
                                                    .seed = 2,
                                                    .jobs = 1,
                                                    .limit_ns = UINT64_C(600000000000)};
    struct campaign_shrink shrink;
    campaign_shrink_init(&shrink, &options);
    bool is_shrunk = shrink.end == CAMPAIGN_SHRUNK;
    campaign_shrink_release(&shrink);
    script_close(file);
    return is_shrunk && *copy_count > 0;
}

/* Each run asks for its inputs when it ends. */
static char *counting_inputs(const struct sim_target *target, uint64_t scenario_hash)
{
    (void)target;
    (void)scenario_hash;
    ++*run_count;
    return NULL;
}

static bool count_runs(struct sim_target *target, const char *path, char *accepted)
{
    const struct check_known known = {.patterns = &accepted, .count = 1};
    const struct campaign_options options = {.plan = {.paths = &path, .path_count = 1, .target = target},
                                             .jobs = 1,
                                             .with_events = true};
    struct campaign campaign;
    char error[SCRIPT_TEXT_MAX];
    *run_count = 0;
    target->inputs = counting_inputs;
    target->choices.checks.known = &known;
    bool has_run = campaign_run(&campaign, &options, error);
    target->choices.checks.known = NULL;
    if (!has_run) {
        puts(error);
        return false;
    }

    const struct campaign_tally *tally = &campaign.tallies[0];
    unsigned timeline_count = 0;
    for (size_t i = 0; i < tally->failure_count; i++) {
        timeline_count += tally->failures[i].event_count > 0;
    }
    printf("%u known, %u timelines, %u runs\n", (unsigned)tally->known, timeline_count, *run_count);
    campaign_release(&campaign);
    return true;
}

int main(int count, char **words)
{
    char error[SERVER_ERROR_MAX] = "found too few arguments";
    const struct server_options options = {.name = count > 3 ? words[1] : NULL,
                                           .binaries = (const char *[]){count > 3 ? words[2] : NULL},
                                           .binary_count = 1};
    struct sim_target *target = options.name ? server_open(&driver_products, &options, error) : NULL;
    copy_count =
        mmap(NULL, 2 * sizeof *copy_count, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (!target || copy_count == MAP_FAILED) {
        puts(error);
        return EXIT_FAILURE;
    }
    real_fork = target->fork;
    target->fork = counting_fork;
    run_count = copy_count + 1;

    bool is_good = false;
    if (count == 4) {
        is_good = run_campaign(target, words[3], false) && run_campaign(target, words[3], true);
    } else if (strcmp(words[4], "runs") == 0) {
        is_good = count_runs(target, words[3], (char[]){"expect: *"}) &&
                  count_runs(target, words[3], (char[]){"history: *"});
    } else {
        is_good = run_shrink(target, words[3]);
    }
    sim_target_close(target);
    return is_good ? EXIT_SUCCESS : EXIT_FAILURE;
}
