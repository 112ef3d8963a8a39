/* Schedulers and CI systems pass a job's index in the environment. Some count from 0, and not all give
 * the total. The table lists inner systems first, since one may run inside another.
 *
 * A Slurm array must be 1-N. Slurm reports a total of 1 for a task that is rerun alone, so that case
 * needs auto/N. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/shard.h"

#include "sim/base/text.h"
#include "sim/campaign/text.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const struct scheduler {
    const char *number;
    const char *count; /* NULL if the system gives no total. */
    uint64_t first;
} schedulers[] = {
    {"SLURM_ARRAY_TASK_ID", "SLURM_ARRAY_TASK_COUNT", 1}, /* Slurm's job arrays */
    {"JOB_COMPLETION_INDEX", NULL, 0},                    /* Kubernetes' indexed jobs */
    {"CI_NODE_INDEX", "CI_NODE_TOTAL", 1},                /* GitLab's parallel */
    {"STRATEGY_JOB_INDEX", "STRATEGY_JOB_TOTAL", 0},      /* GitHub's matrix; set by the workflow */
    {"BUILDKITE_PARALLEL_JOB", "BUILDKITE_PARALLEL_JOB_COUNT", 0},
    {"CIRCLE_NODE_INDEX", "CIRCLE_NODE_TOTAL", 0},
};

enum { SCHEDULERS = sizeof schedulers / sizeof schedulers[0] };

static const char *value_of(const char *variable)
{
    const char *value = variable ? getenv(variable) : NULL;
    return value && value[0] != '\0' ? value : NULL;
}

/* Parses an environment variable. Sets `error` on failure. */
static bool read_variable(const char *variable, uint64_t *out, char error[CMD_SHARD_ERROR_MAX])
{
    const char *value = value_of(variable);
    if (value && campaign_text_u64(value, out)) {
        return true;
    }
    (void)snprintf(error, CMD_SHARD_ERROR_MAX, "found %s%s%.100s, expected a number", variable,
                   value ? "=" : " unset", value ? value : "");
    return false;
}

/* Slurm's task count is the shard count only if the whole array was submitted. */
static bool is_whole_array(uint64_t count, char error[CMD_SHARD_ERROR_MAX])
{
    uint64_t first;
    uint64_t last;
    if (!read_variable("SLURM_ARRAY_TASK_MIN", &first, error) ||
        !read_variable("SLURM_ARRAY_TASK_MAX", &last, error)) {
        return false;
    }
    if (first != 1 || count < 2 || last != count) {
        (void)snprintf(error, CMD_SHARD_ERROR_MAX,
                       "found %" PRIu64 " task%s from %" PRIu64 " to %" PRIu64
                       " in Slurm's array, expected --array=1-N; to run only some of N shards, use auto/N",
                       count, count == 1 ? "" : "s", first, last);
        return false;
    }
    return true;
}

bool cmd_shard_is_auto(const char *text)
{
    uint64_t count = 0;
    return strcmp(text, "auto") == 0 ||
           (strncmp(text, "auto/", 5) == 0 && campaign_text_u64(text + 5, &count) && count > 0 &&
            count <= UINT32_MAX);
}

static void explain_no_scheduler(char error[CMD_SHARD_ERROR_MAX])
{
    struct sim_text text = sim_text_in(error, CMD_SHARD_ERROR_MAX);
    sim_text_add(&text, "found none of");
    for (int i = 0; i < SCHEDULERS; i++) {
        sim_text_add(&text, " %s", schedulers[i].number);
    }
    sim_text_add(&text, " in the environment; outside CI or a scheduler, use I/N");
}

bool cmd_shard_auto(const char *text, uint32_t *shard, uint32_t *count, char error[CMD_SHARD_ERROR_MAX])
{
    int slot = 0;
    while (slot < SCHEDULERS && !value_of(schedulers[slot].number)) {
        slot++;
    }
    if (slot == SCHEDULERS) {
        explain_no_scheduler(error);
        return false;
    }
    const struct scheduler *scheduler = &schedulers[slot];
    bool has_count = text[4] == '/';
    bool is_slurm = slot == 0;
    uint64_t number;
    uint64_t all = 0;
    if (!read_variable(scheduler->number, &number, error)) {
        return false;
    }
    if (has_count) {
        (void)campaign_text_u64(text + 5, &all);
    } else if (!scheduler->count) {
        (void)snprintf(error, CMD_SHARD_ERROR_MAX,
                       "found %s, which does not give the shard count, expected auto/N", scheduler->number);
        return false;
    } else if (!read_variable(scheduler->count, &all, error) || (is_slurm && !is_whole_array(all, error))) {
        return false;
    }
    if (number < scheduler->first || number - scheduler->first >= all || all > UINT32_MAX) {
        (void)snprintf(error, CMD_SHARD_ERROR_MAX,
                       "found %s=%" PRIu64 ", expected a number from %" PRIu64 " to %" PRIu64,
                       scheduler->number, number, scheduler->first, scheduler->first + all - 1);
        return false;
    }
    *shard = (uint32_t)(number - scheduler->first) + 1;
    *count = (uint32_t)all;
    return true;
}
