/* Exits that follow a removal. A removed member learns of it in several ways, each with its own message, and
 * it may exit before any other member's list has been read. Such an exit therefore stays open until a member
 * list confirms or refutes the removal. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/state.h"

#include "sim/base/memory.h"
#include "sim/check/finding/finding.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

static struct server_exit_ledger *ledger_of(const struct sim_world *world)
{
    return &((struct server_run *)world->target_state)->exits;
}

static bool has_evidence(const struct server_exit *exit)
{
    const struct server_node *node = exit->node;
    return exit->end == MEMBER_END_REMOVED || server_is_removed(node) ||
           (node->removal.open_count > 0 && !node->machine->is_leaving);
}

/* With a quiet log and another client that cannot be decoded, a clean exit is the only sign. */
bool server_looks_removed(const struct server_exit *exit)
{
    const struct server_node *node = exit->node;
    if (exit->child || !sim_is_member(node->machine) || !sim_world_can(node->world, SIM_CAN_CHANGE)) {
        return false;
    }
    bool is_only_sign = exit->is_clean && ((const struct server_run *)node->world->target_state)->others;
    return exit->end == MEMBER_END_REMOVED ||
           (exit->end == MEMBER_END_OTHER && !exit->is_crash && (has_evidence(exit) || is_only_sign));
}

void server_removals_add(const struct server_exit *exit)
{
    const struct sim_machine *machine = exit->node->machine;
    assert(server_looks_removed(exit));
    struct server_exit_ledger *ledger = ledger_of(machine->world);
    if (server_is_removed(exit->node)) {
        return;
    }
    struct server_removal *removal = sim_allocate(sizeof *removal);
    *removal = (struct server_removal){.next = ledger->removals,
                                       .machine = machine->number,
                                       .id = machine->as_member.member_id,
                                       .cluster_id = machine->as_member.cluster_id,
                                       .has_evidence = has_evidence(exit)};
    removal->finding = server_exit_finding(exit);
    ledger->removals = removal;
    server_removals_confirm(machine->world);
}

enum listing { NO_LIST, LISTED, NOT_LISTED };

/* Only a leader's list counts, because a follower's may predate the member's addition. */
static enum listing find_listing(const struct sim_world *world, const struct server_removal *removal)
{
    assert(removal->machine <= world->member_count);
    const struct server_node *own = world->machines[removal->machine]->target_state;
    enum listing listing = NO_LIST;
    if (removal->id != RAFT_NONE && own->removal.id == removal->id) {
        return NOT_LISTED;
    }
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct server_node *node = world->machines[number]->target_state;
        if (!node || !node->member_list || node->status.raft.role != RAFT_LEADER ||
            node->member_list->response.cluster_id != removal->cluster_id) {
            continue;
        }
        if (!server_is_listed(&node->member_list->response, removal->id)) {
            return NOT_LISTED;
        }
        listing = node->machine->is_alive ? LISTED : listing;
    }
    return listing;
}

static void close_removal(struct server_removal **at)
{
    struct server_removal *removal = *at;
    *at = removal->next;
    check_finding_free(removal->finding);
    free(removal);
}

void server_removals_confirm(struct sim_world *world)
{
    struct server_exit_ledger *ledger = ledger_of(world);
    for (struct server_removal **at = &ledger->removals; *at;) {
        if (find_listing(world, *at) == NOT_LISTED) {
            close_removal(at);
        } else {
            at = &(*at)->next;
        }
    }
}

static void decide_unconfirmed(struct sim_world *world, const struct server_removal *removal)
{
    assert(world->is_settled);
    assert(find_listing(world, removal) != NOT_LISTED);
    /* Only the final write shows that the leader is current. */
    bool is_listed = world->has_probed_write && find_listing(world, removal) == LISTED;
    if (is_listed || !removal->has_evidence) {
        struct check_finding *finding = check_finding_copy(removal->finding);
        finding->time_ns = world->now_ns;
        check_finding_note(finding, "%s",
                           is_listed ? "it is still in the member list" : "no member list shows its removal");
        check_report(world->check, finding);
    } else if (!check_first(world->check)) {
        sim_world_halt(world, SIM_HALT_UNJUDGED,
                       "%s exited as a removed member does (%.300s), but the run ended before a member list "
                       "confirmed the removal",
                       world->machines[removal->machine]->name, removal->finding->message);
    }
}

void server_removals_conclude(struct sim_world *world)
{
    struct server_exit_ledger *ledger = ledger_of(world);
    server_removals_confirm(world);
    while (ledger->removals) {
        if (world->is_settled) { /* Otherwise the run was cut short, and does not hold. */
            decide_unconfirmed(world, ledger->removals);
        }
        close_removal(&ledger->removals);
    }
}

void server_removals_release(struct server_exit_ledger *ledger)
{
    while (ledger->removals) {
        close_removal(&ledger->removals);
    }
}
