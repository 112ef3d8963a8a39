/* Connects the built-in client to a driver's sessions. Endpoints, retries and failover stay the client's, so they
 * are the same on every target.
 *
 * The client speaks the model's wire messages. WIRE_HELLO opens a session, which translates requests into the
 * server's protocol. The session delivers WIRE_WELCOME once it is connected, then responses, and NULL if the
 * connection is lost.
 *
 * `deliver` runs inside the session, so it must neither free it nor call the client. It queues the message, and
 * only marks a lost connection. free_lost closes that later, when the client opens or closes a connection. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/state.h"

#include "core/base/crc32c.h"
#include "sim/base/memory.h"
#include "sim/check/client/other_clients.h"
#include "sim/servers/server/others.h"
#include "sim/servers/server/syncs/syncs.h"
#include "sim/servers/server/trail/trail.h"
#include "sim/world/client/lease_reader.h"

#include <stdlib.h>

struct server_connection {
    struct server_connection *next;
    struct server_node *client;
    struct sim_machine *member;
    uint64_t number;
    uint32_t incarnation; /* Of the member that accepted it; 0 before that. */
    bool is_lost;
    struct server_session *session;
};

static uint32_t checksum(struct base_bytes file)
{
    return base_crc32c(0, file.data, file.size);
}

enum base_status server_read_backup(const struct sim_world *world, struct base_bytes file,
                                    struct member_backup_info *out)
{
    const struct server *server = world->target->context;
    const struct server_run *run = world->target_state;
    if (!server->driver->read_backup) { /* Only the server itself can tell a damaged one. */
        *out = (struct member_backup_info){0};
        return BASE_OK;
    }
    enum base_status status = server->driver->read_backup(file, out);
    uint32_t sum = checksum(file);
    for (const struct server_backup *backup = run->backups; backup; backup = backup->next) {
        if (status == BASE_OK && backup->checksum == sum) {
            out->cluster_id = backup->cluster_id;
        }
    }
    return status;
}

/* The member's machine, or that of the proxy that stands in for it. */
static struct sim_machine *destination(const struct server_node *client, struct sim_machine *member)
{
    sim_machine_number proxy = client->machine->as_client.proxies[member->number - 1];
    return proxy != 0 ? sim_machine_at(client->world, proxy) : member;
}

static bool is_accepted(const struct server_connection *connection)
{
    return !connection->is_lost && connection->member->is_alive &&
           connection->incarnation == connection->member->life;
}

static void observe_response(const struct server_connection *connection, const struct wire_response *response)
{
    struct sim_machine *member = connection->member;
    struct server_run *run = member->world->target_state;
    member->as_member.served += !sim_is_lease_reader(member->world, connection->client->machine->number);
    server_saw_reply(connection->client, response);
    server_trail_see_reply(connection->client, member->number, response);
    server_syncs_see_reply(connection->client, connection->number, member->number, response);
    if (response->data.size > 0 && connection->client->server->driver->read_backup) {
        struct server_backup *backup = sim_allocate(sizeof *backup);
        *backup =
            (struct server_backup){run->backups, checksum(response->data), member->as_member.cluster_id};
        run->backups = backup;
    }
    bool is_direct = connection->session->port == 0; /* A proxy passes on any member's reply. */
    if (is_direct && is_accepted(connection) && connection->client->server->driver->replied) {
        connection->client->server->driver->replied(server_node_of(member), response);
    }
}

static void mark_lost(struct server_connection *connection)
{
    connection->member->as_member.connection_count -= is_accepted(connection);
    connection->is_lost = true;
}

/* The client takes the message in a step of its own, so it never re-enters the session. */
static void deliver(void *context, const struct wire_message *message)
{
    struct server_connection *connection = context;
    struct sim_world *world = connection->client->world;
    uint32_t client = connection->client->machine->number;
    if (!message) {
        mark_lost(connection);
    } else if (message->kind == WIRE_WELCOME) {
        uint16_t port = connection->client->machine->as_client.ports[connection->member->number - 1];
        struct sim_machine *host = destination(connection->client, connection->member);
        const struct server_other *proxy =
            port != 0 ? server_other_listening(server_node_of(host), port) : NULL;
        if (proxy && proxy->node->has_namespace_proxy) {
            sim_world_halt(
                world, SIM_HALT_USAGE,
                "c:client: the proxy on %s has a --namespace, which changes the keys, so the checkers cannot "
                "compare its replies; use such a proxy only from applications",
                host->name);
        } else if (proxy) {
            check_client_proxy(world->check, client, connection->member->number,
                               (struct check_proxy_place){host->name, proxy->name, port});
        }
        connection->incarnation = connection->member->life;
        connection->member->as_member.connection_count += is_accepted(connection);
    } else if (message->kind == WIRE_RESPONSE) {
        observe_response(connection, &message->response);
        const struct sim_machine *source = destination(connection->client, connection->member);
        world->recorder.reply =
            (struct sim_reply_source){world->now_ns, client, source->number, connection->session->port};
    }
    struct sim_frame *frame =
        sim_frame_new(world, connection->member->number, client, connection->number, message);
    sim_push(world, world->now_ns, SIM_ITEM_REPLY, client, frame, 0);
}

static void free_lost(struct server_node *node)
{
    for (struct server_connection **at = &node->connections; *at;) {
        struct server_connection *connection = *at;
        if (connection->is_lost) {
            *at = connection->next;
            if (connection->session) {
                node->server->driver->close(connection->session);
            }
            free(connection);
        } else {
            at = &connection->next;
        }
    }
}

static void open_connection(struct server_node *node, struct sim_machine *member, uint64_t number)
{
    struct server_connection *connection = sim_allocate(sizeof *connection);
    const struct server_session settings = {.node = node,
                                            .kernel = node->kernel,
                                            .address = server_address_of(destination(node, member)),
                                            .port = node->machine->as_client.ports[member->number - 1],
                                            .timeout_ns = node->machine->as_client.timeout_ns,
                                            .context = connection,
                                            .deliver = deliver};
    *connection = (struct server_connection){.next = node->connections,
                                             .client = node,
                                             .member = member,
                                             .number = number};
    node->connections = connection;
    if (destination(node, member)->is_unresolvable) {
        deliver(connection, NULL);
    } else {
        connection->session = node->server->driver->open(&settings);
    }
}

void server_client_send(struct sim_machine *client, uint32_t member, uint64_t number,
                        const struct wire_message *message)
{
    struct server_node *node = server_node_of(client);
    struct server_connection *connection = node->connections;
    while (connection && connection->number != number) {
        connection = connection->next;
    }
    if (message->kind == WIRE_HELLO) {
        if (!connection) { /* Otherwise it is a retransmission, which TCP does by itself. */
            free_lost(node);
            open_connection(node, sim_machine_at(node->world, member), number);
        }
    } else if (connection && message->kind == WIRE_GOODBYE) {
        mark_lost(connection);
        free_lost(node);
    } else if (connection && !connection->is_lost) {
        if (message->kind == WIRE_REQUEST) {
            sim_cover_asked(connection->member, &message->request);
            server_saw_request(node, &message->request);
            server_trail_see_request(node, connection->member->number, &message->request);
            server_syncs_see_request(node, number, connection->session->port == 0, &message->request);
        }
        node->server->driver->send(connection->session, message);
    }
}

void server_clients_pause(struct server_node *node)
{
    for (struct server_connection *connection = node->connections; connection;
         connection = connection->next) {
        if (!connection->is_lost && node->server->driver->pause) {
            node->server->driver->pause(connection->session, node->machine->is_paused);
        }
    }
}

void server_clients_close(struct server_node *node)
{
    for (struct server_connection *connection = node->connections; connection;
         connection = connection->next) {
        mark_lost(connection);
    }
    free_lost(node);
}
