#!/usr/bin/python3 -IS
# SPDX-License-Identifier: Apache-2.0
"""A register on majorities, without Raft. Its mistake: a write takes its version from the member's own copy."""
import json, socket, socketserver, sys, threading

copies, lock = {}, threading.Lock()  # key: [version, value]

def exchange(key, copy):
    """Offers a copy to each member, and returns the newest that a majority then has."""
    replies = []
    for member in sys.argv[1:]:
        try:
            with socket.create_connection((member, 7000), 0.1) as link:
                link.sendall(f"OFFER {key} {json.dumps(copy)}\n".encode())
                replies.append(json.loads(link.recv(4096).removeprefix(b"HAVE")))
        except (OSError, ValueError):
            pass
    if len(replies) < 2:
        raise OSError("no majority")
    return max(replies)

def answer(verb, key, text=""):
    if verb == "OFFER":
        with lock:
            copies[key] = max(copies.get(key, [0, ""]), json.loads(text))
            return "HAVE " + json.dumps(copies[key])
    if verb == "PUT":
        version, _ = copies.get(key, [0, ""])
        exchange(key, [version + 1, text])
        return "OK"
    version, value = exchange(key, [0, ""])
    exchange(key, [version, value])
    return "VALUE " + value if version else "ABSENT"

class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            self.wfile.write(answer(*line.decode().strip().split(" ", 2)).encode() + b"\n")

socketserver.ThreadingTCPServer(("", 7000), Handler).serve_forever()
