#!/usr/bin/python3 -IS
"""raft-server.py NAME PEER...: a key-value store on Raft, with one mistake for Faultline to find.

Clients send "PUT key value" or "GET key" to TCP port 7000, and both go through the log. Members exchange JSON over UDP.
"""
from __future__ import annotations

import json
import os
import select
import socket
import sys
import time

CLIENT_PORT, PEER_PORT = 7000, 7001
HEARTBEAT, ELECTION = 0.1, 0.4  # Seconds.
BATCH = 8  # Entries in a message.


class Server:
    def __init__(self, name: str, peers: list[str]) -> None:
        self.name, self.peers = name, {peer: socket.gethostbyname(peer) for peer in peers}
        self.majority = (len(peers) + 1) // 2 + 1
        self.role, self.term, self.vote, self.commit = "follower", 0, "", 0
        self.log: list[list] = [[0, ""]]  # Each entry is a term and a command.
        self.store: dict[str, str] = {}
        self.votes: set[str] = set()
        self.next: dict[str, int] = {}
        self.match: dict[str, int] = {}
        self.waiting: dict[int, list[tuple[int, socket.socket]]] = {}  # By index, a term and its client.
        self.udp = socket.socket(type=socket.SOCK_DGRAM)
        self.udp.bind(("", PEER_PORT))
        self.recover()
        self.reset_timer()

    def recover(self) -> None:
        self.journal = open("journal", "ab+")
        self.journal.seek(0)
        size = 0
        for line in self.journal.read().split(b"\n")[:-1]:
            try:
                self.term, self.vote, index, entries = json.loads(line)
            except ValueError:  # A power loss has torn the last record.
                break
            self.log[index:] = entries
            size += len(line) + 1
        self.journal.truncate(size)
        os.fsync(self.journal.fileno())
        os.fsync(os.open(".", os.O_RDONLY))

    def save(self, index: int) -> None:
        """Makes the term, the vote and the log from that index on durable."""
        self.journal.write(json.dumps([self.term, self.vote, index, self.log[index:]]).encode() + b"\n")
        self.journal.flush()
        os.fsync(self.journal.fileno())

    def reset_timer(self) -> None:
        delay = HEARTBEAT if self.role == "leader" else ELECTION * (1 + os.urandom(1)[0] / 256)
        self.due = time.monotonic() + delay

    def send(self, peer: str, kind: str, *fields: object) -> None:
        self.udp.sendto(json.dumps([kind, self.name, self.term, *fields]).encode(), (self.peers[peer], PEER_PORT))

    def replicate(self, peer: str) -> None:
        index = self.next[peer]
        self.send(peer, "append", self.log[index:index + BATCH], index - 1, self.log[index - 1][0], self.commit)

    def on_timer(self) -> None:
        if self.role != "leader":
            self.role, self.term, self.vote, self.votes = "candidate", self.term + 1, self.name, {self.name}
            self.save(len(self.log))
        for peer in self.peers:
            if self.role == "leader":
                self.replicate(peer)
            else:
                self.send(peer, "ask", self.log[-1][0], len(self.log))
        self.reset_timer()

    def on_message(self, kind: str, peer: str, term: int, *fields: object) -> None:
        if term > self.term:
            has_led = self.role == "leader"
            self.role, self.term, self.vote = "follower", term, ""
            self.save(len(self.log))
            if has_led:
                self.reset_timer()
        if term < self.term:
            self.send(peer, "term")
        elif kind != "term":
            getattr(self, "on_" + kind)(peer, *fields)

    def on_ask(self, peer: str, last_term: int, length: int) -> None:
        if self.vote in ("", peer) and (last_term, length) >= (self.log[-1][0], len(self.log)):
            self.vote = peer
            self.save(len(self.log))
            self.reset_timer()
            self.send(peer, "vote")

    def on_vote(self, peer: str) -> None:
        self.votes.add(peer)
        if self.role == "candidate" and len(self.votes) >= self.majority:
            print("became leader in term", self.term, flush=True)
            self.role = "leader"
            self.next, self.match = dict.fromkeys(self.peers, len(self.log)), dict.fromkeys(self.peers, 0)
            self.on_timer()

    def on_append(self, peer: str, entries: list[list], previous: int, previous_term: int, commit: int) -> None:
        self.role = "follower"
        self.reset_timer()
        if previous >= len(self.log) or self.log[previous][0] != previous_term:
            self.send(peer, "rejected", min(previous, len(self.log)))
            return

        for index, entry in enumerate(entries, previous + 1):
            if index == len(self.log) or self.log[index][0] != entry[0]:
                self.log[index:] = entries[index - previous - 1:]
                self.save(index)
                break
        self.apply(min(commit, previous + len(entries)))
        self.send(peer, "accepted", previous + len(entries))

    def on_rejected(self, peer: str, index: int) -> None:
        if self.role == "leader" and self.match[peer] < index < self.next[peer]:
            self.next[peer] = index
            self.replicate(peer)

    def on_accepted(self, peer: str, index: int) -> None:
        if self.role != "leader" or index <= self.match[peer]:
            return
        self.match[peer], self.next[peer] = index, index + 1
        if self.next[peer] < len(self.log):
            self.replicate(peer)

        replicated = sorted([len(self.log) - 1, *self.match.values()])[-self.majority]
        if replicated > self.commit:
            self.apply(replicated)

    def apply(self, commit: int) -> None:
        while self.commit < commit:
            self.commit += 1
            term, command = self.log[self.commit]
            verb, key, *value = command.split()
            if verb == "PUT":
                self.store[key], result = value[0], "OK"
            else:
                result = "VALUE " + self.store[key] if key in self.store else "ABSENT"
            for proposed_term, client in self.waiting.pop(self.commit, []):
                reply(client, result if proposed_term == term else "OVERWRITTEN")

    def on_request(self, client: socket.socket, command: str) -> None:
        if self.role != "leader":
            reply(client, "NOT_LEADER")
            return
        self.waiting.setdefault(len(self.log), []).append((self.term, client))
        self.log.append([self.term, command])
        self.save(len(self.log) - 1)
        self.on_timer()


def reply(client: socket.socket, text: str) -> None:
    with client:
        try:
            client.sendall(text.encode() + b"\n")
        except OSError:  # The client has given up.
            pass


def read_request(server: Server, client: socket.socket, requests: dict[socket.socket, bytes]) -> None:
    try:
        piece = client.recv(65536)
    except OSError:
        piece = b""
    requests[client] += piece
    if piece.endswith(b"\n"):
        server.on_request(client, requests.pop(client).decode().strip())
    elif not piece:
        del requests[client]
        client.close()


def main() -> None:
    server = Server(sys.argv[1], sys.argv[2:])
    listener = socket.create_server(("", CLIENT_PORT))
    requests: dict[socket.socket, bytes] = {}
    while True:
        for ready in select.select([server.udp, listener, *requests], [], [], max(0, server.due - time.monotonic()))[0]:
            if ready is server.udp:
                server.on_message(*json.loads(ready.recv(65536)))
            elif ready is listener:
                requests[listener.accept()[0]] = b""
            else:
                read_request(server, ready, requests)
        if time.monotonic() >= server.due:
            server.on_timer()


main()
