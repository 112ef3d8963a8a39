/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/own_events.h"

#include "core/raft/text.h"
#include "core/wire/wire.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/world/trace/call_text.h"

#include <inttypes.h>
#include <stdio.h>

enum { STALLED_DISK_NS = 1000000000 };

struct hearing {
    uint64_t last_ns[SIM_MEMBERS_MAX + 1]; /* By sender; 0 if never. */
    uint64_t term;                         /* The highest that a message had, */
    uint32_t sender;                       /* and the latest such message. */
    enum raft_message_type type;
    uint64_t snapshot_index; /* The last snapshot's, until the receiver has acknowledged it; else 0. */
    uint64_t voter_count;    /* In the receiver's configuration; 0 if unknown. */
};

/* A member's latest time as leader. */
struct leadership {
    uint64_t from_ns;
    uint64_t to_ns;    /* UINT64_MAX while it leads. */
    uint64_t stall_ns; /* When its last row for a slow disk was. */
};

/* Every member applies a compaction or an alarm, and again after a restart, so only the first has a row. */
struct campaign_own_events {
    struct hearing hearings[SIM_MEMBERS_MAX + 1];
    struct leadership leaderships[SIM_MEMBERS_MAX + 1];
    bool has_servers; /* A server's message about a snapshot only begins the transfer. */
    uint64_t compacted_revision;
    uint64_t alarms;
    uint64_t alarm_index; /* The entry that last changed them; 0 on a server, whose log names none. */
};

struct campaign_own_events *campaign_own_events_new(void)
{
    return sim_allocate(sizeof(struct campaign_own_events));
}

void campaign_own_events_snapshot_text(const struct sim_event *message, bool has_arrived,
                                       char text[CAMPAIGN_OWN_TEXT])
{
    if (has_arrived) {
        (void)snprintf(text, CAMPAIGN_OWN_TEXT, "receives a snapshot from m%" PRIu64, message->fields[0]);
    } else {
        (void)snprintf(text, CAMPAIGN_OWN_TEXT,
                       "begins to receive a snapshot from m%" PRIu64 ", but does not acknowledge it",
                       message->fields[0]);
    }
}

/* A pre-vote carries a term that its sender has not reached. */
static void hear(struct hearing *hearing, const struct sim_event *message)
{
    enum raft_message_type type = (enum raft_message_type)message->fields[1];
    hearing->last_ns[message->fields[0]] = message->time_ns;
    if (message->fields[2] >= hearing->term && type != RAFT_MSG_PRE_VOTE && type != RAFT_MSG_PRE_VOTE_RESP) {
        hearing->term = message->fields[2];
        hearing->sender = (uint32_t)message->fields[0];
        hearing->type = type;
    }
}

static bool learn_message(struct campaign_own_events *own, const struct sim_recorder *recorder,
                          const struct sim_event *message, char text[CAMPAIGN_OWN_TEXT])
{
    if (message->machine > SIM_MEMBERS_MAX || message->fields[0] > SIM_MEMBERS_MAX) {
        return false;
    }

    hear(&own->hearings[message->machine], message);
    if (message->fields[1] != RAFT_MSG_SNAP) {
        return false;
    }

    campaign_own_events_snapshot_text(message, !own->has_servers, text);
    if (recorder && recorder->message->snapshot) {
        own->hearings[message->machine].snapshot_index = recorder->message->snapshot->index;
    }
    return true;
}

bool campaign_own_events_ends_transfer(struct campaign_own_events *own, const struct sim_recorder *recorder,
                                       const struct sim_event *event)
{
    bool is_response = event->kind == SIM_EVENT_SEND && event->fields[1] == RAFT_MSG_APP_RESP;
    if (!is_response || !recorder || event->machine > SIM_MEMBERS_MAX || recorder->message->reject) {
        return false;
    }

    uint64_t *index = &own->hearings[event->machine].snapshot_index;
    if (*index == 0 || recorder->message->index < *index) {
        return false;
    }
    *index = 0;
    return true;
}

static bool learn_compaction(struct campaign_own_events *own, uint64_t revision)
{
    bool is_new = revision > own->compacted_revision;
    if (is_new) {
        own->compacted_revision = revision;
    }
    return is_new;
}

static bool learn_alarm(struct campaign_own_events *own, struct sim_event *alarm,
                        char text[CAMPAIGN_OWN_TEXT])
{
    uint64_t member = alarm->fields[0];
    uint64_t index = alarm->fields[2];
    if (index != 0 && index <= own->alarm_index) {
        return false;
    }
    own->alarm_index = index;
    if (alarm->fields[1] == WIRE_ALARM_CLEAR) {
        own->alarms = 0;
        return false;
    }
    if (member == 0 || member > SIM_MEMBERS_MAX || (own->alarms >> (member - 1) & 1) != 0) {
        return false;
    }

    own->alarms |= UINT64_C(1) << (member - 1);
    alarm->machine = (uint32_t)member;
    const char *name = "NOSPACE";
    if (alarm->fields[1] == WIRE_ALARM_CORRUPT) {
        name = "CORRUPT";
    }
    (void)snprintf(text, CAMPAIGN_OWN_TEXT, "raises the alarm %s", name);
    return true;
}

static void learn_role(struct leadership *leadership, const struct sim_event *role)
{
    if (role->fields[0] == RAFT_LEADER) {
        leadership->from_ns = role->time_ns;
        leadership->to_ns = UINT64_MAX;
    } else if (leadership->to_ns == UINT64_MAX) {
        leadership->to_ns = role->time_ns;
    }
}

static bool is_heard_since(const struct campaign_own_events *own, uint32_t member, uint64_t time_ns)
{
    for (uint32_t peer = 1; peer <= SIM_MEMBERS_MAX; peer++) {
        if (own->hearings[peer].last_ns[member] > time_ns) {
            return true;
        }
    }
    return false;
}

/* A leader that waits for its disk may send no heartbeats. A write and its sync end together, and share a row. */
static bool learn_disk_wait(struct campaign_own_events *own, const struct sim_event *done, uint64_t took_ns,
                            char text[CAMPAIGN_OWN_TEXT])
{
    struct leadership *leadership = &own->leaderships[done->machine];
    uint64_t began_ns = done->time_ns - took_ns;
    bool has_succeeded = done->fields[1] == 0;
    bool began_as_leader = leadership->from_ns <= began_ns && began_ns < leadership->to_ns;
    if (took_ns < STALLED_DISK_NS || !has_succeeded || !began_as_leader ||
        leadership->stall_ns == done->time_ns) {
        return false;
    }

    char span[SIM_SPAN_TEXT];
    sim_span_text(took_ns, span);
    (void)snprintf(text, CAMPAIGN_OWN_TEXT, "has waited %s for its disk, as the leader", span);
    if (is_heard_since(own, done->machine, began_ns + took_ns / 2)) {
        (void)snprintf(text, CAMPAIGN_OWN_TEXT, "ends a disk operation of %s, during which it kept sending",
                       span);
    }
    leadership->stall_ns = done->time_ns;
    return true;
}

bool campaign_own_events_learn(struct campaign_own_events *own, const struct sim_recorder *recorder,
                               struct sim_event *event, char text[CAMPAIGN_OWN_TEXT])
{
    own->has_servers |= event->kind == SIM_EVENT_LOG;
    if (event->kind == SIM_EVENT_RECEIVE) {
        return learn_message(own, recorder, event, text);
    }
    if (event->kind == SIM_EVENT_CONFIGURATION && event->machine <= SIM_MEMBERS_MAX) {
        own->hearings[event->machine].voter_count = event->fields[0];
    }
    if (event->kind == SIM_EVENT_ROLE && event->machine <= SIM_MEMBERS_MAX) {
        learn_role(&own->leaderships[event->machine], event);
    }
    if (event->kind == SIM_EVENT_DISK_DONE && event->machine <= SIM_MEMBERS_MAX && recorder) {
        return learn_disk_wait(own, event, (uint64_t)recorder->span_ns, text);
    }
    if (event->kind == SIM_EVENT_ALARM) {
        return learn_alarm(own, event, text);
    }
    if (event->kind == SIM_EVENT_COMPACTED) {
        (void)snprintf(text, CAMPAIGN_OWN_TEXT, "compacts the history up to revision %" PRIu64,
                       event->fields[0]);
        return learn_compaction(own, event->fields[0]);
    }
    if (event->kind == SIM_EVENT_PROMOTE) {
        (void)snprintf(text, CAMPAIGN_OWN_TEXT, "restarts the TTL of %" PRIu64 " lease%s", event->fields[1],
                       event->fields[1] == 1 ? "" : "s");
        return event->fields[1] > 0;
    }

    /* A compaction that a client requests has that request's row. */
    bool is_request = event->kind == SIM_EVENT_INVOKE && recorder && recorder->asked;
    if (is_request && recorder->asked->kind == WIRE_COMPACT) {
        (void)learn_compaction(own, (uint64_t)recorder->asked->revision);
    }
    return false;
}

bool campaign_is_own_event(const struct sim_event *event)
{
    enum sim_event_kind kind = event->kind;
    bool is_disk_wait = kind == SIM_EVENT_DISK_DONE && event->fields[1] == 0;
    return kind == SIM_EVENT_RECEIVE || kind == SIM_EVENT_COMPACTED || kind == SIM_EVENT_ALARM ||
           kind == SIM_EVENT_PROMOTE || is_disk_wait;
}

static void add_silences(const struct hearing *hearing, const struct sim_event *role, char *text, size_t size)
{
    const char *lead = "; it last heard";
    bool has_heard = false;
    for (uint32_t peer = 1; peer <= SIM_MEMBERS_MAX; peer++) {
        if (peer != role->machine && hearing->last_ns[peer] != 0) {
            uint64_t whole_ms = hearing->last_ns[peer] / 1000000;
            sim_text_append(text, size, "%s from m%" PRIu32 " at %.3fs", lead, peer, (double)whole_ms / 1e3);
            lead = ",";
            has_heard = true;
        }
    }
    if (!has_heard && hearing->voter_count > 1) {
        sim_text_append(text, size, "; it has heard from no other of %" PRIu64 " voters",
                        hearing->voter_count);
    }
}

void campaign_own_events_explain_role(const struct campaign_own_events *own,
                                      const struct campaign_standing *standing, const struct sim_event *role,
                                      char *text, size_t size)
{
    bool names_successor = role->fields[2] != 0;
    uint64_t term = role->fields[1];
    if (role->fields[0] == RAFT_LEADER || names_successor || term == 0) {
        return;
    }

    const struct hearing *hearing = &own->hearings[role->machine];
    if (term == standing->members[role->machine].term) {
        add_silences(hearing, role, text, size);
    } else if (term == hearing->term) {
        sim_text_append(text, size, ", after %s from m%" PRIu32 " with that term",
                        raft_text_message_type(hearing->type), hearing->sender);
    }
}
