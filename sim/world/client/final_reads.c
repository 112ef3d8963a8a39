/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/client/final_reads.h"

#include "core/client/modes.h"
#include "sim/check/client/final_reads.h"
#include "sim/check/workloads/operations.h"
#include "sim/world/client/operation.h"
#include "sim/world/faults/hindrance.h"
#include "sim/world/inside.h"
#include "sim/world/target/hooks.h"

#define ROUND_NS UINT64_C(1000000000)
#define LIMIT_NS (240 * ROUND_NS)

static struct check_final_reader reader_of(struct sim_world *world, uint64_t members);

static void on_reply(void *context, const struct wire_response *response, bool is_unknown)
{
    const struct sim_machine *member = context;
    struct sim_world *world = member->world;
    if (response->status != BASE_OK || is_unknown) {
        world->final_reads.failed |= UINT64_C(1) << (member->number - 1);
    }
    if (--world->final_reads.in_flight == 0) {
        const struct check_final_reader reader = reader_of(world, world->final_reads.members);
        check_final_continue(world->check, world->now_ns, &reader);
    }
}

/* The checkers of general operations keep track of their outcomes themselves. */
static void on_outcome(void *context, const struct wire_response *response, bool is_unknown)
{
    const struct sim_machine *member = context;
    (void)response;
    (void)is_unknown;
    member->world->final_reads.in_flight--;
}

static void create_client(struct sim_world *world)
{
    struct sim_client_options options = {.timeout_ns = LIMIT_NS / 4};
    for (uint32_t member = 1; member <= world->member_count; member++) {
        if (world->final_reads.members >> (member - 1) & 1) {
            options.endpoints[options.endpoint_count++] = member;
        }
    }
    world->final_reads.client = sim_client_new(world, &options);
    client_back_off_retries(sim_machine_at(world, world->final_reads.client)->as_client.client);
}

static void send_read(void *context, uint32_t client, uint32_t member, const struct wire_request *request)
{
    struct sim_world *world = context;
    if (client != 0) {
        (void)sim_client_call_at(world, client, member, request, NULL, NULL);
        return;
    }
    if (world->final_reads.client == 0) {
        create_client(world);
    }
    world->final_reads.in_flight++;
    if (sim_client_call_at(world, world->final_reads.client, member, request,
                           request->kind == WIRE_OPERATION ? on_outcome : on_reply,
                           world->machines[member]) == 0) {
        world->final_reads.in_flight--;
    }
}

static bool has_watch(void *context, uint32_t client, uint64_t watch)
{
    return sim_client_has_watch(context, client, watch);
}

static uint32_t choose_main_member(struct sim_world *world, uint64_t members)
{
    const struct sim_hooks *hooks = world->target->hooks;
    if (!hooks || !hooks->has_leader_reads || members == 0) {
        return 0;
    }

    uint32_t leader = sim_leader(world);
    if (leader != 0 && (members >> (leader - 1) & 1)) {
        return leader;
    }
    return (uint32_t)__builtin_ctzll(members) + 1;
}

static uint64_t find_proxy_ready_ns(const struct sim_world *world)
{
    const struct sim_hindrance_query query = {.scope = sim_scope_among(SIM_EVERY_MACHINE),
                                              .resources = SIM_HINDERS_ALL};
    return sim_fault_last_effect(world, query, SIM_BACKOFF_CLIENT, true).end_ns;
}

static struct check_final_reader reader_of(struct sim_world *world, uint64_t members)
{
    return (struct check_final_reader){
        .members = members & world->final_reads.members,
        .failed = world->final_reads.failed,
        .limit_ns = world->options.limit_ns / 2 < LIMIT_NS ? world->options.limit_ns / 2 : LIMIT_NS,
        .proxy_ready_ns = world->final_reads.proxy_ready_ns,
        .main_member = choose_main_member(world, members & world->final_reads.members),
        .context = world,
        .send = send_read,
        .has_watch = has_watch,
    };
}

bool sim_final_reads_done(struct sim_world *world, uint64_t members)
{
    if (world->final_reads.in_flight > 0) {
        return false;
    }
    if (world->final_reads.client == 0) {
        world->final_reads.members = members;
        world->final_reads.proxy_ready_ns = find_proxy_ready_ns(world);
    }
    const struct check_final_reader reader = reader_of(world, members);
    bool may_send = world->now_ns >= world->final_reads.next_round_ns;
    if (may_send) {
        /* Each failed read is retried many times, so the rounds back off while a member keeps failing. */
        uint64_t backoff_ns = 0;
        if (world->final_reads.failed != 0) {
            backoff_ns = (world->now_ns - world->machines[world->final_reads.client]->as_client.made_ns) / 2;
        }
        world->final_reads.next_round_ns = world->now_ns + ROUND_NS + backoff_ns;
        world->final_reads.failed = 0;
    }
    struct check_final_reader replicas = reader;
    replicas.members &= sim_members_serving(world);
    bool is_reading = check_operations_read(world->check, world->now_ns, &replicas, may_send);
    sim_operations_explain(world);
    return !is_reading && !check_final_round(world->check, world->now_ns, &reader, may_send);
}
