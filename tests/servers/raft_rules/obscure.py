#!/usr/bin/python3 -IS
"""Runs the example's Raft server, whose messages become objects. After a large value, OBSCURE changes them:

    pack=PERCENT   so many datagrams are compressed
    digest         each has one more field
    forget         a start loses the journal
"""
import json
import os
import socket
import zlib

options = dict((word + "=").split("=")[:2] for word in os.environ.get("OBSCURE", "").split())


def see(data):
    if len(data) > 1500 and not os.path.exists("changed"):
        open("changed", "w").close()


class Obscure(socket.socket):
    def sendto(self, data, peer):
        see(data)
        kind, sender, term, *rest = json.loads(data)
        message = {"type": kind, "from": sender, "term": term, **{f"f{i}": value for i, value in enumerate(rest)}}
        is_changed = os.path.exists("changed")
        if is_changed and "digest" in options:
            message["digest"] = "crc-%x" % zlib.crc32(data)

        data = json.dumps(message).encode()
        if is_changed and int.from_bytes(os.urandom(2), "big") % 100 < int(options.get("pack", 0)):
            data = zlib.compress(data)
        return super().sendto(data, peer)

    def recv(self, size):
        data = super().recv(size)
        if self.type != socket.SOCK_DGRAM:
            return data

        if data[:1] == b"x":
            data = zlib.decompress(data)
        see(data)
        message = json.loads(data)
        message.pop("digest", None)
        return json.dumps(list(message.values())).encode()


socket.socket = Obscure
if "forget" in options and os.path.exists("changed"):
    open("journal", "w").close()
exec(open("/raft-server.py").read())
