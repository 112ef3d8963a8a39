/* What the trace checker of etcd's Raft reads (that project's state_trace.go and
 * tla/Traceetcdraft.tla): a line for each step of a member, with its state after it. Members are
 * called by their machine's number. A promise to oneself is never sent here, and what is sent
 * leaves at once: so Ready follows the messages of an instant. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/raft/types.h"
#include "reports/export/export_forms.h"
#include "sim/trace/event_text.h"
#include "sim/world/options.h"

#include <inttypes.h>

struct member {
    uint64_t term;
    uint64_t vote;
    uint64_t commit;
    uint64_t log;
    enum raft_role role;
    uint64_t role_term; /* In which it took this role. */
    struct raft_conf_state configuration;
};

struct state {
    struct member members[SIM_MEMBERS_MAX + 1];
    uint32_t sending; /* Who sent what came last; 0: it was no message. */
};

static uint64_t number_of(const struct campaign_names *names, uint64_t id)
{
    for (size_t i = names->id_count; i > 0; i--) {
        if (names->ids[i - 1].id == id) {
            return names->ids[i - 1].machine;
        }
    }
    return id;
}

static void put_ids(const struct raft_id_set *set, const struct campaign_names *names, FILE *out)
{
    fputc('[', out);
    for (uint32_t i = 0; i < set->count; i++) {
        fprintf(out, "%s\"%" PRIu64 "\"", i > 0 ? "," : "", number_of(names, set->ids[i]));
    }
    fputc(']', out);
}

static void begin_line(const struct state *state, const char *name, uint32_t machine,
                       const struct campaign_names *names, FILE *out)
{
    static const char *const roles[] = {[RAFT_FOLLOWER] = "Follower",
                                        [RAFT_CANDIDATE] = "Candidate",
                                        [RAFT_LEADER] = "Leader",
                                        [RAFT_PRE_CANDIDATE] = "PreCandidate"};
    const struct member *member = &state->members[machine];
    fprintf(out,
            "{\"tag\":\"trace\",\"event\":{\"name\":\"%s\",\"nid\":\"%" PRIu32
            "\",\"state\":{\"term\":%" PRIu64 ",\"vote\":\"%" PRIu64 "\",\"commit\":%" PRIu64
            "},\"role\":\"State%s\",\"log\":%" PRIu64 ",\"conf\":[",
            name, machine, member->term, number_of(names, member->vote), member->commit, roles[member->role],
            member->log);
    put_ids(&member->configuration.voters, names, out);
    fputc(',', out);
    put_ids(&member->configuration.voters_outgoing, names, out);
    fputc(']', out);
}

static void put_step(const struct state *state, const char *name, uint32_t machine,
                     const struct campaign_names *names, FILE *out)
{
    begin_line(state, name, machine, names, out);
    fputs("}}\n", out);
}

/* The checker knows no others: pre-votes, and what is asked of a leader, are none of its steps. */
static const char *name_of(const struct raft_message *message, bool is_sent)
{
    enum raft_message_type type = message->type;
    if (type == RAFT_MSG_APP || type == RAFT_MSG_HEARTBEAT || type == RAFT_MSG_SNAP) {
        return is_sent ? "SendAppendEntriesRequest" : "ReceiveAppendEntriesRequest";
    }
    if (type == RAFT_MSG_APP_RESP || type == RAFT_MSG_HEARTBEAT_RESP) {
        return is_sent ? "SendAppendEntriesResponse" : "ReceiveAppendEntriesResponse";
    }
    if (type == RAFT_MSG_VOTE) {
        return is_sent ? "SendRequestVoteRequest" : "ReceiveRequestVoteRequest";
    }
    if (type == RAFT_MSG_VOTE_RESP) {
        return is_sent ? "SendRequestVoteResponse" : "ReceiveRequestVoteResponse";
    }
    return NULL;
}

static bool put_message(const struct state *state, const struct sim_event *event,
                        const struct raft_message *message, const struct campaign_names *names, FILE *out)
{
    bool is_sent = event->kind == SIM_EVENT_SEND;
    const char *name = message ? name_of(message, is_sent) : NULL;
    if (!name) {
        return false;
    }
    bool is_snapshot = message->type == RAFT_MSG_SNAP && message->snapshot;
    begin_line(state, name, event->machine, names, out);
    fprintf(out,
            ",\"msg\":{\"type\":\"%s\",\"term\":%" PRIu64 ",\"from\":\"%" PRIu64 "\",\"to\":\"%" PRIu64
            "\",\"entries\":%" PRIu64 ",\"logTerm\":%" PRIu64 ",\"index\":%" PRIu64 ",\"commit\":%" PRIu64
            ",\"vote\":\"%" PRIu64 "\",\"reject\":%s,\"rejectHint\":%" PRIu64 "}}}\n",
            sim_message_text(message->type), message->term, is_sent ? event->machine : event->fields[0],
            is_sent ? event->fields[0] : event->machine,
            is_snapshot ? message->snapshot->index : (uint64_t)message->entry_count,
            is_snapshot ? 0 : message->log_term, is_snapshot ? 0 : message->index, message->commit,
            number_of(names, message->vote), message->reject ? "true" : "false", message->reject_hint);
    return true;
}

static void put_role(struct state *state, const struct sim_event *event, const struct campaign_names *names,
                     FILE *out)
{
    static const char *const steps[] = {[RAFT_FOLLOWER] = "BecomeFollower",
                                        [RAFT_CANDIDATE] = "BecomeCandidate",
                                        [RAFT_LEADER] = "BecomeLeader",
                                        [RAFT_PRE_CANDIDATE] = NULL};
    struct member *member = &state->members[event->machine];
    bool is_news = member->role != event->fields[0] || member->role_term != event->fields[1];
    member->role = (enum raft_role)event->fields[0];
    member->term = event->fields[1];
    member->role_term = event->fields[1];
    if (is_news && steps[member->role]) { /* To learn who leads is no step. */
        put_step(state, steps[member->role], event->machine, names, out);
    }
}

static void put_configuration(struct state *state, const struct sim_event *event,
                              const struct raft_conf_state *configuration, const struct campaign_names *names,
                              FILE *out)
{
    if (configuration) {
        state->members[event->machine].configuration = *configuration;
    }
    begin_line(state, "ApplyConfChange", event->machine, names, out);
    fputs(",\"prop\":{\"cc\":{\"newconf\":", out);
    put_ids(&state->members[event->machine].configuration.voters, names, out);
    fputs("}}}}\n", out);
}

/* What the log and its commit became. */
static void follow_log(struct state *state, const struct sim_event *event, const struct campaign_names *names,
                       FILE *out)
{
    struct member *member = &state->members[event->machine];
    if (event->kind == SIM_EVENT_APPEND) {
        member->log = event->fields[0];
    } else if (event->kind == SIM_EVENT_TRUNCATE) {
        member->log = event->fields[0] - 1;
    } else if (event->kind == SIM_EVENT_COMMIT) {
        member->commit = event->fields[0];
    } else if (event->kind == SIM_EVENT_SNAPSHOT && event->fields[2] != 0) {
        member->log = event->fields[0];
        member->commit = event->fields[0];
    }
    bool is_step = event->kind == SIM_EVENT_APPEND || event->kind == SIM_EVENT_COMMIT;
    if (is_step && member->role == RAFT_LEADER) {
        put_step(state, event->kind == SIM_EVENT_APPEND ? "Replicate" : "Commit", event->machine, names, out);
    }
}

static void put_event(void *context, const struct sim_event *event, const struct sim_recorder *recorder,
                      const struct campaign_names *names, FILE *out)
{
    struct state *state = context;
    bool is_message = event->kind == SIM_EVENT_SEND || event->kind == SIM_EVENT_RECEIVE;
    if (state->sending != 0 && (event->kind != SIM_EVENT_SEND || event->machine != state->sending)) {
        put_step(state, "Ready", state->sending, names, out);
        state->sending = 0;
    }
    if (event->machine == 0 || event->machine > SIM_MEMBERS_MAX) {
        return;
    }
    if (event->kind == SIM_EVENT_START || event->kind == SIM_EVENT_RESTART) {
        state->members[event->machine].role = RAFT_FOLLOWER;
        put_step(state, "InitState", event->machine, names, out);
    } else if (event->kind == SIM_EVENT_ROLE) {
        put_role(state, event, names, out);
    } else if (event->kind == SIM_EVENT_VOTE) {
        state->members[event->machine].term = event->fields[0];
        state->members[event->machine].vote = event->fields[1];
    } else if (event->kind == SIM_EVENT_CONFIGURATION) {
        put_configuration(state, event, recorder ? recorder->configuration : NULL, names, out);
    } else if (!is_message) {
        follow_log(state, event, names, out);
    } else if (put_message(state, event, recorder ? recorder->message : NULL, names, out) &&
               event->kind == SIM_EVENT_SEND) {
        state->sending = event->machine;
    }
}

const struct report_form report_form_raft = {.end = ".ndjson",
                                             .needs_names = true,
                                             .state_size = sizeof(struct state),
                                             .event = put_event};
