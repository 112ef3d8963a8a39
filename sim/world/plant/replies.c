/* Pairs the replies that reach clients with their requests, and passes on a copy that may be changed. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/plant/state.h"

void plant_listen(struct plant *plant, plant_listener *listener)
{
    plant->listener = listener;
}

void plant_sent(struct plant *plant, uint32_t client, uint32_t member, uint64_t connection,
                const struct wire_message *message)
{
    struct plant_attempt *now = &plant->now;
    const struct wire_request *sent = &message->request;
    if (plant->listener) {
        plant->listener(plant->world->now_ns, client, member, connection, message);
    }
    /* The final reads may reveal the loss of a scenario's write, but the final write is no part of the test. */
    if (message->kind != WIRE_REQUEST || client == plant->world->prober) {
        return;
    }
    struct plant_request *request = &now->requests[now->next_request++ % PLANT_REQUESTS_MAX];
    *request = (struct plant_request){.client = client,
                                      .connection = connection,
                                      .id = sent->id,
                                      .stamp = ++now->stamp,
                                      .sent_ns = plant->world->now_ns,
                                      .kind = sent->kind,
                                      .lease = sent->lease};
    if (sent->kind == WIRE_KV) {
        plant_keys_sent(plant, request, &sent->op);
    } else if (sent->kind == WIRE_WATCH_CREATE) {
        plant_watch_created(plant, client, sent->watch);
    } else if (sent->kind == WIRE_WATCH_CANCEL) {
        plant_watch_ended(plant, client, sent->watch);
    } else {
        plant_leases_sent(plant, request);
    }
}

static struct plant_request *find_request(struct plant *plant, uint32_t client, uint64_t connection,
                                          uint64_t id)
{
    struct plant_attempt *now = &plant->now;
    for (uint32_t age = 1; age <= PLANT_REQUESTS_MAX && age <= now->next_request; age++) {
        struct plant_request *request = &now->requests[(now->next_request - age) % PLANT_REQUESTS_MAX];
        if (request->client == client && request->connection == connection && request->id == id) {
            return request;
        }
    }
    return NULL;
}

const struct wire_message *plant_received(struct plant *plant, uint32_t client, uint32_t member,
                                          uint64_t connection, const struct wire_message *message)
{
    if (plant->listener) {
        plant->listener(plant->world->now_ns, client, member, connection, message);
    }
    if (message->kind != WIRE_WATCH && message->kind != WIRE_RESPONSE) {
        return message;
    }
    base_arena_reset(&plant->reply);
    struct wire_message *copy = base_arena_alloc(&plant->reply, sizeof *copy);
    *copy = *message;
    plant->now.stamp++;
    if (message->kind == WIRE_WATCH) {
        return plant_events_received(plant, client, member, &copy->watch) ? copy : NULL;
    }
    struct plant_request *request = find_request(plant, client, connection, message->response.id);
    if (request && message->response.status == BASE_OK) {
        request->member = member;
        (request->kind == WIRE_KV ? plant_keys_replied : plant_leases_replied)(plant, request,
                                                                               &copy->response);
    }
    if (request) {
        request->client = 0;
    }
    return copy;
}
