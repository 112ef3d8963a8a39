/* Puts a timeline together after the run: the script's view if the run has one, and otherwise the selected rows. Both
 * get the finding's evidence. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/assembly.h"

#include "sim/base/memory.h"
#include "sim/campaign/service_names.h"
#include "sim/campaign/timeline/account.h"
#include "sim/campaign/timeline/causes.h"
#include "sim/campaign/timeline/client_names.h"
#include "sim/campaign/timeline/commits.h"
#include "sim/campaign/timeline/ring.h"
#include "sim/campaign/timeline/script/evidence.h"
#include "sim/campaign/timeline/script/view.h"
#include "sim/campaign/timeline/timeline.h"
#include "sim/campaign/timeline/trail_rows.h"
#include "sim/campaign/timeline/why.h"
#include "sim/campaign/timeline/witness.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum { TEXT_BYTES = 512 };

static_assert((int)CAMPAIGN_VIEW_EVIDENCE_ROWS <= (int)CAMPAIGN_CAUSE_ROWS, "rows_new has room for either");

/* In order of time. */
struct rows {
    struct campaign_event *all;
    size_t count;
};

/* --- evidence --- */

/* With room for the selected rows and all evidence. */
static struct rows rows_new(const struct campaign_story *timeline)
{
    size_t capacity = CAMPAIGN_CAUSE_ROWS + CAMPAIGN_LOG_ROWS + campaign_witness_rows_max(timeline->witness) +
                      CAMPAIGN_GAP_ROWS + CAMPAIGN_LAPSE_ROWS + CAMPAIGN_TRAIL_ROWS + 1;
    return (struct rows){.all = sim_allocate(capacity * sizeof(struct campaign_event))};
}

/* Takes the row's text. The row follows those of earlier events and of the same one. */
static void insert(struct rows *rows, struct campaign_event row)
{
    size_t slot = rows->count++;
    for (; slot > 0 && rows->all[slot - 1].time_ns >= row.time_ns && rows->all[slot - 1].number > row.number;
         slot--) {
        rows->all[slot] = rows->all[slot - 1];
    }
    rows->all[slot] = row;
}

static void add_log(const struct campaign_story *timeline, struct rows *rows)
{
    for (size_t slot = 0; slot < timeline->log_count; slot++) {
        struct campaign_event row = timeline->log[slot];
        row.text = sim_copy_text(row.text);
        insert(rows, row);
    }
}

/* The commit of a lost write replaces its plain row. */
static void add_commit(const struct campaign_story *timeline, struct rows *rows)
{
    struct campaign_event row;
    if (!campaign_commits_row(timeline, &row)) {
        return;
    }

    for (struct campaign_event *plain = rows->all; plain < rows->all + rows->count; plain++) {
        if (plain->number == row.number && plain->machine == row.machine && row.machine <= SIM_MEMBERS_MAX) {
            free(plain->text);
            *plain = row;
            return;
        }
    }
    insert(rows, row);
}

static void add_evidence(const struct campaign_story *timeline, struct rows *rows)
{
    add_log(timeline, rows);
    rows->count = campaign_witness_merge(timeline->witness, rows->all, rows->count);
    add_commit(timeline, rows);
    if (campaign_account_has_gap(timeline)) {
        rows->count =
            campaign_account_merge_gap(&timeline->account->landmarks.write_gap, rows->all, rows->count);
    }
    rows->count = campaign_account_merge_lapses(timeline, rows->all, rows->count);
    rows->count = campaign_trail_merge(timeline->trail, rows->all, rows->count);
}

/* --- the script's view --- */

static bool has_view(const struct campaign_story *timeline)
{
    const struct script_account *account = timeline->account;
    return account && account->has_all_faults && account->statement_count > 0 && !timeline->has_lost_effects;
}

static const struct script_client_names *client_names(const struct campaign_story *timeline)
{
    return timeline->account ? &timeline->account->client_names : NULL;
}

/* Returns no rows if the view is too long. */
static struct rows make_view(const struct campaign_story *timeline, struct campaign_items *items)
{
    struct rows evidence = rows_new(timeline);
    evidence.count = campaign_view_evidence(timeline, evidence.all);
    add_evidence(timeline, &evidence);
    campaign_items_add_evidence(items, evidence.all, evidence.count);
    campaign_events_free(evidence.all, evidence.count);
    if (timeline->judge != CHECK_EXPECT) {
        campaign_items_mark_last_reply(items, timeline->until_ns);
    }

    const struct script_lines lines = script_account_lines(timeline->account);
    const struct campaign_view_range range = {.services = timeline->services,
                                              .clients = client_names(timeline),
                                              .until_ns = timeline->until_ns,
                                              .shows_final_checks = !timeline->has_held,
                                              .rows_max = CAMPAIGN_VIEW_ROWS_MAX};
    struct rows view = {0};
    view.all = campaign_view_rows(items, &lines, range, &view.count);
    return view;
}

/* --- the whole --- */

static void format_message(const struct campaign_story *timeline, struct campaign_kept *last)
{
    char text[TEXT_BYTES];
    if (last->event.number > 0 && !last->text) {
        campaign_names_text(&timeline->names, NULL, &last->event, text, sizeof text);
        last->reason = CAMPAIGN_OF_OBJECT;
        last->text = sim_copy_text(text);
    }
}

/* Appends what the rows omit, and the diagnosis. */
static void add_ending(const struct campaign_story *timeline, struct rows *rows, bool has_all_faults)
{
    char *omitted = campaign_account_omissions(timeline, has_all_faults ? NULL : rows->all, rows->count);
    uint64_t number = rows->all[rows->count - 1].number;
    rows->all = sim_resize(rows->all, (rows->count + 1 + DIAGNOSIS_REASONS_MAX) * sizeof *rows->all);
    if (omitted) {
        struct campaign_event *state = &rows->all[rows->count++];
        *state = (struct campaign_event){.time_ns = timeline->until_ns,
                                         .number = number,
                                         .text = omitted,
                                         .kind = CAMPAIGN_ROW_STATE};
        campaign_names_machine(0, state->member);
    }
    rows->count += campaign_why_rows(timeline, number, rows->all + rows->count);
}

static void name_machines(const struct campaign_story *timeline, struct rows rows)
{
    for (struct campaign_event *row = rows.all; row < rows.all + rows.count; row++) {
        if (row->kind == CAMPAIGN_ROW_UNTYPED) {
            row->kind = CAMPAIGN_ROW_EVENT;
        }
        campaign_client_names_label(client_names(timeline), row);
        campaign_service_names_label(timeline->services, row->member);
        if (row->kind != CAMPAIGN_ROW_STATEMENT && row->machine == 0) {
            row->text = campaign_service_names_rewrite(timeline->services, row->text);
        }
    }
}

struct campaign_event *campaign_story_take(struct campaign_story *timeline, size_t *count)
{
    struct campaign_items items = {0};
    bool may_have_view = has_view(timeline);
    if (may_have_view) {
        campaign_items_collect(&items, timeline, (struct campaign_story_place){0});
    }

    campaign_account_apply(timeline);
    campaign_mark_cited_restart(timeline);
    format_message(timeline, &timeline->heard);
    format_message(timeline, &timeline->received);

    struct rows rows = {0};
    if (may_have_view) {
        rows = make_view(timeline, &items);
        campaign_items_release(&items);
    }

    bool is_view = rows.all != NULL;
    if (!is_view) {
        rows = rows_new(timeline);
        rows.count = campaign_causes_find(timeline, rows.all, CAMPAIGN_CAUSE_ROWS);
        add_evidence(timeline, &rows);
    }

    if (rows.count > 0 && !(is_view && timeline->has_held)) {
        add_ending(timeline, &rows, is_view);
    }
    name_machines(timeline, rows);
    *count = rows.count;
    return rows.all;
}

struct campaign_event *campaign_story_take_effects(struct campaign_story *timeline,
                                                   struct campaign_story_place start, size_t rows_max,
                                                   size_t *count)
{
    assert(timeline->account);
    struct rows rows = {0};
    if (has_view(timeline)) {
        struct campaign_items items;
        campaign_items_collect(&items, timeline, start);
        const struct script_lines lines = script_account_lines(timeline->account);
        const struct campaign_view_range range = {.services = timeline->services,
                                                  .clients = client_names(timeline),
                                                  .first_step = start.step_count,
                                                  .until_ns = UINT64_MAX,
                                                  .rows_max = rows_max};
        rows.all = campaign_view_rows(&items, &lines, range, &rows.count);
        campaign_items_release(&items);
    }

    name_machines(timeline, rows);
    *count = rows.count;
    return rows.all;
}
