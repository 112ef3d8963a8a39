/* SPDX-License-Identifier: Apache-2.0 */
#include "node.h"

#include "release.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void *node_allocate(size_t size)
{
    void *data = calloc(1, size > 0 ? size : 1);
    if (data == NULL)
        abort();
    return data;
}

struct fl_bytes node_copy(const void *data, size_t size)
{
    void *bytes = node_allocate(size);
    if (size > 0)
        memcpy(bytes, data, size);
    return (struct fl_bytes){bytes, size};
}

void node_stop(struct node *node, const char *format, ...)
{
    char reason[REASON_BYTES];
    va_list arguments;
    if (node->stopped)
        return;
    node->stopped = true;
    va_start(arguments, format);
    vsnprintf(reason, sizeof reason, format, arguments);
    va_end(arguments);
    node->host.stop(node->host.context, reason);
}

void node_poll(struct node *node)
{
    if (!node->stopped && !node->is_closed)
        release_run_callbacks(&node->raft);
    if (raft_state(&node->raft) == RAFT_UNAVAILABLE && node->on_close == NULL)
        node_stop(node, "the library became unavailable: %s",
                  raft_errmsg(&node->raft)[0] != 0 ? raft_errmsg(&node->raft) : "no error message");
}

const char *node_address(uint64_t id, char text[ADDRESS_BYTES])
{
    snprintf(text, ADDRESS_BYTES, "%llu", (unsigned long long)id);
    return text;
}

const struct raft_server *node_server(const struct node *node, uint64_t id)
{
    const struct raft_configuration *configuration = &node->raft.configuration;
    for (unsigned i = 0; i < configuration->n; i++) {
        if (configuration->servers[i].id == id)
            return &configuration->servers[i];
    }
    return NULL;
}

/* ---- log indexes */

raft_index log_next(const struct log *log)
{
    return log->first + log->count;
}

raft_term log_term(const struct log *log, raft_index index)
{
    return index >= log->first && index < log_next(log) ? log->terms[index - log->first] : 0;
}

void log_push(struct log *log, raft_term term)
{
    if (log->count == log->capacity) {
        log->capacity = 2 * log->capacity + 64;
        log->terms = realloc(log->terms, log->capacity * sizeof *log->terms);
        if (log->terms == NULL)
            abort();
    }
    log->terms[log->count++] = term;
}

void log_drop_before(struct log *log, raft_index first)
{
    if (first <= log->first)
        return;
    size_t dropped = first - log->first < log->count ? first - log->first : log->count;
    memmove(log->terms, log->terms + dropped, (log->count - dropped) * sizeof *log->terms);
    log->count -= dropped;
    log->first = first;
}

/* ---- asynchronous operations */

/* Closing completes once no callback is pending. */
static void maybe_close(struct node *node)
{
    if (node->on_close != NULL && node->pending == 0 && !node->stopped)
        node->on_close(&node->io);
}

static void wait_over(struct fl_done *done, enum fl_status status)
{
    struct wait *wait = (struct wait *)done;
    struct node *node = wait->node;
    node->pending--;
    if (status == FL_IO_ERROR)
        node_stop(node, "a write failed");
    if (!node->stopped)
        wait->finish(wait, status == FL_OK ? 0 : RAFT_NOCONNECTION);
    free(wait);
    node_poll(node);
    maybe_close(node);
}

struct wait *wait_new(struct node *node, void *request, void (*finish)(struct wait *, int))
{
    struct wait *wait = node_allocate(sizeof *wait);
    *wait = (struct wait){.done = {wait_over}, .node = node, .request = request, .finish = finish};
    node->pending++;
    return wait;
}
