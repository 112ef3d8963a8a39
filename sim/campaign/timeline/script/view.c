/* Rows stand in order of time, so an effect follows the statement that was running, which need not be its cause. Each
 * row therefore has the line of its cause too.
 *
 * A statement has a row when it first runs. A loop runs it again, and then it has one only if it has an effect that was
 * not folded, or if the script has injected a fault since its last row. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/script/view.h"

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/campaign/service_names.h"
#include "sim/campaign/text_stream.h"
#include "sim/campaign/timeline/client_names.h"
#include "sim/campaign/timeline/ring.h"
#include "sim/campaign/timeline/script/folding.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { MILLISECOND_NS = 1000000 };

/* Another task's steps may interrupt an execution of a statement. Its first step then stands for all. */
struct execution {
    uint32_t first_step;
    bool has_own_row; /* An effect that stands for no others. */
    bool has_failed;

    size_t row; /* Counted from 1; 0 if it has none. The other fields describe that row. */
    bool has_comment;
    bool has_restated;
    enum sim_event_kind restated_kind;
    char last_machines[CAMPAIGN_NAME_MAX];
};

struct view {
    const struct script_lines *lines;
    const struct campaign_items *items;
    const struct campaign_service_names *services;
    const struct script_client_names *clients; /* May be NULL. */
    enum campaign_folding folding;
    struct execution *executions; /* By step. */
    uint32_t *shown_in_round;     /* By statement; 0 if never. */
    uint32_t round;               /* One more than the faults that the script has injected so far. */
    uint32_t *last_shown;         /* The statement, by task. */
    struct campaign_event *rows;
    uint32_t count, capacity;
    const struct campaign_item *last_item;
};

static struct execution *execution_of(const struct view *view, uint32_t step)
{
    return &view->executions[view->executions[step].first_step];
}

static const struct script_statement *statement_at(const struct view *view, uint32_t number)
{
    assert(number >= 1 && number <= view->lines->statement_count);
    return &view->lines->statements[number - 1];
}

/* Takes the text. */
static struct campaign_event *add_row(struct view *view, struct campaign_event row)
{
    view->rows = sim_grow(view->rows, &view->capacity, view->count + 1, sizeof row);
    view->rows[view->count] = row;
    return &view->rows[view->count++];
}

/* --- executions --- */

static uint32_t count_tasks(const struct script_lines *lines)
{
    uint32_t highest = 0;
    for (uint32_t slot = 0; slot < lines->step_count; slot++) {
        if (lines->steps[slot].task > highest) {
            highest = lines->steps[slot].task;
        }
    }
    return highest + 1;
}

static void find_executions(struct view *view, uint32_t first_slot, uint32_t task_count)
{
    const struct script_lines *lines = view->lines;
    uint32_t *current = sim_allocate(task_count * sizeof *current);
    for (uint32_t number = 1; number <= lines->step_count; number++) {
        const struct script_step *step = &lines->steps[number - 1];
        uint32_t first = current[step->task];
        bool continues = first > first_slot && lines->steps[first - 1].statement == step->statement;
        if (step->task == 0) { /* A callback cannot wait. */
            continues = continues && lines->steps[first - 1].time_ns == step->time_ns;
        }

        current[step->task] = continues ? first : number;
        view->executions[number].first_step = current[step->task];
        execution_of(view, number)->has_failed |= step->has_failed && step->kind == SCRIPT_STEP_STATEMENT;
    }
    free(current);
}

/* If no statement has failed, the one that sent the last request of the witness is the failing one. */
static void note_effects(struct view *view)
{
    struct execution *exposing = NULL;
    for (uint32_t slot = 0; slot < view->items->count; slot++) {
        const struct campaign_item *item = &view->items->all[slot];
        if (item->row.is_marked && item->row.machine != 0) {
            exposing = item->cause.step != 0 ? execution_of(view, item->cause.step) : NULL;
        }
        if (item->cause.step != 0 && !item->is_hidden && item->folded_count == 0) {
            execution_of(view, item->cause.step)->has_own_row = true;
        }
    }

    for (uint32_t step = 1; exposing && step <= view->lines->step_count; step++) {
        if (view->executions[step].has_failed) {
            return;
        }
    }
    if (exposing) {
        exposing->has_failed = true;
    }
}

/* --- statements --- */

static void add_statement_row(struct view *view, const struct script_step *step, uint32_t number)
{
    const struct script_statement *statement = statement_at(view, number);
    struct campaign_text_stream text;
    (void)campaign_text_open(&text);
    if (step->task_name != 0) {
        fprintf(text.out, "[%s] ", view->lines->texts + step->task_name);
    }
    fputs(view->lines->texts + statement->text, text.out);

    uint8_t depth = 0;
    for (uint32_t caller = statement->caller; caller != 0; caller = statement_at(view, caller)->caller) {
        depth++;
    }
    (void)add_row(view, (struct campaign_event){.time_ns = step->time_ns,
                                                .number = step->event,
                                                .text = campaign_text_close(&text),
                                                .kind = CAMPAIGN_ROW_STATEMENT,
                                                .line = statement->line,
                                                .depth = depth});
    view->shown_in_round[number] = view->round;
}

/* The calls that have led to the statement come first, unless the task's last row was within them too. */
static void add_statement(struct view *view, const struct script_step *step)
{
    uint32_t chain[SCRIPT_CALLERS_MAX] = {step->statement};
    uint32_t count = 1;
    for (uint32_t caller = statement_at(view, step->statement)->caller;
         caller != 0 && !script_lines_is_within(view->lines, view->last_shown[step->task], caller);
         caller = statement_at(view, caller)->caller) {
        assert(count < SCRIPT_CALLERS_MAX);
        chain[count++] = caller;
    }

    while (count > 0) {
        add_statement_row(view, step, chain[--count]);
    }
    view->last_shown[step->task] = step->statement;
}

static void add_comment(const struct view *view, struct execution *execution, const char *separator,
                        const char *words)
{
    struct campaign_event *row = &view->rows[execution->row - 1];
    char *named = campaign_service_names_rewrite(view->services, sim_copy_text(words));
    struct campaign_text_stream text;
    fprintf(campaign_text_open(&text), "%s%s%s", row->text, execution->has_comment ? separator : "  -- ",
            named);
    free(named);

    free(row->text);
    row->text = campaign_text_close(&text);
    execution->has_comment = true;
}

static bool needs_row(const struct view *view, const struct script_step *step,
                      const struct execution *execution)
{
    uint32_t round = view->shown_in_round[step->statement];
    if (step->is_outside && !execution->has_failed) {
        return false;
    }

    bool is_in_new_round = step->task == SCRIPT_MAIN_TASK && round < view->round &&
                           view->folding == CAMPAIGN_FOLD_BETWEEN_CHANGES;
    return round == 0 || is_in_new_round || execution->has_own_row || execution->has_failed;
}

static void add_step(struct view *view, uint32_t number)
{
    const struct script_step *step = &view->lines->steps[number - 1];
    struct execution *execution = execution_of(view, number);
    if (step->kind == SCRIPT_STEP_END) {
        (void)add_row(view, (struct campaign_event){.time_ns = step->time_ns,
                                                    .number = step->event,
                                                    .text = sim_copy_text(
                                                        "-- all faults are healed, and the final checks run"),
                                                    .kind = CAMPAIGN_ROW_STATEMENT});
        return;
    }

    if (execution->first_step == number && needs_row(view, step, execution)) {
        add_statement(view, step);
        execution->row = view->count;
        view->rows[view->count - 1].is_marked = execution->has_failed;
    }
    bool has_started_some = step->kind == SCRIPT_STEP_STATEMENT && step->text != 0;
    if (has_started_some && execution->row != 0 && execution->first_step == number) {
        char *started = campaign_client_names_list(view->clients, view->lines->texts + step->text, true);
        if (started[0] != '\0') {
            add_comment(view, execution, ", ", started);
        }
        free(started);
    }
}

/* --- effects --- */

/* A statement that injects a fault says most of it, so the fault adds only a comment with the rest. Returns false if the
 * item needs a row. */
static bool maybe_restate(struct view *view, const struct campaign_item *item)
{
    if (item->cause.kind != SIM_CAUSE_DIRECT || item->cause.step == 0 || item->folded_count > 0 ||
        item->remainder == CAMPAIGN_REMAINS_ALL) {
        return false;
    }
    struct execution *execution = execution_of(view, item->cause.step);
    if (execution->row == 0 || view->rows[execution->row - 1].time_ns != item->row.time_ns) {
        return false;
    }
    if (item->remainder == CAMPAIGN_REMAINS_NOTHING) {
        return true;
    }
    if (execution->has_restated && execution->restated_kind != item->kind) {
        return false;
    }

    const struct script_step *step = &view->lines->steps[item->cause.step - 1];
    bool needs_text =
        item->remainder == CAMPAIGN_REMAINS_VALUES && statement_at(view, step->statement)->has_variables;
    if (needs_text && (execution->has_restated || item->kind != SIM_EVENT_CUT)) {
        return false;
    }

    if (needs_text) {
        add_comment(view, execution, "; ", item->row.text);
    } else if (item->machines[0] != '\0' && item->kind != SIM_EVENT_NOTE &&
               strcmp(item->machines, execution->last_machines) != 0) {
        add_comment(view, execution, " ", item->machines);
        memcpy(execution->last_machines, item->machines, sizeof execution->last_machines);
    }
    execution->has_restated = true;
    execution->restated_kind = item->kind;
    return true;
}

/* What befalls several machines at once has one row. */
static bool maybe_join(struct view *view, const struct campaign_item *item)
{
    const struct campaign_item *before = view->last_item;
    struct campaign_event *row = view->count > 0 ? &view->rows[view->count - 1] : NULL;
    if (!before || !row || row->kind == CAMPAIGN_ROW_STATEMENT || row->is_restated ||
        item->class != CAMPAIGN_ITEM_FAULT || item->row.machine == 0) {
        return false;
    }

    bool is_same = before->row.time_ns == item->row.time_ns && before->cause.step == item->cause.step &&
                   before->row.machine != item->row.machine && strcmp(before->row.text, item->row.text) == 0;
    if (!is_same || strlen(row->member) + 1 + strlen(item->row.member) >= sizeof row->member) {
        return false;
    }
    sim_text_append(row->member, sizeof row->member, " %s", item->row.member);
    return true;
}

static char *text_of(const struct campaign_item *item)
{
    struct campaign_text_stream text;
    fputs(item->row.text, campaign_text_open(&text));
    if (item->folded_count > 0) {
        uint64_t since_ms = item->folded_since_ns / MILLISECOND_NS;
        if (item->are_folded_equal) {
            fprintf(text.out, " (%" PRIu32 " times", item->folded_count + 1);
        } else {
            fprintf(text.out, " (and %" PRIu32 " more", item->folded_count);
        }
        fprintf(text.out, " since %" PRIu64 ".%03" PRIu64 "s)", since_ms / 1000, since_ms % 1000);
    }
    return campaign_text_close(&text);
}

static void add_item(struct view *view, const struct campaign_item *item)
{
    if (item->is_hidden) {
        return;
    }

    bool is_restated = maybe_restate(view, item);
    if (is_restated || !maybe_join(view, item)) {
        struct campaign_event *row = add_row(view, item->row);
        row->text = text_of(item);
        row->is_restated = is_restated;
        if (item->cause.step != 0) {
            row->line = statement_at(view, view->lines->steps[item->cause.step - 1].statement)->line;
        }
    }

    view->last_item = item;
    bool is_own_fault = item->class == CAMPAIGN_ITEM_FAULT && item->cause.step != 0 &&
                        view->lines->steps[item->cause.step - 1].task == SCRIPT_MAIN_TASK;
    if (is_own_fault) {
        view->round++;
        view->shown_in_round[view->lines->steps[item->cause.step - 1].statement] = view->round;
    }
}

/* --- the whole --- */

static bool comes_before(const struct script_step *step, uint32_t number, const struct campaign_item *item)
{
    if (step->time_ns != item->row.time_ns) {
        return step->time_ns < item->row.time_ns;
    }
    if (campaign_order_of_step(step) == item->order) { /* Both are steps. */
        return number <= item->cause.step;
    }
    return campaign_order_of_step(step) < item->order;
}

static void add_all(struct view *view, struct campaign_view_range range)
{
    const struct campaign_item *item = view->items->all;
    const struct campaign_item *end = item + view->items->count;
    for (uint32_t number = range.first_step + 1; number <= view->lines->step_count; number++) {
        const struct script_step *step = &view->lines->steps[number - 1];
        if (step->time_ns > range.until_ns) {
            break;
        }

        while (item < end && !comes_before(step, number, item)) {
            add_item(view, item++);
        }
        add_step(view, number);
        if (step->kind == SCRIPT_STEP_END && !range.shows_final_checks) {
            return;
        }
    }

    while (item < end) {
        add_item(view, item++);
    }
}

static struct view make_view(struct campaign_items *items, const struct script_lines *lines,
                             struct campaign_view_range range, enum campaign_folding folding)
{
    uint32_t task_count = count_tasks(lines);
    struct view view = {.lines = lines,
                        .items = items,
                        .services = range.services,
                        .clients = range.clients,
                        .folding = folding,
                        .executions = sim_allocate((lines->step_count + 1) * sizeof *view.executions),
                        .shown_in_round = sim_allocate((lines->statement_count + 1) * sizeof(uint32_t)),
                        .round = 1,
                        .last_shown = sim_allocate(task_count * sizeof(uint32_t))};
    view.rows = sim_grow(NULL, &view.capacity, 1, sizeof *view.rows);

    campaign_items_fold(items, lines, folding);
    find_executions(&view, range.first_step, task_count);
    note_effects(&view);
    add_all(&view, range);

    free(view.executions);
    free(view.shown_in_round);
    free(view.last_shown);
    return view;
}

static size_t count_printed(const struct view *view)
{
    size_t count = 0;
    for (uint32_t slot = 0; slot < view->count; slot++) {
        count += !view->rows[slot].is_restated;
    }
    return count;
}

struct campaign_event *campaign_view_rows(struct campaign_items *items, const struct script_lines *lines,
                                          struct campaign_view_range range, size_t *count)
{
    struct view view = make_view(items, lines, range, CAMPAIGN_FOLD_BETWEEN_CHANGES);
    if (count_printed(&view) > CAMPAIGN_VIEW_ROWS_USUAL) {
        campaign_events_free(view.rows, view.count);
        view = make_view(items, lines, range, CAMPAIGN_FOLD_THROUGHOUT);
    }
    if (count_printed(&view) > range.rows_max) {
        campaign_events_free(view.rows, view.count);
        return NULL;
    }

    *count = view.count;
    return view.rows;
}
