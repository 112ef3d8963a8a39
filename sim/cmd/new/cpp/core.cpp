// A skeleton core: it elects no leader and rejects every client request.
#include <faultline/core.h>

namespace
{

class Node
{
  public:
    Node(const fl_host &host, const fl_start &start)
        : host_(host), heartbeat_ns_(start.heartbeat_ns), term_(start.term), vote_(start.vote)
    {
        // `start` has the persisted term, vote, log and snapshot.
        tick_.call = on_tick;
        tick_.node = this;
        host_.after(host_.context, host_.random(host_.context) % heartbeat_ns_, &tick_);
    }

    void receive(uint64_t /*from*/, fl_bytes /*message*/)
    {
        // TODO: handle a message from another member.
    }

    void propose(uint64_t request, fl_bytes /*command*/)
    {
        // TODO: append and replicate the command. Once committed, apply it and answer FL_OK.
        host_.answer(host_.context, request, FL_REFUSED);
    }

    void tell(fl_state &state) const
    {
        state = {};
        state.role = FL_FOLLOWER;
        state.term = term_;
        state.vote = vote_;
    }

  private:
    struct Tick : fl_done {
        Node *node;
    };

    static void on_tick(fl_done *done, fl_status /*status*/)
    {
        Node &node = *static_cast<Tick *>(done)->node;
        node.host_.after(node.host_.context, node.heartbeat_ns_, &node.tick_);
        // TODO: start an election if the leader has been silent for an election timeout.
    }

    fl_host host_;
    Tick tick_{};
    uint64_t heartbeat_ns_, term_, vote_;
};

void *start(const fl_host *host, const fl_start *start)
{
    return new Node(*host, *start);
}

void receive(void *node, uint64_t from, fl_bytes message)
{
    static_cast<Node *>(node)->receive(from, message);
}

void propose(void *node, uint64_t request, fl_bytes command)
{
    static_cast<Node *>(node)->propose(request, command);
}

void state(const void *node, fl_state *state)
{
    static_cast<const Node *>(node)->tell(*state);
}

fl_core make_core()
{
    fl_core core{};
    core.version = FL_CORE_VERSION;
    core.name = "a new core";
    core.start = start;
    core.receive = receive;
    core.propose = propose;
    core.state = state;
    return core;
}

} // namespace

extern "C" {
extern const fl_core faultline_core;
const fl_core faultline_core = make_core();
}
