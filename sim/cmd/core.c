/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/arguments.h"
#include "sim/campaign/memory.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/core_checks.h"
#include "sim/cmd/embedded.h"
#include "sim/cmd/plan.h"
#include "sim/cmd/skeleton.h"
#include "sim/cmd/usage.h"
#include "sim/guest/library/interpose.h"
#include "sim/guest/load.h"
#include "sim/target/target.h"

#include <stdio.h>
#include <stdlib.h>

enum { SEEDS = 5 };

struct core {
    struct cmd_plan plan; /* First, for the shared setters. */
    const char *folder;   /* --new; NULL to test an existing core. */
    const char *language;
    bool wants_checks;
};

static bool set_folder(void *target, const char *value)
{
    struct core *core = target;
    core->folder = value;
    return value[0] != '\0';
}

static bool set_language(void *target, const char *value)
{
    struct core *core = target;
    core->language = value;
    return cmd_skeleton_knows(value);
}

static bool set_checks(void *target, const char *value)
{
    struct core *core = target;
    (void)value;
    core->wants_checks = true;
    return true;
}

static const struct campaign_argument known[] = {
    {"--core-options", "TEXT", "options passed to the external core at each start", cmd_plan_set_core_options,
     "a string"},
    {"--seeds", "N", "run each check on seeds 1 to N, or A..B (default: 5)", cmd_plan_set_seeds,
     "a positive number, or A..B with A <= B"},
    {"--checks", NULL, "print the checks as scenarios, for faultline replay", set_checks, NULL},
    {"--new", "FOLDER", "generate an adapter skeleton; it builds, but elects no leader yet", set_folder,
     "a folder"},
    {"--language", "NAME", "language of the skeleton: c, c++, rust or python (default: c)", set_language,
     "c, c++, rust or python"},
};

static void print_offer(const char *what, bool is_offered, const char *then, const char *otherwise)
{
    printf("  %-13s %-4s %s\n", what, is_offered ? "yes" : "no", is_offered ? then : otherwise);
}

/* Prints the core's capabilities and their effect on scenarios. */
static void print_core(const struct fl_core *core)
{
    bool is_raft = (core->flags & FL_NOT_RAFT) == 0;
    printf("%s, contract version %u\n", core->name, (unsigned)core->version);
    print_offer("read", core->read, "the core confirms reads itself", "reads go through the log");
    print_offer("change", core->change, "scenarios may add and remove members",
                "scenarios that add or remove members do not apply");
    print_offer("transfer", core->transfer, "scenarios may transfer leadership",
                "scenarios that transfer leadership do not apply");
    print_offer("leave", core->leave, "the core is notified before a graceful stop",
                "a graceful stop ends the process at once");
    print_offer("state", core->state,
                is_raft ? "checkers see terms, votes and the commit index" : "scenarios see the leader",
                "checkers see only client responses and replica contents");
    print_offer("raft", is_raft, "Raft's invariants are checked; other protocols must set FL_NOT_RAFT",
                "storage is opaque, and only protocol-independent checkers run");
    print_offer("unordered", (core->flags & FL_UNORDERED) != 0, "messages may be duplicated and reordered",
                "messages arrive in order or not at all");
    if (core->change && is_raft) {
        print_offer("configuration", core->configuration, "quorums are counted across membership changes",
                    "quorums are not counted once the voters change");
    }
}

static int check(struct core *core, const char *path)
{
    char why[1000];
    struct campaign_plan_options *plan = &core->plan.options;
    if (!plan->has_seeds) {
        plan->seed_first = 1;
        plan->seed_last = SEEDS;
    }
    plan->core = path;
    struct guest_core *guest = guest_open(path, plan->core_options, why, sizeof why);
    if (!guest) {
        fprintf(stderr, "faultline core: %s\n", why);
        return CMD_WRONG;
    }
    struct sim_target *target = sim_target_guest(guest);
    plan->target = target;
    print_core(guest_table(guest));
    if (guest_is_object(guest) && !guest_interposes()) {
        puts(
            "This build uses sanitizers and cannot intercept the core's C library calls. It will not detect\n"
            "use of clocks, random numbers, threads, sockets, files or uninitialised memory.");
    }
    int status = cmd_core_checks_run(plan, guest_table(guest));
    sim_target_close(target);
    guest_close(guest);
    return status;
}

static int make_new(const struct core *core)
{
    if (!cmd_skeleton_write(core->folder, core->language ? core->language : "c")) {
        return CMD_WRONG;
    }
    printf("created %s; read its README, then try: make -C %s run\n", core->folder, core->folder);
    return CMD_HELD;
}

static int act(struct core *core, const struct campaign_arguments *arguments)
{
    if (core->wants_checks) {
        struct base_bytes checks = cmd_embedded("checks.lua");
        (void)fwrite(checks.data, 1, checks.size, stdout);
        return CMD_HELD;
    }
    if (core->folder && arguments->word_count == 0) {
        return make_new(core);
    }
    if (core->language && !core->folder) {
        fprintf(stderr, "faultline core: --language requires --new\n");
        return CMD_WRONG;
    }
    if (core->folder) {
        fprintf(stderr, "faultline core: found both %s and --new, expected only one\n", arguments->words[0]);
        return CMD_WRONG;
    }
    if (arguments->word_count != 1) {
        fprintf(stderr, "faultline core: found %s, expected one: FILE or exec:COMMAND\n",
                arguments->word_count == 0 ? "no core" : "several cores");
        return CMD_WRONG;
    }
    return check(core, arguments->words[0]);
}

int cmd_core(int argc, char **argv)
{
    struct core *core = campaign_alloc(sizeof *core);
    struct campaign_arguments arguments = {.command = "core",
                                           .usage = "FILE|exec:COMMAND [options], or --new FOLDER",
                                           .known = known,
                                           .known_count = sizeof known / sizeof known[0],
                                           .target = core};
    int status = CMD_WRONG;
    if (!cmd_usage_read(&arguments, argc, argv, NULL)) {
        status = cmd_usage_status(&arguments);
    } else {
        status = act(core, &arguments);
    }
    free(arguments.words);
    free(core);
    return status;
}
