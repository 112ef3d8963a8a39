/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/script/items.h"

#include "sim/base/affixes.h"
#include "sim/base/bulk_hash.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/campaign/text_stream.h"
#include "sim/campaign/timeline/account.h"
#include "sim/campaign/timeline/client_names.h"
#include "sim/campaign/timeline/holds.h"
#include "sim/campaign/timeline/own_events.h"
#include "sim/campaign/timeline/row_kind.h"

#include <assert.h>
#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static bool is_lease_end(enum sim_event_kind kind)
{
    return kind == SIM_EVENT_EXPIRE || kind == SIM_EVENT_REVOCATION || kind == SIM_EVENT_LEASE_GIVEN_UP;
}

bool campaign_is_effect(const struct campaign_kept *row)
{
    const struct sim_event *event = &row->event;
    bool is_of_script = row->cause.kind != SIM_CAUSE_NONE;
    if (event->kind == SIM_EVENT_RETURN) {
        return is_of_script && row->cause.kind != SIM_CAUSE_WORKLOAD && row->cause.kind != SIM_CAUSE_LOCK;
    }
    if (event->kind == SIM_EVENT_NOTE ||
        event->kind == SIM_EVENT_START) { /* Parameters, and the first boot. */
        bool is_routine = event->kind == SIM_EVENT_NOTE && row->cause.kind == SIM_CAUSE_WORKLOAD;
        return !is_routine && (event->time_ns > 0 || row->cause.step != 0);
    }
    if (campaign_is_own_event(event)) {
        return row->reason == CAMPAIGN_OF_SCRIPT || row->reason == CAMPAIGN_OF_OPERATION;
    }
    return row->reason == CAMPAIGN_OF_FAULT || is_lease_end(event->kind) ||
           (row->reason == CAMPAIGN_OF_LEADER && event->kind == SIM_EVENT_ROLE);
}

/* Takes the row's text. */
static struct campaign_item *add_item(struct campaign_items *items, struct campaign_event row,
                                      enum campaign_item_class class)
{
    items->all = sim_grow(items->all, &items->capacity, items->count + 1, sizeof *items->all);
    struct campaign_item *item = &items->all[items->count++];
    *item = (struct campaign_item){.row = row,
                                   .order = campaign_order_of_event(row.number),
                                   .kind = SIM_EVENT_COUNT,
                                   .class = class};
    if (item->row.kind == CAMPAIGN_ROW_UNTYPED) {
        item->row.kind = CAMPAIGN_ROW_EVENT;
    }
    if (item->row.member[0] == '\0') {
        campaign_names_machine(row.machine, item->row.member);
    }
    return item;
}

/* --- events --- */

static uint64_t shape_of_note(const struct campaign_kept *note)
{
    uint64_t shape = note->event.machine;
    for (const char *at = note->text; *at != '\0'; at++) {
        if (!isdigit((unsigned char)*at)) {
            shape = sim_bulk_hash(shape, (struct base_bytes){(const uint8_t *)at, 1});
        }
    }
    return shape;
}

static void classify(struct campaign_item *item, const struct campaign_kept *kept)
{
    enum sim_event_kind kind = kept->event.kind;
    item->class = CAMPAIGN_ITEM_REPEATS;
    item->shape = kept->event.machine;
    item->content = sim_bulk_hash(0, base_bytes_of(kept->text));

    if (kind == SIM_EVENT_RETURN) {
        item->shape = kept->shape;
        item->content = kept->content;
        item->found = kept->found;
    } else if (kind == SIM_EVENT_NOTE) {
        item->shape = shape_of_note(kept);
        item->remainder = CAMPAIGN_REMAINS_VALUES;
    } else if (kind == SIM_EVENT_ROLE) {
        item->class = CAMPAIGN_ITEM_CHANGE;
        item->shape = item->shape << 8 | kept->event.fields[0];
    } else if (kind == SIM_EVENT_STOPPED || kind == SIM_EVENT_DISK_LOST || kind == SIM_EVENT_ALARM) {
        item->class = CAMPAIGN_ITEM_CHANGE;
    } else if (kind == SIM_EVENT_FAULT || kind == SIM_EVENT_CLOCK || kind == SIM_EVENT_LINK) {
        item->class = CAMPAIGN_ITEM_FAULT;
        item->remainder = CAMPAIGN_REMAINS_VALUES;
    } else if (kind == SIM_EVENT_EXPIRE || kind == SIM_EVENT_REVOCATION ||
               campaign_is_own_event(&kept->event)) {
        /* Each client of a load has its own lease, and any member may be the first to apply an entry or the next to lead. */
        item->shape = 0;
    } else if (kind != SIM_EVENT_REFUSE && kind != SIM_EVENT_LEASE_GIVEN_UP) {
        item->class = CAMPAIGN_ITEM_FAULT;
        item->remainder = CAMPAIGN_REMAINS_MACHINES;
    }

    if (kept->trigger) {
        item->remainder = CAMPAIGN_REMAINS_ALL;
    }
}

static struct campaign_item *add_kept(struct campaign_items *items, const struct campaign_kept *kept)
{
    struct campaign_text_stream text;
    fputs(kept->text, campaign_text_open(&text));
    if (kept->more > 0) {
        fprintf(text.out, ", and %" PRIu32 " more", kept->more);
    }
    campaign_trigger_print(kept, text.out);

    struct campaign_item *item =
        add_item(items,
                 (struct campaign_event){.time_ns = kept->event.time_ns,
                                         .number = kept->event.number,
                                         .machine = kept->event.machine,
                                         .text = campaign_text_close(&text),
                                         .kind = campaign_row_kind_of_event(&kept->event)},
                 CAMPAIGN_ITEM_FIXED);
    item->cause = kept->cause;
    item->kind = kept->event.kind;
    if (kept->event.machine != 0) {
        memcpy(item->machines, item->row.member, sizeof item->machines);
    }
    classify(item, kept);
    return item;
}

/* --- faults that the record describes better than their events do --- */

/* The first event of links at that time, from this number on. */
static const struct campaign_kept *find_link_event(const struct campaign_story *timeline, uint64_t time_ns,
                                                   uint64_t number, bool is_end)
{
    for (const struct campaign_kept *kept = timeline->kept; kept < timeline->kept + timeline->kept_count;
         kept++) {
        enum sim_event_kind kind = kept->event.kind;
        bool ends = kind == SIM_EVENT_HEAL || kind == SIM_EVENT_RELEASE;
        if (campaign_is_event_of_link(kind) && ends == is_end && kept->event.time_ns == time_ns &&
            kept->event.number >= number) {
            return kept;
        }
    }
    return NULL;
}

/* Returns false if the names do not fit. */
static bool name_machines(const struct sim_machine_set *machines, char out[CAMPAIGN_NAME_MAX])
{
    char names[4 * CAMPAIGN_NAME_MAX] = "";
    for (uint32_t machine = sim_machine_set_next(machines, 0); machine != 0;
         machine = sim_machine_set_next(machines, machine)) {
        char name[CAMPAIGN_NAME_MAX];
        campaign_names_machine(machine, name);
        sim_text_append_item(names, sizeof names, " ", "%s", name);
    }

    bool fits = strlen(names) < CAMPAIGN_NAME_MAX;
    if (fits) {
        memcpy(out, names, strlen(names) + 1);
    }
    return fits;
}

static struct campaign_item *add_period(struct campaign_items *items, const struct sim_fault_span *period,
                                        const struct campaign_kept *event)
{
    struct campaign_text_stream text;
    fputs(period->label, campaign_text_open(&text));
    if (event) {
        campaign_trigger_print(event, text.out);
    }

    struct campaign_item *item = add_item(items,
                                          (struct campaign_event){.time_ns = period->from_ns,
                                                                  .number = period->event,
                                                                  .text = campaign_text_close(&text),
                                                                  .kind = CAMPAIGN_ROW_FAULT},
                                          CAMPAIGN_ITEM_FAULT);
    item->kind = SIM_EVENT_CUT;
    if (event) {
        item->cause = event->cause;
    }
    return item;
}

static void add_link_start(struct campaign_items *items, const struct campaign_story *timeline,
                           const struct sim_fault_span *period)
{
    const struct campaign_kept *event = find_link_event(timeline, period->from_ns, period->event, false);
    struct campaign_item *item = add_period(items, period, event);
    if (!event || event->trigger) {
        return;
    }

    item->remainder = CAMPAIGN_REMAINS_VALUES;
    if (period->kind == SIM_KIND_ISOLATE && name_machines(&period->machines, item->machines)) {
        item->remainder = CAMPAIGN_REMAINS_MACHINES;
    }
}

static void add_link_end(struct campaign_items *items, const struct campaign_story *timeline,
                         const struct sim_fault_span *period)
{
    const struct campaign_kept *event = find_link_event(timeline, period->to_ns, period->event, true);
    if (!event) { /* Another fault keeps its links cut. */
        return;
    }

    struct campaign_text_stream text;
    fprintf(campaign_text_open(&text), "healed the fault \"%s\"", period->label);
    struct campaign_item *item = add_item(items,
                                          (struct campaign_event){.time_ns = period->to_ns,
                                                                  .number = event->event.number,
                                                                  .text = campaign_text_close(&text)},
                                          CAMPAIGN_ITEM_FAULT);
    item->kind = SIM_EVENT_HEAL;
    item->cause = event->cause;
    item->remainder = CAMPAIGN_REMAINS_NOTHING;
}

static bool has_event(const struct campaign_story *timeline, const struct sim_fault_span *period)
{
    for (const struct campaign_kept *kept = timeline->kept; kept < timeline->kept + timeline->kept_count;
         kept++) {
        uint32_t machine = kept->event.machine;
        bool is_on_victim = machine == 0 || sim_machine_set_has(&period->machines, machine);
        if (kept->reason == CAMPAIGN_OF_FAULT && kept->event.time_ns == period->from_ns && is_on_victim &&
            !campaign_is_event_of_link(kept->event.kind)) {
            return true;
        }
    }
    return false;
}

/* The request has a row of its own. */
static bool is_request(const struct sim_fault_span *period)
{
    return period->kind == SIM_KIND_MEMBERSHIP || period->kind == SIM_KIND_UPDATE_MEMBER ||
           period->kind == SIM_KIND_MOVE_LEADER || period->kind == SIM_KIND_DEFRAG;
}

/* The period of an amount has no event number. */
static bool began_since(const struct sim_fault_span *period, struct campaign_story_place start)
{
    if (period->event == 0) {
        return period->from_ns > start.time_ns || start.event_count == 0;
    }
    return period->event > start.event_count && period->from_ns >= start.time_ns;
}

static bool is_silent_at(const struct sim_fault_span *period, struct campaign_story_place place)
{
    return period->event == place.event_count + 1 && period->from_ns == place.time_ns;
}

struct campaign_story_place campaign_items_end(const struct campaign_story *timeline, uint64_t time_ns)
{
    struct campaign_story_place end = {.time_ns = time_ns,
                                       .event_count = timeline->event_count,
                                       .step_count = timeline->account->step_count};
    for (uint32_t slot = 0; slot < timeline->account->period_count; slot++) {
        end.silent_fault_count += is_silent_at(&timeline->account->periods[slot], end);
    }
    return end;
}

static void add_periods(struct campaign_items *items, const struct campaign_story *timeline,
                        struct campaign_story_place start)
{
    uint32_t silent_count = 0;
    for (uint32_t slot = 0; slot < timeline->account->period_count; slot++) {
        const struct sim_fault_span *period = &timeline->account->periods[slot];
        bool is_new = began_since(period, start) && period->from_ns <= timeline->until_ns;
        if (is_silent_at(period, start) && ++silent_count <= start.silent_fault_count) {
            is_new = false;
        }

        if (!campaign_period_is_of_links(period)) {
            if (is_new && !is_request(period) && !has_event(timeline, period)) {
                (void)add_period(items, period, NULL);
            }
            continue;
        }

        if (is_new) {
            add_link_start(items, timeline, period);
        }
        if (period->to_ns >= start.time_ns && period->to_ns <= timeline->until_ns) {
            add_link_end(items, timeline, period);
        }
    }
}

/* Returns 0 unless the item is a hold of a goroutine that no callback has triggered. */
static uint64_t length_of_hold(const struct campaign_story *timeline, const struct campaign_item *item)
{
    bool may_be_hold = item->kind == SIM_EVENT_FAULT && item->remainder != CAMPAIGN_REMAINS_ALL;
    for (uint32_t slot = 0; may_be_hold && slot < timeline->account->period_count; slot++) {
        const struct sim_fault_span *period = &timeline->account->periods[slot];
        if (period->kind == SIM_KIND_LOCK_HOLD && period->from_ns == item->row.time_ns &&
            sim_machine_set_has(&period->machines, item->row.machine)) {
            return period->to_ns - period->from_ns;
        }
    }
    return 0;
}

/* One call of m:hold_at may hold hundreds of goroutines. */
static void summarize_holds(struct campaign_items *items, const struct campaign_story *timeline)
{
    struct campaign_item *longest = NULL;
    uint64_t longest_ns = 1;
    uint64_t first_ns = 0;
    size_t hold_count = 0;
    for (struct campaign_item *item = items->all; item < items->all + items->count; item++) {
        uint64_t length_ns = length_of_hold(timeline, item);
        if (length_ns > 0 && hold_count++ == 0) {
            first_ns = item->row.time_ns;
        }
        if (length_ns >= longest_ns) {
            longest = item;
            longest_ns = length_ns;
        }
    }
    if (!longest || hold_count <= CAMPAIGN_SEPARATE_HOLDS_MAX) {
        return;
    }

    longest->row.text = campaign_holds_text(hold_count, first_ns, longest->row.text);
    longest->remainder = CAMPAIGN_REMAINS_ALL;
    uint32_t left = 0;
    for (struct campaign_item *item = items->all; item < items->all + items->count; item++) {
        if (length_of_hold(timeline, item) > 0) {
            free(item->row.text);
        } else {
            items->all[left++] = *item;
        }
    }
    items->count = left;
}

/* --- what only the script's log knows --- */

/* Does the reply's statement fail right after it? */
static bool fails_next(const struct script_lines *lines, uint32_t reply)
{
    const struct script_step *next = &lines->steps[reply + 1];
    return reply + 1 < lines->step_count && next->kind == SCRIPT_STEP_STATEMENT && next->has_failed &&
           next->statement == lines->steps[reply].statement;
}

static void add_steps(struct campaign_items *items, const struct campaign_story *timeline, uint32_t first)
{
    const struct script_lines lines = script_account_lines(timeline->account);
    for (uint32_t slot = first; slot < lines.step_count; slot++) {
        const struct script_step *step = &lines.steps[slot];
        bool is_effect = step->kind == SCRIPT_STEP_REPLY || step->kind == SCRIPT_STEP_WORKLOAD;
        if (!is_effect || step->text == 0 || step->time_ns > timeline->until_ns) {
            continue;
        }

        const char *text = lines.texts + step->text;
        struct campaign_item *item =
            add_item(items,
                     (struct campaign_event){.time_ns = step->time_ns,
                                             .machine = step->client,
                                             .text = sim_copy_text(text)},
                     step->kind == SCRIPT_STEP_REPLY ? CAMPAIGN_ITEM_REPEATS : CAMPAIGN_ITEM_FIXED);
        item->order = campaign_order_of_step(step);
        item->cause = (struct sim_cause){.kind = SIM_CAUSE_INDIRECT, .step = slot + 1};
        item->shape = step->has_failed;
        item->content = sim_bulk_hash(0, base_bytes_of(text));
        if (step->client != 0) { /* A call of cli:lock or cli:unlock, or a watch. */
            item->row.number = step->event - 1;
            bool is_violation = timeline->judge == CHECK_LOCK && step->time_ns == timeline->until_ns;
            item->row.is_marked = is_violation || (step->has_failed && fails_next(&lines, slot));
            item->class = item->row.is_marked ? CAMPAIGN_ITEM_FIXED : item->class;
            item->shape = item->shape << 8 | (uint8_t)text[0];
        }
    }
}

/* --- the whole --- */

/* An insertion sort is stable, and most items are in order already. */
static void sort(struct campaign_items *items)
{
    for (uint32_t next = 1; next < items->count; next++) {
        const struct campaign_item item = items->all[next];
        uint32_t slot = next;
        for (; slot > 0; slot--) {
            const struct campaign_item *before = &items->all[slot - 1];
            bool is_simultaneous = before->row.time_ns == item.row.time_ns;
            if (before->row.time_ns < item.row.time_ns || (is_simultaneous && before->order <= item.order)) {
                break;
            }
            items->all[slot] = *before;
        }
        items->all[slot] = item;
    }
}

/* Has the failing statement sent the request, by itself or in a function that it calls? */
static bool is_of_failing_step(const struct campaign_story *timeline, const struct campaign_kept *kept)
{
    if (kept->cause.step == 0) {
        return false;
    }

    const struct script_lines lines = script_account_lines(timeline->account);
    const struct script_step *sender = &lines.steps[kept->cause.step - 1];
    for (const struct script_step *step = sender; step < lines.steps + lines.step_count; step++) {
        if (step->has_failed && step->task == sender->task && step->kind == SCRIPT_STEP_STATEMENT) {
            bool is_caller = step->statement != sender->statement &&
                             script_lines_is_within(&lines, sender->statement, step->statement);
            return step == sender || is_caller;
        }
    }
    return false;
}

/* The reply that a failed assertion has seen: its own last, or else the latest in its variables. May be NULL. */
static const struct campaign_kept *find_wrong_reply(const struct campaign_story *timeline)
{
    const struct campaign_kept *stored = NULL;
    for (const struct campaign_kept *kept = timeline->kept; kept < timeline->kept + timeline->kept_count;
         kept++) {
        const struct script_request *request = campaign_account_asserted(timeline, kept);
        if (request && is_of_failing_step(timeline, kept)) {
            return kept;
        }
        if (request && request->is_in_assertion) {
            stored = kept;
        }
    }
    return stored;
}

/* Is the item the error with which the diagnosis begins? */
static bool is_diagnosed_error(const struct campaign_story *timeline, const struct campaign_item *item)
{
    const struct diagnosis_chain *chain = &timeline->account->diagnosis;
    const struct diagnosis_reason *first = &chain->reasons[0];
    if (chain->count == 0 || first->is_aside || item->cause.step == 0) {
        return false;
    }

    const struct script_lines lines = script_account_lines(timeline->account);
    const struct script_step *step = &lines.steps[item->cause.step - 1];
    if (step->kind == SCRIPT_STEP_REPLY && step->has_failed) {
        bool is_of_line = lines.statements[step->statement - 1].line == first->line;
        return (is_of_line && step->time_ns == first->to_ns) || step->time_ns == timeline->until_ns;
    }
    bool is_error = first->kind == DIAGNOSIS_NO_REPLY || first->kind == DIAGNOSIS_NOT_SENT ||
                    first->kind == DIAGNOSIS_REFUSED;
    return is_error && item->kind == SIM_EVENT_RETURN && item->row.machine == first->machine &&
           item->row.time_ns == first->to_ns;
}

/* An operator's requests and the waits for a watch are not among the account's requests. */
static void mark_diagnosed_error(struct campaign_items *items, const struct campaign_story *timeline)
{
    struct campaign_item *error = NULL;
    for (struct campaign_item *item = items->all; item < items->all + items->count; item++) {
        if (item->row.is_marked) {
            return;
        }
        if (is_diagnosed_error(timeline, item)) {
            error = item;
        }
    }

    if (error) {
        error->row.is_marked = true;
        error->class = CAMPAIGN_ITEM_FIXED;
    }
}

/* A load has one row, but a checker may object to one of its replies. */
static bool is_violating_reply(const struct campaign_story *timeline, const struct campaign_kept *kept)
{
    return timeline->judge != CHECK_EXPECT && kept->event.kind == SIM_EVENT_RETURN &&
           kept->event.time_ns == timeline->until_ns && kept->cause.kind == SIM_CAUSE_WORKLOAD;
}

/* The texts of faults are Faultline's own, so a word such as c2 in them is a client. */
static void name_clients(struct campaign_items *items, const struct script_client_names *names)
{
    for (struct campaign_item *item = items->all; item < items->all + items->count; item++) {
        if (item->class == CAMPAIGN_ITEM_FAULT && item->row.machine == 0) {
            item->row.text = campaign_client_names_rewrite(names, item->row.text);
        }

        char *list = campaign_client_names_list(names, item->machines, false);
        if (strlen(list) < sizeof item->machines) {
            memcpy(item->machines, list, strlen(list) + 1);
        }
        free(list);
    }
}

void campaign_items_collect(struct campaign_items *items, const struct campaign_story *timeline,
                            struct campaign_story_place start)
{
    assert(timeline->account && timeline->account->has_all_faults);
    *items = (struct campaign_items){0};
    const struct campaign_kept *wrong_reply = find_wrong_reply(timeline);
    for (const struct campaign_kept *kept = timeline->kept; kept < timeline->kept + timeline->kept_count;
         kept++) {
        bool is_shown = campaign_is_effect(kept) || is_violating_reply(timeline, kept);
        if (!is_shown || campaign_is_event_of_link(kept->event.kind)) {
            continue;
        }

        struct campaign_item *item = add_kept(items, kept);
        if (campaign_account_asserted(timeline, kept)) {
            item->class = CAMPAIGN_ITEM_FIXED;
            item->row.is_marked = kept == wrong_reply;
        }
    }

    summarize_holds(items, timeline);
    add_periods(items, timeline, start);
    add_steps(items, timeline, start.step_count);
    if (timeline->judge == CHECK_EXPECT && !timeline->has_held) {
        mark_diagnosed_error(items, timeline);
    }
    name_clients(items, &timeline->account->client_names);
    sort(items);
}

/* A witness's row may lack the number of its reply, but it has the time. */
static struct campaign_item *find_item(const struct campaign_items *items, const struct campaign_event *row)
{
    struct campaign_item *found = NULL;
    for (struct campaign_item *item = items->all; item < items->all + items->count; item++) {
        if (item->row.time_ns != row->time_ns || item->row.machine != row->machine ||
            item->kind == SIM_EVENT_COUNT) {
            continue;
        }

        bool is_reply = item->kind == SIM_EVENT_RETURN;
        if (item->row.number == row->number && (is_reply || !row->is_marked)) {
            return item;
        }
        if (row->is_marked && is_reply && !item->row.is_marked) {
            found = item;
        }
    }
    return found;
}

void campaign_items_add_evidence(struct campaign_items *items, const struct campaign_event *rows,
                                 size_t count)
{
    for (const struct campaign_event *row = rows; row < rows + count; row++) {
        struct campaign_item *item = find_item(items, row);
        if (item && row->is_marked && !item->row.is_marked) {
            free(item->row.text);
            item->row.text = sim_copy_text(row->text);
            item->row.is_marked = true;
        } else if (!item || (!row->is_marked && !sim_starts_with(item->row.text, row->text) &&
                             !sim_starts_with(row->text, item->row.text))) {
            struct campaign_event copy = *row;
            copy.text = sim_copy_text(row->text);
            item = add_item(items, copy, CAMPAIGN_ITEM_FIXED);
            item->order = row->number == 0 ? UINT64_MAX : item->order;
        }

        if (item->class == CAMPAIGN_ITEM_REPEATS) {
            item->class = CAMPAIGN_ITEM_FIXED;
        }
    }
    sort(items);
}

void campaign_items_mark_last_reply(struct campaign_items *items, uint64_t violation_ns)
{
    struct campaign_item *reply = NULL;
    for (struct campaign_item *item = items->all; item < items->all + items->count; item++) {
        if (item->row.is_marked) {
            return;
        }
        if (item->kind == SIM_EVENT_RETURN && item->row.time_ns == violation_ns) {
            reply = item;
        }
    }

    if (reply) {
        reply->row.is_marked = true;
        reply->class = CAMPAIGN_ITEM_FIXED;
    }
}

void campaign_items_release(struct campaign_items *items)
{
    for (uint32_t slot = 0; slot < items->count; slot++) {
        free(items->all[slot].row.text);
    }
    free(items->all);
    *items = (struct campaign_items){0};
}
