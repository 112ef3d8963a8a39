/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* memmem */
#include "sim/script/strict/ignored_options.h"

#include "core/base/hash.h"
#include "sim/script/needs.h"
#include "sim/script/run/inputs.h"
#include "sim/script/syntax/tree.h"
#include "sim/world/ending/evidence/intent.h"
#include "sim/world/option_support.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

/* The results of sim_option_setting, by row. */
struct settings {
    uint64_t at_start[SIM_OPTION_COUNT_MAX];
    uint64_t at_restarts[SIM_OPTION_COUNT_MAX];
};

/* The registry key of the settings. */
static const char settings_key;

static struct settings *settings_of(lua_State *lua)
{
    (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, &settings_key);
    struct settings *settings = lua_touserdata(lua, -1);
    lua_pop(lua, 1);
    if (!settings) {
        settings = memset(lua_newuserdatauv(lua, sizeof *settings, 0), 0, sizeof *settings);
        lua_rawsetp(lua, LUA_REGISTRYINDEX, &settings_key);
    }
    return settings;
}

/* The options of tokens mean nothing without `auth`, on any target. */
static enum sim_support support_with(const struct sim_option *option,
                                     const struct sim_cluster_options *cluster,
                                     const struct sim_target *target)
{
    bool is_of_token = option->group == SIM_IN_CLUSTER &&
                       (option->offset == offsetof(struct sim_cluster_options, auth_jwt) ||
                        option->offset == offsetof(struct sim_cluster_options, auth_ttl_ns));
    if (is_of_token && !cluster->auth) {
        return SIM_OPTION_UNJUDGED;
    }
    return sim_option_support(option, target);
}

void script_ignored_options_note(lua_State *lua, const struct sim_options *options)
{
    struct settings *settings = settings_of(lua);
    const struct sim_target *target = script_target(lua);
    for (size_t slot = 0; sim_option_table[slot].name; slot++) {
        if (support_with(&sim_option_table[slot], &options->cluster, target) != SIM_OPTION_TAKES) {
            settings->at_start[slot] = sim_option_setting(&sim_option_table[slot], options, target);
        }
    }
}

void script_ignored_options_note_restart(lua_State *lua, const struct sim_cluster_options *before,
                                         const struct sim_cluster_options *after)
{
    struct settings *settings = settings_of(lua);
    const struct sim_target *target = script_target(lua);
    for (size_t slot = 0; sim_option_table[slot].name; slot++) {
        uint64_t setting = sim_option_member_setting(&sim_option_table[slot], after, target);
        if (setting != sim_option_member_setting(&sim_option_table[slot], before, target)) {
            settings->at_restarts[slot] = base_hash_u64(settings->at_restarts[slot], setting) | 1;
        }
    }
}

/* Does any file have `x.name`, or a string with that name? A table's own `name = 1` reads nothing. */
static bool may_read_field(const struct script_sources *sources, const char *name)
{
    for (uint32_t slot = 0; sources && slot < sources->count; slot++) {
        const struct script_node *root = sources->items[slot].tree ? sources->items[slot].tree->root : NULL;
        for (const struct script_node *node = root; node; node = script_node_after(node, root)) {
            bool is_field = script_node_is(script_node_key(node, SCRIPT_NODE_INDEX), SCRIPT_NODE_KEY, name);
            bool is_in_text = node->kind == SCRIPT_NODE_STRING && node->token.size > 0 &&
                              memmem(node->token.data, node->token.size, name, strlen(name));
            if (is_field || is_in_text) {
                return true;
            }
        }
    }
    return false;
}

static enum sim_support support_in(const struct script_run *run, const struct sim_option *option)
{
    const struct sim_options *options = sim_world_options(run->world);
    enum sim_support support = support_with(option, &options->cluster, options->target);
    if (support != SIM_OPTION_IF_READ) {
        return support;
    }

    /* A script may give the server its timeouts in `args`, and set the options so that the checkers know them. */
    bool has_own_command = options->cluster.arguments[0] != '\0' || options->cluster.binary[0] != '\0';
    if (has_own_command || may_read_field(options->target->driver_sources, option->name)) {
        return SIM_OPTION_PASSES;
    }
    return SIM_OPTION_IGNORES;
}

static void count_ignored(const struct script_run *run, const char *name, bool is_decisive)
{
    if (sim_intends(run->world, SIM_INTENT_IGNORED_OPTION)) {
        check_skipped(sim_world_check(run->world), CHECK_EVIDENCE_SKIPPED_OPTION, name, "");
    } else if (is_decisive) {
        script_input_count(run, CHECK_EVIDENCE_USED_OPTION, name, false);
    } else {
        script_input_count(run, CHECK_EVIDENCE_IDLE_OPTION, name, false);
    }
}

static void count_passed(const struct script_run *run, const char *name, uint64_t setting)
{
    if (!run->scenario->is_experiment || sim_intends(run->world, SIM_INTENT_IGNORED_OPTION)) {
        return;
    }

    char value[17];
    (void)snprintf(value, sizeof value, "%016" PRIx64, setting);
    script_evidence_add(run, (struct check_evidence){.kind = CHECK_EVIDENCE_USED_PASSED_OPTION,
                                                     .subject = name,
                                                     .detail = value});
}

void script_ignored_options_count(const struct script_run *run)
{
    const struct settings *settings = settings_of(run->state->lua);
    for (size_t slot = 0; sim_option_table[slot].name; slot++) {
        uint64_t at_start = settings->at_start[slot];
        uint64_t at_restarts = settings->at_restarts[slot];
        if (at_start == 0 && at_restarts == 0) {
            continue;
        }

        const char *name = sim_option_table[slot].name;
        enum sim_support support = support_in(run, &sim_option_table[slot]);
        assert(support != SIM_OPTION_IF_READ);
        if (support == SIM_OPTION_PASSES || support == SIM_OPTION_ALWAYS) {
            count_passed(run, name, base_hash_u64(at_start, at_restarts));
        } else if (support == SIM_OPTION_IGNORES) {
            count_ignored(run, name, run->scenario->is_experiment);
        } else if (support == SIM_OPTION_UNJUDGED) {
            count_ignored(run, name, run->scenario->is_experiment || at_start != 0);
        }
    }
}
