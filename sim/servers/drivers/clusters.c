/* Which cluster each member of a driver belongs to, and how it must start. A driver reports no cluster ids, and
 * need not list its members, so both follow from what the scenario has done.
 *
 * A run begins with cluster 1. A restore, a forced restart, and a bootstrap after a wipe of all members each begin
 * the next one, whose history the checkers keep apart. Within a cluster, a machine moves through these states:
 *
 *     outside --prepare_join--> uncertain --add_member succeeds--> member
 *     member --remove_member is called--> uncertain --it succeeds--> outside
 *
 * An uncertain member counts for the size of the quorum, but need not serve. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/lua_driver.h"

#include "core/raft/id_set.h"
#include "sim/base/memory.h"
#include "sim/check/client/register_backups.h"
#include "sim/world/ending/evidence/served.h"

#include <assert.h>
#include <stdlib.h>

struct driver_cluster *driver_cluster_of(const struct driver_run *run, uint32_t member)
{
    uint32_t id = run->members[member].cluster;
    assert(id >= 1 && id <= run->cluster_count);
    return &run->clusters[id - 1];
}

static void add_cluster(struct driver_run *run, uint64_t voters)
{
    run->clusters =
        sim_grow(run->clusters, &run->cluster_capacity, run->cluster_count + 1, sizeof *run->clusters);
    run->clusters[run->cluster_count++] = (struct driver_cluster){.voters = voters};
}

static uint64_t first_members(uint32_t count)
{
    return count == 0 ? 0 : UINT64_MAX >> (SIM_MEMBERS_MAX - count);
}

void driver_clusters_init(struct driver_run *run)
{
    add_cluster(run, first_members(run->world->member_count));
    for (uint32_t number = 1; number <= SIM_MEMBERS_MAX; number++) {
        run->members[number] = (struct driver_membership){.cluster = 1, .mode = DRIVER_BOOTSTRAP};
        base_buffer_init(&run->members[number].backup, &sim_memory);
    }
}

void driver_clusters_release(struct driver_run *run)
{
    for (uint32_t number = 1; number <= SIM_MEMBERS_MAX; number++) {
        base_buffer_release(&run->members[number].backup);
    }
    for (uint32_t slot = 0; slot < run->cluster_count; slot++) {
        free(run->clusters[slot].leaderships);
    }
    free(run->clusters);
}

/* The machine becomes a new member of the newest cluster, so a former wipe no longer excuses anything. */
static void enter(struct driver_run *run, uint32_t number, enum driver_mode mode)
{
    struct driver_membership *member = &run->members[number];
    struct server_node *node = server_node_of(run->world->machines[number]);
    member->cluster = run->cluster_count;
    member->mode = mode;
    member->terms = (struct driver_terms){0};
    member->listing = (struct driver_listing){0};
    member->is_established = mode == DRIVER_JOIN;
    member->has_served = member->was_interrupted = false;
    member->backup.size = 0;
    server_forget_cluster(node);
    node->removal.is_uncertain = false;
    node->has_lost_directory = false;
    node->machine->has_forgotten = false;
}

static void publish(const struct driver_run *run, struct server_node *node)
{
    struct raft_conf_state configuration = {0};
    for (uint32_t id = 1; id <= run->world->member_count; id++) {
        if (driver_cluster_of(run, node->machine->number)->voters & driver_bit(id)) {
            (void)raft_id_set_add(&configuration.voters, id);
        }
    }
    server_saw_configuration(node, &configuration);
}

void driver_set_voter(struct driver_run *run, uint32_t member, bool is_voter)
{
    struct driver_cluster *cluster = driver_cluster_of(run, member);
    cluster->voters = is_voter ? cluster->voters | driver_bit(member) : cluster->voters & ~driver_bit(member);
    driver_voters_forget(run, member);
    for (uint32_t number = 1; number <= run->world->member_count; number++) {
        if (run->world->machines[number]->is_alive) {
            publish(run, server_node_of(run->world->machines[number]));
        }
    }
    run->world->has_changed = true;
}

void driver_prepare_join(struct sim_world *world, sim_machine_number member)
{
    struct driver_run *run = driver_run_of(world);
    enter(run, member, DRIVER_JOIN);
    run->members[member].token = driver_cluster_of(run, member)->token;
    server_node_of(world->machines[member])->removal.is_uncertain = true;
    driver_set_voter(run, member, true);
}

static uint64_t members_with_data(const struct driver_run *run, uint32_t cluster)
{
    uint64_t members = 0;
    for (uint32_t number = 1; number <= run->world->member_count; number++) {
        const struct sim_machine *machine = run->world->machines[number];
        if (run->members[number].cluster == cluster && machine->has_started && !machine->is_wiped) {
            members |= driver_bit(number);
        }
    }
    return members & run->clusters[cluster - 1].voters;
}

void driver_prepare_bootstrap(struct sim_world *world)
{
    struct driver_run *run = driver_run_of(world);
    bool is_new =
        run->clusters[run->cluster_count - 1].has_started && members_with_data(run, run->cluster_count) == 0;
    if (is_new) {
        add_cluster(run, first_members(world->options.cluster.members));
    }
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *machine = world->machines[number];
        if (machine->has_started && !machine->is_wiped) {
            continue;
        }
        if (run->members[number].cluster != run->cluster_count) {
            enter(run, number, DRIVER_BOOTSTRAP);
        }
        run->members[number].mode = DRIVER_BOOTSTRAP;
        run->members[number].is_scripted = true;
    }
}

/* The scenario's list for a bootstrap or restore. */
static uint64_t listed_peers(const struct sim_machine *machine)
{
    const struct sim_boot *boot = &machine->as_member.boot;
    struct sim_world *world = machine->world;
    uint64_t peers = 0;
    for (uint32_t i = 0; i < boot->peer_count; i++) {
        uint32_t number = world->member_count;
        while (number > 0 && strcmp(world->machines[number]->name, boot->peer_names[i]) != 0) {
            number--;
        }
        if (number == 0) {
            sim_world_halt(world, SIM_HALT_INAPPLICABLE,
                           "needs the peer \"%.40s\", but a driver's peers must be members",
                           boot->peer_names[i]);
        } else {
            peers |= driver_bit(number);
        }
    }
    return peers;
}

/* c:restore starts its members in the order of their numbers. */
static void begin_restore(struct driver_run *run, struct sim_machine *machine)
{
    uint64_t peers = listed_peers(machine);
    if ((peers & first_members(machine->number - 1)) == 0) {
        add_cluster(run, peers);
    }
    enter(run, machine->number, DRIVER_RESTORE);
    server_buffer_add(&run->members[machine->number].backup, machine->as_member.restore->file);
    check_restoring(run->world->check, machine->number);
    check_backup_restored(run->world->check, machine->as_member.restore->file);
}

static void begin_force(struct driver_run *run, struct sim_machine *machine)
{
    add_cluster(run, driver_bit(machine->number));
    enter(run, machine->number, DRIVER_FORCE);
    sim_served_forced(machine);
    check_forced(run->world->check, run->world->now_ns, machine->number);
}

/* If every member was wiped, nobody is left to catch up from. They bootstrap again, but for the checkers it is still
 * the same cluster, since the scenario has not asked for a new one. */
static void maybe_repeat_bootstrap(struct driver_run *run, const struct server_node *node)
{
    uint32_t own = node->machine->number;
    if (!node->has_lost_directory || sim_disk_used_bytes(node->machine->disk) > 0 ||
        members_with_data(run, run->members[own].cluster) != driver_bit(own)) {
        return;
    }
    driver_cluster_of(run, own)->was_ready = false;
    for (uint32_t number = 1; number <= run->world->member_count; number++) {
        if (run->members[number].cluster == run->members[own].cluster) {
            run->members[number].mode = DRIVER_BOOTSTRAP;
            run->members[number].is_established = run->members[number].has_served = false;
        }
    }
}

void driver_clusters_start(struct driver_run *run, struct server_node *node)
{
    struct sim_machine *machine = node->machine;
    struct driver_membership *member = &run->members[machine->number];
    const struct sim_boot *boot = &machine->as_member.boot;
    if (machine->as_member.restore) {
        begin_restore(run, machine);
    } else if (machine->as_member.is_forced) {
        begin_force(run, machine);
    } else {
        maybe_repeat_bootstrap(run, node);
    }
    member->was_interrupted &= !node->has_lost_directory;
    member->is_scripted &= member->mode == DRIVER_BOOTSTRAP;
    if (member->is_scripted && (boot->discovery || boot->srv || boot->name || boot->url || boot->state)) {
        sim_world_halt(run->world, SIM_HALT_INAPPLICABLE,
                       "needs etcd's options of c:bootstrap, but a driver takes only peers and a token");
    }
    if (member->mode == DRIVER_BOOTSTRAP || member->mode == DRIVER_RESTORE) {
        member->token = boot->token;
    }
    struct driver_cluster *cluster = driver_cluster_of(run, machine->number);
    if (!cluster->has_started) {
        cluster->has_started = true;
        cluster->token = member->token;
        if (member->mode == DRIVER_BOOTSTRAP && member->cluster > 1 && run->was_ready) {
            check_forced(run->world->check, run->world->now_ns,
                         machine->number); /* It begins a new history too. */
        }
    }
    driver_voters_restart(run, machine->number);
    server_saw_identity(node, member->cluster, machine->number);
    publish(run, node);
}

/* A server may listen, and so be ready, long before its cluster has formed. At time 0, no program has run yet. */
void driver_clusters_end(struct driver_run *run, const struct sim_machine *machine)
{
    struct driver_membership *member = &run->members[machine->number];
    bool is_forming = member->mode == DRIVER_BOOTSTRAP ||
                      (!member->has_served && run->world->led_count == 0) ||
                      (run->file->hooks.awaited_founders && !run->waives_founders && !member->is_established);
    if (is_forming && machine->killed_by != SIM_DOOM_NONE && run->world->now_ns > 0) {
        member->was_interrupted = true;
    }
}

void driver_clusters_ready(struct driver_run *run, uint32_t member)
{
    run->members[member].mode = DRIVER_RESTART;
    driver_cluster_of(run, member)->was_ready = true;
}

static const char *token_of(const struct driver_run *run, uint32_t member)
{
    const char *token = run->members[member].token;
    return token ? token : run->world->options.cluster.token;
}

bool driver_is_misconfigured(const struct driver_run *run, const struct sim_machine *machine)
{
    if (!run->members[machine->number].is_scripted) {
        return false;
    }
    uint64_t started = members_with_data(run, run->members[machine->number].cluster);
    for (uint32_t number = 1; number <= run->world->member_count; number++) {
        const struct sim_machine *peer = run->world->machines[number];
        if ((started & driver_bit(number)) == 0 || !run->members[number].is_scripted) {
            continue;
        }
        if (peer->as_member.boot.has_peers && listed_peers(peer) != driver_cluster_of(run, number)->voters) {
            return true;
        }
        if (sim_world_can(run->world, SIM_CAN_TOKEN) &&
            strcmp(token_of(run, number), token_of(run, machine->number)) != 0) {
            return true;
        }
    }
    return machine->has_forgotten;
}

int driver_describe_membership(lua_State *lua)
{
    static const char *const modes[] = {[DRIVER_BOOTSTRAP] = "bootstrap",
                                        [DRIVER_JOIN] = "join",
                                        [DRIVER_RESTORE] = "restore",
                                        [DRIVER_FORCE] = "force",
                                        [DRIVER_RESTART] = "restart"};
    const struct driver_run *run = driver_context(lua);
    uint32_t number = (uint32_t)luaL_checkinteger(lua, 1);
    assert(number >= 1 && number <= run->world->member_count);
    const struct driver_membership *member = &run->members[number];
    const struct driver_cluster *cluster = driver_cluster_of(run, number);
    const struct sim_machine *machine = run->world->machines[number];
    bool has_own_list = member->mode == DRIVER_BOOTSTRAP && machine->as_member.boot.has_peers;
    uint64_t peers = has_own_list ? listed_peers(machine) : cluster->voters;
    if (member->mode == DRIVER_RESTART) {
        peers |= driver_bit(number); /* A removed member's command line still names it. */
    }

    lua_pushinteger(lua, (lua_Integer)peers);
    (void)lua_pushstring(lua, modes[member->mode]);
    (void)lua_pushstring(lua, token_of(run, number));
    lua_pushboolean(lua, cluster->was_ready);
    if (member->mode != DRIVER_RESTORE) {
        return 4;
    }
    driver_push_bytes(lua, base_buffer_view(&member->backup));
    return 5;
}

int driver_describe_cluster(lua_State *lua)
{
    const struct driver_run *run = driver_context(lua);
    uint32_t number = (uint32_t)luaL_checkinteger(lua, 1);
    assert(number >= 1 && number <= run->world->member_count);
    lua_pushinteger(lua, run->members[number].cluster);
    lua_pushboolean(lua, (driver_cluster_of(run, number)->voters & driver_bit(number)) != 0);
    return 2;
}
