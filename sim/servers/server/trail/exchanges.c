/* For a lack of progress: the last message in each direction between members that are running and connected. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/servers/server/trail/search.h"
#include "sim/world/faults/hindrance.h"
#include "sim/world/trace/details.h"

#include <stdlib.h>
#include <string.h>

struct server_exchanges {
    struct sim_last_message last[SIM_MEMBERS_MAX + 1][SIM_MEMBERS_MAX + 1]; /* By sender and receiver. */
};

void server_exchanges_see_delivery(struct sim_world *world, const struct server_transfer *transfer)
{
    const struct sim_trail *trail = world->recorder.trail;
    if (!trail || trail->finding->checker != CHECK_PROGRESS || world->now_ns > trail->finding->time_ns) {
        return;
    }

    struct server_run *run = world->target_state;
    if (!run->exchanges) {
        run->exchanges = sim_allocate(sizeof *run->exchanges);
    }

    struct sim_last_message *last = &run->exchanges->last[transfer->from][transfer->to];
    bool is_repeated = transfer->label[0] != '\0' && last->size == transfer->size &&
                       strcmp(last->label, transfer->label) == 0;
    *last = (struct sim_last_message){.size = transfer->size,
                                      .time_ns = world->now_ns,
                                      .event = world->recorder.count,
                                      .from = transfer->from,
                                      .to = transfer->to,
                                      .count = is_repeated ? last->count + 1 : 1};
    memcpy(last->label, transfer->label, sizeof last->label);
}

static bool can_talk(const struct sim_world *world, const struct sim_last_message *message)
{
    const struct sim_machine *sender = sim_machine_at(world, message->from);
    const struct sim_machine *receiver = sim_machine_at(world, message->to);
    return sender->is_alive && receiver->is_alive &&
           !sim_fault_blocks_traffic(world, message->from, message->to) &&
           server_route(sender->target_state, server_address_of(receiver)) == LINUX_ROUTE_OPEN;
}

/* Looks at the pairs with `member`, or with 0 at all. Returns NULL if none is left. */
static struct sim_last_message *find_latest(const struct sim_world *world, struct server_exchanges *exchanges,
                                            uint32_t member)
{
    struct sim_last_message *latest = NULL;
    for (uint32_t from = 1; from <= world->member_count; from++) {
        for (uint32_t to = 1; to <= world->member_count; to++) {
            struct sim_last_message *message = &exchanges->last[from][to];
            bool is_wanted = message->count > 0 && (member == 0 || member == from || member == to);
            if (is_wanted && can_talk(world, message) && (!latest || message->time_ns > latest->time_ns)) {
                latest = message;
            }
        }
    }
    return latest;
}

static void take_pair(struct sim_trail *trail, struct server_exchanges *exchanges,
                      struct sim_last_message *latest)
{
    if (!latest || trail->message_count + 2 > SIM_TRAIL_MESSAGES_MAX) {
        return;
    }

    struct sim_last_message *pair[] = {latest, &exchanges->last[latest->to][latest->from]};
    for (size_t slot = 0; slot < 2; slot++) {
        if (pair[slot]->count > 0) {
            trail->messages[trail->message_count++] = *pair[slot];
            pair[slot]->count = 0;
        }
    }
}

void server_exchanges_conclude(struct sim_world *world)
{
    struct server_exchanges *exchanges = ((struct server_run *)world->target_state)->exchanges;
    struct sim_trail *trail = world->recorder.trail;
    if (!exchanges || !sim_details_are_wanted(&world->recorder)) {
        return;
    }

    trail->message_count = 0;
    take_pair(trail, exchanges, find_latest(world, exchanges, trail->finding->machine));
    for (uint32_t pair = 0; pair < SIM_TRAIL_MESSAGES_MAX / 2; pair++) {
        take_pair(trail, exchanges, find_latest(world, exchanges, 0));
    }
}
