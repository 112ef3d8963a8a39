#!/usr/bin/python3 -IS
"""relay.py NAME [DEFECT]: m1 stores the keys, and the others forward to it."""
import itertools, os, socket, sys, threading, time

name, defect = sys.argv[1], (sys.argv + [""])[2]
restarted, began = os.path.exists("/tmp/started"), time.monotonic()
open("/tmp/started", "w").close()
os.sync()  # The mark must survive a power loss.
log = os.open("/data/log", os.O_RDWR | os.O_CREAT | os.O_APPEND)
os.write(log, b"\n")
os.fsync(log)
os.fsync(os.open("/data", os.O_RDONLY))
store = dict(line.split()[:2] for line in open("/data/log", "rb") if line.endswith(b" ;\n") and len(line.split()) == 3)
unanswered = []
requests, writes = itertools.count(), itertools.count()


def answer(line):
    verb, key, *value = line.split()
    age = time.monotonic() - began
    count = next(requests)
    after_restart = {
        "relapse": age > 4,
        "late-relapse": age > 9,
        "flaps": age % 4 > 2.5,
        "no-reads": verb == b"GET",
        "no-writes": verb == b"PUT",
        "brief-lapses": age % 7 > 5.3,
        "dead": True,
        "mostly-dead": count % 3 != 0,
        "warms-up": age < 20,
        "stumbles": 2 < age < 6,
        "one-failure": count == 20,
        "unreliable-then-dead": True,
    }
    if restarted and defect == "silent-writes" and verb == b"PUT":
        unanswered.append(client.dup())
        return b""
    if verb == b"PUT" and ((restarted and defect == "slow-writes") or (name == "m3" and defect == "distant")):
        time.sleep(4)
    if restarted and defect == "freezes" and age % 17 > 5:
        time.sleep(17 - age % 17)
    if restarted and defect == "freezes-once" and 5 < age < 17:
        time.sleep(17 - age)
    if name == "m3" and defect == "sluggish":
        time.sleep(1.2)
    always = {
        "every-third": count % 3 == 2,
        "read-only": name != "m1" and verb == b"PUT",
        "unreliable": name != "m1" and verb == b"PUT" and next(writes) % 3 == 2,
    }
    if (restarted and after_restart.get(defect)) or always.get(defect.removesuffix("-then-dead")):
        return b"ERROR\n"
    if name != "m1":
        with socket.create_connection(("m1", 7000), 0.2) as primary:
            primary.sendall(line)
            return primary.makefile("rb").readline()
    if verb == b"GET":
        return b"OK " + store[key] + b"\n" if key in store else b"OK\n"
    os.write(log, b"%s %s ;\n" % (key, value[0]))
    if defect != "no-sync":
        os.fsync(log)
    store[key] = value[0]
    return b"OK\n"


listener = socket.create_server(("", 7000))
while True:
    with listener.accept()[0] as client:
        try:
            client.settimeout(0.2)
            line = client.makefile("rb").readline()
            is_delayed = name == "m3" and (defect == "delayed" or (restarted and defect == "delayed-after-restart"))
            if is_delayed and line.startswith(b"PUT") and line.endswith(b"\n"):
                threading.Timer(3.5 if restarted else 1.3, client.dup().sendall, [answer(line)]).start()
            elif line.endswith(b"\n"):
                client.sendall(answer(line))
        except OSError:
            pass
