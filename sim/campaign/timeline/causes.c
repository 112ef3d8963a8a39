/* Identical events of several members are merged into one row. Each row gets a causal distance from the
 * violation, and the nearest rows are shown. A step leads from a row to its cause: for example, from a
 * leader to its votes and to the fault that deposed its predecessor.
 *
 * The faults during the witness rank after the direct causes, and before all other rows. A merged row has one time, so
 * it is split again where another row that is shown lies between its events. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/causes.h"

#include "sim/base/memory.h"
#include "sim/campaign/names.h"
#include "sim/campaign/text_stream.h"
#include "sim/campaign/timeline/account.h"
#include "sim/campaign/timeline/calls.h"
#include "sim/campaign/timeline/machine_list.h"
#include "sim/campaign/timeline/relevant.h"
#include "sim/campaign/timeline/row_kind.h"
#include "sim/campaign/timeline/trail_rows.h"
#include "sim/campaign/timeline/witness.h"
#include "sim/check/finding/finding.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    MACHINES_MAX = 8, /* Named per row; the rest are counted. */
    BACK = 400,       /* How many rows to search back when merging. */
    NEAR = 9,         /* More distant rows only pad a short timeline. */
    FAR = 40,
    DIRECT = 1, /* The distance of a direct cause. */
    LEAST = 4,
    STEP_NS = 1000000 /* An upper bound on the time to handle a message. */
};

struct row {
    const struct campaign_kept *kept;
    uint32_t machines[MACHINES_MAX];
    uint32_t machine_count;
    const struct campaign_kept *parts[MACHINES_MAX]; /* The event of each of those machines. */
    uint32_t times;                                  /* Repeats by the same machine; the last is kept. */
    uint32_t distance;
    const char *end_words;       /* If its fault has ended: "restarted at", */
    uint64_t end_ns;             /* when, */
    const struct sim_event *end; /* and by which event, unless that is NULL. */
    bool is_suspect;
};

struct walk {
    const struct campaign_story *timeline;
    struct row *rows;
    size_t count;
};

/* --- rows --- */

/* May events of different members share a row? Faults must be simultaneous. */
static bool is_shared(const struct sim_event *event, const struct sim_event *other)
{
    enum sim_event_kind kind = event->kind;
    bool is_own = kind == SIM_EVENT_VOTE || kind == SIM_EVENT_APPEND || kind == SIM_EVENT_APPLY ||
                  kind == SIM_EVENT_COMMIT || kind == SIM_EVENT_TRUNCATE || kind == SIM_EVENT_SNAPSHOT ||
                  kind == SIM_EVENT_CONFIGURATION;
    return is_own || (campaign_group_of(kind) == CAMPAIGN_FAULTS && event->time_ns == other->time_ns);
}

static bool add_machine(struct row *row, const struct campaign_kept *kept)
{
    uint32_t machine = kept->event.machine;
    for (uint32_t i = 0; i < row->machine_count && i < MACHINES_MAX; i++) {
        if (row->machines[i] == machine) {
            return false;
        }
    }
    if (row->machine_count < MACHINES_MAX) {
        row->machines[row->machine_count] = machine;
        row->parts[row->machine_count] = kept;
    }
    row->machine_count++;
    return true;
}

/* Merges the event into an identical row. Returns false if there is none. */
static bool join(struct walk *walk, const struct campaign_kept *kept)
{
    for (size_t back = 1; back <= BACK && back <= walk->count; back++) {
        struct row *row = &walk->rows[walk->count - back];
        if (row->kept->event.kind != kept->event.kind || strcmp(row->kept->text, kept->text) != 0 ||
            row->kept->suspicion != kept->suspicion) {
            continue;
        }
        /* A row has one time, and that of a fault's start matters. */
        bool is_later_fault =
            kept->reason == CAMPAIGN_OF_FAULT && kept->event.time_ns != row->kept->event.time_ns;
        if (row->kept->event.machine == kept->event.machine && back == 1 && !is_later_fault) {
            row->kept = kept;
            row->parts[0] = kept;
            row->times++;
            return true;
        }
        return is_shared(&row->kept->event, &kept->event) && add_machine(row, kept);
    }
    return false;
}

static void add(struct walk *walk, const struct campaign_kept *kept)
{
    if (!join(walk, kept)) {
        struct row *row = &walk->rows[walk->count++];
        *row = (struct row){.kept = kept, .times = 1, .distance = FAR};
        (void)add_machine(row, kept);
    }
}

/* --- distances --- */

static void lower_distance(struct row *row, uint32_t distance)
{
    row->distance = distance < row->distance ? distance : row->distance;
}

static bool is_leading(const struct row *row)
{
    return row->kept->event.kind == SIM_EVENT_ROLE && row->kept->event.fields[0] == RAFT_LEADER;
}

/* Did this happen to the machine, or to one of its links? */
static bool touches(const struct row *row, uint64_t machine)
{
    const struct sim_event *event = &row->kept->event;
    const struct sim_fault_span *period = row->kept->period;
    bool is_link = event->machine == 0 && row->kept->reason == CAMPAIGN_OF_FAULT;
    if (is_link && period) {
        return sim_machine_set_has(&period->machines, (uint32_t)machine) ||
               sim_machine_set_has(&period->peers, (uint32_t)machine);
    }
    if (is_link && (event->fields[0] == machine || event->fields[1] == machine)) {
        return true;
    }
    for (uint32_t i = 0; i < row->machine_count && i < MACHINES_MAX; i++) {
        if (row->machines[i] == machine) {
            return true;
        }
    }
    return false;
}

static bool is_end(enum sim_event_kind kind)
{
    return kind == SIM_EVENT_HEAL || kind == SIM_EVENT_RESUME || kind == SIM_EVENT_RELEASE;
}

/* Selects the last fault on a machine between two rows. */
static void blame(struct walk *walk, uint64_t machine, size_t from, size_t to, uint32_t distance)
{
    for (size_t i = to; i > from; i--) {
        struct row *row = &walk->rows[i - 1];
        if (row->kept->reason == CAMPAIGN_OF_FAULT && !is_end(row->kept->event.kind) &&
            row->kept->event.kind != SIM_EVENT_DISK_LOST && touches(row, machine)) {
            if (row->kept->event.kind == SIM_EVENT_RESTART) {
                lower_distance(row, distance + 1); /* Also find what stopped it. */
                continue;
            }
            /* Wall clock changes are rarely the cause. */
            lower_distance(row, distance + (row->kept->event.kind == SIM_EVENT_CLOCK ? 5 : 0));
            return;
        }
    }
}

/* The machine's last disk or clock fault may still be in effect. */
static void blame_hardware(struct walk *walk, uint64_t machine)
{
    for (size_t i = walk->count; i > 0; i--) {
        if (walk->rows[i - 1].kept->event.kind == SIM_EVENT_FAULT && touches(&walk->rows[i - 1], machine)) {
            lower_distance(&walk->rows[i - 1], 2);
            return;
        }
    }
}

/* Selects a leader, its predecessor and the fault that deposed the predecessor. */
static void explain_leader(struct walk *walk, size_t at, uint32_t distance)
{
    lower_distance(&walk->rows[at], distance);
    for (size_t i = at; i > 0; i--) {
        if (is_leading(&walk->rows[i - 1])) {
            lower_distance(&walk->rows[i - 1], distance + 2);
            blame(walk, walk->rows[i - 1].kept->event.machine, i, at, distance + 1);
            return;
        }
    }
}

/* Selects the latest leaders, and those of the terms that the violation names. */
static void step_to_leaders(struct walk *walk)
{
    const struct campaign_story *timeline = walk->timeline;
    uint32_t distance = 2;
    for (size_t i = walk->count; i > 0; i--) {
        const struct sim_event *event = &walk->rows[i - 1].kept->event;
        if (!is_leading(&walk->rows[i - 1])) {
            continue;
        }
        if (campaign_subject_has(&timeline->subject.terms, event->fields[1])) {
            explain_leader(walk, i - 1, 1);
        } else if (distance < NEAR) {
            explain_leader(walk, i - 1, distance);
        }
        distance += 3;
    }
}

/* Selects votes in the named terms and, for election checkers, the latest votes. */
static void step_to_votes(struct walk *walk)
{
    const struct campaign_story *timeline = walk->timeline;
    bool concerns_checker = timeline->judge == CHECK_ELECTION || timeline->judge == CHECK_VOTE ||
                            timeline->judge == CHECK_COMPLETENESS || timeline->judge == CHECK_PERSISTED;
    uint32_t distance = concerns_checker ? 1 : 5;
    for (size_t i = walk->count; i > 0; i--) {
        struct row *row = &walk->rows[i - 1];
        if (row->kept->reason == CAMPAIGN_OF_VOTE &&
            campaign_subject_has(&timeline->subject.terms, row->kept->event.fields[0])) {
            lower_distance(row, distance);
            distance += concerns_checker ? 1 : 3;
        } else if (row->kept->reason == CAMPAIGN_OF_VOTE && concerns_checker) {
            lower_distance(row, distance + 5);
            distance++;
        }
    }
}

/* True for a call by a client other than those that the violation names. */
static bool is_by_another(const struct walk *walk, const struct sim_event *event)
{
    const struct campaign_numbers *machines = &walk->timeline->subject.machines;
    bool names_client = false;
    for (uint32_t i = 0; i < machines->count; i++) {
        names_client = names_client || machines->items[i] > SIM_MEMBERS_MAX;
    }
    return names_client && event->machine > SIM_MEMBERS_MAX &&
           !campaign_subject_has(machines, event->machine);
}

/* Servers report no applied entries, so a reply is the only trace of the write that a read missed. */
static bool returns_named_revision(const struct walk *walk, const struct row *row)
{
    const struct sim_event *event = &row->kept->event;
    return event->kind == SIM_EVENT_RETURN && walk->timeline->has_log &&
           strncmp(row->kept->text, "get ", 4) != 0 &&
           campaign_subject_has(&walk->timeline->subject.revisions, event->fields[3]);
}

/* Selects the first and the latest events on the named keys, leases and entries. */
static void step_to_object(struct walk *walk)
{
    uint32_t distance = campaign_witness_span(walk->timeline->witness).is_history ? 6 : 0;
    struct row *first = NULL;
    bool has_revocation = false;
    bool has_missed = false;
    for (size_t i = walk->count; i > 0; i--) {
        struct row *row = &walk->rows[i - 1];
        if (row->kept->reason == CAMPAIGN_OF_OBJECT && is_by_another(walk, &row->kept->event)) {
            bool is_missed = !has_missed && returns_named_revision(walk, row);
            lower_distance(row, is_missed ? 1 : distance + 5);
            has_missed = has_missed || is_missed;
        } else if (row->kept->reason == CAMPAIGN_OF_OBJECT) {
            enum sim_event_kind kind = row->kept->event.kind;
            bool is_revocation = kind == SIM_EVENT_EXPIRE || kind == SIM_EVENT_REVOCATION;
            lower_distance(row, is_revocation && !has_revocation ? 0 : distance);
            has_revocation = has_revocation || is_revocation;
            distance += distance < 6 ? 1 : 3;
            first = row;
        }
    }
    if (first) {
        lower_distance(first, 4);
    }
}

/* Selects failed calls and, if no object is named, the named clients' other calls. */
static void step_to_calls(struct walk *walk)
{
    uint32_t own = walk->timeline->has_object ? 10 : 1;
    uint32_t failed = 6;
    for (size_t i = walk->count; i > 0; i--) {
        struct row *row = &walk->rows[i - 1];
        if (row->kept->reason == CAMPAIGN_OF_CLIENT) {
            lower_distance(row, own);
            own += 2;
        } else if (row->kept->reason == CAMPAIGN_OF_FAILED_CALL) {
            lower_distance(row, failed);
            failed += 4;
        }
    }
}

static void step_to_faults(struct walk *walk)
{
    const struct campaign_numbers *machines = &walk->timeline->subject.machines;
    uint32_t in_force = 2;
    uint32_t on_app = 1;
    uint32_t any = 5;
    for (size_t i = walk->count; i > 0; i--) {
        struct row *row = &walk->rows[i - 1];
        bool is_one = row->kept->reason == CAMPAIGN_OF_FAULT && row->kept->event.kind != SIM_EVENT_DISK_LOST;
        if (is_one && campaign_account_is_in_effect(walk->timeline, row->kept)) {
            lower_distance(row, in_force++);
        }
        if (is_one && sim_is_app_number(row->kept->event.machine)) {
            lower_distance(row, on_app++);
        }
        if (is_one) {
            lower_distance(row, any);
            any += 2;
        }
    }
    for (uint32_t i = 0; i < machines->count; i++) {
        blame(walk, machines->items[i], 0, walk->count, 1);
        blame_hardware(walk, machines->items[i]);
    }
}

/* A checker may notice a violation long after its witness ended, so this selects the faults up to then. */
static void step_to_witness(struct walk *walk)
{
    const struct campaign_numbers *machines = &walk->timeline->subject.machines;
    uint64_t last = campaign_witness_span(walk->timeline->witness).last;
    size_t end = walk->count;
    while (end > 0 && walk->rows[end - 1].kept->event.number > last) {
        end--;
    }
    for (uint32_t i = 0; i < machines->count; i++) {
        blame(walk, machines->items[i], 0, end, 1);
    }
}

/* Selects what can have destroyed the witness's first write: the earliest such faults after it. Replication rarely hides
 * a crash of several members at once. */
static void step_to_losses(struct walk *walk)
{
    const struct campaign_witness_span span = campaign_witness_span(walk->timeline->witness);
    uint32_t damage = 0;
    uint32_t crash = 1;
    for (struct row *row = walk->rows; row < walk->rows + walk->count; row++) {
        const struct sim_event *event = &row->kept->event;
        if (!span.may_be_loss || event->number < span.first || event->number > span.last) {
            continue;
        }
        if (event->kind == SIM_EVENT_POWER_OFF ||
            (event->kind == SIM_EVENT_CRASH && row->machine_count > 1) ||
            (row->kept->period && row->kept->period->kind == SIM_KIND_BIT_FLIP)) {
            lower_distance(row, damage++);
        } else if (event->kind == SIM_EVENT_CRASH) {
            lower_distance(row, crash++);
        }
    }
}

/* Selects the latest operations. A server's state after one is often what is wrong. */
static void step_to_operations(struct walk *walk)
{
    uint32_t distance = 1;
    for (size_t i = walk->count; i > 0; i--) {
        if (walk->rows[i - 1].kept->reason == CAMPAIGN_OF_OPERATION) {
            lower_distance(&walk->rows[i - 1], distance);
            distance += distance < 3 ? 1 : 3;
        }
    }
}

/* The machine's next event of this kind, or NULL. */
static const struct sim_event *find_next(const struct campaign_story *timeline,
                                         const struct campaign_kept *row, enum sim_event_kind kind)
{
    for (const struct campaign_kept *next = row; next < timeline->kept + timeline->kept_count; next++) {
        if (next->event.machine == row->event.machine && next->event.kind == kind) {
            return &next->event;
        }
    }
    return NULL;
}

/* The record says when a fault ended. Its row says how only if an event shows that: a pause may end with a crash, and
 * an application that is down when the scenario ends is never restarted. */
static void find_end(const struct campaign_story *timeline, struct row *row)
{
    const struct sim_fault_span *period = row->kept->period;
    enum sim_event_kind kind = row->kept->event.kind;
    if (row->kept->reason != CAMPAIGN_OF_FAULT) {
        return;
    }
    if (kind == SIM_EVENT_STOPPED) { /* An exit is no fault, so the record lacks it. */
        row->end = find_next(timeline, row->kept, SIM_EVENT_RESTART);
        row->end_words = row->end ? "restarted at" : NULL;
        row->end_ns = row->end ? row->end->time_ns : 0;
        return;
    }
    if (!period || period->to_ns > timeline->until_ns || sim_fault_row(period->kind)->undo == SIM_UNDO_NONE) {
        return;
    }

    bool is_down = kind == SIM_EVENT_CRASH || kind == SIM_EVENT_POWER_OFF;
    const struct sim_event *end =
        find_next(timeline, row->kept, is_down ? SIM_EVENT_RESTART : SIM_EVENT_RESUME);
    row->end_ns = period->to_ns;
    if (end && end->time_ns == period->to_ns) {
        row->end = end;
        row->end_words = is_down ? "restarted at" : "resumed at";
    } else if (!is_down) {
        row->end_words = "until";
    }
}

static bool has_row(const struct sim_event *event, const struct row *rows, size_t count)
{
    for (const struct row *row = rows; row < rows + count; row++) {
        for (uint32_t i = 0; i < row->machine_count && i < MACHINES_MAX; i++) {
            if (event == &row->parts[i]->event) {
                return true;
            }
        }
    }
    return false;
}

/* A row of several machines gives only a restart that all share. No row gives an end that the rows after it show. */
static void find_shared_end(const struct campaign_story *timeline, struct row *row, size_t later_count)
{
    bool is_down = row->kept->event.kind == SIM_EVENT_CRASH || row->kept->event.kind == SIM_EVENT_POWER_OFF;
    if (row->machine_count > MACHINES_MAX || (row->machine_count > 1 && !is_down)) {
        return;
    }

    find_end(timeline, row);
    bool is_shown = true;
    for (uint32_t i = 0; row->end_words && i < row->machine_count; i++) {
        struct row part = {.kept = row->parts[i]};
        find_end(timeline, &part);
        is_shown &= has_row(part.end, row + 1, later_count);
        if (!part.end_words || part.end_ns != row->end_ns || strcmp(part.end_words, row->end_words) != 0) {
            row->end_words = NULL;
        }
    }
    if (is_shown) {
        row->end_words = NULL;
    }
}

/* Selects the landmarks: all faults, and the latest of the others. */
static void step_to_landmarks(struct walk *walk)
{
    uint32_t count = 0;
    for (size_t i = walk->count; i > 0; i--) {
        struct row *row = &walk->rows[i - 1];
        if (row->kept->is_landmark) {
            lower_distance(row, row->kept->reason == CAMPAIGN_OF_FAULT ? 0 : count++ / 4);
        }
    }
}

static void step_to_the_rest(struct walk *walk)
{
    uint32_t observed = 3;
    uint32_t note = 4;
    /* What the members said replaces the notes, unless the scenario itself has failed. */
    bool shows_notes = walk->timeline->judge == CHECK_EXPECT || !sim_trail_has_quotes(walk->timeline->trail);
    uint32_t printed = 0;
    for (size_t i = walk->count; i > 0; i--) {
        struct row *row = &walk->rows[i - 1];
        if (row->kept->reason == CAMPAIGN_OF_JUDGE) {
            lower_distance(row, observed);
            observed += 2;
        } else if (row->kept->reason == CAMPAIGN_OF_NOTE && sim_is_app_number(row->kept->event.machine)) {
            lower_distance(row, printed); /* A line that the scenario's invariants have seen. */
            printed += 2;
        } else if (row->kept->reason == CAMPAIGN_OF_NOTE && shows_notes) {
            lower_distance(row, note + (row->kept->event.time_ns == 0 ? 6 : 0)); /* Usually parameters. */
            note += 3;
        } else if (row->kept->event.kind == SIM_EVENT_DISK_LOST &&
                   (walk->timeline->groups & (CAMPAIGN_LOG | CAMPAIGN_DISKS)) != 0) {
            lower_distance(row, note + 2);
        }
    }
}

static const char *driver_error_of(const struct row *row)
{
    const char *mark = strstr(row->kept->text, CAMPAIGN_DRIVER_MARK);
    return mark ? mark + strcspn(mark, ":") : "";
}

static bool repeats_later_error(const struct walk *walk, size_t slot)
{
    for (size_t i = slot + 1; (walk->rows[slot].kept->suspicion & CAMPAIGN_DRIVER_ERROR) && i < walk->count;
         i++) {
        if (walk->rows[i].is_suspect &&
            strcmp(driver_error_of(&walk->rows[i]), driver_error_of(&walk->rows[slot])) == 0) {
            return true;
        }
    }
    return false;
}

enum { TRIGGERED_ROWS = 2 };

/* A scenario's note just before a triggered fault says what the fault interrupts, so it is shown with that fault.
 * Returns how many notes became suspects. */
static size_t step_to_trigger_notes(struct walk *walk)
{
    size_t count = 0;
    size_t faults_left = TRIGGERED_ROWS;
    for (size_t i = walk->count; i > 1 && faults_left > 0; i--) {
        const struct row *fault = &walk->rows[i - 1];
        if (!(fault->kept->suspicion & CAMPAIGN_TRIGGERED)) {
            continue;
        }
        faults_left--;

        struct row *note = &walk->rows[i - 2];
        bool is_scenario_note = note->kept->reason == CAMPAIGN_OF_NOTE && note->kept->event.machine == 0;
        if (is_scenario_note && note->kept->event.time_ns == fault->kept->event.time_ns) {
            note->is_suspect = true;
            note->distance = 0;
            count++;
        }
    }
    return count;
}

/* In a busy run, routine operations on the same key are nearer to the violation than its cause. So the latest
 * events of a few suspicious kinds get rows beyond the usual number. Returns how many do. */
static size_t step_to_suspects(struct walk *walk)
{
    const struct campaign_story *timeline = walk->timeline;
    const struct {
        uint32_t suspicion;
        uint32_t count;
    } kinds[] = {{CAMPAIGN_MAINTENANCE, 2},
                 {CAMPAIGN_MEMBERSHIP, timeline->judge == CHECK_CONFIGURATION ? 3 : 0},
                 {CAMPAIGN_REJECTED | CAMPAIGN_ON_KEY, 2},
                 {CAMPAIGN_REJECTED | CAMPAIGN_TRANSACTION, 1},
                 {CAMPAIGN_TRIGGERED, TRIGGERED_ROWS},
                 {CAMPAIGN_NAMED_WRITE, 2},
                 {CAMPAIGN_LOST_DATA, 2},
                 {CAMPAIGN_UNRESOLVED | CAMPAIGN_ON_KEY, 1},
                 {CAMPAIGN_DRIVER_ERROR, 3},
                 {CAMPAIGN_REJECTED, 1}};
    size_t total = 0;
    for (size_t kind = 0; kind < sizeof kinds / sizeof kinds[0]; kind++) {
        uint32_t left = kinds[kind].count;
        for (size_t i = walk->count; i > 0 && left > 0 && total < CAMPAIGN_SUSPECT_ROWS; i--) {
            struct row *row = &walk->rows[i - 1];
            if ((row->kept->suspicion & kinds[kind].suspicion) == kinds[kind].suspicion &&
                !repeats_later_error(walk, i - 1)) {
                total += !row->is_suspect;
                row->is_suspect = true;
                row->distance = 0;
                left--;
            }
        }
    }
    return total + step_to_trigger_notes(walk);
}

/* A driver's server may be unable to use what a power loss has left of its files, and fail only when a quorum needs that
 * member. Findings about data have the trail instead. `shown` has the members, as bits, whose later loss has a row. */
static bool is_last_loss(const struct walk *walk, const struct sim_event *event, uint64_t *shown)
{
    bool is_loss = event->kind == SIM_EVENT_DISK_LOST && event->fields[2] > 0 && event->machine >= 1 &&
                   event->machine <= SIM_MEMBERS_MAX;
    bool has_no_witness = walk->timeline->judge == CHECK_PROGRESS || walk->timeline->judge == CHECK_EXPECT;
    if (!is_loss || !has_no_witness || !sim_trail_has_quotes(walk->timeline->trail)) {
        return false;
    }

    uint64_t before = *shown;
    *shown |= UINT64_C(1) << (event->machine - 1);
    return *shown != before;
}

/* A disk that ignores syncs does its damage only when the power fails. */
static bool loses_ignored_syncs(const struct walk *walk, const struct row *row)
{
    const struct script_account *account = walk->timeline->account;
    const struct sim_event *event = &row->kept->event;
    if (!account || event->kind != SIM_EVENT_POWER_OFF) {
        return false;
    }

    for (uint32_t slot = 0; slot < account->period_count; slot++) {
        const struct sim_fault_span *period = &account->periods[slot];
        bool is_lying = period->kind == SIM_KIND_DISK_LIE && period->from_ns <= event->time_ns &&
                        event->time_ns <= period->to_ns;
        for (uint32_t i = 0; is_lying && i < row->machine_count && i < MACHINES_MAX; i++) {
            if (sim_machine_set_has(&period->machines, row->machines[i])) {
                return true;
            }
        }
    }
    return false;
}

/* Damage to data acts long afterwards, so its distance says nothing. Returns how many rows it needs. */
static size_t step_to_lasting_causes(struct walk *walk)
{
    size_t count = 0;
    uint64_t shown = 0;
    for (size_t i = walk->count; i > 0 && count < CAMPAIGN_LASTING_ROWS; i--) {
        const struct campaign_kept *kept = walk->rows[i - 1].kept;
        if (is_last_loss(walk, &kept->event, &shown) || loses_ignored_syncs(walk, &walk->rows[i - 1]) ||
            (kept->period && sim_fault_row(kept->period->kind)->damages)) {
            walk->rows[i - 1].distance = 0;
            count++;
        }
    }
    return count;
}

/* Returns how many rows the faults need, if the run has so few that none is left out. */
static size_t step_to_all_faults(struct walk *walk)
{
    if (!campaign_account_has_few_faults(walk->timeline)) {
        return 0;
    }

    size_t count = 0;
    for (struct row *row = walk->rows; row < walk->rows + walk->count; row++) {
        if (row->kept->period && row->distance > 0 && count < CAMPAIGN_ALL_FAULT_ROWS) {
            row->distance = 0;
            count++;
        }
    }
    return count;
}

/* --- output --- */

/* A fault that caused no event has the number of the next one. */
static int compare_numbers(const void *a, const void *b)
{
    const struct campaign_kept *left = ((const struct row *)a)->kept;
    const struct campaign_kept *right = ((const struct row *)b)->kept;
    if (left->event.number != right->event.number) {
        return left->event.number < right->event.number ? -1 : 1;
    }
    if (left->event.kind == SIM_EVENT_ROLE &&
        right->event.kind == SIM_EVENT_ROLE) { /* Details share numbers. */
        return (left > right) - (left < right);
    }
    if (left->period && right->period) {
        return (left > right) - (left < right);
    }
    return (right->period != NULL) - (left->period != NULL);
}

static bool is_ranked_as_fault(const struct row *row)
{
    return row->kept->bearing != CAMPAIGN_OUTSIDE_WITNESS && row->distance > DIRECT;
}

static uint64_t length_of(const struct row *row)
{
    return row->kept->period->to_ns - row->kept->period->from_ns;
}

static int compare_faults(const struct row *left, const struct row *right)
{
    if (left->kept->bearing != right->kept->bearing) {
        return left->kept->bearing > right->kept->bearing ? -1 : 1;
    }
    if (length_of(left) != length_of(right)) {
        return length_of(left) > length_of(right) ? -1 : 1;
    }
    return compare_numbers(right, left);
}

static int compare_distances(const void *a, const void *b)
{
    const struct row *left = a;
    const struct row *right = b;
    if (is_ranked_as_fault(left) && is_ranked_as_fault(right)) {
        return compare_faults(left, right);
    }
    if (is_ranked_as_fault(left)) {
        return right->distance > DIRECT ? -1 : 1;
    }
    if (is_ranked_as_fault(right)) {
        return left->distance > DIRECT ? 1 : -1;
    }
    if (left->distance != right->distance) {
        return left->distance < right->distance ? -1 : 1;
    }
    return compare_numbers(b, a);
}

static struct campaign_event event_of_row(struct row *row)
{
    const struct campaign_kept *kept = row->kept;
    struct campaign_text_stream text;
    fputs(kept->text, campaign_text_open(&text));
    if (kept->more > 0) {
        fprintf(text.out, ", and %" PRIu32 " more", kept->more);
    } else if (kept->event.kind == SIM_EVENT_INVOKE) {
        fputs(": in flight", text.out);
    } else if (row->times > 1) {
        fprintf(text.out, " (%" PRIu32 " times)", row->times);
    }
    campaign_trigger_print(kept, text.out);
    if (row->end_words) {
        fprintf(text.out, " (%s %" PRIu64 ".%03" PRIu64 "s)", row->end_words, row->end_ns / 1000000000,
                row->end_ns / 1000000 % 1000);
    }
    struct campaign_event event = {.time_ns = row->kept->event.time_ns,
                                   .number = row->kept->event.number,
                                   .machine = row->kept->event.machine,
                                   .text = campaign_text_close(&text),
                                   .kind = campaign_row_kind_of_event(&kept->event)};
    uint32_t known = row->machine_count < MACHINES_MAX ? row->machine_count : MACHINES_MAX;
    campaign_list_machines(row->machines, known, row->machine_count, event.member);
    return event;
}

static bool is_ended_by(const struct row *row, const struct row *end)
{
    const struct sim_event *event = &end->kept->event;
    if (event->kind == SIM_EVENT_RESUME) {
        return row->kept->event.kind == SIM_EVENT_PAUSE && touches(row, event->machine);
    }
    return event->kind == SIM_EVENT_FAULT && !end->kept->period && row->kept->period &&
           row->kept->period->to_ns == event->time_ns && touches(row, event->machine);
}

/* "resumed" or "a slowdown ends" alone hides the fault. The fault's row takes its place, and says when it ended. */
static void show_starts(struct walk *walk, size_t count)
{
    for (struct row *end = walk->rows; end < walk->rows + count; end++) {
        struct row *start = NULL;
        for (struct row *row = walk->rows; row < walk->rows + walk->count; row++) {
            if (is_ended_by(row, end) && compare_numbers(row, end) < 0 &&
                (!start || compare_numbers(row, start) > 0)) {
                start = row;
            }
        }

        if (start && start >= walk->rows + count) {
            const struct row fault = *start;
            *start = *end;
            *end = fault;
        }
    }
}

static int compare_parts(const void *a, const void *b)
{
    uint64_t left = (*(const struct campaign_kept *const *)a)->event.number;
    uint64_t right = (*(const struct campaign_kept *const *)b)->event.number;
    return (left > right) - (left < right);
}

/* Does another of the first `count` rows, or the witness, have an event strictly between these two? */
static bool is_interrupted(const struct walk *walk, size_t count, const struct row *own,
                           const struct campaign_kept *first, const struct campaign_kept *second)
{
    for (const struct row *row = walk->rows; row < walk->rows + count; row++) {
        for (uint32_t i = 0; row != own && i < row->machine_count && i < MACHINES_MAX; i++) {
            const struct sim_event *event = &row->parts[i]->event;
            if (first->event.time_ns < event->time_ns && event->time_ns <= second->event.time_ns &&
                event->number < second->event.number) {
                return true;
            }
        }
    }
    return campaign_witness_is_between(walk->timeline->witness, first->event.time_ns, second->event.time_ns);
}

/* Copies the first `count` rows into `shown`, which has room for MACHINES_MAX parts of each. Returns their new number. */
static size_t split_rows(const struct walk *walk, size_t count, struct row *shown)
{
    size_t shown_count = 0;
    for (struct row *row = walk->rows; row < walk->rows + count; row++) {
        uint32_t known = row->machine_count < MACHINES_MAX ? row->machine_count : MACHINES_MAX;
        qsort((void *)row->parts, known, sizeof row->parts[0], compare_parts);

        for (uint32_t i = 0; i < known; i++) {
            if (i == 0 || is_interrupted(walk, count, row, row->parts[i - 1], row->parts[i])) {
                shown[shown_count++] =
                    (struct row){.kept = row->parts[i], .times = row->parts[i] == row->kept ? row->times : 1};
            }
            (void)add_machine(&shown[shown_count - 1], row->parts[i]);
        }
        shown[shown_count - 1].machine_count += row->machine_count - known;
    }
    return shown_count;
}

/* Sorts the rows by rank, and returns how many deserve to be shown. */
static size_t rank_rows(struct walk *walk, size_t wanted)
{
    size_t fault_count = 0;
    for (const struct row *row = walk->rows; row < walk->rows + walk->count; row++) {
        fault_count += is_ranked_as_fault(row);
    }
    wanted += fault_count < CAMPAIGN_FAULT_ROWS ? fault_count : CAMPAIGN_FAULT_ROWS;

    size_t count = 0;
    qsort(walk->rows, walk->count, sizeof walk->rows[0], compare_distances);
    while (count < walk->count && count < wanted &&
           (count < LEAST || walk->rows[count].distance <= NEAR || is_ranked_as_fault(&walk->rows[count]))) {
        count++;
    }
    return count;
}

/* A trail and its witness have the members, the calls and the delays that matter, and perhaps the lost data. */
static bool is_replaced_by_trail(const struct campaign_story *timeline, const struct campaign_kept *kept)
{
    const struct sim_trail *trail = timeline->trail;
    if (!campaign_trail_has_facts(trail)) {
        return false;
    }
    if (kept->event.kind == SIM_EVENT_DISK_LOST) {
        return campaign_trail_has_loss(trail);
    }
    if (kept->event.kind == SIM_EVENT_RETURN) {
        bool is_suspect = (kept->suspicion & (CAMPAIGN_REJECTED | CAMPAIGN_NAMED_WRITE)) ||
                          kept->reason == CAMPAIGN_OF_OPERATION;
        return campaign_witness_span(timeline->witness).is_history && !is_suspect;
    }

    bool is_first_configuration = kept->event.kind == SIM_EVENT_CONFIGURATION && kept->event.time_ns == 0;
    bool is_delay = kept->period && kept->period->kind == SIM_KIND_LOCK_HOLD &&
                    !campaign_account_has_few_faults(timeline);
    return is_first_configuration || (is_delay && kept->bearing != CAMPAIGN_AT_WITNESS);
}

size_t campaign_causes_find(const struct campaign_story *timeline, struct campaign_event *rows,
                            size_t capacity)
{
    size_t all = timeline->kept_count + timeline->open_count;
    struct walk walk = {.timeline = timeline, .rows = sim_allocate((all + 3) * sizeof walk.rows[0])};
    for (size_t i = 0; i < timeline->kept_count; i++) {
        const struct campaign_kept *kept = &timeline->kept[i];
        bool is_candidate = kept->reason != CAMPAIGN_OF_SCRIPT || kept->is_landmark;
        if (is_candidate && !is_replaced_by_trail(timeline, kept)) {
            add(&walk, kept);
        }
    }
    step_to_object(&walk);
    step_to_votes(&walk);
    step_to_leaders(&walk);
    step_to_faults(&walk);
    step_to_witness(&walk);
    step_to_losses(&walk);
    step_to_calls(&walk);
    step_to_operations(&walk);
    step_to_the_rest(&walk);
    step_to_landmarks(&walk);
    for (size_t i = 0; i < timeline->open_count; i++) {
        add(&walk, &timeline->open[i]);
        if (timeline->open[i].reason == CAMPAIGN_OF_OBJECT || !timeline->has_object) {
            lower_distance(&walk.rows[walk.count - 1],
                           timeline->open[i].reason == CAMPAIGN_OF_OBJECT ? 2 : 6);
        }
    }
    if (timeline->heard.text && timeline->judge != CHECK_EXPECT &&
        !campaign_witness_span(timeline->witness).is_history) {
        add(&walk, &timeline->heard);
        lower_distance(&walk.rows[walk.count - 1], 0);
    }
    /* The message that triggered the violation. */
    if (timeline->received.text && timeline->received.event.time_ns + STEP_NS >= timeline->until_ns) {
        add(&walk, &timeline->received);
        lower_distance(&walk.rows[walk.count - 1], 1);
    }

    size_t extra_count = step_to_suspects(&walk);
    extra_count += step_to_lasting_causes(&walk);
    extra_count += step_to_all_faults(&walk);
    size_t chosen = rank_rows(&walk, CAMPAIGN_STORY_ROWS - 1 + extra_count);
    capacity = chosen + CAMPAIGN_SPLIT_ROWS < capacity ? chosen + CAMPAIGN_SPLIT_ROWS : capacity;
    show_starts(&walk, chosen);
    struct row *shown = sim_allocate((chosen * MACHINES_MAX + 1) * sizeof *shown);
    size_t count = split_rows(&walk, chosen, shown);
    while (count > capacity) {
        count = split_rows(&walk, --chosen, shown);
    }

    qsort(shown, count, sizeof shown[0], compare_numbers);
    for (size_t i = 0; i < count; i++) {
        find_shared_end(timeline, &shown[i], count - i - 1);
        rows[i] = event_of_row(&shown[i]);
    }
    free(shown);
    free(walk.rows);
    return count;
}
