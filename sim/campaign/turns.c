/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/turns.h"

#include "sim/base/affixes.h"
#include "sim/campaign/night/retries.h"
#include "sim/campaign/sharding.h"
#include "sim/campaign/tags.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <stdlib.h>

enum rank { RANK_TRIALS, RANK_SHORT, RANK_OTHER, RANK_FIRST_START, RANK_COUNT };
enum { SHORT_TURNS = 16, TRIALS_PER_TURN = 8, SEEDS_PER_FIRST_START = 4 };
/* A scenario with the tag "late" has a costly boot, which must not delay quick findings. It waits until the fuzzer for
 * drivers has had three boots, which include both sizes of a cluster. */
enum { LATE_ROUNDS = 2 };
/* The first few seeds of the fuzzer for drivers have its cheapest cases. A cycle of other cases, as of the membership,
 * comes after these, but does not wait for the rest of their boot. */
enum { SEEDS_BEFORE_CYCLE = 4 };

static uint64_t first_round_of(const struct campaign_unit *unit)
{
    bool is_late = campaign_scenario_has_tag(unit->scenario, "swarm") &&
                   campaign_scenario_has_tag(unit->scenario, "late");
    return is_late ? LATE_ROUNDS : 0;
}

static bool has_fuzzer(const struct campaign_plan *plan)
{
    return campaign_scenario_has_tag(plan->units[0].scenario, "swarm");
}

static enum rank rank_of(const struct campaign_plan *plan, const struct campaign_unit *unit)
{
    /* Each trial of a first start boots a cluster, and most servers fail in the fuzzer's first seeds, which share one. */
    if (unit->scenario->exhaust) {
        return has_fuzzer(plan) ? RANK_FIRST_START : RANK_TRIALS;
    }
    return campaign_scenario_has_tag(unit->scenario, "short") ? RANK_SHORT : RANK_OTHER;
}

/* How many tasks a unit has in the first round, in the second, and in each later one. */
struct pace {
    uint64_t first, second, later;
};

/* --- the order of one unit's seeds --- */

/* A first pass: the first `length` of every `period` seeds run each case once. Both are 0 if a scenario has none. */
struct pass {
    uint64_t length, period;
};

static struct pass pass_of(const struct campaign_unit *unit)
{
    for (const char *const *tag = unit->scenario->tags; tag && *tag; tag++) {
        const char *text = sim_after_prefix(*tag, CAMPAIGN_FIRST_PASS_TAG);
        if (!text) {
            continue;
        }

        char *end = NULL;
        struct pass pass = {.length = strtoull(text, &end, 10)};
        if (*end == '/') {
            pass.period = strtoull(end + 1, NULL, 10);
        }
        bool is_valid = pass.length > 0 && pass.length <= pass.period && pass.period <= UINT32_MAX;
        if (is_valid && unit->seed_first <= UINT64_MAX - 2 * pass.period) {
            return pass;
        }
    }
    return (struct pass){0};
}

uint64_t campaign_turns_missing_seeds(const struct campaign_unit *unit, uint64_t *first)
{
    const struct pass pass = pass_of(unit);
    if (pass.length == 0 || unit->seed_first == 0 || unit->seed_last <= unit->seed_first ||
        unit->seed_last - unit->seed_first >= pass.period) {
        return 0;
    }

    uint64_t seed_count = unit->seed_last - unit->seed_first + 1;
    uint64_t missing_count = seed_count < pass.length ? seed_count : pass.length;
    for (uint64_t seed = unit->seed_first; seed <= unit->seed_last; seed++) {
        missing_count -= campaign_block_offset(pass.period, seed) < pass.length;
    }

    uint64_t next_start =
        unit->seed_first - campaign_block_offset(pass.period, unit->seed_first) + pass.period;
    *first = unit->seed_last < next_start ? next_start : unit->seed_last + 1;
    return missing_count;
}

void campaign_turns_complete_passes(struct campaign_plan *plan, const struct campaign_plan_options *options)
{
    bool is_fuzzing = sim_target_or_default(options->target)->choices.is_fuzzing;
    if (!is_fuzzing || options->exhaust || options->more_seed_count > 0) {
        return;
    }

    for (struct campaign_unit *unit = plan->units; unit < plan->units + plan->unit_count; unit++) {
        uint64_t first = 0;
        uint64_t count = campaign_turns_missing_seeds(unit, &first);
        if (count > 0) {
            campaign_unit_add_span(unit, (struct campaign_span){first, first + count - 1, true});
        }
    }
}

/* A range that begins inside a period runs in three stretches, so that its first tasks are a pass all the same:
 *
 *     seeds 705..830       705 ─── third ─── 730 | 731 ─── second ─── 800 | 801 ─── first ─── 830
 *     their pass of 40                             731 ─ 740                801 ───────────── 830
 *
 * The fields count the unit's tasks in this shard, in the order of their seeds. */
struct stretches {
    uint64_t first, second; /* Where those two begin. The third begins at 0. */
    uint64_t end;
    uint64_t pass_count;
};

static uint64_t count_before(const struct campaign_plan *plan, const struct campaign_unit *unit,
                             uint64_t seed)
{
    if (seed > unit->seed_last) {
        return campaign_unit_task_count(plan, unit);
    }
    return seed <= unit->seed_first ? 0 : campaign_shard_count_before(plan, unit, seed);
}

static struct stretches stretches_of(const struct campaign_plan *plan, const struct campaign_unit *unit)
{
    const struct pass pass = pass_of(unit);
    struct stretches stretches = {.end = campaign_unit_task_count(plan, unit)};
    if (pass.length == pass.period || unit->seed_first == 0) {
        return stretches;
    }

    uint64_t own_start = unit->seed_first - campaign_block_offset(pass.period, unit->seed_first);
    uint64_t next_start = own_start + pass.period;
    uint64_t own_pass_count = count_before(plan, unit, own_start + pass.length);
    if (own_start == unit->seed_first || next_start > unit->seed_last) {
        stretches.pass_count = own_pass_count;
        return stretches;
    }

    stretches.first = count_before(plan, unit, next_start);
    stretches.pass_count = count_before(plan, unit, next_start + pass.length) - stretches.first;
    if (unit->seed_last < next_start + pass.length - 1) {
        stretches.second = count_before(plan, unit, unit->seed_last + 1 - pass.period);
        stretches.pass_count += own_pass_count - stretches.second;
    }
    return stretches;
}

/* Returns where in the order of the seeds the unit's `nth` task is. */
static uint64_t seed_place_of(const struct stretches *stretches, uint64_t nth)
{
    if (nth < stretches->end - stretches->first) {
        return stretches->first + nth;
    }
    nth -= stretches->end - stretches->first;
    if (nth < stretches->first - stretches->second) {
        return stretches->second + nth;
    }
    return nth - (stretches->first - stretches->second);
}

/* The inverse. */
static uint64_t task_place_of(const struct stretches *stretches, uint64_t nth)
{
    if (nth >= stretches->first) {
        return nth - stretches->first;
    }
    if (nth >= stretches->second) {
        return stretches->end - stretches->first + nth - stretches->second;
    }
    return stretches->end - stretches->second + nth;
}

/* --- rounds --- */

/* Any so many seeds of such a unit have each of its cases once. */
static bool is_cyclic(const struct campaign_unit *unit)
{
    const struct pass pass = pass_of(unit);
    return pass.length > 0 && pass.length == pass.period;
}

static bool has_cyclic_unit(const struct campaign_plan *plan)
{
    for (size_t slot = 0; slot < plan->unit_count; slot++) {
        if (is_cyclic(&plan->units[slot])) {
            return true;
        }
    }
    return false;
}

static struct pace pace_of(const struct campaign_plan *plan, const struct campaign_unit *unit)
{
    /* All trials at once could leave no time for the seeds, above all if each trial boots a server's cluster. */
    if (unit->scenario->exhaust) {
        struct pace pace = {UINT32_MAX, TRIALS_PER_TURN, TRIALS_PER_TURN};
        const struct script_scenario *fuzzer = plan->units[0].scenario;
        if (has_fuzzer(plan)) {
            uint64_t count = fuzzer->seeds_per_boot / SEEDS_PER_FIRST_START;
            pace.first = TRIALS_PER_TURN;
            pace.second = pace.later = count > 0 ? count : 1;
        }
        if (plan->has_deadline) {
            pace.first = 1;
        }
        return pace;
    }

    if (is_cyclic(unit)) {
        uint64_t length = pass_of(unit).length;
        return (struct pace){length, length, length};
    }

    const struct stretches stretches = stretches_of(plan, unit);
    uint64_t boot = unit->scenario->seeds_per_boot > 1 ? unit->scenario->seeds_per_boot : 1;
    uint64_t rest_of_boot =
        boot - campaign_block_offset(boot, campaign_shard_seed(plan, unit, stretches.first));
    uint64_t turn = rank_of(plan, unit) == RANK_SHORT ? SHORT_TURNS * boot : boot;
    struct pace pace = {rest_of_boot, turn, turn};
    if (pace.first > SEEDS_BEFORE_CYCLE && has_cyclic_unit(plan)) {
        pace.second += pace.first - SEEDS_BEFORE_CYCLE;
        pace.first = SEEDS_BEFORE_CYCLE;
    }
    if (stretches.pass_count > pace.first + pace.second) {
        pace.second = stretches.pass_count - pace.first;
    }
    return pace;
}

static uint64_t unit_tasks_before(const struct campaign_plan *plan, size_t unit, uint64_t round)
{
    if (round <= first_round_of(&plan->units[unit])) {
        return 0;
    }
    round -= first_round_of(&plan->units[unit]);

    struct pace pace = pace_of(plan, &plan->units[unit]);
    uint64_t count = campaign_unit_task_count(plan, &plan->units[unit]);
    if (round == 1) {
        return count < pace.first ? count : pace.first;
    }

    uint64_t early = pace.first + pace.second;
    if (count <= early || round - 2 > (count - early) / pace.later) {
        return count;
    }
    return early + (round - 2) * pace.later;
}

static uint64_t tasks_before(const struct campaign_plan *plan, uint64_t round)
{
    uint64_t count = 0;
    for (size_t unit = 0; unit < plan->unit_count; unit++) {
        count += unit_tasks_before(plan, unit, round);
    }
    return count;
}

struct campaign_place campaign_turns_place(const struct campaign_plan *plan, uint64_t task)
{
    assert(task < plan->task_count);
    uint64_t round = 0;
    uint64_t too_late = task + 1 + LATE_ROUNDS; /* No later round is empty. */
    while (too_late - round > 1) {
        uint64_t middle = round + (too_late - round) / 2;
        if (tasks_before(plan, middle) <= task) {
            round = middle;
        } else {
            too_late = middle;
        }
    }

    uint64_t rest = task - tasks_before(plan, round);
    for (enum rank rank = 0; rank < RANK_COUNT; rank++) {
        for (size_t unit = 0; unit < plan->unit_count; unit++) {
            if (rank_of(plan, &plan->units[unit]) != rank) {
                continue;
            }
            uint64_t before = unit_tasks_before(plan, unit, round);
            uint64_t count = unit_tasks_before(plan, unit, round + 1) - before;
            if (rest < count) {
                const struct stretches stretches = stretches_of(plan, &plan->units[unit]);
                return (struct campaign_place){unit, seed_place_of(&stretches, before + rest)};
            }
            rest -= count;
        }
    }
    abort(); /* The search has found the task's round. */
}

uint64_t campaign_turns_task(const struct campaign_plan *plan, struct campaign_place place)
{
    const struct stretches stretches = stretches_of(plan, &plan->units[place.unit]);
    place.nth = task_place_of(&stretches, place.nth);

    enum rank own_rank = rank_of(plan, &plan->units[place.unit]);
    struct pace pace = pace_of(plan, &plan->units[place.unit]);
    uint64_t round = first_round_of(&plan->units[place.unit]);
    if (place.nth >= pace.first + pace.second) {
        round += 2 + (place.nth - pace.first - pace.second) / pace.later;
    } else if (place.nth >= pace.first) {
        round++;
    }

    uint64_t task = place.nth;
    for (size_t unit = 0; unit < plan->unit_count; unit++) {
        enum rank rank = rank_of(plan, &plan->units[unit]);
        bool is_earlier = rank < own_rank || (rank == own_rank && unit < place.unit);
        if (unit != place.unit) {
            task += unit_tasks_before(plan, unit, round + is_earlier);
        }
    }
    return task;
}
