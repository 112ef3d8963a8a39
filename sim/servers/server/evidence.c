/* Reports the evidence that only a real server can lack, and records what its checkers missed. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/state.h"

#include "sim/check/client/other_clients.h"
#include "sim/check/verdict.h"
#include "sim/world/ending/evidence/left_out.h"

#define STORE_CHECKERS (CHECK_BIT(HISTORY) | CHECK_BIT(DURABILITY) | CHECK_BIT(STORE))

static bool is_recognised(const struct server_node *node)
{
    return !node->machine->as_member.is_booting && node->configuration.voters.count > 0;
}

static void check_members(struct sim_world *world, bool has_data)
{
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *machine = world->machines[number];
        const struct server_node *node = machine->target_state;
        if (!node || !machine->has_started || server_is_removed(node) ||
            !sim_member_is_current(world, number) || check_generations_has_left(world->check, number)) {
            continue;
        }
        if (machine->is_alive && node->status.is_ready && !is_recognised(node)) {
            check_fact_missing(
                world->check, CHECK_FACT_SERVED,
                "%s accepts connections, but the driver could not learn its identity and member list "
                "from %s; replay with -v to see the logs",
                machine->name, world->target->name);
        }
    }
    if (has_data && world->final_reads.client != 0) {
        sim_note_members_left_out(world, world->final_reads.members);
    }
}

void server_check_evidence(struct sim_world *world)
{
    const struct server_run *run = world->target_state;
    if (world->member_count == 0 || !world->is_settled || check_first(world->check)) {
        return;
    }
    uint64_t acknowledged = 0;
    bool have_writes_failed = check_write_counts(world->check, &acknowledged) > 0 && acknowledged == 0;
    /* A scenario that starts members itself may mean them to fail. If a quorum formed, it was sent a write. */
    bool should_serve =
        !world->options.tolerance_exceeded && (!world->options.cluster.start_none || world->has_asked_write);
    if (should_serve && !run->was_ready) {
        check_fact_missing(
            world->check, CHECK_FACT_SERVED,
            "no member of %s ever became ready, so nothing was checked; replay with -v to see the logs",
            world->target->name);
    } else if (should_serve && have_writes_failed) {
        check_fact_missing(
            world->check, CHECK_FACT_SERVED,
            "no write succeeded, so nothing was checked; replay with -v to see the errors, or set "
            "tolerance = \"exceeded\" if the cluster is meant to stay down");
    } else if (!run->was_ready || have_writes_failed) {
        check_limit(world->check, CHECK_LIMIT_EVIDENCE, STORE_CHECKERS, "no write succeeded");
    }
    if (world->options.tolerance_exceeded) {
        check_limit(world->check, CHECK_LIMIT_EVIDENCE,
                    CHECK_BIT(PROGRESS) | CHECK_BIT(DURABILITY) | CHECK_BIT(STORE),
                    "the scenario's tolerance waives the final write and reads");
        return;
    }
    if (check_armed(world->check, CHECK_PROGRESS) == 0) {
        check_limit(world->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(PROGRESS),
                    "no quorum was alive after healing");
    }
    check_members(world, acknowledged > 0);
}
