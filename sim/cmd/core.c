/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/embedded.h"
#include "sim/cmd/plan.h"
#include "sim/world/guest/library/interpose.h"
#include "sim/world/guest/load.h"
#include "sim/world/target/target.h"

#include <stdio.h>
#include <stdlib.h>

enum { SEEDS = 5 };

struct core {
    struct cmd_plan plan; /* First, for the shared setters. */
    const char *folder;   /* --new; NULL to test an existing core. */
    const char *language;
    bool wants_checks;
};

static bool set_language(void *target, const char *value)
{
    struct core *core = target;
    core->language = value;
    return cmd_skeleton_knows(value);
}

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
    print_offer("stable_leader", (core->flags & FL_STABLE_LEADER) != 0,
                "a connected majority must keep a leader in a partial partition",
                "a partial partition may stop all progress");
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

static int act(struct core *core, const struct cmd_line *arguments)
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

int cmd_core(struct cmd_line *line)
{
    static const struct cmd_setter setters[] = {{OPTION_LANGUAGE, set_language}, {0}};
    struct core *core = sim_allocate(sizeof *core);
    core->folder = cmd_text(line, OPTION_NEW_CORE);
    core->wants_checks = cmd_has(line, OPTION_LIST_CHECKS);
    int status = cmd_plan_read(&core->plan, &line->command, setters) ? act(core, line) : CMD_WRONG;
    free(core);
    return status;
}
