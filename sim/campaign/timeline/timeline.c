/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/timeline.h"

#include "sim/campaign/memory.h"
#include "sim/campaign/timeline/causes.h"
#include "sim/campaign/timeline/cluster_state.h"
#include "sim/campaign/timeline/relevant.h"
#include "sim/trace/call_text.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* When so many are kept the older half goes, but for what is in force. */
enum { TEXT_MAX = 512, LINKS_SIZE = 60, KEPT_MAX = 1 << 15, OPEN_MAX = 64 };

static bool is_of_links(enum sim_event_kind kind)
{
    return kind == SIM_EVENT_CUT || kind == SIM_EVENT_HEAL || kind == SIM_EVENT_LINK ||
           kind == SIM_EVENT_HOLD || kind == SIM_EVENT_RELEASE;
}

/* A partition is many links at one instant: one row, with as many as are read at a glance. */
static void join(struct campaign_kept *row, const struct sim_event *event)
{
    char text[TEXT_MAX];
    char from[CAMPAIGN_NAME_MAX];
    char to[CAMPAIGN_NAME_MAX];
    if (row->more > 0 || strlen(row->text) >= LINKS_SIZE) {
        row->more++;
        return;
    }
    campaign_names_machine((uint32_t)event->fields[0], from);
    campaign_names_machine((uint32_t)event->fields[1], to);
    (void)snprintf(text, sizeof text, "%s, %s to %s", row->text, from, to);
    free(row->text);
    row->text = campaign_text_copy(text);
}

static void forget_older_half(struct campaign_story *story)
{
    size_t left = 0;
    assert(story->kept && story->standing);
    for (size_t i = 0; i < story->kept_count; i++) {
        struct campaign_kept *row = &story->kept[i];
        if (i >= story->kept_count / 2 || campaign_standing_is_in_force(story->standing, row->event.number)) {
            story->kept[left++] = *row;
        } else {
            free(row->text);
        }
    }
    story->kept_count = left;
}

static void keep(struct campaign_story *story, enum campaign_reason reason, const struct sim_event *event,
                 const char *text)
{
    struct campaign_kept *last = story->kept_count > 0 ? &story->kept[story->kept_count - 1] : NULL;
    char own[TEXT_MAX];
    bool is_same = last && last->event.kind == event->kind && last->event.time_ns == event->time_ns;
    if (is_same && is_of_links(event->kind)) {
        join(last, event);
        return;
    }
    if (is_same && event->kind == SIM_EVENT_DISK_LOST && last->event.machine == event->machine) {
        last->more++;
        return;
    }
    if (story->kept_count == KEPT_MAX) {
        forget_older_half(story);
    }
    if (!text) {
        campaign_names_text(&story->names, story->sink.recorder, event, own, sizeof own);
        text = own;
    }
    assert(story->kept);
    struct campaign_kept *row = &story->kept[story->kept_count++];
    *row = (struct campaign_kept){.event = *event, .reason = reason, .text = campaign_text_copy(text)};
    row->event.text = (struct base_bytes){0};
}

/* --- calls --- */

static void begin_call(struct campaign_story *story, const struct sim_event *event,
                       const struct wire_request *asked)
{
    char text[SIM_CALL_TEXT];
    sim_call_text(asked, text);
    bool is_of_object =
        campaign_subject_is_asked(&story->subject, asked) || campaign_subject_is_said(&story->subject, text);
    if (!is_of_object && !campaign_subject_has(&story->subject.machines, event->machine)) {
        return;
    }
    if (story->open_count == OPEN_MAX) {
        free(story->open[0].text);
        story->open_count--;
        memmove(&story->open[0], &story->open[1], story->open_count * sizeof story->open[0]);
    }
    struct campaign_kept *call = &story->open[story->open_count++];
    *call = (struct campaign_kept){.event = *event,
                                   .reason = is_of_object ? CAMPAIGN_OF_OBJECT : CAMPAIGN_OF_CLIENT,
                                   .text = campaign_text_copy(text)};
}

/* Take the call out of those under way; false: it is not about the finding. */
static bool end_open(struct campaign_story *story, const struct sim_event *event,
                     enum campaign_reason *reason)
{
    for (size_t i = 0; i < story->open_count; i++) {
        if (story->open[i].event.fields[0] == event->fields[0]) {
            *reason = story->open[i].reason;
            free(story->open[i].text);
            story->open_count--;
            memmove(&story->open[i], &story->open[i + 1], (story->open_count - i) * sizeof story->open[0]);
            return true;
        }
    }
    return false;
}

/* Question and answer are one row, where the answer came. */
static void end_call(struct campaign_story *story, const struct sim_event *event,
                     const struct sim_recorder *recorder)
{
    enum campaign_reason reason = CAMPAIGN_OF_FAILED_CALL;
    bool is_open = end_open(story, event, &reason);
    char call[SIM_CALL_TEXT];
    char answer[SIM_CALL_TEXT];
    char text[TEXT_MAX];
    if (campaign_subject_has(&story->subject.leases, (uint64_t)recorder->answer->lease)) {
        reason = CAMPAIGN_OF_OBJECT; /* That is how a lease gets its name. */
    } else if (!is_open && recorder->answer->status == BASE_OK) {
        return;
    }
    sim_call_text(recorder->asked, call);
    sim_answer_text(recorder->asked, recorder->answer, event->fields[2] != 0, recorder->took_ns, answer);
    (void)snprintf(text, sizeof text, "%s ← %s", call, answer);
    keep(story, reason, event, text);
}

/* --- events --- */

/* Who says again what was known tells nothing: a member lists its configuration at every
 * start, and forgets its vote with every new term. */
static bool is_news(const struct campaign_story *story, const struct sim_event *event)
{
    if (event->kind != SIM_EVENT_CONFIGURATION) {
        return true;
    }
    for (size_t i = story->kept_count; i > 0; i--) {
        const struct sim_event *before = &story->kept[i - 1].event;
        if (before->kind == event->kind && before->machine == event->machine) {
            return memcmp(before->fields, event->fields, sizeof before->fields) != 0;
        }
    }
    return true;
}

/* Somebody begins to lead, or ends. */
static bool is_of_leader(const struct campaign_story *story, const struct sim_event *event)
{
    bool is_role = event->kind == SIM_EVENT_ROLE && event->machine <= SIM_MEMBERS_MAX;
    bool is_lessor = event->kind == SIM_EVENT_PROMOTE || event->kind == SIM_EVENT_DEMOTE;
    return (is_role &&
            (event->fields[0] == RAFT_LEADER || story->standing->members[event->machine].is_leader)) ||
           (is_lessor && (story->groups & CAMPAIGN_LEASES) != 0);
}

static bool is_judged(const struct campaign_story *story, const struct sim_event *event)
{
    enum campaign_group group = campaign_group_of(event->kind);
    enum campaign_group never = CAMPAIGN_APPLIED | CAMPAIGN_LOG | CAMPAIGN_LEASES | CAMPAIGN_STREAMS;
    bool is_somebodys =
        story->subject.machines.count == 0 || campaign_subject_has(&story->subject.machines, event->machine);
    /* Of messages and disks those are told that end something, and only by whom it is about. */
    bool is_noise = (event->kind == SIM_EVENT_ROLE && event->fields[0] == RAFT_FOLLOWER) ||
                    ((event->kind == SIM_EVENT_BOOT_STEP || event->kind == SIM_EVENT_IDENTITY ||
                      event->kind == SIM_EVENT_START) &&
                     story->judge != CHECK_BOOTSTRAP && story->judge != CHECK_REMOVED) ||
                    event->kind == SIM_EVENT_RECEIVE || event->kind == SIM_EVENT_DISK_WRITE ||
                    event->kind == SIM_EVENT_DISK_SYNC || event->kind == SIM_EVENT_DISK_NAME ||
                    (event->kind == SIM_EVENT_SEND &&
                     (event->fields[1] == RAFT_MSG_HEARTBEAT || event->fields[1] == RAFT_MSG_HEARTBEAT_RESP));
    const char *words = story->sink.recorder ? story->sink.recorder->words : NULL;
    bool is_compaction = event->kind == SIM_EVENT_APPLY && words && strncmp(words, "compact ", 8) == 0;
    return (is_compaction && story->judge == CHECK_WATCH) ||
           ((story->groups & group & ~never) != 0 && is_somebodys && !is_noise && is_news(story, event));
}

/* The first commit of a member that reaches an entry that it is about. */
static bool commits_entry(struct campaign_story *story, const struct sim_event *event)
{
    bool is_first = false;
    for (uint32_t i = 0; event->kind == SIM_EVENT_COMMIT && i < story->subject.entries.count; i++) {
        uint64_t own = UINT64_C(1) << (event->machine - 1) % 64;
        if (event->fields[0] >= story->subject.entries.items[i] && (story->reached[i] & own) == 0) {
            story->reached[i] |= own;
            is_first = true;
        }
    }
    return is_first;
}

/* The answer that breaks a promise ends the run before its call has returned: whom the client
 * asked, or who answered, is known by this. */
static void hear(const struct campaign_story *story, struct campaign_kept *last,
                 const struct sim_event *event)
{
    if (campaign_subject_has(&story->subject.machines, event->machine)) {
        last->event = *event; /* Most are followed by another: what it says is found out in the end. */
        last->event.text = (struct base_bytes){0};
    }
}

static void say(const struct campaign_story *story, struct campaign_kept *last)
{
    char text[TEXT_MAX];
    if (last->event.number > 0 && !last->text) {
        campaign_names_text(&story->names, NULL, &last->event, text, sizeof text);
        last->reason = CAMPAIGN_OF_OBJECT;
        last->text = campaign_text_copy(text);
    }
}

/* A member forgets its vote with every new term; in the same one it must not. */
static bool is_news_of_vote(struct campaign_story *story, const struct sim_event *event)
{
    bool is_lost = event->fields[1] == 0 && story->voted[event->machine] == event->fields[0];
    if (event->fields[1] != 0) {
        story->voted[event->machine] = event->fields[0];
    }
    return event->fields[1] != 0 || is_lost;
}

static void take(void *context, const struct sim_event *event)
{
    struct campaign_story *story = context;
    const struct sim_recorder *recorder = story->sink.recorder;
    campaign_names_learn(&story->names, event);
    if (event->time_ns > story->until_ns) {
        return;
    }
    if (event->kind == SIM_EVENT_INVOKE || event->kind == SIM_EVENT_RETURN) {
        if (recorder && recorder->answer) {
            end_call(story, event, recorder);
        } else if (recorder && recorder->asked) {
            begin_call(story, event, recorder->asked);
        }
        return;
    }
    bool is_stream = event->kind == SIM_EVENT_SEND_STREAM || event->kind == SIM_EVENT_RECEIVE_STREAM;
    if (is_stream && event->machine > SIM_MEMBERS_MAX) {
        hear(story, &story->heard, event);
    } else if (event->kind == SIM_EVENT_RECEIVE) {
        hear(story, &story->received, event);
    } else if (event->kind == SIM_EVENT_VOTE) {
        if (is_news_of_vote(story, event)) {
            keep(story, CAMPAIGN_OF_VOTE, event, NULL);
        }
    } else if (is_of_leader(story, event)) {
        keep(story, CAMPAIGN_OF_LEADER, event, NULL);
    } else if (campaign_subject_is_of(&story->subject, event) || commits_entry(story, event) ||
               (recorder && recorder->words && event->kind == SIM_EVENT_APPLY &&
                campaign_subject_is_said(&story->subject, recorder->words))) {
        keep(story, CAMPAIGN_OF_OBJECT, event, NULL);
    } else if (event->kind == SIM_EVENT_NOTE) {
        keep(story, CAMPAIGN_OF_NOTE, event, NULL);
    } else if (campaign_group_of(event->kind) == CAMPAIGN_FAULTS && event->kind != SIM_EVENT_WORLD) {
        keep(story, CAMPAIGN_OF_FAULT, event, NULL);
    } else if (is_judged(story, event)) {
        keep(story, CAMPAIGN_OF_JUDGE, event, NULL);
    }
    campaign_standing_learn(story->standing, event);
}

void campaign_story_init(struct campaign_story *story, const struct campaign_failure *failure)
{
    *story = (struct campaign_story){.judge = failure->judge,
                                     .groups = campaign_relevant(failure->judge),
                                     .until_ns = failure->time_ns};
    story->sink = (struct sim_sink){.context = story, .event = take};
    story->kept = campaign_alloc(KEPT_MAX * sizeof story->kept[0]);
    story->open = campaign_alloc(OPEN_MAX * sizeof story->open[0]);
    story->standing = campaign_alloc(sizeof *story->standing);
    campaign_subject_read(&story->subject, failure->sentence);
    /* A scenario's own demand quotes values as well as keys. */
    story->has_object =
        failure->judge != CHECK_EXPECT &&
        story->subject.leases.count + story->subject.key_count + story->subject.entries.count > 0;
}

void campaign_story_release(struct campaign_story *story)
{
    for (size_t i = 0; i < story->kept_count; i++) {
        free(story->kept[i].text);
    }
    for (size_t i = 0; i < story->open_count; i++) {
        free(story->open[i].text);
    }
    free(story->kept);
    free(story->open);
    free(story->heard.text);
    free(story->received.text);
    free(story->standing);
    campaign_names_release(&story->names);
    *story = (struct campaign_story){0};
}

struct campaign_event *campaign_story_take(struct campaign_story *story, size_t *count)
{
    struct campaign_event *events = campaign_alloc(CAMPAIGN_STORY_ROWS * sizeof events[0]);
    say(story, &story->heard);
    say(story, &story->received);
    size_t taken = campaign_causes_find(story, events, CAMPAIGN_STORY_ROWS - 1);
    if (taken > 0) {
        char text[CAMPAIGN_STANDING_TEXT];
        campaign_standing_print(story->standing, text);
        events[taken] = (struct campaign_event){.time_ns = story->until_ns,
                                                .number = events[taken - 1].number,
                                                .text = campaign_text_copy(text)};
        campaign_names_machine(0, events[taken].member);
        taken++;
    }
    *count = taken;
    return events;
}
