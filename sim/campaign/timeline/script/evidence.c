/* Each kept event has at most one class of evidence, and the view gets the latest events of each class. Members that
 * report the same event count once, and share a row if nothing that is shown lies between them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/script/evidence.h"

#include "sim/base/memory.h"
#include "sim/campaign/text_stream.h"
#include "sim/campaign/timeline/calls.h"
#include "sim/campaign/timeline/machine_list.h"
#include "sim/campaign/timeline/row_kind.h"
#include "sim/campaign/timeline/script/items.h"
#include "sim/campaign/timeline/witness.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum evidence_class {
    NO_EVIDENCE,
    SUSPECT_REPLY,
    OPERATION,
    ON_OBJECT,
    LANDMARK,
    VOTE,
    OBSERVED,
    OPEN_CALL,
    MESSAGE,
    CLASS_COUNT
};

enum {
    QUOTA_MAX = 8,
    SHARERS_MAX = 8,
    STEP_NS = 1000000 /* An upper bound on the time to handle a message. */
};

/* How many different events of each class the view gets. */
static const uint32_t quotas[CLASS_COUNT] = {
    [SUSPECT_REPLY] = 3, [OPERATION] = 4, [ON_OBJECT] = 6, [LANDMARK] = QUOTA_MAX,
    [VOTE] = 4,          [OBSERVED] = 3,  [OPEN_CALL] = 3, [MESSAGE] = 2};

struct choice {
    const struct campaign_story *timeline;
    bool is_of_checker;
    bool is_of_cluster; /* A checker has found it inside the cluster, and not in what clients have seen. */
    const struct campaign_kept *distinct[CLASS_COUNT][QUOTA_MAX];
    uint32_t distinct_counts[CLASS_COUNT];
    const struct campaign_kept *events[CAMPAIGN_VIEW_EVIDENCE_ROWS];
    size_t count;
};

/* --- choosing --- */

static bool is_about_clients(const struct campaign_story *timeline)
{
    const struct campaign_numbers *machines = &timeline->subject.machines;
    for (uint32_t slot = 0; slot < machines->count; slot++) {
        if (machines->items[slot] > SIM_MEMBERS_MAX) {
            return true;
        }
    }
    return campaign_witness_rows_max(timeline->witness) > 0;
}

/* A witness has the replies that matter, apart from writes that were refused or that the finding names. */
static bool is_replaced_by_witness(const struct choice *choice, const struct campaign_kept *kept)
{
    bool is_special = (kept->suspicion & (CAMPAIGN_REJECTED | CAMPAIGN_NAMED_WRITE)) != 0 ||
                      kept->reason == CAMPAIGN_OF_OPERATION;
    return kept->event.kind == SIM_EVENT_RETURN && !is_special &&
           campaign_witness_span(choice->timeline->witness).is_history;
}

static bool is_relevant_vote(const struct campaign_story *timeline, const struct campaign_kept *kept)
{
    bool checks_votes = timeline->judge == CHECK_ELECTION || timeline->judge == CHECK_VOTE ||
                        timeline->judge == CHECK_COMPLETENESS || timeline->judge == CHECK_PERSISTED;
    return kept->reason == CAMPAIGN_OF_VOTE &&
           (checks_votes || campaign_subject_has(&timeline->subject.terms, kept->event.fields[0]));
}

static enum evidence_class classify(const struct choice *choice, const struct campaign_kept *kept)
{
    bool is_only_for_view = kept->reason == CAMPAIGN_OF_SCRIPT && !kept->is_landmark;
    if (is_only_for_view || is_replaced_by_witness(choice, kept)) {
        return NO_EVIDENCE;
    }

    /* The view has the script's own replies anyway, but it must not fold these. */
    if (kept->event.kind == SIM_EVENT_RETURN && kept->suspicion != 0) {
        return SUSPECT_REPLY;
    }
    if (campaign_is_effect(kept) || campaign_row_kind_of_event(&kept->event) == CAMPAIGN_ROW_FAULT) {
        return NO_EVIDENCE;
    }
    if (kept->reason == CAMPAIGN_OF_OPERATION) {
        return OPERATION;
    }
    if (!choice->is_of_checker) {
        return NO_EVIDENCE;
    }

    if (kept->is_landmark) {
        return LANDMARK;
    }
    if (kept->reason == CAMPAIGN_OF_OBJECT &&
        (choice->is_of_cluster || kept->event.kind != SIM_EVENT_APPLY)) {
        return ON_OBJECT;
    }
    if (choice->is_of_cluster && is_relevant_vote(choice->timeline, kept)) {
        return VOTE;
    }
    if (choice->is_of_cluster && kept->reason == CAMPAIGN_OF_JUDGE) {
        return OBSERVED;
    }
    return NO_EVIDENCE;
}

static bool is_same_event(const struct campaign_kept *left, const struct campaign_kept *right)
{
    bool are_members = left->event.machine <= SIM_MEMBERS_MAX && right->event.machine <= SIM_MEMBERS_MAX;
    return are_members && left->event.kind == right->event.kind && strcmp(left->text, right->text) == 0;
}

static bool is_repetition(const struct choice *choice, const struct campaign_kept *kept)
{
    for (size_t slot = 0; slot < choice->count; slot++) {
        const struct campaign_kept *later = choice->events[slot];
        if (later->event.machine == kept->event.machine && strcmp(later->text, kept->text) == 0) {
            return true;
        }
    }
    return false;
}

/* The caller offers the events of a class from the latest to the oldest. */
static void offer(struct choice *choice, const struct campaign_kept *kept, enum evidence_class class)
{
    assert(quotas[class] <= QUOTA_MAX);
    if (class == NO_EVIDENCE || choice->count == CAMPAIGN_VIEW_EVIDENCE_ROWS || is_repetition(choice, kept)) {
        return;
    }

    uint32_t *count = &choice->distinct_counts[class];
    bool is_chosen = false;
    for (uint32_t slot = 0; slot < *count; slot++) {
        is_chosen |= is_same_event(choice->distinct[class][slot], kept);
    }
    if (!is_chosen && *count < quotas[class]) {
        choice->distinct[class][(*count)++] = kept;
        is_chosen = true;
    }

    if (is_chosen) {
        choice->events[choice->count++] = kept;
    }
}

static void offer_open_calls(struct choice *choice)
{
    const struct campaign_story *timeline = choice->timeline;
    for (size_t slot = timeline->open_count; slot-- > 0;) {
        const struct campaign_kept *call = &timeline->open[slot];
        if (call->reason == CAMPAIGN_OF_OBJECT || call->suspicion != 0 || !timeline->has_object) {
            offer(choice, call, OPEN_CALL);
        }
    }
}

static void offer_last_messages(struct choice *choice)
{
    const struct campaign_story *timeline = choice->timeline;
    if (timeline->heard.text) {
        offer(choice, &timeline->heard, MESSAGE);
    }

    bool has_triggered_finding = timeline->received.event.time_ns + STEP_NS >= timeline->until_ns;
    if (timeline->received.text && has_triggered_finding) {
        offer(choice, &timeline->received, MESSAGE);
    }
}

/* --- rows --- */

static int compare_chosen(const void *a, const void *b)
{
    const struct campaign_kept *left = *(const struct campaign_kept *const *)a;
    const struct campaign_kept *right = *(const struct campaign_kept *const *)b;
    if (left->event.number != right->event.number) {
        return (left->event.number > right->event.number) - (left->event.number < right->event.number);
    }
    return (left->event.machine > right->event.machine) - (left->event.machine < right->event.machine);
}

static bool has_effect_between(const struct campaign_story *timeline, const struct campaign_kept *first,
                               const struct campaign_kept *second)
{
    for (const struct campaign_kept *kept = timeline->kept; kept < timeline->kept + timeline->kept_count;
         kept++) {
        bool is_between =
            first->event.time_ns < kept->event.time_ns && kept->event.number < second->event.number;
        if (is_between && campaign_is_effect(kept)) {
            return true;
        }
    }
    return false;
}

/* Returns how many events, from `first` on, share its row. */
static uint32_t count_sharers(const struct choice *choice, size_t first)
{
    const struct campaign_kept *const *events = choice->events + first;
    uint32_t count = 1;
    while (first + count < choice->count && count < SHARERS_MAX && is_same_event(events[0], events[count]) &&
           !has_effect_between(choice->timeline, events[count - 1], events[count])) {
        count++;
    }
    return count;
}

static struct campaign_event make_row(const struct campaign_kept *const *events, uint32_t count)
{
    assert(count >= 1 && count <= SHARERS_MAX);
    const struct sim_event *event = &events[0]->event;
    struct campaign_text_stream text;
    fputs(events[0]->text, campaign_text_open(&text));
    if (event->kind == SIM_EVENT_INVOKE) {
        fputs(": in flight", text.out);
    }

    struct campaign_event row = {.time_ns = event->time_ns,
                                 .number = event->number,
                                 .machine = event->machine,
                                 .text = campaign_text_close(&text),
                                 .kind = campaign_row_kind_of_event(event)};
    uint32_t machines[SHARERS_MAX];
    for (uint32_t slot = 0; slot < count; slot++) {
        machines[slot] = events[slot]->event.machine;
    }
    campaign_list_machines(machines, count, count, row.member);
    return row;
}

size_t campaign_view_evidence(const struct campaign_story *timeline,
                              struct campaign_event rows[CAMPAIGN_VIEW_EVIDENCE_ROWS])
{
    struct choice choice = {.timeline = timeline, .is_of_checker = timeline->judge != CHECK_EXPECT};
    choice.is_of_cluster = choice.is_of_checker && !is_about_clients(timeline);

    if (choice.is_of_cluster) {
        offer_last_messages(&choice);
    }
    offer_open_calls(&choice);
    for (size_t slot = timeline->kept_count; slot-- > 0;) {
        offer(&choice, &timeline->kept[slot], classify(&choice, &timeline->kept[slot]));
    }

    qsort((void *)choice.events, choice.count, sizeof choice.events[0], compare_chosen);
    size_t row_count = 0;
    for (size_t first = 0; first < choice.count;) {
        uint32_t count = count_sharers(&choice, first);
        rows[row_count++] = make_row(choice.events + first, count);
        first += count;
    }
    return row_count;
}
