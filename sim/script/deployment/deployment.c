/* Scenarios whose members are the services of a Compose file.
 *
 * The file decides how many members there are and how each starts. A scenario runs unchanged if it leaves that alone,
 * and does not apply otherwise: running it with other settings than it asks for would test something else. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/deployment/compose.h"

#include "sim/base/compare.h"
#include "sim/script/fields.h"
#include "sim/script/kubernetes/pods.h"
#include "sim/script/needs.h"
#include "sim/script/value.h"
#include "sim/world/option_support.h"
#include "sim/world/programs/application.h"
#include "sim/world/programs/pods.h"
#include "sim/world/programs/services.h"

#include <inttypes.h>
#include <string.h>

static const char *file_kind(lua_State *lua)
{
    return script_has_pods(script_target(lua)) ? "manifest" : "Compose file";
}

void script_deployment_check_options(lua_State *lua, const struct sim_cluster_options *options)
{
    const struct sim_cluster_options *deployed = script_target(lua)->deployment;
    bool has_pods = script_has_pods(script_target(lua));
    if (options->members != deployed->members) {
        script_doom(lua, SCRIPT_INAPPLICABLE, "needs %" PRIu32 " members, but the %s has %" PRIu32,
                    options->members, file_kind(lua), deployed->members);
    }
    if (options->start_none && !has_pods) {
        script_doom(lua, SCRIPT_INAPPLICABLE,
                    "needs a bootstrap of its own, but the Compose file starts the members");
    }
    for (const struct sim_option *option = sim_option_table; option->name; option++) {
        if (option->on[SIM_ON_DEPLOYMENT] == SIM_OPTION_REFUSES &&
            sim_option_member_setting(option, options, script_target(lua)) != 0) {
            script_doom(lua, SCRIPT_INAPPLICABLE, "needs another cluster.%s than the %s's", option->name,
                        file_kind(lua));
        }
    }
}

void script_deployment_check_method(lua_State *lua, const char *class, const char *method)
{
    static const char *const of_cluster[] = {"add_member",     "remove_member",
                                             "replace_member", "update_member",
                                             "restore",        "force_new_cluster",
                                             "bootstrap",      NULL};
    static const char *const of_member[] = {"move", "certificate", NULL};
    if ((strcmp(class, "cluster") == 0 && sim_is_listed(method, of_cluster)) ||
        (strcmp(class, "member") == 0 && sim_is_listed(method, of_member))) {
        script_doom(lua, SCRIPT_INAPPLICABLE, "needs %c:%s, but the %s decides how the members run", class[0],
                    method, file_kind(lua));
    }
}

static int after_run(lua_State *lua, int status, lua_KContext context)
{
    (void)lua;
    (void)status;
    (void)context;
    return 0;
}

static int after_setup(lua_State *lua, int status, lua_KContext context)
{
    (void)status;
    (void)context;
    lua_pushvalue(lua, lua_upvalueindex(1));
    lua_insert(lua, 1);
    lua_callk(lua, lua_gettop(lua) - 1, 0, 0, after_run);
    return 0;
}

/* Through the method, so that tape.lua can leave it out. */
static int start_services(lua_State *lua)
{
    (void)lua_getfield(lua, 1, "compose");
    lua_pushvalue(lua, 1);
    lua_callk(lua, 1, 0, 0, after_setup);
    return after_setup(lua, LUA_OK, 0);
}

void script_deployment_wrap(lua_State *lua)
{
    lua_pushcclosure(lua, start_services, 1);
}

int script_deployment_push(lua_State *lua)
{
    const struct sim_target *target = script_target(lua);
    if (!target->deployment) {
        lua_pushnil(lua);
        return 1;
    }
    lua_newtable(lua);
    script_field_integer(lua, "members", target->deployment->members);
    script_push_ns(lua, target->apps->services->election_ns(target));
    lua_setfield(lua, -2, "election");
    script_push_ns(lua, target->deployment->election_ns);
    lua_setfield(lua, -2, "E");
    script_push_ns(lua, target->deployment->heartbeat_ns);
    lua_setfield(lua, -2, "heartbeat");
    script_field_flag(lua, "pre_vote", target->deployment->pre_vote);
    script_field_flag(lua, "has_pods", script_has_pods(target));
    script_field_text(lua, "client_service",
                      script_has_pods(target) ? sim_pods_of(target)->client_service(target) : NULL);
    return 1;
}
