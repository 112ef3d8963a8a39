/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/faults/link_owners.h"

#include "sim/base/memory.h"
#include "sim/world/faults/record.h"
#include "sim/world/inside.h"
#include "sim/world/programs/processes.h"

#include <assert.h>
#include <stdlib.h>

struct sim_link_claim {
    uint32_t owner;
    uint32_t from, to; /* If only one is 0, the claim is the pattern for the links of the other. */
    uint32_t aspects;
    struct sim_link_options options; /* Only the fields of `aspects` count. */
};

/* What lies under the layers of one link, or of the network. */
struct sim_link_base {
    uint32_t from, to;
    bool follows_network;
    struct sim_link_options options; /* Unless it follows the network. */
    uint16_t spare_slot; /* Its slot of world->links while it needs none. The world never frees a slot. */
};

static struct sim_link_owners *owners_of(const struct sim_world *world)
{
    return &world->faults->link_owners;
}

void sim_link_owners_release(struct sim_link_owners *owners)
{
    free(owners->claims);
    free(owners->bases);
}

uint32_t sim_link_owner_switch(struct sim_world *world, uint32_t owner)
{
    uint32_t previous = owners_of(world)->current;
    owners_of(world)->current = owner;
    return previous;
}

/* --- claims --- */

static bool covers(const struct sim_link_claim *claim, uint32_t from, uint32_t to, uint32_t aspects)
{
    return claim->from == from && claim->to == to && (claim->aspects & aspects) != 0;
}

static bool is_claimed(const struct sim_link_owners *owners, uint32_t from, uint32_t to, uint32_t aspects)
{
    for (uint32_t slot = 0; slot < owners->claim_count; slot++) {
        if (covers(&owners->claims[slot], from, to, aspects)) {
            return true;
        }
    }
    return false;
}

static void add_claim(struct sim_link_owners *owners, struct sim_link_claim claim)
{
    claim.owner = owners->current;
    owners->claims = sim_grow(owners->claims, &owners->claim_capacity, owners->claim_count + 1, sizeof claim);
    owners->claims[owners->claim_count++] = claim;
}

static void remove_claim(struct sim_link_owners *owners, uint32_t slot)
{
    assert(slot < owners->claim_count);
    owners->claim_count--;
    memmove(&owners->claims[slot], &owners->claims[slot + 1],
            (owners->claim_count - slot) * sizeof *owners->claims);
}

/* Returns claim_count if the current owner has no such claim. */
static uint32_t own_claim(const struct sim_link_owners *owners, uint32_t from, uint32_t to,
                          enum sim_link_aspect aspect)
{
    for (uint32_t slot = 0; slot < owners->claim_count; slot++) {
        if (owners->claims[slot].owner == owners->current &&
            covers(&owners->claims[slot], from, to, aspect)) {
            return slot;
        }
    }
    return owners->claim_count;
}

void sim_link_claim(struct sim_world *world, uint32_t from, uint32_t to, enum sim_link_aspect aspect)
{
    struct sim_link_owners *owners = owners_of(world);
    assert(aspect == SIM_LINK_CUT || aspect == SIM_LINK_HOLD);
    if (own_claim(owners, from, to, aspect) == owners->claim_count) {
        add_claim(owners, (struct sim_link_claim){.from = from, .to = to, .aspects = aspect});
    }
}

bool sim_link_owner_holds(const struct sim_world *world, uint32_t from, uint32_t to)
{
    const struct sim_link_owners *owners = owners_of(world);
    return own_claim(owners, from, to, SIM_LINK_HOLD) < owners->claim_count;
}

void sim_link_drop_claims(struct sim_world *world, uint32_t from, uint32_t to, enum sim_link_aspect aspect)
{
    struct sim_link_owners *owners = owners_of(world);
    for (uint32_t slot = owners->claim_count; slot-- > 0;) {
        if (covers(&owners->claims[slot], from, to, aspect)) {
            remove_claim(owners, slot);
        }
    }
}

/* --- settings --- */

static struct sim_link_base *base_of(struct sim_world *world, uint32_t from, uint32_t to)
{
    struct sim_link_owners *owners = owners_of(world);
    uint32_t slot = 0;
    while (slot < owners->base_count && (owners->bases[slot].from != from || owners->bases[slot].to != to)) {
        slot++;
    }
    if (slot == owners->base_count) {
        owners->bases = sim_grow(owners->bases, &owners->base_capacity, slot + 1, sizeof *owners->bases);
        owners->bases[owners->base_count++] = (struct sim_link_base){.from = from, .to = to};
    }

    /* Without a layer, the world has the base, and a C program may have changed it there. */
    struct sim_link_base *base = &owners->bases[slot];
    if (!is_claimed(owners, from, to, SIM_LINK_SETTINGS)) {
        base->follows_network = from != 0 && sim_link_of(world, from, to)->options == 0;
        sim_link_options(world, from, to, &base->options);
    }
    return base;
}

static struct sim_link_options layered_options(const struct sim_world *world,
                                               const struct sim_link_base *base)
{
    const struct sim_link_owners *owners = owners_of(world);
    struct sim_link_options options = base->follows_network ? world->options.network : base->options;
    for (uint32_t slot = 0; slot < owners->claim_count; slot++) {
        const struct sim_link_claim *layer = &owners->claims[slot];
        if (covers(layer, base->from, base->to, SIM_LINK_LATENCY)) {
            options.latency = layer->options.latency;
        }
        if (covers(layer, base->from, base->to, SIM_LINK_LOSS)) {
            options.loss_ppm = layer->options.loss_ppm;
        }
        if (covers(layer, base->from, base->to, SIM_LINK_REORDER)) {
            options.reorder_ppm = layer->options.reorder_ppm;
        }
    }
    return options;
}

static void apply_to_link(struct sim_world *world, struct sim_link_base *base)
{
    struct sim_link *link = sim_link_of(world, base->from, base->to);
    if (link->options == 0 && base->spare_slot != 0) {
        link->options = base->spare_slot;
        world->links[link->options - 1] = world->options.network;
    }
    struct sim_link_options options = layered_options(world, base);
    sim_link(world, base->from, base->to, &options);

    if (base->follows_network && !is_claimed(owners_of(world), base->from, base->to, SIM_LINK_SETTINGS)) {
        base->spare_slot = link->options;
        link->options = 0;
        sim_fault_end_link_settings(world, base->from, base->to);
    }
}

static void apply(struct sim_world *world, struct sim_link_base *base)
{
    if (base->from != 0) {
        apply_to_link(world, base);
        return;
    }
    struct sim_link_options options = layered_options(world, base);
    sim_network(world, &options);

    struct sim_link_owners *owners = owners_of(world);
    for (uint32_t slot = 0; slot < owners->base_count; slot++) {
        struct sim_link_base *link = &owners->bases[slot];
        if (link->follows_network && is_claimed(owners, link->from, link->to, SIM_LINK_SETTINGS)) {
            apply_to_link(world, link);
        }
    }
}

void sim_link_base_options(struct sim_world *world, uint32_t from, uint32_t to, struct sim_link_options *out)
{
    const struct sim_link_base *base = base_of(world, from, to);
    *out = base->follows_network ? base_of(world, 0, 0)->options : base->options;
}

void sim_link_configure(struct sim_world *world, uint32_t from, uint32_t to,
                        const struct sim_link_options *options, uint32_t aspects)
{
    assert((from == 0) == (to == 0));
    struct sim_link_owners *owners = owners_of(world);
    struct sim_link_base *base = base_of(world, from, to);
    if (owners->current == 0) {
        base->follows_network = false;
        base->options = *options;
    } else {
        assert((aspects & SIM_LINK_SETTINGS) != 0);
        add_claim(owners,
                  (struct sim_link_claim){.from = from, .to = to, .aspects = aspects, .options = *options});
    }
    apply(world, base);
}

/* --- all links of one machine --- */

static bool is_pattern(const struct sim_link_claim *claim)
{
    return (claim->from == 0) != (claim->to == 0);
}

/* Copies the pattern to the link between its machine and `peer`. */
static void cover_peer(struct sim_world *world, struct sim_link_claim pattern, uint32_t peer)
{
    assert(is_pattern(&pattern));
    uint32_t from = pattern.from == 0 ? peer : pattern.from;
    uint32_t to = pattern.to == 0 ? peer : pattern.to;
    if (sim_has_link(world, from, to) && sim_host_of(world, peer) == peer) {
        uint32_t previous = sim_link_owner_switch(world, pattern.owner);
        sim_link_configure(world, from, to, &pattern.options, pattern.aspects);
        (void)sim_link_owner_switch(world, previous);
    }
}

bool sim_link_has_owner(const struct sim_world *world)
{
    return owners_of(world)->current != 0;
}

void sim_link_configure_machine(struct sim_world *world, uint32_t from, uint32_t to,
                                const struct sim_link_options *options, uint32_t aspects)
{
    assert(sim_link_has_owner(world));
    const struct sim_link_claim pattern = {
        .owner = owners_of(world)->current, .from = from, .to = to, .aspects = aspects, .options = *options};
    add_claim(owners_of(world), pattern);

    for (const struct sim_machine *peer = NULL; (peer = sim_machine_next(world, peer));) {
        cover_peer(world, pattern, peer->number);
    }
}

void sim_link_cover_new_machine(struct sim_world *world, uint32_t machine)
{
    const struct sim_link_owners *owners = owners_of(world);
    uint32_t count = world->is_healed ? 0 : owners->claim_count;
    for (uint32_t slot = 0; slot < count; slot++) {
        if (is_pattern(&owners->claims[slot])) {
            cover_peer(world, owners->claims[slot], machine);
        }
    }
}

/* --- repairs --- */

/* Blocked ports stay, since only the scenario blocks them. */
static void reconnect(struct sim_world *world, uint32_t from, uint32_t to)
{
    struct sim_link *link = sim_link_of(world, from, to);
    assert(link->is_cut);
    link->is_cut = false;
    sim_disturb(world->machines[from], world->now_ns);
    sim_disturb(world->machines[to], world->now_ns);
    sim_emit(world, SIM_EVENT_HEAL, 0, (uint64_t[]){from, to});
}

static void end_claim(struct sim_world *world, uint32_t slot)
{
    struct sim_link_owners *owners = owners_of(world);
    const struct sim_link_claim claim = owners->claims[slot];
    if (is_pattern(&claim)) {
        remove_claim(owners, slot);
        return;
    }
    if (claim.aspects & SIM_LINK_SETTINGS) {
        struct sim_link_base *base = base_of(world, claim.from, claim.to);
        remove_claim(owners, slot);
        apply(world, base);
        return;
    }

    remove_claim(owners, slot);
    if (is_claimed(owners, claim.from, claim.to, claim.aspects)) {
        return;
    }
    if (claim.aspects == SIM_LINK_CUT) {
        reconnect(world, claim.from, claim.to);
    } else {
        sim_release_link(world, claim.from, claim.to);
    }
}

void sim_link_owner_release(struct sim_world *world, uint32_t from, uint32_t to)
{
    if (sim_link_owner_holds(world, from, to)) {
        end_claim(world, own_claim(owners_of(world), from, to, SIM_LINK_HOLD));
    }
}

/* The current owner's first claim in the order in which sim_heal visits links, so that both repairs of a single
 * fault give the same trace. Returns claim_count if it has none. */
static uint32_t first_claim(const struct sim_link_owners *owners)
{
    uint32_t first = owners->claim_count;
    uint64_t first_rank = UINT64_MAX;
    for (uint32_t slot = 0; slot < owners->claim_count; slot++) {
        const struct sim_link_claim *claim = &owners->claims[slot];
        uint64_t rank = (uint64_t)claim->from << 32 | claim->to;
        if (claim->owner == owners->current && rank < first_rank) {
            first = slot;
            first_rank = rank;
        }
    }
    return first;
}

void sim_link_owner_heal(struct sim_world *world)
{
    const struct sim_link_owners *owners = owners_of(world);
    if (owners->current == 0) {
        sim_heal(world);
        return;
    }
    for (uint32_t slot = first_claim(owners); slot < owners->claim_count; slot = first_claim(owners)) {
        end_claim(world, slot);
    }
    sim_fault_undo(world, SIM_UNDO_HEAL, 0);
}
