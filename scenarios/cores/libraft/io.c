/* Implements raft_io on struct fl_host. SPDX-License-Identifier: Apache-2.0
 *
 * It follows the library's docs/io.rst and, where that is silent, its libuv backend (src/uv*.c):
 *
 *   set_term, set_vote   durable on return
 *   append, truncate     performed in order; append has no index, so the adapter tracks it
 *   snapshot_put         with `trailing` 0, the snapshot replaces the whole log
 *   send                 never calls back synchronously
 *
 * A failed write stops the member, because the library's recovery from one depends on the backend. */
#include "io.h"

#include "release.h"
#include "wire.h"

#include <stdlib.h>
#include <string.h>

static struct node *node_of(const struct raft_io *io)
{
    return io->impl;
}

static int io_init(struct raft_io *io, raft_id id, const char *address)
{
    (void)io, (void)id, (void)address;
    return 0;
}

static void io_close(struct raft_io *io, raft_io_close_cb cb)
{
    node_of(io)->on_close = cb;
}

static int load_snapshot(struct node *node, struct raft_snapshot **loaded)
{
    const struct saved *saved = node->snapshot;
    struct raft_snapshot *snapshot = raft_malloc(sizeof *snapshot);
    struct raft_buffer *buffer = raft_malloc(sizeof *buffer);
    if (snapshot == NULL || buffer == NULL)
        abort();
    *snapshot =
        (struct raft_snapshot){.index = saved->index, .term = saved->term, .bufs = buffer, .n_bufs = 1};
    if (!wire_decode_configuration(saved->own, &snapshot->configuration, &snapshot->configuration_index))
        return RAFT_CORRUPT;
    *buffer = (struct raft_buffer){raft_malloc(saved->state.size + 1), saved->state.size};
    if (buffer->base == NULL)
        abort();
    memcpy(buffer->base, saved->state.data, saved->state.size);
    *loaded = snapshot;
    return 0;
}

static int io_load(struct raft_io *io, raft_term *term, raft_id *voted_for, struct raft_snapshot **snapshot,
                   raft_index *start_index, struct raft_entry *entries[], size_t *n_entries)
{
    struct node *node = node_of(io);
    *term = node->term;
    *voted_for = node->vote;
    *snapshot = NULL;
    *start_index = node->log.first;
    *entries = NULL;
    *n_entries = node->entry_count;
    if (node->entry_count > 0)
        *entries = raft_calloc(node->entry_count, sizeof **entries);
    for (size_t i = 0; i < node->entry_count; i++) {
        const struct fl_entry *entry = &node->entries[i];
        struct raft_buffer buffer = {raft_malloc(entry->bytes.size + 1), entry->bytes.size};
        if (*entries == NULL || buffer.base == NULL)
            abort();
        memcpy(buffer.base, entry->bytes.data, entry->bytes.size);
        (*entries)[i] =
            (struct raft_entry){.term = entry->term,
                                .type = entry->kind == 0 ? RAFT_COMMAND : (unsigned short)entry->kind,
                                .buf = buffer};
    }
    return node->snapshot != NULL ? load_snapshot(node, snapshot) : 0;
}

static void tick(struct fl_done *done, enum fl_status status)
{
    struct node *node = (struct node *)((char *)done - offsetof(struct node, tick));
    (void)status;
    if (node->stopped || node->on_close != NULL)
        return;
    node->host.after(node->host.context, (uint64_t)node->tick_ms * NS_PER_MS, &node->tick);
    node->on_tick(&node->io);
    node_poll(node);
}

/* A random first delay staggers the members' ticks. */
static int io_start(struct raft_io *io, unsigned msecs, raft_io_tick_cb on_tick, raft_io_recv_cb on_receive)
{
    struct node *node = node_of(io);
    node->tick_ms = msecs;
    node->on_tick = on_tick;
    node->on_receive = on_receive;
    node->tick = (struct fl_done){tick};
    uint64_t first = node->host.random(node->host.context) % ((uint64_t)msecs * NS_PER_MS);
    node->host.after(node->host.context, first, &node->tick);
    return 0;
}

static int io_set_term(struct raft_io *io, raft_term term)
{
    struct node *node = node_of(io);
    node->term = term;
    node->vote = 0;
    node->host.set_vote(node->host.context, term, 0, 0, NULL);
    return 0;
}

static int io_set_vote(struct raft_io *io, raft_id id)
{
    struct node *node = node_of(io);
    node->vote = id;
    node->host.set_vote(node->host.context, node->term, id, 0, NULL);
    return 0;
}

static void save(struct wait *wait)
{
    const struct saved *saved = wait->snapshot;
    struct fl_snapshot kept = {saved->index, saved->term, saved->own, saved->state};
    wait->node->host.save(wait->node->host.context, &kept, wait->first_kept, &wait->done);
}

static void append_over(struct wait *wait, int status)
{
    struct raft_io_append *request = wait->request;
    struct node *node = wait->node;
    node->appends--;
    if (node->appends_before > 0 && --node->appends_before == 0)
        save(node->held_snapshot);
    request->cb(request, status);
}

static int io_append(struct raft_io *io, struct raft_io_append *request, const struct raft_entry entries[],
                     unsigned n, raft_io_append_cb cb)
{
    struct node *node = node_of(io);
    struct fl_entry *stored = node_allocate(n * sizeof *stored);
    for (unsigned i = 0; i < n; i++) {
        stored[i] = (struct fl_entry){.index = log_next(&node->log),
                                      .term = entries[i].term,
                                      .kind = entries[i].type == RAFT_COMMAND ? 0 : entries[i].type,
                                      .bytes = {entries[i].buf.base, entries[i].buf.len}};
        log_push(&node->log, entries[i].term);
    }
    request->cb = cb;
    node->appends++;
    node->host.append(node->host.context, stored, n, &wait_new(node, request, append_over)->done);
    free(stored);
    return 0;
}

/* Writes the initial configuration as entry 1, which the following start loads. */
static int io_bootstrap(struct raft_io *io, const struct raft_configuration *configuration)
{
    struct node *node = node_of(io);
    struct raft_buffer buffer;
    int status = raft_configuration_encode(configuration, &buffer);
    if (status != 0)
        return status;
    io_set_term(io, 1);
    struct fl_entry *entry = node_allocate(sizeof *entry);
    *entry =
        (struct fl_entry){.index = 1, .term = 1, .kind = RAFT_CHANGE, .bytes = {buffer.base, buffer.len}};
    node->host.append(node->host.context, entry, 1, NULL);
    log_push(&node->log, entry->term);
    node->entries = entry;
    node->entry_count = 1;
    return 0;
}

static int io_recover(struct raft_io *io, const struct raft_configuration *configuration)
{
    (void)io, (void)configuration;
    return RAFT_INVALID; /* Never called. */
}

static void nothing_over(struct wait *wait, int status)
{
    (void)wait, (void)status;
}

static int io_truncate(struct raft_io *io, raft_index index)
{
    struct node *node = node_of(io);
    if (RELEASE_TRUNCATES_AT_END && index == log_next(&node->log))
        return 0;
    if (index < node->log.first || index >= log_next(&node->log)) {
        node_stop(node, "the library truncates its log from %llu, which holds %llu to %llu", index,
                  node->log.first, log_next(&node->log) - 1);
        return RAFT_INVALID;
    }
    node->log.count = index - node->log.first;
    node->host.truncate(node->host.context, index, &wait_new(node, NULL, nothing_over)->done);
    return 0;
}

static void saved_free(struct saved *saved)
{
    if (saved == NULL)
        return;
    free((void *)saved->own.data);
    free((void *)saved->state.data);
    free(saved);
}

static void snapshot_put_over(struct wait *wait, int status)
{
    struct raft_io_snapshot_put *request = wait->request;
    saved_free(wait->node->snapshot);
    wait->node->snapshot = wait->snapshot;
    request->cb(request, status);
}

static struct fl_bytes join(const struct raft_buffer buffers[], unsigned count)
{
    size_t size = 0;
    for (unsigned i = 0; i < count; i++)
        size += buffers[i].len;
    uint8_t *data = node_allocate(size);
    uint8_t *end = data;
    for (unsigned i = 0; i < count; i++) {
        memcpy(end, buffers[i].base, buffers[i].len);
        end += buffers[i].len;
    }
    return (struct fl_bytes){data, size};
}

static int io_snapshot_put(struct raft_io *io, unsigned trailing, struct raft_io_snapshot_put *request,
                           const struct raft_snapshot *snapshot, raft_io_snapshot_put_cb cb)
{
    struct node *node = node_of(io);
    struct saved *saved = node_allocate(sizeof *saved);
    *saved = (struct saved){.index = snapshot->index,
                            .term = snapshot->term,
                            .own = wire_encode_configuration(&snapshot->configuration,
                                                             snapshot->configuration_index),
                            .state = join(snapshot->bufs, snapshot->n_bufs)};
    uint64_t first_kept = UINT64_MAX;
    if (trailing > 0) {
        first_kept = snapshot->index > trailing ? snapshot->index - trailing + 1 : 1;
        log_drop_before(&node->log, first_kept);
    } else {
        node->log.count = 0;
        node->log.first = snapshot->index + 1;
    }
    request->cb = cb;
    struct wait *wait = wait_new(node, request, snapshot_put_over);
    wait->snapshot = saved;
    wait->first_kept = first_kept;
    /* The library's own backend also waits for earlier appends, with a barrier. */
    if (RELEASE_SNAPSHOTS_EARLY && trailing > 0 && node->appends > 0) {
        node->held_snapshot = wait;
        node->appends_before = node->appends;
    } else {
        save(wait);
    }
    return 0;
}

static void snapshot_get_over(struct wait *wait, int status)
{
    struct raft_io_snapshot_get *request = wait->request;
    struct raft_snapshot *snapshot = NULL;
    (void)status;
    int loaded = wait->node->snapshot != NULL ? load_snapshot(wait->node, &snapshot) : RAFT_NOTFOUND;
    request->cb(request, snapshot, loaded);
}

static int io_snapshot_get(struct raft_io *io, struct raft_io_snapshot_get *request,
                           raft_io_snapshot_get_cb cb)
{
    struct node *node = node_of(io);
    request->cb = cb;
    node->host.after(node->host.context, 0, &wait_new(node, request, snapshot_get_over)->done);
    return 0;
}

static void send_over(struct wait *wait, int status)
{
    struct raft_io_send *request = wait->request;
    request->cb(request, status);
}

static int io_send(struct raft_io *io, struct raft_io_send *request, const struct raft_message *message,
                   raft_io_send_cb cb)
{
    struct node *node = node_of(io);
    /* The library replies to the leader even if it knows none. Its libuv backend would crash on the NULL
     * address. */
    if (message->server_id == 0) {
        node->host.log(node->host.context, "the library sends to the invalid server id 0");
        return RAFT_NOCONNECTION;
    }
    struct wire_summary summary = wire_summary(message);
    struct fl_bytes bytes = wire_encode(message);
    struct fl_done *done = NULL;
    request->cb = cb;
    if (cb != NULL)
        done = &wait_new(node, request, send_over)->done;
    node->host.send(node->host.context, message->server_id, bytes, summary.label, summary.term, summary.index,
                    done);
    free((void *)bytes.data);
    return 0;
}

static raft_time io_time(struct raft_io *io)
{
    struct node *node = node_of(io);
    return node->host.now(node->host.context) / NS_PER_MS;
}

static int io_random(struct raft_io *io, int min, int max)
{
    struct node *node = node_of(io);
    uint64_t drawn = node->host.random(node->host.context);
    return max > min ? min + (int)(drawn % (uint64_t)(max - min)) : min;
}

void io_fill(struct node *node)
{
    node->io = (struct raft_io){.version = 1,
                                .impl = node,
                                .init = io_init,
                                .close = io_close,
                                .load = io_load,
                                .start = io_start,
                                .bootstrap = io_bootstrap,
                                .recover = io_recover,
                                .set_term = io_set_term,
                                .set_vote = io_set_vote,
                                .send = io_send,
                                .append = io_append,
                                .truncate = io_truncate,
                                .snapshot_put = io_snapshot_put,
                                .snapshot_get = io_snapshot_get,
                                .time = io_time,
                                .random = io_random};
    release_prepare_io(&node->io);
}
