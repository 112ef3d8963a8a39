/* A project has these campaigns, if it has what they need:
 *
 *     scenarios, regressions   those folders
 *     fuzz                     a server or a core
 *     failures                 a server
 *     cluster                  an edited cluster.lua
 *     nightly, nightly-fuzz    at night: `scenarios` and `fuzz` again, on the remembered runs and on fresh seeds
 *
 * By day, `scenarios` and `fuzz` repeat the remembered runs themselves. Only a night changes the memory, and with shards
 * only its merge: a branch's fix must not make the default branch forget its failure. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/db/db_request.h"
#include "sim/base/affixes.h"
#include "sim/base/memory.h"
#include "sim/campaign/files.h"
#include "sim/campaign/night/remembered.h"
#include "sim/campaign/plan.h"
#include "sim/campaign/print.h"
#include "sim/campaign/text.h"
#include "sim/campaign/turns.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/embedded.h"
#include "sim/cmd/find.h"
#include "sim/cmd/shard.h"

#include <assert.h>
#include <glob.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define PARTS_FOLDER "faultline-parts"
#define MEMORY_FOLDER "faultline-night"
#define IMAGE_FOLDER "faultline-report/image" /* job.sh packs it after a failure, and removes it. */
#define KNOWN_FILE "known.txt"
#define DESCRIPTION_FILE "cluster.lua"

enum { SEEDS_BETWEEN_NIGHTS = 10000, SEEDS_OF_NIGHT = 100, JOB_PATH_BYTES = 400 };

enum job_part { JOB_SCENARIOS, JOB_REGRESSIONS, JOB_FUZZ, JOB_FAILURES, JOB_CLUSTER, JOB_PART_COUNT };

static const struct {
    const char *name;
    const char *command;
    const char *path;       /* May be NULL. */
    const char *night_name; /* The name of the nightly campaign and its memory; may be NULL. */
} job_parts[JOB_PART_COUNT] = {
    [JOB_SCENARIOS] = {"scenarios", "run", "scenarios", "nightly"},
    [JOB_REGRESSIONS] = {"regressions", "run", "regressions", NULL},
    [JOB_FUZZ] = {"fuzz", "fuzz", NULL, "nightly-fuzz"},
    [JOB_FAILURES] = {"failures", "run", "servers/claims/modes.lua", NULL},
    [JOB_CLUSTER] = {"cluster", "run", NULL, NULL},
};

struct job {
    uint32_t shard, shard_count; /* 0 unless it is a shard. */
    bool merges;
    const char *without;
    bool is_night;
    uint64_t night;
    const char *command;  /* NULL unless the job has a single campaign. */
    struct cmd_line line; /* The options for each campaign. */
};

/* --- reading the job's own arguments --- */

/* Returns the value of an option in either spelling and moves past it, or NULL if the next word is not that option. */
static const char *take_value(const char *name, const char *const *arguments, uint32_t count, uint32_t *at)
{
    const char *rest = sim_after_prefix(arguments[*at], name);
    if (!rest || (rest[0] != '\0' && rest[0] != '=')) {
        return NULL;
    }

    ++*at;
    if (rest[0] == '=') {
        return rest + 1;
    }
    return *at < count ? arguments[(*at)++] : "";
}

static bool read_shard(struct job *job, const char *text)
{
    char error[CMD_SHARD_ERROR_MAX];
    (void)snprintf(error, sizeof error, "found \"%.100s\", expected I/N, with I from 1 to N", text);
    bool is_good = cmd_shard_is_auto(text) ? cmd_shard_auto(text, &job->shard, &job->shard_count, error)
                                           : campaign_text_shard(text, &job->shard, &job->shard_count);
    if (!is_good) {
        fprintf(stderr, "job.sh: --shard: %s\n", error);
    }
    return is_good;
}

static bool has_value(const char *variable, const char *value)
{
    const char *found = getenv(variable);
    return found && strcmp(found, value) == 0;
}

/* The number of the workflow's run chooses a night's seeds, so that repeating a job repeats its runs. */
static bool read_night(struct job *job)
{
    const char *variable = "FAULTLINE_NIGHT";
    if (has_value("GITHUB_EVENT_NAME", "schedule") || has_value("GITHUB_EVENT_NAME", "workflow_dispatch")) {
        variable = "GITHUB_RUN_NUMBER";
    } else if (has_value("CI_PIPELINE_SOURCE", "schedule")) {
        variable = "CI_PIPELINE_IID";
    }

    const char *text = getenv(variable);
    job->is_night = text && text[0] != '\0';
    if (job->is_night &&
        (!campaign_text_u64(text, &job->night) || job->night >= UINT64_MAX / SEEDS_BETWEEN_NIGHTS)) {
        fprintf(stderr, "job.sh: %s: found \"%s\", expected the night's number\n", variable, text);
        return false;
    }
    return true;
}

/* Prints an error unless each name in the list is that of a campaign. */
static bool check_part_names(const char *list)
{
    for (const char *at = list; *at != '\0'; at += *at == ',') {
        size_t size = strcspn(at, ",");
        bool is_known = false;
        for (enum job_part part = 0; part < JOB_PART_COUNT; part++) {
            is_known |= size == strlen(job_parts[part].name) && strncmp(at, job_parts[part].name, size) == 0;
        }

        if (!is_known) {
            fprintf(stderr, "job.sh: --without: found \"%.*s\", expected one of", (int)size, at);
            for (enum job_part part = 0; part < JOB_PART_COUNT; part++) {
                fprintf(stderr, " %s", job_parts[part].name);
            }
            fputc('\n', stderr);
            return false;
        }
        at += size;
    }
    return true;
}

static bool read_job(struct job *job, const char *const *arguments, uint32_t count)
{
    uint32_t at = 0;
    while (at < count) {
        const char *value = NULL;
        if (strcmp(arguments[at], "--merge") == 0) {
            job->merges = true;
            at++;
        } else if ((value = take_value("--without", arguments, count, &at))) {
            job->without = value;
            if (value[0] == '\0' || value[0] == '-') { /* The option's last name has been deleted. */
                fprintf(stderr, "job.sh: --without: found \"%s\", expected names of campaigns\n", value);
                return false;
            }
            if (!check_part_names(value)) {
                return false;
            }
        } else if (!(value = take_value("--shard", arguments, count, &at))) {
            break;
        } else if (!read_shard(job, value)) {
            return false;
        }
    }
    if (job->merges) { /* The shards' files have all options. */
        return true;
    }

    static const char *const commands[] = {"run", "fuzz", "test"};
    for (size_t slot = 0; at < count && !job->command && slot < sizeof commands / sizeof commands[0];
         slot++) {
        if (strcmp(arguments[at], commands[slot]) == 0) {
            job->command = arguments[at++];
        }
    }
    if (!cmd_line_parse(&job->line, job->command ? job->command : "run", (int)(count - at),
                        (char *const *)(uintptr_t)(arguments + at))) {
        return false;
    }
    if (job->line.wants_help) { /* Each campaign would print its help, and pass. */
        fputs("job.sh: --help runs no campaign; see faultline help ci\n", stderr);
        return false;
    }
    return read_night(job);
}

/* --- what the project has --- */

static bool is_wanted(const struct job *job, const char *name)
{
    for (const char *at = job->without; at && *at != '\0'; at += *at == ',') {
        size_t size = strcspn(at, ",");
        if (size == strlen(name) && strncmp(at, name, size) == 0) {
            return false;
        }
        at += size;
    }
    return true;
}

/* A link that leads nowhere and an unreadable folder count, so that their campaign reports the error. */
static bool has_scenarios(const char *folder)
{
    struct stat facts;
    if (lstat(folder, &facts) != 0 || S_ISREG(facts.st_mode)) {
        return false;
    }

    struct campaign_files files;
    bool has_any = campaign_files_init(&files, &folder, 1) != NULL || files.count > 0;
    campaign_files_release(&files);
    return has_any;
}

/* The placeholder that `init` writes is none, even if a checkout has changed its line ends. */
static bool has_description(void)
{
    FILE *in = fopen(DESCRIPTION_FILE, "rb");
    if (!in) {
        return access(DESCRIPTION_FILE, F_OK) == 0;
    }

    struct base_bytes placeholder = cmd_embedded("init/cluster.lua");
    size_t at = 0;
    bool differs = false;
    for (int byte; !differs && (byte = fgetc(in)) != EOF;) {
        if (byte != '\r') {
            differs = at == placeholder.size || placeholder.data[at++] != byte;
        }
    }
    (void)fclose(in);
    return differs || at < placeholder.size;
}

static bool has_part(const struct job *job, enum job_part part)
{
    if (!is_wanted(job, job_parts[part].name)) {
        return false;
    }

    switch (part) {
    case JOB_SCENARIOS:
    case JOB_REGRESSIONS:
        return has_scenarios(job_parts[part].path);
    case JOB_FUZZ:
        return cmd_has(&job->line, OPTION_SERVER) || cmd_has(&job->line, OPTION_CORE);
    case JOB_FAILURES:
        return cmd_has(&job->line, OPTION_SERVER);
    case JOB_CLUSTER:
        return has_description();
    case JOB_PART_COUNT:
        break;
    }
    return false;
}

static enum job_part part_of(const struct script_scenario *scenario)
{
    if (sim_starts_with(scenario->file, "regressions/") || strstr(scenario->file, "./regressions/")) {
        return JOB_REGRESSIONS;
    }
    if (sim_ends_with(scenario->file, job_parts[JOB_FAILURES].path)) {
        return JOB_FAILURES;
    }
    bool is_shipped = scenario->file[0] == '/';
    return is_shipped && campaign_scenario_has_tag(scenario, "swarm") ? JOB_FUZZ : JOB_SCENARIOS;
}

/* A bit for each part that --against applies to. A campaign with none of the baseline's scenarios could compare nothing,
 * and would never pass. If that holds for all, each gets the option and says so. */
static uint32_t find_compared_parts(const struct job *job)
{
    char error[REPORT_TEXT_MAX];
    const char *path = cmd_text(&job->line, OPTION_AGAINST);
    struct report_loaded *baseline = path ? report_db_load(path, error) : NULL;
    uint32_t parts = 0;
    for (size_t slot = 0; baseline && slot < report_loaded_campaign(baseline)->tally_count; slot++) {
        parts |= 1U << part_of(report_loaded_campaign(baseline)->tallies[slot].scenario);
    }
    report_loaded_free(baseline);

    for (enum job_part part = 0; part < JOB_PART_COUNT; part++) {
        if ((parts >> part & 1) && has_part(job, part)) {
            return parts;
        }
    }
    return UINT32_MAX;
}

/* --- the memory --- */

/* Release 0.14.0 kept the results files of its last night, which a full disk could leave damaged. */
static void retry_old_results(struct campaign_command *command, const char *name)
{
    static const char *const endings[] = {".db", "-again-*.db"};
    for (size_t ending = 0; ending < sizeof endings / sizeof endings[0]; ending++) {
        char pattern[JOB_PATH_BYTES];
        (void)snprintf(pattern, sizeof pattern, MEMORY_FOLDER "/%s%s", name, endings[ending]);
        glob_t found = {0};
        (void)glob(pattern, 0, NULL, &found);
        for (size_t slot = 0; slot < found.gl_pathc; slot++) {
            char error[REPORT_TEXT_MAX];
            struct report_loaded *loaded = report_db_load(found.gl_pathv[slot], error);
            if (loaded) {
                campaign_command_add(command, OPTION_RETRY, found.gl_pathv[slot]);
            } else {
                fprintf(stderr, "job.sh: warning: %s\n", error);
            }
            report_loaded_free(loaded);
        }
        globfree(&found);
    }
}

static void add_memory(struct campaign_command *command, const char *name, bool changes_it)
{
    char path[JOB_PATH_BYTES];
    (void)snprintf(path, sizeof path, MEMORY_FOLDER "/%s.memory", name);
    bool exists = access(path, F_OK) == 0;
    if (!exists) {
        retry_old_results(command, name);
    }
    if (changes_it || exists) {
        campaign_command_add(command, changes_it ? OPTION_MEMORY : OPTION_RETRY, path);
    }
}

/* `fuzz` adds some scenarios only to a campaign of ten seeds or more, and a remembered run may belong to one of them.
 * Returns that number in place of a lower one if the memory has a run, and otherwise `seeds`. */
static const char *enough_seeds_for_memory(const char *seeds, const char *name)
{
    static_assert(CAMPAIGN_ADDING_SEEDS_MIN == 10, "the text below names this number");
    uint64_t count = 0;
    if (!seeds || !campaign_text_u64(seeds, &count) || count >= CAMPAIGN_ADDING_SEEDS_MIN) {
        return seeds;
    }

    char path[JOB_PATH_BYTES];
    char error[SCRIPT_TEXT_MAX];
    struct campaign_remembered_list list = {0};
    (void)snprintf(path, sizeof path, MEMORY_FOLDER "/%s.memory", name);
    bool has_runs = campaign_remembered_read(&list, path, error) && list.count > 0;
    campaign_remembered_release(&list);
    if (has_runs) {
        return "10";
    }
    return seeds;
}

/* --- the campaigns --- */

/* Releases the command. */
static void print_campaign(const char *name, struct campaign_command *command)
{
    fputs("    campaign ", stdout);
    campaign_print_quoted(stdout, name);
    printf(" %s", command->name);
    campaign_command_print_words(stdout, command);
    putchar('\n');
    campaign_command_release(command);
}

static struct campaign_command begin_command(const char *name, const char *path)
{
    struct campaign_command command = {.name = name};
    if (path) {
        campaign_command_add_operand(&command, path);
    }
    if (access(KNOWN_FILE, F_OK) == 0) {
        campaign_command_add(&command, OPTION_KNOWN, KNOWN_FILE);
    }
    return command;
}

/* A deployment's services run from images already. */
static void add_saved_image(struct campaign_command *command)
{
    bool has_own_files =
        campaign_command_has(command, OPTION_IMAGE) || campaign_command_has(command, OPTION_COMPOSE) ||
        campaign_command_has(command, OPTION_NATIVE) || campaign_command_has(command, OPTION_SAVE_IMAGE);
    if (campaign_command_has(command, OPTION_SERVER) && !has_own_files &&
        strcmp(command->name, "test") != 0) {
        campaign_command_add(command, OPTION_SAVE_IMAGE, IMAGE_FOLDER);
    }
}

/* The user's words come last, because `test` gives all after "--" to its program. Seeds that the job has chosen stay. */
static void add_given_words(struct campaign_command *command, const struct job *job, bool is_compared)
{
    bool has_seeds = campaign_command_has(command, OPTION_SEEDS);
    for (size_t slot = 0; slot < job->line.command.count; slot++) {
        const struct campaign_word *word = &job->line.command.words[slot];
        bool is_seeds = campaign_word_is(word, OPTION_SEEDS) || campaign_word_is(word, OPTION_SEED);
        bool is_gate =
            campaign_word_is(word, OPTION_AGAINST) || campaign_word_is(word, OPTION_MAX_REGRESSION);
        if (!(is_seeds && has_seeds) && !(is_gate && !is_compared)) {
            campaign_command_add_word(command, word->option, word->value);
        }
    }
    add_saved_image(command);
}

static void add_night(struct campaign_command *command, const struct job *job, const char *name)
{
    uint64_t before = job->night * SEEDS_BETWEEN_NIGHTS;
    campaign_command_add_format(command, OPTION_SEEDS, "%" PRIu64 "..%" PRIu64, before + 1,
                                before + SEEDS_OF_NIGHT);
    add_memory(command, name, job->shard == 0);
}

/* Returns NULL for the scenarios' own seeds. */
static const char *seeds_by_day(const struct job *job, enum job_part part)
{
    const char *chosen = getenv("FAULTLINE_SEEDS");
    if (part == JOB_FUZZ && chosen && chosen[0] != '\0') {
        return enough_seeds_for_memory(chosen, job_parts[part].night_name);
    }
    if (part == JOB_FUZZ && cmd_has(&job->line, OPTION_SERVER)) {
        return "100";
    }
    return part == JOB_FAILURES ? "3" : NULL;
}

static void print_part(const struct job *job, enum job_part part, bool is_at_night, uint32_t compared_parts)
{
    const char *night_name = job_parts[part].night_name;
    struct campaign_command command = begin_command(job_parts[part].command, job_parts[part].path);
    const char *server = cmd_text(&job->line, OPTION_SERVER);
    if ((part == JOB_FUZZ || part == JOB_FAILURES) && server && cmd_find_catalogue(server)) {
        campaign_command_add(&command, OPTION_KNOWN, "shipped");
    }
    if (part == JOB_FAILURES) {
        campaign_command_add(&command, OPTION_BRIEF, NULL);
    }

    if (is_at_night) {
        add_night(&command, job, night_name);
    } else if (seeds_by_day(job, part)) {
        campaign_command_add(&command, OPTION_SEEDS, seeds_by_day(job, part));
    }
    if (night_name && !job->is_night) {
        add_memory(&command, night_name, false);
    }

    if (part == JOB_CLUSTER) { /* The description names its own system. */
        campaign_command_add(&command, OPTION_CLUSTER, DESCRIPTION_FILE);
    } else {
        add_given_words(&command, job, compared_parts >> part & 1);
    }
    print_campaign(is_at_night ? night_name : job_parts[part].name, &command);
}

static void print_project_campaigns(const struct job *job)
{
    uint32_t compared_parts = find_compared_parts(job);
    for (enum job_part part = 0; part < JOB_PART_COUNT; part++) {
        if (has_part(job, part)) {
            print_part(job, part, false, compared_parts);
        }
    }
    for (enum job_part part = 0; job->is_night && part < JOB_PART_COUNT; part++) {
        if (job_parts[part].night_name && has_part(job, part)) {
            print_part(job, part, true, compared_parts);
        }
    }
}

static void print_single_campaign(const struct job *job)
{
    const char *night_name = job_parts[JOB_SCENARIOS].night_name;
    struct campaign_command command = begin_command(job->command, NULL);
    if (!job->is_night) {
        add_memory(&command, night_name, false);
    }
    if (!job->is_night && strcmp(job->command, "fuzz") == 0 && cmd_has(&job->line, OPTION_SEEDS)) {
        campaign_command_add(&command, OPTION_SEEDS,
                             enough_seeds_for_memory(cmd_text(&job->line, OPTION_SEEDS), night_name));
    }
    add_given_words(&command, job, true);
    print_campaign(job->command, &command);

    if (job->is_night) {
        command = begin_command(job->command, NULL);
        add_night(&command, job, night_name);
        add_given_words(&command, job, true);
        print_campaign(night_name, &command);
    }
}

/* A shard's file is NAME.I.db. Returns the name, for free(). */
static char *campaign_name_of(const char *path)
{
    char *name = sim_copy_text(path + strlen(PARTS_FOLDER "/"));
    name[strcspn(name, ".")] = '\0';
    return name;
}

/* A shard that was killed before its first commit has left an empty file, and counts as missing. */
static void print_merges(void)
{
    glob_t found = {0};
    (void)glob(PARTS_FOLDER "/*.*.db", 0, NULL, &found);
    for (size_t slot = 0; slot < found.gl_pathc;) {
        char *name = campaign_name_of(found.gl_pathv[slot]);
        size_t prefix_size = strlen(PARTS_FOLDER "/") + strlen(name) + 1;
        struct campaign_command command = {.name = "merge"};
        const char *first = found.gl_pathv[slot];
        for (; slot < found.gl_pathc && strncmp(found.gl_pathv[slot], first, prefix_size) == 0; slot++) {
            if (report_db_has_begun(found.gl_pathv[slot])) {
                campaign_command_add_operand(&command, found.gl_pathv[slot]);
            }
        }

        for (enum job_part part = 0; command.count > 0 && part < JOB_PART_COUNT; part++) {
            if (job_parts[part].night_name && strcmp(job_parts[part].night_name, name) == 0) {
                add_memory(&command, name, true);
            }
        }
        if (command.count > 0) {
            print_campaign(name, &command);
        }
        free(name);
    }
    globfree(&found);
}

int cmd_job_print(const char *const *arguments, uint32_t count)
{
    struct job job = {0};
    bool is_read = read_job(&job, arguments, count);
    if (is_read) {
        printf("night=%s merges=%s shard=", job.is_night ? "yes" : "", job.merges ? "yes" : "");
        if (job.shard > 0 && !job.merges) {
            printf("%" PRIu32 "/%" PRIu32, job.shard, job.shard_count);
        }

        puts("\ncampaigns() {");
        if (job.merges) {
            print_merges();
        } else if (job.command) {
            print_single_campaign(&job);
        } else {
            print_project_campaigns(&job);
        }
        puts("    :\n}");
    }

    campaign_command_release(&job.line.command);
    free(job.line.words);
    return is_read ? CMD_HELD : CMD_WRONG;
}
