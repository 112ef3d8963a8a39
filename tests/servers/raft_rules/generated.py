#!/usr/bin/python3 -IS
# SPDX-License-Identifier: Apache-2.0
"""generated.py ID COUNT SEED [MISTAKE]: a Raft store whose way to spell its messages is drawn from the seed.

Clients send "PUT key value" or "GET key" to port 7000. With ID 0, it prints what the seed has drawn.
"""
import base64, itertools, json, os, random, select, socket, sys, time

ID, COUNT, SEED, MISTAKES = *map(int, sys.argv[1:4]), sys.argv[4:]
PEERS = [peer for peer in range(1, COUNT + 1) if peer != ID]
draw = random.Random(SEED)
STYLE = {name: draw.choice(choices) for name, choices in dict(
    transport=["udp", "stream", "lengths", "calls", "http"],
    shape=["flat", "envelope", "variant", "list", "nested text", "words"],
    names=["plain", "opaque"],
    numbers=["plain", "plain", "quoted", "without zeros"],
    ids=["number", "name"],
    indexes=["from 1", "from 1", "from 0"],
    success=["flag", "flag", "kinds"],
    pre_vote=["none", "none", "kind", "flag"],
    values=["plain", "plain", "base64"],
    empty_entry=[False, True],
    pipelines=[False, True],
    snapshots=[False, True],
    forwards=[False, True],
    delays=[0, 0, 0.02],
    message_ids=[False, True],
).items()}
HAS_CALLS = STYLE["transport"] in ("calls", "http")
SHIFT = STYLE["indexes"] == "from 0"

# --- the dialect ---

FIELDS = {
    "vote": ["term", "sender", "last_index", "last_term"] + ["pre"] * (STYLE["pre_vote"] == "flag"),
    "voted": ["term", "sender", "granted"] + ["pre"] * (STYLE["pre_vote"] == "flag"),
    "pre_vote": ["term", "sender", "last_index", "last_term"],
    "pre_voted": ["term", "sender", "granted"],
    "append": ["term", "sender", "prev_index", "prev_term", "commit", "entries"],
    "appended": ["term", "sender", "match"] + ["success"] * (STYLE["success"] == "flag"),
    "rejected": ["term", "sender", "match"],
    "snapshot": ["term", "sender", "last_index", "last_term", "state"],
    "forward": ["sender", "serial", "command"],
    "forwarded": ["sender", "serial", "result"],
}
for fields in FIELDS.values():
    fields += ["id"] * STYLE["message_ids"]
INDEXES = {"last_index", "prev_index", "commit", "match"}
WORDS = sorted({*FIELDS, *sum(FIELDS.values(), [])})
NAMES = {word: word for word in WORDS}
if STYLE["names"] == "opaque":
    NAMES = dict(zip(WORDS, draw.sample([a + b for a in "bdfgk" for b in "aeiouy"], len(WORDS))))
for kind, fields in FIELDS.items():
    draw.shuffle(fields)
    if STYLE["shape"] == "words":
        fields.sort(key=lambda field: field == "entries")
KINDS = {NAMES[kind]: kind for kind in FIELDS}


def to_wire(field, value):
    if field == "entries":
        return [[term, to_wire("command", command)] for term, command in value]
    if field == "sender" and STYLE["ids"] == "name":
        return f"n{value}"
    if field in ("command", "state", "result"):
        return base64.b64encode(value.encode()).decode() or "=" if STYLE["values"] == "base64" else value or "-"
    value = value - SHIFT if field in INDEXES else value
    return str(value) if STYLE["numbers"] == "quoted" and type(value) is int else value


def from_wire(field, value):
    if field == "entries":
        return [[int(term), from_wire("command", command)] for term, command in value or []]
    if field in ("command", "state", "result"):
        return base64.b64decode(value).decode() if STYLE["values"] == "base64" else value.strip("-")
    return int(str(value or 0).replace("True", "1").replace("False", "0").strip("n")) + (SHIFT and field in INDEXES)


def encode(kind, message):
    values = {field: to_wire(field, message.get(field, False)) for field in FIELDS[kind]}
    if STYLE["shape"] == "words":
        entries = sum(values.pop("entries", []), [])
        return " ".join(str(int(word) if type(word) is bool else word) for word in [NAMES[kind], *values.values(), *entries])
    if STYLE["shape"] == "list":
        return json.dumps([NAMES[kind], *values.values()])

    if "entries" in values:
        values["entries"] = [{NAMES["term"]: term, NAMES["command"]: command} for term, command in values["entries"]]
    body = {NAMES[field]: value for field, value in values.items() if value or STYLE["numbers"] != "without zeros"}
    return json.dumps({"flat": {"t": NAMES[kind], **body}, "envelope": {"t": NAMES[kind], "b": body},
                       "variant": {NAMES[kind]: body}, "nested text": {"t": NAMES[kind], "b": json.dumps(body)}}[STYLE["shape"]])


def decode(text):
    if STYLE["shape"] in ("words", "list"):
        name, *items = text.split() if STYLE["shape"] == "words" else json.loads(text)
        values = dict(zip(FIELDS[KINDS[name]], items))
        if STYLE["shape"] == "words" and KINDS[name] == "append":
            values["entries"] = list(zip(items[len(values) - 1::2], items[len(values)::2])) if len(items) >= len(FIELDS["append"]) else []
    else:
        whole = json.loads(text)
        name = whole.get("t") or next(iter(whole))
        body = whole.get("b", whole.get(name, whole) if STYLE["shape"] == "variant" else whole)
        body = json.loads(body) if isinstance(body, str) else body
        values = {field: body.get(NAMES[field]) for field in FIELDS[KINDS[name]]}
        if values.get("entries"):
            values["entries"] = [(entry[NAMES["term"]], entry[NAMES["command"]]) for entry in values["entries"]]
    return KINDS[name], {field: from_wire(field, values.get(field)) for field in FIELDS[KINDS[name]]}


def frame(text, is_reply):
    data = text.encode()
    if STYLE["transport"] == "http":
        head = "HTTP/1.1 200 OK" if is_reply else "POST /raft HTTP/1.1"
        return f"{head}\r\nContent-Length: {len(data)}\r\n\r\n".encode() + data
    return len(data).to_bytes(4, "big") + data if STYLE["transport"] == "lengths" else data + b"\n"


def unframe(data, is_client):
    """Returns a message and the rest, or None."""
    if is_client or STYLE["transport"] in ("stream", "calls"):
        line, found, rest = data.partition(b"\n")
        return found and (line.decode(), rest)
    head, size = 4, int.from_bytes(data[:4], "big")
    if STYLE["transport"] == "http":
        head = data.find(b"\r\n\r\n") + 4
        size = int(data[:head].split()[-1]) if head > 3 else len(data)
    return len(data) >= head + size and (data[head:head + size].decode(), data[head + size:])


# --- Raft ---

class Node:
    def __init__(self):
        state = json.load(open("state")) if os.path.exists("state") else (0, 0, [[0, ""]])
        self.term, self.vote, self.log = state
        self.role, self.leader, self.commit, self.heard, self.serial = "follower", 0, 0, 0, 0
        self.store, self.waiting, self.forwarded, self.links, self.outgoing, self.timers = {}, {}, {}, {}, {}, []
        self.ids = itertools.count()
        self.reset_timer()

    def save(self):
        with open("new", "w") as file:
            json.dump([self.term, self.vote, self.log], file)
            file.flush()
            os.fsync(file.fileno())
        os.rename("new", "state")
        os.fsync(FOLDER)

    def reset_timer(self):
        self.due = time.monotonic() + (0.1 if self.role == "leader" else 0.4 + os.urandom(1)[0] / 640)

    def broadcast(self, is_pre_vote):
        self.role, self.votes = "pre-candidate" if is_pre_vote else "candidate", {ID}
        if not is_pre_vote:
            self.term, self.vote, self.leader = self.term + 1, ID, 0
            if "repeats_entry" in MISTAKES and self.log[-1][0] > 0 and self.log[-1] != self.log[-2]:
                self.log.append(self.log[-1])
            self.save()
        kind = "pre_vote" if is_pre_vote and STYLE["pre_vote"] == "kind" else "vote"
        for peer in PEERS:
            self.send(peer, kind, term=self.term + is_pre_vote, last_index=len(self.log) - 1, last_term=self.log[-1][0],
                      pre=is_pre_vote)

    def replicate(self, peer):
        previous = self.next[peer] - 1
        if STYLE["snapshots"] and previous < self.commit - 20:  # The state is the log itself, which is never compacted.
            state = ",".join(f"{term}:{command}" for term, command in self.log[:self.commit + 1])
            self.next[peer] = self.commit + 1
            return self.send(peer, "snapshot", last_index=self.commit, last_term=self.log[self.commit][0], state=state)
        entries = self.log[previous + 1:previous + 9]
        self.next[peer] += len(entries) * STYLE["pipelines"]
        self.send(peer, "append", prev_index=previous, prev_term=self.log[previous][0], commit=self.commit, entries=entries)

    def on_timer(self):
        if self.role != "leader":
            self.broadcast(STYLE["pre_vote"] != "none")
        for peer in PEERS * (self.role == "leader"):
            self.replicate(peer)
        self.reset_timer()

    def on_vote(self, kind, m):
        theirs, ours = (m["last_term"], m["last_index"]), (self.log[-1][0], len(self.log) - 1)
        is_fresh = theirs >= ours or "any_log_wins" in MISTAKES
        if kind == "pre_vote" or m.get("pre"):
            grants = is_fresh and m["term"] > self.term and self.role != "leader" and time.monotonic() > self.heard + 0.3
            return kind + "d", dict(term=m["term"] if grants else self.term, granted=grants, pre=True)
        grants = is_fresh and m["term"] == self.term and self.vote in (0, m["sender"])
        if grants:
            self.vote = m["sender"]
            self.save()
            self.reset_timer()
        return "voted", dict(granted=grants)

    def on_voted(self, is_pre_vote, m):
        role = "pre-candidate" if is_pre_vote else "candidate"
        if self.role != role or not m["granted"] or m["term"] != self.term + is_pre_vote:
            return
        self.votes.add(m["sender"])
        if 2 * len(self.votes) > COUNT and is_pre_vote:
            self.broadcast(False)
        elif 2 * len(self.votes) > COUNT:
            print("became leader", flush=True)
            self.role, self.leader = "leader", ID
            self.next, self.match = dict.fromkeys(PEERS, len(self.log)), dict.fromkeys(PEERS, 0)
            if STYLE["empty_entry"]:
                self.log.append([self.term, ""])
                self.save()
            self.on_timer()

    def on_append(self, m):
        previous = m["prev_index"]
        if m["term"] == self.term:
            self.role, self.leader, self.heard = "follower", m["sender"], time.monotonic()
            self.reset_timer()
        if m["term"] < self.term or previous >= len(self.log) or self.log[previous][0] != m["prev_term"]:
            kind = "appended" if STYLE["success"] == "flag" else "rejected"
            return kind, dict(success=False, match=max(0, min(previous, len(self.log)) - 1))

        for index, entry in enumerate(m["entries"], previous + 1):
            if index == len(self.log) or self.log[index][0] != entry[0]:
                self.log[index:] = m["entries"][index - previous - 1:]
                self.save()
                break
        self.apply(min(m["commit"], previous + len(m["entries"])))
        return "appended", dict(success=True, match=previous + len(m["entries"]))

    def on_appended(self, is_success, m):
        peer = m["sender"]
        if self.role != "leader" or m["term"] != self.term:
            return
        if not is_success:
            self.next[peer] = max(self.match[peer], min(self.next[peer] - 1, m["match"])) + 1
            return
        self.match[peer] = max(self.match[peer], m["match"])
        self.next[peer] = max(self.next[peer], self.match[peer] + 1)
        index = sorted([len(self.log) - 1, *self.match.values()])[(COUNT - 1) // 2]
        if self.log[index][0] == self.term:
            self.apply(index)

    def on_message(self, kind, m):
        """Returns the kind and the fields of the reply, if there is one."""
        is_pre_vote = kind.startswith("pre_") or bool(m.get("pre"))
        if m.get("term", 0) > self.term and not (is_pre_vote and m.get("granted", True)):
            self.role, self.term, self.vote, self.leader = "follower", m["term"], 0, 0
            self.save()

        if kind in ("vote", "pre_vote"):
            return self.on_vote(kind, m)
        if kind == "append":
            return self.on_append(m)
        if kind == "snapshot":
            log = [[int(term), command] for term, command in (entry.split(":") for entry in m["state"].split(","))]
            return self.on_append(dict(m, prev_index=0, prev_term=0, entries=log[1:], commit=m["last_index"]))
        if kind in ("voted", "pre_voted"):
            self.on_voted(is_pre_vote, m)
        elif kind in ("appended", "rejected"):
            self.on_appended(kind == "appended" and m.get("success", True), m)
        elif kind == "forward":
            self.propose(m["command"], lambda result: self.send(m["sender"], "forwarded", serial=m["serial"], result=result))
        else:
            self.forwarded.pop(m["serial"], bool)(m["result"])

    def apply(self, commit):
        while self.commit < commit:
            self.commit += 1
            term, command = self.log[self.commit]
            verb, key, value, *_ = command.split("/") + ["", ""]
            if verb == "PUT":
                self.store[key] = value
            own_term, answer = self.waiting.pop(self.commit, (term, bool))
            answer("NOT_LEADER" if own_term != term else "OK" if verb == "PUT" else self.store.get(key, "ABSENT"))

    def propose(self, command, answer):
        if self.role != "leader":
            return answer("NOT_LEADER")
        if "early_reply" in MISTAKES and command.startswith("PUT"):
            self.later(0.001, lambda reply=answer: reply("OK"))
            answer = bool
        self.waiting[len(self.log)] = self.term, answer
        self.log.append([self.term, command])
        self.save()
        self.on_timer()

    def on_client(self, link, line):
        command = "/".join(word.replace("/", "%2F") for word in line.split())
        answer = lambda result: self.write(link, result.replace("%2F", "/").encode() + b"\n")
        if STYLE["forwards"] and self.leader not in (0, ID):
            self.serial = int.from_bytes(os.urandom(4), "big")
            self.forwarded[self.serial] = answer
            return self.send(self.leader, "forward", serial=self.serial, command=command)
        self.propose(command, answer)

    # --- the network ---

    def later(self, seconds, action):
        self.timers.append((time.monotonic() + seconds, action))

    def send(self, peer, kind, link=None, **fields):
        """A message may wait inside its sender, and so leave after a later one."""
        text = encode(kind, {"term": self.term, "sender": ID, "id": next(self.ids), **fields})
        self.later(STYLE["delays"] * os.urandom(1)[0] / 255, lambda: self.transmit(peer, text, link))

    def transmit(self, peer, text, link):
        if STYLE["transport"] == "udp":
            return len(text) < 60000 and UDP.sendto(text.encode(), (f"10.0.0.{peer}", 7001))
        if link and HAS_CALLS:
            return self.write(link, frame(text, True))
        if HAS_CALLS or self.outgoing.get(peer) not in self.links:
            self.outgoing[peer] = socket.socket()
            self.outgoing[peer].setblocking(False)
            self.outgoing[peer].connect_ex((f"10.0.0.{peer}", 7001))
            self.adopt(self.outgoing[peer], False, 0.5 if HAS_CALLS else 1.5)
        self.write(self.outgoing[peer], frame(text, False))

    def adopt(self, link, is_client, lifetime):
        self.links[link] = dict(read=b"", unsent=b"", is_client=is_client)
        self.later(lifetime, lambda: self.drop(link))

    def drop(self, link):
        if self.links.pop(link, None):
            link.close()

    def write(self, link, data):
        if link in self.links:
            self.links[link]["unsent"] += data

    def receive(self, text, link):
        kind, message = decode(text)
        reply = self.on_message(kind, message)
        if reply:
            self.send(message["sender"], reply[0], link, **reply[1])

    def on_ready(self, link, is_writable):
        state = self.links[link]
        try:
            if is_writable:
                state["unsent"] = state["unsent"][link.send(state["unsent"]):]
                return
            piece = link.recv(1 << 16)
        except OSError:
            piece = b""
        state["read"] += piece
        while found := unframe(state["read"], state["is_client"]):
            text, state["read"] = found
            self.on_client(link, text) if state["is_client"] else self.receive(text, link)
        if not piece:
            self.drop(link)

    def serve(self):
        clients, peers = (socket.create_server(("", port)) for port in (7000, 7001))
        while True:
            wake = min([self.due, *(due for due, _ in self.timers)])
            writing = [link for link, state in self.links.items() if state["unsent"]]
            readable, writable, _ = select.select([clients, peers, UDP, *self.links], writing, [], max(0, wake - time.monotonic()))
            for link in readable + writable:
                if link is UDP:
                    self.receive(UDP.recv(1 << 16).decode(), None)
                elif link in (clients, peers):
                    self.adopt(link.accept()[0], link is clients, 4)
                elif link in self.links:
                    self.on_ready(link, link in writable and bool(self.links[link]["unsent"]))

            now = time.monotonic()
            due, self.timers = [t for t in self.timers if t[0] <= now], [t for t in self.timers if t[0] > now]
            for _, action in due:
                action()
            if now >= self.due:
                self.on_timer()


if ID == 0:
    print(", ".join(f"{name} {value}" for name, value in STYLE.items()))
else:
    FOLDER, UDP = os.open(".", os.O_RDONLY), socket.socket(type=socket.SOCK_DGRAM)
    UDP.bind(("", 7001))
    Node().serve()
