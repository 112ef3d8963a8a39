/* A skeleton core: it elects no leader and rejects every client request. */
#include <faultline/core.h>
#include <stdlib.h>

struct node {
    struct fl_host host;
    struct fl_done tick;
    uint64_t id, heartbeat_ns, term, vote;
};

static void on_tick(struct fl_done *done, enum fl_status status)
{
    struct node *node = (struct node *)((char *)done - offsetof(struct node, tick));
    (void)status;
    node->host.after(node->host.context, node->heartbeat_ns, &node->tick);
    /* TODO: start an election if the leader has been silent for an election timeout. */
}

static void *start(const struct fl_host *host, const struct fl_start *start)
{
    struct node *node = calloc(1, sizeof *node);
    node->host = *host;
    node->tick.call = on_tick;
    node->id = start->id;
    node->heartbeat_ns = start->heartbeat_ns;
    node->term = start->term; /* `start` has the persisted term, vote, log and snapshot. */
    node->vote = start->vote;
    host->after(host->context, host->random(host->context) % node->heartbeat_ns, &node->tick);
    return node;
}

static void receive(void *context, uint64_t from, struct fl_bytes message)
{
    (void)context; /* TODO: handle a message from another member. */
    (void)from;
    (void)message;
}

static void propose(void *context, uint64_t request, struct fl_bytes command)
{
    struct node *node = context;
    (void)command; /* TODO: append and replicate the command. Once committed, apply it and answer FL_OK. */
    node->host.answer(node->host.context, request, FL_REFUSED);
}

static void state(const void *context, struct fl_state *state)
{
    const struct node *node = context;
    *state = (struct fl_state){.role = FL_FOLLOWER, .term = node->term, .vote = node->vote};
}

const struct fl_core faultline_core = {.version = FL_CORE_VERSION,
                                       .name = "a new core",
                                       .start = start,
                                       .receive = receive,
                                       .propose = propose,
                                       .state = state};
