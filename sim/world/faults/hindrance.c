/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/faults/hindrance.h"

#include "sim/base/tcp_timers.h"
#include "sim/world/faults/record.h"
#include "sim/world/inside.h"
#include "sim/world/network/retransmission.h"

#include <assert.h>
#include <stdio.h>

struct sim_scope sim_scope_among(struct sim_machine_set machines)
{
    return (struct sim_scope){.senders = machines, .receivers = machines};
}

struct sim_scope sim_scope_of_machine(uint32_t machine)
{
    struct sim_machine_set set = {0};
    sim_machine_set_add(&set, machine);
    return sim_scope_among(set);
}

struct sim_scope sim_scope_of_link(const struct sim_world *world, uint32_t from, uint32_t to)
{
    struct sim_scope scope = {.ignores_network = sim_link_of(world, from, to)->options != 0};
    sim_machine_set_add(&scope.senders, from);
    sim_machine_set_add(&scope.receivers, to);
    return scope;
}

static bool meet(const struct sim_machine_set *a, const struct sim_machine_set *b)
{
    return ((a->members & b->members) | (a->clients & b->clients) | (a->applications & b->applications)) != 0;
}

static bool is_in_scope(const struct sim_hindrance *hindrance, const struct sim_scope *scope)
{
    bool is_of_links = (hindrance->resource & SIM_HINDERS_LINK) != 0;
    if (!meet(&hindrance->machines, &SIM_EVERY_MACHINE)) {
        return !(is_of_links && scope->ignores_network);
    }
    if (!is_of_links) {
        return meet(&hindrance->machines, &scope->senders) || meet(&hindrance->machines, &scope->receivers);
    }

    bool is_forward =
        meet(&hindrance->machines, &scope->senders) && meet(&hindrance->peers, &scope->receivers);
    bool is_backward =
        meet(&hindrance->peers, &scope->senders) && meet(&hindrance->machines, &scope->receivers);
    return is_forward || (is_backward && hindrance->is_mutual);
}

static bool matches(const struct sim_hindrance *hindrance, const struct sim_hindrance_query *query)
{
    bool counts =
        !hindrance->is_configured || query->counts_configured || hindrance->resource == SIM_HINDERS_DELIVERY;
    return (hindrance->resource & query->resources) != 0 && hindrance->degree >= query->least &&
           hindrance->to_ns > query->since_ns && counts && is_in_scope(hindrance, &query->scope);
}

static const struct sim_hindrance *find_from(const struct sim_hindrance_list *list,
                                             const struct sim_hindrance_query *query, uint32_t slot)
{
    uint32_t count = list->count;
    if (query->since_ns >= list->last_end_ns) {
        count = list->open_count;
    }

    for (; slot < count; slot++) {
        if (matches(&list->items[slot], query)) {
            return &list->items[slot];
        }
    }
    return NULL;
}

const struct sim_hindrance *sim_hindrance_next(const struct sim_world *world,
                                               struct sim_hindrance_query query,
                                               const struct sim_hindrance *previous)
{
    const struct sim_hindrance_list *list = &world->faults->hindrances;
    if (!previous) {
        return find_from(list, &query, 0);
    }
    return find_from(list, &query, (uint32_t)(previous - list->items) + 1);
}

static bool outranks(const struct sim_hindrance *a, const struct sim_hindrance *b)
{
    if (a->to_ns != b->to_ns) {
        return a->to_ns > b->to_ns;
    }
    if (a->degree != b->degree) {
        return a->degree > b->degree;
    }
    return a->from_ns > b->from_ns;
}

const struct sim_hindrance *sim_fault_hindering(const struct sim_world *world,
                                                struct sim_hindrance_query query)
{
    assert(query.resources != 0);
    const struct sim_hindrance_list *list = &world->faults->hindrances;
    const struct sim_hindrance *best = NULL;
    const struct sim_hindrance *match = find_from(list, &query, 0);
    while (match) {
        if (!best || outranks(match, best)) {
            best = match;
        }
        match = find_from(list, &query, (uint32_t)(match - list->items) + 1);
    }
    return best;
}

/* A link that holds packets delivers them when it opens, so they need no retransmission. */
static bool makes_tcp_wait(const struct sim_hindrance *hindrance)
{
    if (hindrance->kind == SIM_KIND_DELAY || hindrance->kind == SIM_KIND_MESSAGE_HOLD) {
        return false;
    }
    return (hindrance->resource & SIM_HINDERS_LINK) != 0 || hindrance->kind == SIM_KIND_POWER_OFF;
}

uint64_t sim_hindrance_effect_end_ns(const struct sim_hindrance *hindrance, enum sim_backoff backoff)
{
    static const uint64_t pauses_max_ns[] = {[SIM_BACKOFF_TCP] = SIM_TCP_TIMEOUT_MAX_NS,
                                             [SIM_BACKOFF_CLIENT] = SIM_TCP_TIMEOUT_MAX_NS,
                                             [SIM_BACKOFF_PROGRAM] = UINT64_C(300000000000)};
    bool has_backoff =
        hindrance->degree >= SIM_DEGREE_SLOWS && (backoff != SIM_BACKOFF_TCP || makes_tcp_wait(hindrance));
    if (!has_backoff || hindrance->to_ns == UINT64_MAX) {
        return hindrance->to_ns;
    }

    uint64_t pause_ns = hindrance->to_ns - hindrance->from_ns + hindrance->inherited_ns;
    if (pause_ns > pauses_max_ns[backoff]) {
        pause_ns = pauses_max_ns[backoff];
    }
    return hindrance->to_ns + pause_ns;
}

struct sim_fault_effect sim_fault_last_effect(const struct sim_world *world, struct sim_hindrance_query query,
                                              enum sim_backoff backoff, bool ends_now)
{
    bool has_tcp = sim_retransmission_is_on(world) || sim_world_can(world, SIM_CAN_PROCESSES);
    struct sim_fault_effect last = {.end_ns = query.since_ns};
    query.since_ns = 0;
    for (const struct sim_hindrance *fault = NULL; (fault = sim_hindrance_next(world, query, fault));) {
        struct sim_hindrance ended = *fault;
        if (ends_now && ended.to_ns > world->now_ns) {
            ended.to_ns = world->now_ns;
        }

        uint64_t end_ns = ended.to_ns;
        if (has_tcp || backoff != SIM_BACKOFF_TCP) {
            end_ns = sim_hindrance_effect_end_ns(&ended, backoff);
        }
        if (end_ns > last.end_ns ||
            (last.hindrance && end_ns == last.end_ns && outranks(fault, last.hindrance))) {
            last = (struct sim_fault_effect){fault, end_ns};
        }
    }
    return last;
}

bool sim_fault_blocks_traffic(const struct sim_world *world, uint32_t from, uint32_t to)
{
    struct sim_hindrance_query query = {.resources = SIM_HINDERS_CPU | SIM_HINDERS_DELIVERY,
                                        .least = SIM_DEGREE_BLOCKS,
                                        .since_ns = world->now_ns};
    sim_machine_set_add(&query.scope.senders, from);
    sim_machine_set_add(&query.scope.receivers, to);
    return sim_fault_hindering(world, query) != NULL;
}

const char *sim_hindrance_name(const struct sim_hindrance *hindrance, char out[SIM_HINDRANCE_NAME_BYTES])
{
    struct sim_fault_span state = {.kind = hindrance->kind,
                                   .machines = hindrance->machines,
                                   .peers = hindrance->peers};
    sim_fault_label_roles(&state);
    (void)snprintf(out, SIM_HINDRANCE_NAME_BYTES, "%s (%s)", sim_fault_kind_name(hindrance->kind),
                   state.label);
    return out;
}
