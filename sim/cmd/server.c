/* `faultline server`: tests a driver, generates one, or downloads a server. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/base/budget.h"
#include "sim/campaign/command_line.h"
#include "sim/campaign/print.h"
#include "sim/campaign/workers/watchdog.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/embedded.h"
#include "sim/cmd/plan.h"
#include "sim/cmd/server_checks.h"
#include "sim/servers/linux/linux.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

/* With its grace period, a check that hangs then ends within a minute of CPU time. */
#define CHECK_NS UINT64_C(50000000000)

struct request {
    struct cmd_plan plan; /* First, for the shared setters. */
    bool is_new;
    const char *wanted; /* By --get. */
};

static bool create(const char *path, const char *embedded)
{
    struct base_bytes text = cmd_embedded(embedded);
    FILE *file = fopen(path, "wx");
    bool is_written = file && fwrite(text.data, text.size, 1, file) == 1;
    if (!file || fclose(file) != 0 || !is_written) {
        fprintf(stderr, "faultline server: --new: %s: %s\n", path, strerror(errno));
        return false;
    }
    printf("created %s\n", path);
    return true;
}

/* `place` is a Lua file or a folder. An existing example server is kept. */
static int generate(const char *place)
{
    char driver[CMD_FOLDER_MAX];
    char example[CMD_FOLDER_MAX + 32];
    const char *dot = strrchr(place, '.');
    const char *rest = dot && strcmp(dot, ".lua") == 0 ? "" : "/driver.lua";
    if (place[0] == '\0' || (size_t)snprintf(driver, sizeof driver, "%s%s", place, rest) >= sizeof driver) {
        fprintf(stderr, "faultline server: --new: expected a path of 1 to 1000 bytes\n");
        return CMD_WRONG;
    }
    int folder_size = 0;
    for (char *slash = strchr(driver, '/'); slash; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        (void)mkdir(driver, 0777);
        *slash = '/';
        folder_size = (int)(slash - driver) + 1;
    }
    (void)snprintf(example, sizeof example, "%.*sexample-server.py", folder_size, driver);
    if (!create(driver, "new/server/driver.lua") ||
        (access(example, F_OK) != 0 &&
         (!create(example, "new/server/example-server.py") || chmod(example, 0755) != 0))) {
        return CMD_WRONG;
    }
    fputs("test it with: ", stdout);
    campaign_print_program(stdout);
    fputs(" server ", stdout);
    campaign_print_quoted(stdout, driver);
    putchar('\n');
    return CMD_HELD;
}

static int act(struct request *request, const struct cmd_line *arguments)
{
    struct campaign_plan_options *plan = &request->plan.options;
    if (request->wanted && (request->is_new || arguments->word_count > 0)) {
        fprintf(stderr, "faultline server: found --get with --new or a driver, expected one of them\n");
        return CMD_WRONG;
    }
    struct linux_error error;
    if (!linux_check_architecture(&error)) {
        fprintf(stderr, "faultline server: %s\n", error.text);
        return CMD_WRONG;
    }
    if (request->wanted) {
        return cmd_server_get(request->wanted) ? CMD_HELD : CMD_WRONG;
    }
    if (request->is_new && arguments->word_count <= 1) {
        return generate(arguments->word_count == 1 ? arguments->words[0] : "driver.lua");
    }
    if (arguments->word_count != 1) {
        fprintf(stderr, "faultline server: found %s, expected one: DRIVER.lua or a server's name\n",
                arguments->word_count == 0 ? "no driver" : "several drivers");
        return CMD_WRONG;
    }
    plan->server = arguments->words[0];
    if (!plan->has_seeds) {
        plan->seed_first = plan->seed_last = 1;
    }
    sim_budget_set(request->plan.seed_ns);
    return cmd_plan_use_core(&request->plan, "server") ? cmd_server_checks_run(&request->plan) : CMD_WRONG;
}

int cmd_server(struct cmd_line *line)
{
    struct request request = {.plan.seed_ns = CHECK_NS,
                              .is_new = cmd_has(line, OPTION_NEW_DRIVER),
                              .wanted = cmd_text(line, OPTION_GET)};
    return cmd_plan_read(&request.plan, &line->command, NULL) ? act(&request, line) : CMD_WRONG;
}
