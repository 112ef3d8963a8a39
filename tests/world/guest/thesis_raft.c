/* A Raft that makes the legal choices etcd does not: configurations take effect when appended, removed
 * members are never told, a leader steps down as it commits its own removal, and a sole voter stores no
 * vote. --core-options enables one bug. -DUNREPORTED omits `configuration`.
 * SPDX-License-Identifier: Apache-2.0 */
#include <faultline/core.h>
#include <stdlib.h>
#include <string.h>

enum { COMMAND, NOOP, CONFIG };
enum { VOTE, VOTE_RESULT, APPEND, APPEND_RESULT, SNAPSHOT };
enum { MACHINES = 32, READS = 1024 };
static const char *const labels[] = {"vote", "vote_result", "append", "append_result", "snapshot"};

/* Indexed by machine, which is the id modulo 64. */
struct config {
    uint16_t ids[MACHINES];
    bool votes[MACHINES];
};

struct message {
    uint64_t type, term, yes, commit, index, index_term, entry_term, entry_kind, serial;
    struct config config;
};

static struct fl_host host;
static struct fl_start options;
static char bug[40];
static uint64_t self, term, vote, leader, commit, last, deadline, heard_ns, config_index, serial;
static enum fl_role role;
static struct config config, snapshot_config;
static struct fl_snapshot snapshot;
static struct slot {
    struct fl_entry entry;
    uint64_t request;
} * slots;
static uint64_t capacity;
static uint64_t granted[MACHINES], next[MACHINES], match[MACHINES], acked[MACHINES], in_flight[MACHINES];
static struct read {
    uint64_t request, serial;
} * reads;
static size_t read_count;

static bool has_bug(const char *name)
{
    return strcmp(bug, name) == 0;
}

static struct fl_bytes copy(struct fl_bytes bytes)
{
    return (struct fl_bytes){bytes.size ? memcpy(malloc(bytes.size), bytes.data, bytes.size) : NULL,
                             bytes.size};
}

static void push(struct fl_entry entry)
{
    if (entry.index >= capacity) {
        capacity = 2 * entry.index + 1;
        slots = realloc(slots, capacity * sizeof *slots);
    }
    entry.bytes = copy(entry.bytes);
    last = entry.index;
    slots[last] = (struct slot){entry, 0};
}

static uint64_t config_at(uint64_t index, struct config *out)
{
    while (index > snapshot.index && slots[index].entry.kind != CONFIG)
        index--;
    *out = index > snapshot.index ? *(const struct config *)slots[index].entry.bytes.data : snapshot_config;
    return index > snapshot.index ? index : 0;
}

static void append(struct fl_entry entry)
{
    push(entry);
    host.append(host.context, &entry, 1, NULL);
    if (entry.kind == CONFIG)
        config_index = config_at(last, &config);
}

static bool is_voter(const struct config *in)
{
    return in->ids[self] == options.id && in->votes[self];
}

static bool has_quorum(const uint64_t *values, uint64_t least, bool is_read)
{
    unsigned voters = 0, count = 0;
    for (unsigned m = 1; m < MACHINES; m++) {
        bool counts = config.votes[m] || (config.ids[m] && has_bug("learner-counted")) ||
                      (m == self && has_bug("removed-leader-counted"));
        voters += config.votes[m];
        count += counts && (m == self || values[m] >= least);
    }
    if (is_read && has_bug("even-read-quorum"))
        return count >= (voters - 1) / 2 + voters % 2;
    return count > voters / 2;
}

static void send(uint64_t to, struct message message, struct fl_bytes payload)
{
    char *bytes = malloc(sizeof message + payload.size);
    message.term = term;
    memcpy(bytes, &message, sizeof message);
    if (payload.size > 0)
        memcpy(bytes + sizeof message, payload.data, payload.size);
    host.send(host.context, to, (struct fl_bytes){bytes, sizeof message + payload.size}, labels[message.type],
              term, message.index, NULL);
    free(bytes);
}

static void persist(uint64_t new_term, uint64_t new_vote)
{
    term = new_term;
    vote = new_vote;
    host.set_vote(host.context, term, vote, 0, NULL);
}

static void postpone_election(void)
{
    deadline = host.now(host.context) + options.election_ns + host.random(host.context) % options.election_ns;
}

static void answer(uint64_t *request, enum fl_status status)
{
    if (*request != 0)
        host.answer(host.context, *request, status);
    *request = 0;
}

static void step_down(void)
{
    role = FL_FOLLOWER;
    leader = 0;
    for (uint64_t i = commit + 1; i <= last; i++)
        answer(&slots[i].request, FL_LOST);
    while (read_count > 0)
        answer(&reads[--read_count].request, FL_REFUSED);
}

static void set_snapshot(uint64_t index, uint64_t index_term, struct fl_bytes state)
{
    free((void *)snapshot.state.data);
    snapshot =
        (struct fl_snapshot){index, index_term, {&snapshot_config, sizeof snapshot_config}, copy(state)};
}

static void commit_to(uint64_t index)
{
    while (commit < index) {
        if (slots[++commit].entry.kind == COMMAND)
            host.apply(host.context, &slots[commit].entry);
        answer(&slots[commit].request, FL_OK);
    }
    if (commit - snapshot.index >= options.snapshot_entries) {
        config_at(commit, &snapshot_config);
        set_snapshot(commit, slots[commit].entry.term, host.take(host.context));
        host.save(host.context, &snapshot, commit + 1, NULL);
    }
}

static void send_next(unsigned m)
{
    in_flight[m] = ++serial;
    struct message message = {.type = APPEND, .commit = commit, .index = next[m] - 1, .serial = serial};
    struct fl_bytes payload = {0};
    if (message.index < snapshot.index) {
        message.type = SNAPSHOT;
        message.index = snapshot.index;
        message.config = snapshot_config;
        payload = snapshot.state;
    } else if (next[m] <= last) {
        message.entry_term = slots[next[m]].entry.term;
        message.entry_kind = slots[next[m]].entry.kind;
        payload = slots[next[m]].entry.bytes;
    }
    message.index_term = slots[message.index].entry.term;
    send(config.ids[m], message, payload);
}

static void replicate(bool is_heartbeat)
{
    uint64_t index = commit;
    while (index < last && has_quorum(match, index + 1, false))
        index++;
    if (slots[index].entry.term == term) {
        commit_to(index);
        while (read_count > 0 && has_quorum(acked, reads[0].serial, true)) {
            answer(&reads[0].request, FL_OK);
            memmove(reads, reads + 1, --read_count * sizeof *reads);
        }
    }
    for (unsigned m = 1; m < MACHINES; m++) {
        bool has_work = next[m] <= last || (read_count > 0 && acked[m] < reads[read_count - 1].serial);
        if (config.ids[m] && m != self && (is_heartbeat || (has_work && !in_flight[m])))
            send_next(m);
    }
    if (!is_voter(&config) && commit >= config_index)
        step_down();
}

static void extend(uint32_t kind, uint64_t request, struct fl_bytes bytes)
{
    append((struct fl_entry){last + 1, term, kind, bytes});
    slots[last].request = request;
    replicate(false);
}

static void reset_peer(uint64_t m)
{
    next[m] = last + 1;
    match[m] = acked[m] = in_flight[m] = 0;
}

static void count_votes(void)
{
    if (role != FL_CANDIDATE || !has_quorum(granted, term, false))
        return;
    role = FL_LEADER;
    leader = options.id;
    for (unsigned m = 1; m < MACHINES; m++)
        reset_peer(m);
    extend(NOOP, 0, (struct fl_bytes){0});
}

static void campaign(void)
{
    persist(term + 1, has_quorum(granted, term + 1, false) ? 0 : options.id);
    role = FL_CANDIDATE;
    leader = 0;
    postpone_election();
    for (unsigned m = 1; m < MACHINES; m++) {
        if (config.votes[m] && m != self)
            send(config.ids[m],
                 (struct message){.type = VOTE, .index = last, .index_term = slots[last].entry.term},
                 (struct fl_bytes){0});
    }
    count_votes();
}

static bool has(uint64_t index, uint64_t index_term)
{
    return index <= commit || (index <= last && slots[index].entry.term == index_term);
}

static void install(const struct message *message, struct fl_bytes state)
{
    config = snapshot_config = message->config;
    config_index = 0;
    set_snapshot(message->index, message->index_term, state);
    push((struct fl_entry){.index = snapshot.index, .term = snapshot.term});
    commit = last;
    host.save(host.context, &snapshot, UINT64_MAX, NULL);
    host.restore(host.context, &snapshot);
    if (has_bug("snapshot-clears-vote"))
        persist(term, 0);
}

static struct message on_append(const struct message *message, struct fl_bytes payload)
{
    struct message result = {.type = APPEND_RESULT, .index = commit, .serial = message->serial};
    if (message->type == SNAPSHOT && !has(message->index, message->index_term))
        install(message, payload);
    if (!has(message->index, message->index_term)) {
        result.index = message->index > last ? last : message->index - 1;
        return result;
    }
    result.yes = true;
    result.index = message->index + (message->entry_term != 0);
    if (message->entry_term != 0 && !has(result.index, message->entry_term)) {
        if (result.index <= last) {
            host.truncate(host.context, result.index, NULL);
            config_index = config_at(message->index, &config);
        }
        append((struct fl_entry){result.index, message->entry_term, (uint32_t)message->entry_kind, payload});
    }
    commit_to(message->commit < result.index ? message->commit : result.index);
    return result;
}

static void on_append_result(uint64_t m, const struct message *message)
{
    if (message->serial > acked[m])
        acked[m] = message->serial;
    if (message->yes && message->index > match[m])
        match[m] = message->index;
    next[m] = (message->index > match[m] ? message->index : match[m]) + 1;
    if (message->serial == in_flight[m])
        in_flight[m] = 0;
    replicate(false);
}

static void on_vote(uint64_t from, const struct message *message)
{
    uint64_t last_term = slots[last].entry.term;
    bool is_current =
        message->index_term > last_term || (message->index_term == last_term && message->index >= last);
    bool yes = message->term == term && is_current && (vote == 0 || vote == from);
    if (yes) {
        persist(term, from);
        postpone_election();
    }
    send(from, (struct message){.type = VOTE_RESULT, .yes = yes}, (struct fl_bytes){0});
}

static void receive(void *node, uint64_t from, struct fl_bytes bytes)
{
    struct message message;
    memcpy(&message, bytes.data, sizeof message);
    struct fl_bytes payload = {(const char *)bytes.data + sizeof message, bytes.size - sizeof message};
    bool has_leader =
        role == FL_LEADER || (leader && host.now(host.context) < heard_ns + options.election_ns);
    (void)node;
    if (message.type == VOTE && has_leader)
        return; /* It may come from a removed member. */
    if (message.term > term) {
        persist(message.term, 0);
        step_down();
    }
    if (message.type == VOTE) {
        on_vote(from, &message);
    } else if (message.type == APPEND || message.type == SNAPSHOT) {
        struct message result = {.type = VOTE_RESULT}; /* Tells a deposed leader the term. */
        if (message.term == term) {
            role = FL_FOLLOWER;
            leader = from;
            heard_ns = host.now(host.context);
            postpone_election();
            result = on_append(&message, payload);
        }
        send(from, result, (struct fl_bytes){0});
    } else if (message.term < term || config.ids[from % 64] != from) {
        return;
    } else if (message.type == VOTE_RESULT && message.yes) {
        granted[from % 64] = term;
        count_votes();
    } else if (message.type == APPEND_RESULT && role == FL_LEADER) {
        on_append_result(from % 64, &message);
    }
}

static void on_tick(struct fl_done *done, enum fl_status status)
{
    (void)status;
    host.after(host.context, options.heartbeat_ns, done);
    if (role == FL_LEADER) {
        replicate(true);
    } else if (host.now(host.context) >= deadline) {
        struct config committed; /* Until its removal commits, a member may be the only one that can win. */
        config_at(commit, &committed);
        if (is_voter(&config) || is_voter(&committed))
            campaign();
    }
}

static void *start(const struct fl_host *given, const struct fl_start *start)
{
    static struct fl_done tick = {on_tick};
    host = *given;
    options = *start;
    strncpy(bug, start->options, sizeof bug - 1);
    self = start->id % 64;
    term = start->term;
    vote = start->vote;
    reads = malloc(READS * sizeof *reads);
    for (size_t i = 0; i < start->peer_count; i++) {
        snapshot_config.ids[start->peers[i]] = (uint16_t)start->peers[i];
        snapshot_config.votes[start->peers[i]] = true;
    }
    if (start->snapshot) {
        memcpy(&snapshot_config, start->snapshot->own.data, sizeof snapshot_config);
        set_snapshot(start->snapshot->index, start->snapshot->term, start->snapshot->state);
        host.restore(host.context, &snapshot);
    }
    push((struct fl_entry){.index = snapshot.index, .term = snapshot.term});
    commit = last;
    for (size_t i = 0; i < start->entry_count; i++)
        push(start->entries[i]);
    config_index = config_at(last, &config);
    postpone_election();
    host.after(host.context, host.random(host.context) % start->heartbeat_ns, &tick);
    return &host;
}

static void propose(void *node, uint64_t request, struct fl_bytes command)
{
    (void)node;
    if (role == FL_LEADER)
        extend(COMMAND, request, command);
    else
        answer(&request, FL_REFUSED);
}

static void read_index(void *node, uint64_t request)
{
    (void)node;
    if (role != FL_LEADER || read_count == READS) {
        answer(&request, FL_REFUSED);
        return;
    }
    reads[read_count++] = (struct read){request, serial + 1};
    replicate(false);
}

static void change(void *node, uint64_t request, uint64_t id, enum fl_role wanted)
{
    bool is_busy = config_index > commit && !(wanted == FL_REMOVED && has_bug("concurrent-removals"));
    (void)node;
    if (role != FL_LEADER || slots[commit].entry.term != term || is_busy || id % 64 >= MACHINES) {
        answer(&request, FL_REFUSED);
        return;
    }
    struct config changed = config;
    if (changed.ids[id % 64] != id)
        reset_peer(id % 64);
    changed.ids[id % 64] = wanted == FL_REMOVED ? 0 : (uint16_t)id;
    changed.votes[id % 64] = wanted == FL_FOLLOWER;
    extend(CONFIG, request, (struct fl_bytes){&changed, sizeof changed});
}

static void state(const void *node, struct fl_state *out)
{
    (void)node;
    *out = (struct fl_state){role, term, vote, leader, last, last, commit, commit};
}

static void configuration(const void *node, struct fl_configuration *out)
{
    (void)node;
    out->index = config_index;
    for (unsigned m = 1; m < MACHINES; m++) {
        if (config.votes[m])
            out->voters[out->voter_count++] = config.ids[m];
    }
}

const struct fl_core faultline_core = {
    .version = FL_CORE_VERSION,
    .name = "thesis Raft",
    .start = start,
    .receive = receive,
    .propose = propose,
    .read = read_index,
    .change = change,
    .state = state,
    .flags = FL_UNORDERED,
#ifndef UNREPORTED
    .configuration = configuration,
#endif
};
