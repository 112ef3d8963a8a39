/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/folder.h"

#include "reports/db/db.h"
#include "reports/report.h"
#include "sim/base/file_guard.h"
#include "sim/cmd/request.h"
#include "sim/cmd/sweep_files.h"
#include "sim/world/target/target.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PATH_BYTES = 4096 };

static bool trusts_runs;

/* Creates FOLDER/earlier/N with the first unused N. */
static bool make_archive_folder(const char *folder, char out[PATH_BYTES])
{
    (void)snprintf(out, PATH_BYTES, "%s/earlier", folder);
    bool exists = mkdir(out, 0777) == 0 || errno == EEXIST;
    for (unsigned number = 1; exists && number < 1000000; number++) {
        (void)snprintf(out, PATH_BYTES, "%s/earlier/%u", folder, number);
        if (mkdir(out, 0777) == 0) {
            return true;
        }
        exists = errno == EEXIST;
    }
    return false;
}

bool cmd_folder_is_output(const char *name)
{
    static const char *const endings[] = {".csv", ".gp", ".svg", ".pdf", ".png", ".origin.json"};
    size_t size = strlen(name);
    for (size_t i = 0; i < sizeof endings / sizeof endings[0]; i++) {
        size_t tail = strlen(endings[i]);
        if (size > tail && strcmp(name + size - tail, endings[i]) == 0) {
            return true;
        }
    }
    return strncmp(name, "results.db", 10) == 0;
}

/* Moves only the kinds of file that a sweep writes. */
static bool move_files(const char *folder, const char *archive)
{
    DIR *list = opendir(folder);
    bool is_good = list != NULL;
    for (const struct dirent *entry = list ? readdir(list) : NULL; entry && is_good; entry = readdir(list)) {
        char from[PATH_BYTES];
        char to[PATH_BYTES];
        struct stat found;
        int size = snprintf(from, sizeof from, "%s/%s", folder, entry->d_name);
        int size_to = snprintf(to, sizeof to, "%s/%s", archive, entry->d_name);
        is_good = size > 0 && size < PATH_BYTES && size_to > 0 && size_to < PATH_BYTES;
        if (is_good && cmd_folder_is_output(entry->d_name) && lstat(from, &found) == 0 &&
            S_ISREG(found.st_mode) && sim_guard_may_write(from)) {
            is_good = rename(from, to) == 0;
        }
    }
    if (list) {
        (void)closedir(list);
    }
    return is_good;
}

bool cmd_folder_knows_inputs(const struct campaign_plan *plan)
{
    const struct sim_target *target =
        sim_target_or_default(plan->file_count > 0 ? script_file_target(plan->files[0]) : NULL);
    bool is_emulated = sim_target_can(target, SIM_CAN_PROCESSES) && !sim_target_can(target, SIM_CAN_NATIVE);
    return is_emulated || sim_target_can(target, SIM_CAN_MODEL);
}

void cmd_folder_trust_runs(void)
{
    trusts_runs = true;
}

/* Returns NULL, and says why, unless the stored runs can be reused. */
static struct report_db *reopen(const char *path, const struct campaign_plan *plan,
                                const struct report_words *words, char why[REPORT_TEXT_MAX])
{
    if (report_db_has_other_build(path)) {
        (void)snprintf(why, REPORT_TEXT_MAX,
                       "the build of Faultline, which includes the built-in core, differs");
        return NULL;
    }

    /* A user who merges shards into the folder asks for those runs, as with --resume. */
    bool is_merged = report_db_has_fact(path, REPORT_FACT_SHARDED) && plan->shard_count <= 1;
    char *stale = cmd_sweep_files_find_stale(path, !is_merged);
    if (stale) {
        (void)snprintf(why, REPORT_TEXT_MAX, "%.300s has changed", stale);
        free(stale);
        return NULL;
    }

    if (trusts_runs || cmd_folder_knows_inputs(plan)) {
        (void)snprintf(why, REPORT_TEXT_MAX, "the scripts, options or programs differ");
        return report_db_grow(path, plan, words);
    }

    struct report_words stored = {0};
    bool is_same = is_merged && report_db_asked(path, &stored, why) &&
                   cmd_request_agrees(words, &stored, why) && cmd_request_agrees(&stored, words, why);
    report_words_release(&stored);
    (void)snprintf(why, REPORT_TEXT_MAX,
                   "this target may read what Faultline cannot see, so only --resume reuses runs");
    return is_same ? report_db_grow(path, plan, words) : NULL;
}

struct report_db *cmd_folder_db(const char *folder, const char *path, const struct campaign_plan *plan,
                                const struct report_words *words, bool *is_grown, char error[REPORT_TEXT_MAX])
{
    char archive[PATH_BYTES];
    char why[REPORT_TEXT_MAX];
    struct report_db *db = reopen(path, plan, words, why);
    *is_grown = db != NULL;
    if (db) {
        return db;
    }
    if (access(path, F_OK) == 0 || report_db_has_later(path)) {
        if (!make_archive_folder(folder, archive) || !move_files(folder, archive)) {
            (void)snprintf(error, REPORT_TEXT_MAX,
                           "%.300s: cannot move the previous results to the subfolder \"earlier\"", folder);
            return NULL;
        }
        fprintf(stderr, "faultline sweep: reused 0 runs: %s; moved another campaign's results to %s\n", why,
                archive);
    }
    return report_db_new(path, error);
}
