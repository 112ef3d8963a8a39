/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/shared_boot.h"

#include "sim/base/random.h"
#include "sim/script/bindings/cluster.h"
#include "sim/script/regression/regression.h"
#include "sim/script/search.h"

#include <stdio.h>

int script_cluster_end_boot(lua_State *lua)
{
    struct script_run *run = script_cluster_self(lua, "end_boot");
    const struct script_run_options *options = run->options;
    if (!run->current) { /* A simulation cannot be copied in the middle of a step. */
        script_error(lua, "c:end_boot: cannot be called in a callback; call it from run");
    }
    if (run->has_ended_boot) {
        script_error(lua, "c:end_boot: the boot has already ended");
    }
    run->has_ended_boot = true;
    uint64_t seed = options->at_boot_end ? options->at_boot_end(options->context) : options->seed;
    run->seed_after_boot = seed;
    sim_random_diverge(seed == script_boot_seed(run->scenario, seed) ? 0 : seed);

    const struct script_regression *regression = script_regression_of(lua);
    if (regression->pins_draws) {
        seed = regression->draws_seed;
        sim_random_pin(&run->state->random, seed == script_boot_seed(run->scenario, seed) ? 0 : seed);
    }
    script_search_set_seed(lua, seed, 1);
    return 0;
}

int script_cluster_seed(lua_State *lua)
{
    const struct script_run *run = script_cluster_self(lua, "seed");
    lua_pushinteger(lua, (lua_Integer)script_boot_seed(run->scenario, run->options->seed));
    return 1;
}

static int call_branch_point(lua_State *lua)
{
    struct script_run *run = script_run_check(lua, "branch_point");
    lua_pushinteger(lua, (lua_Integer)run->options->at_branch_point(run->options->context, &run->until_ns));
    return 1;
}

void script_branch_point_open(lua_State *lua, const struct script_run *run)
{
    if (run->options->at_branch_point) {
        lua_register(lua, "branch_point", call_branch_point);
    }
}

bool script_boot_check(const struct script_run *run, struct script_stop *stop)
{
    if (run->scenario->seeds_per_boot <= 1 || run->has_ended_boot) {
        return true;
    }

    stop->cause = SCRIPT_WRONG;
    (void)snprintf(stop->text, sizeof stop->text,
                   "%.700s:%u: seeds_per_boot: the run never called c:end_boot(), so the seeds of a boot "
                   "would all be the same run",
                   run->start.source->path, (unsigned)run->start.line);
    return false;
}
