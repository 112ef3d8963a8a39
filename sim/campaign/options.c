/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/options.h"

#include "sim/base/compare.h"
#include "sim/base/file_guard.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/known.h"
#include "sim/campaign/plan.h"
#include "sim/campaign/text.h"
#include "sim/campaign/workers/pool.h"
#include "sim/world/date.h"
#include "sim/world/faults/table.h"
#include "sim/world/plant/kinds.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

enum { TRIALS_MAX = 1000000000, RUNS_MAX = 100000, DIGEST_LENGTH = 32, FAULT_NAMES_BYTES = 640 };

/* --- what options accept --- */

static bool is_any(const char *value)
{
    (void)value;
    return true;
}

static bool is_number(const char *value)
{
    uint64_t number = 0;
    return campaign_text_u64(value, &number);
}

static bool is_count_up_to(const char *value, uint64_t most)
{
    uint64_t count = 0;
    return campaign_text_u64(value, &count) && count > 0 && count <= most;
}

static bool is_trial_count(const char *value)
{
    return is_count_up_to(value, TRIALS_MAX);
}

static bool is_run_count(const char *value)
{
    return is_count_up_to(value, RUNS_MAX);
}

static bool is_worker_count(const char *value)
{
    return is_count_up_to(value, CAMPAIGN_WORKERS_MAX);
}

static bool is_seeds(const char *value)
{
    uint64_t first = 0;
    uint64_t last = 0;
    return campaign_text_seeds(value, &first, &last);
}

static bool is_fraction(const char *value)
{
    uint32_t number = 0;
    uint32_t count = 0;
    return campaign_text_shard(value, &number, &count);
}

/* A duration that may be zero. */
static bool is_moment(const char *value)
{
    uint64_t moment_ns = 0;
    return campaign_text_duration(value, &moment_ns);
}

static bool is_date(const char *value)
{
    int64_t ignored = 0;
    return value[0] != '\0' && sim_date_parse(value, &ignored);
}

static bool is_duration(const char *value)
{
    uint64_t duration_ns = 0;
    return campaign_text_duration(value, &duration_ns) && duration_ns > 0;
}

static bool is_digest(const char *value)
{
    return strlen(value) == DIGEST_LENGTH && strspn(value, "0123456789abcdef") == DIGEST_LENGTH;
}

static bool is_copy(const char *value)
{
    const char *equals = strchr(value, '=');
    return value[0] == '/' && equals && equals[1] != '\0';
}

static bool is_plant_list(const char *value)
{
    uint32_t kinds = 0;
    return plant_kinds_parse(value, &kinds);
}

static bool is_trial(const char *value)
{
    struct sim_trial trial;
    return sim_trial_parse(&trial, value);
}

static bool is_exhaust_request(const char *value)
{
    struct exhaust_request request;
    return is_trial(value) || exhaust_request_parse(&request, value);
}

/* --- the table --- */

#define EXAMPLE_NAMES "failures, cluster, flaky, app, server, replicated, raft, workers or compose"

static const char expected_moment[] = "MACHINE@TIME such as m2@9.5s, either half, m2:PID@TIME, or violation";
/* These two come from the table of faults. */
static char expected_faults[FAULT_NAMES_BYTES + 80];
static char expected_exhaust[FAULT_NAMES_BYTES + 80];

#define LIST(field, count) .offset = offsetof(struct campaign_plan_options, field), .capacity = (count)
#define FIELD(field) LIST(field, 1)
#define ARRAY(field) LIST(field, sizeof((struct campaign_plan_options){0}.field) / sizeof(const char *))

static_assert(sizeof((struct campaign_plan_options){0}.cluster) ==
                  SIM_CLUSTER_FILES_MAX * sizeof(const char *),
              "the list has a place for each file");

static const struct campaign_option options[OPTION_COUNT] = {
#define OPTION(row, word, users, ...) {.id = OPTION_##row, .name = word, .commands = users, __VA_ARGS__},
#define SPELLING(row, ...)
#include "sim/campaign/options.def"
#undef OPTION
#undef SPELLING
};

/* complete_table fills in what these rows leave out. */
static struct campaign_option spellings[] = {
#define OPTION(row, ...)
#define SPELLING(row, word, users, ...) {.id = OPTION_##row, .name = word, .commands = users, __VA_ARGS__},
#include "sim/campaign/options.def"
#undef OPTION
#undef SPELLING
};
enum { SPELLING_COUNT = sizeof spellings / sizeof spellings[0] };

static void complete_spelling(struct campaign_option *spelling)
{
    const struct campaign_option own = *spelling;
    *spelling = options[own.id];
    bool is_other_name = strcmp(own.name, spelling->name) != 0;

    spelling->name = own.name;
    spelling->commands = own.commands;
    spelling->takes = own.takes ? own.takes : spelling->takes;
    spelling->accepts = own.accepts ? own.accepts : spelling->accepts;
    spelling->expected = own.expected ? own.expected : spelling->expected;
    spelling->help = own.help || is_other_name ? own.help : spelling->help;
    spelling->task = own.task != TASK_INHERITED ? own.task : spelling->task;
}

static void complete_table(void)
{
    if (expected_faults[0] != '\0') {
        return;
    }

    char names[FAULT_NAMES_BYTES];
    sim_fault_names(SIM_BY_FUZZERS, names, sizeof names);
    (void)snprintf(expected_faults, sizeof expected_faults, "all, none or a comma-separated list of %s",
                   names);
    sim_fault_names(SIM_BY_EXHAUST, names, sizeof names);
    (void)snprintf(expected_exhaust, sizeof expected_exhaust,
                   "all or a comma-separated list of %s, and optionally twice", names);

    for (size_t slot = 0; slot < SPELLING_COUNT; slot++) {
        complete_spelling(&spellings[slot]);
    }
    for (size_t id = 0; id < OPTION_COUNT; id++) {
        assert(((options[id].flags & OPTION_CHANGES_RUN) != 0) == (options[id].capacity > 0));
    }
}

const struct campaign_option *campaign_option(enum campaign_option_id id)
{
    assert(id < OPTION_COUNT);
    complete_table();
    return &options[id];
}

const struct campaign_option *campaign_option_named(const char *name)
{
    for (enum campaign_option_id id = 0; id < OPTION_COUNT; id++) {
        if (strcmp(options[id].name, name) == 0) {
            return campaign_option(id);
        }
    }
    return NULL;
}

bool campaign_option_is_taken(const struct campaign_option *option, const char *command)
{
    return sim_has_word(options[option->id].commands, command);
}

uint32_t campaign_options_of(const char *command, const struct campaign_option *out[CAMPAIGN_OPTIONS_MAX])
{
    complete_table();
    uint32_t count = 0;
    for (const struct campaign_option *option = options; option < options + OPTION_COUNT; option++) {
        if (!campaign_option_is_taken(option, command)) {
            continue;
        }

        assert(count < CAMPAIGN_OPTIONS_MAX);
        uint32_t own_slot = count++;
        out[own_slot] = option;
        for (const struct campaign_option *spelling = spellings; spelling < spellings + SPELLING_COUNT;
             spelling++) {
            if (spelling->id == option->id && sim_has_word(spelling->commands, command)) {
                assert(count < CAMPAIGN_OPTIONS_MAX);
                out[strcmp(spelling->name, option->name) == 0 ? own_slot : count++] = spelling;
            }
        }
    }
    return count;
}

bool campaign_option_accepts(const struct campaign_option *option, const char *value)
{
    if (!option->takes) {
        return value == NULL;
    }
    return option->accepts ? option->accepts(value) : value[0] != '\0';
}
