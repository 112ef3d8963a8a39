/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/lines/observations.h"

#include "sim/script/diagnostics/assignment.h"

#include <string.h>

enum { OWN_MAX = 2, STORED_MAX = 2, GUARDS_MAX = 3, OTHER_TASKS_MAX = 2 };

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

/* Each cli:async is a task, so many that succeed would push out the one that has failed. */
static uint32_t find_dispensable(const struct script_observations *all, const struct diagnosis *diagnosis)
{
    for (uint32_t slot = 0; slot < all->count / 2; slot++) {
        const struct script_observation *observation = &all->items[slot];
        if (observation->task != SCRIPT_MAIN_TASK &&
            !(is_reply(observation) && diagnosis_has_failed(diagnosis, observation->question))) {
            return slot;
        }
    }
    return 0;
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
            bool has_failed = !older->is_follow_up && diagnosis_has_failed(diagnosis, older->question);
            observation.failed_call = has_failed ? (uint32_t)older->question.subject : older->failed_call;
        }
        memmove(older, older + 1, (--all->count - slot) * sizeof *older);
    }

    if (all->count == SCRIPT_OBSERVATIONS_MAX) {
        uint32_t slot = find_dispensable(all, diagnosis);
        memmove(all->items + slot, all->items + slot + 1, (--all->count - slot) * sizeof *all->items);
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
        const struct script_observation *observation = &all->items[slot];
        bool is_fuzzer_glance =
            observation->statement == 0 && !is_reply(observation) && !observation->is_wait;
        if (observation->task == task && observation->spawned == 0 && !is_fuzzer_glance) {
            return observation;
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
    if (observation->failed_call != 0 &&
        !diagnosis_has_succeeded_later(choice->diagnosis, observation->failed_call)) {
        bool has_failed = diagnosis_has_failed(choice->diagnosis, question);
        if (has_failed ? observation->is_follow_up : choice->failed->has_got_error) {
            question.subject = observation->failed_call;
        }
    }
    add_question(&choice->questions, question);
}

static bool is_own(const struct choice *choice, const struct script_observation *observation)
{
    uint32_t failing = choice->failed->statement;
    if (observation->task != choice->failed->task || !observation->is_fresh) {
        return false;
    }
    if (failing == 0 || observation->statement == 0) {
        return choice->failed->is_poll && failing == observation->statement;
    }
    return script_lines_is_within(choice->lines, observation->statement, failing) ||
           script_lines_is_within(choice->lines, failing, observation->statement);
}

/* Does the observation only prepare another one of its statement, as the leader does to which a request is sent? */
static bool only_prepares(const struct choice *choice, const struct script_observation *observation)
{
    const struct script_observation *end = choice->all->items + choice->all->count;
    if (is_reply(observation) || observation->is_wait) {
        return false;
    }

    for (const struct script_observation *other = choice->all->items; other < end; other++) {
        bool is_progress = other->spawned == 0 && other->question.topic == DIAGNOSIS_OF_PROGRESS;
        bool is_read_of_leader = observation->question.topic == DIAGNOSIS_OF_LEADER;
        bool needs_it = (is_reply(other) && other > observation) ||
                        (is_progress && (other->is_wait || is_read_of_leader));
        if (needs_it && is_own(choice, other)) {
            return true;
        }
    }
    return false;
}

static void choose_own(struct choice *choice)
{
    for (uint32_t slot = choice->all->count; slot-- > 0 && choice->questions.count < OWN_MAX;) {
        const struct script_observation *observation = &choice->all->items[slot];
        if (is_own(choice, observation) && !only_prepares(choice, observation)) {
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

/* The line by which the statement's function has made the observation before that statement, or 0. */
static uint32_t line_before(const struct choice *choice, const struct script_observation *observation,
                            const struct script_node *change)
{
    for (uint32_t number = observation->statement; number != 0 && observation->spawned == 0;) {
        const struct script_statement *statement = &choice->lines->statements[number - 1];
        if (script_call_precedes(choice->failed->source->tree, statement->line, change)) {
            return statement->line;
        }
        number = statement->caller;
    }
    return 0;
}

/* The latest observation of the nearest line above the change; or NULL. */
static const struct script_observation *find_guard(const struct choice *choice,
                                                   const struct script_node *change)
{
    const struct script_observation *guard = NULL;
    uint32_t nearest = 1;
    for (uint32_t slot = 0; slot < choice->all->count; slot++) {
        const struct script_observation *observation = &choice->all->items[slot];
        uint32_t line = observation->is_probe ? 0 : line_before(choice, observation, change);
        if (line >= nearest) {
            guard = observation;
            nearest = line;
        }
    }
    return guard;
}

static void choose_guard(struct choice *choice, const struct script_observation *guard)
{
    struct diagnosis_question question = {.time_ns = choice->failed->time_ns, .is_aside = true};
    if (guard->question.topic == DIAGNOSIS_OF_LOCK) {
        question.topic = DIAGNOSIS_OF_LOST_LOCK;
        question.subject = guard->question.subject;
        question.is_aside = false;
        add_question(&choice->questions, question);
        if (diagnosis_has_failed(choice->diagnosis, guard->question)) {
            choose(choice, guard, false);
        }
    } else if (guard->question.topic == DIAGNOSIS_OF_CALL) {
        question.topic = DIAGNOSIS_OF_LINE;
        question.subject = choice->lines->statements[guard->statement - 1].line;
        add_question(&choice->questions, question);
    } else if (guard->is_wait && guard->question.topic != DIAGNOSIS_OF_PROCESS) {
        question.topic = DIAGNOSIS_OF_ELECTION;
        question.subject = guard->question.time_ns;
        add_question(&choice->questions, question);
    } else {
        choose(choice, guard, true);
    }
}

static void choose_guards(struct choice *choice)
{
    const struct script_failed_line *failed = choice->failed;
    if (!failed->source || !failed->source->tree) {
        return;
    }

    const struct script_node *changes[SCRIPT_CHANGES_MAX];
    size_t count = script_changes_of(failed->source->tree, failed->condition, changes);
    while (count-- > 0 && choice->questions.count < GUARDS_MAX) {
        const struct script_observation *guard = find_guard(choice, changes[count]);
        if (guard) {
            choose_guard(choice, guard);
        }
    }
}

/* A fuzzer has read how far a member is, just before its assertion. */
static void choose_last_progress(struct choice *choice)
{
    const struct script_observation *last =
        choice->all->count > 0 ? &choice->all->items[choice->all->count - 1] : NULL;
    if (last && last->statement == 0 && last->task == choice->failed->task &&
        last->question.topic == DIAGNOSIS_OF_PROGRESS && last->question.time_ns == choice->failed->time_ns) {
        choose(choice, last, true);
    }
}

static void choose_asides(struct choice *choice)
{
    struct diagnosis_question question = {.topic = DIAGNOSIS_OF_LOST_LOCK,
                                          .time_ns = choice->failed->time_ns,
                                          .is_aside = true};
    if (choice->failed->has_got_error) { /* A call that has waited for the cluster has made no request. */
        question.topic = DIAGNOSIS_OF_HEALTH;
    }
    add_question(&choice->questions, question);

    const struct script_observation *last = last_of_task(choice->all, choice->failed->task);
    bool is_held_lock = last && last->question.topic == DIAGNOSIS_OF_LOCK &&
                        !diagnosis_has_failed(choice->diagnosis, last->question);
    bool is_in_fuzzer = last && last->statement == 0;
    bool is_its_error = is_in_fuzzer && choice->failed->has_got_error &&
                        diagnosis_has_failed(choice->diagnosis, last->question);
    if (last && last->is_fresh && (!last->is_wait || is_in_fuzzer) && !is_held_lock &&
        diagnosis_may_matter(choice->diagnosis, last->question)) {
        choose(choice, last, !is_its_error);
    }

    uint32_t count = 0;
    for (uint32_t slot = choice->all->count; slot-- > 0 && count < OTHER_TASKS_MAX;) {
        const struct script_observation *observation = &choice->all->items[slot];
        bool is_unasserted = observation->is_fresh && is_reply(observation) && observation != last &&
                             observation->statement != 0;
        if (is_unasserted && diagnosis_has_failed(choice->diagnosis, observation->question) &&
            diagnosis_may_matter(choice->diagnosis, observation->question)) {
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
        choose_guards(&choice);
        uint32_t guard_count = choice.questions.count;
        choose_last_progress(&choice);
        choose_asides(&choice);
        choice.questions.spare_count = choice.questions.count - guard_count;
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
