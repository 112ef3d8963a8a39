/* Maps a run to the actions of etcd's TLA+ specification (tla/Traceetcdraft.tla in etcd-io/raft).
 * The specification differs from what the simulator records:
 *
 *   - It logs a request when it is created, not when it leaves. A request therefore moves back to
 *     the sender's latest state that could have created it.
 *   - A node sends votes and acknowledgements to itself. They are added where they are first needed.
 *   - It has no PreVote. A pre-candidate is a follower, and a term learnt from a pre-vote appears
 *     with the next exported message.
 *   - It handles every message. One that the receiver ignored is exported as lost.
 *
 * At the first step that it cannot express, the trace ends with a warning. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/export/export.h"
#include "reports/export/raft_trace.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/text.h"
#include "sim/world/options.h"

#include <stdlib.h>
#include <string.h>

enum { NODES = REPORT_RAFT_NODES };

/* A node's state after the line at `position`. */
struct moment {
    size_t position;
    struct report_raft_state state;
    uint64_t match[NODES];
};

struct node {
    uint64_t id;
    struct moment now;     /* As the specification sees it. */
    struct moment durable; /* At its last Ready. */
    struct moment *past;   /* As candidate or leader. */
    size_t past_count;
    uint64_t term;           /* The real one; now.state.term lags after a message that is not exported. */
    uint64_t commit;         /* The real one; lags after a restart, because it is not synced. */
    uint64_t *terms;         /* Of its entries, by index. */
    uint64_t pending_change; /* The index of its unapplied membership change. */
    uint64_t asked[NODES];   /* The term of the last exported vote request from each candidate. */
    struct report_raft_message held;   /* Received; exported only if it has an effect. */
    struct report_raft_message *inbox; /* In flight to it. */
    size_t inbox_count;
    bool has_started;
    bool is_running;
};

/* A membership entry and the configuration that it leads to. */
struct change {
    uint64_t index;
    uint64_t term;
    uint64_t voters;
    uint64_t learners;
};

struct state {
    struct report_raft_trace trace;
    struct node nodes[NODES];
    uint32_t node_at[SIM_MEMBERS_MAX + 1]; /* By machine. */
    struct change *changes;
    size_t change_count;
    const struct campaign_names *names;
    uint64_t cluster_id;
    uint64_t time_ns;
    uint64_t starts;
    char warning[240]; /* Why the trace ended early; "" if it did not. */
};

static uint64_t least(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

static uint64_t most(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

static void unsupported(struct state *state, const char *what)
{
    char time[32];
    campaign_text_time(state->time_ns, time);
    if (state->warning[0] == '\0') {
        (void)snprintf(state->warning, sizeof state->warning,
                       "the trace ends at %s: etcd's specification does not model %s", time, what);
    }
}

/* A member has its machine's number. Later members on the same machine get spare numbers. */
static uint32_t node_of(struct state *state, uint64_t id)
{
    uint32_t number = 0;
    for (uint32_t i = 0; i < NODES; i++) {
        if (state->nodes[i].id == id) {
            return i;
        }
        number = state->nodes[i].id == 0 ? i : number;
    }
    for (size_t i = 0; i < state->names->id_count; i++) {
        uint64_t machine = state->names->ids[i].machine;
        if (state->names->ids[i].id == id && machine < NODES && state->nodes[machine].id == 0) {
            number = (uint32_t)machine;
        }
    }
    if (number == 0) {
        unsupported(state, "this many members");
    } else {
        state->nodes[number].id = id;
    }
    return number;
}

static uint64_t set_of(struct state *state, const struct raft_id_set *ids)
{
    uint64_t set = 0;
    for (uint32_t i = 0; i < ids->count; i++) {
        set |= UINT64_C(1) << node_of(state, ids->ids[i]);
    }
    return set;
}

/* --- lines --- */

static void put_at(struct state *state, struct node *node, const struct moment *moment,
                   struct report_raft_line line)
{
    if (state->warning[0] != '\0') {
        return;
    }
    if (moment == &node->now) {
        node->now.position = state->trace.count;
    }
    line.node = (uint32_t)(node - state->nodes);
    line.state = moment->state;
    line.position = moment->position;
    line.time_ns = state->time_ns;
    report_raft_trace_add(&state->trace, line);
}

static void put_ready(struct state *state, struct node *node, const struct moment *moment)
{
    put_at(state, node, moment, (struct report_raft_line){.name = "Ready"});
    if (moment->position >= node->durable.position) {
        node->durable = *moment;
    }
}

static void remember(struct node *node)
{
    if (node->now.state.role != RAFT_FOLLOWER) {
        node->past = campaign_grow(node->past, node->past_count, sizeof node->past[0]);
        node->past[node->past_count++] = node->now;
    }
}

static void put_step(struct state *state, struct node *node, const char *name)
{
    put_at(state, node, &node->now, (struct report_raft_line){.name = name});
    remember(node);
}

/* --- messages --- */

static bool is_request(const struct report_raft_message *message)
{
    return message->type == RAFT_MSG_APP || message->type == RAFT_MSG_HEARTBEAT ||
           message->type == RAFT_MSG_VOTE;
}

static bool could_create(const struct moment *moment, const struct report_raft_message *message)
{
    const struct report_raft_state *own = &moment->state;
    uint64_t last = message->index + message->entries;
    bool is_vote = message->type == RAFT_MSG_VOTE || message->type == RAFT_MSG_VOTE_RESP;
    if (own->term != message->term || own->role != (is_vote ? RAFT_CANDIDATE : RAFT_LEADER)) {
        return false;
    }
    if (message->from == message->to) {
        return is_vote || own->log == message->index;
    }
    if (((own->voters | own->learners) >> message->to & 1) == 0) {
        return false;
    }
    if (message->type == RAFT_MSG_HEARTBEAT) {
        return message->commit == least(own->commit, moment->match[message->to]);
    }
    return is_vote || (message->commit == least(own->commit, last) && last <= own->log &&
                       message->index >= moment->match[message->to]);
}

/* A message that fits no state of its sender stays where it was sent, so validation rejects it. */
static void put_send(struct state *state, const struct report_raft_message *message)
{
    struct node *node = &state->nodes[message->from];
    const struct moment *moment = &node->now;
    if (is_request(message) || message->from == message->to) {
        for (size_t i = node->past_count; i > 0 && !could_create(moment, message); i--) {
            moment = &node->past[i - 1];
        }
        moment = could_create(moment, message) ? moment : &node->now;
    }
    put_at(state, node, moment,
           (struct report_raft_line){.name = report_raft_message_event(message->type, true),
                                     .message = *message});
    put_ready(state, node, moment);
    struct node *to = &state->nodes[message->to];
    to->inbox = campaign_grow(to->inbox, to->inbox_count, sizeof *message);
    to->inbox[to->inbox_count++] = *message;
}

static bool take_from_inbox(struct node *node, const struct report_raft_message *message)
{
    for (size_t i = node->inbox_count; i-- > 0;) {
        const struct report_raft_message *sent = &node->inbox[i];
        if (sent->type == message->type && sent->from == message->from && sent->term == message->term &&
            sent->index == message->index && sent->entries == message->entries &&
            sent->commit == message->commit && sent->reject == message->reject) {
            node->inbox[i] = node->inbox[--node->inbox_count];
            return true;
        }
    }
    return false;
}

static void put_receive(struct state *state, const struct report_raft_message *message)
{
    struct node *node = &state->nodes[message->to];
    struct report_raft_state *own = &node->now.state;
    while (!take_from_inbox(node, message)) {
        if (!is_request(message)) {
            return;
        }
        put_send(state, message); /* The network duplicated it. */
    }
    if (message->type == RAFT_MSG_APP && message->index < own->commit && node->commit < own->commit) {
        unsupported(state, "a commit index that a restart lowered");
    }
    put_at(state, node, &node->now,
           (struct report_raft_line){.name = report_raft_message_event(message->type, false),
                                     .message = *message});
    bool is_from_leader = is_request(message) && message->type != RAFT_MSG_VOTE;
    if (message->term > own->term || (is_from_leader && own->role == RAFT_CANDIDATE)) {
        own->vote = message->term > own->term ? 0 : own->vote;
        own->term = message->term;
        own->role = RAFT_FOLLOWER;
        put_step(state, node, "BecomeFollower");
    }
    if (message->type == RAFT_MSG_VOTE) {
        node->asked[message->from] = message->term;
    } else if (message->type == RAFT_MSG_APP_RESP && !message->reject) {
        node->now.match[message->from] = most(node->now.match[message->from], message->index);
        remember(node);
    }
}

static void put_to_self(struct state *state, struct node *node, enum raft_message_type type, uint64_t index)
{
    uint32_t number = (uint32_t)(node - state->nodes);
    struct report_raft_message message = {
        .type = type, .from = number, .to = number, .term = node->term, .index = index};
    put_send(state, &message);
    put_receive(state, &message);
}

static void on_message(struct state *state, struct node *node, const struct raft_message *raft, bool is_sent)
{
    struct report_raft_message message = {.type = raft->type,
                                          .from = node_of(state, raft->from),
                                          .reject = raft->reject,
                                          .term = raft->term,
                                          .entries = raft->entry_count,
                                          .log_term = raft->log_term,
                                          .index = raft->index,
                                          .commit = raft->commit,
                                          .reject_hint = raft->reject_hint};
    message.to = node_of(state, raft->to);
    node->held.from = 0;
    if (message.type == RAFT_MSG_APP) {
        message.commit = least(message.commit, message.index + message.entries);
    }
    /* This response only tells a stale leader the current term. */
    bool is_term_notice = message.type == RAFT_MSG_APP_RESP && message.index == 0 && !message.reject;
    if (!report_raft_message_event(message.type, is_sent) || is_term_notice ||
        node != &state->nodes[is_sent ? message.from : message.to]) {
        return;
    }
    if (is_sent) {
        if (message.type != RAFT_MSG_VOTE_RESP || !message.reject ||
            node->asked[message.to] == message.term) {
            put_send(state, &message);
        }
    } else if (message.term > node->term ||
               (message.type == RAFT_MSG_VOTE &&
                (node->now.state.vote == 0 || node->now.state.term < message.term))) {
        node->held = message; /* A follower with a live leader ignores or rejects vote requests. */
    } else if (message.term == node->term) {
        put_receive(state, &message);
    }
}

/* --- elections --- */

static void on_vote(struct state *state, struct node *node, uint64_t term, uint64_t id)
{
    uint32_t vote = node_of(state, id);
    if (node->held.from != 0 && node->held.term == term && id != node->id) {
        put_receive(state, &node->held);
    }
    node->held.from = 0;
    node->term = term;
    if (node->now.state.term == term) {
        node->now.state.vote = vote;
    }
}

static void on_role(struct state *state, struct node *node, enum raft_role role)
{
    struct report_raft_state *own = &node->now.state;
    uint32_t number = (uint32_t)(node - state->nodes);
    if (role == RAFT_CANDIDATE) {
        while (own->term < node->term) {
            own->term++;
            own->role = role;
            own->vote = number;
            put_step(state, node, "BecomeCandidate");
        }
    } else if (role == RAFT_LEADER && own->role != role) {
        if (node->commit < own->commit) {
            unsupported(state, "a commit index that a restart lowered");
        }
        put_to_self(state, node, RAFT_MSG_VOTE_RESP, 0);
        own->role = role;
        memset(node->now.match, 0, sizeof node->now.match);
        node->now.match[number] = own->log;
        put_step(state, node, "BecomeLeader");
    } else if (role != RAFT_LEADER && own->role != RAFT_FOLLOWER) {
        own->role = RAFT_FOLLOWER;
        put_step(state, node, "BecomeFollower");
    }
}

/* --- the log --- */

static void add_change(struct state *state, struct change change)
{
    state->changes = campaign_grow(state->changes, state->change_count, sizeof change);
    state->changes[state->change_count++] = change;
}

static void put_change(struct state *state, struct node *node, const struct raft_conf_change *proposed)
{
    const struct report_raft_state *own = &node->now.state;
    struct change change = {own->log, own->term, own->voters, own->learners};
    struct report_raft_line line = {.name = "ChangeConf", .subject = node_of(state, proposed->changes[0].id)};
    uint64_t bit = UINT64_C(1) << line.subject;
    if (proposed->changes[0].type == RAFT_ADD_NODE) {
        line.action = "AddNewServer";
        change.voters |= bit;
    } else if (proposed->changes[0].type == RAFT_ADD_LEARNER_NODE) {
        line.action = "AddLearner";
        change.learners |= bit & ~own->voters;
    } else {
        line.action = "RemoveServer";
        change.voters &= ~bit;
        change.learners &= ~bit;
    }
    if (node->pending_change != 0 || (change.voters == own->voters && change.learners == own->learners)) {
        unsupported(state, "a membership change that was rejected or interrupted");
    }
    node->pending_change = own->log;
    add_change(state, change);
    put_at(state, node, &node->now, line);
    remember(node);
}

static void append(struct node *node, uint64_t index, uint64_t term)
{
    node->terms = sim_resize(node->terms, (index + 1) * sizeof term);
    node->terms[0] = 0;
    node->terms[index] = term;
    node->now.state.log = index;
}

static void on_append(struct state *state, struct node *node, const struct raft_entry *entry)
{
    struct raft_conf_change change = {0};
    struct base_bytes data = {.data = entry->data, .size = entry->size};
    append(node, entry->index, entry->term);
    if (node->now.state.role != RAFT_LEADER) {
        return;
    }
    bool is_change =
        entry->type != RAFT_ENTRY_NORMAL && raft_conf_change_decode(entry->type, data, &change) == RAFT_OK;
    if (is_change && (change.change_count != 1 || change.transition != RAFT_TRANSITION_AUTO)) {
        unsupported(state, "joint consensus");
    } else if (is_change && change.changes[0].type != RAFT_UPDATE_NODE) {
        put_change(state, node, &change);
    } else {
        put_step(state, node, "Replicate");
    }
}

static void on_commit(struct state *state, struct node *node, uint64_t index)
{
    bool is_leader = node->now.state.role == RAFT_LEADER;
    if (is_leader) {
        put_to_self(state, node, RAFT_MSG_APP_RESP, index);
    }
    node->commit = index;
    node->now.state.commit = most(node->now.state.commit, index);
    if (is_leader) {
        put_step(state, node, "Commit");
    }
}

/* The specification applies only the latest committed change; a restarted member replays them all. */
static void on_configuration(struct state *state, struct node *node, const struct raft_conf_state *observed)
{
    struct report_raft_state *own = &node->now.state;
    uint64_t voters = set_of(state, &observed->voters);
    uint64_t learners = set_of(state, &observed->learners);
    if (!node->has_started) {
        own->voters = voters;
        own->learners = learners;
        return;
    }
    const struct change *latest = NULL;
    for (size_t i = 0; i < state->change_count; i++) {
        const struct change *change = &state->changes[i];
        if (change->index <= least(own->commit, own->log) && node->terms[change->index] == change->term) {
            latest = change;
        }
    }
    if (latest && latest->voters == voters && (latest->learners & ~voters) == learners &&
        (own->voters != voters || own->learners != latest->learners)) {
        own->voters = voters;
        own->learners = latest->learners;
        if (own->role == RAFT_LEADER && node->pending_change >= latest->index) {
            node->pending_change = 0;
        }
        put_step(state, node, "ApplyConfChange");
    }
}

/* --- starts --- */

static void bootstrap(struct state *state, struct node *node, const struct sim_recovered *recovered)
{
    struct report_raft_state *own = &node->now.state;
    if (own->learners != 0 || own->log != recovered->last_index || recovered->term > 1) {
        unsupported(state, "a cluster that starts with learners or with existing data");
    }
    if (state->change_count == 0 && own->log > 0) {
        add_change(state, (struct change){.index = own->log, .term = 1, .voters = own->voters});
    }
    own->term = recovered->term;
    put_step(state, node, "InitState");
    put_step(state, node, "ApplyConfChange");
    node->durable = node->now;
    node->has_started = state->warning[0] == '\0';
}

static bool matches(struct state *state, const struct report_raft_state *own,
                    const struct sim_recovered *recovered)
{
    bool has_vote = own->term == recovered->term ? own->vote == node_of(state, recovered->vote)
                                                 : own->term < recovered->term && recovered->vote == 0;
    return has_vote && own->log == recovered->last_index && own->commit >= recovered->commit;
}

static void on_started(struct state *state, struct node *node, const struct sim_recovered *recovered)
{
    node->is_running = true;
    node->term = recovered->term;
    node->commit = recovered->commit;
    node->pending_change = 0;
    node->held.from = 0;
    if (!node->has_started) {
        bootstrap(state, node, recovered);
        return;
    }
    if (!matches(state, &node->durable.state, recovered) || node->now.state.log < recovered->last_index) {
        if (!matches(state, &node->now.state, recovered)) {
            unsupported(state, "a restart from partly persisted or lost state");
        }
        put_ready(state, node, &node->now);
    }
    node->now.state = node->durable.state;
    node->now.state.role = RAFT_FOLLOWER;
    put_step(state, node, "InitState");
}

/* --- events --- */

static void on_raft_event(struct state *state, struct node *node, const struct sim_event *event,
                          const struct sim_recorder *recorder)
{
    enum sim_event_kind kind = event->kind;
    if (kind == SIM_EVENT_APPEND) {
        on_append(state, node, recorder->entry);
    } else if (kind == SIM_EVENT_COMMIT) {
        on_commit(state, node, event->fields[0]);
    } else if (kind == SIM_EVENT_CONFIGURATION) {
        on_configuration(state, node, recorder->configuration);
    } else if (!node->is_running) {
        return;
    } else if (kind == SIM_EVENT_TRUNCATE) {
        node->now.state.log = event->fields[0] - 1;
    } else if (kind == SIM_EVENT_VOTE) {
        on_vote(state, node, event->fields[0], event->fields[1]);
    } else if (kind == SIM_EVENT_ROLE) {
        on_role(state, node, (enum raft_role)event->fields[0]);
    } else if ((kind == SIM_EVENT_RECEIVE && recorder->message->type == RAFT_MSG_SNAP) ||
               (kind == SIM_EVENT_SNAPSHOT && event->fields[0] > node->now.state.commit)) {
        unsupported(state, "the installation of a snapshot");
    } else if (kind == SIM_EVENT_SEND || kind == SIM_EVENT_RECEIVE) {
        on_message(state, node, recorder->message, kind == SIM_EVENT_SEND);
    }
}

static void put_event(void *context, const struct sim_event *event, const struct sim_recorder *recorder,
                      const struct campaign_names *names, FILE *out)
{
    struct state *state = context;
    (void)out;
    if (state->warning[0] != '\0') {
        return;
    }
    state->names = names;
    state->time_ns = event->time_ns;
    if (recorder->recovered.count != state->starts) {
        state->starts = recorder->recovered.count;
        on_started(state, &state->nodes[state->node_at[recorder->recovered.machine]], &recorder->recovered);
    }
    if (event->machine == 0 || event->machine > SIM_MEMBERS_MAX) {
        return;
    }
    struct node *node = &state->nodes[state->node_at[event->machine]];
    if (event->kind == SIM_EVENT_IDENTITY) {
        if (state->cluster_id != 0 && state->cluster_id != event->fields[0]) {
            unsupported(state, "a second cluster");
        }
        state->cluster_id = event->fields[0];
        state->node_at[event->machine] = node_of(state, event->fields[1]);
    } else if (event->kind == SIM_EVENT_RESTART) {
        node->is_running = false;
    } else if (node->id != 0 && (node->is_running || !node->has_started)) {
        on_raft_event(state, node, event, recorder);
    }
}

static const char *finish(void *context, FILE *out)
{
    struct state *state = context;
    if (state->trace.count == 0) {
        unsupported(state, "a system whose Raft state is not visible");
    }
    /* The specification takes each node's initial state from a line, even if the node never ran. */
    for (uint32_t i = 1; i < NODES && state->trace.count > 0; i++) {
        struct report_raft_line line = state->trace.lines[0];
        line.node = i;
        if ((line.state.voters >> i & 1) == 0) {
            line.state = (struct report_raft_state){.role = RAFT_FOLLOWER};
        }
        if (state->nodes[i].id != 0 && !state->nodes[i].has_started) {
            report_raft_trace_add(&state->trace, line);
        }
    }
    const char *warning = state->warning[0] != '\0' ? state->warning : NULL;
    report_raft_trace_write(&state->trace, warning, out);
    return warning;
}

static void release(void *context)
{
    struct state *state = context;
    for (size_t i = 0; i < NODES; i++) {
        free(state->nodes[i].past);
        free(state->nodes[i].terms);
        free(state->nodes[i].inbox);
    }
    free(state->changes);
    free(state->trace.lines);
}

const struct report_form report_form_raft = {.end = ".ndjson",
                                             .needs_names = true,
                                             .state_size = sizeof(struct state),
                                             .event = put_event,
                                             .finish = finish,
                                             .release = release};
