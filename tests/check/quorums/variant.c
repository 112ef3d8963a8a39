/* A small Raft whose quorums are options, as a paper's variant would have them.
 *
 *   elect=RULE commit=RULE   4 (a size), 3,3,1,1,1:5 (weights and a threshold) or 14/25/36 (sets of member numbers)
 *   bug=heavy-leader         the leader counts its own copy with the highest weight
 *   bug=old-terms            it commits entries of earlier terms by counting copies
 *   bug=stuck                it never steps back after a follower's refusal
 *   bug=any-log              members vote without comparing logs
 *
 * The default rule is a majority. A member whose weight in `elect` is 0 never campaigns. */
/* SPDX-License-Identifier: Apache-2.0 */
#include <faultline/core.h>
#include <stdlib.h>
#include <string.h>

enum { MAX = 16, BATCH = 32 };
enum { ASK, GRANT, COPY, ACK };
static const char *const names[] = {"vote", "vote_result", "append", "append_result"};

struct rule {
    unsigned weight[MAX], threshold, sets[32], set_count;
};
struct head {
    uint64_t type, term, ok, index, index_term, commit, count;
};
struct item {
    uint64_t term, kind, size;
};
struct cell {
    struct fl_entry entry;
    uint64_t request;
};
struct raft {
    struct fl_host h;
    struct fl_done timer;
    struct rule elect, commit_rule;
    bool heavy_leader, old_terms, stuck, any_log, busy[MAX];
    unsigned n, me, votes;
    uint64_t ids[MAX], beat, timeout, due, term, vote, leader, commit, applied, last, next[MAX], match[MAX];
    enum fl_role role;
    struct cell *log;
};
#define HOST(r, f, ...) (r)->h.f((r)->h.context, ##__VA_ARGS__)

static struct rule read_rule(const char *options, const char *key, unsigned n)
{
    struct rule rule = {.threshold = n / 2 + 1};
    for (unsigned i = 0; i < n; i++)
        rule.weight[i] = 1;
    char *p = strstr(options, key);
    if (!p)
        return rule;
    p += strlen(key);
    size_t length = strcspn(p, " ");
    if (memchr(p, ':', length)) {
        for (unsigned i = 0; p[-1] != ':'; i++, p++)
            rule.weight[i] = (unsigned)strtoul(p, &p, 10);
        rule.threshold = (unsigned)atoi(p);
    } else if (length > 1) {
        rule.set_count = 1;
        for (; length > 0; length--, p++) {
            if (*p == '/')
                rule.set_count++;
            else
                rule.sets[rule.set_count - 1] |= 1u << (*p - '1');
        }
    } else {
        rule.threshold = (unsigned)atoi(p) < n ? (unsigned)atoi(p) : n;
    }
    return rule;
}

static bool is_quorum(const struct rule *rule, unsigned members, unsigned bonus)
{
    for (unsigned i = 0; i < rule->set_count; i++)
        if ((members & rule->sets[i]) == rule->sets[i])
            return true;
    for (unsigned i = 0; i < MAX; i++)
        bonus += (members >> i & 1) * rule->weight[i];
    return rule->set_count == 0 && bonus >= rule->threshold;
}

static uint64_t term_at(const struct raft *r, uint64_t index)
{
    return r->log[index].entry.term;
}

static void remember(struct raft *r, struct fl_entry entry)
{
    if (r->last % 256 == 0)
        r->log = realloc(r->log, (r->last + 257) * sizeof *r->log);
    entry.bytes.data =
        memcpy(malloc(entry.bytes.size + 1), entry.bytes.size ? entry.bytes.data : "", entry.bytes.size);
    r->log[++r->last] = (struct cell){entry, 0};
}

static void post(struct raft *r, unsigned to, struct head head)
{
    head.term = r->term;
    size_t size = sizeof head;
    for (uint64_t i = 1; i <= head.count; i++)
        size += sizeof(struct item) + r->log[head.index + i].entry.bytes.size;
    char *bytes = malloc(size), *p = bytes + sizeof head;
    memcpy(bytes, &head, sizeof head);
    for (uint64_t i = 1; i <= head.count; i++) {
        const struct fl_entry *e = &r->log[head.index + i].entry;
        memcpy(p, &(struct item){e->term, e->kind, e->bytes.size}, sizeof(struct item));
        memcpy(p + sizeof(struct item), e->bytes.data, e->bytes.size);
        p += sizeof(struct item) + e->bytes.size;
    }
    HOST(r, send, r->ids[to], (struct fl_bytes){bytes, size}, names[head.type], r->term, head.index, NULL);
    free(bytes);
}

static void wait_again(struct raft *r)
{
    r->due = HOST(r, now) + r->timeout + HOST(r, random) % r->timeout;
}
static void promise(struct raft *r, uint64_t term, uint64_t vote)
{
    HOST(r, set_vote, r->term = term, r->vote = vote, 0, NULL);
}

static void commit_to(struct raft *r, uint64_t index)
{
    if (index > r->commit)
        r->commit = index;
    while (r->applied < r->commit && r->applied < r->last) {
        struct cell *cell = &r->log[++r->applied];
        if (cell->entry.kind == 0)
            HOST(r, apply, &cell->entry);
        if (cell->request)
            HOST(r, answer, cell->request, FL_OK);
        cell->request = 0;
    }
}

static void count_copies(struct raft *r)
{
    unsigned top = 0;
    for (unsigned i = 0; i < r->n; i++)
        top = r->commit_rule.weight[i] > top ? r->commit_rule.weight[i] : top;
    r->match[r->me] = r->last;
    for (unsigned i = 0; i < r->n; i++) {
        unsigned holders = 0;
        for (unsigned j = 0; j < r->n; j++)
            holders |= (unsigned)(r->match[j] >= r->match[i]) << j;
        if ((r->old_terms || term_at(r, r->match[i]) == r->term) &&
            is_quorum(&r->commit_rule, holders, r->heavy_leader ? top - r->commit_rule.weight[r->me] : 0))
            commit_to(r, r->match[i]);
    }
}

static void feed(struct raft *r, unsigned to)
{
    uint64_t before = r->next[to] - 1, count = r->last - before < BATCH ? r->last - before : BATCH;
    r->busy[to] = count > 0;
    post(r, to, (struct head){COPY, 0, 0, before, term_at(r, before), r->commit, count});
}

static void feed_all(struct raft *r)
{
    for (unsigned i = 0; i < r->n; i++)
        if (i != r->me && !r->busy[i])
            feed(r, i);
    count_copies(r);
}

static void add(struct raft *r, uint32_t kind, uint64_t request, struct fl_bytes bytes)
{
    remember(r, (struct fl_entry){r->last + 1, r->term, kind, bytes});
    r->log[r->last].request = request;
    HOST(r, append, &r->log[r->last].entry, 1, NULL);
    feed_all(r);
}

static void count_vote(struct raft *r, unsigned from)
{
    r->votes |= 1u << from;
    if (!is_quorum(&r->elect, r->votes, 0))
        return;
    r->role = FL_LEADER, r->leader = r->ids[r->me];
    for (unsigned i = 0; i < r->n; i++)
        r->next[i] = r->last + 1, r->match[i] = 0, r->busy[i] = false;
    add(r, 1, 0, (struct fl_bytes){0});
}

static void on_timer(struct fl_done *done, enum fl_status status)
{
    struct raft *r = (struct raft *)((char *)done - offsetof(struct raft, timer));
    (void)status;
    HOST(r, after, r->beat, done);
    if (r->role == FL_LEADER) {
        memset(r->busy, 0, sizeof r->busy);
        feed_all(r);
    } else if (HOST(r, now) >= r->due && r->elect.weight[r->me] > 0) {
        promise(r, r->term + 1, r->ids[r->me]);
        r->role = FL_CANDIDATE, r->leader = 0, r->votes = 0;
        wait_again(r);
        for (unsigned i = 0; i < r->n; i++)
            if (i != r->me)
                post(r, i, (struct head){.type = ASK, .index = r->last, .index_term = term_at(r, r->last)});
        count_vote(r, r->me);
    }
}

static void on_copy(struct raft *r, unsigned from, struct head m, const char *p)
{
    r->role = FL_FOLLOWER, r->leader = r->ids[from];
    wait_again(r);
    if (m.index > r->last || term_at(r, m.index) != m.index_term) {
        uint64_t hint = m.index > r->last ? r->last : r->commit < m.index ? r->commit : m.index - 1;
        post(r, from, (struct head){.type = ACK, .index = hint});
        return;
    }
    struct fl_entry fresh[BATCH];
    size_t count = 0;
    for (uint64_t index = m.index + 1; index <= m.index + m.count; index++) {
        struct item item;
        memcpy(&item, p, sizeof item);
        if (index <= r->last && term_at(r, index) != item.term) {
            HOST(r, truncate, index, NULL);
            for (; r->last >= index; r->last--)
                free((void *)r->log[r->last].entry.bytes.data);
        }
        if (index > r->last)
            remember(r, fresh[count++] = (struct fl_entry){
                            index, item.term, (uint32_t)item.kind, {p + sizeof item, item.size}});
        p += sizeof item + item.size;
    }
    if (count > 0)
        HOST(r, append, fresh, count, NULL);
    commit_to(r, m.commit < m.index + m.count ? m.commit : m.index + m.count);
    post(r, from, (struct head){.type = ACK, .ok = 1, .index = m.index + m.count});
}

static void receive(void *context, uint64_t sender, struct fl_bytes bytes)
{
    struct raft *r = context;
    struct head m;
    memcpy(&m, bytes.data, sizeof m);
    unsigned from = 0;
    while (from < r->n && r->ids[from] != sender)
        from++;
    if (from == r->n)
        return;
    if (m.term > r->term) {
        promise(r, m.term, 0);
        r->role = FL_FOLLOWER, r->leader = 0;
        for (uint64_t i = r->applied + 1; i <= r->last; i++) {
            if (r->log[i].request)
                HOST(r, answer, r->log[i].request, FL_LOST);
            r->log[i].request = 0;
        }
    }
    if (m.term < r->term) {
        if (m.type == ASK || m.type == COPY)
            post(r, from, (struct head){.type = m.type + 1});
    } else if (m.type == ASK) {
        uint64_t mine = term_at(r, r->last);
        bool ok = (r->vote == 0 || r->vote == sender) &&
                  (r->any_log || m.index_term > mine || (m.index_term == mine && m.index >= r->last));
        if (ok)
            promise(r, r->term, sender), wait_again(r);
        post(r, from, (struct head){.type = GRANT, .ok = ok});
    } else if (m.type == GRANT) {
        if (m.ok && r->role == FL_CANDIDATE)
            count_vote(r, from);
    } else if (m.type == COPY) {
        on_copy(r, from, m, (const char *)bytes.data + sizeof m);
    } else if (r->role == FL_LEADER && (m.ok || !r->stuck)) {
        if (m.ok && m.index > r->match[from])
            r->match[from] = m.index;
        uint64_t next = (m.ok ? r->match[from] : m.index) + 1;
        if (next != r->next[from] && next <= r->last + 1) {
            r->next[from] = next, r->busy[from] = false;
            if (next <= r->last)
                feed(r, from);
        }
        count_copies(r);
    }
}

static void propose(void *context, uint64_t request, struct fl_bytes command)
{
    struct raft *r = context;
    if (r->role == FL_LEADER)
        add(r, 0, request, command);
    else
        HOST(r, answer, request, FL_REFUSED);
}

static void *start(const struct fl_host *host, const struct fl_start *s)
{
    struct raft *r = calloc(1, sizeof *r);
    *r = (struct raft){.h = *host,
                       .timer = {on_timer},
                       .n = (unsigned)s->peer_count,
                       .beat = s->heartbeat_ns,
                       .timeout = s->election_ns,
                       .term = s->term,
                       .vote = s->vote,
                       .log = calloc(257, sizeof *r->log)};
    for (unsigned i = 0; i < r->n; i++)
        if ((r->ids[i] = s->peers[i]) == s->id)
            r->me = i;
    r->elect = read_rule(s->options, "elect=", r->n);
    r->commit_rule = read_rule(s->options, "commit=", r->n);
    r->heavy_leader = strstr(s->options, "bug=heavy-leader"),
    r->old_terms = strstr(s->options, "bug=old-terms");
    r->stuck = strstr(s->options, "bug=stuck"), r->any_log = strstr(s->options, "bug=any-log");
    for (size_t i = 0; i < s->entry_count; i++)
        remember(r, s->entries[i]);
    wait_again(r);
    host->after(host->context, HOST(r, random) % r->beat, &r->timer);
    return r;
}

static void state(const void *context, struct fl_state *out)
{
    const struct raft *r = context;
    *out = (struct fl_state){r->role, r->term, r->vote, r->leader, r->last, r->last, r->commit, r->applied};
}

const struct fl_core faultline_core = {.version = FL_CORE_VERSION,
                                       .name = "Raft with other quorums",
                                       .start = start,
                                       .receive = receive,
                                       .propose = propose,
                                       .state = state};
