/* SPDX-License-Identifier: Apache-2.0 */
#define _DEFAULT_SOURCE /* MAP_ANONYMOUS */
#include "sim/campaign/check_rows.h"

#include "sim/check/evidence.h"
#include "sim/script/lock_check/lock_check.h"

#include <stdatomic.h>
#include <string.h>
#include <sys/mman.h>

/* In memory that the workers share. */
struct campaign_check_rows {
    const struct campaign_plan *plan;
    size_t size_bytes;
    _Atomic uint64_t last_task[]; /* For each unit: the task that has ended its check, or UINT64_MAX. */
};

static bool has_rows(const struct campaign_plan *plan)
{
    for (size_t unit = 0; unit < plan->unit_count; unit++) {
        if (script_scenario_is_lock_row(plan->units[unit].scenario)) {
            return true;
        }
    }
    return false;
}

struct campaign_check_rows *campaign_check_rows_new(const struct campaign_plan *plan)
{
    if (!has_rows(plan)) {
        return NULL;
    }

    size_t size_bytes = sizeof(struct campaign_check_rows) + plan->unit_count * sizeof(uint64_t);
    struct campaign_check_rows *rows =
        mmap(NULL, size_bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (rows == MAP_FAILED) {
        return NULL;
    }

    rows->plan = plan;
    rows->size_bytes = size_bytes;
    for (size_t unit = 0; unit < plan->unit_count; unit++) {
        atomic_init(&rows->last_task[unit], UINT64_MAX);
    }
    return rows;
}

void campaign_check_rows_free(struct campaign_check_rows *rows)
{
    if (rows) {
        (void)munmap(rows, rows->size_bytes);
    }
}

static size_t unit_of_task(const struct campaign_check_rows *rows, uint64_t task)
{
    size_t unit = 0;
    uint64_t seed = 0;
    campaign_plan_task(rows->plan, task, &unit, &seed);
    return unit;
}

/* The check's option `name` precedes the last colon of a row's name. */
static size_t prefix_size(const char *name)
{
    const char *colon = strrchr(name, ':');
    if (!colon) {
        return 0;
    }
    return (size_t)(colon - name);
}

static bool are_of_one_check(const struct campaign_unit *left, const struct campaign_unit *right)
{
    size_t size = prefix_size(left->scenario->name);
    return script_scenario_is_lock_row(right->scenario) && left->file == right->file &&
           left->scenario->line == right->scenario->line && size == prefix_size(right->scenario->name) &&
           strncmp(left->scenario->name, right->scenario->name, size) == 0;
}

static bool has_given_up_on_program(const struct script_outcome *outcome)
{
    for (uint32_t slot = 0; outcome->verdict == SCRIPT_UNJUDGED && slot < outcome->limit_count; slot++) {
        char texts[CHECK_LIMIT_TEXT_MAX];
        if (check_evidence_may_be(&outcome->limits[slot], CHECK_EVIDENCE_GAVE_UP_PROGRAM) &&
            check_evidence_decode(&outcome->limits[slot], texts).kind == CHECK_EVIDENCE_GAVE_UP_PROGRAM) {
            return true;
        }
    }
    return false;
}

void campaign_check_rows_learn(struct campaign_check_rows *rows, uint64_t task,
                               const struct script_outcome *outcome)
{
    if (!rows || !has_given_up_on_program(outcome)) {
        return;
    }

    const struct campaign_unit *units = rows->plan->units;
    const struct campaign_unit *own = &units[unit_of_task(rows, task)];
    for (size_t unit = 0; unit < rows->plan->unit_count; unit++) {
        uint64_t last = atomic_load(&rows->last_task[unit]);
        while (are_of_one_check(own, &units[unit]) && task < last &&
               !atomic_compare_exchange_weak(&rows->last_task[unit], &last, task)) {
            /* Another worker was faster, and `last` now has its task. */
        }
    }
}

bool campaign_check_rows_skip(const struct campaign_check_rows *rows, uint64_t task)
{
    return rows && atomic_load(&rows->last_task[unit_of_task(rows, task)]) < task;
}

size_t campaign_check_rows_ended(const struct campaign_check_rows *rows, uint64_t task)
{
    size_t count = 0;
    for (size_t unit = 0; rows && unit < rows->plan->unit_count; unit++) {
        count += atomic_load(&rows->last_task[unit]) < task;
    }
    return count;
}
