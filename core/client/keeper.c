/* Keepers of leases: each renews its lease every third of its TTL; unanswered, it asks
 * again twice a second (clientv3/lease.go). Over what?
 *
 * All leases of a client share one stream to one member, as etcd's do. It is left when its
 * connection breaks or the member answers with an error; half a second later the next
 * member has its turn. A member that hangs does neither, so the leases are lost, unless
 * pings break the connection in time.
 *
 * With `renews_in_turn` each keeper asks the next endpoint, in a turn of its own: in one
 * that is shared, keepers that ask at one pace find the same endpoint each time, and one
 * that is silent costs some of them their leases.
 *
 * Two instants tell how a lease does. A keeper believes in it for a TTL from when the
 * renewal was asked for: the answer may have been long under way, or have waited for a
 * client that was paused. It goes on asking for a TTL from the answer, as etcd's does:
 * the lease may have been renewed, or granted, just before that, and then lives on
 * although nobody can be sure of it until the next answer. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/client/state.h"

#include <assert.h>

#define AGAIN_NS (500 * CLIENT_MS)
#define FIRST_NS (5 * CLIENT_SECOND) /* So long at least is asked for a first answer. */

static uint64_t ttl_ns(int64_t ttl_s)
{
    uint64_t seconds = (uint64_t)ttl_s;
    return seconds > CLIENT_NEVER / CLIENT_SECOND ? CLIENT_NEVER : seconds * CLIENT_SECOND;
}

static void drop(struct client *client, struct client_keeper *keeper)
{
    (void)client_index_remove(&client->keepers, (uint64_t)keeper->lease);
    client_item_leave(client, &keeper->item);
    base_free(&client->allocator, keeper, sizeof *keeper);
}

/* Its timer: `delay_ns` from now, but not later than its end. */
static void rest(struct client *client, struct client_keeper *keeper, uint64_t delay_ns)
{
    uint64_t due_ns = client_after(client->now_ns, delay_ns);
    client_timer_set(client, &keeper->item, due_ns < keeper->end_ns ? due_ns : keeper->end_ns);
}

static uint64_t next_tick(uint64_t after_ns, uint64_t first_ns, uint64_t interval_ns)
{
    assert(after_ns >= first_ns);
    return client_after(after_ns, interval_ns - (after_ns - first_ns) % interval_ns);
}

/* clientv3's sendKeepAliveLoop looks for due renewals twice a second, and its deadlineLoop for overdue answers once a
 * second. A lease of 5 s is thus renewed every 2 s, and given up 5 to 6 s after the last answer. */
static void rest_until_polled(struct client *client, struct client_keeper *keeper, uint64_t ttl)
{
    uint64_t renewal_ns = next_tick(client_after(client->now_ns, ttl / 3), client->lease_stream_ns, AGAIN_NS);
    keeper->end_ns = next_tick(keeper->end_ns, keeper->began_ns, CLIENT_SECOND);
    rest(client, keeper, renewal_ns - client->now_ns);
}

/* The next renewal comes when a third of the TTL is over, and while a third of what is
 * believed in is left. After an answer too late for that it asks as if there was none. */
static void rest_renewed(struct client *client, struct client_keeper *keeper, uint64_t ttl)
{
    if (client->polls_leases) {
        rest_until_polled(client, keeper, ttl);
        return;
    }
    uint64_t third = ttl / 3;
    uint64_t left = keeper->deadline_ns > client->now_ns ? keeper->deadline_ns - client->now_ns : 0;
    if (left > third) {
        rest(client, keeper, left - third < third ? left - third : third);
    }
}

/* The stream of all leases: the one that stands, or a new one once its time has come. */
static struct client_connection *stream(struct client *client)
{
    if (client->lease_connection != 0) {
        return client_connection_find(client, client->lease_endpoint, client->lease_connection);
    }
    if (client->is_lease_stream_aimed) {
        client->is_lease_stream_aimed = false;
        client->turn = client->lease_endpoint;
    }
    struct client_connection *connection =
        client->now_ns < client->lease_rest_ns ? NULL : client_connection_pick(client, CLIENT_ANY);
    if (connection) {
        client->lease_connection = connection->number;
        client->lease_endpoint = connection->endpoint;
        client->lease_stream_ns = client->now_ns;
        client->lease_request_min = client->request_count + 1;
    }
    return connection;
}

static void break_stream(struct client *client)
{
    client->lease_connection = 0;
    client->lease_rest_ns = client_after(client->now_ns, AGAIN_NS);
}

void client_keepers_reset(struct client *client, uint64_t connection)
{
    if (client->lease_connection != 0 && (connection == 0 || connection == client->lease_connection)) {
        break_stream(client);
    }
}

void client_keeper_due(struct client *client, struct client_keeper *keeper)
{
    if (client->now_ns >= keeper->end_ns) {
        if (client->gave_up) {
            client->gave_up(client->host.context, keeper->lease);
        }
        drop(client, keeper);
        return;
    }
    keeper->is_unanswered = true;
    struct client_connection *connection =
        client->config.renews_in_turn ? client_connection_next(client, &keeper->turn) : stream(client);
    if (connection) {
        struct wire_message message;
        memset(&message, 0, sizeof message);
        message.kind = WIRE_REQUEST;
        message.request.kind = WIRE_LEASE_KEEPALIVE;
        message.request.is_streamed = !client->config.renews_in_turn;
        message.request.lease = keeper->lease;
        message.request.id = client_item_request(client, &keeper->item);
        /* A stream is begun only where there is a leader, and then waits for one a while. */
        message.request.require_leader = client->config.renews_in_turn ||
                                         client_item_number(message.request.id) == client->lease_request_min;
        if (keeper->item.id_min == CLIENT_NEVER) {
            keeper->item.id_min = message.request.id; /* Late answers to all since then are good news too. */
        }
        keeper->asked[keeper->asked_count++ % CLIENT_ASKED_MAX] =
            (struct client_asked){.id = message.request.id, .sent_ns = client->now_ns};
        client_connection_send(client, connection, &message);
    }
    rest(client, keeper, AGAIN_NS);
}

/* The answer to a question that is not remembered any more promises nothing new. */
static uint64_t promised_until(const struct client_keeper *keeper, uint64_t id, uint64_t ttl)
{
    for (uint32_t i = 0; i < CLIENT_ASKED_MAX; i++) {
        if (keeper->asked[i].id == id) {
            uint64_t until_ns = client_after(keeper->asked[i].sent_ns, ttl);
            return until_ns > keeper->deadline_ns ? until_ns : keeper->deadline_ns;
        }
    }
    return keeper->deadline_ns;
}

void client_keeper_answered(struct client *client, struct client_keeper *keeper,
                            const struct wire_response *response)
{
    bool is_renewed = response->status == BASE_OK && response->ttl_s > 0;
    if (is_renewed) {
        uint64_t ttl = ttl_ns(response->ttl_s);
        keeper->is_unanswered = false;
        keeper->deadline_ns = promised_until(keeper, response->id, ttl);
        keeper->end_ns = client_after(client->now_ns, ttl);
        rest_renewed(client, keeper, ttl);
    } else if (response->status == BASE_OK || response->status == BASE_LEASE_NOT_FOUND) {
        drop(client, keeper);
    } else {
        if (client->lease_connection != 0 && client_item_number(response->id) >= client->lease_request_min) {
            break_stream(client);
        }
        rest(client, keeper, AGAIN_NS);
    }
}

void client_keep(struct client *client, int64_t lease, int64_t ttl_s, uint64_t until_ns)
{
    assert(lease != 0);
    assert(ttl_s > 0);
    client_forget(client, lease);
    struct client_keeper *keeper = base_zalloc(&client->allocator, sizeof *keeper);
    keeper->item.kind = CLIENT_KEEPER;
    keeper->lease = lease;
    keeper->began_ns = client->now_ns;
    keeper->deadline_ns = until_ns;
    uint64_t ttl = ttl_ns(ttl_s);
    keeper->end_ns = client_after(client->now_ns, ttl > FIRST_NS ? ttl : FIRST_NS);
    keeper->turn = client->turn; /* Keepers begin their rounds at different endpoints. */
    client->turn = (client->turn + 1) % client->config.endpoint_count;
    client_item_enter(client, &keeper->item);
    client_index_insert(client, &client->keepers, (uint64_t)lease, keeper);
    client_keeper_due(client, keeper);
}

void client_forget(struct client *client, int64_t lease)
{
    struct client_keeper *keeper = client_index_get(&client->keepers, (uint64_t)lease);
    if (keeper) {
        drop(client, keeper);
    }
}

void client_keepers_release(struct client *client)
{
    for (uint32_t i = 0; i < client->keepers.count; i++) {
        base_free(&client->allocator, client->keepers.values[i], sizeof(struct client_keeper));
    }
    client_index_release(client, &client->keepers);
}
