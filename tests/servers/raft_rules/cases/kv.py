#!/usr/bin/python3 -IS
# SPDX-License-Identifier: Apache-2.0
"""kv.py ID COUNT ENCODING [WORD...]: a Raft store whose peers speak http, lines, gob or grpc. A word plants a mistake.

Clients send "PUT key value" or "GET key" to port 7000. Each call between peers has its own connection. A member with a lower
id has a shorter election timeout, so scenarios know who will lead.
"""
import json, os, select, socket, sys, time

ID, COUNT, ENCODING, WORDS = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3], set(sys.argv[4:])
PEERS, MAJORITY = [peer for peer in range(1, COUNT + 1) if peer != ID], COUNT // 2 + 1

# Each message's fields in their order on the wire: our name, the name on the wire, and the type.
VOTE, PROBE, APPEND = "RequestVote", "PreVote", "AppendEntries"
SCHEMA = {
    VOTE: [("term", "Term", int), ("candidate", "CandidateId", int), ("last", "LastLogIndex", int), ("last_term", "LastLogTerm", int)],
    VOTE + "Reply": [("term", "Term", int), ("ok", "VoteGranted", bool)],
    APPEND: [("term", "Term", int), ("leader", "LeaderId", str), ("prev", "PrevLogIndex", int), ("prev_term", "PrevLogTerm", int),
             ("entries", "Entries", list), ("commit", "LeaderCommit", int)],
    APPEND + "Reply": [("term", "Term", int), ("ok", "Success", bool), ("size", "ConflictIndex", int)],
    "Entry": [("term", "Term", int), ("command", "Command", str)],
}
# As OVSDB does, a reply then names the member that has the vote, and m1 leads the first term without an election.
HAS_BALLOTS = "ballots" in WORDS
NAME = f"server-{ID}" if HAS_BALLOTS else ID
RANK = {1: 60, 2: 1, 3: 30}[ID] if HAS_BALLOTS else ID  # So m2 wins each election of the first boot.
if HAS_BALLOTS:
    SCHEMA[VOTE + "Reply"][1] = ("ok", "Vote", str)
SCHEMA[PROBE], SCHEMA[PROBE + "Reply"] = SCHEMA[VOTE], SCHEMA[VOTE + "Reply"]


def leb(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + leb(number >> 7)


def read_leb(data):
    byte = data.pop(0)
    return byte if byte < 128 else (byte & 127) + (read_leb(data) << 7)


def take(data, size):
    piece, data[:size] = data[:size], b""
    return piece


def to_proto(kind, message):
    out = b""
    for number, (name, _, form) in enumerate(SCHEMA[kind], 1):
        if form in (int, bool):
            out += leb(number << 3) + leb(int(message[name])) if message[name] else b""
        else:
            for piece in [to_proto("Entry", item) for item in message[name]] if form is list else [message[name].encode()]:
                out += leb(number << 3 | 2) + leb(len(piece)) + piece
    return out


def from_proto(kind, data):
    message = {name: form() for name, _, form in SCHEMA[kind]}
    while data:
        (name, _, form), number = SCHEMA[kind][(read_leb(data) >> 3) - 1], read_leb(data)
        if form is list:
            message[name].append(from_proto("Entry", take(data, number)))
        else:
            message[name] = take(data, number).decode() if form is str else number
    return message


def uint(number):
    size = (number.bit_length() + 7) // 8
    return bytes([number]) if number < 128 else bytes([256 - size]) + number.to_bytes(size, "big")


def read_uint(data):
    byte = data.pop(0)
    return byte if byte < 128 else int.from_bytes(take(data, 256 - byte), "big")


def sized(data):
    return uint(len(data)) + data


def to_gob(fields, message):
    out, last = b"", 0
    for number, (name, _, form) in enumerate(fields, 1):
        if value := message.get(name):
            out, last = out + uint(number - last), number
            if form is list:
                out += uint(len(value)) + b"".join(to_gob(SCHEMA["Entry"], item) for item in value)
            else:
                out += sized(value.encode()) if form is str else uint(2 * value if form is int else 1)
    return out + b"\0"


def from_gob(kind, data):
    message, number = {name: form() for name, _, form in SCHEMA[kind]}, 0
    while step := read_uint(data):
        number += step
        (name, _, form), value = SCHEMA[kind][number - 1], read_uint(data)
        message[name] = [from_gob("Entry", data) for _ in range(value)] if form is list else \
            take(data, value).decode() if form is str else value // 2 if form is int else True
    return message


def gob_type(number, name, fields=None):
    head = b"\1\1" + sized(name.encode()) + b"\1" + uint(2 * number) + b"\0\1"
    if not fields:
        return sized(uint(2 * number - 1) + b"\2" + head + uint(2 * 67) + b"\0\0")
    ids = {bool: 1, int: 2, "uint": 3, str: 6, list: 68}
    body = b"".join(b"\1" + sized(wire.encode()) + b"\1" + uint(2 * ids[form]) + b"\0" for _, wire, form in fields)
    return sized(uint(2 * number - 1) + b"\3" + head + uint(len(fields)) + body + b"\0\0")


def frame(form, flags, stream, data):
    return len(data).to_bytes(3, "big") + bytes([form, flags]) + stream.to_bytes(4, "big") + data


def headers(flags, *pairs):
    return frame(1, flags, 1, b"".join(b"\0" + sized(name.encode()) + sized(value.encode()) for name, value in pairs))


def rename(kind, message, source, target):
    return {field[target]: [rename("Entry", item, source, target) for item in message[field[source]]] if field[2] is list
            else message[field[source]] for field in SCHEMA[kind]}


def encode(method, message, is_reply):
    kind = method + "Reply" * is_reply
    if ENCODING == "gob":
        head = [("method", "ServiceMethod", str), ("seq", "Seq", "uint")] + [("error", "Error", str)] * is_reply
        lists = gob_type(68, "[]main.Entry") + gob_type(67, "Entry", SCHEMA["Entry"]) if kind == APPEND else b""
        return gob_type(65, "Response" if is_reply else "Request", head) + sized(uint(130) + to_gob(head, {"method": "Node." + method})) + \
            gob_type(66, kind, SCHEMA[kind]) + lists + sized(uint(132) + to_gob(SCHEMA[kind], message))
    if ENCODING == "grpc":
        body, grpc = to_proto(kind, message), ("content-type", "application/grpc")
        body = b"\0" + len(body).to_bytes(4, "big") + body
        if is_reply:
            return frame(4, 0, 0, b"") + frame(4, 1, 0, b"") + headers(4, (":status", "200"), grpc) + frame(0, 0, 1, body) + \
                headers(5, ("grpc-status", "0"))
        return b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(4, 0, 0, b"") + \
            headers(4, (":method", "POST"), (":scheme", "http"), (":path", "/kv.Node/" + method), (":authority", "kv"), grpc) + frame(0, 1, 1, body)
    body = rename(kind, message, 0, 1)
    if "cluster_id" in WORDS and not is_reply:
        body["cluster"] = f"0487949e-35bb-444d-b54b-{COUNT:012}"  # The first boot sees another than a cluster of five.
    if ENCODING == "lines":
        return json.dumps({"op": kind, **body}).encode() + b"\n"
    body = json.dumps(body)
    return f"{'HTTP/1.1 200 OK' if is_reply else f'POST /{method} HTTP/1.1'}\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode()


def decode(data, is_reply):
    """Raises an error while the message is incomplete."""
    method = min((data.find(name.encode()) % 9999, name) for name in (VOTE, PROBE, APPEND))[1] if not is_reply else is_reply
    kind, rest = method + "Reply" * bool(is_reply), bytearray(data)
    if ENCODING == "gob":
        while True:
            size = read_uint(rest)
            piece = take(rest, size)
            if len(piece) == size and read_uint(piece) == 132:
                return method, from_gob(kind, piece)
    if ENCODING == "grpc":
        take(rest, 0 if is_reply else 24)
        while True:
            head = take(rest, 9)
            piece = take(rest, size := int.from_bytes(head[:3], "big"))
            if head[3] == 0 and len(piece) == size:
                return method, from_proto(kind, piece[5:])
    return method, rename(kind, json.loads(data[data.index(b"{"):]), 1, 0)


class Node:
    def __init__(self):
        self.term, self.vote, self.log = json.load(open("state")) if os.path.exists("state") else (0, 0, [[0, ""]])
        self.role, self.commit, self.store, self.waiting, self.links, self.heard = "follower", 0, {}, {}, {}, 0
        self.save()
        self.reset_timer()
        if "timer_not_started" in WORDS and self.term > 0:
            self.due += 3600
        if HAS_BALLOTS and ID == 1 and self.term == 0:
            self.term, self.vote = 1, NAME
            self.save()
            self.lead()

    def lead(self):
        print("became leader", flush=True)
        self.role, self.next, self.match = "leader", dict.fromkeys(PEERS, len(self.log)), dict.fromkeys(PEERS, 0)
        self.on_timer()

    def save(self, syncs=True):
        with open("new", "w") as file:
            json.dump([self.term, self.vote, self.log], file)
            file.flush()
            os.fsync(file.fileno())
        os.rename("new", "state")
        folder = os.open(".", os.O_RDONLY)
        if syncs:
            os.fsync(folder)
        os.close(folder)

    def reset_timer(self):
        self.due = time.monotonic() + (0.15 if self.role == "leader" else 0.1 + 0.4 * RANK + os.urandom(1)[0] / 2560)

    def call(self, peer, method, **message):
        link = socket.socket()
        link.setblocking(False)
        link.connect_ex((f"10.0.0.{peer}", 7001))
        self.links[link] = dict(out=encode(method, message, False), data=b"", asked=(peer, method, message), end=time.monotonic() + 0.4)

    def replicate(self, peer):
        prev = self.next[peer] - 1
        self.call(peer, APPEND, term=self.term, leader=f"m{ID}", prev=prev, prev_term=self.log[prev][0], commit=self.commit,
                  entries=[dict(term=term, command=command) for term, command in self.log[prev + 1:prev + 9]])

    def campaign(self, method):
        self.role, self.votes = method, {ID}
        if method == VOTE:
            self.term, self.vote = self.term + 1, NAME
            self.save()
        for peer in PEERS:
            self.call(peer, method, term=self.term + (method == PROBE), candidate=NAME, last=len(self.log) - 1, last_term=self.log[-1][0])
        self.reset_timer()

    def on_timer(self):
        if self.role != "leader":
            return self.campaign(PROBE if "pre_vote" in WORDS else VOTE)
        for peer in PEERS:
            self.replicate(peer)
        self.reset_timer()

    def see_term(self, term):
        if term > self.term:
            has_led, self.role, self.term, self.vote = self.role == "leader", "follower", term, 0
            self.save()
            if has_led:
                self.reset_timer()

    def on_request(self, method, m):
        if method != PROBE:
            self.see_term(m["term"])
        if method == APPEND:
            is_accepted = self.on_append(m)
            return dict(term=self.term, ok=is_accepted, size=len(self.log))
        theirs, ours = (m["last_term"], m["last"]), (self.log[-1][0], len(self.log) - 1)
        if "longer_log_wins" in WORDS:
            theirs, ours = theirs[1], ours[1]
        if method == PROBE:
            return dict(term=self.term, ok=theirs >= ours and m["term"] > self.term and time.monotonic() > self.heard + 0.4)
        grants = theirs >= ours and m["term"] == self.term and self.vote in (0, m["candidate"])
        if grants:
            self.vote = m["candidate"]
            self.save()
            self.reset_timer()
        return dict(term=self.term, ok=self.vote or "" if HAS_BALLOTS else grants)

    def on_append(self, m):
        if m["term"] < self.term:
            return False
        self.role, self.heard = "follower", time.monotonic()
        self.reset_timer()
        if m["prev"] >= len(self.log) or (self.log[m["prev"]][0] != m["prev_term"]):
            return False
        for index, entry in enumerate(m["entries"], m["prev"] + 1):
            if index == len(self.log) or self.log[index][0] != entry["term"]:
                self.log[index:] = [[item["term"], item["command"]] for item in m["entries"][index - m["prev"] - 1:]]
                self.save()
                break
        self.apply(min(m["commit"], m["prev"] + len(m["entries"])))
        return True

    def on_reply(self, peer, method, asked, reply):
        self.see_term(reply["term"])
        is_granted = reply["ok"] == NAME if HAS_BALLOTS else reply["ok"]
        if method == self.role and is_granted and asked["term"] == self.term + (method == PROBE):
            self.votes.add(peer)
            if len(self.votes) >= MAJORITY and method == PROBE:
                self.campaign(VOTE)
            elif len(self.votes) >= MAJORITY:
                self.lead()
        if method != APPEND or self.role != "leader" or asked["term"] != self.term:
            return
        if reply["ok"]:
            self.match[peer] = max(self.match[peer], asked["prev"] + len(asked["entries"]))
            self.next[peer] = self.match[peer] + 1
            index = sorted([len(self.log) - 1, *self.match.values()])[-(2 if "two_copies" in WORDS else MAJORITY)]
            if self.log[index][0] == self.term:
                self.apply(index)
        elif asked["prev"] == self.next[peer] - 1:
            self.next[peer] = max(1, min(asked["prev"], reply["size"]))
            self.replicate(peer)

    def apply(self, commit):
        while self.commit < commit:
            self.commit += 1
            term, command = self.log[self.commit]
            verb, key, *value = command.split()
            if verb == "PUT":
                self.store[key] = value[0]
            own_term, client = self.waiting.pop(self.commit, (0, None))
            if client:
                self.finish(client, "NOT_LEADER" if own_term != term else "OK" if verb == "PUT" else self.lookup(key))

    def lookup(self, key):
        return "VALUE " + self.store[key] if key in self.store else "ABSENT"

    def on_client(self, client, command):
        if self.role != "leader":
            return self.finish(client, "NOT_LEADER")
        if "local_reads" in WORDS and command.startswith("GET") and self.log[self.commit][0] == self.term:
            return self.finish(client, self.lookup(command.split()[1]))
        self.waiting[len(self.log)] = self.term, client
        self.log.append([self.term, command])
        self.save()
        self.on_timer()

    def finish(self, link, data):
        with link:
            try:
                link.sendall(data.encode() + b"\n" if isinstance(data, str) else data)
            except OSError:
                pass

    def on_ready(self, link, state):
        try:
            if state.get("out"):
                state["out"] = state["out"][link.send(state["out"]):]
                return
            piece = link.recv(1 << 16)
        except OSError:
            piece = b""
        state["data"] += piece
        if not piece:
            del self.links[link]
            return link.close()
        if state.get("is_client"):
            if piece.endswith(b"\n"):
                self.on_client(link, self.links.pop(link)["data"].decode().strip())
            return
        try:
            method, message = decode(state["data"], state.get("asked", (0, 0))[1])
        except (IndexError, ValueError):
            return
        del self.links[link]
        if "asked" in state:
            link.close()
            self.on_reply(*state["asked"], message)
        else:
            self.finish(link, encode(method, self.on_request(method, message), True))

    def serve(self):
        clients, peers = (socket.create_server(("", port)) for port in (7000, 7001))
        while True:
            writing = [link for link, state in self.links.items() if state.get("out")]
            reading = [link for link in self.links if link not in writing]
            readable, writable, _ = select.select([clients, peers, *reading], writing, [], max(0, self.due - time.monotonic()))
            for link in readable + writable:
                if link in (clients, peers):
                    self.links[link.accept()[0]] = dict(data=b"", is_client=link is clients)
                else:
                    self.on_ready(link, self.links[link])
            now = time.monotonic()
            for link in [link for link, state in self.links.items() if now > state.get("end", now)]:
                del self.links[link]
                link.close()
            if now >= self.due:
                self.on_timer()


Node().serve()
