#!/usr/bin/python3 -IS
"""A store of one member, whose reply to a write shows what it has found in /host, and its arguments."""
import os
import socket
import sys

with open("/host/word") as source:
    words = [source.read().strip(), *sys.argv[1:]]
words += sorted(os.listdir("/host/listed"))
words += ["optional"] * os.path.exists("/host/optional")
words += ["runnable"] * bool(os.stat("/host/tool").st_mode & 0o100)
words += [os.readlink("/host/link")]

store: dict[str, str] = {}
listener = socket.create_server(("", 7000))
while True:
    with listener.accept()[0] as link:
        verb, key, *value = link.makefile().readline().split()
        if verb == "PUT":
            store[key] = value[0]
            link.sendall(f"STORED {' '.join(words)}\n".encode())
        else:
            link.sendall(f"VALUE {store[key]}\n".encode() if key in store else b"ABSENT\n")
