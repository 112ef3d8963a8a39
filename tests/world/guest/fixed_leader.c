/* A minimal core that is correct without faults: m1 leads term 1 forever, an entry commits when all
 * voters have it, and a configuration takes effect when appended. -DNOSTATE omits `state`. With -DHASTY,
 * the leader commits alone once there is a learner. SPDX-License-Identifier: Apache-2.0 */
#include <faultline/core.h>
#include <stdlib.h>
#include <string.h>

#ifndef TERM
#define TERM 1
#endif

static struct fl_host host;
static struct entry {
    uint64_t index, commit, kind, size, request;
    uint64_t bytes[64];
} * logged;
static uint64_t id, last, commit, match[16], voters, members;
static bool is_removed;
static struct fl_entry of(struct entry *e)
{
    return (struct fl_entry){e->index, TERM, e->kind, {e->bytes, e->size}};
}

static void keep(struct entry *e)
{
    logged[++last] = *e;
    struct fl_entry f = of(e);
    host.append(host.context, &f, 1, NULL);
}

static void advance(uint64_t to)
{
    while (commit < to && commit < last) {
        struct entry *e = &logged[++commit];
        struct fl_entry f = of(e);
        if (!e->kind)
            host.apply(host.context, &f);
        if (id == 1)
            host.answer(host.context, e->request, FL_OK);
        if (e->kind && e->bytes[0] == id && e->bytes[1] == FL_REMOVED)
            is_removed = true;
    }
}

static void count(void)
{
    uint64_t least = match[1] = last;
    for (int m = 1; m < 16; m++)
        if (voters >> m & 1 && match[m] < least)
            least = match[m];
#ifdef HASTY
    if (members != voters && commit + 1 == last && !logged[last].kind)
        least = last;
#endif
    advance(least);
}

static void tick(struct fl_done *done, enum fl_status status)
{
    (void)status;
    host.after(host.context, 10000000, done);
    for (int m = 2; m < 16; m++)
        if (members >> m & 1) {
            struct entry e = logged[match[m] < last ? match[m] + 1 : 0];
            e.commit = commit;
            host.send(host.context, m, (struct fl_bytes){&e, sizeof e}, "entry", 1, e.index, NULL);
        }
}

static void *start(const struct fl_host *given, const struct fl_start *s)
{
    static struct fl_done timer = {tick};
    host = *given, id = s->id, logged = calloc(1000, sizeof *logged);
    for (size_t i = 0; i < s->peer_count; i++)
        members = voters |= 1 << s->peers[i];
    host.set_vote(host.context, TERM, 1, 0, NULL);
    if (id == 1)
        host.after(host.context, 100000000, &timer);
    return &host;
}

static bool is_heard;
static void receive(void *node, uint64_t from, struct fl_bytes b)
{
    (void)node;
    struct entry e;
    is_heard = true;
    if (id == 1) {
        memcpy(&match[from], b.data, 8);
        count();
        return;
    }
    memcpy(&e, b.data, sizeof e);
    if (e.index == last + 1)
        keep(&e);
    advance(e.commit);
    host.send(host.context, 1, (struct fl_bytes){&last, 8}, "ack", 1, last, NULL);
}

static void submit(uint64_t request, uint64_t kind, const void *data, size_t size)
{
    if (id != 1) {
        host.answer(host.context, request, FL_REFUSED);
        return;
    }
    struct entry e = {last + 1, 0, kind, size, request};
    memcpy(e.bytes, data, size), keep(&e), count();
}

static void propose(void *node, uint64_t request, struct fl_bytes c)
{
    (void)node;
    submit(request, 0, c.data, c.size);
}

static void change(void *node, uint64_t request, uint64_t who, enum fl_role role)
{
    (void)node;
    voters &= ~(1 << who), members &= ~(1 << who);
    voters |= (role == FL_FOLLOWER) << who, members |= (role != FL_REMOVED) << who;
    submit(request, 1, (uint64_t[]){who, role}, 16);
}

static void state(const void *node, struct fl_state *s)
{
    (void)node;
    bool is_led = is_heard || voters == 2 || last;
    *s = (struct fl_state){is_removed          ? FL_REMOVED
                           : id == 1 && is_led ? FL_LEADER
                                               : FL_FOLLOWER,
                           TERM,
                           1,
                           is_led,
                           last,
                           last,
                           commit,
                           commit};
}

const struct fl_core faultline_core = {FL_CORE_VERSION, "fixed leader", start,
                                       receive,         propose,        .change = change,
#ifndef NOSTATE
                                       .state = state
#endif
};
