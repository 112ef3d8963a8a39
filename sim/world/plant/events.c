/* Lost events: one event never reaches its watch, also after a reconnection. The last event before a watch
 * ends is no place for that, because its loss is only a delay. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/plant/state.h"

#include "core/base/hash.h"
#include "sim/base/memory.h"

#include <inttypes.h>

static struct plant_watch *find_watch(struct plant *plant, uint32_t client, uint64_t id)
{
    for (uint32_t slot = 0; slot < plant->now.watch_count; slot++) {
        if (plant->now.watches[slot].client == client && plant->now.watches[slot].id == id) {
            return &plant->now.watches[slot];
        }
    }
    return NULL;
}

void plant_watch_ended(struct plant *plant, uint32_t client, uint64_t id)
{
    struct plant_watch *watch = find_watch(plant, client, id);
    if (watch && watch->open_place != 0) {
        plant->is_unobservable[watch->open_place - 1] = true;
    }
    if (watch) {
        *watch = plant->now.watches[--plant->now.watch_count];
    }
}

void plant_watch_created(struct plant *plant, uint32_t client, uint64_t id)
{
    if (!find_watch(plant, client, id) && plant->now.watch_count < PLANT_WATCHES_MAX) {
        plant->now.watches[plant->now.watch_count++] = (struct plant_watch){.client = client, .id = id};
    }
}

static bool is_lost(const struct plant *plant, uint32_t client, uint64_t watch, const struct kv_event *event)
{
    return plant->now.lost_event.client == client && plant->now.lost_event.watch == watch &&
           plant->now.lost_event.revision == event->record.mod_revision &&
           plant->now.lost_event.key_hash == base_hash_bytes(0, event->record.key);
}

static void offer(struct plant *plant, struct plant_watch *watch, uint32_t member,
                  const struct kv_event *event)
{
    uint32_t place = plant->now.place_counts[PLANT_LOST_EVENT];
    plant->is_unobservable =
        sim_grow(plant->is_unobservable, &plant->event_capacity, place + 1, sizeof(bool));
    plant->is_unobservable[place] = false;
    watch->open_place = place + 1;
    if (plant_is_due(plant, PLANT_LOST_EVENT)) {
        plant->now.lost_event.client = watch->client;
        plant->now.lost_event.watch = watch->id;
        plant->now.lost_event.revision = event->record.mod_revision;
        plant->now.lost_event.key_hash = base_hash_bytes(0, event->record.key);
        plant_describe(plant, member, "a watch of %s lacks an event of revision %" PRId64,
                       sim_machine_at(plant->world, watch->client)->name, event->record.mod_revision);
    }
}

bool plant_events_received(struct plant *plant, uint32_t client, uint32_t member, struct wire_watch *batch)
{
    struct plant_watch *watch = find_watch(plant, client, batch->watch);
    if (batch->compact_revision != 0 || batch->status != BASE_OK) {
        plant_watch_ended(plant, client, batch->watch);
        return true;
    }
    if (batch->event_count == 0) {
        return true;
    }
    struct kv_event *events = base_arena_alloc(&plant->reply, batch->event_count * sizeof *events);
    uint32_t count = 0;
    for (const struct kv_event *event = batch->events; event < batch->events + batch->event_count; event++) {
        if (watch) {
            offer(plant, watch, member, event);
        }
        if (!is_lost(plant, client, batch->watch, event)) {
            events[count++] = *event;
        }
    }
    batch->events = events;
    batch->event_count = count;
    return count > 0;
}
