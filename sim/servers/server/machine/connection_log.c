/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/machine/connection_log.h"

#include "sim/base/memory.h"
#include "sim/servers/server/machine/requests.h"

#include <stdlib.h>
#include <string.h>

/* Returns 0 unless a checked application talks to another machine. */
static uint32_t peer_of(const struct server_node *node, const struct linux_tap *event)
{
    const struct sim_machine *machine = node->machine;
    if (machine->role != SIM_ROLE_APPLICATION || !machine->as_app.is_checked) {
        return 0;
    }

    uint32_t peer = server_machine_at(node->world, event->peer_address);
    if (peer == machine->number) {
        return 0;
    }
    return peer;
}

static struct sim_connection_log *log_of(struct server_node *node)
{
    if (!node->connection_log) {
        node->connection_log = sim_allocate(sizeof *node->connection_log);
        *node->connection_log = (struct sim_connection_log){0};
    }
    return node->connection_log;
}

static struct sim_logged_connection *find_open(struct sim_connection_log *log, uint64_t id)
{
    for (uint32_t slot = log->open_count; slot > 0; slot--) {
        if (log->open[slot - 1].id == id) {
            return &log->open[slot - 1];
        }
    }
    return NULL;
}

static struct sim_logged_connection *add_open(struct sim_connection_log *log,
                                              struct sim_logged_connection connection)
{
    log->open = sim_resize(log->open, (log->open_count + 1) * sizeof connection);
    log->open[log->open_count] = connection;
    log->attempt_count++;
    return &log->open[log->open_count++];
}

static struct sim_logged_peer *sum_of(struct sim_connection_log *log, uint32_t peer)
{
    for (uint32_t slot = 0; slot < log->peer_count; slot++) {
        if (log->peers[slot].peer == peer) {
            return &log->peers[slot];
        }
    }

    log->peers = sim_resize(log->peers, (log->peer_count + 1) * sizeof *log->peers);
    log->peers[log->peer_count] = (struct sim_logged_peer){.peer = peer};
    return &log->peers[log->peer_count++];
}

static void close_connection(struct sim_connection_log *log, struct sim_logged_connection *connection)
{
    struct sim_logged_peer *sum = sum_of(log, connection->peer);
    sum->closed_count++;
    sum->answered_count += connection->received_ns != 0;
    if (connection->received_ns > sum->last.received_ns) {
        sum->last = *connection;
    }

    size_t later_count = (size_t)(log->open + --log->open_count - connection);
    memmove(connection, connection + 1, later_count * sizeof *connection);
}

static void receive(struct sim_connection_log *log, struct sim_logged_connection *connection,
                    struct base_bytes bytes, uint64_t now_ns)
{
    if (server_is_http2_control(bytes)) {
        connection->control_ns = now_ns;
        return;
    }

    log->reply_count += connection->awaits_reply;
    log->received_ns = now_ns;
    connection->awaits_reply = false;
    connection->received_ns = now_ns;
    connection->received_bytes = bytes.size;

    size_t size = bytes.size;
    if (size > sizeof connection->tail) {
        size = sizeof connection->tail;
    }
    memcpy(connection->tail, bytes.data + bytes.size - size, size);
}

void server_connection_log_see_stream(struct server_node *node, const struct linux_tap *event)
{
    uint32_t peer = peer_of(node, event);
    if (peer == 0 || !event->is_initiator) {
        return;
    }

    struct sim_connection_log *log = log_of(node);
    uint64_t now_ns = node->world->now_ns;
    struct sim_logged_connection *connection = find_open(log, event->connection);
    bool is_native = !connection && event->kind == LINUX_TAP_SENT; /* Real Linux reports only the data. */
    if (event->kind == LINUX_TAP_DIALED || is_native) {
        connection = add_open(log, (struct sim_logged_connection){.id = event->connection,
                                                                  .peer = peer,
                                                                  .port = event->peer_port,
                                                                  .is_established = is_native,
                                                                  .opened_ns = now_ns});
    }
    if (!connection) { /* The process has closed it. */
        return;
    }

    switch (event->kind) {
    case LINUX_TAP_DIALED:
        break;
    case LINUX_TAP_ESTABLISHED:
        connection->is_established = true;
        break;
    case LINUX_TAP_SENT:
        if (!server_is_http2_control(event->bytes)) {
            connection->sent_ns = now_ns;
            connection->awaits_reply = true;
        }
        break;
    case LINUX_TAP_DELIVERED:
        receive(log, connection, event->bytes, now_ns);
        break;
    case LINUX_TAP_RELEASED:
    case LINUX_TAP_CLOSED:
        close_connection(log, connection);
        break;
    }
}

void server_connection_log_see_datagram(struct server_node *node, const struct linux_tap *event)
{
    if (peer_of(node, event) != 0 && event->kind == LINUX_TAP_SENT) {
        log_of(node)->attempt_count++;
    }
}

const struct sim_connection_log *server_connection_log_of(const struct sim_machine *machine)
{
    static const struct sim_connection_log none;
    const struct server_node *node = machine->target_state;
    if (!node || !node->connection_log) {
        return &none;
    }
    return node->connection_log;
}

void server_connection_log_free(struct server_node *node)
{
    if (node->connection_log) {
        free(node->connection_log->open);
        free(node->connection_log->peers);
        free(node->connection_log);
    }
}
