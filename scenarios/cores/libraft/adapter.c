/* An adapter for Debian's unmodified libraft. It implements raft_fsm here and raft_io in io.c.
 * SPDX-License-Identifier: Apache-2.0 */
#include "io.h"
#include "release.h"
#include "requests.h"
#include "wire.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { INSTALL_ELECTIONS = 5 };

/* ---- raft_fsm */

/* The library passes no index, but applies entries in order. */
static int fsm_apply(struct raft_fsm *fsm, const struct raft_buffer *buffer, void **result)
{
    struct node *node = fsm->data;
    raft_index index = raft_last_applied(&node->raft) + 1;
    struct fl_entry entry = {.index = index,
                             .term = log_term(&node->log, index),
                             .bytes = {buffer->base, buffer->len}};
    node->host.apply(node->host.context, &entry);
    *result = NULL;
    return 0;
}

static int fsm_snapshot(struct raft_fsm *fsm, struct raft_buffer *buffers[], unsigned *count)
{
    struct node *node = fsm->data;
    struct fl_bytes state = node->host.take(node->host.context);
    *buffers = raft_malloc(sizeof **buffers);
    void *base = raft_malloc(state.size + 1);
    if (*buffers == NULL || base == NULL)
        abort();
    memcpy(base, state.data, state.size);
    **buffers = (struct raft_buffer){base, state.size};
    *count = 1;
    return 0;
}

/* Always follows the load or snapshot_put of the same snapshot. */
static int fsm_restore(struct raft_fsm *fsm, struct raft_buffer *buffer)
{
    struct node *node = fsm->data;
    struct saved *saved = node->snapshot;
    struct fl_snapshot snapshot = {saved->index, saved->term, saved->own, {buffer->base, buffer->len}};
    node->host.restore(node->host.context, &snapshot);
    raft_free(buffer->base);
    return 0;
}

/* ---- struct fl_core */

void adapter_trace(struct raft_tracer *tracer, const char *file, int line, const char *message)
{
    struct node *node = tracer->impl;
    char text[REASON_BYTES];
    const char *name = strrchr(file, '/');
    snprintf(text, sizeof text, "%s:%d %s", name != NULL ? name + 1 : file, line, message);
    node->host.log(node->host.context, text);
}

static void fill_tables(struct node *node)
{
    io_fill(node);
    node->fsm = (struct raft_fsm){
        .version = 1, .data = node, .apply = fsm_apply, .snapshot = fsm_snapshot, .restore = fsm_restore};
}

static void recover(struct node *node, const struct fl_start *start)
{
    node->term = start->term;
    node->vote = start->vote;
    node->log.first = start->entry_count > 0 ? start->entries[0].index : 1;
    if (start->snapshot != NULL) {
        const struct fl_snapshot *kept = start->snapshot;
        node->snapshot = node_allocate(sizeof *node->snapshot);
        *node->snapshot = (struct saved){kept->index, kept->term, node_copy(kept->own.data, kept->own.size),
                                         node_copy(kept->state.data, kept->state.size)};
        if (start->entry_count == 0)
            node->log.first = kept->index + 1;
    }
    for (size_t i = 0; i < start->entry_count; i++)
        log_push(&node->log, start->entries[i].term);
    node->entries = start->entries;
    node->entry_count = start->entry_count;
}

static void configure(struct raft *raft, const struct fl_start *start)
{
    unsigned election_ms = (unsigned)(start->election_ns / NS_PER_MS);
    raft_set_election_timeout(raft, election_ms);
    raft_set_heartbeat_timeout(raft, (unsigned)(start->heartbeat_ns / NS_PER_MS));
    raft_set_install_snapshot_timeout(raft, INSTALL_ELECTIONS * election_ms);
    raft_set_snapshot_threshold(raft, (unsigned)start->snapshot_entries);
    /* 0 would mark the snapshot as received from a leader. */
    raft_set_snapshot_trailing(raft, start->kept_entries > 0 ? (unsigned)start->kept_entries : 1);
    raft_set_pre_vote(raft, start->pre_vote);
    if (start->size < sizeof *start)
        return;
    release_set_max_inflight(raft, (unsigned)start->max_inflight);

    /* Each seed draws the settings for which a scenario has no option. */
    if (strstr(start->options, "plain") != NULL)
        return;
    if (start->shared_random & 1)
        raft_set_install_snapshot_timeout(raft, 2 * election_ms);
    if (start->shared_random & 2)
        raft_set_max_catch_up_rounds(raft, 2);
    if (start->shared_random & 4)
        raft_set_max_catch_up_round_duration(raft, 2 * election_ms);
}

static bool is_initial_member(const struct fl_start *start)
{
    for (size_t i = 0; i < start->peer_count; i++) {
        if (start->peers[i] == start->id)
            return true;
    }
    return false;
}

/* An initial member bootstraps again if it crashed before its first entry was durable. */
static void maybe_bootstrap(struct node *node, const struct fl_start *start)
{
    struct raft_configuration initial;
    char address[ADDRESS_BYTES];
    if (!is_initial_member(start) || start->entry_count > 0 || start->snapshot != NULL)
        return;
    raft_configuration_init(&initial);
    for (size_t i = 0; i < start->peer_count; i++)
        raft_configuration_add(&initial, start->peers[i], node_address(start->peers[i], address), RAFT_VOTER);
    raft_bootstrap(&node->raft, &initial);
    raft_configuration_close(&initial);
}

static void *core_start(const struct fl_host *host, const struct fl_start *start)
{
    struct node *node = node_allocate(sizeof *node);
    char address[ADDRESS_BYTES];
    node->host = *host;
    fill_tables(node);
    recover(node, start);
    if (raft_init(&node->raft, &node->io, &node->fsm, start->id, node_address(start->id, address)) != 0)
        return NULL;
    node->tracer = release_tracer(node, strstr(start->options, "trace") != NULL);
    node->raft.tracer = &node->tracer;
    node->raft.data = node;
    configure(&node->raft, start);
    maybe_bootstrap(node, start);
    int status = raft_start(&node->raft);
    if (status != 0)
        node_stop(node, "raft_start: %s (%s)", raft_strerror(status), raft_errmsg(&node->raft));
    node->entries = NULL;
    node->entry_count = 0;
    return node;
}

static void core_receive(void *context, uint64_t from, struct fl_bytes bytes)
{
    struct node *node = context;
    struct raft_message message = {0};
    char address[ADDRESS_BYTES];
    if (node->stopped || node->on_close != NULL)
        return;
    if (!wire_decode(bytes, &message)) {
        node_stop(node, "a message of %zu bytes from %s is malformed", bytes.size,
                  node_address(from, address));
        return;
    }
    message.server_id = from;
    message.server_address = node_address(from, address);
    node->on_receive(&node->io, &message);
    node_poll(node);
}

static void closed(struct raft *raft)
{
    node_stop((struct node *)raft->data, "shut down");
}

static void close_now(struct wait *wait, int status)
{
    struct node *node = wait->node;
    (void)status;
    if (node->is_closed)
        return;
    node->is_closed = true;
    raft_close(&node->raft, closed); /* Cancels a pending transfer, which calls handed_over again. */
}

/* Deferred, because the library may still use what raft_close frees. */
static void close_soon(struct node *node)
{
    node->host.after(node->host.context, 0, &wait_new(node, NULL, close_now)->done);
}

static void handed_over(struct raft_transfer *transfer)
{
    close_soon(transfer->data);
}

/* As in dqlite, a leader first transfers leadership to a voter of the library's choice. */
static void core_leave(void *context)
{
    struct node *node = context;
    if (node->is_leaving)
        return;
    node->is_leaving = true;
    node->handover.data = node;
    if (raft_transfer(&node->raft, &node->handover, 0, handed_over) != 0)
        close_soon(node);
    node_poll(node);
}

static enum fl_role role_of(const struct node *node)
{
    const struct raft_server *self = node_server(node, node->raft.id);
    switch (raft_state((struct raft *)&node->raft)) {
    case RAFT_LEADER:
        return FL_LEADER;
    case RAFT_CANDIDATE:
        return FL_CANDIDATE;
    default:
        return self != NULL && self->role == RAFT_VOTER ? FL_FOLLOWER : FL_LEARNER;
    }
}

static void core_state(const void *context, struct fl_state *state)
{
    const struct node *node = context;
    struct raft *raft = (struct raft *)&node->raft;
    raft_id leader = 0;
    const char *address = NULL;
    raft_leader(raft, &leader, &address);
    *state = (struct fl_state){.role = role_of(node),
                               .term = node->term,
                               .vote = node->vote,
                               .leader = leader,
                               .last = raft_last_index(raft),
                               .stored = raft->last_stored,
                               .commit = raft->commit_index,
                               .applied = raft_last_applied(raft)};
}

static void core_configuration(const void *context, struct fl_configuration *configuration)
{
    const struct raft *raft = &((const struct node *)context)->raft;
    configuration->index = raft->configuration_uncommitted_index;
    for (unsigned i = 0; i < raft->configuration.n; i++) {
        if (raft->configuration.servers[i].role == RAFT_VOTER)
            configuration->voters[configuration->voter_count++] = raft->configuration.servers[i].id;
    }
}

__attribute__((visibility("default"))) const struct fl_core faultline_core = {
    .version = FL_CORE_VERSION,
    .name = RELEASE_NAME,
    .start = core_start,
    .receive = core_receive,
    .propose = requests_propose,
    .read = requests_read,
    .change = requests_change,
    .transfer = requests_transfer,
    .leave = core_leave,
    .state = core_state,
    .configuration = core_configuration,
};
