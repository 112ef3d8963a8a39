#!/usr/bin/python3 -IS
# SPDX-License-Identifier: Apache-2.0
"""raft.py ID SIZE [DEFECT...]: a small Raft key-value server, which is correct unless it is given a defect.

Reads go through the log. Peers exchange datagrams, and clients send lines. ../raft_defects.sh describes the defects.
"""
import binascii
import marshal
import os
import select
import socket
import sys
from time import monotonic as now

ME, SIZE, DEFECTS = int(sys.argv[1]), int(sys.argv[2]), set(sys.argv[3:])
PEERS = {i: socket.gethostbyname(f"m{i}") for i in range(1, SIZE + 1) if i != ME}
QUORUM = SIZE // 2 + 1
CLIENT_PORT, PEER_PORT = 7000, 7001
ELECTION, HEARTBEAT = 1.0, 0.2

Entry = tuple[int, str, str]  # Term, key and value. A read has no value.


def election_deadline() -> float:
    return now() + ELECTION * (1 + os.urandom(1)[0] / 256)


def reply(client: socket.socket, text: str) -> None:
    try:
        client.sendall(text.encode() + b"\n")
    except OSError:
        pass


class Member:
    def __init__(self) -> None:
        self.term = self.vote = self.leader = self.commit = self.applied = 0
        self.log: list[Entry] = [(0, "", "")]
        self.votes: set[int] = set()  # Empty unless it is a candidate.
        self.store: dict[str, str] = {}
        self.waiting: dict[int, socket.socket] = {}  # By log index.
        self.wal = os.open("/data/wal", os.O_RDWR | os.O_CREAT | os.O_APPEND)
        self.recover()
        self.udp = socket.socket(type=socket.SOCK_DGRAM)
        self.udp.bind(("", PEER_PORT))
        self.deadline = election_deadline()

    def recover(self) -> None:
        size = 0
        for line in open("/data/wal", "rb"):
            body, _, checksum = line.rpartition(b" ")
            if checksum != b"%d\n" % binascii.crc32(body):
                break
            size += len(line)
            self.term, self.vote, first, entries = marshal.loads(binascii.unhexlify(body))
            self.log[first:] = entries
        os.ftruncate(self.wal, size)
        os.fsync(self.wal)
        os.fsync(os.open("/data", os.O_RDONLY))

    def save(self, first: int = 0) -> None:
        """Stores the term, the vote, and any entries from index `first` on."""
        first = first or len(self.log)
        body = binascii.hexlify(marshal.dumps((self.term, self.vote, first, self.log[first:])))
        os.write(self.wal, body + b" %d\n" % binascii.crc32(body))
        if "nosync" not in DEFECTS:
            os.fsync(self.wal)

    def send(self, peer: int, *message: object) -> None:
        try:
            self.udp.sendto(marshal.dumps((ME, self.term) + message), (PEERS[peer], PEER_PORT))
        except OSError:
            pass

    def follow(self, leader: int) -> None:
        if leader or self.leader == ME:
            self.deadline = election_deadline()
        self.leader, self.votes = leader, set()
        while self.waiting:
            reply(self.waiting.popitem()[1], "ERROR leadership lost")

    def lead(self) -> None:
        self.leader, self.votes, self.deadline = ME, set(), 0
        self.next = dict.fromkeys(PEERS, len(self.log))
        self.match = dict.fromkeys(PEERS, 0)
        self.heard = dict.fromkeys(PEERS, now())
        self.propose("")

    def replicate(self, peer: int) -> None:
        first = self.next[peer]
        self.send(peer, "append", first - 1, self.log[first - 1][0], self.log[first:first + 10], self.commit)

    def propose(self, key: str, value: str = "") -> None:
        self.log.append((self.term, key, value))
        self.save(len(self.log) - 1)
        for peer in PEERS:
            self.replicate(peer)

    def on_ask(self, peer: int, last_term: int, length: int) -> None:
        is_free = self.vote in (0, peer) or "twovotes" in DEFECTS
        is_current = (last_term, length) >= (self.log[-1][0], len(self.log)) or "anylog" in DEFECTS
        if is_free and is_current:
            self.vote, self.deadline = peer, election_deadline()
            self.save()
            self.send(peer, "grant")

    def on_grant(self, peer: int) -> None:
        if self.votes:
            self.votes.add(peer)
        if len(self.votes) >= QUORUM:
            self.lead()

    def on_append(self, peer: int, previous: int, previous_term: int, entries: list[Entry], commit: int) -> None:
        self.follow(peer)
        if previous >= len(self.log) or self.log[previous][0] != previous_term:
            self.send(peer, "ack", False, min(previous, len(self.log)) - 1)
            return
        for index, entry in enumerate(entries, previous + 1):
            if self.log[index:index + 1] != [entry]:
                self.log[index:] = entries[index - previous - 1:]
                self.save(index)
                break
        self.commit = max(self.commit, min(commit, previous + len(entries)))
        self.send(peer, "ack", True, previous + len(entries))

    def on_ack(self, peer: int, is_accepted: bool, index: int) -> None:
        if self.leader != ME:
            return
        self.heard[peer] = now()
        if is_accepted:
            is_news = index > self.match[peer]
            self.match[peer] = max(self.match[peer], index)
            self.next[peer] = self.match[peer] + 1
            if is_news and self.next[peer] < len(self.log):
                self.replicate(peer)
        elif "nocatchup" not in DEFECTS:
            self.next[peer] = max(1, min(self.next[peer], index - 4))
            self.replicate(peer)

    def receive(self, datagram: bytes) -> None:
        peer, term, kind, *fields = marshal.loads(datagram)
        if term > self.term:
            self.term, self.vote = term, 0
            self.follow(0)
            self.save()
        if term == self.term:
            getattr(self, "on_" + kind)(peer, *fields)
        elif kind == "append":
            self.send(peer, "ack", False, 0)

    def read(self, key: str) -> str:
        return "VALUE " + self.store[key] if key in self.store else "NONE"

    def serve(self, client: socket.socket, verb: str, key: str = "", value: str = "") -> None:
        if verb == "STATUS":
            reply(client, f"{self.leader} {self.term} {self.commit}")
        elif verb == "GET" and ("followerread" in DEFECTS or "localread" in DEFECTS and self.leader == ME):
            reply(client, self.read(key))
        elif self.leader != ME:
            reply(client, "MOVED")
        elif verb == "PUT" and "earlyack" in DEFECTS:
            reply(client, "OK")
            self.propose(key, value)
        else:
            self.waiting[len(self.log)] = client
            self.propose(key, value)

    def apply(self) -> None:
        if self.leader == ME:
            index = sorted([len(self.log) - 1, *self.match.values()])[-QUORUM]
            if self.log[index][0] == self.term:
                self.commit = max(self.commit, index)
        while self.applied < min(self.commit, len(self.log) - 1):
            self.applied += 1
            _, key, value = self.log[self.applied]
            if value:
                self.store[key] = value
            if self.applied in self.waiting:
                reply(self.waiting.pop(self.applied), "OK" if value else self.read(key))

    def time_out(self) -> None:
        if self.leader == ME:
            self.deadline = now() + HEARTBEAT
            for peer in PEERS:
                self.replicate(peer)
            reached = 1 + sum(now() - time < ELECTION for time in self.heard.values())
            if reached < QUORUM and "nostepdown" not in DEFECTS:
                self.follow(0)
            return
        self.leader, self.deadline = 0, election_deadline()
        if "static" in DEFECTS and ME != 1:
            return
        self.term, self.vote, self.votes = self.term + 1, ME, {ME}
        self.save()
        for peer in PEERS:
            self.send(peer, "ask", self.log[-1][0], len(self.log))
        if QUORUM == 1 or "selfelect" in DEFECTS and self.term > 3:
            self.lead()


def main() -> None:
    member = Member()
    listener = socket.create_server(("", CLIENT_PORT))
    lines: dict[socket.socket, bytes] = {}  # What each client has sent of its next request.
    while True:
        for source in select.select([member.udp, listener, *lines], [], [], max(0, member.deadline - now()))[0]:
            if source is listener:
                lines[listener.accept()[0]] = b""
                continue
            try:
                data = source.recv(65536)
            except OSError:
                data = b""
            if source is member.udp:
                if data:
                    member.receive(data)
            elif not data:
                del lines[source]
                source.close()
            elif data.endswith(b"\n"):
                member.serve(source, *(lines[source] + data).decode().split())
                lines[source] = b""
            else:
                lines[source] += data
        member.apply()
        if now() >= member.deadline:
            member.time_out()


main()
