/* Polls a member's API for its readiness, role, applied index, revision, member list and a hash of its store.
 * The answers overrule older hints from the log and from peer traffic. It connects over loopback, so
 * partitions do not affect it. It polls when a burst of changes has ended and at intervals during one, and
 * costs an idle member with a known leader nothing. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/etcd.h"

#include "core/raft/id_set.h"
#include "sim/servers/etcd/rules.h"

#define QUIET_NS (30 * SERVER_MS)
#define INTERVAL_NS (500 * SERVER_MS)

#define IDLE_NS (2 * SERVER_SECOND)

/* A small store is read for its hash after each burst, a medium one when the member has been idle for IDLE_NS,
 * and a larger one only when a scenario asks. */
enum { SMALL_DATABASE_BYTES = 128 << 10, MEDIUM_DATABASE_BYTES = 8 << 20 };

static struct etcd_monitor *monitor_of(const struct server_node *node)
{
    return &((struct etcd_member *)node->driver_state)->monitor;
}

static void on_timer(void *context);

static void schedule(struct server_node *node)
{
    struct etcd_monitor *monitor = monitor_of(node);
    if (monitor->is_on && monitor->timer == 0) {
        monitor->timer = sim_world_at(node->world, node->world->now_ns + QUIET_NS, on_timer, node);
    }
}

void etcd_refresh(struct server_node *node)
{
    monitor_of(node)->is_stale = true;
    monitor_of(node)->changed_ns = node->world->now_ns;
    schedule(node);
}

static void see_header(struct server_node *node, const struct wire_response *response)
{
    server_saw_identity(node, response->cluster_id, response->member_id);
    if (response->revision > node->status.revision) {
        node->status.revision = response->revision;
        node->world->has_changed = true;
    }
}

void etcd_replied(struct server_node *node, const struct wire_response *response)
{
    /* With peers, the commit index in their traffic triggers the next poll. */
    if (node->configuration.voters.count <= 1) {
        etcd_refresh(node);
    }
    see_header(node, response);
}

/* The API knows no candidates, reports the term of the last applied entry, and lags behind the log while the
 * member waits for its disk. */
static void see_role(struct server_node *node, const struct wire_response *response)
{
    const struct etcd_member *member = node->driver_state;
    enum raft_role role = node->status.raft.role;
    if (member->log.role_ns >= member->monitor.polled_ns) {
        return;
    }
    if (response->leader == response->member_id) {
        if (response->term > member->log.resigned_term) {
            server_saw_role(node, RAFT_LEADER, response->term, response->leader);
        }
    } else {
        bool is_campaigning = response->leader == RAFT_NONE && role != RAFT_LEADER;
        server_saw_role(node, is_campaigning ? role : RAFT_FOLLOWER, response->term, response->leader);
    }
}

static void see_status(struct server_node *node, const struct wire_response *response)
{
    /* A snapshot advances the applied index that the API reports only with the next entry. */
    raft_index installed = ((const struct etcd_member *)node->driver_state)->log.snapshot_index;
    server_saw_applied(node, response->applied > installed ? response->applied : installed,
                       response->revision);
    node->status.database_bytes = response->hash;
    check_rules_applied(etcd_rules(node), node->machine->number, response->applied);
    server_saw_commit(node, (raft_index)response->result.count);
    see_role(node, response);
}

static bool is_in(const struct server_node *node, const struct raft_conf_state *configuration)
{
    raft_id id = node->status.member_id;
    return id == RAFT_NONE || configuration->voters.count == 0 ||
           raft_id_set_has(&configuration->voters, id) || raft_id_set_has(&configuration->learners, id);
}

static void see_configuration(struct server_node *node, const struct raft_conf_state *configuration)
{
    struct etcd_member *member = node->driver_state;
    if (member->log.configuration_ns < member->monitor.polled_ns) {
        member->monitor.is_stale |= is_in(node, configuration) && !is_in(node, &node->configuration);
        server_saw_configuration(node, configuration);
    }
}

static void see_members(struct server_node *node, const struct wire_response *response)
{
    struct raft_conf_state configuration = {0};
    server_saw_members(node, response);
    for (uint32_t i = 0; i < response->member_count && i < RAFT_MEMBERS_MAX; i++) {
        const struct wire_member *listed = &response->members[i];
        (void)raft_id_set_add(listed->is_learner ? &configuration.learners : &configuration.voters,
                              listed->id);
    }
    see_configuration(node, &configuration);
}

/* A learner refuses to list the members, so it takes the list of a peer that has applied as much. */
static void borrow_members(struct server_node *node)
{
    struct etcd_member *member = node->driver_state;
    bool is_hint_usable = raft_id_set_has(&node->configuration.learners, node->status.member_id);
    for (uint32_t number = 1; number <= node->world->member_count; number++) {
        const struct server_node *peer = node->world->machines[number]->target_state;
        if (peer && peer->member_list && peer->status.cluster_id == node->status.cluster_id &&
            peer->status.applied == node->status.applied &&
            raft_id_set_has(&peer->configuration.learners, node->status.member_id)) {
            see_configuration(node, &peer->configuration);
            return;
        }
    }
    member->monitor.wants_members |= !is_hint_usable;
}

/* HashKV would be cheaper, but it covers history that members compact at different times. */
static void see_store(struct server_node *node, const struct wire_response *response)
{
    const struct wire_message records = {.kind = WIRE_RESPONSE, .response.result = response->result};
    struct base_buffer bytes = {.allocator = &sim_memory};
    struct base_sha256 sha;
    uint8_t digest[BASE_SHA256_SIZE];
    wire_encode(&records, &bytes);
    base_sha256_init(&sha);
    base_sha256_put(&sha, base_buffer_view(&bytes));
    base_sha256_end(&sha, digest);
    base_buffer_release(&bytes);
    node->hash = base_load_u64(digest);
    node->hash_revision = response->revision;
    node->wants_hash = false;
}

static void see_response(struct server_node *node, const struct wire_response *response)
{
    see_header(node, response);
    if (response->id == WIRE_STATUS) {
        see_status(node, response);
    } else if (response->id == WIRE_MEMBER_LIST) {
        see_members(node, response);
    } else {
        see_store(node, response);
    }
}

static void deliver(void *context, const struct wire_message *message)
{
    struct server_node *node = context;
    struct etcd_monitor *monitor = monitor_of(node);
    node->world->has_changed = true;
    if (!message) {
        monitor->is_lost = true;
    } else if (message->kind == WIRE_WELCOME) {
        server_saw_ready(node);
        monitor->pending_count = 0;
        monitor->is_stale = true;
    } else {
        monitor->pending_count--;
        monitor->is_asking_status &= message->response.id != WIRE_STATUS;
        if (message->response.status == BASE_OK) {
            see_response(node, &message->response);
        } else if (message->response.status == BASE_NOT_SUPPORTED_FOR_LEARNER) {
            borrow_members(node);
        } else if (message->response.id == WIRE_KV) {
            monitor->refused_revision = node->status.revision;
        }
    }
    schedule(node);
}

/* The request's id is its kind. */
static void ask(struct etcd_monitor *monitor, enum wire_request_kind kind)
{
    static const uint8_t zero = 0;
    const struct kv_op everything = {.kind = KV_RANGE,
                                     .flags = KV_SERIALIZABLE,
                                     .key = {&zero, 1},
                                     .range_end = {&zero, 1}};
    const struct wire_message message = {.kind = WIRE_REQUEST,
                                         .request = {.id = kind, .kind = kind, .op = everything}};
    monitor->pending_count++;
    etcd_session_send(monitor->session, &message);
}

static void disconnect(struct etcd_monitor *monitor)
{
    if (monitor->session) {
        etcd_session_close(monitor->session);
    }
    monitor->session = NULL;
    monitor->is_lost = false;
    monitor->is_asking_status = false;
}

static void poll_status(struct server_node *node)
{
    struct etcd_monitor *monitor = monitor_of(node);
    const struct server_run *run = node->world->target_state;
    monitor->is_stale = false;
    monitor->polled_ns = node->world->now_ns;
    bool wants_members = monitor->wants_members;
    monitor->wants_members = false;
    /* A status request makes a member panic once it has applied its own removal (etcd#21966). */
    if (is_in(node, &node->configuration) && !server_is_removed(node)) {
        monitor->is_asking_status = true;
        ask(monitor, WIRE_STATUS);
    }
    if (wants_members || !node->member_list || node->world->is_reconfigured || run->has_run_tool) {
        ask(monitor, WIRE_MEMBER_LIST);
    }
}

static void on_timer(void *context)
{
    struct server_node *node = context;
    const struct etcd_member *member = node->driver_state;
    struct etcd_monitor *monitor = monitor_of(node);
    const struct member_status *status = &node->status;
    uint64_t now_ns = node->world->now_ns;
    monitor->timer = 0;
    if (!monitor->session || monitor->is_lost) {
        const struct server_session settings = {.node = node,
                                                .kernel = node->kernel,
                                                .address = SERVER_LOOPBACK,
                                                .context = node,
                                                .deliver = deliver};
        disconnect(monitor);
        monitor->pending_count = 1;
        monitor->session = etcd_session_open(&settings);
        return;
    }
    if (monitor->pending_count > 0) {
        return; /* The reply sets the timer again. */
    }
    bool is_member = is_in(node, &node->configuration) && !server_is_removed(node);
    bool is_quiet = now_ns - monitor->changed_ns >= QUIET_NS;
    bool is_due = now_ns - monitor->polled_ns >= INTERVAL_NS;
    bool is_blind = !member->log.reports_roles || node->configuration.voters.count <= 1 ||
                    status->raft.leader == RAFT_NONE || monitor->wants_members;
    bool is_behind = monitor->is_stale || (is_member && status->applied < status->raft.hard_state.commit);
    bool lacks_hash =
        is_member && node->hash_revision != status->revision && monitor->refused_revision != status->revision;
    bool is_medium = status->database_bytes <= MEDIUM_DATABASE_BYTES;
    bool is_hash_due = status->database_bytes <= SMALL_DATABASE_BYTES ||
                       (is_medium && now_ns - monitor->changed_ns >= IDLE_NS);
    is_blind &= is_member;
    if ((monitor->is_stale && is_quiet) || (is_due && (is_behind || is_blind))) {
        poll_status(node);
    } else if (lacks_hash && (node->wants_hash || (is_hash_due && !is_behind))) {
        ask(monitor, WIRE_KV);
    } else if (is_behind || is_blind || (lacks_hash && is_medium)) {
        schedule(node);
    }
}

void etcd_monitor_start(struct server_node *node)
{
    *monitor_of(node) = (struct etcd_monitor){.is_on = true};
    node->wants_hash = false;
    schedule(node);
}

void etcd_monitor_stop(struct server_node *node)
{
    struct etcd_monitor *monitor = monitor_of(node);
    sim_world_cancel(node->world, monitor->timer);
    disconnect(monitor);
    *monitor = (struct etcd_monitor){0};
}
