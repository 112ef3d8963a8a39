/* Polls what neither the log nor peer traffic shows: readiness, applied index, revision, member
 * list and a hash of the store. It connects over loopback, so partitions do not affect it. It polls
 * when a burst of changes has ended and at intervals during one, and costs an idle member nothing. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/server/etcd/etcd.h"

#include "core/raft/id_set.h"

#define QUIET_NS (30 * SERVER_MS)
#define INTERVAL_NS (500 * SERVER_MS)

/* Larger stores are read only when a scenario asks for their hash. */
enum { SMALL_DATABASE_BYTES = 128 << 10 };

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

static void see_status(struct server_node *node, const struct wire_response *response)
{
    const struct etcd_member *member = node->driver_state;
    node->status.applied = response->applied;
    node->status.database_bytes = response->hash;
    server_saw_commit(node, (raft_index)response->result.count);
    if (!member->log.reports_roles) {
        bool leads = response->leader == response->member_id;
        server_saw_role(node, leads ? RAFT_LEADER : RAFT_FOLLOWER, response->term, response->leader);
    }
}

static void see_members(struct server_node *node, const struct wire_response *response)
{
    const struct etcd_member *member = node->driver_state;
    struct raft_conf_state configuration = {0};
    server_saw_members(node, response);
    for (uint32_t i = 0; i < response->member_count && i < RAFT_MEMBERS_MAX; i++) {
        const struct wire_member *listed = &response->members[i];
        (void)raft_id_set_add(listed->is_learner ? &configuration.learners : &configuration.voters,
                              listed->id);
    }
    if (!member->log.reports_configuration) {
        server_saw_configuration(node, &configuration);
    }
}

/* HashKV would be cheaper, but it covers history that members compact at different times. */
static void see_store(struct server_node *node, const struct wire_response *response)
{
    const struct wire_message records = {.kind = WIRE_RESPONSE, .response.result = response->result};
    struct base_buffer bytes = {.allocator = &server_memory};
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
        node->status.is_ready = true;
        monitor->pending_count = 0;
        monitor->is_stale = true;
    } else {
        monitor->pending_count--;
        if (message->response.status == BASE_OK) {
            see_response(node, &message->response);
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
}

static void poll_status(struct server_node *node)
{
    struct etcd_monitor *monitor = monitor_of(node);
    const struct server_run *run = node->world->target_state;
    monitor->is_stale = false;
    monitor->polled_ns = node->world->now_ns;
    ask(monitor, WIRE_STATUS);
    if (!node->member_list || node->world->is_reconfigured || run->has_run_tool) {
        ask(monitor, WIRE_MEMBER_LIST);
    }
}

/* A status request makes a member panic once it has applied its own removal (etcd#21966). */
static bool is_removed(const struct server_node *node)
{
    const struct raft_conf_state *configuration = &node->configuration;
    raft_id id = node->status.member_id;
    return id != RAFT_NONE && configuration->voters.count > 0 &&
           !raft_id_set_has(&configuration->voters, id) && !raft_id_set_has(&configuration->learners, id);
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
        const struct server_session settings = {.kernel = node->kernel,
                                                .address = SERVER_LOOPBACK,
                                                .context = node,
                                                .deliver = deliver};
        disconnect(monitor);
        monitor->pending_count = 1;
        monitor->session = etcd_session_open(&settings);
        return;
    }
    if (monitor->pending_count > 0 || is_removed(node)) {
        return; /* The reply, or the next configuration, sets the timer again. */
    }
    bool is_quiet = now_ns - monitor->changed_ns >= QUIET_NS;
    bool is_due = now_ns - monitor->polled_ns >= INTERVAL_NS;
    bool is_blind = !member->log.reports_roles || node->configuration.voters.count <= 1;
    bool is_behind = monitor->is_stale || status->applied < status->raft.hard_state.commit;
    bool is_small = status->database_bytes <= SMALL_DATABASE_BYTES;
    if ((monitor->is_stale && is_quiet) || (is_due && (is_behind || is_blind))) {
        poll_status(node);
    } else if (node->hash_revision != status->revision && (node->wants_hash || (is_small && !is_behind))) {
        ask(monitor, WIRE_KV);
    } else if (is_behind || is_blind) {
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
