/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/rules.h"

#include "core/base/hash.h"
#include "sim/servers/etcd/protobuf.h"
#include "sim/servers/server/members/members.h"
#include "sim/world/disk/posix.h"

#include <jansson.h>
#include <stdlib.h>

/* The context of a change is the member, in JSON. */
static void read_member(ProtobufCBinaryData context, struct check_proposed_change *out)
{
    /* Ids exceed the range of jansson's integers. */
    json_t *member = json_loadb((const char *)context.data, context.len, JSON_DECODE_INT_AS_REAL, NULL);
    const json_t *urls = json_object_get(member, "peerURLs");
    if (out->kind == CHECK_CHANGE_ADD_VOTER && json_is_true(json_object_get(member, "isPromote"))) {
        out->kind = CHECK_CHANGE_PROMOTE;
    }
    for (size_t i = 0; i < json_array_size(urls) && i < CHECK_RULES_URLS_MAX; i++) {
        const char *url = json_string_value(json_array_get(urls, i));
        out->urls.hashes[out->urls.count++] = base_hash_bytes(0, base_bytes_of(url ? url : ""));
    }
    json_decref(member);
}

static bool decode_change(const struct raft_entry *entry, struct check_proposed_change *out)
{
    static const enum check_change_kind kinds[] = {[RAFT_ADD_NODE] = CHECK_CHANGE_ADD_VOTER,
                                                   [RAFT_REMOVE_NODE] = CHECK_CHANGE_REMOVE,
                                                   [RAFT_UPDATE_NODE] = CHECK_CHANGE_UPDATE,
                                                   [RAFT_ADD_LEARNER_NODE] = CHECK_CHANGE_ADD_LEARNER};
    struct base_arena arena;
    base_arena_init(&arena, &sim_memory);
    const Pb__ConfChange *change =
        etcd_unpack(&arena, &pb__conf_change__descriptor, (struct base_bytes){entry->data, entry->size});
    bool is_known = entry->type == RAFT_ENTRY_CONF_CHANGE && change && change->type <= RAFT_ADD_LEARNER_NODE;
    if (is_known) {
        *out = (struct check_proposed_change){.kind = kinds[change->type], .id = change->member};
        read_member(change->context, out);
    }
    base_arena_release(&arena);
    return is_known;
}

struct check_rules *etcd_rules(const struct server_node *node)
{
    return check_rules_at(node->world->check, node->world->now_ns, decode_change);
}

/* The user's own arguments override the cluster's options. Returns 0 if they name a configuration file. */
static uint64_t timeout_of(const struct server_node *node, const char *flag, uint64_t option_ns)
{
    const char *const sources[] = {node->server->options.arguments, node->machine->options.arguments};
    for (size_t i = 0; i < 2; i++) {
        if (strstr(sources[i], "-config-file")) {
            return 0;
        }
        for (const char *at = strstr(sources[i], flag); at; at = strstr(at, flag)) {
            at += strlen(flag);
            option_ns = strtoull(at + strspn(at, "= '\""), NULL, 0) * SERVER_MS;
        }
    }
    return option_ns;
}

void etcd_rules_reset(struct server_node *node)
{
    struct etcd_member *member = node->driver_state;
    member->wal = (struct etcd_wal){0};
    check_rules_closed(etcd_rules(node), node->machine->number);
}

void etcd_rules_see_transfer(const struct server_node *client)
{
    for (uint32_t number = 1; number <= client->world->member_count; number++) {
        check_rules_timer_restarted(etcd_rules(client), number);
    }
}

static void see_heartbeat(const struct server_node *node, const struct raft_message *message)
{
    const struct server_settings *settings = server_settings_of(node);
    const struct sim_cluster_options *options = settings ? &settings->options : &node->machine->options;
    struct check_timers timers = {.now_ns = sim_machine_now(node->machine),
                                  .heartbeat_ns =
                                      timeout_of(node, "-heartbeat-interval", options->heartbeat_ns),
                                  .election_ns = timeout_of(node, "-election-timeout", options->election_ns)};
    if (timers.heartbeat_ns == 0 || timers.election_ns == 0) {
        check_limit(node->world->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(ELECTION),
                    "a leader's timeouts were unknown, so it did not have to step down");
    } else if (node->world->now_ns <= node->machine->held_until_ns) {
        /* The held goroutine may be about to hand Raft a response that arrived long ago. */
        check_rules_timer_restarted(etcd_rules(node), node->machine->number);
    } else {
        check_rules_heartbeat(etcd_rules(node), node->machine->number, message, timers);
    }
}

void etcd_rules_sent(const struct server_node *node, const struct raft_message *message)
{
    if (sim_world_can(node->world, SIM_CAN_NATIVE)) { /* These rules compare a message with the log. */
        return;
    }

    const struct etcd_wal *wal = &((const struct etcd_member *)node->driver_state)->wal;
    if (wal->recovered_disk && !sim_disk_has_unsynced_write(wal->recovered_disk, wal->recovered_file)) {
        check_rules_written_back(etcd_rules(node), node->machine->number);
    }

    const struct raft_status_report *raft = &node->status.raft;
    check_rules_sent(etcd_rules(node), node->machine->number, message);
    if (message->type == RAFT_MSG_HEARTBEAT && raft->role == RAFT_LEADER &&
        raft->hard_state.term == message->term) {
        see_heartbeat(node, message);
    }
}
