#!/usr/bin/python3 -IS
"""example-server.py PORT FOLDER [--no-sync]: a key-value store over HTTP, with one file per key.

--no-sync plants a bug: it acknowledges writes that a power loss can undo.
"""
import os
import socket
import sys


def sync(path: bytes) -> None:
    if "--no-sync" not in sys.argv:
        descriptor = os.open(path, os.O_RDONLY)
        os.fsync(descriptor)
        os.close(descriptor)


def apply(method: bytes, name: bytes, body: bytes) -> tuple[int, bytes]:
    if method == b"GET":
        if not os.path.exists(name):
            return 404, b""
        with open(name, "rb") as source:
            return 200, source.read()
    with open(b".new", "wb") as file:
        file.write(body)
    sync(b".new")
    os.rename(b".new", name)
    sync(b".")
    return 200, b""


def serve(client: socket.socket) -> None:
    client.settimeout(1)
    with client, client.makefile("rb") as stream:
        method, path, _ = stream.readline().split()
        lines = iter(lambda: stream.readline() or b"\r\n", b"\r\n")
        headers = dict(line[:-2].partition(b": ")[::2] for line in lines)
        body = stream.read(int(headers[b"Content-Length"]))
        if len(body) < int(headers[b"Content-Length"]):
            raise ValueError("the body is incomplete")
        status, value = apply(method, os.path.basename(path), body)
        client.sendall(b"HTTP/1.1 %d \r\nContent-Length: %d\r\n\r\n%s" % (status, len(value), value))


os.chdir(sys.argv[2])
sync(b".")  # A crash may have left a rename unsynced, which reads would expose.
listener = socket.create_server(("", int(sys.argv[1])))
while True:
    try:
        serve(listener.accept()[0])
    except (KeyError, OSError, ValueError) as error:
        print("request failed:", error, flush=True)
