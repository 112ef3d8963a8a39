/* A small Raft with batches and snapshots, for a network that may reorder. It is correct unless
 * --core-options names a mistake. Two are none: with "term-zero" a sole voter leads without an election, and
 * with "rotates" each leader resigns after a while. */
/* SPDX-License-Identifier: Apache-2.0 */
#include <faultline/core.h>
#include <stdlib.h>
#include <string.h>

typedef uint64_t u64;
enum { VOTE, VOTE_RESULT, APPEND, APPEND_RESULT, SNAPSHOT, BATCH = 32 };
struct message {
    u64 type, term, index, index_term, commit, ok, count;
};
struct slot {
    struct fl_entry entry;
    u64 request;
};

static struct fl_host host;
static struct fl_done tick;
static struct fl_snapshot snap;
static struct slot *slots; /* By index. Those up to the snapshot are never read. */
static enum fl_role role;
static char *option;
static u64 id, members, heartbeat, election, every, deadline, capacity;
static u64 term, vote, votes, leader, last, commit, applied, next[65], match[65];

static bool has(const char *name)
{
    return strcmp(option, name) == 0;
}
static u64 least(u64 a, u64 b)
{
    return a < b ? a : b;
}
static u64 term_at(u64 index)
{
    return index <= snap.index ? snap.term : slots[index].entry.term;
}
static void postpone(void)
{
    deadline = host.now(host.context) + election + host.random(host.context) % election;
}
static void store_vote(u64 t, u64 v)
{
    host.set_vote(host.context, term = t, vote = v, 0, NULL);
}

static struct fl_bytes join(struct fl_bytes to, const void *data, size_t size)
{
    char *all = realloc((void *)to.data, to.size + size + 1);
    if (size)
        memcpy(all + to.size, data, size);
    return (struct fl_bytes){all, to.size + size};
}

static struct fl_bytes copy(struct fl_bytes b)
{
    return join((struct fl_bytes){0}, b.data, b.size);
}

static void push(struct fl_entry entry, u64 request, bool store)
{
    entry.index = ++last;
    entry.bytes = copy(entry.bytes);
    if (last >= capacity)
        slots = realloc(slots, (capacity = 2 * last + 64) * sizeof *slots);
    slots[last] = (struct slot){entry, request};
    if (store)
        host.append(host.context, &entry, 1, NULL);
}

static void drop_from(u64 index)
{
    if (index > last)
        return;
    host.truncate(host.context, index, NULL);
    last = index - 1;
}

static void post(u64 to, struct message m)
{
    static const char *const labels[] = {"vote", "vote_result", "append", "append_result", "snapshot"};
    m.term = term;
    struct fl_bytes b = copy((struct fl_bytes){&m, sizeof m});
    for (u64 i = m.index + 1; i <= m.index + m.count; i++) {
        const struct fl_entry *e = &slots[i].entry;
        b = join(join(b, (u64[]){e->term, e->kind, e->bytes.size}, 24), e->bytes.data, e->bytes.size);
    }
    if (m.type == SNAPSHOT)
        b = join(b, snap.state.data, snap.state.size);
    host.send(host.context, to, b, labels[m.type], term, m.index, NULL);
    free((void *)b.data);
}

static void keep(u64 index, u64 index_term, struct fl_bytes state)
{
    free((void *)snap.state.data);
    snap = (struct fl_snapshot){.index = index, .term = index_term, .state = copy(state)};
}

static void commit_to(u64 index)
{
    if (index > commit)
        commit = index;
    while (applied < commit) {
        struct slot *s = &slots[++applied];
        if (s->entry.kind == 0)
            host.apply(host.context, &s->entry);
        if (s->request)
            host.answer(host.context, s->request, FL_OK);
    }
    if (applied - snap.index < every)
        return;
    keep(applied, term_at(applied), host.take(host.context));
    host.save(host.context, &snap, applied + 1, NULL);
}

static void replicate(u64 to)
{
    u64 before = next[to] - 1;
    if (before < snap.index)
        post(to, (struct message){SNAPSHOT, 0, snap.index, snap.term});
    else
        post(to,
             (struct message){APPEND, 0, before, term_at(before), commit, 0, least(BATCH, last - before)});
}

static void advance(u64 index)
{
    u64 holders = 1;
    for (u64 p = 1; p <= members; p++)
        holders += p != id && match[p] >= index;
    if (2 * holders > members && term_at(index) == term)
        commit_to(index);
}

static void extend(uint32_t kind, struct fl_bytes bytes, u64 request)
{
    push((struct fl_entry){0, term, kind, bytes}, request, true);
    for (u64 p = 1; p <= members; p++)
        if (p != id && next[p] == last)
            replicate(p);
    advance(last);
}

static void count_vote(u64 from)
{
    votes |= 1ull << from;
    if (2 * (u64)__builtin_popcountll(votes) <= members)
        return;
    role = FL_LEADER, leader = id;
    for (u64 p = 1; p <= members; p++)
        next[p] = last + 1, match[p] = 0;
    extend(1, (struct fl_bytes){0}, 0);
}

static void on_tick(struct fl_done *done, enum fl_status status)
{
    (void)status;
    host.after(host.context, heartbeat, done);
    if (role == FL_LEADER && has("rotates") && host.now(host.context) % (4 * election) < heartbeat) {
        role = FL_FOLLOWER, leader = 0;
        postpone();
    } else if (role == FL_LEADER) {
        for (u64 p = 1; p <= members; p++) {
            if (p != id)
                replicate(p);
            if (p != id && has("first-snapshot") && next[p] <= snap.index)
                break;
        }
    } else if (has("term-zero") && members == 1) {
        count_vote(id);
    } else if (host.now(host.context) >= deadline) {
        store_vote(term + 1, id);
        role = FL_CANDIDATE, leader = votes = 0;
        postpone();
        u64 last_term = term_at(last);
        if (has("last-term") && last == snap.index)
            last_term = 0;
        for (u64 p = 1; p <= members; p++)
            if (p != id)
                post(p, (struct message){VOTE, 0, last, last_term});
        count_vote(id);
    }
}

static bool matches(u64 index, u64 index_term)
{
    return index <= snap.index || (index <= last && term_at(index) == index_term);
}

static void on_append(u64 from, struct message m, const char *data)
{
    if (!matches(m.index, m.index_term))
        return post(from, (struct message){APPEND_RESULT, 0, commit});
    for (u64 i = m.index + 1; i <= m.index + m.count; i++) {
        u64 head[3];
        memcpy(head, data, 24);
        struct fl_entry e = {i, head[0], head[1], {data + 24, head[2]}};
        data += 24 + head[2];
        if (has("first-append") && m.index == 0 && i <= snap.index)
            push(e, 0, true);
        if (matches(i, e.term))
            continue;
        drop_from(i);
        push(e, 0, true);
    }
    commit_to(least(m.commit, m.index + m.count));
    post(from, (struct message){APPEND_RESULT, 0, m.index + m.count, .ok = 1});
}

static void on_snapshot(u64 from, struct message m, struct fl_bytes state)
{
    if (!matches(m.index, m.index_term)) {
        if (has("long-log") && m.index < last)
            return;
        keep(m.index, m.index_term, state);
        host.save(host.context, &snap, UINT64_MAX, NULL);
        host.restore(host.context, &snap);
        last = commit = applied = m.index;
    }
    post(from, (struct message){APPEND_RESULT, 0, m.index, .ok = 1});
}

static void receive(void *node, u64 from, struct fl_bytes bytes)
{
    (void)node;
    struct message m;
    memcpy(&m, bytes.data, sizeof m);
    struct fl_bytes rest = {(const char *)bytes.data + sizeof m, bytes.size - sizeof m};
    if (m.term > term) {
        store_vote(m.term, 0);
        role = FL_FOLLOWER, leader = 0;
        for (u64 i = applied + 1; i <= last; slots[i++].request = 0)
            if (slots[i].request)
                host.answer(host.context, slots[i].request, FL_LOST);
    }
    if (m.term < term) {
        if (m.type == APPEND || m.type == SNAPSHOT)
            post(from, (struct message){VOTE_RESULT}); /* Tells it the term. */
    } else if (m.type == VOTE) {
        bool ok = (!vote || vote == from) &&
                  (m.index_term > term_at(last) || (m.index_term == term_at(last) && m.index >= last));
        if (ok)
            store_vote(term, from), postpone();
        post(from, (struct message){VOTE_RESULT, .ok = ok});
    } else if (m.type == VOTE_RESULT) {
        if (role == FL_CANDIDATE && m.ok)
            count_vote(from);
    } else if (m.type == APPEND_RESULT) {
        if (role != FL_LEADER || m.index < match[from])
            return;
        if (m.ok)
            advance(match[from] = m.index);
        if (next[from] == m.index + 1)
            return;
        next[from] = m.index + 1;
        if (next[from] <= last)
            replicate(from);
    } else {
        role = FL_FOLLOWER, leader = from;
        postpone();
        if (m.type == APPEND)
            on_append(from, m, rest.data);
        else
            on_snapshot(from, m, rest);
    }
}

static void propose(void *node, u64 request, struct fl_bytes command)
{
    (void)node;
    if (role == FL_LEADER)
        extend(0, command, request);
    else
        host.answer(host.context, request, FL_REFUSED);
}

static void *start(const struct fl_host *h, const struct fl_start *s)
{
    host = *h, id = s->id, members = s->peer_count, term = s->term, vote = s->vote;
    heartbeat = s->heartbeat_ns, election = s->election_ns, every = s->snapshot_entries;
    option = (char *)copy((struct fl_bytes){s->options, strlen(s->options) + 1}).data;
    if (s->snapshot) {
        keep(s->snapshot->index, s->snapshot->term, s->snapshot->state);
        host.restore(host.context, &snap);
        last = commit = applied = snap.index;
    }
    for (size_t i = 0; i < s->entry_count; i++)
        push(s->entries[i], 0, false);
    postpone();
    tick.call = on_tick;
    host.after(host.context, host.random(host.context) % heartbeat, &tick);
    return &host;
}

static void state(const void *node, struct fl_state *s)
{
    (void)node;
    *s = (struct fl_state){role, term, vote, leader, last, last, commit, applied};
}

const struct fl_core faultline_core = {.version = 2,
                                       .name = "small Raft",
                                       .flags = FL_UNORDERED,
                                       .start = start,
                                       .receive = receive,
                                       .propose = propose,
                                       .state = state};
