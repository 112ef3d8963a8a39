/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/arguments.h"
#include "sim/campaign/command_line.h"
#include "sim/cmd/cluster_files.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/embedded.h"
#include "sim/cmd/init_description.h"
#include "sim/cmd/usage.h"
#include "sim/cmd/workflow.h"
#include "sim/script/define.h"
#include "sim/script/deployment/compose.h"
#include "sim/server/host/cache.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PATH_BYTES_MAX = 4096, FILES = 5 };

struct file {
    const char *from; /* An embedded file, or NULL for the Lua type definitions. */
    const char *to;
    bool is_template;       /* Of cmd_workflow_write. */
    const char *for_server; /* A template to append if a server is tested, or NULL. */
};

struct init {
    struct file ci;
    const char *server; /* Each may be NULL. */
    const char *deployment;
    struct campaign_plan_options cluster; /* Only the files of --cluster. */
};

static bool set_ci(void *target, const char *value)
{
    struct init *init = target;
    if (strcmp(value, "gitlab") == 0) {
        init->ci =
            (struct file){"scenarios/ci/gitlab.yml", ".gitlab-ci.yml", true, "init/gitlab-pull-request.yml"};
        return true;
    }
    return strcmp(value, "github") == 0;
}

static bool set_server(void *target, const char *value)
{
    struct init *init = target;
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

static bool set_cluster(void *target, const char *value)
{
    return value[0] != '\0' && cmd_cluster_files_add(&((struct init *)target)->cluster, value);
}

static const struct campaign_argument known[] = {
    {"--cluster", "FILE",
     "write only cluster.lua, from these /metrics pages, snapshot and configuration; repeatable", set_cluster,
     "up to 16 files, with one configuration"},
    {"--ci", "NAME", "CI system to configure: github or gitlab (default: github)", set_ci,
     "github or gitlab"},
    {"--server", "NAME|DRIVER.lua", "make CI download this server and run the scenarios on it", set_server,
     "etcd, etcd@VERSION, dqlite, galera, hashicorp, mariadb, nats, postgres, postgres12, redis, valkey, "
     "zookeeper, or a driver's path in the project, without spaces"},
    {"--deployment", "FILE", "write only a CI configuration, which fuzzes this Compose file or manifest",
     set_compose, "the path of a .yaml or .yml file in the project, without spaces"},
    {"--compose", "FILE", "another name of --deployment", set_compose,
     "the path of a .yaml or .yml file in the project, without spaces"},
};

/* Creates a new file and its parent folders. */
static FILE *create(char *path)
{
    for (char *slash = strchr(path + 1, '/'); slash; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        bool exists = mkdir(path, 0777) == 0 || errno == EEXIST;
        *slash = '/';
        if (!exists) {
            return NULL;
        }
    }
    return fopen(path, "wx");
}

/* A pull request or a deployment brings its own binaries, which a chosen release would conflict with. */
static const char *server_of_change(const struct init *init)
{
    return server_is_release(init->server) ? "etcd" : init->server;
}

static bool write_file(const struct init *init, const char *folder, const struct file *file)
{
    char path[PATH_BYTES_MAX];
    (void)snprintf(path, sizeof path, "%s/%s", folder, file->to);
    FILE *out = create(path);
    bool is_good = out != NULL;
    if (out && init->deployment) {
        cmd_workflow_write(out, cmd_embedded(file->from), init->deployment,
                           init->server ? server_of_change(init) : NULL);
    } else if (out && file->is_template) {
        cmd_workflow_write(out, cmd_embedded(file->from),
                           file->for_server ? init->server : server_of_change(init), NULL);
        if (file->for_server && init->server) {
            cmd_workflow_write(out, cmd_embedded(file->for_server), server_of_change(init), NULL);
        }
    } else if (out && file->from) {
        struct base_bytes text = cmd_embedded(file->from);
        (void)fwrite(text.data, 1, text.size, out);
    } else if (out) {
        script_define(out);
    }
    if (out) {
        is_good = ferror(out) == 0;
        is_good = fclose(out) == 0 && is_good;
    }
    if (!is_good) {
        fprintf(stderr, "faultline init: %s: cannot be written\n", path);
    }
    return is_good;
}

/* Checks all paths first, so that init neither overwrites a file nor stops half way. */
static bool is_free(const char *folder, const struct file *files, int count)
{
    char path[PATH_BYTES_MAX];
    for (int i = 0; i < count; i++) {
        int size = snprintf(path, sizeof path, "%s/%s", folder, files[i].to);
        if (size < 0 || (size_t)size >= sizeof path) {
            fprintf(stderr, "faultline init: found a path of %d bytes, expected fewer than %d\n", size,
                    PATH_BYTES_MAX);
            return false;
        }
        if (access(path, F_OK) == 0) {
            fprintf(stderr, "faultline init: %s already exists; nothing was written\n", path);
            return false;
        }
    }
    return true;
}

static const char *url_reminder(void)
{
    return cmd_workflow_setting("FAULTLINE_URL")[0] ? "" : "; fill in FAULTLINE_URL at its top";
}

/* CI starts in the project's folder, which need not be the current one. */
static void warn_of_missing_driver(const char *folder, const char *server)
{
    char path[PATH_BYTES_MAX];
    const char *extension = server ? strrchr(server, '.') : NULL;
    if (!extension || strcmp(extension, ".lua") != 0) {
        return;
    }
    (void)snprintf(path, sizeof path, "%s/%s", folder, server);
    if (access(path, F_OK) != 0) {
        fprintf(stderr, "faultline init: warning: CI expects the driver at %s, which does not exist\n", path);
    }
}

/* A project may have a file of this name already, which then stays. */
static bool offer_description(const struct init *init, const char *folder)
{
    static const struct file file = {.from = "init/cluster.lua", .to = "cluster.lua"};
    char path[PATH_BYTES_MAX];
    (void)snprintf(path, sizeof path, "%s/%s", folder, file.to);
    if (access(path, F_OK) == 0) {
        return true;
    }
    if (!write_file(init, folder, &file)) {
        return false;
    }
    printf("%s  describes your cluster, for run --cluster\n", path);
    return true;
}

static int begin_cluster(const struct init *init, const char *folder)
{
    static const struct file file = {.to = "cluster.lua"};
    char *text = is_free(folder, &file, 1) ? cmd_init_description(&init->cluster, folder) : NULL;
    if (!text) {
        return CMD_WRONG;
    }

    char path[PATH_BYTES_MAX];
    (void)snprintf(path, sizeof path, "%s/%s", folder, file.to);
    FILE *out = create(path);
    bool is_written = out && fputs(text, out) >= 0;
    is_written = out && fclose(out) == 0 && is_written;
    free(text);
    if (!is_written) {
        fprintf(stderr, "faultline init: %s: cannot be written\n", path);
        return CMD_WRONG;
    }

    printf("%s  describes your cluster; add its sites and your objectives, and then\n  ", path);
    campaign_print_program(stdout);
    fputs(" run --cluster ", stdout);
    campaign_print_path(stdout, path);
    putchar('\n');
    return CMD_HELD;
}

static int begin_compose(const struct init *init, const char *folder)
{
    if (!is_free(folder, &init->ci, 1) || !write_file(init, folder, &init->ci)) {
        return CMD_WRONG;
    }
    warn_of_missing_driver(folder, init->server);
    printf("%s/%s  fuzzes %s%s%s in CI; add a step that fetches images.tar%s\n", folder, init->ci.to,
           init->deployment, init->server ? " with --server " : "",
           init->server ? server_of_change(init) : "", url_reminder());
    return CMD_HELD;
}

static int begin(const struct init *init, const char *folder)
{
    const struct file files[FILES] = {
        {.from = init->server ? "init/server.lua" : "scenarios/examples/01-first.lua",
         .to = "scenarios/first.lua"},
        {.from = "init/luarc.json", .to = ".luarc.json"},
        {.to = "faultline.d.lua"},
        init->ci,
        {.from = "scenarios/ci/pull-request.sh", .to = "pull-request.sh", .is_template = true}};
    int count = init->server ? FILES : FILES - 1;
    if (!is_free(folder, files, count)) {
        return CMD_WRONG;
    }
    for (int i = 0; i < count; i++) {
        if (!write_file(init, folder, &files[i])) {
            return CMD_WRONG;
        }
    }
    warn_of_missing_driver(folder, init->server);
    printf("%s/%s  a first scenario: ", folder, files[0].to);
    campaign_print_program(stdout);
    fputs(" run ", stdout);
    campaign_print_path(stdout, folder);
    printf("/scenarios%s%s\n", init->server ? " --server " : "", init->server ? init->server : "");
    if (!offer_description(init, folder)) {
        return CMD_WRONG;
    }
    printf("%s/%s  points the Lua language server at %s\n", folder, files[1].to, files[2].to);
    printf("%s/%s  runs the scenarios in CI%s\n", folder, files[3].to, url_reminder());
    if (init->server) {
        printf("%s/%s  tests a change to the server: sh %s BINARY BASE-BINARY\n", folder, files[4].to,
               files[4].to);
    }
    if (init->server && cmd_workflow_downloads(init->server)) {
        fputs("download the server with: ", stdout);
        campaign_print_program(stdout);
        printf(" server --get %s\n", init->server);
    }
    return CMD_HELD;
}

int cmd_init(int argc, char **argv)
{
    struct init init = {.ci = {"scenarios/ci/github.yml", ".github/workflows/faultline.yml", true,
                               "init/github-pull-request.yml"}};
    struct campaign_arguments arguments = {.command = "init",
                                           .usage = "[FOLDER] [options]",
                                           .known = known,
                                           .known_count = sizeof known / sizeof known[0],
                                           .target = &init};
    int status = CMD_WRONG;
    if (!cmd_usage_read(&arguments, argc, argv, NULL)) {
        status = cmd_usage_status(&arguments);
    } else if (arguments.word_count > 1 || (arguments.word_count == 1 && arguments.words[0][0] == '\0')) {
        fprintf(stderr, "faultline init: found %s, expected at most one FOLDER\n",
                arguments.word_count > 1 ? "several folders" : "an empty name");
    } else if (cmd_workflow_check_settings()) {
        fprintf(stderr, "faultline init: %s\n", cmd_workflow_check_settings());
    } else if (init.cluster.cluster) {
        status = begin_cluster(&init, arguments.word_count == 1 ? arguments.words[0] : ".");
    } else {
        status = (init.deployment ? begin_compose
                                  : begin)(&init, arguments.word_count == 1 ? arguments.words[0] : ".");
    }
    free(arguments.words);
    return status;
}
