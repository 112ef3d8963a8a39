#!/usr/bin/python3 -IS
"""A service that exits if its store or its disk does not answer within 2 s of its start. With `broken`, it exits after
every restart."""
import os, socket, sys, time

began = time.monotonic()
is_restart = os.path.exists("state")
with open("state", "wb") as state:
    state.write(bytes(65536))
    state.flush()
    os.fsync(state.fileno())

host = os.environ["HOSTS"].split("//")[1].split(":")[0]
with socket.create_connection((host, 2379), 2) as store:
    store.sendall(b"GET /version HTTP/1.0\r\nPadding: " + b"x" * 2000 + b"\r\n\r\n")
    assert store.recv(100)

assert time.monotonic() < began + 2
assert not (is_restart and "broken" in sys.argv)
time.sleep(10 ** 6)
