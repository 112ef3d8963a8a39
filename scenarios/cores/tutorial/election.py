#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Raft, stage 1 of 4: elections. At most one leader is elected per term.

faultline run election.lua --core 'exec:./election.py'
"§" is a section of the Raft paper: Ongaro and Ousterhout, In Search of an Understandable
Consensus Algorithm, extended version, 2014.
"""
import json
import random
import sys


class Node:
    def __init__(self, start):
        self.id = start["id"]
        self.others = [peer for peer in start["peers"] if peer != self.id]
        self.heartbeat, self.election = start["heartbeat_ns"], start["election_ns"]
        self.random = random.Random(start["random"])
        self.now = start["now"]
        self.effects = []

        self.term, self.vote = 0, 0
        self.role, self.leader = "follower", 0
        self.votes = set()
        self.postpone_election()
        self.emit("after", delay_ns=self.random.randrange(self.heartbeat), done="tick")

    def emit(self, do, **fields):
        self.effects.append({"do": do, **fields})

    def send(self, to, label, **fields):
        self.emit("send", to=to, label=label, term=self.term, message={"type": label, "term": self.term, **fields})

    # Elections (§5.2).

    def postpone_election(self):
        self.deadline = self.now + self.election + self.random.randrange(self.election)

    def follow(self, term):
        """Steps down on seeing a higher term."""
        self.term, self.vote = term, 0
        self.role, self.leader = "follower", 0

    def campaign(self):
        self.role, self.leader, self.votes = "candidate", 0, {self.id}
        self.term, self.vote = self.term + 1, self.id
        self.postpone_election()
        for peer in self.others:
            self.send(peer, "vote")
        self.count_votes()

    def count_votes(self):
        if 2 * len(self.votes) > len(self.others) + 1:
            self.lead()

    def on_vote(self, sender, message):
        granted = message["term"] == self.term and self.vote in (0, sender)
        if granted:
            self.vote = sender
            self.postpone_election()
        self.send(sender, "vote_result", granted=granted)

    def on_vote_result(self, sender, message):
        if self.role != "candidate" or message["term"] < self.term or not message["granted"]:
            return
        self.votes.add(sender)
        self.count_votes()

    def lead(self):
        self.role, self.leader = "leader", self.id
        self.send_heartbeats()

    def send_heartbeats(self):
        for peer in self.others:
            self.send(peer, "heartbeat")

    def on_heartbeat(self, sender, message):
        if message["term"] == self.term:  # Otherwise the sender is deposed.
            self.role, self.leader = "follower", sender
            self.postpone_election()

    # Events.

    def propose(self, event):
        self.emit("answer", request=event["request"], status="refused")

    def receive(self, event):
        message = event["message"]
        if message["term"] > self.term:
            self.follow(message["term"])
        getattr(self, "on_" + message["type"])(event["from"], message)

    def done(self, _event):
        self.emit("after", delay_ns=self.heartbeat, done="tick")
        if self.role == "leader":
            self.send_heartbeats()
        elif self.now >= self.deadline:
            self.campaign()

    def answer(self):
        effects, self.effects = self.effects, []
        state = {"role": self.role, "term": self.term, "vote": self.vote, "leader": self.leader}
        return {"effects": effects, "state": state}


def main():
    node = None
    for line in sys.stdin:
        event = json.loads(line)
        if event["event"] == "start":
            node = Node(event)
            answer = {"name": "tutorial, stage 1", "again": True, **node.answer()}
        else:
            node.now = event["now"]
            getattr(node, event["event"])(event)
            answer = node.answer()
        print(json.dumps(answer), flush=True)


main()
