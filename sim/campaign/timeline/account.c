/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/timeline/account.h"

#include "sim/base/memory.h"
#include "sim/campaign/text_stream.h"
#include "sim/campaign/timeline/cluster_state.h"
#include "sim/campaign/timeline/holds.h"
#include "sim/campaign/timeline/moments.h"
#include "sim/campaign/timeline/trail_rows.h"
#include "sim/campaign/timeline/witness.h"
#include "sim/world/trace/call_text.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { STATE_FAULTS_MAX = 20 };

static bool knows_faults(const struct campaign_story *timeline)
{
    return timeline->account && timeline->account->has_all_faults;
}

bool campaign_account_has_few_faults(const struct campaign_story *timeline)
{
    uint32_t count = 0;
    for (uint32_t slot = 0; knows_faults(timeline) && slot < timeline->account->period_count; slot++) {
        const struct sim_fault_span *period = &timeline->account->periods[slot];
        count += period->from_ns > 0 && period->from_ns <= timeline->until_ns;
    }
    return knows_faults(timeline) && count <= CAMPAIGN_FEW_FAULTS;
}

static bool is_open_at(const struct sim_fault_span *period, uint64_t time_ns)
{
    return period->from_ns <= time_ns && time_ns < period->to_ns;
}

/* --- rows --- */

bool campaign_is_event_of_link(enum sim_event_kind kind)
{
    return kind == SIM_EVENT_CUT || kind == SIM_EVENT_HEAL || kind == SIM_EVENT_HOLD ||
           kind == SIM_EVENT_RELEASE;
}

/* A blocked port has an event that names the port, which says more. */
bool campaign_period_is_of_links(const struct sim_fault_span *period)
{
    enum sim_fault_undo undo = sim_fault_row(period->kind)->undo;
    return undo == SIM_UNDO_RELEASE || (undo == SIM_UNDO_HEAL && period->kind != SIM_KIND_PORT_CUT);
}

static bool may_announce(enum sim_event_kind event, enum sim_fault_kind fault)
{
    static const struct {
        enum sim_event_kind event;
        enum sim_fault_kind fault;
    } pairs[] = {{SIM_EVENT_CRASH, SIM_KIND_CRASH},         {SIM_EVENT_CRASH, SIM_KIND_RECREATE},
                 {SIM_EVENT_POWER_OFF, SIM_KIND_POWER_OFF}, {SIM_EVENT_POWER_OFF, SIM_KIND_NODE_LOSS},
                 {SIM_EVENT_PAUSE, SIM_KIND_PAUSE},         {SIM_EVENT_FAULT, SIM_KIND_BIT_FLIP}};
    for (size_t slot = 0; slot < sizeof pairs / sizeof pairs[0]; slot++) {
        if (pairs[slot].event == event && pairs[slot].fault == fault) {
            return true;
        }
    }
    return false;
}

/* The record learns of a fault just before or just after its event. */
static const struct sim_fault_span *period_of(const struct script_account *account,
                                              const struct sim_event *event)
{
    for (uint32_t slot = account->period_count; slot-- > 0;) {
        const struct sim_fault_span *period = &account->periods[slot];
        if (period->from_ns == event->time_ns && may_announce(event->kind, period->kind) &&
            period->event <= event->number + 1 && sim_machine_set_has(&period->machines, event->machine)) {
            return period;
        }
    }
    return NULL;
}

static struct campaign_kept row_of(const struct sim_fault_span *period)
{
    bool is_hold = sim_fault_row(period->kind)->undo == SIM_UNDO_RELEASE;
    return (struct campaign_kept){.event = {.time_ns = period->from_ns,
                                            .number = period->event,
                                            .kind = is_hold ? SIM_EVENT_HOLD : SIM_EVENT_CUT},
                                  .reason = CAMPAIGN_OF_FAULT,
                                  .text = sim_copy_text(period->label),
                                  .period = period};
}

static int compare_rows(const void *a, const void *b)
{
    const struct campaign_kept *left = a;
    const struct campaign_kept *right = b;
    if (left->event.number != right->event.number) {
        return left->event.number < right->event.number ? -1 : 1;
    }
    /* A fault of links that were cut already has no event, and so has the number of the next. */
    bool is_left_own = left->period && campaign_period_is_of_links(left->period);
    bool is_right_own = right->period && campaign_period_is_of_links(right->period);
    if (is_left_own && is_right_own) {
        return (left->period > right->period) - (left->period < right->period);
    }
    return is_right_own - is_left_own;
}

/* The rows of the same instant inherit the injection point of a link's event. */
static void pass_trigger(const struct campaign_kept *link, struct campaign_kept *rows, size_t count)
{
    for (struct campaign_kept *row = rows; link->trigger && row < rows + count; row++) {
        if (row->event.time_ns == link->event.time_ns && !row->trigger) {
            row->suspicion = link->suspicion;
            row->trigger = sim_copy_text(link->trigger);
            row->trigger_member = link->trigger_member;
        }
    }
}

static void collect_moments(const struct campaign_story *timeline, struct campaign_moments *moments)
{
    campaign_witness_add_moments(timeline->witness, moments);
    campaign_trail_add_moments(timeline->trail, moments);
    for (const struct campaign_kept *kept = timeline->kept; kept < timeline->kept + timeline->kept_count;
         kept++) {
        if (kept->is_landmark && kept->event.kind == SIM_EVENT_NOTE) {
            campaign_moments_add(moments, kept->event.time_ns);
        }
    }
}

/* The event of a setting, such as a slow disk, is known only by its time and machine. */
static bool is_start_of(const struct campaign_kept *row, const struct sim_fault_span *period)
{
    if (row->period || row->reason != CAMPAIGN_OF_FAULT) {
        return row->period == period;
    }
    enum sim_event_kind kind = row->event.kind;
    bool is_other = kind == SIM_EVENT_RESTART || kind == SIM_EVENT_RESUME || kind == SIM_EVENT_DISK_LOST;
    return row->event.time_ns == period->from_ns && !is_other &&
           (row->event.machine == 0 || sim_machine_set_has(&period->machines, row->event.machine));
}

/* Several faults of messages may begin at one instant, and their rows name no machine. */
static bool starts_later_period(const struct script_account *account, const struct campaign_kept *row,
                                uint32_t slot)
{
    if (row->period || row->event.machine != 0 || account->periods[slot].event == row->event.number) {
        return false;
    }
    while (++slot < account->period_count) {
        if (account->periods[slot].event == row->event.number) {
            return true;
        }
    }
    return false;
}

/* The number of the first event from that time on, as far as the rows show it. */
static uint64_t number_at(const struct campaign_kept *rows, size_t count, uint64_t time_ns)
{
    uint64_t before = 0;
    for (const struct campaign_kept *row = rows; row < rows + count; row++) {
        if (row->event.time_ns < time_ns && row->event.number > before) {
            before = row->event.number;
        }
    }
    return before + 1;
}

static bool is_announced(const struct campaign_kept *rows, size_t count, const struct sim_fault_span *period)
{
    for (const struct campaign_kept *row = rows; row < rows + count; row++) {
        if (row->period == period) {
            return true;
        }
    }
    return false;
}

/* Gives each row its period and bearing. A fault during the witness, or one that damages data, gets a row unless
 * the run was configured with it. Returns the new count. */
static size_t mark_bearings(const struct campaign_story *timeline, const struct campaign_moments *moments,
                            struct campaign_kept *rows, size_t count)
{
    for (uint32_t slot = 0; slot < timeline->account->period_count; slot++) {
        const struct sim_fault_span *period = &timeline->account->periods[slot];
        enum campaign_bearing bearing = campaign_moments_bearing(moments, period);
        if (period->from_ns > timeline->until_ns) {
            continue;
        }

        /* A crash has its rows already, so a wipe of the same instant keeps its own. */
        bool takes_rows = !is_announced(rows, count, period);
        bool has_row = false;
        for (struct campaign_kept *row = rows; row < rows + count; row++) {
            has_row |= row->reason == CAMPAIGN_OF_FAULT && row->event.time_ns == period->from_ns;
            bool is_candidate = takes_rows || row->period;
            if (is_candidate && is_start_of(row, period) &&
                !starts_later_period(timeline->account, row, slot)) {
                row->period = period;
                row->bearing = bearing;
            }
        }

        bool needs_row = !has_row && bearing != CAMPAIGN_OUTSIDE_WITNESS;
        if (sim_fault_row(period->kind)->damages || campaign_account_has_few_faults(timeline)) {
            needs_row = !is_announced(rows, count, period);
        }
        if (needs_row && period->from_ns > 0) {
            rows[count] = row_of(period);
            rows[count].event.number = number_at(rows, count, period->from_ns);
            rows[count++].bearing = bearing;
        }
    }
    return count;
}

static void apply_periods(struct campaign_story *timeline)
{
    struct campaign_moments moments = {0};
    collect_moments(timeline, &moments);

    const struct script_account *account = timeline->account;
    struct campaign_kept *rows =
        sim_allocate((timeline->kept_count + account->period_count + 1) * sizeof *rows);
    size_t count = 0;
    for (uint32_t slot = 0; slot < account->period_count; slot++) {
        const struct sim_fault_span *period = &account->periods[slot];
        if (campaign_period_is_of_links(period) && period->from_ns <= timeline->until_ns) {
            rows[count++] = row_of(period);
        }
    }

    const size_t own_count = count;
    for (struct campaign_kept *kept = timeline->kept; kept < timeline->kept + timeline->kept_count; kept++) {
        if (campaign_is_event_of_link(kept->event.kind)) {
            pass_trigger(kept, rows, own_count);
            free(kept->trigger);
            free(kept->text);
        } else {
            kept->period = kept->reason == CAMPAIGN_OF_FAULT ? period_of(account, &kept->event) : NULL;
            rows[count++] = *kept;
        }
    }

    count = mark_bearings(timeline, &moments, rows, count);
    qsort(rows, count, sizeof *rows, compare_rows);
    free(timeline->kept);
    timeline->kept = rows;
    timeline->kept_count = count;
}

/* A scenario's invariant is usually about the last line of each kind from each machine. */
static void mark_matches(struct campaign_story *timeline)
{
    const struct script_landmarks *landmarks = &timeline->account->landmarks;
    for (struct campaign_kept *kept = timeline->kept; kept < timeline->kept + timeline->kept_count; kept++) {
        for (uint32_t slot = 0; kept->event.kind == SIM_EVENT_NOTE && slot < landmarks->match_count; slot++) {
            kept->is_landmark |= landmarks->matches[slot].event == kept->event.number;
        }
    }
}

/* A leader may have to propose it again, so only the last proposal counts. */
static void mark_revocations(struct campaign_story *timeline)
{
    for (uint32_t slot = 0; slot < timeline->account->lapse_count; slot++) {
        for (size_t i = timeline->kept_count; i > 0; i--) {
            struct campaign_kept *kept = &timeline->kept[i - 1];
            if (kept->event.kind == SIM_EVENT_REVOCATION &&
                kept->event.fields[0] == (uint64_t)timeline->account->lapses[slot].lease.id) {
                kept->is_landmark = true;
                break;
            }
        }
    }
}

bool campaign_account_has_gap(const struct campaign_story *timeline)
{
    const struct script_write_gap *gap = timeline->account ? &timeline->account->landmarks.write_gap : NULL;
    return gap && timeline->judge == CHECK_EXPECT && gap->from_ns < gap->to_ns &&
           gap->to_ns <= timeline->until_ns;
}

const struct script_request *campaign_account_asserted(const struct campaign_story *timeline,
                                                       const struct campaign_kept *row)
{
    if (!timeline->account || timeline->judge != CHECK_EXPECT || timeline->has_held ||
        row->event.kind != SIM_EVENT_RETURN) {
        return NULL;
    }

    const struct script_landmarks *landmarks = &timeline->account->landmarks;
    for (uint32_t slot = 0; slot < landmarks->request_count; slot++) {
        const struct script_request *request = &landmarks->requests[slot];
        if (request->is_asserted && request->client == row->event.machine &&
            request->sent_ns == row->sent_ns) {
            return request;
        }
    }
    return NULL;
}

static void mark_asserted(struct campaign_story *timeline)
{
    for (struct campaign_kept *kept = timeline->kept; kept < timeline->kept + timeline->kept_count; kept++) {
        kept->is_landmark |= campaign_account_asserted(timeline, kept) != NULL;
    }
}

void campaign_trigger_print(const struct campaign_kept *row, FILE *out)
{
    if (row->trigger) {
        char name[CAMPAIGN_NAME_MAX];
        campaign_names_machine(row->trigger_member, name);
        fprintf(out, ", triggered by \"%.120s\" on %s", row->trigger, name);
    }
}

void campaign_account_apply(struct campaign_story *timeline)
{
    if (timeline->account && timeline->judge == CHECK_EXPECT) {
        mark_matches(timeline);
        mark_revocations(timeline);
        mark_asserted(timeline);
    }
    if (knows_faults(timeline)) {
        apply_periods(timeline);
        campaign_holds_summarize(timeline);
    }
}

bool campaign_account_is_in_effect(const struct campaign_story *timeline, const struct campaign_kept *row)
{
    if (row->period) {
        return is_open_at(row->period, timeline->until_ns);
    }
    return campaign_standing_is_in_force(timeline->standing, row->event.number);
}

/* --- what the rows omit --- */

struct clauses {
    FILE *out;
    uint32_t count;
};

static FILE *next_clause(struct clauses *clauses)
{
    fputs(clauses->count++ == 0 ? "also: " : "; ", clauses->out);
    return clauses->out;
}

/* Two owners may have injected the same fault. */
static bool repeats_earlier(const struct campaign_story *timeline, const struct sim_fault_span *period)
{
    for (const struct sim_fault_span *other = timeline->account->periods; other < period; other++) {
        if (is_open_at(other, timeline->until_ns) && strcmp(other->label, period->label) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_of_other_fault(const struct campaign_story *timeline, const struct campaign_event *row,
                              enum sim_fault_kind kind)
{
    bool is_other = false;
    for (size_t slot = 0; slot < timeline->kept_count; slot++) {
        const struct campaign_kept *kept = &timeline->kept[slot];
        if (!kept->period || kept->event.number != row->number) {
            continue;
        }
        if (kept->period->kind == kind) {
            return false;
        }
        is_other = true;
    }
    return is_other;
}

/* Faults of one kind and instant share a row. */
static bool is_shown(const struct campaign_story *timeline, const struct campaign_event *rows, size_t count,
                     const struct sim_fault_span *period)
{
    for (const struct campaign_event *row = rows; row < rows + count; row++) {
        bool is_simultaneous = row->kind == CAMPAIGN_ROW_FAULT && row->time_ns == period->from_ns;
        if (is_simultaneous && !is_of_other_fault(timeline, row, period->kind)) {
            return true;
        }
    }
    return false;
}

/* A fault that is still in effect, or has damaged data, is never just counted. */
static void put_omitted(const struct campaign_story *timeline, const struct campaign_event *rows,
                        size_t row_count, struct clauses *clauses)
{
    uint32_t count = 0;
    uint32_t lasting_count = 0;
    for (uint32_t slot = 0; slot < timeline->account->period_count; slot++) {
        const struct sim_fault_span *period = &timeline->account->periods[slot];
        bool lasts = is_open_at(period, timeline->until_ns);
        if (period->from_ns > timeline->until_ns || is_shown(timeline, rows, row_count, period) ||
            (lasts && repeats_earlier(timeline, period))) {
            continue;
        }

        if (lasts && ++lasting_count <= STATE_FAULTS_MAX) {
            fprintf(next_clause(clauses), "since %.3fs, %s", (double)period->from_ns / 1e9, period->label);
        } else if (sim_fault_row(period->kind)->damages) {
            fprintf(next_clause(clauses), "at %.3fs, %s", (double)period->from_ns / 1e9, period->label);
        } else if (!lasts) {
            count++;
        }
    }
    if (lasting_count > STATE_FAULTS_MAX) {
        fprintf(next_clause(clauses), "%" PRIu32 " more in effect", lasting_count - STATE_FAULTS_MAX);
    }
    if (count > 0) {
        fprintf(next_clause(clauses), "%" PRIu32 " earlier fault%s not shown", count,
                count == 1 ? " is" : "s are");
    }
}

char *campaign_account_omissions(const struct campaign_story *timeline, const struct campaign_event *rows,
                                 size_t row_count)
{
    if (!timeline->account) {
        char *text = sim_allocate(CAMPAIGN_STANDING_TEXT);
        campaign_standing_print(timeline->standing, text);
        return text;
    }

    struct campaign_text_stream stream;
    struct clauses clauses = {.out = campaign_text_open(&stream)};
    if (!knows_faults(timeline)) {
        fputs("the faults in effect are unknown, since the run had too many to record",
              next_clause(&clauses));
    } else if (rows) {
        put_omitted(timeline, rows, row_count, &clauses);
    }

    const struct sim_trail *trail = timeline->trail;
    if (trail && trail->omitted_line_count > 0) {
        fprintf(next_clause(&clauses), "%" PRIu32 " more unusual log line%s not shown",
                trail->omitted_line_count, trail->omitted_line_count == 1 ? " is" : "s are");
    }

    char *text = campaign_text_close(&stream);
    if (clauses.count == 0) {
        free(text);
        return NULL;
    }
    return text;
}

/* --- the gap in writes, and leases --- */

static size_t slot_after(const struct campaign_event *rows, size_t count, uint64_t time_ns)
{
    size_t slot = 0;
    while (slot < count && rows[slot].time_ns <= time_ns) {
        slot++;
    }
    return slot;
}

/* The row is no event, so it has no number. */
static size_t insert(struct campaign_event *rows, size_t count, uint64_t time_ns, uint32_t machine,
                     const char *text)
{
    size_t slot = slot_after(rows, count, time_ns);
    memmove(rows + slot + 1, rows + slot, (count - slot) * sizeof *rows);
    rows[slot] = (struct campaign_event){.time_ns = time_ns,
                                         .machine = machine,
                                         .text = sim_copy_text(text),
                                         .kind = CAMPAIGN_ROW_EVENT};
    campaign_names_machine(machine, rows[slot].member);
    return count + 1;
}

size_t campaign_account_merge_gap(const struct script_write_gap *gap, struct campaign_event *rows,
                                  size_t count)
{
    if (gap->to_ns == gap->from_ns) {
        return count;
    }
    char length[SIM_SPAN_TEXT];
    char text[80];
    sim_span_text(gap->to_ns - gap->from_ns, length);
    (void)snprintf(text, sizeof text,
                   gap->has_ended ? "writes resume after %s"
                                  : "the measurement ends, after %s without a write",
                   length);
    return insert(rows, insert(rows, count, gap->from_ns, 0, "writes stop"), gap->to_ns, 0, text);
}

size_t campaign_account_merge_lapses(const struct campaign_story *timeline, struct campaign_event *rows,
                                     size_t count)
{
    const struct script_account *account = timeline->judge == CHECK_EXPECT ? timeline->account : NULL;
    for (uint32_t slot = 0; account && slot < account->lapse_count; slot++) {
        const struct script_lapse *lapse = &account->lapses[slot];
        const struct check_last_lease *lease = &lapse->lease;
        if (lease->acknowledged_ns + lease->ttl_ns > timeline->until_ns) {
            continue;
        }

        char ttl[SIM_SPAN_TEXT];
        char text[160];
        sim_span_text(lease->ttl_ns, ttl);
        (void)snprintf(text, sizeof text,
                       "last renewal of lease %" PRIx64 ": m%" PRIu32 " acknowledges a TTL of %s",
                       (uint64_t)lease->id, lease->member, ttl);
        count = insert(rows, count, lease->acknowledged_ns, lapse->app, text);

        (void)snprintf(text, sizeof text, "the TTL of lease %" PRIx64 " runs out", (uint64_t)lease->id);
        count = insert(rows, count, lease->acknowledged_ns + lease->ttl_ns, lapse->app, text);
    }
    return count;
}
