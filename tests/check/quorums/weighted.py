#!/usr/bin/python3 -IS
# SPDX-License-Identifier: Apache-2.0
"""Durable registers on weighted quorums: weighted.py THRESHOLD NAME=WEIGHT..."""
import os, socket, sys, _thread

need, weights = int(sys.argv[1]), {word.split("=")[0]: int(word.split("=")[1]) for word in sys.argv[2:]}
copies, guard = {}, _thread.allocate_lock()
journal = open("journal", "ab+", buffering=0)
os.fsync(os.open(".", os.O_RDONLY))
journal.seek(0)
for line in journal.read().decode(errors="replace").split("\n"):
    words = line.split(" ")
    if len(words) == 5 and words[0] == "<" and words[4] == ">" and "\0" not in line:
        copies[words[1]] = max(copies.get(words[1], (0, "-")), (int(words[2]), words[3]))
os.fsync(journal.fileno())

def offer(key, copy):
    weight, newest = 0, copy
    for name in weights:
        try:
            with socket.create_connection((name, 7000), 0.1) as link:
                link.sendall(f"OFFER {key} {copy[0]} {copy[1]}\n".encode())
                version, value = link.recv(4096).decode().split()
            weight, newest = weight + weights[name], max(newest, (int(version), value))
        except (OSError, ValueError):
            pass
    if weight < need:
        raise OSError("no quorum")
    return newest

def answer(verb, key, *rest):
    if verb == "OFFER":
        with guard:
            if (int(rest[0]), rest[1]) > copies.get(key, (0, "-")):
                journal.write(f"\n< {key} {rest[0]} {rest[1]} >\n".encode())
                os.fsync(journal.fileno())
                copies[key] = (int(rest[0]), rest[1])
            return "%d %s" % copies.get(key, (0, "-"))
    version, value = offer(key, (0, "-"))
    offer(key, (version + 1, rest[0]) if verb == "PUT" else (version, value))
    return "OK" if verb == "PUT" else "VALUE " + value if version else "ABSENT"

def serve(link):
    with link:
        try:
            link.sendall(answer(*link.makefile().readline().split()).encode() + b"\n")
        except (OSError, TypeError):
            pass

listener = socket.create_server(("", 7000))
while True:
    _thread.start_new_thread(serve, (listener.accept()[0],))
