/* What several members did alike is one row. Each row then gets a distance from the finding,
 * by the steps below; the nearest are told. A step leads from a row to the one that made it
 * possible: from a leader to its votes, and to the fault that ended the leader before. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/causes.h"

#include "sim/campaign/memory.h"
#include "sim/campaign/timeline/cluster_state.h"
#include "sim/campaign/timeline/relevant.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    TEXT_MAX = 560,
    MACHINES_MAX = 8, /* Of one row; all others are counted. */
    BACK = 400,       /* So many rows before may be of the same thing. */
    NEAR = 9,         /* What is farther is told only where little else is. */
    FAR = 40,
    LEAST = 4,
    STEP_NS = 1000000 /* What a member does with a message it does sooner than this. */
};

struct row {
    const struct campaign_kept *kept;
    uint32_t machines[MACHINES_MAX];
    uint32_t machine_count;
    uint32_t times; /* The same said by the same one again: this is the last. */
    uint32_t distance;
};

struct walk {
    const struct campaign_story *story;
    struct row *rows;
    size_t count;
};

/* --- rows --- */

/* Did several members do alike, each for itself? Faults are one when they came at once. */
static bool is_shared(const struct sim_event *event, const struct sim_event *other)
{
    enum sim_event_kind kind = event->kind;
    bool is_own = kind == SIM_EVENT_VOTE || kind == SIM_EVENT_APPEND || kind == SIM_EVENT_APPLY ||
                  kind == SIM_EVENT_COMMIT || kind == SIM_EVENT_TRUNCATE || kind == SIM_EVENT_SNAPSHOT ||
                  kind == SIM_EVENT_CONFIGURATION;
    return is_own || (campaign_group_of(kind) == CAMPAIGN_FAULTS && event->time_ns == other->time_ns);
}

static bool add_machine(struct row *row, uint32_t machine)
{
    for (uint32_t i = 0; i < row->machine_count && i < MACHINES_MAX; i++) {
        if (row->machines[i] == machine) {
            return false;
        }
    }
    if (row->machine_count < MACHINES_MAX) {
        row->machines[row->machine_count] = machine;
    }
    row->machine_count++;
    return true;
}

/* Put it to a row that says the same; false: there is none. */
static bool join(struct walk *walk, const struct campaign_kept *kept)
{
    for (size_t back = 1; back <= BACK && back <= walk->count; back++) {
        struct row *row = &walk->rows[walk->count - back];
        if (row->kept->event.kind != kept->event.kind || strcmp(row->kept->text, kept->text) != 0) {
            continue;
        }
        if (row->kept->event.machine == kept->event.machine && back == 1) {
            row->kept = kept;
            row->times++;
            return true;
        }
        return is_shared(&row->kept->event, &kept->event) && add_machine(row, kept->event.machine);
    }
    return false;
}

static void add(struct walk *walk, const struct campaign_kept *kept)
{
    if (!join(walk, kept)) {
        struct row *row = &walk->rows[walk->count++];
        *row = (struct row){.kept = kept, .times = 1, .distance = FAR};
        (void)add_machine(row, kept->event.machine);
    }
}

/* --- distances --- */

static void come_near(struct row *row, uint32_t distance)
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
    bool is_link = event->machine == 0 && row->kept->reason == CAMPAIGN_OF_FAULT;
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

/* The last thing that was done to a machine between two rows. */
static void blame(struct walk *walk, uint64_t machine, size_t from, size_t to, uint32_t distance)
{
    for (size_t i = to; i > from; i--) {
        struct row *row = &walk->rows[i - 1];
        if (row->kept->reason == CAMPAIGN_OF_FAULT && !is_end(row->kept->event.kind) &&
            row->kept->event.kind != SIM_EVENT_DISK_LOST && touches(row, machine)) {
            if (row->kept->event.kind == SIM_EVENT_RESTART) {
                come_near(row, distance + 1); /* It was down before: what took it there? */
                continue;
            }
            /* What the wall clock says matters to few. */
            come_near(row, distance + (row->kept->event.kind == SIM_EVENT_CLOCK ? 5 : 0));
            return;
        }
    }
}

/* Whatever stopped a machine: what its disk or clock does since then may be behind it. */
static void blame_hardware(struct walk *walk, uint64_t machine)
{
    for (size_t i = walk->count; i > 0; i--) {
        if (walk->rows[i - 1].kept->event.kind == SIM_EVENT_FAULT && touches(&walk->rows[i - 1], machine)) {
            come_near(&walk->rows[i - 1], 2);
            return;
        }
    }
}

/* Who led before, and why that ended. */
static void explain_leader(struct walk *walk, size_t at, uint32_t distance)
{
    come_near(&walk->rows[at], distance);
    for (size_t i = at; i > 0; i--) {
        if (is_leading(&walk->rows[i - 1])) {
            come_near(&walk->rows[i - 1], distance + 2);
            blame(walk, walk->rows[i - 1].kept->event.machine, i, at, distance + 1);
            return;
        }
    }
}

/* The last ones that led, and whoever led a term that the finding speaks of. */
static void step_to_leaders(struct walk *walk)
{
    const struct campaign_story *story = walk->story;
    uint32_t distance = 2;
    for (size_t i = walk->count; i > 0; i--) {
        const struct sim_event *event = &walk->rows[i - 1].kept->event;
        if (!is_leading(&walk->rows[i - 1])) {
            continue;
        }
        if (campaign_subject_has(&story->subject.terms, event->fields[1])) {
            explain_leader(walk, i - 1, 1);
        } else if (distance < NEAR) {
            explain_leader(walk, i - 1, distance);
        }
        distance += 3;
    }
}

/* Votes of the terms it is about; where elections are judged also those of the last one. */
static void step_to_votes(struct walk *walk)
{
    const struct campaign_story *story = walk->story;
    bool is_judged = story->judge == CHECK_ELECTION || story->judge == CHECK_VOTE ||
                     story->judge == CHECK_COMPLETENESS || story->judge == CHECK_PERSISTED;
    uint32_t distance = is_judged ? 1 : 5;
    for (size_t i = walk->count; i > 0; i--) {
        struct row *row = &walk->rows[i - 1];
        if (row->kept->reason == CAMPAIGN_OF_VOTE &&
            campaign_subject_has(&story->subject.terms, row->kept->event.fields[0])) {
            come_near(row, distance);
            distance += is_judged ? 1 : 3;
        } else if (row->kept->reason == CAMPAIGN_OF_VOTE && is_judged) {
            come_near(row, distance + 5);
            distance++;
        }
    }
}

/* Of calls those of the clients that it is about come first, if there are any. */
static bool is_by_another(const struct walk *walk, const struct sim_event *event)
{
    const struct campaign_numbers *machines = &walk->story->subject.machines;
    bool names_client = false;
    for (uint32_t i = 0; i < machines->count; i++) {
        names_client = names_client || machines->items[i] > SIM_MEMBERS_MAX;
    }
    return names_client && event->machine > SIM_MEMBERS_MAX &&
           !campaign_subject_has(machines, event->machine);
}

/* What became of its keys, leases and entries: the last of it, and how it began. */
static void step_to_object(struct walk *walk)
{
    uint32_t distance = 0;
    struct row *first = NULL;
    for (size_t i = walk->count; i > 0; i--) {
        struct row *row = &walk->rows[i - 1];
        if (row->kept->reason == CAMPAIGN_OF_OBJECT && is_by_another(walk, &row->kept->event)) {
            come_near(row, distance + 5);
        } else if (row->kept->reason == CAMPAIGN_OF_OBJECT) {
            come_near(row, distance);
            distance += distance < 6 ? 1 : 3;
            first = row;
        }
    }
    if (first) {
        come_near(first, 4);
    }
}

/* What else its clients did, where it is about nothing else; and what failed. */
static void step_to_calls(struct walk *walk)
{
    uint32_t own = walk->story->has_object ? 10 : 1;
    uint32_t failed = 6;
    for (size_t i = walk->count; i > 0; i--) {
        struct row *row = &walk->rows[i - 1];
        if (row->kept->reason == CAMPAIGN_OF_CLIENT) {
            come_near(row, own);
            own += 2;
        } else if (row->kept->reason == CAMPAIGN_OF_FAILED_CALL) {
            come_near(row, failed);
            failed += 4;
        }
    }
}

static void step_to_faults(struct walk *walk)
{
    const struct campaign_numbers *machines = &walk->story->subject.machines;
    uint32_t in_force = 2;
    uint32_t any = 5;
    for (size_t i = walk->count; i > 0; i--) {
        struct row *row = &walk->rows[i - 1];
        bool is_one = row->kept->reason == CAMPAIGN_OF_FAULT && row->kept->event.kind != SIM_EVENT_DISK_LOST;
        if (is_one && campaign_standing_is_in_force(walk->story->standing, row->kept->event.number)) {
            come_near(row, in_force++);
        }
        if (is_one) {
            come_near(row, any);
            any += 2;
        }
    }
    for (uint32_t i = 0; i < machines->count; i++) {
        blame(walk, machines->items[i], 0, walk->count, 1);
        blame_hardware(walk, machines->items[i]);
    }
}

static void step_to_the_rest(struct walk *walk)
{
    uint32_t judged = 3;
    uint32_t note = 4;
    for (size_t i = walk->count; i > 0; i--) {
        struct row *row = &walk->rows[i - 1];
        if (row->kept->reason == CAMPAIGN_OF_JUDGE) {
            come_near(row, judged);
            judged += 2;
        } else if (row->kept->reason == CAMPAIGN_OF_NOTE) {
            come_near(row, note + (row->kept->event.time_ns == 0 ? 6 : 0)); /* Parameters, mostly. */
            note += 3;
        } else if (row->kept->event.kind == SIM_EVENT_DISK_LOST &&
                   (walk->story->groups & (CAMPAIGN_LOG | CAMPAIGN_DISKS)) != 0) {
            come_near(row, note + 2);
        }
    }
}

/* --- the rows that are told --- */

static int compare_distances(const void *a, const void *b)
{
    const struct row *left = a;
    const struct row *right = b;
    if (left->distance != right->distance) {
        return left->distance < right->distance ? -1 : 1;
    }
    return (left->kept->event.number < right->kept->event.number) -
           (left->kept->event.number > right->kept->event.number);
}

static int compare_numbers(const void *a, const void *b)
{
    uint64_t left = ((const struct row *)a)->kept->event.number;
    uint64_t right = ((const struct row *)b)->kept->event.number;
    return (left > right) - (left < right);
}

static int compare_machines(const void *a, const void *b)
{
    uint32_t left = *(const uint32_t *)a;
    uint32_t right = *(const uint32_t *)b;
    return (left > right) - (left < right);
}

/* "m1 m2 m5", or "m1 m2 and 3" where that is too long. */
static void name_machines(struct row *row, char out[CAMPAIGN_NAME_MAX])
{
    uint32_t known = row->machine_count < MACHINES_MAX ? row->machine_count : MACHINES_MAX;
    size_t used = 0;
    qsort(row->machines, known, sizeof row->machines[0], compare_machines);
    out[0] = '\0';
    for (uint32_t i = 0; i < known; i++) {
        char name[CAMPAIGN_NAME_MAX];
        char rest[CAMPAIGN_NAME_MAX] = "";
        campaign_names_machine(row->machines[i], name);
        if (i + 1 < row->machine_count) {
            (void)snprintf(rest, sizeof rest, " +%" PRIu32, row->machine_count - i - 1);
        }
        size_t size = strlen(name) + (i > 0);
        if (i > 0 && used + size + strlen(rest) >= CAMPAIGN_NAME_MAX) {
            (void)snprintf(out + used, CAMPAIGN_NAME_MAX - used, " +%" PRIu32, row->machine_count - i);
            return;
        }
        used += (size_t)snprintf(out + used, CAMPAIGN_NAME_MAX - used, "%s%s", i > 0 ? " " : "", name);
    }
}

static struct campaign_event tell(struct row *row)
{
    char text[TEXT_MAX];
    int used = snprintf(text, sizeof text, "%s", row->kept->text);
    assert(used >= 0 && (size_t)used < sizeof text - 40);
    if (row->kept->more > 0) {
        (void)snprintf(text + used, sizeof text - (size_t)used, ", and %" PRIu32 " more", row->kept->more);
    } else if (row->kept->event.kind == SIM_EVENT_INVOKE) {
        (void)snprintf(text + used, sizeof text - (size_t)used, ": under way");
    } else if (row->times > 1) {
        (void)snprintf(text + used, sizeof text - (size_t)used, " (%" PRIu32 " times)", row->times);
    }
    struct campaign_event event = {.time_ns = row->kept->event.time_ns,
                                   .number = row->kept->event.number,
                                   .machine = row->kept->event.machine,
                                   .text = campaign_text_copy(text)};
    name_machines(row, event.member);
    return event;
}

size_t campaign_causes_find(const struct campaign_story *story, struct campaign_event *rows, size_t room)
{
    size_t all = story->kept_count + story->open_count;
    struct walk walk = {.story = story, .rows = campaign_alloc((all + 3) * sizeof walk.rows[0])};
    for (size_t i = 0; i < story->kept_count; i++) {
        add(&walk, &story->kept[i]);
    }
    step_to_object(&walk);
    step_to_votes(&walk);
    step_to_leaders(&walk);
    step_to_faults(&walk);
    step_to_calls(&walk);
    step_to_the_rest(&walk);
    for (size_t i = 0; i < story->open_count; i++) {
        add(&walk, &story->open[i]);
        if (story->open[i].reason == CAMPAIGN_OF_OBJECT || !story->has_object) {
            come_near(&walk.rows[walk.count - 1], story->open[i].reason == CAMPAIGN_OF_OBJECT ? 2 : 6);
        }
    }
    if (story->heard.text && story->judge != CHECK_EXPECT) {
        add(&walk, &story->heard);
        come_near(&walk.rows[walk.count - 1], 0);
    }
    /* The message with which it broke. */
    if (story->received.text && story->received.event.time_ns + STEP_NS >= story->until_ns) {
        add(&walk, &story->received);
        come_near(&walk.rows[walk.count - 1], 1);
    }
    size_t count = 0;
    qsort(walk.rows, walk.count, sizeof walk.rows[0], compare_distances);
    while (count < walk.count && count < room && (count < LEAST || walk.rows[count].distance <= NEAR)) {
        count++;
    }
    qsort(walk.rows, count, sizeof walk.rows[0], compare_numbers);
    for (size_t i = 0; i < count; i++) {
        rows[i] = tell(&walk.rows[i]);
    }
    free(walk.rows);
    return count;
}
