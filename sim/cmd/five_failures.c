/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/cmd.h"

#include "sim/cmd/find.h"

#include <unistd.h>

/* Returns the servers' folder if `path` is the built-in core's. A project's own "failures" has no such neighbour. */
static const char *find_counterpart(const char *path)
{
    static char counterpart[2 * CMD_FOLDER_MAX];
    static const char name[] = "failures";
    size_t size = strlen(path);
    while (size > 0 && path[size - 1] == '/') {
        size--;
    }
    if (size < strlen(name) || strncmp(path + size - strlen(name), name, strlen(name)) != 0) {
        return NULL;
    }

    (void)snprintf(counterpart, sizeof counterpart, "%.*sservers/claims", (int)(size - strlen(name)), path);
    return access(counterpart, F_OK) == 0 ? counterpart : NULL;
}

/* Returns the count of parameters if there is no such one. */
static uint32_t find_quick(const struct cmd_plan *plan)
{
    uint32_t slot = 0;
    while (slot < plan->options.param_count && strcmp(plan->params[slot].name, "quick") != 0) {
        slot++;
    }
    return slot;
}

static const char *default_path(const struct run *run)
{
    if (run->plan.options.server) {
        return run->printer.with_claims ? "servers/claims" : "servers/claims/modes.lua";
    }
    return run->printer.with_claims ? "failures" : "failures/modes.lua";
}

void cmd_choose_five_failures(struct run *run, struct cmd_line *line)
{
    struct campaign_plan_options *options = &run->plan.options;
    uint32_t quick = find_quick(&run->plan);
    bool has_stored_path = run->resumes && !run->may_start;
    if (!run->printer.is_brief && !run->printer.with_claims) {
        return;
    }

    if (line->word_count == 0 && !options->cluster[0] && !has_stored_path) {
        line->words[line->word_count++] = cmd_find_scenarios(default_path(run));
        if (!options->server && quick == options->param_count) {
            (void)cmd_plan_set(&run->plan, OPTION_PARAM, "quick=true");
        }
        return;
    }

    /* A selection is from the folder that the user has named, except in the command of scenarios/run.sh. */
    bool has_selection = options->filters[0] || options->scenarios[0] || options->tags[0];
    bool wants_both = run->printer.is_brief && run->printer.with_claims;
    if (line->word_count == 0 || !options->server || (has_selection && !wants_both)) {
        return;
    }
    const char *counterpart = find_counterpart(line->words[0]);
    if (!counterpart) {
        return;
    }

    line->words[0] = counterpart;
    if (quick < options->param_count) { /* The servers' scenarios have few seeds anyway. */
        run->plan.params[quick] = run->plan.params[--options->param_count];
    }
}
