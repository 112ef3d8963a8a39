#!/usr/bin/python3 -IS
# SPDX-License-Identifier: Apache-2.0
"""A store of one member. Flags turn on flaws: --stale KEY, --invent KEY, --short-backup."""
import json
import os
import socket
import sys


def flag(name):
    return sys.argv[sys.argv.index(name) + 1] if name in sys.argv else None


def save(path, contents):
    with open(path + ".new", "w") as file:
        json.dump(contents, file)
        file.flush()
        os.fsync(file.fileno())
    os.rename(path + ".new", path)
    folder = os.open(os.path.dirname(path), os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)


def answer(verb, key="", value=""):
    if verb == "PUT":
        data[key] = value
        first.setdefault(key, value)
        save("/data/db", data)
        return "OK"
    if verb == "SAVE":
        save("/tmp/backup", dict(sorted(data.items())[:1]) if "--short-backup" in sys.argv else data)
        return "OK"
    if key == flag("--stale") and key in first and first[key] != data[key]:
        print("cache hit", key, flush=True)
        return "VALUE " + first[key]
    if key == flag("--invent") and key in data:
        return "VALUE garbage"
    return "VALUE " + data[key] if key in data else "ABSENT"


data = json.load(open("/data/db")) if os.path.exists("/data/db") else {}
first = {}
listener = socket.create_server(("", 7000))
while True:
    try:
        with listener.accept()[0] as connection, connection.makefile("rw") as stream:
            words = stream.readline().split()
            if words:
                stream.write(answer(*words) + "\n")
    except OSError:
        pass
