#!/usr/bin/python3 -S
"""rpc.py [FAULT]: a store in memory, with unary gRPC on port 5440. A request has a key, and a write also a value.

The reply to a write of the key FAULT has that fault, and with the argument every reply has it. A number is the status of every read.
With the argument member1, a success has a word. member2 refuses everything, and names the leader.
With packedN, a success has a packed list of counters, which begin at N. With httpN, each reply is a page with that status.
"""
import socket, struct, sys

def frame(kind, flags, payload, stream=1):
    return struct.pack(">I", len(payload))[1:] + struct.pack(">BBI", kind, flags, stream) + payload

def header(name, value): return bytes([0, len(name)]) + name + bytes([len(value)]) + value
def field(number, data): return bytes([number << 3 | 2, len(data)]) + data if data else b""
def message(data): return struct.pack(">BI", 0, len(data)) + data

FAULTS = {
    b"huge": (struct.pack(">BI", 0, 5 << 20), b"0"), b"compressed": (b"\1\0\0\0\0", b"0"), b"short": (message(b"abc")[:-1], b"0"),
    b"twice": (2 * message(b""), b"0"), b"garbage": (message(b"\x0a\x7fa"), b"0"), b"status": (message(b""), b"fine"),
    b"silent": (message(b""), None), b"unknown": (b"", b"12"), b"odd": (message(b"\x38\1"), b"0"), b"even": (message(b"\x40\1"), b"0"),
    b"member2": (message(field(3, b"m1:5440") + b"\x20\1"), b"0"), b"leaderless": (message(b"\x20\1"), b"0"),
    b"wordless": (message(b"\x08\1"), b"0"),
}
WORD = field(2, b"done") if sys.argv[-1] == "member1" else b""
store = {}
counter = int(sys.argv[-1][6:]) if sys.argv[-1].startswith("packed") else None

def varint(number): return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)

def apply(request):
    global counter
    key, rest = request[2:2 + request[1]], request[2 + request[1]:]
    fault = FAULTS.get(sys.argv[-1].encode()) or rest and FAULTS.get(key)
    if fault: return fault
    if rest:
        store[key] = rest[2:]
        if counter is not None:
            counter += 1
            return message(field(2, field(1, 2 * varint(counter)))), b"0"
        return message(b"\x08\1" + WORD), b"0"
    if sys.argv[-1].isdigit(): return b"", sys.argv[-1].encode()
    if key not in store: return b"", b"5"
    return message(field(2, field(4, key) + field(5, store[key]))), b"0"

listener = socket.create_server(("", 5440))
while True:
    with listener.accept()[0] as client, client.makefile("rb") as stream:
        client.sendall(frame(4, 0, b"", 0))
        stream.read(24)
        while head := stream.read(9):
            payload = stream.read(int.from_bytes(head[:3], "big"))
            if head[3] == 0 and sys.argv[-1].startswith("http"):
                client.sendall(frame(1, 4, header(b":status", sys.argv[-1][4:].encode())) + frame(0, 1, b"404 page not found"))
                break
            if head[3] == 0:
                body, status = apply(payload[5:])
                trailers = header(b"grpc-message", b"not%20here") + (header(b"grpc-status", status) if status else b"")
                client.sendall(frame(1, 4, header(b":status", b"200")) + frame(0, 0, body) + frame(1, 5, trailers))
                break
