/* Sorts the scenarios of several campaigns into columns. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/systems/systems.h"

#include "sim/campaign/memory.h"
#include "sim/campaign/run_options.h"

#include <assert.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

void report_systems_append(char **text, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    size_t size = (size_t)vsnprintf(NULL, 0, format, arguments) + 1;
    va_end(arguments);
    size_t used = *text ? strlen(*text) : 0;
    *text = sim_resize(*text, used + size);
    va_start(arguments, format);
    (void)vsnprintf(*text + used, size, format, arguments);
    va_end(arguments);
}

/* Appends to `text`, which may be NULL, and returns it. */
static char *add_settings(char *text, const struct campaign_plan_options *plan)
{
    for (uint32_t i = 0; i < plan->param_count; i++) {
        report_systems_append(&text, "%s%s=%s", text ? " " : "", plan->params[i].name, plan->params[i].value);
    }
    for (enum campaign_option_id id = 0; id < OPTION_COUNT; id++) {
        const struct campaign_option *option = campaign_option(id);
        bool is_setting = !(option->flags & OPTION_IS_NO_SETTING);
        const char *value;
        for (size_t i = 0; is_setting && (value = campaign_run_option_value(option, plan, i)); i++) {
            report_systems_append(&text, "%s%s %s", text ? " " : "", option->name, value);
        }
    }
    return text ? text : sim_copy_text("default");
}

char *report_systems_describe(const struct campaign_plan_options *plan)
{
    char *text = NULL;
    if (plan->server) {
        report_systems_append(&text, "--server %s (%s)", plan->server,
                              plan->server_build ? plan->server_build : "unknown build");
    } else if (!plan->core) { /* --core is a setting. */
        text = sim_copy_text("the built-in core");
    }
    return add_settings(text, plan);
}

static struct report_column *column_for(struct report_systems *systems, const char *system,
                                        const struct campaign_plan_options *plan)
{
    struct report_column wanted = {.system = system,
                                   .server = plan->server ? plan->server : "",
                                   .build = plan->server_build ? plan->server_build : "",
                                   .settings = add_settings(NULL, plan)};
    size_t namesake_count = 0;
    bool has_other_driver = false;
    for (size_t i = 0; i < systems->column_count; i++) {
        struct report_column *column = &systems->columns[i];
        if (strcmp(column->system, system) != 0) {
            continue;
        }
        if (strcmp(column->build, wanted.build) == 0 && strcmp(column->settings, wanted.settings) == 0) {
            free(wanted.settings);
            return column;
        }
        namesake_count++;
        has_other_driver |= strcmp(column->server, wanted.server) != 0;
    }
    wanted.title = sim_copy_text(system);
    if (has_other_driver) {
        report_systems_append(&wanted.title, " (%zu: %s)", namesake_count + 1, wanted.server);
    } else if (namesake_count > 0) {
        report_systems_append(&wanted.title, " (%zu)", namesake_count + 1);
    }
    systems->columns = campaign_grow(systems->columns, systems->column_count, sizeof wanted);
    systems->columns[systems->column_count] = wanted;
    return &systems->columns[systems->column_count++];
}

static bool has_claims(const struct campaign_tally *tally)
{
    return tally->scenario->claims && tally->scenario->claims[0];
}

static const char *check_campaign(const struct report_systems *systems, const struct campaign *campaign)
{
    bool has_results = systems->lists_scenarios;
    for (size_t i = 0; i < campaign->tally_count; i++) {
        const struct campaign_tally *tally = &campaign->tallies[i];
        has_results |= tally->scenario->exhaust || has_claims(tally) || tally->scenario->failure_mode;
        /* A campaign has one list of known bugs, which would be held against each of them. */
        if (tally->system && strcmp(tally->system, campaign_system(campaign)) != 0) {
            return "it merges the results of several systems; pass their own files";
        }
    }
    return has_results ? NULL : "it has neither claims nor steps of --exhaust; run scenarios/servers/claims";
}

static bool has_same_runs(const struct campaign_tally *a, const struct campaign_tally *b)
{
    return a->runs == b->runs && a->digest == b->digest;
}

/* Copies of a scenario's file count as one if their runs are the same. */
static bool may_share_runs(const struct campaign_tally *a, const struct campaign_tally *b)
{
    return a->all != b->all && a->runs > a->inapplicable && b->runs > b->inapplicable &&
           strcmp(a->scenario->name, b->scenario->name) == 0 &&
           (has_same_runs(a, b) || strcmp(a->scenario->file, b->scenario->file) == 0);
}

/* Returns an earlier campaign's results for the same scenario, or NULL. */
static const struct campaign_tally *find_earlier(const struct report_column *column,
                                                 const struct campaign_tally *tally, const char *faults)
{
    for (size_t i = 0; tally->scenario->exhaust && i < column->explored_count; i++) {
        if (strcmp(column->explored[i].faults, faults) == 0 &&
            may_share_runs(column->explored[i].tally, tally)) {
            return column->explored[i].tally;
        }
    }
    for (size_t i = 0; !tally->scenario->exhaust && i < column->scenarios.tally_count; i++) {
        if (may_share_runs(&column->scenarios.tallies[i], tally)) {
            return &column->scenarios.tallies[i];
        }
    }
    return NULL;
}

const char *report_systems_add(struct report_systems *systems, const struct campaign *campaign,
                               const char *fallback)
{
    assert(systems->row_count == 0);
    const char *refusal = check_campaign(systems, campaign);
    if (refusal) {
        return refusal;
    }
    for (size_t i = 0; i < campaign->tally_count; i++) {
        const struct campaign_tally *tally = &campaign->tallies[i];
        const struct campaign_plan_options *plan =
            campaign_run_options_of(&campaign->options->plan, tally->scenario);
        struct report_column *column = column_for(systems, tally->system ? tally->system : fallback, plan);
        struct campaign *own = &column->scenarios;
        column->is_incomplete |= campaign->gap_count > 0 || tally->is_incomplete;
        if (!own->options || has_claims(tally)) {
            own->options = campaign->options; /* Only results with claims list the known bugs. */
        }
        const char *faults = plan->exhaust ? plan->exhaust : "faults";
        const struct campaign_tally *earlier = find_earlier(column, tally, faults);
        if (earlier && has_same_runs(earlier, tally)) {
            continue;
        }
        if (earlier) { /* A tally does not list its seeds, so the common ones cannot be left out. */
            return "an earlier file has runs of the same scenario and system; combine them with faultline "
                   "merge";
        }
        if (tally->scenario->exhaust) {
            column->explored =
                campaign_grow(column->explored, column->explored_count, sizeof *column->explored);
            column->explored[column->explored_count++] = (struct report_explored){tally, faults};
        } else {
            own->tallies = campaign_grow(own->tallies, own->tally_count, sizeof *tally);
            own->tallies[own->tally_count++] = *tally;
        }
    }
    return NULL;
}

static void release_cell(struct report_cell *cell)
{
    for (size_t i = 0; i < cell->note_count; i++) {
        free(cell->notes[i]);
    }
    free(cell->notes);
    free(cell->text);
    free(cell->figure);
}

void report_systems_release(struct report_systems *systems)
{
    for (size_t i = 0; i < systems->row_count; i++) {
        for (size_t j = 0; j < systems->column_count; j++) {
            release_cell(&systems->rows[i].cells[j]);
        }
        free(systems->rows[i].cells);
        free(systems->rows[i].label);
    }
    for (size_t i = 0; i < systems->column_count; i++) {
        struct report_column *column = &systems->columns[i];
        campaign_claims_release(&column->claims);
        free(column->scenarios.tallies);
        free(column->explored);
        free(column->settings);
        free(column->title);
    }
    free(systems->rows);
    free(systems->columns);
    *systems = (struct report_systems){0};
}
