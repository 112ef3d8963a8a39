/* Reruns a bundle's commands on its scripts in a temporary folder, and compares the results. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700 /* realpath */
#include "reports/bundle.h"
#include "reports/origin.h"
#include "sim/campaign/arguments.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/text.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/pack.h"
#include "sim/cmd/plan.h"
#include "sim/cmd/usage.h"
#include "sim/cmd/verify_command.h"
#include "sim/image/folder_archive.h"

#include <dirent.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

struct verify {
    struct cmd_plan plan; /* First, for the shared setters. Holds the programs that the user named. */
    const char *sample;   /* Such as "1/20"; NULL for all runs. */
    const char *jobs;
    char temporary[CMD_PATH_MAX];
    char bundle[CMD_PATH_MAX]; /* The unpacked bundle. */
    char again[CMD_PATH_MAX];  /* The output of the rerun. */
};

static bool set_sample(void *target, const char *value)
{
    struct verify *verify = target;
    uint32_t number;
    uint32_t count;
    verify->sample = value;
    return campaign_text_shard(value, &number, &count);
}

static bool set_jobs(void *target, const char *value)
{
    struct verify *verify = target;
    uint64_t jobs = 0;
    verify->jobs = value;
    return campaign_text_u64(value, &jobs) && jobs > 0;
}

static const struct campaign_argument known[] = {
    {"--sample", "K/N", "rerun every N-th run, starting with the K-th, across all grid points (default: all)",
     set_sample, "a fraction such as 1/20"},
    {"--jobs", "N", "number of worker processes (default: available CPUs)", set_jobs, "a positive number"},
    {"--server", "NAME", "the server to run; required if the bundle was made with --server",
     cmd_plan_set_server, "a server's name"},
    {"--cluster", "FILE", "the bundle's description, beside the files that it names", cmd_plan_set_cluster,
     "one file"},
    CMD_PLAN_IMAGE,
    CMD_PLAN_SERVER_CONFIG,
    {"--server-binary", "[NAME=]PATH", "the server's binary", cmd_plan_set_server_binary,
     "a path or NAME=PATH"},
    CMD_PLAN_BASE_BINARY,
    {"--program", "[NAME=]PROGRAM", "a program of the bundle's applications", cmd_plan_set_program,
     "a name, a path or NAME=PATH"},
    CMD_PLAN_APP_IMAGE,
    {"--mount", "/PATH=FOLDER", "a folder of the bundle's applications", cmd_plan_set_mount, "/PATH=FOLDER"},
    {"--deployment", "FILE", "the bundle's Compose file or manifest", cmd_plan_set_compose, "a file"},
    {"--compose", "FILE", "the same as --deployment", cmd_plan_set_compose, "a file"},
    {"--images", "PATH", "the images of that file; repeatable", cmd_plan_set_images, "a file or folder"},
    {"--allow-bind", "FOLDER", "a folder that it may read; repeatable", cmd_plan_set_allow_bind, "a folder"},
    {"--core", "FILE|exec:COMMAND", "the external core to run; required if the bundle was made with --core",
     cmd_plan_set_core, "a shared object or exec:COMMAND"},
};

/* Unpacks the bundle and verifies its checksums. Prints the error and returns false on failure. */
static bool open_bundle(struct verify *verify, const char *path)
{
    char error[REPORT_TEXT_MAX];
    struct stat facts;
    if (stat(path, &facts) != 0) {
        fprintf(stderr, "faultline verify: %s: found no such file, expected a bundle\n", path);
        return false;
    }
    (void)snprintf(verify->bundle, sizeof verify->bundle, "%.4000s/bundle", verify->temporary);
    (void)snprintf(verify->again, sizeof verify->again, "%.4000s/again", verify->temporary);
    if (S_ISDIR(facts.st_mode)) {
        if (!realpath(path, verify->bundle)) {
            return false;
        }
    } else if (mkdir(verify->bundle, 0777) != 0 || !image_folder_unpack(path, verify->bundle)) {
        fprintf(stderr, "faultline verify: %s: found no readable archive, expected a bundle\n", path);
        return false;
    }
    if (!report_bundle_is_whole(verify->bundle, error)) {
        fprintf(stderr, "faultline verify: %s: %s\n", path, error);
        return false;
    }
    return true;
}

static void add_option(struct report_command *command, const char *option, const char *value)
{
    if (value) {
        cmd_verify_add_word(command, option);
        cmd_verify_add_word(command, value);
    }
}

static int run_again(const struct verify *verify, struct report_command *command)
{
    char scripts[CMD_PATH_MAX];
    add_option(command, "-o", verify->again);
    add_option(command, "--shard", verify->sample);
    add_option(command, "--jobs", verify->jobs);
    cmd_verify_add_word(command, "--tables");
    cmd_verify_add_word(command, "-q");
    (void)snprintf(scripts, sizeof scripts, "%.4000s/scripts", verify->bundle);
    return cmd_pack_run(scripts, cmd_sweep, (int)command->count, command->words);
}

/* Compares the CSV tables byte by byte, and returns how many differ. */
static unsigned compare_tables(const struct verify *verify)
{
    unsigned differing = 0;
    DIR *list = opendir(verify->bundle);
    for (const struct dirent *entry = list ? readdir(list) : NULL; entry; entry = readdir(list)) {
        size_t size = strlen(entry->d_name);
        char earlier[2 * CMD_PATH_MAX];
        char again[2 * CMD_PATH_MAX];
        (void)snprintf(earlier, sizeof earlier, "%s/%s", verify->bundle, entry->d_name);
        (void)snprintf(again, sizeof again, "%s/%s", verify->again, entry->d_name);
        if (size > 4 && strcmp(entry->d_name + size - 4, ".csv") == 0 &&
            !report_bundle_is_same(earlier, again)) {
            printf("differs: %s\n", entry->d_name);
            differing++;
        }
    }
    if (list) {
        (void)closedir(list);
    }
    return differing;
}

static int print_result(const struct verify *verify, const struct report_match *match, unsigned tables)
{
    printf("%" PRIu64 " of %" PRIu64 " runs were repeated: %" PRIu64 " matched", match->again, match->all,
           match->same);
    if (match->same < match->again) {
        printf(", %" PRIu64 " did not", match->again - match->same);
    }
    printf("%s\n", verify->sample ? "" : tables == 0 ? "; all tables matched" : "");
    if (match->again == 0 || (!verify->sample && match->again < match->all)) {
        fprintf(stderr, "faultline verify: some runs%s could not be repeated\n",
                verify->sample ? " of the sample" : "");
        return match->same < match->again ? CMD_VIOLATED : CMD_UNJUDGED;
    }
    return match->same < match->again || tables > 0 ? CMD_VIOLATED : CMD_HELD;
}

static int run_all(const struct verify *verify, const char *path)
{
    char error[REPORT_TEXT_MAX];
    char earlier[CMD_PATH_MAX + 16];
    char again[CMD_PATH_MAX + 16];
    size_t count = 0;
    (void)snprintf(earlier, sizeof earlier, "%s/results.db", verify->bundle);
    (void)snprintf(again, sizeof again, "%s/results.db", verify->again);
    struct report_command *commands = report_commands_of(earlier, &count, error);
    if (!commands) {
        fprintf(stderr, "faultline verify: %s: %s\n", path, error);
        return CMD_WRONG;
    }
    struct report_command *checked = campaign_alloc(count * sizeof *checked);
    bool is_safe = true;
    for (size_t i = 0; i < count && is_safe; i++) {
        is_safe = cmd_verify_command(&commands[i], &verify->plan.options, &checked[i]);
    }
    int status = is_safe ? CMD_HELD : CMD_WRONG;
    for (size_t i = 0; i < count && status != CMD_WRONG; i++) {
        status = run_again(verify, &checked[i]);
    }
    report_commands_free(checked, count);
    report_commands_free(commands, count);
    if (!is_safe) {
        return CMD_WRONG;
    }
    struct report_match match = {0};
    if (status == CMD_WRONG || !report_bundle_compare(earlier, again, &match, stdout, error)) {
        fprintf(stderr, "faultline verify: %s: could not be rerun%s%s\n", path,
                status == CMD_WRONG ? "" : ": ", status == CMD_WRONG ? "" : error);
        return CMD_UNJUDGED;
    }
    status = print_result(verify, &match, verify->sample ? 0 : compare_tables(verify));
    if (status == CMD_VIOLATED) {
        char *made = report_bundle_made(earlier);
        printf("the bundle was made by %s\nthis is ", made);
        report_origin_print(stdout);
        printf("\n");
        free(made);
    }
    return status;
}

static int verify_bundle(struct verify *verify, const char *path)
{
    if (!cmd_pack_folder(verify->temporary)) {
        fprintf(stderr, "faultline verify: cannot create a temporary folder in $TMPDIR or /tmp\n");
        return CMD_UNJUDGED;
    }
    int status = open_bundle(verify, path) ? run_all(verify, path) : CMD_WRONG;
    cmd_pack_remove(verify->temporary);
    return status;
}

int cmd_verify(int argc, char **argv)
{
    struct verify *verify = campaign_alloc(sizeof *verify);
    struct campaign_arguments arguments = {.command = "verify",
                                           .usage = "BUNDLE [options]",
                                           .known = known,
                                           .known_count = sizeof known / sizeof known[0],
                                           .target = verify};
    int status = CMD_WRONG;
    if (!cmd_usage_read(&arguments, argc, argv, NULL)) {
        status = cmd_usage_status(&arguments);
    } else if (arguments.word_count != 1 || arguments.words[0][0] == '\0') {
        fprintf(stderr, "faultline verify: found %s, expected one BUNDLE\n",
                arguments.word_count > 1 ? "several" : "none");
    } else {
        status = verify_bundle(verify, arguments.words[0]);
    }
    free(arguments.words);
    free(verify);
    return status;
}
