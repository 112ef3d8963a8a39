/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/run_options.h"

#include "sim/target/target.h"

#include <stddef.h>
#include <string.h>

#define FIELD(name) offsetof(struct campaign_plan_options, name)

_Static_assert(FIELD(more_cluster_files) == FIELD(cluster) + sizeof(const char *), "they form one list");
_Static_assert(sizeof((struct campaign_plan_options){0}.more_cluster_files) ==
                   (SIM_CLUSTER_FILES_MAX - 1) * sizeof(const char *),
               "the list has a place for each file");

const struct campaign_run_option campaign_run_options[] = {
    {"--cluster", CAMPAIGN_OPTION_TRUSTED, FIELD(cluster), SIM_CLUSTER_FILES_MAX},
    {"--core", CAMPAIGN_OPTION_PROGRAM, FIELD(core), 1},
    {"--core-options", CAMPAIGN_OPTION_TEXT, FIELD(core_options), 1},
    {"--checks", CAMPAIGN_OPTION_TEXT, FIELD(checks), 1},
    {"--server", CAMPAIGN_OPTION_TRUSTED, FIELD(server), 1},
    {"--image", CAMPAIGN_OPTION_TRUSTED, FIELD(image), 1},
    {"--server-binary", CAMPAIGN_OPTION_PROGRAM, FIELD(server_binaries), 8},
    {"--base-binary", CAMPAIGN_OPTION_PROGRAM, FIELD(base_binaries), 8},
    {"--server-args", CAMPAIGN_OPTION_TEXT, FIELD(server_args), 1},
    {"--server-config", CAMPAIGN_OPTION_TRUSTED, FIELD(server_config), 1},
    {"--server-build", CAMPAIGN_OPTION_TEXT, FIELD(server_build), 1},
    {"--program", CAMPAIGN_OPTION_TRUSTED, FIELD(programs), 32},
    {"--mount", CAMPAIGN_OPTION_TRUSTED, FIELD(mounts), 16},
    {"--workspace", CAMPAIGN_OPTION_TRUSTED, FIELD(workspaces), 64},
    {"--app-image", CAMPAIGN_OPTION_TRUSTED, FIELD(app_image), 1},
    {"--compose", CAMPAIGN_OPTION_TRUSTED, FIELD(compose), 1},
    {"--images", CAMPAIGN_OPTION_TRUSTED, FIELD(images), 16},
    {"--allow-bind", CAMPAIGN_OPTION_TRUSTED, FIELD(allowed_binds), 16},
    {"--env", CAMPAIGN_OPTION_TEXT, FIELD(variables), 128},
    {"--login", CAMPAIGN_OPTION_TEXT, FIELD(login), 1},
    {"--cluster-domain", CAMPAIGN_OPTION_TEXT, FIELD(cluster_domain), 1},
    {"--faults", CAMPAIGN_OPTION_TEXT, FIELD(faults), 1},
    {"--plant", CAMPAIGN_OPTION_TEXT, FIELD(plant), 1},
    {"--exhaust", CAMPAIGN_OPTION_TEXT, FIELD(exhaust), 1},
    {"--known", CAMPAIGN_OPTION_TEXT, FIELD(known), 1},
    {"--strict", CAMPAIGN_OPTION_SWITCH, FIELD(strict), 1},
    {"--native", CAMPAIGN_OPTION_SWITCH, FIELD(native), 1},
    {.name = NULL},
};

const struct campaign_run_option *campaign_run_option_named(const char *name)
{
    for (const struct campaign_run_option *option = campaign_run_options; option->name; option++) {
        if (strcmp(option->name, name) == 0) {
            return option;
        }
    }
    return NULL;
}

const char *campaign_run_option_value(const struct campaign_run_option *option,
                                      const struct campaign_plan_options *plan, size_t slot)
{
    const char *const *values = (const void *)((const char *)plan + option->offset);
    return slot < option->capacity ? values[slot] : NULL;
}

bool campaign_run_option_add(const struct campaign_run_option *option, struct campaign_plan_options *plan,
                             const char *value)
{
    const char **values = (void *)((char *)plan + option->offset);
    for (size_t slot = 0; slot < option->capacity; slot++) {
        if (!values[slot]) {
            values[slot] = value;
            return true;
        }
    }
    return false;
}

void campaign_run_options_clear(struct campaign_plan_options *plan)
{
    for (const struct campaign_run_option *option = campaign_run_options; option->name; option++) {
        memset((char *)plan + option->offset, 0, option->capacity * sizeof(const char *));
    }
}

const struct campaign_plan_options *campaign_run_options_of(const struct campaign_plan_options *plan,
                                                            const struct script_scenario *scenario)
{
    for (size_t i = 0; i < plan->by_scenario_count; i++) {
        const struct campaign_plan_options *own = &plan->by_scenario[i];
        if (strcmp(own->scenario, scenario->name) == 0 && strcmp(own->paths[0], scenario->file) == 0) {
            return own;
        }
    }
    return plan;
}
