/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/text_stream.h"
#include "sim/cmd/cmd.h"

#include "sim/campaign/memory.h"
#include "sim/campaign/print.h"
#include "sim/campaign/run_options.h"
#include "sim/cmd/plan.h"
#include "sim/servers/deployment/compose/compose.h"
#include "sim/servers/server/server.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

void cmd_verify_add_word(struct report_command *command, const char *word)
{
    command->words = campaign_grow(command->words, command->count, sizeof command->words[0]);
    command->words[command->count++] = sim_copy_text(word);
}

/* May a bundle's own command line give this option? */
static bool is_safe(const struct campaign_option *option)
{
    return (option->flags & (OPTION_SELECTS_RUNS | OPTION_CHANGES_RUN)) &&
           !(option->flags & OPTION_IS_TRUSTED);
}

/* The files of a deployment have colons between them. */
static void print_absolute_paths(FILE *out, const char *paths, const char *folder)
{
    do {
        size_t size = compose_first_path_size(paths);
        if (paths[0] != '/') {
            fprintf(out, "%s/", folder);
        }
        fprintf(out, "%.*s%s", (int)size, paths, paths[size] == ':' ? ":" : "");
        paths += size;
    } while (*paths++ == ':');
}

/* The sweep runs inside the bundle, where a relative name would select the bundle's own file. */
static void add_user_value(struct report_command *command, const struct campaign_option *option,
                           const char *value, const char *folder)
{
    struct campaign_text_stream stream;
    FILE *out = campaign_text_open(&stream);
    bool is_driver = option->role == ROLE_DRIVER && strcmp(value, "etcd") != 0;
    if (is_driver && cmd_find_driver(value)) {
        value = cmd_find_driver(value);
    }

    /* The name of a mount is a path. Other names have no slash, and a program without one comes from PATH. */
    size_t name_size = strcspn(value, option->id == OPTION_MOUNT ? "=" : "=/");
    name_size = option->role == ROLE_NAMED_INPUT && value[name_size] == '=' ? name_size + 1 : 0;
    bool is_on_path = option->id == OPTION_PROGRAM && !strchr(value, '/');
    bool is_path = option->role == ROLE_DRIVER ? is_driver : !is_on_path;
    if (option->id == OPTION_COMPOSE) {
        print_absolute_paths(out, value, folder);
    } else if (option->role == ROLE_CORE && strncmp(value, "exec:", 5) == 0) {
        fputs("exec:sh -c 'cd \"$0\" && eval \"exec $1\"' ", out);
        campaign_print_quoted(out, folder);
        fputc(' ', out);
        campaign_print_quoted(out, value + 5);
    } else if (is_path && value[name_size] != '/') {
        fprintf(out, "%.*s%s/%s", (int)name_size, value, folder, value + name_size);
    } else {
        fputs(value, out);
    }
    char *text = campaign_text_close(&stream);
    cmd_verify_add_word(command, option->name);
    cmd_verify_add_word(command, text);
    free(text);
}

static bool add_user_option(struct report_command *command, const struct campaign_option *option,
                            const struct campaign_plan_options *user, const char *stored)
{
    char folder[REPORT_PATH_MAX];
    const char *value;
    if (!campaign_run_option_value(option, user, 0)) {
        fprintf(stderr, "faultline verify: the bundle was made with %s ", option->name);
        campaign_print_quoted(stderr, stored);
        fprintf(stderr, "\nThis runs code on your machine. If you trust it, pass %s yourself.\n",
                option->name);
        return false;
    }
    if (!getcwd(folder, sizeof folder)) {
        perror("faultline verify: current folder");
        return false;
    }
    for (size_t i = 0; (value = campaign_run_option_value(option, user, i)) != NULL; i++) {
        add_user_value(command, option, value, folder);
    }
    return true;
}

bool cmd_verify_command(const struct report_command *stored, const struct campaign_plan_options *user,
                        struct report_command *out)
{
    bool is_added[OPTION_COUNT] = {false};
    size_t at = 1;
    cmd_verify_add_word(out, report_command_is_fuzz(stored) ? "fuzz" : "sweep");
    for (; at < stored->count && strncmp(stored->words[at], "--", 2) != 0; at++) {
        char path[REPORT_PATH_MAX + 2] = "./";
        report_bundle_place(stored->words[at], path + 2);
        cmd_verify_add_word(out, path[2] == '-' ? path : path + 2);
    }
    for (; at < stored->count; at += 2) {
        const char *name = stored->words[at];
        const char *value = at + 1 < stored->count ? stored->words[at + 1] : "";
        const struct campaign_option *option = campaign_option_named(name);
        bool is_known = option && (is_safe(option) || (option->flags & OPTION_IS_TRUSTED));
        if (!is_known) {
            fputs("faultline verify: found ", stderr);
            campaign_print_quoted(stderr, name);
            fputs(" in the bundle's command, expected only options that select runs\n", stderr);
            return false;
        }

        if (!option->takes) {
            cmd_verify_add_word(out, name);
            at -= value[0] != '\0'; /* That was the next option. */
        } else if (is_safe(option) || (option->id == OPTION_SERVER && strcmp(value, SERVER_NONE) == 0)) {
            cmd_verify_add_word(out, name);
            cmd_verify_add_word(out, value);
        } else if (!is_added[option->id] && !add_user_option(out, option, user, value)) {
            return false;
        }
        is_added[option->id] = true;
    }

    /* The bundle's author may have relied on a default, such as the etcd on PATH, where the user names one. */
    for (enum campaign_option_id id = 0; id < OPTION_COUNT; id++) {
        const struct campaign_option *option = campaign_option(id);
        bool is_named = (option->flags & OPTION_IS_TRUSTED) && campaign_run_option_value(option, user, 0);
        if (is_named && !is_added[id] && !add_user_option(out, option, user, "")) {
            return false;
        }
    }
    return true;
}
