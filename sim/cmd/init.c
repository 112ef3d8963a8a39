/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/base/affixes.h"
#include "sim/base/text.h"
#include "sim/campaign/command_line.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/print.h"
#include "sim/campaign/text.h"
#include "sim/campaign/text_stream.h"
#include "sim/cmd/cluster_files.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/embedded.h"
#include "sim/cmd/init_examples.h"
#include "sim/cmd/init_offers.h"
#include "sim/cmd/workflow.h"
#include "sim/script/define.h"
#include "sim/script/deployment/compose.h"
#include "sim/servers/drivers/drivers.h"
#include "sim/servers/etcd/release.h"
#include "sim/servers/linux/linux.h"
#include "sim/servers/server/server.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define PREPARATION "faultline-prepare.sh" /* scenarios/ci/job.sh runs it. */

enum { PATH_BYTES_MAX = 4096, SHARDS_DEFAULT = 4, SHARDS_MAX = 200, NAMED_FILES_MAX = 5 };

struct init {
    const char *folder;
    bool has_ci; /* --ci was given. */
    bool is_gitlab;
    uint64_t shard_count; /* 0: one job. */
    const char *server;   /* Each may be NULL. */
    const char *deployment;
    const char *core;
    const char *core_options;
    const struct cmd_example *example;
    struct campaign_plan_options cluster; /* Only the files of --cluster. */
    bool is_maelstrom;                    /* `server` is then a driver that init writes. */
    bool has_job;
    /* Existing files stay, and the others are written. Without this, only an example's identical files may exist. */
    bool keeps_files;
    struct cmd_example_files files; /* To write. */
    size_t essential_count;         /* The first files are the example itself. The others serve an editor. */
};

static bool set_ci(void *target, const char *value)
{
    struct init *init = target;
    init->has_ci = true;
    init->is_gitlab = strcmp(value, "gitlab") == 0;
    return init->is_gitlab || strcmp(value, "github") == 0;
}

static bool set_shards(void *target, const char *value)
{
    struct init *init = target;
    return campaign_text_u64(value, &init->shard_count) && init->shard_count >= 2 &&
           init->shard_count <= SHARDS_MAX;
}

static bool set_example(void *target, const char *value)
{
    struct init *init = target;
    init->example = cmd_example_named(value);
    return init->example != NULL;
}

static bool set_server(void *target, const char *value)
{
    struct init *init = target;
    if (strcmp(value, "maelstrom") == 0) {
        init->is_maelstrom = true;
        value = "maelstrom.lua";
    }

    if (script_is_compose_file(value)) {
        init->deployment = value;
    } else {
        init->server = value;
    }
    return cmd_workflow_accepts(value);
}

static bool set_compose(void *target, const char *value)
{
    return script_is_compose_file(value) && set_server(target, value);
}

static bool set_core(void *target, const char *value)
{
    ((struct init *)target)->core = value;
    return cmd_workflow_accepts_quoted(value) && value[0] != '/';
}

static bool set_core_options(void *target, const char *value)
{
    ((struct init *)target)->core_options = value;
    return cmd_workflow_accepts_quoted(value);
}

static bool set_cluster(void *target, const char *value)
{
    return cmd_cluster_files_add(&((struct init *)target)->cluster, value);
}

/* --- collecting the files --- */

/* Takes `text`. */
static void add_text(struct init *init, const char *path, char *text)
{
    struct cmd_example_files *files = &init->files;
    files->items = campaign_grow(files->items, files->count, sizeof *files->items);
    files->items[files->count++] =
        (struct cmd_example_file){.path = sim_copy_text(path), .data = (uint8_t *)text, .size = strlen(text)};
}

static void add_embedded(struct init *init, const char *path, const char *from)
{
    struct base_bytes bytes = cmd_embedded(from);
    add_text(init, path, memcpy(sim_allocate(bytes.size + 1), bytes.data, bytes.size));
}

/* A pull request or a deployment brings its own binaries, which a chosen release would conflict with. */
static const char *server_of_change(const struct init *init)
{
    return etcd_is_release(init->server) ? "etcd" : init->server;
}

static const char *workflow_path(const struct init *init)
{
    return init->is_gitlab ? ".gitlab-ci.yml" : ".github/workflows/faultline.yml";
}

/* The job for pull requests needs the workflow with shards too, whose first job builds Faultline for the others. */
static void add_job(struct init *init, struct cmd_job *job)
{
    static const char *const single[] = {"init/github-job.yml", "init/gitlab-job.yml"};
    static const char *const sharded[] = {"scenarios/ci/github.yml", "scenarios/ci/gitlab.yml"};
    static const char *const pull_request[] = {"init/github-pull-request.yml",
                                               "init/gitlab-pull-request.yml"};
    struct campaign_text_stream text;
    FILE *out = campaign_text_open(&text);
    job->shard_count = (unsigned)init->shard_count;
    init->has_job = true;
    cmd_workflow_find_branch(job, init->folder);
    cmd_workflow_write(out, cmd_embedded((job->shard_count > 0 ? sharded : single)[init->is_gitlab]), job);

    if (job->shard_count > 0 && job->server) {
        job->server = server_of_change(init);
        job->names_server_once = false;
        cmd_workflow_write(out, cmd_embedded(pull_request[init->is_gitlab]), job);
    }
    add_text(init, workflow_path(init), campaign_text_close(&text));
}

/* `purpose` is one line of a comment. */
static void add_preparation(struct init *init, struct cmd_job *job, const char *purpose)
{
    char text[PATH_BYTES_MAX];
    (void)snprintf(text, sizeof text,
                   "# The CI job runs this script first, with sh -e, as root in Debian.\n# %s\n", purpose);
    add_text(init, PREPARATION, sim_copy_text(text));
    job->needs_preparation = true;
}

/* --- writing them --- */

/* Creates a new file and its parent folders. */
static FILE *create(char *path, bool is_executable)
{
    for (char *slash = strchr(path + 1, '/'); slash; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        bool exists = mkdir(path, 0777) == 0 || errno == EEXIST;
        *slash = '/';
        if (!exists) {
            return NULL;
        }
    }
    int descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL, is_executable ? 0777 : 0666);
    return descriptor < 0 ? NULL : fdopen(descriptor, "w");
}

static bool write_file(const char *folder, const struct cmd_example_file *file)
{
    char path[PATH_BYTES_MAX];
    (void)snprintf(path, sizeof path, "%s/%s", folder, file->path);
    FILE *out = create(path, file->is_executable);
    bool is_good = out && fwrite(file->data, 1, file->size, out) == file->size;
    is_good = out && fclose(out) == 0 && is_good;
    if (!is_good) {
        fprintf(stderr, "faultline init: %s: cannot be written\n", path);
    }
    return is_good;
}

static bool exists(const char *folder, const char *name)
{
    char path[2 * PATH_BYTES_MAX];
    (void)snprintf(path, sizeof path, "%s/%s", folder, name);
    return access(path, F_OK) == 0;
}

static bool is_identical(const char *folder, const struct cmd_example_file *file)
{
    char path[PATH_BYTES_MAX];
    (void)snprintf(path, sizeof path, "%s/%s", folder, file->path);
    uint8_t *bytes = sim_allocate(file->size + 1);
    FILE *in = fopen(path, "rb");
    bool is_same =
        in && fread(bytes, 1, file->size + 1, in) == file->size && memcmp(bytes, file->data, file->size) == 0;
    if (in) {
        (void)fclose(in);
    }
    free(bytes);
    return is_same;
}

static void print_kept(const char *folder, const struct cmd_example_file *file)
{
    printf("kept %s/%s, which already exists%s\n", folder, file->path,
           is_identical(folder, file) ? "" : " and differs; to renew it, move it away and run init again");
}

/* Whether a line of the file is this folder, with or without slashes around it. */
static bool ignores(FILE *file, const char *folder)
{
    char line[PATH_BYTES_MAX];
    rewind(file);
    while (fgets(line, sizeof line, file)) {
        const char *rest = sim_after_prefix(line + (line[0] == '/'), folder);
        if (rest && rest[strspn(rest, "/ \r\n")] == '\0') {
            return true;
        }
    }
    return false;
}

/* Appends to .gitignore those of the job's folders that it lacks. */
static bool ignore_job_folders(const char *project)
{
    static const char *const folders[] = {"faultline-cache", "faultline-night", "faultline-parts",
                                          "faultline-report"};
    char path[PATH_BYTES_MAX];
    (void)snprintf(path, sizeof path, "%s/.gitignore", project);
    FILE *file = fopen(path, "a+");

    char missing[PATH_BYTES_MAX] = "";
    for (size_t slot = 0; file && slot < sizeof folders / sizeof folders[0]; slot++) {
        if (!ignores(file, folders[slot])) {
            sim_text_append(missing, sizeof missing, "/%s/\n", folders[slot]);
        }
    }

    bool is_good = file != NULL;
    if (missing[0] != '\0') {
        bool lacks_newline = fseek(file, -1, SEEK_END) == 0 && fgetc(file) != '\n';
        is_good =
            fseek(file, 0, SEEK_END) == 0 && fprintf(file, "%s%s", lacks_newline ? "\n" : "", missing) > 0;
    }
    is_good = file && fclose(file) == 0 && is_good;
    if (!is_good) {
        fprintf(stderr, "faultline init: %s: cannot be written\n", path);
    }
    return is_good;
}

/* Checks all paths first, so that init neither overwrites a file nor stops half way. */
static bool write_files(const struct init *init)
{
    const struct cmd_example_file *end = init->files.items + init->files.count;
    for (const struct cmd_example_file *file = init->files.items; file < end; file++) {
        size_t size = strlen(init->folder) + 1 + strlen(file->path);
        if (size >= PATH_BYTES_MAX) {
            fprintf(stderr, "faultline init: found a path of %zu bytes, expected fewer than %d\n", size,
                    PATH_BYTES_MAX);
            return false;
        }
        bool is_essential = (size_t)(file - init->files.items) < init->essential_count;
        bool example_accepts = init->example && (!is_essential || is_identical(init->folder, file));
        bool may_stay = init->keeps_files || example_accepts;
        if (exists(init->folder, file->path) && !may_stay) {
            fprintf(stderr,
                    "faultline init: %s/%s already exists; nothing was written. Move it away, or name "
                    "another folder\n",
                    init->folder, file->path);
            return false;
        }
    }

    for (const struct cmd_example_file *file = init->files.items; file < end; file++) {
        if (exists(init->folder, file->path)) {
            print_kept(init->folder, file);
        } else if (!write_file(init->folder, file)) {
            return false;
        }
    }
    return !init->has_job || ignore_job_folders(init->folder);
}

/* --- saying what comes next --- */

static const char *url_reminder(void)
{
    return cmd_workflow_setting("FAULTLINE_URL")[0] ? "" : "; fill in FAULTLINE_URL at its top";
}

/* CI starts in the project's folder, which need not be the current one. */
static void warn_of_missing_driver(const struct init *init)
{
    const char *extension = init->server ? strrchr(init->server, '.') : NULL;
    if (extension && strcmp(extension, ".lua") == 0 && !exists(init->folder, init->server)) {
        fprintf(stderr, "faultline init: warning: CI expects the driver at %s/%s, which does not exist\n",
                init->folder, init->server);
    }
}

static void print_download(const char *server)
{
    if (server && cmd_workflow_downloads(server)) {
        fputs("If you lack the server, download it with: ", stdout);
        campaign_print_program(stdout);
        printf(" server --get %s\n", server);
    }
}

static void print_next(void)
{
    fputs("Next, run\n  ", stdout);
    campaign_print_program(stdout);
}

/* --- the kinds of project --- */

static void add_editor_files(struct init *init)
{
    struct campaign_text_stream text;
    add_embedded(init, ".luarc.json", "init/luarc.json");
    script_define(campaign_text_open(&text));
    add_text(init, "faultline.d.lua", campaign_text_close(&text));
}

/* The built-in core and etcd offer all that the examples ask for. */
static bool offers_everything(const struct init *init)
{
    return !init->server || strcmp(init->server, "etcd") == 0 || etcd_is_release(init->server);
}

static bool begin_example(struct init *init)
{
    const struct cmd_example *example = init->example;
    if (init->has_ci && !example->arguments) {
        fprintf(stderr,
                "faultline init: --ci: this example has no single command; use --deployment in its folder\n");
        return false;
    }
    struct linux_error error;
    if (!example->needs_only_core && !linux_check_architecture(&error)) {
        fprintf(stderr, "faultline init: --example %s: %s\n", example->name, error.text);
        return false;
    }
    if (!cmd_example_read(example, &init->files)) {
        return false;
    }
    size_t own_count = init->files.count;
    init->essential_count = own_count;
    for (size_t i = 0; example->has_scenarios && offers_everything(init) && i < own_count; i++) {
        cmd_example_remove_offers(&init->files.items[i]);
    }
    if (example->has_scenarios) {
        add_editor_files(init);
    }
    if (init->has_ci) {
        struct cmd_job job = {.server = example->server,
                              .packages = example->packages,
                              .build = example->build};
        sim_text_append(job.arguments, sizeof job.arguments, "%s", example->arguments);
        add_job(init, &job);
    }
    if (!write_files(init)) {
        return false;
    }

    for (size_t i = 0; i < own_count && own_count <= NAMED_FILES_MAX; i++) {
        printf("%s%s", i > 0 ? ", " : "", init->files.items[i].path);
    }
    printf("%s: %s\n", own_count <= NAMED_FILES_MAX ? "" : init->folder, example->summary);
    if (init->has_ci) {
        printf("%s: runs it in CI%s\n", workflow_path(init), url_reminder());
    }
    print_download(init->server ? init->server : example->server);

    if (!example->arguments) {
        print_next();
        printf(" help %s\n", example->page);
        return true;
    }

    bool is_elsewhere = strcmp(init->folder, ".") != 0;
    printf("Next, %s%s%srun\n  ", is_elsewhere ? "in " : "", is_elsewhere ? init->folder : "",
           is_elsewhere ? ", " : "");
    if (is_elsewhere || example->go_wrapper) {
        campaign_program_name_absolutely();
    }
    cmd_example_print_command(stdout, example, campaign_program_word());
    if (init->server) {
        fputs(" --server ", stdout);
        campaign_print_quoted(stdout, init->server);
    }
    putchar('\n');
    return true;
}

static bool begin_cluster(struct init *init)
{
    char *text = cmd_init_description(&init->cluster, init->folder);
    if (!text) {
        return false;
    }
    add_text(init, "cluster.lua", text);
    if (init->has_ci) {
        struct cmd_job job = {.arguments = "run --cluster cluster.lua"};
        add_job(init, &job);
    }
    if (!write_files(init)) {
        return false;
    }

    char path[PATH_BYTES_MAX];
    (void)snprintf(path, sizeof path, "%s/cluster.lua", init->folder);
    if (init->has_ci) {
        printf("%s/%s  runs the description in CI%s\n", init->folder, workflow_path(init), url_reminder());
    }
    printf("%s  describes your cluster; add its sites and your objectives, and then\n  ", path);
    campaign_print_program(stdout);
    fputs(" run --cluster ", stdout);
    campaign_print_path(stdout, path);
    cmd_init_description_print_files(stdout, &init->cluster);
    putchar('\n');
    return true;
}

static bool begin_deployment(struct init *init)
{
    const char *option = init->server ? " --server " : "";
    const char *server = init->server ? server_of_change(init) : "";
    struct cmd_job job = {0};
    sim_text_append(job.arguments, sizeof job.arguments, "fuzz %s%s%s --images images.tar", init->deployment,
                    option, server);
    add_preparation(init, &job,
                    "Fetch images.tar here, from a job that has built the images and run docker save.");
    add_job(init, &job);
    if (!write_files(init)) {
        return false;
    }

    warn_of_missing_driver(init);
    printf("%s/%s  fuzzes %s%s%s in CI; let " PREPARATION " fetch images.tar%s\n", init->folder,
           workflow_path(init), init->deployment, init->server ? " with --server " : "", server,
           url_reminder());
    return true;
}

/* A driver that does not open yet, perhaps because its server is not built, is taken to have several members. */
static bool has_one_member(const char *server)
{
    if (!server || !sim_ends_with(server, ".lua")) {
        return false;
    }

    char error[SERVER_ERROR_MAX];
    struct sim_target *target =
        server_open(&driver_products, &(struct server_options){.name = server}, error);
    if (!target) {
        return false;
    }
    bool is_alone = !sim_target_can(target, SIM_CAN_REPLICATION);
    sim_target_close(target);
    return is_alone;
}

/* Appends the options that name the system, each after a space. */
static void put_target(const struct init *init, char *text, size_t capacity)
{
    if (init->server) {
        sim_text_append(text, capacity, " --server %s", init->server);
    }
    if (init->core) {
        sim_text_append(text, capacity, " --core '%s'", init->core);
    }
    if (init->core_options) {
        sim_text_append(text, capacity, " --core-options '%s'", init->core_options);
    }
}

static bool is_own_system(const struct init *init)
{
    return init->core || (init->server && !cmd_workflow_downloads(init->server));
}

static bool tests_changes(const struct init *init)
{
    return init->server && cmd_workflow_setting("FAULTLINE_BUILD_SERVER")[0] != '\0';
}

static void add_project_job(struct init *init, bool has_description)
{
    struct cmd_job job = {.server = init->server,
                          .omits_fuzzer = init->server && !is_own_system(init) && !tests_changes(init),
                          .names_server_once = init->server && etcd_is_release(init->server)};
    char without[CMD_JOB_ARGUMENT_BYTES] = "";
    if (job.omits_fuzzer) {
        sim_text_append_item(without, sizeof without, ",", "fuzz");
    }
    if (has_one_member(init->server)) { /* None of the five failures applies, and that would fail the job. */
        sim_text_append_item(without, sizeof without, ",", "failures");
    }
    if (!has_description) {
        sim_text_append_item(without, sizeof without, ",", "cluster");
    }

    char arguments[CMD_JOB_ARGUMENT_BYTES] = "";
    if (without[0] != '\0') {
        sim_text_append(arguments, sizeof arguments, " --without %s", without);
    }
    if (job.names_server_once) {
        sim_text_append(arguments, sizeof arguments, " --server \"$" CMD_SERVER_VARIABLE "\"");
    } else {
        put_target(init, arguments, sizeof arguments);
    }
    sim_text_append(job.arguments, sizeof job.arguments, "%s", arguments + strspn(arguments, " "));
    if (is_own_system(init)) {
        add_preparation(init, &job, "Install or build the programs of the system under test here.");
    }
    add_job(init, &job);
}

static void print_project(const struct init *init, bool has_description)
{
    const char *folder = init->folder;
    printf("%s/scenarios/first.lua  a first scenario\n", folder);
    if (has_description) {
        printf("%s/cluster.lua  describes your cluster; once you have edited it, the job measures it\n",
               folder);
    }
    if (init->is_maelstrom) {
        printf("%s/%s  starts ./node; put your node's command there\n", folder, init->server);
    }
    printf("%s/.luarc.json  points the Lua language server at faultline.d.lua\n", folder);
    printf("%s/%s  runs the scenarios in CI%s\n", folder, workflow_path(init), url_reminder());
    if (is_own_system(init)) {
        printf("%s/" PREPARATION "  builds your system in CI; put the commands there\n", folder);
    }
    if (init->server) {
        printf("%s/pull-request.sh  tests a change to the server: sh pull-request.sh BINARY BASE-BINARY\n",
               folder);
    }

    print_download(init->server);
    print_next();
    fputs(" run ", stdout);
    campaign_print_path(stdout, folder);

    char target[CMD_JOB_ARGUMENT_BYTES] = "";
    put_target(init, target, sizeof target);
    printf("/scenarios%s\n", target);
}

static bool begin_project(struct init *init)
{
    struct campaign_text_stream text;
    add_embedded(init, "scenarios/first.lua",
                 init->server ? "init/server.lua" : "scenarios/examples/01-first.lua");
    if (offers_everything(init)) {
        cmd_example_remove_offers(&init->files.items[0]);
    }
    add_editor_files(init);
    if (init->is_maelstrom) {
        add_text(init, init->server,
                 sim_copy_text(
                     "return {\n  protocol = \"maelstrom\",\n"
                     "  start = \"./node\", -- Your node, with its arguments.\n"
                     "  cluster = { members = 5 },\n"
                     "  tolerates = { crash = false, clock_jumps = false }, -- As in Maelstrom.\n}\n"));
    }
    if (init->server) {
        cmd_workflow_write(campaign_text_open(&text), cmd_embedded("scenarios/ci/pull-request.sh"),
                           &(struct cmd_job){.server = server_of_change(init)});
        add_text(init, "pull-request.sh", campaign_text_close(&text));
    }

    if (tests_changes(init) && init->shard_count == 0) {
        init->shard_count = SHARDS_DEFAULT;
    }

    /* Outside a project of ours, a file of that name may be anything. */
    bool is_our_project =
        exists(init->folder, "faultline.d.lua") || exists(init->folder, "scenarios/first.lua");
    bool has_description = is_our_project || !exists(init->folder, "cluster.lua");
    if (has_description) {
        add_embedded(init, "cluster.lua", "init/cluster.lua");
    }
    add_project_job(init, has_description);
    if (!write_files(init)) {
        return false;
    }

    warn_of_missing_driver(init);
    print_project(init, has_description);
    return true;
}

static bool begin(struct init *init)
{
    bool has_target = init->server || init->deployment || init->cluster.cluster[0];
    if ((init->core && (has_target || init->example)) || (init->core_options && !init->core)) {
        fprintf(
            stderr,
            "faultline init: expected --core without another system, and --core-options only beside it\n");
        return false;
    }
    bool is_example_for_server = init->example && init->example->has_scenarios && !init->deployment &&
                                 !init->cluster.cluster[0] && !init->has_ci;
    if (init->example && has_target && !is_example_for_server) {
        fprintf(stderr, "faultline init: found --example and a system of your own, expected one of them\n");
        return false;
    }
    if (init->shard_count > 0 && (init->example || init->cluster.cluster[0])) {
        fprintf(stderr, "faultline init: --shards: expected a project of scenarios, or a --deployment\n");
        return false;
    }

    /* An example or a description would not work as printed among other files of its names. */
    init->keeps_files = init->has_ci || !(init->example || init->cluster.cluster[0]);
    if (init->example) {
        return begin_example(init);
    }
    if (init->cluster.cluster[0]) {
        return begin_cluster(init);
    }
    return init->deployment ? begin_deployment(init) : begin_project(init);
}

int cmd_init(struct cmd_line *line)
{
    struct init init = {0};
    static const struct cmd_setter setters[] = {{OPTION_EXAMPLE, set_example},
                                                {OPTION_CLUSTER, set_cluster},
                                                {OPTION_CI, set_ci},
                                                {OPTION_SHARDS, set_shards},
                                                {OPTION_SERVER, set_server},
                                                {OPTION_COMPOSE, set_compose},
                                                {OPTION_CORE, set_core},
                                                {OPTION_CORE_OPTIONS, set_core_options},
                                                {0}};
    int status = CMD_WRONG;
    if (!cmd_apply(&line->command, setters, &init)) {
        status = CMD_WRONG;
    } else if (line->word_count > 1 || (line->word_count == 1 && line->words[0][0] == '\0')) {
        fprintf(stderr, "faultline init: found %s, expected at most one FOLDER\n",
                line->word_count > 1 ? "several folders" : "an empty name");
    } else if (cmd_workflow_check_settings()) {
        fprintf(stderr, "faultline init: %s\n", cmd_workflow_check_settings());
    } else {
        init.folder = line->word_count == 1 ? line->words[0] : ".";
        status = begin(&init) ? CMD_HELD : CMD_WRONG;
    }
    cmd_example_release(&init.files);
    return status;
}
