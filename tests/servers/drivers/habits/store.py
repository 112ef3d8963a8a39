#!/usr/bin/python3 -IS
"""A sound replicated store with leases. usage: store.py NAME PEER... [--OPTION[=VALUE]]...

It is Raft with a log of one entry: the leader sends its whole state. Reads are committed like writes, and followers
forward requests. The members' messages are binary, because a first boot would spend seconds on looking for Raft in
JSON. The options imitate habits of real servers, and none of them breaks a guarantee:
  renewal-field[=N]  a lookup gains a field with the Nth renewal     odd-lookup  it has another form after the second
  promote-after=S    all founders but m1 vote only after S seconds   fixed-ttl=S every lease has that TTL
  flaky              every third write of a measurement fails        slow        elections are slow in a measurement
  fragile            a first start that is interrupted leaves a member unable to start
  redirect           followers refuse requests

Once the key "reply" is written, each other write gets its value as an error. Once "form" is, reads have another form."""
import json, marshal, os, random, socket, sys, threading, time

me, *peers = [word for word in sys.argv[1:] if word[0] != "-"]
options = dict((word[2:].split("=") + ["1"])[:2] for word in sys.argv[1:] if word[0] == "-")
founders = ["m1"] if "promote-after" in options else sorted([me, *peers])
disk = {"term": 0, "vote": None, "state": {"stamp": [0, 0], "voters": founders, "keys": {}, "leases": {}}}
if os.path.exists("disk"): disk = json.load(open("disk"))
changed, leader, votes, acked, first_heard, deadline = threading.Condition(), None, set(), {}, {}, 0
udp = socket.socket(type=socket.SOCK_DGRAM)
udp.bind(("", 7001))

def save():
    with open("disk.new", "w") as file:
        file.write(json.dumps(disk))
        file.flush()
        os.fsync(file)
    os.rename("disk.new", "disk")
    folder = os.open(".", os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)

def send(names, kind, body):
    for name in names:
        try: udp.sendto(marshal.dumps([me, disk["term"], kind, body]), ("10.0.0." + name[1:], 7001))
        except OSError: pass

def is_quorum(names): return 2 * len({me, *names} & set(disk["state"]["voters"])) > len(disk["state"]["voters"])
def is_committed(stamp): return leader == me and is_quorum(name for name in acked if acked[name] >= stamp)

def propose():
    disk["state"]["stamp"] = [disk["term"], disk["state"]["stamp"][1] + 1]
    save()
    send(peers, "state", disk["state"])
    return disk["state"]["stamp"]

def receive(sender, term, kind, body):
    global leader, votes, deadline
    if term > disk["term"]:
        disk["term"], disk["vote"], leader, votes = term, None, None, set()
        save()
    if term < disk["term"]: return
    if kind == "ask" and disk["vote"] in (None, sender) and body >= disk["state"]["stamp"]:
        disk["vote"], deadline = sender, time.monotonic() + random.uniform(1, 1.5)
        save()
        send([sender], "vote", None)
    if kind == "vote" and votes: votes.add(sender)
    if kind == "state":
        is_slow = "slow" in options and any(key.startswith("measure") for key in body["keys"])
        leader, votes, deadline = sender, set(), time.monotonic() + random.uniform(1, 1.5) + 9 * is_slow
        if body["stamp"] > disk["state"]["stamp"]:
            disk["state"] = body
            save()
        send([sender], "ack", disk["state"]["stamp"])
    if kind == "ack":
        acked[sender] = max(body, acked.get(sender, body))
        first_heard.setdefault(sender, time.monotonic())

def tick():
    global leader, votes, deadline
    state, now = disk["state"], time.monotonic()
    if leader == me:
        send(peers, "state", state)
        deadline = now + 0.3
        due = [name for name in first_heard if now > first_heard[name] + float(options.get("promote-after", 0))]
        due = [name for name in due if name not in state["voters"]]
        if due and is_committed(state["stamp"]):
            state["voters"].append(due[0])
            propose()
        return
    deadline, leader = now + random.uniform(1, 1.5), None
    if me in state["voters"]:
        disk["term"], disk["vote"], votes = disk["term"] + 1, me, {me}
        save()
        send(peers, "ask", state["stamp"])

def replicate():
    global leader, votes, deadline
    deadline = time.monotonic() + random.uniform(0.3, 1)
    while True:
        udp.settimeout(max(0.001, deadline - time.monotonic()))
        try: message = marshal.loads(udp.recv(65536))
        except OSError: message = None
        with changed:
            if message: receive(*message)
            if time.monotonic() >= deadline: tick()
            if votes and is_quorum(votes):
                leader, votes, deadline = me, set(), 0
                print("became leader", flush=True)
                propose()
            changed.notify_all()

def apply(state, verb, name="", value=""):
    keys, leases, now = state["keys"], state["leases"], time.time()
    if verb == "PUT" and "flaky" in options and name.startswith("measure-all") and int(name.split("-")[-1]) % 3 == 1:
        return {"error": "unavailable"}
    if verb == "PUT": keys[name] = value
    if verb == "PUT" and "reply" in keys and name != "reply": return {"error": keys["reply"]}
    if verb == "GET" and "form" in keys: return {"data": keys.get(name)}
    if verb == "GET": return {"value": keys[name]} if name in keys else {"error": "no key"}
    if verb == "GRANT":
        ttl = int(options.get("fixed-ttl") or value)
        leases[name] = {"ends": now + ttl, "ttl": ttl, "renewals": 0}
    if verb in ("RENEW", "REVOKE", "LOOKUP") and leases.get(name, {"ends": 0})["ends"] <= now: return {"error": "no lease"}
    if verb == "RENEW": leases[name].update(ends=now + leases[name]["ttl"], renewals=leases[name]["renewals"] + 1)
    if verb == "REVOKE": del leases[name]
    if verb == "LOOKUP":
        renewals = leases[name]["renewals"]
        if "odd-lookup" in options and renewals > 1: return {"state": "alive", "words": "many " * 300 + "last"}
        extra = {"renewed": True} if renewals >= int(options.get("renewal-field", 1 << 30)) else {}
        return {"held": True, "about": "This reply is long, as those of real servers are. " * 4, **extra}
    return {"ok": True}

def answer(line):
    words = line.decode().split()
    if words == ["MEMBERS"]: return [{"name": name, "voter": name in disk["state"]["voters"]} for name in sorted([me, *peers])]
    with changed:
        target = leader
        if target == me:
            reply, stamp = apply(disk["state"], *words), propose()
            changed.wait_for(lambda: is_committed(stamp) or disk["term"] != stamp[0], 1)
            return reply if is_committed(stamp) and disk["term"] == stamp[0] else {"error": "unavailable"}
    if "redirect" in options: return {"error": "not leader"}
    try:
        with socket.create_connection(("10.0.0." + target[1:], 7000), 1) as link:
            link.sendall(line)
            return json.loads(link.makefile("rb").readline())
    except (OSError, TypeError, ValueError): return {"error": "unavailable"}

def serve(link):
    with link:
        try:
            for line in link.makefile("rb"): link.sendall(json.dumps(answer(line)).encode() + b"\n")
        except OSError: pass

if "fragile" in options and not os.path.exists("disk"):
    if os.path.exists("begun"): sys.exit("the directory is not empty")
    os.mkdir("begun")
    time.sleep(0.5)
    save()

threading.Thread(target=replicate, daemon=True).start()
listener = socket.create_server(("", 7000))
while True: threading.Thread(target=serve, args=(listener.accept()[0],), daemon=True).start()
