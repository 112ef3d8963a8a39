#!/usr/bin/python3 -IS
# SPDX-License-Identifier: Apache-2.0
"""copier.py TRANSPORT STORAGE PEER...: copies each write to its peers once, and prints what it does with it."""
import binascii
import os
import select
import socket
import sys
import zlib

transport, storage, *peers = sys.argv[1:]
encode, decode = {
    "zlib": (lambda text: zlib.compress(text + b" " * 99), zlib.decompress),
    "base64": (binascii.b2a_base64, binascii.a2b_base64),
}.get(transport, (bytes, bytes))
folder = "/tmp" if storage == "elsewhere" else "/data"
path = folder + "/state"
value = decode(open(path, "rb").read() or encode(b"")).strip() if os.path.exists(path) else b""


def secure(link, is_server):
    if transport != "tls":
        return link
    import ssl
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER if is_server else ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    context.maximum_version = ssl.TLSVersion.TLSv1_2
    context.set_ciphers("AECDH-AES128-SHA:@SECLEVEL=0")
    return context.wrap_socket(link, server_side=is_server)


def store(new):
    global value
    value = new
    with open(path + ".new" if storage == "renamed" else path, "wb", buffering=0) as file:
        file.write(encode(new)[:3])
        file.write(encode(new)[3:])
        if storage != "unsynced":
            os.fsync(file.fileno())
    if storage == "renamed":
        os.rename(path + ".new", path)
    print("stored", new.decode(), flush=True)


def copy_to(peer):
    message = encode(b"COPY " + value)
    if transport == "udp":
        datagrams.sendto(message, (peer, 7001))
        return
    with secure(socket.create_connection((peer, 7001), 0.2), False) as link:
        link.sendall(bytes([len(message)]) + message[:8] if transport == "split" else bytes([len(message)]))
        link.sendall(message[8:] if transport == "split" else message)
        link.recv(99)


def serve(client):
    verb, key, *words = client.makefile("rb").readline().split()
    if key == b"backup":
        os.link(path, folder + "/kept")
        os.remove(path)
    elif key == b"forget":
        store(b"")
    if key != b"k":
        others.update({key: words[0]} if words else {})
    elif words:
        store(words[0])
        for peer in peers:
            try:
                copy_to(peer)
            except OSError:
                pass
    found = value if key == b"k" else others.get(key)
    client.sendall(b"OK\n" if words else b"VALUE " + found + b"\n" if found else b"ABSENT\n")


others = {}
clients, copies = socket.create_server(("", 7000)), socket.create_server(("", 7001))
datagrams = socket.socket(type=socket.SOCK_DGRAM)
datagrams.bind(("", 7001))
while True:
    ready = select.select([clients, copies, datagrams], [], [])[0][0]
    try:
        if ready is datagrams:
            store(datagrams.recv(999).split()[1])
        elif ready is copies:
            with secure(copies.accept()[0], True) as link, link.makefile("rb") as file:
                store(decode(file.read(file.read(1)[0])).split()[1])
                link.sendall(b"COPIED </script>;#")
        else:
            with clients.accept()[0] as client:
                serve(client)
    except (OSError, ValueError, IndexError):
        pass
