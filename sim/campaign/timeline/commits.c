/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/commits.h"

#include "sim/base/memory.h"
#include "sim/campaign/timeline/cluster_state.h"

#include <inttypes.h>
#include <stdio.h>

enum { KEPT = 4096, ACKS_MAX = 6, TEXT_MAX = 200 + 140 * ACKS_MAX };

struct ack {
    uint32_t member;
    uint64_t term;
    uint64_t index;
    uint64_t log_term; /* Of the sender's last entry when it first sent this index; 0 if unknown. */
};

struct commit {
    struct sim_event event; /* The number is 0 if there is none. */
    uint64_t first, last, term;
    struct ack acks[ACKS_MAX];
    uint32_t ack_count;
};

struct campaign_commits {
    struct {
        uint64_t log_term;
        struct ack sent;
        struct ack received; /* By its leader. */
        uint64_t last_term; /* Of its last entry; 0 unless an event has shown it since the log last shrank. */
        uint64_t campaign;  /* The term in which it has voted for itself, if its log is unchanged since. */
    } members[SIM_MEMBERS_MAX + 1];
    struct commit recent[KEPT];
    uint64_t count;
    uint64_t highest;
    struct {
        uint64_t index, term;
    } applied[KEPT];
    struct commit named;       /* Covers what the violation names. */
    struct commit overwritten; /* Another entry was later applied at one of its indexes. */
    bool has_acks;             /* The system's messages show which entries they acknowledge. */
    bool has_revision;         /* `named` was found by revision, which is more exact than by key. */
};

struct campaign_commits *campaign_commits_new(void)
{
    return sim_allocate(sizeof(struct campaign_commits));
}

static void learn_ack(struct campaign_commits *commits, const struct sim_event *event)
{
    bool is_sent = event->kind == SIM_EVENT_SEND;
    struct ack ack = {.member = is_sent ? event->machine : (uint32_t)event->fields[0],
                      .term = event->fields[2],
                      .index = event->fields[3]};
    if (ack.member > SIM_MEMBERS_MAX) {
        return;
    }
    commits->has_acks |= ack.index > 0;
    struct ack *sent = &commits->members[ack.member].sent;
    struct ack *best = is_sent ? sent : &commits->members[ack.member].received;
    if (is_sent) {
        ack.log_term = commits->members[ack.member].log_term;
    } else if (sent->term == ack.term && sent->index == ack.index) {
        ack.log_term = sent->log_term;
    }
    if (ack.term > best->term || (ack.term == best->term && ack.index > best->index)) {
        *best = ack;
    }
}

static void learn_commit(struct campaign_story *timeline, const struct sim_event *event)
{
    struct campaign_commits *commits = timeline->commits;
    struct commit *commit = &commits->recent[commits->count++ % KEPT];
    *commit = (struct commit){.event = *event,
                              .first = commits->highest + 1,
                              .last = event->fields[0],
                              .term = timeline->standing->members[event->machine].term};
    commits->highest = commit->last;
    for (uint32_t member = 1; member <= SIM_MEMBERS_MAX && commit->ack_count < ACKS_MAX; member++) {
        const struct ack *ack = &commits->members[member].received;
        if (member != event->machine && ack->term == commit->term && ack->index >= commit->last) {
            commit->acks[commit->ack_count++] = *ack;
        }
    }
    for (uint32_t i = 0; timeline->judge != CHECK_DURABILITY && i < timeline->subject.entries.count; i++) {
        uint64_t index = timeline->subject.entries.items[i];
        if (index >= commit->first && index <= commit->last) {
            commits->named = *commit;
        }
    }
}

static void find_commit(const struct campaign_commits *commits, uint64_t index, struct commit *out)
{
    for (uint64_t back = 1; back <= commits->count && back <= KEPT; back++) {
        const struct commit *commit = &commits->recent[(commits->count - back) % KEPT];
        if (commit->first <= index && index <= commit->last) {
            *out = *commit;
            return;
        }
    }
}

static void learn_apply(struct campaign_story *timeline, const struct sim_event *event)
{
    struct campaign_commits *commits = timeline->commits;
    uint64_t index = event->fields[0];
    if (commits->applied[index % KEPT].index != index) {
        commits->applied[index % KEPT].index = index;
        commits->applied[index % KEPT].term = event->fields[1];
    } else if (commits->applied[index % KEPT].term != event->fields[1]) {
        find_commit(commits, index, &commits->overwritten);
        if (timeline->subject.terms.count == 0) { /* The timeline then shows how that term began. */
            timeline->subject.terms =
                (struct campaign_numbers){.items = {commits->overwritten.term}, .count = 1};
        }
    }
}

/* A reply does not carry its log index. The latest commit covers it, since a commit covers its prefix. */
static void learn_reply(struct campaign_story *timeline, const struct sim_event *event,
                        const struct wire_request *asked)
{
    struct campaign_commits *commits = timeline->commits;
    bool is_write = asked->kind == WIRE_KV && asked->op.kind != KV_RANGE && event->fields[1] == BASE_OK;
    bool has_revision = campaign_subject_has(&timeline->subject.revisions, event->fields[3]);
    if (is_write &&
        (has_revision || (!commits->has_revision && campaign_subject_is_asked(&timeline->subject, asked)))) {
        commits->has_revision = has_revision;
        commits->named = (struct commit){.event = *event};
        find_commit(commits, commits->highest, &commits->named);
    }
}

static void learn_last_term(struct campaign_commits *commits, const struct sim_event *event)
{
    enum sim_event_kind kind = event->kind;
    if (event->machine > SIM_MEMBERS_MAX) {
        return;
    }
    if (kind == SIM_EVENT_VOTE && event->fields[1] == event->machine) {
        commits->members[event->machine].campaign = event->fields[0];
    } else if (kind == SIM_EVENT_APPEND || kind == SIM_EVENT_TRUNCATE || kind == SIM_EVENT_SNAPSHOT ||
               kind == SIM_EVENT_START || kind == SIM_EVENT_RESTART) {
        commits->members[event->machine].last_term = kind == SIM_EVENT_APPEND ? event->fields[1] : 0;
        commits->members[event->machine].campaign = 0;
    }
}

/* A server's entries are seen only some time after it has appended them. */
bool campaign_commits_vote_text(const struct campaign_story *timeline, const struct sim_event *vote,
                                char *out, size_t size)
{
    const struct campaign_commits *commits = timeline->commits;
    uint64_t term = vote->fields[0];
    uint64_t candidate = vote->fields[1];
    if (timeline->has_log || candidate > SIM_MEMBERS_MAX || commits->members[candidate].campaign != term) {
        return false;
    }

    uint64_t own_term = commits->members[vote->machine].last_term;
    uint64_t other_term = commits->members[candidate].last_term;
    if (other_term == 0 || other_term >= own_term) {
        return false;
    }
    (void)snprintf(out, size,
                   "votes for m%" PRIu64 " in term %" PRIu64 ", although its log ends in term %" PRIu64
                   " and m%" PRIu64 "'s in term %" PRIu64,
                   candidate, term, own_term, candidate, other_term);
    return true;
}

void campaign_commits_learn(struct campaign_story *timeline, const struct sim_event *event)
{
    struct campaign_commits *commits = timeline->commits;
    const struct sim_recorder *recorder = timeline->sink.recorder;
    learn_last_term(commits, event);
    if (event->machine > SIM_MEMBERS_MAX) {
        if (event->kind == SIM_EVENT_RETURN && timeline->judge == CHECK_DURABILITY && recorder &&
            recorder->asked) {
            learn_reply(timeline, event, recorder->asked);
        }
    } else if (event->kind == SIM_EVENT_SEND || event->kind == SIM_EVENT_RECEIVE) {
        if (event->fields[1] == RAFT_MSG_APP_RESP && recorder && recorder->message &&
            !recorder->message->reject) {
            learn_ack(commits, event);
        }
    } else if (event->kind == SIM_EVENT_APPEND ||
               (event->kind == SIM_EVENT_SNAPSHOT && event->fields[2] != 0)) {
        commits->members[event->machine].log_term = event->fields[1];
    } else if (event->kind == SIM_EVENT_APPLY) {
        learn_apply(timeline, event);
    } else if (event->kind == SIM_EVENT_COMMIT && event->fields[0] > commits->highest &&
               timeline->standing->members[event->machine].is_leader) {
        learn_commit(timeline, event);
    }
}

static void describe(const struct commit *commit, bool has_acks, char text[TEXT_MAX])
{
    size_t used = (size_t)snprintf(text, TEXT_MAX, "commits up to entry %" PRIu64 " in term %" PRIu64,
                                   commit->last, commit->term);
    if (!has_acks) {
        return;
    }
    used += (size_t)snprintf(text + used, TEXT_MAX - used, ", acknowledged by%s",
                             commit->ack_count == 0 ? " no other member" : "");
    for (uint32_t i = 0; i < commit->ack_count; i++) {
        const struct ack *ack = &commit->acks[i];
        char stale[64] = "";
        if (ack->log_term != 0 && ack->log_term < commit->term) {
            (void)snprintf(stale, sizeof stale, ", but its log ended in term %" PRIu64, ack->log_term);
        }
        used += (size_t)snprintf(text + used, TEXT_MAX - used, "%s m%" PRIu32 " (index %" PRIu64 "%s)",
                                 i > 0 ? "," : "", ack->member, ack->index, stale);
    }
}

bool campaign_commits_row(const struct campaign_story *timeline, struct campaign_event *row)
{
    const struct campaign_commits *commits = timeline->commits;
    enum check_judge checker = timeline->judge;
    bool is_loss = checker == CHECK_DURABILITY || checker == CHECK_COMMIT || checker == CHECK_COMPLETENESS ||
                   checker == CHECK_STATE_MACHINE || checker == CHECK_PERSISTED;
    const struct commit *commit =
        is_loss && commits->named.event.number > 0 ? &commits->named : &commits->overwritten;
    if (commit->event.number == 0 || commit->last == 0) {
        return false;
    }

    char text[TEXT_MAX];
    describe(commit, commits->has_acks, text);
    *row = (struct campaign_event){.time_ns = commit->event.time_ns,
                                   .number = commit->event.number,
                                   .machine = commit->event.machine,
                                   .text = sim_copy_text(text)};
    campaign_names_machine(row->machine, row->member);
    return true;
}
