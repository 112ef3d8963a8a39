/* Shows a driver what its members send, in every run. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/trail/search.h"

#include "sim/world/trace/details.h"

static const struct server_driver *driver_of(const struct sim_world *world)
{
    return ((const struct server *)world->target->context)->driver;
}

static bool is_member(const struct sim_world *world, uint32_t machine)
{
    return machine > 0 && machine <= world->member_count;
}

bool server_show_piece(struct sim_world *world, const struct server_piece *piece, char label[SIM_LABEL_BYTES])
{
    const struct server_driver *driver = driver_of(world);
    label[0] = '\0';
    if (!driver->peer_traffic || !is_member(world, piece->from) || piece->to == 0 ||
        piece->to == piece->from) {
        return false;
    }

    struct server_node *sender = sim_machine_at(world, piece->from)->target_state;
    if (piece->kind == SERVER_PIECE_SENT && (is_member(world, piece->to) || sender->last_sent_ns != 0)) {
        sender->last_sent_ns = world->now_ns;
    }

    if (is_member(world, piece->to) && sim_details_are_wanted(&world->recorder)) {
        return driver->peer_traffic(world, piece, label);
    }
    if (is_member(world, piece->to)) {
        return driver->peer_traffic(world, piece, NULL);
    }
    if (piece->kind == SERVER_PIECE_SENT) {
        driver->client_traffic(world, piece->from, piece->to);
    }
    return false;
}

bool server_show_stream(struct server_node *node, const struct linux_tap *tap, char label[SIM_LABEL_BYTES])
{
    label[0] = '\0';
    bool is_discarded = tap->kind == LINUX_TAP_DELIVERED && tap->is_orphaned;
    if (!driver_of(node->world)->peer_traffic || is_discarded || !sim_is_member(node->machine)) {
        return false;
    }

    uint32_t own = node->machine->number;
    uint32_t peer = server_machine_at(node->world, tap->peer_address);
    struct server_piece piece = {.kind = SERVER_PIECE_CLOSED,
                                 .carrier = SERVER_BY_TCP,
                                 .from = own,
                                 .to = peer,
                                 .connection = tap->connection,
                                 .is_from_initiator = tap->is_initiator,
                                 .port = tap->port,
                                 .bytes = tap->bytes};
    if (tap->is_initiator) {
        piece.port = tap->peer_port;
    }

    if (tap->kind == LINUX_TAP_SENT) {
        piece.kind = SERVER_PIECE_SENT;
        piece.is_foreign = tap->is_initiator && !server_node_needs(node, tap->pid);
    } else if (tap->kind == LINUX_TAP_DELIVERED) {
        piece.kind = SERVER_PIECE_ARRIVED;
        piece.from = peer;
        piece.to = own;
        piece.is_from_initiator = !tap->is_initiator;
    }
    return server_show_piece(node->world, &piece, label);
}
