"""A skeleton core: it elects no leader and rejects every client request.

It writes one output line per input line. The output must depend on the input alone: do not use
clocks, files or other sources of randomness.
"""
import json
import sys


class Node:
    def __init__(self, start):
        # `start` has the persisted term, vote, log and snapshot.
        self.term, self.vote = start["term"], start["vote"]
        self.heartbeat = start["heartbeat_ns"]
        self.effects = []
        self.want("after", delay_ns=start["random"] % self.heartbeat, done="tick")

    def want(self, do, **fields):
        self.effects.append({"do": do, **fields})

    def done(self, event):
        if event["done"] == "tick":
            self.want("after", delay_ns=self.heartbeat, done="tick")
            # TODO: start an election if the leader has been silent for an election timeout.

    def receive(self, event):
        pass  # TODO: handle a message from another member.

    def propose(self, event):
        # TODO: append and replicate the command. Once committed, apply it and answer "ok".
        self.want("answer", request=event["request"], status="refused")

    def answer(self):
        effects, self.effects = self.effects, []
        return {"effects": effects, "state": {"role": "follower", "term": self.term, "vote": self.vote}}


def main():
    node = None
    for line in sys.stdin:
        event = json.loads(line)
        if event["event"] == "start":  # With "again", one process handles several starts.
            node = Node(event)
            answer = {"name": "a new core", "again": True, **node.answer()}
        else:
            getattr(node, event["event"])(event)
            answer = node.answer()
        print(json.dumps(answer), flush=True)


main()
