/* Connections: one an endpoint, numbered anew at each attempt (state.h draws
 * the states). Who waits for one is told when it is ready, who used one when it
 * is lost. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/client/state.h"

#include <assert.h>

#define HELLO_AGAIN_NS CLIENT_SECOND /* Then after 2 s, 4 s …: a kernel's pauses for a lost SYN. */

enum { REDIAL_JITTER_PERCENT = 20 };

/* What must hold between two calls. */
static void check(const struct client_connection *connection)
{
    bool is_open = connection->state == CLIENT_DIALING || connection->state == CLIENT_READY;
    assert(is_open == (connection->number != 0));
    assert(!connection->is_pinged || connection->state == CLIENT_READY);
    assert(!connection->is_dormant || (connection->state == CLIENT_READY && !connection->is_pinged));
}

static void become(struct client *client, struct client_connection *connection,
                   enum client_connection_state state)
{
    client->idle_count -= connection->state == CLIENT_IDLE;
    client->ready_count -= connection->state == CLIENT_READY;
    connection->state = state;
    client->idle_count += state == CLIENT_IDLE;
    client->ready_count += state == CLIENT_READY;
    connection->is_pinged = false;
    connection->is_dormant = false;
    connection->is_leaving = false;
}

static void send(struct client *client, const struct client_connection *connection,
                 const struct wire_message *message)
{
    assert(connection->number != 0);
    client->host.send(client->host.context, connection->endpoint, connection->number, message);
}

static void send_kind(struct client *client, const struct client_connection *connection, enum wire_kind kind)
{
    struct wire_message message;
    memset(&message, 0, sizeof message);
    message.kind = kind;
    send(client, connection, &message);
}

static uint64_t sooner(uint64_t a_ns, uint64_t b_ns)
{
    return a_ns < b_ns ? a_ns : b_ns;
}

static void ping(struct client *client, struct client_connection *connection)
{
    connection->is_dormant = false;
    connection->is_pinged = true;
    connection->attempt_end_ns = client_after(client->now_ns, client->config.keepalive_timeout_ns);
    uint64_t look_ns = client_after(client->now_ns, client->config.keepalive_every_ns);
    client_timer_set(client, &connection->item, sooner(look_ns, connection->attempt_end_ns));
    send_kind(client, connection, WIRE_PING);
}

void client_connection_send(struct client *client, struct client_connection *connection,
                            const struct wire_message *message)
{
    send(client, connection, message);
    if (connection->is_dormant) {
        ping(client, connection); /* It may have died while nobody looked. */
    }
}

/* The pause after `failures` attempts in a row: 1 s, and 1.6 times as long each time, to a
 * limit (grpc-go, backoff.DefaultConfig). */
static uint64_t redial_delay(const struct client *client, uint32_t failures)
{
    uint64_t delay = client->config.redial_ns;
    uint64_t limit = delay > client->config.redial_max_ns ? delay : client->config.redial_max_ns;
    for (uint32_t i = 1; i < failures && delay < limit; i++) {
        delay += delay / 5 * 3;
    }
    return sooner(delay, limit);
}

/* Say HELLO, and again as long as this attempt may take: one lost on the way costs no
 * attempt. */
static void greet(struct client *client, struct client_connection *connection)
{
    uint64_t again_ns = client_after(client->now_ns, connection->hello_again_ns);
    connection->hello_again_ns *= 2;
    client_timer_set(client, &connection->item, sooner(again_ns, connection->attempt_end_ns));
    send_kind(client, connection, WIRE_HELLO);
}

static void dial(struct client *client, struct client_connection *connection)
{
    become(client, connection, CLIENT_DIALING);
    connection->number = ++client->connection_count;
    /* The longer the pauses, the longer an attempt may take (grpc-go: resetTransport). */
    uint64_t pause_ns = redial_delay(client, connection->failures + 1);
    uint64_t limit_ns = client->config.dial_timeout_ns;
    connection->attempt_end_ns = client_after(client->now_ns, pause_ns > limit_ns ? pause_ns : limit_ns);
    connection->hello_again_ns = HELLO_AGAIN_NS;
    greet(client, connection);
    check(connection);
}

void client_connections_open(struct client *client)
{
    for (uint32_t i = 0; client->idle_count > 0 && i < client->config.endpoint_count; i++) {
        if (client->connections[i].state == CLIENT_IDLE) {
            dial(client, &client->connections[i]);
        }
    }
}

/* Does anything wait for what this connection brings? */
static bool is_used(const struct client *client, const struct client_connection *connection)
{
    return client->lease_connection == connection->number || client_calls_use(client, connection->number) ||
           client_watchers_use(client, connection->number);
}

static bool is_draining(const struct client *client, const struct client_connection *connection)
{
    return connection != &client->connections[connection->endpoint];
}

static void free_draining(struct client *client, struct client_connection *connection)
{
    struct client_connection **link = &client->draining;
    while (*link != connection) {
        link = &(*link)->next_draining;
    }
    *link = connection->next_draining;
    base_free(&client->allocator, connection, sizeof *connection);
}

/* Frees a draining connection. */
static void close(struct client *client, struct client_connection *connection,
                  enum client_connection_state state)
{
    if (connection->number != 0) {
        send_kind(client, connection, WIRE_GOODBYE);
    }
    become(client, connection, state);
    connection->number = 0;
    connection->failures = 0;
    client_timer_set(client, &connection->item, CLIENT_NEVER);
    check(connection);
    if (is_draining(client, connection)) {
        free_draining(client, connection);
    }
}

void client_connections_release(struct client *client)
{
    while (client->draining) {
        free_draining(client, client->draining);
    }
    base_free(&client->allocator, client->connections,
              client->config.endpoint_count * sizeof *client->connections);
}

struct client_connection *client_connection_find(const struct client *client, uint32_t endpoint,
                                                 uint64_t number)
{
    assert(endpoint < client->config.endpoint_count);
    if (number != 0 && client->connections[endpoint].number == number) {
        return &client->connections[endpoint];
    }

    struct client_connection *connection = client->draining;
    while (connection && connection->number != number) {
        connection = connection->next_draining;
    }
    return connection;
}

void client_connections_close(struct client *client)
{
    while (client->draining) {
        close(client, client->draining, CLIENT_RETIRED);
    }
    for (uint32_t i = 0; i < client->config.endpoint_count; i++) {
        struct client_connection *connection = &client->connections[i];
        bool is_retired = connection->state == CLIENT_RETIRED || connection->is_leaving;
        close(client, connection, is_retired ? CLIENT_RETIRED : CLIENT_IDLE);
    }
}

void client_connection_use(struct client *client, uint32_t endpoint)
{
    struct client_connection *connection = &client->connections[endpoint];
    if (connection->is_leaving) {
        connection->is_leaving = false;
        client->endpoint_count++;
    } else if (connection->state == CLIENT_RETIRED) {
        become(client, connection, CLIENT_IDLE);
        client->endpoint_count++;
    }
}

void client_connection_retire(struct client *client, uint32_t endpoint)
{
    struct client_connection *connection = &client->connections[endpoint];
    if (connection->state == CLIENT_RETIRED || connection->is_leaving) {
        return;
    }
    client->endpoint_count--;
    if (connection->state != CLIENT_READY) {
        close(client, connection, CLIENT_RETIRED);
        return;
    }
    connection->is_leaving = true;
    client_connection_settle(client, connection);
}

void client_connection_settle(struct client *client, struct client_connection *connection)
{
    if (connection->is_leaving && !is_used(client, connection)) {
        close(client, connection, CLIENT_RETIRED);
    }
}

void client_connections_settle(struct client *client)
{
    struct client_connection *next = NULL;
    for (struct client_connection *connection = client->draining; connection; connection = next) {
        next = connection->next_draining;
        client_connection_settle(client, connection);
    }
}

/* grpc-go keeps the open streams of a connection after GOAWAY, and connects again for new ones. */
void client_connection_drain(struct client *client, struct client_connection *connection)
{
    if (connection->state != CLIENT_READY) {
        client_connection_lost(client, connection, true);
        return;
    }
    if (is_draining(client, connection)) {
        return;
    }

    struct client_connection *moved = base_alloc(&client->allocator, sizeof *moved);
    *moved = *connection;
    moved->is_leaving = true;
    moved->next_draining = client->draining;
    client->draining = moved;
    if (moved->item.place != 0) {
        client->timers[moved->item.place - 1] = &moved->item;
    }

    bool is_retired = connection->is_leaving;
    *connection = (struct client_connection){.item.kind = CLIENT_CONNECTION,
                                             .state = CLIENT_RETIRED,
                                             .endpoint = moved->endpoint};
    client_connection_settle(client, moved);
    if (!is_retired) {
        dial(client, connection);
    }
}

struct client_connection *client_connection_next(struct client *client, uint32_t *turn)
{
    client_connections_open(client);
    for (uint32_t i = 0; client->ready_count > 0 && i < client->config.endpoint_count; i++) {
        struct client_connection *connection = &client->connections[*turn];
        *turn = (*turn + 1) % client->config.endpoint_count;
        if (connection->state == CLIENT_READY && !connection->is_leaving) {
            return connection;
        }
    }
    return NULL;
}

struct client_connection *client_connection_pick(struct client *client, uint32_t endpoint)
{
    if (endpoint == CLIENT_ANY) {
        return client_connection_next(client, &client->turn);
    }
    client_connections_open(client);
    struct client_connection *connection = &client->connections[endpoint];
    return connection->state == CLIENT_READY ? connection : NULL;
}

void client_connection_hurry(struct client *client, uint32_t endpoint)
{
    struct client_connection *connection = &client->connections[endpoint];
    if (connection->state == CLIENT_BACKOFF) {
        connection->failures = 0;
        dial(client, connection);
    }
}

void client_connection_welcomed(struct client *client, struct client_connection *connection)
{
    if (connection->state != CLIENT_DIALING) {
        return;
    }
    become(client, connection, CLIENT_READY);
    connection->failures = 0;
    connection->heard_ns = client->now_ns;
    uint64_t every_ns = client->config.keepalive_every_ns;
    client_timer_set(client, &connection->item,
                     every_ns == 0 ? CLIENT_NEVER : client_after(client->now_ns, every_ns));
    check(connection);
    client_calls_ready(client);
    client_watchers_ready(client);
}

void client_connection_heard(struct client *client, struct client_connection *connection)
{
    connection->heard_ns = client->now_ns;
    if (connection->is_dormant) {
        return; /* Still nobody's. */
    }
    if (connection->is_pinged) {
        connection->is_pinged = false;
        client_timer_set(client, &connection->item,
                         client_after(client->now_ns, client->config.keepalive_every_ns));
    }
}

void client_connection_lost(struct client *client, struct client_connection *connection, bool says_goodbye)
{
    uint64_t number = connection->number;
    bool was_ready = connection->state == CLIENT_READY;
    if (says_goodbye) {
        send_kind(client, connection, WIRE_GOODBYE);
    }
    connection->number = 0;
    if (was_ready) {
        if (connection->is_leaving) {
            close(client, connection, CLIENT_RETIRED);
        } else {
            dial(client, connection);
        }
        client_keepers_reset(client, number);
        client_calls_reset(client, number);
        client_watchers_reset(client, number);
        return;
    }
    connection->failures++;
    become(client, connection, CLIENT_BACKOFF);
    uint64_t delay = redial_delay(client, connection->failures);
    uint64_t jittered = client_jittered(client, delay, REDIAL_JITTER_PERCENT);
    client_timer_set(client, &connection->item,
                     client_after(client->now_ns, connection->failures == 1 ? delay : jittered));
    check(connection);
}

/* Silence is asked about, and believed after a while. A connection that nobody uses is let
 * be, until it is used again (grpc-go: http2Client.keepalive). */
static void keepalive(struct client *client, struct client_connection *connection)
{
    uint64_t ping_ns = client_after(connection->heard_ns, client->config.keepalive_every_ns);
    if (connection->is_pinged && client->now_ns >= connection->attempt_end_ns) {
        client_connection_lost(client, connection, true);
        return;
    }

    if (!connection->is_pinged && client->now_ns < ping_ns) {
        client_timer_set(client, &connection->item, ping_ns);
    } else if (!client->config.keepalive_idle && !is_used(client, connection)) {
        connection->is_pinged = false;
        connection->is_dormant = true;
    } else if (connection->is_pinged) {
        client_timer_set(client, &connection->item, connection->attempt_end_ns);
    } else {
        ping(client, connection);
    }
    check(connection);
}

void client_connection_due(struct client *client, struct client_connection *connection)
{
    switch (connection->state) {
    case CLIENT_DIALING:
        if (client->now_ns < connection->attempt_end_ns) {
            greet(client, connection);
        } else {
            client_connection_lost(client, connection, true);
        }
        break;
    case CLIENT_BACKOFF:
        dial(client, connection);
        break;
    case CLIENT_READY:
        keepalive(client, connection);
        break;
    case CLIENT_IDLE:
    case CLIENT_RETIRED:
        assert(false && "a connection that nobody wants has no timer");
    }
}
