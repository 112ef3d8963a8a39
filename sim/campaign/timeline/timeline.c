/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/timeline.h"

#include "sim/base/bulk_hash.h"
#include "sim/base/error_line.h"
#include "sim/base/memory.h"
#include "sim/campaign/service_names.h"
#include "sim/campaign/timeline/assembly.h"
#include "sim/campaign/timeline/calls.h"
#include "sim/campaign/timeline/cluster_state.h"
#include "sim/campaign/timeline/commits.h"
#include "sim/campaign/timeline/own_events.h"
#include "sim/campaign/timeline/relevant.h"
#include "sim/campaign/timeline/ring.h"
#include "sim/campaign/timeline/script/items.h"
#include "sim/campaign/timeline/trail_rows.h"
#include "sim/campaign/timeline/witness.h"
#include "sim/world/faults/text.h"
#include "sim/world/faults/turns.h"
#include "sim/world/trace/call_text.h"
#include "sim/world/trace/details.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* At KEPT_MAX events the older half is dropped, except faults that are still in effect and the first
 * LOSSES_MAX crashes within the witness. The script's effects stay too, and else its faults, unless they are too many. */
enum {
    TEXT_MAX = 512,
    LINKS_SIZE = 60,
    LOSS_SIZE = 200,
    KEPT_MAX = 1 << 15,
    EFFECTS_MAX = KEPT_MAX / 2,
    FAULTS_MAX = 1024,
    LOSSES_MAX = 256,
    OPEN_MAX = 64
};

/* The end of "link m1 to m2: delay 2.5 s", from the colon on; "" if the row has none. */
static const char *change_in(const char *text)
{
    return text + strcspn(text, ":");
}

/* Merges simultaneous link changes, such as a partition, into one row of limited length. */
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
    const char *change = change_in(row->text);
    (void)snprintf(text, sizeof text, "%.*s, %s to %s%s", (int)(change - row->text), row->text, from, to,
                   change);
    free(row->text);
    row->text = sim_copy_text(text);
}

static void forget_older_half(struct campaign_story *timeline)
{
    assert(timeline->kept && timeline->standing);
    size_t effect_count = 0;
    size_t fault_count = 0;
    for (size_t i = 0; i < timeline->kept_count; i++) {
        effect_count += campaign_is_effect(&timeline->kept[i]);
        fault_count += timeline->kept[i].reason == CAMPAIGN_OF_FAULT;
    }
    timeline->has_lost_effects |= effect_count > EFFECTS_MAX;

    size_t left = 0;
    size_t loss_count = 0;
    size_t droppable_count = timeline->kept_count / 2;
    uint64_t since = campaign_witness_span(timeline->witness).first;
    if (!timeline->has_lost_effects) {
        droppable_count = (timeline->kept_count - effect_count) / 2;
    }
    for (size_t i = 0; i < timeline->kept_count; i++) {
        struct campaign_kept *row = &timeline->kept[i];
        bool is_loss = row->event.number >= since && loss_count < LOSSES_MAX &&
                       (row->event.kind == SIM_EVENT_CRASH || row->event.kind == SIM_EVENT_POWER_OFF);
        loss_count += is_loss;
        bool is_needed = is_loss || (!timeline->has_lost_effects && campaign_is_effect(row)) ||
                         (row->reason == CAMPAIGN_OF_FAULT && fault_count <= FAULTS_MAX);
        if (droppable_count == 0 || is_needed ||
            campaign_standing_is_in_force(timeline->standing, row->event.number)) {
            timeline->kept[left++] = *row;
        } else {
            droppable_count--;
            free(row->trigger);
            free(row->text);
        }
    }
    timeline->kept_count = left;
}

/* One row for what a power loss takes from a machine. It names each file, as far as there is room. */
static void join_loss(struct campaign_kept *row, const char *lead, const char *path)
{
    char text[TEXT_MAX];
    if (!path || strstr(row->text, path) || strlen(row->text) + strlen(path) >= LOSS_SIZE) {
        row->more++;
        return;
    }
    (void)snprintf(text, sizeof text, "%s, and %s%s", row->text, lead, path);
    free(row->text);
    row->text = sim_copy_text(text);
}

/* Takes the text. Returns the event's row, which it may share with the event before. */
static struct campaign_kept *add_row(struct campaign_story *timeline, enum campaign_reason reason,
                                     const struct sim_event *event, char *take_text)
{
    const struct sim_recorder *recorder = timeline->sink.recorder;
    struct campaign_kept *last = timeline->kept_count > 0 ? &timeline->kept[timeline->kept_count - 1] : NULL;
    bool is_same = last && last->event.kind == event->kind && last->event.time_ns == event->time_ns;
    bool is_name = event->fields[2] == 0;
    if (is_same && event->kind == SIM_EVENT_DISK_LOST && last->event.machine == event->machine &&
        is_name == (last->event.fields[2] == 0)) {
        if (is_name) {
            join_loss(last, "", (const char *)event->text.data);
        } else {
            join_loss(last, "data of ", recorder ? recorder->words : NULL);
        }
        free(take_text);
        return last;
    }
    struct sim_cause cause = {0};
    if (recorder && !sim_event_is_detail(event->kind)) {
        cause = recorder->cause;
    }
    if (is_same && campaign_is_of_links(event->kind) && last->cause.step == cause.step &&
        strcmp(change_in(last->text), change_in(take_text)) == 0) {
        join(last, event);
        free(take_text);
        return last;
    }
    if (timeline->kept_count == KEPT_MAX) {
        forget_older_half(timeline);
    }
    assert(timeline->kept);
    struct campaign_kept *row = &timeline->kept[timeline->kept_count++];
    *row = (struct campaign_kept){.event = *event, .reason = reason, .text = take_text, .cause = cause};
    row->event.text = (struct base_bytes){0};
    return row;
}

static struct campaign_kept *keep(struct campaign_story *timeline, enum campaign_reason reason,
                                  const struct sim_event *event, const char *text)
{
    return add_row(timeline, reason, event,
                   text ? sim_copy_text(text)
                        : campaign_names_whole_text(&timeline->names, timeline->sink.recorder, event,
                                                    TEXT_MAX));
}

/* The other events of that group end a fault, or are a member's own doing. */
static bool is_injected(enum sim_event_kind kind)
{
    return kind != SIM_EVENT_RESTART && kind != SIM_EVENT_RESUME && kind != SIM_EVENT_HEAL &&
           kind != SIM_EVENT_RELEASE && kind != SIM_EVENT_STOPPED && kind != SIM_EVENT_REFUSE;
}

static void keep_fault(struct campaign_story *timeline, const struct sim_event *event)
{
    const struct sim_recorder *recorder = timeline->sink.recorder;
    if (recorder && recorder->triggering.point == sim_turn_trigger) {
        return; /* The account has one row for the whole turn. */
    }

    struct campaign_kept *row = keep(timeline, CAMPAIGN_OF_FAULT, event, NULL);
    if (event->kind == SIM_EVENT_FAULT && strstr(row->text, SIM_SLOWDOWN_ENDED)) {
        free(row->text); /* It reads like a fault, but is part of the digest and so cannot change. */
        row->text = sim_copy_text("a slowdown ends");
    }

    if (event->kind == SIM_EVENT_DISK_LOST) {
        bool is_named = campaign_subject_has(&timeline->subject.machines, event->machine);
        row->suspicion |= timeline->has_log && is_named ? CAMPAIGN_LOST_DATA : 0U;
    } else if (is_injected(event->kind) && recorder && recorder->triggering.point &&
               recorder->triggering.time_ns == event->time_ns) {
        row->suspicion |= CAMPAIGN_TRIGGERED;
        row->trigger_member = recorder->triggering.member;
        row->trigger = row->trigger ? row->trigger : sim_copy_text(recorder->triggering.point);
    }
}

/* A lost name is ranked as lost bytes are, and so takes their kind. Its size is 0. */
static void keep_lost_name(struct campaign_story *timeline, const struct sim_event *event)
{
    struct sim_event loss = *event;
    loss.kind = SIM_EVENT_DISK_LOST;
    struct campaign_kept *row = add_row(timeline, CAMPAIGN_OF_FAULT, &loss,
                                        campaign_names_whole_text(&timeline->names, NULL, event, TEXT_MAX));
    if (timeline->has_log && campaign_subject_has(&timeline->subject.machines, event->machine)) {
        row->suspicion |= CAMPAIGN_LOST_DATA;
    }
}

/* --- calls --- */

/* The requests of a lock's call are evidence only for a checker that is about keys or leases. */
static bool is_part_of_lock_row(const struct campaign_story *timeline)
{
    return timeline->sink.recorder->cause.kind == SIM_CAUSE_LOCK &&
           (timeline->judge == CHECK_EXPECT || timeline->judge == CHECK_LOCK);
}

static void begin_call(struct campaign_story *timeline, const struct sim_event *event,
                       const struct wire_request *asked)
{
    char text[SIM_CALL_TEXT];
    sim_call_text(asked, text);
    bool is_of_object = campaign_subject_is_asked(&timeline->subject, asked) ||
                        campaign_subject_is_said(&timeline->subject, text);
    bool is_of_client = campaign_subject_has(&timeline->subject.machines, event->machine);
    uint32_t suspicion =
        timeline->has_log ? campaign_call_suspicion(&timeline->subject, asked, NULL, false) : 0;
    suspicion = suspicion & (CAMPAIGN_ON_KEY | CAMPAIGN_MAINTENANCE) ? suspicion : 0;
    if (is_part_of_lock_row(timeline) || (!is_of_object && !is_of_client && suspicion == 0)) {
        return;
    }
    if (timeline->has_log) {
        campaign_call_add_target(timeline, asked, text, sizeof text);
    }
    is_of_object |= (suspicion & CAMPAIGN_ON_KEY) != 0;
    if (timeline->open_count == OPEN_MAX) {
        free(timeline->open[0].text);
        timeline->open_count--;
        memmove(&timeline->open[0], &timeline->open[1], timeline->open_count * sizeof timeline->open[0]);
    }
    struct campaign_kept *call = &timeline->open[timeline->open_count++];
    *call = (struct campaign_kept){.event = *event,
                                   .reason = is_of_object ? CAMPAIGN_OF_OBJECT : CAMPAIGN_OF_CLIENT,
                                   .suspicion = suspicion,
                                   .text = sim_copy_text(text)};
}

/* Removes a call from those in flight. Returns false if it was not tracked. */
static bool end_open(struct campaign_story *timeline, const struct sim_event *event,
                     enum campaign_reason *reason)
{
    for (size_t i = 0; i < timeline->open_count; i++) {
        if (timeline->open[i].event.fields[0] == event->fields[0]) {
            *reason = timeline->open[i].reason;
            free(timeline->open[i].text);
            timeline->open_count--;
            memmove(&timeline->open[i], &timeline->open[i + 1],
                    (timeline->open_count - i) * sizeof timeline->open[0]);
            return true;
        }
    }
    return false;
}

/* Loops fold the calls that have the same kind and outcome. */
static void describe_call(struct campaign_kept *row, const struct sim_recorder *recorder, const char *request)
{
    const struct wire_response *answer = recorder->answer;
    bool is_kv = recorder->asked->kind == WIRE_KV;
    const uint64_t shape[] = {recorder->asked->kind,    is_kv ? recorder->asked->op.kind : 0,
                              answer->status,           row->event.fields[2],
                              answer->result.count > 0, answer->result.succeeded};
    row->shape = sim_bulk_hash(0, (struct base_bytes){(const uint8_t *)shape, sizeof shape});

    char timeless[SIM_CALL_TEXT];
    sim_answer_text(recorder->asked, answer, row->event.fields[2] != 0, 0, timeless);
    row->content =
        sim_bulk_hash(sim_bulk_hash(answer->member_id, base_bytes_of(request)), base_bytes_of(timeless));
    row->sent_ns = row->event.time_ns - recorder->took_ns;

    row->found = sim_bulk_hash(0, base_bytes_of(request));
    if (is_kv && answer->result.record_count > 0) {
        row->found = sim_bulk_hash(row->found, answer->result.records[0].value);
    }
}

/* A fuzzer has no view, but an assertion may be about its request. */
static bool is_of_script(const struct campaign_story *timeline, const struct sim_recorder *recorder)
{
    bool is_requested =
        recorder->cause.kind == SIM_CAUSE_DIRECT || recorder->cause.kind == SIM_CAUSE_INDIRECT;
    return is_requested &&
           (recorder->cause.step != 0 || (timeline->judge == CHECK_EXPECT && !timeline->has_held));
}

/* On a core, only these requests name the member that answered. */
static bool depends_on_member(const struct wire_request *request)
{
    bool is_read = request->kind == WIRE_KV && request->op.kind == KV_RANGE;
    return is_read || request->kind == WIRE_DEFRAGMENT || request->kind == WIRE_STATUS;
}

static bool is_anomaly(enum check_judge checker)
{
    return checker == CHECK_ISOLATION || checker == CHECK_LOG;
}

/* A request and its response form one row, at the time of the response. */
static void end_call(struct campaign_story *timeline, const struct sim_event *event,
                     const struct sim_recorder *recorder)
{
    enum campaign_reason reason = CAMPAIGN_OF_FAILED_CALL;
    bool is_open = end_open(timeline, event, &reason);
    bool is_wanted = true;
    char call[SIM_CALL_TEXT];
    char answer[SIM_CALL_TEXT];
    char text[TEXT_MAX];
    if (campaign_subject_has(&timeline->subject.leases, (uint64_t)recorder->answer->lease)) {
        reason = CAMPAIGN_OF_OBJECT; /* A grant's lease id first appears in the response. */
    } else if (timeline->has_log && campaign_call_is_maintenance(recorder->asked)) {
        reason = CAMPAIGN_OF_OPERATION;
    } else if (!is_open && recorder->answer->status == BASE_OK) {
        is_wanted = false;
    }
    /* Other calls would only distract from those of an anomaly's witness, and a lock's call has one row. */
    is_wanted &= !is_anomaly(timeline->judge) && !is_part_of_lock_row(timeline);
    bool is_witnessed =
        !is_anomaly(timeline->judge) && campaign_witness_overlaps(timeline->witness, recorder, event);
    if (!is_wanted && !is_of_script(timeline, recorder) && !is_witnessed) {
        return;
    }
    sim_call_text(recorder->asked, call);
    sim_answer_text(recorder->asked, recorder->answer, event->fields[2] != 0, recorder->took_ns, answer);
    campaign_call_add_target(timeline, recorder->asked, call, sizeof call);
    (void)snprintf(text, sizeof text, "%s ← %s", call, answer);
    size_t source_at = strlen(text);
    uint32_t suspicion = 0;
    if (timeline->has_log) {
        suspicion = campaign_call_suspicion(&timeline->subject, recorder->asked, recorder->answer,
                                            event->fields[2] != 0) |
                    campaign_call_add_source(timeline, event, text, sizeof text);
    } else if (depends_on_member(recorder->asked)) {
        (void)campaign_call_add_source(timeline, event, text, sizeof text);
    }
    if (is_witnessed) {
        campaign_witness_learn_call(timeline->witness, recorder, event, text, source_at);
    }
    if (is_wanted || is_of_script(timeline, recorder)) {
        struct campaign_kept *row = keep(timeline, is_wanted ? reason : CAMPAIGN_OF_SCRIPT, event, text);
        row->suspicion = is_wanted ? suspicion : 0;
        describe_call(row, recorder, call);
        row->content = sim_bulk_hash(row->content, base_bytes_of(text + source_at));
    }
}

/* --- events --- */

/* Filters out the unchanged configuration that a member reports at every start. */
static bool is_change(const struct campaign_story *timeline, const struct sim_event *event)
{
    if (event->kind != SIM_EVENT_CONFIGURATION) {
        return true;
    }
    if (timeline->has_log && timeline->standing->members[event->machine].term <= 1) {
        return false; /* A server adds its initial members one by one. */
    }
    for (size_t i = timeline->kept_count; i > 0; i--) {
        const struct sim_event *before = &timeline->kept[i - 1].event;
        if (before->kind == event->kind && before->machine == event->machine) {
            return memcmp(before->fields, event->fields, sizeof before->fields) != 0;
        }
    }
    return true;
}

/* Does a member gain or lose leadership? */
static bool is_of_leader(const struct campaign_story *timeline, const struct sim_event *event)
{
    bool is_role = event->kind == SIM_EVENT_ROLE && event->machine <= SIM_MEMBERS_MAX;
    bool is_lessor = event->kind == SIM_EVENT_PROMOTE || event->kind == SIM_EVENT_DEMOTE;
    return (is_role &&
            (event->fields[0] == RAFT_LEADER || timeline->standing->members[event->machine].is_leader)) ||
           (is_lessor && (timeline->groups & CAMPAIGN_LEASES) != 0);
}

static bool concerns_checker(const struct campaign_story *timeline, const struct sim_event *event)
{
    enum campaign_group group = campaign_group_of(event->kind);
    enum campaign_group never = CAMPAIGN_APPLIED | CAMPAIGN_LOG | CAMPAIGN_LEASES | CAMPAIGN_STREAMS;
    bool is_on_named_machine = timeline->subject.machines.count == 0 ||
                               campaign_subject_has(&timeline->subject.machines, event->machine);
    /* Drop routine events, such as heartbeats and disk operations that have not completed. */
    bool is_noise = (event->kind == SIM_EVENT_ROLE && event->fields[0] == RAFT_FOLLOWER) ||
                    ((event->kind == SIM_EVENT_BOOT_STEP || event->kind == SIM_EVENT_IDENTITY ||
                      event->kind == SIM_EVENT_START) &&
                     timeline->judge != CHECK_BOOTSTRAP && timeline->judge != CHECK_REMOVED) ||
                    event->kind == SIM_EVENT_RECEIVE || event->kind == SIM_EVENT_DISK_WRITE ||
                    event->kind == SIM_EVENT_DISK_SYNC || event->kind == SIM_EVENT_DISK_NAME ||
                    (event->kind == SIM_EVENT_SEND &&
                     (event->fields[1] == RAFT_MSG_HEARTBEAT || event->fields[1] == RAFT_MSG_HEARTBEAT_RESP));
    const char *words = timeline->sink.recorder ? timeline->sink.recorder->words : NULL;
    bool is_compaction = event->kind == SIM_EVENT_APPLY && words && strncmp(words, "compact ", 8) == 0;
    return (is_compaction && timeline->judge == CHECK_WATCH) ||
           ((timeline->groups & group & ~never) != 0 && is_on_named_machine && !is_noise &&
            is_change(timeline, event));
}

/* Is this the member's first commit that covers a named entry? */
static bool commits_entry(struct campaign_story *timeline, const struct sim_event *event)
{
    bool is_first = false;
    for (uint32_t i = 0; event->kind == SIM_EVENT_COMMIT && i < timeline->subject.entries.count; i++) {
        uint64_t own = UINT64_C(1) << (event->machine - 1) % 64;
        if (event->fields[0] >= timeline->subject.entries.items[i] && (timeline->reached[i] & own) == 0) {
            timeline->reached[i] |= own;
            is_first = true;
        }
    }
    return is_first;
}

/* A violating response ends the run before its call returns, so remember the last message to show which
 * member was involved. */
static void remember_message(const struct campaign_story *timeline, struct campaign_kept *last,
                             const struct sim_event *event)
{
    if (campaign_subject_has(&timeline->subject.machines, event->machine)) {
        last->event = *event; /* Usually overwritten, so it is formatted only at the end. */
        last->event.text = (struct base_bytes){0};
    }
}

/* A cleared vote is routine in a new term, but matters within the same term. */
static bool is_notable_vote(struct campaign_story *timeline, const struct sim_event *event)
{
    bool is_lost = event->fields[1] == 0 && timeline->voted[event->machine] == event->fields[0];
    if (event->fields[1] != 0) {
        timeline->voted[event->machine] = event->fields[0];
    }
    return event->fields[1] != 0 || is_lost;
}

static void keep_vote(struct campaign_story *timeline, const struct sim_event *event)
{
    char text[TEXT_MAX];
    bool is_for_older_log = campaign_commits_vote_text(timeline, event, text, sizeof text);
    keep(timeline, CAMPAIGN_OF_VOTE, event, is_for_older_log ? text : NULL)->is_landmark = is_for_older_log;
}

/* Keeps the last `limit` such rows. */
static void add_log_row(struct campaign_story *timeline, const struct sim_event *event, const char *text,
                        size_t limit)
{
    if (timeline->log_count == limit) {
        free(timeline->log[0].text);
        memmove(timeline->log, timeline->log + 1, --timeline->log_count * sizeof timeline->log[0]);
    }
    struct campaign_event *row = &timeline->log[timeline->log_count++];
    *row = (struct campaign_event){.time_ns = event->time_ns,
                                   .number = event->number,
                                   .machine = event->machine,
                                   .text = sim_copy_text(text)};
    campaign_names_machine(event->machine, row->member);
}

static bool shows_log(const struct campaign_story *timeline)
{
    return timeline->judge == CHECK_ASSERTION || timeline->judge == CHECK_SURVIVAL;
}

/* Shows what a node of Maelstrom last heard from its peers, unless a trail chooses the messages. */
static void keep_line(struct campaign_story *timeline, const struct sim_event *event)
{
    enum { LINE_ROWS = 4 };
    bool is_between_nodes = event->machine <= SIM_MEMBERS_MAX && event->fields[0] <= SIM_MEMBERS_MAX;
    bool is_named = timeline->subject.machines.count == 0 ||
                    campaign_subject_has(&timeline->subject.machines, event->machine);
    bool has_witness = campaign_witness_span(timeline->witness).is_history;
    if (is_between_nodes && is_named && timeline->fatal_count == 0 && !has_witness) {
        char text[TEXT_MAX];
        campaign_names_text(&timeline->names, timeline->sink.recorder, event, text, sizeof text);
        add_log_row(timeline, event, text, shows_log(timeline) ? CAMPAIGN_LOG_ROWS : LINE_ROWS);
    }
}

static void keep_log(struct campaign_story *timeline, const struct sim_event *event)
{
    char text[TEXT_MAX];
    if (!shows_log(timeline) || !campaign_subject_has(&timeline->subject.machines, event->machine)) {
        return;
    }
    (void)snprintf(text, sizeof text, "log: %.*s", (int)event->text.size, (const char *)event->text.data);
    bool has_survived = timeline->fatal_count > 0 &&
                        event->time_ns - timeline->log[timeline->log_count - timeline->fatal_count].time_ns >
                            SIM_ERROR_RECENT_NS;
    bool is_command = strncmp(text, "log: $ ", 7) == 0;
    if (has_survived) {
        timeline->fatal_count = 0;
    } else if (timeline->fatal_count == CAMPAIGN_LOG_ROWS - 1) {
        return;
    }
    timeline->fatal_count +=
        timeline->fatal_count > 0 || (!is_command && sim_line_is_fatal(event->text.data, event->text.size));
    add_log_row(timeline, event, text, CAMPAIGN_LOG_ROWS);
}

/* An external core's output becomes notes. Those of the step in which it fails are its last lines. */
static bool is_last_output(const struct campaign_story *timeline, const struct sim_event *event)
{
    return event->kind == SIM_EVENT_NOTE && timeline->judge == CHECK_ASSERTION && !timeline->has_log &&
           event->time_ns == timeline->until_ns && event->machine <= SIM_MEMBERS_MAX &&
           campaign_subject_has(&timeline->subject.machines, event->machine);
}

/* Says who proposed a revocation, in what role, and whether a newer leader existed. */
static void keep_revocation(struct campaign_story *timeline, const struct sim_event *event)
{
    const struct sim_recorder *recorder = timeline->sink.recorder;
    if (recorder && recorder->cause.is_requested) {
        return; /* Any member passes on a client's revocation, and the request has a row of its own. */
    }

    const struct campaign_standing *standing = timeline->standing;
    bool is_named = campaign_subject_is_of(&timeline->subject, event);
    uint64_t term = standing->members[event->machine].term;
    char text[TEXT_MAX];
    campaign_names_text(&timeline->names, timeline->sink.recorder, event, text, sizeof text / 2);
    if (!is_named && (timeline->subject.leases.count > 0 || !(timeline->groups & CAMPAIGN_LEASES))) {
        keep(timeline, CAMPAIGN_OF_SCRIPT, event, text);
        return;
    }
    size_t used = strlen(text);
    bool is_routine = timeline->judge == CHECK_EXPECT && standing->members[event->machine].is_leader;
    if (event->kind == SIM_EVENT_EXPIRE && !is_routine) {
        used +=
            (size_t)snprintf(text + used, sizeof text - used,
                             ": proposes to revoke it as %s in term %" PRIu64,
                             standing->members[event->machine].is_leader ? "leader" : "former leader", term);
    }
    for (uint32_t i = 1; i <= standing->member_count; i++) {
        if (i != event->machine && standing->members[i].is_leader && standing->members[i].term >= term) {
            term = standing->members[i].term;
            (void)snprintf(text + used, sizeof text - used, ", although m%" PRIu32 " leads term %" PRIu64, i,
                           term);
        }
    }
    keep(timeline, is_named ? CAMPAIGN_OF_OBJECT : CAMPAIGN_OF_JUDGE, event, text);
}

/* A member that restarts applies its log again. */
static bool is_applied_again(const struct campaign_story *timeline, const struct sim_event *event,
                             const char *text)
{
    for (size_t i = timeline->kept_count; i > 0; i--) {
        const struct campaign_kept *row = &timeline->kept[i - 1];
        bool is_own = row->event.kind == SIM_EVENT_APPLY && row->event.machine == event->machine;
        if (is_own && row->event.fields[0] <= event->fields[0]) {
            return row->event.fields[0] == event->fields[0] && strcmp(row->text, text) == 0;
        }
    }
    return false;
}

static void keep_object(struct campaign_story *timeline, const struct sim_event *event)
{
    char *text = campaign_names_whole_text(&timeline->names, timeline->sink.recorder, event, TEXT_MAX);
    if (event->kind == SIM_EVENT_APPLY && is_applied_again(timeline, event, text)) {
        free(text);
    } else {
        (void)add_row(timeline, CAMPAIGN_OF_OBJECT, event, text);
    }
}

static void confirm_snapshot(struct campaign_story *timeline, uint32_t member)
{
    for (struct campaign_kept *row = timeline->kept + timeline->kept_count; row-- > timeline->kept;) {
        if (row->reason == CAMPAIGN_OF_OPERATION && row->event.kind == SIM_EVENT_RECEIVE &&
            row->event.machine == member) {
            char text[CAMPAIGN_OWN_TEXT];
            campaign_own_events_snapshot_text(&row->event, true, text);
            free(row->text);
            row->text = sim_copy_text(text);
            return;
        }
    }
}

/* A checker's own row for the event takes precedence. */
static void keep_own_event(struct campaign_story *timeline, const struct sim_event *event)
{
    char text[CAMPAIGN_OWN_TEXT];
    struct sim_event own = *event;
    if (campaign_own_events_ends_transfer(timeline->own_events, timeline->sink.recorder, event)) {
        confirm_snapshot(timeline, event->machine);
    }
    if (!campaign_own_events_learn(timeline->own_events, timeline->sink.recorder, &own, text) ||
        (timeline->judge != CHECK_EXPECT && is_of_leader(timeline, event))) {
        return;
    }

    enum campaign_reason reason = CAMPAIGN_OF_SCRIPT;
    if (own.kind == SIM_EVENT_RECEIVE && timeline->has_log) {
        reason = CAMPAIGN_OF_OPERATION;
    }
    (void)keep(timeline, reason, &own, text);
}

static void keep_leader(struct campaign_story *timeline, const struct sim_event *event)
{
    char text[TEXT_MAX];
    campaign_names_text(&timeline->names, timeline->sink.recorder, event, text, sizeof text);
    if (event->kind == SIM_EVENT_ROLE) {
        campaign_own_events_explain_role(timeline->own_events, timeline->standing, event, text, sizeof text);
    }
    (void)keep(timeline, CAMPAIGN_OF_LEADER, event, text);
}

static void take(void *context, const struct sim_event *event)
{
    struct campaign_story *timeline = context;
    const struct sim_recorder *recorder = timeline->sink.recorder;
    sim_details_ask(&timeline->sink, timeline->trail);
    campaign_names_learn(&timeline->names, event);
    timeline->event_count += !sim_event_is_detail(event->kind);
    bool is_void = recorder && recorder->words && strcmp(recorder->words, SIM_DISK_UNCHANGED) == 0;
    if (event->time_ns > timeline->until_ns || is_void) {
        return;
    }
    if (event->kind == SIM_EVENT_NAME_LOST) {
        keep_lost_name(timeline, event);
    }
    if (event->kind == SIM_EVENT_LEASE_GIVEN_UP) {
        bool is_named = campaign_subject_has(&timeline->subject.leases, event->fields[0]);
        (void)add_row(timeline, is_named ? CAMPAIGN_OF_OBJECT : CAMPAIGN_OF_SCRIPT, event,
                      campaign_names_whole_text(&timeline->names, NULL, event, TEXT_MAX));
    }
    keep_own_event(timeline, event);
    if (sim_event_is_detail(event->kind)) {
        return; /* The trail has the messages that matter. */
    }

    campaign_witness_learn(timeline->witness, event);
    campaign_commits_learn(timeline, event);
    campaign_service_names_learn(&timeline->services, event);
    if (event->kind == SIM_EVENT_RESTART &&
        campaign_subject_has(&timeline->subject.machines, event->machine)) {
        timeline->fatal_count = 0; /* The error was the previous process's. */
    }
    bool is_call = event->kind == SIM_EVENT_INVOKE || event->kind == SIM_EVENT_RETURN;
    if (event->kind == SIM_EVENT_ANOMALY) {
        return;
    }
    if (is_call) {
        if (recorder && recorder->answer) {
            end_call(timeline, event, recorder);
        } else if (recorder && recorder->asked && !is_anomaly(timeline->judge)) {
            begin_call(timeline, event, recorder->asked);
        }
        return;
    }
    bool is_stream = event->kind == SIM_EVENT_SEND_STREAM || event->kind == SIM_EVENT_RECEIVE_STREAM;
    if (is_stream && event->machine > SIM_MEMBERS_MAX) {
        remember_message(timeline, &timeline->heard, event);
    } else if (event->kind == SIM_EVENT_LOG) {
        timeline->has_log = true;
        campaign_calls_learn(timeline->calls, event);
        keep_log(timeline, event);
    } else if (event->kind == SIM_EVENT_RECEIVE_LINE) {
        keep_line(timeline, event);
    } else if (is_last_output(timeline, event)) {
        keep_log(timeline, event);
    } else if (event->kind == SIM_EVENT_RECEIVE) {
        remember_message(timeline, &timeline->received, event);
    } else if (event->kind == SIM_EVENT_EXPIRE || event->kind == SIM_EVENT_REVOCATION) {
        keep_revocation(timeline, event);
    } else if (event->kind == SIM_EVENT_VOTE) {
        if (is_notable_vote(timeline, event)) {
            keep_vote(timeline, event);
        }
    } else if (is_of_leader(timeline, event)) {
        keep_leader(timeline, event);
    } else if (campaign_subject_is_of(&timeline->subject, event) || commits_entry(timeline, event) ||
               (recorder && recorder->words && event->kind == SIM_EVENT_APPLY &&
                campaign_subject_is_said(&timeline->subject, recorder->words))) {
        keep_object(timeline, event);
    } else if (event->kind == SIM_EVENT_NOTE) {
        keep(timeline, CAMPAIGN_OF_NOTE, event, NULL);
    } else if (campaign_group_of(event->kind) == CAMPAIGN_FAULTS && event->kind != SIM_EVENT_WORLD) {
        keep_fault(timeline, event);
    } else if (concerns_checker(timeline, event)) {
        keep(timeline, CAMPAIGN_OF_JUDGE, event, NULL);
    } else if (event->kind == SIM_EVENT_START) {
        keep(timeline, CAMPAIGN_OF_SCRIPT, event, NULL);
    }
    campaign_standing_learn(timeline->standing, event);
}

void campaign_story_init(struct campaign_story *timeline, const struct campaign_failure *failure)
{
    *timeline = (struct campaign_story){.judge = failure->judge,
                                        .groups = campaign_relevant(failure->judge),
                                        .until_ns = failure->time_ns};
    timeline->sink = (struct sim_sink){.context = timeline, .event = take};
    timeline->kept = sim_allocate(KEPT_MAX * sizeof timeline->kept[0]);
    timeline->open = sim_allocate(OPEN_MAX * sizeof timeline->open[0]);
    timeline->standing = sim_allocate(sizeof *timeline->standing);
    timeline->commits = campaign_commits_new();
    timeline->calls = campaign_calls_new();
    timeline->own_events = campaign_own_events_new();
    timeline->witness = campaign_witness_new(failure->finding);
    timeline->trail = campaign_trail_new(failure->finding);
    if (is_anomaly(failure->judge)) {
        return;
    }
    if (failure->finding) {
        campaign_subject_add_finding(&timeline->subject, failure->finding);
    } else {
        campaign_subject_read(&timeline->subject, failure->sentence);
    }
    /* A scenario's own assertion quotes values as well as keys. */
    timeline->has_object =
        failure->judge != CHECK_EXPECT &&
        timeline->subject.leases.count + timeline->subject.key_count + timeline->subject.entries.count > 0;
}

void campaign_story_init_held(struct campaign_story *timeline)
{
    char nothing[] = "";
    campaign_story_init(timeline, &(struct campaign_failure){.judge = CHECK_EXPECT,
                                                             .time_ns = UINT64_MAX,
                                                             .sentence = nothing});
    timeline->has_held = true;
}

void campaign_story_forget_rows(struct campaign_story *timeline)
{
    for (size_t i = 0; i < timeline->kept_count; i++) {
        free(timeline->kept[i].trigger);
        free(timeline->kept[i].text);
    }
    timeline->kept_count = 0;
    timeline->has_lost_effects = false;
}

void campaign_story_release(struct campaign_story *timeline)
{
    campaign_story_forget_rows(timeline);
    for (size_t i = 0; i < timeline->open_count; i++) {
        free(timeline->open[i].text);
    }
    for (size_t i = 0; i < timeline->log_count; i++) {
        free(timeline->log[i].text);
    }
    free(timeline->kept);
    free(timeline->open);
    free(timeline->heard.text);
    free(timeline->received.text);
    free(timeline->standing);
    free(timeline->commits);
    free(timeline->calls);
    free(timeline->own_events);
    free(timeline->services);
    campaign_witness_free(timeline->witness);
    campaign_trail_free(timeline->trail);
    campaign_names_release(&timeline->names);
    *timeline = (struct campaign_story){0};
}
