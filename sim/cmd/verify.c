/* Reruns a bundle's commands on its scripts in a temporary folder, and compares the results. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700 /* realpath */
#include "reports/bundle.h"
#include "reports/bundle_files.h"
#include "reports/origin.h"
#include "sim/base/memory.h"
#include "sim/campaign/text.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/folder.h"
#include "sim/cmd/pack.h"
#include "sim/cmd/plan.h"
#include "sim/servers/image/folder_archive.h"

#include <dirent.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

struct verify {
    struct cmd_plan plan; /* Holds the programs that the user named. */
    const char *sample;   /* Such as "1/20"; NULL for all runs. */
    const char *jobs;
    char temporary[CMD_PATH_MAX];
    char bundle[CMD_PATH_MAX]; /* The unpacked bundle. */
    char again[CMD_PATH_MAX];  /* The output of the rerun. */
    char earlier_db[CMD_PATH_MAX + 16];
    char again_db[CMD_PATH_MAX + 16];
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

static void add_output(const struct verify *verify, struct report_command *command)
{
    if (report_command_is_fuzz(command)) {
        add_option(command, "--db", verify->again_db);
    } else {
        add_option(command, "-o", verify->again);
        cmd_verify_add_word(command, "--tables");
    }
    add_option(command, "--shard", verify->sample);
    add_option(command, "--jobs", verify->jobs);
    cmd_verify_add_word(command, "-q");
}

static int run_again(const struct verify *verify, const struct report_command *command, bool shows_errors)
{
    char scripts[CMD_PATH_MAX];
    (void)snprintf(scripts, sizeof scripts, "%.4000s/scripts", verify->bundle);
    return cmd_pack_run(scripts, (int)command->count, command->words, shows_errors);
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

static int print_result(const struct verify *verify, const struct report_match *match, bool has_tables,
                        unsigned tables)
{
    printf("%" PRIu64 " of %" PRIu64 " runs were repeated: %" PRIu64 " matched", match->again, match->all,
           match->same);
    if (match->same < match->again) {
        printf(", %" PRIu64 " did not", match->again - match->same);
    }
    printf("%s\n", has_tables && tables == 0 ? "; all tables matched" : "");
    if (match->again == 0 || (!verify->sample && match->again < match->all)) {
        fprintf(stderr, "faultline verify: some runs%s could not be repeated\n",
                verify->sample ? " of the sample" : "");
        return match->same < match->again ? CMD_VIOLATED : CMD_UNJUDGED;
    }
    return match->same < match->again || tables > 0 ? CMD_VIOLATED : CMD_HELD;
}

static bool has_other_patch(const char *db_path)
{
    return report_bundle_variant(db_path) != report_variant();
}

static void print_builds(const char *db_path)
{
    char *made = report_bundle_made(db_path);
    printf("the bundle was made by %s\nthis is ", made);
    report_origin_print(stdout);
    printf("\n");
    free(made);

    if (has_other_patch(db_path)) {
        printf("the patches of the two builds differ; ");
        report_bundle_print_source(db_path, stdout);
    }
}

/* Each command continues the folder of the one before. Returns false if they could not run. */
static bool repeat_sweep(const struct verify *verify, struct report_command *commands, size_t count,
                         struct report_match *match, char error[REPORT_TEXT_MAX])
{
    for (size_t i = 0; i < count; i++) {
        add_output(verify, &commands[i]);
        if (run_again(verify, &commands[i], true) == CMD_WRONG) {
            return false;
        }
    }
    return report_bundle_compare(verify->earlier_db, verify->again_db, match, stdout, error);
}

/* Each command runs one scenario, which need not use every --param. So its stored runs count, and not its status, and its
 * messages are shown only if it has stored none. */
static bool repeat_fuzz(const struct verify *verify, struct report_command *commands, size_t count,
                        struct report_match *match, char error[REPORT_TEXT_MAX])
{
    (void)mkdir(verify->again, 0777);
    for (size_t i = 0; i < count; i++) {
        struct report_match own = {0};
        (void)remove(verify->again_db);
        add_output(verify, &commands[i]);
        (void)run_again(verify, &commands[i], false);
        if (access(verify->again_db, F_OK) != 0) {
            (void)run_again(verify, &commands[i], true); /* The rerun prints the refusal. */
            return false;
        }
        if (!report_bundle_compare(verify->earlier_db, verify->again_db, &own, stdout, error)) {
            return false;
        }
        *match = (struct report_match){own.all, match->again + own.again, match->same + own.same};
    }
    return true;
}

static int run_all(struct verify *verify, const char *path)
{
    char error[REPORT_TEXT_MAX] = "";
    const char *earlier = verify->earlier_db;
    size_t count = 0;
    (void)snprintf(verify->earlier_db, sizeof verify->earlier_db, "%s/results.db", verify->bundle);
    (void)snprintf(verify->again_db, sizeof verify->again_db, "%s/results.db", verify->again);
    struct report_command *commands = report_commands_of(earlier, &count, error);
    if (!commands) {
        fprintf(stderr, "faultline verify: %s: %s\n", path, error);
        return CMD_WRONG;
    }

    bool is_fuzz = report_command_is_fuzz(&commands[count - 1]);
    if (is_fuzz) {
        struct report_command *stored = commands;
        size_t stored_count = count;
        commands = report_fuzz_reruns(earlier, &stored[stored_count - 1], &count);
        report_commands_free(stored, stored_count);
    }

    struct report_command *checked = sim_allocate((count + 1) * sizeof *checked);
    bool is_safe = true;
    for (size_t i = 0; i < count && is_safe; i++) {
        is_safe = cmd_verify_command(&commands[i], &verify->plan.options, &checked[i]);
    }
    cmd_folder_trust_runs();
    struct report_match match = {0};
    bool has_run = is_safe && (is_fuzz ? repeat_fuzz : repeat_sweep)(verify, checked, count, &match, error);
    report_commands_free(checked, count);
    report_commands_free(commands, count);
    if (!is_safe) {
        return CMD_WRONG;
    }
    if (!has_run) {
        fprintf(stderr, "faultline verify: %s: could not be rerun%s%s\n", path, error[0] ? ": " : "", error);
        if (has_other_patch(earlier)) { /* The scripts may use an option that the patch adds. */
            print_builds(earlier);
        }
        return CMD_UNJUDGED;
    }

    bool compares_tables = !verify->sample && !is_fuzz;
    int status = print_result(verify, &match, compares_tables, compares_tables ? compare_tables(verify) : 0);
    if (status == CMD_VIOLATED || (status != CMD_HELD && has_other_patch(earlier))) {
        print_builds(earlier);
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

int cmd_verify(struct cmd_line *line)
{
    if (line->word_count != 1 || line->words[0][0] == '\0') {
        fprintf(stderr, "faultline verify: found %s, expected one BUNDLE\n",
                line->word_count > 1 ? "several" : "none");
        return CMD_WRONG;
    }

    struct verify *verify = sim_allocate(sizeof *verify);
    verify->sample = cmd_text(line, OPTION_SAMPLE);
    verify->jobs = cmd_text(line, OPTION_JOBS);
    int status = cmd_plan_read(&verify->plan, &line->command, NULL) ? verify_bundle(verify, line->words[0])
                                                                    : CMD_WRONG;
    free(verify);
    return status;
}
