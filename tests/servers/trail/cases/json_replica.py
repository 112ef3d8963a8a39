#!/usr/bin/python3 -IS
"""json_replica.py PEER...: stores each write as a line of JSON, and sends it to its peers once, without a retry."""
import json, os, select, socket, sys

peers = sys.argv[1:]
file = os.open("/data/log", os.O_RDWR | os.O_CREAT)
os.fsync(os.open("/data", os.O_RDONLY))
values = {entry["key"]: entry["value"] for entry in map(json.loads, os.read(file, 1 << 20).splitlines())}


def store(line):
    entry = json.loads(line)
    values[entry["key"]] = entry["value"]
    os.write(file, line)
    os.fsync(file)


clients, copies = socket.create_server(("", 7000)), socket.socket(type=socket.SOCK_DGRAM)
copies.bind(("", 7001))
while True:
    if select.select([copies, clients], [], [])[0][0] is copies:
        store(copies.recv(9999))
        continue
    with clients.accept()[0] as client:
        words = client.makefile(encoding="utf-8").readline().rstrip("\n").split(" ", 2)
        if len(words) == 3:
            line = json.dumps({"key": words[1], "value": words[2]}, ensure_ascii=False).encode() + b"\n"
            store(line)
            for peer in peers:
                copies.sendto(line, (peer, 7001))
            client.sendall(b"OK\n")
        elif len(words) == 2:
            client.sendall(("=" + values[words[1]] + "\n" if words[1] in values else "-\n").encode())
