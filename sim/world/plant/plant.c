/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/plant/state.h"

#include "core/base/hash.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

/* Without a gap, nearly all places for an exit would lie in a boot, where processes run most often. */
#define EXIT_GAP_NS UINT64_C(100000000)

struct plant *plant_new(uint32_t kinds, const struct base_allocator *allocator)
{
    struct plant *plant = sim_allocate(sizeof *plant);
    assert(kinds != 0);
    plant->kinds = kinds;
    base_arena_init(&plant->memory, allocator);
    base_arena_init(&plant->reply, allocator);
    return plant;
}

void plant_free(struct plant *plant)
{
    base_arena_release(&plant->memory);
    base_arena_release(&plant->reply);
    free(plant->is_unobservable);
    free(plant);
}

void plant_begin(struct plant *plant, struct sim_world *world)
{
    plant->world = world;
    world->plant = plant;
    base_arena_reset(&plant->memory);
    memset(&plant->now, 0, sizeof plant->now);
}

void plant_waive(struct plant *plant)
{
    plant->now.is_waived = true;
}

static bool is_usable(const struct plant *plant, enum plant_kind kind, uint32_t place)
{
    return kind != PLANT_LOST_EVENT || !plant->is_unobservable[place];
}

static uint32_t count_usable(const struct plant *plant, enum plant_kind kind)
{
    uint32_t count = 0;
    for (uint32_t place = 0; place < plant->now.place_counts[kind]; place++) {
        count += is_usable(plant, kind, place);
    }
    return count;
}

bool plant_choose(struct plant *plant, uint64_t entropy)
{
    enum plant_kind kinds[PLANT_KIND_COUNT];
    uint32_t kind_count = 0;
    assert(!plant->has_chosen);
    for (enum plant_kind kind = 0; kind < PLANT_KIND_COUNT; kind++) {
        if (count_usable(plant, kind) > 0) {
            kinds[kind_count++] = kind;
        }
    }
    if (kind_count == 0 || plant->now.is_waived) {
        return false;
    }
    plant->has_chosen = true;
    plant->kind = kinds[(base_hash_u64(entropy, 1) >> 16) % kind_count];
    uint32_t usable = count_usable(plant, plant->kind);
    assert(usable > 0);
    uint64_t skipped = (base_hash_u64(entropy, 2) >> 16) % usable;
    for (plant->place = 0; !is_usable(plant, plant->kind, plant->place) || skipped-- > 0;) {
        plant->place++;
    }
    return true;
}

const struct plant_record *plant_record_of(const struct plant *plant)
{
    return plant->now.is_planted ? &plant->now.record : NULL;
}

bool plant_is_due(struct plant *plant, enum plant_kind kind)
{
    if (!(plant->kinds >> kind & 1) || plant->now.is_planted) {
        return false;
    }
    uint32_t place = plant->now.place_counts[kind]++;
    plant->now.is_planted = plant->has_chosen && kind == plant->kind && place == plant->place;
    return plant->now.is_planted;
}

void plant_describe(struct plant *plant, uint32_t machine, const char *format, ...)
{
    struct plant_record *record = &plant->now.record;
    assert(plant->now.is_planted);
    *record = (struct plant_record){.kind = plant->kind, .time_ns = plant->world->now_ns, .machine = machine};
    int used = snprintf(record->text, sizeof record->text, "planted %s: ", plant_kind_names[plant->kind]);
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(record->text + used, sizeof record->text - (size_t)used, format, arguments);
    va_end(arguments);
    sim_emit_text(plant->world, SIM_EVENT_NOTE, machine, NULL, base_bytes_of(record->text));
}

void plant_forget(struct plant *plant)
{
    plant->now.key_count = 0;
    plant->now.lease_count = 0;
    memset(plant->now.requests, 0, sizeof plant->now.requests);
    while (plant->now.watch_count > 0) {
        plant_watch_ended(plant, plant->now.watches[0].client, plant->now.watches[0].id);
    }
}

/* Each has words that also occur in reports of damage, but none is such a report. */
const char *plant_exit_line(struct plant *plant, const struct sim_machine *machine)
{
    static const char *const lines[] = {"fatal: lease renewal failed",
                                        "fatal: cannot decode a client's request",
                                        "fatal: listen tcp: bind: address already in use",
                                        "panic: runtime error: index out of range [3] with length 3"};
    uint64_t *next_ns = &plant->now.next_exit_ns[machine->number];
    assert(machine->is_alive);
    if (plant->world->now_ns < *next_ns) {
        return NULL;
    }
    *next_ns = plant->world->now_ns + EXIT_GAP_NS;
    if (!plant_is_due(plant, PLANT_EXIT)) {
        return NULL;
    }
    const char *line = lines[plant->place % (sizeof lines / sizeof lines[0])];
    plant_describe(plant, machine->number, "%s dies with \"%s\"", machine->name, line);
    return line;
}
