/* Lua's API has no identity for a frame, so this uses the private pointer i_ci, but never reads through it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/slicing/activations.h"

struct entry {
    const void *address;
    struct script_moment moment;
};

static struct base_bytes key_of(const void *const *address)
{
    return (struct base_bytes){(const uint8_t *)address, sizeof *address};
}

static struct script_moment get(const struct script_activations *all, const void *address)
{
    const struct entry *entry = base_map_get(&all->moments, key_of(&address));
    return entry ? entry->moment : (struct script_moment){0};
}

static void set(struct script_activations *all, const void *address, struct script_moment moment)
{
    struct entry *entry = base_map_get(&all->moments, key_of(&address));
    if (!entry) {
        entry = base_arena_alloc(all->arena, sizeof *entry);
        entry->address = address;
        base_map_insert(&all->moments, key_of(&entry->address), entry);
    }
    entry->moment = moment;
}

void script_activations_note_closure(struct script_activations *all, const void *closure,
                                     struct script_moment creation)
{
    set(all, closure, creation);
}

struct script_activation *script_activation_begin(struct script_activations *all, lua_State *lua,
                                                  lua_Debug *frame)
{
    (void)lua_getinfo(lua, "f", frame);
    const void *closure = lua_topointer(lua, -1);
    lua_pop(lua, 1);

    struct script_activation *activation = base_arena_alloc(all->arena, sizeof *activation);
    *activation = (struct script_activation){.creation = get(all, closure)};
    set(all, frame->i_ci, (struct script_moment){.activation = activation});
    return activation;
}

void script_activation_skip(struct script_activations *all, const lua_Debug *frame)
{
    set(all, frame->i_ci, (struct script_moment){0});
}

const struct script_activation *script_activation_of(const struct script_activations *all,
                                                     const lua_Debug *frame)
{
    return get(all, frame->i_ci).activation;
}
