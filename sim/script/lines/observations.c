/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/lines/observations.h"

#include "sim/script/diagnostics/assignment.h"

#include <string.h>

enum { OWN_MAX = 2, STORED_MAX = 2, OTHER_TASKS_MAX = 2 };

static bool is_reply(const struct script_observation *observation)
{
    enum diagnosis_topic topic = observation->question.topic;
    return observation->spawned == 0 && (topic == DIAGNOSIS_OF_CALL || topic == DIAGNOSIS_OF_LOCK);
}

/* --- recording --- */

static bool replaces(const struct script_observation *newer, const struct script_observation *older)
{
    if (newer->task != older->task || newer->statement != older->statement ||
        newer->question.topic != older->question.topic || (newer->spawned == 0) != (older->spawned == 0)) {
        return false;
    }
    return is_reply(newer) || newer->question.subject == older->question.subject;
}

void script_observations_add(struct script_observations *all, const struct diagnosis *diagnosis,
                             struct script_observation observation, bool is_built_in)
{
    /* One statement may make two requests, as in `a:get(k) == b:get(k)`. So it keeps the one before the latest too. */
    uint32_t kept_count = is_reply(&observation) && !is_built_in ? 1 : 0;
    for (uint32_t slot = all->count; slot-- > 0;) {
        struct script_observation *older = &all->items[slot];
        if (!replaces(&observation, older)) {
            continue;
        }
        if (kept_count > 0 && older->is_fresh) {
            kept_count--;
            continue;
        }

        if (is_built_in && older->is_fresh && older->question.topic == DIAGNOSIS_OF_CALL) {
            bool has_failed = diagnosis_has_failed(diagnosis, older->question);
            observation.failed_call = has_failed ? (uint32_t)older->question.subject : older->failed_call;
        }
        memmove(older, older + 1, (--all->count - slot) * sizeof *older);
    }

    if (all->count == SCRIPT_OBSERVATIONS_MAX) {
        memmove(all->items, all->items + 1, --all->count * sizeof *all->items);
    }
    observation.is_fresh = true;
    all->items[all->count++] = observation;
}

void script_observations_settle(struct script_observations *all, uint32_t task)
{
    for (uint32_t slot = 0; slot < all->count; slot++) {
        all->items[slot].is_fresh &= all->items[slot].task != task;
    }
}

/* --- choosing --- */

struct choice {
    const struct script_observations *all;
    const struct diagnosis *diagnosis;
    const struct script_lines *lines;
    const struct script_failed_line *failed;
    struct script_questions questions;
};

static const struct script_observation *last_of_task(const struct script_observations *all, uint32_t task)
{
    for (uint32_t slot = all->count; slot-- > 0;) {
        if (all->items[slot].task == task && all->items[slot].spawned == 0) {
            return &all->items[slot];
        }
    }
    return NULL;
}

static void add_question(struct script_questions *questions, struct diagnosis_question question)
{
    for (uint32_t slot = 0; slot < questions->count; slot++) {
        if (questions->items[slot].topic == question.topic &&
            questions->items[slot].subject == question.subject) {
            return;
        }
    }
    if (questions->count < SCRIPT_QUESTIONS_MAX) {
        questions->items[questions->count++] = question;
    }
}

static void choose(struct choice *choice, const struct script_observation *observation, bool is_aside)
{
    if (observation->spawned != 0) {
        observation = last_of_task(choice->all, observation->spawned);
    }
    if (!observation ||
        (observation->is_probe && !diagnosis_has_failed(choice->diagnosis, observation->question))) {
        return;
    }

    struct diagnosis_question question = observation->question;
    question.is_aside = is_aside;
    if (observation->is_wait) {
        question.time_ns = choice->failed->time_ns;
    }
    if (observation->is_wait && question.topic == DIAGNOSIS_OF_PROGRESS) {
        question.subject = choice->failed->awaited_members;
    }
    if (observation->failed_call != 0 && choice->failed->has_got_error &&
        !diagnosis_has_failed(choice->diagnosis, question)) {
        question.subject = observation->failed_call;
    }
    add_question(&choice->questions, question);
}

static bool is_own(const struct choice *choice, const struct script_observation *observation)
{
    uint32_t failing = choice->failed->statement;
    if (observation->task != choice->failed->task || !observation->is_fresh || failing == 0 ||
        observation->statement == 0) {
        return false;
    }
    return script_lines_is_within(choice->lines, observation->statement, failing) ||
           script_lines_is_within(choice->lines, failing, observation->statement);
}

/* What a statement reads before a request, such as the leader to send it to, has only prepared that request. */
static void choose_own(struct choice *choice)
{
    bool has_reply = false;
    for (uint32_t slot = choice->all->count; slot-- > 0 && choice->questions.count < OWN_MAX;) {
        const struct script_observation *observation = &choice->all->items[slot];
        if (is_own(choice, observation) && (!has_reply || is_reply(observation) || observation->is_wait)) {
            has_reply |= is_reply(observation);
            choose(choice, observation, false);
        }
    }
}

static void choose_stored(struct choice *choice)
{
    const struct script_failed_line *failed = choice->failed;
    bool has_own = choice->questions.count > 0;
    uint32_t count = 0;
    const struct script_statement *chosen = NULL;
    for (uint32_t slot = choice->all->count; failed->source && slot-- > 0 && count < STORED_MAX;) {
        const struct script_observation *observation = &choice->all->items[slot];
        bool is_held_lock = observation->question.topic == DIAGNOSIS_OF_LOCK &&
                            !diagnosis_has_failed(choice->diagnosis, observation->question);
        bool is_wanted = !has_own || (is_reply(observation) && !is_held_lock) || observation->spawned != 0;
        if (observation->statement == 0 || !is_wanted || is_own(choice, observation)) {
            continue;
        }

        /* A line that has run again has overwritten what it assigned before. */
        const struct script_statement *statement = &choice->lines->statements[observation->statement - 1];
        bool is_overwritten = chosen && chosen != statement && chosen->line == statement->line;
        const struct script_place place = {failed->source, statement->line};
        if (!is_overwritten && script_reads_assigned(failed->condition, &place)) {
            chosen = statement;
            has_own |= is_reply(observation);
            choose(choice, observation, false);
            count++;
        }
    }
}

static void choose_asides(struct choice *choice)
{
    const struct script_observation *last = last_of_task(choice->all, choice->failed->task);
    bool is_under_lock = last && last->question.topic == DIAGNOSIS_OF_LOCK;
    if (last && (is_under_lock || (last->is_fresh && !last->is_wait))) {
        choose(choice, last, !is_under_lock);
    }

    uint32_t count = 0;
    for (uint32_t slot = choice->all->count; !is_under_lock && slot-- > 0 && count < OTHER_TASKS_MAX;) {
        const struct script_observation *observation = &choice->all->items[slot];
        bool is_unasserted = observation->is_fresh && is_reply(observation) && observation != last;
        if (is_unasserted && diagnosis_has_failed(choice->diagnosis, observation->question)) {
            choose(choice, observation, true);
            count++;
        }
    }
}

struct script_questions script_observations_choose(const struct script_observations *all,
                                                   const struct diagnosis *diagnosis,
                                                   const struct script_lines *lines,
                                                   const struct script_failed_line *failed)
{
    struct choice choice = {
        all, diagnosis, lines, failed, {.time_ns = failed->time_ns, .task = failed->task}};
    choose_own(&choice);
    choose_stored(&choice);
    if (choice.questions.count == 0) {
        choose_asides(&choice);
    }
    return choice.questions;
}

void script_observations_add_wait(const struct script_observations *all, const struct diagnosis *diagnosis,
                                  uint32_t task, struct script_questions *questions)
{
    const struct script_observation *last = last_of_task(all, task);
    if (!last || !last->is_fresh) {
        return;
    }

    struct diagnosis_question question = last->question;
    if (last->is_wait) {
        question.time_ns = questions->time_ns;
    }
    if (!is_reply(last) || diagnosis_has_failed(diagnosis, question)) {
        add_question(questions, question);
    }
}
