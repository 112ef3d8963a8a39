/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/needs.h"

#include "sim/check/evidence.h"
#include "sim/script/deployment/compose.h"
#include "sim/script/kubernetes/pods.h"
#include "sim/script/run/run.h"
#include "sim/world/native.h"
#include "sim/world/option_support.h"
#include "sim/world/target/hooks.h"

#include <string.h>

const char *const script_offers[] = {
#define CAPABILITY(name, lua, text) lua,
#include "sim/world/target/capabilities.def"
};

static const char *const texts[] = {
#define CAPABILITY(name, lua, text) text,
#include "sim/world/target/capabilities.def"
};

/* What a driver must have in order to offer a capability. */
static const char *const hooks[SIM_CAPABILITY_COUNT] = {
    [SIM_CAN_CHANGE] = "add_member and remove_member",
    [SIM_CAN_TRANSFER] = "move_leader",
    [SIM_CAN_COMPACT] = "compact",
    [SIM_CAN_BACKUP] = "backup and the mode \"restore\"",
    [SIM_CAN_FORCE] = "the mode \"force\"",
    [SIM_CAN_BOOTSTRAP] = "the mode \"bootstrap\"",
    [SIM_CAN_TOKEN] = "uses_token",
    [SIM_CAN_LEADER] = "leader or status",
    [SIM_CAN_STATUS] = "status",
    [SIM_CAN_LEASES] = "grant, renew and revoke",
    [SIM_CAN_REGISTERS] = "get and put",
};

static const struct {
    const char *class;
    const char *name; /* Method or field name. */
    enum sim_capability capability;
} needs[] = {
    {"cluster", "add_member", SIM_CAN_CHANGE},       {"cluster", "remove_member", SIM_CAN_CHANGE},
    {"cluster", "replace_member", SIM_CAN_CHANGE},   {"cluster", "promote", SIM_CAN_CHANGE},
    {"cluster", "change_members", SIM_CAN_JOINT},    {"cluster", "move_leader", SIM_CAN_TRANSFER},
    {"cluster", "backup", SIM_CAN_BACKUP},           {"cluster", "restore", SIM_CAN_BACKUP},
    {"cluster", "force_new_cluster", SIM_CAN_FORCE}, {"cluster", "bootstrap", SIM_CAN_BOOTSTRAP},
    {"cluster", "discovery", SIM_CAN_DISCOVERY},     {"cluster", "await_applied", SIM_CAN_REVISIONS},
    {"cluster", "lost", SIM_CAN_REVISIONS},          {"member", "compact", SIM_CAN_COMPACT},
    {"member", "vote", SIM_CAN_REVISIONS},           {"member", "commit", SIM_CAN_STATUS},
    {"member", "applied", SIM_CAN_REVISIONS},        {"member", "last_index", SIM_CAN_REVISIONS},
    {"member", "last_term", SIM_CAN_REVISIONS},      {"member", "term_at", SIM_CAN_REVISIONS},
    {"member", "revision", SIM_CAN_REVISIONS},       {"member", "store_hash", SIM_CAN_REVISIONS},
    {"member", "database", SIM_CAN_REVISIONS},       {"lease", "ttl", SIM_CAN_REVISIONS},
    {"member", "stall", SIM_CAN_INTERNALS},          {"member", "memory", SIM_CAN_INTERNALS},
    {"member", "descriptors", SIM_CAN_PROCESSES},    {"member", "threads", SIM_CAN_PROCESSES},
    {"member", "goroutines", SIM_CAN_PROCESSES},     {"backup", "hash", SIM_CAN_INTERNALS},
};

const struct sim_target *script_target(lua_State *lua)
{
    return sim_target_or_default(script_state_of(lua)->sources->target);
}

void script_need(lua_State *lua, enum sim_capability capability)
{
    const struct sim_target *target = script_target(lua);
    if (sim_target_can(target, capability)) {
        return;
    }

    /* The server itself may well have what its driver does not describe. */
    if (target->hooks && !target->deployment && hooks[capability]) {
        script_doom(lua, SCRIPT_INAPPLICABLE, "needs %s, but the driver lacks %s", texts[capability],
                    hooks[capability]);
    } else {
        script_doom(lua, SCRIPT_INAPPLICABLE, "needs %s, which %s%s does not offer", texts[capability],
                    target->deployment ? "a deployment of " : "", target->name);
    }
}

static bool needs_members(const char *class, const char *method)
{
    static const char *const others[] = {"app",     "compose",  "service", "kill_commands", "exec",
                                         "http",    "end_boot", "members", "partition",     "isolate",
                                         "cut",     "hold",     "release", "link",          "reset",
                                         "dns",     "heal",     "network", "nemesis",       "cost",
                                         "explore", "evict",    "rollout", "inject",        "tolerates",
                                         "seed"};
    for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
        if (strcmp(others[i], method) == 0) {
            return false;
        }
    }
    return strcmp(class, "cluster") == 0;
}

/* These look into the emulated kernel or the simulated disk. */
static void check_emulated(lua_State *lua, const char *method)
{
    static const char *const emulated[] = {"descriptors", "disk_used", "goroutines", "hold_at", "image",
                                           "lock_sites",  "move",      "reset",      "threads"};
    const struct script_run *run = script_state_of(lua)->run;
    for (size_t i = 0; run && i < sizeof emulated / sizeof emulated[0]; i++) {
        if (strcmp(emulated[i], method) == 0 && !sim_use_simulation(run->world, "", method)) {
            script_doom(lua, SCRIPT_INAPPLICABLE, "needs the simulation");
        }
    }
}

static void note_stand_in(lua_State *lua, const char *method)
{
    const struct script_run *run = script_state_of(lua)->run;
    bool asks_for_role = strcmp(method, "await_leader") == 0 || strcmp(method, "leader") == 0 ||
                         strcmp(method, "followers") == 0 || strcmp(method, "role") == 0;
    if (run && asks_for_role && sim_has_unknown_roles(run->world)) {
        check_skipped(sim_world_check(run->world), CHECK_EVIDENCE_SKIPPED_LEADER, "", "");
    }
}

const char *script_method_offer(const char *class, const char *method)
{
    for (size_t i = 0; i < sizeof needs / sizeof needs[0]; i++) {
        if (strcmp(needs[i].name, method) == 0 && strcmp(needs[i].class, class) == 0) {
            return script_offers[needs[i].capability];
        }
    }
    return NULL;
}

void script_need_method(lua_State *lua, const char *class, const char *method)
{
    const struct sim_target *target = script_target(lua);
    if (target->deployment) {
        script_deployment_check_method(lua, class, method);
    }
    if (sim_target_can(target, SIM_CAN_PROCESSES)) {
        check_emulated(lua, method);
        note_stand_in(lua, method);
    }
    if (!target->start && needs_members(class, method)) {
        script_error(lua, "c:%s needs members, but only applications run; add --server etcd or a driver",
                     method);
    }
    for (size_t i = 0; i < sizeof needs / sizeof needs[0]; i++) {
        if (!sim_target_can(target, needs[i].capability) && strcmp(needs[i].name, method) == 0 &&
            strcmp(needs[i].class, class) == 0) {
            script_need(lua, needs[i].capability);
        }
    }
}

void script_need_options(lua_State *lua, const struct sim_cluster_options *options)
{
    const struct sim_target *target = script_target(lua);
    if (target->deployment) {
        script_deployment_check_options(lua, options);
        return;
    }

    for (const struct sim_option *option = sim_option_table; option->name; option++) {
        bool is_refused = option->capability != SIM_CAPABILITY_COUNT &&
                          sim_option_support(option, target) == SIM_OPTION_REFUSES;
        bool is_left_to_pods =
            option->capability == SIM_CAN_BOOTSTRAP && is_refused && script_has_pods(target);
        if (is_refused && !is_left_to_pods && sim_option_member_setting(option, options, target) != 0) {
            script_need(lua, option->capability);
        }
    }
}

void script_need_world(lua_State *lua, const struct sim_options *options, const char *const *names)
{
    for (; names && *names; names++) {
        for (size_t i = 0; script_offers[i]; i++) {
            if (strcmp(script_offers[i], *names) == 0) {
                script_need(lua, (enum sim_capability)i);
            }
        }
    }
    script_need_options(lua, &options->cluster);
    for (uint32_t member = 1; member <= SIM_MEMBERS_MAX; member++) {
        if (options->has_member[member]) {
            script_need_options(lua, &options->member[member]);
        }
    }
    if (options->cluster.members > 1) {
        script_need(lua, SIM_CAN_REPLICATION);
    }
}
