/* Keeps count of the messages that could not be read. The rules take each for whatever would excuse its receiver, so they
 * stay sound. But they see nothing of a connection or a link that stays unreadable. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/raft/state.h"

#include "sim/base/text.h"

enum { BLIND_PERCENT = 5 };

void driver_count_message(struct driver_observer *observer, const struct server_peer_message *message,
                          bool is_read)
{
    const struct sim_world *world = observer->run->world;
    struct driver_unread *unread = &observer->unread;
    struct driver_gap *gap = &observer->members[message->from].gaps[message->to];
    unread->message_count++;
    if (is_read) {
        gap->is_open &= gap->connection != message->connection;
        return;
    }

    if (unread->count++ == 0) {
        driver_quote_message(message->from, message->to, observer->piece->bytes, unread->example,
                             sizeof unread->example);
    }
    if (!gap->is_open || gap->connection != message->connection) {
        *gap = (struct driver_gap){.is_open = true,
                                   .connection = message->connection,
                                   .since_ns = world->now_ns};
    }
    unread->has_lasted |= world->now_ns - gap->since_ns > world->options.cluster.election_ns;
}

void driver_count_forgotten_datagram(struct driver_observer *observer)
{
    struct driver_unread *unread = &observer->unread;
    unread->has_lasted = true;
    if (unread->count++ == 0) {
        sim_text_append(unread->example, sizeof unread->example,
                        "a datagram arrived after more than 32,768 later ones");
    }
}

bool driver_rules_are_blind(const struct driver_observer *observer)
{
    const struct driver_unread *unread = &observer->unread;
    return unread->has_lasted ||
           (unread->count > 0 && 100 * unread->count >= BLIND_PERCENT * unread->message_count);
}
