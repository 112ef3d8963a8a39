/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/effects/effects.h"

#include <assert.h>

enum { ALIGN = 8 };

/* Packs copies into one block. With a NULL block it only measures their size. */
struct packer {
    uint8_t *block;
    size_t used;
};

static const void *pack(struct packer *packer, const void *data, size_t size)
{
    uint8_t *at = packer->block ? packer->block + packer->used : NULL;
    if (at && size > 0) {
        memcpy(at, data, size);
    }
    packer->used += (size + ALIGN - 1) & ~(size_t)(ALIGN - 1);
    return size > 0 ? at : NULL;
}

static void pack_bytes(struct packer *packer, struct fl_bytes *bytes)
{
    bytes->data = pack(packer, bytes->data, bytes->size);
}

static void pack_entries(struct packer *packer, struct fl_bytes *message)
{
    const struct fl_entry *entries = message->data;
    size_t count = message->size / sizeof *entries;
    struct fl_entry *copies = (struct fl_entry *)(uintptr_t)pack(packer, entries, message->size);
    for (size_t i = 0; i < count; i++) {
        struct fl_bytes bytes = entries[i].bytes;
        pack_bytes(packer, &bytes);
        if (copies) {
            copies[i].bytes = bytes;
        }
    }
    message->data = copies;
}

static void pack_effect(struct packer *packer, struct guest_effect *effect)
{
    if (effect->kind == GUEST_APPEND) {
        pack_entries(packer, &effect->message);
    } else {
        pack_bytes(packer, &effect->message);
    }
    if (effect->kind == GUEST_APPLY) {
        pack_bytes(packer, &effect->entry.bytes);
    } else if (effect->kind == GUEST_SAVE || effect->kind == GUEST_RESTORE) {
        pack_bytes(packer, &effect->snapshot.own);
        pack_bytes(packer, &effect->snapshot.state);
    }
    if (effect->label) {
        effect->label = pack(packer, effect->label, strlen(effect->label) + 1);
    }
}

struct guest_effect *guest_effects_at(const struct guest_effects *effects, uint32_t place)
{
    assert(place < effects->count);
    return &effects->list[(effects->first + place) & (effects->capacity - 1)];
}

static struct guest_effect *make_room(struct guest_effects *effects)
{
    if (effects->count == effects->capacity) {
        uint32_t capacity = effects->capacity == 0 ? 16 : effects->capacity * 2;
        struct guest_effect *list = base_alloc(effects->allocator, capacity * sizeof *list);
        for (uint32_t i = 0; i < effects->count; i++) {
            list[i] = *guest_effects_at(effects, i);
        }
        base_free(effects->allocator, effects->list, effects->capacity * sizeof *list);
        effects->list = list;
        effects->capacity = capacity;
        effects->first = 0;
    }
    effects->count++;
    return guest_effects_at(effects, effects->count - 1);
}

void guest_effects_push(struct guest_effects *effects, const struct guest_effect *effect)
{
    struct packer packer = {0};
    struct guest_effect copy = *effect;
    pack_effect(&packer, &copy);
    copy = *effect;
    copy.block_bytes = packer.used;
    copy.block = packer.used > 0 ? base_alloc(effects->allocator, packer.used) : NULL;
    packer = (struct packer){.block = copy.block};
    if (copy.block) {
        pack_effect(&packer, &copy);
    }
    *make_room(effects) = copy;
}

void guest_effects_insert(struct guest_effects *effects, uint32_t place, const struct guest_effect *effect)
{
    assert(place <= effects->count);
    (void)make_room(effects);
    for (uint32_t i = effects->count - 1; i > place; i--) {
        *guest_effects_at(effects, i) = *guest_effects_at(effects, i - 1);
    }
    *guest_effects_at(effects, place) = *effect;
}

struct guest_effect guest_effects_take(struct guest_effects *effects)
{
    struct guest_effect effect = *guest_effects_at(effects, 0);
    effects->first = (effects->first + 1) & (effects->capacity - 1);
    effects->count--;
    return effect;
}

void guest_effect_drop(const struct guest_effects *effects, struct guest_effect *effect)
{
    base_free(effects->allocator, effect->block, effect->block_bytes);
    effect->block = NULL;
}
