/* A core for a cluster of one, and an adapter that is wrong on purpose: --core-options says in which
 * way. "" is right in all ways. SPDX-License-Identifier: Apache-2.0 */
#include <faultline/core.h>
#include <stdlib.h>
#include <string.h>

struct node {
    struct fl_host host;
    struct fl_done tick, written;
    uint64_t id, term, vote, heartbeat_ns, last;
    char mistake[32];
    bool is_leader;
};

static bool does(const struct node *node, const char *mistake)
{
    return strcmp(node->mistake, mistake) == 0;
}

static void on_written(struct fl_done *done, enum fl_status status)
{
    (void)done;
    (void)status;
}

static void on_tick(struct fl_done *done, enum fl_status status)
{
    struct node *node = (struct node *)((char *)done - offsetof(struct node, tick));
    (void)status;
    node->is_leader = true;
    node->host.set_vote(node->host.context, ++node->term, node->vote = node->id, 0, NULL);
}

static void *start(const struct fl_host *host, const struct fl_start *start)
{
    struct node *node = calloc(1, sizeof *node);
    node->host = *host;
    node->tick.call = on_tick;
    node->written.call = on_written;
    node->id = start->id;
    node->term = start->term;
    node->heartbeat_ns = start->heartbeat_ns;
    strncpy(node->mistake, start->options, sizeof node->mistake - 1);
    if (start->snapshot) {
        node->last = start->snapshot->index;
        if (!does(node, "snapshot not restored"))
            host->restore(host->context, start->snapshot);
    }
    for (size_t i = 0; i < start->entry_count; i++) {
        node->last = start->entries[i].index;
        if (start->entries[i].kind == 0)
            host->apply(host->context, &start->entries[i]);
    }
    host->after(host->context, node->heartbeat_ns, &node->tick);
    return node;
}

static void receive(void *node, uint64_t from, struct fl_bytes message)
{
    (void)node;
    (void)from;
    (void)message;
}

/* What has nothing to do with the entry that was proposed. */
static void err(struct node *node, const struct fl_entry *entry)
{
    const struct fl_host *host = &node->host;
    struct fl_bytes word = {"word", 4};
    struct fl_entry other = {.index = entry->index + 1, .term = entry->term, .kind = 1, .bytes = word};
    struct fl_snapshot snapshot = {.index = entry->index, .term = entry->term, .state = word};
    if (does(node, "message to nobody"))
        host->send(host->context, 9, word, "word", node->term, 0, NULL);
    if (does(node, "message to itself"))
        host->send(host->context, node->id, word, "word", node->term, 0, NULL);
    if (does(node, "timer without done"))
        host->after(host->context, 1, NULL);
    if (does(node, "own entry applied"))
        host->apply(host->context, &other);
    other.kind = 0;
    if (does(node, "made-up entry applied"))
        host->apply(host->context, &other);
    if (does(node, "made-up state restored"))
        host->restore(host->context, &snapshot);
    snapshot.state = host->take(host->context);
    if (does(node, "restore without index"))
        host->restore(host->context, &(struct fl_snapshot){.state = snapshot.state});
    if (does(node, "snapshot truncated")) {
        host->save(host->context, &snapshot, entry->index + 1, NULL);
        host->truncate(host->context, entry->index, NULL);
    }
    if (does(node, "snapshot of the future")) {
        snapshot.index += 5;
        host->save(host->context, &snapshot, entry->index + 1, NULL);
    }
    if (does(node, "done overwritten")) {
        node->written.call = on_written;
        host->after(host->context, 1, &node->written);
        memset(&node->written, 0, sizeof node->written);
    }
}

static void propose(void *context, uint64_t request, struct fl_bytes command)
{
    struct node *node = context;
    const struct fl_host *host = &node->host;
    if (!node->is_leader) {
        host->answer(host->context, request, FL_REFUSED);
        return;
    }
    struct fl_entry entry = {.index = ++node->last, .term = node->term, .bytes = command};
    if (does(node, "entry left out"))
        entry.index = ++node->last;
    if (does(node, "snapshot too early")) {
        struct fl_snapshot snapshot = {entry.index, entry.term, {0}, host->take(host->context)};
        host->append(host->context, &entry, 1, &node->written);
        host->save(host->context, &snapshot, entry.index + 1, NULL);
        return;
    }
    host->append(host->context, &entry, 1, NULL);
    if (does(node, "same entry again"))
        host->append(host->context, &entry, 1, NULL);
    if (does(node, "command skipped") && entry.index % 2 == 0)
        return;
    if (!does(node, "answer before apply"))
        host->apply(host->context, &entry);
    if (does(node, "applied twice"))
        host->apply(host->context, &entry);
    host->answer(host->context, request, FL_OK);
    if (does(node, "answered twice"))
        host->answer(host->context, request, FL_OK);
    if (does(node, "answer nobody asked for"))
        host->answer(host->context, request + 100, FL_OK);
    err(node, &entry);
    if (does(node, "snapshot not restored") || does(node, "")) { /* At each entry: a restart finds one. */
        struct fl_snapshot snapshot = {entry.index, entry.term, {0}, host->take(host->context)};
        host->save(host->context, &snapshot, entry.index + 1, NULL);
    }
}

static void state(const void *context, struct fl_state *state)
{
    const struct node *node = context;
    *state = (struct fl_state){.role = node->is_leader ? FL_LEADER : FL_FOLLOWER,
                               .term = node->term,
                               .vote = node->vote,
                               .leader = node->is_leader ? node->id : 0,
                               .last = node->last,
                               .stored = node->last,
                               .commit = node->last,
                               .applied = node->last};
}

const struct fl_core faultline_core = {.version = FL_CORE_VERSION,
                                       .name = "wrong on purpose",
                                       .start = start,
                                       .receive = receive,
                                       .propose = propose,
                                       .state = state};
