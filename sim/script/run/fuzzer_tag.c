/* What the tags of a scenario mean. Reading results needs that, but no interpreter. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/inputs.h"

#include "sim/base/compare.h"
#include "sim/script/lock_check/lock_check.h"
#include "sim/script/script.h"

#include <string.h>

static bool has_tag(const struct script_scenario *scenario, const char *name)
{
    return sim_is_listed(name, scenario->tags);
}

bool script_scenario_is_fuzzer(const struct script_scenario *scenario)
{
    return has_tag(scenario, "swarm");
}

bool script_scenario_has_own_steps(const struct script_scenario *scenario)
{
    return has_tag(scenario, "own-steps");
}

bool script_scenario_is_any_fuzzer(const struct script_scenario *scenario)
{
    return script_scenario_is_fuzzer(scenario) || has_tag(scenario, "fuzzer");
}

bool script_scenario_is_lock_row(const struct script_scenario *scenario)
{
    return has_tag(scenario, SCRIPT_LOCK_TAG) || script_scenario_is_client_row(scenario);
}

bool script_scenario_is_client_row(const struct script_scenario *scenario)
{
    return has_tag(scenario, SCRIPT_CLIENT_TAG);
}
