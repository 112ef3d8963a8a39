#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Raft, stage 2 of 4: replication. Followers copy the leader's log. Crashes are not handled.

faultline run replication.lua --core 'exec:./replication.py'
"§" is a section of the Raft paper: Ongaro and Ousterhout, In Search of an Understandable
Consensus Algorithm, extended version, 2014.
"""
import json
import random
import sys

COMMAND, NOOP = 0, 1  # Entry kinds: a client command, or a new leader's first entry.


class Node:
    def __init__(self, start):
        self.id = start["id"]
        self.others = [peer for peer in start["peers"] if peer != self.id]
        self.heartbeat, self.election = start["heartbeat_ns"], start["election_ns"]
        self.random = random.Random(start["random"])
        self.now = start["now"]
        self.effects = []

        self.term, self.vote = 0, 0
        self.log = [{"index": 0, "term": 0}]
        self.role, self.leader = "follower", 0
        self.commit = self.applied = 0
        self.votes = set()
        self.next, self.match = {}, {}  # Per peer; used by the leader.
        self.in_flight = set()  # At most one entry per peer is in flight.
        self.waiting = {}  # Pending requests by log index.
        self.postpone_election()
        self.emit("after", delay_ns=self.random.randrange(self.heartbeat), done="tick")

    def emit(self, do, **fields):
        self.effects.append({"do": do, **fields})

    def send(self, to, label, **fields):
        self.emit("send", to=to, label=label, term=self.term, message={"type": label, "term": self.term, **fields})

    # The log.

    def last(self):
        return self.log[-1]["index"]

    def has(self, index, term):
        return index <= self.last() and self.log[index]["term"] == term

    def append(self, entry):
        self.log.append(entry)
        self.emit("append", entries=[entry])  # Durable before the next effect.

    def truncate(self, start):
        del self.log[start:]
        self.emit("truncate", **{"from": start})

    # Elections (§5.2).

    def postpone_election(self):
        self.deadline = self.now + self.election + self.random.randrange(self.election)

    def follow(self, term):
        """Steps down on seeing a higher term."""
        self.term, self.vote = term, 0
        self.role, self.leader = "follower", 0
        for request in self.waiting.values():
            self.emit("answer", request=request, status="lost")
        self.waiting = {}

    def campaign(self):
        self.role, self.leader, self.votes = "candidate", 0, {self.id}
        self.term, self.vote = self.term + 1, self.id
        self.postpone_election()
        for peer in self.others:
            self.send(peer, "vote", last=[self.log[-1]["term"], self.last()])
        self.count_votes()

    def count_votes(self):
        if 2 * len(self.votes) > len(self.others) + 1:
            self.lead()

    def on_vote(self, sender, message):
        up_to_date = message["last"] >= [self.log[-1]["term"], self.last()]  # §5.4.1
        granted = message["term"] == self.term and self.vote in (0, sender) and up_to_date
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
        self.next = {peer: self.last() + 1 for peer in self.others}
        self.match = {peer: 0 for peer in self.others}
        self.in_flight = set()
        self.extend(NOOP, None)  # Committing it also commits earlier entries (§8).

    # Replication (§5.3).

    def extend(self, kind, data):
        self.append({"index": self.last() + 1, "term": self.term, "kind": kind, "bytes": data})
        self.replicate()

    def replicate(self):
        for peer in self.others:
            if peer not in self.in_flight:
                self.send_next(peer)
        self.advance()

    def send_next(self, peer):
        """Send the next entry, or a heartbeat if there is none."""
        before = self.next[peer] - 1
        if before < self.last():
            self.in_flight.add(peer)
        entry = self.log[before + 1] if before < self.last() else None
        self.send(peer, "append", before=before, before_term=self.log[before]["term"], entry=entry,
                  commit=self.commit)

    def hear_leader(self, sender, message):
        """Returns false if the sender is a deposed leader."""
        if message["term"] < self.term:
            self.send(sender, "append_result", ok=False, match=0)
            return False
        self.role, self.leader = "follower", sender
        self.postpone_election()
        return True

    def on_append(self, sender, message):
        if not self.hear_leader(sender, message):
            return
        match, entry = message["before"], message["entry"]
        if not self.has(match, message["before_term"]):
            self.send(sender, "append_result", ok=False, match=min(self.last(), match - 1))
            return
        if entry:
            match += 1  # Later entries have not been compared.
            if not self.has(match, entry["term"]):
                if match <= self.last():  # Conflicting entries of a deposed leader.
                    self.truncate(match)
                self.append(entry)
        self.commit = max(self.commit, min(message["commit"], match))
        self.apply()
        self.send(sender, "append_result", ok=True, match=match)

    def on_append_result(self, sender, message):
        if self.role != "leader" or message["term"] < self.term:
            return
        if message["ok"]:
            self.match[sender] = max(self.match[sender], message["match"])
        following = (self.match[sender] if message["ok"] else message["match"]) + 1
        if following == self.next[sender]:
            return  # Responding to a duplicate would start a second stream of messages with each retry.
        self.next[sender] = following
        self.in_flight.discard(sender)
        if self.next[sender] <= self.last():
            self.send_next(sender)
        self.advance()

    def advance(self):
        """Commit the highest entry on a majority, if it is from the current term (§5.4.2)."""
        held = sorted([self.last(), *self.match.values()])
        index = held[(len(held) - 1) // 2]
        if index > self.commit and self.log[index]["term"] == self.term:
            self.commit = index
            self.apply()

    def apply(self):
        while self.applied < self.commit:
            self.applied += 1
            entry = self.log[self.applied]
            if entry["kind"] == COMMAND:
                self.emit("apply", entry=entry)
            if self.applied in self.waiting:
                self.emit("answer", request=self.waiting.pop(self.applied), status="ok")

    # Events.

    def propose(self, event):
        if self.role != "leader":
            self.emit("answer", request=event["request"], status="refused")
            return
        self.waiting[self.last() + 1] = event["request"]
        self.extend(COMMAND, event["command"])

    def receive(self, event):
        message = event["message"]
        if message["term"] > self.term:
            self.follow(message["term"])
        getattr(self, "on_" + message["type"])(event["from"], message)

    def done(self, _event):
        self.emit("after", delay_ns=self.heartbeat, done="tick")
        if self.role == "leader":
            self.in_flight = set()  # Retry unanswered messages.
            self.replicate()
        elif self.now >= self.deadline:
            self.campaign()

    def answer(self):
        effects, self.effects = self.effects, []
        state = {"role": self.role, "term": self.term, "vote": self.vote, "leader": self.leader,
                 "last": self.last(), "commit": self.commit, "applied": self.applied}
        return {"effects": effects, "state": state}


def main():
    node = None
    for line in sys.stdin:
        event = json.loads(line)
        if event["event"] == "start":
            node = Node(event)
            answer = {"name": "tutorial, stage 2", "again": True, **node.answer()}
        else:
            node.now = event["now"]
            getattr(node, event["event"])(event)
            answer = node.answer()
        print(json.dumps(answer), flush=True)


main()
